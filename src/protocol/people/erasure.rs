//! The placeholder for erased texts.

use crate::event::Body;

/// Stands in an event for a text or an emoji that was erased. No user can send it, because it has no visible character.
/// It is not empty, because an empty message is a tombstone, which has no id.
pub const ERASED_TEXT: &str = " ";

/// Readers see this for a message whose text was erased, until the edit or deletion reaches their node too.
const TEXT_TO_FOLLOW: &str = "…";

impl Body {
    /// Returns whether the event's text or emoji was erased.
    pub fn is_erased(&self) -> bool {
        match self {
            Body::Message { text, .. } | Body::Edit { text, .. } => text.as_str() == ERASED_TEXT,
            Body::React { emoji, .. } => emoji == ERASED_TEXT,
            Body::Delete { .. } | Body::Topic { .. } => false,
        }
    }
}

/// Returns what readers see for a stored text.
pub fn shown_text(stored: &str) -> String {
    match stored {
        ERASED_TEXT => TEXT_TO_FOLLOW.to_owned(),
        text => text.to_owned(),
    }
}
