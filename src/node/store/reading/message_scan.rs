//! Runs through many messages of a room without building each as a [`Message`], for the counts of unread messages, the
//! list of mentions, and the choice of an offline copy's messages.

use std::ops::{ControlFlow, Range};

use chat_protocol::server::Message;
use chat_protocol::{MessageId, Origin, RoomKey, Seq, Ts, VersionVector};
use rusqlite::{OptionalExtension, Row};

use super::current_message::{MESSAGE_COLUMNS, MESSAGE_JOINS, current_text, read_message};
use super::reader::Reader;
use crate::store::HeldLogs;
use crate::store::UnreadLogs;
use crate::store::error::StoreError;
use crate::store::tables::event_rows::kind::MESSAGE;
use crate::store::writing::merge;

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
    row: &'a Row<'a>,
}

impl ScannedMessage<'_> {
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

    /// Returns the whole of the message that a scan is visiting, without another search for it.
    pub(crate) fn whole_message(
        &self,
        scanned: &ScannedMessage<'_>,
    ) -> Result<Message, StoreError> {
        read_message(self.conn(), self.interner(), scanned.row)
    }

    fn scan(
        &self,
        room: &RoomKey,
        time: Range<Ts>,
        order: &str,
        mut visit: impl FnMut(&ScannedMessage<'_>) -> Result<ControlFlow<()>, StoreError>,
    ) -> Result<(), StoreError> {
        let mut select = self.conn().prepare_cached(&format!(
            "SELECT {MESSAGE_COLUMNS}
             FROM timeline t CROSS JOIN events e ON e.oid = t.oid AND e.seq = t.seq {MESSAGE_JOINS}
             WHERE t.rid = ?1 AND t.ts >= ?2 AND t.ts < ?3 AND c.deleted IS NOT 1 ORDER BY t.ts {order}"
        ))?;
        let mut rows = select.query((self.rid(room)?, time.start.0, time.end.0))?;
        while let Some(row) = rows.next()? {
            let message = ScannedMessage {
                ts: Ts(row.get(0)?),
                origin: self.origin(row.get(1)?)?,
                seq: row.get::<_, i64>(2)? as Seq,
                uid: text(row, 4)?,
                name: text(row, 5)?,
                nonce: text(row, 6)?,
                text: current_text(row)?,
                reply_to: row.get_ref(8)?.as_str().ok(),
                row,
            };
            if visit(&message)?.is_break() {
                break;
            }
        }
        Ok(())
    }

    /// Passes the room's messages of this time that may have an `@` before one of the words to `visit`. Looks only at the
    /// newest such messages, and returns from which time on it has seen all.
    pub(crate) fn scan_mentions(
        &self,
        room: &RoomKey,
        time: Range<Ts>,
        words: &[String],
        mut visit: impl FnMut(&ScannedMessage<'_>) -> Result<(), StoreError>,
    ) -> Result<Ts, StoreError> {
        let (times, seen_from) = self.times_of_mentions(room, time, words)?;
        for ts in times {
            self.scan_forward(room, ts..ts.just_after(), |message| {
                visit(message).map(ControlFlow::Continue)
            })?;
        }
        Ok(seen_from)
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

    /// Returns the time of the room's oldest message that the stored marker does not cover. Imports do not count.
    pub(crate) fn first_uncovered_time(
        &self,
        room: &RoomKey,
        UnreadLogs { read, up_to, .. }: &UnreadLogs,
    ) -> Result<Option<Ts>, StoreError> {
        let mut select = self.conn().prepare_cached(&format!(
            "SELECT ts FROM events INDEXED BY events_by_room
             WHERE rid = ?1 AND oid = ?2 AND seq > ?3 AND seq <= ?4 AND kind = {MESSAGE} ORDER BY seq LIMIT 1"
        ))?;
        let rid = self.rid(room)?;
        let mut logs = Vec::new();
        for (origin, to) in up_to.iter() {
            if let Some(oid) = self.interner().oid(self.conn(), origin)? {
                logs.push((self.log_start(oid)?, oid, read.get(origin), to));
            }
        }
        // The logs of a node's boots follow each other, so the first few decide.
        logs.sort_unstable();
        let mut first = None;
        for (start, oid, from, to) in logs {
            if first.is_some_and(|first| first <= start) {
                break;
            }
            let span = (rid, oid, from as i64, to as i64);
            let found = select.query_row(span, |row| row.get(0)).optional()?;
            first = first.into_iter().chain(found.map(Ts)).min();
        }
        Ok(first)
    }

    /// Returns the ids of the room's replies of this time.
    pub(crate) fn replies_in(
        &self,
        room: &RoomKey,
        time: Range<Ts>,
    ) -> Result<Vec<MessageId>, StoreError> {
        let mut replies = Vec::new();
        self.scan_forward(room, time, |message| {
            replies.extend(message.reply_to.map(|_| message.id()).transpose()?);
            Ok(ControlFlow::Continue(()))
        })?;
        Ok(replies)
    }

    /// Returns a marker that covers the room's messages up to this time, and no later one that `stored` leaves unread.
    pub(crate) fn marker_up_to(
        &self,
        room: &RoomKey,
        stored: &UnreadLogs,
        time: Ts,
        logs: &HeldLogs,
    ) -> Result<VersionVector, StoreError> {
        let read = &stored.read;
        let uncovered = &stored.up_to;
        let mut select = self.conn().prepare_cached(&format!(
            "SELECT seq FROM events INDEXED BY events_by_room
             WHERE rid = ?1 AND oid = ?2 AND seq > ?3 AND kind = {MESSAGE} AND ts > ?4 ORDER BY seq LIMIT 1"
        ))?;
        let rid = self.rid(room)?;
        let mut marker = VersionVector::new();
        for (origin, last) in logs.held.iter() {
            let later: Option<i64> = match uncovered.get(origin) {
                0 => None,
                _ => {
                    let after = (
                        rid,
                        self.interner().oid(self.conn(), origin)?,
                        read.get(origin) as i64,
                        time.0,
                    );
                    select.query_row(after, |row| row.get(0)).optional()?
                }
            };
            marker.advance(origin, later.map_or(last, |seq| last.min(seq as Seq - 1)));
        }
        Ok(marker)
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
