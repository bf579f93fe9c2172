//! The state of the reaction picker.

use chat_protocol::MessageId;

use crate::model::picker::Picker;

#[derive(Clone, Debug)]
pub struct ReactionPicker {
    /// The message to react to.
    pub(crate) id: MessageId,
    pub list: Picker<ReactionOption>,
}

/// An emoji to react with.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReactionOption {
    pub emoji: String,
    /// The name without colons, or an empty string if the emoji has none.
    pub name: String,
    /// The number of users who have reacted with this emoji.
    pub count: usize,
    /// Whether the signed-in user has reacted with this emoji. If the user chooses the emoji again, the reaction is
    /// removed.
    pub mine: bool,
    /// The effect of the emoji besides the reaction, such as pinning the message.
    pub effect: Option<&'static str>,
}
