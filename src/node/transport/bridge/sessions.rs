//! Handles the lines that a web bridge sends to the node. Most lines report that a browser's session has opened, has
//! sent a frame, or has closed.

use std::collections::VecDeque;
use std::net::IpAddr;
use std::task::{Context, Poll};

use chat_common::listen::CountedConnection;
use chat_protocol::accounts::Access;
use chat_protocol::bridge::asks::AskLine;
use chat_protocol::bridge::entrances::read_entrances;
use chat_protocol::bridge::{LINK_SESSIONS_MAX, SessionId, ToBridge, ToNode};
use chat_protocol::presence::LeaveReason;
use chat_protocol::public_url::PublicUrl;
use chat_protocol::{RoomName, ServerFrame, Ts, Uid, VersionVector};
use tokio::time::Instant;

use super::link::BridgeLink;
use super::wake_queue::WakeHandle;
use crate::accounts::facts::SignedOut;
use crate::dispatch;
use crate::features::{rooms, team};
use crate::session::{Answer, AnswerQueue, Effect, LostRoom, NodeSession, too_many_connections};

/// Maximum frames of one session that wait to be handled. A correct bridge never reaches this limit, because it stops
/// sending a session's frames while 64 of them are unanswered.
const QUEUED_FRAMES_MAX: usize = 256;

pub(super) struct BridgedSession {
    pub(super) session: NodeSession,
    pub(super) responses: AnswerQueue,
    /// Counts the session towards the limit on connections of the client's address.
    _counted: CountedConnection,
    wake_handle: WakeHandle,
    /// Frames that have arrived and are not handled yet.
    queued_frames: VecDeque<Box<str>>,
    /// Whether the session is in [`BridgeLink::waiting_for_room`].
    waits_for_room: bool,
    /// The session's user, once the client has signed in.
    pub(super) uid: Option<Uid>,
    /// The rooms and conversations that the session was reading on another node. The link resumes them after the
    /// session has signed in here. The sign-in can take a while, because a node that has just started first fetches the
    /// accounts from the other nodes.
    pub(super) to_resume: Vec<Resumption>,
}

/// A room, or the direct conversations, that a session was reading on another node. The version vector tells which
/// events the session already has.
pub(super) enum Resumption {
    Room(RoomName, VersionVector),
    Direct(VersionVector),
}

impl BridgedSession {
    /// Drops the frames that are not handled yet, because the node stops. The web bridge sends them again to another
    /// node.
    pub(super) fn clear_queue(&mut self) {
        self.queued_frames.clear();
    }
}

impl BridgeLink {
    pub(super) fn handle_line(&mut self, line: &str) {
        match ToNode::read(line) {
            Some(ToNode::Open {
                id,
                address,
                secure,
            }) => self.open_session(id, address, secure),
            Some(ToNode::Frame { id, json }) => self.handle_frame(id, json),
            Some(ToNode::Resume { ids, room, held }) => self.resume(&ids, &room, held),
            Some(ToNode::ResumeDirect { id, held }) => self.resume_direct(id, held),
            Some(ToNode::Gone { id }) => self.close_session(id, LeaveReason::Quit),
            Some(ToNode::Ping { number }) => {
                let closed = team::announced_access(&self.shared) == Access::Closed;
                ToBridge::Pong { number, closed }.write(self.output.buffer());
            }
            Some(ToNode::Figures { number }) => self.request_figures(number),
            Some(ToNode::Certificate { expires, .. }) => {
                let expires = Ts(expires.saturating_mul(1_000_000));
                self.bridge.set_certificate_expiry(expires);
            }
            Some(ToNode::PublicUrl { url, .. }) => match url.parse::<PublicUrl>() {
                Ok(url) => {
                    if !url.is_local() {
                        team::set_reachable(&self.shared);
                    }
                    self.bridge.set_public_url(url);
                    // The other nodes learn the web app's URL from this node's next heartbeat. This call makes the
                    // node send that heartbeat earlier.
                    self.shared.replicator().soft_changed();
                }
                Err(error) => {
                    tracing::warn!(%error, url, "a bridge's public URL is ignored")
                }
            },
            None => match (AskLine::read(line), read_entrances(line)) {
                (Some(ask), _) => self.start_ask(&ask),
                (_, Some(entrances)) => self.bridge.set_entrances(entrances),
                (None, None) => self.abort("it sent a frame that this node does not know"),
            },
        }
    }

    fn open_session(&mut self, id: SessionId, address: IpAddr, secure: bool) {
        if self.sessions.contains_key(&id) || self.sessions.len() >= LINK_SESSIONS_MAX {
            self.abort("it opens more sessions than it may");
            return;
        }
        let max = self.shared.connections_max(address);
        let Some(counted) = self.addresses.enter(address, max) else {
            self.shared.metrics.throttled.inc();
            for frame in too_many_connections(max) {
                self.send_frame(id, &frame);
            }
            ToBridge::Closed { id }.write(self.output.buffer());
            return;
        };
        let session = NodeSession::for_client(&self.shared, address, secure && self.is_secure);
        let bridged = BridgedSession {
            session,
            responses: AnswerQueue::default(),
            _counted: counted,
            wake_handle: self.wake_queue.register(id),
            queued_frames: VecDeque::new(),
            waits_for_room: false,
            uid: None,
            to_resume: Vec::new(),
        };
        self.sessions.insert(id, Box::new(bridged));
    }

    /// Ends the sessions whose devices were signed out, and takes the other sessions out of rooms to which their users
    /// have lost access. Call it before the link writes room frames, so that no session gets frames that it may no
    /// longer see.
    pub(super) fn check_accounts(&mut self) {
        let revision = self.shared.accounts.revision();
        self.accounts_seen = revision;
        if revision == self.accounts_checked {
            return;
        }
        let sessions = self.sessions.iter_mut();
        let checked = sessions.map(|(id, bridged)| (*id, bridged.session.check_accounts()));
        let changed =
            checked.filter(|(_, outcome)| !matches!(outcome, Ok(lost) if lost.is_empty()));
        let changed: Vec<(SessionId, Result<Vec<LostRoom>, SignedOut>)> = changed.collect();
        let mut sessions = self.sessions.values();
        if !sessions.any(|bridged| bridged.session.has_unchecked_accounts()) {
            self.accounts_checked = revision;
        }
        for (id, outcome) in changed {
            match outcome {
                Ok(lost) => lost
                    .into_iter()
                    .for_each(|room| self.leave_lost_room(id, room)),
                Err(why) => {
                    if let Some(bridged) = self.sessions.get(&id) {
                        let answer = bridged.session.signed_out_answer(why);
                        self.send_response(id, answer);
                    }
                }
            }
        }
    }

    /// Takes a session out of a room to which its user has lost access, and tells the web bridge. The bridge then drops
    /// the room's frames that it has queued for the browser.
    fn leave_lost_room(&mut self, id: SessionId, lost: LostRoom) {
        let user = self
            .sessions
            .get(&id)
            .and_then(|bridged| bridged.session.user());
        if let (Some(user), Some(room)) = (user, lost.channel.room()) {
            rooms::leave_room(&self.shared, user, room);
        }
        let answer = Answer::frame(lost.frame).and(Effect::Leave(lost.channel));
        self.send_response(id, answer);
    }

    fn handle_frame(&mut self, id: SessionId, json: &str) {
        // If the session is unknown, the node has closed it, and the web bridge does not know that yet.
        let Some(bridged) = self.sessions.get_mut(&id) else {
            return;
        };
        if bridged.queued_frames.len() >= QUEUED_FRAMES_MAX {
            self.abort("it sends more of a session's frames than it may");
            return;
        }
        bridged.queued_frames.push_back(json.into());
        self.process_session(id);
    }

    pub(super) fn process_waiting_sessions(&mut self) {
        while self.has_capacity()
            && let Some(id) = self.waiting_for_room.pop_front()
        {
            if let Some(bridged) = self.sessions.get_mut(&id) {
                bridged.waits_for_room = false;
                self.process_session(id);
            }
        }
    }

    /// Sends a session's finished responses. Handles its queued frames as long as the link's output buffer has space.
    pub(super) fn process_session(&mut self, id: SessionId) {
        let _span = self
            .sessions
            .get(&id)
            .map(|bridged| bridged.session.span().entered());
        loop {
            let room = self.has_capacity();
            let Some(bridged) = self.sessions.get_mut(&id) else {
                return;
            };
            let waker = bridged.wake_handle.arm();
            if self.stalled.contains_key(&id) {
                return;
            }
            match bridged
                .responses
                .poll_next(&mut Context::from_waker(&waker))
            {
                Poll::Ready(answer) => self.send_response(id, answer),
                Poll::Pending => {
                    if !bridged.responses.has_room() {
                        let waiting = bridged.queued_frames.iter().map(|json| &**json);
                        dispatch::look_ahead(&mut bridged.session, waiting);
                        return;
                    }
                    if !room && !bridged.queued_frames.is_empty() {
                        if !std::mem::replace(&mut bridged.waits_for_room, true) {
                            self.waiting_for_room.push_back(id);
                        }
                        return;
                    }
                    let Some(json) = bridged.queued_frames.pop_front() else {
                        return;
                    };
                    let handling = dispatch::handle_line(&mut bridged.session, &json);
                    bridged.responses.push(handling);
                }
            }
        }
    }

    /// Closes a session, whether the node ends it or its browser is gone.
    pub(super) fn close_session(&mut self, id: SessionId, reason: LeaveReason) {
        let Some(mut bridged) = self.sessions.remove(&id) else {
            return;
        };
        let own = bridged.session.id();
        bridged.session.close(reason);
        for slot in self.channels.slots_of(id) {
            self.unsubscribe_session(slot, id);
        }
        if let Some(uid) = &bridged.uid {
            self.channels.remove_session(id, own, uid);
        }
        self.repeated_stats.remove(&id);
        self.stalled.remove(&id);
    }

    pub(super) fn send_frame(&mut self, id: SessionId, notice: &ServerFrame) {
        self.send_line(id, &notice.encode());
    }

    pub(super) fn send_line(&mut self, id: SessionId, line: &[u8]) {
        let json = std::str::from_utf8(line).expect("JSON is UTF-8");
        ToBridge::Direct {
            ids: vec![id],
            place: None,
            json: json.trim_end(),
        }
        .write(self.output.buffer());
    }

    pub(super) fn repeat_stats(&mut self, id: SessionId, now: Instant) {
        let has_capacity = self.has_capacity();
        let Some((every, at)) = self.repeated_stats.get_mut(&id) else {
            return;
        };
        *at = now + every.interval;
        if let Some(bridged) = self.sessions.get_mut(&id)
            // Skips this `stats` frame if too many responses or too much output wait for the client.
            && has_capacity
            && bridged.responses.has_room()
        {
            let handling = dispatch::repeated_stats(&bridged.session, every);
            bridged.responses.push(handling);
            self.process_session(id);
        }
    }
}
