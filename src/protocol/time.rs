//! The types of time: a date ([`Ts`]), a reading of a monotonic clock ([`SteadyTime`]), and the standard `Duration`
//! between two of either.
//!
//! Clocks jump and differ, and a peer or a client may send any number as a date. So no operation here panics or wraps:
//! a result beyond the range becomes the earliest or the latest time. For the same reason, two times have no `-`. The
//! caller chooses what happens if the supposedly earlier one is later:
//!
//! | `now` is 100 s | `then` is 97 s | `then` is 103 s |
//! |---|---|---|
//! | `now.since(then)` | 3 s | 0 s |
//! | `now.checked_since(then)` | `Some(3 s)` | `None` |
//! | `now.abs_diff(then)` | 3 s | 3 s |
//! | `now.offset_us(then)` | 3,000,000 | -3,000,000 |

use std::ops::{Add, AddAssign, Sub, SubAssign};
use std::time::Duration;

use serde::{Deserialize, Serialize};

pub const MINUTE: Duration = Duration::from_mins(1);
pub const HOUR: Duration = Duration::from_hours(1);
pub const DAY: Duration = days(1);

/// Returns `count` times 24 hours. Unlike `count * DAY`, it can define a constant.
pub const fn days(count: u32) -> Duration {
    Duration::from_hours(24 * count as u64)
}

/// Returns a duration in the unit of stored and transmitted times, or `i64::MAX` if it is longer than that.
pub const fn micros(duration: Duration) -> i64 {
    let micros = duration.as_micros();
    if micros > i64::MAX as u128 {
        i64::MAX
    } else {
        micros as i64
    }
}

/// Microseconds since the Unix epoch, UTC.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(transparent)]
#[cfg_attr(test, derive(ts_rs::TS), ts(type = "number"))]
pub struct Ts(pub i64);

impl Ts {
    /// Returns the time from `earlier` to this time, or zero if `earlier` is later.
    pub fn since(self, earlier: Ts) -> Duration {
        self.checked_since(earlier).unwrap_or_default()
    }

    /// Returns the time from `earlier` to this time, or `None` if `earlier` is later.
    pub fn checked_since(self, earlier: Ts) -> Option<Duration> {
        (earlier <= self).then(|| self.abs_diff(earlier))
    }

    /// Returns the time between the two, whichever is earlier.
    pub fn abs_diff(self, other: Ts) -> Duration {
        Duration::from_micros(self.0.abs_diff(other.0))
    }

    /// Returns how many microseconds this time is ahead of `other`, which is negative if it is behind. Use it to compare
    /// two clocks.
    pub fn offset_us(self, other: Ts) -> i64 {
        self.0.saturating_sub(other.0)
    }

    /// Returns this time on a clock that is `offset_us` microseconds ahead, or behind if the number is negative.
    #[must_use]
    pub fn shifted(self, offset_us: i64) -> Ts {
        Ts(self.0.saturating_add(offset_us))
    }

    /// Returns the next microsecond, for example as the end of a range that includes this time.
    #[must_use]
    pub fn just_after(self) -> Ts {
        self.shifted(1)
    }

    /// Returns the previous microsecond.
    #[must_use]
    pub fn just_before(self) -> Ts {
        self.shifted(-1)
    }

    /// Returns whether this time lies within the last `span` before `now`. Returns false for a time after `now`, which
    /// means that the clock was set back. If that case returned true, a caller that waits for the span to pass would
    /// also have to wait for the clock to catch up.
    pub fn is_within_last(self, span: Duration, now: Ts) -> bool {
        now.checked_since(self).is_some_and(|age| age < span)
    }
}

/// A time on a monotonic clock, counted from that clock's start. It never jumps, so it suits timeouts and rate limits.
/// It means nothing to another process, so it cannot be stored or sent, and it does not mix with [`Ts`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SteadyTime(i64);

impl SteadyTime {
    /// The start of the clock. Subtraction can give earlier times.
    pub const START: SteadyTime = SteadyTime(0);

    /// A deadline that is never reached.
    pub const NEVER: SteadyTime = SteadyTime(i64::MAX);

    /// Returns the time at which the clock has run for `elapsed`.
    pub const fn after_start(elapsed: Duration) -> SteadyTime {
        SteadyTime(micros(elapsed))
    }

    /// Returns the time from `earlier` to this time, or zero if `earlier` is later.
    pub fn since(self, earlier: SteadyTime) -> Duration {
        Duration::from_micros(self.0.max(earlier.0).abs_diff(earlier.0))
    }

    /// Returns how long the clock has run at this time.
    pub fn since_start(self) -> Duration {
        self.since(SteadyTime::START)
    }
}

/// Lets a `Duration` be added to and subtracted from a time. Parts of a microsecond are dropped.
macro_rules! duration_arithmetic {
    ($time:ident) => {
        impl Add<Duration> for $time {
            type Output = $time;
            fn add(self, duration: Duration) -> $time {
                $time(self.0.saturating_add_unsigned(unsigned_micros(duration)))
            }
        }

        impl Sub<Duration> for $time {
            type Output = $time;
            fn sub(self, duration: Duration) -> $time {
                $time(self.0.saturating_sub_unsigned(unsigned_micros(duration)))
            }
        }

        impl AddAssign<Duration> for $time {
            fn add_assign(&mut self, duration: Duration) {
                *self = *self + duration;
            }
        }

        impl SubAssign<Duration> for $time {
            fn sub_assign(&mut self, duration: Duration) {
                *self = *self - duration;
            }
        }
    };
}

duration_arithmetic!(Ts);
duration_arithmetic!(SteadyTime);

fn unsigned_micros(duration: Duration) -> u64 {
    u64::try_from(duration.as_micros()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);
    const EARLIEST: Ts = Ts(i64::MIN);
    const LATEST: Ts = Ts(i64::MAX);
    const EDGES: [i64; 9] = [
        i64::MIN,
        i64::MIN + 1,
        -1_000_000,
        -1,
        0,
        1,
        1_000_000,
        i64::MAX - 1,
        i64::MAX,
    ];

    fn pairs_of_edges() -> impl Iterator<Item = (Ts, Ts)> {
        EDGES
            .into_iter()
            .flat_map(|one| EDGES.map(|other| (Ts(one), Ts(other))))
    }

    #[test]
    fn a_duration_moves_a_date_by_whole_microseconds() {
        assert_eq!(Ts(5) + days(2), Ts(172_800_000_005));
        assert_eq!(Ts(5) - SECOND, Ts(-999_995));
        assert_eq!(Ts(5) + Duration::from_nanos(1_999), Ts(6));
        assert_eq!(Ts(5) - Duration::from_nanos(1_999), Ts(4));
    }

    #[test]
    fn results_beyond_the_range_become_its_ends() {
        assert_eq!(LATEST + SECOND, LATEST);
        assert_eq!(EARLIEST - SECOND, EARLIEST);
        assert_eq!(EARLIEST + Duration::MAX, LATEST);
        assert_eq!(LATEST - Duration::MAX, EARLIEST);
        assert_eq!(LATEST.just_after(), LATEST);
        assert_eq!(EARLIEST.just_before(), EARLIEST);
        assert_eq!(Ts(-1).shifted(i64::MIN), EARLIEST);
        assert_eq!(EARLIEST.offset_us(LATEST), i64::MIN);
        assert_eq!(micros(Duration::MAX), i64::MAX);
        assert_eq!(micros(days(u32::MAX)), i64::MAX);
    }

    #[test]
    fn the_caller_chooses_what_a_negative_distance_becomes() {
        let now = Ts(100_000_000);
        let then = now + 3 * SECOND;
        assert_eq!(now.since(then), Duration::ZERO);
        assert_eq!(now.checked_since(then), None);
        assert_eq!(now.checked_since(now), Some(Duration::ZERO));
        assert_eq!(now.abs_diff(then), 3 * SECOND);
        assert_eq!(now.offset_us(then), -3_000_000);
    }

    #[test]
    fn the_distance_of_any_two_dates_leads_from_one_to_the_other() {
        for (one, other) in pairs_of_edges() {
            assert_eq!(other + one.since(other), one.max(other));
            assert_eq!(one - one.since(other), one.min(other));
        }
    }

    #[test]
    fn since_compares_with_a_positive_limit_as_the_signed_difference_does() {
        for (now, then) in pairs_of_edges() {
            let difference = i128::from(now.0) - i128::from(then.0);
            for limit_us in [1, 1_000_000, u64::MAX] {
                assert_eq!(
                    now.since(then).cmp(&Duration::from_micros(limit_us)),
                    difference.cmp(&limit_us.into()),
                    "{now:?} since {then:?}"
                );
            }
        }
    }

    #[test]
    fn the_last_second_includes_now_but_neither_its_start_nor_the_future() {
        let now = Ts(100_000_000);
        let is_recent = |then: Ts| then.is_within_last(SECOND, now);
        assert!(is_recent(now));
        assert!(is_recent((now - SECOND).just_after()));
        assert!(!is_recent(now - SECOND));
        assert!(!is_recent(now.just_after()));
        assert!(!is_recent(EARLIEST));
        assert!(!is_recent(LATEST));
    }

    #[test]
    fn steady_time_reaches_before_its_start_and_not_beyond_never() {
        let now = SteadyTime::after_start(SECOND);
        let minute_ago = now - MINUTE;
        assert_eq!(now.since(minute_ago), MINUTE);
        assert_eq!(minute_ago.since(now), Duration::ZERO);
        assert_eq!(minute_ago.since_start(), Duration::ZERO);
        assert_eq!(now.since_start(), SECOND);
        assert_eq!(now + Duration::MAX, SteadyTime::NEVER);
        assert_eq!(SteadyTime::after_start(Duration::MAX), SteadyTime::NEVER);
    }
}
