use proptest::prelude::*;
use serde_json::{Value, json};

use super::*;

fn cases(kind: &str) -> Vec<Value> {
    let cases: Value =
        serde_json::from_str(include_str!("../../../../tests/cases/times.json")).unwrap();
    cases[kind].as_array().unwrap().clone()
}

/// Returns the zone and the time that `about` in the cases names.
fn wednesday_in_berlin() -> (TimeZone, Ts) {
    let zone = crate::zones::find_zone("Europe/Berlin").unwrap();
    let now = crate::dates::parse_time("2027-03-24 10:00", &zone, Ts(0)).unwrap();
    (zone, now)
}

fn typed(case: &Value) -> &str {
    case[0].as_str().unwrap()
}

#[test]
fn lengths_are_read_as_in_the_web_app() {
    for case in cases("seconds") {
        assert_eq!(json!([case[0], parse_seconds(typed(&case))]), case);
    }
    for case in cases("minutes") {
        assert_eq!(json!([case[0], parse_minutes(typed(&case))]), case);
    }
}

#[test]
fn pauses_are_read_as_in_the_web_app() {
    let (zone, now) = wednesday_in_berlin();
    for case in cases("pauses") {
        assert_eq!(
            json!([case[0], parse_pause(typed(&case), &zone, now)]),
            case
        );
    }
}

#[test]
fn a_reason_follows_the_minutes_as_in_the_web_app() {
    for case in cases("silences") {
        let (minutes, reason) = split_minutes(typed(&case)).unzip();
        assert_eq!(json!([case[0], minutes, reason]), case);
    }
}

#[test]
fn reminders_are_read_as_in_the_web_app() {
    let (zone, now) = wednesday_in_berlin();
    for case in cases("reminders") {
        let read = match split_reminder(typed(&case), &zone, now) {
            Some((at, text)) => json!([case[0], at.format(&zone, "%Y-%m-%d %H:%M"), text]),
            None => json!([case[0]]),
        };
        assert_eq!(read, case);
    }
}

#[test]
fn lists_of_people_are_read_as_in_the_web_app() {
    for case in cases("lists") {
        assert_eq!(
            json!([case[0], crate::typed_line::words_of(typed(&case))]),
            case
        );
    }
}

#[test]
fn scripts_can_keep_writing_lengths_as_in_iso_8601() {
    assert_eq!(parse_seconds("PT1H30M"), Some(5400));
    assert_eq!(parse_seconds("02:30:00"), Some(9000));
}

#[test]
fn days_are_whole_and_more_than_none() {
    for (typed, days) in [
        ("30", Some(30)),
        ("30 days", Some(30)),
        ("2w", Some(14)),
        ("3 Months", Some(93)),
        ("1 year", Some(366)),
        ("Forever", Some(0)),
        ("0", None),
        ("3m", None),
        ("36h", None),
        ("1.5 years", None),
        ("4000000000y", None),
    ] {
        assert_eq!(parse_days(typed), days, "{typed}");
    }
}

#[test]
fn a_last_day_ends_at_midnight() {
    let (zone, now) = wednesday_in_berlin();
    for (typed, day) in [
        ("2027-03-31", Some("03-31")),
        ("30d", Some("04-23")),
        ("1 Month", Some("04-24")),
        ("tomorrow", Some("03-25")),
        ("friday", Some("03-26")),
        ("1m", None),
    ] {
        let end = parse_last_day(typed, &zone, now).map(|end| end.format(&zone, "%m-%d %T"));
        assert_eq!(end, day.map(|day| format!("{day} 23:59:59")), "{typed}");
    }
}

proptest! {
    #[test]
    fn no_text_causes_a_panic(text in "(me |in |at |to |mon|[0-9]{1,19}|[-:. İwdhmy]){0,12}") {
        split_reminder(&text, &TimeZone::UTC, Ts(0));
        parse_last_day(&text, &TimeZone::UTC, Ts(0));
        parse_minutes(&text);
        parse_days(&text);
    }
}
