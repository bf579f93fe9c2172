//! Joins a room by a typed name. A `join` creates a missing room, so the client first asks the node, and then the user.

use chat_common::nearest_word::nearest;
use chat_protocol::{ErrorCode, FIRST_ROOM, RoomRef, request};

use super::departure::Departure;
use super::membership;
use crate::model::outcome::Outcome;
use crate::model::room::room_title;
use crate::model::state::State;
use crate::model::state::asking::Topic;

pub(crate) fn join(state: &mut State, room: RoomRef) -> Outcome {
    let name = room.to_string();
    let command = format!("/join {room}");
    let may_create = matches!(room, RoomRef::Room(_))
        && name != FIRST_ROOM
        && !state.knows_room(&name)
        && !state.is_external();
    if !may_create || state.intent.to_confirm.take().as_ref() == Some(&command) {
        membership::enter(state, &room);
        return Ok(());
    }
    let departure = Departure::begin(state, &command);
    if !state.has_node() {
        ask_user(state, departure, &name, false);
        return Ok(());
    }
    let same = departure.clone();
    let same_name = name.clone();
    state
        .ask_node(request::Unread {
            room: Some(room.clone()),
            ..Default::default()
        })
        .about(Topic::Destination)
        .on_failure(move |state, failure| {
            ask_user(
                state,
                same,
                &same_name,
                failure.code == Some(ErrorCode::NoSuchRoom),
            )
        })
        .then(move |state, found| {
            if found.rooms.is_empty() {
                ask_user(state, departure, &name, true);
                return;
            }
            departure.arrive(state, |state| membership::enter(state, &room));
        })
}

fn ask_user(state: &mut State, departure: Departure, name: &str, is_missing: bool) {
    let command = format!("/join {name}");
    let is_untouched = departure
        .typed_since(state)
        .is_some_and(|typed| typed.is_empty());
    let how = if is_untouched {
        "Enter"
    } else {
        &format!("{command} in an empty composer")
    };
    let meant = did_you_mean(state, name);
    let question = if is_missing {
        format!("there is no room #{name}. {how} creates it as a public room.{meant}")
    } else {
        format!("#{name} may not exist. {how} joins or creates it.{meant}")
    };
    departure.fail(state, "", question);
    state.intent.to_confirm = is_untouched.then_some(command);
}

/// Returns a space and a question, or nothing.
pub(crate) fn did_you_mean(state: &State, typed: &str) -> String {
    nearest_place(state, typed).map_or(String::new(), |place| {
        format!(" Did you mean {}?", room_title(&place))
    })
}

/// Returns the room, or the person with `@`, whose name is within a typo or two. A typed `@` or `&` allows only its
/// kind, so that nobody who looks for a private place is led to a public one.
pub(crate) fn nearest_place(state: &State, typed: &str) -> Option<String> {
    let open = state.rooms.iter().filter(|room| !room.is_conversation());
    let rooms = open
        .map(|room| room.name.clone())
        .chain(state.room_list.names.iter().cloned());
    let people = state
        .directory
        .people
        .values()
        .filter(|person| !state.is_me(&person.uid));
    let mut places = Vec::from_iter(rooms.chain(people.map(|person| format!("@{}", person.name))));
    places.retain(|place| {
        place != typed
            && ['@', '&']
                .iter()
                .all(|&sign| !typed.starts_with(sign) || place.starts_with(sign))
    });
    places.sort();
    let bare = |name: &str| name.trim_start_matches(['#', '@', '&']).to_lowercase();
    let names = Vec::from_iter(places.iter().map(|place| bare(place)));
    let found = nearest(&bare(typed), names.iter().map(String::as_str))?;
    places.into_iter().find(|place| bare(place) == found)
}
