//! `--then`, `--hours` and `--otherwise`, also when a partition or a ban has broken them.

use super::*;

const OFFICE: &str = "mon-fri 08:00-16:00";

fn days() -> Schedule {
    weekly().working(OFFICE, "nights")
}

fn with_nights(days: &Schedule, nights: Schedule) -> Roster {
    days.beside(&[("nights", nights), ("leads", plain("lea"))])
}

#[test]
fn hours_may_pass_midnight_and_keep_their_wall_clock_time() {
    #[rustfmt::skip]
    let table = [
        (OFFICE, "03-26 06:59 di; 03-26 07:00 ann; 03-26 15:00 di; 03-27 10:00 di; 03-29 05:59 di; 03-29 06:00 ann; 03-29 07:00 bo"),
        ("fri-sat 22:00-06:00", "03-26 02:00 di; 03-26 21:00 ann; 03-27 05:00 di; 03-28 03:59 ann; 03-28 04:00 di"),
        // The clocks skip 02:30 in March, and repeat it in October.
        ("02:30-05:00", "03-28 01:29 di; 03-28 01:30 ann; 03-28 03:00 di; 10-31 00:29 di; 10-31 00:30 bo; 10-31 01:15 bo; 10-31 04:00 di"),
    ];
    for (hours, expected) in table {
        let roster = with_nights(&weekly().working(hours, "nights"), plain("di"));
        assert_on_call(&roster, expected);
    }
}

#[test]
fn each_groups_covers_apply_within_its_own_hours() {
    let days = days().covered("cy", "03-23", "03-25");
    let nights = weekly_of("di eve").covered("eve", "03-24", "03-26");
    assert_on_call(
        &with_nights(&days, nights),
        "03-23 10:00 cy; 03-23 20:00 di; 03-24 10:00 cy; 03-24 20:00 eve; 03-25 10:00 ann",
    );
}

#[test]
fn at_night_a_page_follows_the_night_groups_rules_and_then_goes_to_the_own_next_group() {
    let roster = with_nights(&days().then("leads"), weekly_of("di eve"));
    for expected in [
        "03-23 02:00 di; 03-23 02:10 di,eve; 03-23 02:19 di,eve; 03-23 02:20 di,eve,lea",
        "03-23 10:00 ann; 03-23 10:10 ann,lea; 03-23 10:59 ann,lea",
        "03-23 14:45 ann; 03-23 14:55 ann,lea; 03-23 15:00 ann,lea,di; 03-23 15:10 ann,lea,di,eve",
    ] {
        assert_paged(&roster, expected, all_but(""));
    }
}

#[test]
fn a_secondary_who_is_also_the_primary_is_not_waited_for_twice() {
    let roster = weekly()
        .then("secondary")
        .beside(&[("secondary", weekly_of("ann di"))]);
    assert_paged(&roster, "03-23 02:00 ann; 03-23 02:10 ann,di", all_but(""));
}

#[test]
fn a_missing_empty_or_unreachable_next_group_falls_back_to_the_own_list() {
    let cycle = weekly_of("ann").then("oncall");
    #[rustfmt::skip]
    let table = [
        (Schedule::default(), "", "03-23 02:00 ann; 03-23 02:10 ann,bo; 03-23 02:20 ann,bo,cy"),
        (plain("lea").with_ban("lea", Ts(0)), "", "03-23 02:00 ann; 03-23 02:10 ann,bo"),
        (plain("lea"), "lea", "03-23 02:00 ann; 03-23 02:10 ann,lea,bo"),
        (cycle, "", "03-23 02:00 ann; 03-23 02:10 ann,bo"),
    ];
    for (leads, without_device, expected) in table {
        let roster = weekly().then("leads").beside(&[("leads", leads)]);
        assert_paged(&roster, expected, all_but(without_device));
    }
}

#[test]
fn outside_the_hours_the_own_list_is_paged_if_the_other_group_cannot_be() {
    let cycle = weekly_of("di").working(OFFICE, "oncall");
    #[rustfmt::skip]
    let table = [
        (Schedule::default(), "", "ann", "03-23 02:00 ann; 03-23 02:10 ann,bo"),
        (weekly_of("di").with_ban("di", Ts(0)), "", "ann", "03-23 02:00 ann; 03-23 02:10 ann,bo"),
        (weekly_of("di"), "di", "di", "03-23 02:00 di,ann; 03-23 02:10 di,ann,bo"),
        (cycle, "", "di", "03-23 02:00 di"),
    ];
    for (nights, without_device, on_call, expected) in table {
        let roster = with_nights(&days(), nights);
        assert_on_call(&roster, &format!("03-23 02:00 {on_call}"));
        assert_paged(&roster, expected, all_but(without_device));
    }
}

#[test]
fn if_the_whole_own_list_is_banned_the_other_group_has_all_hours() {
    let days = weekly_of("ann")
        .working(OFFICE, "nights")
        .with_ban("ann", Ts(0));
    let roster = with_nights(&days, plain("di eve"));
    assert_on_call(&roster, "03-23 10:00 di,eve; 03-23 20:00 di,eve");
    assert_paged(&roster, "03-23 10:00 di,eve", all_but(""));
}

#[test]
fn a_chain_of_a_hundred_groups_that_ends_in_a_cycle_pages_each_person_once() {
    let names = Vec::from_iter((0..100).map(|number| format!("group{number}")));
    let groups = Vec::from_iter(names.iter().enumerate().map(|(place, name)| {
        let next = &names[(place + 1) % names.len()];
        (
            name.as_str(),
            weekly_of(name).working(OFFICE, next).then(next),
        )
    }));
    let roster = weekly().then("group0").beside(&groups);
    let since = utc("03-23 02:00");
    let paged = roster.paged(since, since, since, |_| Reach::Unreachable);
    assert_eq!(paged.len(), 103);
}
