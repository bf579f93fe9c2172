//! The mention index: for each word that follows an `@`, the rooms and times of the messages that have it now. It names
//! only candidates, which readers check against the log. Imported messages notify nobody, and are left out.

use std::collections::BTreeSet;
use std::ops::Range;

use chat_markup::{fold_name, is_unspaced, signed_names};
use chat_protocol::text::clean;
use chat_protocol::{MessageId, RoomKey, Ts};
use rusqlite::{Connection, OptionalExtension};

use super::event_rows::kind::{DELETE, EDIT, MESSAGE};
use super::index_cursor::IndexCursor;
use super::interner::{Interner, Rid};
use crate::store::error::StoreError;
use crate::store::reading::current_message::MESSAGE_JOINS;
use crate::store::reading::reader::Reader;
use crate::store::writing::log::Log;

pub(in crate::store) const CURSOR: IndexCursor = IndexCursor("mentions");

/// One lookup returns at most this many times for a word.
const FOUND_MAX: usize = 5_000;

/// In scripts without spaces, a name can end after any character. The index tells names apart by this many such characters,
/// so that one `@` does not add a row for each possible end.
const UNSPACED_CHARS_MAX: usize = 2;

/// Adds the words of a text.
pub(in crate::store) fn add(
    conn: &Connection,
    rid: Rid,
    ts: i64,
    text: &str,
) -> Result<(), StoreError> {
    if !text.contains('@') {
        return Ok(());
    }
    let text = clean(text, true);
    let hashes: BTreeSet<i32> = signed_names(&text).map(hash).collect();
    for word in hashes {
        conn.prepare_cached("INSERT OR IGNORE INTO mentions (word, rid, ts) VALUES (?1, ?2, ?3)")?
            .execute((word, rid, ts))?;
    }
    Ok(())
}

/// Makes the index agree with the room's messages of this time, after one of them has changed or was removed.
pub(in crate::store) fn update(
    conn: &Connection,
    interner: &Interner,
    rid: Rid,
    ts: i64,
) -> Result<(), StoreError> {
    conn.prepare_cached(
        "DELETE FROM mentions INDEXED BY mentions_by_time WHERE ts = ?2 AND rid = ?1",
    )?
    .execute((rid, ts))?;
    let mut select = conn.prepare_cached(&format!(
        "SELECT t.oid, coalesce(x.text, e.text)
         FROM timeline t CROSS JOIN events e ON e.oid = t.oid AND e.seq = t.seq {MESSAGE_JOINS}
         WHERE t.rid = ?1 AND t.ts = ?2 AND c.deleted IS NOT 1"
    ))?;
    let mut rows = select.query((rid, ts))?;
    while let Some(row) = rows.next()? {
        if !interner.origin(conn, row.get(0)?)?.is_of_import() {
            add(conn, rid, ts, &row.get::<_, String>(1)?)?;
        }
    }
    Ok(())
}

fn hash(word: &str) -> i32 {
    let mut unspaced = word.char_indices().filter(|(_, c)| is_unspaced(*c));
    let end = unspaced
        .nth(UNSPACED_CHARS_MAX)
        .map_or(word.len(), |(at, _)| at);
    let hash = blake3::hash(fold_name(&word[..end]).as_bytes());
    i32::from_le_bytes(hash.as_bytes().first_chunk().copied().unwrap_or_default())
}

impl Log {
    /// Indexes the events behind the cursors, within the open transaction.
    pub(in crate::store) fn index_missing_mentions(&self) -> Result<(), StoreError> {
        let conn = &self.conn;
        let mut select = conn.prepare(&format!(
            "SELECT rid, ts, iif(kind = {MESSAGE}, NULL, target) FROM events
             WHERE oid = ?1 AND seq > ?2
               AND (kind IN ({EDIT}, {DELETE}) OR (kind = {MESSAGE} AND instr(text, '@')))"
        ))?;
        CURSOR.catch_up(self, |oid, cursor| {
            if self.interner.origin(conn, oid)?.is_of_import() {
                return Ok(());
            }
            let mut rows = select.query((oid, cursor))?;
            while let Some(row) = rows.next()? {
                let message = match row.get::<_, Option<String>>(2)? {
                    None => Some((row.get(0)?, row.get(1)?)),
                    Some(target) => self.room_and_time(&target)?,
                };
                if let Some((rid, ts)) = message {
                    update(conn, &self.interner, rid, ts)?;
                }
            }
            Ok(())
        })
    }

    fn room_and_time(&self, message: &str) -> Result<Option<(Rid, i64)>, StoreError> {
        let id = MessageId::parse(message).map_err(StoreError::damaged("a target"))?;
        let uid = id.uid();
        let nonce = id.nonce();
        let found = self
            .message_positions
            .position(&self.conn, uid.as_str(), nonce.as_str())?;
        Ok(found.map(|found| (found.rid, found.position.ts)))
    }
}

impl Reader {
    /// Returns the rooms in which a message from this time on may have an `@` before one of the words.
    pub(crate) fn rooms_that_mention(
        &self,
        words: &[String],
        since: Ts,
    ) -> Result<Vec<RoomKey>, StoreError> {
        // Each step finds the newest mention in the next room.
        let mut select = self.conn().prepare_cached(
            "SELECT rid, ts FROM mentions WHERE word = ?1 AND rid < ?2 ORDER BY rid DESC, ts DESC LIMIT 1",
        )?;
        let mut rooms = Vec::new();
        for word in words.iter().map(|word| hash(word)) {
            let mut before = Rid::MAX;
            while let Some((rid, ts)) = select
                .query_row((word, before), |row| row.try_into())
                .optional()?
            {
                if Ts(ts) >= since {
                    rooms.push(self.room(rid)?);
                }
                before = rid;
            }
        }
        Ok(rooms)
    }

    /// Returns the times at which a message of the room may have an `@` before one of the words. Looks only at the newest
    /// such messages, and also returns from which time on it has seen all.
    pub(in crate::store) fn times_of_mentions(
        &self,
        room: &RoomKey,
        mut time: Range<Ts>,
        words: &[String],
    ) -> Result<(BTreeSet<Ts>, Ts), StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT ts FROM mentions WHERE word = ?1 AND rid = ?2 AND ts >= ?3 AND ts < ?4 ORDER BY ts DESC LIMIT ?5",
        )?;
        let rid = self.rid(room)?;
        let mut times = BTreeSet::new();
        for word in words {
            let wanted = (hash(word), rid, time.start.0, time.end.0, FOUND_MAX as i64);
            let found = select.query_map(wanted, |row| row.get(0).map(Ts))?;
            let found: Vec<Ts> = found.collect::<Result<_, _>>()?;
            if let Some(oldest) = found.get(FOUND_MAX - 1) {
                time.start = *oldest;
            }
            times.extend(found);
        }
        Ok((times.split_off(&time.start), time.start))
    }
}
