//! Tells a message about a new alarm from the chat's other messages, such as reminders.

use crate::MessageId;

/// The app that sends the chat's own messages.
pub const ALARMS_APP_UID: &str = "alarms";

/// The nonce of a message about a new alarm begins with this.
pub const ALARM_NONCE_PREFIX: &str = "alarm-";

pub fn is_alarm_message(id: &MessageId) -> bool {
    let parts = id.as_str().split_once('.');
    parts.is_some_and(|(uid, nonce)| uid == ALARMS_APP_UID && nonce.starts_with(ALARM_NONCE_PREFIX))
}
