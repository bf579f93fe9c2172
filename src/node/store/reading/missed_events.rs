//! Reads the events that a client has missed in one or more rooms, in order of time. A version vector says which events
//! the client already has. Events with the same time are sorted by origin.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

use chat_protocol::server::MessageUpdate;
use chat_protocol::{MessageId, Origin, RoomKey, Seq, VersionVector};

use super::current_message;
use super::reader::Reader;
use crate::store::error::StoreError;
use crate::store::tables::event_rows::{StoredPosition, kind};
use crate::store::tables::interner::{Oid, Rid};
use crate::store::tables::message_id_index::{MessagePosition, is_in_timeline};
use crate::store::writing::commit::UpdateKind;
use crate::store::writing::merge;

/// Number of events that one query reads from one origin.
const EVENTS_PER_READ: usize = 64;

/// The fields of an event that determine what users see of it.
#[derive(Debug)]
pub(super) struct MissedEvent {
    pub(crate) position: StoredPosition,
    pub(crate) rid: Rid,
    pub(crate) kind: i64,
    uid: String,
    nonce: String,
    target: Option<String>,
}

impl MissedEvent {
    /// Returns whether the event is an edit, a deletion or a reaction; `None` for a new message or a topic.
    pub(super) fn update_kind(&self) -> Option<UpdateKind> {
        match self.kind {
            kind::EDIT => Some(UpdateKind::Edit),
            kind::DELETE => Some(UpdateKind::Delete),
            kind::REACT => Some(UpdateKind::Reactions),
            _ => None,
        }
    }
}

/// The effect of an event on a message, as users see it.
pub(super) enum VisibleChange {
    Nothing,
    /// The position of the message that the event creates or changes.
    Message(MessagePosition),
    /// An edit, deletion or reaction whose message has not reached this node yet, or reaches the client only later.
    OrphanUpdate(MessageUpdate),
}

/// The events of one room and one origin that the client has missed: those with `from < seq <= to`.
struct OriginStream {
    rid: Rid,
    oid: Oid,
    origin: Origin,
    from: i64,
    to: i64,
    buffered: VecDeque<MissedEvent>,
}

/// Reads the events that a client has missed in some rooms, sorted by time and then by origin.
pub(super) struct MissedEvents<'a> {
    reader: &'a Reader,
    since: &'a VersionVector,
    up_to: &'a VersionVector,
    streams: Vec<OriginStream>,
    /// The next event of each of the `streams`: its time, its origin, and the index of the stream. The earliest event
    /// is on top of the heap.
    heads: BinaryHeap<Reverse<(i64, Origin, usize)>>,
}

impl<'a> MissedEvents<'a> {
    /// Prepares to read the rooms' events that the version vector `up_to` covers and `since` does not. A room that does
    /// not exist has no events.
    pub(crate) fn open(
        reader: &'a Reader,
        rooms: &[RoomKey],
        since: &'a VersionVector,
        up_to: &'a VersionVector,
    ) -> Result<MissedEvents<'a>, StoreError> {
        let mut missed = MissedEvents {
            reader,
            since,
            up_to,
            streams: Vec::new(),
            heads: BinaryHeap::new(),
        };
        for room in rooms {
            if let Some(rid) = reader.rid(room)? {
                missed.add_room(rid)?;
            }
        }
        Ok(missed)
    }

    fn add_room(&mut self, rid: Rid) -> Result<(), StoreError> {
        let since = self.since;
        let up_to = self.up_to;
        for (origin, to) in up_to.beyond(since).iter() {
            let from = since.get(origin);
            if origin.is_of_import() {
                continue;
            }
            if let Some(oid) = self.reader.interner().oid(self.reader.conn(), origin)? {
                self.streams.push(OriginStream {
                    rid,
                    oid,
                    origin: origin.clone(),
                    from: from as i64,
                    to: to as i64,
                    buffered: VecDeque::new(),
                });
                self.refill(self.streams.len() - 1)?;
            }
        }
        Ok(())
    }

    /// Returns the next event and its origin without consuming it.
    pub(super) fn peek(&self) -> Option<(&Origin, &MissedEvent)> {
        let Reverse((_, _, at)) = self.heads.peek()?;
        let stream = &self.streams[*at];
        stream.buffered.front().map(|event| (&stream.origin, event))
    }

    /// Consumes the next event and adds it to `held`, the events that the client has.
    pub(crate) fn advance(&mut self, held: &mut VersionVector) -> Result<(), StoreError> {
        let Some(Reverse((_, origin, at))) = self.heads.pop() else {
            return Ok(());
        };
        let stream = &mut self.streams[at];
        if let Some(event) = stream.buffered.pop_front() {
            held.advance(&origin, event.position.seq as Seq);
        }
        match stream.buffered.front() {
            Some(next) => self.heads.push(Reverse((next.position.ts, origin, at))),
            None => self.refill(at)?,
        }
        Ok(())
    }

    /// Reads the next events of the stream with the index `at`, and adds the first of them to `heads`.
    fn refill(&mut self, at: usize) -> Result<(), StoreError> {
        let stream = &mut self.streams[at];
        let mut select = self.reader.conn().prepare_cached(
            "SELECT ts, oid, seq, kind, uid, nonce, target FROM events INDEXED BY events_by_room
             WHERE rid = ?1 AND oid = ?2 AND seq > ?3 AND seq <= ?4 ORDER BY seq LIMIT ?5",
        )?;
        let mut rows = select.query((
            stream.rid,
            stream.oid,
            stream.from,
            stream.to,
            EVENTS_PER_READ as i64,
        ))?;
        while let Some(row) = rows.next()? {
            let event = MissedEvent {
                position: StoredPosition::read(row, 0)?,
                rid: stream.rid,
                kind: row.get(3)?,
                uid: row.get(4)?,
                nonce: row.get(5)?,
                target: row.get(6)?,
            };
            stream.from = event.position.seq;
            stream.buffered.push_back(event);
        }
        if let Some(first) = stream.buffered.front() {
            let head = (first.position.ts, stream.origin.clone(), at);
            self.heads.push(Reverse(head));
        }
        Ok(())
    }

    /// Returns the effect of the event on a message, as users see it. A topic has no effect on messages. If several
    /// nodes accepted the same message or update, only the copy with the earliest position has an effect.
    pub(super) fn visible_change(&self, event: &MissedEvent) -> Result<VisibleChange, StoreError> {
        let conn = self.reader.conn();
        let standing = match (event.kind, &event.target) {
            (kind::MESSAGE, _) => {
                let rid = event.rid;
                let place = event.position;
                let standing = MessagePosition {
                    rid,
                    position: place,
                };
                is_in_timeline(conn, standing)?.then_some(standing)
            }
            (kind::TOPIC, _) | (_, None) => None,
            (_, Some(target)) => {
                let stands = merge::update_position(conn, &event.uid, &event.nonce)?;
                if stands.is_none_or(|(place, _)| place != event.position) {
                    return Ok(VisibleChange::Nothing);
                }
                let id = MessageId::parse(target).map_err(StoreError::damaged("a target"))?;
                match self.reader.message_position(&id)? {
                    Some(standing) if self.is_visible(standing.position)? => Some(standing),
                    Some(_) | None => return self.orphan_update(event, &id),
                }
            }
        };
        let here = standing.filter(|standing| standing.rid == event.rid);
        Ok(here.map_or(VisibleChange::Nothing, VisibleChange::Message))
    }

    /// Returns whether the client already has the event at this position, or gets it from this read. The client gets
    /// the events after `up_to` later, as live events.
    fn is_visible(&self, place: StoredPosition) -> Result<bool, StoreError> {
        let origin = self.reader.origin(place.oid)?;
        let seq = place.seq as Seq;
        Ok(self.since.covers(&origin, seq) || self.up_to.covers(&origin, seq))
    }

    /// Returns the visible effect of an edit, deletion or reaction whose message has not reached this node yet, or
    /// reaches the client only later.
    fn orphan_update(
        &self,
        event: &MissedEvent,
        id: &MessageId,
    ) -> Result<VisibleChange, StoreError> {
        let conn = self.reader.conn();
        let names = self.reader.interner();
        let Some(kind) = event.update_kind() else {
            return Ok(VisibleChange::Nothing);
        };
        let room = names.room(conn, event.rid)?.to_string();
        let update = current_message::orphan_update(conn, names, room, id, (kind, event.position))?;
        Ok(update.map_or(VisibleChange::Nothing, VisibleChange::OrphanUpdate))
    }
}
