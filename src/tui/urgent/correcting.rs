//! An urgent message keeps paging the people whom its first text named. After an edit that names others, the client
//! offers to resolve it, and to send the corrected text as a new urgent message.

use chat_markup::{fold_name, signed_mentions};
use chat_protocol::MessageId;
use chat_protocol::requests::Urgency;

use super::sending;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::unsent;

/// The client calls this when it has queued an edit in the shown room, which still has the old text.
pub fn offer(state: &mut State, id: &MessageId, text: &str) {
    let is_urgent = state
        .urgent_message(id)
        .is_some_and(|urgent| urgent.state != Urgency::Resolved)
        || state.attention.not_urgent.as_ref() == Some(id);
    let Some(room) = state.room().filter(|_| is_urgent) else {
        return;
    };
    let before = room
        .timeline
        .message(id)
        .and_then(|message| message.text.as_deref());
    let before = names_in(before.unwrap_or_default());
    let room = room.name.clone();
    let mut added = names_in(text);
    added.retain(|name| !before.contains(name));
    if !added.is_empty() {
        let added = added.join(", @");
        state.add_note(&room, format!("an edit pages nobody. To page @{added} with the corrected text, and stop the first page, type /page"));
        state.attention.corrected = Some(id.clone());
    }
}

/// Handles `/page` without a text.
pub fn page_again(state: &mut State) -> Outcome {
    let corrected = state
        .attention
        .corrected
        .as_ref()
        .and_then(|id| state.room()?.timeline.message(id));
    let message = corrected
        .filter(|message| !message.deleted)
        .ok_or("what is urgent? /page @NAME TEXT")?
        .clone();
    let text = unsent::pending_text(state, &message.id)
        .map(str::to_owned)
        .or(message.text);
    sending::send(state, &text.unwrap_or_default())?;
    state.attention.corrected = None;
    state.attention.replacing = state
        .outbox
        .entries
        .last()
        .map(|own| (own.nonce.clone(), message.id));
    Ok(())
}

fn names_in(text: &str) -> Vec<String> {
    let mentions = signed_mentions(text);
    let longest = mentions.iter().filter_map(|readings| readings.last());
    longest
        .map(|reading| fold_name(reading.trim_end_matches('.')))
        .collect()
}
