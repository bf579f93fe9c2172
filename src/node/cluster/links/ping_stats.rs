//! Measures a link's round-trip time and the other side's clock with pings.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::Ts;

use crate::clock::{AGREEMENT, NodeClock};

/// Number of pings to remember. The ping with the shortest round trip gives the best estimate of the other side's
/// clock.
const PINGS_KEPT: usize = 8;

/// The results of the last pings.
#[derive(Debug, Default)]
pub struct PingStats(Mutex<VecDeque<Ping>>, OnceLock<Arc<NodeClock>>);

#[derive(Clone, Copy, Debug)]
struct Ping {
    rtt_us: u64,
    clock_offset_us: i64,
}

impl PingStats {
    /// Like [`PingStats::note`], but the result stays true when this node's clock makes a step.
    pub(crate) fn measure(&self, sent: u64, now: u64, theirs: Ts, clock: &Arc<NodeClock>) {
        self.note(
            sent,
            now,
            theirs,
            self.1.get_or_init(|| Arc::clone(clock)).base(),
        );
    }

    /// Records a ping that was sent at `sent` and answered at `now`, both in microseconds of this node's monotonic
    /// clock. `theirs` is the timestamp in the peer's answer; `ours` is this node's timestamp at the answer's arrival.
    pub fn note(&self, sent: u64, now: u64, theirs: Ts, ours: Ts) {
        let Some(rtt_us) = now.checked_sub(sent) else {
            return;
        };
        let half = Duration::from_micros(rtt_us / 2);
        let clock_offset_us = theirs.offset_us(ours - half);
        let mut pings = lock(&self.0);
        // If the round trips cannot explain a difference, the other side's clock has made a step.
        pings.retain(|earlier| {
            let difference = earlier.clock_offset_us.abs_diff(clock_offset_us);
            let unexplained_us = difference.saturating_sub(earlier.rtt_us.max(rtt_us));
            Duration::from_micros(unexplained_us) <= AGREEMENT
        });
        if pings.len() == PINGS_KEPT {
            pings.pop_front();
        }
        pings.push_back(Ping {
            rtt_us,
            clock_offset_us,
        });
    }

    /// Returns the last round-trip time in microseconds; 0 before the first answer.
    pub fn rtt_us(&self) -> u64 {
        lock(&self.0).back().map_or(0, |ping| ping.rtt_us)
    }

    /// Returns the other side's clock minus this node's, in microseconds; `None` before the first answer.
    pub fn clock_offset_us(&self) -> Option<i64> {
        let pings = lock(&self.0);
        let quickest = pings.iter().min_by_key(|ping| ping.rtt_us);
        let adjustment_us = self.1.get().map_or(0, |clock| clock.own_adjustment_us());
        quickest.map(|ping| ping.clock_offset_us.saturating_sub(adjustment_us))
    }
}

#[cfg(test)]
mod tests {

    use chat_protocol::time::{HOUR, micros};

    use super::*;

    #[test]
    fn the_clock_offset_is_measured_at_half_the_round_trip_time() {
        let health = PingStats::default();
        assert_eq!(health.clock_offset_us(), None);
        health.note(100, 500, Ts(1_000_700), Ts(1_000_000));
        assert_eq!(
            (health.rtt_us(), health.clock_offset_us()),
            (400, Some(900))
        );
        // A faulty peer may answer with any numbers; they must not cause an overflow.
        health.note(u64::MAX, 500, Ts(i64::MAX), Ts(i64::MIN));
        health.note(0, u64::MAX, Ts(i64::MIN), Ts(i64::MAX));
    }

    #[test]
    fn a_slow_ping_does_not_replace_a_quick_pings_clock_offset() {
        let health = PingStats::default();
        health.note(0, 100, Ts(5_050), Ts(5_100));
        health.note(0, 900_000, Ts(5_050), Ts(905_000));
        assert_eq!(health.rtt_us(), 900_000);
        assert_eq!(health.clock_offset_us(), Some(0));
    }

    #[test]
    fn a_step_of_either_clock_shows_at_once() {
        let pings = PingStats::default();
        let clock = Arc::new(NodeClock::start());
        let hours =
            || (pings.clock_offset_us().unwrap() as f64 / micros(HOUR) as f64).round() as i64;
        pings.measure(0, 100, clock.own(), &clock);
        clock.prepare(Duration::ZERO, false);
        clock.set_error(micros(HOUR));
        clock.keep();
        assert_eq!(hours(), -1);
        pings.measure(0, 900, clock.own(), &clock);
        assert_eq!(hours(), 0);
    }
}
