//! The column with the authors' names. Its width depends on who has written in the room, and not on the scroll position,
//! so texts move only when a longer name than all before it is loaded.

use chat_protocol::Uid;

use crate::model::room::TuiRoom;
use crate::model::state::State;
use crate::text::sanitize::width;

/// Stands beside the name of an app. No name has a space, so nobody can imitate it.
const APP_MARK: &str = " app";
const EXTERNAL_MARK: &str = " external";

/// Most short names fit this width, so they do not widen the column one cell at a time.
const CELLS_MIN: usize = 6;

/// Returns the width of the column in a row of `row_cells`.
pub(super) fn cells(state: &State, room: &TuiRoom, row_cells: usize) -> usize {
    let cells_max = match row_cells {
        ..30 => 4,
        30..45 => 8,
        45..79 => 10,
        79.. => 14,
    };
    let Some(authors) = room.timeline.authors.name_cells() else {
        return cells_max;
    };
    // The user's name counts from the start, so that sending a message moves nothing.
    let me = state.me.as_ref().map(|me| (&me.uid, width(&me.name)));
    let authors = authors.iter().map(|(uid, cells)| (uid, *cells));
    let needed = authors.chain(me).filter_map(|(uid, name_cells)| {
        let mark = mark(state, uid);
        let cells = name_cells + width(mark);
        let has_own_row = !mark.is_empty() && cells > cells_max;
        (!has_own_row).then_some(cells)
    });
    needed.fold(CELLS_MIN, usize::max).min(cells_max)
}

/// Returns the word that follows the name of an app or of an external member, and otherwise nothing.
pub(super) fn mark(state: &State, uid: &Uid) -> &'static str {
    if state.directory.apps.contains(uid) {
        APP_MARK
    } else if state.directory.is_external(uid) {
        EXTERNAL_MARK
    } else {
        ""
    }
}
