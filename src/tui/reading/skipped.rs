//! Keeps the unread messages that a jump has skipped unread, in a room and in a thread.
//!
//! A read marker covers everything before it, so reading has to go on without a gap. Scrolling leaves none. Every other
//! move of the view is a jump: to a found message, to the end, or to the message that the user has just sent. After a
//! jump, the client reads nothing more until the screen reaches back to the first message that the user has not seen.

use chat_protocol::Ts;

use super::first_unread::can_be_unread;
use crate::model::selection::MessageTarget;
use crate::model::state::State;
use crate::rows::screen::timeline_view;

/// Ends a jump in a room or thread without unread messages. This needs no layout, so the client calls it after each event.
pub(super) fn end_jump_if_all_read(state: &mut State) {
    let has_node = state.has_node();
    if let Some(room) = state.rooms.get_mut(state.active)
        && room.count.has_jumped
        && room.count.oldest().is_none()
        // Without a node, no count will come. Only a jump to a certain message then lasts, as long as its mark.
        && (room.count.is_known || (!has_node && room.found.is_none()))
    {
        room.count.has_jumped = false;
    }
    let has_unread_reply = state.first_unread_reply().is_some();
    if let Some(pane) = state.thread.as_deref_mut()
        && pane.reload_at.is_none()
        && !pane.room.holes
    {
        pane.room.count.has_jumped &= has_unread_reply;
    }
}

/// Ends the jump in the shown room or thread, unless a message that the user has not seen is above the screen.
pub(super) fn end_jump_if_reached(state: &mut State) {
    if !state.room().is_some_and(|room| room.count.has_jumped) {
        return;
    }
    let first_unread = match &state.thread {
        Some(_) => state.first_unread_reply().map(|place| place.ts),
        None => state.rooms[state.active]
            .count
            .oldest()
            .map(|first| first.ts),
    };
    let Some(first_unread) = first_unread else {
        return;
    };
    state.read_markers.screen_checked_at = Some(state.now);
    let has_reached = top_of_screen(state)
        .is_some_and(|top| first_unseen(state, first_unread).is_none_or(|unseen| top <= unseen));
    if let Some(room) = state.room_mut() {
        room.count.has_jumped = !has_reached;
    }
}

/// Returns the time of the first message that the user has not seen. It is later than the `first_unread` one while the
/// node's count is behind the client's last report.
fn first_unseen(state: &State, first_unread: Ts) -> Option<Ts> {
    let room = state.room()?;
    let Some(read) = room.count.read_up_to.filter(|read| *read >= first_unread) else {
        return Some(first_unread);
    };
    let later = room
        .timeline
        .messages_newest_first()
        .take_while(|message| message.ts > read);
    let unseen = later
        .filter(|message| can_be_unread(state, message) && !room.timeline.is_folded(&message.id));
    unseen.last().map(|message| message.ts)
}

/// Returns the time of the first message of which the screen shows any part.
fn top_of_screen(state: &State) -> Option<Ts> {
    let view = timeline_view(state)?;
    view.visible_targets()
        .into_iter()
        .flatten()
        .find_map(|target| match target {
            MessageTarget::Post(id) => view.room.timeline.position(&id).map(|place| place.ts),
            MessageTarget::Pending(_) => None,
        })
}
