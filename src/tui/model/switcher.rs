//! The state of the switcher, and its entries.

use chat_protocol::server::RoomInfo;
use chat_protocol::slash_commands::TerminalCommand;

use crate::input::keys::Action;
use crate::model::picker::Picker;

#[derive(Clone, Debug, Default)]
pub struct Switcher {
    pub list: Picker<SwitcherEntry>,
    /// The rooms that the node has listed.
    pub(crate) server_rooms: Vec<RoomInfo>,
    /// The user has pressed Enter before the node has found the typed name.
    pub(crate) is_accepted: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SwitcherEntry {
    pub target: EntryTarget,
    /// The entry's name, already sanitized for display, so that the indexes in `marks` refer to the shown text.
    pub label: String,
    /// The indexes of the label's visible characters that match the query.
    pub marks: Vec<usize>,
    /// A short description.
    pub note: String,
    /// The keyboard shortcut of the entry's action; empty if there is none.
    pub keys: String,
    pub unread: u32,
    /// The number of unread messages that are meant for this user, such as mentions.
    pub urgent: u32,
}

/// The place or action that an entry leads to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EntryTarget {
    /// A room or conversation that is already open in the client.
    Open(String),
    Person(String),
    /// A direct conversation with a user whose `name` now belongs to somebody else.
    Former {
        room: String,
        name: String,
    },
    /// A room that the user has yet to join.
    Enter(String),
    Act(Action),
    Command(TerminalCommand),
}
