//! Conversations of three or more. The node keeps one as a private room, and the client shows it by its people.

use chat_protocol::accounts::UserRef;
use chat_protocol::requests::NamedUser;
use chat_protocol::{RoomRef, request};

use crate::conversation::{self, OtherUser};
use crate::model::event::Effect;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::rooms::membership;
use crate::writing::sending;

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
    let (names, text, unsent) = (names.to_owned(), text.to_owned(), text.to_owned());
    state
        .ask_node(request::Conversation { users })
        .on_failure(move |state, failure| refused(state, &names, &unsent, failure.why))
        .then(move |state, it| opened(state, &it.room, it.people, &text))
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
fn opened(state: &mut State, room: &str, people: Vec<NamedUser>, text: &str) -> Vec<Effect> {
    let mut effects = match RoomRef::parse(room) {
        Ok(reference @ RoomRef::Private(_)) => {
            remember(state, room, people);
            membership::enter(state, &reference)
        }
        Ok(_) => {
            let other = partner(&people);
            membership::show_conversation(state, |state| {
                conversation::open(state, room, other.as_ref())
            })
        }
        Err(_) => return Vec::new(),
    };
    if !text.is_empty() {
        let outcome = sending::send(state, text, None);
        effects.extend(state.flash_if_failed(outcome));
    }
    effects
}

/// Says why there is no such conversation, and gives the user's line back.
fn refused(state: &mut State, names: &str, text: &str, why: String) {
    if !text.is_empty() && state.composer().is_idle() {
        state.composer_mut().insert(&format!("/msg {names} {text}"));
        state.flash_error(why);
    } else {
        state.flash_news(why);
    }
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
