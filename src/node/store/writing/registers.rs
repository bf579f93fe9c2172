//! Applies updates (edits, deletions, reactions and topics). If several updates change the same thing, this module
//! decides which of them users see. It stores the result: the latest edit of a message, whether the message is deleted,
//! each user's reaction with each emoji, and a room's topic.

use chat_protocol::{Body, Event, MessageId, RoomKey};
use rusqlite::{Connection, OptionalExtension};

use super::merge::Merge;
use crate::store::error::StoreError;
use crate::store::tables::event_rows::{self, StoredPosition};
use crate::store::tables::interner::Rid;
use crate::support::injected_faults::{InjectedFault, is_injected};

/// The combined effect of a message's edits, deletions and reactions: a row of the table `changed`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MessageChanges {
    pub(crate) edit: Option<StoredPosition>,
    pub(crate) deleted: bool,
    /// The position in the log of the message's latest edit, deletion or reaction.
    pub(crate) last_update: StoredPosition,
}

impl Merge<'_> {
    /// Applies an update to a message or to a room's topic. Returns false if a later update overrides this one.
    pub(super) fn apply_update(
        &self,
        event: &Event,
        place: StoredPosition,
        rid: Rid,
    ) -> Result<bool, StoreError> {
        match &event.body {
            Body::Message { .. } => Ok(false),
            Body::Edit { id, .. } if event.body.is_erased() => {
                self.change_message(id, place, |_, _| false)
            }
            Body::Edit { id, .. } => self.change_message(id, place, |changed, later| {
                if later {
                    changed.edit = Some(place);
                    changed.deleted &= !is_injected(InjectedFault::DeletesAreNotFinal);
                }
                later
            }),
            Body::Delete { id } => self.change_message(id, place, |changed, _| {
                changed.deleted = true;
                true
            }),
            Body::React { id, emoji, on } => {
                self.change_message(id, place, |_, _| true)?;
                self.apply_reaction(event, id, emoji, *on, place)
            }
            Body::Topic { .. } => self.apply_topic(rid, place),
        }
    }

    /// Lets the callback `how` modify the message's row in the table `changed`, and returns the callback's result. The
    /// callback's second argument is true if the update at position `place` is later than every stored edit of the
    /// message.
    fn change_message(
        &self,
        id: &MessageId,
        place: StoredPosition,
        how: impl FnOnce(&mut MessageChanges, bool) -> bool,
    ) -> Result<bool, StoreError> {
        let uid = id.uid();
        let nonce = id.nonce();
        let mut row =
            message_changes(self.conn, uid.as_str(), nonce.as_str())?.unwrap_or(MessageChanges {
                edit: None,
                deleted: false,
                last_update: place,
            });
        let later = match row.edit {
            Some(_) if is_injected(InjectedFault::LastArrivalWins) => true,
            Some(edit) => !place.is_before(edit, self.conn, self.interner)?,
            None => true,
        };
        if row.last_update.is_before(place, self.conn, self.interner)? {
            row.last_update = place;
        }
        let counts = how(&mut row, later);
        self.conn
            .prepare_cached(
                "INSERT OR REPLACE INTO changed (uid, nonce, edit_ts, edit_oid, edit_seq, deleted,
                   last_ts, last_oid, last_seq)
                 VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)",
            )?
            .execute((
                uid.as_str(),
                nonce.as_str(),
                row.edit.map(|edit| edit.ts),
                row.edit.map(|edit| edit.oid),
                row.edit.map(|edit| edit.seq),
                row.deleted,
                row.last_update.ts,
                row.last_update.oid,
                row.last_update.seq,
            ))?;
        Ok(counts)
    }

    fn apply_reaction(
        &self,
        event: &Event,
        id: &MessageId,
        emoji: &str,
        on: bool,
        place: StoredPosition,
    ) -> Result<bool, StoreError> {
        let uid = id.uid();
        let nonce = id.nonce();
        let counting = self
            .conn
            .prepare_cached(
                "SELECT ts, oid, seq FROM reactions
                 WHERE uid = ?1 AND nonce = ?2 AND emoji = ?3 AND by = ?4",
            )?
            .query_row(
                (uid.as_str(), nonce.as_str(), emoji, event.uid.as_str()),
                |row| StoredPosition::read(row, 0),
            )
            .optional()?;
        if let Some(counting) = counting
            && place.is_before(counting, self.conn, self.interner)?
        {
            return Ok(false);
        }
        self.conn
            .prepare_cached(
                "INSERT OR REPLACE INTO reactions
                   (uid, nonce, emoji, by, name, active, ts, oid, seq)
                 VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)",
            )?
            .execute((
                uid.as_str(),
                nonce.as_str(),
                emoji,
                event.uid.as_str(),
                event.name.stored(),
                on,
                place.ts,
                place.oid,
                place.seq,
            ))?;
        Ok(true)
    }

    fn apply_topic(&self, rid: Rid, place: StoredPosition) -> Result<bool, StoreError> {
        if let Some(counting) = topic_position(self.conn, rid)?
            && place.is_before(counting, self.conn, self.interner)?
        {
            return Ok(false);
        }
        self.conn
            .prepare_cached(
                "INSERT OR REPLACE INTO topics (rid, ts, oid, seq) VALUES (?1, ?2, ?3, ?4)",
            )?
            .execute((rid, place.ts, place.oid, place.seq))?;
        Ok(true)
    }

    /// Recomputes the state of a message or of a room's topic from all its updates. `target` is the message's id or,
    /// for a topic, `/` followed by the room's name.
    pub(crate) fn rebuild(&self, target: &str) -> Result<(), StoreError> {
        match target.strip_prefix('/') {
            Some(room) => {
                let room =
                    RoomKey::from_stored(room).map_err(StoreError::damaged("a topic's room"))?;
                if let Some(rid) = self.interner.rid(self.conn, &room)? {
                    self.conn
                        .prepare_cached("DELETE FROM topics WHERE rid = ?1")?
                        .execute([rid])?;
                }
            }
            None => {
                let id = MessageId::parse(target).map_err(StoreError::damaged("a target"))?;
                let uid = id.uid();
                let nonce = id.nonce();
                for delete in [
                    "DELETE FROM changed WHERE uid = ?1 AND nonce = ?2",
                    "DELETE FROM reactions WHERE uid = ?1 AND nonce = ?2",
                ] {
                    self.conn
                        .prepare_cached(delete)?
                        .execute((uid.as_str(), nonce.as_str()))?;
                }
            }
        }
        let mut select = self.conn.prepare_cached(&format!(
            "SELECT {} FROM updates u CROSS JOIN events e ON e.oid = u.oid AND e.seq = u.seq
             WHERE u.target = ?1",
            event_rows::EVENT_COLUMNS
        ))?;
        let mut found = select.query([target])?;
        while let Some(row) = found.next()? {
            let event = event_rows::read_event(self.conn, self.interner, row)?;
            let place = StoredPosition {
                ts: row.get(2)?,
                oid: row.get(0)?,
                seq: row.get(1)?,
            };
            self.apply_update(&event, place, row.get(3)?)?;
        }
        Ok(())
    }
}

/// Returns the changes of the message `(uid, nonce)`, if it has any.
pub(crate) fn message_changes(
    conn: &Connection,
    uid: &str,
    nonce: &str,
) -> Result<Option<MessageChanges>, StoreError> {
    let found = conn
        .prepare_cached(
            "SELECT edit_ts, edit_oid, edit_seq, deleted, last_ts, last_oid, last_seq
             FROM changed WHERE uid = ?1 AND nonce = ?2",
        )?
        .query_row((uid, nonce), |row| {
            let edited: Option<i64> = row.get(0)?;
            Ok(MessageChanges {
                edit: edited.map(|_| StoredPosition::read(row, 0)).transpose()?,
                deleted: row.get(3)?,
                last_update: StoredPosition::read(row, 4)?,
            })
        })
        .optional()?;
    Ok(found)
}

/// Returns the position in the log of the event that set the room's current topic, if the room has a topic.
pub(crate) fn topic_position(
    conn: &Connection,
    rid: Rid,
) -> Result<Option<StoredPosition>, StoreError> {
    let found = conn
        .prepare_cached("SELECT ts, oid, seq FROM topics WHERE rid = ?1")?
        .query_row([rid], |row| StoredPosition::read(row, 0))
        .optional()?;
    Ok(found)
}
