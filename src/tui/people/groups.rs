//! Conversations of three or more. The node keeps one as a private room, and the client shows it by its people.

use chat_protocol::accounts::UserRef;
use chat_protocol::requests::NamedUser;
use chat_protocol::{RoomRef, answer, request};

use crate::conversation::{self, OtherUser};
use crate::model::event::OutboxContent;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::state::asking::Topic;
use crate::rooms::departure::Departure;
use crate::rooms::{membership, unknown_room};
use crate::writing::{outbox, sending};

/// Asks for the conversation with the people in `names`, such as `ivo,lena`. Nothing opens before the node agrees.
pub fn open(state: &mut State, names: &str, text: &str) -> Outcome {
    let users = names
        .split(',')
        .map(str::trim)
        .filter(|name| !name.is_empty())
        .map(UserRef::parse);
    let users = users
        .collect::<Result<Vec<_>, _>>()
        .map_err(|refusal| refusal.message)?;
    if users.is_empty() {
        return Err("to whom? /msg NAME,NAME [TEXT]".to_owned());
    }
    state.check_online()?;
    let names = names.replace(' ', "");
    let mut unknown = names
        .split(',')
        .filter(|name| state.directory.find(name).is_none());
    let meant = unknown
        .next()
        .map(|name| unknown_room::did_you_mean(state, &format!("@{name}")));
    let departure = Departure::begin(state, &format!("/msg {names}"));
    let same = departure.clone();
    let unsent = text.to_owned();
    let text = text.to_owned();
    state
        .ask_node(request::Conversation { users })
        .about(Topic::Destination)
        .on_failure(move |state, failure| {
            same.fail(
                state,
                &unsent,
                format!("{}.{}", failure.why, meant.unwrap_or_default()),
            )
        })
        .then(move |state, answer| opened(state, departure, answer, &text))
}

/// Begins a conversation with the people of the shown one and those in `names`, who must not read what was said.
pub fn open_with_more(state: &mut State, names: &str) -> Outcome {
    let room = state
        .room()
        .ok_or("no room is open: /join ROOM opens one")?;
    let group = room
        .group
        .iter()
        .flatten()
        .map(|person| format!("={}", person.uid));
    let partner = room
        .to_room_ref()
        .filter(RoomRef::is_direct)
        .map(|other| other.to_string().split_off(1));
    let added = names.split([' ', ',']).map(str::to_owned);
    let all: Vec<String> = group.chain(partner).chain(added).collect();
    open(state, &all.join(","), "")
}

/// Shows the conversation with which the node has answered, and sends `text` there.
fn opened(
    state: &mut State,
    departure: Departure,
    found: answer::Conversation,
    text: &str,
) -> Outcome {
    let room = RoomRef::parse(&found.room).map_err(|refusal| refusal.message)?;
    let other = partner(&found.people).filter(|_| room.is_direct());
    if !room.is_direct() {
        remember(state, &found.room, found.people);
    }
    departure.arrive(state, |state| {
        if room.is_direct() {
            membership::show_conversation(state, |state| {
                conversation::open(state, &found.room, other.as_ref())
            });
        } else {
            membership::enter(state, &room);
        }
    });
    if !text.is_empty() {
        let message = OutboxContent::Message {
            text: sending::parse(text)?,
            reply_to: None,
        };
        outbox::submit_in(state, found.room, message);
    }
    Ok(())
}

/// Notes that a private room is a conversation with these people.
pub fn remember(state: &mut State, room: &str, people: Vec<NamedUser>) {
    if let Some(room) = state.find(room) {
        room.group = Some(people.clone());
    }
    state.directory.groups.insert(room.to_owned(), people);
}

/// Returns the other user of a direct conversation whose people the node has named.
pub fn partner(people: &[NamedUser]) -> Option<OtherUser> {
    let person = people.first()?;
    Some(OtherUser {
        uid: person.uid.clone(),
        name: Some(person.name.clone()),
    })
}
