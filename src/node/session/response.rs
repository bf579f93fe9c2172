//! The result of a request.

use std::future::Future;
use std::pin::Pin;
use std::time::Duration;

use chat_protocol::server::{CloseReason, Disconnect};
use chat_protocol::{ErrorCode, Re, Refusal, Response, RoomRef, ServerFrame, Ts, Uid, UserName};

use crate::accounts::facts::SignedOut;
use crate::hub::{ChannelKey, SubscriptionStart};
use crate::online::names::Stay;

/// Milliseconds after which a client that was rejected for too many connections may try again.
const TOO_MANY_RETRY_MS: u64 = 5_000;

/// The response to a request: frames for the client, and effects that the connection applies after
/// it has written them.
#[derive(Debug, Default)]
pub struct Answer {
    pub frames: Vec<Response>,
    pub effects: Vec<Effect>,
}

/// An action that the connection takes for a session, after it has put the frames of the response
/// into the output buffer.
#[derive(Debug)]
pub enum Effect {
    /// Subscribes the session to a channel, beginning at the entry's cursor.
    Enter(SubscriptionStart),
    /// Unsubscribes the session from the channel.
    Leave(ChannelKey),
    /// Starts sending a `stats` frame at this interval; `None` stops the periodic frames.
    Every(Option<StatsEvery>),
    /// Opens the session once an asynchronous check, for example of a password, has succeeded.
    SignIn(Box<SignIn>),
    /// Closes the session, after its frames are written.
    Close,
}

/// A `user_join` request that could not open the session at once, for example because the node had
/// to check a password.
#[derive(Debug)]
pub struct SignIn {
    pub re: Option<Re>,
    pub identity: Identity,
    pub admin: bool,
    pub stay: Stay,
}

/// How a client identifies its user when it signs in.
#[derive(Debug)]
pub enum Identity {
    Guest(UserName),
    Token {
        token: String,
        name: Option<UserName>,
    },
    Verified(VerifiedUser),
}

/// A user whose password, app token or ticket has been verified.
#[derive(Debug)]
pub struct VerifiedUser {
    pub uid: Uid,
    pub name: UserName,
    /// When the device signed in with a ticket; `None` if it used no ticket. This time serves as the device's id, so it
    /// must equal the time in the stored record of the ticket's use, which all nodes read.
    pub signed_in_at: Option<Ts>,
    /// When the user's current password was set. If the user later gets a new password, the device
    /// is signed out.
    pub password_at: Ts,
    /// For an invited user: the rooms that the invitation names. For an app: the rooms to which it may send.
    pub rooms: Vec<RoomRef>,
}

/// A `stats` request that the node answers again and again, at the given interval.
#[derive(Clone, Debug, PartialEq)]
pub struct StatsEvery {
    pub interval: Duration,
    pub re: Option<Re>,
    /// The node whose statistics the client wants; `*` for all nodes, `None` for the node that it is connected to.
    pub node: Option<String>,
}

/// A response that is not ready yet.
pub type AnswerFuture = Pin<Box<dyn Future<Output = Answer> + Send>>;

/// The result of starting a request: its response, or a future that returns the response.
pub enum Handling {
    /// The response is ready.
    Now(Answer),
    /// The response comes later. Meanwhile the node accepts further requests of the session.
    Stored(AnswerFuture),
    /// The request runs alone: it starts when all earlier requests of the session have their
    /// responses, and the node takes no further one until it has finished.
    Alone(AnswerFuture),
}

impl Answer {
    /// Returns a response without frames and effects.
    pub fn none() -> Answer {
        Answer::default()
    }

    pub fn frame(frame: impl Into<Response>) -> Answer {
        Answer {
            frames: vec![frame.into()],
            effects: Vec::new(),
        }
    }

    /// Returns an `error` frame.
    pub fn refused(re: Option<Re>, refusal: Refusal) -> Answer {
        Answer::frame(Response::to(re, refusal))
    }

    /// Returns a `disconnect` frame, after which the session is closed.
    pub fn close(reason: CloseReason, message: &str) -> Answer {
        let message = message.to_owned();
        Answer::frame(ServerFrame::Disconnect(Disconnect { reason, message })).and(Effect::Close)
    }

    /// Returns whether the response subscribes the session to the channel.
    pub fn enters(&self, key: &ChannelKey) -> bool {
        let enters =
            |effect: &Effect| matches!(effect, Effect::Enter(entry) if entry.channel.key == *key);
        self.effects.iter().any(enters)
    }

    pub fn and(mut self, effect: Effect) -> Answer {
        self.effects.push(effect);
        self
    }
}

/// Returns the two frames for a client whose address already has `max` connections.
pub fn too_many_connections(max: usize) -> [ServerFrame; 2] {
    let message = format!("too many connections from your address: the limit is {max}");
    let refusal = Refusal {
        retry_after_ms: Some(TOO_MANY_RETRY_MS),
        ..Refusal::new(ErrorCode::TooManyConnections, &message)
    };
    let reason = CloseReason::TooManyConnections;
    [
        refusal.into(),
        ServerFrame::Disconnect(Disconnect { reason, message }),
    ]
}

/// Returns the last frame for a session whose device was signed out.
pub fn signed_out_answer(why: SignedOut) -> Answer {
    Answer::close(close_reason(why), signed_out_message(why))
}

pub(super) fn close_reason(why: SignedOut) -> CloseReason {
    match why {
        SignedOut::Removed => CloseReason::Banned,
        SignedOut::Closed => CloseReason::Kicked,
        SignedOut::NewPassword
        | SignedOut::TicketUsedTwice
        | SignedOut::ByUser
        | SignedOut::PasswordUndone
        | SignedOut::AppRevoked => CloseReason::Replaced,
    }
}

/// Returns the text that tells the user why the device was signed out.
pub fn signed_out_message(why: SignedOut) -> &'static str {
    match why {
        SignedOut::NewPassword => {
            "you were signed out on this device, because you have a new password: sign in with it"
        }
        SignedOut::Removed => "an administrator has banned you from this chat",
        SignedOut::ByUser => "you were signed out on this device",
        SignedOut::PasswordUndone => {
            "you were signed out on this device, because another device has undone your new password: sign in with the old password"
        }
        SignedOut::AppRevoked => "this app's token was revoked or replaced: create a new one",
        SignedOut::Closed => {
            "this chat is invite-only: sign in with your name and password, or use an invitation"
        }
        SignedOut::TicketUsedTwice => {
            "you were signed out on this device, because its code was used on another device too: get a new code"
        }
    }
}

impl Handling {
    /// Refuses the request with an `error` frame that can be sent at once.
    pub fn refused(re: Option<Re>, refusal: Refusal) -> Handling {
        Handling::Now(Answer::refused(re, refusal))
    }

    /// Wraps a response that ends the session. The node accepts no further request from the session.
    pub fn last(answer: Answer) -> Handling {
        Handling::Alone(Box::pin(std::future::ready(answer)))
    }

    /// Waits for the response.
    pub async fn answer(self) -> Answer {
        match self {
            Handling::Now(answer) => answer,
            Handling::Stored(coming) | Handling::Alone(coming) => coming.await,
        }
    }
}
