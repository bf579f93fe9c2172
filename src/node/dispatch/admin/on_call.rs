//! Reads the times and durations of rotations and heartbeats, and writes them back, for their lists and their changes.

use chat_protocol::dates::{parse_reminder, parse_time};
use chat_protocol::fact::on_call::{Expectation, Rotation};
use chat_protocol::{Refusal, Ts, TsExt, counted};
use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use jiff::{Span, SpanRelativeTo, Timestamp};

use super::lists::find_group;
use super::{Admin, invalid};
use crate::on_call::Schedule;

pub(super) const DAY_S: u32 = 86_400;
pub(super) const DAYS_DEFAULT: u32 = 7;
pub(super) const ESCALATE_DEFAULT_S: u32 = 600;

/// A time outside these years is a typo.
const YEARS: std::ops::Range<i16> = 2000..2200;

/// A group that rotates.
pub(super) struct Rotating {
    pub name: String,
    pub schedule: Schedule,
    pub rotation: Rotation,
}

impl Admin<'_> {
    pub(super) fn find_rotating(&self, typed: &str) -> Result<Rotating, Refusal> {
        let name = find_group(self, typed)?.name;
        let schedule = self.shared.schedule(&name);
        let rotation = schedule.rotation().cloned().ok_or_else(|| {
            invalid(format!("@{name} has no rotation. An administrator starts one with `chat group rotate {name} PERSON…`"))
        })?;
        Ok(Rotating {
            name,
            schedule,
            rotation,
        })
    }

    pub(super) fn may_cover(&self, group: &Rotating) -> bool {
        let schedule = &group.schedule;
        let now = self.shared.now();
        let mut people = schedule
            .people_since(now)
            .chain(schedule.covers_after(now).map(|(_, cover)| &cover.uid));
        self.require_administrator().is_ok() || people.any(|uid| Some(uid) == self.actor.uid())
    }

    /// Returns the groups and people that a missing heartbeat pages.
    pub(super) fn paged_names(&self, expected: &Expectation) -> Vec<String> {
        let people = expected
            .people
            .iter()
            .map(|uid| self.shared.named_user(uid).name);
        expected.groups.iter().cloned().chain(people).collect()
    }
}

impl Rotating {
    pub(super) fn parse_time(&self, typed: &str, now: Ts) -> Result<Ts, Refusal> {
        parse_moment(typed, &parse_zone(&self.rotation.zone)?, now)
    }

    /// Returns a text such as `@oncall · every 7 days, 09:00 Europe/Berlin · widens after 10 min`.
    pub(super) fn summary(&self) -> String {
        let Rotation {
            days,
            from,
            zone,
            escalate_s,
            ..
        } = &self.rotation;
        let time = from
            .parse::<DateTime>()
            .unwrap_or_default()
            .strftime("%H:%M");
        let period = if *days == 1 {
            "day".to_owned()
        } else {
            counted(days, "day")
        };
        let widens = escalate_s.map_or("never widens".to_owned(), |seconds| {
            format!("widens after {}", duration_text(seconds))
        });
        format!("@{} · every {period}, {time} {zone} · {widens}", self.name)
    }
}

pub(super) fn parse_zone(typed: &str) -> Result<TimeZone, Refusal> {
    let zone = TimeZone::get(typed.trim())
        .ok()
        .filter(|zone| !zone.is_unknown());
    zone.ok_or_else(|| invalid(format!(
        "this machine knows no time zone {typed}. Write one such as Europe/Berlin or UTC; if that fails, install the package tzdata"
    )))
}

/// A time without an offset is in `zone`, and a day alone means its first moment. A duration counts from `now`.
pub(super) fn parse_moment(typed: &str, zone: &TimeZone, now: Ts) -> Result<Ts, Refusal> {
    let time = match typed.trim() {
        "" | "now" => Some(now),
        typed => typed
            .parse()
            .ok()
            .map(|timestamp: Timestamp| Ts(timestamp.as_microsecond()))
            .or_else(|| parse_time(typed, zone, now))
            .or_else(|| parse_reminder(typed, zone, now)),
    };
    let time = time.filter(|time| {
        time.in_zone(zone)
            .is_some_and(|zoned| YEARS.contains(&zoned.year()))
    });
    time.ok_or_else(|| invalid(format!("cannot read the time {typed}. Write one such as 2027-03-22 09:00, tomorrow 18:00 or 2027-03-22T08:00Z")))
}

/// Reads a duration such as `90s`, `10m`, `25h` or `2 weeks`.
pub(super) fn parse_seconds(typed: &str) -> Option<u32> {
    let duration = typed
        .trim()
        .parse::<Span>()
        .ok()?
        .to_duration(SpanRelativeTo::days_are_24_hours())
        .ok()?;
    u32::try_from(duration.as_secs())
        .ok()
        .filter(|seconds| *seconds > 0)
}

/// [`parse_seconds`] reads the result as the same number.
pub(super) fn duration_text(seconds: u32) -> String {
    let units = [(DAY_S, "d"), (3600, "h"), (60, "min")];
    let (unit, name) = units
        .into_iter()
        .find(|(unit, _)| seconds.is_multiple_of(*unit))
        .unwrap_or((1, "s"));
    format!("{} {name}", seconds / unit)
}
