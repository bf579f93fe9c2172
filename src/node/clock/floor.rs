//! The time before which the node dates no event. It outlasts boots and new origins, so that a machine which starts with
//! a slow clock neither sorts new messages among old ones, nor lets retention delete them. It reads no clock.

use chat_protocol::Ts;

use super::AGREEMENT;
use super::steps::{ClockRecord, RECORD_AGE_MAX};

/// Only the node's own time raises it, and never a date from another node.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Floor {
    pub(super) time: Ts,
    /// The latest time with which another machine has agreed. No vote takes the dates back before it, because machines
    /// that have lost their time in the same power cut agree with each other too.
    pub(super) verified: Ts,
    /// The latest time that the node has had.
    reached: Ts,
}

impl Floor {
    pub(super) fn after_restart(record: ClockRecord, last_written: Ts) -> Floor {
        // A jump forward that nobody has confirmed may have been corrected since. It counts only if an event has its date.
        let unconfirmed_us = record.steps.sum_us.max(0);
        let mut time = record.time.shifted(-unconfirmed_us).max(record.floor);
        // The record is saved only now and then, so the last event may be a little later.
        let latest = record.time.max(record.floor);
        if last_written <= latest + RECORD_AGE_MAX {
            time = time.max(last_written);
        }
        let was_verified = record.verified + AGREEMENT >= latest;
        Floor {
            time,
            verified: if was_verified { time } else { record.verified },
            reached: time,
        }
    }

    /// A clock that is corrected while the node runs leaves no trace here, unless the node has dated events by it.
    pub(super) fn follow(&mut self, now: Ts, last_written: Ts) {
        self.reached = self.reached.max(now);
        self.time = self.time.max(last_written.min(self.reached));
    }

    /// Call this when `now` is known to be right.
    pub(super) fn lower_to(&mut self, now: Ts) {
        self.time = self.time.min(now);
        self.verified = self.verified.min(now);
        self.reached = now;
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    const NOW: Ts = Ts(1_800_000_000_000_000);
    const NEXT_YEAR: Ts = Ts(1_831_000_000_000_000);

    fn record_at(time: Ts) -> ClockRecord {
        ClockRecord {
            time,
            ..ClockRecord::default()
        }
    }

    #[test]
    fn an_event_that_has_followed_another_nodes_future_date_does_not_raise_it() {
        let mut floor = Floor::after_restart(record_at(NOW), NEXT_YEAR);
        assert_eq!(floor.time, NOW);
        floor.follow(NOW.shifted(5), NEXT_YEAR);
        assert_eq!(floor.time, NOW.shifted(5));
    }

    #[test]
    fn an_unconfirmed_jump_raises_it_only_if_an_event_has_that_date() {
        let mut record = record_at(NEXT_YEAR);
        record
            .steps
            .advance(Duration::ZERO, NEXT_YEAR.offset_us(NOW));
        for last_written in [NOW, NEXT_YEAR] {
            assert_eq!(
                Floor::after_restart(record, last_written).time,
                last_written
            );
        }
        record.floor = NEXT_YEAR;
        assert_eq!(Floor::after_restart(record, Ts(0)).time, NEXT_YEAR);
    }

    #[test]
    fn a_slow_clock_does_not_lower_it_and_a_correction_lasts() {
        let mut floor = Floor::after_restart(record_at(NEXT_YEAR), NEXT_YEAR);
        floor.follow(NOW, Ts(0));
        assert_eq!(floor.time, NEXT_YEAR);
        floor.lower_to(NOW);
        floor.follow(NOW, NEXT_YEAR);
        assert_eq!(floor.time, NOW);
    }
}
