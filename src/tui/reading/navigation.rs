//! Navigation between rooms.

use super::first_unread;
use super::reader;
use super::selection;
use crate::tui::model::event::Effect;
use crate::tui::model::state::State;
use crate::tui::model::timeline::HistoryEdge;

pub fn show_room(state: &mut State, at: usize) -> Vec<Effect> {
    if at >= state.rooms.len() {
        return Vec::new();
    }
    let mut effects = Vec::new();
    if at != state.active {
        effects.extend(selection::leave(state));
    }
    if at != state.active
        && let Some(left) = state.room_mut()
    {
        left.first_unread = None;
        left.unread_back = 0;
        reader::forget_found(left);
        left.typing_sent = None;
        state.shown_before = Some(left.name.clone());
    }
    state.active = at;
    reader::stop_seeking(state);
    state.completion = None;
    state.sent_lines.stop_browsing();
    let me = state.me.clone();
    if let Some(room) = state.room_mut() {
        room.timeline.reset_skipped();
        if room.unread > 0 {
            first_unread::locate(room, me.as_ref(), room.unread);
        }
    }
    effects
}

/// Shows the room at the given offset from the shown one in the room list, wrapping around.
pub fn show_adjacent(state: &mut State, by: isize) -> Vec<Effect> {
    let count = isize::try_from(state.rooms.len()).unwrap_or(0);
    if count == 0 {
        return Vec::new();
    }
    let at = isize::try_from(state.active).unwrap_or(0) + by;
    show_room(state, usize::try_from(at.rem_euclid(count)).unwrap_or(0))
}

/// Shows the room that was shown before this one.
pub fn show_previous(state: &mut State) -> Vec<Effect> {
    let before = state.shown_before.as_deref();
    match before.and_then(|name| state.index_of(name)) {
        Some(at) => show_room(state, at),
        None => {
            state.show_flash("no other room was shown yet");
            Vec::new()
        }
    }
}

/// Shows the next room with unread messages. Prefers direct conversations and rooms with mentions.
pub fn show_next_unread(state: &mut State) -> Vec<Effect> {
    let count = state.rooms.len();
    let after = (1..count).map(|by| (state.active + by) % count);
    let unread: Vec<usize> = after
        .filter(|at| state.rooms[*at].attention_count() > 0)
        .collect();
    let urgent = |at: &&usize| state.rooms[**at].personal_unread() > 0;
    match unread.iter().find(urgent).or(unread.first()) {
        Some(at) => show_room(state, *at),
        None => {
            state.show_flash("nothing is unread");
            Vec::new()
        }
    }
}

/// If the user has scrolled to the oldest loaded message while offline, tells the user that older ones will load later.
pub fn flash_if_cut_off(state: &mut State) {
    let at_top = state.room().is_some_and(|room| {
        let top = room.top_item();
        room.timeline.older != HistoryEdge::End
            && top.is_none_or(|top| room.timeline.before(top).next().is_none())
    });
    if at_top && !state.is_online() {
        state.show_flash("older messages load when the connection is back");
    }
}
