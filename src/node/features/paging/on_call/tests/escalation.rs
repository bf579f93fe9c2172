//! Whom a page reaches along one list.

use super::*;

#[test]
fn a_page_follows_the_handover_and_escalates_past_people_without_a_device() {
    let unknown_zone = weekly().changed(|rotation| rotation.zone = "Mars/Gale".to_owned());
    let never = weekly().changed(|rotation| rotation.escalate_s = None);
    #[rustfmt::skip]
    let table = [
        (weekly(), "", "03-23 02:00 ann; 03-23 02:10 ann,bo; 03-23 02:19 ann,bo; 03-23 02:20 ann,bo,cy"),
        (weekly(), "", "03-29 06:57 ann; 03-29 07:00 ann,bo; 03-29 07:09:59 ann,bo; 03-29 07:10 ann,bo,cy"),
        (weekly(), "ann", "03-23 02:00 ann,bo; 03-23 02:09:59 ann,bo; 03-23 02:10 ann,bo,cy"),
        (weekly_of("ann bo cy di"), "bo", "03-23 02:00 ann; 03-23 02:10 ann,cy; 03-23 02:20 ann,cy,bo,di"),
        (weekly(), "ann bo cy", "03-23 02:00 ann,bo,cy"),
        (unknown_zone, "", "03-23 02:00 ann,bo,cy"),
        (never, "", "03-23 02:00 ann; 03-23 02:59 ann"),
    ];
    for (schedule, without_device, expected) in table {
        assert_paged(&schedule.alone(), expected, all_but(without_device));
    }
}

#[test]
fn the_first_step_adds_one_person_and_never_somebody_who_is_covered() {
    let covered_by = |people: &str, name: &str| weekly_of(people).covered(name, "03-23", "03-24");
    let twice = covered_by("ann bo cy di", "bo").covered("di", "03-23", "03-24");
    #[rustfmt::skip]
    let table = [
        (covered_by("ann bo cy di", "bo"), "03-23 02:00 bo; 03-23 02:10 bo,cy; 03-23 02:20 bo,cy,ann,di"),
        (covered_by("ann bo cy di", "cy"), "03-23 02:00 cy; 03-23 02:10 cy,bo"),
        (covered_by("ann bo", "bo"), "03-23 02:00 bo; 03-23 02:19 bo; 03-23 02:20 bo,ann"),
        (twice, "03-23 02:00 di; 03-23 02:10 di,cy"),
    ];
    for (schedule, expected) in table {
        assert_paged(&schedule.alone(), expected, all_but(""));
    }
}

#[test]
fn a_page_that_has_inherited_a_wait_escalates_sooner_but_wakes_nobody_whose_shift_is_over() {
    let paged = |waiting_since: &str, now: &str| {
        let since = utc("03-29 07:01");
        let paged = weekly()
            .alone()
            .paged(since, utc(waiting_since), utc(now), all_but(""));
        names(paged.iter().map(|(person, _)| person))
    };
    assert_eq!(paged("03-29 06:55", "03-29 07:09"), "bo");
    assert_eq!(paged("03-29 06:55", "03-29 07:10"), "bo,cy");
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
        assert_paged(&weekly().alone(), expected, |person| {
            let rejection = expectations(rejections).find(|(_, name)| uid(name) == *person);
            rejection.map_or(Reach::Reachable, |(end, _)| Reach::RejectedUntil(utc(end)))
        });
    }
}

#[test]
fn a_cover_that_begins_after_an_early_escalation_neither_undoes_nor_hastens_it() {
    #[rustfmt::skip]
    let table = [
        ("cy", "03-23 02:00 ann; 03-23 02:01 ann,bo; 03-23 02:02 ann,bo,cy"),
        ("bo", "03-23 02:00 ann; 03-23 02:01 ann,bo; 03-23 02:10:29 ann,bo; 03-23 02:10:30 ann,bo,cy"),
    ];
    for (cover, expected) in table {
        let schedule = weekly().covered(cover, "03-23 03:02", "03-24");
        assert_paged(&schedule.alone(), expected, |person| {
            if *person == uid("ann") {
                Reach::RejectedUntil(utc("03-23 02:00:30"))
            } else {
                Reach::Reachable
            }
        });
    }
}

#[test]
fn a_cover_by_the_person_to_whom_a_page_has_escalated_does_not_wake_the_next() {
    let schedule = weekly().covered("bo", "03-23 03:11", "03-24");
    let expected = "03-23 02:00 ann; 03-23 02:19:59 ann,bo; 03-23 02:20 ann,bo,cy";
    assert_paged(&schedule.alone(), expected, all_but(""));
}

#[test]
fn an_old_page_goes_through_the_night_list_step_by_step() {
    let days = weekly_of("ann").working("mon-fri 08:00-16:00", "nights");
    let roster = days.beside(&[("nights", weekly_of("di eve fay"))]);
    let expected = "03-23 14:20 ann; 03-23 15:09:59 ann,di; 03-23 15:10 ann,di,eve; 03-23 15:20 ann,di,eve,fay";
    assert_paged(&roster, expected, all_but(""));
}

#[test]
fn a_handover_does_not_put_off_the_lead_and_skips_no_step_for_a_person_in_both_lists() {
    let chain = weekly_of("ann bo").then("second").beside(&[
        ("second", weekly_of("di eve").then("leads")),
        ("leads", plain("lea")),
    ]);
    let expected = "03-29 06:44 ann; 03-29 07:03 ann,di,bo; 03-29 07:04 ann,di,bo,lea; 03-29 07:10 ann,di,bo,lea,eve";
    assert_paged(&chain, expected, all_but(""));

    let days = weekly_of("ann bo").working("mon-fri 08:00-16:00", "nights");
    let shared = days.beside(&[("nights", weekly_of("di bo fay"))]);
    let expected = "03-23 14:30 ann; 03-23 15:09 ann,bo,di; 03-23 15:10 ann,bo,di,fay";
    assert_paged(&shared, expected, all_but(""));
}

#[test]
fn an_alert_that_moves_after_a_handover_still_pages_the_lead_whom_it_had_reached() {
    let roster = weekly_of("ann bo")
        .then("leads")
        .beside(&[("leads", plain("lea"))]);
    let since = utc("03-29 07:01");
    let paged = roster.paged(since, utc("03-29 06:30"), since, all_but(""));
    assert_eq!(names(paged.iter().map(|(person, _)| person)), "lea,bo");
}
