//! Records how far each log went at the end of each day. With this, [`Retirement`](super::Retirement) translates
//! between a day and a version vector without reading the database. A store has the index only if it has many logs.

use std::collections::{BTreeMap, VecDeque};

use chat_protocol::retired::{EpochDay, RetiredEntry};
use chat_protocol::{Event, Origin, Seq, Ts, VersionVector};
use rusqlite::Connection;

use super::error::StoreError;

/// Maximum entries in [`DayIndex::backdated`].
const BACKDATED_RUNS_MAX: usize = 4096;

#[derive(Debug, Default)]
pub(super) struct DayIndex {
    /// For each log, the days on which it has events, each with its last `seq`. Imports are left out: they add events
    /// with old dates at any time.
    logs: BTreeMap<Origin, Vec<(EpochDay, Seq)>>,
    newest: EpochDay,
    /// The events that have arrived after events of a later day, in the order of their arrival since the node's start.
    backdated: VecDeque<BackdatedRun>,
    /// The last result of [`DayIndex::retired_before`]. Nearly all requests of a day ask for the same one.
    retired: Option<(RetiredEntry, VersionVector)>,
}

/// Consecutive events of one log and one day.
#[derive(Debug)]
struct BackdatedRun {
    origin: Origin,
    day: EpochDay,
    first: Seq,
    last: Seq,
}

impl DayIndex {
    /// Reads the index of the logs in `held` from the database.
    pub(super) fn load(conn: &Connection, held: &VersionVector) -> Result<DayIndex, StoreError> {
        let mut select = conn.prepare("SELECT ts FROM events WHERE oid = (SELECT oid FROM origins WHERE name = ?1) AND seq = ?2")?;
        let mut index = DayIndex::default();
        for (origin, head) in held.iter().filter(|(origin, _)| !origin.is_of_import()) {
            let mut day_of = |seq: Seq| -> Result<EpochDay, StoreError> {
                let ts = select.query_row((origin.as_str(), seq as i64), |row| row.get(0))?;
                Ok(EpochDay::of(Ts(ts)))
            };
            let mut days = Vec::new();
            let mut first = 1;
            while first <= head {
                // Times rise with `seq`, so a binary search finds the day's last event.
                let day = day_of(first)?;
                let mut last = first;
                let mut high = head;
                while last < high {
                    let middle = last + (high - last).div_ceil(2);
                    if day_of(middle)? == day {
                        last = middle;
                    } else {
                        high = middle - 1;
                    }
                }
                days.push((day, last));
                index.newest = index.newest.max(day);
                first = last + 1;
            }
            index.logs.insert(origin.clone(), days);
        }
        Ok(index)
    }

    /// Adds the next event of a log.
    pub(super) fn add(&mut self, event: &Event) {
        let origin = &event.origin;
        let seq = event.seq;
        let day = EpochDay::of(event.ts);
        if origin.is_of_import() {
            return;
        }
        self.retired.take_if(|(entry, _)| day < entry.before);
        let days = self.logs.entry(origin.clone()).or_default();
        days.pop_if(|(last_day, _)| *last_day == day);
        days.push((day, seq));
        self.newest = self.newest.max(day);
        if day == self.newest {
            return;
        }
        match self
            .backdated
            .back_mut()
            .filter(|run| run.origin == *origin && run.day == day)
        {
            Some(run) => run.last = seq,
            None => self.backdated.push_back(BackdatedRun {
                origin: origin.clone(),
                day,
                first: seq,
                last: seq,
            }),
        }
        if self.backdated.len() > BACKDATED_RUNS_MAX {
            self.backdated.pop_front();
        }
    }

    pub(super) fn log_count(&self) -> usize {
        self.logs.len()
    }

    /// Returns the last event of a log before this day; 0 if there is none.
    pub(super) fn last_before(&self, origin: &Origin, day: EpochDay) -> Seq {
        self.logs
            .get(origin)
            .map_or(0, |days| last_before(days, day))
    }

    /// Returns, for each log, its last event before this day.
    pub(super) fn all_before(&self, day: EpochDay) -> VersionVector {
        let last = |(origin, days): (&Origin, &Vec<_>)| (origin.clone(), last_before(days, day));
        self.logs.iter().map(last).collect()
    }

    /// Like [`DayIndex::all_before`], with the entry that stands for these events.
    pub(super) fn retired_before(&mut self, day: EpochDay) -> &(RetiredEntry, VersionVector) {
        let known = self.retired.take().filter(|(entry, _)| entry.before == day);
        let retired = known.unwrap_or_else(|| {
            let events = self.all_before(day);
            (RetiredEntry::new(day, &events), events)
        });
        self.retired.insert(retired)
    }

    pub(super) fn has_events_on(&self, origin: &Origin, day: EpochDay) -> bool {
        self.logs
            .get(origin)
            .is_some_and(|days| days.iter().any(|(of, _)| *of == day))
    }

    /// Returns the day of the oldest event that `held` does not cover.
    pub(super) fn first_missing_day(&self, held: &VersionVector) -> Option<EpochDay> {
        let first_missing = |(origin, days): (&Origin, &Vec<(EpochDay, Seq)>)| {
            let held = held.get(origin);
            days.get(days.partition_point(|(_, last)| *last <= held))
                .map(|(day, _)| *day)
        };
        self.logs.iter().filter_map(first_missing).min()
    }

    /// Returns where the last `count` backdated events from before this day begin: the first `seq` for each
    /// of their logs. The result lacks those that arrived before the node's start.
    pub(super) fn last_backdated_events(
        &self,
        day: EpochDay,
        mut count: u64,
    ) -> BTreeMap<&Origin, Seq> {
        let mut firsts = BTreeMap::new();
        for run in self.backdated.iter().rev().filter(|run| run.day < day) {
            if count == 0 {
                break;
            }
            let taken = count.min(run.last - run.first + 1);
            firsts.insert(&run.origin, run.last + 1 - taken);
            count -= taken;
        }
        firsts
    }
}

fn last_before(days: &[(EpochDay, Seq)], day: EpochDay) -> Seq {
    let earlier = &days[..days.partition_point(|(of, _)| *of < day)];
    earlier.last().map_or(0, |(_, last)| *last)
}
