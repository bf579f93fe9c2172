//! Reads for the jobs that must go on in a damaged database, such as paging. They pass over what they cannot read, and
//! the store raises its alarm. Never conclude from their results that something does not exist.

use std::ops::Range;
use std::sync::Arc;

use chat_protocol::server::Message;
use chat_protocol::{Event, MessageId, Origin, RoomKey, Seq, VersionVector};

use super::current_message::{message_without_reactions, new_message};
use super::pagination::Page;
use super::reader::{Reader, event_at};
use super::slow_reader_replay::{Replay, Replayed};
use crate::store::error::StoreError;
use crate::store::writing::commit::Outcome;

/// Maximum events that one call reads one by one, so that it stays short.
const SINGLE_EVENTS_MAX: usize = 256;

impl Reader {
    /// Turns damage into `None`. Other errors may pass, so they stay errors.
    pub(crate) fn unless_damaged<T>(
        &self,
        read: Result<T, StoreError>,
    ) -> Result<Option<T>, StoreError> {
        match read {
            Err(damage @ StoreError::Damaged(_)) => {
                self.passed_damage.replace(Some(damage));
                Ok(None)
            }
            read => read.map(Some),
        }
    }

    /// Turns damage into the value that stands for nothing, such as an empty list.
    pub(crate) fn or_empty<T: Default>(
        &self,
        read: Result<T, StoreError>,
    ) -> Result<T, StoreError> {
        self.unless_damaged(read).map(Option::unwrap_or_default)
    }

    /// Returns the rows of a query up to the first one that is unreadable.
    pub(in crate::store) fn until_damage<T>(
        &self,
        rows: impl Iterator<Item = Result<T, StoreError>>,
    ) -> Result<Vec<T>, StoreError> {
        rows.map_while(|row| self.unless_damaged(row).transpose())
            .collect()
    }

    /// Like [`Reader::message`], but leaves out reactions that are unreadable, and then edits.
    ///
    /// # Errors
    /// `Damaged`, if no text is left.
    pub(crate) fn readable_message(&self, id: &MessageId) -> Result<Option<Message>, StoreError> {
        if let Some(message) = self.unless_damaged(self.message(id))? {
            return Ok(message);
        }
        let Some(at) = self.message_position(id)?.map(|place| place.position) else {
            return Ok(None);
        };
        message_without_reactions(self.conn(), self.interner(), at)
            .map(Some)
            .or_else(|error| {
                let event = event_at(self.conn(), self.interner(), at.oid, at.seq)?;
                let event = event.filter(|event| !event.body.is_erased()).ok_or(error)?;
                Ok(new_message(&event, false))
            })
    }

    /// Like [`Reader::newest`], but ends the page before it meets damage. The request for the next page then fails.
    pub(crate) fn newest_readable(
        &self,
        rooms: &[RoomKey],
        mut limit: usize,
        up_to: &VersionVector,
    ) -> Result<Page, StoreError> {
        loop {
            match self.unless_damaged(self.newest(rooms, limit, up_to))? {
                Some(page) => return Ok(page),
                None if limit > 0 => limit /= 2,
                None => {
                    return Ok(Page {
                        more: true,
                        ..Page::default()
                    });
                }
            }
        }
    }

    /// Like [`Reader::events_after`] for `after..last`, but leaves out the events that are unreadable. The result is
    /// empty only if none is left.
    pub(crate) fn readable_events(
        &self,
        origin: &Origin,
        Range { start, end }: Range<Seq>,
        limit: usize,
        bytes: usize,
    ) -> Result<Vec<Arc<Event>>, StoreError> {
        let limit = limit.min(end.saturating_sub(start) as usize);
        if let Some(all) = self.unless_damaged(self.events_after(origin, start, limit, bytes))? {
            return Ok(all);
        }
        let single = |seq| self.or_empty(self.event(origin, seq)).transpose();
        let readable = (start + 1..=end).filter_map(single);
        let first = readable.take(limit.min(SINGLE_EVENTS_MAX));
        first.map(|event| event.map(Arc::new)).collect()
    }

    /// Stands in for [`Reader::replay`] where that meets damage: it needs no index of the room, and has at most one new
    /// message. Also returns how many events it has passed over. They may have been in any room.
    pub(crate) fn replay_readable(
        &self,
        room: &RoomKey,
        since: &VersionVector,
        up_to: &VersionVector,
    ) -> Result<(Replay, u64), StoreError> {
        let mut since = since.clone();
        let mut skipped = 0;
        let mut firsts = Vec::new();
        for (origin, last) in up_to.iter().filter(|log| !log.0.is_of_import()) {
            let after = since.get(origin);
            let events =
                self.readable_events(origin, after..last, SINGLE_EVENTS_MAX, usize::MAX)?;
            let elsewhere = events
                .iter()
                .take_while(|event| event.room != *room)
                .count();
            let passed = match (events.get(elsewhere), events.last()) {
                (Some(first), _) => first.seq - 1,
                (None, Some(newest)) => newest.seq,
                (None, None) => last.max(after),
            };
            skipped += passed - after - elsewhere as u64;
            since.advance(origin, passed);
            firsts.extend(events.into_iter().nth(elsewhere));
        }
        let mut items = Vec::new();
        if let Some(event) = firsts.into_iter().min_by_key(|event| event.ts) {
            since.advance(&event.origin, event.seq);
            let read = event.message_id().map(|id| self.readable_message(&id));
            let read = self.unless_damaged(read.unwrap_or(Ok(None)))?;
            skipped += u64::from(read.is_none());
            // Of a message that two nodes have accepted, only one copy counts.
            let is_this =
                |message: &Message| message.origin == event.origin && message.seq == event.seq;
            let outcome = read.flatten().filter(is_this).map(Outcome::Message);
            items.extend(outcome.map(|outcome| Replayed { event, outcome }));
        }
        let more = up_to
            .iter()
            .any(|(log, last)| !log.is_of_import() && !since.covers(log, last));
        Ok((Replay { items, since, more }, skipped))
    }
}
