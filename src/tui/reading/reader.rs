//! Scrolls the shown room. Only this module and the methods of `TuiRoom` change a room's `position`, `found` and
//! `new_below`, and the state's `destination`. [`scrolling`](crate::rows::scrolling) computes the
//! positions.
//!
//! Invariant: unless the view is at the newest message, the same row stays at the top, whatever arrives below or loads
//! above.

use chat_protocol::MessageId;

use super::pagination::prefetch;
use crate::model::room::{ScrollPosition, TuiRoom};
use crate::model::selection::MessageTarget;
use crate::model::state::{Destination, State};
use crate::model::timeline::ItemPosition;
use crate::model::unread::Opening;
use crate::rows::screen::{message_rows, room_beside_thread, timeline_view, view_beside_thread};
use crate::rows::scrolling::position_at;
use crate::rows::timeline_view::TimelineView;

/// Jumps to the newest message, and requests it if it is not loaded.
pub fn to_newest(state: &mut State) {
    stop_seeking(state);
    note_jump(state);
    let Some(room) = state.room_mut() else {
        return;
    };
    room.scroll_to_newest();
    room.count.opening = Opening::Done;
    room.timeline.reset_skipped();
    prefetch(state);
}

/// Notes that the view of the shown room or thread jumps, so that the unread messages that it skips stay unread.
pub(crate) fn note_jump(state: &mut State) {
    state.read_markers.screen_checked_at = None;
    if let Some(room) = state.room_mut() {
        room.count.has_jumped = true;
    }
}

/// Scrolls through the room's messages by this many rows; negative is up.
pub fn scroll(state: &mut State, rows: isize) {
    if rows != 0
        && let Some(room) = state.room_mut()
    {
        room.timeline.reset_skipped();
    }
    move_view(state, |view| match rows {
        ..0 => Some(view.scrolled_up(rows.unsigned_abs())),
        0.. => Some(view.scrolled_down(rows.unsigned_abs())),
    });
}

/// Like [`scroll`], for the room whose thread stands beside it.
pub(crate) fn scroll_beside_thread(state: &mut State, rows: isize) {
    let Some((view, _)) =
        room_beside_thread(state).and_then(|area| view_beside_thread(state, area))
    else {
        return;
    };
    let position = match rows {
        ..0 => view.scrolled_up(rows.unsigned_abs()),
        0.. => view.scrolled_down(rows.unsigned_abs()),
    };
    let room = &mut state.rooms[state.active];
    match position {
        ScrollPosition::Newest => room.reach_newest(),
        ScrollPosition::At { .. } => room.position = position,
    }
    // Pages are requested for the shown room.
    let thread = state.thread.take();
    prefetch(state);
    state.thread = thread;
}

/// If the newest message is visible, makes the view follow new messages again.
pub fn snap_to_newest(state: &mut State) {
    scroll(state, 0);
}

/// Scrolls this message or notice as near to the top of the view as the end of the room allows.
pub fn scroll_to(state: &mut State, place: &ItemPosition) {
    move_view(state, |view| Some(view.clamp_to_end(position_at(place, 0))));
}

/// Puts this message or notice at the top of the view, even if that leaves empty rows at the bottom.
pub fn put_at_top(room: &mut TuiRoom, place: &ItemPosition) {
    put_row_at_top(room, place, 0);
}

pub(crate) fn put_row_at_top(room: &mut TuiRoom, place: &ItemPosition, row: usize) {
    room.position = position_at(place, row);
}

/// Returns to a position that the room had before.
pub(crate) fn restore(room: &mut TuiRoom, position: ScrollPosition) {
    room.reach_newest();
    room.position = position;
    room.count.has_jumped = true;
}

/// Scrolls only as far as necessary to show this message.
pub fn scroll_into_view(state: &mut State, target: &MessageTarget) {
    move_view(state, |view| view.position_to_show(target));
}

/// Stops the view from following new messages. Returns the new position, if it has changed.
pub fn pin(state: &mut State) -> Option<ScrollPosition> {
    move_view(state, |view| view.pinned_position())
}

/// Scrolls to a message to which the user has jumped, with some rows above it for context, and marks the message.
pub fn show_found(state: &mut State, id: &MessageId, place: &ItemPosition) {
    note_jump(state);
    let Some(room) = state.room_mut() else { return };
    put_at_top(room, place);
    let above = isize::try_from(message_rows(state) / 3).unwrap_or(0);
    scroll(state, -above);
    // Set the mark last, because scrolling to the newest message clears it, and the code above may scroll that far.
    if let Some(room) = state.room_mut() {
        mark(room, id.clone());
    }
}

pub(crate) fn mark(room: &mut TuiRoom, id: MessageId) {
    room.found = Some(id);
}

pub fn forget_found(room: &mut TuiRoom) {
    room.found = None;
}

/// Counts a new message if the user has scrolled up.
pub fn count_new_message(room: &mut TuiRoom) {
    if room.position != ScrollPosition::Newest {
        room.new_below += 1;
    }
}

/// Returns the height in rows of the item (a message or a note) at the top of the view.
pub fn rows_at_top(state: &State) -> Option<usize> {
    let view = timeline_view(state)?;
    Some(view.height_at(view.room.top_item()?)).filter(|rows| *rows > 0)
}

/// Keeps the visible text from shifting after older messages have loaded. If the message now above the top item is from
/// the same day, the top item loses its date heading, so this function adjusts the scroll position by the lost rows.
/// The parameter `before` is the item's height in rows before the load.
pub fn keep_top_row(state: &mut State, before: Option<usize>) {
    if let (Some(before), Some(after)) = (before, rows_at_top(state))
        && before > after
    {
        scroll(state, -isize::try_from(before - after).unwrap_or(0));
    }
}

/// Remembers where to scroll as soon as the requested messages have loaded.
pub fn seek(state: &mut State, destination: Destination) {
    state.destination = Some(destination);
}

/// Returns whether the user still waits for this destination in the room at index `at`.
pub fn is_seeking(state: &State, at: usize, destination: &Destination) -> bool {
    at == state.active && state.destination.as_ref() == Some(destination)
}

/// Forgets the destination, so that the view does not move when a page of history arrives.
pub fn stop_seeking(state: &mut State) {
    state.destination = None;
}

/// Like [`stop_seeking`], if the destination is this message.
pub(crate) fn stop_seeking_message(state: &mut State, id: &MessageId) {
    if state.destination == Some(Destination::Message(id.clone())) {
        stop_seeking(state);
    }
}

/// Moves the view of the shown room to the position that `compute` returns, if any. Returns that position.
fn move_view(
    state: &mut State,
    compute: impl FnOnce(&TimelineView<'_>) -> Option<ScrollPosition>,
) -> Option<ScrollPosition> {
    let position = compute(&timeline_view(state)?)?;
    let room = state.room_mut()?;
    match position {
        ScrollPosition::Newest => room.reach_newest(),
        ScrollPosition::At { .. } => room.position = position.clone(),
    }
    Some(position)
}
