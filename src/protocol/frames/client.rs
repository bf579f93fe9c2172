//! A client's request with its id, and the types of fields that only requests have. The table of requests has the rest.

use std::fmt;

use serde::{Deserialize, Serialize, Serializer};

use crate::ClientFrame;
use crate::accounts::{APP_TOKEN_PREFIX, TicketCode};
use crate::ids::{MessageId, VersionVector};
use crate::names::UserName;
use crate::requests::Lane;
use crate::time::Ts;

/// The id that a client gives to a request (the field `re`). The response to the request carries the same id.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(untagged)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum Re {
    /// An integer.
    Number(i64),
    /// A text of at most 64 bytes.
    Text(String),
}

impl Re {
    /// Inserts the field `re` at this byte of a JSON object, which must be the end of another field.
    pub(crate) fn insert_into(&self, line: &mut Vec<u8>, at: usize) {
        let end = line.len();
        line.extend(br#","re":"#);
        serde_json::to_writer(&mut *line, self).expect("plain data always becomes JSON");
        line[at..].rotate_left(end - at);
    }
}

/// One line from a client.
#[derive(Clone, Debug, PartialEq)]
pub struct Request {
    /// The request itself.
    pub frame: ClientFrame,
    /// The id that the answer repeats.
    pub re: Option<Re>,
}

impl Request {
    /// Returns one line of JSON with its line end.
    pub fn encode(&self) -> Vec<u8> {
        self.frame.encode(self.re.as_ref())
    }
}

/// The identity with which a client opens its session.
#[derive(Clone, PartialEq, Serialize)]
#[serde(untagged)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub enum Claim {
    /// Without a password: a new guest with this name. With a password: the member to whom the name belongs.
    Name {
        /// The user's name.
        #[serde(serialize_with = "serialize_name")]
        name: UserName,
        /// The user's password.
        #[serde(skip_serializing_if = "Option::is_none")]
        password: Option<String>,
    },
    /// Signs in with a token from an earlier session, as that session's user. If `name` is set, the user is renamed.
    Token {
        /// The token from a `session` frame, or that of an app.
        token: String,
        /// The user's name.
        #[serde(
            skip_serializing_if = "Option::is_none",
            serialize_with = "serialize_optional_name"
        )]
        name: Option<UserName>,
    },
    /// A ticket. Depending on its kind, it signs in another device of a user, lets a new member in (with a name and a
    /// password), or lets a user choose a new password.
    Ticket {
        /// The ticket's code.
        #[cfg_attr(test, ts(type = "string"))]
        ticket: TicketCode,
        /// The user's name.
        #[serde(
            skip_serializing_if = "Option::is_none",
            serialize_with = "serialize_optional_name"
        )]
        name: Option<UserName>,
        /// The user's password.
        #[serde(skip_serializing_if = "Option::is_none")]
        password: Option<String>,
    },
}

impl Claim {
    /// Returns whether the claim has a password or an app's token. A session's token and a ticket are not counted: a guest
    /// on an open network has nothing else to sign in with.
    pub(crate) fn has_secret(&self) -> bool {
        match self {
            Claim::Name { password, .. } | Claim::Ticket { password, .. } => password.is_some(),
            Claim::Token { token, .. } => token.starts_with(APP_TOKEN_PREFIX),
        }
    }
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
fn serialize_name<S: Serializer>(name: &UserName, to: S) -> Result<S::Ok, S::Error> {
    to.collect_str(name)
}

fn serialize_optional_name<S: Serializer>(
    name: &Option<UserName>,
    to: S,
) -> Result<S::Ok, S::Error> {
    name.as_ref().map(ToString::to_string).serialize(to)
}

/// The part of a room's history that the client requests.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum HistoryRange {
    /// The newest messages.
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

impl ClientFrame {
    /// Returns one line of JSON with its line end. This is the inverse of [`decode`](crate::decode::decode).
    pub fn encode(&self, re: Option<&Re>) -> Vec<u8> {
        let mut line = serde_json::to_vec(self).expect("plain data always becomes JSON");
        if let Some(re) = re {
            let closing_brace = line.len() - 1;
            re.insert_into(&mut line, closing_brace);
        }
        line.push(b'\n');
        line
    }

    /// Returns whether the frame writes an event to the log. Nodes have one rate limit for such writes, and another for
    /// all other requests.
    pub fn is_write(&self) -> bool {
        self.rule().lane == Lane::Write
    }
}
