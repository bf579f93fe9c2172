//! The frames with what a person keeps for themselves on all devices: preferences and saved messages.

use serde::{Deserialize, Serialize};

use crate::Ts;
use crate::server::Message;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct UserPreferences {
    /// Rooms and conversations.
    pub favourites: Vec<String>,
    /// In these, only mentions count as unread.
    pub muted: Vec<String>,
    /// Whether the user's name without `@` notifies them within a sentence too.
    pub bare_names: bool,
    /// Whether urgent messages notify in quiet hours and pauses.
    pub urgent_when_quiet: bool,
    /// True if the messages about new alarms do so too.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub alarms_when_quiet: Option<bool>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct SavedMessage {
    pub message: Message,
    pub saved_at: Ts,
    /// Absent without a reminder, and once that was sent.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub remind_at: Option<Ts>,
}
