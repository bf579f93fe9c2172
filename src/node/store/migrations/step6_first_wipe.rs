//! Asks for a wipe of a file that versions up to 0.3.0 have left with many unclean pages, so that the first edit need not
//! clean them.

use rusqlite::Connection;

use crate::store::erasing::{ask_for_wipe, meta_number};
use crate::store::error::StoreError;

/// Versions 0.4.0 to 0.7.0 set this key in `meta` when they ask for that wipe.
const ASKED_KEY: &str = "erased/tracked";

pub(super) fn run(conn: &Connection) -> Result<(), StoreError> {
    let is_used = conn.prepare("SELECT 1 FROM origins")?.exists([])?;
    if is_used && meta_number(conn, ASKED_KEY)? == 0 {
        ask_for_wipe(conn)?;
    }
    Ok(())
}
