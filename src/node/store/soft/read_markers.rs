//! Keeps read markers small in a cluster with many logs. A client's marker names every log, but most logs have nothing
//! new in the room. So the store keeps a row only for those that have, and one row for all retired logs. It adds the other
//! entries again when it shows the marker to a client. With few logs, markers are stored and shown as clients send them.

use std::sync::Arc;

use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::register::Switch;
use chat_protocol::retired::{RETIRED, RetiredEntry};
use chat_protocol::{Origin, RoomKey, Seq, Uid, VersionVector};
use rusqlite::OptionalExtension;

use super::unread_logs::UnreadLogs;
use crate::store::error::StoreError;
use crate::store::reading::reader::Reader;
use crate::store::retirement::{FEW_LOGS, Retirement};
use crate::store::tables::interner::Rid;
use crate::store::writing::log::Log;

/// A marker for a client names a log for this many days after its retirement. A client that connected before still has
/// the log in its own vector, and takes the room for unread unless the marker covers that vector.
const NAMED_FOR_DAYS: u32 = 4;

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
        let unread = self.unread_logs(uid, room, logs)?.0;
        let mut new = VersionVector::new();
        if logs.retirement.is_active() {
            let read = self.read_until_next_unread(
                room,
                &self.uncovered_logs(room, sent, logs)?,
                &logs.held,
            )?;
            new = retired_part(&read, logs);
        }
        for (origin, _) in unread.up_to.iter() {
            let from = unread
                .read
                .get(origin)
                .max(logs.retirement.read_up_to(&new, origin));
            let seq = sent.get(origin);
            if seq > from
                && self
                    .next_in_room(room, origin, from)?
                    .is_some_and(|next| next <= seq)
            {
                new.advance(origin, seq);
            }
        }
        let is_known = |(origin, _): &(&Origin, Seq)| logs.held.get(origin) > 0;
        for (origin, seq) in sent.beyond(&logs.held).iter().filter(is_known) {
            new.advance(origin, seq);
        }
        // One row is needed even in an empty room, because it tells that the user has been there.
        if !unread.has_marker
            && new.is_empty()
            && let Some((origin, seq)) = sent.iter().find(is_known)
        {
            new.advance(origin, seq);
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
        let rid = self.rid(room)?;
        let retirement = &logs.retirement;
        let recent = retirement.logs_since(&logs.held, retirement.horizon().minus(NAMED_FOR_DAYS));
        let read = self.read_until_next_unread(
            room,
            &self.uncovered_logs(room, &stored, logs)?,
            &logs.held,
        )?;
        let mut marker = read.restricted_to(if retirement.is_active() {
            &recent
        } else {
            &logs.held
        });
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

    /// Returns the marker to show to a client, and the value of `Register::own_room`. With `is_short`, the client takes the
    /// messages of retired logs as read.
    pub(crate) fn marker_for_client(
        &self,
        uid: &Uid,
        room: &RoomKey,
        logs: &HeldLogs,
        is_short: bool,
    ) -> Result<(VersionVector, Switch), StoreError> {
        if is_short && logs.retirement.is_active() {
            let (unread, own) = self.unread_logs(uid, room, logs)?;
            if !unread.has_marker {
                return Ok((VersionVector::new(), own));
            }
            let read = self.read_until_next_unread(room, &unread, &logs.held)?;
            if !read.is_empty() {
                return Ok((logs.retirement.shorten(&read), own));
            }
        }
        let (stored, own) = self.read_marker_and_own_room(uid, room)?;
        Ok((self.marker_to_show(room, stored, logs)?, own))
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
        let UnreadLogs { read, up_to, .. } = self.uncovered_logs(room, marker, logs)?;
        self.unread(room, by, &read, &up_to, max)
    }

    /// Returns, for each log in `held`, the last event before the first one in the room that is unread.
    fn read_until_next_unread(
        &self,
        room: &RoomKey,
        unread: &UnreadLogs,
        held: &VersionVector,
    ) -> Result<VersionVector, StoreError> {
        if unread.up_to.is_empty() {
            return Ok(held.clone());
        }
        let until_unread = |(origin, last): (&Origin, Seq)| {
            let next = match unread.up_to.get(origin) {
                0 => None,
                _ => self.next_in_room(room, origin, unread.read.get(origin))?,
            };
            Ok((origin.clone(), next.map_or(last, |next| last.min(next - 1))))
        };
        held.iter().map(until_unread).collect()
    }

    /// Searches the log `origin` after `seq`, and returns its first event that belongs to the room.
    fn next_in_room(
        &self,
        room: &RoomKey,
        origin: &Origin,
        seq: Seq,
    ) -> Result<Option<Seq>, StoreError> {
        let rid = self.rid(room)?;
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

/// Returns a vector with only the entry for the retired logs that `read` covers, if there are any.
fn retired_part(read: &VersionVector, logs: &HeldLogs) -> VersionVector {
    let entry = logs.retirement.entry_for(read);
    VersionVector::from_iter(entry.map(|entry| (RETIRED.clone(), entry.to_seq())))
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
