//! The members of rooms, online or not, and the user's own membership.

use chat_client::Command;
use chat_protocol::requests::{NamedUser, PersonPresence};
use chat_protocol::{RoomRef, Uid, request};

use crate::model::directory::presence_of;
use crate::model::room::{JoinPlan, TuiRoom};
use crate::model::state::State;
use crate::model::state::asking::Topic;
use crate::rooms::membership;

/// An entry of a room's list of people.
pub struct Listed<'a> {
    pub uid: &'a Uid,
    pub name: &'a str,
    pub presence: PersonPresence,
}

/// Returns the members of a room and the guests who are in it: first those who are online, then the others by name.
pub fn listed<'a>(state: &'a State, room: &'a TuiRoom) -> Vec<Listed<'a>> {
    // A client that watches people does not hear who leaves a crowded room.
    let directory = &state.directory;
    let watched = |uid| {
        directory
            .people
            .get(uid)
            .filter(|_| directory.on_demand.watched.contains(uid))
            .map(|person| person.presence)
    };
    let online = room.people.sorted().into_iter().map(|user| Listed {
        uid: &user.uid,
        name: &user.name,
        presence: watched(&user.uid).unwrap_or(presence_of(user.away)),
    });
    let private = room
        .members
        .iter()
        .flatten()
        .map(|member| (&member.uid, &member.name));
    let open = room
        .details
        .members
        .iter()
        .map(|member| (&member.uid, &member.name));
    let others = private
        .chain(open)
        .filter(|(uid, _)| !room.people.list.contains_key(*uid));
    // A member can be online without having this room open.
    let others = others.map(|(uid, name)| {
        let person = state.directory.people.get(uid);
        Listed {
            uid,
            name,
            presence: person.map_or(PersonPresence::Offline, |person| person.presence),
        }
    });
    let mut all: Vec<Listed<'a>> = online.chain(others).collect();
    all.sort_by_key(|person| {
        (
            person.presence == PersonPresence::Offline,
            person.presence == PersonPresence::Away,
        )
    });
    all
}

/// Returns how many of a room's people are online. The node lists only some of those in a large room, but counts all.
pub fn online_count(room: &TuiRoom, listed: &[Listed<'_>]) -> usize {
    let online = listed
        .iter()
        .filter(|person| person.presence != PersonPresence::Offline);
    online.count().max(room.people.total as usize)
}

/// Returns the names of the external members who can read the shown room, apart from the user.
pub fn external_readers(state: &State) -> Vec<&str> {
    let Some(room) = state.rooms.get(state.active) else {
        return Vec::new();
    };
    let private = room.members.iter().flatten().map(|member| &member.uid);
    let open = room.details.members.iter().map(|member| &member.uid);
    let people = private.chain(open).chain(&room.with);
    let people = people.filter_map(|uid| state.directory.people.get(uid));
    let external = people.filter(|person| person.external && !state.is_me(&person.uid));
    external.map(|person| person.name.as_str()).collect()
}

/// Requests the members of the shown room, and the memberships that the user has asked for. The client calls this after
/// each event.
pub fn request(state: &mut State) {
    if !state.is_online() || !state.counting.has_answer {
        return;
    }
    if let Some(room) = state
        .rooms
        .get(state.active)
        .filter(|_| state.is_external() && !state.directory.on_demand.lacks_people)
    {
        let people = Vec::from_iter(listed(state, room).iter().map(|member| member.uid.clone()));
        super::directory::look_for(state, people);
    }
    let wanted = state
        .rooms
        .iter()
        .find(|room| room.wants_membership && room.is_entered());
    if let Some(room) = wanted.and_then(TuiRoom::to_room_ref)
        && !state.is_asking(Topic::Membership)
    {
        become_member(state, room);
    }
    let is_due =
        |room: &&TuiRoom| !room.details.has_members && room.is_entered() && !room.wants_membership;
    let shown = state.rooms.get(state.active).filter(is_due);
    if let Some(room @ RoomRef::Room(_)) = shown.and_then(TuiRoom::to_room_ref)
        && !state.is_asking(Topic::Members)
    {
        state.rooms[state.active].details.has_members = true;
        request_members(state, room);
    }
}

fn become_member(state: &mut State, room: RoomRef) {
    let name = room.to_string();
    let settle = move |state: &mut State, is_answered: bool| {
        if let Some(room) = state.find(&name) {
            room.wants_membership &= !is_answered;
        }
    };
    let fail = settle.clone();
    let _ = state
        .ask_node(request::AddMember { room, user: None })
        .about(Topic::Membership)
        .on_failure(move |state, failure| fail(state, failure.code.is_some()))
        .then(move |state, _| settle(state, true));
}

fn request_members(state: &mut State, room: RoomRef) {
    let name = room.to_string();
    let asking = state.ask_in_background(request::RoomMembers {
        room,
        after: None,
        bounded: Some(true),
    });
    let asking = asking.about(Topic::Members).quietly();
    let _ = asking.then_all_pages(move |state, mut all| {
        all.members
            .sort_by_cached_key(|member| member.name.to_lowercase());
        let members = all.members.into_iter().map(|member| NamedUser {
            name: member.name,
            uid: member.uid,
        });
        if let Some(room) = state.find(&name) {
            room.details.members = members.collect();
            room.details.lacks_members = all.partial == Some(true);
        }
    });
}

/// Applies the notice that somebody has become a member of a room, or has left it.
pub fn changed(state: &mut State, name: &str, user: NamedUser, is_member: bool) {
    let Some(at) = state.index_of(name) else {
        return;
    };
    if state.is_me(&user.uid) && !is_member {
        close_left(state, at);
        return;
    }
    let has_account = !state.directory.is_guest(&user.uid) || state.is_external();
    let is_listed = is_member && has_account && !name.starts_with('&');
    let members = &mut state.rooms[at].details.members;
    members.retain(|member| member.uid != user.uid);
    if is_listed {
        let key = user.name.to_lowercase();
        members.insert(
            members.partition_point(|member| member.name.to_lowercase() < key),
            user,
        );
    }
}

/// Closes a room that the user has left on another device. It stays if it has unsent text, or if the user is just
/// joining it again.
pub fn close_left(state: &mut State, at: usize) {
    let room = &state.rooms[at];
    if room.wants_membership
        || room.join_plan == JoinPlan::WhenShown
        || membership::check_closable(state, at).is_err()
    {
        return;
    }
    if at == state.active && !room.fresh {
        state.flash_news(format!("you have left {} on another device", room.title()));
    }
    let left = membership::close(state, at, None);
    state.tell_client(left.to_room_ref().map(|room| Command::Leave { room }));
    state.save_rooms();
}
