//! Tracks who is online, from this node's sessions and from the reports of other nodes.
//!
//! This module owns the lists of users that rooms show, and decides which notices the users in a room get about each
//! other, for example that somebody has joined. A user counts once, however many sessions it has on however many nodes.
//! The lists are only in memory: a node that starts gets them again from its peers, the other nodes. This module must
//! never read a clock or send anything. It returns notices for the local sessions, and [`Presence::take_changes`]
//! returns the changes for the peers.
//!
//! Every `now` argument comes from this node's monotonic clock, and is never compared with another node's time. The
//! exception is the `now` of [`Presence::away`]: nodes compare these times, so they come from the clock that is
//! synchronized across the cluster.
//!
//! A node that shuts down does not call [`Presence::close`] for its sessions. So its users have [`NODE_SILENT_MAX`]
//! microseconds to reconnect to another node before anybody sees them leave.

mod local;
mod notice;
mod remote;
mod roster;
#[cfg(test)]
mod tests;
mod user_rooms;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::names::{NameKey, RoomName, UserName};
use chat_protocol::presence::{
    Face, LeaveReason, PresenceChange, PresenceChanges, PresencePlace, PresenceSnapshot,
    PresentUser, UserRecord,
};
use chat_protocol::server::UserInfo;
use chat_protocol::time::SteadyTime;
use chat_protocol::{Ts, Uid};
use local::LocalSessions;
pub use notice::Notice;
pub use remote::Heard;
use remote::RemoteNode;
use roster::Roster;
pub use roster::{BATCH_INTERVAL, BATCH_USERS_MAX, ONE_BY_ONE_MAX};

/// If a node sends nothing for this long, the other nodes treat its users as offline. The nodes check this at least
/// once a second, so the users disappear within the 15 s that the protocol promises.
pub const NODE_SILENT_MAX: Duration = Duration::from_secs(10);

/// Maximum number of presence changes in one batch for the peers. A full batch encodes to about 100 KiB.
pub const CHANGES_MAX: usize = 1000;

/// Maximum entries in one part of a snapshot of a node's online users. A user counts as one entry, plus one for each
/// room that the user is in. An entry takes at most 200 bytes, so a part stays within 2 MiB, half the size limit for
/// frames between nodes.
pub const SNAPSHOT_ENTRIES_MAX: usize = 10_000;

/// Maximum number of presence changes that wait to be sent to the peers. At this limit, the node drops all waiting
/// changes and skips a batch number. The peers notice the gap and request a full snapshot of the online users.
pub const CHANGES_WAITING_MAX: usize = 100_000;

/// The id of a session on this node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SessionId(pub u64);

/// This node's view of who is online in the cluster.
#[derive(Debug)]
pub struct Presence {
    node: Arc<str>,
    local: LocalSessions,
    remote: HashMap<String, RemoteNode>,
    roster: Roster,
    /// The number of the last batch of presence changes that [`Presence::take_changes`] returned.
    position: PresencePlace,
    /// Changes, such as a user who has joined a room, that wait to be sent to the other nodes.
    pending_changes: Vec<PresenceChange>,
    silent_max: Duration,
}

impl Presence {
    /// Creates the state with no users online. `node` is the origin by which the other nodes identify this node.
    /// `incarnation` is a number that differs after each start of the node.
    pub fn new(node: impl Into<Arc<str>>, incarnation: u64) -> Presence {
        Presence {
            node: node.into(),
            local: LocalSessions::default(),
            remote: HashMap::new(),
            roster: Roster::default(),
            position: PresencePlace {
                incarnation,
                number: 0,
            },
            pending_changes: Vec::new(),
            silent_max: NODE_SILENT_MAX,
        }
    }

    /// Sets how long another node may be silent before its users go offline; for tests.
    pub fn with_silence(mut self, silent_max: Duration) -> Presence {
        self.silent_max = silent_max;
        self
    }

    // The following functions handle this node's own sessions.

    /// Opens a session of `user`. This produces no join notices, because other users see the session only once it
    /// enters a room. It produces notices only if the user is already online and is renamed by the new session.
    pub fn open(&mut self, session: SessionId, user: &UserRecord) -> Vec<Notice> {
        let mut notices = Vec::new();
        let face = Face::new(user.uid.clone(), user.name.clone(), user.claimed_at);
        if self.local.open(session, &user.uid) {
            self.roster.update_user(&self.node, &face, &mut notices);
            self.queue_change(PresenceChange::Here { face });
            self.adopt(&user.uid, &mut notices);
        } else {
            notices = self.update_face(&face);
        }
        notices
    }

    /// Closes a session and removes it from all its rooms. Does nothing if the session is unknown.
    pub fn close(&mut self, session: SessionId, reason: LeaveReason) -> Vec<Notice> {
        let mut notices = Vec::new();
        for room in self.local.rooms_of_session(session) {
            notices.append(&mut self.leave_with(session, &room, reason));
        }
        if let Some(uid) = self.local.close(session) {
            self.roster.remove_user(&self.node, &uid, &mut notices);
            self.queue_change(PresenceChange::Gone { uid, reason });
        }
        notices
    }

    /// Adds the session to the room. A repeated call has no effect.
    pub fn enter(&mut self, session: SessionId, room: &RoomName) -> Vec<Notice> {
        let mut notices = Vec::new();
        if let Some(uid) = self.local.enter(session, room) {
            self.roster.enter(&uid, room, &mut notices);
            let room = room.clone();
            self.queue_change(PresenceChange::Entered { uid, room });
        }
        notices
    }

    /// Removes the session from the room; the session stays open.
    pub fn leave(&mut self, session: SessionId, room: &RoomName) -> Vec<Notice> {
        self.leave_with(session, room, LeaveReason::Leave)
    }

    /// Sets or clears the away state of the session's user. All the user's sessions share this state, and the last call
    /// wins.
    pub fn away(&mut self, session: SessionId, on: bool, now: Ts) -> Vec<Notice> {
        let uid = self.local.user_of(session);
        let Some(mut face) = uid.and_then(|uid| self.our_report(uid)).cloned() else {
            return Vec::new();
        };
        face.away = on;
        face.away_at = now.max(face.away_at.just_after());
        self.update_face(&face)
    }

    /// Renames a user who has a session on this node. Ignores other users.
    pub fn rename(&mut self, uid: &Uid, to: UserName, claimed_at: Ts) -> Vec<Notice> {
        let Some(mut face) = self.our_report(uid).cloned() else {
            return Vec::new();
        };
        face.name = to;
        face.named_at = claimed_at;
        self.update_face(&face)
    }

    // The following functions return data for the peers, the other nodes.

    /// Returns a snapshot of the users who are online on this node, split into parts. A peer needs the snapshot after
    /// connecting, or after missing changes. The caller must send all parts in this order, with no other presence data
    /// between them.
    pub fn our_snapshot(&self) -> Vec<PresenceSnapshot> {
        let mut part = PresenceSnapshot {
            place: self.position,
            ..PresenceSnapshot::default()
        };
        let mut parts = Vec::new();
        let mut entries = 0;
        for (uid, rooms) in self.local.users() {
            let Some(face) = self.our_report(uid).cloned() else {
                continue;
            };
            let user = PresentUser {
                face,
                rooms: rooms.cloned().collect(),
            };
            let needed = 1 + user.rooms.len();
            if entries + needed > SNAPSHOT_ENTRIES_MAX && !part.users.is_empty() {
                let users = std::mem::take(&mut part.users);
                let more = true;
                parts.push(PresenceSnapshot {
                    users,
                    more,
                    ..part
                });
                entries = 0;
            }
            entries += needed;
            part.users.push(user);
        }
        parts.push(part);
        parts
    }

    /// Returns the sequence number of this node's latest batch of presence changes. Peers use it to detect that they
    /// have missed a batch.
    pub fn our_place(&self) -> PresencePlace {
        self.position
    }

    /// Returns the next batch of this node's presence changes, which must go to every peer. Call it until it returns
    /// `None`, even if there is no peer, so that the changes do not pile up.
    pub fn take_changes(&mut self) -> Option<PresenceChanges> {
        if self.pending_changes.is_empty() {
            return None;
        }
        let taken = self.pending_changes.len().min(CHANGES_MAX);
        let rest = self.pending_changes.split_off(taken);
        let changes = std::mem::replace(&mut self.pending_changes, rest);
        self.position.number += 1;
        Some(PresenceChanges {
            place: self.position,
            changes,
        })
    }

    // The following functions handle data from the peers, the other nodes.

    /// Receives one part of a snapshot of a peer's online users. Once the last part has arrived, the snapshot replaces
    /// the previous list of that peer's users.
    pub fn snapshot(
        &mut self,
        node: &str,
        snapshot: PresenceSnapshot,
        now: SteadyTime,
    ) -> Vec<Notice> {
        let mut notices = Vec::new();
        let known = remote_node(&mut self.remote, node, now);
        let faces = known.apply_snapshot(&mut self.roster, snapshot, &mut notices);
        self.adopt_all(&faces, &mut notices);
        notices
    }

    /// Applies a peer's next batch of presence changes. If an earlier batch is missing, nothing is applied, and the
    /// result tells the caller whether to request a full snapshot from the peer.
    pub fn change(&mut self, node: &str, batch: PresenceChanges, now: SteadyTime) -> Heard {
        let mut notices = Vec::new();
        let known = remote_node(&mut self.remote, node, now);
        let faces = known.apply_changes(&mut self.roster, batch, &mut notices);
        self.adopt_all(faces.as_deref().unwrap_or_default(), &mut notices);
        Heard {
            notices,
            ask_snapshot: faces.is_none(),
        }
    }

    /// Records that the peer is alive. `place` is the sequence number of the peer's latest batch of presence changes,
    /// if known. Returns true if this node has missed a batch; the caller must then request a full snapshot from the
    /// peer.
    pub fn heard(&mut self, node: &str, place: Option<PresencePlace>, now: SteadyTime) -> bool {
        let known = remote_node(&mut self.remote, node, now);
        place.is_some_and(|place| known.is_behind(place))
    }

    /// Records that the link to the peer was lost at the time `at`. The peer's users stay online until the peer has
    /// been silent for ten seconds; then `tick` removes them.
    pub fn lost(&mut self, node: &str, at: SteadyTime) {
        if let Some(known) = self.remote.get_mut(node) {
            known.link_lost(at);
        }
    }

    /// Removes the users of nodes that have been silent for too long, and returns leave notices for them. Also returns
    /// the batched presence notices that are due for large rooms. Call this once a second or more often.
    pub fn tick(&mut self, now: SteadyTime) -> Vec<Notice> {
        let mut notices = Vec::new();
        let silent_max = self.silent_max;
        let silent = |known: &RemoteNode| now.since(known.heard_at()) >= silent_max;
        for known in self.remote.values_mut().filter(|known| silent(known)) {
            known.clear(&mut self.roster, &mut notices);
        }
        self.remote.retain(|_, known| !silent(known));
        self.roster.take_batches(now, &mut notices);
        notices
    }

    // The following functions only read the lists of users.

    /// Returns the number of online users in the room, in the whole cluster.
    pub fn total(&self, room: &RoomName) -> u32 {
        self.roster.total(room)
    }

    /// Returns the room's users sorted by name, at most `limit`.
    pub fn users(&self, room: &RoomName, limit: usize) -> Vec<UserInfo> {
        self.roster.users(room, limit)
    }

    /// Returns the rooms that have users, with the number of users, in no order.
    pub fn rooms(&self) -> impl Iterator<Item = (&RoomName, u32)> {
        self.roster.rooms()
    }

    /// Returns the visible state of an online user: the name, and whether the user is away.
    pub fn face(&self, uid: &Uid) -> Option<&Face> {
        self.roster.face(uid)
    }

    /// Returns all online users, in no order.
    pub fn faces(&self) -> impl Iterator<Item = &Face> {
        self.roster.faces()
    }

    /// Returns the number of online users on all nodes in thousands, rounded up; at least 1.
    pub(crate) fn thousands_online(&self) -> u64 {
        self.faces().count().div_ceil(1000).max(1) as u64
    }

    /// Returns the rooms that a user is in, on any node.
    pub fn rooms_of(&self, uid: &Uid) -> impl Iterator<Item = &RoomName> {
        self.roster.rooms_of(uid)
    }

    /// Returns whether a session of the user is open on any node.
    pub fn is_here(&self, uid: &Uid) -> bool {
        self.roster.face(uid).is_some()
    }

    /// Returns whether a session of the user is open on this node.
    pub fn is_local(&self, uid: &Uid) -> bool {
        self.local.has_user(uid)
    }

    /// Returns whether the user has a session on this node that is not in the room.
    pub(crate) fn has_session_outside(&self, uid: &Uid, room: &RoomName) -> bool {
        !self.local.are_all_in(uid, room)
    }

    /// Returns the session's user, if the session is open.
    pub fn user_of(&self, session: SessionId) -> Option<&Uid> {
        self.local.user_of(session)
    }

    /// Returns the online users with this name. Names that a reader could confuse, such as `alice`
    /// and `ALICE`, have the same key.
    pub fn bearers(&self, key: &NameKey) -> impl Iterator<Item = &Face> {
        self.roster.name_holders(key)
    }

    /// Returns the names that are shared by two or more online users. There are rarely any, because such conflicts are
    /// soon resolved by renaming.
    pub fn contested(&self) -> impl Iterator<Item = &NameKey> {
        self.roster.conflicting_names()
    }

    /// Returns whether this node is responsible for renaming the user after a name conflict. To avoid two different new
    /// names, only one of the nodes with sessions of the user renames: the one whose id sorts first.
    pub fn decides_for(&self, uid: &Uid) -> bool {
        let before_us = |(node, known): (&String, &RemoteNode)| {
            node.as_str() < &*self.node && known.has_user(uid)
        };
        self.is_local(uid) && !self.remote.iter().any(before_us)
    }

    fn leave_with(
        &mut self,
        session: SessionId,
        room: &RoomName,
        reason: LeaveReason,
    ) -> Vec<Notice> {
        let mut notices = Vec::new();
        if let Some(uid) = self.local.leave(session, room) {
            self.roster.leave(&uid, room, reason, &mut notices);
            let room = room.clone();
            self.queue_change(PresenceChange::Left { uid, room, reason });
        }
        notices
    }

    /// Returns the name and the away state that this node reports to the peers for a user with sessions on this node.
    fn our_report(&self, uid: &Uid) -> Option<&Face> {
        self.roster.report(&self.node, uid)
    }

    /// Updates a local user's name and away state from `face`, if the values in `face` are newer.
    fn update_face(&mut self, face: &Face) -> Vec<Notice> {
        let mut notices = Vec::new();
        let Some(mut ours) = self.our_report(&face.uid).cloned() else {
            return notices;
        };
        if ours.merge(face) {
            let face = ours;
            self.roster.update_user(&self.node, &face, &mut notices);
            self.queue_change(PresenceChange::Here { face });
        }
        notices
    }

    /// If another node has reported a newer name or away state for a local user, adopts it and sends it to the peers as
    /// this node's own. This keeps the newer state from being lost if the other node goes down.
    fn adopt(&mut self, uid: &Uid, notices: &mut Vec<Notice>) {
        if let Some(latest) = self.roster.face(uid).cloned() {
            notices.append(&mut self.update_face(&latest));
        }
    }

    fn adopt_all(&mut self, uids: &[Uid], notices: &mut Vec<Notice>) {
        for uid in uids {
            self.adopt(uid, notices);
        }
    }

    fn queue_change(&mut self, change: PresenceChange) {
        if self.pending_changes.len() >= CHANGES_WAITING_MAX {
            self.pending_changes.clear();
            self.position.number += 1;
        }
        self.pending_changes.push(change);
    }
}

fn remote_node<'a>(
    remote: &'a mut HashMap<String, RemoteNode>,
    node: &str,
    now: SteadyTime,
) -> &'a mut RemoteNode {
    let known = remote
        .entry(node.to_owned())
        .or_insert_with(|| RemoteNode::new(node, now));
    known.set_heard_at(now);
    known
}
