//! The online users of all nodes, with their names, away states and rooms. Creates the notices for
//! the other users in these rooms.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::Uid;
use chat_protocol::limits::ROOM_USERS_LISTED;
use chat_protocol::names::{NameKey, RoomName};
use chat_protocol::presence::{Face, LeaveReason};
use chat_protocol::server::UserInfo;
use chat_protocol::time::SteadyTime;
use smallvec::SmallVec;

use self::online_user::{NodeReports, OnlineUser};
use self::room_users::{ListPlace, PendingChange, RoomUsers};
use super::notice::Notice;
use super::user_rooms::UserRooms;

mod online_user;
mod room_users;

/// A room with at most this many users gets a notice at once when somebody joins, leaves or changes the away state.
/// Larger rooms get such changes in batches.
pub const ONE_BY_ONE_MAX: usize = ROOM_USERS_LISTED;

/// Shortest time between two batches of presence changes for the same room.
pub const BATCH_INTERVAL: Duration = Duration::from_secs(1);

/// Maximum number of users in one batch of presence changes for a room; the others wait for the next batch. Even with
/// the longest names, a batch stays far below the size limit for a frame.
pub const BATCH_USERS_MAX: usize = 1000;

#[derive(Debug, Default)]
pub(super) struct Roster {
    users: HashMap<Uid, OnlineUser>,
    rooms: HashMap<RoomName, RoomUsers>,
    /// The online users by name. Several users share a name only briefly, until the conflict is resolved by renaming.
    name_holders: HashMap<NameKey, SmallVec<Uid, 1>>,
    /// The names that are shared by two or more online users.
    conflicting_names: BTreeSet<NameKey>,
    /// Large rooms with presence changes that wait for the next batch.
    rooms_to_batch: BTreeSet<RoomName>,
}

impl Roster {
    /// Records that the user is online on `node`, with the name and away state in `face`.
    pub(super) fn update_user(&mut self, node: &Arc<str>, face: &Face, notices: &mut Vec<Notice>) {
        if let Some(user) = self.users.get_mut(&face.uid) {
            let face = user.set_report(node, face);
            self.replace_face(face, notices);
            return;
        }
        let key = face.name.key();
        self.add_name_holder(key.clone(), &face.uid);
        let user = OnlineUser {
            face: face.clone(),
            name_key: key,
            reports: NodeReports::One(Arc::clone(node)),
            nodes_by_room: UserRooms::default(),
        };
        self.users.insert(face.uid.clone(), user);
    }

    /// Records that `node` has no more sessions of the user. The caller has already called `leave`
    /// for the rooms of these sessions.
    pub(super) fn remove_user(&mut self, node: &Arc<str>, uid: &Uid, notices: &mut Vec<Notice>) {
        let Some(user) = self.users.get_mut(uid) else {
            return;
        };
        if let Some(face) = user.remove_report(node) {
            self.replace_face(face, notices);
            return;
        }
        let key = user.name_key.clone();
        self.users.remove(uid);
        self.remove_name_holder(&key, uid);
    }

    /// Replaces a user's visible state by `face`, which is merged from the reports of all nodes,
    /// and notifies the user's rooms.
    fn replace_face(&mut self, face: Face, notices: &mut Vec<Notice>) {
        let Some(user) = self.users.get_mut(&face.uid) else {
            return;
        };
        let before = std::mem::replace(&mut user.face, face);
        if user.face.name != before.name {
            self.apply_rename(&before, notices);
        }
        self.notify_away(&before, notices);
    }

    /// Records that the user has entered the room on one more node.
    pub(super) fn enter(&mut self, uid: &Uid, room: &RoomName, notices: &mut Vec<Notice>) {
        let Some(user) = self.users.get_mut(uid) else {
            return;
        };
        if !user.nodes_by_room.add(room) {
            return;
        }
        let users = self.rooms.entry(room.clone()).or_default();
        users.by_name.insert(ListPlace::of(&user.face));
        if users.notifies_singly() {
            notices.push(Notice::Joined {
                room: room.clone(),
                user: user_info(&user.face),
                total: users.total(),
            });
            return;
        }
        let pending = match users.pending.get(uid) {
            Some(PendingChange::Left | PendingChange::Changed) => PendingChange::Changed,
            Some(PendingChange::Joined) | None => PendingChange::Joined,
        };
        users.pending.insert(uid.clone(), pending);
        self.rooms_to_batch.insert(room.clone());
    }

    /// Records that one of the nodes no longer has a session of the user in the room.
    pub(super) fn leave(
        &mut self,
        uid: &Uid,
        room: &RoomName,
        reason: LeaveReason,
        notices: &mut Vec<Notice>,
    ) {
        let (Some(user), Some(users)) = (self.users.get_mut(uid), self.rooms.get_mut(room)) else {
            return;
        };
        if !user.nodes_by_room.remove(room) {
            return;
        }
        users.by_name.remove(&ListPlace::of(&user.face));
        if users.notifies_singly() {
            notices.push(Notice::Left {
                room: room.clone(),
                uid: uid.clone(),
                name: user.face.name.clone(),
                reason,
                total: users.total(),
            });
        } else {
            match users.pending.get(uid) {
                // The user's join is still waiting for the next batch, so the join and the leave cancel each other out.
                Some(PendingChange::Joined) => users.pending.remove(uid),
                Some(PendingChange::Changed | PendingChange::Left) | None => {
                    users.pending.insert(uid.clone(), PendingChange::Left)
                }
            };
            self.rooms_to_batch.insert(room.clone());
        }
        if users.by_name.is_empty() {
            self.rooms.remove(room);
            self.rooms_to_batch.remove(room);
        }
    }

    /// Appends to `notices` the batches of presence changes that large rooms must get now.
    pub(super) fn take_batches(&mut self, now: SteadyTime, notices: &mut Vec<Notice>) {
        let due = |room: &RoomName| {
            self.rooms
                .get(room)
                .is_some_and(|users| users.is_batch_due(now))
        };
        let due: Vec<RoomName> = self
            .rooms_to_batch
            .iter()
            .filter(|r| due(r))
            .cloned()
            .collect();
        for room in due {
            let Some(users) = self.rooms.get_mut(&room) else {
                continue;
            };
            let mut joined = Vec::new();
            let mut left = Vec::new();
            for _ in 0..BATCH_USERS_MAX {
                let Some((uid, pending)) = users.pending.pop_first() else {
                    break;
                };
                match (pending, self.users.get(&uid)) {
                    (PendingChange::Left, _) | (_, None) => left.push(uid),
                    (PendingChange::Joined | PendingChange::Changed, Some(user)) => {
                        joined.push(user_info(&user.face));
                    }
                }
            }
            let total = users.total();
            if users.pending.is_empty() {
                self.rooms_to_batch.remove(&room);
            }
            if !(joined.is_empty() && left.is_empty()) {
                users.batch_at = Some(now);
                notices.push(Notice::Batch {
                    room,
                    total,
                    joined,
                    left,
                });
            }
        }
    }

    /// Returns the name and the away state that `node` has reported of the user, if the user has sessions on that node.
    pub(super) fn report(&self, node: &str, uid: &Uid) -> Option<&Face> {
        self.users.get(uid)?.report(node)
    }

    pub(super) fn face(&self, uid: &Uid) -> Option<&Face> {
        self.users.get(uid).map(|user| &user.face)
    }

    pub(super) fn faces(&self) -> impl Iterator<Item = &Face> {
        self.users.values().map(|user| &user.face)
    }

    pub(super) fn rooms_of(&self, uid: &Uid) -> impl Iterator<Item = &RoomName> {
        self.users
            .get(uid)
            .into_iter()
            .flat_map(|p| p.nodes_by_room.rooms())
    }

    pub(super) fn total(&self, room: &RoomName) -> u32 {
        self.rooms.get(room).map_or(0, RoomUsers::total)
    }

    /// Returns the users of a room sorted by name, at most `limit`.
    pub(super) fn users(&self, room: &RoomName, limit: usize) -> Vec<UserInfo> {
        let Some(users) = self.rooms.get(room) else {
            return Vec::new();
        };
        let listed = users.by_name.iter().take(limit);
        let faces = listed.filter_map(|place| self.face(&place.uid));
        faces.map(user_info).collect()
    }

    pub(super) fn rooms(&self) -> impl Iterator<Item = (&RoomName, u32)> {
        self.rooms.iter().map(|(room, users)| (room, users.total()))
    }

    pub(super) fn name_holders(&self, key: &NameKey) -> impl Iterator<Item = &Face> {
        let uids = self.name_holders.get(key).into_iter().flatten();
        uids.filter_map(|uid| self.face(uid))
    }

    pub(super) fn conflicting_names(&self) -> impl Iterator<Item = &NameKey> {
        self.conflicting_names.iter()
    }

    /// Updates the indexes by name after a user was renamed, and notifies the user's rooms. `before` has the old name.
    fn apply_rename(&mut self, before: &Face, notices: &mut Vec<Notice>) {
        let uid = &before.uid;
        let Some(user) = self.users.get_mut(uid) else {
            return;
        };
        let key = user.face.name.key();
        let old_key = std::mem::replace(&mut user.name_key, key.clone());
        for room in user.nodes_by_room.rooms() {
            if let Some(users) = self.rooms.get_mut(room) {
                users.by_name.remove(&ListPlace::of(before));
                users.by_name.insert(ListPlace::of(&user.face));
            }
        }
        notices.push(Notice::Renamed {
            rooms: user.nodes_by_room.rooms().cloned().collect(),
            uid: uid.clone(),
            from: before.name.clone(),
            to: user.face.name.clone(),
        });
        if key != old_key {
            self.remove_name_holder(&old_key, uid);
            self.add_name_holder(key, uid);
        }
    }

    /// Notifies the user's rooms if the away state has changed since `before`.
    fn notify_away(&mut self, before: &Face, notices: &mut Vec<Notice>) {
        let Some(user) = self.users.get(&before.uid) else {
            return;
        };
        let face = &user.face;
        if face.away == before.away {
            return;
        }
        for room in user.nodes_by_room.rooms() {
            let Some(users) = self.rooms.get_mut(room) else {
                continue;
            };
            if users.notifies_singly() {
                notices.push(Notice::Away {
                    room: room.clone(),
                    uid: face.uid.clone(),
                    name: face.name.clone(),
                    on: face.away,
                });
            } else {
                let pending = users.pending.entry(face.uid.clone());
                pending.or_insert(PendingChange::Changed);
                self.rooms_to_batch.insert(room.clone());
            }
        }
    }

    fn add_name_holder(&mut self, key: NameKey, uid: &Uid) {
        let bearers = self.name_holders.entry(key.clone()).or_default();
        bearers.push(uid.clone());
        if bearers.len() > 1 {
            self.conflicting_names.insert(key);
        }
    }

    fn remove_name_holder(&mut self, key: &NameKey, uid: &Uid) {
        let Some(bearers) = self.name_holders.get_mut(key) else {
            return;
        };
        bearers.retain(|other| other != uid);
        if bearers.len() < 2 {
            self.conflicting_names.remove(key);
        }
        if bearers.is_empty() {
            self.name_holders.remove(key);
        }
    }
}

fn user_info(face: &Face) -> UserInfo {
    UserInfo {
        name: face.name.as_str().to_owned(),
        uid: face.uid.clone(),
        away: face.away,
    }
}
