//! The times of a rotation's handovers and working hours.
//!
//! Converting a wall-clock time costs more than all else in finding a duty, and a calendar asks for thousands of times that
//! lie close together. So a rotation remembers the last period and the last week that it has converted.

use std::ops::Range;
use std::sync::Mutex;

use chat_common::lock::lock;
use chat_protocol::Ts;
use chat_protocol::fact::on_call::Rotation;
use chat_protocol::time::{DAY, days};
use chat_protocol::zones::find_zone;
use jiff::Span;
use jiff::civil::DateTime;

use super::{hours, nearest};

pub(super) struct Recurrence {
    rotation: Rotation,
    last_period: Mutex<Option<Period>>,
    last_week: Mutex<Option<Week>>,
}

/// The time between two handovers of a rotation.
#[derive(Clone, Copy)]
pub(crate) struct Period {
    pub number: usize,
    /// The wall-clock time of its start, also if daylight saving skips that.
    pub local_start: DateTime,
    pub from: Ts,
    pub until: Ts,
}

/// The working hours that decide about the times in `valid`.
struct Week {
    valid: Range<Ts>,
    windows: Vec<Range<Ts>>,
    /// The starts and ends of the windows, in order.
    boundaries: Vec<Ts>,
}

impl Recurrence {
    pub(super) fn new(rotation: Rotation) -> Recurrence {
        Recurrence {
            rotation,
            last_period: Mutex::default(),
            last_week: Mutex::default(),
        }
    }

    pub(super) fn rotation(&self) -> &Rotation {
        &self.rotation
    }

    /// Returns `None` if this machine does not know the zone.
    pub(super) fn period_at(&self, time: Ts) -> Option<Period> {
        let mut last = lock(&self.last_period);
        if !last.is_some_and(|known| known.from <= time && time < known.until) {
            *last = period(&self.rotation, time);
        }
        *last
    }

    /// Returns `None` if the rotation has no working hours, or if this machine does not know the zone.
    pub(super) fn is_working_time(&self, time: Ts) -> Option<bool> {
        self.in_week(time, |week| {
            week.windows.iter().any(|window| window.contains(&time))
        })
    }

    /// Returns the nearest handover on each side of this time, and the nearest start or end of the working hours.
    pub(super) fn boundaries(&self, time: Ts) -> Vec<Ts> {
        let of_hours = self.in_week(time, |week| nearest(&week.boundaries, time).to_vec());
        let mut boundaries = of_hours.unwrap_or_default();
        if let Some(period) = self.period_at(time) {
            boundaries.extend([period.from, period.until]);
        }
        boundaries
    }

    fn in_week<T>(&self, time: Ts, read: impl FnOnce(&Week) -> T) -> Option<T> {
        let working = self.rotation.hours.as_ref()?;
        let mut last = lock(&self.last_week);
        if !last.as_ref().is_some_and(|week| week.valid.contains(&time)) {
            let zone = find_zone(&self.rotation.zone)?;
            // Each window recurs weekly, so the nearest one is at most eight days from a valid time.
            let windows = Vec::from_iter(hours::on_days(&working.windows, &zone, time, -9..16));
            let ends = windows.iter().flat_map(|window| [window.start, window.end]);
            let mut boundaries = Vec::from_iter(ends);
            boundaries.sort_unstable();
            *last = Some(Week {
                valid: time - DAY..time + days(7),
                windows,
                boundaries,
            });
        }
        last.as_ref().map(read)
    }
}

/// Returns `None` if this machine does not know the zone. Each handover counts from the first one, so that a time which
/// daylight saving has moved does not move the later ones.
pub(super) fn period(rotation: &Rotation, time: Ts) -> Option<Period> {
    let zone = find_zone(&rotation.zone)?;
    let first = rotation.from.parse::<DateTime>().ok()?;
    let days = i64::from(rotation.days.max(1));
    let local = |number: i64| {
        first
            .checked_add(Span::new().try_days(number * days).ok()?)
            .ok()
    };
    let start = |number| Some(Ts(zone.to_timestamp(local(number)?).ok()?.as_microsecond()));
    // Where clocks go back over midnight, the date alone can be a period short.
    let latest = i64::from((time.in_zone(&zone)?.date() - first.date()).get_days()) / days + 1;
    let number = (1..=latest)
        .rfind(|number| start(*number) <= Some(time))
        .unwrap_or(0);
    Some(Period {
        number: number as usize,
        local_start: local(number)?,
        from: start(number)?,
        until: start(number + 1)?,
    })
}
