//! Builds rosters for the year 2027. Inputs are local times, and results are in UTC.

mod escalation;
mod linked_groups;
mod long_times;
mod moved_shifts;
mod one_list;
mod teams;

use chat_protocol::Uid;
use chat_protocol::fact::on_call::{Rotation, ScheduleEdit, WorkingHours};
use jiff::civil::DateTime;

use super::*;

pub(crate) const BERLIN: &str = "Europe/Berlin";

pub(crate) fn uid(name: &str) -> Uid {
    Uid::parse(&format!("person{name}")).unwrap()
}

fn at(time: &str, zone: &str) -> Ts {
    let local: DateTime = format!("2027-{time}").parse().unwrap();
    Ts(local.in_tz(zone).unwrap().timestamp().as_microsecond())
}

pub(crate) fn utc(time: &str) -> Ts {
    at(time, "UTC")
}

/// `people` has spaces between the names.
pub(crate) fn list(people: &str, days: u32, from: &str, zone: &str) -> Schedule {
    let rotation = Rotation {
        people: people.split(' ').map(uid).collect(),
        first: 0,
        days,
        from: format!("2027-{from}"),
        start: at(from, zone),
        zone: zone.to_owned(),
        escalate_s: Some(600),
        members_before: vec![uid("olga")],
        then: None,
        hours: None,
    };
    let mut schedule = Schedule::default();
    schedule.apply(Ts(0), ScheduleEdit::Rotate(rotation));
    schedule
}

pub(crate) fn rotating(days: u32, from: &str, zone: &str) -> Schedule {
    list("ann bo cy", days, from, zone)
}

/// It begins on a Monday.
fn weekly_of(people: &str) -> Schedule {
    list(people, 7, "03-22 09:00", BERLIN)
}

fn weekly() -> Schedule {
    weekly_of("ann bo cy")
}

/// Returns a group without a rotation.
pub(crate) fn plain(people: &str) -> Schedule {
    let mut schedule = Schedule::default();
    schedule.members = vec![(Ts(0), people.split(' ').map(uid).collect())];
    schedule
}

impl Schedule {
    /// Returns the roster of `@oncall`, whose schedule this is. A group that is not among `others` is missing.
    pub(crate) fn beside(&self, others: &[(&str, Schedule)]) -> Roster {
        Roster::new("oncall", |name| {
            let other = others.iter().find(|(other, _)| *other == name);
            match other {
                Some((_, schedule)) => schedule.clone(),
                None if name == "oncall" => self.clone(),
                None => Schedule::default(),
            }
        })
    }

    fn alone(&self) -> Roster {
        self.beside(&[])
    }

    fn changed(mut self, change: impl FnOnce(&mut Rotation)) -> Schedule {
        let mut rotation = self.rotation().unwrap().clone();
        change(&mut rotation);
        self.apply(Ts(0), ScheduleEdit::Rotate(rotation));
        self
    }

    pub(crate) fn then(self, group: &str) -> Schedule {
        self.changed(|rotation| rotation.then = Some(group.to_owned()))
    }

    pub(crate) fn working(self, text: &str, otherwise: &str) -> Schedule {
        let working = WorkingHours {
            windows: hours::parse(text).unwrap(),
            otherwise: otherwise.to_owned(),
        };
        self.changed(|rotation| rotation.hours = Some(working))
    }

    fn covered(mut self, name: &str, from: &str, until: &str) -> Schedule {
        let cover = ScheduleEdit::Cover {
            uid: uid(name),
            from: at(from, BERLIN),
            until: at(until, BERLIN),
        };
        self.apply(Ts(self.next_cover_number() as i64 - 1), cover);
        self
    }

    pub(crate) fn with_ban(mut self, name: &str, since: Ts) -> Schedule {
        self.bans.entry(uid(name)).or_default().push(since..NEVER);
        self
    }

    fn with_list(mut self, names: &[&str], time: &str) -> Schedule {
        let people = names.iter().copied().map(uid).collect();
        let mut new = Rotation {
            people,
            ..self.rotation().unwrap().clone()
        };
        continue_from(&self, &mut new, at(time, BERLIN));
        self.apply(at(time, BERLIN), ScheduleEdit::Rotate(new));
        self
    }
}

/// Splits a text such as `03-29 07:00 bo; 04-05 07:00 cy`.
fn expectations(text: &str) -> impl Iterator<Item = (&str, &str)> {
    text.split("; ").map(|it| it.rsplit_once(' ').unwrap())
}

/// Returns a text such as `ann,bo`.
fn names<'a>(people: impl IntoIterator<Item = &'a Uid>) -> String {
    let names = people
        .into_iter()
        .map(|uid| &uid.as_str()["person".len()..]);
    Vec::from_iter(names).join(",")
}

fn assert_on_call(roster: &Roster, expected: &str) {
    for (time, people) in expectations(expected) {
        let duty = roster.on_call(utc(time));
        assert_eq!(names(&duty.people), people, "{time} in {expected}");
    }
}

/// The page begins at the first time in `expected`.
fn assert_paged(roster: &Roster, expected: &str, reach: impl Fn(&Uid) -> Reach) {
    let since = utc(expectations(expected).next().unwrap().0);
    for (time, people) in expectations(expected) {
        let paged = roster.paged(since, since, utc(time), &reach);
        let paged = names(paged.iter().map(|(person, _)| person));
        assert_eq!(paged, people, "{time} in {expected}");
    }
}

/// `people` has spaces between the names.
fn all_but(people: &str) -> impl Fn(&Uid) -> Reach {
    move |person| {
        if people.split(' ').any(|name| uid(name) == *person) {
            Reach::Unreachable
        } else {
            Reach::Reachable
        }
    }
}
