//! Handles lines from the node: delivers them to sessions, and records what the web bridge needs to reopen the sessions
//! on another node.

use std::collections::{HashMap, HashSet};
use std::time::Instant;

use chat_protocol::bridge::asks::AskLine;
use chat_protocol::bridge::{EventPosition, Handle, SessionId, ToBridge};
use chat_protocol::names::PRIVATE_PREFIX;
use chat_protocol::requests::Relay;
use chat_protocol::server::{self, CloseReason, Renamed};
use chat_protocol::{RoomName, ServerFrame, VersionVector};
use serde::Deserialize;

use super::core::{BridgeRoom, Core, LinkedRoom, deliver_answer};
use super::frame_edit;
use super::outbox::{Frame, encode_frame};
use super::room_events::EventRun;
use super::session::{
    BrowserUser, DirectReplay, ForwardedRequest, RelayedSession, SessionRole, StatsSubscription,
};

/// The error for a line from the node that the web bridge does not understand.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnknownLine;

/// The first characters of the frames that end a session because its user may no longer read the chat.
const SIGNED_OUT: [&str; 3] = [
    r#"{"type":"disconnect","reason":"banned""#,
    r#"{"type":"disconnect","reason":"kicked""#,
    r#"{"type":"disconnect","reason":"replaced""#,
];

impl Core {
    /// Handles lines from the node. An invalid line changes nothing.
    ///
    /// # Errors
    /// When a line is invalid. All others are handled.
    pub fn receive_lines(&mut self, lines: &str) -> Result<(), UnknownLine> {
        let mut result = Ok(());
        let mut run = None;
        for line in lines.lines() {
            if let Some(answer) = AskLine::read(line) {
                self.asks.receive(&answer);
            } else if let Some(line) = ToBridge::read(line) {
                self.receive_line(line, &mut run);
            } else {
                result = Err(UnknownLine);
            }
        }
        if let Some(run) = run {
            self.deliver_events(run);
        }
        result
    }

    /// A room's event waits in `run` for those that follow it. Any other line for sessions ends the run.
    fn receive_line(&mut self, line: ToBridge<'_>, run: &mut Option<EventRun>) {
        if let Some(ended) = run.take_if(|run| !run.continues_with(&line)) {
            self.deliver_events(ended);
        }
        match line {
            ToBridge::Direct { ids, place, json } => self.deliver_direct(&ids, place, json),
            ToBridge::Handle { handle, room, held } => {
                self.rooms.entry(room.clone()).or_default().held = held;
                let name = room;
                let entered = HashSet::new();
                self.handles
                    .entry(handle)
                    .or_insert(LinkedRoom { name, entered });
            }
            ToBridge::Entered { handle, id } => self.member_entered(handle, id),
            ToBridge::Left { handle, id } => self.member_left(handle, id),
            ToBridge::Room {
                handle,
                except,
                place: Some(place),
                json,
            } => {
                let run = run.get_or_insert_with(|| EventRun::new(handle, except));
                run.push(place, json);
            }
            ToBridge::Room {
                handle,
                except,
                place: None,
                json,
            } => self.deliver_notice(handle, except, json),
            ToBridge::Held { handle, held } => {
                if let Some(room) = self
                    .handles
                    .get(&handle)
                    .and_then(|linked| self.rooms.get_mut(&linked.name))
                {
                    room.held.take_answer(&held);
                }
            }
            ToBridge::HeldDirect { id, held } => {
                if let Some(session) = self.sessions.get_mut(&id) {
                    session.record_direct_held(&held);
                }
            }
            ToBridge::Closed { id } => {
                if let Some(session) = self.sessions.get(&id) {
                    session.outbox.close();
                }
                self.remove_session(id);
            }
            ToBridge::Pong { closed, .. } => self.is_closed = closed,
            ToBridge::Figures { number, json } => {
                self.receive_stats(Instant::now(), number, json);
            }
        }
    }

    fn member_entered(&mut self, handle: Handle, id: SessionId) {
        let Some(LinkedRoom { name, entered }) = self.handles.get_mut(&handle) else {
            return;
        };
        entered.insert(id);
        if let Some(session) = self.sessions.get_mut(&id) {
            session.role = SessionRole::Reader;
            session.enter(name);
            let room = self.rooms.entry(name.clone()).or_default();
            room.members.insert(id);
            if let Some(held) = session.entering_held.take()
                && has_label(name)
            {
                room.member_held.insert(id, held);
            }
            room.drop_equal_held(id);
        }
    }

    fn member_left(&mut self, handle: Handle, id: SessionId) {
        let Some(linked) = self.handles.get_mut(&handle) else {
            return;
        };
        linked.entered.remove(&id);
        let name = linked.name.clone();
        let is_delivered = !linked.entered.is_empty();
        if !is_delivered {
            self.handles.remove(&handle);
        }
        self.remove_from_room(&name, id, is_delivered);
    }

    /// Takes a session out of the room with this label, if the node has refused to resume it there. The node reports the
    /// departure only of sessions that have entered.
    fn forget_unresumed_room(&mut self, id: SessionId, label: &str) {
        let mut rooms = self
            .sessions
            .get(&id)
            .into_iter()
            .flat_map(|session| &session.rooms);
        let Some(name) = rooms.find(|name| name.split_label().1 == label).cloned() else {
            return;
        };
        let linked = self.handles.values().find(|linked| linked.name == name);
        if linked.is_none_or(|linked| !linked.entered.contains(&id)) {
            self.remove_from_room(&name, id, linked.is_some());
        }
    }

    /// Takes a session out of a room. Forgets the room if it is empty then, unless the node still delivers it.
    fn remove_from_room(&mut self, name: &RoomName, id: SessionId, is_delivered: bool) {
        if let Some(session) = self.sessions.get_mut(&id) {
            session.leave(name);
        }
        if let Some(room) = self.rooms.get_mut(name) {
            room.remove_member(id);
            if room.members.is_empty() && !is_delivered {
                self.rooms.remove(name);
            }
        }
    }

    fn deliver_direct(&mut self, ids: &[SessionId], place: Option<EventPosition>, frame: &str) {
        match place {
            None => {
                let mark = frame_edit::request_id(frame);
                for id in ids {
                    self.receive_answer(*id, mark, frame);
                }
            }
            Some(place) => {
                let shared = Frame::from(frame);
                for id in ids {
                    self.deliver_event(*id, &place, shared.clone());
                }
            }
        }
    }

    /// Delivers an event to one session: from a direct conversation, or from a room that the session is entering.
    fn deliver_event(&mut self, id: SessionId, place: &EventPosition, frame: Frame) {
        #[derive(Deserialize)]
        struct InRoom {
            room: String,
        }
        let Some(session) = self.sessions.get_mut(&id) else {
            return;
        };
        let Ok(InRoom { room }) = serde_json::from_str(&frame) else {
            return;
        };
        let entering = RoomName::parse(&room).ok();
        let own = match entering.as_ref().and_then(|room| self.rooms.get_mut(room)) {
            Some(room) => room.member_held.get_mut(&id),
            None if entering.is_some() || is_private_label(&room) => session.entering_held.as_mut(),
            None => None,
        };
        let is_in_order = own.is_some() || session.direct_replay == DirectReplay::Done;
        let held = own.unwrap_or(&mut session.direct_held);
        self.counts.frames += 1;
        if !session.outbox.push_event(&room, held, frame) {
            self.counts.dropped_events += 1;
        }
        if is_in_order {
            held.advance(&place.origin, place.seq);
        }
    }

    fn receive_answer(&mut self, id: SessionId, mark: Option<i64>, frame: &str) {
        let Some(session) = self.sessions.get_mut(&id) else {
            return;
        };
        let Some(mark) = mark else {
            self.counts.frames += 1;
            if let Some((room, is_renamed)) = expelled_from(frame) {
                // After a rename, the client still waits for the answers that name the room.
                if !is_renamed {
                    session.outbox.discard_room(&room);
                }
                session.outbox.push_required(frame.into());
                self.forget_unresumed_room(id, &room);
                return;
            }
            if SIGNED_OUT.iter().any(|start| frame.starts_with(start)) {
                session.outbox.discard_waiting();
            }
            // A full outbox may drop frames that are not responses, except `disconnect` and `gap`.
            if [r#"{"type":"disconnect""#, r#"{"type":"gap""#]
                .iter()
                .any(|kind| frame.starts_with(kind))
            {
                session.outbox.push_required(frame.into());
            } else {
                session.outbox.push_droppable(frame.into());
            }
            return;
        };
        let Some(asked) = session.take_answered(mark) else {
            if let Some(stats) = session
                .stats
                .as_ref()
                .filter(|stats| stats.request_id == mark)
            {
                let frame = frame_edit::restore_re(frame, stats.client_re.as_deref());
                self.counts.frames += 1;
                session.outbox.push_droppable(frame.into());
            }
            return;
        };
        if asked.kind == Relay::Reopen {
            self.session_reopened(id, frame);
            return;
        }
        if let Some((name, held)) = record_answer(session, &asked, frame) {
            // All members of a room share one copy of its name in memory.
            let known = self
                .rooms
                .get_key_value(&name)
                .map(|(name, _)| name.clone());
            match known.and_then(|name| Some((self.rooms.get_mut(&name)?, name))) {
                // All members usually share the room's version vector. A new member gets a separate one until it has
                // received all events that the others already have.
                Some((room, name)) => {
                    session.enter(&name);
                    room.member_held.insert(id, held);
                }
                // The link knows a renamed room by its name in the log, as it does a private one.
                None => session.entering_held = Some(held),
            }
        }
        self.counts.frames += 1;
        let frame = frame_edit::restore_re(frame, asked.client_re.as_deref());
        deliver_answer(session, asked.reply, frame.into());
    }

    /// Handles the node's answer after the web bridge has reopened a session on another node. The browser gets the new
    /// `session` frame, and then reloads the messages on its screen: the new node may have different edits and
    /// reactions than the old one, and the version vectors do not reveal this difference.
    fn session_reopened(&mut self, id: SessionId, frame: &str) {
        let Some(session) = self.sessions.get_mut(&id) else {
            return;
        };
        let was_member = session.user.as_ref().is_some_and(|user| user.is_member);
        if let Ok(ServerFrame::Session(told)) = ServerFrame::decode(frame)
            && !(was_member && told.guest)
        {
            // The client watches again if this node can do that too.
            session.watches_people = false;
            let before = session.user.take();
            let user = BrowserUser {
                uid: told.uid.clone(),
                name: told.user.as_str().into(),
                token: told.token.as_str().into(),
                is_member: !told.guest,
                brief: before.as_ref().is_some_and(|before| before.brief),
            };
            session.user = Some(user.clone());
            if let Some(before) = before.filter(|before| before.name != user.name) {
                let uid = told.uid.clone();
                let from = before.name.into();
                let to = user.name.into();
                let renamed = ServerFrame::Renamed(Renamed { uid, from, to });
                session.outbox.push_required(encode_frame(&renamed));
            }
            let moved = ServerFrame::Session(told);
            self.counts.frames += 1;
            session.outbox.push_required(encode_frame(&moved));
            if was_member {
                self.resend_requests(id);
            }
            return;
        }
        tracing::warn!(session = id, "a session could not be moved to another node");
        let message = "the session could not be moved to another node: connect again";
        session.outbox.end(CloseReason::ShuttingDown, message);
        self.close(id);
    }
}

impl BridgeRoom {
    /// Records that all members have received the event at `place`. The sessions listed in `except` had received it
    /// earlier.
    pub(super) fn advance(&mut self, place: &EventPosition, except: &[SessionId]) {
        self.held.advance(&place.origin, place.seq);
        let mut level = Vec::new();
        for (id, held) in &mut self.member_held {
            if self.members.contains(id) && !except.contains(id) {
                held.advance(&place.origin, place.seq);
                level.push(*id);
            }
        }
        for id in level {
            self.drop_equal_held(id);
        }
    }

    /// Drops a member's separate version vector once the member has caught up with the room's shared vector.
    fn drop_equal_held(&mut self, id: SessionId) {
        let level = self
            .member_held
            .get(&id)
            .is_some_and(|own| own.includes(&self.held));
        if level && self.members.contains(&id) {
            self.remove_member_held(id);
        }
    }

    /// Removes a session from the room.
    pub(super) fn remove_member(&mut self, id: SessionId) {
        self.members.remove(&id);
        self.remove_member_held(id);
    }

    fn remove_member_held(&mut self, id: SessionId) {
        self.member_held.remove(&id);
        if self.member_held.is_empty() {
            // Frees the memory of the emptied map, which is large if many sessions have joined at once.
            self.member_held = HashMap::new();
        }
    }
}

/// Updates the session from the node's answer, so that the web bridge can later reopen it on another node. If the
/// session has entered a room, returns this room, and the version vector of the room's events that the session has
/// received.
fn record_answer(
    session: &mut RelayedSession,
    asked: &ForwardedRequest,
    frame: &str,
) -> Option<(RoomName, VersionVector)> {
    #[derive(Deserialize)]
    struct Head<'a> {
        #[serde(rename = "type")]
        kind: &'a str,
        #[serde(default)]
        since: VersionVector,
        #[serde(default)]
        room: String,
    }
    let head: Head<'_> = serde_json::from_str(frame).ok()?;
    if head.kind == "room" {
        session.record_join(&head.room);
    }
    match (&asked.kind, head.kind) {
        (Relay::UserJoin { brief }, "session") => {
            if let Ok(ServerFrame::Session(server::Session {
                uid,
                user,
                token,
                guest,
                ..
            })) = ServerFrame::decode(frame)
            {
                session.user = Some(BrowserUser {
                    uid,
                    name: user.into(),
                    token: token.into(),
                    is_member: !guest,
                    brief: *brief,
                });
            }
        }
        // A session that has the room's present name keeps it, whichever name it asks for.
        (Relay::Join(_), "room") if let Ok(room) = RoomName::parse(&head.room) => {
            return Some((room, head.since));
        }
        (Relay::Join(_) | Relay::JoinPrivate, "room") => session.entering_held = Some(head.since),
        (Relay::Away(on), "ok") => session.away = *on,
        (Relay::Stats { repeats }, "stats") => {
            session.stats = repeats.then(|| {
                Box::new(StatsSubscription {
                    request_id: asked.request_id,
                    client_re: asked.client_re.clone(),
                    json: asked.json.clone(),
                })
            });
        }
        _ => {}
    }
    None
}

/// Returns whether a room is private. `name` is the room's name as the node writes it.
pub(super) fn is_private(name: &RoomName) -> bool {
    is_private_label(name.split_label().1)
}

fn has_label(name: &RoomName) -> bool {
    name.split_label().0 != *name
}

fn is_private_label(room: &str) -> bool {
    room.starts_with(PRIVATE_PREFIX)
}

/// If the frame is `expelled`, returns the room that the session's user may no longer read, and whether it only has
/// another name.
fn expelled_from(frame: &str) -> Option<(String, bool)> {
    if !frame.starts_with(r#"{"type":"expelled""#) {
        return None;
    }
    match ServerFrame::decode(frame) {
        Ok(ServerFrame::Expelled { room, now }) => {
            let is_renamed =
                now.is_some_and(|now| is_private_label(&now) == is_private_label(&room));
            Some((room, is_renamed))
        }
        Ok(_) | Err(_) => None,
    }
}
