//! How people, rooms, message ids and times are written in IRC.

use std::time::Duration;

use chat_protocol::time::{DAY, micros};
use chat_protocol::{ErrorCode, MessageId, Refusal, RoomName, RoomRef, Ts, Uid};
use jiff::Timestamp;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

/// The host of every person. IRC clients never learn an address.
pub const HOST: &str = "chat";

/// The nick of the gateway itself. No user's name has a star.
pub const SERVICE: &str = "*chat";

const ESCAPED_IN_IDS: &AsciiSet = &NON_ALPHANUMERIC.remove(b'.').remove(b'-').remove(b'_');

/// Returns the source of a person's lines.
pub fn mask(name: &str, uid: &Uid) -> String {
    format!("{name}!{uid}@{HOST}")
}

pub fn is_channel(target: &str) -> bool {
    target.starts_with(['#', '&'])
}

/// Returns the room that a channel or a nick stands for.
pub fn room_of(target: &str) -> Result<RoomRef, Refusal> {
    match target.strip_prefix('#') {
        Some(name) => RoomName::parse(name).map(RoomRef::Room),
        None if target.starts_with('&') => RoomRef::parse(target),
        None => RoomRef::parse(&format!("@{target}")),
    }
}

/// Like [`room_of`], but refuses a nick.
pub fn channel_of(target: &str) -> Result<RoomRef, Refusal> {
    let message = "a channel's name begins with # or &";
    if is_channel(target) {
        room_of(target)
    } else {
        Err(Refusal::new(ErrorCode::BadRoom, message))
    }
}

/// Returns the channel or nick for a room as frames name it.
pub fn target_of(room: &str) -> String {
    match room.strip_prefix('@') {
        Some(nick) => nick.to_owned(),
        None if room.starts_with('&') => room.to_owned(),
        None => format!("#{room}"),
    }
}

pub fn format_id(id: &MessageId) -> String {
    utf8_percent_encode(id.as_str(), ESCAPED_IN_IDS).to_string()
}

pub fn parse_id(msgid: &str) -> Option<MessageId> {
    MessageId::parse(&percent_decode_str(msgid).decode_utf8().ok()?).ok()
}

/// Returns a time as IRCv3 writes it, in milliseconds.
pub fn format_time(ts: Ts) -> String {
    format!("{:.3}", timestamp(ts))
}

/// Parses `timestamp=…`, and returns the start of that millisecond.
pub fn parse_timestamp(param: &str) -> Option<Ts> {
    let time: Timestamp = param.strip_prefix("timestamp=")?.parse().ok()?;
    Some(millisecond_start(Ts(time.as_microsecond().max(0))))
}

pub fn millisecond_start(ts: Ts) -> Ts {
    Ts(ts.0 - ts.0.rem_euclid(1_000))
}

/// Returns the last microsecond of the millisecond.
pub fn millisecond_end(ts: Ts) -> Ts {
    millisecond_start(ts) + Duration::from_micros(999)
}

/// Returns a time for people, in UTC, with the date unless that is the date of `now`.
pub fn clock_time(ts: Ts, now: Ts) -> String {
    let day = |ts: Ts| ts.0.div_euclid(micros(DAY));
    let format = if day(ts) == day(now) {
        "%H:%M"
    } else {
        "%Y-%m-%d %H:%M"
    };
    timestamp(ts).strftime(format).to_string()
}

fn timestamp(ts: Ts) -> Timestamp {
    Timestamp::from_microsecond(ts.0).unwrap_or_default()
}

/// Returns whether a text matches a pattern with `*` and `?`, without regard to ASCII case.
pub fn matches_pattern(pattern: &str, text: &str) -> bool {
    let pattern = Vec::from_iter(pattern.chars());
    let text = Vec::from_iter(text.chars());
    let mut in_pattern = 0;
    let mut in_text = 0;
    // Where to go on if the last star has to take one more character.
    let mut retry = None;
    while in_text < text.len() {
        match (pattern.get(in_pattern), retry) {
            (Some('*'), _) => {
                in_pattern += 1;
                retry = Some((in_pattern, in_text + 1));
            }
            (Some(c), _) if *c == '?' || c.eq_ignore_ascii_case(&text[in_text]) => {
                in_pattern += 1;
                in_text += 1;
            }
            (_, Some(next)) => {
                (in_pattern, in_text) = next;
                retry = Some((in_pattern, in_text + 1));
            }
            (_, None) => return false,
        }
    }
    pattern[in_pattern..].iter().all(|c| *c == '*')
}
