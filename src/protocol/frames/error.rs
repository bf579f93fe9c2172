//! The errors that a client can receive for its frames.

use serde::{Deserialize, Serialize};

/// The codes of `error` frames; `docs/PROTOCOL.md` says when each is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum ErrorCode {
    BadJson,
    BadFrame,
    UnknownType,
    LineTooLong,
    NotUtf8,
    NotJoined,
    BadName,
    NameTaken,
    BadPassword,
    BadToken,
    BadRoom,
    NoSuchRoom,
    NotInRoom,
    Forbidden,
    NoSuchMessage,
    NoSuchUser,
    EmptyText,
    TextTooLong,
    BadNonce,
    RateLimited,
    TooManyConnections,
    Unavailable,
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
