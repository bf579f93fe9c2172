//! Reports what the user has seen of a room or a thread without reaching its end, so that reading goes on from there.

use std::time::Duration;

use chat_protocol::requests::TypedRequest;
use chat_protocol::{MessageId, Ts, request};

use super::{skipped, visibility};
use crate::model::room::ScrollPosition;
use crate::model::selection::MessageTarget;
use crate::model::state::State;
use crate::model::unread::Opening;
use crate::rows::screen::timeline_view;

/// The shortest time between two looks at the screen. Each one lays the messages out.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// The client calls this after each event.
pub fn follow_up(state: &mut State) {
    skipped::end_jump_if_all_read(state);
    let checked = state.read_markers.screen_checked_at;
    if checked.is_none_or(|at| !at.is_within_last(CHECK_INTERVAL, state.now)) {
        report(state);
    }
}

/// Tells the node up to which message the screen shows the room or the thread, if that is further than before.
pub fn report(state: &mut State) {
    if !visibility::is_watching(state) {
        return;
    }
    skipped::end_jump_if_reached(state);
    if !state.has_node() || state.room().is_some_and(|room| room.count.has_jumped) {
        return;
    }
    if state.thread.is_some() {
        read_thread(state);
    } else {
        read_room(state);
    }
}

/// Reads the message alone to which the user has jumped in the room at index `at`.
pub fn jumped(state: &mut State, at: usize, id: &MessageId) {
    let room = &state.rooms[at];
    let has_unread_thread = state
        .attention
        .unread_threads
        .iter()
        .any(|thread| thread.room == room.name);
    if (room.unread > 0 || !room.count.is_known || has_unread_thread) && !state.is_me(&id.uid()) {
        read_part(state, request::ReadMessage { id: id.clone() });
    }
}

fn read_room(state: &mut State) {
    let Some(room) = state
        .room()
        .filter(|room| room.count.is_known && !room.count.is_marked)
    else {
        return;
    };
    let Some(oldest) = room.count.oldest() else {
        return;
    };
    let is_midway = room.position != ScrollPosition::Newest;
    if !is_midway || room.count.opening != Opening::Done || room.holes {
        return;
    }
    let shown = look(state);
    let Some((id, bottom)) = shown.last() else {
        return;
    };
    let room = &mut state.rooms[state.active];
    if *bottom < oldest.ts || room.count.read_up_to >= Some(*bottom) {
        return;
    }
    room.count.read_up_to = Some(*bottom);
    if let Some(room) = room.to_room_ref() {
        let id = id.clone();
        let folded = state
            .reads_folded(&state.rooms[state.active])
            .then_some(true);
        read_part(state, request::ReadUpTo { room, id, folded });
    }
}

fn read_thread(state: &mut State) {
    let is_behind = state
        .room()
        .is_some_and(|room| room.count.read_up_to < room.timeline.newest_ts());
    if !is_behind
        || state
            .thread
            .as_ref()
            .is_some_and(|pane| pane.reload_at.is_some() || pane.room.holes)
    {
        return;
    }
    let last = look(state).pop();
    if let (Some((id, ts)), Some(room)) = (last, state.room_mut())
        && room.count.read_up_to < Some(ts)
    {
        room.count.read_up_to = Some(ts);
        let asking = state
            .ask_node(request::ReadThread { id })
            .on_failure(|state, failure| {
                if let Some(pane) = state.thread.as_deref_mut().filter(|_| failure.is_passing()) {
                    pane.room.count.read_up_to = None;
                }
            });
        let _ = asking.then(|state, thread| state.apply_thread_state(&thread));
    }
}

/// Returns the messages that the screen shows in full, from the top down.
fn look(state: &mut State) -> Vec<(MessageId, Ts)> {
    state.read_markers.screen_checked_at = Some(state.now);
    let Some(view) = timeline_view(state) else {
        return Vec::new();
    };
    let stored = |target| match target {
        MessageTarget::Post(id) => view.room.timeline.position(&id).map(|place| (id, place.ts)),
        MessageTarget::Pending(_) => None,
    };
    view.fully_visible()
        .into_iter()
        .filter_map(stored)
        .collect()
}

fn read_part(state: &mut State, request: impl TypedRequest) {
    let asking = state.ask_node(request).on_failure(|state, failure| {
        if let Some(room) = state.rooms.get_mut(state.active)
            && failure.is_passing()
        {
            room.count.read_up_to = None;
        }
    });
    let _ = asking.then(|_, _| ());
}
