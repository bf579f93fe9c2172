//! Decides which of the user's rooms get the session's limited places: rooms first, then recent conversations of three
//! or more. The others stay in the list, notify by `mentioned`, and are joined when shown. Direct conversations need
//! no place.

use std::cmp::Reverse;

use chat_client::Command;
use chat_protocol::ErrorCode;
use chat_protocol::limits::SESSION_ROOMS_MAX;
use chat_protocol::server::ErrorFrame;

use super::membership;
use crate::model::room::{JoinPlan, Membership, TuiRoom};
use crate::model::state::State;
use crate::reading::refresh;

/// One place stays free, because a node lets no full session create a room, and so that a join need not wait.
const PLACES_MAX: usize = SESSION_ROOMS_MAX - 1;
/// The number of messages to load with a room that is not shown. The others load when the user opens it.
const BACKGROUND_MESSAGES: usize = 1;

/// The client calls this after each event.
pub fn join_due(state: &mut State) {
    membership::join_shown(state);
    if state.is_online() {
        join_waiting(state);
    }
    free_places(state);
}

/// This refusal has no error code of its own. The session may also be in a room that the client has not counted yet.
pub fn is_session_full(state: &State, error: &ErrorFrame) -> bool {
    let taken = state.rooms.iter().filter(|room| has_place(room)).count();
    error.code == ErrorCode::Forbidden && taken >= PLACES_MAX - 1
}

/// Notes that the session is not in the room. Its messages go, because no edit or deletion would reach them.
pub fn give_up(state: &mut State, at: usize) {
    refresh::reload(state, at);
    let room = &mut state.rooms[at];
    room.join_plan = JoinPlan::OnDemand;
    room.membership = Membership::Joining;
    room.fresh = true;
    room.caught_up = false;
    room.count.is_stale = true;
    room.people = Default::default();
    let name = room.name.clone();
    state.drop_room_requests(&name);
}

fn join_waiting(state: &mut State) {
    let placed = state.rooms.iter().filter(|room| has_place(room));
    let mut conversations = placed.clone().filter(|room| room.is_conversation()).count();
    let mut rooms = placed.count() - conversations;
    let is_waiting = |at: &usize| state.rooms[*at].join_plan == JoinPlan::Soon;
    let mut waiting = Vec::from_iter((0..state.rooms.len()).filter(is_waiting));
    waiting.sort_by_key(|at| rank(&state.rooms[*at]));
    for at in waiting {
        let room = &mut state.rooms[at];
        let (limit, count) = if room.is_conversation() {
            (PLACES_MAX.saturating_sub(rooms), &mut conversations)
        } else {
            (PLACES_MAX, &mut rooms)
        };
        room.join_plan = JoinPlan::OnDemand;
        if let Some(name) = room.to_room_ref().filter(|_| *count < limit) {
            *count += 1;
            membership::join_with(state, at, &name, BACKGROUND_MESSAGES);
        }
    }
}

fn free_places(state: &mut State) {
    let taken = state.rooms.iter().filter(|room| has_place(room)).count();
    for _ in PLACES_MAX..taken {
        let is_idle = |(at, room): &(usize, &TuiRoom)| {
            has_place(room)
                && *at != state.active
                && !room.read_lost
                && state.outbox.entries.iter().all(|own| own.room != room.name)
        };
        let idle = state.rooms.iter().enumerate().filter(is_idle);
        let Some((at, quietest)) = idle.max_by_key(|(_, room)| rank(room)) else {
            return;
        };
        let command = quietest.to_room_ref().map(Command::Unsubscribe);
        state.tell_client(command);
        give_up(state, at);
    }
}

fn has_place(room: &TuiRoom) -> bool {
    room.join_plan == JoinPlan::Done && !room.is_direct() && room.membership != Membership::Refused
}

/// A lower rank gets a place first.
fn rank(room: &TuiRoom) -> impl Ord + use<> {
    (room.is_conversation(), Reverse(room.active_at))
}
