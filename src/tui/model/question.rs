//! A question of `chat ask`. Its author has added both 👍 and 👎, so that an answer is one click.

use chat_protocol::requests::APPROVAL_NONCE_WORD;
use chat_protocol::server::Message;

/// The reactions that answer a question, and what they mean.
pub(crate) const ANSWERS: [(&str, &str); 2] = [("👍", "yes"), ("👎", "no")];

/// Returns what this reaction means, if the author offers it as an answer. The author's own one is then no vote.
pub(crate) fn offered_answer(message: &Message, emoji: &str) -> Option<&'static str> {
    let (_, meaning) = ANSWERS.iter().find(|(answer, _)| *answer == emoji)?;
    is_question(message).then_some(meaning)
}

/// Returns whether the message is a question that still offers its answers.
pub(crate) fn is_question(message: &Message) -> bool {
    let parts = message.nonce.as_str().split_once('-');
    parts.is_some_and(|(word, _)| word == APPROVAL_NONCE_WORD)
        && ANSWERS.iter().all(|(emoji, _)| {
            let names = message.reactions.get(*emoji);
            names.is_some_and(|names| names.contains(&message.from))
        })
}
