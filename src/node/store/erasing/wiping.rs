//! Removes the copies of erased rows from the log's files, and gives free pages back to the file system.
//!
//! Copies stay in unclean pages (see the module `pages`), and the write-ahead log has former versions of whole pages. The
//! writer knows which pages it has left unclean. Only the first wipe after a start scans the file for others.

use std::sync::atomic::Ordering;
use std::time::Duration;

use rusqlite::Connection;

use super::pages::{PAGES_WRITTEN_MAX, can_clean_pages, clean_pages, pragma, scan_pages};
use super::{meta_number, pause_after_wipe, set_meta_number};
use crate::store::writing::log::Log;
use crate::store::writing::writer::WriteRequest;
use crate::store::{Store, StoreError};

/// The keys in `meta` of the number of transactions that have erased something, and of that number before the last wipe.
const ERASURES_KEY: &str = "erased/count";
const WIPED_KEY: &str = "erased/wiped";

/// Time between two attempts to begin the write-ahead log anew.
const WAL_RETRY_AFTER: Duration = Duration::from_millis(100);

/// For this many attempts, the writer leaves the copying to the checkpoint thread. Under load, that never catches up.
const PATIENT_ATTEMPTS: u32 = 50;

/// A part of a wipe that cannot run inside a transaction.
#[derive(Clone, Copy, Debug)]
pub(crate) enum WalStep {
    /// Rewrites the whole file, where single pages cannot be cleaned.
    Vacuum,
    Restart {
        is_urgent: bool,
    },
    /// Overwrites void frames from this position on. Unless it is thorough, it stops where the zeros of the last wipe begin.
    Zero {
        from: u64,
        is_thorough: bool,
    },
}

/// A part of a wipe, for the writer.
#[derive(Debug)]
pub(crate) enum WipeStep {
    /// Cuts some free pages off the file.
    Shrink,
    /// Overwrites the unused space of these pages, and of those that the writer has noted.
    Clean(Vec<u32>),
    /// Records that the files have no copies from this many erasures.
    Finish(i64),
}

/// Returns the number of transactions that have erased something.
fn erasure_count(conn: &Connection) -> Result<i64, StoreError> {
    meta_number(conn, ERASURES_KEY)
}

/// Makes the change that lets the write-ahead log begin anew.
pub(in crate::store) fn count_wal_clearing(conn: &Connection) -> Result<(), StoreError> {
    let key = "erased/wal";
    set_meta_number(conn, key, meta_number(conn, key)? + 1)
}

/// Counts an erasure, so that a wipe follows, even after a restart.
pub(in crate::store) fn ask_for_wipe(conn: &Connection) -> Result<(), StoreError> {
    set_meta_number(conn, ERASURES_KEY, erasure_count(conn)? + 1)
}

impl Store {
    /// Wipes the log's files if anything was erased since the last wipe, and wakes the search index, which wipes its own.
    /// Returns how long to wait before the next wipe.
    ///
    /// # Errors
    /// `Unavailable`, `Damaged`, `Closed`.
    pub(crate) async fn wipe(&self) -> Result<Duration, StoreError> {
        let state = self.read(|reader| {
            let conn = reader.conn();
            let counts = (erasure_count(conn)?, meta_number(conn, WIPED_KEY)?);
            Ok((counts, can_clean_pages(conn)?))
        });
        let ((erasures, wiped), can_clean_pages) = state.await?;
        if erasures == wiped {
            return Ok(Duration::ZERO);
        }
        if let Some(search) = &self.search {
            search.look_for_removed();
        }
        let is_thorough = self.shared.is_scan_needed.swap(false, Ordering::Relaxed);
        let wiped = self.wipe_files(can_clean_pages, is_thorough).await;
        wiped.inspect_err(|_| self.shared.is_scan_needed.store(true, Ordering::Relaxed))?;
        self.wipe_step(WipeStep::Finish(erasures)).await?;
        self.read(|reader| Ok(pause_after_wipe(reader.conn())?))
            .await
    }

    async fn wipe_files(&self, can_clean_pages: bool, is_thorough: bool) -> Result<(), StoreError> {
        // Shrinking comes first, because it moves pages.
        while self.wipe_step(WipeStep::Shrink).await? {}
        if can_clean_pages {
            let mut next = is_thorough.then_some(1);
            while let Some(first) = next {
                let pages;
                (pages, next) = self
                    .read(move |reader| Ok(scan_pages(reader.conn(), first)?))
                    .await?;
                self.wipe_step(WipeStep::Clean(pages)).await?;
            }
            self.wipe_step(WipeStep::Clean(Vec::new())).await?;
        } else {
            self.wal_step(WalStep::Vacuum).await?;
        }
        self.clear_wal(is_thorough).await
    }

    async fn clear_wal(&self, is_thorough: bool) -> Result<(), StoreError> {
        let mut attempts = 0;
        let mut next = loop {
            attempts += 1;
            let is_urgent = attempts > PATIENT_ATTEMPTS;
            match self.wal_step(WalStep::Restart { is_urgent }).await {
                Err(StoreError::Busy) => tokio::time::sleep(WAL_RETRY_AFTER).await,
                restarted => break restarted?,
            }
        };
        while let Some(from) = next {
            next = self.wal_step(WalStep::Zero { from, is_thorough }).await?;
        }
        Ok(())
    }

    async fn wal_step(&self, step: WalStep) -> Result<Option<u64>, StoreError> {
        self.send_request(|reply| WriteRequest::ClearWal(step, reply))
            .await
    }

    async fn wipe_step(&self, step: WipeStep) -> Result<bool, StoreError> {
        self.send_request(|reply| WriteRequest::Wipe(step, reply))
            .await
    }
}

impl Log {
    /// Records that the open transaction has erased something.
    pub(in crate::store) fn note_erasure(&self) -> Result<(), StoreError> {
        self.has_erased.set(true);
        ask_for_wipe(&self.conn)
    }

    /// Carries the step out, and returns whether it has to be repeated.
    pub(in crate::store) fn wipe(&self, step: WipeStep) -> Result<bool, StoreError> {
        match step {
            WipeStep::Shrink => {
                let free = pragma(&self.conn, "freelist_count")?;
                let mut shrink = self
                    .conn
                    .prepare_cached(&format!("PRAGMA incremental_vacuum({PAGES_WRITTEN_MAX})"))?;
                // The statement frees one page for each row.
                let mut rows = shrink.query([])?;
                while rows.next()?.is_some() {}
                let left = pragma(&self.conn, "freelist_count")?;
                Ok(0 < left && left < free)
            }
            WipeStep::Clean(pages) => {
                clean_pages(&self.conn, pages)?;
                Ok(false)
            }
            WipeStep::Finish(erasures) => {
                set_meta_number(&self.conn, WIPED_KEY, erasures).map(|()| false)
            }
        }
    }
}
