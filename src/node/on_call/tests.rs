//! The list is ann, bo, cy, in 2027. Inputs are local times, and results are in UTC.

use super::*;

const BERLIN: &str = "Europe/Berlin";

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

pub(crate) fn rotating(days: u32, from: &str, zone: &str) -> Schedule {
    let rotation = Rotation {
        people: ["ann", "bo", "cy"].map(uid).into(),
        first: 0,
        days,
        from: format!("2027-{from}"),
        start: at(from, zone),
        zone: zone.to_owned(),
        escalate_s: Some(600),
        members_before: vec![uid("olga")],
    };
    let mut schedule = Schedule::default();
    schedule.apply(Ts(0), ScheduleEdit::Rotate(rotation));
    schedule
}

fn weekly() -> Schedule {
    rotating(7, "03-22 09:00", BERLIN)
}

impl Schedule {
    fn covered(mut self, name: &str, from: &str, until: &str) -> Schedule {
        let cover = ScheduleEdit::Cover {
            uid: uid(name),
            from: at(from, BERLIN),
            until: at(until, BERLIN),
        };
        self.apply(Ts(self.covers.len() as i64), cover);
        self
    }

    pub(crate) fn with_ban(mut self, name: &str, since: Ts) -> Schedule {
        self.banned_since.insert(uid(name), since);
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

#[test]
fn the_right_person_is_on_call_through_daylight_saving_covers_bans_and_new_lists() {
    let weekend = weekly().covered("cy", "03-27 18:00", "03-28 18:00");
    let night = weekend.clone().covered("bo", "03-28 01:00", "03-28 04:00");
    let noon = at("03-28 12:00", BERLIN);
    let mut uncovered = night.clone();
    uncovered.apply(
        noon,
        ScheduleEdit::Uncover {
            uid: uid("cy"),
            created: Ts(0),
        },
    );
    #[rustfmt::skip]
    let table = [
        (weekly(), "03-29 06:59:59 ann; 03-29 07:00 bo"),
        (weekly(), "10-25 07:00 bo; 11-01 07:59:59 bo; 11-01 08:00 cy"),
        (rotating(1, "03-27 02:30", BERLIN), "03-28 01:29 ann; 03-28 01:30 bo; 03-29 00:29 bo; 03-29 00:30 cy"),
        (rotating(1, "10-30 02:30", BERLIN), "10-31 00:29 ann; 10-31 00:30 bo; 10-31 01:15 bo; 10-31 01:30 bo; 11-01 01:29 bo; 11-01 01:30 cy"),
        (rotating(1, "09-04 00:00", "America/Santiago"), "09-05 03:59 ann; 09-05 04:00 bo; 09-06 02:59 bo; 09-06 03:00 cy"),
        (weekend, "03-27 16:59 ann; 03-27 17:00 cy; 03-28 15:59 cy; 03-28 16:00 ann"),
        (night.clone(), "03-28 00:00 bo; 03-28 02:00 cy"),
        (uncovered, "03-28 10:00 ann; 03-28 09:59 cy"),
        (night.with_ban("cy", noon), "03-28 10:00 ann; 03-28 09:59 cy"),
        (weekly().covered("cy", "03-29 08:00", "03-29 10:00"), "03-29 06:00 cy; 03-29 07:00 cy; 03-29 08:00 bo"),
        (weekly().with_ban("bo", utc("03-24")), "03-29 07:00 cy; 04-05 07:00 cy; 04-12 07:00 ann"),
        (weekly().with_list(&["ann", "bo", "di", "cy"], "03-30"), "03-31 bo; 04-05 07:00 di; 04-12 07:00 cy"),
        (weekly().with_list(&["di", "cy", "ann"], "03-30"), "03-29 07:00 bo; 03-31 di; 04-05 07:00 cy"),
        (weekly().with_ban("bo", utc("03-24")).with_list(&["ann", "bo", "cy"], "03-30"), "04-05 07:00 cy; 04-12 07:00 ann"),
    ];
    for (schedule, expected) in table {
        for (time, name) in expectations(expected) {
            assert_eq!(
                schedule.on_call(utc(time)).person,
                Some(uid(name)),
                "{time} in {expected}"
            );
        }
    }
}

#[test]
fn a_week_with_a_change_of_the_clocks_has_167_or_169_hours() {
    let shifts = ["03-25", "10-27"].map(|day| weekly().on_call(utc(day)));
    assert_eq!(
        shifts.map(|it| (it.until.0 - it.from.0) / 3_600_000_000),
        [167, 169]
    );
}

#[test]
fn a_page_follows_the_handover_and_widens_without_waiting_for_an_empty_step() {
    let mut unknown_zone = weekly();
    unknown_zone.rotations[0].1.as_mut().unwrap().zone = "Mars/Gale".to_owned();
    #[rustfmt::skip]
    let table = [
        (weekly(), "", "03-29 06:57 ann; 03-29 07:00 ann,bo; 03-29 07:06:59 ann,bo; 03-29 07:07 ann,bo,cy"),
        (weekly(), "ann", "03-23 02:00 ann,bo; 03-23 02:09:59 ann,bo; 03-23 02:10 ann,bo,cy"),
        (weekly(), "", "03-23 02:00 ann; 03-23 02:10 ann,bo; 03-23 02:19 ann,bo; 03-23 02:20 ann,bo,cy"),
        (weekly().covered("bo", "03-23", "03-24"), "", "03-23 02:00 bo; 03-23 02:10 bo,ann,cy"),
        (unknown_zone, "", "03-23 02:00 bo,ann,cy"),
    ];
    for (schedule, without_device, expected) in table {
        assert_paged(&schedule, expected, |person| {
            if *person == uid(without_device) {
                Reach::Unreachable
            } else {
                Reach::Reachable
            }
        });
    }
}

#[test]
fn a_rejected_page_escalates_when_the_wait_for_its_devices_ends_and_never_later_than_usual() {
    #[rustfmt::skip]
    let table = [
        ("03-23 02:00:30 ann", "03-23 02:00 ann; 03-23 02:00:29 ann; 03-23 02:00:30 ann,bo; 03-23 02:10:29 ann,bo; 03-23 02:10:30 ann,bo,cy"),
        ("03-23 02:00:30 ann; 03-23 02:01 bo", "03-23 02:00 ann; 03-23 02:00:59 ann,bo; 03-23 02:01 ann,bo,cy"),
        ("03-23 02:15 ann", "03-23 02:00 ann; 03-23 02:10 ann,bo"),
    ];
    for (rejections, expected) in table {
        assert_paged(&weekly(), expected, |person| {
            let rejection = expectations(rejections).find(|(_, name)| uid(name) == *person);
            rejection.map_or(Reach::Reachable, |(end, _)| Reach::RejectedUntil(utc(end)))
        });
    }
}

#[test]
fn a_cover_that_begins_after_an_early_escalation_neither_undoes_nor_hastens_it() {
    #[rustfmt::skip]
    let table = [
        ("cy", "03-23 02:00 ann; 03-23 02:01 ann,bo; 03-23 02:02 ann,cy,bo"),
        ("bo", "03-23 02:00 ann; 03-23 02:01 ann,bo; 03-23 02:10:29 ann,bo; 03-23 02:10:30 ann,bo,cy"),
    ];
    for (cover, expected) in table {
        let schedule = weekly().covered(cover, "03-23 03:02", "03-24");
        assert_paged(&schedule, expected, |person| {
            if *person == uid("ann") {
                Reach::RejectedUntil(utc("03-23 02:00:30"))
            } else {
                Reach::Reachable
            }
        });
    }
}

/// The page begins at the first time in `expected`.
fn assert_paged(schedule: &Schedule, expected: &str, reach: impl Fn(&Uid) -> Reach) {
    let since = utc(expectations(expected).next().unwrap().0);
    for (time, names) in expectations(expected) {
        let paged = schedule.paged(since, utc(time), &reach);
        assert_eq!(
            Vec::from_iter(paged.into_iter().map(|(person, _)| person)),
            Vec::from_iter(names.split(',').map(uid)),
            "{time} in {expected}"
        );
    }
}

#[test]
fn a_slow_clock_does_not_undo_a_handover_but_a_cover_that_it_lacked_does() {
    let bo = [uid("bo")];
    let now = utc("03-29 06:58");
    assert_eq!(weekly().handover(&bo, Some(utc("03-29 07:00")), now), None);
    assert_eq!(weekly().handover(&bo, None, now), Some(vec![uid("ann")]));
}

#[test]
fn before_the_first_shift_the_group_gets_its_members_back_after_a_cover() {
    let schedule = weekly().covered("cy", "03-10", "03-11");
    assert_eq!(
        schedule.handover(&[uid("cy")], None, utc("03-12")),
        Some(vec![uid("olga")])
    );
}
