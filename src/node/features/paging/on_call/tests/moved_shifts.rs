//! The times that people gain and lose by a change.

use super::*;
use crate::features::paging::on_call::comparison::moved_shifts;

/// Returns the first gained and the first lost time of each person, as in `cy +03-29 07:00`.
fn moved(before: &Roster, after: &Roster) -> String {
    let mut texts = Vec::new();
    for (person, moved) in moved_shifts(before, after, &(utc("03-23")..NEVER)) {
        for (sign, times) in [('+', moved.gained), ('-', moved.lost)] {
            texts.extend(times.first().map(|time| {
                let start = time.start.format(&TimeZone::UTC, "%m-%d %H:%M");
                format!("{} {sign}{start}", names([&person]))
            }));
        }
    }
    texts.join(", ")
}

#[test]
fn a_ban_moves_the_persons_shifts_and_covers_and_nothing_else() {
    let before = weekly().covered("bo", "04-13", "04-14");
    let after = before.clone().with_ban("bo", utc("03-23"));
    assert_eq!(
        moved(&before.alone(), &after.alone()),
        "ann +04-12 22:00, bo -03-29 07:00, cy +03-29 07:00"
    );
}

#[test]
fn another_next_group_moves_no_shift() {
    let after = weekly().then("leads").beside(&[("leads", plain("lea"))]);
    assert_eq!(moved(&weekly().alone(), &after), "");
}

#[test]
fn the_day_shift_gains_the_nights_when_the_night_group_is_left_empty() {
    let days = weekly_of("ann").working("mon-fri 08:00-16:00", "nights");
    let [before, after] = [plain("di"), plain("di").with_ban("di", utc("03-23"))]
        .map(|nights| days.beside(&[("nights", nights)]));
    assert_eq!(moved(&before, &after), "ann +03-23 00:00, di -03-23 00:00");
}

#[test]
fn a_cover_and_its_removal_move_shifts_only_in_the_time_that_they_affect() {
    let nights = [("nights", plain("di"))];
    let mut schedule = weekly()
        .working("mon-fri 08:00-16:00", "nights")
        .covered("cy", "03-24", "04-20");
    let created = utc("03-23");
    let cover = ScheduleEdit::Cover {
        uid: uid("bo"),
        from: utc("04-14 10:00"),
        until: utc("04-27 10:00"),
    };
    let removal = ScheduleEdit::Uncover {
        uid: uid("bo"),
        created,
    };
    for (at, edit, start) in [
        (created, cover, utc("04-14 10:00")),
        (utc("04-19"), removal, utc("04-19")),
    ] {
        let before = schedule.beside(&nights);
        schedule.apply(at, edit);
        let after = schedule.beside(&nights);
        let affected = &after.changes()[&at];
        assert_eq!(*affected, start..utc("04-27 10:00"));
        let moved = moved_shifts(&before, &after, affected);
        assert!(!moved.is_empty());
        assert_eq!(moved, moved_shifts(&before, &after, &(at..NEVER)));
    }
}
