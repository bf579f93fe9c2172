//! Commands for private rooms, and the command that forbids a user to write for some time.

use super::administration::{ask, ask_for, parse_user};
use super::{Outcome, reject};
use crate::protocol::RoomRef;
use crate::protocol::accounts::{AccountRequest, UserRef};
use crate::protocol::names::PRIVATE_PREFIX;
use crate::tui::event::Effect;
use crate::tui::state::{Me, PendingRequest, State, same_name};

/// Creates a private room, and adds the people whose names follow the room's name.
pub(super) fn create(state: &mut State, arguments: &str) -> Outcome {
    let (name, people) = arguments
        .split_once(char::is_whitespace)
        .unwrap_or((arguments, ""));
    let name = name.trim_start_matches('&');
    if name.is_empty() {
        return reject("which name? /create &ROOM NAME…");
    }
    let room = RoomRef::parse(&format!("&{name}")).map_err(|refusal| refusal.message)?;
    let people = people.split_whitespace();
    let people = people.map(|name| Ok(parse_user(state, name)?.0));
    // The client adds these people only after the node has created the room. If the user already belongs to a room with
    // this name, creating fails, and these people must not be added to that existing room.
    let purpose = PendingRequest::CreateRoom(people.collect::<Result<_, String>>()?);
    ask_for(state, purpose, AccountRequest::Create { room })
}

pub(super) fn add(state: &mut State, arguments: &str) -> Outcome {
    change_members(state, arguments, true, false)
}

/// Removes the named people from the shown private room. Users who name themselves leave the room permanently, so they
/// must confirm with a second Enter.
pub(super) fn expel(state: &mut State, arguments: &str) -> Outcome {
    let is_me = |me: &Me| {
        let mut names = arguments.split_whitespace();
        names.any(|name| same_name(&me.name, name.trim_start_matches('@')))
    };
    let room = state.room().map(|room| room.name.clone());
    let room = room.filter(|room| room.starts_with(PRIVATE_PREFIX));
    if room.is_some() && state.me.as_ref().is_some_and(is_me) && state.to_confirm != room {
        state.to_confirm = room;
        return reject(
            "for good? If you are alone, nobody can read it any more: Enter again leaves",
        );
    }
    change_members(state, arguments, false, false)
}

pub(super) fn manager(state: &mut State, arguments: &str) -> Outcome {
    change_members(state, arguments, true, true)
}

fn change_members(state: &mut State, arguments: &str, on: bool, manager: bool) -> Outcome {
    let room = state.room().and_then(|room| room.to_room_ref());
    let Some(room @ RoomRef::Private(_)) = room else {
        return reject("go to a private room first; /create &ROOM makes one");
    };
    if arguments.is_empty() {
        return reject("whose name?");
    }
    set_members(state, &room, arguments, on, manager)
}

fn set_members(state: &mut State, room: &RoomRef, names: &str, on: bool, manager: bool) -> Outcome {
    let mut effects: Vec<Effect> = Vec::new();
    for name in names.split_whitespace() {
        let (user, _) = parse_user(state, name)?;
        let request = AccountRequest::Member {
            room: room.clone(),
            user,
            on,
            manager,
        };
        effects.extend(ask(state, request)?);
    }
    Ok(effects)
}

/// Handles `/private`: turns a public room into a private one. Only the user and the named people stay in it. Without
/// names, the command changes nothing, and only lists who is in the room now.
pub(super) fn private(state: &mut State, arguments: &str) -> Outcome {
    let room = state.room().and_then(|room| room.to_room_ref());
    let Some(room @ RoomRef::Room(_)) = room else {
        return reject("go to an open room first");
    };
    let keep: Result<Vec<UserRef>, String> = arguments
        .split_whitespace()
        .map(|name| Ok(parse_user(state, name)?.0))
        .collect();
    let (close, keep) = (!arguments.is_empty(), keep?);
    ask(state, AccountRequest::CloseRoom { room, close, keep })
}

/// Forbids a user to write for a given number of minutes. If a private room is shown, this applies to that room only;
/// otherwise it applies to the whole chat.
pub(super) fn silence(state: &mut State, arguments: &str) -> Outcome {
    let (user, rest) = parse_user(state, arguments)?;
    let (minutes, why) = rest.split_once(char::is_whitespace).unwrap_or((&rest, ""));
    let Ok(minutes) = minutes.parse() else {
        return reject("for how many minutes? /silence NAME MINUTES REASON; 0 ends it");
    };
    let room = state.room().and_then(|room| room.to_room_ref());
    let request = AccountRequest::Mute {
        user,
        minutes,
        room: room.filter(|room| matches!(room, RoomRef::Private(_))),
        why: why.trim().to_owned(),
    };
    ask(state, request)
}
