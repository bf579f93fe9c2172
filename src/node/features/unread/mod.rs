//! Unread messages and mentions. The node alone counts them; a client adds only the messages that arrive afterwards.
//!
//! No count is stored, so none can go wrong after an edit, an expiry or a partition. Each request reads the log, and takes time
//! for each unread message. Nothing else adds to that: the store's mention index finds the mentions in other rooms, and a count
//! skips the logs without news in a room.
//!
//! | file | job |
//! |---|---|
//! | `read_marker`, `marks` | how far a user has read a room; marking messages as unread or read |
//! | `counts`, `counter`, `folding` | the request `unread`, the count in one room, and which replies count there |
//! | `mentions`, `messages`, `open_lists` | the lists of mentions and of all unread messages; keeping the latter between its pages |
//! | `followed_threads`, `thread_lists` | following and reading threads, and finding those of a user |
//! | `mention_notices` | the job that tells people of mentions that their clients cannot see |
//! | `receipts` | what an IRC client has received |

mod counter;
mod counts;
mod folding;
mod followed_threads;
mod marks;
mod mention_notices;
mod mentions;
mod messages;
mod open_lists;
mod read_marker;
mod receipts;
mod thread_lists;

use std::sync::Mutex;

use chat_common::lock::lock;
use chat_protocol::Uid;
use chat_protocol::requests::RoomReceipts;

pub(crate) use self::counter::Counter;
pub(crate) use self::counts::{count_mentions, is_read_individually, with_counter};
pub(crate) use self::marks::show_marks;
pub(crate) use self::mention_notices::{MentionQueue, start_mention_notices};
use self::open_lists::OpenLists;
pub(crate) use self::read_marker::show_read;
use self::receipts::Receipts;
use crate::handler::routes;
use crate::store::ReadPlaces;

/// Maximum counts of unread messages at a time: half of the store's readers.
const COUNTS_AT_ONCE: usize = 2;

pub(crate) struct UnreadState {
    /// Lets only some of the store's readers count unread messages, so that joins and history never wait for counts.
    counting: ReadPlaces,
    open_lists: Mutex<OpenLists>,
    receipts: Mutex<Receipts>,
}

impl UnreadState {
    pub(crate) fn new() -> UnreadState {
        UnreadState {
            counting: ReadPlaces::new(COUNTS_AT_ONCE),
            open_lists: Mutex::default(),
            receipts: Mutex::default(),
        }
    }

    /// Takes the receipts that a client has saved at another node.
    pub(crate) fn hear_receipts(&self, uid: Uid, client: String, rooms: RoomReceipts) {
        lock(&self.receipts).replace(uid, client, rooms);
    }

    #[cfg(test)]
    pub(crate) fn counting(&self) -> &ReadPlaces {
        &self.counting
    }
}

routes! {
    Read => member read_marker::move_read_marker,
    Unread => member counts::counts,
    UnreadMessages => member messages::messages,
    Mentions => member mentions::mentions,
    MarkUnread => member marks::mark_unread,
    MarkRead => member marks::mark_read,
    ReadUpTo => member marks::read_up_to,
    ReadMessage => member marks::read_message,
    Receipts => member receipts::save_or_show,
    ThreadState => member followed_threads::thread_state,
    FollowThread => member followed_threads::follow_thread,
    ReadThread => member followed_threads::read_thread,
    FollowedThreads => member followed_threads::followed_threads,
}
