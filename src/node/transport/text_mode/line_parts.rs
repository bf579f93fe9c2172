//! Formats lines of text: their beginnings and endings, times, and lists.

use std::collections::BTreeMap;

use chat_protocol::Ts;
use chat_protocol::server::UserInfo;
use chat_protocol::text::clean;
use jiff::civil::Date;
use jiff::tz::TimeZone;

/// The line ending that `telnet` and terminals in raw mode need.
const LINE_END: &[u8] = b"\r\n";

/// The beginning of each notice from the server. A message begins with its time instead.
const NOTICE_PREFIX: &str = "-- ";

/// The indentation of a message's continuation lines. It is as wide as the `12:04 ` that begins the first line.
const INDENT: &str = "      ";

pub(super) fn write_notice(out: &mut Vec<u8>, text: &str) {
    write_line(out, &format!("{NOTICE_PREFIX}{text}"));
}

/// Writes the text and a line ending. Removes control characters, so that other users cannot send commands to the
/// terminal. Indents all lines but the first, so that a continuation line cannot pass for a new message.
pub(super) fn write_line(out: &mut Vec<u8>, text: &str) {
    let cleaned = clean(text, true);
    for (at, part) in cleaned.trim_end_matches('\n').split('\n').enumerate() {
        if at > 0 {
            out.extend_from_slice(INDENT.as_bytes());
        }
        out.extend_from_slice(part.as_bytes());
        out.extend_from_slice(LINE_END);
    }
}

/// Shortens another user's text to `chars_max` characters, and makes it one line without control
/// characters.
pub(super) fn excerpt(text: &str, chars_max: usize) -> String {
    let cleaned = clean(text, false);
    if cleaned.chars().count() <= chars_max {
        return cleaned;
    }
    let kept = cleaned.chars().take(chars_max - 1);
    kept.chain(std::iter::once('…')).collect()
}

pub(super) fn write_topic(out: &mut Vec<u8>, room: &str, topic: &str) {
    match topic {
        "" => write_notice(out, &format!("{room} has no topic")),
        topic => write_notice(out, &format!("{room}: {topic}")),
    }
}

/// Formats a time as `12:04`.
pub(super) fn time(ts: Ts, zone: &TimeZone) -> String {
    ts.format(zone, "%H:%M")
}

/// Formats a time as `2026-12-24 12:04`.
pub(super) fn date_time(ts: Ts, zone: &TimeZone) -> String {
    ts.format(zone, "%Y-%m-%d %H:%M")
}

/// Returns the day of a time; `None` if the time is out of range.
pub(super) fn date(ts: Ts, zone: &TimeZone) -> Option<Date> {
    Some(ts.in_zone(zone)?.date())
}

/// Formats a day as `Sunday, 22 November 2026`.
pub(super) fn day(date: Date) -> String {
    date.strftime("%A, %-d %B %Y").to_string()
}

/// Formats a list of users as `alice, bob (away) and 12 more`.
pub(super) fn user_list(
    users: &[UserInfo],
    named_max: usize,
    total: u32,
    is_external: impl Fn(&UserInfo) -> bool,
) -> String {
    let named = users.iter().take(named_max).map(|user| {
        let marks = match (is_external(user), user.away) {
            (true, true) => " (external, away)",
            (true, false) => " (external)",
            (false, true) => " (away)",
            (false, false) => "",
        };
        format!("{}{marks}", user.name)
    });
    let named: Vec<String> = named.collect();
    let more = (total as usize).saturating_sub(named.len());
    match more {
        0 => named.join(", "),
        _ if named.is_empty() => format!("{more}"),
        more => format!("{} and {more} more", named.join(", ")),
    }
}

/// Formats reactions as `👍 alice, bob; 🎉 carol`.
pub(super) fn reactions(by_emoji: &BTreeMap<String, Vec<String>>) -> String {
    let said = by_emoji
        .iter()
        .filter(|(_, names)| !names.is_empty())
        .map(|(emoji, names)| format!("{emoji} {}", names.join(", ")));
    said.collect::<Vec<_>>().join("; ")
}
