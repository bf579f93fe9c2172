//! The settings of notifications, as clients and nodes exchange them.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Not;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};

use crate::requests::IgnoredUser;
use crate::{RoomKey, Ts};

/// Which messages of a room notify a user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum NotifyLevel {
    All,
    Mentions,
    None,
}

/// A *target* is an address to which the nodes send a user's notifications.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum TargetKind {
    Web,
    Ntfy,
    Mail,
}

/// The messages whose room, author and text a target gets. Of the others it learns only that they exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum TargetText {
    All,
    /// Those in open rooms.
    Open,
    None,
}

/// Everything that decides how a user is notified.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct NotifySettings {
    pub words: Vec<String>,
    pub ignore: Vec<IgnoredUser>,
    /// False until the user has set `words` or `ignore`.
    pub stored: bool,
    /// The rooms whose level is not their default.
    #[serde(default)]
    pub levels: BTreeMap<String, NotifyLevel>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub paused_until: Option<Ts>,
    /// Absent if the user has never set quiet hours, and empty if the user has turned them off.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub quiet: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub zone: Option<String>,
    /// The kinds of target that this node offers.
    #[serde(default)]
    pub kinds: Vec<TargetKind>,
    /// The public key with which a browser subscribes to Web Push.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub key: Option<String>,
    /// The oldest first.
    #[serde(default)]
    pub targets: Vec<TargetInfo>,
    /// In the answer to `notify_target`, the id of the target that it has added or named.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub target: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub tests: Option<Vec<TestResult>>,
}

/// A target without its address and keys.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct TargetInfo {
    pub id: String,
    pub kind: TargetKind,
    /// The service's host, or a shortened mail address.
    pub name: String,
    pub text: TargetText,
    #[serde(skip_serializing_if = "Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub only_urgent: bool,
    /// Whether the asking device has added the target. Only answers have it.
    #[serde(skip_serializing_if = "Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub this_device: bool,
    /// Whether a mail address still waits for its code.
    #[serde(skip_serializing_if = "Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub unconfirmed: bool,
    /// When the Acknowledge button of a test or a page was last pressed on it. Only one press in a day is stored.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub confirmed_at: Option<Ts>,
    /// Why this node's last attempt has failed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub problem: Option<String>,
}

/// The answer of a target's service to a test.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct TestResult {
    pub id: String,
    pub ok: bool,
    pub answer: String,
    /// Set if the test has an Acknowledge button, which confirms the target.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub has_button: Option<bool>,
}

/// The hours of each day in which nothing notifies a user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QuietHours {
    /// `from` and `until` are minutes since midnight; `until` is exclusive.
    from: u16,
    until: u16,
}

impl NotifyLevel {
    pub fn default_in(room: &RoomKey) -> NotifyLevel {
        match room {
            RoomKey::Room(name) if !name.is_of_conversation() => NotifyLevel::Mentions,
            RoomKey::Room(_) | RoomKey::Direct(..) => NotifyLevel::All,
        }
    }
}

impl QuietHours {
    /// Parses hours such as `22:00-07:00` or `22-7`.
    pub fn parse(text: &str) -> Option<QuietHours> {
        let (from, until) = text.split_once(['-', '–'])?;
        let from = minutes(from)?;
        let until = minutes(until)?;
        (from != until).then_some(QuietHours { from, until })
    }

    /// Returns whether the minute of the day is in these hours, which may span midnight.
    pub fn contains(self, minute: u16) -> bool {
        if self.from < self.until {
            (self.from..self.until).contains(&minute)
        } else {
            minute >= self.from || minute < self.until
        }
    }

    /// If the time lies in these hours, returns when they end.
    pub fn end_after(self, ts: Ts, zone: &TimeZone) -> Option<Ts> {
        let time = Timestamp::from_microsecond(ts.0).ok()?;
        let local = zone.to_datetime(time);
        let minute = local.hour() as u16 * 60 + local.minute() as u16;
        let day = if !self.contains(minute) {
            return None;
        } else if minute < self.until {
            local.date()
        } else {
            local.date().tomorrow().ok()?
        };
        let end = day.at((self.until / 60) as i8, (self.until % 60) as i8, 0, 0);
        // At the end of summer time, the clocks show one hour twice.
        let end = zone.to_ambiguous_timestamp(end);
        let mut ends = [end.compatible(), end.later()].into_iter().flatten();
        Some(Ts(ends.find(|end| *end > time)?.as_microsecond()))
    }
}

impl fmt::Display for QuietHours {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let clock = |minutes: u16| format!("{:02}:{:02}", minutes / 60, minutes % 60);
        write!(f, "{}-{}", clock(self.from), clock(self.until))
    }
}

fn minutes(text: &str) -> Option<u16> {
    let text = text.trim();
    let (hours, past) = text.split_once(':').unwrap_or((text, "0"));
    let digits = |text: &str| {
        let is_plain = text.len() <= 2 && text.bytes().all(|b| b.is_ascii_digit());
        is_plain.then(|| text.parse::<u16>().ok()).flatten()
    };
    let hours = digits(hours)?;
    let past = digits(past)?;
    (hours < 24 && past < 60).then_some(hours * 60 + past)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the end of the quiet hours in Berlin. Both times are in UTC.
    fn end_of(hours: &str, time: &str) -> Option<String> {
        let berlin = TimeZone::posix("CET-1CEST,M3.5.0,M10.5.0/3").unwrap();
        let time: Timestamp = format!("2026-{time}Z").parse().unwrap();
        let hours = QuietHours::parse(hours).unwrap();
        let end = hours.end_after(Ts(time.as_microsecond()), &berlin)?;
        let end = Timestamp::from_microsecond(end.0).unwrap();
        Some(end.strftime("%m-%dT%H:%M").to_string())
    }

    #[test]
    fn quiet_hours_hold_over_midnight_and_both_changes_of_the_clocks() {
        for (hours, time, end) in [
            ("22-7", "01-10T20:59", None),
            ("22-7", "01-10T21:00", Some("01-11T06:00")),
            ("22-7", "01-11T05:59", Some("01-11T06:00")),
            ("22-7", "01-11T06:00", None),
            ("12:30-13:15", "01-11T11:45", Some("01-11T12:15")),
            ("22-7", "03-28T21:30", Some("03-29T05:00")),
            ("22-7", "03-29T05:30", None),
            ("22-7", "10-24T20:30", Some("10-25T06:00")),
            ("22:00-02:30", "10-25T00:15", Some("10-25T00:30")),
            ("22:00-02:30", "10-25T01:15", Some("10-25T01:30")),
        ] {
            assert_eq!(end_of(hours, time).as_deref(), end, "{hours} at {time}");
        }
    }

    #[test]
    fn quiet_hours_are_two_different_times_of_the_day() {
        let shown = QuietHours::parse("22 - 7:5").unwrap().to_string();
        assert_eq!(shown, "22:00-07:05");
        for wrong in ["", "22", "7-7", "22-24", "22:60-7", "+1-7", "night"] {
            assert_eq!(QuietHours::parse(wrong), None, "{wrong}");
        }
    }
}
