//! Says who is on call, and whom a page reaches as it gets older. That depends only on the facts, the time zones and the
//! time, so both sides of a partition name the same people.
//!
//! - A [`Schedule`] is one group's list, covers and working hours. It finds the times of those in `covers` and `recurrence`.
//! - A [`Roster`] adds the groups to which it passes pages. All displays ask [`Roster::on_call`].
//! - All pages ask [`Roster::paged`], in `escalation`.
//! - `comparison` finds the shifts that a change has moved.

pub(crate) mod comparison;
mod covers;
mod escalation;
mod handover;
pub(crate) mod hours;
pub(super) mod jobs;
mod recurrence;
mod roster;
mod schedule;
#[cfg(test)]
pub(crate) mod tests;

use std::ops::Range;

use chat_protocol::Ts;
use chat_protocol::fact::on_call::Expectation;
use jiff::tz::TimeZone;

pub(crate) use self::escalation::Reach;
pub(crate) use self::roster::{Duty, Roster, empty_groups};
pub(crate) use self::schedule::{Basis, Excerpt, Schedule, continue_from};
use crate::clock::AGREEMENT;

/// The end of a shift that nothing follows.
pub(crate) const NEVER: Ts = Ts(i64::MAX);

/// Returns a text such as `Mon 29 Mar 2027 09:00 CEST`.
pub(crate) fn format_time(time: Ts, zone: &TimeZone) -> String {
    time.format(zone, "%a %-d %b %Y %H:%M %Z")
}

/// Returns since when `value` has been what it is at `time`. `boundaries` has to return at least the nearest time on
/// each side at which it may change.
fn unchanged_since<T: PartialEq>(
    time: Ts,
    value: impl Fn(Ts) -> T,
    boundaries: impl Fn(Ts) -> Vec<Ts>,
) -> Ts {
    let present = value(time);
    let last = |time| boundaries(time).into_iter().filter(|at| *at <= time).max();
    let mut start = last(time);
    while let Some(at) = start.filter(|at| value(at.just_before()) == present) {
        start = last(at.just_before());
    }
    start.unwrap_or_default()
}

/// The same for the future.
fn unchanged_until<T: PartialEq>(
    time: Ts,
    value: impl Fn(Ts) -> T,
    boundaries: impl Fn(Ts) -> Vec<Ts>,
) -> Ts {
    let present = value(time);
    let next = |time| boundaries(time).into_iter().filter(|at| *at > time).min();
    let mut end = next(time);
    while let Some(at) = end.filter(|at| value(*at) == present) {
        end = next(at);
    }
    end.unwrap_or(NEVER)
}

/// Returns the last of the ordered times that is not after `time`, and the first that is.
fn nearest(times: &[Ts], time: Ts) -> &[Ts] {
    let next = times.partition_point(|other| *other <= time);
    &times[next.saturating_sub(1)..times.len().min(next + 1)]
}

/// Returns the shortest time that includes both.
fn spanning(one: &Range<Ts>, other: &Range<Ts>) -> Range<Ts> {
    one.start.min(other.start)..one.end.max(other.end)
}

/// Returns the time from which an app's silence counts. A wrong clock may have dated the expectation in the future.
pub(crate) fn silent_since(expected: &Expectation, last_beat: Ts, now: Ts) -> Ts {
    if last_beat.0 > 0 && expected.at.since(now) > AGREEMENT {
        last_beat
    } else {
        last_beat.max(expected.at)
    }
}
