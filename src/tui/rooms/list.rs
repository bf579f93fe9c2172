//! The rows of the list of rooms, the keys that shorten it, and the rooms' numbers.

use std::ops::Range;

use super::membership;
use crate::input::keys::Action;
use crate::layout;
use crate::model::device_settings::RoomSection;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::state::room_list::ROOM_NUMBERS;
use crate::reading::navigation;

/// A list of this many rooms has headings even if it fits the screen.
const HEADINGS_FROM_ROOMS: usize = 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ListRow {
    Heading(RoomSection),
    /// `at` is the room's index.
    Room {
        at: usize,
    },
}

/// Returns the rows below the team's name in a list of this height. A short list of rooms needs no headings.
pub(crate) fn rows(state: &State, height: u16) -> Vec<ListRow> {
    let order = state.ordered_rooms();
    let section = |at: &usize| state.section_of(&state.rooms[*at]);
    let has_headings = order.len() >= usize::from(height).min(HEADINGS_FROM_ROOMS)
        || order
            .iter()
            .map(section)
            .any(|section| section == RoomSection::Favourites || state.is_folded(section));
    let mut rows = Vec::new();
    for rooms in order.chunk_by(|one, next| section(one) == section(next)) {
        rows.extend(has_headings.then(|| ListRow::Heading(section(&rooms[0]))));
        for at in rooms.iter().copied().filter(|at| state.is_listed(*at)) {
            rows.push(ListRow::Room { at });
        }
    }
    rows
}

/// Returns by how many rows the list scrolls, so that the shown room is visible, with a row below it.
pub(crate) fn first_in_sight(state: &State, rows: &[ListRow], height: u16) -> usize {
    let is_shown = |row: &ListRow| matches!(row, ListRow::Room { at } if *at == state.active);
    let shown = rows.iter().position(is_shown).unwrap_or(0);
    let end = (shown + 2).min(rows.len());
    end.saturating_sub(usize::from(height.saturating_sub(1)))
        .min(shown)
}

/// Returns the rows that scrolling hides. Favourites and conversations stay in sight, in up to half of the list.
pub(crate) fn scrolled_out(state: &State, rows: &[ListRow], height: u16) -> Range<usize> {
    let heading = rows
        .iter()
        .position(|row| *row == ListRow::Heading(RoomSection::Rooms));
    let fixed = heading
        .map_or(0, |at| at + 1)
        .min(usize::from(height.saturating_sub(3) / 2));
    fixed..fixed + first_in_sight(state, rows, height)
}

/// Folds the section of the shown room, or unfolds it.
pub(crate) fn toggle_shown_section(state: &mut State) -> Outcome {
    let room = state
        .rooms
        .get(state.active)
        .ok_or("no room is open: /join ROOM opens one")?;
    require_space_for_list(state)?;
    if state.device.hides_side_lists {
        return Err(hidden_lists_note(state));
    }
    toggle_section(state, state.section_of(room));
    Ok(())
}

/// Hides the lists of rooms and of people, or shows them again.
pub(crate) fn toggle_side_lists(state: &mut State) -> Outcome {
    require_space_for_list(state)?;
    state.device.hides_side_lists ^= true;
    state.show_flash(if state.device.hides_side_lists {
        hidden_lists_note(state)
    } else {
        "the side lists are shown".to_owned()
    });
    Ok(())
}

fn require_space_for_list(state: &State) -> Outcome {
    if !layout::fits_room_list(state.window.size) {
        return Err("this window is too narrow for the list of rooms".to_owned());
    }
    Ok(())
}

fn hidden_lists_note(state: &State) -> String {
    match state.keys.first(Action::SideLists) {
        Some(key) => format!("the side lists are hidden: {key} shows them"),
        None => "the side lists are hidden".to_owned(),
    }
}

pub(crate) fn toggle_section(state: &mut State, section: RoomSection) {
    if !state.device.folded_sections.remove(&section) {
        state.device.folded_sections.insert(section);
    }
}

pub(crate) fn toggle_only_unread(state: &mut State) -> Outcome {
    state.device.lists_only_unread ^= true;
    state.show_flash(if state.device.lists_only_unread {
        "only favourites and unread rooms are listed"
    } else {
        "all rooms are listed"
    });
    Ok(())
}

/// Shows the room with this number. A conversation that is not open opens again.
pub(crate) fn show_numbered(state: &mut State, number: u8) {
    state.number_rooms();
    let Some(name) = state.device.room_numbers.get(&number).cloned() else {
        return;
    };
    match state.index_of(&name) {
        Some(at) => navigation::show_room(state, at),
        None if name.starts_with('@') => {
            membership::show_conversation(state, |state| state.open(&name))
        }
        None => {
            state.show_flash(format!("{} is not open", state.title_of(&name)));
        }
    }
}

/// Gives the shown room this number. The room that had it gets the shown room's.
pub(crate) fn set_number(state: &mut State, typed: &str) -> Outcome {
    let number = typed
        .parse()
        .ok()
        .filter(|number| ROOM_NUMBERS.contains(number));
    let number = number.ok_or("which number? /number 1 to /number 9")?;
    let room = state
        .rooms
        .get(state.active)
        .ok_or("no room is open: /join ROOM opens one")?;
    let title = room.title();
    let own = state.number_of(state.active);
    state
        .device
        .chosen_numbers
        .retain(|chosen| Some(*chosen) != own);
    state.device.chosen_numbers.insert(number);
    let numbers = &mut state.device.room_numbers;
    let other = numbers.insert(number, room.name.clone());
    match (own.filter(|own| *own != number), other) {
        (Some(own), Some(other)) => drop(numbers.insert(own, other)),
        (Some(own), None) => drop(numbers.remove(&own)),
        (None, _) => {}
    }
    state.show_flash(format!("{title} has the number {number}"));
    Ok(())
}
