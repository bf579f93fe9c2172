//! Takes the events of an import's log out again. They become tombstones, like expired ones.
//!
//! A message takes its edits and reactions along, whoever has made them. Replies are messages of other logs, and stay.

use chat_protocol::{Origin, Ts};

use super::expiry::{BATCH_EVENTS_MAX, Expired, OldEvent};
use super::log::Log;
use super::merge::{Merge, remove_from_timeline};
use crate::store::erasing::{meta_number, set_meta_number};
use crate::store::error::StoreError;
use crate::store::tables::event_rows::{StoredPosition, kind};
use crate::store::tables::message_id_index::{MessagePosition, is_in_timeline};

const NO_CUTOFF: Ts = Ts(i64::MAX);

impl Log {
    /// Removes the next events of the log.
    pub(super) fn undo_import(&self, log: &Origin) -> Result<Expired, StoreError> {
        let Some(oid) = self.interner.oid(&self.conn, log)? else {
            return Ok(Expired::default());
        };
        let cursor = format!("undone/{oid}");
        let after = meta_number(&self.conn, &cursor)?;
        let events = self.candidates(None, oid, after, NO_CUTOFF, BATCH_EVENTS_MAX)?;
        let mut removed = Vec::new();
        for event in &events {
            match event.kind {
                kind::EXPIRED => {}
                kind::MESSAGE => removed.extend(self.remove_message(event)?),
                // An edit has erased the text before it, so it can only go together with its message.
                kind::EDIT if !self.follows_its_message(event)? => {}
                _ => removed.push(self.remove_update(event)?),
            }
        }
        if let Some(last) = events.last() {
            set_meta_number(&self.conn, &cursor, last.position.seq)?;
        }
        Ok(Expired {
            events: self.replace_by_tombstones(&removed)?,
            more: events.len() == BATCH_EVENTS_MAX,
        })
    }

    fn remove_message(&self, event: &OldEvent) -> Result<Vec<StoredPosition>, StoreError> {
        let rid = event.rid;
        let position = event.position;
        if !is_in_timeline(&self.conn, MessagePosition { rid, position })? {
            // Another log has the copy that counts.
            return Ok(vec![position]);
        }
        let removed = self.expire_event(event, NO_CUTOFF)?;
        remove_from_timeline(&self.conn, &self.interner, rid, position)?;
        self.remove_marks_at(rid, position.ts)?;
        self.threads().remove(&[(rid, event.message_id()?)])?;
        Ok(removed)
    }

    /// Lets the other updates of the message or of the topic count again.
    pub(super) fn remove_update(&self, event: &OldEvent) -> Result<StoredPosition, StoreError> {
        let target = &event.message;
        let at = event.position;
        let has_counted = self
            .conn
            .prepare_cached("DELETE FROM updates WHERE target = ?1 AND oid = ?2 AND seq = ?3")?
            .execute((target, at.oid, at.seq))?;
        if has_counted > 0 {
            let merge = Merge {
                conn: &self.conn,
                interner: &self.interner,
                message_positions: &self.message_positions,
                now: Ts(at.ts),
            };
            merge.rebuild(target)?;
            self.threads()
                .update(Vec::from_iter(event.message_id().ok()))?;
        }
        Ok(at)
    }

    /// Returns whether the message of an edit is, or was, in the same log. It is mostly a few events before.
    fn follows_its_message(&self, edit: &OldEvent) -> Result<bool, StoreError> {
        let id = edit.message_id()?;
        let uid = id.uid();
        let nonce = id.nonce();
        let at = edit.position;
        let uid = uid.as_str();
        let nonce = nonce.as_str();
        if self
            .message_positions
            .position(&self.conn, uid, nonce)?
            .is_some()
        {
            return Ok(false);
        }
        let mut select = self.conn.prepare_cached(
            "SELECT 1 FROM events INDEXED BY events_by_room
             WHERE rid = ?1 AND oid = ?2 AND seq < ?3 AND uid = ?4 AND nonce = ?5 ORDER BY seq DESC",
        )?;
        Ok(select.exists((edit.rid, at.oid, at.seq, uid, nonce))?)
    }
}
