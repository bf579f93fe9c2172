//! Writes the rows of the thread index, and keeps its four tables in agreement.

use chat_markup::fold_name;
use chat_protocol::MessageId;
use chat_protocol::register::{FOLLOWER_PREFIX, MessageKey};
use chat_protocol::time::{HOUR, micros};
use rusqlite::{Connection, OptionalExtension};

use super::Tid;
use crate::store::error::StoreError;
use crate::store::tables::event_rows::StoredPosition;
use crate::store::tables::interner::Rid;

/// A row of `thread_messages`.
#[derive(PartialEq)]
pub(super) struct Entry {
    pub tid: Tid,
    pub at: StoredPosition,
    pub is_shown: bool,
    pub is_native: bool,
    /// Separated by spaces.
    pub participants: String,
    pub foreign_rid: Option<Rid>,
}

impl Entry {
    pub(super) fn read(conn: &Connection, id: &MessageId) -> Result<Option<Entry>, StoreError> {
        let mut select = conn.prepare_cached(
            "SELECT tid, ts, oid, seq, is_shown, is_native, participants, foreign_rid FROM thread_messages WHERE id = ?1",
        )?;
        let found = select.query_row([id.as_str()], |row| {
            Ok(Entry {
                tid: row.get(0)?,
                at: StoredPosition::read(row, 1)?,
                is_shown: row.get(4)?,
                is_native: row.get(5)?,
                participants: row.get(6)?,
                foreign_rid: row.get(7)?,
            })
        });
        Ok(found.optional()?)
    }

    pub(super) fn insert(&self, conn: &Connection, id: &MessageId) -> Result<(), StoreError> {
        let tid = self.tid;
        let StoredPosition { ts, oid, seq } = self.at;
        conn.prepare_cached(
            "INSERT INTO thread_messages VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)",
        )?
        .execute((
            tid,
            ts,
            oid,
            seq,
            id.as_str(),
            self.is_shown,
            self.is_native,
            &self.participants,
            self.foreign_rid,
        ))?;
        self.count(conn, 1)?;
        for spelling in self.participants.split_terminator(' ') {
            let who = fold_name(spelling);
            conn.prepare_cached("INSERT OR IGNORE INTO thread_turns VALUES (?1, ?2, ?3, ?4)")?
                .execute((tid, &who, ts, oid))?;
            conn.prepare_cached(
                "INSERT OR IGNORE INTO thread_participants
                 SELECT tid, ?2, nullif(?3, ?2), rid, last / ?4 FROM threads WHERE tid = ?1",
            )?
            .execute((tid, &who, spelling, micros(HOUR)))?;
        }
        Ok(())
    }

    pub(super) fn delete(&self, conn: &Connection) -> Result<(), StoreError> {
        let tid = self.tid;
        let StoredPosition { ts, oid, .. } = self.at;
        conn.prepare_cached("DELETE FROM thread_messages WHERE tid = ?1 AND ts = ?2 AND oid = ?3")?
            .execute((tid, ts, oid))?;
        for who in self.participants.split_terminator(' ').map(fold_name) {
            conn.prepare_cached(
                "DELETE FROM thread_turns WHERE tid = ?1 AND who = ?2 AND ts = ?3 AND oid = ?4",
            )?
            .execute((tid, &who, ts, oid))?;
            conn.prepare_cached(
                "DELETE FROM thread_participants WHERE tid = ?1 AND who = ?2
                   AND NOT EXISTS (SELECT 1 FROM thread_turns WHERE tid = ?1 AND who = ?2)",
            )?
            .execute((tid, &who))?;
        }
        self.count(conn, -1)
    }

    /// Updates the thread's totals after the entry was inserted (1) or deleted (-1).
    fn count(&self, conn: &Connection, sign: i64) -> Result<(), StoreError> {
        let (before, first, last): (i64, Option<i64>, Option<i64>) = conn.prepare_cached(
                "SELECT last, (SELECT min(ts) FROM thread_messages WHERE tid = ?1),
                   (SELECT ts FROM thread_messages WHERE tid = ?1 AND is_shown ORDER BY ts DESC LIMIT 1)
                 FROM threads WHERE tid = ?1",
        )?.query_row([self.tid], |row| row.try_into())?;
        let last = last.or(first).unwrap_or(0);
        let first = first.unwrap_or(0);
        let [shown, native] =
            [self.is_shown, self.is_native].map(|counts| sign * i64::from(counts));
        conn.prepare_cached("UPDATE threads SET first = ?2, last = ?3, shown = shown + ?4, native = native + ?5 WHERE tid = ?1")?
            .execute((self.tid, first, last, shown, native))?;
        let hour = last / micros(HOUR);
        if hour != before / micros(HOUR) {
            conn.prepare_cached("UPDATE thread_participants SET hour = ?2 WHERE tid = ?1")?
                .execute((self.tid, hour))?;
        }
        Ok(())
    }
}

pub(super) fn thread_with_root(
    conn: &Connection,
    rid: Rid,
    root: &MessageId,
) -> Result<Option<Tid>, StoreError> {
    let mut select =
        conn.prepare_cached("SELECT tid FROM threads WHERE key = ?1 AND root = ?2 AND rid = ?3")?;
    Ok(select
        .query_row((MessageKey::of(root).as_str(), root.as_str(), rid), |row| {
            row.get(0)
        })
        .optional()?)
}

pub(super) fn create_thread(
    conn: &Connection,
    rid: Rid,
    root: &MessageId,
) -> Result<Tid, StoreError> {
    let key = MessageKey::of(root);
    let tid = conn
        .prepare_cached("INSERT INTO threads VALUES (NULL, ?1, ?2, ?3, 0, 0, 0, 0)")?
        .insert((rid, root.as_str(), key.as_str()))?;
    add_followers(conn, &key, "")?;
    Ok(tid)
}

pub(super) fn replace_root(
    conn: &Connection,
    tid: Tid,
    root: &MessageId,
) -> Result<(), StoreError> {
    let key = MessageKey::of(root);
    conn.prepare_cached("UPDATE threads SET root = ?2, key = ?3 WHERE tid = ?1")?
        .execute((tid, root.as_str(), key.as_str()))?;
    delete_followers(conn, tid)?;
    add_followers(conn, &key, "")
}

pub(super) fn delete_if_empty(conn: &Connection, tid: Tid) -> Result<(), StoreError> {
    let mut delete = conn.prepare_cached("DELETE FROM threads WHERE tid = ?1 AND NOT EXISTS (SELECT 1 FROM thread_messages WHERE tid = ?1)")?;
    match delete.execute([tid])? {
        0 => Ok(()),
        _ => delete_followers(conn, tid),
    }
}

/// Makes the people who have ever chosen to follow the thread its participants. Their marks may come before the thread.
/// Unless `user` is empty, looks only at that one.
pub(in crate::store) fn add_followers(
    conn: &Connection,
    thread: &MessageKey,
    user: &str,
) -> Result<(), StoreError> {
    let prefix = format!("{FOLLOWER_PREFIX}{}", thread.as_str());
    conn.prepare_cached(
        "INSERT OR IGNORE INTO thread_participants
         SELECT t.tid, '+' || substr(r.uid, length(?2) + 1), NULL, t.rid, t.last / ?3
         FROM soft_reads r CROSS JOIN threads t ON t.key = ?1 WHERE r.uid >= ?2 || ?4 AND r.uid < ?2 || ?4 || '{'",
    )?.execute((thread.as_str(), prefix, micros(HOUR), user))?;
    Ok(())
}

fn delete_followers(conn: &Connection, tid: Tid) -> Result<(), StoreError> {
    conn.prepare_cached("DELETE FROM thread_participants WHERE tid = ?1 AND who GLOB '+*'")?
        .execute([tid])?;
    Ok(())
}
