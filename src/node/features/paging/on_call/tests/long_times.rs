//! The duties of many weeks at once.

use chat_protocol::time::{DAY, HOUR};

use super::*;

/// Adds short covers, overlapping ones, and some that last for weeks.
fn with_covers(mut schedule: Schedule, count: u32) -> Schedule {
    for number in 0..count {
        let from = utc("03-01 00:00") + number * 131 * HOUR;
        let hours = [3, 40, 170, 7, 500][number as usize % 5];
        let cover = ScheduleEdit::Cover {
            uid: uid(["ann", "dee"][number as usize % 2]),
            from,
            until: from + hours * HOUR,
        };
        schedule.apply(Ts(number.into()), cover);
    }
    schedule
}

fn days_and_nights(count: u32) -> Roster {
    let days = weekly().working("mon-fri 08:00-16:00", "nights");
    let nights = list("eve fay", 10, "03-03 18:00", BERLIN);
    with_covers(days, count).beside(&[("nights", with_covers(nights, count))])
}

#[test]
fn the_duties_during_a_year_are_those_that_a_new_roster_has_at_their_times() {
    let year = utc("03-31")..utc("03-31") + 365 * DAY;
    for duty in days_and_nights(60).duties_during(&year) {
        assert_eq!(days_and_nights(60).on_call(duty.until.just_before()), duty);
    }
}

#[test]
fn the_newest_cover_that_includes_a_time_is_on_call() {
    let schedule = with_covers(weekly(), 60);
    let covers = Vec::from_iter(schedule.covers_after(Ts(0)));
    let roster = schedule.alone();
    let edges = covers
        .iter()
        .flat_map(|(_, cover)| [cover.from, cover.until]);
    for time in edges.flat_map(|edge| [edge.just_before(), edge]) {
        let newest = covers
            .iter()
            .rfind(|(_, cover)| (cover.from..cover.until).contains(&time));
        let found = match roster.on_call(time).basis {
            Basis::Cover(number) => Some(number),
            _ => None,
        };
        assert_eq!(found, newest.map(|(number, _)| *number), "{time:?}");
    }
}

#[test]
fn covers_of_later_years_add_no_work_to_a_month() {
    let month = utc("04-01")..utc("05-01");
    let [few, many] = [20, 1_000].map(|count| {
        let roster = days_and_nights(count);
        let walk = || assert!(roster.duties_during(&month).count() > 40);
        // The first walk builds the indexes.
        walk();
        allocation_counter::measure(walk).bytes_total
    });
    assert_eq!(few, many);
}
