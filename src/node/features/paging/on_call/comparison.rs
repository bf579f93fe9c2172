//! Compares a roster before and after a change, and finds the times that each person has gained and lost.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use chat_protocol::time::days;
use chat_protocol::{Ts, Uid};

use super::{Basis, Roster};

/// The comparison looks this far ahead, and also at the covers and planned rotations beyond.
const YEAR: Duration = days(366);

/// The times are ordered, and do not touch each other.
#[derive(Debug, PartialEq)]
pub(crate) struct MovedShifts {
    pub gained: Vec<Range<Ts>>,
    pub lost: Vec<Range<Ts>>,
}

/// Leaves out the people for whom nothing changes in the `affected` time.
pub(crate) fn moved_shifts(
    before: &Roster,
    after: &Roster,
    affected: &Range<Ts>,
) -> BTreeMap<Uid, MovedShifts> {
    let compared = compared_times(before, after, affected);
    // A group without a rotation has no shifts, but the members that a rotation leaves behind get all pages.
    let counts_members =
        before.schedule().rotation().is_some() && after.schedule().rotation().is_none();
    let [before, after] =
        [before, after].map(|roster| times_on_call(roster, &compared, counts_members));
    let people = BTreeSet::from_iter(before.keys().chain(after.keys()));
    let moved = people.into_iter().filter_map(|uid| {
        let [old, new] = [&before, &after].map(|all| all.get(uid).map_or(&[][..], Vec::as_slice));
        let moved = MovedShifts {
            gained: without(new, old),
            lost: without(old, new),
        };
        (old != new).then(|| (uid.clone(), moved))
    });
    moved.collect()
}

fn compared_times(before: &Roster, after: &Roster, affected: &Range<Ts>) -> Vec<Range<Ts>> {
    let at = affected.start;
    let year_from = |start: Ts| start..start + YEAR;
    let mut times = vec![year_from(at)];
    for schedule in before.schedules.values().chain(after.schedules.values()) {
        let covers = schedule.covers_after(at);
        times.extend(covers.map(|(_, cover)| cover.from.max(at)..cover.until));
        let planned = schedule.rotation().filter(|rotation| rotation.start > at);
        times.extend(planned.map(|rotation| year_from(rotation.start)));
    }
    for time in &mut times {
        time.end = time.end.min(affected.end);
    }
    times.retain(|time| !time.is_empty());
    merged(times)
}

fn times_on_call(
    roster: &Roster,
    compared: &[Range<Ts>],
    counts_members: bool,
) -> BTreeMap<Uid, Vec<Range<Ts>>> {
    let mut all = BTreeMap::<Uid, Vec<Range<Ts>>>::new();
    for range in compared {
        for duty in roster.duties_during(range) {
            if duty.basis == Basis::Members && duty.group == roster.group && !counts_members {
                continue;
            }
            for uid in duty.people {
                let time = duty.from.max(range.start)..duty.until.min(range.end);
                all.entry(uid).or_default().push(time);
            }
        }
    }
    all.into_iter()
        .map(|(uid, times)| (uid, merged(times)))
        .collect()
}

fn merged(mut times: Vec<Range<Ts>>) -> Vec<Range<Ts>> {
    times.sort_by_key(|time| time.start);
    let mut merged = Vec::<Range<Ts>>::new();
    for time in times {
        match merged.last_mut() {
            Some(last) if time.start <= last.end => last.end = last.end.max(time.end),
            _ => merged.push(time),
        }
    }
    merged
}

/// Both lists are [`merged`].
fn without(times: &[Range<Ts>], removed: &[Range<Ts>]) -> Vec<Range<Ts>> {
    let mut rest = Vec::new();
    for time in times {
        let mut start = time.start;
        let later = &removed[removed.partition_point(|gap| gap.end <= time.start)..];
        for gap in later.iter().take_while(|gap| gap.start < time.end) {
            rest.push(start..gap.start);
            start = gap.end;
        }
        rest.push(start..time.end);
    }
    rest.retain(|time| !time.is_empty());
    rest
}
