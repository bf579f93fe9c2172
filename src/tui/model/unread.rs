//! The messages and mentions that the user has not seen.

use std::collections::HashMap;

use serde::{Deserialize, Serialize};

use crate::protocol::server::Message;
use crate::protocol::{MessageId, Origin, Seq, Ts};

pub type UnreadSet = HashMap<MessageId, UnreadMessage>;

/// The parts of an unread message that tell whether a read marker or a node's count includes it.
#[derive(Clone, Debug)]
pub struct UnreadMessage {
    pub(crate) ts: Ts,
    pub(crate) origin: Origin,
    pub(crate) seq: Seq,
}

impl From<&Message> for UnreadMessage {
    fn from(message: &Message) -> UnreadMessage {
        let (ts, origin, seq) = (message.ts, message.origin.clone(), message.seq);
        UnreadMessage { ts, origin, seq }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mention {
    pub id: MessageId,
    pub room: String,
    /// Whether the user has skipped this mention and read the room's newest messages. The room's unread count does not
    /// include a skipped mention.
    #[serde(default)]
    pub passed: bool,
}
