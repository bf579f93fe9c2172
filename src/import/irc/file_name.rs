//! Tells from the path of a log whether it holds a channel, and of which day.

use std::path::Path;

use jiff::civil::Date;

use super::dates;

const ENDINGS: [&str; 7] = [".gz", ".tgz", ".tar", ".zip", ".txt", ".log", ".weechatlog"];

const SEPARATORS: [char; 3] = ['.', '-', '_'];

/// Dates at the end of a name, longest first. `0` stands for any digit, and `-` for any separator. The shorter ones count
/// only after a dot, because `#camp-2019` is the name of a channel.
const DATE_PATTERNS: [&str; 6] = [
    "0000-00-00",
    "00000000",
    "0000-00",
    ".000000",
    ".00-00",
    ".0000",
];

#[derive(Debug, PartialEq)]
pub(super) struct LogName {
    pub kind: LogKind,
    pub day: Option<Date>,
}

#[derive(Debug, PartialEq)]
pub(super) enum LogKind {
    /// The name is in lower case, and lacks the first `#`.
    Channel(String),
    /// WeeChat's log of a private query, a server, or WeeChat itself.
    OtherBuffer,
    /// The log of a private query or a server, or one that somebody has renamed, with its name in lower case.
    Unknown(String),
}

impl LogName {
    /// The last part of the path that is more than a date says what the log is of. No nick begins with a digit.
    pub(super) fn of(path: &Path) -> LogName {
        let parts: Vec<String> = path
            .iter()
            .map(|part| part.to_string_lossy().to_lowercase())
            .collect();
        let mut target = None;
        let mut digits = String::new();
        for part in parts.iter().rev() {
            let (name, date) = split_date(part);
            // A folder with a year can stand anywhere above a file with a month and a day.
            if digits.len() < 8 && (target.is_none() || name.is_empty()) {
                digits.insert_str(0, &date);
            }
            if target.is_none() && !name.is_empty() {
                target = Some(name.to_owned());
            }
        }
        let target = target.unwrap_or_default();
        let is_of_weechat = parts
            .last()
            .is_some_and(|part| part.contains(".weechatlog"));
        let kind = match channel_in(&target) {
            Some(channel) => LogKind::Channel(channel.to_owned()),
            None if is_of_weechat => LogKind::OtherBuffer,
            None => LogKind::Unknown(target),
        };
        let day = digits.parse().ok().filter(|_| digits.len() == 8);
        LogName { kind, day }
    }
}

/// Finds the channel in `#ops`, `irc.libera.#ops` or `kim_libera_#ops`. `kim-#2` is rather a second log of a query.
fn channel_in(name: &str) -> Option<&str> {
    let (before, channel) = name.split_once('#')?;
    let is_number = channel.bytes().all(|byte| byte.is_ascii_digit());
    let follows_network = before.ends_with(SEPARATORS) && !before.contains(' ') && !is_number;
    (before.is_empty() || before.ends_with('.') || follows_network).then_some(channel)
}

/// Returns a part of a path without its endings and its date, and the digits of that date from the year on.
fn split_date(part: &str) -> (&str, String) {
    let stem = without_endings(part);
    if is_date(stem) {
        return ("", digits_of(stem));
    }
    let (name, digits) = split_final_date(stem).unwrap_or((stem, String::new()));
    // The date can also stand behind the ending, or before the channel.
    match name.split_once('#') {
        Some((date, _)) if digits.is_empty() && is_date(date) => (name, digits_of(date)),
        Some(_) | None => (without_endings(name), digits),
    }
}

/// Also removes what rotation adds: `.log.2`, or `.log-20210105` with the day of the rotation.
fn without_endings(mut name: &str) -> &str {
    loop {
        let unnumbered = name.trim_end_matches(|c: char| c.is_ascii_digit());
        let rotated = match unnumbered.strip_suffix('.') {
            Some(rotated) if name.len() - unnumbered.len() < 4 => rotated,
            Some(_) | None => unnumbered.strip_suffix('-').unwrap_or(name),
        };
        match ENDINGS
            .iter()
            .find_map(|ending| rotated.strip_suffix(ending))
        {
            Some(shorter) => name = shorter,
            None => return name,
        }
    }
}

fn split_final_date(stem: &str) -> Option<(&str, String)> {
    let by_pattern = |pattern: &&str| {
        let (before, end) = stem.split_at_checked(stem.len().checked_sub(pattern.len())?)?;
        let fits = end.chars().zip(pattern.chars()).all(|pair| match pair {
            (c, '0') => c.is_ascii_digit(),
            (c, '-') => SEPARATORS.contains(&c),
            (c, literal) => c == literal,
        });
        fits.then(|| {
            (
                before.strip_suffix(SEPARATORS).unwrap_or(before),
                digits_of(end),
            )
        })
    };
    // Supybot and Eggdrop write `.05Jan2021`.
    let with_month = || {
        let (before, date) = stem.rsplit_once('.').filter(|(_, date)| date.len() == 9)?;
        let day = date.get(..2)?;
        let month = date.get(2..5)?;
        let year = date.get(5..)?;
        let date = dates::full_date(&format!("- {month} {day} {year}"))?;
        Some((before, digits_of(&date.to_string())))
    };
    DATE_PATTERNS
        .iter()
        .find_map(by_pattern)
        .or_else(with_month)
}

fn is_date(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_digit())
        && text
            .chars()
            .all(|c| c.is_ascii_digit() || SEPARATORS.contains(&c))
}

fn digits_of(date: &str) -> String {
    let numbers = date.split(SEPARATORS).filter(|number| !number.is_empty());
    numbers.map(|number| format!("{number:0>2}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_names_with_a_channel_count_as_channels() {
        let channel = |name: &str| LogKind::Channel(name.to_owned());
        let unknown = |name: &str| LogKind::Unknown(name.to_owned());
        for (path, expected) in [
            ("irclogs/libera/#Ops.log", channel("ops")),
            ("#ops.log.2.gz", channel("ops")),
            ("#ops.log-20210105.gz", channel("ops")),
            ("#ops.txt", channel("ops")),
            ("#ops.2021-01.log", channel("ops")),
            ("Libera-#ops.log", channel("ops")),
            ("#camp-2019.log", channel("camp-2019")),
            ("#python3.11.log", channel("python3.11")),
            ("irc.libera.#node.js.weechatlog.1.gz", channel("node.js")),
            ("irc.libera.##chat.weechatlog", channel("#chat")),
            ("irc.libera.kim.weechatlog", LogKind::OtherBuffer),
            ("irc.server.libera.weechatlog", LogKind::OtherBuffer),
            ("#ops/kim.log", unknown("kim")),
            ("#ops/kim/2021.log", unknown("kim")),
            ("kim-#2.log", unknown("kim-#2")),
            ("kim about #ops.log", unknown("kim about #ops")),
        ] {
            let found = LogName::of(Path::new(path));
            assert_eq!((found.kind, found.day), (expected, None), "{path}");
        }
    }

    #[test]
    fn the_day_can_stand_in_the_name_or_in_the_folders() {
        for path in [
            "#ops.2021-01-05.log",
            "#ops_20210105.log.txt",
            "#ops.05Jan2021.log",
            "#ops.log.2021-01-05",
            "#ops/2021-01-05.log",
            "#ops/2021/2021-01-05.log",
            "#ops/2021/1/5.txt",
            "#ops.tar.gz/2021-01-05.log",
            "2019/2021/01/05/#ops.txt",
            "2021/libera/#ops.01-05.log",
            "2021-01-05.#ops.log",
            "kim_libera_#ops_20210105.log",
            "irc.libera.#ops.2021-01-05.weechatlog",
        ] {
            let expected = LogName {
                kind: LogKind::Channel("ops".to_owned()),
                day: Some(jiff::civil::date(2021, 1, 5)),
            };
            assert_eq!(LogName::of(Path::new(path)), expected, "{path}");
        }
    }
}
