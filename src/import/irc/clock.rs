//! Converts the local times of a log to timestamps.

use std::time::Duration;

use chat_protocol::Ts;
use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::{Offset, TimeZone};

/// The distance between lines with the same time. irssi records only minutes, and lines that a later import adds to a
/// minute must sort behind those that it has already.
const LINE_STEP: Duration = Duration::from_millis(1);

pub(super) struct LogClock {
    zone: TimeZone,
    previous: Option<Timestamp>,
    /// How many lines before the previous one had the same time.
    repeats: u32,
}

impl LogClock {
    pub(super) fn new(zone: TimeZone) -> LogClock {
        LogClock {
            zone,
            previous: None,
            repeats: 0,
        }
    }

    /// Returns the timestamp of the next line; `None` if the time is out of range. An `offset` replaces the zone.
    ///
    /// When summer time ends, an hour occurs twice. A line belongs to its second pass if the first would lie before the
    /// previous line.
    pub(super) fn next_ts(&mut self, time: DateTime, offset: Option<Offset>) -> Option<Ts> {
        let candidates = match offset {
            Some(offset) => TimeZone::fixed(offset).to_ambiguous_timestamp(time),
            None => self.zone.to_ambiguous_timestamp(time),
        };
        let mut moment = candidates.compatible().ok()?;
        if self.previous.is_some_and(|previous| moment < previous) {
            moment = candidates.later().ok()?;
        }
        self.repeats = if self.previous.replace(moment) == Some(moment) {
            self.repeats + 1
        } else {
            0
        };
        Some(Ts(moment.as_microsecond()) + self.repeats * LINE_STEP)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_repeated_hour_keeps_its_order() {
        let mut clock = LogClock::new(TimeZone::posix("CET-1CEST,M3.5.0,M10.5.0/3").unwrap());
        for (local, utc) in [
            ("02:10", "00:10:00"),
            ("02:50", "00:50:00"),
            ("02:50", "00:50:00.001"),
            ("02:05", "01:05:00"),
            ("02:55", "01:55:00"),
            ("03:00", "02:00:00"),
        ] {
            let ts = clock.next_ts(format!("2023-10-29 {local}").parse().unwrap(), None);
            let expected: Timestamp = format!("2023-10-29T{utc}Z").parse().unwrap();
            assert_eq!(ts, Some(Ts(expected.as_microsecond())), "{local}");
        }
    }
}
