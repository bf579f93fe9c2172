//! Translates between the version vectors of the node, which name every log, and those of clients, in which the entry
//! [`RETIRED`] stands for the old logs. Each node does this from its own store, so the nodes need not agree on anything.
//!
//! A shortened vector must be expanded before the rest of the node sees it.

use std::sync::{Arc, Mutex};

use chat_common::lock::lock;
use chat_protocol::retired::{EpochDay, RETIRED, RetiredEntry};
use chat_protocol::{Origin, Seq, Ts, VersionVector};

use super::day_index::DayIndex;

/// Up to this many logs, no client sees the entry, and a read marker has a row for each log.
pub(super) const FEW_LOGS: usize = 16;

/// A node understands the entry if it has more than this many logs. It is lower, because the node that has made the entry
/// may know of a few more logs.
pub(super) const INDEXED_FROM_LOGS: usize = 8;

/// Events are retired when they are this many days old. Nodes rarely get an event later than that.
const RETIRED_AFTER_DAYS: u32 = 3;

/// If a node cannot tell which old events a client lacks, it sends this many days before the client's entry again. A node
/// that has been away for longer is no longer part of the cluster.
const RESENT_DAYS: u32 = 30;

/// Maximum entries of a shortened vector. The rest up to the protocol's limit is for the logs of live events.
const ENTRIES_MAX: usize = 400;

/// The store's index, if it has enough logs for one.
pub(super) type SharedDayIndex = Arc<Mutex<Option<DayIndex>>>;

#[derive(Clone)]
pub struct Retirement {
    index: SharedDayIndex,
    /// Only events before this day are retired.
    horizon: EpochDay,
    /// True if the store has more than [`FEW_LOGS`].
    is_active: bool,
}

impl Retirement {
    pub(super) fn new(index: &SharedDayIndex, now: Ts) -> Retirement {
        let has_many_logs = lock(index)
            .as_ref()
            .is_some_and(|index| index.log_count() > FEW_LOGS);
        Retirement {
            index: Arc::clone(index),
            horizon: EpochDay::of(now).minus(RETIRED_AFTER_DAYS),
            is_active: has_many_logs,
        }
    }

    /// Makes a client's read marker name each log, unless the entry can be stored.
    pub(crate) fn expand_marker(&self, sent: VersionVector) -> VersionVector {
        if self.is_active {
            sent
        } else {
            self.expand_or_go_back(sent, 0)
        }
    }

    /// Turns a client's `since` into a full version vector, by replacing its [`RetiredEntry`] with the old logs that
    /// the entry stands for. The entry stays if this node lacks some events of those logs.
    pub fn expand(&self, since: VersionVector) -> VersionVector {
        self.expand_or_go_back(since, RESENT_DAYS)
    }

    /// If the node cannot tell which old events the entry stands for, the result ends so many days earlier.
    fn expand_or_go_back(&self, since: VersionVector, days: u32) -> VersionVector {
        let Some(entry) = RetiredEntry::of(&since) else {
            return since;
        };
        let Some(index) = &mut *lock(&self.index) else {
            return since;
        };
        let day = self.plausible_day(entry);
        let (own, mut held) = index.retired_before(day).clone();
        let extra_events = own.events_more_than(entry);
        if extra_events < 0 && day == entry.before {
            held.merge(&since);
            return held;
        }
        if extra_events > 0 {
            // Old events have arrived after the client got its entry. Probably they are the last ones that came here.
            let firsts = index.last_backdated_events(day, extra_events.unsigned_abs().into());
            let without = |(origin, last): (&Origin, Seq)| {
                (
                    origin.clone(),
                    firsts.get(origin).map_or(last, |first| first - 1),
                )
            };
            held = held.iter().map(without).collect();
        }
        if own != entry && RetiredEntry::new(day, &held) != entry {
            held = index.all_before(day.minus(days));
        }
        for (origin, seq) in since.iter().filter(|(origin, _)| **origin != *RETIRED) {
            held.advance(origin, seq);
        }
        held
    }

    /// Returns the vector for a client that holds these events.
    pub fn shorten(&self, held: &VersionVector) -> VersionVector {
        let Some(entry) = RetiredEntry::of(held).or_else(|| self.entry_for(held)) else {
            return held.clone();
        };
        let mut short = self.logs_since(held, entry.before);
        if short.len() > ENTRIES_MAX
            && let Some(index) = &*lock(&self.index)
        {
            // The client lacks an event of long ago, and has most later ones. It gets the days in between again.
            let is_needed = |(origin, seq): &(&Origin, Seq)| {
                *seq > index.last_before(origin, self.horizon)
                    || index.has_events_on(origin, entry.before)
            };
            short = short
                .iter()
                .filter(is_needed)
                .map(|(origin, seq)| (origin.clone(), seq))
                .collect();
        }
        short.advance(&RETIRED, entry.to_seq());
        short
    }

    /// Returns whether this node retires logs.
    pub fn is_active(&self) -> bool {
        self.is_active
    }

    /// Adds all events of the days before `ts` to the vector of a client that pages through a room and has come to this
    /// time. Other rooms' events do not matter to it. `up_to` are the events that the pages are read from.
    pub fn add_days_before(&self, since: &mut VersionVector, ts: Ts, up_to: &VersionVector) {
        if let Some(index) = lock(&self.index).as_ref().filter(|_| self.is_active) {
            for (origin, last) in index.all_before(EpochDay::of(ts).min(self.horizon)).iter() {
                since.advance(origin, last.min(up_to.get(origin)));
            }
        }
    }

    /// Returns the entry for the latest day before which `held` has all events; `None` if no event can be retired.
    pub(super) fn entry_for(&self, held: &VersionVector) -> Option<RetiredEntry> {
        let mut index = lock(&self.index);
        let index = index.as_mut().filter(|_| self.is_active)?;
        let (entry, events) = index.retired_before(self.horizon);
        if held.includes(events) {
            return (!events.is_empty()).then_some(*entry);
        }
        let before = index
            .first_missing_day(held)
            .map_or(self.horizon, |day| day.min(self.horizon));
        let events = index.all_before(before);
        (!events.is_empty()).then(|| RetiredEntry::new(before, &events))
    }

    /// Returns the entries of `held` that cover an event of this day or a later one, and those of imports.
    pub(crate) fn logs_since(&self, held: &VersionVector, day: EpochDay) -> VersionVector {
        match &mut *lock(&self.index) {
            Some(index) => held.beyond(&index.retired_before(day).1),
            None => held.clone(),
        }
    }

    /// Returns up to which event a read marker covers a log, by the log's own entry or by the entry `retired`.
    pub(super) fn read_up_to(&self, marker: &VersionVector, origin: &Origin) -> Seq {
        let retired = RetiredEntry::of(marker).and_then(|entry| {
            Some(
                lock(&self.index)
                    .as_ref()?
                    .last_before(origin, self.plausible_day(entry)),
            )
        });
        marker.get(origin).max(retired.unwrap_or(0))
    }

    pub(super) fn horizon(&self) -> EpochDay {
        self.horizon
    }

    /// Returns the day of a client's entry. A day from a wrong clock is moved back, or it would hide new messages.
    fn plausible_day(&self, entry: RetiredEntry) -> EpochDay {
        // Around midnight, another node's horizon can be a day ahead.
        entry.before.min(EpochDay(self.horizon.0 + 1))
    }
}
