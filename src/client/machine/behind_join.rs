//! Lets a script's requests leave right behind the `join` of their room, which saves a round trip.
//!
//! A node handles a session's requests in order, so such a request finds the session in the room. If the node puts the
//! `join` off, it refuses the request too, and the client sends both again.

use chat_protocol::requests::RoomUse;
use chat_protocol::{ClientFrame, Re, ServerFrame};

use super::{Machine, RequestPurpose};

impl Machine {
    /// Returns whether requests may follow a `join` that has no answer yet. A person at a screen waits for that answer
    /// anyway.
    pub(super) fn sends_behind_join(&self) -> bool {
        self.brief && !self.background.is_on
    }

    /// Returns whether the request needs a room that the session is not in yet.
    pub(super) fn lacks_join(&self, request: &ClientFrame) -> bool {
        matches!(request.rule().room, RoomUse::Joined(room) if !self.rooms.can_write(room))
    }

    /// Queues a request again if the node has refused it after putting off the `join` before it. Returns whether it has.
    pub(super) fn retry_behind_next_join(&mut self, answer: &ServerFrame, re: Option<&Re>) -> bool {
        let (ServerFrame::Error(_), Some(&Re::Number(id))) = (answer, re) else {
            return false;
        };
        let sent = self.pending_requests.get_mut(&id);
        let request = sent.and_then(|sent| sent.behind_join.take());
        let Some(request) = request.filter(|request| self.lacks_join(request)) else {
            return false;
        };
        match self.take_request(re) {
            Some(RequestPurpose::Write(_)) => self.outbox.take_back(),
            _ => self.queued_requests.push((id, *request)),
        }
        true
    }
}
