//! Reads lists of marks from [their index](super::mark_index).

use chat_protocol::register::{MarkKind, MarkName, MessageKey};
use chat_protocol::{MessageId, RoomKey, Ts, Uid};
use rusqlite::{Connection, Row};

use crate::store::error::StoreError;
use crate::store::reading::reader::Reader;
use crate::store::tables::interner::Rid;

/// The ids that begin with `?1`. They have only letters and digits, which sort before a brace.
pub(super) const HAS_PREFIX: &str = "uid >= ?1 AND uid < ?1 || '{'";

/// A message that two nodes have accepted can move to an earlier time, past this many others at most.
const MOVED_PAST_MAX: i64 = 200;

/// A saved message as the index has it. The outline changes when the message is saved anew, arrives or expires.
pub(crate) struct SavedOutline {
    pub key: MessageKey,
    pub saved_at: Ts,
    pub is_in_room: bool,
}

impl Reader {
    /// Returns a user's last saved messages in the wanted rooms, without reading the messages.
    pub(crate) fn saved_outlines(
        &self,
        uid: &Uid,
        is_wanted: impl Fn(&RoomKey) -> bool,
        limit: usize,
    ) -> Result<Vec<(RoomKey, SavedOutline)>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT owner || key, rid, listed, EXISTS (SELECT 1 FROM timeline t WHERE t.rid = m.rid AND t.ts = m.at)
             FROM marks m INDEXED BY listed_marks WHERE owner = ?1 AND listed IS NOT NULL ORDER BY listed DESC",
        )?;
        let all = select.query_and_then([MarkKind::Saved.prefix_of(uid)], |row| {
            let (MarkName { key, .. }, room) = self.read_mark(row)?;
            let outline = SavedOutline {
                key,
                saved_at: Ts(row.get(2)?),
                is_in_room: row.get(3)?,
            };
            Ok(is_wanted(&room).then_some((room, outline)))
        })?;
        all.filter_map(Result::transpose).take(limit).collect()
    }

    /// Passes the marks in a user's list to `visit`, from `before` backwards, while it returns true.
    pub(crate) fn visit_marks(
        &self,
        kind: MarkKind,
        uid: &Uid,
        before: Ts,
        mut visit: impl FnMut(RoomKey, MessageKey) -> Result<bool, StoreError>,
    ) -> Result<(), StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT owner || key, rid FROM marks INDEXED BY listed_marks WHERE owner = ?1 AND listed < ?2 ORDER BY listed DESC",
        )?;
        for mark in
            select.query_and_then((kind.prefix_of(uid), before.0), |row| self.read_mark(row))?
        {
            let (name, room) = mark?;
            if !visit(room, name.key)? {
                break;
            }
        }
        Ok(())
    }

    pub(crate) fn saved_count(&self, uid: &Uid) -> Result<usize, StoreError> {
        let mut select = self.conn().prepare_cached("SELECT count(*) FROM marks INDEXED BY listed_marks WHERE owner = ?1 AND listed IS NOT NULL")?;
        Ok(
            select.query_row([MarkKind::Saved.prefix_of(uid)], |row| row.get::<_, u32>(0))?
                as usize,
        )
    }

    /// Returns everybody's reminders that are due and not sent yet, except for unreadable ones.
    pub(crate) fn due_reminders(&self, now: Ts) -> Result<Vec<(MarkName, RoomKey)>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT owner || key, rid FROM marks INDEXED BY reminders WHERE due <= ?1",
        )?;
        let due = select.query_and_then([now.0], |row| self.read_mark(row))?;
        if let Some(due) = self.unless_damaged(due.collect())? {
            return Ok(due);
        }
        // The table has the same rows as its index. The plus keeps SQLite from using that.
        let select = "SELECT owner || key, rid FROM marks WHERE +due <= ?1";
        let mut select = self.conn().prepare_cached(select)?;
        self.until_damage(select.query_and_then([now.0], |row| self.read_mark(row))?)
    }

    /// Returns the time of the newest message that the user has read alone; 0 if there is none.
    pub(crate) fn last_read_alone(&self, uid: &Uid) -> Result<Ts, StoreError> {
        let mut select = self.conn().prepare_cached("SELECT coalesce(max(listed), 0) FROM marks INDEXED BY listed_marks WHERE owner = ?1 AND listed IS NOT NULL")?;
        Ok(
            select.query_row([MarkKind::ReadAlone.prefix_of(uid)], |row| {
                row.get(0).map(Ts)
            })?,
        )
    }

    pub(crate) fn is_read_alone(
        &self,
        uid: &Uid,
        room: &RoomKey,
        ts: Ts,
    ) -> Result<bool, StoreError> {
        let mut select = self.conn().prepare_cached("SELECT 1 FROM marks INDEXED BY listed_marks WHERE owner = ?1 AND listed = ?2 AND rid = ?3")?;
        Ok(select.exists((MarkKind::ReadAlone.prefix_of(uid), ts.0, self.rid(room)?))?)
    }

    /// Returns the id of the message to which a register belongs, even if that is deleted.
    pub(crate) fn message_with_key(
        &self,
        room: &RoomKey,
        at: Ts,
        key: &MessageKey,
    ) -> Result<Option<MessageId>, StoreError> {
        message_with_key(self.conn(), self.rid(room)?, at, key)
    }

    pub(in crate::store) fn has_marks(&self, uid: &Uid) -> Result<bool, StoreError> {
        let mut select = self.conn().prepare_cached(&format!("SELECT 1 FROM soft_reads WHERE {HAS_PREFIX} UNION ALL SELECT 1 FROM marks WHERE owner = ?1"))?;
        for prefix in MarkKind::all_prefixes_of(uid) {
            if select.exists([prefix])? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn read_mark(&self, row: &Row<'_>) -> Result<(MarkName, RoomKey), StoreError> {
        let dummy: String = row.get(0)?;
        let name = MarkName::parse(&dummy)
            .ok_or_else(|| StoreError::Damaged(format!("the mark {dummy}")))?;
        Ok((name, self.room(row.get(1)?)?))
    }
}

pub(super) fn message_with_key(
    conn: &Connection,
    rid: Option<Rid>,
    at: Ts,
    key: &MessageKey,
) -> Result<Option<MessageId>, StoreError> {
    let mut select = conn.prepare_cached(
        "SELECT e.uid || '.' || e.nonce FROM timeline t CROSS JOIN events e ON e.oid = t.oid AND e.seq = t.seq
         WHERE t.rid = ?1 AND t.ts <= ?2 ORDER BY t.ts DESC LIMIT ?3",
    )?;
    for id in select.query_map((rid, at.0, MOVED_PAST_MAX), |row| row.get::<_, String>(0))? {
        let id = MessageId::parse(&id?).map_err(StoreError::damaged("a message's id"))?;
        if MessageKey::of(&id) == *key {
            return Ok(Some(id));
        }
    }
    Ok(None)
}
