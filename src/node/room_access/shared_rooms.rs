//! A cache of the people whom external members know. `features/people/external_members` fills it from the store.

use std::collections::{HashMap, HashSet};
use std::sync::Mutex;

use chat_common::lock::lock;
use chat_protocol::{RoomName, Uid};

#[derive(Default)]
pub(crate) struct SharedRooms {
    /// The members of the open rooms that have external members.
    pub(crate) members: Mutex<HashMap<RoomName, HashSet<Uid>>>,
    /// The people with whom each external member has had direct messages while being external.
    pub(crate) partners: Mutex<HashMap<Uid, HashSet<Uid>>>,
}

impl SharedRooms {
    pub(super) fn has_talked(&self, uid: &Uid, partner: &Uid) -> bool {
        lock(&self.partners)
            .get(uid)
            .is_some_and(|partners| partners.contains(partner))
    }

    pub(super) fn has_member(&self, room: &RoomName, uid: &Uid) -> bool {
        lock(&self.members)
            .get(room)
            .is_some_and(|members| members.contains(uid))
    }
}
