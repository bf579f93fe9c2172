//! The users of another node, as that node has reported them.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use chat_protocol::Uid;
use chat_protocol::names::RoomName;
use chat_protocol::presence::{
    Face, LeaveReason, PresenceChange, PresenceChanges, PresencePlace, PresenceSnapshot,
    PresentUser,
};
use chat_protocol::time::SteadyTime;

use super::notice::Notice;
use super::roster::Roster;

/// The result of applying a batch of presence changes from a peer.
#[derive(Debug, Default, PartialEq)]
pub struct Heard {
    pub notices: Vec<Notice>,
    /// True if this node has missed changes and must request a full snapshot of the peer's online users.
    pub ask_snapshot: bool,
}

#[derive(Debug)]
pub(super) struct RemoteNode {
    name: Arc<str>,
    /// The sequence number of the last applied batch of the peer's presence changes; `None` until the first full
    /// snapshot of the peer's users has arrived.
    position: Option<PresencePlace>,
    heard_at: SteadyTime,
    /// True from the request for a snapshot of the peer's users until the snapshot's last part arrives.
    snapshot_requested: bool,
    /// The users received so far for a snapshot that is still incomplete.
    snapshot_parts: Vec<PresentUser>,
    /// The batch number at which the snapshot in `snapshot_parts` was taken. An incoming part with a different number
    /// starts a new snapshot.
    parts_position: Option<PresencePlace>,
    users: HashMap<Uid, BTreeSet<RoomName>>,
}

impl RemoteNode {
    pub(super) fn new(name: &str, now: SteadyTime) -> RemoteNode {
        RemoteNode {
            name: name.into(),
            position: None,
            heard_at: now,
            snapshot_requested: false,
            snapshot_parts: Vec::new(),
            parts_position: None,
            users: HashMap::new(),
        }
    }

    /// Returns when the other node last sent anything. If this is too long ago, the node counts as lost.
    pub(super) fn heard_at(&self) -> SteadyTime {
        self.heard_at
    }

    pub(super) fn set_heard_at(&mut self, at: SteadyTime) {
        self.heard_at = at;
    }

    /// Records that the link to the peer is lost, and discards any partly received snapshot.
    pub(super) fn link_lost(&mut self, at: SteadyTime) {
        self.heard_at = self.heard_at.min(at);
        self.snapshot_requested = false;
        self.snapshot_parts.clear();
    }

    pub(super) fn has_user(&self, uid: &Uid) -> bool {
        self.users.contains_key(uid)
    }

    /// Returns whether this node has missed presence changes of the other node. The argument is the batch number that
    /// the other node has reported as its latest.
    pub(super) fn is_behind(&mut self, said: PresencePlace) -> bool {
        let behind = self
            .position
            .is_none_or(|held| held.incarnation != said.incarnation || held.number < said.number);
        self.snapshot_requested |= behind;
        behind
    }

    /// Receives one part of a snapshot of the peer's online users. Once the last part has arrived, the snapshot
    /// replaces the previous list of the peer's users. Returns the users whose name or away state may have changed.
    pub(super) fn apply_snapshot(
        &mut self,
        roster: &mut Roster,
        snapshot: PresenceSnapshot,
        notices: &mut Vec<Notice>,
    ) -> Vec<Uid> {
        if self.parts_position != Some(snapshot.place) {
            self.snapshot_parts.clear();
        }
        self.parts_position = Some(snapshot.place);
        self.snapshot_parts.extend(snapshot.users);
        if snapshot.more {
            return Vec::new();
        }
        self.snapshot_requested = false;
        let users = std::mem::take(&mut self.snapshot_parts);
        let place = snapshot.place;
        let older = |held: PresencePlace| {
            held.incarnation == place.incarnation && held.number > place.number
        };
        if self.position.is_some_and(older) {
            return Vec::new();
        }
        self.position = Some(place);
        let mut gone = std::mem::take(&mut self.users);
        let mut faces = Vec::with_capacity(users.len());
        for PresentUser { face, rooms } in users {
            let uid = face.uid.clone();
            if self.users.contains_key(&uid) {
                continue;
            }
            let had = gone.remove(&uid);
            self.put_user(roster, &face, had.clone(), notices);
            let now: BTreeSet<RoomName> = rooms.into_iter().collect();
            let had = had.unwrap_or_default();
            for room in now.difference(&had) {
                self.enter(roster, &uid, room, notices);
            }
            for room in had.difference(&now) {
                self.leave(roster, &uid, room, LeaveReason::Leave, notices);
            }
            faces.push(uid);
        }
        for (uid, rooms) in gone {
            remove_user(roster, &self.name, &uid, &rooms, LeaveReason::Lost, notices);
        }
        faces
    }

    /// Applies the other node's next batch of presence changes. Returns the users whose name or away state may have
    /// changed. Returns `None` if an earlier batch is missing and the caller must request a full snapshot.
    pub(super) fn apply_changes(
        &mut self,
        roster: &mut Roster,
        batch: PresenceChanges,
        notices: &mut Vec<Notice>,
    ) -> Option<Vec<Uid>> {
        let said = batch.place;
        match self.position {
            Some(held) if held.incarnation == said.incarnation => {
                if said.number <= held.number {
                    return Some(Vec::new());
                }
                if said.number > held.number + 1 {
                    return self.request_snapshot();
                }
            }
            Some(_) | None => return self.request_snapshot(),
        }
        self.position = Some(said);
        let mut faces = Vec::new();
        for change in batch.changes {
            match change {
                PresenceChange::Here { face } => {
                    let had = self.users.remove(&face.uid);
                    self.put_user(roster, &face, had, notices);
                    faces.push(face.uid);
                }
                PresenceChange::Entered { uid, room } => self.enter(roster, &uid, &room, notices),
                PresenceChange::Left { uid, room, reason } => {
                    self.leave(roster, &uid, &room, reason, notices);
                }
                PresenceChange::Gone { uid, reason } => {
                    if let Some(rooms) = self.users.remove(&uid) {
                        remove_user(roster, &self.name, &uid, &rooms, reason, notices);
                    }
                }
            }
        }
        Some(faces)
    }

    /// Removes all users of the node, because the node counts as lost.
    pub(super) fn clear(&mut self, roster: &mut Roster, notices: &mut Vec<Notice>) {
        for (uid, rooms) in std::mem::take(&mut self.users) {
            remove_user(roster, &self.name, &uid, &rooms, LeaveReason::Lost, notices);
        }
    }

    fn request_snapshot(&mut self) -> Option<Vec<Uid>> {
        // Returning `None` makes the caller request a snapshot of the other node's users. If a request is already
        // pending, an empty list is returned, so that the caller sends no second request. If the request is lost,
        // `is_behind` triggers a new one when the other node next reports its batch number.
        if std::mem::replace(&mut self.snapshot_requested, true) {
            Some(Vec::new())
        } else {
            None
        }
    }

    /// Adds or updates a user of the other node. `had` holds the user's previous rooms on that node.
    fn put_user(
        &mut self,
        roster: &mut Roster,
        face: &Face,
        had: Option<BTreeSet<RoomName>>,
        notices: &mut Vec<Notice>,
    ) {
        roster.update_user(&self.name, face, notices);
        self.users.insert(face.uid.clone(), had.unwrap_or_default());
    }

    fn enter(
        &mut self,
        roster: &mut Roster,
        uid: &Uid,
        room: &RoomName,
        notices: &mut Vec<Notice>,
    ) {
        if let Some(rooms) = self.users.get_mut(uid)
            && rooms.insert(room.clone())
        {
            roster.enter(uid, room, notices);
        }
    }

    fn leave(
        &mut self,
        roster: &mut Roster,
        uid: &Uid,
        room: &RoomName,
        reason: LeaveReason,
        notices: &mut Vec<Notice>,
    ) {
        if let Some(rooms) = self.users.get_mut(uid)
            && rooms.remove(room)
        {
            roster.leave(uid, room, reason, notices);
        }
    }
}

/// Records that a node has no more sessions of a user. `rooms` are the rooms that these sessions
/// were in.
fn remove_user<'a>(
    roster: &mut Roster,
    node: &Arc<str>,
    uid: &Uid,
    rooms: impl IntoIterator<Item = &'a RoomName>,
    reason: LeaveReason,
    notices: &mut Vec<Notice>,
) {
    for room in rooms {
        roster.leave(uid, room, reason, notices);
    }
    roster.remove_user(node, uid, notices);
}
