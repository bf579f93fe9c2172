//! One browser's session: its user, its rooms and its unanswered requests. The web bridge needs only these to reopen
//! the session on another node.

use std::collections::VecDeque;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Instant;

use chat_protocol::requests::Relay;
use chat_protocol::{RoomName, RoomRef, Uid, VersionVector};
use tokio::sync::oneshot;

use super::outbox::{BrowserOutbox, Frame};
use crate::browser_name::BrowserName;

/// Maximum number of unanswered requests of one session. At this number, the web bridge reads nothing more from the
/// WebSocket until a request is answered.
pub const IN_FLIGHT_MAX: usize = 64;

/// Maximum number of bytes of one session's unanswered requests: four of the longest frames.
pub const IN_FLIGHT_BYTES_MAX: usize = 256 * 1024;

/// A browser's session, with everything that the web bridge needs to reopen it on another node.
#[derive(Debug)]
pub struct RelayedSession {
    pub address: IpAddr,
    /// Whether the browser's connection is secure, so that nobody can eavesdrop on it.
    pub secure: bool,
    pub browser: Option<BrowserName>,
    pub outbox: Arc<BrowserOutbox>,
    pub user: Option<BrowserUser>,
    /// The session's rooms, usually one or a few.
    pub rooms: Vec<RoomName>,
    pub role: SessionRole,
    /// Set while the session enters a private room. This version vector says which events of the room the session
    /// already has.
    pub entering_held: Option<VersionVector>,
    /// The version vector of the events that the session has received from direct conversations.
    pub direct_held: VersionVector,
    pub direct_replay: DirectReplay,
    pub in_flight: VecDeque<ForwardedRequest>,
    pub away: bool,
    /// Whether the client has sent `keep_alive`.
    pub wants_pongs: bool,
    /// Whether the client has asked for `fitness`.
    pub wants_fitness: bool,
    /// Whether the client has asked `find_users` with `watch`.
    pub watches_people: bool,
    /// The session's subscription to periodic `stats` answers from the node.
    pub stats: Option<Box<StatsSubscription>>,
}

/// Whether the node delivers events to a session. It subscribes each session to its direct conversations at the sign-in,
/// except that of an app which only sends.
#[derive(Debug)]
pub enum SessionRole {
    Reader,
    /// The node does not report the rooms of such a session, so the gateway notes those that it has joined.
    Sender {
        joined: Vec<RoomRef>,
    },
}

/// How far a new node is in sending a session the direct messages that it has missed. The node sends one conversation
/// after the other, so `direct_held` must stay as it is until the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DirectReplay {
    /// The node's next `HeldDirect` only says where its live events begin.
    Requested,
    /// The node's next `HeldDirect` ends the replay.
    Running,
    Done,
}

/// The user of a session, from its last `session` frame.
#[derive(Clone, Debug, PartialEq)]
pub struct BrowserUser {
    pub uid: Uid,
    pub name: Box<str>,
    pub token: Box<str>,
    pub is_member: bool,
    /// Whether the user is hidden from user lists and does not reserve the name. A script that sends a single message
    /// is such a user.
    pub brief: bool,
}

/// A request that the node has not answered.
#[derive(Debug)]
pub struct ForwardedRequest {
    /// The request id (`re`) that the web bridge gave to the request, in place of the client's.
    pub request_id: i64,
    pub client_re: Option<Box<str>>,
    pub kind: Relay,
    pub json: Box<str>,
    pub started_at: Instant,
    pub reply: ReplyTarget,
}

/// Where the web bridge delivers the answer to a request.
#[derive(Debug)]
pub enum ReplyTarget {
    /// The session's outbox.
    Outbox,
    /// The HTTP request that waits for the answer.
    HttpRequest(oneshot::Sender<Frame>),
    /// The answer is discarded, because nobody waits for it.
    Discard,
}

/// A `stats` request to which the node sends new answers at intervals. All answers have the same request id.
#[derive(Debug)]
pub struct StatsSubscription {
    pub request_id: i64,
    pub client_re: Option<Box<str>>,
    pub json: Box<str>,
}

impl RelayedSession {
    pub fn new(
        address: IpAddr,
        secure: bool,
        browser: Option<BrowserName>,
        outbox: Arc<BrowserOutbox>,
    ) -> RelayedSession {
        RelayedSession {
            address,
            secure,
            browser,
            outbox,
            user: None,
            rooms: Vec::new(),
            role: SessionRole::Sender { joined: Vec::new() },
            entering_held: None,
            direct_held: VersionVector::new(),
            direct_replay: DirectReplay::Done,
            in_flight: VecDeque::new(),
            away: false,
            wants_pongs: false,
            wants_fitness: false,
            watches_people: false,
            stats: None,
        }
    }

    /// Returns whether the session may send another request.
    pub fn can_request(&self) -> bool {
        let bytes: usize = self.in_flight.iter().map(|asked| asked.json.len()).sum();
        self.in_flight.len() < IN_FLIGHT_MAX
            && bytes < IN_FLIGHT_BYTES_MAX
            && !self.outbox.is_congested()
    }

    /// Returns whether a new node has yet to show that it knows this member. An open chat that has started empty would
    /// take the member for a guest, and confirm messages that the real chat never gets.
    pub fn holds_requests(&self) -> bool {
        let is_reopening = |asked: &ForwardedRequest| asked.kind == Relay::Reopen;
        self.user.as_ref().is_some_and(|user| user.is_member)
            && self.in_flight.front().is_some_and(is_reopening)
    }

    /// Records a request until it is answered. If the number of recorded requests has reached half of
    /// [`IN_FLIGHT_MAX`], first forgets the requests that expect no answer, such as `typing`.
    pub fn add_request(&mut self, asked: ForwardedRequest) {
        if self.in_flight.len() >= IN_FLIGHT_MAX / 2 {
            self.in_flight.retain(|old| old.kind != Relay::Unanswered);
        }
        self.in_flight.push_back(asked);
    }

    /// Removes and returns the request with the id `mark`, which the node has answered. Also removes earlier requests
    /// that expect no answer, such as `typing`: the node handles requests in order, so it is done with them.
    pub fn take_answered(&mut self, mark: i64) -> Option<ForwardedRequest> {
        let at = self
            .in_flight
            .iter()
            .position(|asked| asked.request_id == mark)?;
        let asked = self.in_flight.remove(at);
        let mut before = at;
        self.in_flight.retain(|old| {
            let goes = before > 0 && old.kind == Relay::Unanswered;
            before = before.saturating_sub(1);
            !goes
        });
        if self.in_flight.is_empty() {
            self.in_flight = VecDeque::new();
        }
        self.outbox.notify_answered();
        asked
    }

    /// Handles the node's notice that the session has received the direct conversations up to `held`.
    pub fn record_direct_held(&mut self, held: &VersionVector) {
        self.role = SessionRole::Reader;
        if self.direct_replay == DirectReplay::Requested {
            self.direct_replay = DirectReplay::Running;
        } else {
            self.direct_replay = DirectReplay::Done;
            self.direct_held.take_answer(held);
        }
    }

    /// Handles the node's answer to a `join`, which names the room as the session sees it.
    pub fn record_join(&mut self, label: &str) {
        if let SessionRole::Sender { joined } = &mut self.role
            && let Ok(room) = RoomRef::parse(label)
            && !joined.contains(&room)
        {
            joined.push(room);
        }
    }

    pub fn enter(&mut self, room: &RoomName) {
        if !self.rooms.contains(room) {
            self.rooms.push(room.clone());
        }
    }

    pub fn leave(&mut self, room: &RoomName) {
        self.rooms.retain(|one| one != room);
        if self.rooms.is_empty() {
            self.rooms = Vec::new();
        }
    }

    /// Returns whether a `join` of `room` is waiting for its answer.
    pub fn is_joining(&self, room: &RoomName) -> bool {
        self.in_flight
            .iter()
            .any(|asked| matches!(&asked.kind, Relay::Join(joining) if joining == room))
    }
}
