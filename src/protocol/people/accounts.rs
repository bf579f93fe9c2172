//! The parts of the requests and answers about people: passwords, tickets, ranks, removing somebody, and closing the chat.

use std::fmt;

use serde::{Deserialize, Serialize, Serializer};

use crate::error::{ErrorCode, Refusal};
use crate::fact::Rank;
use crate::ids::Uid;
use crate::names::{RoomName, UserName};
pub use crate::ticket_code::{TICKET_CHARS, TicketCode};
use crate::time::Ts;

/// The token of a session. `Debug` hides the token, so that no log contains it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
#[cfg_attr(test, derive(ts_rs::TS), ts(type = "string"))]
pub struct SessionToken(pub String);

impl fmt::Debug for SessionToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("SessionToken(…)")
    }
}

/// The purpose of a new ticket, which is a code for signing in or an invitation.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(tag = "for", rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub enum NewTicket {
    /// A code that signs the user in on another device.
    Device,
    /// An invitation for new members, who automatically enter `rooms`.
    Invite {
        #[serde(skip_serializing_if = "Vec::is_empty")]
        #[cfg_attr(test, ts(optional, as = "Option<Vec<String>>"))]
        rooms: Vec<RoomName>,
        #[serde(skip_serializing_if = "Option::is_none")]
        days: Option<u32>,
        #[serde(skip_serializing_if = "Option::is_none")]
        uses: Option<u32>,
    },
    /// A code with which `user` can choose a new password.
    Password { user: UserRef },
}

/// Whether anybody may sign in, or only members and invited people.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum Access {
    /// Anybody who can connect to a node gets in, under any name that is free.
    #[default]
    Open,
    /// Only members and people with an invitation get in.
    Closed,
}

impl Access {
    pub fn is_open(&self) -> bool {
        *self == Access::Open
    }
}

/// A reference to a user in a request: a name, or `=` and an id, as in `=k7q2m4`. An id keeps referring to the same
/// user even if the name passes to somebody else.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(test, derive(ts_rs::TS), ts(type = "string"))]
pub enum UserRef {
    Name(UserName),
    Uid(Uid),
}

impl UserRef {
    /// Parses a name, or `=` and an id.
    ///
    /// # Errors
    /// `bad_name`, `bad_frame`.
    pub fn parse(text: &str) -> Result<UserRef, Refusal> {
        match text.strip_prefix('=') {
            Some(uid) => Uid::parse(uid).map(UserRef::Uid).map_err(|_| {
                let message = "a user is a name, or = and the user's id";
                Refusal::new(ErrorCode::BadFrame, message)
            }),
            None => UserName::parse(text.strip_prefix('@').unwrap_or(text)).map(UserRef::Name),
        }
    }
}

impl fmt::Display for UserRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            UserRef::Name(name) => name.fmt(f),
            UserRef::Uid(uid) => write!(f, "={uid}"),
        }
    }
}

impl Serialize for UserRef {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.collect_str(self)
    }
}

/// The prefix of every token for an app (bot). Session tokens never begin with it.
pub const APP_TOKEN_PREFIX: &str = "app-";

/// A ticket: a code for signing in, or an invitation. The fields `ticket` and `url` are set only in the answer that
/// reports a newly created ticket.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct TicketInfo {
    /// The purpose of the ticket: `device` signs in another device, `invite` lets new members in, and `password` lets
    /// the user choose a new password.
    pub r#for: String,
    /// The id by which a `tickets` request can revoke the ticket.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub id: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub ticket: Option<String>,
    /// A link that opens the web app with this ticket. Absent if the nodes do not know the web app's public URL.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub url: Option<String>,
    /// For a sign-in or password code: the user whom it signs in. For an invitation: the user who created it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub user: Option<String>,
    pub expires: Ts,
}

/// A device in the list of a user's devices.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct DeviceInfo {
    /// The id by which a `sign_out` request names the device.
    pub device: String,
    /// The client and the machine, such as `Firefox on Linux`.
    pub name: String,
    /// The IP address from which the device last connected.
    pub address: String,
    pub seen: Ts,
    /// When the device signed in.
    #[serde(default)]
    pub since: Ts,
    /// Whether this is the device that sent the request.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub this: bool,
    /// The notification devices and addresses that were added on this device, such as `ntfy (ntfy.sh)`. They are removed if
    /// another device signs it out.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[cfg_attr(test, ts(optional, as = "Option<Vec<String>>"))]
    pub targets: Vec<String>,
}

/// A user in the list of people.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct PersonInfo {
    pub name: String,
    pub uid: Uid,
    #[serde(skip_serializing_if = "Rank::is_guest", default)]
    #[cfg_attr(test, ts(optional, as = "Option<Rank>"))]
    pub rank: Rank,
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub removed: bool,
    /// Whether the user is an app: a bot or script that signs in with a token.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub app: bool,
    /// Whether the user is a script that signs in with only a name. Once the chat is closed to strangers, such a script
    /// needs an app token.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub script: bool,
    /// The time until which the user may read, but not write. `None` if the user is not muted in the whole chat.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub muted: Option<Ts>,
    /// When the user was last online.
    pub seen: Ts,
}

/// A node that has not yet confirmed receiving a decision, such as the removal of a user. Only nodes that were
/// connected in the last 30 days are listed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct UnconfirmedNode {
    /// The node's name.
    pub name: String,
    /// Seconds since the node last sent anything.
    pub down_s: u64,
}

/// An entry in the list of decisions about people and the chat, such as a new rank.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct AuditEntry {
    pub ts: Ts,
    /// The name of the user who decided; `null` if the decision was made from a shell on a node's machine.
    #[cfg_attr(test, ts(type = "string | null", optional = false))]
    pub by: Option<String>,
    /// The decision in the protocol's terms, such as `rank administrator`, `remove` or `access closed`.
    pub did: String,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub user: Option<String>,
    /// The node on which the decision was made, given as its origin id: the node's name, `-`, and a random suffix.
    pub node: String,
    #[serde(skip_serializing_if = "String::is_empty", default)]
    #[cfg_attr(test, ts(optional, as = "Option<String>"))]
    pub why: String,
    /// Whether the decision is void, because its author had already lost the necessary rank on another node.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub void: bool,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_user_id_is_called_a_user() {
        let refusal = UserRef::parse("=a b").unwrap_err();
        assert!(refusal.message.starts_with("a user is"), "{refusal:?}");
    }
}
