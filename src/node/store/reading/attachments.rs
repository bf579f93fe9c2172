//! Reads from the log which files exist: those that the current text of their own message links to.

use std::collections::BTreeMap;

use chat_protocol::erasure::ERASED_TEXT;
use chat_protocol::files::{FileKey, FileLink, FileMessage};
use chat_protocol::{Origin, RoomKey, Seq, Ts};
use rusqlite::Row;

use super::current_message::MESSAGE_JOINS;
use super::reader::Reader;
use crate::store::error::StoreError;
use crate::store::tables::event_rows::kind;
use crate::store::writing::registers;

/// The files of a message, according to the log.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Attachments {
    /// The message has not come yet, or has expired.
    Unknown,
    /// Another node has erased the text, and the edit or the deletion is still on its way.
    Changing,
    Deleted,
    Current {
        room: RoomKey,
        ts: Ts,
        links: Vec<FileLink>,
    },
}

/// Maximum removed messages of one read.
const REMOVED_READ_MAX: usize = 4096;

/// The current text of the message `e`.
const TEXT: &str = "coalesce(x.text, e.text)";

impl Reader {
    pub(crate) fn attachments(&self, message: &FileMessage) -> Result<Attachments, StoreError> {
        let uid = message.id().uid();
        let nonce = message.id().nonce();
        let changes = registers::message_changes(self.conn(), uid.as_str(), nonce.as_str())?;
        if changes.is_some_and(|changes| changes.deleted) {
            return Ok(Attachments::Deleted);
        }
        let Some(found) = self.message_position(message.id())? else {
            return Ok(Attachments::Unknown);
        };
        let select =
            format!("SELECT {TEXT} FROM events e {MESSAGE_JOINS} WHERE e.oid = ?1 AND e.seq = ?2");
        let at = (found.position.oid, found.position.seq);
        let mut select = self.conn().prepare_cached(&select)?;
        let text: String = select.query_row(at, |row| row.get(0))?;
        if text == ERASED_TEXT {
            return Ok(Attachments::Changing);
        }
        Ok(Attachments::Current {
            room: self.room(found.rid)?,
            ts: Ts(found.position.ts),
            links: message.attachments(&text),
        })
    }

    /// Returns the files of all messages. It reads the whole log.
    pub(crate) fn all_attachments(&self) -> Result<Vec<FileKey>, StoreError> {
        let mut select = self.conn().prepare(&format!(
            "SELECT e.uid, e.nonce, {TEXT} FROM timeline t
             CROSS JOIN events e ON e.oid = t.oid AND e.seq = t.seq {MESSAGE_JOINS}
             WHERE NOT coalesce(c.deleted, 0) AND instr({TEXT}, 'files/')"
        ))?;
        let mut rows = select.query([])?;
        let mut found = Vec::new();
        while let Some(row) = rows.next()? {
            if let Some(message) = FileMessage::parse(&own_id(row)?) {
                let links = message.attachments(&row.get::<_, String>(2)?);
                found.extend(links.into_iter().map(|link| link.key));
            }
        }
        Ok(found)
    }

    /// Returns the messages whose files the events with `after < seq <= up_to` may have added or removed, each with
    /// whether the event has expired.
    pub(crate) fn changed_attachments(
        &self,
        origin: &Origin,
        after: Seq,
        up_to: Seq,
    ) -> Result<BTreeMap<FileMessage, bool>, StoreError> {
        let oid = self.interner().oid(self.conn(), origin)?;
        let mut select = self.conn().prepare_cached(&format!(
            "SELECT uid, nonce, kind, target FROM events WHERE oid = ?1 AND seq > ?2 AND seq <= ?3
               AND (kind IN ({}, {}, {}) OR (kind = {} AND (text = ?4 OR instr(text, 'files/'))))",
            kind::EDIT,
            kind::DELETE,
            kind::EXPIRED,
            kind::MESSAGE
        ))?;
        let mut rows = select.query((oid, after as i64, up_to as i64, ERASED_TEXT))?;
        let mut found = BTreeMap::new();
        while let Some(row) = rows.next()? {
            let of_event: i64 = row.get(2)?;
            let id = match of_event {
                kind::EDIT | kind::DELETE => row.get(3)?,
                _ => own_id(row)?,
            };
            if let Some(message) = FileMessage::parse(&id) {
                *found.entry(message).or_insert(false) |= of_event == kind::EXPIRED;
            }
        }
        Ok(found)
    }

    /// Returns some messages that were removed after the first `count`, and the count to go on from; `None` if the store
    /// no longer knows which they are. See [`Reader::removed_count`].
    pub(crate) fn removed_messages(
        &self,
        count: i64,
    ) -> Result<Option<(Vec<FileMessage>, i64)>, StoreError> {
        let Some(positions) = self.removed_after(count, REMOVED_READ_MAX)? else {
            return Ok(None);
        };
        let mut select = self
            .conn()
            .prepare_cached("SELECT uid, nonce FROM events WHERE oid = ?1 AND seq = ?2")?;
        let mut found = Vec::new();
        for at in &positions {
            found.extend(FileMessage::parse(
                &select.query_row((at.oid, at.seq), own_id)?,
            ));
        }
        Ok(Some((found, count + positions.len() as i64)))
    }
}

/// Returns the id of the message in a row that begins with `uid` and `nonce`.
fn own_id(row: &Row<'_>) -> rusqlite::Result<String> {
    let uid: String = row.get(0)?;
    let nonce: String = row.get(1)?;
    Ok(format!("{uid}.{nonce}"))
}
