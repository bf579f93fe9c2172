//! The users of a room, and the presence changes that the room has not been notified of yet.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use chat_protocol::Uid;
use chat_protocol::names::UserName;
use chat_protocol::presence::Face;
use chat_protocol::time::SteadyTime;

use super::{BATCH_INTERVAL, ONE_BY_ONE_MAX};

/// The sort key of a room's user list: the name, ignoring case, and then the uid.
#[derive(Debug)]
pub(super) struct ListPlace {
    name: UserName,
    pub(super) uid: Uid,
}

#[derive(Debug, Default)]
pub(super) struct RoomUsers {
    pub(super) by_name: BTreeSet<ListPlace>,
    /// Each user's presence change that has not yet been announced to the room.
    pub(super) pending: BTreeMap<Uid, PendingChange>,
    /// When the room last got a batch of changes. The next batch comes a second later at the earliest.
    pub(super) batch_at: Option<SteadyTime>,
}

/// A change that waits for the room's next batch. It combines all changes of the user since the
/// room was last notified.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PendingChange {
    Joined,
    /// The clients in the room already list the user, but the name or the away state may have changed.
    Changed,
    Left,
}

impl ListPlace {
    pub(super) fn of(face: &Face) -> ListPlace {
        ListPlace {
            name: face.name.clone(),
            uid: face.uid.clone(),
        }
    }
}

impl Ord for ListPlace {
    fn cmp(&self, other: &ListPlace) -> Ordering {
        let by_name = self.name.cmp_folded(&other.name);
        by_name.then_with(|| self.uid.cmp(&other.uid))
    }
}

impl PartialOrd for ListPlace {
    fn partial_cmp(&self, other: &ListPlace) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for ListPlace {
    fn eq(&self, other: &ListPlace) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for ListPlace {}

impl RoomUsers {
    pub(super) fn total(&self) -> u32 {
        u32::try_from(self.by_name.len()).unwrap_or(u32::MAX)
    }

    /// Returns whether the room gets a separate notice of each change. A large room gets batches instead. A room that
    /// has shrunk switches to separate notices only after its last batch has gone out, so that no notice is repeated or
    /// out of order.
    pub(super) fn notifies_singly(&self) -> bool {
        self.by_name.len() <= ONE_BY_ONE_MAX && self.pending.is_empty()
    }

    pub(super) fn is_batch_due(&self, now: SteadyTime) -> bool {
        // `now` should never be earlier than the last batch. If it is, the batch is due, so that a
        // wrong clock cannot hold it back.
        self.batch_at
            .is_none_or(|at| now < at || now.since(at) >= BATCH_INTERVAL)
    }
}
