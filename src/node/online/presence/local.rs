//! The sessions of clients that are connected to this node, with their users and rooms.

use std::collections::HashMap;

use chat_protocol::Uid;
use chat_protocol::names::RoomName;
use smallvec::SmallVec;

use super::SessionId;
use super::user_rooms::UserRooms;

#[derive(Debug, Default)]
pub(super) struct LocalSessions {
    sessions: HashMap<SessionId, LocalSession>,
    users: HashMap<Uid, LocalUser>,
}

#[derive(Debug)]
struct LocalSession {
    uid: Uid,
    rooms: SmallVec<RoomName, 1>,
}

#[derive(Debug, Default)]
struct LocalUser {
    sessions: u32,
    /// The number of the user's sessions in each room.
    rooms: UserRooms,
}

impl LocalSessions {
    /// Opens a session, and returns whether it is the user's first one on this node. Ignores a session that is already
    /// open.
    pub(super) fn open(&mut self, id: SessionId, uid: &Uid) -> bool {
        if self.sessions.contains_key(&id) {
            return false;
        }
        let session = LocalSession {
            uid: uid.clone(),
            rooms: SmallVec::new(),
        };
        self.sessions.insert(id, session);
        let user = self.users.entry(uid.clone()).or_default();
        user.sessions += 1;
        user.sessions == 1
    }

    /// Closes a session. The caller must have removed it from its rooms. Returns the user if this was the user's last
    /// session on this node.
    pub(super) fn close(&mut self, id: SessionId) -> Option<Uid> {
        let uid = self.sessions.remove(&id)?.uid;
        let user = self.users.get_mut(&uid)?;
        user.sessions -= 1;
        if user.sessions > 0 {
            return None;
        }
        self.users.remove(&uid);
        Some(uid)
    }

    /// Adds the session to the room. Returns the user's id if this is the user's first local session in the room.
    pub(super) fn enter(&mut self, id: SessionId, room: &RoomName) -> Option<Uid> {
        let session = self.sessions.get_mut(&id)?;
        if session.rooms.contains(room) {
            return None;
        }
        session.rooms.push(room.clone());
        let user = self.users.get_mut(&session.uid)?;
        user.rooms.add(room).then(|| session.uid.clone())
    }

    /// Removes the session from the room. Returns the user's id if this was the user's last local session in the room.
    pub(super) fn leave(&mut self, id: SessionId, room: &RoomName) -> Option<Uid> {
        let session = self.sessions.get_mut(&id)?;
        let at = session.rooms.iter().position(|one| one == room)?;
        session.rooms.swap_remove(at);
        let user = self.users.get_mut(&session.uid)?;
        user.rooms.remove(room).then(|| session.uid.clone())
    }

    pub(super) fn rooms_of_session(&self, id: SessionId) -> Vec<RoomName> {
        let session = self.sessions.get(&id);
        session.map_or_else(Vec::new, |session| session.rooms.to_vec())
    }

    pub(super) fn user_of(&self, id: SessionId) -> Option<&Uid> {
        self.sessions.get(&id).map(|session| &session.uid)
    }

    pub(super) fn are_all_in(&self, uid: &Uid, room: &RoomName) -> bool {
        self.users
            .get(uid)
            .is_none_or(|user| user.rooms.count(room) == user.sessions)
    }

    pub(super) fn has_user(&self, uid: &Uid) -> bool {
        self.users.contains_key(uid)
    }

    /// Returns all users with sessions on this node, each with the rooms of these sessions.
    pub(super) fn users(&self) -> impl Iterator<Item = (&Uid, impl Iterator<Item = &RoomName>)> {
        self.users
            .iter()
            .map(|(uid, user)| (uid, user.rooms.rooms()))
    }
}
