//! Translates between the version vectors of the node, which name every log, and those of clients, in which the entry
//! [`RETIRED`] stands for the old logs. Each node does this from its own store, so the nodes need not agree on anything.

use std::sync::{Arc, Mutex};

use super::day_index::DayIndex;
use crate::node::lock::lock;
use crate::protocol::retired::{EpochDay, RETIRED, RetiredEntry};
use crate::protocol::{Origin, Seq, Ts, VersionVector};

/// A node retires logs only if it has more than this many. Smaller clusters never see the entry.
const RETIRED_FROM_LOGS: usize = 128;

/// A node understands the entry if it has more than this many logs. It is lower, because the node that has made the entry
/// may know of a few more logs.
pub(super) const INDEXED_FROM_LOGS: usize = 96;

/// Events are retired when they are this many days old. Nodes rarely get an event later than that.
const RETIRED_AFTER_DAYS: u32 = 3;

/// The store's index, if it has enough logs for one.
pub(super) type SharedDayIndex = Arc<Mutex<Option<DayIndex>>>;

#[derive(Clone)]
pub struct Retirement {
    index: SharedDayIndex,
    /// Only events before this day are retired.
    horizon: EpochDay,
    /// False while the cluster has a node that is too old to understand the entry.
    is_allowed: bool,
}

impl Retirement {
    pub(super) fn new(
        index: &SharedDayIndex,
        now: Ts,
        is_allowed: impl FnOnce() -> bool,
    ) -> Retirement {
        let has_many_logs = lock(index)
            .as_ref()
            .is_some_and(|index| index.log_count() > RETIRED_FROM_LOGS);
        Retirement {
            index: Arc::clone(index),
            horizon: EpochDay::of(now).minus(RETIRED_AFTER_DAYS),
            is_allowed: has_many_logs && is_allowed(),
        }
    }

    /// Returns the events that a client with this `since` holds. If old events have arrived after the client got its
    /// entry, leaves them out, so that the client gets them.
    pub fn expand(&self, since: VersionVector) -> VersionVector {
        let Some(entry) = RetiredEntry::of(&since) else {
            return since;
        };
        let index = lock(&self.index);
        let Some(index) = &*index else {
            return since;
        };
        let day = self.believed_day(entry);
        let surplus = count_events(index, day).wrapping_sub(entry.events) as i32;
        let late = index.last_late_events(day, u64::try_from(surplus).unwrap_or(0));
        let retired = index
            .all_before(day)
            .map(|(origin, last)| (origin, late.get(origin).map_or(last, |first| first - 1)));
        let listed = since.iter().filter(|(origin, _)| **origin != *RETIRED);
        retired
            .chain(listed)
            .map(|(origin, seq)| (origin.clone(), seq))
            .collect()
    }

    /// Returns the vector for a client that holds these events.
    pub fn shorten(&self, held: &VersionVector) -> VersionVector {
        let Some(entry) = self.entry_for(held) else {
            return held.clone();
        };
        let mut short = self.logs_since(held, entry.before);
        short.advance(&RETIRED, entry.to_seq());
        short
    }

    /// Adds all events of the days before `ts` to the vector of a client that pages through a room and has come to this
    /// time. Other rooms' events do not matter to it. `up_to` are the events that the pages are read from.
    pub fn skip_to(&self, since: &mut VersionVector, ts: Ts, up_to: &VersionVector) {
        if let Some(index) = lock(&self.index).as_ref().filter(|_| self.is_allowed) {
            for (origin, last) in index.all_before(EpochDay::of(ts).min(self.horizon)) {
                since.advance(origin, last.min(up_to.get(origin)));
            }
        }
    }

    /// Returns the entry for the latest day before which `held` has all events; `None` if no event can be retired.
    pub(super) fn entry_for(&self, held: &VersionVector) -> Option<RetiredEntry> {
        let index = lock(&self.index);
        let index = index.as_ref().filter(|_| self.is_allowed)?;
        let before = index
            .first_missing_day(held)
            .map_or(self.horizon, |day| day.min(self.horizon));
        let events = count_events(index, before);
        (events > 0).then_some(RetiredEntry { before, events })
    }

    /// Returns the entries of `held` that cover an event of this day or a later one, and those of imports.
    pub(super) fn logs_since(&self, held: &VersionVector, day: EpochDay) -> VersionVector {
        let index = lock(&self.index);
        let is_recent = |(origin, seq): &(&Origin, Seq)| {
            index
                .as_ref()
                .is_none_or(|index| *seq > index.last_before(origin, day))
        };
        held.iter()
            .filter(is_recent)
            .map(|(origin, seq)| (origin.clone(), seq))
            .collect()
    }

    /// Returns up to which event a read marker covers a log, by the log's own entry or by the entry `retired`.
    pub(super) fn read_up_to(&self, marker: &VersionVector, origin: &Origin) -> Seq {
        let retired = RetiredEntry::of(marker).and_then(|entry| {
            Some(
                lock(&self.index)
                    .as_ref()?
                    .last_before(origin, self.believed_day(entry)),
            )
        });
        marker.get(origin).max(retired.unwrap_or(0))
    }

    pub(super) fn horizon(&self) -> EpochDay {
        self.horizon
    }

    /// Returns the day of a client's entry. A day from a wrong clock is moved back, or it would hide new messages.
    fn believed_day(&self, entry: RetiredEntry) -> EpochDay {
        // Around midnight, another node's horizon can be a day ahead.
        entry.before.min(EpochDay(self.horizon.0 + 1))
    }
}

fn count_events(index: &DayIndex, before: EpochDay) -> u32 {
    index.all_before(before).map(|(_, last)| last).sum::<Seq>() as u32
}
