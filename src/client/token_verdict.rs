//! Judges a token by a server's answer. Only a revocation lets a device delete its token and its offline copy: any
//! other server at the chat's address may be gone in a minute. `tests/cases/token-verdicts.json` has the rule, which the
//! web app shares.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use chat_protocol::server::ErrorFrame;
use chat_protocol::{ErrorCode, Uid};

/// A node's refusal of a token that its secret has not signed begins with these words.
const OTHER_SECRET: &str = "this token belongs to another chat";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenVerdict {
    /// The token's own chat has ended the sign-in, or the token has expired.
    Revoked,
    /// The server has another secret.
    OtherChat,
    /// The server has the chat's secret, but started empty or from a backup that is too old.
    UnknownAccount,
}

/// The user whom a token names. Only a node can verify that.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TokenOwner {
    pub uid: Uid,
    /// False for a guest, and for a saved token of 0.5.0 or earlier, which lacks the field.
    pub is_member: bool,
}

impl TokenVerdict {
    /// Judges the refusal of a `user_join` with a token. Returns `None` if it says nothing about the token.
    pub fn of_refusal(error: &ErrorFrame) -> Option<TokenVerdict> {
        match error.code {
            ErrorCode::BadToken if error.message.starts_with(OTHER_SECRET) => {
                Some(TokenVerdict::OtherChat)
            }
            ErrorCode::BadToken | ErrorCode::Forbidden => Some(match error.retry_after_ms {
                Some(_) => TokenVerdict::UnknownAccount,
                None => TokenVerdict::Revoked,
            }),
            _ => None,
        }
    }

    pub fn text(self) -> &'static str {
        match self {
            TokenVerdict::Revoked => "you were signed out",
            TokenVerdict::OtherChat => "this server has another chat, or a new secret",
            TokenVerdict::UnknownAccount => {
                "this server does not know your account, and may have lost its data"
            }
        }
    }
}

impl TokenOwner {
    /// Returns `None` for an app's token.
    pub fn of(token: &str) -> Option<TokenOwner> {
        let payload = URL_SAFE_NO_PAD.decode(token.split_once('.')?.0).ok()?;
        let payload: serde_json::Value = serde_json::from_slice(&payload).ok()?;
        Some(TokenOwner {
            uid: Uid::parse(payload["uid"].as_str()?).ok()?,
            is_member: payload["member"] == true,
        })
    }
}
