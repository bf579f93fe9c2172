//! Reads the registers about alerts. An index leaves out the ended alerts, so their number does not matter.

use std::collections::BTreeSet;
use std::ops::Range;

use chat_protocol::register::alerts::{AlertGroup, Record};
use chat_protocol::{MessageId, Ts, Uid};

use crate::store::tables::event_rows::kind;
use crate::store::{Reader, StoreError};

/// SQLite uses the index only for a query that repeats its condition.
const FIRING: &str = "soft_reads INDEXED BY firing_alerts
    WHERE substr(uid, 1, 2) = '0a' AND length(uid) = 32 AND (seq < 1 << 60 OR (seq >= 1 << 62 AND seq % 2 = 1))";

impl Reader {
    /// Returns the dummy users of the group's records that may be open.
    pub(crate) fn firing_records(&self, group: &AlertGroup) -> Result<Vec<Uid>, StoreError> {
        let select = format!("SELECT DISTINCT uid FROM {FIRING} AND uid > ?1 AND uid < ?2");
        self.select_dummies(&select, group.records())
    }

    /// Returns the dummy users in this range that have rows in any room.
    pub(crate) fn dummies_in(&self, range: Range<String>) -> Result<Vec<Uid>, StoreError> {
        self.select_dummies(
            "SELECT DISTINCT uid FROM soft_reads WHERE uid >= ?1 AND uid < ?2",
            range,
        )
    }

    /// Returns the groups with alerts that may fire; with a time, only with those that were reported since.
    pub(crate) fn firing_groups(
        &self,
        reported_since: Option<Ts>,
    ) -> Result<BTreeSet<AlertGroup>, StoreError> {
        let mut select = self
            .conn()
            .prepare_cached(&format!("SELECT uid, rid FROM {FIRING} AND seq >= ?1"))?;
        let least = reported_since.map_or(0, Record::reported_value);
        let mut rows = select.query([least as i64])?;
        let mut groups = BTreeSet::new();
        while let Some(row) = rows.next()? {
            groups.extend(AlertGroup::of_dummy(
                &row.get::<_, String>(0)?,
                &self.room(row.get(1)?)?,
            ));
        }
        Ok(groups)
    }

    /// Returns when the message was last deleted.
    pub(crate) fn deleted_at(&self, id: &MessageId) -> Result<Option<Ts>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT max(u.ts) FROM updates u JOIN events e ON e.oid = u.oid AND e.seq = u.seq WHERE u.target = ?1 AND e.kind = ?2",
        )?;
        let time: Option<i64> = select.query_row((id.as_str(), kind::DELETE), |row| row.get(0))?;
        Ok(time.map(Ts))
    }

    fn select_dummies(&self, select: &str, range: Range<String>) -> Result<Vec<Uid>, StoreError> {
        let mut select = self.conn().prepare_cached(select)?;
        let dummies = select.query_and_then((range.start, range.end), |row| {
            Uid::parse(&row.get::<_, String>(0)?).map_err(StoreError::damaged("an alert's key"))
        })?;
        dummies.collect()
    }
}
