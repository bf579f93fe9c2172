//! Remembers the steps of the node's time that nobody has confirmed. It reads no clock.

use std::time::Duration;

use chat_protocol::Ts;
use chat_protocol::time::{DAY, HOUR, MINUTE, days, micros};
use serde::{Deserialize, Serialize};

use super::AGREEMENT;

/// Smaller steps are only logged. A paused virtual machine makes them.
pub(super) const HARMLESS_STEP_MAX: Duration = HOUR;

/// How long the operator has to notice a wrong step, and take it back.
const PAUSE: Duration = DAY;

/// A greater step needs a confirmation.
const WEEK: Duration = days(7);

/// The saved time is at most this old. After a restart, the rest counts as downtime.
const SAVED_EVERY: Duration = Duration::from_mins(10);

/// The same, with a minute for the saving.
pub(super) const RECORD_AGE_MAX: Duration = SAVED_EVERY.saturating_add(MINUTE);

#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Steps {
    /// Steps back count too, so that the correction of a wrong step in either direction leaves nothing to confirm.
    pub sum_us: i64,
    pause_left_us: i64,
}

/// The clock's state in the data folder. It is stored so that a restart confirms nothing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct ClockRecord {
    pub time: Ts,
    pub steps: Steps,
    /// No event may be dated before this. It is later than `time` after the clock has gone back.
    pub floor: Ts,
    /// The latest time with which another machine has agreed.
    pub verified: Ts,
}

impl ClockRecord {
    /// Returns whether this record has to replace the saved one.
    pub(crate) fn outdates(&self, saved: &ClockRecord) -> bool {
        let has_moved = |new: Ts, old: Ts| {
            let earliest = old - AGREEMENT;
            !(earliest..=earliest + SAVED_EVERY).contains(&new)
        };
        self.steps.sum_us != saved.steps.sum_us
            || has_moved(self.time, saved.time)
            || has_moved(self.floor, saved.floor)
            || has_moved(self.verified, saved.verified)
    }

    pub(super) fn shifted(self, by_us: i64) -> ClockRecord {
        ClockRecord {
            time: self.time.shifted(by_us),
            floor: self.floor.shifted(by_us),
            verified: self.verified.shifted(by_us),
            ..self
        }
    }
}

impl Steps {
    /// A node cannot tell whether it was switched off or its clock was set. It believes in a downtime of up to a week.
    pub(crate) fn after_restart(
        ClockRecord {
            time, mut steps, ..
        }: ClockRecord,
        now: Ts,
    ) -> Steps {
        match now.checked_since(time) {
            Some(downtime) if downtime <= WEEK => steps.advance(downtime, 0),
            _ => steps.advance(Duration::ZERO, now.offset_us(time)),
        }
        steps
    }

    pub(super) fn advance(&mut self, passed: Duration, step_us: i64) {
        self.sum_us = self.sum_us.saturating_add(step_us);
        self.pause_left_us = if step_us.saturating_abs() > micros(HARMLESS_STEP_MAX) {
            micros(PAUSE)
        } else {
            self.pause_left_us.saturating_sub(micros(passed)).max(0)
        };
        if self.sum_us.saturating_abs() <= micros(HARMLESS_STEP_MAX)
            || self.pause_left_us() == Some(0)
        {
            *self = Steps::default();
        }
    }

    /// Returns `None` if only a confirmation ends the pause.
    pub(super) fn pause_left_us(&self) -> Option<i64> {
        (self.sum_us <= micros(WEEK)).then_some(self.pause_left_us)
    }
}
