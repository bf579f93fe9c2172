//! Threads. A thread is a message with the messages of its own room whose chain of replies leads to it. A node does not
//! check what a message replies to, so a chain ends at a message that is missing, in another room, or not older.
//!
//! Each node derives an index of the threads from its own log, so that no request has to walk a chain.
//!
//! - `indexer` changes the index together with the messages, and `rows` writes its rows.
//! - `replies` reads one thread, and `participants` says who takes part in which threads.
//!
//! The index is never replicated, and knows nothing of accounts.

mod indexer;
mod participants;
mod replies;
mod rows;

pub(super) use self::indexer::{CURSOR, ThreadIndexer};
pub(crate) use self::participants::Participant;
pub(crate) use self::replies::{Broadcasts, Thread, ThreadMessage};
pub(super) use self::rows::add_followers;

/// The number of a thread in this node's index.
type Tid = i64;
