//! Navigation between rooms.

use super::reader;
use super::selection;
use crate::model::state::personal::Visit;
use crate::model::state::{Overlay, State};
use crate::model::timeline::HistoryEdge;
use crate::model::unread::Opening;

/// The user can go back this many steps.
const VISITS_MAX: usize = 50;

pub fn show_room(state: &mut State, at: usize) {
    if at >= state.rooms.len() {
        return;
    }
    let is_other = at != state.active;
    if is_other {
        remember_place(state);
    }
    state.close_thread();
    if is_other {
        selection::leave(state);
    }
    if is_other && let Some(left) = state.room_mut() {
        left.first_unread = None;
        left.jump_after_join = None;
        left.details.threads.opens_after_join = None;
        left.details.threads.live_mentions.clear();
        left.details.threads.seen.clear();
        left.timeline.folded.inputs = None;
        left.count.opening = Opening::Due;
        left.count.read_up_to = None;
        // The room opens at its first unread message again.
        if std::mem::take(&mut left.count.is_marked) || left.count.has_jumped {
            left.reach_newest();
        }
        left.count.has_jumped = false;
        reader::forget_found(left);
        left.typing_sent = None;
        state.shown_before = Some(left.name.clone());
        // No frame tells of a deletion in a room that the client has not joined.
        state.links.quoted.clear();
    }
    state.active = at;
    if is_other && state.rooms[at].unread > 0 {
        reopen_at_unread(state);
    }
    reader::stop_seeking(state);
    state.input.completion = None;
    state.input.sent_lines.stop_browsing();

    if let Some(room) = state.room_mut() {
        room.timeline.reset_skipped();
    }
}

/// Lets the shown room open at its first unread message, wherever it was scrolled to. Returns false if that would need a
/// node, and none answers.
pub fn reopen_at_unread(state: &mut State) -> bool {
    let has_node = state.has_node();
    let room = &mut state.rooms[state.active];
    if !has_node && room.timeline.newer != HistoryEdge::End {
        return false;
    }
    room.scroll_to_newest();
    room.count.opening = Opening::Due;
    room.count.has_jumped = false;
    room.count.read_up_to = None;
    true
}

/// Notes the place on the screen, so that the user can go back to it.
pub fn remember_place(state: &mut State) {
    let Some(room) = state.rooms.get(state.active) else {
        return;
    };
    let below = room
        .top_item()
        .into_iter()
        .flat_map(|top| room.timeline.from(top));
    let mut ids = below.filter_map(|(_, item)| Some(&item.post()?.message.id));
    let visit = Visit {
        room: room.name.clone(),
        position: room.position.clone(),
        anchor: ids.find(|id| !room.timeline.is_folded(id)).cloned(),
        jumped_to: room.found.clone().filter(|_| room.count.has_jumped),
        thread: state
            .thread
            .as_ref()
            .map(|pane| (pane.root.clone(), pane.room.position.clone())),
        search: matches!(state.overlay, Overlay::Search).then(|| state.search.query.clone()),
    };
    let visits = &mut state.personal.visits;
    if visits.last() != Some(&visit) {
        visits.push(visit);
        visits.drain(..visits.len().saturating_sub(VISITS_MAX));
    }
    state.personal.returning = None;
}

/// Shows the room at the given offset from the shown one in the room list, wrapping around.
pub fn show_adjacent(state: &mut State, by: isize) {
    let order = state.listed_rooms();
    let Some(place) = order.iter().position(|at| *at == state.active) else {
        return;
    };
    show_room(
        state,
        order[(place + order.len()).saturating_add_signed(by) % order.len()],
    );
}

/// Shows the room that was shown before this one.
pub fn show_previous(state: &mut State) {
    let before = state.shown_before.as_deref();
    match before.and_then(|name| state.index_of(name)) {
        Some(at) => show_room(state, at),
        None => {
            state.show_flash("no other room was shown yet");
        }
    }
}

/// Shows the next room with unread messages. Prefers direct conversations and rooms with mentions.
pub fn show_next_unread(state: &mut State) {
    match state
        .room()
        .filter(|_| !state.has_node())
        .map(|room| room.name.clone())
    {
        Some(name) => _ = state.offline.passed_rooms.insert(name),
        None => state.offline.passed_rooms.clear(),
    }
    let order = state.ordered_rooms();
    let place = order.iter().position(|at| *at == state.active).unwrap_or(0);
    let after = (1..order.len()).map(|by| order[(place + by) % order.len()]);
    let unread: Vec<usize> = after
        .filter(|at| state.rooms[*at].attention_count() > 0)
        .filter(|at| !state.offline.passed_rooms.contains(&state.rooms[*at].name))
        .collect();
    let urgent = |at: &&usize| state.rooms[**at].personal_unread() > 0;
    match unread.iter().find(urgent).or(unread.first()) {
        Some(at) => show_room(state, *at),
        None => {
            let is_unread = state.room().is_some_and(|room| room.unread > 0);
            state.show_flash(if state.offline.passed_rooms.len() > 1 {
                "you have seen all unread rooms"
            } else if is_unread {
                "nothing is unread in other rooms"
            } else {
                "nothing is unread"
            });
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
