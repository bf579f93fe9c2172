//! The client as a pure state machine: `update(now, input) -> effects`. It reads no clock and draws no random numbers
//! itself; the caller passes the time and a seed.
//!
//! Invariants:
//! - A write leaves the outbox only after a node has stored it or refused it for good, or after another user has signed
//!   in.
//! - After a reconnect, the client resumes a room only from a position up to which it has reported all events.
//! - At most one connection has a session.

mod behind_join;
mod connection;
mod discovery;
mod fitness;
mod node_addresses;
mod outbox;
mod own_chat;
mod pending_leaves;
mod rooms;
mod scheduling;
mod server_frames;
#[cfg(test)]
mod tests;
mod unreplicated;

use std::collections::BTreeMap;

use chat_common::rng::Rng;
use chat_protocol::accounts::TicketCode;
use chat_protocol::error::ErrorCode;
use chat_protocol::password::Password;
use chat_protocol::requests::{Lane, Relay, RoomUse};
use chat_protocol::server::ErrorFrame;
use chat_protocol::{ClientFrame, Nonce, Re, Refusal, RoomRef, Uid, UserName, request};
pub(crate) use connection::{DIAL_TIMEOUT_MS, PROBE_TIMEOUT_MS, SILENCE_MS};
use discovery::DiscoveryState;
use fitness::ServerState;
use node_addresses::NodeAddresses;
pub use node_addresses::{NODES_MAX, is_reachable};
use outbox::{PENDING_MAX, WriteOutbox};
use rooms::{RoomRequestKind, Rooms};

use super::event::{ClientEvent, Command, Effect, Input, Moment, Options};

/// The whole state of a client.
#[derive(Debug)]
pub struct Machine {
    options: Options,
    nodes: NodeAddresses,
    phase: ClientPhase,
    /// The fingerprint of the TLS key that the current node has presented.
    node_key: Option<String>,
    /// True if the current node's cluster is not the one that issued the token. The client then withholds the token.
    is_token_foreign: bool,
    /// Whether the server has given no proof at an address that used to.
    lacks_proof: bool,
    own_chat: own_chat::OwnChat,
    discovery: DiscoveryState,
    /// Whether the node hides the client's sessions from other users.
    brief: bool,
    /// The program name and the host name, which the node shows in the user's list of devices.
    device: Option<String>,
    /// The password with which to open the next session.
    password: Option<Password>,
    /// The sign-in code or invitation code with which to open the next session.
    ticket: Option<TicketCode>,
    /// The `one_time_code` that goes before the next request with a password.
    one_time_code: Option<ClientFrame>,
    /// The previous user's name and token, kept while the client tries to sign in as another user. If that fails, the
    /// client signs in with these again.
    fallback: Option<(UserName, Option<String>)>,
    /// Whether the client keeps running after an administrator has removed the user, so that the user can sign in again
    /// ([`Command::StayAfterRemoval`]).
    stays_after_removal: bool,
    /// The id of the user in the last session. If the next session belongs to a different user, the client does not
    /// send the previous user's queued messages.
    uid: Option<Uid>,
    rooms: Rooms,
    outbox: WriteOutbox,
    unreplicated: unreplicated::Unreplicated,
    /// The user's requests about rooms that the client has not yet joined on this connection, oldest first.
    queued_requests: Vec<(i64, ClientFrame)>,
    background: scheduling::Background,
    /// Requests on this connection without a response yet, by id. The state machine's internal requests count down from
    /// -1, and the user's requests count up from 1.
    pending_requests: BTreeMap<i64, SentRequest>,
    last_re: i64,
    /// When the oldest pending request last came closer to its answer, in milliseconds. Time limits count from then.
    advanced_ms: u64,
    server: ServerState,
    now: Moment,
    /// Spreads the retries of many clients over time.
    rng: Rng,
    /// The effects that the current call of `update` will return.
    effects: Vec<Effect>,
}

/// The state of the connection. Times are milliseconds of the monotonic clock.
#[derive(Debug, PartialEq)]
enum ClientPhase {
    /// The client waits until it tries to connect again.
    Waiting { until_ms: u64 },
    /// The client waits for the result of [`Effect::Seek`].
    FindingNodes,
    /// The socket is opening.
    Dialing,
    /// The socket is open, and the client waits for the server's greeting.
    Greeting { since_ms: u64 },
    /// The client has sent `user_join` to this node, and waits for the response.
    OpeningSession {
        since_ms: u64,
        node: String,
        suggestions_taken: u32,
    },
    /// The user has to choose another name; there is no connection.
    NeedsName,
    Online {
        since_ms: u64,
        last_heard_ms: u64,
        /// The client has sent a ping. If nothing arrives from the node by this time, the connection counts as lost.
        probe_until_ms: Option<u64>,
    },
    /// The client has ended for good.
    Closed,
}

#[derive(Debug)]
struct SentRequest {
    purpose: RequestPurpose,
    since_ms: u64,
    /// The request itself, if it has left before its room's `join` was answered.
    behind_join: Option<Box<ClientFrame>>,
}

#[derive(Debug)]
enum RequestPurpose {
    OpenSession,
    Room(RoomRef, RoomRequestKind),
    Leave(RoomRef),
    /// The `join` that has to precede a `leave`.
    JoinToLeave(RoomRef),
    Write(Nonce),
    /// A request for the list of nodes.
    Nodes,
    /// A request for direct conversations that may have begun while the client was offline.
    Conversations,
    /// The client ignores the response.
    Ignored,
    /// A request from [`Command::Ask`].
    UserRequest,
}

impl Machine {
    /// Creates a state machine; the first [`Input::Tick`] starts it. `seed` seeds its random number generator.
    pub fn new(options: Options, seed: u64) -> Machine {
        Machine {
            nodes: NodeAddresses::new(options.nodes.clone()),
            options,
            discovery: DiscoveryState::default(),
            own_chat: Default::default(),
            unreplicated: Default::default(),
            brief: false,
            device: None,
            password: None,
            ticket: None,
            one_time_code: None,
            fallback: None,
            stays_after_removal: false,
            phase: ClientPhase::Waiting { until_ms: 0 },
            node_key: None,
            is_token_foreign: false,
            lacks_proof: false,
            uid: None,
            rooms: Rooms::default(),
            outbox: WriteOutbox::default(),
            queued_requests: Vec::new(),
            background: Default::default(),
            pending_requests: BTreeMap::new(),
            last_re: 0,
            advanced_ms: 0,
            server: ServerState::default(),
            now: Moment::default(),
            rng: Rng::new(seed),
            effects: Vec::new(),
        }
    }

    /// Hides the client's sessions from other users.
    pub fn brief(mut self) -> Machine {
        self.brief = true;
        self
    }

    /// Returns the addresses of all servers that the client knows.
    pub(super) fn addresses(&self) -> Vec<String> {
        self.nodes.all().cloned().collect()
    }

    /// Sets the name under which this client appears in the user's list of devices.
    pub fn on_device(mut self, device: String) -> Machine {
        self.device = Some(device);
        self
    }

    /// Handles one input and returns the effects in order.
    pub fn update(&mut self, now: Moment, input: Input) -> Vec<Effect> {
        self.update_clock(now);
        match input {
            Input::Reached(server) => self.reached(&server),
            Input::Scouted(best) => self.scouted(best),
            Input::Secured(key) => self.node_key = Some(key),
            Input::Lost(reason) => self.connection_lost(reason, 0),
            Input::Frame(response) => self.handle_frame(*response),
            Input::Noise => self.handle_unknown_line(),
            Input::Found(found) => self.handle_found_nodes(found),
            Input::Command(command) => self.handle_command(command),
            Input::Tick => {}
        }
        self.check_deadlines();
        self.look_if_due();
        self.write_due();
        std::mem::take(&mut self.effects)
    }

    /// Replaces a brief session by an ordinary one. That takes a new connection, because a session cannot change.
    fn appear(&mut self) {
        let has_session =
            self.is_online() || matches!(self.phase, ClientPhase::OpeningSession { .. });
        if std::mem::take(&mut self.brief) && has_session {
            self.hang_up();
            self.dial();
        }
    }

    /// Returns the token with which the client signs in.
    pub fn token(&self) -> Option<&str> {
        self.options.token.as_deref()
    }

    /// Marks the token as foreign: issued by a cluster to which the current node does not belong. The client does not
    /// send a foreign token to the node. Call this before you pass the node's greeting to [`Machine::update`].
    pub fn set_token_foreign(&mut self, is_foreign: bool) {
        self.is_token_foreign = is_foreign;
    }

    /// Returns whether the client has ended for good.
    pub fn is_closed(&self) -> bool {
        self.phase == ClientPhase::Closed
    }

    /// Returns whether it matters that the node reads all that the client has sent. Nobody sees a brief session end, so
    /// its `quit` does not matter.
    pub(super) fn must_be_heard_out(&self) -> bool {
        let is_callers = |sent: &SentRequest| {
            matches!(
                sent.purpose,
                RequestPurpose::Write(_) | RequestPurpose::UserRequest
            )
        };
        !self.brief || self.pending_requests.values().any(is_callers)
    }

    fn handle_command(&mut self, command: Command) {
        match command {
            Command::Name(name) => {
                // After a failed sign-in, the user may choose the former name again, and then keeps the former token.
                let is_former = |fallback: &mut (UserName, _)| fallback.0 == name;
                let former = self.fallback.take_if(is_former);
                self.options.name = name;
                self.options.token = former.and_then(|(_, token)| token);
                if self.phase == ClientPhase::NeedsName {
                    self.dial();
                } else if self.keeps_sign_in() {
                    self.hang_up();
                    self.dial();
                }
            }
            Command::SignIn { name, password } => {
                self.password = Some(password);
                self.sign_in_as(name);
            }
            Command::UseTicket {
                ticket,
                name,
                password,
            } => {
                self.ticket = Some(ticket);
                self.password = password;
                self.sign_in_as(name);
            }
            Command::SignInAgain { name, token } => {
                let name = std::mem::replace(&mut self.options.name, name);
                self.fallback = Some((name, self.options.token.replace(token.0)));
                if self.is_online() {
                    self.hang_up();
                    self.dial();
                }
            }
            Command::OneTimeCode { code, setup } => {
                self.one_time_code = Some(request::OneTimeCode { code, setup }.into());
                if self.is_online() {
                    self.send_one_time_code();
                }
            }
            Command::WaitForOwnChat(user) => self.wait_for_own_chat(user),
            Command::Appear => self.appear(),
            Command::StayAfterRemoval => self.stays_after_removal = true,
            Command::Join { room, limit } => {
                self.ignore_room_responses(&room);
                self.rooms.join(room, limit);
            }
            Command::Leave { room } => self.leave_room(room, None),
            Command::Unsubscribe(room) => self.unsubscribe(room),
            Command::Show(room) => self.background.show(room),
            Command::FollowRename { from, to } => self.follow_rename(&from, &to),
            Command::Write(frame) => self.enqueue_write(frame),
            Command::Ask {
                re,
                request,
                priority,
            } => match (request, priority) {
                (ClientFrame::Leave { room }, _) => self.leave_room(room, Some(re)),
                (request, Some(priority)) => self.ask_later(re, request, priority),
                (request, None) => self.send_user_request(re, request),
            },
            Command::Retry if self.keeps_sign_in() => self.return_to_kept_sign_in(),
            Command::Retry => {
                if matches!(self.phase, ClientPhase::Waiting { .. }) {
                    self.retry_dial();
                }
            }
        }
    }

    /// Opens a new session under `name`. Ends any open session first, and saves that session's name and token in
    /// `fallback` in case the new sign-in fails.
    fn sign_in_as(&mut self, name: UserName) {
        let present = (self.options.name.clone(), self.options.token.clone());
        let was_online = self.is_online();
        // If a `user_join` with the old name is already on its way, the client must reconnect.
        let is_signing_in =
            matches!(self.phase, ClientPhase::OpeningSession { .. }) && !self.keeps_sign_in();
        // `Command::Name` would use up an earlier fallback, which is still needed if this attempt fails too.
        let earlier = self.fallback.take();
        self.handle_command(Command::Name(name));
        self.fallback = if was_online { Some(present) } else { earlier };
        if was_online || is_signing_in {
            self.hang_up();
            self.dial();
        }
    }

    fn send_user_request(&mut self, re: i64, frame: ClientFrame) {
        if !self.is_online() {
            return self.emit(ClientEvent::Unanswered { re });
        }

        if request_room(&frame).is_none_or(|room| self.rooms.can_write(room)) {
            return self.write_request(re, RequestPurpose::UserRequest, frame);
        }
        // Drops a typing notice instead of queueing it, because it would be out of date when the room is joined.
        if frame.rule().relay != Relay::Unanswered {
            self.queued_requests.push((re, frame));
        }
    }

    /// Leaves the room. `re` is the id of the user's request, if the user expects a response.
    fn leave_room(&mut self, room: RoomRef, re: Option<i64>) {
        let was_known = self.rooms.remove(&room);
        self.ignore_room_responses(&room);
        if !was_known && re.is_none() {
            return;
        }
        let unanswered = if self.is_online() && !room.is_direct() {
            self.rooms.pending_leaves.begin(room, re)
        } else {
            re
        };
        if let Some(re) = unanswered {
            self.emit(ClientEvent::Unanswered { re });
        }
    }

    fn unsubscribe(&mut self, room: RoomRef) {
        if self.rooms.may_be_in(&room) {
            self.rooms.pending_leaves.begin_unsubscribing(room.clone());
        }
        self.rooms.remove(&room);
        self.ignore_room_responses(&room);
    }

    /// Makes the client ignore the responses to its pending requests about this room.
    fn ignore_room_responses(&mut self, room: &RoomRef) {
        for awaited in self.pending_requests.values_mut() {
            if matches!(&awaited.purpose, RequestPurpose::Room(asked, _) if asked == room) {
                awaited.purpose = RequestPurpose::Ignored;
            }
        }
    }

    fn enqueue_write(&mut self, frame: ClientFrame) {
        let Some(nonce) = outbox::nonce_of(&frame).cloned() else {
            return;
        };
        if let Err(nonce) = self.outbox.push(nonce, frame) {
            let message = format!("{PENDING_MAX} messages wait for a node already");
            let error = ErrorFrame::from(Refusal::new(ErrorCode::Unavailable, message));
            self.emit(ClientEvent::Failed { nonce, error });
        }
    }

    fn send_request(&mut self, what: RequestPurpose, frame: impl Into<ClientFrame>) {
        self.last_re -= 1;
        self.write_request(self.last_re, what, frame.into());
    }

    fn write_request(&mut self, re: i64, what: RequestPurpose, mut frame: ClientFrame) {
        let answered = frame.rule().relay != Relay::Unanswered;
        if let ClientFrame::Join { short_read, .. } = &mut frame {
            *short_read = self.background.is_on;
        }
        let line = frame.encode(answered.then_some(&Re::Number(re)));
        self.effects.push(Effect::Write(line));
        if answered {
            let sent = SentRequest {
                purpose: what,
                since_ms: self.now.ms,
                behind_join: self.lacks_join(&frame).then(|| Box::new(frame)),
            };
            self.pending_requests.insert(re, sent);
        }
    }

    /// Removes the request that a frame answers. Answers come in order, so the next one is due only from now on.
    fn take_request(&mut self, re: Option<&Re>) -> Option<RequestPurpose> {
        let Some(Re::Number(re)) = re else {
            return None;
        };
        let asked = self.pending_requests.remove(re)?;
        if self
            .pending_requests
            .values()
            .all(|other| other.since_ms >= asked.since_ms)
        {
            self.advanced_ms = self.now.ms;
        }
        Some(asked.purpose)
    }

    fn emit(&mut self, event: ClientEvent) {
        self.effects.push(Effect::Tell(event));
    }

    fn is_online(&self) -> bool {
        matches!(self.phase, ClientPhase::Online { .. })
    }
}

/// Returns the room that the client must have joined before it sends this request, if any. Writes wait in the outbox.
fn request_room(request: &ClientFrame) -> Option<&RoomRef> {
    let rule = request.rule();
    match (rule.room, rule.lane) {
        (RoomUse::Joined(room), Lane::Other) => Some(room),
        _ => None,
    }
}
