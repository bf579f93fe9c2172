//! Looks up the user's messages and changes that no node has acknowledged.

use std::time::Duration;

use chat_protocol::{MessageId, Nonce};

use super::event::{OutboxChange, OutboxContent, OutboxEntry};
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

/// Returns a label, such as " … deleting", for each change to this message that no node has acknowledged yet. Leaves
/// out changes that the user has made only a moment ago, unless the client is offline.
pub fn pending_labels(state: &State, id: &MessageId) -> Vec<&'static str> {
    let is_slow =
        |own: &OutboxEntry| !state.is_online() || state.now.since(own.ts) > USUAL_RESPONSE;
    let slow = changes(state).filter(|(own, _)| is_slow(own));
    let words = slow.filter_map(|(_, change)| match change {
        OutboxChange::Edit { id: of, .. } if of == id => Some(" … changing"),
        OutboxChange::Delete { id: of } if of == id => Some(" … deleting"),
        OutboxChange::React { id: of, .. } if of == id => Some(" … reacting"),
        OutboxChange::Edit { .. }
        | OutboxChange::Delete { .. }
        | OutboxChange::React { .. }
        | OutboxChange::Topic { .. } => None,
    });
    words.collect()
}

/// Returns the text of the user's newest edit of a message, if no node has acknowledged the edit.
pub fn pending_text<'a>(state: &'a State, id: &MessageId) -> Option<&'a str> {
    let mut changes = changes(state).rev();
    changes.find_map(|(_, change)| match change {
        OutboxChange::Edit { id: of, text } if of == id => Some(text.as_str()),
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
