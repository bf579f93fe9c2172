//! Reads the log: rooms, topics, single messages, and the events that peers request. Other modules add methods to
//! [`Reader`]. For example, `pagination` reads pages of messages, `missed_messages` and `slow_reader_replay` read what a
//! client has missed, and `soft_state` reads the names of users and how far each user has read.

use std::cell::RefCell;
use std::collections::HashMap;
use std::sync::Arc;

use chat_protocol::names::name_from_stored;
use chat_protocol::peer::{Piece, event_bytes_max};
use chat_protocol::server::{Message, Place};
use chat_protocol::{Event, MessageId, Origin, RoomKey, Seq, Ts, Uid, VersionVector};
use rusqlite::Connection;

use super::current_message;
use super::room_logs::RoomLogs;
use crate::store::error::StoreError;
use crate::store::tables::event_rows::{self, kind::MESSAGE};
use crate::store::tables::interner::{Interner, Oid, Rid};
use crate::store::tables::message_id_index::{MessagePosition, MessagePositions};
use crate::store::writing::{merge, registers};

/// A connection for reading. All queries within one call of [`Store::read`](crate::store::Store::read) see the same
/// snapshot of the log.
#[derive(Debug)]
pub struct Reader {
    conn: Connection,
    interner: Interner,
    message_positions: MessagePositions,
    pub(super) room_logs: RefCell<RoomLogs>,
    /// The last damage that the present read has passed over.
    pub(super) passed_damage: RefCell<Option<StoreError>>,
}

/// A room or a direct conversation, as it appears in a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RoomSummary {
    pub room: RoomKey,
    /// Empty if the room has no topic.
    pub topic: String,
    /// The newest message's time; 0 for none.
    pub last: Ts,
}

/// A room's topic.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Topic {
    pub topic: String,
    /// The user who set the topic, by the name that they had at that time.
    pub user: String,
    pub place: Place,
}

/// For each origin, the last `seq` that a query may return.
pub(super) type SeqLimits = HashMap<Oid, i64>;

impl Reader {
    pub(in crate::store) fn new(conn: Connection) -> Reader {
        Reader {
            conn,
            interner: Interner::default(),
            message_positions: MessagePositions::default(),
            room_logs: RefCell::default(),
            passed_damage: RefCell::default(),
        }
    }

    /// Runs `work` within one transaction, so that all its queries see the same snapshot of the log.
    pub(in crate::store) fn in_snapshot<T>(
        &self,
        work: impl FnOnce(&Reader) -> Result<T, StoreError>,
    ) -> Result<T, StoreError> {
        self.conn.prepare_cached("BEGIN")?.execute([])?;
        self.message_positions.begin_read();
        let done = work(self);
        // SQLite refuses to commit a transaction that has met damage, even if it has only read.
        self.conn.prepare_cached("ROLLBACK")?.execute([])?;
        done
    }

    pub(in crate::store) fn conn(&self) -> &Connection {
        &self.conn
    }

    pub(in crate::store) fn interner(&self) -> &Interner {
        &self.interner
    }

    pub(in crate::store) fn origin(&self, oid: Oid) -> Result<Origin, StoreError> {
        self.interner.origin(&self.conn, oid)
    }

    pub(in crate::store) fn room(&self, rid: Rid) -> Result<RoomKey, StoreError> {
        self.interner.room(&self.conn, rid)
    }

    pub(in crate::store) fn rid(&self, room: &RoomKey) -> Result<Option<Rid>, StoreError> {
        self.interner.rid(&self.conn, room)
    }

    /// Converts a version vector, whose keys are origin names, to a map whose keys are this database's numeric origin
    /// ids (`Oid`). Omits origins that are not in the database.
    pub(super) fn seq_limits(&self, vector: &VersionVector) -> Result<SeqLimits, StoreError> {
        let mut bound = SeqLimits::with_capacity(vector.len());
        for (origin, seq) in vector.iter() {
            if let Some(oid) = self.interner.oid(&self.conn, origin)? {
                bound.insert(oid, seq as i64);
            }
        }
        Ok(bound)
    }

    /// Returns which events the log contains: for each origin, the last `seq`.
    pub fn held(&self) -> Result<VersionVector, StoreError> {
        let mut select = self.conn.prepare_cached(
            "SELECT o.oid, (SELECT max(seq) FROM events e WHERE e.oid = o.oid) FROM origins o",
        )?;
        let mut rows = select.query([])?;
        let mut held = VersionVector::new();
        while let Some(row) = rows.next()? {
            if let Some(seq) = row.get::<_, Option<i64>>(1)? {
                held.advance(&self.origin(row.get(0)?)?, seq as Seq);
            }
        }
        Ok(held)
    }

    /// Returns whether the room exists. A room exists once a user has joined it or written in it. After its removal, it
    /// exists only if it still has messages.
    pub fn room_exists(&self, room: &RoomKey) -> Result<bool, StoreError> {
        let Some(rid) = self.rid(room)? else {
            return Ok(false);
        };
        let exists = self
            .conn
            .prepare_cached(
                "SELECT EXISTS (SELECT 1 FROM soft_rooms WHERE rid = ?1)
                     OR EXISTS (SELECT 1 FROM events WHERE rid = ?1)",
            )?
            .query_row([rid], |row| row.get(0))?;
        Ok(exists && (!self.room_removed(room)?.is_on() || self.has_message_in(rid)?))
    }

    /// Returns all existing rooms, sorted by name, without direct conversations.
    pub fn rooms(&self) -> Result<Vec<RoomSummary>, StoreError> {
        self.rooms_and(|_| false)
    }

    /// Returns all existing rooms, plus the removed rooms that still have users in them. The callback `used` says
    /// whether a room has users. The result is sorted by name and excludes direct conversations.
    pub fn rooms_and(
        &self,
        used: impl Fn(&RoomKey) -> bool,
    ) -> Result<Vec<RoomSummary>, StoreError> {
        let removed = self.removed_rooms()?;
        // The keys of direct conversations begin with "@", and those of rooms do not. The query reads the key ranges
        // before and after "@" ("A" is the next character), so SQLite skips the conversations.
        let mut select = self.conn.prepare_cached(
            "SELECT rid FROM rooms WHERE key < '@' UNION ALL SELECT rid FROM rooms WHERE key >= 'A'",
        )?;
        let rids: Vec<Rid> = select
            .query_map([], |row| row.get(0))?
            .collect::<Result<_, _>>()?;
        let mut found = Vec::with_capacity(rids.len());
        for rid in rids {
            let summary = self.summary(rid)?;
            let stays = if removed.contains(&rid) {
                self.has_message_in(rid)? || used(&summary.room)
            } else {
                summary.last > Ts(0) || self.room_exists(&summary.room)?
            };
            if stays {
                found.push(summary);
            }
        }
        found.sort_unstable_by(|a, b| a.room.cmp(&b.room));
        Ok(found)
    }

    /// Returns the room as [`Reader::rooms_and`] lists it, if it does.
    pub(crate) fn room_summary(
        &self,
        room: &RoomKey,
        is_used: impl FnOnce() -> bool,
    ) -> Result<Option<RoomSummary>, StoreError> {
        let Some(summary) = self.rid(room)?.map(|rid| self.summary(rid)).transpose()? else {
            return Ok(None);
        };
        let is_removed = self.room_removed(room)?.is_on();
        let exists = (!is_removed && summary.last > Ts(0))
            || self.room_exists(room)?
            || (is_removed && is_used());
        Ok(exists.then_some(summary))
    }

    /// Returns the user's direct conversations that have messages.
    pub fn directs(&self, uid: &Uid) -> Result<Vec<RoomSummary>, StoreError> {
        let mut select = self
            .conn
            .prepare_cached("SELECT rid FROM directs WHERE uid = ?1")?;
        let rids: Vec<Rid> = select
            .query_map([uid.as_str()], |row| row.get(0))?
            .collect::<Result<_, _>>()?;
        let mut found = Vec::with_capacity(rids.len());
        for rid in rids {
            found.push(self.summary(rid)?);
        }
        found.retain(|summary| summary.last > Ts(0));
        found.sort_unstable_by(|a, b| a.room.cmp(&b.room));
        Ok(found)
    }

    fn summary(&self, rid: Rid) -> Result<RoomSummary, StoreError> {
        Ok(RoomSummary {
            room: self.room(rid)?,
            topic: self.topic_of(rid)?.map_or(String::new(), |t| t.topic),
            last: merge::newest_time(&self.conn, rid)?.unwrap_or(Ts(0)),
        })
    }

    /// Returns the room's topic, if it was ever set.
    pub fn topic(&self, room: &RoomKey) -> Result<Option<Topic>, StoreError> {
        match self.rid(room)? {
            Some(rid) => self.topic_of(rid),
            None => Ok(None),
        }
    }

    fn topic_of(&self, rid: Rid) -> Result<Option<Topic>, StoreError> {
        let Some(place) = registers::topic_position(&self.conn, rid)? else {
            return Ok(None);
        };
        let (topic, user): (String, String) = self
            .conn
            .prepare_cached("SELECT text, name FROM events WHERE oid = ?1 AND seq = ?2")?
            .query_row((place.oid, place.seq), |row| Ok((row.get(0)?, row.get(1)?)))?;
        Ok(Some(Topic {
            topic,
            user: name_from_stored(&user),
            place: Place {
                ts: Ts(place.ts),
                origin: self.origin(place.oid)?,
                seq: place.seq as Seq,
            },
        }))
    }

    /// Returns the current state of the message, if this node has it.
    pub fn message(&self, id: &MessageId) -> Result<Option<Message>, StoreError> {
        match self.message_position(id)? {
            Some(standing) => {
                current_message::message_at(&self.conn, &self.interner, standing.position).map(Some)
            }
            None => Ok(None),
        }
    }

    /// Returns the message's room and its position in the log, if this node has the message.
    pub(in crate::store) fn message_position(
        &self,
        id: &MessageId,
    ) -> Result<Option<MessagePosition>, StoreError> {
        let uid = id.uid();
        let nonce = id.nonce();
        self.message_positions
            .position_for_reader(&self.conn, uid.as_str(), nonce.as_str())
    }

    /// Returns the event at this position, if this node has it.
    pub fn event(&self, origin: &Origin, seq: Seq) -> Result<Option<Event>, StoreError> {
        match self.interner.oid(&self.conn, origin)? {
            Some(oid) => event_at(&self.conn, &self.interner, oid, seq as i64),
            None => Ok(None),
        }
    }

    /// Returns the events of `origin` that follow `seq`, in order: at most `limit` events and at most `bytes` bytes on
    /// the wire. The result always contains the first event, whatever its size.
    pub fn events_after(
        &self,
        origin: &Origin,
        seq: Seq,
        limit: usize,
        bytes: usize,
    ) -> Result<Vec<Arc<Event>>, StoreError> {
        let Some(oid) = self.interner.oid(&self.conn, origin)? else {
            return Ok(Vec::new());
        };
        let mut select = self.conn.prepare_cached(&format!(
            "SELECT {} FROM events e WHERE e.oid = ?1 AND e.seq > ?2 ORDER BY e.seq",
            event_rows::EVENT_COLUMNS
        ))?;
        let mut rows = select.query((oid, seq as i64))?;
        let mut found = Vec::new();
        let mut used = 0;
        while found.len() < limit
            && let Some(row) = rows.next()?
        {
            let event = event_rows::read_event(&self.conn, &self.interner, row)?;
            used += event_bytes_max(&event);
            if used > bytes && !found.is_empty() {
                break;
            }
            found.push(Arc::new(event));
        }
        Ok(found)
    }

    /// Returns a hash of the events of `origin` with `after < seq <= up_to`. The hash is the same on every node that
    /// holds the same events. If events are missing or unreadable, returns a string that equals no valid hash.
    pub fn hash(&self, origin: &Origin, after: Seq, up_to: Seq) -> Result<String, StoreError> {
        let count = usize::try_from(up_to.saturating_sub(after)).unwrap_or(usize::MAX);
        let events = match self.events_after(origin, after, count, usize::MAX) {
            Ok(events) => events,
            Err(StoreError::Damaged(what)) => return Ok(format!("damaged: {what}")),
            Err(error) => return Err(error),
        };
        if events.len() != count {
            return Ok(format!("{} of {count} events", events.len()));
        }
        let mut hasher = blake3::Hasher::new();
        let mut expired = blake3::Hasher::new();
        for event in events {
            if event.body.is_tombstone() {
                expired.update(&event.seq.to_le_bytes());
            } else if event.body.is_erased() {
                // Each node erases at its own pace, so an erased copy must not be compared with a whole one.
                expired.update(b"erased").update(&event.seq.to_le_bytes());
            }
            serde_json::to_writer(&mut hasher, &*event).map_err(StoreError::damaged("an event"))?;
            hasher.update(b"\n");
        }
        let hash = hasher.finalize().to_hex().to_string();
        Ok(match expired.count() {
            0 => hash,
            _ => Piece::hash_with_expired(&hash, &expired.finalize().to_hex()),
        })
    }

    /// Counts the room's messages that a user has not read, up to `max`. `read` is the user's read marker. Only
    /// messages that the version vector `up_to` covers are counted. A message that several nodes accepted counts once
    /// for each node, so the count may be slightly too high after a network partition.
    ///
    /// In a direct conversation, the count excludes deleted messages and the user's own (`by` is the user's id). In a
    /// room, it includes both kinds, so that SQLite only has to scan an index. Counting must be fast, because each new
    /// connection asks for the unread counts of many rooms.
    pub fn unread(
        &self,
        room: &RoomKey,
        by: &Uid,
        read: &VersionVector,
        up_to: &VersionVector,
        max: u32,
    ) -> Result<u32, StoreError> {
        let span = (read, up_to);
        match room {
            RoomKey::Room(_) => {
                let sql = &format!("SELECT count(*) FROM (SELECT 1 FROM events
                   WHERE rid = ?1 AND oid = ?2 AND seq > ?3 AND seq <= ?4 AND kind = {MESSAGE} LIMIT ?5)");
                self.count_missed(room, span, max, |conn, (rid, oid, from, to, max)| {
                    let mut select = conn.prepare_cached(sql)?;
                    select.query_row((rid, oid, from, to, max), |row| row.get(0))
                })
            }
            RoomKey::Direct(..) => {
                let sql = &format!("SELECT count(*) FROM (SELECT 1 FROM events e
                   WHERE rid = ?1 AND oid = ?2 AND seq > ?3 AND seq <= ?4 AND kind = {MESSAGE} AND uid <> ?6
                     AND NOT EXISTS (SELECT 1 FROM changed c
                       WHERE c.uid = e.uid AND c.nonce = e.nonce AND c.deleted) LIMIT ?5)");
                self.count_missed(room, span, max, |conn, (rid, oid, from, to, max)| {
                    let mut select = conn.prepare_cached(sql)?;
                    select.query_row((rid, oid, from, to, max, by.as_str()), |row| row.get(0))
                })
            }
        }
    }

    /// Counts the room's events that a client has missed: those that the version vector `up_to` covers and the client's
    /// version vector `since` does not. Stops counting at `max`.
    pub fn missed(
        &self,
        room: &RoomKey,
        since: &VersionVector,
        up_to: &VersionVector,
        max: u32,
    ) -> Result<u32, StoreError> {
        let sql = "SELECT count(*) FROM (SELECT 1 FROM events
           WHERE rid = ?1 AND oid = ?2 AND seq > ?3 AND seq <= ?4 LIMIT ?5)";
        self.count_missed(room, (since, up_to), max, |conn, span| {
            conn.prepare_cached(sql)?.query_row(span, |row| row.get(0))
        })
    }

    /// Counts the room's events that are in `up_to` and not in `since`, and stops at `max`. The function `count_of`
    /// counts the events of one origin.
    fn count_missed(
        &self,
        room: &RoomKey,
        (since, up_to): (&VersionVector, &VersionVector),
        max: u32,
        count_of: impl Fn(&Connection, (Rid, Oid, i64, i64, u32)) -> rusqlite::Result<u32>,
    ) -> Result<u32, StoreError> {
        let Some(rid) = self.rid(room)? else {
            return Ok(0);
        };
        let mut count = 0;
        for (origin, to) in up_to.iter() {
            let from = since.get(origin);
            if from >= to || count >= max || origin.is_of_import() {
                continue;
            }
            if let Some(oid) = self.interner.oid(&self.conn, origin)? {
                let span = (rid, oid, from as i64, to as i64, max - count);
                count += count_of(&self.conn, span)?;
            }
        }
        Ok(count)
    }
}

/// Returns the event at this position, if this node has it.
pub(crate) fn event_at(
    conn: &Connection,
    names: &Interner,
    oid: Oid,
    seq: i64,
) -> Result<Option<Event>, StoreError> {
    let mut select = conn.prepare_cached(&format!(
        "SELECT {} FROM events e WHERE e.oid = ?1 AND e.seq = ?2",
        event_rows::EVENT_COLUMNS
    ))?;
    let mut found = select.query((oid, seq))?;
    match found.next()? {
        Some(row) => event_rows::read_event(conn, names, row).map(Some),
        None => Ok(None),
    }
}
