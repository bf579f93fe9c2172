//! A node that does not know a member's second factor lets the password alone in, for example one that is cut off. So
//! a token says whether its node knew the factor, and other nodes refuse the devices that came past it.

use chat_protocol::presence::UserRecord;
use chat_protocol::{ErrorCode, Refusal, Ts, Uid};

use crate::accounts::facts::{DeviceSignIn, KnownFactor};
use crate::accounts::tokens::{TokenUser, Tokens};
use crate::features::sign_in::login::check_session;
use crate::shared::Shared;

/// Returns a token for a device that is signed in.
pub(crate) fn issue_token(
    shared: &Shared,
    tokens: &Tokens,
    user: &UserRecord,
    sign_in: DeviceSignIn,
) -> String {
    let rank = shared.accounts.read(|accounts| accounts.rank(&user.uid));
    tokens.sign(user, shared.now(), sign_in, known(shared, &user.uid), rank)
}

/// Returns the user of a token whose device is still signed in.
///
/// # Errors
/// `bad_token`; `forbidden`, for a removed user; `unavailable`, if the token has expired by a time that is in doubt.
pub(crate) fn check_token(
    shared: &Shared,
    tokens: &Tokens,
    token: &str,
    last_seen: impl Fn(&Uid) -> Option<Ts>,
) -> Result<TokenUser, Refusal> {
    let trusted = shared.expiry_time();
    let now = shared.now();
    let opened = tokens.open(token, trusted.unwrap_or(now), last_seen);
    // After `bad_token`, a device deletes its token and its offline copy, and a guest has lost the name for good.
    if opened.is_err()
        && trusted.is_none()
        && let Ok((user, known)) = tokens.open(token, now, |_| Some(now))
    {
        check_session(shared, &user.uid, user.sign_in, known)?;
        let message = "your sign-in has expired by the server's clock, which may be wrong: sign in again, or wait until the operator has checked the clock";
        return Err(Refusal::new(ErrorCode::Unavailable, message));
    }
    let (user, known) = opened?;
    check_session(shared, &user.uid, user.sign_in, known).map(|()| user)
}

/// Returns what this node knows of the user's second factors.
pub(crate) fn known(shared: &Shared, uid: &Uid) -> KnownFactor {
    shared
        .accounts
        .read(|accounts| accounts.second_factors.known(uid))
}
