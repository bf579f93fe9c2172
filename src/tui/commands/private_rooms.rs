//! Commands for private rooms, and the command that forbids a user to write for some time.

use chat_protocol::admin::Action;
use chat_protocol::request;
use chat_protocol::times::split_minutes;
use chat_protocol::typed_line::words_of;
use chat_protocol::{ClientFrame, RoomRef};

use super::administration::{ask, named_users, parse_user, parse_users, shown_private_room};
use super::support::{reject, split_word};
use crate::admin;
use crate::model::outcome::Outcome;
use crate::model::state::asking::Topic;
use crate::model::state::{State, same_name};
use crate::people::groups;
use crate::rooms::departure;
use crate::rooms::private_rooms;

/// Creates a private room, and adds the people whose names follow the room's name.
pub(super) fn create(state: &mut State, arguments: &str) -> Outcome {
    let (name, people) = split_word(arguments);
    let name = name.trim_start_matches('&');
    if name.is_empty() {
        return reject("which name? /create &ROOM NAME…");
    }
    let room = RoomRef::parse(&format!("&{name}")).map_err(|refusal| refusal.message)?;
    // The client adds these people only after the node has created the room. If the user already belongs to a room with
    // this name, creating fails, and these people must not be added to that existing room.
    let people = parse_users(state, people)?;
    state
        .ask_node(request::Create { room })
        .about(Topic::Destination)
        .on_failure(|state, failure| departure::interrupt_typing(state, failure.why))
        .then(|state, answer| private_rooms::created(state, &answer.room, people))
}

pub(super) fn add(state: &mut State, arguments: &str) -> Outcome {
    change_members(state, arguments, true, false)
}

/// Removes the named people from the shown private room. Users who name themselves leave the room permanently, so they
/// must confirm with a second Enter.
pub(super) fn expel(state: &mut State, arguments: &str) -> Outcome {
    let room = shown_private_room(state).map(|room| room.to_string());
    if room.is_some() && names_me(state, arguments) && state.intent.to_confirm != room {
        state.intent.to_confirm = room;
        return reject(
            "for good? If you are alone, nobody can read it any more: Enter again leaves",
        );
    }
    change_members(state, arguments, false, false)
}

fn names_me(state: &State, names: &str) -> bool {
    let is_me = |name: &str| {
        state
            .me
            .as_ref()
            .is_some_and(|me| same_name(&me.name, name.trim_start_matches('@')))
    };
    words_of(names).into_iter().any(is_me)
}

pub(super) fn manager(state: &mut State, arguments: &str) -> Outcome {
    change_members(state, arguments, true, true)
}

fn change_members(state: &mut State, arguments: &str, on: bool, manager: bool) -> Outcome {
    if state.room().is_some_and(|room| room.group.is_some()) {
        return if on && !manager && !arguments.is_empty() {
            groups::open_with_more(state, arguments)
        } else {
            reject("the people of a conversation are fixed: /add NAME begins a new one")
        };
    }
    // An open room has a list of readers only among the external members.
    let is_external = |name: &str| {
        let person = state.directory.find(name.trim_start_matches('@'));
        person.is_some_and(|person| person.external)
    };
    let of_externals =
        !manager && !arguments.is_empty() && words_of(arguments).into_iter().all(is_external);
    let shown = state.room().and_then(|room| room.to_room_ref());
    let open = shown.filter(|room| of_externals && !room.is_direct());
    let Some(room) = shown_private_room(state).or(open) else {
        return reject("go to a private room first; /create &ROOM creates one");
    };
    if arguments.is_empty() {
        return reject("type a person's name after the command");
    }
    // No action appoints a moderator, or lets an ordinary member leave.
    if !manager && !names_me(state, arguments) {
        let room = room.to_string();
        let people = named_users(state, arguments)?;
        let (add, remove) = if on {
            (people, Vec::new())
        } else {
            (Vec::new(), people)
        };
        return admin::change(state, Action::ChangeMembers { room, add, remove });
    }
    for user in parse_users(state, arguments)? {
        let request = ClientFrame::Member {
            room: room.clone(),
            user,
            on,
            manager,
        };
        ask(state, request)?;
    }
    Ok(())
}

/// Handles `/private`: turns a public room into a private one. Only the user and the named people stay in it. Without
/// names, the command changes nothing, and only lists who is in the room now.
pub(super) fn private(state: &mut State, arguments: &str) -> Outcome {
    let room = state.room().and_then(|room| room.to_room_ref());
    let Some(room @ RoomRef::Room(_)) = room else {
        return reject("go to an open room first");
    };
    let close = !arguments.is_empty();
    let keep = parse_users(state, arguments)?;
    ask(state, ClientFrame::CloseRoom { room, close, keep })
}

/// Forbids a user to write for a given number of minutes. If a private room is shown, this applies to that room only;
/// otherwise it applies to the whole chat.
pub(super) fn silence(state: &mut State, arguments: &str) -> Outcome {
    let (user, rest) = parse_user(state, arguments)?;
    let (minutes, reason) = split_minutes(&rest)
        .ok_or("for how many minutes? /silence NAME 30 REASON, or 2h; 0 undoes it")?;
    let reason = reason.to_owned();
    if let room @ Some(_) = shown_private_room(state) {
        return ask(
            state,
            ClientFrame::Mute {
                user,
                minutes,
                room,
                why: reason,
            },
        );
    }
    let user = user.to_string();
    let minutes = minutes.to_string();
    admin::change(
        state,
        Action::Silence {
            user,
            minutes,
            reason,
        },
    )
}
