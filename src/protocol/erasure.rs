//! The placeholder for erased texts, and the change that erases a person.

use serde::{Deserialize, Serialize};

use super::event::Body;
use super::fact::Change;
use super::ids::Uid;

/// Stands in an event for a text or an emoji that was erased. No user can send it, because it has no visible character.
/// It is not empty, because an empty message is a tombstone, which has no id.
pub const ERASED_TEXT: &str = " ";

/// Readers see this for a message whose text was erased, until the edit or deletion reaches their node too.
const TEXT_TO_FOLLOW: &str = "…";

/// The change by which all that a user has written is erased. Nodes of version 0.2.0 pass it on as an unknown one.
#[derive(Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
enum ErasingChange {
    Erased { uid: Uid },
}

impl Change {
    pub(crate) fn erase(uid: Uid) -> Change {
        let change = serde_json::to_value(ErasingChange::Erased { uid });
        Change::Unknown(change.expect("plain data always becomes JSON"))
    }

    /// Returns the user whom this change erases.
    pub(crate) fn erased_user(&self) -> Option<Uid> {
        let Change::Unknown(change) = self else {
            return None;
        };
        let ErasingChange::Erased { uid } = ErasingChange::deserialize(change).ok()?;
        Some(uid)
    }
}

impl Body {
    /// Returns whether the event's text or emoji was erased.
    pub(crate) fn is_erased(&self) -> bool {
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
