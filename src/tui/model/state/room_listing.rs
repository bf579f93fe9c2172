//! The rooms that the node lists, and what the client does with its next list.

use std::collections::HashMap;

use chat_protocol::Ts;

#[derive(Clone, Debug, Default)]
pub(crate) struct RoomListing {
    /// The names of the rooms in the node's latest room list, which Tab completes.
    pub names: Vec<String>,
    /// Whether to request the list of rooms as soon as there is a connection, for example because an unread count may
    /// be wrong.
    pub is_stale: bool,
    /// Whether to open all rooms that the user has joined on any device. The client does so as soon as it has the list
    /// of rooms, and then sets this to false.
    pub opens_own_rooms: bool,
    /// For each direct conversation that the user has closed, the time of its newest message. The user's own messages
    /// reopen the conversation only if they are newer, because a node may still echo older ones. Any message from the
    /// other person reopens it.
    pub closed_conversations: HashMap<String, Ts>,
}
