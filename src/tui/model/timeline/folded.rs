//! The replies that a room leaves to their threads.

use std::collections::{HashMap, HashSet};

use chat_protocol::MessageId;

use super::{ItemPosition, Timeline, WINDOW_ITEMS_MAX};

/// Maximum number of hidden replies in a full window, so that a long thread leaves space for the room's own messages.
const HIDDEN_MAX: usize = WINDOW_ITEMS_MAX * 3 / 5;

#[derive(Clone, Debug, Default)]
pub(crate) struct FoldedReplies {
    pub hidden: HashSet<MessageId>,
    /// The replies in whose place the room shows a pointer to their thread.
    pub pointers: HashMap<MessageId, ThreadPointer>,
    /// `None` if the messages have changed since the last folding.
    pub inputs: Option<FoldInputs>,
    /// Whether the window lacks replies, and must be reloaded to show them.
    pub has_dropped: bool,
}

/// Apart from the messages, the folding depends on these.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FoldInputs {
    pub is_on: bool,
    pub first_unread: Option<ItemPosition>,
    pub urgent_messages: usize,
    pub groups: usize,
    /// The room's followed threads that have unread replies, with their numbers.
    pub unread_threads: Vec<(MessageId, u32)>,
    /// The thread that is open beside the room, and so needs no pointer.
    pub open_thread: Option<MessageId>,
}

/// A line that leads to replies which the user would otherwise miss.
#[derive(Clone, Debug)]
pub(crate) struct ThreadPointer {
    pub root: MessageId,
    /// The node's count, which is 0 unless the user follows the thread.
    pub new_replies: u32,
    pub first_new: Option<MessageId>,
    /// The new replies that mention the user. The pointer quotes them, because reading the room may read them too.
    pub mentions: Vec<MessageId>,
}

impl Timeline {
    pub(crate) fn pointer(&self, id: &MessageId) -> Option<&ThreadPointer> {
        self.folded.pointers.get(id)
    }

    /// Returns whether only its thread shows the text of this message.
    pub(crate) fn is_folded(&self, id: &MessageId) -> bool {
        self.folded.hidden.contains(id) || self.folded.pointers.contains_key(id)
    }

    /// Drops the oldest hidden replies beyond their limit. The outermost stay, because pagination needs their times.
    pub(super) fn drop_hidden_replies(&mut self) {
        if self.items.len() <= WINDOW_ITEMS_MAX || self.folded.hidden.len() <= HIDDEN_MAX {
            return;
        }
        let ids = self.messages_newest_first().map(|message| &message.id);
        let mut surplus = Vec::from_iter(
            ids.filter(|id| self.folded.hidden.contains(*id))
                .skip(HIDDEN_MAX)
                .cloned(),
        );
        surplus.pop();
        for place in surplus.iter().filter_map(|id| self.positions.remove(id)) {
            self.items.remove(&place);
        }
        self.skipped += surplus.len();
        self.folded.has_dropped = true;
    }
}
