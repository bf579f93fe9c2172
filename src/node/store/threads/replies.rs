//! Finds the thread of a message, and reads its replies.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::names::name_from_stored;
use chat_protocol::register::{MarkKind, MarkName, MessageKey, Register};
use chat_protocol::{MessageId, Origin, RoomKey, Seq, Ts};
use rusqlite::{Params, Row};

use super::Tid;
use super::indexer::parse_id;
use crate::store::{Page, Reader, StoreError};

/// The columns that [`Reader::threads_from`] expects, of the table `threads t`.
pub(super) const THREAD_COLUMNS: &str =
    "t.tid, t.rid, t.root, t.first, t.last, t.native > 0, t.shown,
    (SELECT is_shown FROM thread_messages f WHERE f.tid = t.tid ORDER BY f.ts LIMIT 1)";

/// The replies that were also sent to each room.
pub(crate) type Broadcasts = BTreeMap<RoomKey, BTreeSet<MessageKey>>;

#[derive(Clone, Debug)]
pub(crate) struct Thread {
    pub room: RoomKey,
    /// The first message.
    pub id: MessageId,
    pub first: Ts,
    /// The time of the newest reply, or else of the first message.
    pub last: Ts,
    pub replies: u32,
    /// False if an import has brought all its messages.
    pub is_native: bool,
    is_first_shown: bool,
    /// A message without replies has none. A thread has several only in rooms that are shown as one.
    pub(super) parts: Vec<Tid>,
}

/// A reply that is not deleted.
pub(crate) struct ThreadMessage {
    pub id: MessageId,
    pub ts: Ts,
    /// The author's name at the time of writing.
    pub from: String,
    pub origin: Origin,
    pub seq: Seq,
}

impl Reader {
    /// Returns the thread to which a message belongs; `None` if the message is in none of the rooms.
    pub(crate) fn thread(
        &self,
        rooms: &[RoomKey],
        id: &MessageId,
    ) -> Result<Option<Thread>, StoreError> {
        match self.threads(rooms, std::slice::from_ref(id))?.pop() {
            Some((_, thread)) => Ok(Some(thread)),
            None => self.without_replies(rooms, id),
        }
    }

    /// Returns each message with its thread. Leaves out messages that are in none of the rooms, and may leave out those
    /// without replies.
    pub(crate) fn threads(
        &self,
        rooms: &[RoomKey],
        ids: &[MessageId],
    ) -> Result<Vec<(MessageId, Thread)>, StoreError> {
        let continuations = self.continuations(rooms)?;
        let mut found = Vec::new();
        for id in ids {
            let first = match rooms {
                [_] => self.indexed_part(rooms, id)?,
                _ => self.first_part(rooms, id)?,
            };
            let Some(mut thread) = first else {
                continue;
            };
            for (_, part) in continuations.iter().filter(|(root, _)| *root == thread.id) {
                let replies = part.replies + u32::from(part.is_first_shown);
                if replies > 0 {
                    thread.replies += replies;
                    thread.last = thread.last.max(part.last);
                    thread.parts.extend(&part.parts);
                }
            }
            found.push((id.clone(), thread));
        }
        Ok(found)
    }

    pub(crate) fn thread_with_key(
        &self,
        room: &RoomKey,
        key: &MessageKey,
    ) -> Result<Option<Thread>, StoreError> {
        let select = format!("SELECT {THREAD_COLUMNS} FROM threads t WHERE key = ?1 AND rid = ?2");
        Ok(self
            .threads_from(&select, (key.as_str(), self.rid(room)?))?
            .pop())
    }

    /// Returns the first `limit` replies of this time, the oldest first.
    pub(crate) fn thread_replies(
        &self,
        thread: &Thread,
        time: Range<Ts>,
        limit: usize,
    ) -> Result<Vec<ThreadMessage>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT m.id, m.ts, e.name, m.oid, m.seq
             FROM thread_messages m CROSS JOIN events e ON e.oid = m.oid AND e.seq = m.seq
             WHERE m.tid = ?1 AND m.ts >= ?2 AND m.ts < ?3 AND m.is_shown ORDER BY m.ts",
        )?;
        let read = |row: &Row<'_>| -> Result<_, StoreError> {
            Ok(ThreadMessage {
                id: parse_id(row.get(0)?)?,
                ts: Ts(row.get(1)?),
                from: name_from_stored(&row.get::<_, String>(2)?),
                origin: self.origin(row.get(3)?)?,
                seq: row.get::<_, i64>(4)? as Seq,
            })
        };
        let start = time.start.max(thread.first.just_after()).0;
        let mut replies = Vec::new();
        for tid in &thread.parts {
            for reply in select
                .query_and_then((tid, start, time.end.0), read)?
                .take(limit)
            {
                replies.push(reply?);
            }
        }
        replies.sort_by(|one, other| (one.ts, &one.id).cmp(&(other.ts, &other.id)));
        replies.truncate(limit);
        Ok(replies)
    }

    /// Returns the times and ids of the newest `limit` replies, the newest first.
    pub(crate) fn newest_replies(
        &self,
        thread: &Thread,
        limit: usize,
    ) -> Result<Vec<(Ts, MessageId)>, StoreError> {
        let mut select = self.conn().prepare_cached(
"SELECT ts, id FROM thread_messages WHERE tid = ?1 AND ts > ?2 AND is_shown ORDER BY ts DESC LIMIT ?3",
)?;
        let mut replies = Vec::new();
        for tid in &thread.parts {
            let mut rows = select.query((tid, thread.first.0, limit as i64))?;
            while let Some(row) = rows.next()? {
                replies.push((Ts(row.get(0)?), parse_id(row.get(1)?)?));
            }
        }
        replies.sort_by(|one, other| other.cmp(one));
        replies.truncate(limit);
        Ok(replies)
    }

    /// Reads the whole chat, because the rows are in the order of their authors.
    pub(crate) fn all_broadcasts(&self) -> Result<Broadcasts, StoreError> {
        let mut select = self
            .conn()
            .prepare_cached("SELECT uid, rid FROM soft_reads WHERE uid > ?1 AND uid < ?1 || '~'")?;
        let mut rows = select.query([MarkKind::Broadcast.prefix()])?;
        let mut all = Broadcasts::new();
        while let Some(row) = rows.next()? {
            let name = MarkName::parse(&row.get::<_, String>(0)?);
            let keys = all.entry(self.room(row.get(1)?)?).or_default();
            keys.extend(name.map(|name| name.key));
        }
        Ok(all)
    }

    /// Returns whether the author of a reply has also sent it to the room.
    pub(crate) fn is_broadcast(
        &self,
        rooms: &[RoomKey],
        reply: &MessageId,
    ) -> Result<bool, StoreError> {
        for room in rooms {
            if self.register(&Register::broadcast(room.clone(), reply))?.0 {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns the first message of a thread and its replies, as far as they are later than `after`.
    pub(crate) fn thread_page(
        &self,
        thread: &Thread,
        after: Option<Ts>,
    ) -> Result<Page, StoreError> {
        let time = after.map_or(Ts(0), Ts::just_after)..Ts(i64::MAX);
        // A full page still takes the messages that have the time of its last one.
        let replies = self.thread_replies(thread, time, 2 * HISTORY_MAX)?;
        let first = after.is_none().then_some(&thread.id);
        let ids = first
            .into_iter()
            .chain(replies.iter().map(|reply| &reply.id));
        Page::fill(
            ids.filter_map(|id| self.message(id).transpose()),
            HISTORY_MAX,
        )
    }

    /// Returns the parts that continue a thread from another of these rooms, each with that thread's first message.
    fn continuations(&self, rooms: &[RoomKey]) -> Result<Vec<(MessageId, Thread)>, StoreError> {
        let mut found = Vec::new();
        for room in rooms.iter().filter(|_| rooms.len() > 1) {
            let select = format!(
                "SELECT {THREAD_COLUMNS} FROM thread_messages m CROSS JOIN threads t USING (tid) WHERE m.foreign_rid = ?1"
            );
            for part in self.threads_from(&select, [self.rid(room)?])? {
                let first = self
                    .first_part(rooms, &part.id)?
                    .filter(|first| first.id != part.id);
                found.extend(first.map(|first| (first.id, part)));
            }
        }
        Ok(found)
    }

    fn first_part(&self, rooms: &[RoomKey], id: &MessageId) -> Result<Option<Thread>, StoreError> {
        let Some(mut part) = self.part_of(rooms, id)? else {
            return Ok(None);
        };
        while rooms.len() > 1
            && let Some(parent) = self.foreign_parent(&part.id)?
            && let Some(earlier) = self.part_of(rooms, &parent)?
            && earlier.first < part.first
        {
            part = earlier;
        }
        Ok(Some(part))
    }

    fn foreign_parent(&self, id: &MessageId) -> Result<Option<MessageId>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT e.target FROM thread_messages m INDEXED BY thread_messages_by_id CROSS JOIN events e USING (oid, seq)
             WHERE m.id = ?1 AND m.foreign_rid IS NOT NULL",
        )?;
        let mut found = select.query_and_then([id.as_str()], |row| parse_id(row.get(0)?))?;
        found.next().transpose()
    }

    /// Returns the message's thread within its own room.
    fn part_of(&self, rooms: &[RoomKey], id: &MessageId) -> Result<Option<Thread>, StoreError> {
        match self.indexed_part(rooms, id)? {
            None => self.without_replies(rooms, id),
            part => Ok(part),
        }
    }

    fn indexed_part(
        &self,
        rooms: &[RoomKey],
        id: &MessageId,
    ) -> Result<Option<Thread>, StoreError> {
        let select = format!(
            "SELECT {THREAD_COLUMNS} FROM thread_messages m CROSS JOIN threads t USING (tid) WHERE m.id = ?1"
        );
        let part = self.threads_from(&select, [id.as_str()])?.pop();
        Ok(part.filter(|part| rooms.contains(&part.room)))
    }

    fn without_replies(
        &self,
        rooms: &[RoomKey],
        id: &MessageId,
    ) -> Result<Option<Thread>, StoreError> {
        let Some(place) = self.message_position(id)? else {
            return Ok(None);
        };
        let room = self.room(place.rid)?;
        let first = Ts(place.position.ts);
        Ok(rooms.contains(&room).then(|| Thread {
            room,
            id: id.clone(),
            first,
            last: first,
            replies: 0,
            is_native: false,
            is_first_shown: true,
            parts: Vec::new(),
        }))
    }

    pub(super) fn threads_from(
        &self,
        select: &str,
        params: impl Params,
    ) -> Result<Vec<Thread>, StoreError> {
        let mut select = self.conn().prepare_cached(select)?;
        let threads = select.query_and_then(params, |row| {
            let is_first_shown: bool = row.get(7)?;
            Ok(Thread {
                parts: vec![row.get(0)?],
                room: self.room(row.get(1)?)?,
                id: parse_id(row.get(2)?)?,
                first: Ts(row.get(3)?),
                last: Ts(row.get(4)?),
                is_native: row.get(5)?,
                replies: row.get::<_, u32>(6)? - u32::from(is_first_shown),
                is_first_shown,
            })
        })?;
        threads.collect()
    }
}
