//! Handles the frames from the server: responses to requests, and new events.

use chat_protocol::error::ErrorCode;
use chat_protocol::requests::RoomCounts;
use chat_protocol::server::{Done, ErrorFrame, Place, Sent, Session, TopicChanged};
use chat_protocol::{
    ClientFrame, Nonce, Re, Refusal, Response, RoomRef, ServerFrame, Uid, UserName, request,
};

use super::outbox::RETRY_WRITE_MS;
use super::rooms::{PartnerStatus, RETRY_JOIN_MS, RoomRequestKind};
use super::{ClientPhase, Machine, RequestPurpose};
use crate::event::{ClientEvent, room_of};
use crate::token_verdict::TokenVerdict;

/// If a name is taken, the node suggests another one, but somebody may take that too before the client joins. After
/// this number of suggestions in a row, the client asks the user.
const SUGGESTIONS_MAX: u32 = 5;

/// If a node cannot open a session, the client tries the next node after this many milliseconds, unless the refusal
/// specifies a delay.
const RETRY_OPEN_MS: u64 = 1_000;

impl Machine {
    pub(super) fn handle_frame(&mut self, Response { frame, re }: Response) {
        self.note_activity();
        match (&self.phase, frame) {
            (_, ServerFrame::Fitness { state }) if re.is_none() => self.set_fitness(state),
            (ClientPhase::Greeting { .. }, ServerFrame::Connect(connect)) => {
                self.handle_greeting(&connect);
                self.emit_frame(ServerFrame::Connect(connect));
            }
            (_, ServerFrame::Disconnect(said)) => self.handle_disconnect(said),
            (ClientPhase::Greeting { .. }, ServerFrame::Error(error)) => {
                self.connection_lost(error.message, error.retry_after_ms.unwrap_or(0));
            }
            (ClientPhase::OpeningSession { .. } | ClientPhase::Online { .. }, frame) => {
                self.handle_response(frame, re);
            }
            // Ignores any other frame as long as the client has not requested a session.
            (
                ClientPhase::Greeting { .. }
                | ClientPhase::Waiting { .. }
                | ClientPhase::FindingNodes
                | ClientPhase::Dialing
                | ClientPhase::NeedsName
                | ClientPhase::Closed,
                _,
            ) => {}
        }
    }

    fn request_conversations(&mut self, after: Option<String>) {
        let request = request::BrowseRooms {
            counts: RoomCounts::None,
            after,
            bounded: Some(true),
            prefix: None,
        };
        self.send_request(RequestPurpose::Conversations, request);
    }

    /// Finds the request that a frame responds to, and handles the response. A frame that responds to no request
    /// reports something that has just happened.
    fn handle_response(&mut self, frame: ServerFrame, re: Option<Re>) {
        if self.retry_behind_next_join(&frame, re.as_ref()) {
            return;
        }
        let asked = self.take_request(re.as_ref());
        if let ServerFrame::Stats(stats) = &frame {
            // The monitor's statistics name the nodes that have joined since the client has asked for the list.
            let told = stats.nodes.iter().map(|node| node.address.as_str());
            self.learn_nodes(told, matches!(asked, Some(RequestPurpose::Nodes)));
        }
        match (asked, frame) {
            (None, ServerFrame::Pong(_)) if re.is_none() => {}
            (None, frame) => self.handle_live_frame(frame, re),
            (Some(RequestPurpose::UserRequest), ServerFrame::Session(session)) => {
                // The user has set a new password, and the response has a new token.
                if self.accept_session(&session) {
                    self.emit_response(re, ServerFrame::Session(session));
                }
            }
            (Some(RequestPurpose::UserRequest), frame) => {
                self.identify_from_history(&frame);
                self.emit_response(re, frame);
            }
            (Some(RequestPurpose::OpenSession), ServerFrame::Session(session)) => {
                self.handle_session(session)
            }
            (Some(RequestPurpose::OpenSession), ServerFrame::Error(error)) => {
                self.handle_session_error(error)
            }
            (Some(RequestPurpose::Room(room, _)), ServerFrame::Error(error)) => {
                self.handle_room_error(room, error)
            }
            (Some(RequestPurpose::Room(room, asked)), frame) => {
                self.handle_room_response(room, asked, frame, re)
            }
            (Some(RequestPurpose::Conversations), ServerFrame::RoomsPage { rooms, next, .. }) => {
                let names = rooms.iter().map(|info| info.room.as_str());
                self.rooms.add_listed(names, next.is_some());
                if next.is_some() {
                    self.request_conversations(next);
                }
            }
            (Some(RequestPurpose::Leave(room)), answer) => {
                self.handle_leave_response(&room, answer)
            }
            (Some(RequestPurpose::JoinToLeave(room)), answer) => {
                self.rooms.pending_leaves.note_join(&room, &answer)
            }
            (Some(RequestPurpose::Write(nonce)), ServerFrame::Error(error)) => {
                self.handle_write_error(nonce, error)
            }
            (Some(RequestPurpose::Write(_)), ServerFrame::Sent(sent)) => self.handle_sent(sent),
            (Some(RequestPurpose::Write(nonce)), ServerFrame::Ok(done)) => {
                self.handle_stored(nonce, event_position(done));
            }
            (Some(RequestPurpose::Write(nonce)), ServerFrame::Topic(topic)) => {
                self.handle_topic_set(nonce, topic, re)
            }
            (
                Some(
                    RequestPurpose::OpenSession
                    | RequestPurpose::Write(_)
                    | RequestPurpose::Nodes
                    | RequestPurpose::Conversations
                    | RequestPurpose::Ignored,
                ),
                _,
            ) => {}
        }
    }

    /// Handles a frame that responds to no request: updates the state of its room, and reports the frame to the user.
    fn handle_live_frame(&mut self, frame: ServerFrame, re: Option<Re>) {
        if room_of(&frame).is_some_and(|room| self.rooms.pending_leaves.contains(room)) {
            return;
        }
        match &frame {
            ServerFrame::NewMessage(m) => {
                self.rooms.open_conversation(&m.room);
                self.identify_partner(&m.room, &m.uid);
                self.rooms.take_live(&m.room, &m.origin, m.seq, m.ts);
            }
            ServerFrame::MessageUpdate(u) => {
                self.forget_if_changed(u);
                self.rooms.take_live(&u.room, &u.origin, u.seq, u.ts);
            }
            ServerFrame::Topic(t) => self.rooms.take_live(&t.room, &t.origin, t.seq, t.ts),
            // A bridge has moved the session to another node.
            ServerFrame::Session(session) => {
                if !self.accept_session(session) {
                    return;
                }
                self.resend_unreplicated(&session.node);
            }
            ServerFrame::Gap(gap) => self.rooms.take_gap(&gap.room, &gap.since),
            ServerFrame::Renamed(renamed) => {
                self.rooms.rename_partner(&renamed.uid, &renamed.to);
                if self.uid.as_ref() == Some(&renamed.uid)
                    && let Ok(name) = UserName::parse(&renamed.to)
                {
                    self.options.name = name;
                }
            }
            ServerFrame::Expelled { room, now } => {
                let now = now.as_deref().map(RoomRef::parse);
                match (RoomRef::parse(room), now) {
                    (Ok(room), Some(Ok(now))) => self.rename_room(&room, &now),
                    (Ok(room), _) => {
                        self.rooms.remove(&room);
                    }
                    (Err(_), _) => {}
                }
            }
            _ => {}
        }
        self.emit_response(re, frame);
    }

    fn handle_session(&mut self, session: Session) {
        if !self.accept_session(&session) {
            return;
        }
        let resumed = self.uid.is_some();
        if self.uid.as_ref().is_some_and(|uid| *uid != session.uid) {
            self.fail_orphaned_writes();
        }
        self.password = None;
        self.ticket = None;
        self.fallback = None;
        self.uid = Some(session.uid.clone());
        self.resend_unreplicated(&session.node);
        if let Ok(name) = UserName::parse(&session.user) {
            self.options.name = name;
        }
        let now_ms = self.now.ms;
        self.phase = ClientPhase::Online {
            since_ms: now_ms,
            last_heard_ms: now_ms,
            probe_until_ms: None,
        };
        let address = self.nodes.current().to_owned();
        self.confirm_node();
        let node_key = self.node_key.clone();
        let session = Box::new(Session {
            node_key,
            ..session
        });
        self.emit(ClientEvent::Online { session, address });
        // The answer to a ping would wait behind a slow write.
        self.send_request(RequestPurpose::Ignored, request::KeepAlive {});
        let stats = ClientFrame::Stats {
            every: None,
            node: None,
        };
        if resumed && self.background.is_on {
            // The caller learns of other conversations from its unread counts, and there may be thousands.
            let loaded = std::mem::take(&mut self.rooms.loaded);
            self.rooms
                .add_listed(loaded.iter().map(String::as_str), false);
            return self.send_later(RequestPurpose::Nodes, stats);
        }
        // The first list does not wait: if a write hangs, the client needs another node's address.
        self.send_request(RequestPurpose::Nodes, stats);
        if resumed {
            self.rooms.await_room_list();
            // The node answers in order, so the joins go first.
            self.write_due();
            self.request_conversations(None);
        }
    }

    fn fail_orphaned_writes(&mut self) {
        for nonce in self.outbox.take_all() {
            let message =
                "you were signed out before this was acknowledged; it may have been stored";
            let error = ErrorFrame::from(Refusal::new(ErrorCode::BadToken, message));
            self.emit(ClientEvent::Failed { nonce, error });
        }
    }

    fn handle_session_error(&mut self, error: ErrorFrame) {
        let ClientPhase::OpeningSession {
            node,
            suggestions_taken,
            ..
        } = &self.phase
        else {
            return;
        };
        let node = node.clone();
        let suggestions_taken = *suggestions_taken;
        // The client never retries a failed sign-in with a password or a ticket, because only the user can correct
        // them.
        let has_password = self.password.take().is_some();
        if self.ticket.take().is_some() || has_password {
            return self.report_name_refused(error);
        }
        if error.code == ErrorCode::BadToken
            && let Some((name, token)) = self.fallback.take()
        {
            self.options.name = name;
            self.options.token = token;
            return self.open_session(node, suggestions_taken);
        }
        let verdict = TokenVerdict::of_refusal(&error).filter(|_| !self.is_token_foreign);
        match error.code {
            ErrorCode::BadToken if self.is_app() => self.report_name_refused(error),
            ErrorCode::BadToken if self.options.token.is_some() => {
                if self.leave_foreign_node()
                    || verdict.is_some_and(|verdict| self.follow_verdict(verdict))
                {
                    return;
                }
                if self.must_stay_member() {
                    return self.report_name_refused(error);
                }
                self.options.token = None;
                self.open_session(node, suggestions_taken);
            }
            // The node has refused the administrator token, which probably belongs to another node with the same name.
            // The client tries again without an administrator token.
            ErrorCode::Forbidden if self.forget_admin_tokens(&node) => {
                self.open_session(node, suggestions_taken);
            }
            // The token of a removed user works again after a sign-on or the end of a ban, so the same name keeps it.
            ErrorCode::Forbidden if self.options.token.is_some() => {
                if verdict.is_some_and(|verdict| self.follow_verdict(verdict)) {
                    return;
                }
                let present = (self.options.name.clone(), self.options.token.clone());
                self.fallback.get_or_insert(present);
                self.report_name_refused(error);
            }
            ErrorCode::NameTaken
                if self.options.take_suggestion && suggestions_taken < SUGGESTIONS_MAX =>
            {
                let suggested = error.suggestion.as_deref().map(UserName::parse);
                match suggested {
                    Some(Ok(name)) => {
                        self.options.name = name;
                        self.open_session(node, suggestions_taken + 1);
                    }
                    Some(Err(_)) | None => self.report_name_refused(error),
                }
            }
            ErrorCode::NameTaken
            | ErrorCode::BadName
            | ErrorCode::BadPassword
            | ErrorCode::Forbidden => self.report_name_refused(error),
            ErrorCode::Unavailable if self.nodes.has_spare_machine(self.server.machines) => {
                self.connection_lost(error.message, 0);
            }
            _ => {
                let pause_ms = error.retry_after_ms.unwrap_or(RETRY_OPEN_MS);
                self.connection_lost(error.message, pause_ms);
            }
        }
    }

    /// Forgets the administrator tokens for this node. Returns false if there were none. After a node has refused one
    /// token, the client sends it no other, because the node might be an impostor that collects tokens.
    fn forget_admin_tokens(&mut self, node: &str) -> bool {
        let mut forgotten = false;
        while let Some(key) = self.admin_token_key(node) {
            self.options.admin.remove(&key);
            self.discovery.refused_tokens.insert(key);
            forgotten = true;
        }
        forgotten
    }

    pub(super) fn report_name_refused(&mut self, error: ErrorFrame) {
        self.hang_up();
        self.phase = ClientPhase::NeedsName;
        let name = self.options.name.clone();
        self.emit(ClientEvent::NameRefused { name, error });
    }

    fn handle_room_response(
        &mut self,
        asked_room: RoomRef,
        asked: RoomRequestKind,
        frame: ServerFrame,
        re: Option<Re>,
    ) {
        let room = self
            .follow_closing(&asked_room, &frame)
            .unwrap_or(asked_room);
        let caught_up = self
            .rooms
            .handle_response(&room, &asked, &frame, self.now.ms);
        self.identify_from_history(&frame);
        self.emit_response(re, frame);
        if caught_up {
            self.emit(ClientEvent::CaughtUp { room });
        }
    }

    /// If a room has become private while this client was away, the node's answer to `join` contains the room's new
    /// name. Returns that name, and emits the `expelled` frame that would have announced the change if the client had
    /// been online.
    fn follow_closing(&mut self, asked: &RoomRef, answer: &ServerFrame) -> Option<RoomRef> {
        let (RoomRef::Room(_), ServerFrame::Room(answer)) = (asked, answer) else {
            return None;
        };
        let now = RoomRef::parse(&answer.room).ok();
        let now = now.filter(|now| matches!(now, RoomRef::Private(_)))?;
        self.follow_rename(asked, &now);
        Some(now)
    }

    /// Moves to a room's present name, and emits the frame that says so. The position in the room covers exactly the
    /// events that were emitted before that frame.
    pub(super) fn follow_rename(&mut self, from: &RoomRef, to: &RoomRef) {
        self.rename_room(from, to);
        self.emit_frame(ServerFrame::Expelled {
            room: from.to_string(),
            now: Some(to.to_string()),
        });
    }

    fn rename_room(&mut self, from: &RoomRef, to: &RoomRef) {
        self.ignore_room_responses(from);
        self.rooms.rename(from, to);
        self.outbox.rename(from, to);
    }

    fn handle_room_error(&mut self, room: RoomRef, error: ErrorFrame) {
        let until_ms = self.now.ms + error.retry_after_ms.unwrap_or(RETRY_JOIN_MS);
        if error.code.is_passing() {
            let counts = self.is_reason_to_leave(&error);
            let stays = self.rooms.postpone(&room, until_ms, counts);
            let message = error.message.clone();
            if let Some(nonce) = self.outbox.first_in(&room) {
                self.emit(ClientEvent::PutOff { nonce, error });
            }
            if !stays {
                self.connection_lost(message, 0);
            }
            return;
        }
        if self.rooms.retry_unrequested(&room, until_ms) {
            return;
        }
        self.rooms.remove(&room);
        self.emit(ClientEvent::JoinRefused { room, error });
    }

    /// Handles the response to `leave`. If the node could not handle the request yet, the client repeats it later. The
    /// client reports a response to its caller only once it has left the room, so that no frame from the room follows
    /// that response.
    fn handle_leave_response(&mut self, room: &RoomRef, answer: ServerFrame) {
        if let ServerFrame::Error(error) = &answer
            && (self.rooms.pending_leaves.take_failed_join(room) || error.code.is_passing())
        {
            let pause_ms = error.retry_after_ms.unwrap_or(RETRY_JOIN_MS);
            return self
                .rooms
                .pending_leaves
                .postpone(room, self.now.ms + pause_ms);
        }
        // Only a session in the room can end the membership, and this room's join may have been queued or left out.
        if matches!(&answer, ServerFrame::Error(error) if error.code == ErrorCode::NotInRoom)
            && self.background.is_on
            && self.rooms.pending_leaves.repeat_after_join(room)
        {
            let join = ClientFrame::Join {
                room: room.clone(),
                since: None,
                limit: Some(0),
                short_read: false,
            };
            self.send_request(RequestPurpose::JoinToLeave(room.clone()), join);
            return;
        }
        if let Some(re) = self.rooms.pending_leaves.finish(room) {
            let re = Some(Re::Number(re));
            // Reports `ok` even if the node has refused the `leave` because the client was not in the room.
            self.emit_response(re, ServerFrame::Ok(Done::default()));
        }
    }

    /// Learns the id of the other user in a direct conversation from a page of its history.
    fn identify_from_history(&mut self, frame: &ServerFrame) {
        if let ServerFrame::History(page) = frame {
            let mut newest_first = page.messages.iter().rev();
            let other = newest_first.find(|message| self.uid.as_ref() != Some(&message.uid));
            let other = other.map(|message| &message.uid);
            let other = other.or(page.with.as_ref().map(|with| &with.uid));
            if self.background.is_on && page.since.is_none() && page.room.starts_with('@') {
                let label = other.map_or_else(|| page.room.clone(), |uid| format!("@={uid}"));
                self.rooms.loaded.insert(label);
            }
            if let Some(uid) = other {
                self.identify_partner(&page.room, uid);
            }
        }
    }

    /// Notes that `label`, such as `@bob`, names the direct conversation with the user `uid`. Readdresses the queued
    /// messages for that name to `uid`, so that they reach this user even if somebody else takes the name later.
    fn identify_partner(&mut self, label: &str, uid: &Uid) {
        if !label.starts_with('@') || self.uid.as_ref() == Some(uid) {
            return;
        }
        if self.rooms.identify_partner(label, uid) == PartnerStatus::New
            && let Ok(RoomRef::Direct(name)) = RoomRef::parse(label)
        {
            self.outbox.readdress(&name, uid);
        }
    }

    fn handle_sent(&mut self, sent: Sent) {
        if let Some(RoomRef::DirectUid(uid)) = self.outbox.room(&sent.nonce) {
            self.rooms.open_conversation(&sent.room);
            self.rooms.identify_partner(&sent.room, &uid);
        }
        if let Ok(room) = RoomRef::parse(&sent.room) {
            self.rooms.note_time(&room, sent.ts);
        }
        let frame = self.outbox.finish(&sent.nonce);
        self.keep_if_unreplicated(&sent, frame);
        self.emit(ClientEvent::Sent(sent));
    }

    fn handle_stored(&mut self, nonce: Nonce, place: Option<Place>) {
        if let (Some(room), Some(place)) = (self.outbox.room(&nonce), &place) {
            self.rooms.note_time(&room, place.ts);
        }
        self.outbox.finish(&nonce);
        self.emit(ClientEvent::Done { nonce, place });
    }

    /// Handles the response to a change of topic. The response is the same frame that everybody in the room gets.
    fn handle_topic_set(&mut self, nonce: Nonce, topic: TopicChanged, re: Option<Re>) {
        let place = Some(Place {
            ts: topic.ts,
            origin: topic.origin.clone(),
            seq: topic.seq,
        });
        self.emit_response(re, ServerFrame::Topic(topic));
        self.handle_stored(nonce, place);
    }

    fn handle_write_error(&mut self, nonce: Nonce, error: ErrorFrame) {
        if error.code.is_passing() {
            let pause_ms = error.retry_after_ms.unwrap_or(RETRY_WRITE_MS);
            let counts = self.is_reason_to_leave(&error);
            let stays = self.outbox.postpone(self.now.ms, pause_ms, counts);
            let message = error.message.clone();
            self.emit(ClientEvent::PutOff { nonce, error });
            if !stays {
                self.connection_lost(message, 0);
            }
            return;
        }
        self.outbox.finish(&nonce);
        self.emit(ClientEvent::Failed { nonce, error });
    }

    /// A server that admits that it cannot store is left only for a fitter one.
    fn is_reason_to_leave(&self, refusal: &ErrorFrame) -> bool {
        refusal.code != ErrorCode::RateLimited && self.server.fitness.stores()
    }

    pub(super) fn emit_frame(&mut self, frame: ServerFrame) {
        self.emit_response(None, frame);
    }

    fn emit_response(&mut self, re: Option<Re>, frame: ServerFrame) {
        self.emit(ClientEvent::Frame(Box::new(Response { frame, re })));
    }
}

/// Returns the position of the event that a request wrote: its time, and its number in the event log of one node.
fn event_position(done: Done) -> Option<Place> {
    Some(Place {
        ts: done.ts?,
        origin: done.origin?,
        seq: done.seq?,
    })
}
