//! Dates in search queries, such as `before:2026-11-01`. A node would interpret such a date in UTC, but the user means
//! the local time zone. So the client converts dates to Unix microseconds before it sends the query.
//!
//! `tests/cases/search-dates.json` lists the rules as a table. The web app's tests use the same table.

use jiff::civil::{Date, DateTime, Time};
use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};

use crate::time::Ts;

/// The filters that take a time. The flag is `true` for `before:`.
const FILTERS: [(&str, bool); 2] = [("before:", true), ("after:", false)];

/// The smallest time in microseconds that a query can contain (12 January 1970). A node reads a smaller number as a
/// date, such as `20261101`.
const SEARCH_TS_MIN: i64 = 1_000_000_000_000;

/// The greatest time in microseconds that a query can contain: the greatest integer that every JSON parser represents
/// exactly.
const SEARCH_TS_MAX: i64 = (1 << 53) - 1;

/// Converts the dates after `before:` and `after:` in a query to microseconds, and returns the new query. `zone` is the
/// user's time zone, and `now` the present time. A date is `2026-11-01`, `2026-1-5`, `today` or `yesterday`; a time of
/// day may follow it after a space or a `T`. `on:` and a day becomes both filters.
///
/// Quoted phrases stay unchanged. So do invalid dates and times, so that the node can report what is wrong with them.
pub fn in_microseconds(query: &str, zone: &TimeZone, now: Ts) -> String {
    let mut told = String::with_capacity(query.len());
    let mut rest = query;
    loop {
        let piece = rest.trim_start();
        told.push_str(&rest[..rest.len() - piece.len()]);
        if piece.is_empty() {
            return told;
        }
        if let Some((bounds, after)) = whole_day(piece, zone, now) {
            told.push_str(&bounds);
            rest = after;
            continue;
        }
        rest = match filter(piece) {
            Some((name, is_before)) => {
                told.push_str(name);
                let value = FilterValue::read(&piece[name.len()..]);
                match parse_time(&value.text, zone, now) {
                    // The node treats the bound of `after:` as exclusive. Subtracting one microsecond includes the time
                    // that the user typed, such as the midnight at which a day begins.
                    Some(at) => {
                        let bound = at.0 - i64::from(!is_before);
                        let bound = bound.clamp(SEARCH_TS_MIN, SEARCH_TS_MAX);
                        told.push_str(&bound.to_string());
                    }
                    None => told.push_str(&value.as_typed()),
                }
                value.rest
            }
            None => {
                let length = part_length(piece);
                told.push_str(&piece[..length]);
                &piece[length..]
            }
        };
    }
}

/// If `piece` begins with `on:` and a day, returns the bounds of that day as two filters, and the rest of the query.
fn whole_day<'a>(piece: &'a str, zone: &TimeZone, now: Ts) -> Option<(String, &'a str)> {
    let name = piece
        .get(..3)
        .filter(|name| name.eq_ignore_ascii_case("on:"))?;
    let (day, rest) = next_word(&piece[name.len()..]);
    let date = parse_day(&day.to_lowercase(), zone, now)?;
    let start = |date: Date| {
        Some(
            date.to_zoned_datetime(zone.clone())
                .ok()?
                .timestamp()
                .as_microsecond(),
        )
    };
    let bounds = [start(date)? - 1, start(date.tomorrow().ok()?)?];
    let [after, before] = bounds.map(|bound| bound.clamp(SEARCH_TS_MIN, SEARCH_TS_MAX));
    Some((format!("after:{after} before:{before}"), rest))
}

/// If `piece` begins with `before:` or `after:`, returns that prefix as the user typed it, and a flag that is true for
/// `before:`.
fn filter(piece: &str) -> Option<(&str, bool)> {
    FILTERS.iter().find_map(|(name, is_before)| {
        let typed = piece.get(..name.len())?;
        typed
            .eq_ignore_ascii_case(name)
            .then_some((typed, *is_before))
    })
}

/// Returns the length in bytes of the first word or quoted phrase. A word ends before a space or a quote.
fn part_length(piece: &str) -> usize {
    match piece.strip_prefix(is_quote) {
        Some(phrase) => piece.len() - after_quote(phrase).len(),
        None => {
            let ends = |c: char| c.is_whitespace() || is_quote(c);
            piece.find(ends).unwrap_or(piece.len())
        }
    }
}

/// Returns whether the character is a quotation mark. Curly ones count too, because some keyboards insert them
/// automatically.
fn is_quote(c: char) -> bool {
    matches!(c, '"' | '“' | '”' | '„')
}

/// Returns the text after the next quote; empty if there is none.
fn after_quote(text: &str) -> &str {
    text.split_once(is_quote).map_or("", |(_, rest)| rest)
}

/// The value of a filter, and the rest of the query after it.
struct FilterValue<'a> {
    /// The value without quotes.
    text: String,
    is_quoted: bool,
    rest: &'a str,
}

impl<'a> FilterValue<'a> {
    fn read(typed: &'a str) -> FilterValue<'a> {
        if let Some(quoted) = typed.strip_prefix(is_quote) {
            let rest = after_quote(quoted);
            let text = quoted.split(is_quote).next().unwrap_or_default().to_owned();
            let is_quoted = true;
            return FilterValue {
                text,
                is_quoted,
                rest,
            };
        }
        let (word, rest) = next_word(typed);
        let (next, after) = next_word(rest.trim_start());
        // In `after:2026-12-01 14:00`, the time of day belongs to the filter and is not a word to search for.
        if is_time_of_day(next) && !word.is_empty() && !word.contains(':') {
            return FilterValue {
                text: format!("{word} {next}"),
                is_quoted: true,
                rest: after,
            };
        }
        FilterValue {
            text: word.to_owned(),
            is_quoted: false,
            rest,
        }
    }

    fn as_typed(&self) -> String {
        if self.is_quoted {
            format!("\"{}\"", self.text)
        } else {
            self.text.clone()
        }
    }
}

pub(super) fn next_word(text: &str) -> (&str, &str) {
    text.split_at(text.find(char::is_whitespace).unwrap_or(text.len()))
}

/// Returns whether the word looks like `9:30` or `14:00:05`. Does not check whether such a time exists.
fn is_time_of_day(word: &str) -> bool {
    let parts: Vec<&str> = word.split(':').collect();
    let digits = |part: &&str| matches!(part.len(), 1 | 2) && is_number(part);
    matches!(parts.len(), 2 | 3) && parts.iter().all(digits)
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit())
}

/// Parses a day or a day with a time of day, in this time zone. A day alone means its first moment.
pub fn parse_time(text: &str, zone: &TimeZone, now: Ts) -> Option<Ts> {
    let text = text.to_lowercase();
    // A space or a `t` separates the day from the time of day. The `t` in "today" does not count.
    let parts = text.split_once(' ').or_else(|| {
        let parts = text.rsplit_once('t');
        parts.filter(|(_, time)| is_time_of_day(time))
    });
    let (day, time) = match parts {
        Some((day, time)) => (day, parse_time_of_day(time.trim_start())?),
        None => (text.as_str(), Time::midnight()),
    };
    let date = parse_day(day, zone, now)?;
    // A time in the hour that is skipped when daylight saving time begins is moved one hour later. A time in the hour
    // that repeats when daylight saving time ends means its first occurrence.
    let at = zone.to_timestamp(DateTime::from_parts(date, time));
    // Only the last hours of the year 9999 are beyond the range of a timestamp. They become the greatest time that a
    // query can contain.
    Some(Ts(at.map_or(SEARCH_TS_MAX, Timestamp::as_microsecond)))
}

pub(super) fn parse_day(day: &str, zone: &TimeZone, now: Ts) -> Option<Date> {
    match day {
        "today" => today(zone, now),
        "yesterday" => today(zone, now)?.yesterday().ok(),
        day => parse_date(day),
    }
}

impl Ts {
    /// Returns the time as a clock in `zone` shows it, or `None` if it is outside the years that a calendar has.
    pub fn in_zone(self, zone: &TimeZone) -> Option<ZonedDateTime> {
        Some(
            Timestamp::from_microsecond(self.0)
                .ok()?
                .to_zoned_datetime(zone.clone()),
        )
    }

    /// Formats the time in `zone`. `form` is a pattern of `strftime`, such as `%H:%M`.
    pub fn format(self, zone: &TimeZone, form: &str) -> String {
        self.in_zone(zone)
            .map_or("--:--".to_owned(), |at| at.strftime(form).to_string())
    }
}

pub(super) fn today(zone: &TimeZone, now: Ts) -> Option<Date> {
    Some(now.in_zone(zone)?.date())
}

/// Parses `2026-11-01`, `2026-1-5` or `20261101`.
fn parse_date(day: &str) -> Option<Date> {
    let parts: Vec<&str> = if day.is_ascii() && day.len() == 8 && is_number(day) {
        vec![&day[..4], &day[4..6], &day[6..]]
    } else {
        day.split('-').collect()
    };
    let [year, month, day] = parts[..] else {
        return None;
    };
    let is_day = [year, month, day].into_iter().all(is_number)
        && year.len() == 4
        && month.len() <= 2
        && day.len() <= 2;
    is_day.then(|| Date::new(year.parse().ok()?, month.parse().ok()?, day.parse().ok()?).ok())?
}

pub(super) fn parse_time_of_day(text: &str) -> Option<Time> {
    if !is_time_of_day(text) {
        return None;
    }
    let mut parts = text.split(':').map(|part| part.parse::<i8>().ok());
    let hour = parts.next()??;
    let minute = parts.next()??;
    let second = parts.next().unwrap_or(Some(0))?;
    Time::new(hour, minute, second, 0).ok()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;
    use serde::Deserialize;

    use super::*;

    #[derive(Deserialize)]
    struct Table {
        now: String,
        /// For each time zone, the queries as users type them, each with the query that the client sends.
        zones: BTreeMap<String, Vec<(String, String)>>,
    }

    #[test]
    fn search_dates_are_read_in_the_users_time_zone() {
        let table = include_str!("../../../tests/cases/search-dates.json");
        let table: Table = serde_json::from_str(table).unwrap();
        let now = Ts(table.now.parse::<Timestamp>().unwrap().as_microsecond());
        for (name, cases) in &table.zones {
            let zone = crate::zones::find_zone(name).unwrap();
            for (typed, wire) in cases {
                assert_eq!(
                    in_microseconds(typed, &zone, now),
                    *wire,
                    "{typed} in {name}"
                );
            }
        }
    }

    proptest! {
        #[test]
        fn a_search_without_date_filters_is_not_changed(text in "[a-z0-9 :\"“-]{0,40}") {
            prop_assume!(!text.contains("before:") && !text.contains("after:"));
            prop_assert_eq!(in_microseconds(&text, &TimeZone::UTC, Ts(0)), text);
        }

        #[test]
        fn converting_search_dates_never_panics(text in "(after:|before:|today|[0-9]{1,4}|[- T:\"”é]){0,12}") {
            in_microseconds(&text, &TimeZone::UTC, Ts(0));
        }
    }
}
