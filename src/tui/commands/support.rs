//! Helpers for the handlers of commands.

use chat_protocol::ClientFrame;

use crate::model::outcome::Outcome;
use crate::model::state::{PendingRequest, State};

pub(super) fn reject(text: impl Into<String>) -> Outcome {
    Err(text.into())
}

/// Splits a text into its first word and the trimmed rest.
pub(super) fn split_word(text: &str) -> (&str, &str) {
    let (word, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    (word, rest.trim())
}

/// Sends a request to the node, or returns an error if there is no connection.
pub(super) fn send_if_online(
    state: &mut State,
    purpose: PendingRequest,
    frame: ClientFrame,
) -> Outcome {
    state.check_online()?;
    Ok(vec![state.send_request(purpose, frame)])
}
