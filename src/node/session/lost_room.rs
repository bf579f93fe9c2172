//! The notice that a session has lost access to a room, or to its name.

use chat_protocol::ServerFrame;

use crate::hub::ChannelKey;

/// A room that a session must leave.
#[derive(Debug)]
pub struct LostRoom {
    /// The channel from which the session has read the room.
    pub channel: ChannelKey,
    /// The frame that tells the client about the loss of the room.
    pub frame: ServerFrame,
}

impl LostRoom {
    /// Returns whether the user may still read the room, but under a new name.
    pub fn has_new_name(&self) -> bool {
        matches!(&self.frame, ServerFrame::Expelled { now: Some(_), .. })
    }

    /// Creates the notice for the client. `now` is the channel from which the user may read the room from now on;
    /// `None` if the user has lost access.
    pub(super) fn new(channel: &ChannelKey, now: Option<ChannelKey>) -> LostRoom {
        LostRoom {
            channel: channel.clone(),
            frame: ServerFrame::Expelled {
                room: channel.room_label().unwrap_or_default(),
                now: now.and_then(|now| now.room_label()),
            },
        }
    }
}
