//! What the node keeps for the user on all devices: preferences, how far the user has read, and saved messages.

use chat_protocol::Ts;
use chat_protocol::requests::UserPreferences;

#[derive(Clone, Debug, Default)]
pub(crate) struct Personal {
    /// As the node has last named them.
    pub preferences: UserPreferences,
    /// When sending a muted room has last failed, so that the next attempt waits.
    pub muting_failed_at: Option<Ts>,
    /// When the client has last looked which messages are on the screen.
    pub screen_checked_at: Option<Ts>,
}
