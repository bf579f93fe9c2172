//! The user's preferences, and the places where the user has been reading.

use chat_protocol::requests::UserPreferences;
use chat_protocol::{MessageId, Ts};

use crate::model::room::ScrollPosition;

#[derive(Clone, Debug, Default)]
pub(crate) struct Personal {
    /// The preferences from the node's latest frame about them.
    pub preferences: UserPreferences,
    /// Whether such a frame has arrived.
    pub has_preferences: bool,
    /// When sending a muted room has last failed, so that the next attempt waits.
    pub muting_failed_at: Option<Ts>,
    /// The places to which the user can go back, the last one last.
    pub visits: Vec<Visit>,
    /// The place to which the user is going back, until its messages have loaded.
    pub returning: Option<Visit>,
}

/// A place that the user has left for another room, or by a jump.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Visit {
    pub room: String,
    pub position: ScrollPosition,
    /// A message at that position, by which the client can load it again.
    pub anchor: Option<MessageId>,
    /// The message to which the user had jumped past unread ones. Going back marks it again.
    pub jumped_to: Option<MessageId>,
    /// The open thread's first message, and the position in it.
    pub thread: Option<(MessageId, ScrollPosition)>,
    /// The query, if the user has left from its results.
    pub search: Option<String>,
}
