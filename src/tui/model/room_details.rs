//! The details of a room beside its messages. The client asks the node for these only while the room is shown.

use std::collections::{HashMap, HashSet};

use chat_protocol::requests::{NamedUser, ThreadSummary};
use chat_protocol::{MessageId, Ts};

use super::timeline::ItemPosition;

#[derive(Clone, Debug, Default)]
pub(crate) struct RoomDetails {
    /// The members of an open room, by name. Those of a private room are in `TuiRoom::members`.
    pub members: Vec<NamedUser>,
    pub has_members: bool,
    /// Whether the room is so large that the node has listed only some members.
    pub lacks_members: bool,
    /// The newest pinned messages.
    pub pins: Vec<MessageId>,
    /// The time of the oldest message in `pins`.
    pub oldest_pin: Option<Ts>,
    pub has_more_pins: bool,
    pub has_pins: bool,
    pub threads: Threads,
    /// The loaded messages up to this time come from the offline copy, and go when a node answers again.
    pub copied_until: Option<Ts>,
    /// The top item and its row at the time when the copied messages left, until the room has messages again.
    pub resume_at: Option<(ItemPosition, usize)>,
}

/// The threads of the loaded messages.
#[derive(Clone, Debug, Default)]
pub(crate) struct Threads {
    pub summaries: HashMap<MessageId, ThreadSummary>,
    /// The first message of each reply's thread, as the node has named it: the reply itself if the node knows none.
    pub roots: HashMap<MessageId, MessageId>,
    /// The replies that were also sent to the room.
    pub broadcasts: HashSet<MessageId>,
    /// The messages whose threads the client has to ask for, the most urgent last.
    pub due: Vec<MessageId>,
    /// False if the client has to ask for all loaded messages.
    pub is_current: bool,
    /// The replies that have mentioned the user since the room was opened.
    pub live_mentions: HashSet<MessageId>,
    /// For each thread that the user has read to its end since then, the time of its newest message.
    pub seen: HashMap<MessageId, Ts>,
    /// The message whose thread opens as soon as the client has joined.
    pub opens_after_join: Option<MessageId>,
}

impl RoomDetails {
    /// Makes the client ask for everything again. The old details stay on the screen until then.
    pub fn mark_stale(&mut self) {
        self.has_members = false;
        self.has_pins = false;
        self.threads.is_current = false;
    }
}
