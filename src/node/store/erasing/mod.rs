//! Removes deleted texts and erased people from the node's files.
//!
//! Erasing has two steps. The first changes rows: each node follows all logs with a cursor, and overwrites the texts
//! that an edit or a deletion has made obsolete. The event keeps its position, author and nonce. The second step *wipes*
//! the files: it removes the copies that SQLite has left in unused space and in the write-ahead log.
//!
//! - `findings` reads the logs, and says what has to be erased.
//! - `rows` erases it, and `duplicates` helps to find all copies.
//! - `wiping` has the second step, for which `pages` and `unclean_pages` find the copies. The search index wipes its own
//!   files with them.
//!
//! The cost depends on what is erased, not on the size of the history. Expiry has no event, so the table
//! `removed_messages` lists expired messages. The search index deletes words in place, by FTS5's `secure-delete`. After
//! each commit, a writer finds the pages with copies in the write-ahead log and cleans them, so only the first wipe
//! after a start reads the whole file.

mod duplicates;
mod findings;
mod pages;
mod rows;
mod unclean_pages;
mod wiping;

use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::{Body, Uid};
use rusqlite::{Connection, OptionalExtension};

pub(super) use self::duplicates::{duplicates, remember_duplicate};
pub(crate) use self::findings::Findings;
pub(crate) use self::pages::has_page_access;
pub(super) use self::pages::{can_clean_pages, clean_pages, scan_pages};
pub(super) use self::unclean_pages::UncleanPages;
pub(super) use self::wiping::{WalStep, WipeStep, ask_for_wipe, count_wal_clearing};
use super::writing::commit::Outcome;
use super::writing::writer::WriteRequest;
use super::{Committed, Store, StoreError};

/// The pause after a wipe, so that one wipe serves a burst of edits.
const WIPE_PAUSE: Duration = Duration::from_secs(2);

/// A wipe by `VACUUM` takes time in proportion to the file, so its pause is a second for each so many bytes.
const WIPED_BYTES_PER_S: u64 = 1024 * 1024;

/// The longest pause. With the time for two wipes, an erased text has left the files within ten minutes.
const WIPE_PAUSE_MAX: Duration = Duration::from_secs(7 * 60);

/// A transaction with this many events of other nodes shows that this node is catching up.
const BACKLOG_EVENTS_MIN: usize = 128;

impl Store {
    /// Erases the next obsolete texts, and what the users in `people` have left. Returns whether more may follow.
    ///
    /// # Errors
    /// `Unavailable`, `Damaged`, `Closed`.
    pub(crate) async fn erase_next(&self, people: Vec<Uid>) -> Result<bool, StoreError> {
        let findings = self.read(move |reader| reader.findings(people)).await?;
        let more = findings.more;
        if findings.is_worth_writing() {
            self.send_request(|reply| WriteRequest::Erase(Box::new(findings), reply))
                .await?;
        }
        Ok(more)
    }

    /// Returns whether the store has fetched many events at once within this time.
    pub(crate) fn has_fetched_backlog(&self, within: Duration) -> bool {
        lock(&self.shared.backlog_seen).is_some_and(|seen| seen.elapsed() < within)
    }

    /// Counts the commits that have erased or removed something.
    pub(crate) fn erasures(&self) -> u64 {
        self.shared
            .erasures
            .load(std::sync::atomic::Ordering::Acquire)
    }

    /// Waits for a commit after which [`Store::erase_next`] may have work.
    pub(crate) async fn erasing_wanted(&self) {
        self.shared.erasing_wanted.notified().await;
    }

    /// Waits for a commit after which [`Store::wipe`] has work.
    pub(crate) async fn wiping_wanted(&self) {
        self.shared.wiping_wanted.notified().await;
    }
}

/// Returns how long to wait after a wipe of the connection's file.
pub(super) fn pause_after_wipe(conn: &Connection) -> rusqlite::Result<Duration> {
    if can_clean_pages(conn)? {
        return Ok(WIPE_PAUSE);
    }
    let number = |name| conn.pragma_query_value(None, name, |row| row.get::<_, u32>(0));
    let bytes = u64::from(number("page_count")?) * u64::from(number("page_size")?);
    Ok(Duration::from_millis(1000 * bytes / WIPED_BYTES_PER_S).min(WIPE_PAUSE_MAX))
}

/// Returns whether the event may have made a text obsolete, or has brought one that is obsolete already.
pub(super) fn may_need_erasing(committed: &Committed) -> bool {
    match (&committed.event.body, &committed.outcome) {
        (Body::Message { .. }, Outcome::Message(view)) => view.deleted || view.edited.is_some(),
        (Body::Message { .. } | Body::Edit { .. } | Body::Delete { .. }, _) => true,
        (Body::React { .. } | Body::Topic { .. }, _) => false,
    }
}

pub(super) fn is_backlog(committed: &[Committed]) -> bool {
    committed.iter().filter(|item| !item.local).count() >= BACKLOG_EVENTS_MIN
}

/// Returns a number from the table `meta`, or 0 if there is none.
pub(super) fn meta_number(conn: &Connection, key: &str) -> Result<i64, StoreError> {
    let number = conn
        .prepare_cached("SELECT CAST(value AS INTEGER) FROM meta WHERE key = ?1")?
        .query_row([key], |row| row.get(0));
    Ok(number.optional()?.unwrap_or(0))
}

pub(super) fn set_meta_number(conn: &Connection, key: &str, number: i64) -> Result<(), StoreError> {
    conn.prepare_cached("INSERT OR REPLACE INTO meta (key, value) VALUES (?1, ?2)")?
        .execute((key, number))?;
    Ok(())
}
