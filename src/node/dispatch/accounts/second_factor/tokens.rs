//! A node that does not know a member's second factor lets the password alone in: one that is cut off, or too old. So
//! a token says whether its node knew the factor, and other nodes refuse the devices that came past it.

use chat_protocol::presence::UserRecord;
use chat_protocol::{Refusal, Ts, Uid};

use crate::accounts::facts::DeviceSignIn;
use crate::accounts::facts::KnownFactor;
use crate::accounts::tokens::{TokenUser, Tokens};
use crate::dispatch::login::check_session;
use crate::shared::Shared;

/// Returns a token for a device that is signed in.
pub(in crate::dispatch) fn issue_token(
    shared: &Shared,
    tokens: &Tokens,
    user: &UserRecord,
    sign_in: DeviceSignIn,
) -> String {
    tokens.sign(user, shared.now(), sign_in, known(shared, &user.uid))
}

/// Returns the user of a token whose device is still signed in.
///
/// # Errors
/// `bad_token`; `forbidden`, for a removed user.
pub(in crate::dispatch) fn check_token(
    shared: &Shared,
    tokens: &Tokens,
    token: &str,
    last_seen: impl Fn(&Uid) -> Option<Ts>,
) -> Result<TokenUser, Refusal> {
    let (user, known) = tokens.open(token, shared.confirmed_now(), last_seen)?;
    check_session(shared, &user.uid, user.sign_in, known).map(|()| user)
}

/// Returns what this node knows of the user's second factors.
pub(in crate::dispatch) fn known(shared: &Shared, uid: &Uid) -> KnownFactor {
    shared.accounts.look(|it| it.second_factors.known(uid))
}
