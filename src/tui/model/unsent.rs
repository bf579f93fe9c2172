//! Looks up the user's messages and changes that no node has acknowledged. The views draw what the node has stored
//! plus these changes, and label each one that the user has to wait for.

use std::borrow::Cow;
use std::time::Duration;

use chat_protocol::requests::PIN;
use chat_protocol::server::Message;
use chat_protocol::{MessageId, Nonce};

use super::device_settings::FollowUpKind;
use super::event::{OutboxChange, OutboxContent, OutboxEntry};
use super::room::TuiRoom;
use super::state::State;
use super::state::thread_panes::ThreadPane;

/// A node usually responds within this time. Only after this time does the screen label a change as pending.
const USUAL_RESPONSE: Duration = Duration::from_millis(500);

/// Returns the messages that this user has written in `room` and that no node has acknowledged.
pub fn messages_in<'a>(
    state: &'a State,
    room: &'a str,
) -> impl DoubleEndedIterator<Item = &'a OutboxEntry> {
    messages_in_view(state, room, state.thread.as_deref())
}

/// Like [`messages_in`]. A thread shows only the replies to its own messages.
pub(crate) fn messages_in_view<'a>(
    state: &'a State,
    room: &'a str,
    thread: Option<&'a ThreadPane>,
) -> impl DoubleEndedIterator<Item = &'a OutboxEntry> {
    let unsent = state.outbox.entries.iter();
    let pane = thread.filter(|pane| pane.room.name == room);
    let is_here = move |own: &OutboxEntry| {
        pane.is_none_or(|pane| {
            own.reply_to()
                .is_some_and(|id| *id == pane.root || pane.room.timeline.post(id).is_some())
        })
    };
    unsent.filter(move |own| own.room == room && own.is_message() && is_here(own))
}

/// Returns the changes that this user has made, in all rooms, and that no node has acknowledged.
pub fn changes(state: &State) -> impl DoubleEndedIterator<Item = (&OutboxEntry, &OutboxChange)> {
    state
        .outbox
        .entries
        .iter()
        .filter_map(|own| match &own.what {
            OutboxContent::Change { change } => Some((own, change)),
            OutboxContent::Message { .. } => None,
        })
}

pub fn find<'a>(state: &'a State, nonce: &Nonce) -> Option<&'a OutboxEntry> {
    state.outbox.entries.iter().find(|own| own.nonce == *nonce)
}

/// Returns the message with the text and the reactions that it will have when the outbox is empty.
pub fn with_waiting<'a>(state: &State, stored: &'a Message) -> Cow<'a, Message> {
    let mut message = Cow::Borrowed(stored);
    let Some(me) = state.reader().filter(|_| !stored.deleted) else {
        return message;
    };
    for (_, change) in changes_of(state, &stored.id) {
        match change {
            OutboxChange::Edit { text, .. } => {
                message.to_mut().text = Some(text.as_str().to_owned());
            }
            OutboxChange::React { emoji, on, .. } => {
                set_reaction(message.to_mut(), emoji, &me.name, *on);
            }
            OutboxChange::Delete { .. }
            | OutboxChange::Topic { .. }
            | OutboxChange::Acknowledge { .. } => {}
        }
    }
    message
}

/// Adds or removes one person's reaction.
pub(crate) fn set_reaction(message: &mut Message, emoji: &str, name: &str, on: bool) {
    let names = message.reactions.entry(emoji.to_owned()).or_default();
    names.retain(|other| other != name);
    if on {
        names.push(name.to_owned());
    }
    if names.is_empty() {
        message.reactions.remove(emoji);
    }
}

/// Returns a label, such as " … deleting", for each change of this message that the user has to wait for.
pub fn pending_labels(state: &State, id: &MessageId) -> Vec<String> {
    // Only the last of several edits, or of several changes to one reaction, counts.
    let mut labels: Vec<(&str, String)> = Vec::new();
    for (_, change) in changes_of(state, id).filter(|(own, _)| is_overdue(state, own)) {
        let (subject, does) = match change {
            OutboxChange::Edit { .. } => ("edit", "changing".to_owned()),
            OutboxChange::Delete { .. } => ("deletion", "deleting".to_owned()),
            OutboxChange::React { emoji, on, .. } => (emoji.as_str(), reaction_label(emoji, *on)),
            OutboxChange::Topic { .. } | OutboxChange::Acknowledge { .. } => continue,
        };
        labels.retain(|(earlier, _)| *earlier != subject);
        labels.push((subject, format!(" … {does}")));
    }
    let mut labels = Vec::from_iter(labels.into_iter().map(|(_, label)| label));
    if !state.device.follow_ups.is_empty() && state.author() == Some(id.uid()) {
        labels.push(follow_up_label(state, &id.nonce()));
    }
    labels
}

fn reaction_label(emoji: &str, on: bool) -> String {
    match (emoji, on) {
        (PIN, true) => "pinning".to_owned(),
        (PIN, false) => "removing your pin".to_owned(),
        (_, true) => format!("adding {emoji}"),
        (_, false) => format!("removing {emoji}"),
    }
}

/// Says what else waits for a node together with this message of the user. It is empty while a node answers.
pub fn follow_up_label(state: &State, nonce: &Nonce) -> String {
    let follow_ups = state.device.follow_ups.iter();
    let waiting = follow_ups.filter(|follow_up| follow_up.nonce == *nonce && !state.has_node());
    let labels = waiting.map(|follow_up| match follow_up.kind {
        FollowUpKind::Urgent => " … nobody is paged yet",
        FollowUpKind::Broadcast => " … not in the room yet",
        FollowUpKind::Reminder(_) => " … no reminder yet",
    });
    labels.collect()
}

/// Returns the topic that the room will have when the outbox is empty, behind a label if the user has to wait for it.
pub fn topic_of<'a>(state: &'a State, room: &'a TuiRoom) -> Cow<'a, str> {
    let waiting = changes(state).rev().find_map(|(own, change)| match change {
        OutboxChange::Topic { topic, .. } if own.room == room.name => Some((own, topic)),
        _ => None,
    });
    match waiting {
        None => Cow::Borrowed(&room.topic),
        Some((own, topic)) if !is_overdue(state, own) => Cow::Borrowed(topic),
        Some((_, topic)) if topic.is_empty() => Cow::Borrowed("… removing the topic"),
        // The label comes first, because a narrow heading cuts the end off.
        Some((_, topic)) => Cow::Owned(format!("… changing to: {topic}")),
    }
}

fn is_overdue(state: &State, own: &OutboxEntry) -> bool {
    !state.has_node() || state.now.since(own.ts) > USUAL_RESPONSE
}

fn changes_of<'a>(
    state: &'a State,
    message: &'a MessageId,
) -> impl Iterator<Item = (&'a OutboxEntry, &'a OutboxChange)> {
    changes(state).filter(move |(_, change)| match change {
        OutboxChange::Edit { id, .. }
        | OutboxChange::Delete { id }
        | OutboxChange::React { id, .. }
        | OutboxChange::Acknowledge { id, .. } => id == message,
        OutboxChange::Topic { .. } => false,
    })
}

/// Returns the text of the user's newest edit of a message, if no node has acknowledged the edit.
pub fn pending_text<'a>(state: &'a State, id: &MessageId) -> Option<&'a str> {
    let mut changes = changes(state).rev();
    changes.find_map(|(_, change)| match change {
        OutboxChange::Edit { id: of, text, .. } if of == id => Some(text.as_str()),
        _ => None,
    })
}

/// Returns whether a pending change adds (true) or removes (false) the user's reaction `emoji`, or `None` if no change
/// to this reaction is pending.
pub fn pending_reaction(state: &State, id: &MessageId, emoji: &str) -> Option<bool> {
    let mut changes = changes(state).rev();
    changes.find_map(|(_, change)| match change {
        OutboxChange::React {
            id: of,
            emoji: with,
            on,
        } if of == id && with == emoji => Some(*on),
        _ => None,
    })
}

pub fn is_being_deleted(state: &State, id: &MessageId) -> bool {
    let mut changes = changes(state);
    changes.any(|(_, change)| matches!(change, OutboxChange::Delete { id: of } if of == id))
}
