//! Answers small questions about the accounts that several features ask.

use chat_protocol::requests::NamedUser;
use chat_protocol::{RoomKey, RoomName, Ts, Uid};

use super::Shared;

impl Shared {
    pub(crate) fn named_user(&self, uid: &Uid) -> NamedUser {
        self.lock_people().named_user(uid)
    }

    /// Returns when the user was added to a private room; `None` for an open room, and for an outsider.
    pub(crate) fn member_since(&self, room: &RoomName, uid: &Uid) -> Option<Ts> {
        self.accounts
            .read(|accounts| Some(accounts.rooms.get(room)?.member(uid)?.since))
    }

    pub(crate) fn is_public(&self, room: &RoomKey) -> bool {
        matches!(room, RoomKey::Room(name) if !self.access().is_private(name))
    }

    pub(crate) fn people_to_erase(&self) -> Vec<Uid> {
        self.accounts.read(|accounts| {
            let erased = accounts.erased.iter().map(|(uid, _)| uid);
            // Facts that version 0.2.0 has stored can let an erased person in again, whose new messages must stay.
            erased
                .filter(|uid| accounts.is_removed(uid))
                .cloned()
                .collect()
        })
    }

    pub fn team_name(&self) -> Option<String> {
        self.accounts
            .read(|accounts| accounts.team.name().map(str::to_owned))
    }

    /// Returns the number of days after which the room's messages are deleted.
    pub(crate) fn retention_days(&self, room: &RoomName) -> Option<u32> {
        self.accounts
            .read(|accounts| accounts.retention.of(Some(room)).map(|limit| limit.days))
    }
}
