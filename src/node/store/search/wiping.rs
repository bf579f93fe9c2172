//! Removes the copies of deleted rows from the files of the search index, as [`erasing`](crate::store::erasing) does for
//! the log: from the unused space of pages, and from the write-ahead log.

use std::path::Path;
use std::time::Duration;

use rusqlite::{Connection, Transaction, TransactionBehavior};

use super::index_file::IndexError;
use crate::store::erasing::{
    UncleanPages, can_clean_pages, clean_pages, pause_after_wipe, scan_pages,
};

/// Writes to the index, and keeps track of what a wipe has to do.
pub(super) struct WipingConnection {
    pub(super) conn: Connection,
    unclean: UncleanPages,
    /// The first wipe scans the file for the pages that earlier runs have left unclean. It goes on from this page.
    scan_from: Option<u32>,
}

impl WipingConnection {
    pub(super) fn new(conn: Connection, path: &Path) -> Result<WipingConnection, IndexError> {
        Ok(WipingConnection {
            unclean: UncleanPages::open(&conn, path)?,
            conn,
            scan_from: Some(1),
        })
    }

    /// Runs `work` in a transaction. All writes must go through this function.
    pub(super) fn write<T>(
        &mut self,
        work: impl FnOnce(&Connection) -> Result<T, IndexError>,
    ) -> Result<T, IndexError> {
        let transaction = Transaction::new_unchecked(&self.conn, TransactionBehavior::Immediate)?;
        let value = work(&self.conn)?;
        self.unclean.clean(&self.conn, false)?;
        transaction.commit()?;
        let noted = self.unclean.note_commit(&self.conn);
        noted.inspect_err(|_| self.scan_from = Some(1))?;
        Ok(value)
    }

    /// Gives the space of the write-ahead log back, which a failed transaction may have filled the disk with.
    pub(super) fn free_space(&self) {
        let _ = self.conn.execute_batch("PRAGMA wal_checkpoint(TRUNCATE)");
    }

    /// Returns whether rows were deleted since the last wipe, even before a restart.
    pub(super) fn needs_wipe(&self) -> Result<bool, IndexError> {
        let mut select = self.conn.prepare_cached("SELECT needs_wipe FROM state")?;
        Ok(select.query_row([], |row| row.get(0))?)
    }

    /// Does the next step of a wipe, and returns how long to wait before another one.
    pub(super) fn wipe(&mut self) -> Result<Duration, IndexError> {
        let cleaned = if !can_clean_pages(&self.conn)? {
            self.conn.execute_batch("VACUUM")
        } else if let Some(first) = self.scan_from {
            let (pages, next) = scan_pages(&self.conn, first)?;
            self.write(|conn| Ok(clean_pages(conn, pages)?))?;
            self.scan_from = next;
            return Ok(Duration::ZERO);
        } else {
            let transaction =
                Transaction::new_unchecked(&self.conn, TransactionBehavior::Immediate)?;
            self.unclean
                .clean(&self.conn, true)
                .and_then(|()| transaction.commit())
        };
        // After a failure too, because the write-ahead log may have filled the disk.
        let truncate = "PRAGMA wal_checkpoint(TRUNCATE)";
        let is_being_read: bool = self.conn.query_row(truncate, [], |row| row.get(0))?;
        cleaned?;
        if !is_being_read {
            self.write(|conn| Ok(conn.execute_batch("UPDATE state SET needs_wipe = FALSE")?))?;
        }
        Ok(pause_after_wipe(&self.conn)?)
    }
}
