//! Remembers where each log has its last event in a room. Every reboot of a node begins a log, and the former one stops
//! growing. So a count or a read marker needs queries only for the few logs that still grow.

use std::collections::HashMap;
use std::sync::Arc;

use chat_protocol::{RoomKey, Seq, Ts, VersionVector};
use rusqlite::OptionalExtension;

use super::reader::Reader;
use crate::store::error::StoreError;
use crate::store::tables::interner::{Oid, Rid};

/// The cache begins anew when more logs than this have grown. A mesh has at most seven nodes.
const GROWN_LOGS_MAX: usize = 8;

/// The cache forgets its rooms when they name this many logs in all, which take about 1 MiB.
const ENTRIES_MAX: usize = 64 * 1024;

/// One database connection's cache.
#[derive(Debug, Default)]
pub(super) struct RoomLogs {
    /// The events that `rooms` takes into account.
    known: VersionVector,
    rooms: HashMap<Rid, Vec<(Oid, Seq)>>,
    entries: usize,
    /// The vector of the last call, and its entries that go beyond `known`.
    held: Arc<VersionVector>,
    grown: Vec<(Oid, Seq)>,
    /// The time of each log's first event.
    starts: HashMap<Oid, Ts>,
}

impl Reader {
    /// Returns, for each log that may have events in the room, a `seq` after which `held` covers none there. A log that
    /// has grown may occur twice.
    pub(in crate::store) fn log_ends_in(
        &self,
        room: &RoomKey,
        held: &Arc<VersionVector>,
    ) -> Result<Vec<(Oid, Seq)>, StoreError> {
        let Some(rid) = self.rid(room)? else {
            return Ok(Vec::new());
        };
        let cache = &mut *self.room_logs.borrow_mut();
        if !Arc::ptr_eq(&cache.held, held) {
            if held.beyond(&cache.known).len() > GROWN_LOGS_MAX {
                *cache = RoomLogs {
                    known: self.held()?,
                    ..RoomLogs::default()
                };
            }
            cache.grown = self.by_oid(&held.beyond(&cache.known))?;
            cache.held = Arc::clone(held);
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
        ends.extend(&cache.grown);
        Ok(ends)
    }

    /// Returns a time before which the log has no event. Times rise with `seq`, except in the log of an import.
    pub(super) fn log_start(&self, oid: Oid) -> Result<Ts, StoreError> {
        let starts = &mut self.room_logs.borrow_mut().starts;
        if let Some(start) = starts.get(&oid) {
            return Ok(*start);
        }
        let start = self
            .conn()
            .prepare_cached("SELECT ts FROM events WHERE oid = ?1 AND seq = 1")?
            .query_row([oid], |row| row.get(0))
            .optional()?;
        Ok(*starts.entry(oid).or_insert(Ts(start.unwrap_or(0))))
    }

    /// Returns the entries of the known logs, sorted.
    pub(in crate::store) fn by_oid(
        &self,
        vector: &VersionVector,
    ) -> Result<Vec<(Oid, Seq)>, StoreError> {
        let mut entries = Vec::new();
        for (origin, seq) in vector.iter() {
            entries.extend(
                self.interner()
                    .oid(self.conn(), origin)?
                    .map(|oid| (oid, seq)),
            );
        }
        entries.sort_unstable();
        Ok(entries)
    }

    fn last_events_in(&self, rid: Rid) -> Result<Vec<(Oid, Seq)>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT oid, seq FROM events INDEXED BY events_by_room
             WHERE rid = ?1 AND oid < ?2 ORDER BY oid DESC, seq DESC LIMIT 1",
        )?;
        let mut ends = Vec::new();
        let mut before = Oid::MAX;
        while let Some((oid, seq)) = select
            .query_row((rid, before), |row| <(Oid, i64)>::try_from(row))
            .optional()?
        {
            ends.push((oid, seq as Seq));
            before = oid;
        }
        Ok(ends)
    }
}
