//! Reads how one person's reaction to a message has changed over time.

use chat_protocol::requests::EventPosition;
use chat_protocol::{MessageId, Uid};

use super::reader::Reader;
use crate::store::error::StoreError;
use crate::store::tables::event_rows::kind;

impl Reader {
    /// Returns each event that has added (true) or removed the reaction, the oldest first.
    pub(crate) fn reaction_changes(
        &self,
        id: &MessageId,
        emoji: &str,
        by: &Uid,
    ) -> Result<Vec<(EventPosition, bool)>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT e.oid, e.seq, e.active FROM updates u INDEXED BY updates_by_target
             CROSS JOIN events e ON e.oid = u.oid AND e.seq = u.seq CROSS JOIN origins o ON o.oid = e.oid
             WHERE u.target = ?1 AND u.uid = ?2 AND e.kind = ?3 AND e.text = ?4 ORDER BY e.ts, o.name",
        )?;
        let changes =
            select.query_and_then((id.as_str(), by.as_str(), kind::REACT, emoji), |row| {
                let origin = self.origin(row.get(0)?)?;
                let seq = row.get::<_, i64>(1)?.unsigned_abs();
                Ok((EventPosition { origin, seq }, row.get(2)?))
            })?;
        changes.collect()
    }
}
