//! The rooms that an app has gained or lost since it got its token. Each change names that token, so it has no effect on a
//! token that another node has issued meanwhile.

use chat_protocol::fact::Change;
use chat_protocol::{RoomName, Ts, Uid};

use crate::accounts::facts::accounts::AppAccount;
use crate::accounts::facts::decide::Decisions;

impl AppAccount {
    /// An addition counts only if it knew of all earlier removals, so a removal wins against a concurrent one.
    pub(in crate::accounts::facts) fn apply_room_changes(&mut self, decisions: &Decisions) {
        let mut removals = std::collections::HashMap::<RoomName, Vec<_>>::new();
        for decision in &decisions.additions {
            let Change::AppRoom {
                token, room, on, ..
            } = decision.change()
            else {
                continue;
            };
            if self.token.as_ref() != Some(token) {
                continue;
            }
            let removals = removals.entry(room.clone()).or_default();
            if !on {
                self.rooms.retain(|other| other != room);
                removals.push(&decision.fact);
            } else if !self.rooms.contains(room)
                && removals.iter().all(|removal| decision.fact.knew(removal))
            {
                self.rooms.push(room.clone());
                self.rooms_added_at.insert(room.clone(), decision.fact.ts);
            }
        }
    }

    /// Returns `None` for a revoked app.
    pub(crate) fn room_change(&self, uid: &Uid, room: &RoomName, on: bool) -> Option<Change> {
        Some(Change::AppRoom {
            uid: uid.clone(),
            token: self.token.clone()?,
            room: room.clone(),
            on,
        })
    }

    /// Returns whether the app got the room after this time, without a new token.
    pub(crate) fn got_room_after(&self, room: &RoomName, time: Ts) -> bool {
        self.rooms_added_at
            .get(room)
            .is_some_and(|added| *added > time)
    }

    pub(crate) fn has_token(&self) -> bool {
        self.token.is_some()
    }
}
