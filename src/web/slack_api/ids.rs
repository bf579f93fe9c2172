//! Slack's forms of ids and times. Libraries tell the kind of an id by its first letter, and expect upper case.

use chat_markup::slack_markup::Names;
use chat_protocol::{Ts, Uid, UserName};
use data_encoding::{HEXUPPER, HEXUPPER_PERMISSIVE};

/// A bridge serves one team.
pub(super) const TEAM: &str = "TCHAT";

const MICROSECOND_DIGITS: usize = 6;

/// A longer number is a time in milliseconds or microseconds, and so a mistake.
const SECOND_DIGITS_MAX: usize = 12;

/// Scripts write a row of nines for "no end". Nodes take no time that JavaScript cannot hold exactly.
const SECONDS_MAX: i64 = 9_000_000_000;

pub(super) fn user(uid: &Uid) -> String {
    with_prefix('U', uid.as_str())
}

pub(super) fn bot(uid: &Uid) -> String {
    with_prefix('B', uid.as_str())
}

pub(super) fn app(uid: &Uid) -> String {
    with_prefix('A', uid.as_str())
}

pub(super) fn channel(room_id: &str) -> String {
    with_prefix('C', room_id)
}

/// Returns the id of the app's conversation with a user.
pub(super) fn direct(uid: &str) -> String {
    with_prefix('D', uid)
}

/// The id holds the group's name, so that an app that only sends can mention the group by it too.
pub(super) fn group(name: &str) -> String {
    format!("S{}", to_hex(name))
}

/// The names that a webhook's text can mention by id: only groups, because their ids need no lookup.
pub(crate) struct GroupNames;

impl Names for GroupNames {
    fn user(&self, _: &str) -> Option<String> {
        None
    }

    fn channel(&self, _: &str) -> Option<String> {
        None
    }

    fn group(&self, id: &str) -> Option<String> {
        parse_group(id)
    }
}

pub(super) fn parse_group(id: &str) -> Option<String> {
    Some(
        UserName::parse(&from_hex(id.strip_prefix('S')?)?)
            .ok()?
            .to_string(),
    )
}

pub(super) fn to_hex(text: &str) -> String {
    HEXUPPER.encode(text.as_bytes())
}

pub(super) fn from_hex(digits: &str) -> Option<String> {
    String::from_utf8(HEXUPPER_PERMISSIVE.decode(digits.as_bytes()).ok()?).ok()
}

/// Returns the user of an id that begins with one of these letters.
pub(super) fn parse_user(id: &str, prefixes: &[char]) -> Option<Uid> {
    let rest = id
        .strip_prefix(prefixes)
        .filter(|rest| !rest.contains(char::is_lowercase))?;
    Uid::parse(&rest.to_ascii_lowercase()).ok()
}

pub(super) fn ts(ts: Ts) -> String {
    format!("{}.{:06}", ts.0 / 1_000_000, ts.0 % 1_000_000)
}

/// Also takes whole seconds, and any number of decimals, as scripts write a time.
pub(super) fn parse_ts(text: &str) -> Option<Ts> {
    let (seconds, decimals) = text.split_once('.').unwrap_or((text, ""));
    if !seconds
        .bytes()
        .chain(decimals.bytes())
        .all(|byte| byte.is_ascii_digit())
    {
        return None;
    }
    let seconds = seconds
        .parse::<i64>()
        .ok()
        .filter(|_| seconds.len() <= SECOND_DIGITS_MAX)?;
    let micros = format!("{decimals:0<MICROSECOND_DIGITS$.MICROSECOND_DIGITS$}");
    Some(Ts(
        seconds.min(SECONDS_MAX) * 1_000_000 + micros.parse::<i64>().ok()?
    ))
}

fn with_prefix(prefix: char, id: &str) -> String {
    format!("{prefix}{}", id.to_ascii_uppercase())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_keeps_its_microseconds() {
        assert_eq!(ts(Ts(1_798_507_240_000_498)), "1798507240.000498");
        for (text, micros) in [
            ("1798507240.000498", Some(1_798_507_240_000_498)),
            ("1798507240.5", Some(1_798_507_240_500_000)),
            ("1798507240.1234567", Some(1_798_507_240_123_456)),
            ("0", Some(0)),
            ("9999999999", Some(SECONDS_MAX * 1_000_000)),
            ("1798507240000498", None),
            ("-1", None),
            ("1.é", None),
        ] {
            assert_eq!(parse_ts(text), micros.map(Ts), "{text}");
        }
    }
}
