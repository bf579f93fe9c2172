//! Sends a message that becomes urgent once a node has stored it.

use crate::files::attaching;
use crate::model::device_settings::FollowUpKind;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::writing::{outbox, sending};

pub fn send(state: &mut State, text: &str) -> Outcome {
    // Only one message can be the urgent one, so the text must not be split.
    sending::parse(text)?;
    let is_conversation = state.room().is_some_and(|room| room.is_conversation());
    if !is_conversation && chat_markup::signed_mentions(text).is_empty() {
        return Err("a page must mention a person or a group with @".to_owned());
    }
    attaching::send(state, text, state.links.answered.clone())?;
    outbox::follow_last_with(state, FollowUpKind::Urgent);
    Ok(())
}
