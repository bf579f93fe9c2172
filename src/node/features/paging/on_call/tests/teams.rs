//! The four teams of `docs/PAGING.md`, for a year in three zones. The expected people come from a calculation that shares
//! nothing with the roster's: it has its own table of offsets, and looks at the wall clock every half hour.

use chat_protocol::time::{MINUTE, days, micros};

use super::*;

const DAY: i64 = 24 * 60;
const WEEK: i64 = 7 * DAY;

/// The offsets from UTC in minutes. Each change has its time in UTC.
struct Zone {
    name: &'static str,
    in_january: i64,
    changes: [(&'static str, i64); 2],
}

#[rustfmt::skip]
const ZONES: [Zone; 3] = [
    Zone { name: BERLIN, in_january: 60, changes: [("03-28 01:00", 120), ("10-31 01:00", 60)] },
    Zone { name: "America/Los_Angeles", in_january: -480, changes: [("03-14 10:00", -420), ("11-07 09:00", -480)] },
    // Its clocks shift by half an hour.
    Zone { name: "Australia/Lord_Howe", in_january: 660, changes: [("04-03 15:00", 630), ("10-02 15:30", 660)] },
];

/// A Monday.
const FIRST_DAY: &str = "01-04";

/// The minutes on a zone's wall clock since the first day began there.
#[derive(Clone, Copy)]
struct WallClock(i64);

impl WallClock {
    /// Shifts change on Mondays at 09:00.
    fn shift(self, people: &'static str) -> &'static str {
        let people = Vec::from_iter(people.split(' '));
        people[((self.0 - 9 * 60) / WEEK) as usize % people.len()]
    }

    fn is_between(self, from_hour: i64, until_hour: i64) -> bool {
        (from_hour * 60..until_hour * 60).contains(&(self.0 % DAY))
    }

    fn is_weekday(self) -> bool {
        self.0 % WEEK < 5 * DAY
    }
}

impl Zone {
    fn weekly(&self, people: &str) -> Schedule {
        list(people, 7, &format!("{FIRST_DAY} 09:00"), self.name)
    }

    fn clock(&self) -> impl Fn(Ts) -> WallClock {
        let changes = self.changes.map(|(at, offset)| (utc(at), offset));
        let first_day = utc(FIRST_DAY);
        move |time| {
            let last_change = changes.iter().rfind(|(at, _)| *at <= time);
            let offset = last_change.map_or(self.in_january, |(_, offset)| *offset);
            WallClock(time.offset_us(first_day) / micros(MINUTE) + offset)
        }
    }
}

/// Compares each time at which the person changes. Returns their number.
fn assert_year(roster: &Roster, expected: impl Fn(Ts) -> &'static str) -> usize {
    let start = utc("01-06");
    let end = start + days(365);
    let half_hours = (start.0..end.0)
        .step_by(micros(30 * MINUTE) as usize)
        .map(Ts);
    let mut wanted = Vec::from_iter(half_hours.map(|time| (time, expected(time).to_owned())));
    let duties = roster.duties(start).take_while(|duty| duty.from < end);
    let mut found = Vec::from_iter(duties.map(|duty| (duty.from.max(start), names(&duty.people))));
    for changes in [&mut wanted, &mut found] {
        changes.dedup_by(|later, earlier| later.1 == earlier.1);
    }
    let difference = wanted.iter().zip(&found).find(|(one, other)| one != other);
    assert_eq!((difference, found.len()), (None, wanted.len()));
    found.len()
}

#[test]
fn one_weekly_list() {
    for zone in &ZONES {
        let clock = zone.clock();
        let roster = zone.weekly("ann bo cy").alone();
        assert_eq!(
            assert_year(&roster, |time| clock(time).shift("ann bo cy")),
            53
        );
    }
}

#[test]
fn a_primary_a_secondary_and_a_lead() {
    for zone in &ZONES {
        let clock = zone.clock();
        let secondary = zone.weekly("di eve").then("leads");
        let roster = zone
            .weekly("ann bo cy")
            .then("secondary")
            .beside(&[("secondary", secondary), ("leads", plain("lea"))]);
        assert_year(&roster, |time| clock(time).shift("ann bo cy"));
        for duty in roster.duties(utc("01-13")).take(51) {
            let primary = clock(duty.from).shift("ann bo cy");
            let secondary = clock(duty.from).shift("di eve");
            let paged = [9, 10, 20, 59].map(|minutes| {
                let now = duty.from + minutes * MINUTE;
                let paged = roster.paged(duty.from, duty.from, now, all_but(""));
                names(paged.iter().map(|(person, _)| person))
            });
            let both = format!("{primary},{secondary}");
            let all = format!("{both},lea");
            assert_eq!(paged, [primary, &both, &all, &all]);
        }
    }
}

#[test]
fn different_lists_for_days_and_nights() {
    for zone in &ZONES {
        let clock = zone.clock();
        let roster = zone
            .weekly("ann bo cy")
            .working("mon-fri 09:00-17:00", "nights")
            .beside(&[("nights", zone.weekly("di eve"))]);
        let changes = assert_year(&roster, |time| {
            let clock = clock(time);
            if clock.is_weekday() && clock.is_between(9, 17) {
                clock.shift("ann bo cy")
            } else {
                clock.shift("di eve")
            }
        });
        assert!(changes > 520, "{changes}");
    }
}

#[test]
fn follow_the_sun() {
    for first in 0..ZONES.len() {
        let [one, two, three] = [0, 1, 2].map(|place| &ZONES[(first + place) % ZONES.len()]);
        let clocks = [one, two, three].map(Zone::clock);
        let roster = one
            .weekly("ann bo")
            .working("09:00-17:00", "second")
            .beside(&[
                (
                    "second",
                    two.weekly("cy di").working("08:00-16:00", "third"),
                ),
                ("third", three.weekly("eve fay")),
            ]);
        let changes = assert_year(&roster, |time| {
            let [one, two, three] = clocks.each_ref().map(|clock| clock(time));
            if one.is_between(9, 17) {
                one.shift("ann bo")
            } else if two.is_between(8, 16) {
                two.shift("cy di")
            } else {
                three.shift("eve fay")
            }
        });
        assert!(changes > 1_000, "{changes}");
    }
}
