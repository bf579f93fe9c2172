//! "Next unread": each step shows something unread, until nothing is left.

use chat_protocol::Ts;
use chat_protocol::requests::ThreadState;

use super::pane;
use crate::model::room::ScrollPosition;
use crate::model::selection::MessageTarget;
use crate::model::state::State;
use crate::reading::{navigation, reader};
use crate::rows::screen::{page_rows, timeline_view};

/// Goes to the next screen of this room or thread, then to mentions and direct messages, followed threads, and other rooms.
pub fn show(state: &mut State) {
    state.read_markers.screen_checked_at = None;
    let has_moved = match state.thread {
        Some(_) => continue_thread(state),
        None => continue_room(state),
    };
    if has_moved {
        return;
    }
    let open = state.thread.as_ref().map(|pane| &pane.root);
    let mut rooms = state.rooms.iter().enumerate();
    let has_mention = rooms.any(|(at, room)| at != state.active && room.personal_unread() > 0);
    // Replies that the user has marked as unread stay so until their room is read, so the rooms must get their turn.
    let has_room = state.rooms.iter().any(|room| room.attention_count() > 0);
    let is_passed = |thread: &ThreadState| {
        // A muted room never gets its turn.
        let own_room = state.index_of(&thread.room).map(|at| &state.rooms[at]);
        let first = thread.first_unread.as_ref();
        (has_room || own_room.is_some_and(|room| room.unread > 0))
            && first.is_some_and(|id| state.attention.passed_replies.contains(id))
    };
    let mut threads = state.attention.unread_threads.iter();
    let thread = threads.find(|thread| Some(&thread.id) != open && !is_passed(thread));
    match thread.filter(|_| !has_mention && state.has_node()).cloned() {
        Some(thread) => pane::open_in(state, &thread.room, thread.id),
        None if open.is_some()
            && !has_mention
            && state.rooms[state.active].attention_count() > 0 =>
        {
            navigation::show_room(state, state.active);
            navigation::reopen_at_unread(state);
        }
        None if !has_room && !state.has_node() && state.unread_replies() > 0 => {
            state.show_flash("unread threads open when the connection is back");
        }
        None => navigation::show_next_unread(state),
    }
}

/// Returns false if the shown room has nothing more to show.
fn continue_room(state: &mut State) -> bool {
    let Some(room) = state
        .room()
        .filter(|room| room.attention_count() > 0 && !room.count.is_marked)
    else {
        return false;
    };
    let has_jumped = room.count.has_jumped;
    if room.position == ScrollPosition::Newest && !has_jumped {
        return false;
    }
    if !has_jumped && has_reached(state, room.count.oldest().map(|oldest| oldest.ts)) {
        page_down(state)
    } else {
        navigation::reopen_at_unread(state)
    }
}

/// Returns false if the open thread has nothing more to show.
fn continue_thread(state: &mut State) -> bool {
    let Some(pane) = &state.thread else {
        return false;
    };
    let Some(first) = state
        .unread_thread(&pane.root)
        .and_then(|thread| thread.first_unread.clone())
    else {
        return false;
    };
    let has_jumped = pane.room.count.has_jumped;
    if pane.room.position == ScrollPosition::Newest && !has_jumped {
        // A thread that is still loading has shown nothing yet.
        if pane.reload_at.is_none() && !pane.room.holes {
            state.attention.passed_replies.push(first);
        }
        return false;
    }
    match pane.room.timeline.position(&first).cloned() {
        Some(place) if has_jumped || !has_reached(state, Some(place.ts)) => {
            reader::scroll_to(state, &place);
            true
        }
        Some(_) | None => page_down(state),
    }
}

/// Returns whether the screen reaches the first unread message, or the last one that the user has just read.
fn has_reached(state: &State, first_unread: Option<Ts>) -> bool {
    let Some(view) = timeline_view(state) else {
        return false;
    };
    let goal = view.room.count.read_up_to.or(first_unread);
    view.visible_targets()
        .iter()
        .flatten()
        .any(|target| match target {
            MessageTarget::Post(id) => {
                view.room.timeline.position(id).map(|position| position.ts) >= goal
            }
            MessageTarget::Pending(_) => true,
        })
}

/// Returns whether the view has moved.
fn page_down(state: &mut State) -> bool {
    let before = state.room().map(|room| room.position.clone());
    reader::scroll(state, page_rows(state));
    state.room().map(|room| &room.position) != before.as_ref()
}
