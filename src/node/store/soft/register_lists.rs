//! Lists and erases the registers that belong to a user and a message.

use chat_protocol::register::{ListedRow, MessageKey, Register, RegisterList};
use chat_protocol::{MessageId, RoomKey, Seq, Ts, Uid};
use rusqlite::Connection;

use crate::store::error::StoreError;
use crate::store::reading::reader::Reader;
use crate::store::tables::interner::Interner;

/// The ids that begin with `?1`. They have only letters and digits, which sort before a brace.
const HAS_PREFIX: &str = "uid >= ?1 AND uid < ?1 || '{'";

/// A message that two nodes have accepted can move to an earlier time, past this many others at most.
const MOVED_PAST_MAX: i64 = 200;

impl Reader {
    pub(crate) fn list(&self, list: &RegisterList) -> Result<Vec<ListedRow>, StoreError> {
        rows_of(self.conn(), self.interner(), list)
    }

    /// Returns the id of the message to which a register belongs, even if that is deleted.
    pub(crate) fn message_with_key(
        &self,
        room: &RoomKey,
        at: Ts,
        key: &MessageKey,
    ) -> Result<Option<MessageId>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT e.uid || '.' || e.nonce FROM timeline t CROSS JOIN events e ON e.oid = t.oid AND e.seq = t.seq
             WHERE t.rid = ?1 AND t.ts <= ?2 ORDER BY t.ts DESC LIMIT ?3",
        )?;
        for id in select.query_map((self.rid(room)?, at.0, MOVED_PAST_MAX), |row| {
            row.get::<_, String>(0)
        })? {
            let id = MessageId::parse(&id?).map_err(StoreError::damaged("a message's id"))?;
            if MessageKey::of(&id) == *key {
                return Ok(Some(id));
            }
        }
        Ok(None)
    }

    pub(in crate::store) fn has_marks(&self, uid: &Uid) -> Result<bool, StoreError> {
        let mut select = self
            .conn()
            .prepare_cached(&format!("SELECT 1 FROM soft_reads WHERE {HAS_PREFIX}"))?;
        for prefix in RegisterList::prefixes_of(uid) {
            if select.exists([prefix])? {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// Deletes what a user has followed, saved, read alone, muted and made a favourite. Returns the number of rows.
pub(in crate::store) fn erase_marks(
    conn: &Connection,
    interner: &Interner,
    uid: &Uid,
) -> Result<usize, StoreError> {
    let threads = rows_of(conn, interner, &RegisterList::threads(uid))?.into_iter();
    let followers =
        threads.filter_map(|row| Register::thread(uid, row.room.clone(), &row.key()?).follower());
    let mut delete = conn.prepare(&format!("DELETE FROM soft_reads WHERE {HAS_PREFIX}"))?;
    let prefixes = followers
        .map(|user| user.to_string())
        .chain(RegisterList::prefixes_of(uid));
    prefixes.map(|prefix| Ok(delete.execute([prefix])?)).sum()
}

fn rows_of(
    conn: &Connection,
    interner: &Interner,
    list: &RegisterList,
) -> Result<Vec<ListedRow>, StoreError> {
    let Some(slot) = interner.oid(conn, list.slot)? else {
        return Ok(Vec::new());
    };
    let mut select = conn.prepare_cached(&format!(
        "SELECT substr(uid, length(?1) + 1), rid, seq FROM soft_reads WHERE {HAS_PREFIX} AND oid = ?2"
    ))?;
    let rows = select.query_and_then((&list.prefix, slot), |row| {
        Ok(ListedRow {
            rest: row.get(0)?,
            room: interner.room(conn, row.get(1)?)?,
            number: row.get::<_, i64>(2)? as Seq,
        })
    })?;
    rows.collect()
}
