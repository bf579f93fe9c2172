//! Tells the decisions that people have made in this chat from those that follow from imports.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use chat_protocol::fact::imports::BY_IMPORT;
use chat_protocol::fact::{Author, Change, Fact, RoomRole};
use chat_protocol::{RoomName, Uid};

use crate::accounts::facts::Facts;

#[derive(Clone, Debug, Default)]
pub(crate) struct DecidedHere {
    /// For roles in private rooms, and for the open rooms of external members.
    places: HashMap<(RoomName, Uid), Decider>,
    /// The rooms that people have made private, or in which they have decided a role.
    pub rooms: HashSet<RoomName>,
    /// The users whom people have made external, or full members again.
    pub status: HashSet<Uid>,
    pub renamed: HashSet<RoomName>,
    pub archived: HashSet<RoomName>,
    /// It follows from so many of the oldest facts.
    pub(in crate::accounts::facts) fact_count: usize,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Decider {
    Import,
    /// An import has let the user in, and people have changed the role since.
    Both,
    People,
}

impl Facts {
    /// Reads only the facts that are new since the last call.
    pub(in crate::accounts) fn decided_here(&mut self) -> Arc<DecidedHere> {
        for fact in &self.all[self.decided_here.fact_count..] {
            let decided = Arc::make_mut(&mut self.decided_here);
            fact.changes
                .iter()
                .for_each(|change| decided.add(fact, change));
            decided.fact_count += 1;
        }
        Arc::clone(&self.decided_here)
    }
}

impl DecidedHere {
    /// Returns `None` if nobody has decided yet whether the user is in the room.
    pub(crate) fn decider(&self, room: &RoomName, uid: &Uid) -> Option<Decider> {
        self.places.get(&(room.clone(), uid.clone())).copied()
    }

    pub(crate) fn is_open_to_imports(&self, room: &RoomName, uid: &Uid) -> bool {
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
            Change::RoomClosed { room } if !is_by_import => {
                self.rooms.insert(room.clone());
            }
            Change::ExternalRoom { uid, room, .. } => self.add_place(room, uid, is_by_import),
            Change::External { uid, .. } if !is_by_import => {
                self.status.insert(uid.clone());
            }
            Change::RoomRenamed { room, .. } if !is_by_import => {
                self.renamed.insert(room.clone());
            }
            Change::RoomArchived { room, .. } if !is_by_import => {
                self.archived.insert(room.clone());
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
