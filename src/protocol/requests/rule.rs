//! The columns of the table of requests, which node, gateway and client act on.

use super::RIGHTS;
use crate::{RoomName, RoomRef};

/// A request's row in the table.
#[derive(Clone, Debug, PartialEq)]
pub struct Rule<'a> {
    pub right: Right,
    pub shell_use: ShellUse,
    pub secrecy: Secrecy,
    pub lane: Lane,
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

/// Whether the operator may make a request without a session, on a node's control socket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ShellUse {
    Shell,
    NoShell,
}

/// Whether a request or its answer has a secret. The node then refuses it on a connection that others can read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Secrecy {
    Plain,
    Secret,
    /// A guest may make the request on any connection.
    SecretOfMembers,
    /// The stored state decides whether a secret travels, so the handler checks the connection.
    SecretInPart,
}

/// How the rate limits and a busy node treat a request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Lane {
    /// The request writes an event to the log, and so has a nonce. Writes have their own rate limit, and hurry the
    /// session's read that they wait behind. A client gets no `pong` while it waits for one, unless it has asked for
    /// `fitness`: it notices a hung disk by the silence.
    Write,
    /// The request begins or ends a page, and hurries a read as a write does.
    Page,
    /// The request is about accounts, and does not wait for other sessions' reads.
    Account,
    /// Like `Account`. The request leaves something or takes access away, so it also passes the rate limit, but counts
    /// towards a flood.
    Revocation,
    /// A busy node serves a person's request after those of the other lanes.
    #[default]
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
