//! The queue of writes (messages, edits, reactions and so on) that no node has acknowledged yet.

use std::collections::VecDeque;

use chat_protocol::{ClientFrame, Nonce, RoomRef, Ts, Uid, UserName};

/// Maximum number of queued writes. A person does not reach this limit even during a long outage, but a script may.
pub const PENDING_MAX: usize = 1000;

/// Milliseconds before the client repeats a write that the node could not accept, if the node does not say how long to
/// wait.
pub const RETRY_WRITE_MS: u64 = 1000;

/// The client switches to another node after this many consecutive temporary refusals. The limit applies to writes and
/// to requests about a room.
pub const REFUSALS_MAX: u32 = 3;

/// The user's messages, edits, reactions and so on that no node has acknowledged yet, in the order in which the user
/// made them. The client sends one and waits for its response before it sends the next. Otherwise later messages could
/// overtake one that the node has refused temporarily.
#[derive(Debug, Default)]
pub(super) struct WriteOutbox {
    pending: VecDeque<PendingWrite>,
    /// The write that was sent on this connection and has no response yet.
    in_flight: Option<Nonce>,
    /// After a node has refused a write temporarily, the client sends no write before this time, in milliseconds.
    hold_until_ms: u64,
    /// How many times in a row this node has failed to store a write.
    refusals: u32,
}

#[derive(Debug)]
struct PendingWrite {
    nonce: Nonce,
    frame: ClientFrame,
}

impl PendingWrite {
    fn is_sendable(&self, accepts_writes: impl Fn(&RoomRef) -> bool) -> bool {
        write_room(&self.frame).is_none_or(accepts_writes)
    }
}

impl WriteOutbox {
    /// Adds a write, such as a message. Returns `Err(nonce)` if the outbox is full.
    pub(super) fn push(&mut self, nonce: Nonce, frame: ClientFrame) -> Result<(), Nonce> {
        if self.pending.len() >= PENDING_MAX {
            return Err(nonce);
        }
        self.pending.push_back(PendingWrite { nonce, frame });
        Ok(())
    }

    /// Adds a write that is older than all that wait.
    pub(super) fn push_front(&mut self, nonce: Nonce, frame: ClientFrame) {
        self.pending.push_front(PendingWrite { nonce, frame });
    }

    /// Returns the oldest write for whose room `accepts_writes` returns true. `newest(room)` is the time of the latest
    /// event that the client has seen in that room. The write's `after` field is raised to that time, so that the node
    /// orders the write after the event.
    pub(super) fn next_due(
        &mut self,
        now_ms: u64,
        accepts_writes: impl Fn(&RoomRef) -> bool,
        newest: impl Fn(&RoomRef) -> Option<Ts>,
    ) -> Option<(Nonce, ClientFrame)> {
        if self.in_flight.is_some() || now_ms < self.hold_until_ms {
            return None;
        }
        let mut pending = self.pending.iter();
        let first = pending.find(|pending| pending.is_sendable(&accepts_writes))?;
        let nonce = first.nonce.clone();
        let mut frame = first.frame.clone();
        if let Some((room, after)) = room_and_after(&mut frame) {
            *after = newest(room).max(*after);
        }
        self.in_flight = Some(nonce.clone());
        Some((nonce, frame))
    }

    /// Returns when the next write is due, in milliseconds. Writes to rooms that the client has not joined yet do not
    /// count.
    pub(super) fn next_due_ms(&self, accepts_writes: impl Fn(&RoomRef) -> bool) -> Option<u64> {
        let mut pending = self.pending.iter();
        let is_due =
            self.in_flight.is_none() && pending.any(|pending| pending.is_sendable(&accepts_writes));
        is_due.then_some(self.hold_until_ms)
    }

    /// Returns the nonce of the first write to this room that waits to be sent.
    pub(super) fn first_in(&self, room: &RoomRef) -> Option<Nonce> {
        let mut pending = self.pending.iter();
        let first = pending.find(|pending| write_room(&pending.frame) == Some(room))?;
        Some(first.nonce.clone())
    }

    pub(super) fn is_in_flight(&self) -> bool {
        self.in_flight.is_some()
    }

    pub(super) fn rooms(&self) -> impl Iterator<Item = &RoomRef> {
        self.pending
            .iter()
            .filter_map(|write| write_room(&write.frame))
    }

    pub(super) fn room(&self, nonce: &Nonce) -> Option<RoomRef> {
        let pending = self.pending.iter().find(|p| p.nonce == *nonce)?;
        write_room(&pending.frame).cloned()
    }

    /// Replaces the recipient `name` of the waiting direct messages by the user's id, so that the messages reach this
    /// user even after a change of name.
    pub(super) fn readdress(&mut self, name: &UserName, uid: &Uid) {
        for pending in &mut self.pending {
            if let Some((room, _)) = room_and_after(&mut pending.frame)
                && is_direct_to(room, name)
            {
                *room = RoomRef::DirectUid(uid.clone());
            }
        }
    }

    /// Addresses the waiting writes to a room's new name, so that they wait for the `join` by that name.
    pub(super) fn rename(&mut self, from: &RoomRef, to: &RoomRef) {
        let frames = self.pending.iter_mut().map(|pending| &mut pending.frame);
        for (room, _) in frames.filter_map(room_and_after) {
            if room == from {
                to.clone_into(room);
            }
        }
    }

    /// Removes a write after a node has stored it or refused it for good.
    pub(super) fn finish(&mut self, nonce: &Nonce) -> Option<ClientFrame> {
        let at = self.pending.iter().position(|p| p.nonce == *nonce)?;
        if self.in_flight.as_ref() == Some(nonce) {
            self.in_flight = None;
            self.refusals = 0;
        }
        Some(self.pending.remove(at)?.frame)
    }

    /// Holds back all writes for `after_ms` milliseconds, because the node has just refused one. Returns false after
    /// [`REFUSALS_MAX`] refusals in a row: the client should then switch nodes. Pass `counts = false` for a refusal by
    /// the node's rate limit, which does not count towards that maximum.
    pub(super) fn postpone(&mut self, now_ms: u64, after_ms: u64, counts: bool) -> bool {
        self.in_flight = None;
        self.hold_until_ms = now_ms + after_ms;
        self.refusals += u32::from(counts);
        self.refusals < REFUSALS_MAX
    }

    /// Makes the write in flight wait again, because it has failed only for want of its room's `join`.
    pub(super) fn take_back(&mut self) {
        self.in_flight = None;
    }

    pub(super) fn hold_until(&mut self, until_ms: u64) {
        self.hold_until_ms = self.hold_until_ms.max(until_ms);
    }

    /// Resets the state that belongs to the connection. The client sends the unanswered write again on the next
    /// connection.
    pub(super) fn connection_lost(&mut self) {
        self.in_flight = None;
        self.hold_until_ms = 0;
        self.refusals = 0;
    }

    /// Removes all writes and returns their nonces. The client calls this when a different user signs in, so that the
    /// previous user's writes are not sent under the new user's name.
    pub(super) fn take_all(&mut self) -> Vec<Nonce> {
        self.in_flight = None;
        let orphans = std::mem::take(&mut self.pending).into_iter();
        orphans.map(|pending| pending.nonce).collect()
    }
}

/// Returns the nonce of a request that writes an event, such as a message.
pub(super) fn nonce_of(frame: &ClientFrame) -> Option<&Nonce> {
    match frame {
        ClientFrame::Send { nonce, .. }
        | ClientFrame::Edit { nonce, .. }
        | ClientFrame::Delete { nonce, .. }
        | ClientFrame::React { nonce, .. }
        | ClientFrame::Topic { nonce, .. } => nonce.as_ref(),
        _ => None,
    }
}

fn is_direct_to(room: &RoomRef, name: &UserName) -> bool {
    matches!(room, RoomRef::Direct(written) if written.key() == name.key())
}

fn write_room(frame: &ClientFrame) -> Option<&RoomRef> {
    match frame {
        ClientFrame::Send { room, .. }
        | ClientFrame::Edit { room, .. }
        | ClientFrame::Delete { room, .. }
        | ClientFrame::React { room, .. }
        | ClientFrame::Topic { room, .. } => Some(room),
        _ => None,
    }
}

fn room_and_after(frame: &mut ClientFrame) -> Option<(&mut RoomRef, &mut Option<Ts>)> {
    match frame {
        ClientFrame::Send { room, after, .. }
        | ClientFrame::Edit { room, after, .. }
        | ClientFrame::Delete { room, after, .. }
        | ClientFrame::React { room, after, .. }
        | ClientFrame::Topic { room, after, .. } => Some((room, after)),
        _ => None,
    }
}
