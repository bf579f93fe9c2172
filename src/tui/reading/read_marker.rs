//! The read marker: how far the user has read a room. The client moves the marker when the user sees new messages, and
//! sends it to the node.

use std::time::Duration;

use chat_client::Priority;
use chat_protocol::VersionVector;
use chat_protocol::request;
use chat_protocol::retired::RetiredEntry;
use chat_protocol::server::Message;

use super::visibility::is_reading;
use super::{on_screen, unread};
use crate::model::room::TuiRoom;
use crate::model::state::{RoomRequest, State};

/// The shortest interval between two read markers that the client sends while new messages arrive in the shown room.
const MARKER_INTERVAL: Duration = Duration::from_secs(1);

/// Marks the shown room as read if its newest message is visible. Tells the node how far the user has read,
/// but at most once per `MARKER_INTERVAL`.
pub fn mark_read(state: &mut State) {
    let at = state.active;

    if !is_reading(state, at) {
        return;
    }
    clear_count(&mut state.rooms[at]);
    let sent = state.read_markers.last_sent_at;
    if sent.is_some_and(|sent| sent.is_within_last(MARKER_INTERVAL, state.now)) {
        return;
    }
    move_marker(state);
}

/// Marks the shown room as read before something hides it, so that even a short look at the room counts.
pub fn mark_before_hiding(state: &mut State) {
    on_screen::report(state);
    if is_reading(state, state.active) {
        move_marker(state);
    }
}

/// Sets the counts to zero. The marker is then due even if it has not moved, because it ends a mark as unread.
fn clear_count(room: &mut TuiRoom) {
    if room.unread == 0 || room.holes {
        return;
    }
    // A conversation has no `join`, whose answer would cover the messages before the loaded ones.
    if let Some(since) = room.count.since.as_ref().filter(|_| room.is_direct()) {
        room.held.take_answer(since);
    }
    room.read_lost = true;
    unread::clear(room);
}

/// Marks every received message of the shown room as read.
fn move_marker(state: &mut State) {
    let online = state.is_online();
    let at = state.active;
    let Some(room) = state.rooms.get_mut(at) else {
        return;
    };
    if room.holes || (room.read.includes(&room.held) && !room.read_lost) {
        return;
    }
    room.read.merge(&room.held);
    room.read_lost = true;
    if !online || !room.caught_up {
        return;
    }
    state.read_markers.last_sent_at = Some(state.now);
    send_marker(state, at);
}

/// Resends the read markers of direct conversations after a reconnect. If the client has switched nodes (`another` is
/// true), resends all of them. Otherwise resends only those that the node had not confirmed.
pub fn resend_markers(state: &mut State, another: bool) {
    let untold = |room: &TuiRoom| room.read_lost || (another && !room.read.is_empty());
    let rooms = state.rooms.iter().enumerate();
    let untold = rooms.filter(|(_, room)| room.is_direct() && untold(room));
    let untold: Vec<usize> = untold.map(|(at, _)| at).collect();
    for at in untold {
        send_marker(state, at);
    }
    for marker in std::mem::take(&mut state.read_markers.unsent) {
        state.tell_node(marker);
    }
}

pub fn send_marker(state: &mut State, at: usize) {
    let is_online = state.is_online();
    let room = &mut state.rooms[at];
    let Some(request) = marker_request(room) else {
        return;
    };
    if !is_online {
        room.read_lost = true;
        return;
    }
    room.read_lost = false;
    room.count.was_read_since_asked = true;
    let name = room.name.clone();
    // `read_up_to` costs the node more than `read`.
    if state.reads_folded(&state.rooms[at]) {
        send_folded(state, at);
        return;
    }
    if !state.folds_replies_in(&state.rooms[at]) {
        state.read_threads_in(&name);
    }
    let priority = priority_in(state, at);
    let _ = state
        .ask_node(request)
        .queued(priority)
        .for_room(name, RoomRequest::Read);
}

/// The marker of the shown room does not wait, because the user may quit next. Others go before the counts.
fn priority_in(state: &State, at: usize) -> Option<Priority> {
    (at != state.active).then_some(Priority::High)
}

/// Returns whether the user has read more of the room than the node's marker says.
pub(crate) fn is_ahead_of(state: &State, room: &TuiRoom, stored: &VersionVector) -> bool {
    if !state.folds_replies_in(room) {
        return !stored.includes(&short_marker(room));
    }
    // `read_up_to` covers only messages, and the client's own marker covers all events.
    let mut messages = room.timeline.messages_newest_first();
    let last = messages.find(|message| room.has_read(message));
    last.is_some_and(|last| !stored.covers(&last.origin, last.seq) && !stored.has_retired(last.ts))
}

/// Reads up to the newest message that the marker covers. The hidden replies stay unread in followed threads.
fn send_folded(state: &mut State, at: usize) {
    let room = &state.rooms[at];
    let is_read = |message: &&Message| room.has_read(message);
    let last = room.timeline.messages_newest_first().find(is_read);
    if let (Some(last), Some(reference)) = (last, room.to_room_ref()) {
        let request = request::ReadUpTo {
            room: reference,
            id: last.id.clone(),
            folded: Some(true),
        };
        let name = room.name.clone();
        state.rooms[at].timeline.may_have_unread_replies =
            room.unread > 0 || !room.read.includes(&room.held);
        let priority = priority_in(state, at);
        let asking = state
            .ask_node(request)
            .queued(priority)
            .on_failure(move |state, failure| {
                if let Some(room) = state.find(&name) {
                    room.timeline.may_have_unread_replies = true;
                    room.read_lost |= failure.is_passing();
                }
            });
        let _ = asking.then(|_, _| ());
    }
}

/// Before a conversation closes, tells the node how far the user has read it. Otherwise the node would still count its
/// messages as unread, and the client would open the conversation again.
pub fn before_closing(state: &mut State, at: usize) {
    if at == state.active {
        mark_before_hiding(state);
    }
    let room = &state.rooms[at];
    if !room.is_direct() || !room.read_lost {
        return;
    }
    if state.is_online() {
        send_marker(state, at);
    } else {
        state.read_markers.unsent.extend(marker_request(room));
    }
}

fn marker_request(room: &TuiRoom) -> Option<request::Read> {
    Some(request::Read {
        room: room.to_room_ref()?,
        since: short_marker(room),
    })
}

/// The marker keeps the entries of retired logs, to look old messages up. The node does not need them again.
fn short_marker(room: &TuiRoom) -> VersionVector {
    match RetiredEntry::of(&room.held) {
        Some(_) => room.read.restricted_to(&room.held),
        None => room.read.clone(),
    }
}
