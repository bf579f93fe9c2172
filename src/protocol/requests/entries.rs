//! The items of the lists in the frames about unread messages, people and threads.

use std::ops::Not;

use serde::{Deserialize, Serialize};

use crate::server::Message;
use crate::{MessageId, Ts, Uid};

/// The reaction that pins a message.
pub const PIN: &str = "📌";

/// The nonce of a question for approval, which `chat ask` sends, begins with this word and a hyphen.
pub const APPROVAL_NONCE_WORD: &str = "ask";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct UnreadMessage {
    pub message: Message,
    /// Whether the message notifies the user, as each one in a conversation does.
    pub mention: bool,
    /// The first message of a reply's thread.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub thread: Option<MessageId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Reaction {
    pub emoji: String,
    pub user: NamedUser,
}

/// A user's unread counts in one room.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct RoomUnread {
    pub room: String,
    pub membership: Membership,
    /// The unread messages, mentions included.
    pub count: u32,
    pub mentions: u32,
    /// Those of `mentions` that a followed thread counts as unread too. Present if the request had `folded`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub in_threads: Option<u32>,
    /// True if `folded` has left out replies that the room's read marker does not cover.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub has_folded: Option<bool>,
    /// The oldest unread message.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub first: Option<FirstUnread>,
    /// The time of the room's newest message; 0 if it has none.
    pub last: Ts,
    /// The other people of a conversation; absent for a room.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub people: Option<Vec<NamedUser>>,
}

/// Whether a room is one of the user's rooms.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum Membership {
    /// All devices of the user have the room open.
    Member,
    /// The user has left the room, and all devices close it.
    Left,
    /// The user has never joined the room.
    Outside,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct FirstUnread {
    pub id: MessageId,
    pub ts: Ts,
}

/// A user's id and present name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct NamedUser {
    pub name: String,
    pub uid: Uid,
}

/// Somebody whose messages a user does not want to see.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct IgnoredUser {
    pub name: String,
    pub uid: Uid,
    /// Whether messages under the name are hidden too. That is so for a guest, who can come back with another id.
    #[serde(skip_serializing_if = "Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub by_name: bool,
}

/// A person in the directory.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct Person {
    pub name: String,
    pub uid: Uid,
    pub presence: PersonPresence,
    #[serde(skip_serializing_if = "Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub guest: bool,
    /// Whether the person sees only the rooms to which they were added.
    #[serde(skip_serializing_if = "Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub external: bool,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub full_name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub status: Option<String>,
    /// From this time on, clients hide the status.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub status_until: Option<Ts>,
    /// The end of the pause or of the quiet hours that are running.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub dnd_until: Option<Ts>,
    /// When the person has set their profile picture; absent without one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub picture: Option<Ts>,
}

impl Person {
    pub fn status_at(&self, now: Ts) -> Option<&str> {
        self.status
            .as_deref()
            .filter(|_| self.status_until.is_none_or(|until| now < until))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum PersonPresence {
    Online,
    Away,
    Offline,
    /// The person was removed from the chat. Only a notice of that change has such an entry.
    Removed,
}

/// The replies to a message, with the replies to those.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct ThreadSummary {
    /// The first message.
    pub id: MessageId,
    /// The replies that are not deleted.
    pub replies: u32,
    /// The first few people who have replied.
    pub people: Vec<NamedUser>,
    /// The time of the newest reply.
    pub last: Ts,
}
