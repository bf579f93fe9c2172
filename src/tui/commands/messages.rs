//! Slash commands that send, change, delete or find messages, such as `/reply` and `/search`.

use chat_protocol::server::Message;
use chat_protocol::{MessageId, text};

use super::rooms;
use super::support::reject;
use super::target::{self, picked, picked_or, picked_or_newest};
use crate::dialogs::message_list;
use crate::files::{attaching, forwarding};
use crate::input::keys::Action;
use crate::model::device_settings::{FollowUp, FollowUpKind};
use crate::model::outcome::Outcome;
use crate::model::state::intent::TargetKind;
use crate::model::state::{State, same_name};
use crate::text::emoji;
use crate::urgent::correcting;
use crate::writing::{outbox, sending};

/// Maximum number of similar emoji to suggest if the typed name is unknown.
const SUGGESTIONS_MAX: usize = 3;

/// Handles `/forward ROOM` and `/forward @NAME`.
pub(super) fn forward(state: &mut State, arguments: &str) -> Outcome {
    if arguments.is_empty() || arguments.contains(',') {
        return reject("where to? /forward ROOM, or /forward @NAME");
    }
    let id = picked_or_newest(state)?;
    let message = state.room().and_then(|room| room.timeline.message(&id));
    let message = message.ok_or("there is no such message here")?.clone();
    if message.text.is_none() {
        return Err("this message was deleted".to_owned());
    }
    let place = place_with_sign(state, arguments)?;
    rooms::message(state, &place)?;
    forwarding::put_into_composer(state, &message);
    Ok(())
}

/// A name without a sign is the user's room with exactly that name, or else the person.
fn place_with_sign(state: &State, name: &str) -> Result<String, String> {
    if name.starts_with(['#', '&', '@']) {
        return Ok(name.to_owned());
    }
    let mut places = ["#", "&"].into_iter().map(|sign| format!("{sign}{name}"));
    if let Some(room) = places.find(|room| rooms::find_open_room(state, room).is_ok()) {
        return Ok(room);
    }
    let person = format!("@{name}");
    if state.directory.find(name).is_some() || rooms::find_open_room(state, &person).is_ok() {
        return Ok(person);
    }
    Err(format!(
        "you are not in #{name}; for a person, write /forward {person}"
    ))
}

/// Handles `/me`, with which users say what they are doing: others read `/me waves` as "alice *waves*".
pub(super) fn send_action(state: &mut State, arguments: &str) -> Outcome {
    if arguments.is_empty() {
        return reject("what do you do? /me TEXT");
    }
    sending::send(state, &text::act(arguments), None)
}

pub(super) fn reply(state: &mut State, arguments: &str) -> Outcome {
    if arguments.is_empty() {
        return reject("what do you reply? /reply TEXT");
    }
    let id = picked_or(state, TargetKind::OfOthers)?;
    sending::send(state, arguments, Some(id))
}

/// Handles `/also`, which sends a reply to the room too.
pub(super) fn also(state: &mut State, text: &str) -> Outcome {
    if text.is_empty() {
        return broadcast_own_reply(state);
    }
    let answered = picked(state)?;
    if answered.is_none() && state.thread.is_none() {
        return reject("/also replies in a thread: open one first");
    }
    // Only one message goes to the room, so the text must not be split.
    sending::parse(text)?;
    attaching::send(state, text, answered)?;
    outbox::follow_last_with(state, FollowUpKind::Broadcast);
    Ok(())
}

fn broadcast_own_reply(state: &mut State) -> Outcome {
    sending::check_none_pending(state)?;
    let picked = picked(state)?;
    if picked.is_none() {
        // The room hides the replies, so the user would not see which one is sent.
        if state.thread.is_none() {
            return reject("/also sends a reply to the room: open its thread, or mark it");
        }
        // Further back in the history, the last loaded reply may not be the user's last one.
        sending::newest_first(state).map(drop)?;
    }
    let room = state
        .room()
        .ok_or("no room is open: /join ROOM opens one")?;
    let missing = match picked {
        Some(_) => "only a reply of yours can also be sent to the room",
        None => "there is no reply of yours here: /also TEXT sends one",
    };
    let reply = room
        .timeline
        .messages_newest_first()
        .filter(|message| {
            message.reply_to.is_some() && !message.deleted && state.is_me(&message.uid)
        })
        .find(|message| picked.as_ref().is_none_or(|id| message.id == *id))
        .ok_or(missing)?;
    let wish = FollowUp {
        kind: FollowUpKind::Broadcast,
        nonce: reply.nonce.clone(),
        room: room.name.clone(),
        is_stored: true,
        refusals: 0,
    };
    state.device.follow_ups.push(wish);
    if !state.has_node() {
        state.show_flash("the reply will be sent to the room when the connection is back");
    }
    Ok(())
}

pub(super) fn edit(state: &mut State, arguments: &str) -> Outcome {
    let id = last_own_unless_marked(state)?;
    if arguments.is_empty() {
        sending::edit_in_composer(state, id);
        return Ok(());
    }
    if is_substitution(arguments) {
        return reject("/edit TEXT replaces the whole message; /edit alone lets you change a part");
    }
    sending::edit_words(state, id.clone(), arguments)
        .inspect(|_| correcting::offer(state, &id, arguments))
}

/// People bring `s/old/new/` from sed and IRC, and never mean it as the new text.
fn is_substitution(text: &str) -> bool {
    text.strip_prefix("s/")
        .is_some_and(|rest| rest.contains('/'))
}

pub(super) fn delete(state: &mut State, arguments: &str) -> Outcome {
    if !arguments.is_empty() {
        return delete_all_of(state, arguments);
    }
    let id = last_own_unless_marked(state)?;
    sending::delete(state, id)
}

/// Returns the user's last message. Fails if the screen points at another one, because the user may mean either.
fn last_own_unless_marked(state: &State) -> Result<MessageId, String> {
    if let Some(timeline) = state.room().map(|room| &room.timeline)
        && let Some(last) = timeline
            .messages_newest_first()
            .find(|message| state.can_edit(message) && !message.deleted)
        && timeline.is_folded(&last.id)
    {
        return Err("your last message is in a thread: open the thread first".to_owned());
    }
    sending::check_none_pending(state)?;
    let id = target::newest(state, TargetKind::Own)?;
    if picked(state)?.is_some_and(|picked| picked != id) {
        let key = state.keys.first(Action::Select).unwrap_or_default();
        return Err(format!(
            "this command is for your last message, but another is marked: {key} selects that one"
        ));
    }
    Ok(id)
}

/// Handles `/delete NAME`: deletes all loaded messages by NAME in the shown room, after the user has confirmed with a
/// second Enter. If several people have had this name, deletes only the messages of the person who wrote most recently.
fn delete_all_of(state: &mut State, name: &str) -> Outcome {
    let name = name.trim_start_matches('@');
    let mut messages: Vec<&Message> = sending::newest_first(state)?.collect();
    if let Some(timeline) = state.room().map(|room| &room.timeline) {
        messages.extend(
            timeline
                .messages_newest_first()
                .filter(|message| timeline.is_folded(&message.id)),
        );
        messages.sort_by_key(|message| std::cmp::Reverse(message.ts));
    }
    let newest = messages
        .iter()
        .find(|message| same_name(&message.from, name));
    let author = newest.map(|message| message.uid.clone());
    let theirs = messages
        .iter()
        .filter(|message| Some(&message.uid) == author.as_ref());
    let theirs = theirs.filter(|message| !message.deleted);
    let ids: Vec<MessageId> = theirs.map(|message| message.id.clone()).collect();
    if ids.is_empty() {
        return reject(format!(
            "{name} has written nothing here; /delete alone deletes your last message"
        ));
    }
    let asked = Some(name.to_owned());
    if state.intent.to_confirm != asked {
        state.intent.to_confirm = asked;
        let count = ids.len();
        return reject(format!(
            "delete {count} messages of {name}? Enter again does it"
        ));
    }
    for id in ids {
        sending::delete(state, id)?;
    }
    Ok(())
}

pub(super) fn react(state: &mut State, arguments: &str) -> Outcome {
    if arguments.is_empty() {
        return reject("with what? /react 👍, or by its name: /react tada");
    }
    let id = picked_or_newest(state)?;
    let message = state.room().and_then(|room| room.timeline.message(&id));
    let message = message.ok_or("there is no message here")?;
    // Other clients may react with any text, not only with emoji. Accept such a text if the message already has it as a
    // reaction.
    let is_there = message.reactions.contains_key(arguments);
    let there = is_there.then(|| arguments.to_owned());
    let emoji = there.or_else(|| emoji::parse(arguments));
    let emoji = emoji.ok_or_else(|| unknown_emoji(arguments))?;
    if let Some(effect) = state.reaction_effect(message, &emoji) {
        let question = format!("{emoji} {effect}: Enter again does it");
        if state.intent.to_confirm.replace(question.clone()).as_ref() != Some(&question) {
            return reject(question);
        }
    }
    state.intent.to_confirm = None;
    sending::react(state, id, emoji)
}

pub(super) fn file(state: &mut State, arguments: &str) -> Outcome {
    attaching::attach_typed(state, arguments)
}

pub(super) fn files(state: &mut State) -> Outcome {
    message_list::open_files(state)
}

pub(super) fn resend(state: &mut State) -> Outcome {
    attaching::resend(state);
    Ok(())
}

pub(super) fn discard(state: &mut State) -> Outcome {
    outbox::discard(state, |_| true);
    Ok(())
}

pub(super) fn search(state: &mut State, arguments: &str) -> Outcome {
    crate::dialogs::search::open(state, arguments);
    Ok(())
}

/// Explains that an emoji is unknown, and suggests similar ones.
fn unknown_emoji(text: &str) -> String {
    let name = text.trim_matches(':');
    let like: Vec<String> = emoji::find(name, SUGGESTIONS_MAX)
        .into_iter()
        .map(|(emoji, name)| format!("{emoji} {name}"))
        .collect();
    if like.is_empty() {
        return format!("{text} is not an emoji: /react 👍, /react tada");
    }
    format!("there is no emoji {name}, but there is {}", like.join(", "))
}
