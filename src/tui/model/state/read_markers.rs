//! The read markers on their way to the node.

use chat_protocol::{Ts, request};

#[derive(Clone, Debug, Default)]
pub(crate) struct ReadMarkers {
    /// When the client has last looked which messages are on the screen.
    pub screen_checked_at: Option<Ts>,
    /// When the client last sent a read marker. The client uses this time to avoid sending one for every new message.
    pub last_sent_at: Option<Ts>,
    /// Read markers of conversations that the user has closed while offline. The client sends them when it is connected
    /// again.
    pub unsent: Vec<request::Read>,
}
