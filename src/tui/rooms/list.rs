//! The rows of the list of rooms, and the keys that shorten it.

use crate::layout;
use crate::model::device_settings::RoomSection;
use crate::model::outcome::Outcome;
use crate::model::state::State;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ListRow {
    Heading(RoomSection),
    /// `place` counts the listed rooms from 0, and `at` is the room's index.
    Room {
        place: usize,
        at: usize,
    },
}

/// Returns the rows below the team's name in a list of this height. A short list of rooms needs no headings.
pub(crate) fn rows(state: &State, height: u16) -> Vec<ListRow> {
    let order = state.ordered_rooms();
    let section = |at: &usize| state.section_of(&state.rooms[*at]);
    let has_headings = order.len() >= usize::from(height)
        || order
            .iter()
            .map(section)
            .any(|section| section == RoomSection::Favourites || state.is_folded(section));
    let (mut rows, mut place) = (Vec::new(), 0);
    for rooms in order.chunk_by(|one, next| section(one) == section(next)) {
        rows.extend(has_headings.then(|| ListRow::Heading(section(&rooms[0]))));
        for at in rooms.iter().copied().filter(|at| state.is_listed(*at)) {
            rows.push(ListRow::Room { place, at });
            place += 1;
        }
    }
    rows
}

/// Returns the index of the topmost row. The list scrolls so that the shown room is visible, with a row below it.
pub(crate) fn first_in_sight(state: &State, rows: &[ListRow], height: u16) -> usize {
    let is_shown = |row: &ListRow| matches!(row, ListRow::Room { at, .. } if *at == state.active);
    let shown = rows.iter().position(is_shown).unwrap_or(0);
    let end = (shown + 2).min(rows.len());
    end.saturating_sub(usize::from(height.saturating_sub(1)))
        .min(shown)
}

/// Folds the section of the shown room, or unfolds it.
pub(crate) fn toggle_shown_section(state: &mut State) -> Outcome {
    let room = state.rooms.get(state.active).ok_or("there is no room")?;
    if !layout::has_room_list(state.size) {
        return Err("this window is too narrow for the list of rooms".to_owned());
    }
    toggle_section(state, state.section_of(room));
    Ok(Vec::new())
}

pub(crate) fn toggle_section(state: &mut State, section: RoomSection) {
    if !state.device.folded_sections.remove(&section) {
        state.device.folded_sections.insert(section);
    }
}

pub(crate) fn toggle_only_unread(state: &mut State) -> Outcome {
    state.device.lists_only_unread ^= true;
    state.show_flash(match state.device.lists_only_unread {
        true => "only favourites and unread rooms are listed",
        false => "all rooms are listed",
    });
    Ok(Vec::new())
}
