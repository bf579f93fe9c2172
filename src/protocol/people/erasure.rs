//! The placeholder for erased texts, and the change that erases a person.

use crate::event::Body;
use crate::fact::Change;
use crate::fact::extensions::ExtensionChange;
use crate::ids::Uid;

/// Stands in an event for a text or an emoji that was erased. No user can send it, because it has no visible character.
/// It is not empty, because an empty message is a tombstone, which has no id.
pub const ERASED_TEXT: &str = " ";

/// Readers see this for a message whose text was erased, until the edit or deletion reaches their node too.
const TEXT_TO_FOLLOW: &str = "…";

impl Change {
    pub fn erase(uid: Uid) -> Change {
        ExtensionChange::Erased { uid }.into_change()
    }

    /// Returns the user whom this change erases.
    pub fn erased_user(&self) -> Option<Uid> {
        match self.extension()? {
            ExtensionChange::Erased { uid } => Some(uid),
            _ => None,
        }
    }
}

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
