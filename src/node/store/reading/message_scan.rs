//! Runs through many messages of a room without building each as a [`Message`], for the counts of unread messages and
//! for the list of mentions.

use std::collections::HashSet;
use std::ops::{ControlFlow, Range};

use chat_protocol::server::Message;
use chat_protocol::{MessageId, Origin, OriginExt, RoomKey, Seq, Ts, VersionVector};
use rusqlite::{OptionalExtension, Row};

use super::current_message::MESSAGE_JOINS;
use super::reader::Reader;
use crate::store::error::StoreError;
use crate::store::writing::merge;

/// One search looks at this many texts with an `@`.
const AT_SIGN_TEXTS_MAX: usize = 5_000;

/// An edit can add an `@` to an earlier message. The search finds edits up to this many microseconds after its end: a day.
const LATE_EDIT_US: i64 = 24 * 3600 * 1_000_000;

/// A message that is not deleted, with its current text.
pub(crate) struct ScannedMessage<'a> {
    pub ts: Ts,
    pub origin: Origin,
    pub seq: Seq,
    pub uid: &'a str,
    /// The author's name at the time of writing, perhaps in its stored form.
    pub name: &'a str,
    nonce: &'a str,
    pub text: &'a str,
    pub reply_to: Option<&'a str>,
}

impl<'a> ScannedMessage<'a> {
    /// Returns `None` for a deleted message.
    pub fn of(message: &'a Message) -> Option<ScannedMessage<'a>> {
        Some(ScannedMessage {
            ts: message.ts,
            origin: message.origin.clone(),
            seq: message.seq,
            uid: message.uid.as_str(),
            name: &message.from,
            nonce: message.nonce.as_str(),
            text: message.text.as_deref()?,
            reply_to: message.reply_to.as_ref().map(MessageId::as_str),
        })
    }

    pub fn id(&self) -> Result<MessageId, StoreError> {
        let id = MessageId::parse(&format!("{}.{}", self.uid, self.nonce));
        id.map_err(StoreError::damaged("a message's id"))
    }
}

impl Reader {
    /// Passes the room's messages of this time to `visit`, the oldest first, until it breaks.
    pub(crate) fn scan_forward(
        &self,
        room: &RoomKey,
        time: Range<Ts>,
        visit: impl FnMut(&ScannedMessage<'_>) -> Result<ControlFlow<()>, StoreError>,
    ) -> Result<(), StoreError> {
        self.scan(room, time, "ASC", visit)
    }

    /// Does the same as [`Reader::scan_forward`], the newest first.
    pub(crate) fn scan_backward(
        &self,
        room: &RoomKey,
        time: Range<Ts>,
        visit: impl FnMut(&ScannedMessage<'_>) -> Result<ControlFlow<()>, StoreError>,
    ) -> Result<(), StoreError> {
        self.scan(room, time, "DESC", visit)
    }

    fn scan(
        &self,
        room: &RoomKey,
        time: Range<Ts>,
        order: &str,
        mut visit: impl FnMut(&ScannedMessage<'_>) -> Result<ControlFlow<()>, StoreError>,
    ) -> Result<(), StoreError> {
        let mut select = self.conn().prepare_cached(&format!(
            "SELECT t.ts, t.oid, t.seq, e.uid, e.name, e.nonce, coalesce(x.text, e.text), e.target
             FROM timeline t CROSS JOIN events e ON e.oid = t.oid AND e.seq = t.seq {MESSAGE_JOINS}
             WHERE t.rid = ?1 AND t.ts >= ?2 AND t.ts < ?3 AND c.deleted IS NOT 1 ORDER BY t.ts {order}"
        ))?;
        let mut rows = select.query((self.rid(room)?, time.start.0, time.end.0))?;
        while let Some(row) = rows.next()? {
            let message = ScannedMessage {
                ts: Ts(row.get(0)?),
                origin: self.origin(row.get(1)?)?,
                seq: row.get::<_, i64>(2)? as Seq,
                uid: text(row, 3)?,
                name: text(row, 4)?,
                nonce: text(row, 5)?,
                text: text(row, 6)?,
                reply_to: row.get_ref(7)?.as_str().ok(),
            };
            if visit(&message)?.is_break() {
                break;
            }
        }
        Ok(())
    }

    /// Returns the room's messages of this time that have, or once had, an `@` in a text that `is_wanted` accepts. They
    /// come in no order. Looks only at the newest such texts, and also returns from which time on it has seen all.
    pub(crate) fn messages_with_at_sign(
        &self,
        room: &RoomKey,
        mut time: Range<Ts>,
        is_wanted: impl Fn(&str) -> bool,
    ) -> Result<(Vec<Message>, Ts), StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT ts, text, iif(kind = 0, uid || '.' || nonce, target) FROM events INDEXED BY texts_with_at_sign
             WHERE rid = ?1 AND ts >= ?2 AND ts < ?3 + ?4 AND (ts < ?3 OR kind = 1)
               AND kind <= 1 AND instr(text, '@') > 0 ORDER BY ts DESC",
        )?;
        let end = time.end.0.min(i64::MAX - LATE_EDIT_US);
        let mut rows = select.query((self.rid(room)?, time.start.0, end, LATE_EDIT_US))?;
        let (mut ids, mut seen) = (HashSet::new(), 0);
        while let Some(row) = rows.next()? {
            let ts = Ts(row.get(0)?);
            if ts < time.start {
                break;
            }
            seen += usize::from(ts < time.end);
            if seen == AT_SIGN_TEXTS_MAX {
                time.start = ts;
            }
            if is_wanted(text(row, 1)?) {
                let id = MessageId::parse(text(row, 2)?);
                ids.insert(id.map_err(StoreError::damaged("a message's id"))?);
            }
        }
        let mut found = Vec::new();
        for id in ids {
            let message = self.message_in(std::slice::from_ref(room), &id)?;
            found.extend(message.filter(|message| time.contains(&message.ts)));
        }
        Ok((found, time.start))
    }

    /// Returns the current state of the message, if it is in one of these rooms.
    pub(crate) fn message_in(
        &self,
        rooms: &[RoomKey],
        id: &MessageId,
    ) -> Result<Option<Message>, StoreError> {
        let is_here = |message: &Message| rooms.iter().any(|room| room.to_string() == message.room);
        Ok(self.message(id)?.filter(is_here))
    }

    /// Returns the time of the room's oldest message that `up_to` covers and `read` does not. Imports do not count.
    pub(crate) fn first_uncovered_time(
        &self,
        room: &RoomKey,
        read: &VersionVector,
        up_to: &VersionVector,
    ) -> Result<Option<Ts>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT ts FROM events INDEXED BY events_by_room
             WHERE rid = ?1 AND oid = ?2 AND seq > ?3 AND seq <= ?4 AND kind = 0 ORDER BY seq LIMIT 1",
        )?;
        let (rid, mut times) = (self.rid(room)?, Vec::new());
        for (origin, to) in up_to.iter() {
            let from = read.get(origin);
            if from < to && !origin.is_of_import() {
                let oid = self.interner().oid(self.conn(), origin)?;
                let first = select.query_row((rid, oid, from as i64, to as i64), |row| row.get(0));
                times.extend(first.optional()?.map(Ts));
            }
        }
        Ok(times.into_iter().min())
    }

    /// Returns the time of the room's newest message; 0 if it has none.
    pub(crate) fn newest_time(&self, room: &RoomKey) -> Result<Ts, StoreError> {
        let newest = self
            .rid(room)?
            .map(|rid| merge::newest_time(self.conn(), rid));
        Ok(newest.transpose()?.flatten().unwrap_or_default())
    }
}

fn text<'a>(row: &'a Row<'_>, column: usize) -> Result<&'a str, StoreError> {
    let value = row.get_ref(column)?;
    value.as_str().map_err(StoreError::damaged("a message"))
}
