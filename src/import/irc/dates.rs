//! Reads the dates that irssi and HexChat write in the language of their machine.

use std::collections::HashMap;
use std::sync::LazyLock;

use jiff::ToSpan;
use jiff::civil::Date;

/// Each line has a locale, its short names of the days from Sunday on, and those of the months. If a name means
/// different months and nothing else decides, the first line wins. The names come from glibc, as the comment at the
/// top of the file says.
const DATE_NAMES: &str = include_str!("date_names.tsv");

/// A bouncer plays back what was said this many days before, at most. An earlier date is one of the next year.
const PLAYBACK_DAYS_MAX: i64 = 60;

/// For each name, the months that it means, each with the names of the days in that locale.
static MONTHS: LazyLock<HashMap<String, Vec<(i8, &str)>>> = LazyLock::new(|| {
    let mut by_name: HashMap<_, Vec<_>> = HashMap::new();
    let rows = locale_rows().filter_map(|row| row.split_once('\t')?.1.split_once('\t'));
    for (days, months) in rows {
        for (month, name) in (1..).zip(months.split('|')) {
            by_name.entry(plain(name)).or_default().push((month, days));
        }
    }
    by_name
});

/// Parses `Tue Jan 05 2021`, with or without a time before the year. The names can have several words.
pub(super) fn full_date(text: &str) -> Option<Date> {
    let is_time = |word: &str| word.contains(':') && word.starts_with(|c: char| c.is_ascii_digit());
    let words: Vec<&str> = text
        .split_whitespace()
        .filter(|word| !is_time(word))
        .collect();
    let [names @ .., day, year] = words.as_slice() else {
        return None;
    };
    let day = day.parse().ok()?;
    let year = year.parse().ok()?;
    (1..names.len()).find_map(|at| {
        let weekday = plain(&names[..at].join(" "));
        let months = meanings(&names[at..].join(" ")).into_iter();
        let dates =
            months.filter_map(|(month, days)| Some((Date::new(year, month, day).ok()?, days)));
        // `lis` is November in Polish, and October in Croatian.
        let has_other_weekday = |(date, days): &(Date, &str)| {
            let at = date.weekday().to_sunday_zero_offset().unsigned_abs();
            days.split('|')
                .nth(at.into())
                .is_none_or(|name| plain(name) != weekday)
        };
        Some(dates.min_by_key(has_other_weekday)?.0)
    })
}

pub(super) fn is_month(name: &str) -> bool {
    !meanings(name).is_empty()
}

/// Returns the date of a line that has no year, from the date of an earlier line.
pub(super) fn date_after(earlier: Date, month: &str, day: i8) -> Option<Date> {
    let earliest = earlier.saturating_sub(PLAYBACK_DAYS_MAX.days());
    let in_years = |(month, _)| {
        let years = earliest.year()..=earlier.year() + 1;
        let mut dates = years.filter_map(|year| Date::new(year, month, day).ok());
        dates.find(|date| *date >= earliest)
    };
    let mut months = meanings(month);
    // Most logs are in English, and some other languages use its names for other months.
    if months
        .first()
        .is_some_and(|(_, days)| days.starts_with("Sun|Mon|"))
    {
        months.truncate(1);
    }
    let dates = months.into_iter().filter_map(in_years);
    dates.min_by_key(|date| date.duration_since(earlier).abs())
}

fn locale_rows() -> impl Iterator<Item = &'static str> {
    DATE_NAMES.lines().filter(|row| !row.starts_with('#'))
}

fn meanings(name: &str) -> Vec<(i8, &'static str)> {
    let name = plain(name);
    // macOS writes the months of some languages as bare numbers.
    let number = name.parse().ok().filter(|month| (1..=12).contains(month));
    let listed = MONTHS.get(&name).cloned();
    listed.unwrap_or_else(|| number.map(|month| (month, "")).into_iter().collect())
}

fn plain(name: &str) -> String {
    name.trim().to_lowercase().replace('.', "")
}

#[cfg(test)]
mod tests {
    use jiff::civil::date;

    use super::*;

    #[test]
    fn every_day_of_every_locale_is_read() {
        // On some days, these write the same names as an earlier locale does for another month.
        let is_ambiguous = |row: &str| ["so_", "st_", "tn_"].iter().any(|it| row.starts_with(it));
        for row in locale_rows().filter(|row| !is_ambiguous(row)) {
            let columns: Vec<Vec<&str>> =
                row.split('\t').map(|it| it.split('|').collect()).collect();
            for (month, name) in (1..).zip(&columns[2]) {
                for day in [date(2021, month, 5), date(2022, month, 28)] {
                    let weekday = columns[1][day.weekday().to_sunday_zero_offset() as usize];
                    let text = format!("{weekday} {name} {:02} 10:00:00 {}", day.day(), day.year());
                    assert_eq!(full_date(&text), Some(day), "{}: {text}", columns[0][0]);
                }
            }
        }
    }

    #[test]
    fn a_date_without_a_year_follows_the_earlier_one() {
        let year_end = date(2020, 12, 31);
        assert_eq!(date_after(year_end, "Jan", 1), Some(date(2021, 1, 1)));
        assert_eq!(date_after(year_end, "déc.", 30), Some(date(2020, 12, 30)));
        assert_eq!(date_after(date(2021, 1, 1), "Dec", 31), Some(year_end));
    }
}
