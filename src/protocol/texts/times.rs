//! Reads the lengths of time and the future times that people type. `web/src/text/times.ts` does the same for the web
//! app, and both are tested with `tests/cases/times.json`.

use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;
use jiff::{Span, SpanRelativeTo};

use super::dates::{next_word, parse_day, parse_time_of_day, today};
use crate::time::{MINUTE, Ts};

const WEEKDAYS: &str = "monday tuesday wednesday thursday friday saturday sunday";

/// Words that belong to a time, but are not understood.
const TIME_WORDS: &str = "every next and at noon morning afternoon evening night";

/// The time of day for a day that is typed without one: the start of a working day.
const MORNING: Time = Time::constant(9, 0, 0, 0);

/// The words in the longest time, which is `in 1 d 12 h 30 m`.
const TIME_WORDS_MAX: usize = 7;

/// Reads a length such as `90s`, `1h 30m`, `1.5 hours` or `2 weeks`. Its parts can have any order.
pub fn parse_seconds(typed: &str) -> Option<i64> {
    let typed = typed.trim().to_lowercase();
    let joined = typed.replace(' ', "");
    let parts = joined.split_inclusive(['w', 'd', 'h', 'm']);
    let sum = span_seconds(&typed).or_else(|| parts.map(span_seconds).sum());
    sum.filter(|_| !typed.is_empty())
}

/// Like [`parse_seconds`], and a last number without a unit means minutes, as in `90` and `1h30`.
pub fn parse_minutes(typed: &str) -> Option<u32> {
    let seconds = parse_seconds(&format!("{typed}m")).or_else(|| parse_seconds(typed))?;
    u32::try_from((seconds + 59) / 60).ok()
}

/// Reads how long a pause lasts: `90`, `for 2 hours`, `until 18:00` or `off`, which is 0.
pub fn parse_pause(typed: &str, zone: &TimeZone, now: Ts) -> Option<u32> {
    let typed = typed.to_lowercase();
    if let Some(end) = typed.strip_prefix("until ") {
        let pause = parse_future_time(end, zone, now)?.since(now);
        return u32::try_from(pause.as_micros().div_ceil(MINUTE.as_micros())).ok();
    }
    parse_minutes(typed.trim_start_matches("for ")).or((typed == "off").then_some(0))
}

/// Splits off the minutes at the start of a text, such as `10`, `1h 30m` or `2 hours`. In `5 days of spam`, the days
/// belong to the text.
pub fn split_minutes(text: &str) -> Option<(u32, &str)> {
    let (first, rest) = next_word(text);
    let (second, reason) = next_word(rest.trim_start());
    let both = format!("{first} {second}").to_lowercase();
    if second.len() < 2 || span_seconds(&both).is_none() || reason.trim().starts_with("of ") {
        return Some((parse_minutes(first)?, rest.trim()));
    }
    Some((parse_minutes(&both)?, reason.trim()))
}

/// Reads a number of days, or a length of whole days. Returns 0 for `forever`. A typed 0 is an error, because it could
/// mean "not at all".
pub fn parse_days(typed: &str) -> Option<u32> {
    if typed.trim().eq_ignore_ascii_case("forever") {
        return Some(0);
    }
    let seconds = parse_seconds(typed).or_else(|| parse_seconds(&format!("{typed}d")))?;
    let days = u32::try_from(seconds / 86_400).ok();
    days.filter(|days| *days > 0 && seconds % 86_400 == 0)
}

/// A month and a year have their greatest lengths, so that nothing expires sooner than expected.
fn span_seconds(text: &str) -> Option<i64> {
    let span: Span = text.parse().ok()?;
    let days = i64::from(span.get_years()) * 366 + i64::from(span.get_months()) * 31;
    let rest = span.years(0).months(0);
    let rest = rest.to_duration(SpanRelativeTo::days_are_24_hours()).ok()?;
    (!span.is_negative()).then_some(days * 86_400 + rest.as_secs())
}

/// Reads a day, or a length from today on, and returns the last second of that day in `zone`.
pub fn parse_last_day(typed: &str, zone: &TimeZone, now: Ts) -> Option<Ts> {
    let typed = typed.trim().to_lowercase();
    let today = today(zone, now)?;
    let day = match typed.parse::<Span>() {
        // `1m` is a minute, although people may mean a month.
        Ok(span) => today.checked_add(span).ok().filter(|day| *day != today)?,
        Err(_) => *days_meant(&typed, zone, now)?.first()?,
    };
    moment(day, Time::constant(23, 59, 59, 0), zone)
}

/// Reads a length from `now` on, the next `14:00`, or a day such as `tomorrow`, `monday` or `2027-03-22` with or without
/// a time of day. Returns `None` for a time that has passed.
pub fn parse_future_time(typed: &str, zone: &TimeZone, now: Ts) -> Option<Ts> {
    let typed = typed.trim().to_lowercase();
    let time_in = |text: &str| parse_clock(text.trim_start().trim_start_matches("at "));
    // ISO 8601's forms, such as `p1d`, would be found in ordinary words.
    let length = Some(typed.trim_start_matches("in "))
        .filter(|length| length.starts_with(char::is_numeric) && !length.contains(':'));
    let (days, time) = if let Some(time) = time_in(&typed) {
        let today = today(zone, now)?;
        (vec![today, today.tomorrow().ok()?], time)
    } else if let Some(seconds) = length.and_then(parse_seconds) {
        return Some(Ts(now.0.checked_add(seconds.checked_mul(1_000_000)?)?))
            .filter(|at| *at > now);
    } else {
        match next_word(typed.trim_start_matches("on ")) {
            (day, "") => (days_meant(day, zone, now)?, MORNING),
            (day, time) => (days_meant(day, zone, now)?, time_in(time)?),
        }
    };
    let mut moments = days.into_iter().filter_map(|day| moment(day, time, zone));
    moments.find(|at| *at > now)
}

/// Reads `14:00`, `2pm` or `2:30 pm`.
fn parse_clock(text: &str) -> Option<Time> {
    let text = text.replace(" am", "am").replace(" pm", "pm");
    let with_half_day = |form| Time::strptime(form, &text).ok();
    parse_time_of_day(&text)
        .or_else(|| with_half_day("%I%P"))
        .or_else(|| with_half_day("%I:%M%P"))
}

/// Returns the days that a word can mean, the earliest first. Today's weekday means today, or else next week.
fn days_meant(word: &str, zone: &TimeZone, now: Ts) -> Option<Vec<Date>> {
    let today = today(zone, now)?;
    let Some(weekday) = parse_weekday(word) else {
        let tomorrow = today.tomorrow().ok().filter(|_| word == "tomorrow");
        return Some(vec![tomorrow.or_else(|| parse_day(word, zone, now))?]);
    };
    let mut days = Vec::from_iter(today.series(Span::new().days(1)).take(8));
    days.retain(|day| Ok(weekday) == day.weekday().to_monday_zero_offset().try_into());
    Some(days)
}

/// Reads a weekday in lower case, or at least three of its letters. Monday is 0.
pub fn parse_weekday(word: &str) -> Option<usize> {
    let mut names = WEEKDAYS.split(' ');
    names.position(|name| word.len() >= 3 && name.starts_with(word))
}

fn moment(day: Date, time: Time, zone: &TimeZone) -> Option<Ts> {
    let timestamp = zone.to_timestamp(day.to_datetime(time)).ok()?;
    Some(Ts(timestamp.as_microsecond()))
}

/// Splits a text into the longest beginning that is a future time, and the rest.
pub fn split_time<'a>(text: &'a str, zone: &TimeZone, now: Ts) -> Option<(Ts, &'a str)> {
    let mut found = None;
    let mut is_short_length = false;
    let ends = text.match_indices(char::is_whitespace).map(|(at, _)| at);
    for end in ends.chain([text.len()]).take(TIME_WORDS_MAX) {
        let time = text[..end].to_lowercase();
        let length = time.trim().trim_start_matches("in ");
        let is_length = parse_seconds(length).is_some() && parse_time_of_day(length).is_none();
        let is_short = length.chars().all(|c| "0123456789 wdhm".contains(c));
        // In `1h 3D printing` and `1d 5 minutes of rest`, the text begins after the first word.
        if is_length
            && found.is_some()
            && (span_seconds(length).is_none() || is_short_length != is_short)
        {
            continue;
        }
        if let Some(at) = parse_future_time(&time, zone, now) {
            let rest = text[end..].trim();
            is_short_length = is_short;
            found = Some((at, rest, is_length));
        }
    }
    let (at, rest, is_length) = found?;
    (is_length || !continues_the_time(rest)).then_some((at, rest))
}

/// The end of `tomorrow at 3` or `15:30 pm` is not understood, and must not pass for the text.
fn continues_the_time(text: &str) -> bool {
    if let ("at", hour) = next_word(text) {
        return hour.trim_start().starts_with(|c: char| c.is_ascii_digit());
    }
    let rest = text.trim_start_matches(|c: char| c.is_ascii_digit() || c == ':');
    matches!(&*next_word(rest.trim_start()).0.to_lowercase(), "am" | "pm")
}

/// Like [`split_time`], and also reads Slack's forms: `me in 20 minutes to TEXT`, and `me to TEXT in 20 minutes`.
pub fn split_reminder<'a>(text: &'a str, zone: &TimeZone, now: Ts) -> Option<(Ts, &'a str)> {
    let Some(text) = text.strip_prefix("me ") else {
        return split_time(text, zone, now);
    };
    let time_at_end = || {
        let mut spaces = text.match_indices(' ');
        spaces.find_map(|(at, _)| Some((parse_future_time(&text[at..], zone, now)?, &text[..at])))
    };
    let (at, text, neighbour) = match split_time(text, zone, now) {
        Some((at, text)) => (at, text, text.split(' ').next()?),
        None => {
            time_at_end().map(|(at, text)| (at, text, text.rsplit(' ').next().unwrap_or(text)))?
        }
    };
    // In `at 14:00 tomorrow` and `every monday`, only a part of the time would be understood.
    let is_cut = TIME_WORDS.split(' ').any(|word| word == neighbour)
        || parse_future_time(neighbour, zone, now).is_some();
    (!is_cut).then(|| (at, text.strip_prefix("to ").unwrap_or(text)))
}

#[cfg(test)]
mod tests;
