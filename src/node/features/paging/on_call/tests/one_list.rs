//! Tests who is on call in one list: ann, bo, cy.

use super::*;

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
        assert_on_call(&schedule.alone(), expected);
    }
}

#[test]
fn a_week_with_a_change_of_the_clocks_has_167_or_169_hours() {
    let shifts = ["03-25", "10-27"].map(|day| weekly().alone().on_call(utc(day)));
    assert_eq!(
        shifts.map(|it| it.until.since(it.from).as_secs() / 3600),
        [167, 169]
    );
}

#[test]
fn a_slow_clock_does_not_undo_a_handover_but_a_cover_that_it_lacked_does() {
    let bo = [uid("bo")];
    let now = utc("03-29 06:58");
    assert_eq!(
        weekly()
            .alone()
            .handover(&bo, Some(utc("03-29 07:00")), now),
        None
    );
    assert_eq!(
        weekly().alone().handover(&bo, None, now),
        Some(vec![uid("ann")])
    );
}

#[test]
fn before_the_first_shift_the_group_gets_its_members_back_after_a_cover() {
    let schedule = weekly().covered("cy", "03-10", "03-11");
    assert_eq!(
        schedule.alone().handover(&[uid("cy")], None, utc("03-12")),
        Some(vec![uid("olga")])
    );
}
