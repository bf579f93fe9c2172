//! The current state of messages: the original text with all edits, deletions and reactions applied.

use std::collections::BTreeMap;

use chat_protocol::erasure::shown_text;
use chat_protocol::limits::{REACTIONS_BYTES_MAX, REACTIONS_MAX};
use chat_protocol::names::name_from_stored;
use chat_protocol::server::{Message, MessageUpdate};
use chat_protocol::text::json_escaped_bytes;
use chat_protocol::{Body, Event, MessageId, Nonce, Ts, Uid};
use rusqlite::{Connection, Row};

use crate::store::error::StoreError;
use crate::store::tables::event_rows::StoredPosition;
use crate::store::tables::interner::Interner;
use crate::store::writing::commit::UpdateKind;
use crate::store::writing::registers;

/// The columns that [`read_message`] expects, in this order.
pub(crate) const MESSAGE_COLUMNS: &str = "e.ts, e.oid, e.seq, e.rid, e.uid, e.name, e.nonce, \
     e.text, e.target, t.late, c.deleted, x.ts, x.text";

/// SQL that joins a message's event `e` with its row `c` in the table `changed`, and with its winning edit `x`.
pub(crate) const MESSAGE_JOINS: &str = "LEFT JOIN changed c ON c.uid = e.uid AND c.nonce = e.nonce \
     LEFT JOIN events x ON x.oid = c.edit_oid AND x.seq = c.edit_seq";

/// Returns the current state of the message at this position in the log.
pub(crate) fn message_at(
    conn: &Connection,
    names: &Interner,
    place: StoredPosition,
) -> Result<Message, StoreError> {
    read_at(conn, place, |row| read_message(conn, names, row))
}

pub(super) fn message_without_reactions(
    conn: &Connection,
    names: &Interner,
    place: StoredPosition,
) -> Result<Message, StoreError> {
    read_at(conn, place, |row| read_without_reactions(conn, names, row))
}

fn read_at(
    conn: &Connection,
    place: StoredPosition,
    read: impl FnOnce(&Row<'_>) -> Result<Message, StoreError>,
) -> Result<Message, StoreError> {
    let mut select = conn.prepare_cached(&format!(
        "SELECT {MESSAGE_COLUMNS} FROM events e
         LEFT JOIN timeline t ON t.rid = e.rid AND t.ts = e.ts AND t.oid = e.oid AND t.seq = e.seq
         {MESSAGE_JOINS} WHERE e.oid = ?1 AND e.seq = ?2"
    ))?;
    let mut rows = select.query((place.oid, place.seq))?;
    match rows.next()? {
        Some(row) => read(row),
        None => Err(StoreError::Damaged(format!("no event at {place:?}"))),
    }
}

/// Converts a row of [`MESSAGE_COLUMNS`] to a message.
pub(crate) fn read_message(
    conn: &Connection,
    names: &Interner,
    row: &Row<'_>,
) -> Result<Message, StoreError> {
    let mut message = read_without_reactions(conn, names, row)?;
    // Only a message with a row in `changed` can have reactions.
    if row.get::<_, Option<bool>>(10)? == Some(false) {
        message.reactions = reactions(conn, names, message.uid.as_str(), message.nonce.as_str())?;
    }
    Ok(message)
}

/// Returns the winning edit's text from a row of [`MESSAGE_COLUMNS`], or else the original.
pub(super) fn current_text<'a>(row: &'a Row<'_>) -> Result<&'a str, StoreError> {
    let edited: Option<i64> = row.get(11)?;
    let text = row.get_ref(if edited.is_some() { 12 } else { 7 })?;
    text.as_str().map_err(StoreError::damaged("a message"))
}

fn read_without_reactions(
    conn: &Connection,
    names: &Interner,
    row: &Row<'_>,
) -> Result<Message, StoreError> {
    let place = StoredPosition::read(row, 0)?;
    let column = |at: usize| -> Result<&str, StoreError> {
        row.get_ref(at)?
            .as_str()
            .map_err(StoreError::damaged("a message"))
    };
    let uid = Uid::parse(column(4)?).map_err(StoreError::damaged("a user's id"))?;
    let nonce = Nonce::parse(column(6)?).map_err(StoreError::damaged("a nonce"))?;
    let reply_to = match row.get_ref(8)?.as_str_or_null() {
        Ok(None) => None,
        Ok(Some(id)) => Some(MessageId::parse(id).map_err(StoreError::damaged("an answer"))?),
        Err(error) => return Err(StoreError::damaged("an answer")(error)),
    };
    let deleted: Option<bool> = row.get(10)?;
    let edited: Option<i64> = row.get(11)?;
    let mut message = Message {
        room: names.room(conn, row.get(3)?)?.to_string(),
        id: MessageId::new(&uid, &nonce),
        from: name_from_stored(column(5)?),
        ts: Ts(place.ts),
        origin: names.origin(conn, place.oid)?,
        seq: place.seq as u64,
        text: None,
        reply_to,
        edited: None,
        deleted: deleted == Some(true),
        reactions: BTreeMap::new(),
        late: row.get::<_, Option<bool>>(9)?.unwrap_or(false),
        uid,
        nonce,
    };
    if !message.deleted {
        message.text = Some(shown_text(current_text(row)?));
        message.edited = edited.map(Ts);
    }
    Ok(message)
}

/// Builds the clients' update for the edit or deletion at `place`, whose message has not reached this node yet. `room`
/// is the `RoomKey` as a string. Returns `None` if another update overrides this one. Also returns `None` for a
/// reaction, because a reaction update lists all reactions to the message, and this node may not have them all.
pub(crate) fn orphan_update(
    conn: &Connection,
    names: &Interner,
    room: String,
    id: &MessageId,
    (kind, place): (UpdateKind, StoredPosition),
) -> Result<Option<MessageUpdate>, StoreError> {
    let changed = registers::message_changes(conn, id.uid().as_str(), id.nonce().as_str())?;
    let Some(changed) = changed else {
        return Ok(None);
    };
    let text = match kind {
        UpdateKind::Delete if changed.deleted => None,
        UpdateKind::Edit if !changed.deleted && changed.edit == Some(place) => {
            let text = conn
                .prepare_cached("SELECT text FROM events WHERE oid = ?1 AND seq = ?2")?
                .query_row((place.oid, place.seq), |row| row.get::<_, String>(0))?;
            Some(text)
        }
        UpdateKind::Edit | UpdateKind::Delete | UpdateKind::Reactions => return Ok(None),
    };
    Ok(Some(MessageUpdate {
        room,
        id: id.clone(),
        ts: Ts(place.ts),
        origin: names.origin(conn, place.oid)?,
        seq: place.seq as u64,
        edited: text.is_some().then_some(Ts(place.ts)),
        deleted: text.is_none(),
        text,
        reactions: None,
    }))
}

/// Returns the message as the event creates it, without later edits or reactions; `None` if the event is not a message.
pub(crate) fn new_message(event: &Event, late: bool) -> Option<Message> {
    let Body::Message { text, reply_to } = &event.body else {
        return None;
    };
    Some(Message {
        room: event.room.to_string(),
        id: MessageId::new(&event.uid, &event.nonce),
        from: event.name.as_str().to_owned(),
        uid: event.uid.clone(),
        ts: event.ts,
        origin: event.origin.clone(),
        seq: event.seq,
        text: Some(shown_text(text.as_str())),
        nonce: event.nonce.clone(),
        reply_to: reply_to.clone(),
        edited: None,
        deleted: false,
        reactions: BTreeMap::new(),
        late,
    })
}

/// Returns for each emoji the present names of the users who reacted with it, the earliest first.
fn reactions(
    conn: &Connection,
    names: &Interner,
    uid: &str,
    nonce: &str,
) -> Result<BTreeMap<String, Vec<String>>, StoreError> {
    let mut select = conn.prepare_cached(
        "SELECT r.ts, r.oid, r.seq, r.emoji, iif(u.claimed_at > r.ts, u.name, r.name)
         FROM reactions r LEFT JOIN soft_users u ON u.uid = r.by
         WHERE r.uid = ?1 AND r.nonce = ?2 AND r.active",
    )?;
    let mut rows = select.query((uid, nonce))?;
    let mut found = Vec::new();
    while let Some(row) = rows.next()? {
        let place = StoredPosition::read(row, 0)?;
        let origin = names.origin(conn, place.oid)?;
        let shown: (String, String) = (row.get(3)?, row.get(4)?);
        found.push(((place.ts, origin, place.seq), shown));
    }
    found.sort_unstable();
    let mut by_emoji: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let mut bytes = 0;
    // Nodes refuse a reaction beyond the limits. But several nodes may each accept the last one that fits.
    for (_, (emoji, name)) in found.into_iter().take(REACTIONS_MAX) {
        let name = name_from_stored(&name);
        bytes += emoji.len() + name.len();
        if bytes > REACTIONS_BYTES_MAX {
            break;
        }
        by_emoji.entry(emoji).or_default().push(name);
    }
    Ok(by_emoji)
}

/// Returns the approximate size of the message as JSON, in bytes.
pub fn message_bytes(message: &Message) -> usize {
    /// The approximate size of the field names, ids and numbers.
    const OVERHEAD_BYTES: usize = 300;
    let reactions = message.reactions.iter().map(|(emoji, names)| {
        emoji.len() + 6 + names.iter().map(|name| name.len() + 3).sum::<usize>()
    });
    OVERHEAD_BYTES
        + message.text.as_deref().map_or(0, json_escaped_bytes)
        + reactions.sum::<usize>()
}

/// Returns the approximate size as JSON, in bytes, of an edit or deletion whose message has not reached this node yet.
pub(super) fn update_bytes(update: &MessageUpdate) -> usize {
    /// The approximate size of the field names, ids and numbers.
    const OVERHEAD_BYTES: usize = 200;
    OVERHEAD_BYTES + update.text.as_deref().map_or(0, json_escaped_bytes)
}
