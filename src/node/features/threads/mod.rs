//! Threads. A thread has no events of its own: it is a message with its replies, which the store indexes.
//!
//! | file | job |
//! |---|---|
//! | `replies` | the summaries of threads, the replies of one, and "also send to the room" |
//! | `following` | who follows a thread, and since when |
//!
//! Every answer about a followed thread has counts of unread replies, so `unread/followed_threads.rs` has the requests that
//! follow, read and list threads.

mod following;
mod replies;

pub(crate) use self::following::{ReplyEffect, UserThread, following_since, reply_effect};
pub(crate) use self::replies::{show_broadcast, show_broadcasts};
use crate::handler::routes;

routes! {
    Threads => member replies::summaries,
    Thread => member replies::page,
    BroadcastReply => member replies::broadcast,
}
