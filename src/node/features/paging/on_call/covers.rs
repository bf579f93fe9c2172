//! One group's covers, with an index by time, so that a question about one moment looks only at the covers near it.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::OnceLock;
use std::time::Duration;

use chat_protocol::{Ts, Uid};

use super::nearest;

#[derive(Clone, Default)]
pub(super) struct Covers {
    /// The oldest first.
    all: Vec<Cover>,
    /// The first question builds it, and a change drops it.
    index: OnceLock<Index>,
}

#[derive(Clone)]
pub(crate) struct Cover {
    /// Its place among all covers of the group, from 1.
    pub(super) number: usize,
    pub uid: Uid,
    pub created: Ts,
    pub from: Ts,
    pub until: Ts,
    /// The end with which it was created.
    planned_until: Ts,
}

#[derive(Clone)]
struct Index {
    /// All starts and ends, in order.
    boundaries: Vec<Ts>,
    /// The start of each cover and its place in `all`, in order. The key is the cover's length, rounded up to a power of
    /// two, which says how far back a search has to begin. One long cover thus does not slow the search for short ones.
    starts: BTreeMap<Duration, Vec<(Ts, usize)>>,
}

impl Covers {
    pub(super) fn add(&mut self, uid: Uid, created: Ts, time: Range<Ts>) {
        self.index.take();
        self.all.push(Cover {
            number: self.next_number(),
            uid,
            created,
            from: time.start,
            until: time.end,
            planned_until: time.end,
        });
    }

    pub(super) fn end(&mut self, at: Ts, is_meant: impl Fn(&Cover) -> bool) {
        self.index.take();
        for cover in self.all.iter_mut().filter(|cover| is_meant(cover)) {
            cover.until = cover.until.min(at);
        }
    }

    pub(super) fn next_number(&self) -> usize {
        self.all.len() + 1
    }

    /// Returns them the oldest first.
    pub(super) fn iter(&self) -> impl Iterator<Item = &Cover> {
        self.all.iter()
    }

    /// Returns the covers that include this time, the oldest first.
    pub(super) fn at(&self, time: Ts) -> Vec<&Cover> {
        let mut found = Vec::new();
        for (length_max, starts) in &self.index().starts {
            let earliest = time - *length_max;
            let first = starts.partition_point(|(from, _)| *from < earliest);
            let begun = starts[first..].iter().take_while(|(from, _)| *from <= time);
            let covers = begun.map(|(_, place)| &self.all[*place]);
            found.extend(covers.filter(|cover| time < cover.until));
        }
        found.sort_unstable_by_key(|cover| cover.number);
        found
    }

    /// Returns the nearest start or end on each side of this time.
    pub(super) fn boundaries(&self, time: Ts) -> &[Ts] {
        nearest(&self.index().boundaries, time)
    }

    fn index(&self) -> &Index {
        self.index.get_or_init(|| Index::new(&self.all))
    }
}

impl Cover {
    pub(super) fn planned_time(&self) -> Range<Ts> {
        self.from..self.planned_until
    }
}

impl Index {
    fn new(covers: &[Cover]) -> Index {
        let mut boundaries = Vec::new();
        let mut starts = BTreeMap::<_, Vec<_>>::new();
        for (place, cover) in covers.iter().enumerate() {
            boundaries.push(cover.from);
            boundaries.push(cover.until);
            let seconds = cover.until.since(cover.from).as_secs() + 1;
            let length_max = Duration::from_secs(seconds.next_power_of_two());
            starts
                .entry(length_max)
                .or_default()
                .push((cover.from, place));
        }
        boundaries.sort_unstable();
        for of_length in starts.values_mut() {
            of_length.sort_unstable();
        }
        Index { boundaries, starts }
    }
}
