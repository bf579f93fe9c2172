//! The events in the log: messages and their changes, reactions, and topics.

use serde::{Deserialize, Serialize};

use crate::ids::{MessageId, Nonce, Origin, Seq, Uid};
use crate::names::{RoomKey, UserName};
use crate::text::Text;
use crate::time::Ts;

/// An entry of the log, as nodes store and exchange it. It never changes, except that its content can be erased.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// The log that has the event.
    pub origin: Origin,
    /// The event's number in that log, from 1.
    pub seq: Seq,
    /// The time that orders the event among those of all logs.
    pub ts: Ts,
    /// The room or direct conversation.
    pub room: RoomKey,
    /// The user who created the event.
    pub uid: Uid,
    /// The user's name when the event was created.
    pub name: UserName,
    /// Events with the same `(uid, nonce)` are the same event, whichever node accepted them.
    pub nonce: Nonce,
    /// The message, or the change.
    pub body: Body,
}

/// The content of an event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Body {
    /// A message; its id follows from the event's `uid` and `nonce`.
    Message {
        /// The text as its author wrote it.
        text: Text,
        /// The message that this one answers.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        reply_to: Option<MessageId>,
    },
    /// A new text for the message `id`.
    Edit {
        /// The message that it changes.
        id: MessageId,
        /// The text as its author wrote it.
        text: Text,
    },
    /// The final deletion of the message `id`.
    Delete {
        /// The message that it changes.
        id: MessageId,
    },
    /// A reaction to the message `id`, added or removed.
    React {
        /// The message that it changes.
        id: MessageId,
        /// The reaction.
        emoji: String,
        /// False removes the reaction.
        on: bool,
    },
    /// The room's new topic.
    Topic {
        /// The new topic.
        topic: String,
    },
}

impl Body {
    /// Returns the body that replaces an expired event's content. The event itself stays, because a log has no gaps. No
    /// real message has an empty text.
    pub fn tombstone() -> Body {
        Body::Message {
            text: Text::stored(String::new()),
            reply_to: None,
        }
    }

    /// Returns whether the event has expired, and only keeps its place in the log.
    pub fn is_tombstone(&self) -> bool {
        matches!(self, Body::Message { text, .. } if text.as_str().is_empty())
    }
}

impl Event {
    /// Returns the id of the message that this event creates or changes; `None` for a topic.
    pub fn message_id(&self) -> Option<MessageId> {
        match &self.body {
            Body::Message { .. } => Some(MessageId::new(&self.uid, &self.nonce)),
            Body::Edit { id, .. } | Body::Delete { id } | Body::React { id, .. } => {
                Some(id.clone())
            }
            Body::Topic { .. } => None,
        }
    }
}
