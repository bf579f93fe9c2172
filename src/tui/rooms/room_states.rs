//! Follows rooms to new names, and takes archived rooms out of the list.

use chat_client::Command;
use chat_common::private_file::OnDisk;
use chat_protocol::RoomRef;
use chat_protocol::requests::RoomState;

use super::membership;
use crate::conversation;
use crate::model::event::Effect;
use crate::model::room::{JoinPlan, Membership, room_title};
use crate::model::state::State;
use crate::reading::navigation;

/// Applies what the node says about a room's names, and about whether it is archived.
pub fn apply(state: &mut State, told: &RoomState) {
    state.directory.renamed_rooms.remove(&told.room);
    for name in told.former.iter().chain([&told.room]) {
        set_archived(state, name, told.archived);
    }
    for former in &told.former {
        let names = &mut state.directory.renamed_rooms;
        names.insert(former.clone(), told.room.clone());
        let plan = state.find(former).map(|room| room.join_plan);
        match (plan, RoomRef::parse(former), RoomRef::parse(&told.room)) {
            // The network task may have events under the former name on their way. Its `expelled` comes after them.
            (Some(JoinPlan::Done), Ok(from), Ok(to)) => {
                state.tell_client([Command::FollowRename { from, to }]);
            }
            _ => renamed(state, former, &told.room),
        }
    }
    state.save_rooms();
}

fn set_archived(state: &mut State, name: &str, is_archived: bool) {
    let Some(at) = state.index_of(name) else {
        return;
    };
    let room = &mut state.rooms[at];
    let was_archived = std::mem::replace(&mut room.is_archived, is_archived);
    if is_archived && !was_archived && at != state.active && room.is_entered() {
        let text = format!("{} is archived: /room archived lists it", room.title());
        state.flash_news(text);
    } else if was_archived && !is_archived && at == state.active {
        let text = format!("{} is in use again", room.title());
        state.flash_news(text);
    }
}

/// Gives a room its new name, with all that the client holds of it. The network task joins it under that name.
pub fn renamed(state: &mut State, from: &str, to: &str) {
    for draft in state
        .drafts
        .unopened
        .iter_mut()
        .filter(|draft| draft.room == from)
    {
        to.clone_into(&mut draft.room);
    }
    if state.filters.muted.remove(from) {
        state.filters.muted.insert(to.to_owned());
    }
    state.move_room_number(from, to);
    let device = &mut state.device;
    if device.favourites.remove(from) {
        device.favourites.insert(to.to_owned());
    }
    if let Some(level) = device.levels.remove(from) {
        device.levels.insert(to.to_owned(), level);
    }
    state.room_list.names.retain(|known| known != from);
    let Some(at) = state.index_of(from) else {
        return;
    };
    let was_shown = at == state.active;
    let at = match state.index_of(to) {
        Some(other) => join_entries(state, at, other),
        None => {
            conversation::rename(state, at, to);
            let room = &mut state.rooms[at];
            if room.membership == Membership::Joined {
                room.membership = Membership::Joining;
            }
            at
        }
    };
    let room = &mut state.rooms[at];
    room.muted = state.filters.muted.contains(to);
    room.count.is_stale = true;
    room.details.mark_stale();
    // The saved draft names the room, so the next save makes a new one.
    room.draft = None;
    state.restore_drafts(at);
    let text = format!("{} is called {} now", room_title(from), room_title(to));
    if was_shown || !state.rooms[at].fresh {
        state.flash_news(text);
    }
    state.effects.push(Effect::KeepDrafts(OnDisk::Later));
    state.save_outbox();
    state.save_rooms();
}

/// Drops the entry `former` of a room that is also open under its present name. Returns the index of the one that stays.
fn join_entries(state: &mut State, former: usize, kept: usize) -> usize {
    let was_shown = former == state.active;
    let name = state.rooms[kept].name.clone();
    let dropped = state.rooms[former].name.clone();
    state.drop_room_requests(&dropped);
    conversation::rename(state, former, &name);
    let gone = state.rooms.remove(former);
    let at = kept - usize::from(former < kept);
    let room = &mut state.rooms[at];
    room.wants_membership |= gone.wants_membership;
    room.jump_after_join = gone.jump_after_join.or(room.jump_after_join.take());
    if let Some(written) = gone.composer.snapshot() {
        room.composer.restore(written);
    }
    if was_shown {
        state.active = at;
        state.selection = None;
        navigation::show_room(state, at);
    } else if state.active > former {
        state.active -= 1;
    }
    at
}

/// Closes the archived rooms that are not shown, unless they have unsent text. The client calls this after each event.
pub fn close_archived(state: &mut State) {
    for at in (0..state.rooms.len()).rev() {
        let room = &state.rooms[at];
        if room.is_archived
            && at != state.active
            && room.is_entered()
            && membership::check_closable(state, at).is_ok()
        {
            let closed = membership::close(state, at, None);
            state.tell_client(closed.to_room_ref().map(|room| Command::Leave { room }));
        }
    }
}
