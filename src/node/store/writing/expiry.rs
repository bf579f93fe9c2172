//! Deletes messages that are older than their room's retention limit, together with their edits, reactions and marks.
//!
//! A log has no gaps, so each of these events stays as a tombstone: its position, room, author and nonce remain, and
//! its content is overwritten. Peers that still lack the event receive the tombstone. Topics never expire.
//!
//! The events of one origin are in the order of their times. So the table `meta` needs only one cursor for each origin
//! and limit: the `seq` up to which all events have expired.

use chat_protocol::{MessageId, RoomKey, Ts};
use rusqlite::OptionalExtension;
use rusqlite::types::Value;

use super::log::Log;
use super::merge::remove_from_timeline;
use crate::store::erasing::{duplicates, meta_number, set_meta_number};
use crate::store::error::StoreError;
use crate::store::tables::event_rows::{StoredPosition, kind};
use crate::store::tables::interner::{Oid, Rid, all_oids};

/// Maximum events that one transaction examines. People's messages wait for the same writer, so it must be short.
pub(super) const BATCH_EVENTS_MAX: usize = 256;

/// The columns of an [`OldEvent`].
const COLUMNS: &str = "ts, oid, seq, rid, kind, uid, nonce, target";

/// The outcome of one transaction.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Expired {
    /// The number of events that have lost their content.
    pub events: usize,
    /// Whether further events may have expired.
    pub more: bool,
}

/// An event that is older than the limit.
pub(super) struct OldEvent {
    pub position: StoredPosition,
    pub rid: Rid,
    pub kind: i64,
    /// The id of the message that the event creates or changes; not a valid id for a topic or a tombstone.
    pub message: String,
}

impl OldEvent {
    pub(super) fn message_id(&self) -> Result<MessageId, StoreError> {
        MessageId::parse(&self.message).map_err(StoreError::damaged("a target"))
    }
}

impl Log {
    /// Deletes the next messages that were written before `cutoff`: in `room`, or everywhere if `room` is `None`.
    pub(crate) fn expire(&self, room: Option<&RoomKey>, cutoff: Ts) -> Result<Expired, StoreError> {
        let rid = match room
            .map(|room| self.interner.rid(&self.conn, room))
            .transpose()?
        {
            Some(None) => return Ok(Expired::default()),
            rid => rid.flatten(),
        };
        let mut expired = Vec::new();
        let mut left = BATCH_EVENTS_MAX;
        let mut messages = Vec::new();
        for oid in all_oids(&self.conn)? {
            let cursor = format!(
                "expired/{}/{oid}",
                rid.map_or("all".to_owned(), |rid| rid.to_string())
            );
            let candidates =
                self.candidates(rid, oid, meta_number(&self.conn, &cursor)?, cutoff, left)?;
            let Some(last) = candidates.last() else {
                continue;
            };
            for candidate in &candidates {
                for position in self.expire_event(candidate, cutoff)? {
                    if remove_from_timeline(&self.conn, &self.interner, candidate.rid, position)? {
                        messages.push((candidate.rid, candidate.message_id()?));
                    }
                    expired.push(position);
                }
            }
            set_meta_number(&self.conn, &cursor, last.position.seq)?;
            left -= candidates.len();
            if left == 0 {
                break;
            }
        }
        self.threads().remove(&messages)?;
        let events = self.replace_by_tombstones(&expired)?;
        let more = left == 0 || self.expire_marks(rid, cutoff, left)? == left;
        Ok(Expired { events, more })
    }

    /// Returns up to `limit` events of the origin `oid` that follow `seq` and were written before `cutoff`.
    pub(super) fn candidates(
        &self,
        rid: Option<Rid>,
        oid: Oid,
        seq: i64,
        cutoff: Ts,
        limit: usize,
    ) -> Result<Vec<OldEvent>, StoreError> {
        let source = match rid {
            Some(_) => "events INDEXED BY events_by_room WHERE rid = ?1",
            None => "events WHERE ?1 IS NULL",
        };
        let mut select = self.conn.prepare_cached(&format!(
            "SELECT {COLUMNS} FROM {source} AND oid = ?2 AND seq > ?3 ORDER BY seq"
        ))?;
        let mut rows = select.query((rid, oid, seq))?;
        let mut found = Vec::new();
        while found.len() < limit
            && let Some(row) = rows.next()?
        {
            let position = StoredPosition::read(row, 0)?;
            if position.ts >= cutoff.0 {
                break;
            }
            let kind = row.get(4)?;
            let message = match kind {
                kind::EXPIRED => String::new(),
                kind::MESSAGE => {
                    format!("{}.{}", row.get::<_, String>(5)?, row.get::<_, String>(6)?)
                }
                _ => row.get(7)?,
            };
            found.push(OldEvent {
                position,
                rid: row.get(3)?,
                kind,
                message,
            });
        }
        Ok(found)
    }

    /// Deletes the message that the event creates or changes, with all its updates. Returns the events that have to
    /// become tombstones.
    pub(super) fn expire_event(
        &self,
        event: &OldEvent,
        cutoff: Ts,
    ) -> Result<Vec<StoredPosition>, StoreError> {
        if matches!(event.kind, kind::TOPIC | kind::EXPIRED) {
            return Ok(Vec::new());
        }
        let id = event.message_id()?;
        let uid = id.uid();
        let nonce = id.nonce();
        let key = (uid.as_str(), nonce.as_str());
        let message = self.message_positions.position(&self.conn, key.0, key.1)?;
        if message
            .is_some_and(|message| message.rid != event.rid || message.position.ts >= cutoff.0)
        {
            // The message with this id is newer or in another room, so it stays, and so do its updates.
            return match event.kind {
                kind::MESSAGE => Ok(vec![event.position]),
                _ => Ok(Vec::new()),
            };
        }
        let mut positions: Vec<StoredPosition> = self
            .conn
            .prepare_cached("DELETE FROM updates WHERE target = ?1 RETURNING ts, oid, seq")?
            .query_map([id.as_str()], |row| StoredPosition::read(row, 0))?
            .collect::<Result<_, _>>()?;
        for delete in [
            "DELETE FROM changed WHERE uid = ?1 AND nonce = ?2",
            "DELETE FROM reactions WHERE uid = ?1 AND nonce = ?2",
        ] {
            self.conn.prepare_cached(delete)?.execute(key)?;
        }
        positions.extend(message.map(|message| message.position));
        positions.extend(self.copies_elsewhere(&id, event.rid)?);
        positions.push(event.position);
        Ok(positions)
    }

    /// Returns the copies that an import has left in the rooms out of which it has moved the message.
    fn copies_elsewhere(
        &self,
        id: &MessageId,
        rid: Rid,
    ) -> Result<Vec<StoredPosition>, StoreError> {
        let mut select = self.conn.prepare_cached(
            "SELECT ts, oid, seq FROM events WHERE oid = ?1 AND seq = ?2 AND rid <> ?3 AND kind = ?4",
        )?;
        let mut copies = Vec::new();
        for (oid, seq) in duplicates(&self.conn, id)? {
            let copy = select.query_row((oid, seq, rid, kind::MESSAGE), |row| {
                StoredPosition::read(row, 0)
            });
            copies.extend(copy.optional()?);
        }
        Ok(copies)
    }

    /// Turns the events into tombstones, and returns how many were none before. Deletes all rows before it inserts the new
    /// ones, because SQLite frees no page when rows only become shorter.
    pub(super) fn replace_by_tombstones(
        &self,
        positions: &[StoredPosition],
    ) -> Result<usize, StoreError> {
        let mut delete = self.conn.prepare_cached(
            "DELETE FROM events WHERE oid = ?1 AND seq = ?2 AND kind <> ?3
             RETURNING oid, seq, ts, rid, uid, name, nonce",
        )?;
        let mut kept: Vec<Vec<Value>> = Vec::new();
        for at in positions {
            let columns = delete.query_row((at.oid, at.seq, kind::EXPIRED), |row| {
                (0..7).map(|column| row.get(column)).collect()
            });
            kept.extend(columns.optional()?);
        }
        let mut insert = self.conn.prepare_cached(&format!(
            "INSERT INTO events (oid, seq, ts, rid, uid, name, nonce, kind, text)
             VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, {}, '')",
            kind::EXPIRED
        ))?;
        for columns in &kept {
            insert.execute(rusqlite::params_from_iter(columns))?;
        }
        if !kept.is_empty() {
            self.note_erasure()?;
        }
        Ok(kept.len())
    }
}
