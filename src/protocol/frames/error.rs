//! The errors that a client can receive for its frames.

use serde::{Deserialize, Serialize};

/// The codes of `error` frames; `docs/PROTOCOL.md` says when each is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum ErrorCode {
    /// The line is not JSON, or is nested too deeply.
    BadJson,
    /// A field is missing or has a wrong value. The message names it.
    BadFrame,
    /// The server knows no request of this type.
    UnknownType,
    /// The request or its answer does not fit into a line.
    LineTooLong,
    /// The line is not UTF-8, and was skipped.
    NotUtf8,
    /// The session has not signed in.
    NotJoined,
    /// The name is not a valid name of a user.
    BadName,
    /// Somebody else has the name.
    NameTaken,
    /// The password is wrong, or not acceptable.
    BadPassword,
    /// The token or ticket is not valid.
    BadToken,
    /// The room's name is not valid, or the request is not possible in such a room.
    BadRoom,
    /// The room does not exist, or the user may not see it.
    NoSuchRoom,
    /// The session has to join the room first.
    NotInRoom,
    /// The user may not do this.
    Forbidden,
    /// The message does not exist.
    NoSuchMessage,
    /// The user does not exist.
    NoSuchUser,
    /// The text has nothing but white space.
    EmptyText,
    /// The text exceeds the limit.
    TextTooLong,
    /// The nonce is not valid.
    BadNonce,
    /// The client sends too fast. `retry_after_ms` says how long to wait.
    RateLimited,
    /// The client's address has too many connections.
    TooManyConnections,
    /// No node can serve the request now. A write may still appear, so send it again with the same nonce.
    Unavailable,
    /// The server has a fault, and has logged it.
    Internal,
}

impl ErrorCode {
    /// Returns whether the same request may succeed later, or on another node.
    pub fn is_passing(self) -> bool {
        matches!(
            self,
            ErrorCode::RateLimited | ErrorCode::Unavailable | ErrorCode::Internal
        )
    }
}

/// The reason why a request was not carried out. It becomes an `error` frame.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct Refusal {
    /// Programs decide by the code, and never by the message.
    pub code: ErrorCode,
    /// A sentence for the user: the problem, and what to do about it.
    pub message: String,
    /// Milliseconds after which the same request may succeed.
    pub retry_after_ms: Option<u64>,
    /// For `name_taken`: a similar name that is free.
    pub suggestion: Option<String>,
    /// For `name_taken`: whether the name belongs to a member, who can sign in with a password.
    pub member: bool,
}

impl Refusal {
    /// Returns a refusal with only a code and a sentence.
    pub fn new(code: ErrorCode, message: impl Into<String>) -> Refusal {
        Refusal {
            code,
            message: message.into(),
            retry_after_ms: None,
            suggestion: None,
            member: false,
        }
    }

    /// Returns `not_joined`: the request requires `user_join` first.
    pub fn not_joined() -> Refusal {
        Refusal::new(
            ErrorCode::NotJoined,
            "say who you are first, with user_join",
        )
    }

    /// Returns `bad_frame` for the field `name`; `wrong` says what is wrong with it.
    pub fn field(name: &str, wrong: impl std::fmt::Display) -> Refusal {
        Refusal::new(ErrorCode::BadFrame, format!("field \"{name}\": {wrong}"))
    }
}
