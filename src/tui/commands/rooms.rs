//! Slash commands for rooms, such as `/join` and `/topic`, and `/msg`, which opens a direct conversation.

use chat_protocol::fact::Rank;
use chat_protocol::names::PRIVATE_PREFIX;
use chat_protocol::text::parse_topic;
use chat_protocol::typed_line::words_of;
use chat_protocol::{RoomName, RoomRef, UserName, request};

use super::support::{reject, split_word};
use super::{administration, private_rooms, room_states};
use crate::conversation;
use crate::dialogs::switcher;
use crate::model::event::OutboxChange;
use crate::model::outcome::Outcome;
use crate::model::room::{JoinPlan, Membership, room_title};
use crate::model::state::requests::ListPurpose;
use crate::model::state::{RoomRequest, State, same_name};
use crate::model::unsent;
use crate::people::groups;
use crate::reading::navigation;
use crate::rooms::{membership, unknown_room};
use crate::unread::marks;
use crate::writing::held_edits::{self, Subject};
use crate::writing::{changes, sending};

pub(super) fn join(state: &mut State, arguments: &str) -> Outcome {
    let name = arguments.trim_start_matches('#');
    if name.starts_with('@') {
        return message(state, name);
    }
    if name.is_empty() {
        return reject("which room? /join ROOM");
    }
    match RoomRef::parse(name) {
        Ok(room) => unknown_room::join(state, room),
        Err(refusal) => reject(refusal.message),
    }
}

pub(super) fn leave(state: &mut State, arguments: &str) -> Outcome {
    let at = find_open_room(state, arguments)?;
    if state.rooms[at].join_plan == JoinPlan::WhenShown {
        return marks::mark_read(state, Some(at));
    }
    membership::check_closable(state, at)?;
    // A room that the node still counts among the user's would open again with the next connection.
    if !state.rooms[at].is_direct() {
        state.check_online()?;
    }
    let room = membership::close(state, at, None);
    state.save_outbox();
    state.save_rooms();
    if !room.is_direct()
        && let Some(reference) = room.to_room_ref()
    {
        let asking = state.ask_node(request::Leave { room: reference });
        asking.for_room(&room.name, RoomRequest::Leaving)?;
    }
    let unread = match room.mentions {
        _ if room.is_conversation() => String::new(),
        0 => String::new(),
        1 => "; a mention there is unread".to_owned(),
        count => format!("; {count} mentions there are unread"),
    };
    state.show_flash(format!("left {}{unread}", room.title()));
    Ok(())
}

pub(super) fn remove(state: &mut State, arguments: &str) -> Outcome {
    if state.directory.find(arguments).is_some() && !state.knows_room(arguments) {
        return reject(format!(
            "/remove is for rooms; to remove a person, type /admin {arguments}"
        ));
    }
    let room = match arguments {
        "" => shown_room(state)?,
        name => RoomRef::parse(name.trim_start_matches('#')).map_err(|refusal| refusal.message)?,
    };
    if room.is_direct() {
        return reject("a direct conversation cannot be removed: /leave closes it");
    }
    let name = room.to_string();
    if let Some(at) = state.index_of(&name) {
        membership::check_closable(state, at)?;
    }
    state
        .ask_node(request::RemoveRoom { room })
        .for_room(name, RoomRequest::Removing)
}

pub(super) fn message(state: &mut State, arguments: &str) -> Outcome {
    let (name, text) = split_recipients(arguments);
    if !text.is_empty() {
        // Check the text before switching rooms, so that a rejected line stays in the composer where the user typed it.
        sending::parse(text)?;
    }
    // `/msg ivo, lena is late` may be meant for ivo alone.
    if name.contains(char::is_whitespace) && !text.is_empty() {
        return reject("write the names without spaces: /msg NAME,NAME TEXT");
    }
    if name.contains(',') {
        return groups::open(state, name, text);
    }
    let is_open = state
        .index_of(&format!("@{}", name.trim_start_matches('@')))
        .is_some();
    if name.starts_with(['#', PRIVATE_PREFIX]) && name.len() > 1 {
        let at = find_open_room(state, name)?;
        navigation::show_room(state, at);
    } else {
        let name = name.trim_start_matches('@');
        if name.is_empty() {
            return reject("to whom? /msg NAME [TEXT]");
        }
        let name = UserName::parse(name).map_err(|refusal| refusal.message)?;
        membership::open_conversation(state, &name);
    }
    let is_reused = |former: &String| same_name(former, name.trim_start_matches('@'));
    if !text.is_empty() && !is_open && state.directory.reused_names.iter().any(is_reused) {
        // The name now belongs to a different person. The user may mean its previous owner, so do not send the text
        // yet.
        state.composer_mut().set_text(text);
        state.show_flash(format!(
            "{name} is now a different person: Enter sends your text"
        ));
    } else if !text.is_empty() {
        return sending::send(state, text, None);
    }
    Ok(())
}

/// Splits off the first word, and further names after a comma, as in `ivo, lena hello`.
fn split_recipients(arguments: &str) -> (&str, &str) {
    let mut end = split_word(arguments).0.len();
    while arguments[..end].ends_with(',') && end < arguments.len() {
        let rest = arguments[end..].trim_start();
        end = arguments.len() - rest.len() + split_word(rest).0.len();
    }
    (&arguments[..end], arguments[end..].trim())
}

/// Brings people into the shown room. With rooms or nothing instead of people, creates an invitation to the chat.
pub(super) fn invite(state: &mut State, arguments: &str) -> Outcome {
    let words = words_of(arguments);
    if let Some(at) = words
        .iter()
        .position(|word| word.trim_start_matches("--") == "external")
    {
        return room_states::invite_external(state, &words[..at], &words[at + 1..]);
    }
    let is_room = |word: &str| state.knows_room(word);
    // In a large chat, only the node knows whether a name is a person's.
    let assumes_people =
        state.directory.on_demand.lacks_people && !words.iter().copied().any(is_room);
    let is_person = |word: &&str| {
        let is_known = |name: UserName| {
            assumes_people
                || state.directory.find(word).is_some()
                || state.user_called(&name).is_some()
        };
        word.starts_with('@') || (!is_room(word) && UserName::parse(word).is_ok_and(is_known))
    };
    if !words.iter().any(is_person) {
        // Only administrators invite to the chat, so anybody else has mistyped a name.
        return match words.first() {
            Some(word)
                if state.rank < Rank::Administrator && state.is_online() && !is_room(word) =>
            {
                reject(format!("nobody is named {word}"))
            }
            Some(_) | None => administration::invite(state, arguments),
        };
    }
    if let Some(other) = words.iter().find(|word| !is_person(word)) {
        return reject(format!(
            "{other} is not a person: /invite takes either people or rooms"
        ));
    }
    if state.room().is_some_and(|room| room.is_conversation()) {
        return groups::open_with_more(state, arguments);
    }
    if administration::shown_private_room(state).is_some() {
        return private_rooms::add(state, arguments);
    }
    let room = shown_room(state)?;
    for word in words {
        let (user, _) = administration::parse_user(state, word)?;
        let note = format!("{} is in this room now", word.trim_start_matches('@'));
        let name = room.to_string();
        let room = room.clone();
        let user = Some(user);
        state
            .ask_node(request::AddMember { room, user })
            .then(move |state, _| state.add_note(&name, note))?;
    }
    Ok(())
}

pub(super) fn rooms(state: &mut State) -> Outcome {
    let Some(room) = state
        .room()
        .filter(|_| !state.directory.on_demand.lacks_rooms)
    else {
        switcher::open_at_rooms(state);
        return Ok(());
    };
    let purpose = ListPurpose::Command(room.name.clone());
    state.check_online()?;
    state.ask_rooms(purpose);
    Ok(())
}

pub(super) fn who(state: &mut State) -> Outcome {
    let room = shown_room(state)?;
    if room.is_direct() {
        return reject("this is between the two of you");
    }
    let name = room.to_string();
    state
        .ask_node(request::Who { room })
        .for_room(name, RoomRequest::Who)
}

pub(super) fn topic(state: &mut State, arguments: &str) -> Outcome {
    let room = state
        .room()
        .ok_or("no room is open: /join ROOM opens one")?;
    if room.is_conversation() {
        return reject("a direct conversation has no topic");
    }
    if arguments.is_empty() {
        if room.fresh && room.membership == Membership::Joining {
            let title = room_title(&room.name);
            return reject(format!("the topic of {title} is not loaded yet"));
        }
        let topic = match &*unsent::topic_of(state, room) {
            "" => "there is no topic".to_owned(),
            topic => topic.to_owned(),
        };
        let name = room.name.clone();
        state.add_note(&name, topic);
        return Ok(());
    }
    let text = if arguments == "-" { "" } else { arguments };
    let topic = parse_topic(text).map_err(|refusal| refusal.message)?;
    let replaces = held_edits::has_to_wait(state, &Subject::Topic(room.name.clone()))
        .then(|| room.topic.clone());
    changes::submit(state, OutboxChange::Topic { topic, replaces })
}

/// Returns the index of the room or conversation with this name, if the client has opened it. If the name is empty,
/// returns the index of the shown room.
pub(super) fn find_open_room(state: &State, arguments: &str) -> Result<usize, String> {
    let name = arguments.trim_start_matches('#');
    if name.is_empty() {
        let shown = (state.active < state.rooms.len()).then_some(state.active);
        return shown.ok_or_else(|| "no room is open: /join ROOM opens one".to_owned());
    }
    let room = RoomName::parse(name).map(|room| room.to_string());
    let found = conversation::find_by_label(state, room.as_deref().unwrap_or(name));
    found.ok_or_else(|| format!("you are not in {name}"))
}

/// Returns the `RoomRef` that identifies the shown room in requests to the node.
fn shown_room(state: &State) -> Result<RoomRef, &'static str> {
    let room = state.room().and_then(|room| room.to_room_ref());
    room.ok_or("no room is open: /join ROOM opens one")
}
