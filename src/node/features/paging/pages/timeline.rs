//! The story of a page, from its facts and its acknowledgement. Its thread shows the steps, and the list of pages sums
//! them up. A page that is deleted or has expired has none.

use std::collections::HashSet;
use std::time::Duration;

use chat_protocol::fact::on_call::Pause;
use chat_protocol::health::units::duration;
use chat_protocol::requests::{PageEvent, Urgency};
use chat_protocol::{MessageId, Ts, Uid};

use super::UrgentState;
use super::wait::WaitCause;
use crate::accounts::ALARMS_APP;
use crate::accounts::facts::{Delivery, Urgent};
use crate::features::paging::Paging;
use crate::features::paging::on_call::Reach;
use crate::store::{Reader, StoreError};

pub(crate) struct Timeline {
    pub page: Urgent,
    pub author: String,
    pub text: String,
    /// `None` once it is resolved.
    pub state: Option<UrgentState>,
    /// The oldest first.
    pub steps: Vec<(Ts, Step)>,
}

pub(crate) enum Step {
    Paused(Pause),
    Delivered(Delivery, Vec<Uid>),
    Acknowledged(Uid),
    Snoozed(Uid, Duration),
    HandedOver { by: Uid, to: Uid },
    Resolved(Option<Uid>),
}

impl Timeline {
    /// Returns when it first rang. A page that has ended within its pause never did.
    pub(crate) fn first_rang(&self) -> Option<Ts> {
        let mut steps = self.steps.iter();
        steps.find_map(|(at, step)| matches!(step, Step::Delivered(..)).then_some(*at))
    }

    /// Returns who has acknowledged it, snoozed it or handed it over, and when, the oldest first.
    pub(crate) fn answers(&self) -> impl DoubleEndedIterator<Item = (Ts, &Uid)> {
        self.steps.iter().filter_map(|(at, step)| match step {
            Step::Acknowledged(by) | Step::Snoozed(by, _) | Step::HandedOver { by, .. } => {
                Some((*at, by))
            }
            _ => None,
        })
    }

    pub(crate) fn time_to_answer(&self) -> Option<Duration> {
        let (answered, _) = self.answers().next()?;
        let rang = self.first_rang().filter(|rang| *rang <= answered)?;
        Some(answered.since(rang))
    }

    pub(crate) fn has_escalated(&self) -> bool {
        let mut steps = self.steps.iter();
        steps.any(|(_, step)| matches!(step, Step::Delivered(Delivery::Escalated, _)))
    }

    /// Returns each person whom it has paged, in the order in which it first did.
    pub(crate) fn paged(&self) -> Vec<&Uid> {
        let mut seen = HashSet::new();
        let people = self.steps.iter().flat_map(|(_, step)| match step {
            Step::Delivered(_, people) => people.as_slice(),
            _ => &[],
        });
        people.filter(|uid| seen.insert(*uid)).collect()
    }
}

impl Paging<'_> {
    pub(in crate::features::paging) fn events_of(
        &self,
        reader: &Reader,
        messages: &[MessageId],
    ) -> Result<Vec<PageEvent>, StoreError> {
        let mut events = Vec::new();
        for id in messages {
            if let Some(page) = self.shared.accounts.urgent_in(reader, id)?
                && let Some(timeline) = self.timeline_of(reader, page)?
            {
                events.extend(
                    timeline
                        .steps
                        .iter()
                        .map(|(at, step)| self.event(id, *at, step)),
                );
            }
        }
        events.sort_by_key(|event| event.at);
        Ok(events)
    }

    /// Returns those of the wanted pages that are unresolved, or have begun at this time or later.
    pub(in crate::features::paging) fn timelines_since(
        &self,
        reader: &Reader,
        time: Ts,
        is_wanted: impl Fn(&Urgent) -> bool,
    ) -> Result<Vec<Timeline>, StoreError> {
        let mut pages = self.shared.accounts.urgent_since(reader, time)?;
        pages.retain(is_wanted);
        let timelines = pages.into_iter().map(|page| self.timeline_of(reader, page));
        timelines.filter_map(Result::transpose).collect()
    }

    /// Returns `None` if the message is deleted, or this node lacks it.
    pub(in crate::features::paging) fn timeline_of(
        &self,
        reader: &Reader,
        page: Urgent,
    ) -> Result<Option<Timeline>, StoreError> {
        let message = reader.readable_message(&page.id)?;
        let Some((author, Some(text))) = message.map(|message| (message.from, message.text)) else {
            return Ok(None);
        };
        // The state costs a look at the schedules, which the many resolved pages do without.
        let state = if page.is_resolved() {
            None
        } else {
            self.urgent_state(reader, page.clone())?
        };
        let state = state.filter(|state| state.state != Urgency::Resolved);
        let mut deliveries = page.deliveries.clone();
        let open = state.iter().filter(|state| state.state == Urgency::Open);
        deliveries.extend(open.flat_map(|state| self.unrecorded_deliveries(state)));

        let mut steps = vec![match self.pause_of(&page) {
            Some(pause) => (page.since, Step::Paused(pause)),
            None => (
                page.since,
                Step::Delivered(Delivery::Paged, page.people.clone()),
            ),
        }];
        for deferral in &page.deferrals {
            let replaced = deferral.replaced.first().cloned();
            steps.extend(replaced.map(|answer| (answer.at, Step::Acknowledged(answer.by))));
            let by = deferral.by.clone();
            let step = if deferral.is_handover() {
                Step::HandedOver {
                    by,
                    to: deferral.to.clone(),
                }
            } else {
                Step::Snoozed(by, deferral.until.since(deferral.at))
            };
            steps.push((deferral.at, step));
        }
        steps.extend(delivery_steps(&page, deliveries));
        let was_paged = |uid: &Uid| {
            page.people.contains(uid) || page.deliveries.iter().any(|(_, paged, _)| paged == uid)
        };
        let may_acknowledge =
            |uid: &Uid| was_paged(uid) || self.may_acknowledge(&page).contains(uid);
        let answer = self.acknowledgement(reader, &page, &self.wait_of(&page), may_acknowledge)?;
        steps.extend(answer.map(|answer| (answer.at, Step::Acknowledged(answer.by))));
        if let Some(end) = page.resolved_at {
            steps.retain(|(at, step)| *at <= end || !matches!(step, Step::Acknowledged(_)));
            steps.push((end, Step::Resolved(page.resolved_by.clone())));
        }
        steps.sort_by_key(|(at, _)| *at);
        Ok(Some(Timeline {
            page,
            author,
            text,
            state,
            steps,
        }))
    }

    /// Returns whom an open page has reached or missed in its present wait, as far as its facts do not say that yet.
    pub(in crate::features::paging) fn unrecorded_deliveries(
        &self,
        state: &UrgentState,
    ) -> Vec<(Ts, Uid, Delivery)> {
        let UrgentState { urgent, wait, .. } = state;
        let now = self.shared.now();
        let is_recorded = |uid: &Uid, is_failure: bool| {
            urgent.deliveries.iter().any(|(at, recorded, delivery)| {
                recorded == uid
                    && (*delivery == Delivery::Failed) == is_failure
                    && wait_number(urgent, *at) == urgent.deferrals.len()
            })
        };
        let mut new = Vec::new();
        for (uid, from) in &state.responders.paged {
            let is_first = wait.cause == WaitCause::Beginning && urgent.people.contains(uid);
            if !is_first && !is_recorded(uid, false) {
                let begins_shift = self.is_on_call_for(urgent, uid, *from)
                    && !self.is_on_call_for(urgent, uid, from.just_before());
                let delivery = if *from > wait.since && !begins_shift {
                    Delivery::Escalated
                } else {
                    Delivery::Paged
                };
                new.push((*from, uid.clone(), delivery));
            }
            if let Reach::RejectedUntil(end) = self.reach_in(urgent, wait, uid)
                && end <= now
                && !is_recorded(uid, true)
            {
                new.push((end, uid.clone(), Delivery::Failed));
            }
        }
        new
    }

    fn event(&self, page: &MessageId, at: Ts, step: &Step) -> PageEvent {
        let name = |uid: &Uid| {
            if *uid == *ALARMS_APP {
                "somebody".to_owned()
            } else {
                self.shared.named_user(uid).name
            }
        };
        let names = |people: &[Uid]| Vec::from_iter(people.iter().map(name)).join(", ");
        let (kind, text) = match step {
            Step::Paused(pause) => (
                "paused",
                format!("not paged: paused by {}", self.pauser_name(pause)),
            ),
            Step::Delivered(Delivery::Paged, people) => {
                ("paged", format!("paged {}", names(people)))
            }
            Step::Delivered(Delivery::Escalated, people) => {
                ("escalated", format!("escalated to {}", names(people)))
            }
            Step::Delivered(Delivery::Failed, people) => (
                "undelivered",
                format!("no device of {} accepted the page", names(people)),
            ),
            Step::Acknowledged(by) => ("acknowledged", format!("{} acknowledged", name(by))),
            Step::Snoozed(by, length) => (
                "snoozed",
                format!("{} snoozed it for {}", name(by), length_text(*length)),
            ),
            Step::HandedOver { by, to } => (
                "handed_over",
                format!("{} handed it over to {}", name(by), name(to)),
            ),
            Step::Resolved(Some(by)) => ("resolved", format!("{} resolved it", name(by))),
            Step::Resolved(None) => ("resolved", "resolved".to_owned()),
        };
        PageEvent {
            page: page.clone(),
            at,
            kind: kind.to_owned(),
            text,
        }
    }
}

/// Returns a text such as `30 min` or `2 h 15 min`. It rounds, because a snooze is stored a moment after its time was read.
pub(crate) fn length_text(length: Duration) -> String {
    let seconds = (length + Duration::from_millis(500)).as_secs();
    let minutes = (seconds + 30) / 60;
    match (minutes / 60, minutes % 60) {
        _ if seconds < 60 => format!("{seconds} s"),
        (0, minutes) => format!("{minutes} min"),
        (hours @ ..48, 0) => format!("{hours} h"),
        (hours @ ..48, minutes) => format!("{hours} h {minutes} min"),
        _ => duration(seconds),
    }
}

/// Returns how many snoozes and handovers had ended by this time.
fn wait_number(page: &Urgent, time: Ts) -> usize {
    let last_ended = page
        .deferrals
        .iter()
        .rposition(|deferral| deferral.until <= time);
    last_ended.map_or(0, |place| place + 1)
}

/// Joins the people of one step, and drops what a second node has recorded too.
fn delivery_steps(page: &Urgent, mut deliveries: Vec<(Ts, Uid, Delivery)>) -> Vec<(Ts, Step)> {
    deliveries.sort_by_key(|(at, _, delivery)| (*at, *delivery));
    let mut seen = HashSet::new();
    deliveries.retain(|(at, uid, delivery)| {
        seen.insert((
            wait_number(page, *at),
            uid.clone(),
            *delivery == Delivery::Failed,
        ))
    });
    let steps = deliveries.chunk_by(|one, other| (one.0, one.2) == (other.0, other.2));
    steps
        .map(|step| {
            let (at, _, delivery) = step[0];
            let people = step.iter().map(|(_, uid, _)| uid.clone());
            (at, Step::Delivered(delivery, people.collect()))
        })
        .collect()
}
