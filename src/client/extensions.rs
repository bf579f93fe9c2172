//! The client's inputs and outputs, widened by the requests and frames that came after version 0.2.0. The public enums
//! of [`event`](super::event) cannot get variants for them. Other programs see such a frame as [`Input::Noise`].

use chat_protocol::health::Fitness;
use chat_protocol::requests::{AnyFrame, AnyRequest, ExtensionFrame, ExtensionRequest, Hidden};
use chat_protocol::{RoomRef, Uid};

use super::event::{ClientEvent, Command, Effect, Input, Moment, Options};
use super::machine::Machine;
use super::token_verdict::{TokenOwner, TokenVerdict};

#[derive(Clone, Debug, PartialEq)]
pub enum AnyCommand {
    Released(Command),
    /// Like [`Command::Ask`].
    Ask {
        re: i64,
        request: ExtensionRequest,
    },
    /// Like [`Command::Ask`], for a request that the user does not wait for. It goes through the background queue.
    AskLater {
        re: i64,
        request: AnyRequest,
        priority: Priority,
    },
    /// Names the room on the screen. From the first such command on, the client joins other rooms in the background,
    /// asks for short read markers, and catches up only in the direct conversations whose messages it has reported.
    Show(Option<RoomRef>),
    /// Like [`Command::Leave`], but the user stays a member.
    Unsubscribe(RoomRef),
    /// Ends the hiding of a client that has brief sessions: others see its user from now on.
    Appear,
    /// Moves to a room's present name, and reports that by an `expelled` frame. Without it, the client stays with the
    /// name that it was given.
    FollowRename {
        from: RoomRef,
        to: RoomRef,
    },
    /// The code of a second factor, for the sign-in or the new password that follows.
    OneTimeCode {
        code: Hidden,
        setup: Option<String>,
    },
    /// If a server does not know the user of the last session, keep the token and wait for the user's own chat. Without
    /// this command, the client joins that server by name. The argument is the user before the first session.
    WaitForOwnChat(Option<TokenOwner>),
}

/// The order in the background queue. Joins come between `Normal` and `Low`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Priority {
    High,
    Normal,
    Low,
}

#[derive(Clone, Debug, PartialEq)]
pub enum AnyEvent {
    /// A server has not accepted this user's token. The event that says how the client goes on follows.
    Token(Uid, TokenVerdict),
    /// The server's key or certificate is not trusted. [`ClientEvent::Offline`] follows with the reason.
    Distrusted,
    Released(ClientEvent),
    /// Like [`ClientEvent::Frame`].
    Frame(Box<ExtensionFrame>),
}

#[derive(Debug)]
pub enum AnyInput {
    Released(Input),
    Ask {
        re: i64,
        request: ExtensionRequest,
    },
    AskLater {
        re: i64,
        request: AnyRequest,
        priority: Priority,
    },
    Show(Option<RoomRef>),
    Unsubscribe(RoomRef),
    Appear,
    FollowRename {
        from: RoomRef,
        to: RoomRef,
    },
    OneTimeCode {
        code: Hidden,
        setup: Option<String>,
    },
    WaitForOwnChat(Option<TokenOwner>),
    Frame(Box<ExtensionFrame>),
    /// Like [`Input::Dialed`].
    Reached(Reached),
    /// The fittest server that [`AnyEffect::Scout`] has found.
    Scouted(Option<Reached>),
}

#[derive(Debug)]
pub enum AnyEffect {
    Released(Effect),
    /// Like [`Effect::Tell`].
    Tell(Box<ExtensionFrame>),
    /// Report [`AnyEvent::Token`].
    TellVerdict(Uid, TokenVerdict),
    /// Ask other servers how fit they are, and keep the connection.
    Scout(Scouting),
    /// Like [`Effect::Dial`], for the server that [`AnyInput::Scouted`] has just named.
    Move,
}

/// A server that has answered.
#[derive(Clone, Debug)]
pub struct Reached {
    pub address: String,
    pub fitness: Fitness,
    /// Whether the server will send each change of its fitness.
    pub reports_changes: bool,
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

/// Like [`Machine::new`], for a caller that uses [`update_machine`].
pub fn new_machine(options: Options, seed: u64) -> Machine {
    Machine::new(options, seed).with_extensions()
}

/// Like [`Machine::update`], with the wider inputs and outputs.
pub fn update_machine(machine: &mut Machine, now: Moment, input: AnyInput) -> Vec<AnyEffect> {
    machine.update_any(now, input)
}

impl From<Input> for AnyInput {
    fn from(input: Input) -> AnyInput {
        AnyInput::Released(input)
    }
}

impl From<AnyCommand> for AnyInput {
    fn from(command: AnyCommand) -> AnyInput {
        match command {
            AnyCommand::Released(command) => Input::Command(command).into(),
            AnyCommand::Ask { re, request } => AnyInput::Ask { re, request },
            AnyCommand::AskLater {
                re,
                request,
                priority,
            } => AnyInput::AskLater {
                re,
                request,
                priority,
            },
            AnyCommand::Show(room) => AnyInput::Show(room),
            AnyCommand::Unsubscribe(room) => AnyInput::Unsubscribe(room),
            AnyCommand::Appear => AnyInput::Appear,
            AnyCommand::FollowRename { from, to } => AnyInput::FollowRename { from, to },
            AnyCommand::OneTimeCode { code, setup } => AnyInput::OneTimeCode { code, setup },
            AnyCommand::WaitForOwnChat(user) => AnyInput::WaitForOwnChat(user),
        }
    }
}

impl From<AnyFrame> for AnyInput {
    fn from(frame: AnyFrame) -> AnyInput {
        match frame {
            AnyFrame::Released(frame) => Input::Frame(Box::new(frame)).into(),
            AnyFrame::Extension(frame) => AnyInput::Frame(Box::new(frame)),
        }
    }
}

impl From<Effect> for AnyEffect {
    fn from(effect: Effect) -> AnyEffect {
        AnyEffect::Released(effect)
    }
}
