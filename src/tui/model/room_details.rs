//! What the client knows of a room beside its messages. It asks the node for these only while the room is shown.

use std::cell::RefCell;
use std::collections::HashMap;

use chat_protocol::requests::{NamedUser, ThreadSummary};
use chat_protocol::{MessageId, Ts, Uid};

use crate::text::theme::{NAME_COLOURS, usual_name_colour};

/// A room remembers the colours of this many people, and then begins anew.
const COLOURED_PEOPLE_MAX: usize = 4096;

#[derive(Clone, Debug, Default)]
pub(crate) struct RoomDetails {
    /// The members of an open room, by name. Those of a private room are in `TuiRoom::members`.
    pub members: Vec<NamedUser>,
    pub has_members: bool,
    /// The newest pinned messages.
    pub pins: Vec<MessageId>,
    /// The time of the oldest message in `pins`.
    pub oldest_pin: Option<Ts>,
    pub has_more_pins: bool,
    pub has_pins: bool,
    pub threads: Threads,
    pub colours: NameColours,
}

/// The threads of the loaded messages.
#[derive(Clone, Debug, Default)]
pub(crate) struct Threads {
    pub summaries: HashMap<MessageId, ThreadSummary>,
    /// The first message of each reply's thread.
    pub roots: HashMap<MessageId, MessageId>,
    /// The messages whose threads the client has to ask for, the most urgent last.
    pub due: Vec<MessageId>,
    /// False if the client has to ask for all loaded messages.
    pub is_current: bool,
}

/// The colours of the names in a room. Names get theirs as they are first drawn, so this needs a `RefCell`.
#[derive(Clone, Debug, Default)]
pub(crate) struct NameColours(RefCell<HashMap<Uid, usize>>);

impl RoomDetails {
    /// Makes the client ask for everything again. The old details stay on the screen until then.
    pub fn mark_stale(&mut self) {
        (self.has_members, self.has_pins, self.threads.is_current) = (false, false, false);
    }
}

impl NameColours {
    /// Returns the index of a person's colour: the usual one, unless another is less used in this room.
    pub fn of(&self, uid: &Uid) -> usize {
        let mut given = self.0.borrow_mut();
        if let Some(colour) = given.get(uid) {
            return *colour;
        }
        if given.len() >= COLOURED_PEOPLE_MAX {
            given.clear();
        }
        let mut uses = [0_usize; NAME_COLOURS];
        given.values().for_each(|colour| uses[*colour] += 1);
        let usual = usual_name_colour(uid);
        let colours = (usual..usual + NAME_COLOURS).map(|colour| colour % NAME_COLOURS);
        let colour = colours.min_by_key(|colour| uses[*colour]).unwrap_or(usual);
        given.insert(uid.clone(), colour);
        colour
    }
}
