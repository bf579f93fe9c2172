//! Rewrites a file of version 0.2.0 or before, because such a file cannot shrink and has deleted rows in its free pages.

use rusqlite::Connection;

use crate::store::erasing::ask_for_wipe;
use crate::store::error::StoreError;
use crate::store::tables::schema::INCREMENTAL_VACUUM;

/// A failure is only logged, so that a node starts on a full disk too. The next start tries again.
pub(in crate::store) fn rewrite_if_needed(conn: &Connection) {
    if let Err(error) = rewrite(conn) {
        // The attempt may have filled the disk with a write-ahead log.
        let _ = conn.execute_batch("PRAGMA wal_checkpoint(TRUNCATE)");
        tracing::warn!(%error, "the store cannot rewrite its file, for which it needs twice the file's size in free space; texts that were deleted earlier may stay in it until a later start");
    }
}

fn rewrite(conn: &Connection) -> Result<(), StoreError> {
    let auto_vacuum: i64 = conn.pragma_query_value(None, "auto_vacuum", |row| row.get(0))?;
    if auto_vacuum == INCREMENTAL_VACUUM {
        return Ok(());
    }
    tracing::info!("the store rewrites its file once, so that it can erase and shrink");
    conn.pragma_update(None, "auto_vacuum", INCREMENTAL_VACUUM)?;
    conn.execute_batch("VACUUM")?;
    ask_for_wipe(conn)
}
