//! Reduces a read marker to the logs in which it leaves something unread. A marker has a row for each reboot of a node,
//! and nearly all of those logs are read to their end, so the rows are compared by number and never get their names.

use chat_protocol::register::{OWN_ROOMS, Switch};
use chat_protocol::retired::RETIRED;
use chat_protocol::{Origin, RoomKey, Seq, Uid, VersionVector};

use super::read_markers::HeldLogs;
use crate::store::tables::interner::Oid;
use crate::store::{Reader, StoreError};

/// The logs that may have events in a room which a marker does not cover. Imports are left out.
#[derive(Default)]
pub(crate) struct UnreadLogs {
    /// How far the marker covers them.
    pub(in crate::store) read: VersionVector,
    /// Where those events end.
    pub(in crate::store) up_to: VersionVector,
    /// False if the user has never read the room.
    pub has_marker: bool,
}

impl UnreadLogs {
    /// Returns whether the marker leaves this event of the room unread.
    pub fn contains(&self, origin: &Origin, seq: Seq, logs: &HeldLogs) -> bool {
        !logs.held.covers(origin, seq)
            || (self.up_to.covers(origin, seq) && !self.read.covers(origin, seq))
    }
}

impl Reader {
    /// Reads the user's marker, and the value of `Register::own_room`.
    pub(crate) fn unread_logs(
        &self,
        uid: &Uid,
        room: &RoomKey,
        logs: &HeldLogs,
    ) -> Result<(UnreadLogs, Switch), StoreError> {
        let mut rows = self.marker_rows(uid, room)?;
        let own = self.interner().oid(self.conn(), &OWN_ROOMS)?;
        let own = rows.extract_if(.., |(oid, _)| Some(*oid) == own).next();
        let retired = self
            .interner()
            .oid(self.conn(), &RETIRED)?
            .map_or(0, |oid| seq_of(&rows, oid));
        Ok((
            self.logs_beyond(room, &rows, retired, logs)?,
            Switch::from_count(own.map_or(0, |(_, count)| count)),
        ))
    }

    pub(crate) fn uncovered_logs(
        &self,
        room: &RoomKey,
        marker: &VersionVector,
        logs: &HeldLogs,
    ) -> Result<UnreadLogs, StoreError> {
        self.logs_beyond(room, &self.by_oid(marker)?, marker.get(&RETIRED), logs)
    }

    fn logs_beyond(
        &self,
        room: &RoomKey,
        marker: &[(Oid, Seq)],
        retired: Seq,
        logs: &HeldLogs,
    ) -> Result<UnreadLogs, StoreError> {
        let mut unread = UnreadLogs {
            has_marker: !marker.is_empty(),
            ..UnreadLogs::default()
        };
        let retired = VersionVector::from_iter([(RETIRED.clone(), retired)]);
        for (oid, end) in self.log_ends_in(room, &logs.held)? {
            let read = seq_of(marker, oid);
            if read >= end {
                continue;
            }
            let origin = &self.origin(oid)?;
            let from = read.max(logs.retirement.read_up_to(&retired, origin));
            let to = end.min(logs.held.get(origin));
            if from < to && !origin.is_of_import() {
                unread.read.advance(origin, from);
                unread.up_to.advance(origin, to);
            }
        }
        Ok(unread)
    }
}

fn seq_of(sorted: &[(Oid, Seq)], oid: Oid) -> Seq {
    sorted
        .binary_search_by_key(&oid, |(of, _)| *of)
        .map_or(0, |at| sorted[at].1)
}
