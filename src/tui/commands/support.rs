//! Helpers for the handlers of commands.

use crate::model::outcome::Outcome;

pub(super) fn reject(text: impl Into<String>) -> Outcome {
    Err(text.into())
}

/// People guess forms such as `/app revoke cron`, which must not create something with the name `revoke`.
pub(super) fn is_verb(word: &str) -> bool {
    [
        "create", "new", "add", "set", "list", "delete", "remove", "revoke",
    ]
    .contains(&word)
}

/// Splits a text into its first word and the trimmed rest.
pub(super) fn split_word(text: &str) -> (&str, &str) {
    let (word, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    (word, rest.trim())
}
