//! The guest account that the user has left for another account.

use chat_protocol::accounts::SessionToken;
use chat_protocol::{Ts, UserName};
use serde::{Deserialize, Serialize};

/// The guest account that the user has left for another account, with the token for switching back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerUser {
    pub(crate) name: UserName,
    pub(crate) token: SessionToken,
    /// When the user left this guest account. 30 days later, nodes no longer accept the token.
    pub(crate) left_at: Ts,
}

/// The state of a switch from a guest account to another account, or back.
#[derive(Clone, Debug, Default)]
pub struct FormerUsers {
    /// The session token of the current account. When a guest switches to another account, the token is copied to
    /// `leaving`.
    pub(crate) token: Option<SessionToken>,
    /// The guest account that the user is leaving, while a sign-in with a code is in progress.
    pub(crate) leaving: Option<FormerUser>,
    /// The guest account to which the user can switch back.
    pub(crate) saved: Option<FormerUser>,
    /// The name of the guest account, while a switch back to it is in progress.
    pub(crate) returning: Option<UserName>,
    /// Whether the connection was lost before the node answered the request to move the guest account's direct
    /// conversations. If so, the client repeats the request.
    pub(crate) must_repeat: bool,
}
