//! Selects a message, and keeps it visible.
//!
//! Invariant: the selection is a message, not a row. The message stays selected and visible while other messages arrive
//! below it or load above it, and while its own text changes.

use std::time::Duration;

use chat_protocol::{MessageId, Ts};

use super::reader;
use super::replies;
use crate::model::room::ScrollPosition;
use crate::model::selection::{MessageTarget, SelectedMessage, Selection};
use crate::model::state::State;
use crate::model::unsent;
use crate::rows::screen;

mod targets;

use self::targets::{find_selected, is_above, is_selectable, step_from};

/// The shortest time between two checks that the selected message is still visible. The limit keeps a flood of messages
/// cheap. It applies only to checks after incoming messages and clock ticks.
const CHECK_INTERVAL: Duration = Duration::from_millis(200);

/// Selects the marked message, or else the newest visible one.
pub fn begin(state: &mut State) {
    let mut visible = rows(state).into_iter().flatten().rev();
    let marked = marked(state).map(MessageTarget::Post);
    let Some(target) = marked.or_else(|| visible.find(|target| is_selectable(state, target)))
    else {
        return state.show_flash("there is no message to select");
    };
    choose(state, target);
}

/// Returns the message that a jump or a click has marked with `▸`, while it is on the screen.
pub(crate) fn marked(state: &State) -> Option<MessageId> {
    let room = state.room()?;
    let id = room
        .found
        .clone()
        .filter(|id| !room.timeline.is_folded(id))?;
    let target = MessageTarget::Post(id.clone());
    (is_selectable(state, &target) && rows(state).contains(&Some(target))).then_some(id)
}

/// Marks and unfolds the clicked message; a click outside all messages removes the mark. Keys go to the composer
/// afterwards, because people also click just to focus the window.
pub fn click(state: &mut State, row: usize) {
    let clicked = rows(state).into_iter().nth(row).flatten();
    let clicked = clicked.filter(|target| is_selectable(state, target));
    leave_marking(state, clicked);
}

/// Like [`leave`], but the message stays marked, so that commands and the next selection still take it.
pub(crate) fn leave_marked(state: &mut State) {
    if let Some(selection) = &state.selection {
        leave_marking(state, Some(selection.target.clone()));
    }
}

fn leave_marking(state: &mut State, target: Option<MessageTarget>) {
    leave(state);
    match (state.room_mut(), target) {
        (Some(room), Some(MessageTarget::Post(id))) => reader::mark(room, id),
        // After a jump, the mark keeps the view from returning to the first unread message.
        (Some(room), _) if !room.count.has_jumped => reader::forget_found(room),
        _ => {}
    }
}

/// Returns the message of each row in the message area, or `None` for a row without one.
pub fn rows(state: &State) -> Vec<Option<MessageTarget>> {
    screen::timeline_view(state).map_or(Vec::new(), |view| view.visible_targets())
}

/// Ends the selection, so that key presses go to the composer again. If the view followed new messages before the
/// selection, and the user has not scrolled since, the view follows new messages again.
pub fn leave(state: &mut State) {
    let Some(selection) = state.selection.take() else {
        return;
    };
    let position = state.room().map(|room| &room.position);
    if selection.held_position.as_ref() == position {
        return reader::to_newest(state);
    }
    reader::snap_to_newest(state);
}

/// Keeps the selected message visible and the view in place. The client calls this after each event. `frequent` is true
/// for events such as clock ticks and incoming messages. For these, the check is skipped if the view is pinned and the
/// last check was less than `CHECK_INTERVAL` ago.
pub fn keep_visible(state: &mut State, frequent: bool) {
    let Some(mut selection) = state.selection.take() else {
        return;
    };
    let me = state.me.as_ref().map(|me| me.uid.clone());
    if let (MessageTarget::Pending(nonce), Some(me)) = (&selection.target, me)
        && unsent::find(state, nonce).is_none()
    {
        selection.target = MessageTarget::Post(MessageId::new(&me, nonce));
    }
    // A pointer moves to each new reply of its thread.
    if let (MessageTarget::Post(id), Some(room)) = (&mut selection.target, state.room())
        && room.timeline.folded.hidden.contains(id)
    {
        let root = replies::root_of(room, id);
        let pointer = room
            .timeline
            .folded
            .pointers
            .iter()
            .find(|(_, pointer)| pointer.root == root);
        *id = pointer.map_or(&root, |(reply, _)| reply).clone();
        selection.deleting = false;
    }
    if find_selected(state, &selection.target).is_none() {
        return;
    }
    let room = state.room();
    let is_held = room.is_some_and(|room| room.position != ScrollPosition::Newest);
    let just_looked = selection
        .checked_at
        .is_within_last(CHECK_INTERVAL, state.now);
    if !just_looked {
        selection.checked_at = state.now;
    }
    state.selection = Some(selection.clone());
    if is_held && frequent && just_looked {
        return;
    }
    reader::snap_to_newest(state);
    if let Some(held) = reader::pin(state) {
        selection.held_position = Some(held);
    }
    reader::scroll_into_view(state, &selection.target);
    state.selection = Some(selection);
}

/// Returns the selected message in the shown room.
pub fn chosen(state: &State) -> Option<SelectedMessage<'_>> {
    find_selected(state, &state.selection.as_ref()?.target)
}

/// Returns the folded reply that the selected line stands for, if that line points to a thread.
pub(crate) fn chosen_pointer(state: &State) -> Option<&MessageId> {
    match &state.selection.as_ref()?.target {
        MessageTarget::Post(id) if state.room()?.timeline.is_folded(id) => Some(id),
        _ => None,
    }
}

/// Selects the nearest visible message if scrolling has moved the selected one out of view.
pub fn follow(state: &mut State) {
    if let (Some(selection), Some(view)) = (&state.selection, screen::timeline_view(state))
        && view.position_to_show(&selection.target).is_some()
        && let Some(first) = visible_edge(state, true)
        && let Some(nearest) = visible_edge(state, is_above(state, &selection.target, &first))
    {
        choose(state, nearest);
    }
}

/// Moves the selection by this many messages, or as far as possible.
pub(crate) fn move_by(state: &mut State, up: bool, by: usize) {
    if let Some(selection) = &state.selection
        && let Some(target) = step_from(state, &selection.target, up, by)
    {
        choose(state, target);
    }
}

/// Selects the first or last visible message. If that message is already selected, scrolls by a page first.
pub(crate) fn move_page(state: &mut State, up: bool) {
    let other_edge = |state: &State| {
        let chosen = state.selection.as_ref().map(|selection| &selection.target);
        visible_edge(state, up).filter(|edge| Some(edge) != chosen)
    };
    if let Some(edge) = other_edge(state) {
        return choose(state, edge);
    }
    let rows = screen::page_rows(state);
    reader::scroll(state, if up { -rows } else { rows });
    match other_edge(state) {
        Some(edge) => choose(state, edge),
        // No other message is fully visible, because the next one is taller than the screen.
        None => move_by(state, up, 1),
    }
}

/// Returns the first or last selectable message that is fully visible or fills the whole view.
fn visible_edge(state: &State, first: bool) -> Option<MessageTarget> {
    let targets = screen::timeline_view(state)?.fully_visible().into_iter();
    let mut targets = targets.filter(|target| is_selectable(state, target));
    if first {
        targets.next()
    } else {
        targets.next_back()
    }
}

pub(crate) fn choose(state: &mut State, target: MessageTarget) {
    // The mark moves with the selection, so that the screen never points at two messages.
    if let (Some(room), MessageTarget::Post(id)) = (state.room_mut(), &target)
        && room.found.is_some()
    {
        reader::mark(room, id.clone());
    }
    let held = state
        .selection
        .take()
        .and_then(|before| before.held_position);
    state.selection = Some(Selection {
        target,
        checked_at: Ts(0),
        deleting: false,
        held_position: held,
    });
}
