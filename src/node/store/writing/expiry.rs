//! Deletes messages that are older than their room's retention limit, together with their edits and reactions.
//!
//! A log has no gaps, so each of these events stays as a tombstone: its position, room, author and nonce remain, and
//! its content is overwritten. Peers that still lack the event receive the tombstone. Topics never expire.
//!
//! The events of one origin are in the order of their times. So the table `meta` needs only one cursor for each origin
//! and limit: the `seq` up to which all events have expired.

use rusqlite::OptionalExtension;

use super::log::Log;
use super::merge::remove_from_timeline;
use crate::node::store::error::StoreError;
use crate::node::store::reading::reader::Reader;
use crate::node::store::tables::event_rows::{StoredPosition, kind};
use crate::node::store::tables::interner::{Oid, Rid, all_oids};
use crate::node::store::tables::schema::{EXPIRY_VERSION, raise_version};
use crate::protocol::{MessageId, RoomKey, Ts};

/// Maximum events that one transaction examines. People's messages wait for the same writer, so it must be short.
const BATCH_EVENTS_MAX: usize = 256;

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
struct OldEvent {
    position: StoredPosition,
    rid: Rid,
    kind: i64,
    /// The id of the message that the event creates or changes; not a valid id for a topic or a tombstone.
    message: String,
}

impl Reader {
    /// Returns whether any event in the log has expired.
    pub(crate) fn has_tombstones(&self) -> Result<bool, StoreError> {
        let version: i64 = self
            .conn()
            .pragma_query_value(None, "user_version", |row| row.get(0))?;
        Ok(version >= EXPIRY_VERSION)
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
        // With this setting, SQLite overwrites freed space with zeros.
        self.conn.pragma_update(None, "secure_delete", true)?;
        let expired = self.expire_batch(rid, cutoff);
        self.conn.pragma_update(None, "secure_delete", false)?;
        expired
    }

    fn expire_batch(&self, rid: Option<Rid>, cutoff: Ts) -> Result<Expired, StoreError> {
        let (mut events, mut left) = (0, BATCH_EVENTS_MAX);
        for oid in all_oids(&self.conn)? {
            let cursor = format!(
                "expired/{}/{oid}",
                rid.map_or("all".to_owned(), |rid| rid.to_string())
            );
            let candidates = self.candidates(rid, oid, self.cursor(&cursor)?, cutoff, left)?;
            let Some(last) = candidates.last() else {
                continue;
            };
            for candidate in &candidates {
                events += self.expire_event(candidate, cutoff)?;
            }
            self.conn
                .prepare_cached("INSERT OR REPLACE INTO meta (key, value) VALUES (?1, ?2)")?
                .execute((cursor, last.position.seq))?;
            left -= candidates.len();
            if left == 0 {
                break;
            }
        }
        if events > 0 {
            raise_version(&self.conn, EXPIRY_VERSION)?;
        }
        let more = left == 0;
        Ok(Expired { events, more })
    }

    fn cursor(&self, key: &str) -> Result<i64, StoreError> {
        let seq = self
            .conn
            .prepare_cached("SELECT CAST(value AS INTEGER) FROM meta WHERE key = ?1")?
            .query_row([key], |row| row.get(0));
        Ok(seq.optional()?.unwrap_or(0))
    }

    /// Returns up to `limit` events of the origin `oid` that follow `seq` and were written before `cutoff`.
    fn candidates(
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

    /// Deletes the message that the event creates or changes, with all its updates. Returns the number of events that
    /// have lost their content.
    fn expire_event(&self, event: &OldEvent, cutoff: Ts) -> Result<usize, StoreError> {
        if matches!(event.kind, kind::TOPIC | kind::EXPIRED) {
            return Ok(0);
        }
        let id = MessageId::parse(&event.message).map_err(StoreError::damaged("a target"))?;
        let (uid, nonce) = (id.uid(), id.nonce());
        let key = (uid.as_str(), nonce.as_str());
        let message = self.message_positions.position(&self.conn, key.0, key.1)?;
        if message
            .is_some_and(|message| message.rid != event.rid || message.position.ts >= cutoff.0)
        {
            // The message with this id is newer or in another room, so it stays, and so do its updates.
            return match event.kind {
                kind::MESSAGE => self.overwrite(event.rid, event.position),
                _ => Ok(0),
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
        positions.push(event.position);
        let overwrite = |position| self.overwrite(event.rid, position);
        positions.into_iter().map(overwrite).sum()
    }

    /// Turns the event at this position into a tombstone. Returns 0 if it is one already, and otherwise 1.
    fn overwrite(&self, rid: Rid, at: StoredPosition) -> Result<usize, StoreError> {
        remove_from_timeline(&self.conn, rid, at)?;
        let mut update = self.conn.prepare_cached(
            "UPDATE events SET kind = ?3, target = NULL, text = '', active = NULL
             WHERE oid = ?1 AND seq = ?2 AND kind <> ?3",
        )?;
        Ok(update.execute((at.oid, at.seq, kind::EXPIRED))?)
    }
}
