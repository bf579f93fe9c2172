//! How far an index has followed each log. The writer changes its indexes together with the messages, but moves the
//! cursors only now and then. A starting store indexes the events behind them. Without cursors, that rebuilds an index.

use rusqlite::Connection;

use super::event_rows::StoredPosition;
use super::interner::{Oid, all_oids};
use crate::store::erasing::{meta_number, set_meta_number};
use crate::store::error::StoreError;
use crate::store::writing::log::Log;

/// The writer moves a cursor after this many events. A start reads fewer again in a moment.
const MOVE_EVERY_EVENTS: i64 = 4096;

/// The beginning of the cursors' keys in the table `meta`.
pub(in crate::store) struct IndexCursor(pub &'static str);

impl IndexCursor {
    /// Records now and then that the index has all events of an origin up to this one.
    pub fn advance(&self, conn: &Connection, at: StoredPosition) -> Result<(), StoreError> {
        match at.seq % MOVE_EVERY_EVENTS {
            0 => set_meta_number(conn, &self.key(at.oid), at.seq),
            _ => Ok(()),
        }
    }

    /// Calls `index` with each origin that has events behind its cursor, and that cursor.
    pub fn catch_up(
        &self,
        log: &Log,
        mut index: impl FnMut(Oid, i64) -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        for oid in all_oids(&log.conn)? {
            let cursor = meta_number(&log.conn, &self.key(oid))?;
            let last = log.last_seq(oid);
            if cursor != last {
                index(oid, cursor)?;
                set_meta_number(&log.conn, &self.key(oid), last)?;
            }
        }
        Ok(())
    }

    fn key(&self, oid: Oid) -> String {
        format!("{}/{oid}", self.0)
    }
}
