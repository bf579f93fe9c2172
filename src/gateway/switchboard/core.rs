//! The logic of the switchboard, which connects the browsers' sessions with the node. It decides which sessions get
//! each frame from the node, what is resent when the node is lost, and how requests are answered without a node. It has
//! no sockets and no clock of its own.
//!
//! Invariant: a browser gets every event, or a `gap` frame if the web bridge has dropped events because it is slow. It
//! gets an event twice only if a change of nodes is disturbed; section 10 of `docs/PROTOCOL.md` says when.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_protocol::bridge::{Handle, LINK_SESSIONS_MAX, SessionId, ToNode};
use chat_protocol::decode::{before_user_join, decode};
use chat_protocol::health::Fitness;
use chat_protocol::requests::{Lane, Relay};
use chat_protocol::server::{CloseReason, Pong};
use chat_protocol::{ClientFrame, ErrorCode, Re, Refusal, RoomName, Ts, Uid, VersionVector};

use super::RequestError;
use super::cluster_stats::StatsRequests;
use super::fitness::fitness_frame;
use super::frame_edit::{self, add_field};
use super::node_lines::is_private;
use super::open_asks::OpenAsks;
use super::outbox::{BrowserOutbox, Frame, encode_frame, encode_response};
use super::session::{DirectReplay, ForwardedRequest, RelayedSession, ReplyTarget, SessionRole};
use crate::browser_name::BrowserName;

/// How long a request waits for a node before the web bridge answers `unavailable`. Failing over to another node takes
/// less than a second, and the restart of a crashed node a little more.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(4);

/// Clients learn after this time that the bridge has no node. A failover takes less.
const NO_NODE_AFTER: Duration = Duration::from_secs(2);

/// How often a client that has sent `keep_alive` gets a `pong`. Clients send a `ping` after three seconds of silence.
pub const PONG_EVERY: Duration = Duration::from_secs(2);

/// The retry delay in an `unavailable` error, in milliseconds.
const UNAVAILABLE_RETRY_MS: u64 = 1_000;

/// Maximum number of bytes that wait to be written to the node. Beyond that, no more requests are accepted.
const OUTPUT_BYTES_MAX: usize = 8 * 1024 * 1024;

/// The sessions and rooms of all browsers that use the web bridge, and the bytes that wait to be sent to the node.
#[derive(Debug)]
pub struct Core {
    /// Sessions are boxed to save memory, because a hash table reserves space for up to twice as many entries as it
    /// holds.
    pub(super) sessions: HashMap<SessionId, Box<RelayedSession>>,
    pub(super) rooms: HashMap<RoomName, BridgeRoom>,
    /// The rooms by their handles, the numbers that the node uses for them on the current link.
    pub(super) handles: HashMap<Handle, LinkedRoom>,
    link: NodeLink,
    pub(super) fitness: Fitness,
    /// True while the web bridge has no link because the nodes in reach are too old.
    pub(crate) has_only_old_nodes: bool,
    /// Whether the web bridge may mark browsers' sessions as secure on the current link. The node accepts passwords
    /// only from secure sessions.
    accepts_secure: bool,
    clock: fn() -> Ts,
    output: Vec<u8>,
    /// Whether the chat is closed, so that no new guests can join.
    pub(super) is_closed: bool,
    last_id: SessionId,
    last_request_id: i64,
    /// `None` unless a node is linked that can send the stats of all nodes.
    pub(super) stats_requests: Option<StatsRequests>,
    pub asks: OpenAsks,
    pub counts: TrafficCounters,
}

/// Counts the traffic between the browsers and the node, for `GET /metrics`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TrafficCounters {
    /// Frames from browsers.
    pub requests: u64,
    /// Frames put into browsers' outboxes.
    pub frames: u64,
    /// Lines from the node that were meant for all sessions in a room.
    pub room_lines: u64,
    /// Events dropped because an outbox was full.
    pub dropped_events: u64,
    /// How often the web bridge has linked to a node and reopened its sessions there.
    pub node_changes: u64,
}

#[derive(Debug)]
enum NodeLink {
    Down { since: Instant },
    Up,
}

/// The properties of a link to a node, which the web bridge learns in the link's handshake.
#[derive(Clone, Copy, Debug, Default)]
pub struct LinkTerms {
    /// Whether the web bridge may mark browsers' sessions as secure on this link. The node accepts passwords only from
    /// secure sessions. False if the link itself could be eavesdropped on.
    pub accepts_secure: bool,
    /// Whether the chat is closed, so that no new guests can join.
    pub is_closed: bool,
}

/// A room with at least one session of the web bridge.
#[derive(Debug, Default)]
pub(super) struct BridgeRoom {
    pub(super) members: HashSet<SessionId>,
    /// The version vector that says which events of the room the members have received.
    pub(super) held: VersionVector,
    /// The separate version vectors of members that have just joined. These members have the answer to their `join`,
    /// but not yet all events that the other members have.
    pub(super) member_held: HashMap<SessionId, VersionVector>,
}

/// A room that the node delivers on the current link.
#[derive(Debug)]
pub(super) struct LinkedRoom {
    pub(super) name: RoomName,
    /// The sessions that the node counts as being in the room. The node keeps the handle until the last has left.
    /// Unlike the room's `members`, this set still has closed sessions, and lacks those that have not been resumed.
    pub(super) entered: HashSet<SessionId>,
}

impl Core {
    /// Creates a switchboard without a link to a node. While there is no link, it answers `ping` itself, with the time
    /// that `clock` returns.
    pub fn new(now: Instant, clock: fn() -> Ts) -> Core {
        Core {
            sessions: HashMap::new(),
            rooms: HashMap::new(),
            handles: HashMap::new(),
            link: NodeLink::Down { since: now },
            fitness: Fitness::NoNode,
            has_only_old_nodes: false,
            accepts_secure: false,
            clock,
            output: Vec::new(),
            is_closed: false,
            last_id: 0,
            last_request_id: 0,
            stats_requests: None,
            asks: OpenAsks::default(),
            counts: TrafficCounters::default(),
        }
    }

    /// Opens a browser's session. `browser` is for the user's list of devices. Returns `None` if the web bridge already
    /// has the maximum number of sessions.
    pub fn open(
        &mut self,
        address: IpAddr,
        secure: bool,
        browser: Option<BrowserName>,
        outbox: Arc<BrowserOutbox>,
    ) -> Option<SessionId> {
        if self.sessions.len() >= LINK_SESSIONS_MAX {
            return None;
        }
        self.last_id = self.last_id.checked_add(1)?;
        let id = self.last_id;
        let session = Box::new(RelayedSession::new(address, secure, browser, outbox));
        self.sessions.insert(id, session);
        if self.is_linked() {
            self.write_line(&ToNode::Open {
                id,
                address,
                secure: secure && self.accepts_secure,
            });
        }
        Some(id)
    }

    /// Returns whether the chat is closed, so that no new guests can join. The node has reported this.
    pub fn is_closed(&self) -> bool {
        self.is_closed
    }

    pub fn close(&mut self, id: SessionId) {
        if self.sessions.contains_key(&id) && self.is_linked() {
            self.write_line(&ToNode::Gone { id });
        }
        self.remove_session(id);
    }

    /// Forwards a browser's frame. `nonce` is added if the frame needs one and has none.
    ///
    /// # Errors
    /// When the frame was not accepted. The browser then gets no answer to it.
    pub fn request(
        &mut self,
        now: Instant,
        id: SessionId,
        text: &str,
        nonce: &str,
        reply: ReplyTarget,
    ) -> Result<(), RequestError> {
        let output_full = self.output.len() >= OUTPUT_BYTES_MAX;
        let Some(session) = self.sessions.get_mut(&id) else {
            return Err(RequestError::Ended);
        };
        if !session.can_request() || output_full {
            return Err(RequestError::Busy);
        }
        self.counts.requests += 1;
        let (re, request) = match decode(text) {
            Ok(request) => (request.re, request.frame),
            Err((re, refusal)) => {
                let nobody = session.user.is_none() && session.in_flight.is_empty();
                let refusal = if nobody {
                    before_user_join(text, refusal)
                } else {
                    refusal
                };
                self.counts.frames += 1;
                deliver_answer(session, reply, encode_response(re, refusal));
                return Ok(());
            }
        };
        let rule = request.rule();
        session.wants_pongs |= rule.relay == Relay::KeepAlive;
        session.watches_people |= rule.relay == Relay::WatchPeople;
        session.wants_fitness |= rule.relay == Relay::Fitness;
        let own_answer = match rule.relay {
            Relay::KeepAlive => Some(pong_frame(re, (self.clock)())),
            Relay::Fitness => Some(fitness_frame(re, self.fitness)),
            _ => None,
        };
        if let Some(answer) = own_answer {
            self.counts.frames += 1;
            deliver_answer(session, reply, answer);
            return Ok(());
        }
        let nonce = (rule.lane == Lane::Write).then_some(nonce);
        self.last_request_id += 1;
        let mark = self.last_request_id;
        let mut marked =
            frame_edit::tag_request(text, mark, nonce).expect("decode has found it an object");
        // If the client has not described its device, the bridge names the browser.
        if let ClientFrame::UserJoin { device: None, .. } = &request
            && let Some(browser) = session.browser
        {
            marked.json = add_field(&marked.json, "device", &format!("\"{browser}\""));
        }
        let asks = rule.relay;
        session.add_request(ForwardedRequest {
            request_id: mark,
            client_re: marked.client_re,
            kind: asks.clone(),
            json: marked.json.clone().into(),
            started_at: now,
            reply,
        });
        if !matches!(self.link, NodeLink::Up) {
            self.answer_offline(id, &asks);
        } else if !session.holds_requests() {
            self.write_line(&ToNode::Frame {
                id,
                json: &marked.json,
            });
        }
        Ok(())
    }

    /// Handles a new link: reopens every session on the node, and repeats unanswered requests.
    pub fn link_up(&mut self, now: Instant, terms: LinkTerms) {
        self.link = NodeLink::Up;
        self.has_only_old_nodes = false;
        self.accepts_secure = terms.accepts_secure;
        self.is_closed = terms.is_closed;
        self.stats_requests = Some(StatsRequests::default());
        self.output.clear();
        let mut ids: Vec<SessionId> = self.sessions.keys().copied().collect();
        ids.sort_unstable();
        self.counts.node_changes += u64::from(!ids.is_empty());
        // All sessions of a user share one replay of the direct conversations, so all must be open before it begins.
        let mut by_user: BTreeMap<Option<Uid>, Vec<SessionId>> = BTreeMap::new();
        for id in &ids {
            let user = self.sessions[id].user.as_ref();
            by_user
                .entry(user.map(|user| user.uid.clone()))
                .or_default()
                .push(*id);
        }
        for sessions in by_user.values() {
            sessions.iter().for_each(|id| self.reopen(now, *id));
            sessions.iter().for_each(|id| self.resume_direct(*id));
        }
        self.resume_rooms();
        // Resends the requests last, so that the node handles a resent `join` only after `resume_rooms` has restored
        // the room's existing members.
        for id in ids {
            self.resend_requests(id);
        }
    }

    pub fn link_lost(&mut self, now: Instant) {
        self.link = NodeLink::Down { since: now };
        self.output.clear();
        self.handles.clear();
        self.stats_requests = None;
        self.asks.set_known(None);
        self.rooms.retain(|_, room| !room.members.is_empty());
        let mut pinged = Vec::new();
        let mut leaving = Vec::new();
        for (id, session) in &mut self.sessions {
            session
                .in_flight
                .retain(|asked| !matches!(asked.kind, Relay::Reopen | Relay::Unanswered));
            let asks = |what| session.in_flight.iter().any(|asked| asked.kind == what);
            if asks(Relay::Quit) {
                leaving.push(*id);
            } else if asks(Relay::Ping) {
                pinged.push(*id);
            }
        }
        for id in leaving {
            self.answer_offline(id, &Relay::Quit);
        }
        for id in pinged {
            self.answer_offline(id, &Relay::Ping);
        }
    }

    /// Answers requests with `unavailable` if they have waited too long for a node.
    pub fn give_up_waiting(&mut self, now: Instant) {
        let NodeLink::Down { since } = self.link else {
            return;
        };
        if now.duration_since(since) >= NO_NODE_AFTER {
            self.set_fitness(Fitness::NoNode);
        }
        if now.duration_since(since) < REQUEST_TIMEOUT {
            return;
        }
        self.asks.give_up();
        let mut refusal = unavailable();
        if self.has_only_old_nodes {
            refusal.message =
                "the bridge's nodes are too old: ask the operator to upgrade them".to_owned();
        }
        let refusal = encode_frame(&refusal.into());
        let late =
            |asked: &ForwardedRequest| now.duration_since(asked.started_at) >= REQUEST_TIMEOUT;
        for session in self.sessions.values_mut() {
            while session.in_flight.front().is_some_and(late) {
                let Some(asked) = session.in_flight.pop_front() else {
                    break;
                };
                let frame = with_re(&refusal, asked.client_re.as_deref());
                self.counts.frames += 1;
                deliver_answer(session, asked.reply, frame);
                session.outbox.notify_answered();
            }
        }
    }

    /// All sessions get their pongs together, which costs less than a timer for each.
    pub fn send_pongs(&mut self) {
        let pong = pong_frame(None, (self.clock)());
        for session in self.sessions.values() {
            if session.wants_pongs && !session.outbox.has_frames() {
                self.counts.frames += 1;
                session.outbox.push_droppable(pong.clone());
            }
        }
    }

    pub fn ping(&mut self, number: u32) {
        if self.is_linked() {
            self.write_line(&ToNode::Ping { number });
        }
    }

    /// Returns the output for the node, and clears it.
    pub fn take_output(&mut self) -> Vec<u8> {
        self.asks.write_new(&mut self.output);
        std::mem::take(&mut self.output)
    }

    pub fn has_output(&self) -> bool {
        !self.output.is_empty()
    }

    pub fn is_linked(&self) -> bool {
        matches!(self.link, NodeLink::Up)
    }

    /// Returns whether a user has signed in to the session.
    pub fn has_user(&self, id: SessionId) -> bool {
        let session = self.sessions.get(&id);
        session.is_some_and(|session| session.user.is_some())
    }

    pub fn session_count(&self) -> usize {
        self.sessions.len()
    }

    /// Returns how many rooms have sessions of this web bridge. Private rooms do not count, because metrics must not
    /// reveal them.
    pub fn room_count(&self) -> usize {
        let names = self.rooms.keys();
        names.filter(|name| !is_private(name)).count()
    }

    pub fn outboxes(&self) -> impl Iterator<Item = &Arc<BrowserOutbox>> {
        self.sessions.values().map(|session| &session.outbox)
    }

    pub(super) fn write_line(&mut self, line: &ToNode<'_>) {
        line.write(&mut self.output);
    }

    /// Handles requests that need no node: `ping` and `quit`.
    fn answer_offline(&mut self, id: SessionId, asks: &Relay) {
        let Some(session) = self.sessions.get_mut(&id) else {
            return;
        };
        if *asks == Relay::Quit {
            session.outbox.end(CloseReason::Quit, "you have left");
            self.remove_session(id);
        } else if *asks == Relay::Ping {
            let pong = pong_frame(None, (self.clock)());
            let (pings, others) = std::mem::take(&mut session.in_flight)
                .into_iter()
                .partition::<Vec<_>, _>(|asked| asked.kind == Relay::Ping);
            session.in_flight = others.into();
            for ping in pings {
                self.counts.frames += 1;
                let pong = with_re(&pong, ping.client_re.as_deref());
                deliver_answer(session, ping.reply, pong);
            }
            session.outbox.notify_answered();
        }
    }

    fn reopen(&mut self, now: Instant, id: SessionId) {
        let Some(session) = self.sessions.get_mut(&id) else {
            return;
        };
        let mut lines = Vec::new();
        let frame = |json: &str, lines: &mut Vec<u8>| ToNode::Frame { id, json }.write(lines);
        ToNode::Open {
            id,
            address: session.address,
            secure: session.secure && self.accepts_secure,
        }
        .write(&mut lines);
        if let Some(user) = &session.user {
            self.last_request_id += 1;
            let token = serde_json::to_string(&user.token).expect("a text always becomes JSON");
            let mark = self.last_request_id;
            let brief = if user.brief { r#","brief":true"# } else { "" };
            frame(
                &format!(r#"{{"type":"user_join","re":{mark},"token":{token}{brief}}}"#),
                &mut lines,
            );
            session.in_flight.push_front(ForwardedRequest {
                request_id: mark,
                client_re: None,
                kind: Relay::Reopen,
                json: Box::default(),
                started_at: now,
                reply: ReplyTarget::Discard,
            });
        }
        self.output.append(&mut lines);
    }

    /// Tells a newly linked node which events of direct conversations a signed-in session has received.
    fn resume_direct(&mut self, id: SessionId) {
        if let Some(session) = self
            .sessions
            .get_mut(&id)
            .filter(|session| session.user.is_some())
        {
            session.direct_replay = DirectReplay::Requested;
            let held = session.direct_held.clone();
            self.write_line(&ToNode::ResumeDirect { id, held });
        }
    }

    /// Tells a newly linked node which sessions are in which rooms, and which events they have received. Members of a
    /// room that have received the same events share one `ToNode::Resume` line.
    fn resume_rooms(&mut self) {
        for (name, room) in &self.rooms {
            let joining = |id: &&SessionId| {
                let session = self.sessions.get(id);
                session.is_none_or(|session| session.is_joining(name))
            };
            let level = |id: &&SessionId| !room.member_held.contains_key(id);
            let mut ids: Vec<SessionId> = room.members.iter().filter(level).copied().collect();
            ids.retain(|id| !joining(&id));
            ids.sort_unstable();
            let groups = std::iter::once((ids, &room.held));
            // A member that has just joined may lag behind the rest of the room, so each such member gets a separate
            // `Resume` line.
            let own = room.member_held.iter().filter(|(id, _)| !joining(id));
            for (ids, held) in groups.chain(own.map(|(id, held)| (vec![*id], held))) {
                if !ids.is_empty() {
                    let room = name.clone();
                    let held = held.clone();
                    ToNode::Resume { ids, room, held }.write(&mut self.output);
                }
            }
        }
    }

    /// Restores the session's state on the node, and repeats its unanswered requests.
    pub(super) fn resend_requests(&mut self, id: SessionId) {
        let Some(session) = self
            .sessions
            .get(&id)
            .filter(|session| !session.holds_requests())
        else {
            return;
        };
        let mut say = |json: &str| ToNode::Frame { id, json }.write(&mut self.output);
        // The request id 0 matches no request of a browser, so the web bridge drops the node's answer.
        if let SessionRole::Sender { joined } = &session.role {
            for room in joined {
                say(&serde_json::json!({"type": "join", "room": room, "re": 0}).to_string());
            }
        }
        if session.away {
            say(r#"{"type":"away","on":true,"re":0}"#);
        }
        if let Some(stats) = &session.stats {
            say(&stats.json);
        }
        for asked in session.in_flight.iter().filter(|a| a.kind != Relay::Reopen) {
            say(&asked.json);
        }
    }

    pub(super) fn remove_session(&mut self, id: SessionId) {
        let Some(session) = self.sessions.remove(&id) else {
            return;
        };
        for room in &session.rooms {
            self.leave_room(room, id);
        }
    }

    fn leave_room(&mut self, name: &RoomName, id: SessionId) {
        if let Some(room) = self.rooms.get_mut(name) {
            room.remove_member(id);
            // While the web bridge is linked to a node, the empty room stays until the node confirms that the session
            // has left. Lines of the room may still arrive until then.
            if room.members.is_empty() && !matches!(self.link, NodeLink::Up) {
                self.rooms.remove(name);
            }
        }
    }
}

pub(super) fn deliver_answer(session: &RelayedSession, reply: ReplyTarget, frame: Frame) {
    match reply {
        ReplyTarget::Outbox => session.outbox.push_required(frame),
        // The answer is dropped if the HTTP request has ended.
        ReplyTarget::HttpRequest(caller) => drop(caller.send(frame)),
        ReplyTarget::Discard => {}
    }
}

fn pong_frame(re: Option<Re>, time: Ts) -> Frame {
    let stores = None;
    encode_response(re, Pong { time, stores })
}

/// Adds the client's request id as `re` to an answer that comes from the web bridge itself.
fn with_re(frame: &str, client_re: Option<&str>) -> Frame {
    match client_re {
        None => frame.into(),
        Some(re) => add_field(frame, "re", re).into(),
    }
}

/// Returns the answer to requests while no node is up.
pub fn unavailable_frame() -> Frame {
    encode_frame(&unavailable().into())
}

pub(super) fn unavailable() -> Refusal {
    let message = "no node can be reached; try again in a moment";
    Refusal {
        retry_after_ms: Some(UNAVAILABLE_RETRY_MS),
        ..Refusal::new(ErrorCode::Unavailable, message)
    }
}
