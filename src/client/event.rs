//! The inputs and outputs of a client, and of the state machine in it.

use std::collections::BTreeMap;
use std::io;
use std::time::Duration;

use chat_protocol::accounts::{SessionToken, TicketCode};
use chat_protocol::health::Fitness;
use chat_protocol::password::Password;
use chat_protocol::requests::Hidden;
use chat_protocol::server::{ErrorFrame, Place, Sent, Session};
use chat_protocol::{ClientFrame, Nonce, Response, RoomRef, ServerFrame, Ts, Uid, UserName};

use super::known_keys::KnownKeys;
use super::token_verdict::{TokenOwner, TokenVerdict};

/// A client's settings.
#[derive(Clone, Debug)]
pub struct Options {
    /// Addresses of nodes (`host:port`), tried in this order. The client learns more addresses from the nodes.
    pub nodes: Vec<String>,
    /// The name to join with if there is no token, or if the node refuses the token.
    pub name: UserName,
    /// The token from an earlier session, with which the client continues as the same user.
    pub token: Option<String>,
    /// If the name is taken, accept the node's suggestion instead of asking the user.
    pub take_suggestion: bool,
    /// Administrator tokens of the nodes whose data folder this program can read. A map key is either a node's address
    /// and name (`127.0.0.1:9001 n1`) or only its name (`n1`). A token stored under only a name is sent to loopback
    /// addresses only. If a node refuses the token, the client opens the session without one.
    pub admin: BTreeMap<String, String>,
    /// If a node on this machine lists nodes on other machines, ignore them. `chat-tui --monitor` and administrators'
    /// scripts set this, because they have administrator tokens only for the nodes on this machine.
    pub stays_here: bool,
}

/// Finds further nodes if those in the client's settings do not respond. Implementations may read files on this
/// machine, but open no connections.
pub trait Seek: Send {
    /// Notes that the client has a session at this address. From then on, `seek` returns only nodes of the same
    /// cluster.
    fn reached(&mut self, address: &str);

    /// Notes the addresses of all nodes in the client's cluster, as one of these nodes has listed them.
    fn learnt(&mut self, _nodes: &[String]) {}

    /// Passes the TLS keys that nodes have presented in earlier sessions to the callback `read`. Saves the keys if the
    /// callback changes them.
    ///
    /// # Errors
    /// If the keys cannot be read. The client then connects to no node, because it could not notice a changed key.
    fn keys(&mut self, read: &mut dyn FnMut(&mut KnownKeys)) -> io::Result<()> {
        read(&mut KnownKeys::default());
        Ok(())
    }

    /// Notes that the cluster `chat` has issued the token. `chat` is the TLS key of the cluster's nodes, or an address
    /// if the key is unknown.
    fn token_issued(&mut self, _token: &str, _chat: &str) {}

    /// Returns whether the client may send the token to the cluster `chat`. Returns false for a token that another
    /// cluster has issued, because the operator of `chat` could use it to impersonate the user there.
    fn may_show_token(&self, _token: &str, _chat: &str) -> bool {
        true
    }

    /// Returns addresses at which nodes may be running now.
    fn seek(&mut self) -> Found;
}

/// The nodes and tokens that [`Seek`] found.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Found {
    /// Addresses, in the order in which to try them.
    pub nodes: Vec<String>,
    /// Administrator tokens. Each key is a node's address and name (`127.0.0.1:9001 n1`), or its name alone.
    pub admin: BTreeMap<String, String>,
}

/// A program's instruction to its client.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum Command {
    /// The name to join with after [`ClientEvent::NameRefused`].
    Name(UserName),
    /// Sign in with a name and a password. Use this after [`ClientEvent::NameRefused`], or to replace the open session,
    /// which the client then ends.
    SignIn { name: UserName, password: Password },
    /// Sign in with a ticket: a sign-in code created on another device, or an invitation code. Use this after
    /// [`ClientEvent::NameRefused`], or to replace the open session, which the client then ends. An invitation needs a
    /// password too.
    UseTicket {
        ticket: TicketCode,
        name: UserName,
        password: Option<Password>,
    },
    /// End the session, and sign in as another user with a token from that user's earlier sign-in. If no node accepts
    /// the token, the client signs in as the previous user again.
    SignInAgain { name: UserName, token: SessionToken },
    /// The code of a second factor, for the sign-in or the new password that follows.
    OneTimeCode { code: Hidden, setup: Option<String> },
    /// If a server does not know the user of the last session, keep the token and wait for the user's own chat. Without
    /// this command, the client joins that server by name. The argument is the user before the first session.
    WaitForOwnChat(Option<TokenOwner>),
    /// Ends the hiding of a client that has brief sessions: others see its user from now on.
    Appear,
    /// If an administrator removes the user, report [`ClientEvent::NameRefused`], and wait for another name or a
    /// ticket. Without this command, the client ends with [`ClientEvent::Closed`].
    StayAfterRemoval,
    /// Join the room, and join it again after each reconnect. `limit` is the number of newest messages in the response.
    Join { room: RoomRef, limit: Option<usize> },
    /// Leave the room, and end the user's membership.
    Leave { room: RoomRef },
    /// Like [`Command::Leave`], but the user stays a member.
    Unsubscribe(RoomRef),
    /// Names the room on the screen. From the first such command on, the client joins other rooms in the background,
    /// asks for short read markers, and catches up only in the direct conversations whose messages it has reported.
    Show(Option<RoomRef>),
    /// Moves to a room's present name, and reports that by an `expelled` frame. Without it, the client stays with the
    /// name that it was given.
    FollowRename { from: RoomRef, to: RoomRef },
    /// Send, edit, delete, react or set a topic. The client keeps the frame until a node has responded, and sends it
    /// again after each reconnect. The frame must have a nonce.
    Write(ClientFrame),
    /// Send a request that writes no event, such as `history`. The response has the same `re`. The client does not
    /// resend the request after a lost connection. A `leave` request acts like [`Command::Leave`]: its response, or
    /// [`ClientEvent::Unanswered`], is the last thing that the client reports about the room until the user joins it
    /// again.
    Ask {
        re: i64,
        request: ClientFrame,
        /// The request's place in the background queue. `None` sends it at once, because the user waits for it.
        priority: Option<Priority>,
    },
    /// Try to connect at once instead of waiting for the next attempt.
    Retry,
}

/// The order in the background queue. Joins come between `Normal` and `Low`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Priority {
    High,
    Normal,
    Low,
}

/// An event that a client reports to the program that uses it.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum ClientEvent {
    /// The client is connecting to the address `node`. `attempt` counts the attempts since the last session, this one
    /// included.
    Connecting {
        /// The address of the node.
        node: String,
        /// The number of this attempt.
        attempt: u32,
    },
    /// The session is open; `session.node` is the node's name.
    Online {
        /// The node's answer to the sign-in.
        session: Box<Session>,
        /// The address of the node.
        address: String,
    },
    /// The node refused this name, and the client waits for [`Command::Name`]. If the error is `name_taken`,
    /// `error.suggestion` holds a free name. If `error.member` is true, the name belongs to a user with a password, and
    /// [`Command::SignIn`] is possible too.
    NameRefused {
        /// The refused name.
        name: UserName,
        /// The node's refusal.
        error: ErrorFrame,
    },
    /// A server has not accepted this user's token. The event that says how the client goes on follows.
    Token(Uid, TokenVerdict),
    /// The server's key or certificate is not trusted. [`ClientEvent::Offline`] follows with the reason.
    Distrusted,
    /// The server is too old for this client, so waiting does not help. [`ClientEvent::Offline`] follows with the same
    /// reason.
    TooOld {
        /// The reason, for people.
        reason: String,
    },
    /// The connection is lost or could not be opened. If `retry_in` is zero, the client tries the next node at once.
    Offline {
        /// The reason, for people.
        reason: String,
        /// The time until the next attempt.
        retry_in: Duration,
    },
    /// A node has ended the session for good (`kicked`, `banned`, `quit`). No event follows.
    Closed {
        /// The reason, for people.
        reason: String,
    },
    /// A frame from the server: a new event, the response to a `join`, or the response to a [`Command::Ask`].
    Frame(Box<Response>),
    /// The client has now reported all events that it had missed in this room.
    CaughtUp {
        /// The room.
        room: RoomRef,
    },
    /// The node has stored a message. If that node is cut off from the others, the client sends the message again at
    /// the next node, and reports it a second time with the same nonce.
    Sent(Sent),
    /// The node has stored an edit, a deletion, a reaction or a topic. `place` is the position of this event in the
    /// node's event log.
    Done {
        /// The nonce of the write.
        nonce: Nonce,
        /// The position of the event.
        place: Option<Place>,
    },
    /// A node cannot store a message, an edit or another write at present, for the reason in `error`. The client sends
    /// the write again later, or to another node.
    PutOff {
        /// The nonce of the write.
        nonce: Nonce,
        /// The node's refusal.
        error: ErrorFrame,
    },
    /// A node has refused a message, an edit or another write for good. The client does not send it again.
    Failed {
        /// The nonce of the write.
        nonce: Nonce,
        /// The node's refusal.
        error: ErrorFrame,
    },
    /// The node does not let the client join the room.
    JoinRefused {
        /// The room.
        room: RoomRef,
        /// The node's refusal.
        error: ErrorFrame,
    },
    /// This [`Command::Ask`] gets no response, usually because there is no connection, or because the connection was
    /// lost.
    Unanswered {
        /// The id of the request.
        re: i64,
    },
}

impl ClientEvent {
    /// Returns the room or direct conversation to which the event belongs, under the name that the server uses.
    pub fn room(&self) -> Option<String> {
        match self {
            ClientEvent::Frame(response) => room_of(&response.frame).map(str::to_owned),
            ClientEvent::CaughtUp { room } | ClientEvent::JoinRefused { room, .. } => {
                Some(room.to_string())
            }
            ClientEvent::Connecting { .. }
            | ClientEvent::Online { .. }
            | ClientEvent::NameRefused { .. }
            | ClientEvent::Token(..)
            | ClientEvent::Distrusted
            | ClientEvent::TooOld { .. }
            | ClientEvent::Offline { .. }
            | ClientEvent::Closed { .. }
            | ClientEvent::Sent(_)
            | ClientEvent::Done { .. }
            | ClientEvent::PutOff { .. }
            | ClientEvent::Failed { .. }
            | ClientEvent::Unanswered { .. } => None,
        }
    }
}

pub(super) fn room_of(frame: &ServerFrame) -> Option<&str> {
    let room = match frame {
        ServerFrame::Room(room) => &room.room,
        ServerFrame::UserJoin(joined) => &joined.room,
        ServerFrame::UserLeave(left) => &left.room,
        ServerFrame::UserListUpdate(update) => &update.room,
        ServerFrame::Away(away) => &away.room,
        ServerFrame::Topic(topic) => &topic.room,
        ServerFrame::NewMessage(message) => &message.room,
        ServerFrame::MessageUpdate(update) => &update.room,
        ServerFrame::History(page) => &page.room,
        ServerFrame::Gap(gap) => &gap.room,
        ServerFrame::Typing(typing) => &typing.room,
        ServerFrame::Read(read) => &read.room,
        _ => return None,
    };
    Some(room)
}

/// The time on the monotonic clock and on the wall clock. While a computer sleeps, only the wall clock continues, so
/// the difference between the two clocks shows that the computer has slept.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Moment {
    /// Milliseconds of the monotonic clock, from an arbitrary start.
    pub ms: u64,
    pub wall: Ts,
}

/// An input of the client's state machine.
#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    /// The connection that [`Effect::Dial`] or [`Effect::Move`] requested is open.
    Reached(Reached),
    /// The fittest server that [`Effect::Scout`] has found.
    Scouted(Option<Reached>),
    /// The connection could not be opened, or is lost.
    Lost(String),
    /// The connection uses TLS, and the node has presented the key with this fingerprint.
    Secured(String),
    /// A frame from the server.
    Frame(Box<Response>),
    /// The server has sent a line that this version of the client cannot parse as a frame.
    Noise,
    /// The nodes that the client has found after [`Effect::Seek`].
    Found(Found),
    /// A command from the program that uses the client.
    Command(Command),
    /// Time has passed. The state machine checks whether a pause or a time limit has ended.
    Tick,
}

/// An action that the client's state machine requests.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Close any connection and open one to this address. The caller limits the time for each machine that it tries.
    Dial(String),
    /// Send this encoded frame to the node. The bytes include the trailing line break.
    Write(Vec<u8>),
    /// Close the connection, or abort the connection attempt.
    HangUp,
    /// Look for nodes; [`Input::Found`] returns the result.
    Seek,
    /// Ask other servers how fit they are, and keep the connection.
    Scout(Scouting),
    /// Like [`Effect::Dial`], for the server that [`Input::Scouted`] has just named.
    Move,
    Tell(ClientEvent),
}

/// A server that has answered.
#[derive(Clone, Debug, PartialEq)]
pub struct Reached {
    pub address: String,
    pub fitness: Fitness,
    /// How many IP addresses its name has.
    pub machines: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scouting {
    /// Ask all servers.
    Look,
    /// Ask the fittest server of the last look again.
    Confirm,
}

impl Reached {
    /// Returns a fit server whose name has one machine.
    pub fn fit(address: String) -> Reached {
        Reached {
            address,
            fitness: Fitness::Fit,
            machines: 1,
        }
    }
}
