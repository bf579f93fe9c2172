//! Overwrites obsolete texts in the log's rows. The code runs on the writer's thread, inside its transaction.

use chat_protocol::erasure::ERASED_TEXT;
use chat_protocol::{MessageId, Uid};
use rusqlite::OptionalExtension;

use super::duplicates::{duplicates, remember_duplicate};
use super::findings::{Findings, PEOPLE_KEY, cursor_key};
use super::{meta_number, set_meta_number};
use crate::store::error::StoreError;
use crate::store::soft::soft_state::REV_FLOOR_KEY;
use crate::store::tables::event_rows::{StoredPosition, kind};
use crate::store::tables::interner::Oid;
use crate::store::writing::log::Log;
use crate::store::writing::registers::message_changes;

impl Log {
    /// Carries the findings out. Their new events must be stored already.
    pub(in crate::store) fn erase(&self, found: &Findings) -> Result<(), StoreError> {
        let mut erased_rows = 0;
        if found.has_devices {
            erased_rows += self.erase_devices(&found.people)?;
        }
        for (id, position) in &found.reactions {
            erased_rows += self.erase_reaction(id, *position)?;
        }
        self.remove_topics(&found.topics)?;
        for (id, position) in &found.duplicates {
            remember_duplicate(&self.conn, id.as_str(), *position)?;
        }
        for id in &found.changed {
            erased_rows += self.erase_obsolete_texts(id)?;
        }
        if erased_rows > 0 {
            self.note_erasure()?;
        }
        self.move_cursors(found)
    }

    fn move_cursors(&self, found: &Findings) -> Result<(), StoreError> {
        if meta_number(&self.conn, PEOPLE_KEY)? == found.people_hash() {
            for (oid, seq) in &found.cursors {
                set_meta_number(&self.conn, &cursor_key(*oid), *seq)?;
            }
        } else if found.starts_again {
            self.conn
                .execute("DELETE FROM meta WHERE key GLOB 'erased/cursor/*'", [])?;
            set_meta_number(&self.conn, PEOPLE_KEY, found.people_hash())?;
        }
        Ok(())
    }

    /// Overwrites all texts of a deleted message, or those of an edited message that its winning edit has replaced.
    /// Returns the number of changed events.
    fn erase_obsolete_texts(&self, id: &MessageId) -> Result<usize, StoreError> {
        let uid = id.uid();
        let nonce = id.nonce();
        let uid = uid.as_str();
        let nonce = nonce.as_str();
        let Some(changes) = message_changes(&self.conn, uid, nonce)? else {
            return Ok(0);
        };
        // All copies of the winning edit keep their text. They have the same nonce.
        let kept_edit: Option<String> = match changes.edit {
            _ if changes.deleted => None,
            None => return Ok(0),
            Some(edit) => self
                .conn
                .prepare_cached("SELECT nonce FROM events WHERE oid = ?1 AND seq = ?2")?
                .query_row((edit.oid, edit.seq), |row| row.get(0))
                .optional()?,
        };
        let mut events: Vec<(Oid, i64)> = self
            .conn
            .prepare_cached(&format!("SELECT oid, seq FROM events INDEXED BY unerased_edits WHERE target = ?1 AND kind = {} AND text <> '{ERASED_TEXT}'", kind::EDIT))?
            .query_map([id.as_str()], |row| Ok((row.get(0)?, row.get(1)?)))?
            .collect::<Result<_, _>>()?;
        let message = self.message_positions.position(&self.conn, uid, nonce)?;
        if let Some(message) = message.filter(|_| changes.deleted) {
            self.check_marks_at(message.rid, message.position.ts)?;
        }
        events.extend(message.map(|message| (message.position.oid, message.position.seq)));
        events.extend(duplicates(&self.conn, id)?);
        let mut overwrite = self.conn.prepare_cached(
            "UPDATE events SET text = ?3 WHERE oid = ?1 AND seq = ?2 AND text <> ?3
               AND (kind = ?4 OR kind = ?5 AND nonce IS NOT ?6)",
        )?;
        let overwritten =
            events.into_iter().map(|(oid, seq)| {
                Ok(overwrite.execute((
                    oid,
                    seq,
                    ERASED_TEXT,
                    kind::MESSAGE,
                    kind::EDIT,
                    &kept_edit,
                ))?)
            });
        overwritten.sum()
    }

    fn erase_reaction(&self, id: &MessageId, at: StoredPosition) -> Result<usize, StoreError> {
        let uid = id.uid();
        let nonce = id.nonce();
        let listed = self
            .conn
            .prepare_cached(
                "DELETE FROM reactions WHERE uid = ?1 AND nonce = ?2 AND oid = ?3 AND seq = ?4",
            )?
            .execute((uid.as_str(), nonce.as_str(), at.oid, at.seq))?;
        let logged = self
            .conn
            .prepare_cached(
                "UPDATE events SET text = ?3, active = 0
                 WHERE oid = ?1 AND seq = ?2 AND kind = ?4 AND text <> ?3",
            )?
            .execute((at.oid, at.seq, ERASED_TEXT, kind::REACT))?;
        Ok(listed + logged)
    }

    fn erase_devices(&self, people: &[Uid]) -> Result<usize, StoreError> {
        // A deleted row may have the newest revision, which must not be given again after a restart.
        set_meta_number(&self.conn, REV_FLOOR_KEY, self.soft_rev)?;
        let mut delete = self
            .conn
            .prepare("DELETE FROM soft_devices WHERE uid = ?1")?;
        let deleted = people
            .iter()
            .map(|uid| Ok(delete.execute([uid.as_str()])? + self.erase_marks(uid)?));
        deleted.sum()
    }
}
