//! The names of open rooms, and the archived rooms.
//!
//! The log keeps the name under which a room was created. A rename adds a name, and every name that a room has had still
//! leads to it. A name never leads to two rooms: if nodes have given it out twice, one room gets a substitute such as
//! `design-4821937`.
//!
//! A room has a ring for each name that is read, so a script keeps the name by which it has joined.

use std::collections::{HashMap, HashSet};

use chat_protocol::fact::Change;
use chat_protocol::{RoomName, Ts};

use crate::accounts::facts::decide::{Decision, Decisions, latest};

#[derive(Debug, Default, PartialEq)]
pub(crate) struct RoomNames {
    /// For each name that a rename has given out, the room's name in the log.
    rooms: HashMap<RoomName, RoomName>,
    /// For each renamed room, its name from each time on, the oldest first.
    names: HashMap<RoomName, Vec<(Ts, RoomName)>>,
    archived: HashSet<RoomName>,
}

impl RoomNames {
    /// Calculates the names from all renames of open rooms. Of two rooms that want one name, the earlier keeps it.
    pub(in crate::accounts::facts) fn update_names(&mut self, decisions: &Decisions) {
        (self.rooms, self.names) = Default::default();
        for decision in &decisions.additions {
            if let Change::RoomRenamed { room, name, .. } = decision.change() {
                let name = match self.holder(name) {
                    Some(holder) if holder != room => self.substitute(name, room),
                    _ => name.clone(),
                };
                self.give(room.clone(), name, decision.fact.ts);
            }
        }
    }

    /// Of two concurrent decisions, the one that keeps the room in use wins.
    pub(in crate::accounts::facts) fn update_archived(
        &mut self,
        room: &RoomName,
        decisions: &Decisions,
    ) {
        let archives = |decision: &&Decision| {
            matches!(decision.change(), Change::RoomArchived { on: true, .. })
        };
        let latest = latest(decisions.additions.iter());
        if !latest.is_empty() && latest.iter().all(archives) {
            self.archived.insert(room.clone());
        } else {
            self.archived.remove(room);
        };
    }

    /// Returns the name in the log of the room to which `name` leads.
    pub(crate) fn log_name<'a>(&'a self, name: &'a RoomName) -> &'a RoomName {
        self.rooms.get(name).unwrap_or(name)
    }

    pub(crate) fn name_of<'a>(&'a self, room: &'a RoomName) -> &'a RoomName {
        self.name_at(room, Ts(i64::MAX))
    }

    pub(crate) fn name_at<'a>(&'a self, room: &'a RoomName, ts: Ts) -> &'a RoomName {
        let mut names = self.names.get(room).into_iter().flatten().rev();
        names
            .find(|(since, _)| *since <= ts)
            .map_or(room, |(_, name)| name)
    }

    /// Returns each name that leads to the room.
    pub(crate) fn all_names<'a>(&'a self, room: &'a RoomName) -> Vec<&'a RoomName> {
        let mut all = Vec::from_iter((self.log_name(room) == room).then_some(room));
        for (_, name) in self.names.get(room).into_iter().flatten() {
            if !all.contains(&name) {
                all.push(name);
            }
        }
        all
    }

    /// Returns the room for which a rename has reserved the name.
    pub(crate) fn holder<'a>(&'a self, name: &'a RoomName) -> Option<&'a RoomName> {
        let former = || self.names.contains_key(name).then_some(name);
        self.rooms.get(name).or_else(former)
    }

    pub(crate) fn renamed(&self) -> impl Iterator<Item = &RoomName> {
        self.names.keys()
    }

    pub(crate) fn archived(&self) -> impl Iterator<Item = &RoomName> {
        self.archived.iter()
    }

    pub(crate) fn is_archived(&self, room: &RoomName) -> bool {
        self.archived.contains(room)
    }

    fn give(&mut self, room: RoomName, name: RoomName, ts: Ts) {
        if name != room && self.holder(&name).is_none() {
            self.rooms.insert(name.clone(), room.clone());
            // A node that did not know of the rename may have created a room whose name in the log is `name`. The facts
            // cannot tell, so that room always gets a substitute, for all of its time. If it does not exist, nothing lists it.
            let substitute = self.substitute(&name, &name);
            self.rooms.insert(substitute.clone(), name.clone());
            self.names.insert(name.clone(), vec![(Ts(0), substitute)]);
        }
        self.names.entry(room).or_default().push((ts, name));
    }

    /// The number has seven digits, because the facts do not tell whether somebody has created `retro-2` or `retro-2026`.
    fn substitute(&self, name: &RoomName, room: &RoomName) -> RoomName {
        let hash = blake3::hash(room.as_str().as_bytes());
        let bytes = hash.as_bytes().first_chunk().copied().unwrap_or_default();
        let first = 1_000_000 + u32::from_le_bytes(bytes) % 9_000_000;
        let mut names = (first..).map(|number| name.numbered(number));
        let free =
            names.find(|candidate| self.holder(candidate).is_none_or(|holder| holder == room));
        free.unwrap_or_else(|| name.clone())
    }
}
