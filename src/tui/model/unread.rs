//! The user's unread counts. The node counts; the client adds only the messages that arrive afterwards.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use chat_protocol::requests::FirstUnread;
use chat_protocol::server::Message;
use chat_protocol::{MessageId, Origin, Seq, Ts, Uid, VersionVector};

/// Maximum number of remembered notifications. The frames about one message follow each other closely.
pub(crate) const RECENT_NOTIFICATIONS_MAX: usize = 256;

/// A room's unread messages: the node's last count, and the messages that it does not include.
#[derive(Clone, Debug, Default)]
pub(crate) struct UnreadCount {
    pub unread: u32,
    pub mentions: u32,
    /// Those of `mentions` that a followed thread counts too.
    pub in_threads: u32,
    /// Whether unread replies were left to their threads. An edit can turn one into a mention.
    pub has_folded: bool,
    /// The oldest message of the node's count.
    pub first: Option<FirstUnread>,
    /// The events that the node's count includes.
    pub since: Option<Arc<VersionVector>>,
    /// The events of the last count that has rung. Their messages do not ring again when they arrive.
    pub rung_for: Option<Arc<VersionVector>>,
    pub live: Vec<LiveUnread>,
    /// Whether the node has counted in this session.
    pub is_known: bool,
    /// Whether the client has to ask the node again.
    pub is_stale: bool,
    /// Whether the user has read the room since the last request, whose answer is therefore out of date.
    pub was_read_since_asked: bool,
    /// Whether the user has marked the room as unread. Looking at it then does not mark it as read.
    pub is_marked: bool,
    pub opening: Opening,
    /// Whether the view has jumped, and may have skipped unread messages. Nothing more counts as read until the screen
    /// reaches back to the first of them.
    pub has_jumped: bool,
    /// The last message up to which the client has reported a part of the room as read.
    pub read_up_to: Option<Ts>,
}

/// An unread message that has arrived after the node's count.
#[derive(Clone, Debug)]
pub(crate) struct LiveUnread {
    pub id: MessageId,
    pub uid: Uid,
    pub ts: Ts,
    pub origin: Origin,
    pub seq: Seq,
    pub is_mention: bool,
    /// Whether a followed thread counts it too.
    pub is_in_thread: bool,
}

/// Whether the view has gone to the room's first unread message. Before that, the room is not marked as read.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum Opening {
    #[default]
    Due,
    /// The client has requested the page with this message.
    Loading(MessageId),
    Done,
}

/// The requests for counts that are due, apart from those for open rooms.
#[derive(Clone, Debug, Default)]
pub(crate) struct Counting {
    /// Whether the node has answered or refused this session's first request. Less urgent requests wait for that.
    pub has_answer: bool,
    pub are_all_stale: bool,
    /// Whether the client has reconnected, and not counted since.
    pub may_have_missed: bool,
    /// Rooms that are not open, and that the answer may open.
    pub stale_rooms: BTreeSet<String>,
    /// The newest message that has notified the user in each such room. It rings once the room is listed.
    pub pending_notifications: Vec<Message>,
    /// The messages that have notified from outside their rooms. Each may come again, in another notice or after a join.
    pub announced: RecentIds,
    /// The rooms and times of the newest messages that have rung. A thread's state tells only the time of its last reply.
    pub recent_bells: VecDeque<(String, Ts)>,
    /// The replies that are mentions, and whose `new_message` may still be on its way.
    pub notifying_replies: RecentIds,
    /// When a request has last failed, so that the next one waits.
    pub failed_at: Option<Ts>,
    /// The log that the node writes, if it has named that in this session.
    pub origin: Option<Origin>,
    /// That of the previous session, until the client has compared the two.
    pub former_origin: Option<Origin>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct RecentIds(VecDeque<MessageId>);

impl RecentIds {
    pub fn push(&mut self, id: MessageId) {
        self.0.truncate(RECENT_NOTIFICATIONS_MAX - 1);
        self.0.push_front(id);
    }

    pub fn contains(&self, id: &MessageId) -> bool {
        self.0.contains(id)
    }
}

impl UnreadCount {
    pub fn mentions_in_threads(&self) -> u32 {
        self.in_threads
            + self
                .live
                .iter()
                .filter(|message| message.is_in_thread)
                .count() as u32
    }

    /// Returns the oldest unread message, if the client knows it.
    pub fn oldest(&self) -> Option<FirstUnread> {
        let live = self.live.iter().min_by_key(|live| live.ts);
        let live = live.map(|live| FirstUnread {
            id: live.id.clone(),
            ts: live.ts,
        });
        if self.unread > 0 && self.first.is_none() {
            return None;
        }
        self.first
            .clone()
            .into_iter()
            .chain(live)
            .min_by_key(|first| first.ts)
    }
}
