//! The user's changes that no node has acknowledged yet: edits, deletions, reactions and topics. Each change has a
//! nonce, an id that the client chooses. If the client sends a change again, nodes recognize the nonce and apply the
//! change only once.

use chat_protocol::server::{ErrorFrame, MessageUpdate, Place};
use chat_protocol::{MessageId, Nonce};

use super::outbox;
use crate::model::event::{OutboxChange, OutboxContent, OutboxEntry};
use crate::model::outcome::Outcome;
use crate::model::room::{Membership, TuiRoom};
use crate::model::state::State;
use crate::model::timeline::HistoryEdge;
use crate::model::unsent;
use crate::reading::refresh;
use crate::text::sanitize::sanitize_text;

/// Submits an edit, deletion, reaction or topic change in the shown room.
///
/// # Errors
/// If no room is shown.
pub fn submit(state: &mut State, change: OutboxChange) -> Outcome {
    outbox::submit(state, OutboxContent::Change { change })
}

/// Removes an acknowledged change from the outbox and applies it to the timeline at once, because the update that the
/// node sends to all clients may come later.
pub fn acknowledged(state: &mut State, nonce: &Nonce, place: Option<Place>) {
    let Some((room, change)) = remove(state, nonce) else {
        return;
    };
    let me = state.me.as_ref().map(|me| me.name.clone());
    if let (Some(place), Some(me), Some(room)) = (place, me, state.find(&room))
        && let Some(update) = change.into_update(room, place, &me)
    {
        refresh::message_changed(room, &update);
        room.timeline.update_live(&update);
    }
    state.save_outbox();
}

/// Removes a change from the outbox after the node has rejected it permanently, and tells the user.
pub fn refused(state: &mut State, nonce: &Nonce, error: &ErrorFrame) {
    let Some((room, change)) = remove(state, nonce) else {
        return;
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
        state.save_outbox();
        return;
    }
    let text = format!("{} was rejected: {}", change.name(), error.message);
    report_dropped(state, room, &text);
    state.save_outbox();
}

/// Says in a note that a change is dropped. The note stays, because the user may not be looking at this moment.
pub(crate) fn report_dropped(state: &mut State, room: String, text: &str) {
    let text = sanitize_text(text, true);
    let shown = state.room().filter(|_| state.thread.is_none());
    if !shown.is_some_and(|shown| shown.name == room && keeps_notes(shown)) {
        state.flash_news(text.clone());
    }
    state.outbox.unwritten_notes.push((room, text));
}

/// Writes those notes once their rooms can keep them. The client calls this after each event.
pub(crate) fn write_notes(state: &mut State) {
    for (name, text) in std::mem::take(&mut state.outbox.unwritten_notes) {
        let now = state.now;
        match state.find(&name) {
            Some(room) if keeps_notes(room) => room.timeline.add_note(now, text, true),
            Some(_) => state.outbox.unwritten_notes.push((name, text)),
            None => {}
        }
    }
}

/// A room's first messages replace its timeline, and a note needs the newest messages.
fn keeps_notes(room: &TuiRoom) -> bool {
    let awaits_join = room.fresh && !room.is_direct() && room.membership == Membership::Joining;
    !awaits_join && !room.is_loading() && room.timeline.newer == HistoryEdge::End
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
            OutboxChange::Acknowledge { .. } => "the acknowledgement",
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
                update.text = Some(text.as_str().to_owned());
                update.edited = Some(place.ts);
            }
            OutboxChange::Delete { .. } => update.deleted = true,
            OutboxChange::React { emoji, on, .. } => {
                let mut reacted = message.clone();
                unsent::set_reaction(&mut reacted, &emoji, me, on);
                update.reactions = Some(reacted.reactions);
            }
            OutboxChange::Topic { .. } | OutboxChange::Acknowledge { .. } => {}
        }
        Some(update)
    }
}
