//! A draft as the client saves it.

use chat_protocol::{Nonce, Ts, Uid};
use serde::{Deserialize, Serialize};

use crate::input::composer::ComposerSnapshot;

/// Unsent text from a room's composer (the text field), as the client saves it in a file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Draft {
    /// Identifies the draft in the file, where another running client may save a second draft for the same room.
    pub nonce: Nonce,
    pub room: String,
    /// For a direct conversation: the other user's id, if known. The draft is restored only into a conversation with
    /// that user.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub with: Option<Uid>,
    pub ts: Ts,
    #[serde(flatten)]
    pub written: ComposerSnapshot,
}
