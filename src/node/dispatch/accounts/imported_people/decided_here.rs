//! Tells the decisions that people have made in this chat from those that follow from imports.

use std::collections::{HashMap, HashSet};

use chat_protocol::fact::extensions::ExtensionChange;
use chat_protocol::fact::imports::BY_IMPORT;
use chat_protocol::fact::{Author, Change, Fact, RoomRole};
use chat_protocol::{ChangeExt, RoomName, RoomNameExt, Ts, Uid};

use crate::shared::Shared;

/// Only these kinds of [`ExtensionChange`] are parsed, because the lists of imports are long.
const KINDS: [&str; 4] = ["external", "external_room", "room_renamed", "room_archived"];

#[derive(Default)]
pub(super) struct DecidedHere {
    /// For roles in private rooms, and for the open rooms of external members.
    places: HashMap<(RoomName, Uid), Decider>,
    /// The rooms with a role that people have decided.
    pub rooms: HashSet<RoomName>,
    /// The users whom people have made external, or full members again.
    pub status: HashSet<Uid>,
    pub renamed: HashSet<RoomName>,
    pub archived: HashSet<RoomName>,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Decider {
    Import,
    /// An import has let the user in, and people have changed the role since.
    Both,
    People,
}

impl DecidedHere {
    pub(super) fn read(shared: &Shared) -> DecidedHere {
        let mut decided = DecidedHere::default();
        for fact in shared.accounts.facts_before(Ts(i64::MAX)).iter().rev() {
            fact.changes.iter().for_each(|it| decided.add(fact, it));
        }
        decided
    }

    /// Returns `None` if nobody has decided yet whether the user is in the room.
    pub(super) fn decider(&self, room: &RoomName, uid: &Uid) -> Option<Decider> {
        self.places.get(&(room.clone(), uid.clone())).copied()
    }

    pub(super) fn is_open_to_imports(&self, room: &RoomName, uid: &Uid) -> bool {
        self.decider(room, uid)
            .is_none_or(|by| by == Decider::Import)
    }

    fn add(&mut self, fact: &Fact, change: &Change) {
        let is_by_import = fact.by == Author::Machine && fact.why == BY_IMPORT;
        match change {
            Change::RoomRole {
                room, uid, role, ..
            } => {
                let is_by_node = fact.by == Author::Machine && fact.changes.len() == 1;
                // The node appoints a moderator by itself, and gives a reason.
                if is_by_node && !is_by_import && !fact.why.is_empty() {
                    return;
                }
                // Up to version 0.3.0, a claim gave none. Nothing else added one member at the shell.
                let is_by_former_import = is_by_node
                    && *role == RoomRole::Member
                    && !room.is_of_conversation()
                    && !self.status.contains(uid)
                    && self.decider(room, uid).is_none();
                self.add_place(room, uid, is_by_import || is_by_former_import);
            }
            Change::Unknown(fields) if KINDS.iter().any(|kind| fields["kind"] == *kind) => {
                match change.extension() {
                    Some(ExtensionChange::ExternalRoom { uid, room, .. }) => {
                        self.add_place(&room, &uid, is_by_import);
                    }
                    _ if is_by_import => {}
                    Some(ExtensionChange::External { uid, .. }) => {
                        self.status.insert(uid);
                    }
                    Some(ExtensionChange::RoomRenamed { room, .. }) => {
                        self.renamed.insert(room);
                    }
                    Some(ExtensionChange::RoomArchived { room, .. }) => {
                        self.archived.insert(room);
                    }
                    _ => {}
                }
            }
            _ => {}
        }
    }

    fn add_place(&mut self, room: &RoomName, uid: &Uid, is_by_import: bool) {
        let by = match self.decider(room, uid) {
            _ if is_by_import => Decider::Import,
            Some(Decider::Import | Decider::Both) => Decider::Both,
            Some(Decider::People) | None => Decider::People,
        };
        if !is_by_import {
            self.rooms.insert(room.clone());
        }
        self.places.insert((room.clone(), uid.clone()), by);
    }
}
