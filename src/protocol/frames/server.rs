//! The larger frames that a server sends, and their parts. The node and the Rust clients share these types, and `ts-rs` generates the browser's
//! TypeScript types from them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::accounts::Access;
use crate::error::{ErrorCode, Refusal};
use crate::fact::Rank;
use crate::ids::{MessageId, Nonce, Origin, Seq, Uid, VersionVector};
use crate::limits::Limits;
use crate::names::RoomRef;
use crate::time::Ts;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct Connect {
    pub protocol: u32,
    /// Program and version, such as `chat/0.8.0`.
    pub server: String,
    /// The node's name.
    pub node: String,
    /// The node's wall clock.
    pub time: Ts,
    pub limits: Limits,
    /// Whether this connection is safe from eavesdropping, so that a client may send passwords over it.
    #[serde(skip_serializing_if = "is_false", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub secure: bool,
    /// Whether only members and people with an invitation get in.
    #[serde(skip_serializing_if = "Access::is_open", default)]
    #[cfg_attr(test, ts(optional, as = "Option<Access>"))]
    pub access: Access,
    /// Present if the client may upgrade this plain-text connection by starting a TLS handshake. The value is the
    /// SHA-256 of the node's TLS public key, in 64 lower-case hexadecimal digits. On TCP only.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub tls: Option<String>,
    /// Tells a person who sees this line in `telnet` what to type. On TCP only.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub hint: Option<String>,
}

/// The answer to a sign-in.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct Session {
    /// The user's visible name.
    pub user: String,
    /// The user's id, which outlasts changes of the name.
    pub uid: Uid,
    /// Whether the user has no password. The name of a guest is free again ten minutes after the user has left.
    pub guest: bool,
    /// The user's role in the chat.
    #[serde(skip_serializing_if = "Rank::is_guest", default)]
    #[cfg_attr(test, ts(optional, as = "Option<Rank>"))]
    pub rank: Rank,
    /// `admin` if the client has sent the node's administrator token, else `user`.
    pub role: Role,
    /// A token that opens a session of the same user on any node.
    pub token: String,
    /// The name of the node that serves the session.
    pub node: String,
    /// For a user who signed in with an invitation: the invitation's rooms, which the client then joins. For an app
    /// (bot): the rooms to which it may send.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[cfg_attr(test, ts(optional, as = "Option<Vec<String>>"))]
    pub rooms: Vec<RoomRef>,
    /// For an app: the node's time, with which a bridge dates the reports of alerts.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub time: Option<Ts>,
    /// The user's previous name, if it is still reserved. Other people can still mention the user by that name.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub former: Option<String>,
    /// HTTP only: the value for `Authorization: Bearer` in later requests.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub poll: Option<String>,
    /// Not on the wire: the client library fills in the fingerprint of the key that the node has presented. `None` on a
    /// connection without TLS.
    #[serde(skip)]
    pub node_key: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum Role {
    User,
    Admin,
}

/// A user in a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct UserInfo {
    pub name: String,
    pub uid: Uid,
    #[serde(skip_serializing_if = "is_false", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub away: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct Room {
    pub room: String,
    pub topic: String,
    pub private: bool,
    /// Whether this request created the room. If the user expected an existing room, the name is misspelt.
    #[serde(skip_serializing_if = "is_false", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub created: bool,
    /// The number of days after which the room's messages are deleted; absent if they are kept for good.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub retention: Option<u32>,
    /// Users online in the room, across the whole cluster.
    pub total: u32,
    /// The first hundred users in the room.
    pub users: Vec<UserInfo>,
    /// The messages in order, oldest first.
    pub messages: Vec<Message>,
    /// Edits and deletions that have reached this node before the messages that they change. The client applies an
    /// update if it already got the message from another node, and ignores the update otherwise.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[cfg_attr(test, ts(optional, as = "Option<Vec<MessageUpdate>>"))]
    pub updates: Vec<MessageUpdate>,
    /// Whether the room has more messages than this answer contains: older ones by default, newer ones if the request
    /// had a `since`. The client fetches them with `history`.
    pub more: bool,
    /// Tells which events the client has after this answer. When the client joins the room again, it sends this as
    /// `since`, and gets only what it has missed.
    pub since: VersionVector,
    /// The version vector up to which the user has read the room.
    pub read: VersionVector,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct Done {
    /// The position of the event that the request wrote: `ts`, `origin` and `seq`. All three are absent if it wrote
    /// none.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub ts: Option<Ts>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub origin: Option<Origin>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub seq: Option<Seq>,
}

impl Done {
    /// Returns the answer to a request that wrote the event at `place`.
    pub fn at(place: Place) -> Done {
        Done {
            ts: Some(place.ts),
            origin: Some(place.origin),
            seq: Some(place.seq),
        }
    }
}

/// An event's position: its time, the log (`origin`) that contains it, and its number there.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    /// The event's time.
    pub ts: Ts,
    /// The log that has the event.
    pub origin: Origin,
    /// The event's number in that log.
    pub seq: Seq,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct UserJoined {
    pub room: String,
    pub user: UserInfo,
    pub total: u32,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct UserLeft {
    pub room: String,
    /// The user's name.
    pub user: String,
    pub uid: Uid,
    /// `quit`, `leave`, `lost`, or one of the reasons in `disconnect` frames.
    pub reason: String,
    pub total: u32,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct UserListUpdate {
    pub room: String,
    pub total: u32,
    /// Users who have entered the room, or changed their name or away state, since the last `user_list_update`.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[cfg_attr(test, ts(optional, as = "Option<Vec<UserInfo>>"))]
    pub joined: Vec<UserInfo>,
    /// Users who have left the room since the last `user_list_update`.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[cfg_attr(test, ts(optional, as = "Option<Vec<Uid>>"))]
    pub left: Vec<Uid>,
    /// All users in the room, in the answer to `who`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub users: Option<Vec<UserInfo>>,
    /// In the answer to `who` for a private room: everybody who can read it, whether online or not.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub members: Option<Vec<MemberInfo>>,
}

/// A member of a private room.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct MemberInfo {
    pub name: String,
    pub uid: Uid,
    /// Whether the member may add and remove other members.
    #[serde(skip_serializing_if = "is_false", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub manager: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct AwayChanged {
    pub room: String,
    /// The user's name.
    pub user: String,
    pub uid: Uid,
    pub on: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Renamed {
    pub uid: Uid,
    pub from: String,
    pub to: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct RoomList {
    pub rooms: Vec<RoomInfo>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct RoomInfo {
    pub room: String,
    pub topic: String,
    /// Users online in the room.
    pub total: u32,
    pub private: bool,
    /// Whether this session is in the room.
    pub joined: bool,
    /// The newest message's time; 0 for none.
    pub last: Ts,
    /// Messages that this user has not read yet, counted up to 1,000.
    pub unread: u32,
    /// Whether this user has joined or read the room on any device, and has not left it since. On a new device, a
    /// client opens these rooms too, because the user probably expects to find them there.
    #[serde(skip_serializing_if = "is_false", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub visited: bool,
    /// Whether this user has joined the room on any device, and has never left it. Clients open these rooms at every
    /// start.
    #[serde(skip_serializing_if = "is_false", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub own: bool,
    /// Set only for a direct conversation whose `room` has the form `@=<id>`: the most recent name of the user with
    /// that id.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub user: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct TopicChanged {
    pub room: String,
    pub topic: String,
    /// The user who set the topic.
    pub user: String,
    pub ts: Ts,
    pub origin: Origin,
    pub seq: Seq,
}

/// The acknowledgement of a message.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct Sent {
    /// The nonce of the request.
    pub nonce: Nonce,
    /// The room, as the user names it.
    pub room: String,
    /// The message's id.
    pub id: MessageId,
    /// The message's time.
    pub ts: Ts,
    /// The log that has the message.
    pub origin: Origin,
    /// The message's number in that log.
    pub seq: Seq,
    /// Number of nodes that have the message on stable storage.
    pub copies: u32,
}

/// A message with all edits, reactions and deletions applied.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct Message {
    pub room: String,
    pub id: MessageId,
    /// The author's name at the time of writing.
    pub from: String,
    pub uid: Uid,
    pub ts: Ts,
    pub origin: Origin,
    pub seq: Seq,
    /// The text; absent from a deleted message.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub text: Option<String>,
    pub nonce: Nonce,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reply_to: Option<MessageId>,
    /// The time of the last edit.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub edited: Option<Ts>,
    #[serde(skip_serializing_if = "is_false", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub deleted: bool,
    /// For each emoji, the names of the users who reacted with it.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    #[cfg_attr(test, ts(optional, as = "Option<BTreeMap<String, Vec<String>>>"))]
    pub reactions: BTreeMap<String, Vec<String>>,
    /// Whether the message reached this node long after it was written, when the room had newer messages already.
    #[serde(skip_serializing_if = "is_false", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub late: bool,
}

/// An edit, a deletion or a change of reactions. `ts`, `origin` and `seq` are the position of this update, not of the
/// message.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct MessageUpdate {
    pub room: String,
    pub id: MessageId,
    pub ts: Ts,
    pub origin: Origin,
    pub seq: Seq,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub text: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub edited: Option<Ts>,
    #[serde(skip_serializing_if = "is_false", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub deleted: bool,
    /// All reactions to the message; empty after the last one was removed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reactions: Option<BTreeMap<String, Vec<String>>>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct History {
    pub room: String,
    /// The other user, if this is a direct conversation.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub with: Option<OtherSide>,
    /// The messages in order, oldest first.
    pub messages: Vec<Message>,
    /// Edits and deletions that have reached this node before the messages that they change. The client applies an
    /// update if it already got the message from another node, and ignores the update otherwise.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[cfg_attr(test, ts(optional, as = "Option<Vec<MessageUpdate>>"))]
    pub updates: Vec<MessageUpdate>,
    pub more: bool,
    /// Tells which events the client has after this page. The client requests the next page with this value as `since`.
    /// Present only if the request had a `since`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub since: Option<VersionVector>,
}

/// The other user of a direct conversation. The id stays the same when the user's name changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct OtherSide {
    pub uid: Uid,
    /// Whether the user is online.
    pub here: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Gap {
    pub room: String,
    pub since: VersionVector,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Typing {
    pub room: String,
    /// The user's name.
    pub user: String,
    pub uid: Uid,
    pub on: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct ReadMoved {
    pub room: String,
    pub since: VersionVector,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct Results {
    /// The messages that match, newest first.
    pub messages: Vec<Message>,
    /// Whether older messages match too. The client requests them with `before` and the last message's `ts`.
    pub more: bool,
    /// `false` while the node is still indexing its log. A later search may then find more matches.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub indexed: Option<bool>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct Pong {
    pub time: Ts,
    /// `false` while the node cannot write to its disk. It shows no new messages then, so the client should
    /// use another node.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub stores: Option<bool>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Disconnect {
    pub reason: CloseReason,
    /// A human-readable explanation.
    pub message: String,
}

/// The reason for which a server ends a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum CloseReason {
    Quit,
    ShuttingDown,
    Kicked,
    Banned,
    Flood,
    TooManyConnections,
    Replaced,
}

/// The refusal of a request, as it is on the wire.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct ErrorFrame {
    /// Programs decide by the code, and never by the message.
    pub code: ErrorCode,
    /// A human-readable explanation.
    pub message: String,
    /// How long to wait before the request can succeed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub retry_after_ms: Option<u64>,
    /// For `name_taken`: a similar name that is free.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub suggestion: Option<String>,
    /// For `name_taken`: whether the name belongs to a member, who can sign in with a password.
    #[serde(skip_serializing_if = "is_false", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub member: bool,
}

impl From<Refusal> for ErrorFrame {
    fn from(refusal: Refusal) -> ErrorFrame {
        let Refusal {
            code,
            message,
            retry_after_ms,
            suggestion,
            member,
        } = refusal;
        ErrorFrame {
            code,
            message,
            retry_after_ms,
            suggestion,
            member,
        }
    }
}

impl From<ErrorFrame> for Refusal {
    fn from(error: ErrorFrame) -> Refusal {
        Refusal {
            code: error.code,
            message: error.message,
            retry_after_ms: error.retry_after_ms,
            suggestion: error.suggestion,
            member: error.member,
        }
    }
}

fn is_false(value: &bool) -> bool {
    !value
}
