//! Goes back to the place before the last change of rooms or jump: its scroll position, thread and search results.

use crate::dialogs::search;
use crate::model::outcome::Outcome;
use crate::model::state::{Overlay, State};
use crate::model::unread::Opening;
use crate::reading::{navigation, reader, selection};
use crate::rooms::links;
use crate::threads::pane;

pub(crate) fn go(state: &mut State) -> Outcome {
    // The way back must add no steps of its own.
    let mut visits = std::mem::take(&mut state.personal.visits);
    let (at, visit) = std::iter::from_fn(|| visits.pop())
        .find_map(|visit| Some((state.index_of(&visit.room)?, visit)))
        .ok_or("there is no place to go back to")?;
    state.overlay = Overlay::None;
    state.monitor.open = false;
    selection::leave(state);
    match &visit.anchor {
        Some(id) if state.rooms[at].timeline.position(id).is_none() => {
            links::go_to(state, &visit.room, id)
        }
        Some(_) | None => navigation::show_room(state, at),
    }
    match &visit.search {
        Some(query) if *query == state.search.query => state.overlay = Overlay::Search,
        Some(query) => search::open(state, query),
        None => {}
    }
    state.personal.visits = visits;
    state.personal.returning = Some(visit);
    Ok(())
}

/// Restores the place once its messages are loaded. The client calls this after each event.
pub(crate) fn follow_up(state: &mut State) {
    let Some(room) = state.rooms.get_mut(state.active) else {
        return;
    };
    let is_loading = state.destination.is_some() || room.jump_after_join.is_some();
    let Some(visit) = state.personal.returning.take_if(|_| !is_loading) else {
        return;
    };
    if visit.room != room.name
        || visit
            .anchor
            .as_ref()
            .is_some_and(|id| room.timeline.position(id).is_none())
    {
        return;
    }
    reader::restore(room, visit.position);
    room.count.opening = Opening::Due;
    if let Some(id) = visit.jumped_to {
        reader::mark(room, id);
    }
    if let Some((root, position)) = visit.thread {
        let _ = pane::open_at(state, root, position);
    }
}
