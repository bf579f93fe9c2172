//! What the node keeps for the user on all devices: preferences, how far the user has read, and saved messages.

use chat_protocol::requests::UserPreferences;
use chat_protocol::{MessageId, Ts, Uid};

use super::purposes::Asked;

#[derive(Clone, Debug, Default)]
pub(crate) struct Personal {
    /// As the node has last named them.
    pub preferences: UserPreferences,
    /// When sending a muted room has last failed, so that the next attempt waits.
    pub muting_failed_at: Option<Ts>,
    /// When the client has last looked which messages are on the screen.
    pub screen_checked_at: Option<Ts>,
}

/// A request about the user's own things. `update/personal.rs` has a case for each.
#[derive(Clone, Debug)]
pub(crate) enum PersonalRequest {
    /// The answer also tells whether the node has the requests of version 0.4.0.
    Preferences,
    /// Changes a preference, and then shows this text.
    Prefer(String),
    PreferAlarms(bool),
    Mute {
        room: String,
        on: bool,
    },
    /// Reads a part of a room, or one message.
    ReadPart,
    /// Reads this room to its end, except for the replies in followed threads.
    ReadFolded(String),
    /// Looks through the saved messages for this one, to save or forget it.
    ToggleSaved {
        id: MessageId,
        before: Option<Ts>,
    },
    /// Saves or forgets a message, and then shows this text.
    Save(String),
    Find {
        serial: u32,
    },
    /// The newest message of the person whose card is open.
    CardMessage(Uid),
    CardPicture,
    /// Sets or removes the user's picture, and then shows this text.
    SetPicture(&'static str),
}

impl From<PersonalRequest> for Asked {
    fn from(request: PersonalRequest) -> Asked {
        Asked::Personal(request)
    }
}
