//! Lists the messages that have last left the table `timeline`: they have expired, belong to an undone import, or have lost
//! against another copy. No event tells of that, so the search index and the files follow this list.

use rusqlite::Connection;

use super::event_rows::StoredPosition;
use crate::store::error::StoreError;
use crate::store::reading::reader::Reader;

/// The list keeps this many messages. A follower that has missed more does all its work again, which is then faster.
const KEPT_MAX: i64 = 32 * 1024;

pub(in crate::store) fn add(conn: &Connection, at: StoredPosition) -> Result<(), StoreError> {
    let id = conn
        .prepare_cached("INSERT INTO removed_messages (ts, oid, seq) VALUES (?1, ?2, ?3)")?
        .insert((at.ts, at.oid, at.seq))?;
    conn.prepare_cached("DELETE FROM removed_messages WHERE id <= ?1")?
        .execute([id - KEPT_MAX])?;
    Ok(())
}

pub(in crate::store) fn count(conn: &Connection) -> Result<i64, StoreError> {
    let mut select = conn.prepare_cached("SELECT coalesce(max(id), 0) FROM removed_messages")?;
    Ok(select.query_row([], |row| row.get(0))?)
}

impl Reader {
    /// Returns how many messages have ever been removed.
    pub(crate) fn removed_count(&self) -> Result<i64, StoreError> {
        count(self.conn())
    }

    /// Returns up to `limit` messages that were removed after the first `count`; `None` if the list no longer has them.
    pub(in crate::store) fn removed_after(
        &self,
        count: i64,
        limit: usize,
    ) -> Result<Option<Vec<StoredPosition>>, StoreError> {
        if !(0..=KEPT_MAX).contains(&(self.removed_count()? - count)) {
            return Ok(None);
        }
        let mut select = self.conn().prepare_cached(
            "SELECT ts, oid, seq FROM removed_messages WHERE id > ?1 ORDER BY id LIMIT ?2",
        )?;
        let found = select.query_map((count, limit as i64), |row| StoredPosition::read(row, 0))?;
        Ok(Some(found.collect::<Result<_, _>>()?))
    }
}
