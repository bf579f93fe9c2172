//! Rooms that the client is leaving. Until the node has responded to `leave`, the client ignores the node's frames
//! about the room and does not join the room again.
//!
//! Otherwise a late response to an earlier `join` could bring the client back into the room. And a retry of the `leave`
//! could undo a new `join`.

use std::collections::BTreeMap;

use chat_protocol::{ClientFrame, RoomRef, ServerFrame, request};

#[derive(Debug, Default)]
pub(super) struct PendingLeaves {
    rooms: BTreeMap<RoomRef, PendingLeave>,
}

#[derive(Debug)]
struct PendingLeave {
    /// The id of the user's request to leave, if the user expects a response.
    re: Option<i64>,
    /// When to send the `leave`, in milliseconds; `None` after the client has sent it.
    due_ms: Option<u64>,
    stays_member: bool,
    /// Whether the user has left the room while its `unsubscribe` was under way, so that `leave` has to follow.
    leaves_next: bool,
    join: ExtraJoin,
}

/// The state of the `join` that a session outside of the room needs before it can leave.
#[derive(Debug, PartialEq)]
enum ExtraJoin {
    NotSent,
    Sent,
    /// The node was busy, so the client tries again.
    Failed,
}

impl PendingLeaves {
    /// Begins to leave the room. If the user's earlier `leave` request for this room is still pending, returns the id
    /// of that request, which will get no response.
    pub(super) fn begin(&mut self, room: RoomRef, re: Option<i64>) -> Option<i64> {
        let due_ms = Some(0);
        let leave = self.rooms.entry(room).or_insert(PendingLeave {
            re: None,
            due_ms,
            stays_member: false,
            leaves_next: false,
            join: ExtraJoin::NotSent,
        });
        leave.leaves_next = leave.stays_member;
        std::mem::replace(&mut leave.re, re)
    }

    pub(super) fn begin_unsubscribing(&mut self, room: RoomRef) {
        self.rooms.entry(room).or_insert(PendingLeave {
            re: None,
            due_ms: Some(0),
            stays_member: true,
            leaves_next: false,
            join: ExtraJoin::NotSent,
        });
    }

    pub(super) fn contains(&self, room: &str) -> bool {
        let mut rooms = self.rooms.keys();
        rooms.any(|leaving| leaving.to_string() == room)
    }

    /// Returns the first room whose `leave` is due, and marks it as sent.
    pub(super) fn next_due(&mut self, now_ms: u64) -> Option<(RoomRef, ClientFrame)> {
        let is_due = |leave: &PendingLeave| leave.due_ms.is_some_and(|due_ms| due_ms <= now_ms);
        let (room, leave) = self.rooms.iter_mut().find(|(_, leave)| is_due(leave))?;
        leave.due_ms = None;
        let request = if leave.stays_member {
            request::Unsubscribe { room: room.clone() }.into()
        } else {
            request::Leave { room: room.clone() }.into()
        };
        Some((room.clone(), request))
    }

    pub(super) fn next_due_ms(&self) -> Option<u64> {
        self.rooms.values().filter_map(|leave| leave.due_ms).min()
    }

    /// Postpones a `leave` that the node cannot handle yet.
    pub(super) fn postpone(&mut self, room: &RoomRef, until_ms: u64) {
        if let Some(leave) = self.rooms.get_mut(room) {
            leave.due_ms = Some(until_ms);
        }
    }

    /// Makes the `leave` due again, once. Returns false if that has been tried.
    pub(super) fn repeat_after_join(&mut self, room: &RoomRef) -> bool {
        let untried = self
            .rooms
            .get_mut(room)
            .filter(|leave| leave.join == ExtraJoin::NotSent);
        untried
            .map(|leave| {
                leave.join = ExtraJoin::Sent;
                leave.due_ms = Some(0);
            })
            .is_some()
    }

    pub(super) fn note_join(&mut self, room: &RoomRef, answer: &ServerFrame) {
        if let Some(leave) = self.rooms.get_mut(room)
            && matches!(answer, ServerFrame::Error(error) if error.code.is_passing())
        {
            leave.join = ExtraJoin::Failed;
        }
    }

    pub(super) fn take_failed_join(&mut self, room: &RoomRef) -> bool {
        let failed = self
            .rooms
            .get_mut(room)
            .filter(|leave| leave.join == ExtraJoin::Failed);
        failed
            .map(|leave| leave.join = ExtraJoin::NotSent)
            .is_some()
    }

    /// Removes the room after the node's response. Returns the id of the user's request to leave, if the user expects a
    /// response.
    pub(super) fn finish(&mut self, room: &RoomRef) -> Option<i64> {
        let done = self.rooms.remove(room)?;
        if done.leaves_next {
            self.begin(room.clone(), done.re)
        } else {
            done.re
        }
    }

    /// Forgets all rooms, because a node removes a client from its rooms when the connection ends. Returns the ids of
    /// the user's requests that get no response.
    pub(super) fn connection_lost(&mut self) -> Vec<i64> {
        let left = std::mem::take(&mut self.rooms).into_values();
        left.filter_map(|leave| leave.re).collect()
    }
}
