//! Whether the user sees a room's messages.

use crate::layout;
use crate::model::focus::FocusReports;
use crate::model::room::ScrollPosition;
use crate::model::state::{Overlay, State};
use crate::model::timeline::HistoryEdge;
use crate::model::unread::Opening;

/// Returns whether the user sees the newest messages of the room, so that they count as read.
pub fn is_reading(state: &State, at: usize) -> bool {
    let room = state.rooms.get(at);
    (is_looking(state, at) || is_beside_thread(state, at))
        && room.is_some_and(|room| {
            room.position == ScrollPosition::Newest
                && room.count.opening == Opening::Done
                && !room.count.is_marked
                && room.details.copied_until.is_none()
                && (state.has_node() || room.unread_not_loaded() == 0)
                && !room.count.has_jumped
        })
}

/// Returns whether the user sees any messages of the room, and no thread has the keys.
pub fn is_looking(state: &State, at: usize) -> bool {
    is_watching(state) && state.thread.is_none() && state.active == at
}

/// Returns whether the user sees the room beside one of its threads, with its newest messages loaded.
pub(crate) fn is_beside_thread(state: &State, at: usize) -> bool {
    let room = state.rooms.get(at).filter(|_| state.active == at);
    state.thread.is_some()
        && layout::has_thread_column(state.window.size)
        && is_watching(state)
        && room.is_some_and(|room| room.timeline.newer == HistoryEdge::End)
}

/// Returns whether the user sees the shown room or thread.
pub fn is_watching(state: &State) -> bool {
    let is_covered = match state.overlay {
        Overlay::None | Overlay::Reactions(_) => state.monitor.open || state.panel.is_some(),
        Overlay::Help { .. }
        | Overlay::LostRoom { .. }
        | Overlay::Link(_)
        | Overlay::Name { .. }
        | Overlay::Password(_)
        | Overlay::Switcher(_)
        | Overlay::Search => true,
    };
    is_at_window(state) && !state.window.has_slept && !is_covered
}

/// Returns whether the user is at the terminal's window, as far as the client can tell.
pub(crate) fn is_at_window(state: &State) -> bool {
    state.window.has_focus && !state.window.awaits_key && !state.is_unattended()
}

/// Call this before a message that notifies the user is added to the room at index `at`. Unless the terminal reports its
/// focus, the user may be in another window. So the message rings, and stays unread until the next key.
pub(crate) fn doubt_focus(state: &mut State, at: usize) {
    state.window.awaits_key |=
        state.window.focus_reports != FocusReports::Proven && at == state.active;
}
