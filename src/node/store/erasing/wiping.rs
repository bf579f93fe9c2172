//! Removes the copies of erased rows from the log's files, and gives free pages back to the file system.
//!
//! With `secure_delete`, SQLite overwrites a row that is deleted or changed. But when it has moved the row to another
//! page before, the old page may keep a copy in its unallocated gap. And the write-ahead log has former
//! versions of whole pages. `VACUUM` would remove all that, but nobody could write while it copies the log. So a reader
//! looks for such pages, and the writer cleans them in short transactions.

use std::ops::Range;
use std::time::Duration;

use rusqlite::{Connection, OptionalExtension};

use super::{meta_number, pause_after_wipe, set_meta_number};
use crate::store::writing::log::Log;
use crate::store::writing::writer::WriteRequest;
use crate::store::{Reader, Store, StoreError};

/// The keys in `meta` of the number of transactions that have erased something, and of that number before the last wipe.
const ERASURES_KEY: &str = "erased/count";
const WIPED_KEY: &str = "erased/wiped";

/// Maximum pages that one read examines, and that one transaction cleans or frees.
const PAGES_READ_MAX: u32 = 4 * 1024;
const PAGES_WRITTEN_MAX: usize = 256;

/// The value of `PRAGMA auto_vacuum` with which a file can shrink step by step.
const INCREMENTAL: i64 = 2;

/// SQLite leaves out the page that contains this byte, because it uses it for locks.
const LOCK_BYTE: usize = 1 << 30;

/// An overflow page begins with the number of the next one. From this number on, it could pass for the type of a page.
const CLEANABLE_PAGES_MAX: u32 = 1 << 25;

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
    /// Overwrites void frames from this position on.
    Zero(u64),
}

/// A part of a wipe, for the writer.
#[derive(Debug)]
pub(crate) enum WipeStep {
    /// Cuts some free pages off the file.
    Shrink,
    /// Overwrites the unused space of these pages.
    Clean(Vec<u32>),
    /// Records that the files have no copies from this many erasures.
    Finish(i64),
}

/// Returns the number of transactions that have erased something.
pub(in crate::store) fn erasure_count(conn: &Connection) -> Result<i64, StoreError> {
    meta_number(conn, ERASURES_KEY)
}

/// Makes the change that lets the write-ahead log begin anew.
pub(in crate::store) fn count_wal_clearing(conn: &Connection) -> Result<(), StoreError> {
    let key = "erased/wal";
    set_meta_number(conn, key, meta_number(conn, key)? + 1)
}

/// Lets the writer's connection overwrite what it deletes. Rewrites a file that an earlier version has made, because such
/// a file cannot shrink and has deleted rows in its free pages.
pub(in crate::store) fn prepare_file(conn: &Connection) -> Result<(), StoreError> {
    conn.pragma_update(None, "secure_delete", true)?;
    if pragma(conn, "auto_vacuum")? == INCREMENTAL {
        return Ok(());
    }
    let is_used: bool = conn.query_row("SELECT EXISTS (SELECT 1 FROM origins)", [], |row| {
        row.get(0)
    })?;
    if is_used {
        tracing::info!("the store rewrites its file once, so that it can erase and shrink");
    }
    conn.pragma_update(None, "auto_vacuum", INCREMENTAL)?;
    let rewritten = conn.execute_batch("VACUUM").map_err(StoreError::from);
    let noted = rewritten.and_then(|()| match is_used {
        true => set_meta_number(conn, ERASURES_KEY, erasure_count(conn)? + 1),
        false => Ok(()),
    });
    if let Err(error) = noted {
        // The attempt may have filled the disk with a write-ahead log.
        let _ = conn.execute_batch("PRAGMA wal_checkpoint(TRUNCATE)");
        tracing::warn!(%error, "the store cannot rewrite its file, for which it needs twice the file's size in free space; texts that were deleted earlier may stay in it until a later start");
    }
    Ok(())
}

fn pragma(conn: &Connection, name: &str) -> Result<i64, StoreError> {
    Ok(conn.pragma_query_value(None, name, |row| row.get(0))?)
}

impl Store {
    /// Wipes the log's files if anything was erased since the last wipe, and tells the search index to do the same.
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
            search.purge();
        }
        // Shrinking comes first, because it moves pages.
        while self.wipe_step(WipeStep::Shrink).await? {}
        let mut next = can_clean_pages.then_some(1);
        while let Some(first) = next {
            let pages;
            (pages, next) = self.read(move |reader| reader.unclean_pages(first)).await?;
            if !pages.is_empty() {
                self.wipe_step(WipeStep::Clean(pages)).await?;
            }
        }
        if !can_clean_pages {
            self.wal_step(WalStep::Vacuum).await?;
        }
        self.clear_wal().await?;
        self.wipe_step(WipeStep::Finish(erasures)).await?;
        self.read(|reader| pause_after_wipe(reader.conn())).await
    }

    async fn clear_wal(&self) -> Result<(), StoreError> {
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
            next = self.wal_step(WalStep::Zero(from)).await?;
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

/// Returns false if only `VACUUM` can wipe the file. `.cargo/config.toml` asks for the table of pages, but a program that
/// uses this library builds SQLite with its own options.
fn can_clean_pages(conn: &Connection) -> Result<bool, StoreError> {
    let has_table = conn.prepare_cached("SELECT 1 FROM sqlite_dbpage").is_ok();
    Ok(has_table && pragma(conn, "page_count")? < i64::from(CLEANABLE_PAGES_MAX))
}

impl Reader {
    /// Returns some pages from `first` on whose unused space is not all zeros, and the page with which to go on.
    fn unclean_pages(&self, first: u32) -> Result<(Vec<u32>, Option<u32>), StoreError> {
        let has_pointer_maps = pragma(self.conn(), "auto_vacuum")? != 0;
        let mut found = Vec::new();
        for number in first.. {
            if number - first == PAGES_READ_MAX || found.len() == PAGES_WRITTEN_MAX {
                return Ok((found, Some(number)));
            }
            let Some(page) = read_page(self.conn(), number)? else {
                break;
            };
            let is_map = has_pointer_maps && is_pointer_map(number, page.len());
            if !is_map && page[unused_space(&page)].iter().any(|byte| *byte != 0) {
                found.push(number);
            }
        }
        Ok((found, None))
    }
}

impl Log {
    /// Records that the open transaction has erased something, so that a wipe follows, even after a restart.
    pub(in crate::store) fn note_erasure(&self) -> Result<(), StoreError> {
        self.has_erased.set(true);
        set_meta_number(&self.conn, ERASURES_KEY, erasure_count(&self.conn)? + 1)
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
                pages
                    .into_iter()
                    .try_for_each(|number| self.clean_page(number))?;
                Ok(false)
            }
            WipeStep::Finish(erasures) => {
                set_meta_number(&self.conn, WIPED_KEY, erasures).map(|()| false)
            }
        }
    }

    /// Reads the page again, because it may have changed since the reader saw it.
    fn clean_page(&self, number: u32) -> Result<(), StoreError> {
        let Some(mut page) = read_page(&self.conn, number)? else {
            return Ok(());
        };
        let unused = unused_space(&page);
        page[unused].fill(0);
        self.conn
            .prepare_cached("UPDATE sqlite_dbpage SET data = ?2 WHERE pgno = ?1")?
            .execute((number, page))?;
        Ok(())
    }
}

fn read_page(conn: &Connection, number: u32) -> Result<Option<Vec<u8>>, StoreError> {
    let mut select = conn.prepare_cached("SELECT data FROM sqlite_dbpage WHERE pgno = ?1")?;
    Ok(select.query_row([number], |row| row.get(0)).optional()?)
}

/// Returns the bytes between the cell pointers and the cells of a b-tree page, and no bytes for other pages. The file's
/// first page counts as another one: it has no rows but the tables' definitions.
/// See <https://www.sqlite.org/fileformat.html#b_tree_pages>.
fn unused_space(page: &[u8]) -> Range<usize> {
    let number = |at: usize| usize::from(u16::from_be_bytes([page[at], page[at + 1]]));
    let header = match page[0] {
        0x02 | 0x05 => 12,
        0x0a | 0x0d => 8,
        _ => return 0..0,
    };
    let (pointers_end, cells_start) = (header + 2 * number(3), number(5));
    match pointers_end <= cells_start && cells_start <= page.len() {
        true => pointers_end..cells_start,
        false => 0..0,
    }
}

/// Returns whether the page is a pointer map, whose first byte can look like the type of a b-tree page. The second page
/// is one, and another follows the pages that it describes with five bytes each.
fn is_pointer_map(number: u32, page_bytes: usize) -> bool {
    let (number, period) = (number as usize, page_bytes / 5 + 1);
    let is_due = |number: usize| number >= 2 && (number - 2).is_multiple_of(period);
    let lock_page = LOCK_BYTE / page_bytes + 1;
    is_due(number) || (number == lock_page + 1 && is_due(lock_page))
}
