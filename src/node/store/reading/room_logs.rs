//! Remembers where each log has its last event in a room. Every reboot of a node begins a log, and the former one stops
//! growing. So a count or a read marker needs queries only for the few logs that still grow.

use std::collections::HashMap;
use std::sync::Arc;

use chat_protocol::{RoomKey, Seq, VersionVector};
use rusqlite::OptionalExtension;

use super::reader::Reader;
use crate::store::error::StoreError;
use crate::store::tables::interner::{Oid, Rid};

/// The cache begins anew when more logs than this have grown. A mesh has at most seven nodes.
const GROWN_LOGS_MAX: usize = 8;

/// The cache forgets its rooms when they name this many logs in all, which take about 3 MiB.
const ENTRIES_MAX: usize = 64 * 1024;

/// One database connection's cache.
#[derive(Debug, Default)]
pub(super) struct RoomLogs {
    /// The events that `rooms` takes into account.
    known: VersionVector,
    rooms: HashMap<Rid, VersionVector>,
    entries: usize,
    /// The vector of the last call, and its entries that go beyond `known`.
    held: Arc<VersionVector>,
    grown: VersionVector,
}

impl Reader {
    /// Returns, for each log that may have events in the room, a `seq` after which `held` covers none there.
    pub(in crate::store) fn log_ends_in(
        &self,
        room: &RoomKey,
        held: &Arc<VersionVector>,
    ) -> Result<VersionVector, StoreError> {
        let Some(rid) = self.rid(room)? else {
            return Ok(VersionVector::new());
        };
        let cache = &mut *self.room_logs.borrow_mut();
        if !Arc::ptr_eq(&cache.held, held) {
            if beyond(held, &cache.known).len() > GROWN_LOGS_MAX {
                *cache = RoomLogs {
                    known: self.held()?,
                    ..RoomLogs::default()
                };
            }
            (cache.held, cache.grown) = (Arc::clone(held), beyond(held, &cache.known));
        }
        if !cache.known.is_empty() && !cache.rooms.contains_key(&rid) {
            if cache.entries >= ENTRIES_MAX {
                (cache.rooms, cache.entries) = Default::default();
            }
            let ends = self.last_events_in(rid)?;
            cache.entries += 1 + ends.len();
            cache.rooms.insert(rid, ends);
        }
        let mut ends = cache.rooms.get(&rid).cloned().unwrap_or_default();
        ends.merge(&cache.grown);
        Ok(ends)
    }

    fn last_events_in(&self, rid: Rid) -> Result<VersionVector, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT oid, seq FROM events INDEXED BY events_by_room
             WHERE rid = ?1 AND oid < ?2 ORDER BY oid DESC, seq DESC LIMIT 1",
        )?;
        let (mut ends, mut before) = (VersionVector::new(), Oid::MAX);
        while let Some((oid, seq)) = select
            .query_row((rid, before), |row| <(Oid, i64)>::try_from(row))
            .optional()?
        {
            ends.advance(&self.origin(oid)?, seq as Seq);
            before = oid;
        }
        Ok(ends)
    }
}

fn beyond(held: &VersionVector, known: &VersionVector) -> VersionVector {
    let grown = held
        .iter()
        .filter(|(origin, seq)| !known.covers(origin, *seq));
    grown.map(|(origin, seq)| (origin.clone(), seq)).collect()
}
