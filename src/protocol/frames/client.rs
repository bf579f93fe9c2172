//! The frames that a client sends.

use std::fmt;

use serde::{Deserialize, Serialize, Serializer};

use crate::ClientFrameExt;
use crate::accounts::{AccountRequest, TicketCode};
use crate::ids::{MessageId, Nonce, Ts, VersionVector};
use crate::names::{RoomRef, UserName};
use crate::requests::Rate;
use crate::text::Text;

/// The id that a client gives to a request (the field `re`). The response to the request carries the same id.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(untagged)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum Re {
    Number(i64),
    /// A text of at most 64 bytes.
    Text(String),
}

/// A frame with its request id.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Request {
    #[serde(flatten)]
    pub frame: ClientFrame,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub re: Option<Re>,
}

impl Request {
    /// Returns one line of JSON with its line end. This is the inverse of [`decode`](crate::decode::decode).
    pub fn encode(&self) -> Vec<u8> {
        let mut line = serde_json::to_vec(self).expect("plain data always becomes JSON");
        line.push(b'\n');
        line
    }
}

/// The identity with which a client opens its session.
#[derive(Clone, PartialEq, Serialize)]
#[serde(untagged)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub enum Claim {
    /// Without a password: a new guest with this name. With a password: the member to whom the name belongs.
    Name {
        #[serde(serialize_with = "serialize_name")]
        name: UserName,
        #[serde(skip_serializing_if = "Option::is_none")]
        password: Option<String>,
    },
    /// Signs in with a token from an earlier session, as that session's user. If `name` is set, the user is renamed.
    Token {
        token: String,
        #[serde(
            skip_serializing_if = "Option::is_none",
            serialize_with = "serialize_optional_name"
        )]
        name: Option<UserName>,
    },
    /// A ticket. Depending on its kind, it signs in another device of a user, lets a new member in (with a name and a
    /// password), or lets a user choose a new password.
    Ticket {
        #[cfg_attr(test, ts(type = "string"))]
        ticket: TicketCode,
        #[serde(
            skip_serializing_if = "Option::is_none",
            serialize_with = "serialize_optional_name"
        )]
        name: Option<UserName>,
        #[serde(skip_serializing_if = "Option::is_none")]
        password: Option<String>,
    },
}

/// Leaves out secrets, so that no log contains them.
impl fmt::Debug for Claim {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Claim::Name { name, .. } => write!(f, "Name({name})"),
            Claim::Token { name, .. } => write!(f, "Token({name:?})"),
            Claim::Ticket { name, .. } => write!(f, "Ticket({name:?})"),
        }
    }
}

/// Serializes a name as users write it. `UserName` itself serializes to the encoded form that nodes store and exchange.
pub(crate) fn serialize_name<S: Serializer>(name: &UserName, to: S) -> Result<S::Ok, S::Error> {
    to.collect_str(name)
}

fn serialize_optional_name<S: Serializer>(
    name: &Option<UserName>,
    to: S,
) -> Result<S::Ok, S::Error> {
    name.as_ref().map(ToString::to_string).serialize(to)
}

/// A client's request, one line of JSON. [`decode`](crate::decode::decode) creates it and checks every value.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub enum ClientFrame {
    /// Opens the session. `admin` is the node's administrator token. `brief` is for a script that sends something and
    /// disconnects: the user then appears in no user list, and the name stays free for others.
    UserJoin {
        #[serde(flatten)]
        claim: Claim,
        #[serde(skip_serializing_if = "Option::is_none")]
        admin: Option<String>,
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
        brief: bool,
    },
    /// A `user_join` that has the field `device`. It is a second variant, because programs write out all fields of the
    /// first. A match for `user_join` has to name both.
    #[serde(rename = "user_join")]
    UserJoinWithDevice {
        #[serde(flatten)]
        claim: Claim,
        #[serde(skip_serializing_if = "Option::is_none")]
        admin: Option<String>,
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
        brief: bool,
        /// A description such as `Firefox on Linux`, for the user's list of devices.
        device: String,
    },
    /// Enters `room`, and creates it if necessary. With `since`, the answer contains the events that the client missed.
    Join {
        room: RoomRef,
        #[serde(skip_serializing_if = "Option::is_none")]
        since: Option<VersionVector>,
        #[serde(skip_serializing_if = "Option::is_none")]
        limit: Option<usize>,
    },
    Leave {
        room: RoomRef,
    },
    /// Removes a room, so that room lists no longer show it. The room must have no messages and no other users.
    RemoveRoom {
        room: RoomRef,
    },
    /// Sends `text` to `room`. If a client repeats the frame with the same `nonce`, the message is stored only once.
    Send {
        room: RoomRef,
        text: Text,
        #[serde(skip_serializing_if = "Option::is_none")]
        nonce: Option<Nonce>,
        #[serde(skip_serializing_if = "Option::is_none")]
        reply_to: Option<MessageId>,
        #[serde(skip_serializing_if = "Option::is_none")]
        after: Option<Ts>,
    },
    Edit {
        room: RoomRef,
        id: MessageId,
        text: Text,
        #[serde(skip_serializing_if = "Option::is_none")]
        nonce: Option<Nonce>,
        #[serde(skip_serializing_if = "Option::is_none")]
        after: Option<Ts>,
    },
    Delete {
        room: RoomRef,
        id: MessageId,
        #[serde(skip_serializing_if = "Option::is_none")]
        nonce: Option<Nonce>,
        #[serde(skip_serializing_if = "Option::is_none")]
        after: Option<Ts>,
    },
    React {
        room: RoomRef,
        id: MessageId,
        emoji: String,
        on: bool,
        #[serde(skip_serializing_if = "Option::is_none")]
        nonce: Option<Nonce>,
        #[serde(skip_serializing_if = "Option::is_none")]
        after: Option<Ts>,
    },
    Topic {
        room: RoomRef,
        topic: String,
        #[serde(skip_serializing_if = "Option::is_none")]
        nonce: Option<Nonce>,
        #[serde(skip_serializing_if = "Option::is_none")]
        after: Option<Ts>,
    },
    History {
        room: RoomRef,
        #[serde(flatten, skip_serializing_if = "HistoryRange::is_newest")]
        range: HistoryRange,
        #[serde(skip_serializing_if = "Option::is_none")]
        limit: Option<usize>,
    },
    Typing {
        room: RoomRef,
        on: bool,
    },
    /// Marks as read the room's events that the version vector `since` covers.
    Read {
        room: RoomRef,
        since: VersionVector,
    },
    Search {
        query: String,
        #[serde(skip_serializing_if = "Option::is_none")]
        room: Option<RoomRef>,
        #[serde(skip_serializing_if = "Option::is_none")]
        before: Option<Ts>,
        #[serde(skip_serializing_if = "Option::is_none")]
        limit: Option<usize>,
    },
    Rooms,
    Who {
        room: RoomRef,
    },
    Away {
        on: bool,
    },
    Ping,
    /// Requests statistics of `node`: a node's name, or `*` for all nodes. If `every` is set, the node repeats the
    /// answer at that interval, in milliseconds. An interval of 0 stops the repetition.
    Stats {
        #[serde(skip_serializing_if = "Option::is_none")]
        every: Option<u64>,
        #[serde(skip_serializing_if = "Option::is_none")]
        node: Option<String>,
    },
    Quit,
    /// A request about people, such as a new password.
    #[serde(untagged)]
    Account(AccountRequest),
}

/// The part of a room's history that the client requests.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum HistoryRange {
    Newest,
    /// The newest messages before this time.
    Before(Ts),
    /// The oldest messages after this time.
    After(Ts),
    /// This message and the newest ones before it: the page that ends with this message.
    #[serde(rename = "id")]
    UpTo(MessageId),
    /// The oldest events that a client with this version vector does not have.
    Since(VersionVector),
}

impl HistoryRange {
    fn is_newest(&self) -> bool {
        *self == HistoryRange::Newest
    }
}

impl ClientFrame {
    /// Returns the `user_join` with these fields.
    pub fn user_join(
        claim: Claim,
        admin: Option<String>,
        brief: bool,
        device: Option<String>,
    ) -> ClientFrame {
        match device {
            None => ClientFrame::UserJoin {
                claim,
                admin,
                brief,
            },
            Some(device) => ClientFrame::UserJoinWithDevice {
                claim,
                admin,
                brief,
                device,
            },
        }
    }

    /// Returns whether the frame writes an event to the log. Nodes have one rate limit for such writes, and another for
    /// all other requests.
    pub fn is_write(&self) -> bool {
        self.rule().rate == Rate::Write
    }
}
