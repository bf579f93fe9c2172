//! The index of the marks, which are the registers that belong to a user and a message. With it, a list costs only its
//! entries, and marks are deleted with their message. Each node derives it from its own rows.
//!
//! Marks expire by their message's time. So those that a slower node sends again go with the next sweep.

use std::collections::BTreeSet;

use chat_protocol::register::{MarkKind, MarkName, MarkTimes};
use chat_protocol::{Seq, Ts, Uid, VersionVector};
use rusqlite::Params;

use super::mark_lists::{HAS_PREFIX, message_with_key};
use super::soft_state::REV_FLOOR_KEY;
use crate::store::erasing::{meta_number, set_meta_number};
use crate::store::tables::interner::Rid;
use crate::store::writing::log::Log;
use crate::store::writing::registers::message_changes;
use crate::store::{Participant, StoreError, threads};

/// The key in `meta` of a revision up to which the index has all rows. It moves only now and then.
const CURSOR_KEY: &str = "marks/rev";
const CURSOR_EVERY_REVS: i64 = 4096;

const MARKS_OF_MESSAGE: &str =
    "SELECT owner || key, rid FROM marks WHERE rid = ?1 AND at = ?2 AND due IS NULL";

impl Log {
    /// Indexes the rows behind the cursor, when the store opens.
    pub(in crate::store) fn index_missing_marks(&self) -> Result<(), StoreError> {
        let cursor = meta_number(&self.conn, CURSOR_KEY)?;
        for after in (cursor..self.soft_rev).step_by(CURSOR_EVERY_REVS as usize) {
            self.index_marks_between(after, after + CURSOR_EVERY_REVS)?;
        }
        if cursor == self.soft_rev {
            Ok(())
        } else {
            set_meta_number(&self.conn, CURSOR_KEY, self.soft_rev)
        }
    }

    /// Indexes the rows that have just changed, which are those after this revision.
    pub(super) fn index_marks_after(&self, rev: i64) -> Result<(), StoreError> {
        self.index_marks_between(rev, self.soft_rev)?;
        if self.has_whole_indexes && rev / CURSOR_EVERY_REVS != self.soft_rev / CURSOR_EVERY_REVS {
            set_meta_number(&self.conn, CURSOR_KEY, self.soft_rev)?;
        }
        Ok(())
    }

    /// Deletes up to `limit` marks of messages before `cutoff`, in one room or in all. A reminder stays until it is sent.
    pub(in crate::store) fn expire_marks(
        &self,
        rid: Option<Rid>,
        cutoff: Ts,
        limit: usize,
    ) -> Result<usize, StoreError> {
        let select = "SELECT owner || m.key, rid FROM rooms r CROSS JOIN marks m INDEXED BY marks_by_time USING (rid)
                      WHERE r.rid BETWEEN ?1 AND ?2 AND at < ?3 AND due IS NULL LIMIT ?4";
        self.delete_marks(
            select,
            (
                rid.unwrap_or(Rid::MIN),
                rid.unwrap_or(Rid::MAX),
                cutoff.0,
                limit as i64,
            ),
        )
    }

    /// Deletes the marks of a message that has left its room without expiring.
    pub(in crate::store) fn remove_marks_at(&self, rid: Rid, ts: i64) -> Result<usize, StoreError> {
        self.delete_marks(MARKS_OF_MESSAGE, (rid, ts))
    }

    /// Deletes the marks that a deleted message no longer needs.
    pub(in crate::store) fn check_marks_at(&self, rid: Rid, ts: i64) -> Result<(), StoreError> {
        self.marks(MARKS_OF_MESSAGE, (rid, ts))?
            .iter()
            .try_for_each(|(name, rid)| self.index_mark(name, *rid))
    }

    /// Deletes what a user has followed, saved, read alone, muted and made a favourite. Returns 0 if there was nothing.
    pub(in crate::store) fn erase_marks(&self, uid: &Uid) -> Result<usize, StoreError> {
        let mut count = 0;
        for prefix in MarkKind::all_prefixes_of(uid) {
            count += self.delete_marks(
                "SELECT owner || key, rid FROM marks WHERE owner = ?1",
                [&prefix],
            )?;
            count += self.conn.execute(
                &format!("DELETE FROM soft_reads WHERE {HAS_PREFIX}"),
                [&prefix],
            )?;
        }
        Ok(count)
    }

    fn index_marks_between(&self, after: i64, last: i64) -> Result<(), StoreError> {
        let select = "SELECT uid, rid FROM soft_reads WHERE rev > ?1 AND rev <= ?2";
        self.marks(select, (after, last))?
            .iter()
            .try_for_each(|(name, rid)| self.index_mark(name, *rid))
    }

    fn index_mark(&self, name: &MarkName, rid: Rid) -> Result<(), StoreError> {
        let conn = &self.conn;
        let mut select =
            conn.prepare_cached("SELECT oid, seq FROM soft_reads WHERE uid = ?1 AND rid = ?2")?;
        let rows = select.query_and_then((name.dummy().as_str(), rid), |row| {
            Ok((
                self.interner.origin(conn, row.get(0)?)?,
                row.get::<_, i64>(1)? as Seq,
            ))
        })?;
        let rows = rows.collect::<Result<VersionVector, StoreError>>()?;
        let MarkTimes {
            at,
            listed,
            due,
            reminder,
        } = name.times(self.interner.room(conn, rid)?, rows);
        // A thread goes on after its first message is deleted.
        if name.kind == MarkKind::Thread {
            threads::add_followers(conn, &name.key, name.user.as_str())?;
        } else if let Some(at) = at
            && reminder.is_none()
            && self.is_deleted(name, rid, at)?
        {
            return self.delete_mark(name, rid);
        }
        let at = at.unwrap_or_else(|| self.clock.now());
        let [listed, due, reminder] = [listed, due, reminder].map(|time| time.map(|ts| ts.0));
        // A mark with a reminder expires by the reminder's time. Otherwise a node that was down could bring a cancelled one back.
        conn.prepare_cached(
            "INSERT INTO marks VALUES (?1, ?2, ?3, coalesce(?7, (SELECT first FROM threads WHERE key = ?2), ?4), ?5, ?6)
             ON CONFLICT DO UPDATE SET at = coalesce(?7, min(at, ?4)), listed = ?5, due = ?6
             WHERE at <> coalesce(?7, min(at, ?4)) OR listed IS NOT ?5 OR due IS NOT ?6",
)?.execute((name.kind.prefix_of(&name.user), name.key.as_str(), rid, at.0, listed, due, reminder))?;
        Ok(())
    }

    fn is_deleted(&self, name: &MarkName, rid: Rid, at: Ts) -> Result<bool, StoreError> {
        let Some(id) = message_with_key(&self.conn, Some(rid), at, &name.key)? else {
            return Ok(false);
        };
        Ok(
            message_changes(&self.conn, id.uid().as_str(), id.nonce().as_str())?
                .is_some_and(|changes| changes.deleted),
        )
    }

    fn delete_marks(&self, select: &str, params: impl Params) -> Result<usize, StoreError> {
        let marks = self.marks(select, params)?;
        marks
            .iter()
            .try_for_each(|(name, rid)| self.delete_mark(name, *rid))?;
        Ok(marks.len())
    }

    fn delete_mark(&self, name: &MarkName, rid: Rid) -> Result<(), StoreError> {
        let conn = &self.conn;
        let key = name.key.as_str();
        for dummy in name.follower().into_iter().chain([name.dummy()]) {
            conn.prepare_cached("DELETE FROM soft_reads WHERE uid = ?1 AND rid = ?2")?
                .execute((dummy.as_str(), rid))?;
        }
        if name.kind == MarkKind::Thread {
            conn.prepare_cached("DELETE FROM thread_participants WHERE tid IN (SELECT tid FROM threads WHERE key = ?1) AND who = ?2")?
                .execute((key, Participant::Follower(name.user.clone()).stored()))?;
        }
        conn.prepare_cached("DELETE FROM marks WHERE owner = ?1 AND key = ?2 AND rid = ?3")?
            .execute((name.kind.prefix_of(&name.user), key, rid))?;
        // A deleted row may have the newest revision, which must not be given again after a restart.
        set_meta_number(conn, REV_FLOOR_KEY, self.soft_rev)?;
        self.note_erasure()
    }

    /// Runs a query for dummy users and rooms, and returns the marks among them.
    fn marks(&self, select: &str, params: impl Params) -> Result<Vec<(MarkName, Rid)>, StoreError> {
        let mut select = self.conn.prepare_cached(select)?;
        let rows: BTreeSet<(String, Rid)> = select
            .query_map(params, |row| row.try_into())?
            .collect::<Result<_, _>>()?;
        Ok(rows
            .into_iter()
            .filter_map(|(dummy, rid)| Some((MarkName::parse(&dummy)?, rid)))
            .collect())
    }
}
