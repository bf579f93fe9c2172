//! Adds the columns that the tables of formats 1 and 3 lack.

use rusqlite::Connection;

use crate::store::error::StoreError;

pub(super) fn run(conn: &Connection) -> Result<(), StoreError> {
    if !conn.column_exists(None, "origins", "identified")? {
        // In format 1, the table `identity` lists all messages, so the column starts at each origin's last `seq`.
        conn.execute_batch(
            "ALTER TABLE origins ADD COLUMN identified INTEGER NOT NULL DEFAULT 0;
             UPDATE origins SET identified = coalesce((SELECT max(seq) FROM events e WHERE e.oid = origins.oid), 0)",
        )?;
    }
    if !conn.column_exists(None, "soft_devices", "exposed")? {
        conn.execute_batch(
            "ALTER TABLE soft_devices ADD COLUMN exposed INTEGER NOT NULL DEFAULT 0",
        )?;
    }
    Ok(())
}
