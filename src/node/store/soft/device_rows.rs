//! The table of the devices on which members have signed in. It is a part of the soft state, which nodes exchange
//! outside the log.

use chat_protocol::limits::{ABANDONED_DEVICE_SIGN_INS, DEVICE_IN_USE};
use chat_protocol::soft::{DeviceRecord, SoftRow};
use chat_protocol::time::micros;
use chat_protocol::{Ts, Uid};
use rusqlite::{Connection, OptionalExtension, Row};

use super::soft_state::REV_FLOOR_KEY;
use crate::store::erasing::set_meta_number;
use crate::store::error::StoreError;
use crate::store::reading::reader::Reader;
use crate::store::writing::log::Log;

/// The row of a device that was hardly used is deleted after this many later sign-ins of its user, so that a script
/// which keeps signing in with a password does not fill the table. The device has been signed out long before.
const ABANDONED_ROW_SIGN_INS: i64 = 2 * ABANDONED_DEVICE_SIGN_INS as i64;

/// Returns the highest revision (`rev`) in the table of devices, or 0 if there are no devices. The revision grows with
/// every write.
pub(crate) fn greatest_rev(conn: &Connection) -> Result<i64, StoreError> {
    let select = "SELECT coalesce(max(rev), 0) FROM soft_devices";
    Ok(conn.query_row(select, [], |row| row.get(0))?)
}

impl Log {
    pub(super) fn merge_device(
        &mut self,
        device: DeviceRecord,
    ) -> Result<Option<SoftRow>, StoreError> {
        let known = self
            .conn
            .prepare_cached(
                "SELECT uid, signed_in_at, last_seen, address, name, exposed FROM soft_devices
                 WHERE uid = ?1 AND signed_in_at = ?2",
            )?
            .query_row((device.uid.as_str(), device.signed_in_at.0), |row| {
                Ok(read_device(row))
            })
            .optional()?
            .transpose()?;
        let merged = match known.clone() {
            Some(known) => known.merge(device),
            None => device,
        };
        if known.as_ref() == Some(&merged) {
            return Ok(None);
        }
        let rev = self.next_rev();
        self.conn
            .prepare_cached(
                "INSERT OR REPLACE INTO soft_devices VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)",
            )?
            .execute((
                merged.uid.as_str(),
                merged.signed_in_at.0,
                merged.last_seen.0,
                &merged.address,
                &merged.name,
                rev,
                merged.exposed,
            ))?;
        let deleted = self.conn
            .prepare_cached(
                "DELETE FROM soft_devices WHERE uid = ?1 AND last_seen - signed_in_at < ?3 AND signed_in_at <=
                   (SELECT signed_in_at FROM soft_devices WHERE uid = ?1
                    ORDER BY signed_in_at DESC LIMIT 1 OFFSET ?2)",
            )?
            .execute((merged.uid.as_str(), ABANDONED_ROW_SIGN_INS, micros(DEVICE_IN_USE)))?;
        if deleted > 0 {
            // The new row may be among them. Peers must still reach the revision that this node announces.
            set_meta_number(&self.conn, REV_FLOOR_KEY, rev)?;
        }
        Ok(Some(SoftRow::Device(merged)))
    }
}

impl Reader {
    /// Returns all devices on which the user has signed in, the most recently seen device first.
    pub fn devices(&self, uid: &Uid) -> Result<Vec<DeviceRecord>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT uid, signed_in_at, last_seen, address, name, exposed FROM soft_devices
             WHERE uid = ?1",
        )?;
        let found = select.query_and_then([uid.as_str()], read_device)?;
        let mut found: Vec<DeviceRecord> = found.collect::<Result<_, _>>()?;
        found.sort_by_key(|device| std::cmp::Reverse(device.last_seen));
        Ok(found)
    }

    pub(super) fn soft_devices_since(
        &self,
        rev: u64,
        limit: usize,
    ) -> Result<Vec<(u64, SoftRow)>, StoreError> {
        let select =
            "SELECT uid, signed_in_at, last_seen, address, name, exposed, rev FROM soft_devices
                      WHERE rev > ?1 ORDER BY rev LIMIT ?2";
        self.rows_since(select, rev, limit, |row| {
            read_device(row).map(SoftRow::Device)
        })
    }
}

fn read_device(row: &Row<'_>) -> Result<DeviceRecord, StoreError> {
    Ok(DeviceRecord {
        uid: Uid::parse(&row.get::<_, String>(0)?).map_err(StoreError::damaged("a user's id"))?,
        signed_in_at: Ts(row.get(1)?),
        last_seen: Ts(row.get(2)?),
        address: row.get(3)?,
        name: row.get(4)?,
        exposed: row.get(5)?,
    })
}
