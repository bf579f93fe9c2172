//! The selected message.

use chat_protocol::{MessageId, Nonce, Ts};

use super::event::OutboxEntry;
use super::room::ScrollPosition;
use super::timeline::Post;

/// Identifies a message that can be selected.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum MessageTarget {
    Post(MessageId),
    /// A message of this user that no node has acknowledged.
    Pending(Nonce),
}

/// The data of a selected message.
#[derive(Clone, Copy, Debug)]
pub enum SelectedMessage<'a> {
    Post(&'a Post),
    Pending(&'a OutboxEntry),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Selection {
    pub target: MessageTarget,
    /// When the client last checked that the message is visible, so that it does not check again at every clock tick.
    pub(crate) checked_at: Ts,
    /// Whether the user has pressed the delete key, and the client waits for the confirmation.
    pub deleting: bool,
    /// The position at which the view was pinned for the selection, so that new messages do not scroll it. If the
    /// position is unchanged when the selection ends, the view follows new messages again.
    pub(crate) held_position: Option<ScrollPosition>,
}
