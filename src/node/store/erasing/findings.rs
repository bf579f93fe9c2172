//! Reads the events behind the cursors, and finds what has to be erased. This runs beside the writer.

use std::collections::BTreeSet;

use chat_protocol::erasure::ERASED_TEXT;
use chat_protocol::server::Message;
use chat_protocol::{Body, Event, MessageId, Nonce, Uid};
use rusqlite::{OptionalExtension, Row};

use super::duplicates::duplicates;
use super::meta_number;
use crate::store::reading::reader::event_at;
use crate::store::tables::event_rows::{StoredPosition, kind};
use crate::store::tables::interner::{Oid, all_oids};
use crate::store::{NewEvent, Reader, StoreError};

/// Maximum events that one read examines.
const EVENTS_READ_MAX: usize = 8 * 1024;

/// Maximum findings for one transaction. People's messages wait for the same writer, so it must be short.
const FINDINGS_MAX: usize = 256;

/// Without findings, the cursors are saved only after this many events. To read fewer again costs less than a commit.
const EVENTS_UNSAVED_MAX: usize = 1024;

/// The key in `meta` of a hash of the erased people for whom the cursors count.
pub(super) const PEOPLE_KEY: &str = "erased/people";

/// Enters that hash. Raise it when erasing a person removes more, so that nodes do that for earlier erasures too.
const ERASING_REVISION: i64 = 1;

/// The events of one origin behind its cursor. `is_standing` is false for the losing copy of an event that two nodes
/// have accepted.
const NEXT_EVENTS: &str = "
SELECT e.ts, e.oid, e.seq, e.kind, e.uid, e.nonce, e.target, e.text = ?3 AS is_erased,
  coalesce(c.deleted, 0) AS is_deleted, c.edit_ts IS NOT NULL AS is_edited,
  CASE e.kind
    WHEN 0 THEN EXISTS (SELECT 1 FROM timeline t
      WHERE t.rid = e.rid AND t.ts = e.ts AND t.oid = e.oid AND t.seq = e.seq)
    ELSE EXISTS (SELECT 1 FROM updates u
      WHERE u.uid = e.uid AND u.nonce = e.nonce AND u.oid = e.oid AND u.seq = e.seq)
  END AS is_standing
FROM events e LEFT JOIN changed c ON c.uid = e.uid AND c.nonce = e.nonce
WHERE e.oid = ?1 AND e.seq > ?2 ORDER BY e.seq";

/// The work of one transaction.
#[derive(Debug, Default)]
pub(crate) struct Findings {
    /// The erased people.
    pub(super) people: Vec<Uid>,
    /// Whether `people` has changed, so that all logs have to be read again.
    pub(super) starts_again: bool,
    /// Whether an erased person still has devices or marks on messages. A peer that was behind may have sent them again.
    pub(super) has_devices: bool,
    /// Ordinary events, which all nodes and clients understand. They delete the messages of erased people, take their
    /// reactions back, clear their topics, and repeat edits.
    pub(in crate::store) new_events: Vec<NewEvent>,
    /// The reactions of erased people.
    pub(super) reactions: Vec<(MessageId, StoredPosition)>,
    /// The topics of erased people.
    pub(super) topics: Vec<StoredPosition>,
    /// Losing copies of messages and edits, each with its message.
    pub(super) duplicates: Vec<(MessageId, StoredPosition)>,
    /// The messages that may have obsolete texts.
    pub(super) changed: BTreeSet<MessageId>,
    pub(super) cursors: Vec<(Oid, i64)>,
    events_read: usize,
    pub(super) more: bool,
}

/// How much a person has left in the chat.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Traces {
    pub messages: u32,
    pub reactions: u32,
    pub devices: u32,
}

impl Findings {
    fn count(&self) -> usize {
        self.new_events.len()
            + self.reactions.len()
            + self.topics.len()
            + self.duplicates.len()
            + self.changed.len()
    }

    fn is_full(&self) -> bool {
        self.count() >= FINDINGS_MAX || self.events_read >= EVENTS_READ_MAX
    }

    pub(super) fn is_worth_writing(&self) -> bool {
        self.starts_again
            || self.has_devices
            || self.count() > 0
            || self.events_read >= EVENTS_UNSAVED_MAX
    }

    /// Returns the value for [`PEOPLE_KEY`]; 0 for nobody.
    pub(super) fn people_hash(&self) -> i64 {
        let hash_of = |uid: &Uid| {
            let hash = blake3::hash(uid.as_str().as_bytes());
            let bytes = hash.as_bytes().first_chunk().copied();
            i64::from_le_bytes(bytes.unwrap_or_default()).wrapping_add(ERASING_REVISION)
        };
        self.people.iter().map(hash_of).fold(0, i64::wrapping_add)
    }
}

pub(super) fn cursor_key(oid: Oid) -> String {
    format!("erased/cursor/{oid}")
}

impl Reader {
    pub(super) fn findings(&self, mut people: Vec<Uid>) -> Result<Findings, StoreError> {
        people.sort_unstable();
        let mut found = Findings {
            people,
            ..Findings::default()
        };
        for uid in &found.people {
            found.has_devices |= !self.devices(uid)?.is_empty() || self.has_marks(uid)?;
        }
        found.starts_again = meta_number(self.conn(), PEOPLE_KEY)? != found.people_hash();
        if !found.starts_again {
            for oid in all_oids(self.conn())? {
                self.read_log(oid, &mut found)?;
            }
        }
        for id in &found.changed {
            found.new_events.extend(self.edit_to_repeat(id)?);
        }
        // The next read finds the texts that the new events make obsolete.
        found.more = found.starts_again || found.is_full() || !found.new_events.is_empty();
        Ok(found)
    }

    fn read_log(&self, oid: Oid, found: &mut Findings) -> Result<(), StoreError> {
        let cursor = meta_number(self.conn(), &cursor_key(oid))?;
        let mut select = self.conn().prepare_cached(NEXT_EVENTS)?;
        let mut rows = select.query((oid, cursor, ERASED_TEXT))?;
        let mut last = None;
        while !found.is_full()
            && let Some(row) = rows.next()?
        {
            let position = StoredPosition::read(row, 0)?;
            self.examine(row, position, found)?;
            found.events_read += 1;
            last = Some((oid, position.seq));
        }
        found.cursors.extend(last);
        Ok(())
    }

    /// Adds what a row of [`NEXT_EVENTS`] calls for.
    fn examine(
        &self,
        row: &Row<'_>,
        position: StoredPosition,
        found: &mut Findings,
    ) -> Result<(), StoreError> {
        let column = |at: usize| -> Result<&str, StoreError> {
            let value = row.get_ref(at)?;
            value.as_str().map_err(StoreError::damaged("an event"))
        };
        let event_kind: i64 = row.get(3)?;
        let uid: &str = column(4)?;
        let is_erased = row.get::<_, Option<bool>>(7)? == Some(true);
        let is_deleted: bool = row.get(8)?;
        let is_edited: bool = row.get(9)?;
        let is_standing: bool = row.get(10)?;
        let is_by_erased = found
            .people
            .binary_search_by(|person| person.as_str().cmp(uid))
            .is_ok();
        let message = || {
            let id = match event_kind {
                kind::MESSAGE => MessageId::parse(&format!("{uid}.{}", column(5)?)),
                _ => MessageId::parse(column(6)?),
            };
            id.map_err(StoreError::damaged("a message's id"))
        };
        let has_text = matches!(event_kind, kind::MESSAGE | kind::EDIT) && !is_erased;
        if has_text && !is_standing {
            found.duplicates.push((message()?, position));
        }
        let changes_text = match event_kind {
            kind::MESSAGE => has_text && (is_deleted || is_edited),
            other => matches!(other, kind::EDIT | kind::DELETE),
        };
        if changes_text {
            found.changed.insert(message()?);
        }
        if is_by_erased && event_kind == kind::MESSAGE && is_standing && !is_deleted {
            found.new_events.extend(self.withdrawal(position)?);
        }
        if is_by_erased && event_kind == kind::REACT {
            let id = message()?;
            if self.is_shown_reaction(&id, position)? {
                found.new_events.extend(self.withdrawal(position)?);
            }
            found.reactions.push((id, position));
        }
        if is_by_erased && event_kind == kind::TOPIC {
            self.examine_topic(position, found)?;
        }
        Ok(())
    }

    /// Adds what an erased person's topic calls for. An event that clears a topic has no text, and stays.
    fn examine_topic(&self, at: StoredPosition, found: &mut Findings) -> Result<(), StoreError> {
        let event = event_at(self.conn(), self.interner(), at.oid, at.seq)?;
        let has_text =
            |event: &Event| matches!(&event.body, Body::Topic { topic } if !topic.is_empty());
        let Some(event) = event.filter(has_text) else {
            return Ok(());
        };
        let current = self.topic(&event.room)?.map(|topic| topic.place);
        if current.is_some_and(|place| place.origin == event.origin && place.seq == event.seq) {
            let topic = String::new();
            found
                .new_events
                .push(follow_up(event, Body::Topic { topic }));
        }
        found.topics.push(at);
        Ok(())
    }

    fn is_shown_reaction(&self, id: &MessageId, at: StoredPosition) -> Result<bool, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT EXISTS (SELECT 1 FROM reactions
               WHERE uid = ?1 AND nonce = ?2 AND oid = ?3 AND seq = ?4 AND active)",
        )?;
        let uid = id.uid();
        let nonce = id.nonce();
        let key = (uid.as_str(), nonce.as_str(), at.oid, at.seq);
        Ok(select.query_row(key, |row| row.get(0))?)
    }

    /// Returns the event by which the author would undo the message or reaction at this position.
    fn withdrawal(&self, at: StoredPosition) -> Result<Option<NewEvent>, StoreError> {
        let Some(event) = event_at(self.conn(), self.interner(), at.oid, at.seq)? else {
            return Ok(None);
        };
        let body = match &event.body {
            Body::React { id, emoji, .. } => Body::React {
                id: id.clone(),
                emoji: emoji.clone(),
                on: false,
            },
            _ => Body::Delete {
                id: MessageId::new(&event.uid, &event.nonce),
            },
        };
        Ok(Some(follow_up(event, body)))
    }

    /// Returns a new edit if the edit that should win has lost its text on this node.
    ///
    /// That takes two edits from different devices, of which one was sent again to another node. Its second copy wins,
    /// and the other edit is erased. Then its first copy arrives, and moves it back before the erased one. Nodes that got
    /// the copies in another order show the other text, and a new edit makes them all agree.
    fn edit_to_repeat(&self, id: &MessageId) -> Result<Option<NewEvent>, StoreError> {
        let mut copies = Vec::new();
        for (oid, seq) in duplicates(self.conn(), id)? {
            copies.extend(event_at(self.conn(), self.interner(), oid, seq)?);
        }
        copies.retain(|copy| matches!(copy.body, Body::Edit { .. }) && !copy.body.is_erased());
        let Some(copy) = copies.into_iter().max_by_key(|copy| copy.ts) else {
            return Ok(None);
        };
        let mut select = self.conn().prepare_cached(
            "SELECT e.text = ?2 AND e.nonce <> ?3 AND e.ts < ?4
             FROM updates u CROSS JOIN events e ON e.oid = u.oid AND e.seq = u.seq
             WHERE u.target = ?1 AND e.kind = ?5 ORDER BY e.ts DESC LIMIT 1",
        )?;
        let asked = (
            id.as_str(),
            ERASED_TEXT,
            copy.nonce.as_str(),
            copy.ts.0,
            kind::EDIT,
        );
        let is_winner_erased = select.query_row(asked, |row| row.get(0)).optional()?;
        let body = copy.body.clone();
        Ok((is_winner_erased == Some(true)).then(|| follow_up(copy, body)))
    }

    /// Returns the messages of other people to which one of these users has reacted with this emoji.
    pub(crate) fn others_messages_with(
        &self,
        emoji: &str,
        users: &[Uid],
    ) -> Result<Vec<Message>, StoreError> {
        let mut select = self.conn().prepare(
            "SELECT uid || '.' || nonce FROM reactions WHERE by = ?1 AND emoji = ?2 AND active",
        )?;
        let mut messages = Vec::new();
        for uid in users {
            for id in select.query_map((uid.as_str(), emoji), |row| row.get::<_, String>(0))? {
                let id = MessageId::parse(&id?).map_err(StoreError::damaged("a message's id"))?;
                messages.extend(
                    self.message(&id)?
                        .filter(|message| !message.deleted && !users.contains(&id.uid())),
                );
            }
        }
        Ok(messages)
    }

    /// Counts the messages and reactions of these users that others can see, and their devices. Reads the whole log.
    pub(crate) fn traces(&self, users: &[Uid]) -> Result<Traces, StoreError> {
        let mut messages = self.conn().prepare(
            "SELECT count(*) FROM events e
             CROSS JOIN timeline t ON t.rid = e.rid AND t.ts = e.ts AND t.oid = e.oid AND t.seq = e.seq
             LEFT JOIN changed c ON c.uid = e.uid AND c.nonce = e.nonce
             WHERE e.uid = ?1 AND c.deleted IS NOT 1",
        )?;
        let mut reactions = self.conn().prepare(
            "SELECT count(*) FROM reactions r CROSS JOIN changed c ON c.uid = r.uid AND c.nonce = r.nonce
             WHERE r.by = ?1 AND r.active AND NOT c.deleted",
        )?;
        let mut traces = Traces::default();
        for uid in users {
            traces.messages += messages.query_row([uid.as_str()], |row| row.get::<_, u32>(0))?;
            traces.reactions += reactions.query_row([uid.as_str()], |row| row.get::<_, u32>(0))?;
            traces.devices += self.devices(uid)?.len() as u32;
        }
        Ok(traces)
    }
}

/// Returns a new event by the same author, in the same room.
fn follow_up(event: Event, body: Body) -> NewEvent {
    let nonce = Nonce::parse(&ulid::Ulid::generate().to_string());
    NewEvent {
        room: event.room,
        uid: event.uid,
        name: event.name,
        nonce: nonce.expect("26 letters and digits"),
        body,
        after: Some(event.ts),
    }
}
