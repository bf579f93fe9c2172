//! Makes the thread index agree with the messages, within the writer's transaction. A message joins the thread of the one
//! that it answers, and takes its own replies along. So messages may come in any order, and more than once.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use chat_markup::signed_mentions;
use chat_protocol::MessageId;
use rusqlite::Connection;

use super::Tid;
use super::rows::{self, Entry};
use crate::store::erasing::{meta_number, set_meta_number};
use crate::store::error::StoreError;
use crate::store::reading::current_message::MESSAGE_JOINS;
use crate::store::tables::event_rows::kind::{DELETE, EDIT, MESSAGE};
use crate::store::tables::index_cursor::IndexCursor;
use crate::store::tables::interner::{Interner, Rid};
use crate::store::tables::message_id_index::{MessagePosition, MessagePositions};
use crate::store::tables::removed_messages;
use crate::store::writing::log::Log;

pub(in crate::store) const CURSOR: IndexCursor = IndexCursor("threads");

/// The key in `meta` of the first row of `removed_messages` that the index has not followed.
const REMOVED_KEY: &str = "threads/removed";

#[derive(Clone, Copy)]
pub(in crate::store) struct ThreadIndexer<'a> {
    pub conn: &'a Connection,
    pub interner: &'a Interner,
    pub message_positions: &'a MessagePositions,
}

/// The fields of a logged message that the index needs.
struct Logged {
    id: MessageId,
    place: MessagePosition,
    reply_to: Option<MessageId>,
    is_deleted: bool,
    /// Empty unless the present text has an `@`.
    signed_text: String,
}

impl ThreadIndexer<'_> {
    /// Indexes a message that has arrived or moved.
    pub fn add(&self, id: &MessageId, is_reply: bool) -> Result<(), StoreError> {
        let mut pending = self.replies_to(id)?;
        if is_reply || !pending.is_empty() {
            pending.push(id.clone());
        }
        self.update(pending)
    }

    /// Indexes the present state of these messages, the last one first.
    pub fn update(&self, mut pending: Vec<MessageId>) -> Result<(), StoreError> {
        let place = |entry: &Option<Entry>| entry.as_ref().map(|entry| (entry.tid, entry.at));
        while let Some(id) = pending.pop() {
            let wanted = self.wanted_entry(&id)?;
            let stored = Entry::read(self.conn, &id)?;
            if stored == wanted {
                continue;
            }
            stored
                .iter()
                .try_for_each(|entry| entry.delete(self.conn))?;
            wanted
                .iter()
                .try_for_each(|entry| entry.insert(self.conn, &id))?;
            if place(&stored) != place(&wanted) {
                stored
                    .iter()
                    .try_for_each(|entry| rows::delete_if_empty(self.conn, entry.tid))?;
                pending.extend(self.replies_to(&id)?);
            }
        }
        Ok(())
    }

    /// Takes out messages that have left their rooms. Their replies begin threads of their own.
    pub fn remove(&self, removed: &[(Rid, MessageId)]) -> Result<(), StoreError> {
        let mut orphans = Vec::new();
        let mut rootless = BTreeSet::new();
        for (rid, id) in removed {
            if let Some(entry) = Entry::read(self.conn, id)? {
                rootless.extend(rows::thread_with_root(self.conn, *rid, id)?);
                entry.delete(self.conn)?;
                rows::delete_if_empty(self.conn, entry.tid)?;
            }
            orphans.extend(self.replies_to(id)?);
        }
        let mut entries = Vec::new();
        for id in orphans {
            entries.extend(Entry::read(self.conn, &id)?.map(|entry| (id, entry)));
        }
        entries.sort_by_key(|(_, entry)| Reverse(entry.at.ts));
        // One reply takes the thread over. Otherwise a long chain would move as a whole whenever its oldest message expires.
        for (id, entry) in &entries {
            if rootless.contains(&entry.tid) && !self.replies_to(id)?.is_empty() {
                rootless.remove(&entry.tid);
                rows::replace_root(self.conn, entry.tid, id)?;
            }
        }
        self.update(entries.into_iter().map(|(id, _)| id).collect())?;
        self.count_removed(removed.len())
    }

    /// Records that the index has followed so many more rows of `removed_messages`.
    pub fn count_removed(&self, count: usize) -> Result<(), StoreError> {
        let mut update = self
            .conn
            .prepare_cached("UPDATE meta SET value = value + ?2 WHERE key = ?1 AND ?2 > 0")?;
        update.execute((REMOVED_KEY, count as i64))?;
        Ok(())
    }

    fn wanted_entry(&self, id: &MessageId) -> Result<Option<Entry>, StoreError> {
        let Some(message) = self.logged(id)? else {
            return Ok(None);
        };
        let MessagePosition { rid, position } = message.place;
        let parent = message
            .reply_to
            .as_ref()
            .map(|id| self.logged(id))
            .transpose()?;
        let parent = parent
            .flatten()
            .filter(|parent| parent.place.position.ts < position.ts);
        if let Some(parent) = parent.as_ref().filter(|parent| parent.place.rid == rid) {
            return self
                .entry(&message, self.thread_of(parent)?, false)
                .map(Some);
        }
        let foreign_rid = parent.map(|_| rid);
        let tid = match rows::thread_with_root(self.conn, rid, id)? {
            Some(tid) => tid,
            None if foreign_rid.is_some() => rows::create_thread(self.conn, rid, id)?,
            None => return Ok(None),
        };
        Ok(Some(Entry {
            foreign_rid,
            ..self.entry(&message, tid, true)?
        }))
    }

    /// Begins a thread with the message, if it is in none.
    fn thread_of(&self, message: &Logged) -> Result<Tid, StoreError> {
        if let Some(entry) = Entry::read(self.conn, &message.id)? {
            return Ok(entry.tid);
        }
        let tid = rows::create_thread(self.conn, message.place.rid, &message.id)?;
        self.entry(message, tid, true)?
            .insert(self.conn, &message.id)?;
        Ok(tid)
    }

    fn entry(&self, message: &Logged, tid: Tid, is_root: bool) -> Result<Entry, StoreError> {
        let at = message.place.position;
        let is_shown = !message.is_deleted;
        let mut participants = BTreeSet::new();
        if is_shown || is_root {
            participants.insert(message.id.uid().to_string());
        }
        if is_shown {
            let words = signed_mentions(&message.signed_text).into_iter().flatten();
            participants.extend(words.map(|word| format!("@{word}")));
        }
        Ok(Entry {
            tid,
            at,
            is_shown,
            is_native: is_shown && !self.interner.origin(self.conn, at.oid)?.is_of_import(),
            participants: Vec::from_iter(participants).join(" "),
            foreign_rid: None,
        })
    }

    fn logged(&self, id: &MessageId) -> Result<Option<Logged>, StoreError> {
        let Some(place) =
            self.message_positions
                .position(self.conn, id.uid().as_str(), id.nonce().as_str())?
        else {
            return Ok(None);
        };
        let mut select = self.conn.prepare_cached(&format!(
            "SELECT e.target, c.deleted IS 1, iif(instr(coalesce(x.text, e.text), '@'), coalesce(x.text, e.text), '')
             FROM events e {MESSAGE_JOINS} WHERE e.oid = ?1 AND e.seq = ?2"
        ))?;
        let (target, is_deleted, signed_text): (Option<String>, _, _) = select
            .query_row((place.position.oid, place.position.seq), |row| {
                row.try_into()
            })?;
        let id = id.clone();
        let reply_to = target.map(parse_id).transpose()?;
        Ok(Some(Logged {
            id,
            place,
            reply_to,
            is_deleted,
            signed_text,
        }))
    }

    fn replies_to(&self, id: &MessageId) -> Result<Vec<MessageId>, StoreError> {
        let mut select = self.conn.prepare_cached(&format!(
            "SELECT uid || '.' || nonce FROM events INDEXED BY replies WHERE kind = {MESSAGE} AND target = ?1"
        ))?;
        let ids = select.query_and_then([id.as_str()], |row| parse_id(row.get(0)?))?;
        ids.collect()
    }
}

impl Log {
    pub(in crate::store) fn threads(&self) -> ThreadIndexer<'_> {
        ThreadIndexer {
            conn: &self.conn,
            interner: &self.interner,
            message_positions: &self.message_positions,
        }
    }

    /// Indexes the events behind the cursors. Begins from nothing if the index has missed a removal.
    pub(in crate::store) fn index_missing_threads(&self) -> Result<(), StoreError> {
        let conn = &self.conn;
        let threads = self.threads();
        let next_removed = removed_messages::count(conn)? + 1;
        let is_new = meta_number(conn, REMOVED_KEY)? != next_removed;
        if is_new {
            conn.execute_batch(
                "DELETE FROM threads; DELETE FROM thread_messages; DELETE FROM thread_turns;
                 DELETE FROM thread_participants; DELETE FROM meta WHERE key GLOB 'threads/*'",
            )?;
            set_meta_number(conn, REMOVED_KEY, next_removed)?;
        }
        // An empty index needs only the replies, which bring the first messages and the present texts along.
        let mut select = conn.prepare(&format!(
            "SELECT iif(kind = {MESSAGE}, uid || '.' || nonce, target), kind = {MESSAGE}, target IS NOT NULL FROM events
             WHERE oid = ?1 AND seq > ?2 AND iif(?3, kind = {MESSAGE} AND target IS NOT NULL, kind IN ({MESSAGE}, {EDIT}, {DELETE}))"
        ))?;
        CURSOR.catch_up(self, |oid, after| {
            let mut events = select.query((oid, after, is_new))?;
            while let Some(event) = events.next()? {
                let (id, is_message, is_reply): (String, bool, bool) = event.try_into()?;
                if is_message && !is_new {
                    threads.add(&parse_id(id)?, is_reply)?;
                } else {
                    threads.update(vec![parse_id(id)?])?;
                }
            }
            Ok(())
        })
    }
}

pub(super) fn parse_id(id: String) -> Result<MessageId, StoreError> {
    MessageId::parse(&id).map_err(StoreError::damaged("a message's id"))
}
