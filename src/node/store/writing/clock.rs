//! The hybrid logical clock that gives events their `ts`.
//!
//! It follows Kulkarni et al., "Logical Physical Clocks" (2014). Unlike the paper's clock, this one has no separate
//! logical counter; it adds a microsecond to the time instead. The module does no I/O: the caller passes in the
//! physical time.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

use chat_protocol::Ts;
use chat_protocol::limits::CLOCK_AHEAD_MAX;
use chat_protocol::time::micros;

use crate::support::injected_faults::{InjectedFault, is_injected};

/// The source of the store's time. Tests and simulations supply their own.
pub trait Clock: Send + Sync + 'static {
    /// Microseconds since the Unix epoch.
    fn now(&self) -> Ts;
}

/// A clock that stands still until it is set.
#[derive(Debug, Default)]
pub struct ManualClock(AtomicI64);

impl ManualClock {
    pub fn at(ts: Ts) -> ManualClock {
        ManualClock(AtomicI64::new(ts.0))
    }

    pub fn set(&self, ts: Ts) {
        self.0.store(ts.0, Ordering::SeqCst);
    }

    pub fn advance(&self, time: Duration) {
        self.0.fetch_add(micros(time), Ordering::SeqCst);
    }
}

impl Clock for ManualClock {
    fn now(&self) -> Ts {
        Ts(self.0.load(Ordering::SeqCst))
    }
}

impl<C: Clock> Clock for std::sync::Arc<C> {
    fn now(&self) -> Ts {
        (**self).now()
    }
}

/// The bucket size of `HybridClock::ahead`. That map holds event timestamps that are more than 10 s in the future,
/// until they are within 10 s. To save memory, it keeps only the latest timestamp of each bucket.
const AHEAD_STEP: Duration = Duration::from_secs(1);

/// Maximum number of future timestamps that the clock remembers. At one per second, this covers a day. Beyond the
/// limit, the timestamps furthest in the future are dropped.
const AHEAD_STEPS_MAX: usize = 100_000;

/// Gives each new local event a timestamp that is later than all events in the log. The exception is another node's
/// event that is dated more than 10 s in the future. The clock ignores such an event for the time being, so that one
/// wrong clock cannot skew the timestamps of all nodes.
#[derive(Clone, Debug, Default)]
pub struct HybridClock {
    last: Ts,
    /// The latest physical time so far.
    reached: Ts,
    /// Times of other nodes' events that the clock still ignores, because they are more than 10 s in the future. The
    /// key is the time in seconds. Only the latest time within each second is kept.
    ahead: BTreeMap<i64, Ts>,
}

impl HybridClock {
    /// Returns the time of this node's next event. `after` is the time of an event that the new event replies to or
    /// changes. The result is later than `after`, unless `after` is more than 10 s in the future.
    pub fn next(&mut self, now: Ts, after: Option<Ts>) -> Ts {
        let horizon = self.horizon(now);
        self.catch_up(horizon);
        let after = after.filter(|_| !is_injected(InjectedFault::IgnoresAfter));
        let after = after.unwrap_or_default();
        let floor = if after <= horizon {
            self.last.max(after)
        } else {
            self.last
        };
        self.last = now.max(floor.just_after());
        self.last
    }

    /// Records the time of an event that another node wrote, so that this node's next events get later times. If the
    /// time is more than 10 s in the future, the clock ignores it for now.
    pub fn observe(&mut self, ts: Ts, now: Ts) {
        if is_injected(InjectedFault::ClockIgnoresPeers) {
            return;
        }
        if ts <= self.horizon(now) {
            self.last = self.last.max(ts);
            return;
        }
        let bucket = ts.0 / micros(AHEAD_STEP);
        let greatest = self.ahead.entry(bucket).or_insert(ts);
        *greatest = (*greatest).max(ts);
        if self.ahead.len() > AHEAD_STEPS_MAX {
            self.ahead.pop_last();
        }
    }

    /// After a restart, restores the timestamp of this node's last event. The next event always gets a later time, even
    /// if the recorded one is far in the future.
    pub fn resume(&mut self, last: Ts) {
        self.last = self.last.max(last);
        self.reached = self.reached.max(last);
    }

    /// Returns the latest timestamp that counts. After the time was set back, all nodes continue after their last
    /// events. They must then still count each other's timestamps, or a reply could sort before its question.
    fn horizon(&mut self, now: Ts) -> Ts {
        self.reached = self.reached.max(now);
        let is_set_back = self.last > now + CLOCK_AHEAD_MAX;
        let time = if is_set_back { self.reached } else { now };
        time + CLOCK_AHEAD_MAX
    }

    fn catch_up(&mut self, horizon: Ts) {
        while let Some(first) = self.ahead.first_entry() {
            if *first.get() > horizon {
                break;
            }
            self.last = self.last.max(first.remove());
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const NOW: Ts = Ts(1_763_800_000_000_000);

    fn ahead(us: i64) -> Ts {
        NOW.shifted(us)
    }

    #[test]
    fn timestamps_increase_even_if_the_wall_clock_stops_or_goes_back() {
        let mut clock = HybridClock::default();
        assert_eq!(clock.next(NOW, None), NOW);
        assert_eq!(clock.next(NOW, None), ahead(1));
        assert_eq!(clock.next(ahead(-3_600_000_000), None), ahead(2));
    }

    #[test]
    fn a_reply_gets_a_later_timestamp_than_the_message_it_answers() {
        let mut clock = HybridClock::default();
        clock.observe(ahead(5_000_000), NOW);
        assert_eq!(clock.next(NOW, None), ahead(5_000_001));
        assert_eq!(clock.next(NOW, Some(ahead(7_000_000))), ahead(7_000_001));
    }

    #[test]
    fn timestamps_more_than_ten_seconds_in_the_future_are_ignored() {
        let mut clock = HybridClock::default();
        let at_the_bound = NOW + CLOCK_AHEAD_MAX;
        let beyond = at_the_bound.just_after();
        clock.observe(beyond, NOW);
        assert_eq!(clock.next(NOW, Some(beyond)), NOW);
        assert_eq!(clock.next(NOW, Some(at_the_bound)), beyond);
    }

    #[test]
    fn an_ignored_future_timestamp_counts_once_it_is_near_enough() {
        let mut clock = HybridClock::default();
        clock.observe(ahead(60_000_000), NOW);
        assert_eq!(clock.next(NOW, None), NOW);
        assert_eq!(clock.next(ahead(50_000_000), None), ahead(60_000_001));
    }

    #[test]
    fn a_new_timestamp_follows_the_logs_last_event_however_far_ahead() {
        let mut clock = HybridClock::default();
        clock.resume(ahead(86_400_000_000));
        assert_eq!(clock.next(NOW, None), ahead(86_400_000_001));
    }

    #[test]
    fn remembered_future_timestamps_take_bounded_memory() {
        let mut clock = HybridClock::default();
        for step in 0..AHEAD_STEPS_MAX as u32 + 100 {
            clock.observe(NOW + CLOCK_AHEAD_MAX + (step + 1) * AHEAD_STEP, NOW);
        }
        assert_eq!(clock.ahead.len(), AHEAD_STEPS_MAX);
    }

    #[test]
    fn nodes_that_were_set_back_together_keep_each_others_order() {
        let mut clock = HybridClock::default();
        let hour_ago = ahead(-3_600_000_000);
        clock.observe(NOW, NOW);
        clock.observe(ahead(5), hour_ago);
        assert_eq!(clock.next(hour_ago, None), ahead(6));
        assert_eq!(clock.next(hour_ago, Some(ahead(9))), ahead(10));
        assert_eq!(clock.next(hour_ago, Some(ahead(60_000_000))), ahead(11));
    }

    proptest! {
        #[test]
        fn timestamps_always_increase_whatever_other_clocks_report(steps in prop::collection::vec((any::<bool>(), -20_000_000i64..20_000_000, -20_000_000i64..20_000_000), 1..60)) {
            let mut clock = HybridClock::default();
            let mut last = Ts(0);
            for (observes, now, other) in steps {
                if observes {
                    clock.observe(ahead(other), ahead(now));
                } else {
                    let ts = clock.next(ahead(now), Some(ahead(other)));
                    prop_assert!(ts > last && ts >= ahead(now));
                    prop_assert!(ahead(other) > ahead(now) + CLOCK_AHEAD_MAX || ts > ahead(other));
                    last = ts;
                }
            }
        }
    }
}
