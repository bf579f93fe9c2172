//! Keeps read markers small in a cluster with many logs. A client's marker names every log, but most logs have nothing
//! new in the room. So the store keeps a row only for those that have, and one row for all retired logs. It adds the other
//! entries again when it shows the marker to a client. With few logs, markers are stored and shown as clients send them.

use std::sync::Arc;

use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::retired::{RETIRED, RetiredEntry};
use chat_protocol::{Origin, OriginExt, RoomKey, Seq, Uid, VersionVector};
use rusqlite::OptionalExtension;

use crate::store::error::StoreError;
use crate::store::reading::reader::Reader;
use crate::store::retirement::Retirement;
use crate::store::tables::interner::Rid;
use crate::store::writing::log::Log;

/// Up to this many logs, a marker has a row for each log.
const FEW_LOGS: usize = 16;

/// A marker for a client names a log for this many days after its retirement. A client that connected before still has
/// the log in its own vector, and takes the room for unread unless the marker covers that vector.
const NAMED_FOR_DAYS: u32 = 4;

/// A room, and where the logs end in it.
type RoomEnds<'a> = (Option<Rid>, &'a VersionVector);

/// The logs of the store at one moment.
#[derive(Clone)]
pub struct HeldLogs {
    pub held: Arc<VersionVector>,
    pub retirement: Retirement,
}

impl HeldLogs {
    pub fn are_few(&self) -> bool {
        self.held.len() <= FEW_LOGS
    }

    /// Returns whether a stored marker covers the event.
    pub(crate) fn is_read(&self, marker: &VersionVector, origin: &Origin, seq: Seq) -> bool {
        seq <= self.retirement.read_up_to(marker, origin)
    }
}

impl Reader {
    /// Returns the entries to store for the marker `sent`, which a client of the user has sent.
    pub fn marker_to_store(
        &self,
        uid: &Uid,
        room: &RoomKey,
        sent: &VersionVector,
        logs: &HeldLogs,
    ) -> Result<VersionVector, StoreError> {
        let (stored, rid) = (self.read_marker(uid, room)?, self.rid(room)?);
        let (mut new, ends) = (VersionVector::new(), self.log_ends_in(room, &logs.held)?);
        let read = self.read_until_next_unread((rid, &ends), sent, &logs.held, &logs.retirement)?;
        if let Some(entry) = logs.retirement.entry_for(&read) {
            new.advance(&RETIRED, entry.to_seq());
        }
        let known = sent.iter().filter(|(origin, _)| logs.held.get(origin) > 0);
        for (origin, seq) in known {
            let from = stored
                .get(origin)
                .max(logs.retirement.read_up_to(&new, origin));
            let covers_more = seq > logs.held.get(origin)
                || self
                    .next_in_room((rid, &ends), origin, from)?
                    .is_some_and(|next| next <= seq);
            // One row is needed even in an empty room, because it tells that the user has been there.
            if covers_more || (stored.is_empty() && new.is_empty()) {
                new.advance(origin, seq);
            }
        }
        Ok(new)
    }

    /// Returns the marker to show to a client, for the marker `stored`.
    pub fn marker_to_show(
        &self,
        room: &RoomKey,
        stored: VersionVector,
        logs: &HeldLogs,
    ) -> Result<VersionVector, StoreError> {
        if stored.is_empty() || logs.are_few() {
            return Ok(stored);
        }
        let (rid, retirement) = (self.rid(room)?, &logs.retirement);
        let recent = retirement.logs_since(&logs.held, retirement.horizon().minus(NAMED_FOR_DAYS));
        let ends = self.log_ends_in(room, &logs.held)?;
        let mut marker = self.read_until_next_unread((rid, &ends), &stored, &recent, retirement)?;
        marker.merge(&stored);
        if let Some(entry) = RetiredEntry::of(&stored) {
            // Clients look each message up in the marker. So it names the logs of the last page of retired messages.
            let mut select = self.conn().prepare_cached(
                "SELECT oid FROM timeline WHERE rid = ?1 AND ts < ?2 ORDER BY ts DESC LIMIT ?3",
            )?;
            for oid in select
                .query_map((rid, entry.before.start().0, HISTORY_MAX as i64), |row| {
                    row.get(0)
                })?
            {
                let origin = self.origin(oid?)?;
                marker.advance(&origin, retirement.read_up_to(&stored, &origin));
            }
        }
        Ok(marker)
    }

    /// Like [`Reader::unread`] for a stored marker. Looks only at the logs that have events in the room.
    pub fn unread_after_marker(
        &self,
        room: &RoomKey,
        by: &Uid,
        marker: &VersionVector,
        logs: &HeldLogs,
        max: u32,
    ) -> Result<u32, StoreError> {
        let (read, up_to) = self.uncovered_logs(room, marker, logs)?;
        self.unread(room, by, &read, &up_to, max)
    }

    /// Returns the logs that may have events in the room which a stored marker does not cover: how far the marker covers
    /// them, and where those events end. Imports are left out.
    pub(in crate::store) fn uncovered_logs(
        &self,
        room: &RoomKey,
        marker: &VersionVector,
        logs: &HeldLogs,
    ) -> Result<(VersionVector, VersionVector), StoreError> {
        let (mut read, mut up_to) = (VersionVector::new(), VersionVector::new());
        for (origin, end) in self.log_ends_in(room, &logs.held)?.iter() {
            if !marker.covers(origin, end) && !origin.is_of_import() {
                let from = logs.retirement.read_up_to(marker, origin);
                let to = end.min(logs.held.get(origin));
                if from < to {
                    read.advance(origin, from);
                    up_to.advance(origin, to);
                }
            }
        }
        Ok((read, up_to))
    }

    /// Returns, for each log in `up_to`, the last event before the first one in the room that the marker does not cover.
    fn read_until_next_unread(
        &self,
        room: RoomEnds<'_>,
        marker: &VersionVector,
        up_to: &VersionVector,
        retirement: &Retirement,
    ) -> Result<VersionVector, StoreError> {
        let until_unread = |(origin, last): (&Origin, Seq)| {
            let read = retirement.read_up_to(marker, origin);
            let unread = match read < last && !origin.is_of_import() {
                true => self.next_in_room(room, origin, read)?,
                false => None,
            };
            Ok((
                origin.clone(),
                unread.map_or(last, |unread| last.min(unread - 1)),
            ))
        };
        up_to.iter().map(until_unread).collect()
    }

    /// Searches the log `origin` after `seq`, and returns its first event that belongs to the room.
    fn next_in_room(
        &self,
        (rid, ends): RoomEnds<'_>,
        origin: &Origin,
        seq: Seq,
    ) -> Result<Option<Seq>, StoreError> {
        if seq >= ends.get(origin) {
            return Ok(None);
        }
        let oid = self.interner().oid(self.conn(), origin)?;
        let mut select = self.conn().prepare_cached(
            "SELECT seq FROM events INDEXED BY events_by_room WHERE rid = ?1 AND oid = ?2 AND seq > ?3 ORDER BY seq LIMIT 1",
        )?;
        let next: Option<i64> = select
            .query_row((rid, oid, seq as i64), |row| row.get(0))
            .optional()?;
        Ok(next.map(|next| next as Seq))
    }
}

impl Log {
    /// Deletes the rows of a marker that its new row for the retired logs makes needless. A row that a slower peer sends
    /// again stays until the marker moves on a later day.
    pub(super) fn delete_retired_rows(
        &self,
        uid: &Uid,
        rid: Rid,
        entry: RetiredEntry,
    ) -> Result<(), StoreError> {
        let mut delete = self.conn.prepare_cached(
            "DELETE FROM soft_reads WHERE uid = ?1 AND rid = ?2
               AND (SELECT ts FROM events e WHERE e.oid = soft_reads.oid AND e.seq = soft_reads.seq) < ?3",
        )?;
        delete.execute((uid.as_str(), rid, entry.before.start().0))?;
        Ok(())
    }
}
