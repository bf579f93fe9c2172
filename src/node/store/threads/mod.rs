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

/// - `threads`: `root` is the id of the first message, and `key` its hash, by which marks name the thread. `shown` counts
///   the messages that are not deleted, the first one too, and `last` is the time of the newest. `native` counts those
///   of them that no import has brought.
/// - `thread_messages`: the messages of each thread, with their [participants](Participant). `foreign_rid` is the room
///   of a first message that answers one in another room, because a claim can show both rooms as one.
/// - `thread_turns`: when each participant has written or was named.
/// - `thread_participants`: the threads of each participant. `hour` is that of `last`, so most replies change no row here.
pub(super) const TABLES: &str = "
DELETE FROM meta WHERE key GLOB 'threads/*' AND (
  (SELECT count(*) FROM sqlite_schema WHERE type = 'table' AND name GLOB 'thread*') < 4
  OR EXISTS (SELECT 1 FROM sqlite_schema WHERE name = 'texts_with_at_sign'));
CREATE TABLE IF NOT EXISTS threads (
  tid INTEGER PRIMARY KEY, rid INTEGER NOT NULL, root TEXT NOT NULL, key TEXT NOT NULL,
  first INTEGER NOT NULL, last INTEGER NOT NULL, shown INTEGER NOT NULL, native INTEGER NOT NULL);
CREATE INDEX IF NOT EXISTS threads_by_key ON threads (key);
CREATE TABLE IF NOT EXISTS thread_messages (
  tid INTEGER NOT NULL, ts INTEGER NOT NULL, oid INTEGER NOT NULL, seq INTEGER NOT NULL, id TEXT NOT NULL,
  is_shown INTEGER NOT NULL, is_native INTEGER NOT NULL, participants TEXT NOT NULL, foreign_rid INTEGER,
  PRIMARY KEY (tid, ts, oid)) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS thread_messages_by_id ON thread_messages (id);
CREATE INDEX IF NOT EXISTS foreign_replies ON thread_messages (foreign_rid) WHERE foreign_rid IS NOT NULL;
CREATE TABLE IF NOT EXISTS thread_turns (
  tid INTEGER NOT NULL, who TEXT NOT NULL, ts INTEGER NOT NULL, oid INTEGER NOT NULL,
  PRIMARY KEY (tid, who, ts, oid)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS thread_participants (
  tid INTEGER NOT NULL, who TEXT NOT NULL, spelling TEXT, rid INTEGER NOT NULL, hour INTEGER NOT NULL,
  PRIMARY KEY (tid, who)) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS threads_by_participant ON thread_participants (who, rid, hour);
";
