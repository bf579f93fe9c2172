//! When an app last posted, and when an outgoing webhook last had a message to post.

use chat_protocol::fact::Forward;
use chat_protocol::{RoomKey, RoomName, Ts, Uid};
use rusqlite::OptionalExtension;

use super::reader::Reader;
use crate::store::error::StoreError;
use crate::store::tables::event_rows::kind::MESSAGE;

impl Reader {
    /// Returns the time of the user's newest message in these rooms. It reads an index entry for each of their messages.
    pub(crate) fn last_message_of(
        &self,
        uid: &Uid,
        rooms: &[RoomName],
    ) -> Result<Option<Ts>, StoreError> {
        let rids = rooms
            .iter()
            .filter_map(|room| self.rid(&RoomKey::Room(room.clone())).transpose());
        let rids = rids
            .map(|rid| Ok(rid?.to_string()))
            .collect::<Result<Vec<_>, StoreError>>()?
            .join(",");
        // The table `identity` lacks the newest messages of each origin.
        let select = format!("SELECT max(ts) FROM (SELECT ts FROM identity WHERE uid = ?1 AND rid IN ({rids})
             UNION ALL SELECT e.ts FROM origins o CROSS JOIN events e
                 ON e.rid IN ({rids}) AND e.oid = o.oid AND e.seq > o.identified WHERE e.kind = {MESSAGE} AND e.uid = ?1)");
        let newest: Option<i64> = self
            .conn()
            .query_row(&select, [uid.as_str()], |row| row.get(0))?;
        Ok(newest.map(Ts))
    }

    /// Returns the time of the newest message after `since` that the webhook has posted, or has yet to post.
    pub(crate) fn last_message_for(
        &self,
        name: &str,
        webhook: &Forward,
        since: Ts,
    ) -> Result<Option<Ts>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT t.ts FROM timeline t CROSS JOIN events e USING (oid, seq) WHERE t.rid = ?1 AND t.ts > ?2 AND e.name <> ?3
             AND (?4 IS NULL OR rtrim(substr(e.text, 1, length(?4) + 1), char(9, 10, 32)) = ?4) ORDER BY t.ts DESC LIMIT 1",
        )?;
        let rid = self.rid(&RoomKey::Room(webhook.room.clone()))?;
        Ok(select
            .query_row((rid, since.0, name, &webhook.word), |row| row.get(0))
            .optional()?
            .map(Ts))
    }
}
