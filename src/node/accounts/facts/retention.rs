//! The limits on how long messages are kept, in single rooms and in the whole chat.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::fact::{Change, Fact};
use chat_protocol::time::DAY;
use chat_protocol::{RoomName, Ts};

use super::decide::Decisions;

/// The time between setting a limit and the first deletion. In this time, a mistake can be undone.
const DELAY: Duration = Duration::from_hours(1);

/// All limits by room. The key `None` stands for the whole chat, direct conversations included.
#[derive(Debug, Default, PartialEq)]
pub struct Retention(BTreeMap<Option<RoomName>, RetentionLimit>);

#[derive(Clone, Debug, PartialEq)]
pub struct RetentionLimit {
    pub days: u32,
    /// Whether deleting begins without waiting for the delay or for other nodes.
    pub at_once: bool,
    /// The fact that has set the limit.
    pub fact: Arc<Fact>,
}

impl Retention {
    pub(super) fn new(decisions: &Decisions) -> Retention {
        let mut limits = BTreeMap::new();
        for decision in decisions.current.values() {
            if let Change::Retention {
                room,
                days: days @ 1..,
                at_once,
            } = decision.change()
            {
                let limit = RetentionLimit {
                    days: *days,
                    at_once: *at_once,
                    fact: Arc::clone(&decision.fact),
                };
                limits.insert(room.clone(), limit);
            }
        }
        Retention(limits)
    }

    /// Returns the limit that applies in a room: the shorter of the room's and the chat's. Without `room`, returns the
    /// chat's.
    pub fn of(&self, room: Option<&RoomName>) -> Option<&RetentionLimit> {
        let limits = [self.0.get(&None), self.0.get(&room.cloned())];
        limits.into_iter().flatten().min_by_key(|limit| limit.days)
    }

    pub fn all(&self) -> impl Iterator<Item = (Option<&RoomName>, &RetentionLimit)> {
        self.0.iter().map(|(room, limit)| (room.as_ref(), limit))
    }
}

impl RetentionLimit {
    /// Returns the earliest time at which messages are deleted.
    pub fn begins(&self) -> Ts {
        if self.at_once {
            Ts(0)
        } else {
            self.fact.ts + DELAY
        }
    }

    /// Returns the time before which messages have expired.
    pub fn cutoff(&self, now: Ts) -> Ts {
        now - self.days * DAY
    }
}
