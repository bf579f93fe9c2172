//! Writes iCalendar (RFC 5545). All times are in UTC, so the text needs no rules of daylight saving.

use chat_protocol::Ts;
use chat_protocol::limits::SERVER_LINE_BYTES_MAX;
use jiff::tz::TimeZone;

/// A longer line is folded (section 3.1).
const LINE_BYTES_MAX: usize = 75;

/// The calendar has to fit into one frame, also as JSON. This is enough for over 3,000 events, and later ones are left out.
const BYTES_MAX: usize = SERVER_LINE_BYTES_MAX / 4 * 3;

/// A calendar must have a component (section 3.6), so one without events has this.
const PLACEHOLDER: [&str; 8] = [
    "BEGIN:VTIMEZONE",
    "TZID:UTC",
    "BEGIN:STANDARD",
    "DTSTART:19700101T000000",
    "TZOFFSETFROM:+0000",
    "TZOFFSETTO:+0000",
    "END:STANDARD",
    "END:VTIMEZONE",
];

pub(super) struct Event {
    pub id: String,
    pub changed_at: Ts,
    pub from: Ts,
    pub until: Ts,
    pub title: String,
}

/// `events` has the earliest first.
pub(super) fn write(name: &str, events: &[Event]) -> String {
    let mut ics = String::new();
    let name = escape(name);
    // Most programs know only the older names, which begin with `X-`, of the properties in RFC 7986.
    for line in [
        "BEGIN:VCALENDAR",
        "VERSION:2.0",
        "PRODID:-//chat//on-call shifts//EN",
        &format!("NAME:{name}"),
        &format!("X-WR-CALNAME:{name}"),
        "REFRESH-INTERVAL;VALUE=DURATION:PT1H",
        "X-PUBLISHED-TTL:PT1H",
    ] {
        push_line(&mut ics, line);
    }
    let header_bytes = ics.len();
    for event in events {
        if ics.len() < BYTES_MAX {
            push_event(&mut ics, event);
        }
    }
    if ics.len() == header_bytes {
        for line in PLACEHOLDER {
            push_line(&mut ics, line);
        }
    }
    push_line(&mut ics, "END:VCALENDAR");
    ics
}

fn push_event(ics: &mut String, event: &Event) {
    let start = date_time(event.from);
    let end = date_time(event.until);
    // The format has whole seconds, and an event must end after its start.
    if end <= start {
        return;
    }
    for line in [
        "BEGIN:VEVENT",
        &format!("UID:{}", event.id),
        &format!("DTSTAMP:{}", date_time(event.changed_at)),
        &format!("DTSTART:{start}"),
        &format!("DTEND:{end}"),
        &format!("SUMMARY:{}", escape(&event.title)),
        // A week on call does not make its person busy for meetings.
        "TRANSP:TRANSPARENT",
        "END:VEVENT",
    ] {
        push_line(ics, line);
    }
}

fn date_time(time: Ts) -> String {
    time.format(&TimeZone::UTC, "%Y%m%dT%H%M%SZ")
}

/// Section 3.3.11.
fn escape(text: &str) -> String {
    let mut escaped = String::new();
    for character in text.chars() {
        match character {
            '\\' | ';' | ',' => escaped.extend(['\\', character]),
            '\n' => escaped.push_str("\\n"),
            _ if character.is_control() => {}
            _ => escaped.push(character),
        }
    }
    escaped
}

/// Folds between characters, because some programs decode each line by itself.
fn push_line(ics: &mut String, line: &str) {
    let mut bytes = 0;
    for character in line.chars() {
        if bytes + character.len_utf8() > LINE_BYTES_MAX {
            ics.push_str("\r\n ");
            bytes = 1;
        }
        ics.push(character);
        bytes += character.len_utf8();
    }
    ics.push_str("\r\n");
}

#[cfg(test)]
mod tests {
    use chat_protocol::time::DAY;

    use super::*;
    use crate::features::paging::on_call::tests::utc;

    fn event(title: &str) -> Event {
        Event {
            id: "3f9a01c47e".to_owned(),
            changed_at: utc("03-01 12:30"),
            from: utc("03-22 08:00"),
            until: utc("03-29 07:00"),
            title: title.to_owned(),
        }
    }

    /// `tests/cases/check_calendar.py` reads the same file with an independent parser.
    #[test]
    fn texts_are_escaped_and_folded_as_in_the_sample() {
        let title = format!("a, b; c\\d\nnext\u{7}: {}", "Größe 夜間 🔥 ".repeat(8));
        let sample = include_str!("../../../../../tests/cases/calendar.ics");
        assert_eq!(
            write("On call: ann (Acme, Inc.)", &[event(&title)]),
            String::from_iter(sample.lines().map(|line| format!("{line}\r\n")))
        );
    }

    #[test]
    fn a_line_of_one_byte_too_many_is_folded_before_its_last_character() {
        let folded = |line: &str| {
            let mut ics = String::new();
            push_line(&mut ics, line);
            ics
        };
        let start = "x".repeat(LINE_BYTES_MAX - 1);
        assert_eq!(folded(&format!("{start}a")), format!("{start}a\r\n"));
        assert_eq!(folded(&format!("{start}ä")), format!("{start}\r\n ä\r\n"));
    }

    #[test]
    fn a_shift_within_one_second_is_no_event_and_the_calendar_stays_valid() {
        let mut short = event("short");
        short.until = short.from.just_after();
        let ics = write("ann", &[short]);
        assert!(!ics.contains("VEVENT") && ics.contains("BEGIN:VTIMEZONE"));
    }

    #[test]
    fn of_too_many_events_the_earliest_fit_into_a_frame() {
        let events = (0..10_000).map(|number| Event {
            until: utc("03-29 07:00") + number * DAY,
            ..event("On call for @oncall")
        });
        let ics = write("ann", &Vec::from_iter(events));
        assert!(serde_json::json!({"ics": ics}).to_string().len() < SERVER_LINE_BYTES_MAX);
        assert!(ics.matches("BEGIN:VEVENT").count() > 3_000);
        assert!(ics.contains("DTEND:20270329T070000Z") && ics.ends_with("END:VCALENDAR\r\n"));
    }
}
