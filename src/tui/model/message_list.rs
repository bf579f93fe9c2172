//! A panel that lists messages: the user's mentions and replies, saved or lost messages, or the pins or files of a room.

use std::collections::{HashMap, HashSet};

use chat_protocol::server::Message;
use chat_protocol::{MessageId, RoomRef, Ts};

use super::live_list::Freshness;
use super::picker::Picker;

#[derive(Clone, Debug)]
pub(crate) struct MessageList {
    pub kind: ListKind,
    /// The messages, the newest first.
    pub list: Picker<Message>,
    pub unread: HashSet<MessageId>,
    /// The times of the reminders of saved messages.
    pub reminders: HashMap<MessageId, Ts>,
    /// The time before which older messages may follow.
    pub next: Option<Ts>,
    pub is_loading: bool,
    /// Whether the messages come from the offline copy.
    pub is_copy: bool,
    /// Whether the node is still building its index, so that the list may lack messages.
    pub is_incomplete: bool,
    /// Why the last request has failed.
    pub failure: Option<String>,
    pub freshness: Freshness,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ListKind {
    Mentions,
    Pins(RoomRef),
    Files(RoomRef),
    Saved,
    /// Only this device has these messages, after a restore from a backup.
    Lost,
}
