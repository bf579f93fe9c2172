//! Opens, monitors and closes the connection to a node.
//!
//! If a node stops responding, its clients fail over and rejoin their rooms within ten seconds, even if the second node
//! that they try is unresponsive too. A client sends a ping after three seconds of silence, waits three seconds for the
//! response, and then gives the next node three seconds before it tries a third one.

use std::time::Duration;

use chat_protocol::accounts::APP_TOKEN_PREFIX;
use chat_protocol::health::Fitness;
use chat_protocol::limits::PROTOCOL_VERSION;
use chat_protocol::server::{CloseReason, Connect, Disconnect, ErrorFrame};
use chat_protocol::{Claim, ClientFrame, ErrorCode, Refusal, request};

use super::{ClientPhase, Machine, RequestPurpose, ServerState};
use crate::bridge_stream::NO_PROOF;
use crate::bridge_stream::{NO_NODE, is_bridge};
use crate::event::{ClientEvent, Effect, Moment};
use crate::keyring::{Keyring, Server};
use crate::token_verdict::TokenVerdict;

/// Time limit in milliseconds for opening the socket, and the same limit again for the server's first line.
pub const DIAL_TIMEOUT_MS: u64 = 3_000;

/// Time limit in milliseconds between a node's greeting and the opening of the session. It is long, because all clients
/// of a failed node may reconnect at the same time, and a node takes more than five seconds to report a stalled disk.
pub const OPEN_TIMEOUT_MS: u64 = 8_000;

/// Time limit in milliseconds for any answer of a server whose disk has stalled. A new connection would only wait again.
pub(super) const STALLED_TIMEOUT_MS: u64 = 120_000;

/// Milliseconds without any data from the node after which the client sends a ping.
pub const SILENCE_MS: u64 = 3_000;

/// Time limit in milliseconds for the response to a ping. It can be short, because switching to another node loses
/// nothing, even if the first node was only slow.
pub const PROBE_TIMEOUT_MS: u64 = 3_000;

/// If the wall clock advances this many milliseconds more than the monotonic clock, the computer has been asleep.
pub const WAKE_STEP_MS: u128 = 2_000;

/// Time limit in milliseconds for the response to a ping after the computer has slept. It is shorter than usual,
/// because the connection is most likely dead.
pub const WAKE_PROBE_TIMEOUT_MS: u64 = 2_000;

/// Milliseconds that the client waits for the response to a request (except a ping) before it disconnects from the
/// node.
pub const ANSWER_TIMEOUT_MS: u64 = 15_000;

/// Milliseconds after which a connection counts as stable, so that the client forgets earlier failures and retries
/// quickly again.
pub const LASTING_MS: u64 = 5_000;

/// Milliseconds that the client waits before it connects again, if a node has closed the connection because the client
/// had sent too many requests or had too many connections.
const FLOOD_PAUSE_MS: u64 = 5_000;

/// After all nodes were down, the clients that had a session spread their return over at least this many milliseconds.
const RETURN_SPREAD_MS: u64 = 2_000;

impl Machine {
    /// Updates the clock. If the wall clock has jumped ahead, the computer has slept, and a ping checks whether the
    /// connection still works.
    pub(super) fn update_clock(&mut self, now: Moment) {
        let before = std::mem::replace(&mut self.now, now);
        let wall_ms = now.wall.since(before.wall).as_millis();
        let passed_ms = u128::from(now.ms.saturating_sub(before.ms));
        if self.is_online() && wall_ms.saturating_sub(passed_ms) >= WAKE_STEP_MS {
            self.probe(WAKE_PROBE_TIMEOUT_MS);
        }
    }

    /// Returns the deadline for the next call of `update`, in milliseconds of the monotonic clock.
    pub fn wake_at_ms(&self) -> u64 {
        let mut deadlines = vec![
            self.phase_deadline_ms(),
            self.answer_deadline_ms(),
            self.look_due_ms(),
        ];
        if self.is_online() {
            deadlines.push(self.rooms.next_due_ms(self.now.ms));
            deadlines.push(self.outbox.next_due_ms(|room| self.rooms.can_write(room)));
        }
        deadlines.into_iter().flatten().min().unwrap_or(u64::MAX)
    }

    pub(super) fn check_deadlines(&mut self) {
        let now_ms = self.now.ms;
        if self.phase_deadline_ms().is_some_and(|at| at <= now_ms) {
            self.handle_phase_timeout();
        }
        if self.answer_deadline_ms().is_some_and(|at| at <= now_ms) {
            self.connection_lost("the node does not answer".to_owned(), 0);
        }
    }

    /// Returns the time at which the current phase times out.
    fn phase_deadline_ms(&self) -> Option<u64> {
        match &self.phase {
            ClientPhase::Waiting { until_ms } => Some(*until_ms),
            ClientPhase::Greeting { since_ms } => Some(since_ms + DIAL_TIMEOUT_MS),
            ClientPhase::OpeningSession { since_ms, .. } => {
                Some(self.deadline_ms(*since_ms, OPEN_TIMEOUT_MS))
            }
            ClientPhase::Online {
                last_heard_ms,
                probe_until_ms,
                ..
            } => Some(probe_until_ms.unwrap_or(last_heard_ms + SILENCE_MS)),
            ClientPhase::FindingNodes
            | ClientPhase::Dialing
            | ClientPhase::NeedsName
            | ClientPhase::Closed => None,
        }
    }

    /// Returns the time by which the oldest pending request must have its response.
    fn answer_deadline_ms(&self) -> Option<u64> {
        let pending = self.pending_requests.values();
        pending
            .map(|asked| self.deadline_ms(asked.since_ms, ANSWER_TIMEOUT_MS))
            .min()
    }

    fn deadline_ms(&self, asked_ms: u64, limit_ms: u64) -> u64 {
        let is_stalled = matches!(self.server.fitness, Fitness::Stalled | Fitness::CannotStore);
        asked_ms.max(self.advanced_ms)
            + if is_stalled {
                STALLED_TIMEOUT_MS
            } else {
                limit_ms
            }
    }

    /// Notes that a part of a line arrived at this time: the connection is slow, but alive.
    pub(crate) fn note_bytes(&mut self, at_ms: u64) {
        self.advanced_ms = self.advanced_ms.max(at_ms);
        if let ClientPhase::Online {
            last_heard_ms,
            probe_until_ms,
            ..
        } = &mut self.phase
        {
            *last_heard_ms = at_ms.max(*last_heard_ms);
            *probe_until_ms = None;
        }
    }

    fn handle_phase_timeout(&mut self) {
        let reason = match self.phase {
            ClientPhase::Waiting { .. } => return self.retry_dial(),
            ClientPhase::Greeting { .. } => "the program there does not answer like a chat node",
            ClientPhase::OpeningSession { .. } => "the node does not open the session",
            ClientPhase::Online { probe_until_ms, .. } => match probe_until_ms {
                None => return self.probe(PROBE_TIMEOUT_MS),
                Some(_) => "the node has stopped answering",
            },
            ClientPhase::FindingNodes
            | ClientPhase::Dialing
            | ClientPhase::NeedsName
            | ClientPhase::Closed => return,
        };
        self.connection_lost(reason.to_owned(), 0);
    }

    pub(super) fn dial(&mut self) {
        let node = self.nodes.current().to_owned();
        self.emit(ClientEvent::Connecting {
            node: node.clone(),
            attempt: self.nodes.attempt(),
        });
        self.effects.push(Effect::Dial(node));
        self.phase = ClientPhase::Dialing;
    }

    /// Takes the saved token of the server's chat, unless the user is signing in another way, and decides whether the
    /// server may get the token. Call this before passing on the server's greeting.
    pub(crate) fn choose_token(&mut self, keyring: &dyn Keyring, server: &Server) {
        self.lacks_proof = server.keys.is_empty() && keyring.expects_proof(&server.address);
        let is_first_sign_in =
            self.uid.is_none() && self.password.is_none() && self.fallback.is_none();
        if is_first_sign_in
            && !self.keeps_sign_in()
            && !self.nodes.is_discovered()
            && let Some(token) = keyring.saved_token(server)
        {
            self.options.token = Some(token);
        }
        // A former guest of another chat cannot sign in here, so the present user stays.
        if self
            .token()
            .is_some_and(|token| !keyring.may_send(token, server))
            && let Some(present) = self.fallback.take()
        {
            (self.options.name, self.options.token) = present;
        }
        let fallback = self.fallback.iter().flat_map(|(_, token)| token);
        let mut tokens = self.options.token.iter().chain(fallback);
        self.is_token_foreign = !tokens.all(|token| keyring.may_send(token, server));
    }

    /// Handles the server's greeting and opens the session.
    pub(super) fn handle_greeting(&mut self, connect: &Connect) {
        if connect.protocol != PROTOCOL_VERSION {
            let reason = format!(
                "the node speaks version {} of the protocol, this program version {PROTOCOL_VERSION}",
                connect.protocol
            );
            return self.connection_lost(reason, 0);
        }
        if self.lacks_proof {
            let reason = if connect.node.is_empty() {
                NO_NODE
            } else {
                NO_PROOF
            };
            return self.connection_lost(reason.to_owned(), 0);
        }
        if (self.password.is_some() || self.is_app()) && !connect.secure {
            if connect.node.is_empty() {
                return self.connection_lost(NO_NODE.to_owned(), 0);
            }
            self.password = None;
            let message = "the secret was not sent, because others could read it on the way to this node: use https, or in a VPN, set \
                 CHAT_ENCRYPTED_NETWORK to the bridge's --encrypted-network";
            let refusal = Refusal::new(ErrorCode::Forbidden, message);
            return self.report_name_refused(ErrorFrame::from(refusal));
        }
        // A bridge can prove its chat only once it has a node.
        if self.is_token_foreign && connect.node.is_empty() {
            return self.connection_lost(NO_NODE.to_owned(), 0);
        }
        if self.is_token_foreign
            && (self.leave_foreign_node() || self.follow_verdict(TokenVerdict::OtherChat))
        {
            return;
        }
        if self.is_app() && self.is_token_foreign {
            let message = "the token was not sent, because this server has not proved to be the token's chat: \
                check --node, or create a new token if the chat's secret was rotated";
            let refusal = Refusal::new(ErrorCode::BadToken, message);
            return self.report_name_refused(ErrorFrame::from(refusal));
        }
        self.open_session(connect.node.clone(), 0);
    }

    /// Returns whether this program signs in with an app token. Such a program never falls back to joining as a guest.
    pub(super) fn is_app(&self) -> bool {
        let token = self.options.token.as_ref();
        token.is_some_and(|token| token.starts_with(APP_TOKEN_PREFIX))
    }

    pub(super) fn send_one_time_code(&mut self) {
        if let Some(request) = self.one_time_code.take() {
            self.send_request(RequestPurpose::Ignored, request);
        }
    }

    /// Sends `user_join` to open a session. The user is identified by a ticket, else by a token, else by name.
    pub(super) fn open_session(&mut self, node: String, suggestions_taken: u32) {
        let admin = self.admin_token_key(&node);
        let admin = admin.and_then(|key| self.options.admin.get(&key).cloned());
        let name = self.options.name.clone();
        let password = self.password.as_ref();
        let password = password.map(|password| password.as_str().to_owned());
        let token = self.options.token.as_ref();
        let claim = match (&self.ticket, token.filter(|_| !self.is_token_foreign)) {
            (Some(ticket), _) => Claim::Ticket {
                ticket: ticket.clone(),
                name: Some(name),
                password,
            },
            (None, Some(token)) => Claim::Token {
                token: token.clone(),
                name: None,
            },
            (None, None) => Claim::Name { name, password },
        };
        self.phase = ClientPhase::OpeningSession {
            since_ms: self.now.ms,
            node,
            suggestions_taken,
        };
        self.send_one_time_code();
        self.send_request(
            RequestPurpose::OpenSession,
            request::UserJoin {
                claim,
                admin,
                brief: self.brief,
                device: self.device.clone(),
                no_token: false,
            },
        );
    }

    /// Returns the map key under which [`Options::admin`](crate::Options::admin) holds the node's admin token:
    /// `ADDRESS NAME` or `NAME`. The key `NAME` matches only a node on this machine, because a remote node may have the
    /// same name.
    pub(super) fn admin_token_key(&self, node: &str) -> Option<String> {
        let address = self.nodes.current().replacen("localhost:", "127.0.0.1:", 1);
        let by_name = (self.nodes.is_local() && !self.is_token_foreign).then(|| node.to_owned());
        let mut keys = [Some(format!("{address} {node}")), by_name]
            .into_iter()
            .flatten();
        keys.find(|key| self.options.admin.contains_key(key))
    }

    pub(super) fn note_activity(&mut self) {
        let now_ms = self.now.ms;
        if let ClientPhase::Online {
            since_ms,
            last_heard_ms: heard_ms,
            probe_until_ms,
        } = &mut self.phase
        {
            *heard_ms = now_ms;
            *probe_until_ms = None;
            if now_ms - *since_ms >= LASTING_MS {
                self.nodes.reset_failures();
            }
        }
    }

    /// Handles a line that this version of the client cannot parse, and usually ignores it. But if the line comes
    /// instead of the greeting, the server is not a chat node, and the client closes the connection.
    pub(super) fn handle_unknown_line(&mut self) {
        self.note_activity();
        if matches!(self.phase, ClientPhase::Greeting { .. }) {
            self.connection_lost("the program there is not a chat node".to_owned(), 0);
        }
    }

    fn probe(&mut self, timeout_ms: u64) {
        let until = self.now.ms + timeout_ms;
        if let ClientPhase::Online { probe_until_ms, .. } = &mut self.phase {
            *probe_until_ms = Some(until);
            self.send_request(RequestPurpose::Ignored, ClientFrame::Ping {});
        }
    }

    /// Closes the connection and moves on to the next node, after at least `pause_ms`.
    pub(super) fn connection_lost(&mut self, reason: String, pause_ms: u64) {
        if matches!(
            self.phase,
            ClientPhase::Waiting { .. }
                | ClientPhase::FindingNodes
                | ClientPhase::NeedsName
                | ClientPhase::Closed
        ) {
            return;
        }
        let spreads = self.uid.is_some() && !self.brief && !self.is_bridge_silent();
        let has_spare = self.nodes.has_spare_machine(self.server.machines);
        self.hang_up();
        let chance = self.rng.next_f64();
        let mut retry_in = if has_spare {
            self.nodes.next_machine()
        } else {
            self.nodes.next_node(chance)
        };
        if spreads && !retry_in.is_zero() {
            retry_in = retry_in.max(Duration::from_millis(RETURN_SPREAD_MS).mul_f64(1.0 - chance));
        }
        let retry_in = retry_in.max(Duration::from_millis(pause_ms));
        self.emit(ClientEvent::Offline { reason, retry_in });
        let delay_ms = u64::try_from(retry_in.as_millis()).unwrap_or(u64::MAX);
        let until_ms = self.now.ms.saturating_add(delay_ms);
        self.phase = ClientPhase::Waiting { until_ms };
        if delay_ms == 0 {
            self.dial();
        }
    }

    /// A bridge's name may lead to several machines, so the silence of one does not mean that all nodes are down.
    fn is_bridge_silent(&self) -> bool {
        let ClientPhase::Online { probe_until_ms, .. } = self.phase else {
            return false;
        };
        probe_until_ms.is_some_and(|at| at <= self.now.ms) && is_bridge(self.nodes.current())
    }

    pub(super) fn handle_disconnect(&mut self, said: Disconnect) {
        let Disconnect { reason, message } = said;
        let revokes = matches!(
            reason,
            CloseReason::Replaced | CloseReason::Kicked | CloseReason::Banned
        );
        if revokes && self.is_online() {
            self.follow_verdict(TokenVerdict::Revoked);
        }
        match reason {
            CloseReason::ShuttingDown => self.connection_lost(message, 0),
            CloseReason::Flood | CloseReason::TooManyConnections => {
                self.connection_lost(message, FLOOD_PAUSE_MS);
            }
            CloseReason::Replaced => {
                // On another device, the user has signed out this device or has chosen a new password.
                self.options.token = None;
                let refusal = Refusal {
                    member: true,
                    ..Refusal::new(ErrorCode::BadToken, message)
                };
                self.report_name_refused(ErrorFrame::from(refusal));
            }
            // Keeps the client running, because the user may return with a sign-in code or be readmitted.
            CloseReason::Kicked | CloseReason::Banned if self.stays_after_removal => {
                let present = (self.options.name.clone(), self.options.token.take());
                self.fallback = Some(present);
                let refusal = Refusal::new(ErrorCode::Forbidden, message);
                self.report_name_refused(ErrorFrame::from(refusal));
            }
            CloseReason::Quit | CloseReason::Kicked | CloseReason::Banned => {
                self.hang_up();
                self.phase = ClientPhase::Closed;
                self.emit(ClientEvent::Closed { reason: message });
            }
        }
    }

    /// Closes the connection and reports its pending requests as unanswered.
    pub(super) fn hang_up(&mut self) {
        self.effects.push(Effect::HangUp);
        self.server = ServerState::default();
        let early = std::mem::take(&mut self.queued_requests).into_iter();
        for re in self
            .rooms
            .connection_lost()
            .into_iter()
            .chain(early.map(|(re, _)| re))
            .chain(self.background.connection_lost())
        {
            self.emit(ClientEvent::Unanswered { re });
        }
        self.outbox.connection_lost();
        self.hold_unreplicated();
        for (re, asked) in std::mem::take(&mut self.pending_requests) {
            if matches!(asked.purpose, RequestPurpose::UserRequest) {
                self.emit(ClientEvent::Unanswered { re });
            }
        }
    }
}
