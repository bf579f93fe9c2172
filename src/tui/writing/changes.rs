//! The user's changes that no node has acknowledged yet: edits, deletions, reactions and topics. Each change has a
//! nonce, an id that the client chooses. If the client sends a change again, nodes recognize the nonce and apply the
//! change only once.

use super::outbox;
use crate::protocol::server::{ErrorFrame, MessageUpdate, Place};
use crate::protocol::text::{parse_emoji, parse_topic};
use crate::protocol::{ClientFrame, MessageId, Nonce, RoomRef};
use crate::tui::commands::Outcome;
use crate::tui::model::event::{Effect, OutboxChange, OutboxContent, OutboxEntry};
use crate::tui::model::room::TuiRoom;
use crate::tui::model::state::State;
use crate::tui::model::timeline::HistoryEdge;
use crate::tui::reading::refresh;

/// A node usually responds within this many microseconds. Only after this time does the screen label a change as
/// pending.
const USUAL_RESPONSE_US: i64 = 500_000;

/// Submits an edit, deletion, reaction or topic change in the shown room.
///
/// # Errors
/// If no room is shown.
pub fn submit(state: &mut State, change: OutboxChange) -> Outcome {
    outbox::submit(state, OutboxContent::Change { change })
}

/// Returns a label, such as " … deleting", for each change to this message that no node has acknowledged yet. Leaves
/// out changes that the user has made only a moment ago, unless the client is offline.
pub fn pending_labels(state: &State, id: &MessageId) -> Vec<&'static str> {
    let is_slow =
        |own: &OutboxEntry| !state.is_online() || state.now.0 - own.ts.0 > USUAL_RESPONSE_US;
    let slow = outbox::changes(state).filter(|(own, _)| is_slow(own));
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
    let mut changes = outbox::changes(state).rev();
    changes.find_map(|(_, change)| match change {
        OutboxChange::Edit { id: of, text } if of == id => Some(text.as_str()),
        _ => None,
    })
}

/// Returns whether a pending change adds (true) or removes (false) the user's reaction `emoji`, or `None` if no change
/// to this reaction is pending.
pub fn pending_reaction(state: &State, id: &MessageId, emoji: &str) -> Option<bool> {
    let mut changes = outbox::changes(state).rev();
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
    let mut changes = outbox::changes(state);
    changes.any(|(_, change)| matches!(change, OutboxChange::Delete { id: of } if of == id))
}

/// Removes an acknowledged change from the outbox and applies it to the timeline at once, because the update that the
/// node sends to all clients may come later.
pub fn acknowledged(state: &mut State, nonce: &Nonce, place: Option<Place>) -> Vec<Effect> {
    let Some((room, change)) = remove(state, nonce) else {
        return Vec::new();
    };
    let me = state.me.as_ref().map(|me| me.name.clone());
    if let (Some(place), Some(me), Some(room)) = (place, me, state.find(&room))
        && let Some(update) = change.into_update(room, place, &me)
    {
        refresh::message_changed(room, &update);
        room.timeline.update_live(&update);
    }
    vec![state.save_outbox()]
}

/// Removes a change from the outbox after the node has rejected it permanently, and tells the user.
pub fn refused(state: &mut State, nonce: &Nonce, error: &ErrorFrame) -> Vec<Effect> {
    let Some((room, change)) = remove(state, nonce) else {
        return Vec::new();
    };
    // The node also rejects a deletion if the message is deleted already. Do not show this error, because the message
    // is gone, as the user wanted.
    let gone = |id: &MessageId| {
        let held = state
            .index_of(&room)
            .and_then(|at| state.rooms[at].timeline.message(id));
        held.is_some_and(|message| message.deleted)
    };
    if matches!(&change, OutboxChange::Delete { id } if gone(id)) {
        return vec![state.save_outbox()];
    }
    let text = format!("{} was refused: {}", change.name(), error.message);
    let now = state.now;
    match state.find(&room) {
        Some(room) if room.timeline.newer == HistoryEdge::End => {
            room.timeline.add_note(now, text, true);
        }
        Some(_) | None => state.flash_news(text),
    }
    vec![state.save_outbox()]
}

/// Removes a change from the outbox and returns it with its room.
fn remove(state: &mut State, nonce: &Nonce) -> Option<(String, OutboxChange)> {
    match outbox::remove(state, nonce)? {
        OutboxEntry {
            room,
            what: OutboxContent::Change { change },
            ..
        } => Some((room, change)),
        OutboxEntry { .. } => None,
    }
}

impl OutboxChange {
    /// Returns the name of this kind of change, for error messages.
    fn name(&self) -> &'static str {
        match self {
            OutboxChange::Edit { .. } => "the edit",
            OutboxChange::Delete { .. } => "deleting",
            OutboxChange::React { .. } => "the reaction",
            OutboxChange::Topic { .. } => "the topic",
        }
    }

    /// Returns whether the emoji or topic is valid. The change may come from the outbox file, which the user may have
    /// edited.
    pub fn is_valid(&self) -> bool {
        match self {
            OutboxChange::Edit { .. } | OutboxChange::Delete { .. } => true,
            OutboxChange::React { emoji, .. } => {
                parse_emoji(emoji).is_ok_and(|parsed| parsed == *emoji)
            }
            OutboxChange::Topic { topic } => {
                parse_topic(topic).is_ok_and(|parsed| parsed == *topic)
            }
        }
    }

    /// Converts this edit, deletion or reaction into a `MessageUpdate`. Returns `None` if its message is not loaded.
    fn into_update(self, room: &TuiRoom, place: Place, me: &str) -> Option<MessageUpdate> {
        let (OutboxChange::Edit { id, .. }
        | OutboxChange::Delete { id }
        | OutboxChange::React { id, .. }) = &self
        else {
            return None;
        };
        let message = room.timeline.message(id)?;
        let mut update = MessageUpdate {
            room: room.name.clone(),
            id: id.clone(),
            ts: place.ts,
            origin: place.origin,
            seq: place.seq,
            text: None,
            edited: None,
            deleted: false,
            reactions: None,
        };
        match self {
            OutboxChange::Edit { text, .. } => {
                (update.text, update.edited) = (Some(text.as_str().to_owned()), Some(place.ts));
            }
            OutboxChange::Delete { .. } => update.deleted = true,
            OutboxChange::React { emoji, on, .. } => {
                let mut reactions = message.reactions.clone();
                let names = reactions.entry(emoji.clone()).or_default();
                names.retain(|name| name != me);
                if on {
                    names.push(me.to_owned());
                }
                if names.is_empty() {
                    reactions.remove(&emoji);
                }
                update.reactions = Some(reactions);
            }
            OutboxChange::Topic { .. } => {}
        }
        Some(update)
    }

    pub fn frame(self, room: RoomRef, nonce: Option<Nonce>) -> ClientFrame {
        let after = None;
        match self {
            OutboxChange::Edit { id, text } => ClientFrame::Edit {
                room,
                id,
                text,
                nonce,
                after,
            },
            OutboxChange::Delete { id } => ClientFrame::Delete {
                room,
                id,
                nonce,
                after,
            },
            OutboxChange::React { id, emoji, on } => ClientFrame::React {
                room,
                id,
                emoji,
                on,
                nonce,
                after,
            },
            OutboxChange::Topic { topic } => ClientFrame::Topic {
                room,
                topic,
                nonce,
                after,
            },
        }
    }
}
