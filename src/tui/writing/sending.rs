//! Sending messages, edits and other changes to a node.

use std::time::Duration;

use chat_markup::slack_markup::with_emoji;
use chat_protocol::error::ErrorCode;
use chat_protocol::outgoing_text::{close_fences, messages};
use chat_protocol::request;
use chat_protocol::requests::ACKNOWLEDGED;
use chat_protocol::server::{ErrorFrame, Message, Sent};
use chat_protocol::typed_line::TypedLine;
use chat_protocol::{MessageId, Nonce, Text};

use super::changes;
use super::held_edits::{self, Subject};
use super::outbox;
use crate::conversation;
use crate::input::composer::Purpose;
use crate::input::keys::Action;
use crate::model::event::{OutboxChange, OutboxContent};
use crate::model::outcome::Outcome;
use crate::model::room::Membership;
use crate::model::state::State;
use crate::model::timeline::HistoryEdge;
use crate::model::unsent;
use crate::reading::reader;
use crate::rooms::unknown_user;
use crate::text::file_lines;
use crate::threads;

/// Maximum number of messages into which the client splits a long text, such as a log.
const PARTS_MAX: usize = 10;

/// While the user keeps typing, the client repeats the typing notice after this time.
const TYPING_INTERVAL: Duration = Duration::from_secs(3);

/// Parses a text to send, and converts its names of emoji. Trims the end, because pasted text usually ends with a newline.
pub fn parse(text: &str) -> Result<Text, String> {
    Text::parse(&with_emoji(text.trim_end())).map_err(|refusal| refusal.message)
}

/// Sends `text` to the shown room. A text that is too long for one message becomes several.
pub fn send(state: &mut State, text: &str, reply_to: Option<MessageId>) -> Outcome {
    send_parts(state, split(text)?, reply_to, None)
}

/// Returns the messages that a text becomes.
pub(crate) fn split(text: &str) -> Result<Vec<Text>, String> {
    let parts = messages(&with_emoji(&close_fences(text)));
    if (1..=PARTS_MAX).contains(&parts.len()) {
        Ok(parts)
    } else {
        Ok(vec![parse(text)?])
    }
}

/// Sends messages to the shown room. The last one gets `last_nonce`, if there is one.
pub(crate) fn send_parts(
    state: &mut State,
    parts: Vec<Text>,
    reply_to: Option<MessageId>,
    mut last_nonce: Option<Nonce>,
) -> Outcome {
    let in_thread = state.thread.as_deref().map(|pane| pane.root.clone());
    // All parts of a long reply belong into its thread.
    let in_thread = in_thread.or_else(|| reply_to.clone().filter(|_| state.shows_folded_room()));
    let Some(room) = state.rooms.get_mut(state.active) else {
        return Err("no room is open: /join ROOM opens one".to_owned());
    };
    if in_thread.is_none() {
        room.first_unread = None;
        room.count.is_marked = false;
    }
    room.typing_sent = None;
    reader::to_newest(state);
    let mut reply_to = reply_to;
    let count = parts.len();
    for (at, text) in parts.into_iter().enumerate() {
        let reply_to = reply_to.take().or_else(|| in_thread.clone());
        let content = OutboxContent::Message { text, reply_to };
        match last_nonce.take_if(|_| at + 1 == count) {
            Some(nonce) => outbox::submit_as(state, nonce, content)?,
            None => outbox::submit(state, content)?,
        }
    }
    Ok(())
}

/// Edits one of the user's messages, unless the text is unchanged.
pub fn edit(state: &mut State, id: MessageId, text: &str) -> Outcome {
    let (words, files) = file_lines::split(&id, text);
    let lines = files.iter().map(|file| &*file.line);
    let text = parse(&file_lines::join(&close_fences(words), lines))?;
    let present = present_text(state, &id);
    if present == Some(text.as_str()) {
        return Ok(());
    }
    let replaces = present
        .filter(|_| held_edits::has_to_wait(state, &Subject::Message(id.clone())))
        .map(str::to_owned);
    changes::submit(state, OutboxChange::Edit { id, text, replaces })
}

/// Returns the text of a message in the shown room, with the user's edits that wait in the outbox.
pub(crate) fn present_text<'a>(state: &'a State, id: &MessageId) -> Option<&'a str> {
    unsent::pending_text(state, id).or_else(|| room_message(state, id)?.text.as_deref())
}

/// Like [`edit`], but the message keeps its files.
pub(crate) fn edit_words(state: &mut State, id: MessageId, words: &str) -> Outcome {
    let text = present_text(state, &id).unwrap_or_default();
    let (_, files) = file_lines::split(&id, text);
    let text = file_lines::join(words, files.iter().map(|file| &*file.line));
    edit(state, id, &text)
}

/// Ends the editing of a message that somebody has deleted. The text stays, and can be sent as a new message.
pub fn stop_editing_deleted(state: &mut State, id: &MessageId) {
    let edit = Purpose::Edit(id.clone());
    let edited = state
        .rooms_and_thread()
        .find(|room| room.composer.purpose == edit);
    if let Some(room) = edited {
        room.composer.purpose = Purpose::New;
        room.composer.files.clear();
        state.flash_news(
            "the message that you were editing was deleted: your text can be sent as a new one",
        );
    }
}

/// Deletes a message permanently.
pub fn delete(state: &mut State, id: MessageId) -> Outcome {
    changes::submit(state, OutboxChange::Delete { id })
}

/// Adds the user's reaction to a message of the shown room. If the user has already reacted with this emoji, removes
/// the reaction instead.
pub fn react(state: &mut State, id: MessageId, emoji: String) -> Outcome {
    let message = room_message(state, &id).ok_or("there is no such message here")?;
    let on = !state.has_reacted(message, &emoji);
    if let Some(effect) = state.reaction_effect(message, &emoji) {
        state.show_flash(format!("{emoji} {effect}"));
    } else if on {
        state.device.remember_emoji(&emoji);
    }
    // A plain reaction could not say which snooze or handover the user has seen.
    let page = state.urgent_message(&id).filter(|page| {
        page.may_snooze == Some(true) && (page.state.waits() || page.rings_at.is_some())
    });
    let change = match page {
        Some(page) if on && emoji == ACKNOWLEDGED => OutboxChange::Acknowledge {
            id,
            deferred_at: page.seen_deferral(),
        },
        _ => OutboxChange::React { id, emoji, on },
    };
    changes::submit(state, change)
}

fn room_message<'a>(state: &'a State, id: &MessageId) -> Option<&'a Message> {
    state.room()?.timeline.message(id)
}

/// Returns the messages of the shown room, the newest first.
///
/// # Errors
/// If the newest messages are not loaded.
pub fn newest_first(state: &State) -> Result<impl Iterator<Item = &Message>, String> {
    let room = state
        .room()
        .ok_or("no room is open: /join ROOM opens one")?;
    if room.is_loading() {
        let title = room.title();
        return Err(format!("the messages of {title} are not loaded yet"));
    }
    if room.timeline.newer != HistoryEdge::End {
        let key = state.keys.first(Action::NewestOrEnd);
        let key = key.unwrap_or_else(|| "the list of keys".to_owned());
        return Err(format!(
            "you are reading further back: {key} first, or choose a message"
        ));
    }
    let items = room.timeline.iter().rev();
    let messages = items.filter_map(|(_, item)| Some(&item.post()?.message));
    Ok(messages.filter(|message| !room.timeline.is_folded(&message.id)))
}

/// Checks that a node has acknowledged all of the user's messages in the shown room. Until then, the user cannot edit,
/// delete or react to the last one.
///
/// # Errors
/// If a message in the shown room has no acknowledgement yet.
pub fn check_none_pending(state: &State) -> Result<(), String> {
    if has_pending(state) {
        return Err("your last message is not sent yet".to_owned());
    }
    Ok(())
}

/// Returns whether the shown room has messages that no node has acknowledged.
pub fn has_pending(state: &State) -> bool {
    let room = state.room().map_or("", |room| &room.name);
    unsent::messages_in(state, room).next().is_some()
}

/// Returns the user's newest message in the shown room.
///
/// # Errors
/// If there is none, or if the client does not know which one it is.
pub fn last_own(state: &State) -> Result<MessageId, String> {
    check_none_pending(state)?;
    let stays =
        |message: &Message| !message.deleted && !unsent::is_being_deleted(state, &message.id);
    newest_first(state)?
        .find(|message| state.can_edit(message) && stays(message))
        .map(|message| message.id.clone())
        .ok_or_else(|| "there is no message of yours here".to_owned())
}

/// Loads the user's last message into the composer to edit it.
pub fn begin_edit(state: &mut State) {
    match last_own(state) {
        Ok(id) => edit_in_composer(state, id),
        Err(why) => state.show_flash(why),
    }
}

/// Loads one of the user's messages into the composer to edit it.
pub fn edit_in_composer(state: &mut State, id: MessageId) {
    let text = present_text(state, &id).unwrap_or_default().to_owned();
    if let Some(room) = state.room_mut() {
        room.composer.edit(id, &text);
    }
}

/// Handles the acknowledgement of one of the user's messages.
pub fn sent(state: &mut State, sent: Sent) {
    let me = state.me.clone();
    // Prefer the room in which the user sent the message, because the node may spell its name differently.
    let at = conversation::room_awaiting(state, &sent.nonce)
        .and_then(|at| conversation::apply_identity(state, at, &sent.room, None))
        .or_else(|| conversation::resolve(state, &sent.room, None));
    let Some(at) = at else {
        state.save_outbox();
        return;
    };
    let own = outbox::remove(state, &sent.nonce);
    let room = &mut state.rooms[at];
    if let (Some(own), Some(me)) = (own, me) {
        let message = Message {
            room: sent.room.clone(),
            id: sent.id.clone(),
            from: me.name,
            uid: me.uid,
            ts: sent.ts,
            origin: sent.origin.clone(),
            seq: sent.seq,
            text: Some(own.text().to_owned()),
            nonce: sent.nonce.clone(),
            reply_to: own.reply_to().cloned(),
            edited: None,
            deleted: false,
            reactions: std::collections::BTreeMap::new(),
            late: false,
        };
        room.timeline.insert_live(message.clone());
        threads::summaries::message_arrived(state, at, &message);
        threads::pane::message_arrived(state, at, &message);
    }
    for room in state.rooms_and_thread() {
        room.timeline.set_copies(&sent.id, sent.copies);
    }
    state.save_outbox();
}

/// Handles the node's permanent rejection of an outbox entry. A new message stays in the outbox, marked as failed. An
/// edit, deletion, reaction or topic change is dropped.
pub fn failed(state: &mut State, nonce: &Nonce, error: ErrorFrame) {
    let mut unsent = state.outbox.entries.iter_mut();
    let Some(own) = unsent.find(|own| own.nonce == *nonce && own.is_message()) else {
        changes::refused(state, nonce, &error);
        return;
    };
    own.failed = Some(error.message);
    let room = own.room.clone();
    let is_closed =
        error.code == ErrorCode::NoSuchUser && unknown_user::close_conversation(state, &room);
    if !is_closed {
        state.save_outbox();
    }
}

/// After a change in the composer, tells the others in the room that the user is typing, but at most once per
/// `TYPING_INTERVAL`.
pub fn send_typing(state: &mut State) {
    let now = state.now;
    let online = state.is_online();
    let Some(room) = state.room_mut() else {
        return;
    };
    let text = room.composer.before_cursor();
    let writes = room.composer.purpose == Purpose::New;
    let command = matches!(TypedLine::parse(&text), TypedLine::Command(_));
    let due = room
        .typing_sent
        .is_none_or(|sent| now.since(sent) >= TYPING_INTERVAL);
    // Send no typing notice until the node has confirmed that the user has joined the room.
    let is_in = room.is_direct() || room.membership == Membership::Joined;
    if !online || !is_in || !writes || command || !due || room.composer.is_empty() {
        return;
    }
    let Some(reference) = room.to_room_ref() else {
        return;
    };
    room.typing_sent = Some(now);
    state.tell_node(request::Typing {
        room: reference,
        on: true,
    });
}
