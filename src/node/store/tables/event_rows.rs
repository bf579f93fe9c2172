//! Converts events to table rows and back.

use chat_protocol::{Body, Event, MessageId, Nonce, RoomKey, Text, Ts, Uid, UserName};
use rusqlite::{Connection, Row};

use super::interner::{Interner, Oid, Rid};
use crate::store::error::StoreError;

/// An event's position in the history. `oid` is the local integer id of the event's origin. Compare positions with
/// [`StoredPosition::is_before`], because equal times are ordered by the origin's name, not by `oid`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct StoredPosition {
    pub(crate) ts: i64,
    pub(crate) oid: Oid,
    pub(crate) seq: i64,
}

/// The values of the column `kind` in the table `events`.
pub(crate) mod kind {
    pub const MESSAGE: i64 = 0;
    pub const EDIT: i64 = 1;
    pub const DELETE: i64 = 2;
    pub const REACT: i64 = 3;
    pub const TOPIC: i64 = 4;
    /// An event whose content was deleted because of its age.
    pub const EXPIRED: i64 = 5;
}

/// The columns that [`read_event`] expects, in this order.
pub(crate) const EVENT_COLUMNS: &str =
    "e.oid, e.seq, e.ts, e.rid, e.uid, e.name, e.nonce, e.kind, e.target, e.text, e.active";

impl StoredPosition {
    /// Reads the columns `ts`, `oid` and `seq`, starting at the column index `first`.
    pub(crate) fn read(row: &Row<'_>, first: usize) -> rusqlite::Result<StoredPosition> {
        Ok(StoredPosition {
            ts: row.get(first)?,
            oid: row.get(first + 1)?,
            seq: row.get(first + 2)?,
        })
    }

    /// Returns whether this position is before `other`: by time, and if the times are equal, by the name of the origin.
    pub(crate) fn is_before(
        self,
        other: StoredPosition,
        conn: &Connection,
        names: &Interner,
    ) -> Result<bool, StoreError> {
        if self.ts != other.ts || self.oid == other.oid {
            return Ok((self.ts, self.seq) < (other.ts, other.seq));
        }
        Ok(names.origin(conn, self.oid)? < names.origin(conn, other.oid)?)
    }
}

/// Returns the value of the column `target` for an event that sets this room's topic. The value begins with a slash, so
/// that it cannot collide with a message id.
pub(crate) fn topic_target(room: &RoomKey) -> String {
    format!("/{}", room.stored())
}

pub(crate) fn insert_event(
    conn: &Connection,
    event: &Event,
    place: StoredPosition,
    rid: Rid,
) -> Result<(), StoreError> {
    let room_target;
    let (kind, target, text, active) = match &event.body {
        body if body.is_tombstone() => (kind::EXPIRED, None, Some(""), None),
        Body::Message { text, reply_to } => (
            kind::MESSAGE,
            reply_to.as_ref().map(MessageId::as_str),
            Some(text.as_str()),
            None,
        ),
        Body::Edit { id, text } => (kind::EDIT, Some(id.as_str()), Some(text.as_str()), None),
        Body::Delete { id } => (kind::DELETE, Some(id.as_str()), None, None),
        Body::React { id, emoji, on } => (
            kind::REACT,
            Some(id.as_str()),
            Some(emoji.as_str()),
            Some(*on),
        ),
        Body::Topic { topic } => {
            room_target = topic_target(&event.room);
            (
                kind::TOPIC,
                Some(room_target.as_str()),
                Some(topic.as_str()),
                None,
            )
        }
    };
    conn.prepare_cached(
        "INSERT INTO events (oid, seq, ts, rid, uid, name, nonce, kind, target, text, active)
         VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11)",
    )?
    .execute((
        place.oid,
        place.seq,
        place.ts,
        rid,
        event.uid.as_str(),
        event.name.stored(),
        event.nonce.as_str(),
        kind,
        target,
        text,
        active,
    ))?;
    Ok(())
}

/// Converts a row of [`EVENT_COLUMNS`] to an event.
pub(crate) fn read_event(
    conn: &Connection,
    names: &Interner,
    row: &Row<'_>,
) -> Result<Event, StoreError> {
    let kind: i64 = row.get(7)?;
    let target = || -> Result<MessageId, StoreError> {
        MessageId::parse(
            row.get_ref(8)?
                .as_str()
                .map_err(StoreError::damaged("an event"))?,
        )
        .map_err(StoreError::damaged("a message's id"))
    };
    let text = || -> Result<String, StoreError> { Ok(row.get(9)?) };
    let body = match kind {
        kind::MESSAGE => Body::Message {
            text: Text::stored(text()?),
            reply_to: match row.get::<_, Option<String>>(8)? {
                Some(_) => Some(target()?),
                None => None,
            },
        },
        kind::EDIT => Body::Edit {
            id: target()?,
            text: Text::stored(text()?),
        },
        kind::DELETE => Body::Delete { id: target()? },
        kind::REACT => Body::React {
            id: target()?,
            emoji: text()?,
            on: row.get(10)?,
        },
        kind::TOPIC => Body::Topic { topic: text()? },
        kind::EXPIRED => Body::tombstone(),
        other => return Err(StoreError::Damaged(format!("an event of kind {other}"))),
    };
    let column = |at: usize| -> Result<&str, StoreError> {
        row.get_ref(at)?
            .as_str()
            .map_err(StoreError::damaged("an event"))
    };
    Ok(Event {
        origin: names.origin(conn, row.get(0)?)?,
        seq: row.get::<_, i64>(1)? as u64,
        ts: Ts(row.get(2)?),
        room: names.room(conn, row.get(3)?)?,
        uid: Uid::parse(column(4)?).map_err(StoreError::damaged("a user's id"))?,
        name: UserName::from_stored(column(5)?).map_err(StoreError::damaged("a user's name"))?,
        nonce: Nonce::parse(column(6)?).map_err(StoreError::damaged("a nonce"))?,
        body,
    })
}
