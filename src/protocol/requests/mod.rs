//! The properties of each request that node, gateway and client need, and the requests that came after version 0.2.0.
//!
//! [`ClientFrame`] and [`ServerFrame`] are public, so they cannot get new variants. Newer requests and frames are
//! *extensions*: private types beside them, which look the same on the wire. [`AnyRequest`] and [`AnyFrame`] hold
//! either kind.
//!
//! - `table` has one row for each request of either kind.
//! - `answer` has a type for each answer, and `typed` the traits that pair it with its request.
//! - `frames` writes the frames of the extensions as JSON and as text.
//! - `entries` has the items of the lists in these frames.
//! - `lists` joins the pages of long lists.
//! - `second_factor` and `credentials` have the frames about two-factor authentication, and about a person's credentials.
//! - `attention` has followed threads, groups and urgent messages, and `personal` preferences and saved messages.
//! - `rooms` has renamed and archived rooms, and external members.
//! - `offline_copy` has the messages that clients keep for an outage, and `restore` which of them a restore has lost.
//! - `apps` has an app's rooms and events.
//! - `team` has the team's settings and its invitation.
//! - `fields` parses the fields of an extension request.

#[macro_use]
mod answer_macros;
mod alerts;
pub mod answer;
mod apps;
mod attention;
mod entries;
mod fields;
mod frames;
mod lists;
pub mod offline_copy;
pub mod on_demand;
mod personal;
pub mod restore;
mod rooms;
mod second_factor;
#[macro_use]
mod table_macro;
mod credentials;
pub mod table;
mod team;
mod typed;

use serde::Serialize;

pub use self::alerts::*;
pub use self::answer::ExtensionBody;
pub use self::apps::*;
pub use self::attention::*;
pub use self::credentials::*;
pub use self::entries::*;
pub use self::frames::*;
pub use self::lists::*;
pub use self::personal::*;
pub use self::rooms::*;
pub use self::second_factor::*;
pub use self::table::{ClientFrameExt, ExtensionRequest, RIGHTS};
pub use self::team::*;
pub use self::typed::*;
use super::decode::{Rejected, decode};
use super::{ClientFrame, ErrorCode, Re, RoomName, RoomRef, ServerFrame};
use crate::accounts::AccountRequest;

/// A request's row in the table.
#[derive(Clone, Debug, PartialEq)]
pub struct Rule<'a> {
    pub right: Right,
    pub rate: Rate,
    pub room: RoomUse<'a>,
    pub relay: Relay,
}

/// The sessions that may make a request. Its handler checks ranks, and access to rooms.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Right {
    /// Every session, even before it has signed in.
    Anybody,
    /// People, and apps in their rooms.
    AppSends,
    /// People, and apps that may read, in their rooms and direct conversations.
    AppReads,
    /// People, but no apps.
    Person,
    /// People, but no apps and no external members.
    Internal,
}

/// For each room, the events of it that a client has received.
pub type RoomReceipts = std::collections::BTreeMap<String, crate::VersionVector>;

/// The rate limit that a request counts towards.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rate {
    /// The request writes an event to the log, and so has a nonce.
    Write,
    Other,
}

/// The room that a request is about.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum RoomUse<'a> {
    NoRoom,
    /// The session need not be in the room.
    Names(&'a RoomRef),
    /// The session has to join the room first.
    Joined(&'a RoomRef),
}

/// The work that the gateway does besides forwarding a request, when the answer arrives or the node is lost.
#[derive(Clone, Debug, PartialEq)]
pub enum Relay {
    /// Only forwards the request and its answer.
    Forward,
    /// Expects no answer, because the node answers only if it refuses the request.
    Unanswered,
    /// Remembers the user from the `session` frame that answers.
    UserJoin {
        brief: bool,
    },
    /// The gateway's own `user_join`, which reopens a session on another node.
    Reopen,
    Join(RoomName),
    /// The session enters a private room. Unlike `Join`, this has no `RoomName`: the request contains only the name
    /// that members see, not the room's internal name.
    JoinPrivate,
    Away(bool),
    Stats {
        repeats: bool,
    },
    Ping,
    /// The gateway answers at once, and the node never sees the request.
    KeepAlive,
    /// The gateway answers at once, with the fitness of its node.
    Fitness,
    /// From now on, the gateway keeps the presence of crowded rooms from the session.
    WatchPeople,
    Quit,
}

/// A request of either kind.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(untagged)]
pub enum AnyRequest {
    Released(ClientFrame),
    Extension(ExtensionRequest),
}

/// A frame from a server, of either kind.
#[derive(Clone, Debug, PartialEq)]
pub enum AnyFrame {
    Released(ServerFrame),
    Extension(ExtensionFrame),
}

impl AnyRequest {
    /// Parses one line into its request id and its request.
    ///
    /// # Errors
    /// As [`decode`].
    pub fn decode(line: &str) -> Result<(Option<Re>, AnyRequest), Rejected> {
        match decode(line) {
            Ok(request) => Ok((request.re, request.frame.into())),
            Err((re, unknown)) if unknown.code == ErrorCode::UnknownType => {
                match fields::Fields::of(line).and_then(|fields| ExtensionRequest::decode(&fields))
                {
                    Ok(Some(request)) => Ok((re, request.into())),
                    Ok(None) => Err((re, unknown)),
                    Err(refusal) => Err((re, refusal)),
                }
            }
            Err(rejected) => Err(rejected),
        }
    }

    /// Returns one line of JSON with its line end.
    pub fn encode(&self, re: Option<Re>) -> Vec<u8> {
        #[derive(Serialize)]
        struct Line<'a> {
            #[serde(flatten)]
            request: &'a AnyRequest,
            #[serde(skip_serializing_if = "Option::is_none")]
            re: Option<Re>,
        }
        to_line(&Line { request: self, re })
    }

    pub fn rule(&self) -> Rule<'_> {
        match self {
            AnyRequest::Released(frame) => frame.rule(),
            AnyRequest::Extension(request) => request.rule(),
        }
    }
}

impl AnyFrame {
    /// Parses a line from a server.
    ///
    /// # Errors
    /// Fails if this version does not know the frame; a client ignores such a line.
    pub fn decode(line: &str) -> Result<AnyFrame, serde_json::Error> {
        ServerFrame::decode(line)
            .map(AnyFrame::Released)
            .or_else(|_| serde_json::from_str(line).map(AnyFrame::Extension))
    }

    /// Returns one line of JSON with its line end.
    pub fn encode(&self) -> Vec<u8> {
        match self {
            AnyFrame::Released(frame) => frame.encode(),
            AnyFrame::Extension(frame) => frame.encode(),
        }
    }

    /// Returns the id of the request that the frame responds to.
    pub fn re(&self) -> Option<&Re> {
        match self {
            AnyFrame::Released(frame) => frame.re(),
            AnyFrame::Extension(frame) => frame.re.as_ref(),
        }
    }
}

impl From<ClientFrame> for AnyRequest {
    fn from(frame: ClientFrame) -> AnyRequest {
        AnyRequest::Released(frame)
    }
}

impl From<AccountRequest> for AnyRequest {
    fn from(request: AccountRequest) -> AnyRequest {
        ClientFrame::Account(request).into()
    }
}

impl From<ExtensionRequest> for AnyRequest {
    fn from(request: ExtensionRequest) -> AnyRequest {
        AnyRequest::Extension(request)
    }
}

impl<'a> RoomUse<'a> {
    pub fn room(self) -> Option<&'a RoomRef> {
        match self {
            RoomUse::NoRoom => None,
            RoomUse::Names(room) | RoomUse::Joined(room) => Some(room),
        }
    }
}

/// Returns whether a session may make some request of this type before it has signed in.
pub fn needs_no_user(name: &str) -> bool {
    RIGHTS.contains(&(name, Right::Anybody))
}

fn to_line(frame: &impl Serialize) -> Vec<u8> {
    let mut line = serde_json::to_vec(frame).expect("plain data always becomes JSON");
    line.push(b'\n');
    line
}
