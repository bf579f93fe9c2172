//! Why a sign-on has failed, in words for the person and for the operator's log.

use chat_protocol::ErrorCode;
use chat_protocol::text::clean;
use serde::{Deserialize, Serialize};

/// Maximum characters of a reason. It may quote the provider, and has to fit into a cookie.
const REASON_CHARS_MAX: usize = 400;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failure {
    pub code: ErrorCode,
    pub message: String,
    /// Whether another account of the same provider may get in.
    #[serde(default)]
    pub is_of_account: bool,
}

impl Failure {
    /// The provider is down, or the operator has to change a setting.
    pub fn unavailable(reason: impl AsRef<str>) -> Failure {
        let reason = logged(reason.as_ref());
        Failure {
            is_of_account: false,
            code: ErrorCode::Unavailable,
            message: format!(
                "single sign-on does not work at the moment: {reason}. Passwords and sign-in codes still work."
            ),
        }
    }

    /// The answer of the provider or the proxy does not prove who the person is.
    pub fn untrusted(reason: impl AsRef<str>) -> Failure {
        let reason = logged(reason.as_ref());
        Failure {
            is_of_account: false,
            code: ErrorCode::Forbidden,
            message: format!(
                "single sign-on has failed: {reason}. If that happens again, tell the chat's operator."
            ),
        }
    }

    /// The provider has turned the person away, or the person has cancelled.
    pub fn declined(reason: &str) -> Failure {
        Failure {
            is_of_account: false,
            code: ErrorCode::Forbidden,
            message: format!("the provider did not sign you in: {}", logged(reason)),
        }
    }

    pub fn not_allowed(name: &str) -> Failure {
        let account = match name {
            "" => "your account".to_owned(),
            name => format!("your account {name}"),
        };
        Failure {
            is_of_account: true,
            code: ErrorCode::Forbidden,
            message: format!(
                "{account} is not allowed to use this chat. Sign in again to choose another account, or ask an administrator."
            ),
        }
    }

    pub fn too_many() -> Failure {
        Failure {
            is_of_account: false,
            code: ErrorCode::RateLimited,
            message: "too many sign-ins have come from your network. Try again in a minute."
                .to_owned(),
        }
    }
}

/// Logs the reason, and returns it as one short line.
fn logged(reason: &str) -> String {
    let mut line = clean(reason, false);
    if let Some((end, _)) = line.char_indices().nth(REASON_CHARS_MAX) {
        line.replace_range(end.., "…");
    }
    tracing::warn!("a sign-on has failed: {line}");
    line
}
