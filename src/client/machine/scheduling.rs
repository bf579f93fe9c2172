//! The order in which requests leave.
//!
//! A node answers a session's requests in order, so each request delays the user's next message. Writes, the user's
//! requests, and the joins that these or the screen need leave at once. Everything else waits in the background queue.
//! A request's time limit begins when it leaves.

use chat_protocol::{ClientFrame, RoomRef};

use super::{Machine, RequestPurpose, request_room};
use crate::event::{ClientEvent, Priority};

/// A background request leaves only while fewer requests than this are unanswered. The second one hides the round trip.
const IN_FLIGHT_MAX: usize = 2;
/// Maximum number of waiting requests. The terminal client has about two for each of a session's rooms at most.
const WAITING_MAX: usize = 4096;

#[derive(Debug, Default)]
pub(super) struct Background {
    /// False in a script, which has no screen and waits for each room that it has named.
    pub is_on: bool,
    shown: Option<RoomRef>,
    /// By priority, then by age. Joins wait in `Rooms`, because a room's position can move until they leave.
    waiting: Vec<Waiting>,
}

#[derive(Debug)]
struct Waiting {
    re: i64,
    purpose: RequestPurpose,
    request: ClientFrame,
    priority: Priority,
}

impl Background {
    pub(super) fn show(&mut self, room: Option<RoomRef>) {
        self.is_on = true;
        self.shown = room;
    }

    /// Empties the queue, and returns the ids of the caller's requests.
    pub(super) fn connection_lost(&mut self) -> Vec<i64> {
        let is_callers = |waiting: &Waiting| matches!(waiting.purpose, RequestPurpose::UserRequest);
        self.waiting
            .drain(..)
            .filter(is_callers)
            .map(|waiting| waiting.re)
            .collect()
    }

    fn push(&mut self, re: i64, purpose: RequestPurpose, request: ClientFrame, priority: Priority) {
        let at = self
            .waiting
            .partition_point(|waiting| waiting.priority <= priority);
        self.waiting.insert(
            at,
            Waiting {
                re,
                purpose,
                request,
                priority,
            },
        );
    }
}

impl Machine {
    pub(super) fn ask_later(&mut self, re: i64, request: ClientFrame, priority: Priority) {
        if !self.is_online() || self.background.waiting.len() >= WAITING_MAX {
            return self.emit(ClientEvent::Unanswered { re });
        }
        self.background
            .push(re, RequestPurpose::UserRequest, request, priority);
    }

    pub(super) fn send_later(&mut self, purpose: RequestPurpose, frame: ClientFrame) {
        self.last_re -= 1;
        self.background
            .push(self.last_re, purpose, frame, Priority::Normal);
    }

    /// Sends the requests that are due. `leave` and `join` requests go first, because a node accepts messages only from
    /// clients that have joined the room.
    pub(super) fn write_due(&mut self) {
        if !self.is_online() {
            return;
        }
        while let Some((room, request)) = self.rooms.pending_leaves.next_due(self.now.ms) {
            self.send_request(RequestPurpose::Leave(room), request);
        }
        let needed = self.needed_rooms();
        for room in &needed {
            self.write_room_request(Some(room));
        }
        while !self.background.is_on && self.write_room_request(None) {}
        self.write_for_user();
        if self.outbox.is_in_flight() || needed.iter().any(|room| self.rooms.is_joining(room)) {
            return;
        }
        while self.pending_requests.len() < IN_FLIGHT_MAX
            && (self.write_waiting(Priority::Normal)
                || self.write_room_request(None)
                || self.write_waiting(Priority::Low))
        {}
    }

    /// Returns the rooms for which the user waits.
    fn needed_rooms(&self) -> Vec<RoomRef> {
        let asked = self
            .queued_requests
            .iter()
            .filter_map(|(_, request)| request_room(request));
        let shown = self.background.shown.iter();
        let mut rooms = Vec::from_iter(shown.chain(self.outbox.rooms()).chain(asked));
        rooms.dedup();
        rooms.into_iter().cloned().collect()
    }

    fn write_for_user(&mut self) {
        let sends_behind_join = self.sends_behind_join();
        let rooms = &self.rooms;
        let is_open =
            |room: &RoomRef| rooms.can_write(room) || (sends_behind_join && rooms.is_joining(room));
        let due = self
            .queued_requests
            .extract_if(.., |(_, frame)| request_room(frame).is_none_or(is_open));
        let due = Vec::from_iter(due);
        // The outbox allows only one write in flight.
        let next = self
            .outbox
            .next_due(self.now.ms, is_open, |room| rooms.newest_time(room));
        for (re, frame) in due {
            self.write_request(re, RequestPurpose::UserRequest, frame);
        }
        if let Some((nonce, frame)) = next {
            self.send_request(RequestPurpose::Write(nonce), frame);
        }
    }

    /// Joins or catches up in this room, or in any. Returns false if that is not due.
    fn write_room_request(&mut self, only: Option<&RoomRef>) -> bool {
        let Some((room, kind, frame)) = self.rooms.next_request(self.now.ms, only) else {
            return false;
        };
        self.send_request(RequestPurpose::Room(room, kind), frame);
        true
    }

    /// Sends the first waiting request that has at least this priority and needs no join. Returns false if there is none.
    fn write_waiting(&mut self, lowest: Priority) -> bool {
        let is_due = |waiting: &Waiting| {
            waiting.priority <= lowest
                && request_room(&waiting.request).is_none_or(|room| self.rooms.can_write(room))
        };
        let Some(at) = self.background.waiting.iter().position(is_due) else {
            return false;
        };
        let next = self.background.waiting.remove(at);
        self.write_request(next.re, next.purpose, next.request);
        true
    }
}
