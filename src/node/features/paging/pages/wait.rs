//! A page's present wait for an answer. The first one begins with the page, or at the end of its app's pause. Each snooze
//! and each handover begins another, which rings and escalates like a new page.

use chat_protocol::fact::on_call::{Acknowledgement, Deferral, Pause};
use chat_protocol::{MessageId, Ts};

use crate::accounts::facts::Urgent;
use crate::clock::is_future;
use crate::features::paging::Paging;
use crate::features::paging::pauses::prolonged;
use crate::shared::own_messages::nonce_of;
use crate::support::injected_faults::{InjectedFault, is_injected};

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Wait {
    /// The nodes count rounds and pass on acknowledgements under this id, so that nothing of an earlier wait silences
    /// this one. A wait that begins with its page has the page's id.
    pub id: MessageId,
    /// The page is silent until this time.
    pub since: Ts,
    /// The time from which it escalates. That is earlier if the page has inherited the wait of others.
    pub unanswered_since: Ts,
    pub cause: WaitCause,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum WaitCause {
    Beginning,
    Pause(Pause),
    Deferral(Deferral),
}

impl Wait {
    /// `pause` is the one in which the page has begun. A node that lacks it rings.
    ///
    /// A wrong clock must not silence a page, so a snooze or a pause that was made in the future counts as over.
    pub(crate) fn of(page: &Urgent, pause: Option<&Pause>, now: Ts) -> Wait {
        let (end, made, cause) = match (page.deferrals.last(), pause) {
            (Some(deferral), _) => (
                deferral.until,
                deferral.at,
                WaitCause::Deferral(deferral.clone()),
            ),
            (None, Some(pause)) => (pause.until, pause.from, WaitCause::Pause(pause.clone())),
            (None, None) => {
                return Wait {
                    id: page.id.clone(),
                    since: page.since,
                    unanswered_since: page.waiting_since(),
                    cause: WaitCause::Beginning,
                };
            }
        };
        let since = if is_future(made, now) {
            now
        } else {
            end.max(page.since)
        };
        let id = if is_injected(InjectedFault::SnoozeKeepsRounds) {
            page.id.clone()
        } else {
            let nonce = nonce_of(&format!("{} {} {}", page.id, made.0, end.0));
            MessageId::new(&page.id.uid(), &nonce)
        };
        Wait {
            id,
            since,
            unanswered_since: since,
            cause,
        }
    }

    /// Returns whether the page is snoozed or paused.
    pub(crate) fn is_ahead(&self, now: Ts) -> bool {
        self.cause != WaitCause::Beginning && now < self.since
    }

    pub(crate) fn deferral(&self) -> Option<&Deferral> {
        match &self.cause {
            WaitCause::Deferral(deferral) => Some(deferral),
            WaitCause::Beginning | WaitCause::Pause(_) => None,
        }
    }

    /// Returns whether a plain reaction answers this wait, and not an earlier one. It does not say which wait its sender saw.
    pub(crate) fn is_answered_by(&self, answer: &Acknowledgement, now: Ts) -> bool {
        let counts = |deferral: &Deferral| {
            let is_later = answer.at > deferral.at || is_future(deferral.at, now);
            is_later && !deferral.replaced.contains(answer)
        };
        self.deferral().is_none_or(counts) || is_injected(InjectedFault::SnoozeKeepsAcknowledgement)
    }
}

impl Paging<'_> {
    pub(in crate::features::paging) fn wait_of(&self, page: &Urgent) -> Wait {
        let now = self.shared.now();
        let mut wait = Wait::of(page, self.pause_of(page).as_ref(), now);
        if wait.cause != WaitCause::Beginning && !wait.is_ahead(now) {
            wait.since = self.shared.clock.beginning_of(&wait.id, wait.since);
            wait.unanswered_since = wait.since;
        }
        wait
    }

    pub(in crate::features::paging) fn pause_of(&self, page: &Urgent) -> Option<Pause> {
        let created = page.cause.pause?;
        let app = page.source();
        self.shared.accounts.read(|accounts| {
            let own = accounts.pauses.get(&app, created)?;
            Some(prolonged(own, accounts.pauses.of_app(&app)))
        })
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::fact::on_call::PageCause;
    use chat_protocol::time::{DAY, HOUR, MINUTE};
    use chat_protocol::{RoomKey, Uid};

    use super::*;

    const NOON: Ts = Ts(1_799_000_000_000_000);

    fn ann() -> Uid {
        Uid::parse("uidann").unwrap()
    }

    fn answer(at: Ts) -> Acknowledgement {
        Acknowledgement { by: ann(), at }
    }

    /// Returns a page from noon, with a snooze of half an hour from each of these times.
    fn page(snoozes: &[Ts]) -> Urgent {
        let snooze = |at: &Ts| Deferral {
            by: ann(),
            at: *at,
            to: ann(),
            until: *at + 30 * MINUTE,
            replaced: Vec::new(),
        };
        Urgent {
            id: MessageId::parse("uidapp.1").unwrap(),
            room: RoomKey::direct(&ann(), &ann()),
            people: vec![ann()],
            since: NOON,
            cause: PageCause::default(),
            resolved_at: None,
            resolved_by: None,
            deferrals: snoozes.iter().map(snooze).collect(),
            deliveries: Vec::new(),
        }
    }

    #[test]
    fn each_snooze_begins_a_wait_with_another_id() {
        let now = NOON + HOUR;
        let ids = [&[][..], &[NOON], &[NOON, now]].map(|at| Wait::of(&page(at), None, now).id);
        assert_eq!(ids[0], page(&[]).id);
        let mut same_end = page(&[NOON, NOON + MINUTE]);
        same_end.deferrals[1].until = same_end.deferrals[0].until;
        assert_ne!(Wait::of(&same_end, None, now).id, ids[1]);
        assert!(ids[1] != ids[0] && ids[2] != ids[0] && ids[2] != ids[1]);
    }

    #[test]
    fn only_an_acknowledgement_after_the_snooze_answers_its_wait() {
        let snoozed = NOON + MINUTE;
        let wait = Wait::of(&page(&[snoozed]), None, snoozed);
        assert!(!wait.is_answered_by(&answer(snoozed), snoozed));
        assert!(wait.is_answered_by(&answer(snoozed.just_after()), snoozed));
    }

    #[test]
    fn a_replaced_acknowledgement_does_not_count_although_a_clock_has_dated_it_ahead() {
        let mut page = page(&[NOON]);
        page.deferrals[0].replaced = vec![answer(NOON + HOUR)];
        assert!(!Wait::of(&page, None, NOON).is_answered_by(&answer(NOON + HOUR), NOON));
    }

    #[test]
    fn a_snooze_from_a_clock_that_is_far_ahead_neither_silences_the_page_nor_blocks_its_answer() {
        let wait = Wait::of(&page(&[NOON + 365 * DAY]), None, NOON);
        assert!(!wait.is_ahead(NOON));
        assert!(wait.is_answered_by(&answer(NOON), NOON));
    }
}
