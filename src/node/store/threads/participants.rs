//! Reads who takes part in a thread, and in which threads somebody takes part.

use std::collections::BTreeMap;
use std::ops::Range;

use chat_markup::fold_name;
use chat_protocol::register::Register;
use chat_protocol::time::{HOUR, micros};
use chat_protocol::{RoomKey, Ts, Uid};
use rusqlite::OptionalExtension;

use super::replies::THREAD_COLUMNS;
use super::{Thread, ThreadMessage};
use crate::store::tables::interner::Rid;
use crate::store::{Reader, StoreError};

/// The store knows no accounts, so it keeps the words with `@`, and not the people whom they name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Participant {
    Author(Uid),
    Named(String),
    /// The user has once chosen to follow the thread.
    Follower(Uid),
}

impl Participant {
    /// Returns the value of the column `who`.
    pub(in crate::store) fn stored(&self) -> String {
        match self {
            Participant::Author(uid) => uid.to_string(),
            Participant::Named(word) => fold_name(&format!("@{word}")),
            Participant::Follower(uid) => format!("+{uid}"),
        }
    }

    fn from_stored(who: &str) -> Result<Participant, StoreError> {
        let uid = |uid| Uid::parse(uid).map_err(StoreError::damaged("a user's id"));
        Ok(match who.split_at_checked(1) {
            Some(("@", word)) => Participant::Named(word.to_owned()),
            Some(("+", follower)) => Participant::Follower(uid(follower)?),
            _ => Participant::Author(uid(who)?),
        })
    }
}

impl Reader {
    pub(crate) fn participants(&self, thread: &Thread) -> Result<Vec<Participant>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT coalesce(spelling, who) FROM thread_participants WHERE tid = ?1",
        )?;
        let mut found = Vec::new();
        for tid in &thread.parts {
            for who in select.query_map([tid], |row| row.get::<_, String>(0))? {
                found.push(Participant::from_stored(&who?)?);
            }
        }
        Ok(found)
    }

    /// Returns when the participant has first written or was first named in the thread, from this time on.
    pub(crate) fn first_turn(
        &self,
        thread: &Thread,
        who: &Participant,
        from: Ts,
    ) -> Result<Option<Ts>, StoreError> {
        let mut select = self.conn().prepare_cached("SELECT ts FROM thread_turns WHERE tid = ?1 AND who = ?2 AND ts >= ?3 ORDER BY ts LIMIT 1")?;
        let mut times = Vec::new();
        for tid in &thread.parts {
            times.extend(
                select
                    .query_row((tid, who.stored(), from.0), |row| row.get(0).map(Ts))
                    .optional()?,
            );
        }
        Ok(times.into_iter().min())
    }

    /// Returns the first reply of each of the first `limit` people who have replied.
    pub(crate) fn first_replies(
        &self,
        thread: &Thread,
        limit: usize,
    ) -> Result<Vec<ThreadMessage>, StoreError> {
        let mut turns = Vec::new();
        for who in self.participants(thread)? {
            if let Participant::Author(uid) = &who {
                let first = self.first_turn(thread, &who, thread.first.just_after())?;
                turns.extend(first.map(|ts| (ts, uid.clone())));
            }
        }
        turns.sort_unstable();
        turns.dedup();
        let mut replies = Vec::new();
        for (ts, uid) in turns.into_iter().take(limit) {
            let at_that_time = self.thread_replies(thread, ts..ts.just_after(), usize::MAX)?;
            replies.extend(at_that_time.into_iter().find(|reply| reply.id.uid() == uid));
        }
        Ok(replies)
    }

    /// Returns the rooms with threads of these participants, each with a time by which all those threads have ended.
    pub(crate) fn rooms_with_threads(
        &self,
        participants: &[Participant],
    ) -> Result<BTreeMap<RoomKey, Ts>, StoreError> {
        // Each step finds the newest thread in the next room.
        let mut select = self.conn().prepare_cached(
            "SELECT rid, hour FROM thread_participants WHERE who = ?1 AND rid < ?2 ORDER BY rid DESC, hour DESC LIMIT 1",
        )?;
        let mut rooms: BTreeMap<RoomKey, Ts> = BTreeMap::new();
        for who in participants.iter().map(Participant::stored) {
            let mut before = Rid::MAX;
            while let Some((rid, hour)) = select
                .query_row((&who, before), |row| <(Rid, i64)>::try_from(row))
                .optional()?
            {
                let end = rooms.entry(self.room(rid)?).or_default();
                *end = (*end).max(Ts((hour + 1).saturating_mul(micros(HOUR))));
                before = rid;
            }
        }
        Ok(rooms)
    }

    /// Returns the room's threads of these participants whose last reply is of this time. Leaves out those that
    /// `unread_by` has read to their end.
    pub(crate) fn threads_of(
        &self,
        participants: &[Participant],
        room: &RoomKey,
        last: Range<Ts>,
        unread_by: Option<&Uid>,
    ) -> Result<Vec<Thread>, StoreError> {
        let hour_us = micros(HOUR);
        let select = format!(
            "SELECT {THREAD_COLUMNS} FROM thread_participants p CROSS JOIN threads t USING (tid)
             WHERE p.who = ?1 AND p.rid = ?2 AND p.hour BETWEEN ?3 / {hour_us} AND ?4 / {hour_us}
               AND t.last >= ?3 AND t.last < ?4 AND t.last > t.first
               AND NOT EXISTS (SELECT 1 FROM soft_reads r
                 WHERE r.uid = ?5 || t.key AND r.rid = ?2 AND r.oid = ?6 AND r.seq >= t.last)"
        );
        let (prefix, slot) = unread_by.map(Register::read_rows_of).unzip();
        let slot = slot
            .map(|slot| self.interner().oid(self.conn(), slot))
            .transpose()?
            .flatten();
        let rid = self.rid(room)?;
        let mut threads = Vec::new();
        for who in participants {
            threads.extend(self.threads_from(
                &select,
                (who.stored(), rid, last.start.0, last.end.0, &prefix, slot),
            )?);
        }
        threads.sort_unstable_by(|one, other| one.parts.cmp(&other.parts));
        threads.dedup_by(|one, other| one.parts == other.parts);
        Ok(threads)
    }
}
