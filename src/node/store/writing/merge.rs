//! Applies events from any node to the tables. The same events in any order produce the same state.
//!
//! An update is an edit, a deletion, a reaction or a topic. Events are ordered by `(ts, origin)`: by time, with the id
//! of the source log as the tie-breaker. These rules apply:
//!
//! - If several nodes accepted the same message or update, only the copy with the smallest `(ts, origin)` has an
//!   effect.
//! - Of the edits of a message, the one with the greatest `(ts, origin)` wins. The same holds for the reactions of one
//!   user with one emoji, and for the topics of a room.
//! - A deletion is final.
//! - An edit whose text was erased changes nothing, because some node has a later edit or a deletion.
//! - Updates may arrive before their message. The store keeps them, and applies them when the message arrives.
//! - Only the author may edit or delete a message. The message's id names the author, so the store can check this even
//!   if it does not have the message yet.

use chat_protocol::limits::LATE_AFTER;
use chat_protocol::{Body, Event, Ts};
use rusqlite::{Connection, OptionalExtension};

use super::commit::{Outcome, UpdateKind};
use super::registers::message_changes;
use crate::store::erasing::remember_duplicate;
use crate::store::error::StoreError;
use crate::store::reading::current_message;
use crate::store::tables::event_rows::{self, StoredPosition, topic_target};
use crate::store::tables::interner::{Interner, Rid};
use crate::store::tables::message_id_index::{MessagePosition, MessagePositions};
use crate::store::tables::{mention_index, removed_messages};
use crate::store::threads::ThreadIndexer;
use crate::support::injected_faults::{InjectedFault, is_injected};

/// The writer's database connection with its caches, within the open transaction.
#[derive(Clone, Copy)]
pub(super) struct Merge<'a> {
    pub(crate) conn: &'a Connection,
    pub(crate) interner: &'a Interner,
    pub(crate) message_positions: &'a MessagePositions,
    /// The node's current time, to decide whether a message arrives late.
    pub(crate) now: Ts,
}

impl Merge<'_> {
    /// Appends the event to the log and applies it. `before` is set only if the event duplicates a stored message,
    /// which happens when several nodes accepted it. It is then the position of the stored copy.
    pub(super) fn append(
        &self,
        event: &Event,
        place: StoredPosition,
        rid: Rid,
        before: Option<MessagePosition>,
    ) -> Result<Outcome, StoreError> {
        event_rows::insert_event(self.conn, event, place, rid)?;
        self.message_positions.record_event(place);
        let outcome = match &event.body {
            body if body.is_tombstone() => Outcome::Hidden,
            Body::Message { .. } => self.merge_message(event, place, rid, before)?,
            Body::Edit { .. } | Body::Delete { .. } if is_forged(event) => Outcome::Hidden,
            Body::Edit { .. } | Body::Delete { .. } | Body::React { .. } | Body::Topic { .. } => {
                self.merge_update(event, place, rid)?
            }
        };
        Ok(if event.origin.is_of_import() {
            Outcome::Hidden
        } else {
            outcome
        })
    }

    fn merge_message(
        &self,
        event: &Event,
        place: StoredPosition,
        rid: Rid,
        before: Option<MessagePosition>,
    ) -> Result<Outcome, StoreError> {
        let uid = event.uid.as_str();
        let nonce = event.nonce.as_str();
        if let Some(standing) = before {
            let is_earlier = place.is_before(standing.position, self.conn, self.interner)?;
            if is_earlier == is_injected(InjectedFault::MergesByMaximum) {
                return Ok(Outcome::Hidden);
            }
            remove_from_timeline(self.conn, self.interner, standing.rid, standing.position)?;
            self.threads().count_removed(1)?;
            remember_duplicate(self.conn, &format!("{uid}.{nonce}"), standing.position)?;
        }
        let late = !event.origin.is_of_import() && self.is_late(rid, place.ts)?;
        self.message_positions.insert(
            uid,
            nonce,
            MessagePosition {
                rid,
                position: place,
            },
        );
        self.conn
            .prepare_cached(
                "INSERT INTO timeline (rid, ts, oid, seq, late) VALUES (?1, ?2, ?3, ?4, ?5)",
            )?
            .execute((rid, place.ts, place.oid, place.seq, late))?;
        let view = match (
            message_changes(self.conn, uid, nonce)?,
            current_message::new_message(event, late),
        ) {
            (None, Some(fresh)) => fresh,
            (Some(_), _) | (None, None) => {
                current_message::message_at(self.conn, self.interner, place)?
            }
        };
        if let Some(text) = view.text.as_ref().filter(|_| !event.origin.is_of_import()) {
            mention_index::add(self.conn, rid, place.ts, text)?;
        }
        let is_reply = matches!(
            event.body,
            Body::Message {
                reply_to: Some(_),
                ..
            }
        );
        self.threads().add(&view.id, is_reply || before.is_some())?;
        Ok(match before {
            None => Outcome::Message(view),
            Some(_) if is_injected(InjectedFault::HidesMoves) => Outcome::Hidden,
            Some(_) => Outcome::Moved(view),
        })
    }

    fn threads(&self) -> ThreadIndexer<'_> {
        ThreadIndexer {
            conn: self.conn,
            interner: self.interner,
            message_positions: self.message_positions,
        }
    }

    fn message_position(
        &self,
        uid: &str,
        nonce: &str,
    ) -> Result<Option<MessagePosition>, StoreError> {
        self.message_positions.position(self.conn, uid, nonce)
    }

    /// Returns whether clients should mark a message as late: it arrives more than 5 s after its time `ts`, and
    /// the room already has newer messages.
    fn is_late(&self, rid: Rid, ts: i64) -> Result<bool, StoreError> {
        if self.now.since(Ts(ts)) <= LATE_AFTER {
            return Ok(false);
        }
        Ok(newest_time(self.conn, rid)?.is_some_and(|newest| newest.0 > ts))
    }

    fn merge_update(
        &self,
        event: &Event,
        place: StoredPosition,
        rid: Rid,
    ) -> Result<Outcome, StoreError> {
        let target = match event.message_id() {
            Some(id) => id.as_str().to_owned(),
            None => topic_target(&event.room),
        };
        if is_injected(InjectedFault::DropsEarlyUpdates)
            && let Some(id) = event.message_id()
            && self
                .message_position(id.uid().as_str(), id.nonce().as_str())?
                .is_none()
        {
            return Ok(Outcome::Hidden);
        }
        let before = update_position(self.conn, event.uid.as_str(), event.nonce.as_str())?;
        if let Some((standing, _)) = &before
            && !place.is_before(*standing, self.conn, self.interner)?
        {
            return Ok(Outcome::Hidden);
        }
        self.conn
            .prepare_cached(
                "INSERT OR REPLACE INTO updates (uid, nonce, ts, oid, seq, target)
                 VALUES (?1, ?2, ?3, ?4, ?5, ?6)",
            )?
            .execute((
                event.uid.as_str(),
                event.nonce.as_str(),
                place.ts,
                place.oid,
                place.seq,
                &target,
            ))?;
        if let Some((later_copy, target_before)) = &before {
            remember_duplicate(self.conn, target_before, *later_copy)?;
            // The log already had a later copy of this update. The update now moves to the earlier position, where it
            // may lose against another update. So the store recomputes the state of the message or topic.
            self.rebuild(target_before)?;
        }
        let counts = self.apply_update(event, place, rid)?;
        let moved = before.is_some() && !matches!(event.body, Body::Topic { .. });
        self.outcome(event, place, counts || moved)
    }

    /// Returns the visible effect of an update. `counts` is false if another update overrides this one.
    fn outcome(
        &self,
        event: &Event,
        place: StoredPosition,
        counts: bool,
    ) -> Result<Outcome, StoreError> {
        let kind = match &event.body {
            Body::Edit { .. } => UpdateKind::Edit,
            Body::Delete { .. } => UpdateKind::Delete,
            Body::React { .. } => UpdateKind::Reactions,
            Body::Topic { .. } if counts => return Ok(Outcome::Topic),
            Body::Topic { .. } | Body::Message { .. } => return Ok(Outcome::Hidden),
        };
        let Some(id) = event.message_id().filter(|_| counts) else {
            return Ok(Outcome::Hidden);
        };
        let Some(standing) = self.message_position(id.uid().as_str(), id.nonce().as_str())? else {
            let room = event.room.to_string();
            let early =
                current_message::orphan_update(self.conn, self.interner, room, &id, (kind, place))?;
            return Ok(early.map_or(Outcome::Hidden, Outcome::Early));
        };
        if kind != UpdateKind::Reactions {
            mention_index::update(self.conn, self.interner, standing.rid, standing.position.ts)?;
            self.threads().update(vec![id])?;
        }
        let view = current_message::message_at(self.conn, self.interner, standing.position)?;
        if view.deleted && kind != UpdateKind::Delete {
            return Ok(Outcome::Hidden);
        }
        Ok(Outcome::Updated { kind, view })
    }
}

/// Takes the message at this position out of its room, and returns whether there was one.
pub(super) fn remove_from_timeline(
    conn: &Connection,
    interner: &Interner,
    rid: Rid,
    place: StoredPosition,
) -> Result<bool, StoreError> {
    let removed = conn
        .prepare_cached(
            "DELETE FROM timeline WHERE rid = ?1 AND ts = ?2 AND oid = ?3 AND seq = ?4",
        )?
        .execute((rid, place.ts, place.oid, place.seq))?;
    if removed > 0 {
        mention_index::update(conn, interner, rid, place.ts)?;
        removed_messages::add(conn, place)?;
    }
    Ok(removed > 0)
}

/// Returns the time of the room's newest message.
pub(crate) fn newest_time(conn: &Connection, rid: Rid) -> Result<Option<Ts>, StoreError> {
    let newest = conn
        .prepare_cached("SELECT ts FROM timeline WHERE rid = ?1 ORDER BY ts DESC LIMIT 1")?
        .query_row([rid], |row| row.get(0).map(Ts));
    Ok(newest.optional()?)
}

/// Returns whether the event edits or deletes another user's message. Only a faulty node sends such an event.
/// It is stored, but changes nothing.
pub(super) fn is_forged(event: &Event) -> bool {
    match &event.body {
        Body::Edit { id, .. } | Body::Delete { id } => id.uid() != event.uid,
        Body::Message { .. } | Body::React { .. } | Body::Topic { .. } => false,
    }
}

/// Looks up an update by its author and nonce, and returns its position and its target. The target is a message id, or
/// `/<room>` if the update sets a topic.
pub(crate) fn update_position(
    conn: &Connection,
    uid: &str,
    nonce: &str,
) -> Result<Option<(StoredPosition, String)>, StoreError> {
    let found = conn
        .prepare_cached("SELECT ts, oid, seq, target FROM updates WHERE uid = ?1 AND nonce = ?2")?
        .query_row((uid, nonce), |row| {
            Ok((StoredPosition::read(row, 0)?, row.get(3)?))
        })
        .optional()?;
    Ok(found)
}
