//! A node that does not know a member's second factor lets the password alone in: one that is cut off, or too old. So
//! a token says whether its node knew the factor, and other nodes refuse the devices that came past it.

use chat_protocol::presence::UserRecord;
use chat_protocol::{ErrorCode, Refusal, Ts, Uid};

use crate::accounts::facts::{Accounts, DeviceSignIn};
use crate::accounts::tokens::{TokenUser, Tokens, Vouches};
use crate::dispatch::login::check_device;
use crate::shared::Shared;

/// Returns a token for a device that is signed in.
pub(in crate::dispatch) fn issue_token(
    shared: &Shared,
    tokens: &Tokens,
    user: &UserRecord,
    sign_in: DeviceSignIn,
) -> String {
    let vouches = Vouches {
        second_factor: factor_since(shared, &user.uid).is_some(),
    };
    tokens.sign(user, shared.now(), sign_in, vouches)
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
    let (user, vouches) = tokens.open(token, shared.confirmed_now(), last_seen)?;
    let user = check_device(shared, user)?;
    let is_later = factor_since(shared, &user.uid).is_some_and(|since| user.sign_in.at > since);
    if is_later && !vouches.second_factor {
        let message =
            "this device was not asked for a code of two-factor authentication: sign in again";
        return Err(Refusal::new(ErrorCode::BadToken, message));
    }
    Ok(user)
}

fn factor_since(shared: &Shared, uid: &Uid) -> Option<Ts> {
    let factor = |accounts: &Accounts| Some(accounts.second_factor(uid)?.made.fact.ts);
    shared.accounts.look(factor)
}
