//! Reads, writes and evaluates working hours, such as `mon-thu 08:00-16:00, fri 08:00-12:00`.

use std::ops::Range;

use chat_protocol::Ts;
use chat_protocol::fact::on_call::Window;
use chat_protocol::times::parse_weekday;
use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;
use jiff::{SignedDuration, ToSpan};

const DAY_MINUTES: u16 = 24 * 60;

/// Two for each day.
const WINDOWS_MAX: usize = 14;

const DAYS: [&str; 7] = [
    "monday",
    "tuesday",
    "wednesday",
    "thursday",
    "friday",
    "saturday",
    "sunday",
];

/// Times without days before them apply to the previous days, or else to all days.
///
/// # Errors
/// The part that is wrong, as the beginning of a sentence.
pub(crate) fn parse(typed: &str) -> Result<Vec<Window>, String> {
    let typed = typed.to_lowercase().replace('–', "-").replace(" - ", "-");
    let mut windows = Vec::<Window>::new();
    let mut named_days = None;
    for word in typed.split([' ', ',', ';']).filter(|word| !word.is_empty()) {
        if !word.starts_with(|first: char| first.is_ascii_digit()) {
            let days: &mut [bool; 7] = named_days.get_or_insert_default();
            let range = parse_days(word).ok_or_else(|| format!("{word} is no weekday"))?;
            range.for_each(|day| days[day % DAYS.len()] = true);
            continue;
        }
        let (from, until) =
            parse_times(word).ok_or_else(|| format!("{word} is no range of times"))?;
        if from == until {
            return Err(format!("{word} is empty; a whole day is 00:00-24:00"));
        }
        let previous_days = windows.last().map(|window| window.days);
        windows.push(Window {
            days: named_days.take().or(previous_days).unwrap_or([true; 7]),
            from,
            until: if until < from {
                until + DAY_MINUTES
            } else {
                until
            },
        });
    }
    if windows.is_empty() || named_days.is_some() {
        return Err("times have to follow the days".to_owned());
    }
    if windows.len() > WINDOWS_MAX {
        return Err(format!("there are more than {WINDOWS_MAX} ranges of times"));
    }
    Ok(windows)
}

/// [`parse`] reads the result as the same windows.
pub(crate) fn to_text(windows: &[Window]) -> String {
    let clock = |minutes: u16| format!("{:02}:{:02}", minutes / 60, minutes % 60);
    let texts = windows.iter().map(|window| {
        let until = if window.until > DAY_MINUTES {
            window.until - DAY_MINUTES
        } else {
            window.until
        };
        let days = days_text(window.days);
        format!("{days} {}-{}", clock(window.from), clock(until))
    });
    Vec::from_iter(texts).join(", ")
}

/// Returns the windows that begin on these days, which count from the day of `time`. As for handovers, a time that daylight
/// saving skips moves forward by the gap, and a repeated time counts the first time.
pub(super) fn on_days(
    windows: &[Window],
    zone: &TimeZone,
    time: Ts,
    days: Range<i32>,
) -> impl Iterator<Item = Range<Ts>> {
    let today = time.in_zone(zone).map(|zoned| zoned.date());
    let dates = days.filter_map(move |days| today?.checked_add(days.days()).ok());
    let moment = move |date: Date, minutes: u16| {
        let midnight = date.to_datetime(Time::midnight());
        let local = midnight.checked_add(SignedDuration::from_mins(minutes.into()));
        Some(Ts(zone.to_timestamp(local.ok()?).ok()?.as_microsecond()))
    };
    dates.flat_map(move |date| {
        let weekday = usize::from(date.weekday().to_monday_zero_offset().unsigned_abs());
        let begun = windows.iter().filter(move |window| window.days[weekday]);
        begun
            .filter_map(move |window| Some(moment(date, window.from)?..moment(date, window.until)?))
    })
}

/// Returns the days' numbers from Monday on. A range such as `fri-mon` goes on into the next week.
fn parse_days(word: &str) -> Option<Range<usize>> {
    let (first, last) = word.split_once('-').unwrap_or((word, word));
    let first = parse_weekday(first)?;
    let last = parse_weekday(last)?;
    let weeks = usize::from(last < first);
    Some(first..last + 1 + weeks * DAYS.len())
}

fn parse_times(word: &str) -> Option<(u16, u16)> {
    let minutes = |time: &str| {
        let (hour, minute) = time.split_once(':').unwrap_or((time, "00"));
        let hour = hour.parse::<u16>().ok().filter(|hour| *hour <= 24)?;
        let minute = minute
            .parse::<u16>()
            .ok()
            .filter(|number| *number < 60 && minute.len() == 2)?;
        Some(hour * 60 + minute).filter(|minutes| *minutes <= DAY_MINUTES)
    };
    let (from, until) = word.split_once('-')?;
    let from = minutes(from).filter(|from| *from < DAY_MINUTES)?;
    // Without minutes, `9-5` may mean the afternoon, and not the next morning.
    let until = minutes(until).filter(|until| *until > from || word.contains(':'))?;
    Some((from, until))
}

fn days_text(days: [bool; 7]) -> String {
    let numbers = Vec::from_iter((0..DAYS.len()).filter(|day| days[*day]));
    let runs = numbers.chunk_by(|day, next| day + 1 == *next);
    let texts = runs.map(|run| {
        let [first, last] = [run[0], run[run.len() - 1]].map(|day| &DAYS[day][..3]);
        if first == last {
            first.to_owned()
        } else {
            format!("{first}-{last}")
        }
    });
    Vec::from_iter(texts).join(",")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_usual_spellings_are_read_and_written_back_in_one() {
        for (typed, written) in [
            ("mon-fri 08:00-16:00", "mon-fri 08:00-16:00"),
            ("Monday-Friday 8:00 - 16:30", "mon-fri 08:00-16:30"),
            ("22:00-06:00", "mon-sun 22:00-06:00"),
            ("sun-thu 16:00-00:00", "mon-thu,sun 16:00-24:00"),
            ("sat,sun 00:00-24:00", "sat-sun 00:00-24:00"),
            (
                "mon 08:00-12:00 13:00-17:00, fri 08:00-12:00",
                "mon 08:00-12:00, mon 13:00-17:00, fri 08:00-12:00",
            ),
        ] {
            let windows = parse(typed).unwrap();
            assert_eq!(to_text(&windows), written);
            assert_eq!(parse(written).unwrap(), windows);
        }
    }

    #[test]
    fn an_error_names_the_wrong_part() {
        for (typed, part) in [
            ("mon-fir 08:00-16:00", "mon-fir"),
            ("mon-fri 9-5", "9-5"),
            ("mon-fri 08:00-25:00", "25:00"),
            ("24:00-06:00", "24:00"),
            ("08:00-08:00", "whole day"),
            ("mon-fri", "times have to follow"),
            ("08:00-16:00 mon-fri", "times have to follow"),
            (&"08:00-09:00 ".repeat(WINDOWS_MAX + 1), "more than 14"),
        ] {
            let error = parse(typed).unwrap_err();
            assert!(error.contains(part), "{typed}: {error}");
        }
    }
}
