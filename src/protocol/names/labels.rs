//! The names in the log that nobody types, and the labels under which readers see such rooms.

use std::collections::BTreeSet;

use super::letters::{JOINER, NON_JOINER};
use super::{OPEN_LABEL_PREFIX, PRIVATE_PREFIX, RoomName};
use crate::ids::Uid;
use crate::limits::ROOM_CHARS_MAX;

/// The names of conversations in the log begin like this. A private room's random id is shorter.
const CONVERSATION_PREFIX: &str = "&conversation0";

impl RoomName {
    /// Returns a private room's name in the log: `&` and a random id. Nobody can type such a name, because
    /// [`RoomName::parse`] refuses it. The members of the room see a label instead.
    pub fn of_private_room(id: &Uid) -> RoomName {
        RoomName(format!("{PRIVATE_PREFIX}{id}").into())
    }

    /// Returns whether this is a private room's random name in the log. Returns false for a room that was created open
    /// and made private later, because the log keeps that room's old name.
    pub fn is_of_private_room(&self) -> bool {
        self.0.starts_with(PRIVATE_PREFIX)
    }

    /// Returns the name in the log of the conversation of exactly these people. It is the same on every node, so that
    /// two people who begin the conversation at once get one room.
    pub fn of_conversation(people: &BTreeSet<Uid>) -> RoomName {
        let ids: Vec<&str> = people.iter().map(Uid::as_str).collect();
        let hash = blake3::hash(ids.join(" ").as_bytes()).to_hex();
        RoomName(format!("{CONVERSATION_PREFIX}{}", &hash[..19]).into())
    }

    /// Returns whether this is the name in the log of a conversation of three or more people.
    pub fn is_of_conversation(&self) -> bool {
        self.0.starts_with(CONVERSATION_PREFIX)
    }

    /// Returns the name by which a node and a web bridge identify a private room, such as `&k7q2m4zt5a3c&leads`. It
    /// joins the room's random name in the log with the label that the browsers show.
    pub fn with_label(&self, label: &RoomName) -> RoomName {
        RoomName(format!("{self}{PRIVATE_PREFIX}{label}").into())
    }

    /// Splits a name from [`RoomName::with_label`] into two parts: the room's name in the log, and the label that
    /// readers see, such as `&leads` or `design`. Without a label, both parts are the room's name.
    pub fn split_label(&self) -> (RoomName, &str) {
        match self.0.rfind(PRIVATE_PREFIX).filter(|at| *at > 0) {
            Some(at) => {
                let open = self.0[at + 1..].strip_prefix(OPEN_LABEL_PREFIX);
                (RoomName(self.0[..at].into()), open.unwrap_or(&self.0[at..]))
            }
            None => (self.clone(), &self.0),
        }
    }

    /// Returns this name as the label of a renamed open room, which differs from all labels of private rooms.
    pub fn as_open_label(&self) -> RoomName {
        RoomName(format!("{OPEN_LABEL_PREFIX}{self}").into())
    }

    /// Undoes [`RoomName::as_open_label`]; `None` for the label of a private room.
    pub fn open_label(&self) -> Option<&str> {
        self.0.strip_prefix(OPEN_LABEL_PREFIX)
    }

    /// Returns another label for a private room whose label is taken: `leads-2` for `leads`, shortened if necessary.
    pub fn numbered(&self, number: u32) -> RoomName {
        let tail = format!("-{number}");
        let kept: String = self.0.chars().take(ROOM_CHARS_MAX - tail.len()).collect();
        let kept = kept.trim_end_matches([JOINER, NON_JOINER]);
        RoomName(format!("{kept}{tail}").into())
    }
}
