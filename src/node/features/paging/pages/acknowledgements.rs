//! The stored acknowledgements of a page, which are its ✅ reactions.
//!
//! An acknowledgement does not answer a snooze or a handover that its sender had not seen, because the page would then
//! never ring again. Times cannot show that: an outbox, a slow disk or a partition delays the reaction. Events have no
//! new fields, so the node writes the last snooze or handover that the sender has seen into the reaction's nonce.

use chat_protocol::fact::on_call::{Acknowledgement, Deferral};
use chat_protocol::requests::{ACKNOWLEDGED, NEVER_DEFERRED};
use chat_protocol::{Body, Nonce, Refusal, Ts, Uid};

use super::wait::Wait;
use crate::accounts::ALARMS_APP;
use crate::accounts::facts::Urgent;
use crate::features::paging::Paging;
use crate::handler::new_nonce;
use crate::shared::own_messages;
use crate::store::{Reader, StoreError};

const NONCE_WORD: &str = "ack";

/// The random end of a ULID.
const RANDOM_CHARS: usize = 16;

/// The parts of an acknowledgement's nonce, which is `ack-SEEN-RANDOM` or `ack-SEEN-ORIGINAL-RANDOM`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct AckNonce {
    /// The time of the last snooze or handover that the sender has seen.
    pub seen: Ts,
    /// The time of an erased person's acknowledgement, for which the chat's own one stands.
    pub original: Option<Ts>,
}

struct StoredAcknowledgement {
    answer: Acknowledgement,
    /// `None` for a plain reaction. Only its time tells what its sender may have seen.
    seen: Option<Ts>,
}

impl AckNonce {
    pub(crate) fn create(self) -> Nonce {
        let times = [Some(self.seen), self.original].into_iter().flatten();
        let times = String::from_iter(times.map(|time| format!("{}-", time.0.max(0))));
        let ulid = new_nonce();
        let random = &ulid.as_str()[ulid.as_str().len() - RANDOM_CHARS..];
        Nonce::parse(&format!("{NONCE_WORD}-{times}{random}"))
            .expect("at most 60 letters, digits and hyphens")
    }

    fn parse(nonce: &str) -> Option<AckNonce> {
        let (seen, original) = match Vec::from_iter(nonce.split('-'))[..] {
            [NONCE_WORD, seen, _] => (seen, None),
            [NONCE_WORD, seen, original, _] => (seen, Some(Ts(original.parse().ok()?))),
            _ => return None,
        };
        let seen = Ts(seen.parse().ok()?);
        Some(AckNonce { seen, original })
    }
}

impl Paging<'_> {
    /// Returns the first stored reaction that answers the page's present wait.
    pub(in crate::features::paging) fn acknowledgement(
        &self,
        reader: &Reader,
        page: &Urgent,
        wait: &Wait,
        may_acknowledge: impl Fn(&Uid) -> bool,
    ) -> Result<Option<Acknowledgement>, StoreError> {
        let now = self.shared.now();
        let answers_wait = |stored: &StoredAcknowledgement| match stored.seen {
            Some(seen) => {
                let is_replaced = |deferral: &Deferral| deferral.replaced.contains(&stored.answer);
                unseen_deferral(&page.deferrals, seen).is_none()
                    && !wait.deferral().is_some_and(is_replaced)
            }
            None => wait.is_answered_by(&stored.answer, now),
        };
        let all = stored_acknowledgements(reader, page)?.into_iter();
        let mut answers = all.filter(answers_wait).map(|stored| stored.answer);
        // The chat's own reaction stands for that of an erased person.
        Ok(answers.find(|answer| answer.by == *ALARMS_APP || may_acknowledge(&answer.by)))
    }

    /// Returns what a snooze or a handover replaces now: the acknowledgement that counts, and then each person's last one.
    pub(super) async fn acknowledgements_to_replace(
        &self,
        page: &Urgent,
    ) -> Result<Vec<Acknowledgement>, StoreError> {
        let mut answers = Vec::from_iter(self.read_acknowledgement(page).await?);
        let id = page.id.clone();
        let read = move |reader: &Reader| reader.reaction_times(&id, ACKNOWLEDGED);
        let people = self.may_acknowledge(page);
        for (by, at) in self.shared.store.read(read).await? {
            let answer = Acknowledgement { by, at };
            if (people.contains(&answer.by) || answer.by == *ALARMS_APP)
                && !answers.contains(&answer)
            {
                answers.push(answer);
            }
        }
        Ok(answers)
    }

    /// If the acknowledgement that counts is by one of these people, the chat repeats it under its own name, with its time.
    pub(in crate::features::paging) async fn repeat_acknowledgement(
        &self,
        page: Urgent,
        people: &[Uid],
    ) -> Result<(), Refusal> {
        let answer = self.read_acknowledgement(&page).await?;
        let Some(answer) = answer.filter(|answer| people.contains(&answer.by)) else {
            return Ok(());
        };
        let nonce = AckNonce {
            seen: last_deferral_time(&page),
            original: Some(answer.at),
        };
        let body = Body::React {
            id: page.id,
            emoji: ACKNOWLEDGED.to_owned(),
            on: true,
        };
        own_messages::store_own_event(self.shared, page.room, nonce.create(), body).await
    }

    async fn read_acknowledgement(
        &self,
        page: &Urgent,
    ) -> Result<Option<Acknowledgement>, StoreError> {
        let node = self.shared.to_arc().ok_or(StoreError::Closed)?;
        let people = self.may_acknowledge(page);
        let wait = self.wait_of(page);
        let page = page.clone();
        let read = move |reader: &Reader| {
            node.paging()
                .acknowledgement(reader, &page, &wait, |uid| people.contains(uid))
        };
        self.shared.store.read(read).await
    }
}

/// Returns what somebody has seen who knows all that this node knows of the page.
pub(crate) fn last_deferral_time(page: &Urgent) -> Ts {
    page.deferrals
        .last()
        .map_or(NEVER_DEFERRED, |deferral| deferral.at)
}

/// Returns the last snooze or handover, if it came after the one at `seen`. Their order decides, because a clock may be
/// wrong. Only for one that this node lacks does the time decide.
pub(crate) fn unseen_deferral(deferrals: &[Deferral], seen: Ts) -> Option<&Deferral> {
    let (last, earlier) = deferrals.split_last()?;
    let is_earlier = seen < last.at || earlier.iter().any(|deferral| deferral.at == seen);
    (seen != last.at && is_earlier).then_some(last)
}

/// Returns them the earliest first, so that a repetition changes nothing.
fn stored_acknowledgements(
    reader: &Reader,
    page: &Urgent,
) -> Result<Vec<StoredAcknowledgement>, StoreError> {
    let shown = reader.reaction_times(&page.id, ACKNOWLEDGED)?;
    if shown.is_empty() {
        return Ok(Vec::new());
    }
    let Some(events) = reader.unless_damaged(reader.reaction_events(&page.id, ACKNOWLEDGED))?
    else {
        let plain = shown.into_iter().map(|(by, at)| StoredAcknowledgement {
            answer: Acknowledgement { by, at },
            seen: None,
        });
        return Ok(plain.collect());
    };
    let mut all = Vec::new();
    for (by, at, nonce) in events {
        if !shown.iter().any(|(uid, _)| *uid == by) {
            continue;
        }
        let nonce = AckNonce::parse(&nonce);
        // People choose the nonces of their plain reactions, and must not date an acknowledgement back.
        let original = nonce
            .and_then(|nonce| nonce.original)
            .filter(|_| by == *ALARMS_APP);
        all.push(StoredAcknowledgement {
            answer: Acknowledgement {
                by,
                at: original.unwrap_or(at),
            },
            seen: nonce.map(|nonce| nonce.seen),
        });
    }
    all.sort_by_key(|stored| stored.answer.at);
    Ok(all)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_unseen(times: &[i64], seen: i64) -> bool {
        let ann = Uid::parse("uidann").unwrap();
        let snooze = |at: &i64| Deferral {
            by: ann.clone(),
            at: Ts(*at),
            to: ann.clone(),
            until: Ts(at + 1),
            replaced: Vec::new(),
        };
        unseen_deferral(&Vec::from_iter(times.iter().map(snooze)), Ts(seen)).is_some()
    }

    #[test]
    fn only_the_last_snooze_has_to_be_seen() {
        assert!(!is_unseen(&[], 0));
        assert!(is_unseen(&[10], 0));
        assert!(is_unseen(&[10, 20], 10));
        assert!(!is_unseen(&[10, 20], 20));
    }

    #[test]
    fn a_snooze_from_a_clock_that_was_ahead_does_not_stand_for_a_later_one() {
        assert!(is_unseen(&[90, 20], 90));
        assert!(!is_unseen(&[90, 20], 20));
    }

    #[test]
    fn a_snooze_that_this_node_lacks_counts_by_its_time() {
        assert!(is_unseen(&[20], 10));
        assert!(!is_unseen(&[20], 30));
    }

    #[test]
    fn a_nonce_holds_the_longest_times() {
        for original in [None, Some(Ts(i64::MAX))] {
            let nonce = AckNonce {
                seen: Ts(i64::MAX),
                original,
            };
            assert_eq!(AckNonce::parse(nonce.create().as_str()), Some(nonce));
        }
    }
}
