//! Decides when this node pages a device. It does no I/O and reads no clock.
//!
//! One notification stands for all of the device's open pages, and counts as the present round of each. So a storm of alerts
//! costs one notification in a round. After their first hour, pages wait until all of them have begun a new round, so
//! pages of any number of ages cost one notification in half an hour.
//!
//! It remembers what was sent and acknowledged, and the nodes tell each other that directly. So the rounds keep their
//! pace, and stop, whatever happens to a disk. The registers serve a node that restarts.

#[cfg(test)]
mod month_simulation;
#[cfg(test)]
mod simulation;
#[cfg(test)]
mod tests;

use std::collections::HashMap;

use chat_common::backoff::{ASKED_MAX, Backoff};
use chat_protocol::fact::targets::TargetId;
use chat_protocol::health::{PagedTarget, PagingNews};
use chat_protocol::requests::URGENT_ROUNDS;
use chat_protocol::{MessageId, Ts, Uid};

use super::rhythm::{long_round, round_at, start_of_round};
use crate::clock::{AGREEMENT, unless_future};
use crate::features::notifications::{FailureKind, Waits};
use crate::job_order::{JobOrder, Order};
use crate::support::injected_faults::{InjectedFault, is_injected};

#[derive(Default)]
pub(crate) struct Pager {
    messages: HashMap<MessageId, PageProgress>,
    devices: HashMap<TargetId, Device>,
    /// The time of the last call of [`Pager::begin`].
    looked_at: Ts,
}

/// The open pages of one device, the oldest first.
#[derive(Clone)]
pub(crate) struct Bundle {
    pub target: TargetId,
    /// Each page is mailed only once.
    pub is_mail: bool,
    pub pages: Vec<Page>,
}

#[derive(Clone)]
pub(crate) struct Page {
    /// That of its present wait. To the pager, each wait is a page.
    pub id: MessageId,
    pub since: Ts,
    /// The time from which it pages this device's owner.
    pub from: Ts,
    /// It continues an unanswered page, and so is no news.
    pub is_continued: bool,
}

#[derive(Default)]
struct PageProgress {
    known_since: Ts,
    /// An acknowledgement that this node's database may lack.
    acknowledged_by: Option<Uid>,
    is_resolved: bool,
    targets: HashMap<TargetId, PagedTarget>,
    /// The devices that have not accepted the page, each with the end of the wait for it. A device that accepts later
    /// stays here, so that the people to whom the page has escalated stay paged.
    rejections: HashMap<TargetId, Ts>,
}

#[derive(Default)]
struct Device {
    /// When this node has last learned that a page got through.
    reached_at: Ts,
    next_repeat: Ts,
    /// When this node began its last attempt.
    tried_at: Ts,
    is_sending: bool,
    retry: Option<Retry>,
    /// The pages that were resolved at this node since the last round, and when the device may be told.
    resolved: Vec<MessageId>,
    tell_resolved_at: Ts,
}

/// This node's failures in one round.
#[derive(Clone, Copy)]
struct Retry {
    round_ends: Ts,
    backoff: Backoff,
    at: Ts,
}

impl Pager {
    /// Takes what another node, the database or a request says.
    pub(crate) fn hear(&mut self, news: PagingNews, now: Ts) {
        let paged = self
            .messages
            .entry(news.id)
            .or_insert_with(|| PageProgress {
                known_since: now,
                ..PageProgress::default()
            });
        paged.acknowledged_by = paged.acknowledged_by.take().or(news.acknowledged_by);
        paged.is_resolved |= news.is_resolved;
        for (target, heard) in news.paged {
            let device = self.devices.entry(target.clone()).or_default();
            if heard.rounds > 0 && paged.rejections.get(&target).is_some_and(|end| now < *end) {
                paged.rejections.remove(&target);
            }
            let known = paged.targets.entry(target).or_default();
            if heard.rounds > known.rounds {
                known.rounds = heard.rounds;
                device.reached_at = now;
                device.resolved.clear();
            }
            known.not_before = known
                .not_before
                .max(unless_future(heard.not_before, now + ASKED_MAX));
            device.next_repeat = device.next_repeat.max(known.not_before);
        }
    }

    /// Returns all that this node remembers of the message.
    pub(crate) fn news(&self, id: &MessageId) -> PagingNews {
        let mut news = PagingNews::about(id);
        if let Some(paged) = self.messages.get(id) {
            news.acknowledged_by = paged.acknowledged_by.clone();
            news.is_resolved = paged.is_resolved;
            news.paged.extend(paged.targets.clone());
        }
        news
    }

    /// From now on the database decides, so that removing the reaction opens the message again.
    pub(crate) fn acknowledgement_is_stored(&mut self, id: &MessageId) {
        if let Some(paged) = self.messages.get_mut(id) {
            paged.acknowledged_by = None;
        }
    }

    /// Keeps the listed pages at any age. News of another page may have come before its fact.
    pub(crate) fn forget_before(&mut self, time: Ts, is_listed: impl Fn(&MessageId) -> bool) {
        self.messages
            .retain(|id, paged| paged.known_since >= time || is_listed(id));
        self.devices.retain(|_, device| {
            device.is_sending
                || !device.resolved.is_empty()
                || device.reached_at.max(device.tried_at) >= time
        });
    }

    /// Returns the pages that this node has to send now. The caller then reports by [`Pager::finish`].
    pub(crate) fn begin(
        &mut self,
        mut bundle: Bundle,
        job_order: &JobOrder,
        waits: Waits,
        now: Ts,
    ) -> Option<Bundle> {
        self.follow_clock(now);
        self.note_rejections(&bundle, self.fails(&bundle.target, waits, now), waits, now);
        let messages = &self.messages;
        let target = &bundle.target;
        let progress = |page: &Page| {
            messages
                .get(&page.id)
                .and_then(|paged| paged.targets.get(target).copied())
                .unwrap_or_default()
        };
        bundle.pages.retain(|page| {
            let is_over = messages
                .get(&page.id)
                .is_some_and(|paged| paged.acknowledged_by.is_some() || paged.is_resolved);
            let gives_up = is_injected(InjectedFault::StopsAfterAnHour)
                && round_at(page.since, waits, now) >= URGENT_ROUNDS;
            !is_over && !gives_up
        });
        // The first page goes out at once. The more pages the person has left open, the longer new ones are collected.
        let open = bundle
            .pages
            .iter()
            .filter(|page| {
                progress(page).rounds > 0 && !is_injected(InjectedFault::NeverCollectsPages)
            })
            .count();
        let collecting = (waits.idle * open as u32)
            .min(waits.room)
            .min(waits.urgent / 2);
        bundle
            .pages
            .retain(|page| !bundle.is_mail || progress(page).rounds == 0);

        let device = self.devices.entry(target.clone()).or_default();
        let turns = job_order.turns(Order::ByName, waits.turn)?;
        device.retry.take_if(|retry| retry.round_ends <= now);
        let is_new = |page: &Page| progress(page).rounds == 0 && !page.is_continued;
        // The rounds that a wrong clock has counted would silence the page until their time has come.
        let next_round = |page: &Page| {
            Some(progress(page).rounds).filter(|next| *next <= round_at(page.since, waits, now) + 2)
        };
        let next_long_rounds = bundle.pages.iter().filter_map(|page| {
            let next = next_round(page).filter(|next| *next > URGENT_ROUNDS)?;
            Some(start_of_round(page.since, waits, next))
        });
        let next_long_round = next_long_rounds.max().unwrap_or_default();
        let is_due = |page: &Page| {
            let round = round_at(page.since, waits, now);
            let pace = match next_round(page) {
                _ if is_new(page) => device.reached_at + collecting,
                Some(next) if next > URGENT_ROUNDS => device.next_repeat.max(next_long_round),
                None if round > URGENT_ROUNDS => {
                    device.next_repeat + (long_round(waits) - waits.urgent)
                }
                Some(_) | None => device.next_repeat,
            };
            let due = start_of_round(page.since, waits, round)
                .max(page.from)
                .max(progress(page).not_before)
                .max(pace);
            let first_turn = if job_order.is_unchanged_since(page.since) {
                due
            } else {
                job_order.first_turn(due, waits.turn)
            };
            let mut retry_at = device.retry.map_or(Ts(0), |retry| retry.at);
            if is_new(page) && page.from > device.tried_at {
                retry_at = retry_at.min(device.tried_at + waits.retry);
            }
            next_round(page).is_none_or(|next| next <= round)
                && turns.next(first_turn, retry_at) <= now
        };
        if device.is_sending || !bundle.pages.iter().any(is_due) {
            return None;
        }
        device.is_sending = true;
        device.tried_at = now;
        // The notification shows the text of the last page.
        bundle.pages.sort_by_key(is_new);
        Some(bundle)
    }

    /// Returns what the other nodes have to learn: a success, or a pause that the service has asked for.
    pub(crate) fn finish(
        &mut self,
        sent: &Bundle,
        result: Result<(), FailureKind>,
        waits: Waits,
        now: Ts,
    ) -> Vec<PagingNews> {
        let device = self.devices.entry(sent.target.clone()).or_default();
        let oldest = &sent.pages[0];
        let tried_at = device.tried_at;
        let rounds = |page: &Page| round_at(page.since, waits, tried_at) + 1;
        let round_ends = start_of_round(oldest.since, waits, rounds(oldest));
        // The pause holds for all pages of the device, so a long round must not lengthen it.
        let round_ends = round_ends.min(tried_at + waits.urgent);
        device.is_sending = false;
        let mut retry = device.retry.take().unwrap_or(Retry {
            round_ends,
            backoff: Backoff::new(waits.retry),
            at: Ts(0),
        });
        let pause_ends = match result {
            // A single page keeps to its own rounds, but one that has come late is not followed by the next at once.
            Ok(()) if sent.pages.len() == 1 && !oldest.is_continued => {
                round_ends.max(now + waits.urgent / 2)
            }
            Ok(()) => tried_at + waits.urgent,
            Err(FailureKind::Passing(asked)) => now + retry.backoff.fail(asked),
            Err(FailureKind::Gone | FailureKind::Unauthorized | FailureKind::Rejected) => {
                now + waits.urgent
            }
        };
        device.retry = result.is_err().then_some(Retry {
            at: pause_ends,
            ..retry
        });
        if !matches!(result, Ok(()) | Err(FailureKind::Passing(Some(_)))) {
            return Vec::new();
        }
        let news = Vec::from_iter(sent.pages.iter().map(|page| {
            let paged = PagedTarget {
                rounds: result.map_or(0, |()| rounds(page)),
                not_before: pause_ends,
            };
            PagingNews {
                paged: vec![(sent.target.clone(), paged)],
                ..PagingNews::about(&page.id)
            }
        }));
        news.iter().for_each(|news| self.hear(news.clone(), now));
        news
    }

    /// Returns whether a page has reached the device in the last round, and does not fail now. New pages may then be
    /// waiting only for its next notification.
    pub(crate) fn reaches(&self, target: &TargetId, waits: Waits, now: Ts) -> bool {
        let is_recent =
            |device: &Device| device.reached_at + waits.urgent + waits.patience() >= now;
        self.devices.get(target).is_some_and(is_recent) && !self.fails(target, waits, now)
    }

    /// Returns when the wait for a person ends, if all of these devices have rejected the page.
    pub(crate) fn rejected_until(&self, id: &MessageId, devices: &[TargetId]) -> Option<Ts> {
        let rejections = &self.messages.get(id)?.rejections;
        let ends: Option<Vec<Ts>> = devices
            .iter()
            .map(|device| rejections.get(device).copied())
            .collect();
        ends?.into_iter().max()
    }

    /// Call this in place of [`Pager::begin`] if this node cannot send to the device, for example without a mail server.
    pub(crate) fn skip(&mut self, bundle: &Bundle, waits: Waits, now: Ts) {
        let is_reached_by_others = self.reaches(&bundle.target, waits, now);
        self.note_rejections(bundle, !is_reached_by_others, waits, now);
    }

    /// Returns whether this node's last attempt has failed or hangs, and no other node has got through since.
    fn fails(&self, target: &TargetId, waits: Waits, now: Ts) -> bool {
        self.devices.get(target).is_some_and(|device| {
            let hangs = device.is_sending && device.tried_at + waits.request < now;
            (hangs || device.retry.is_some()) && device.reached_at < device.tried_at
        })
    }

    /// Begins the wait for each page that the device has not got, if the device fails or its service has asked for a pause.
    /// The wait counts from when this node has learned of the page, which is about the same on all nodes.
    fn note_rejections(&mut self, bundle: &Bundle, device_fails: bool, waits: Waits, now: Ts) {
        for page in &bundle.pages {
            let paged = self
                .messages
                .entry(page.id.clone())
                .or_insert_with(|| PageProgress {
                    known_since: now,
                    ..PageProgress::default()
                });
            let progress = paged
                .targets
                .get(&bundle.target)
                .copied()
                .unwrap_or_default();
            if progress.rounds == 0 && (device_fails || progress.not_before > now) {
                let end = page.from.max(paged.known_since) + waits.patience();
                // In a storm, the first attempt comes late. The next node must still have had its turn.
                let end = end.max(now + waits.turn * 2);
                paged.rejections.entry(bundle.target.clone()).or_insert(end);
            }
        }
    }

    pub(crate) fn note_resolved(&mut self, page: &MessageId, wait: &MessageId, now: Ts) {
        for (target, _) in self
            .news(wait)
            .paged
            .into_iter()
            .filter(|(_, paged)| paged.rounds > 0)
        {
            let device = self.devices.entry(target).or_default();
            device.resolved.push(page.clone());
            device.tell_resolved_at = device.tell_resolved_at.max(now);
        }
    }

    /// Returns the devices that should hear of their resolved pages now: once none is open, and once in a round at most.
    pub(crate) fn take_resolved(
        &mut self,
        has_pages: impl Fn(&TargetId) -> bool,
        waits: Waits,
        now: Ts,
    ) -> Vec<(TargetId, Vec<MessageId>)> {
        let due = self.devices.iter_mut().filter(|(target, device)| {
            !device.resolved.is_empty()
                && !has_pages(target)
                && device.tell_resolved_at + waits.idle <= now
        });
        let taken = due.map(|(target, device)| {
            device.tell_resolved_at = now + waits.urgent;
            (target.clone(), std::mem::take(&mut device.resolved))
        });
        taken.collect()
    }

    /// Ends the pauses if the clock was set back, which would otherwise lengthen them by the size of the step.
    fn follow_clock(&mut self, now: Ts) {
        let latest = self
            .devices
            .values()
            .map(|device| device.reached_at)
            .fold(self.looked_at, Ts::max);
        self.looked_at = now;
        if latest.since(now) > AGREEMENT {
            self.devices.clear();
            for paged in self.messages.values_mut() {
                paged
                    .rejections
                    .values_mut()
                    .for_each(|end| *end = now.min(*end));
            }
            for paged in self
                .messages
                .values_mut()
                .flat_map(|paged| paged.targets.values_mut())
            {
                paged.not_before = Ts(0);
            }
        }
    }
}
