//! Finds links to messages in a text.

use chat_protocol::MessageId;
use chat_protocol::message_link::message_of;

/// Returns the message that the first link in a text leads to.
pub(crate) fn first_in(text: &str) -> Option<MessageId> {
    if !text.contains('#') {
        return None;
    }
    let words = text.split_whitespace();
    words
        .map(|word| word.trim_end_matches(['.', ',', ';', ':', '!', '?', ')', '>', '"']))
        .find_map(message_of)
}
