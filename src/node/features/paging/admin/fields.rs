//! Reads the times and durations of rotations and heartbeats, and writes them back, for their lists and their changes.

use chat_protocol::dates::parse_time;
use chat_protocol::fact::on_call::{Expectation, Rotation};
use chat_protocol::times::{self, parse_future_time};
use chat_protocol::zones::find_zone;
use chat_protocol::{Refusal, Ts, Uid, counted};
use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;

use crate::features::groups::admin::find_group;
use crate::features::paging::on_call::{Roster, Schedule, hours};
use crate::handler::admin::{Admin, invalid};

pub(crate) const DAY_S: u32 = 86_400;
pub(crate) const DAYS_DEFAULT: u32 = 7;
pub(crate) const ESCALATE_DEFAULT_S: u32 = 600;

/// A time outside these years is a typo.
const YEARS: std::ops::Range<i16> = 2000..2200;

/// A group that rotates.
pub(crate) struct Rotating {
    pub name: String,
    pub roster: Roster,
    pub rotation: Rotation,
}

impl Admin<'_> {
    /// For an external member, only their own rotations exist.
    pub(crate) fn find_rotating(&self, typed: &str) -> Result<Rotating, Refusal> {
        let roster = self
            .shared
            .paging()
            .roster(typed.trim().trim_start_matches('@'));
        if !self.may_see(&roster) {
            return Err(invalid(format!("you are in no rotation {typed}")));
        }
        let name = find_group(self, typed)?.name;
        let rotation = roster.schedule().rotation().cloned().ok_or_else(|| {
            let how = self.actor.advice(
                "under Groups".to_owned(),
                format!("with `chat group rotate {name} PERSON…`"),
            );
            invalid(format!(
                "@{name} has no rotation. An administrator starts one {how}"
            ))
        })?;
        Ok(Rotating {
            name,
            roster,
            rotation,
        })
    }

    /// Returns all groups that [`Admin::find_rotating`] finds.
    pub(crate) fn all_rotating(&self) -> Vec<Rotating> {
        let names = self.shared.accounts.read(|accounts| {
            let names = accounts.groups.all().map(|(name, _)| name);
            Vec::from_iter(
                names
                    .filter(|name| accounts.groups.rotates(name))
                    .map(str::to_owned),
            )
        });
        let all = names.into_iter().filter_map(|name| {
            let roster = self.shared.paging().roster(&name);
            let rotation = roster.schedule().rotation()?.clone();
            self.may_see(&roster).then_some(Rotating {
                name,
                roster,
                rotation,
            })
        });
        all.collect()
    }

    fn may_see(&self, roster: &Roster) -> bool {
        !self.is_external() || self.takes_part(roster.schedule())
    }

    pub(crate) fn may_cover(&self, group: &Rotating) -> bool {
        self.require_administrator().is_ok() || self.takes_part(group.schedule())
    }

    /// An external member does not learn the names of people who do not exist for them.
    pub(crate) fn person_label(&self, uid: &Uid) -> String {
        if self.may_know(uid) {
            self.shared.named_user(uid).name
        } else {
            "somebody else".to_owned()
        }
    }

    /// The same for a group of the roster, unless they are in it.
    pub(crate) fn group_label(&self, roster: &Roster, group: &str) -> String {
        let mut people = roster.schedule_of(group).everybody_since(self.shared.now());
        if self.is_external() && !people.any(|uid| Some(uid) == self.actor.uid()) {
            "another group".to_owned()
        } else {
            format!("@{}", self.shared.paging().group_spelling(group))
        }
    }

    /// Returns a text such as `@oncall · every 7 days, 09:00 Europe/Berlin · escalates after 10 min to @leads`.
    pub(crate) fn summary(&self, group: &Rotating) -> String {
        let rotation = &group.rotation;
        let first = rotation.from.parse::<DateTime>().unwrap_or_default();
        let period = match rotation.days {
            1 => "day".to_owned(),
            days => counted(days, "day"),
        };
        let mut text = format!(
            "@{} · every {period}, {} {}",
            group.name,
            first.strftime("%H:%M"),
            rotation.zone
        );
        if let Some(working) = &rotation.hours {
            let windows = hours::to_text(&working.windows);
            let otherwise = self.group_label(&group.roster, &working.otherwise);
            text += &format!(" · {windows}, otherwise {otherwise}");
        }
        text += &rotation
            .escalate_s
            .map_or(" · never escalates".to_owned(), |seconds| {
                format!(" · escalates after {}", duration_text(seconds))
            });
        if let Some(then) = &rotation.then {
            text += &format!(" to {}", self.group_label(&group.roster, then));
        }
        text
    }

    /// Returns the end date of an external member. From then on, their shifts go to the next person.
    pub(crate) fn access_ends(&self, uid: &Uid) -> Option<Ts> {
        (self.shared.accounts).read(|accounts| accounts.external(uid)?.until)
    }

    pub(crate) fn takes_part(&self, schedule: &Schedule) -> bool {
        let viewer = self.actor.uid();
        viewer.is_some_and(|uid| schedule.takes_part(uid, self.shared.now()))
    }

    /// Returns the groups and people that a missing heartbeat pages.
    pub(crate) fn paged_names(&self, expected: &Expectation) -> Vec<String> {
        let people = expected
            .people
            .iter()
            .map(|uid| self.shared.named_user(uid).name);
        expected.groups.iter().cloned().chain(people).collect()
    }
}

impl Rotating {
    pub(crate) fn schedule(&self) -> &Schedule {
        self.roster.schedule()
    }
}

pub(crate) fn parse_zone(typed: &str) -> Result<TimeZone, Refusal> {
    find_zone(typed.trim()).ok_or_else(|| {
        invalid(format!(
            "there is no time zone {typed}. Write one such as Europe/Berlin or UTC"
        ))
    })
}

/// A time without an offset is in `zone`, and a day alone means its first moment. A duration counts from `now`.
pub(crate) fn parse_moment(typed: &str, zone: &TimeZone, now: Ts) -> Result<Ts, Refusal> {
    let time = match typed.trim() {
        "" | "now" => Some(now),
        typed => typed
            .parse()
            .ok()
            .map(|timestamp: Timestamp| Ts(timestamp.as_microsecond()))
            .or_else(|| parse_time(typed, zone, now))
            .or_else(|| parse_future_time(typed, zone, now))
            .or_else(|| parse_listed(typed, zone)),
    };
    let time = time.filter(|time| {
        time.in_zone(zone)
            .is_some_and(|zoned| YEARS.contains(&zoned.year()))
    });
    time.ok_or_else(|| invalid(format!("cannot read the time {typed}. Write one such as 2027-03-22 09:00, monday 09:00, tomorrow 18:00, 2 hours or 2027-03-22T08:00Z")))
}

/// Reads a time as the shell's list of shifts prints it, such as `Mon 2027-03-22 09:00`.
fn parse_listed(typed: &str, zone: &TimeZone) -> Option<Ts> {
    let local = DateTime::strptime("%a %Y-%m-%d %H:%M", typed).ok()?;
    Some(Ts(zone.to_timestamp(local).ok()?.as_microsecond()))
}

/// Reads a duration that is longer than nothing.
pub(crate) fn parse_seconds(typed: &str) -> Option<u32> {
    let seconds = times::parse_seconds(typed).filter(|seconds| *seconds > 0)?;
    seconds.try_into().ok()
}

/// [`parse_seconds`] reads the result as the same number.
pub(crate) fn duration_text(seconds: u32) -> String {
    let units = [(DAY_S, "d"), (3600, "h"), (60, "min")];
    let (unit, name) = units
        .into_iter()
        .find(|(unit, _)| seconds.is_multiple_of(*unit))
        .unwrap_or((1, "s"));
    format!("{} {name}", seconds / unit)
}
