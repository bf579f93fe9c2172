//! The users' levels, pauses and flags of rooms. They are registers in the store, and this copy in memory spares each message a query.

use std::collections::{HashMap, HashSet};
use std::sync::Mutex;

use chat_common::lock::lock;
use chat_protocol::notify::NotifyLevel;
use chat_protocol::register::{Preference, RoomFlag, Stamped};
use chat_protocol::{RoomKey, Uid};

#[derive(Default)]
pub struct Preferences(Mutex<Tables>);

#[derive(Default)]
struct Tables {
    pauses: HashMap<Uid, Stamped>,
    levels: HashMap<Uid, HashMap<RoomKey, Stamped>>,
    flags: HashMap<Uid, HashMap<(RoomKey, RoomFlag), Stamped>>,
    /// For each room, the users who have chosen the level `all`.
    followers: HashMap<RoomKey, HashSet<Uid>>,
}

impl Preferences {
    /// Takes a stored value, unless a later one is here already.
    pub fn merge(&self, uid: Uid, preference: Preference) {
        let tables = &mut *lock(&self.0);
        match preference {
            Preference::Pause(new) => {
                let known = tables.pauses.entry(uid).or_default();
                *known = new.max(*known);
            }
            Preference::Flag(room, flag, new) => {
                let known = tables
                    .flags
                    .entry(uid)
                    .or_default()
                    .entry((room, flag))
                    .or_default();
                *known = new.max(*known);
            }
            Preference::Level(room, new) => {
                let levels = tables.levels.entry(uid.clone()).or_default();
                let known = levels.entry(room.clone()).or_default();
                *known = new.max(*known);
                let followers = tables.followers.entry(room).or_default();
                if known.level() == Some(NotifyLevel::All) {
                    followers.insert(uid);
                } else {
                    followers.remove(&uid);
                };
            }
        }
    }

    pub fn pause(&self, uid: &Uid) -> Stamped {
        lock(&self.0).pauses.get(uid).copied().unwrap_or_default()
    }

    /// Returns `None` if the user has never chosen a level for the room.
    pub fn chosen_level(&self, uid: &Uid, room: &RoomKey) -> Option<Stamped> {
        lock(&self.0).levels.get(uid)?.get(room).copied()
    }

    pub fn level(&self, uid: &Uid, room: &RoomKey) -> NotifyLevel {
        let chosen = self.chosen_level(uid, room).and_then(Stamped::level);
        chosen.unwrap_or_else(|| NotifyLevel::default_in(room))
    }

    /// Returns the rooms in which the user's level is not the default.
    pub fn levels(&self, uid: &Uid) -> Vec<(RoomKey, NotifyLevel)> {
        let tables = lock(&self.0);
        let chosen = tables.levels.get(uid).into_iter().flatten();
        let chosen = chosen.filter_map(|(room, value)| Some((room.clone(), value.level()?)));
        chosen
            .filter(|(room, level)| *level != NotifyLevel::default_in(room))
            .collect()
    }

    pub fn flag(&self, uid: &Uid, room: &RoomKey, flag: RoomFlag) -> Stamped {
        let tables = lock(&self.0);
        tables
            .flags
            .get(uid)
            .and_then(|all| all.get(&(room.clone(), flag)))
            .copied()
            .unwrap_or_default()
    }

    pub fn flagged(&self, uid: &Uid, flag: RoomFlag) -> Vec<RoomKey> {
        let tables = lock(&self.0);
        let all = tables.flags.get(uid).into_iter().flatten();
        all.filter(|((_, kind), value)| *kind == flag && value.is_on())
            .map(|((room, _), _)| room.clone())
            .collect()
    }

    pub fn followers(&self, room: &RoomKey) -> Vec<Uid> {
        let tables = lock(&self.0);
        let followers = tables.followers.get(room).into_iter().flatten();
        followers.cloned().collect()
    }
}
