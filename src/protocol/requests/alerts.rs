//! The alerts that an app's messages show, as the node records them.

use serde::{Deserialize, Serialize};

use super::Urgency;
use crate::{Nonce, Refusal, Ts};

/// Maximum alerts in one `record_alerts`, so that it fits into a line.
pub const RECORDED_ALERTS_MAX: usize = 500;

/// A hash that identifies a group of alerts, or the labels of one alert.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(type = "string"))]
#[serde(try_from = "String")]
pub struct AlertKey(String);

/// One firing of an alert.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Firing {
    pub labels: AlertKey,
    /// In whole milliseconds, and no later than [`Firing::START_MAX`].
    pub start: Ts,
    /// A hash of the sender's address. Two senders may have groups with the same key.
    pub sender: u16,
}

/// A message with the alerts that it has announced, as far as they have not ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct AlertMessage {
    pub nonce: Nonce,
    pub alerts: Vec<Firing>,
    /// Absent if the message is not urgent. Any deleted message is resolved.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub urgency: Option<Urgency>,
    /// The seconds since it was sent, by the node's clock.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub age_s: Option<i64>,
    /// The seconds since it was sent or last edited.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub unchanged_s: Option<i64>,
}

/// A change of a few words in a message. The node makes it, because a webhook may not read messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Replacement {
    pub old: String,
    pub new: String,
}

/// A node's answer to the last part of a report.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct StoredReport {
    /// Why its alerts cannot page now. They page as soon as they can.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub waiting: Option<String>,
    /// The names in its `urgent` that would page nobody in the room.
    pub unpageable: Vec<String>,
}

impl AlertKey {
    /// The number of its hexadecimal digits.
    pub const DIGITS: usize = 10;

    pub fn of(text: &str) -> AlertKey {
        AlertKey(blake3::hash(text.as_bytes()).to_hex()[..AlertKey::DIGITS].to_owned())
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl TryFrom<String> for AlertKey {
    type Error = Refusal;

    fn try_from(text: String) -> Result<AlertKey, Refusal> {
        if is_hex(&text, AlertKey::DIGITS) {
            Ok(AlertKey(text))
        } else {
            Err(Refusal::field("key", "needs 10 hexadecimal digits"))
        }
    }
}

impl Replacement {
    /// Replaces the first occurrence. Returns `None` if the text has none.
    pub fn apply(&self, text: &str) -> Option<String> {
        let (before, after) = text.split_once(&self.old)?;
        Some(format!("{before}{}{after}", self.new))
    }
}

impl Firing {
    /// A time in the year 2248.
    pub const START_MAX: Ts = Ts(((1 << 43) - 1) * 1000);

    /// The start that is recorded if none is known. The record has no room for 0.
    pub const UNDATED: Ts = Ts(1000);

    /// The same for an alert that pages. A bridge of the previous release tells a rise to critical by the later start.
    pub const UNDATED_PAGING: Ts = Ts(2000);

    /// Returns the nearest time that a record can hold.
    pub fn storable(time: Ts) -> Ts {
        Ts(time.0 / 1000 * 1000).clamp(Firing::UNDATED, Firing::START_MAX)
    }

    pub fn is_undated(&self) -> bool {
        self.start <= Firing::UNDATED_PAGING
    }

    /// Returns whether both began at the same time, as far as that is known. Their senders are then replicas.
    pub fn has_same_start(&self, other: &Firing) -> bool {
        self.start == other.start || (self.is_undated() && other.is_undated())
    }
}

pub(crate) fn is_hex(text: &str, digits: usize) -> bool {
    text.len() == digits
        && text
            .bytes()
            .all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'))
}
