//! Removes the words of erased texts from the file of the search index.
//!
//! To delete a message from the index only marks it. Its words leave when the index merges all its segments, and the
//! file's unused space when the file is rewritten. That takes time in proportion to the index, so one purge serves many
//! erasures. Searches go on meanwhile, but lack the newest messages.

use std::time::Duration;

use rusqlite::{Connection, OptionalExtension, Transaction, TransactionBehavior};

use super::index_file::IndexError;
use crate::store::erasing::pause_after_wipe;
use crate::store::error::StoreError;
use crate::store::reading::reader::Reader;

/// Maximum messages that one snapshot of the log checks. A snapshot keeps the log's write-ahead log from being reused.
const CHECKED_AT_ONCE: usize = 4 * 1024;

/// Purges the index, unless it was purged at this number of the log's erasures. The index must contain all edits and
/// deletions that the log had at that number. Returns how long to wait before the next purge.
pub(super) fn purge(
    conn: &Connection,
    log: &Reader,
    erasures: i64,
) -> Result<Duration, IndexError> {
    conn.execute_batch("CREATE TABLE IF NOT EXISTS purged (erasures INTEGER NOT NULL)")?;
    let purged = conn.query_row("SELECT erasures FROM purged", [], |row| row.get(0));
    if purged.optional()? == Some(erasures) {
        return Ok(Duration::ZERO);
    }
    let rewritten = rewrite(conn, log);
    // After a failure too, because the write-ahead log may have filled the disk.
    let is_busy: bool = conn.query_row("PRAGMA wal_checkpoint(TRUNCATE)", [], |row| row.get(0))?;
    rewritten?;
    if is_busy {
        let why = "a search keeps the index's write-ahead log in use";
        return Err(IndexError::Unavailable(why.to_owned()));
    }
    conn.execute_batch(&format!(
        "BEGIN; DELETE FROM purged; INSERT INTO purged VALUES ({erasures}); COMMIT;"
    ))?;
    Ok(pause_after_wipe(conn)?)
}

fn rewrite(conn: &Connection, log: &Reader) -> Result<(), IndexError> {
    let transaction = Transaction::new_unchecked(conn, TransactionBehavior::Immediate)?;
    let mut after = Some(-1);
    while let Some(last) = after {
        after = delete_vanished(conn, log, last)?;
    }
    conn.execute_batch(
        "INSERT INTO docs (docs) VALUES ('optimize');
         CREATE VIRTUAL TABLE IF NOT EXISTS temp.words USING fts5vocab(main, docs, row);
         DELETE FROM terms WHERE term NOT IN (SELECT term FROM temp.words);",
    )?;
    transaction.commit()?;
    Ok(conn.execute_batch("VACUUM")?)
}

/// Checks some messages after the row `after`, and deletes those that have expired or have lost against another copy. No
/// event tells the indexer of that. Returns the last checked row.
fn delete_vanished(conn: &Connection, log: &Reader, after: i64) -> Result<Option<i64>, IndexError> {
    let places: Vec<(i64, i64, i64)> = conn
        .prepare_cached("SELECT id, oid, seq FROM places WHERE id > ?1 ORDER BY id LIMIT ?2")?
        .query_map((after, CHECKED_AT_ONCE as i64), |row| row.try_into())?
        .collect::<Result<_, _>>()?;
    let vanished = log.in_snapshot(|log| {
        let mut select = log.conn().prepare_cached(
            "SELECT 1 FROM events e CROSS JOIN timeline t
               ON t.rid = e.rid AND t.ts = e.ts AND t.oid = e.oid AND t.seq = e.seq
             WHERE e.oid = ?1 AND e.seq = ?2",
        )?;
        let mut vanished = Vec::new();
        for (id, oid, seq) in &places {
            if !select.exists((oid, seq))? {
                vanished.push(*id);
            }
        }
        Ok::<_, StoreError>(vanished)
    })?;
    for id in vanished {
        conn.prepare_cached("DELETE FROM docs WHERE rowid = ?1")?
            .execute([id])?;
        conn.prepare_cached("DELETE FROM places WHERE id = ?1")?
            .execute([id])?;
    }
    Ok(places.last().map(|(id, ..)| *id))
}
