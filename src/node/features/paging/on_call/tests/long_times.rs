//! The duties of many weeks at once.

use chat_protocol::time::{DAY, HOUR};

use super::*;

#[test]
fn the_duties_during_a_year_are_those_that_follow_each_other() {
    let start = utc("03-01 00:00");
    let covered = |mut schedule: Schedule| {
        // Short covers, overlapping ones, and some that last for weeks.
        for number in 0..60 {
            let from = start + number * 131 * HOUR;
            let hours = [3, 40, 170, 7, 500][number as usize % 5];
            let cover = ScheduleEdit::Cover {
                uid: uid(["ann", "dee"][number as usize % 2]),
                from,
                until: from + hours * HOUR,
            };
            schedule.apply(Ts(number.into()), cover);
        }
        schedule
    };
    let days = weekly().changed(|rotation| {
        rotation.hours = Some(WorkingHours {
            windows: hours::parse("mon-fri 08:00-16:00").unwrap(),
            otherwise: "nights".to_owned(),
        });
    });
    let nights = covered(list("eve fay", 10, "03-03 18:00", BERLIN));
    let year = start + 30 * DAY..start + 395 * DAY;
    for roster in [
        covered(weekly()).alone(),
        covered(days).beside(&[("nights", nights)]),
    ] {
        let following = roster.duties(year.start);
        assert_eq!(
            roster.duties_during(&year),
            Vec::from_iter(following.take_while(|duty| duty.from < year.end))
        );
    }
}
