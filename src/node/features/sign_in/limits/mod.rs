//! Slows down the guessing of passwords and codes, and the making of accounts.

pub(super) mod first_passwords;
pub(super) mod waits_by_address;
pub(super) mod waits_by_name;

use std::net::IpAddr;

use chat_common::lock::lock;
use chat_protocol::fact::Change;
use chat_protocol::password::Password;
use chat_protocol::{NameKey, Refusal};

use self::waits_by_name::password_change_key;
use crate::shared::Shared;

/// Counts an attempt to sign in with a password.
///
/// # Errors
/// `rate_limited`, after too many wrong passwords for this name.
pub fn begin_sign_in(shared: &Shared, name: &NameKey) -> Result<(), Refusal> {
    let now = shared.steady();
    lock(&shared.sign_in().waits_by_name).begin(name, now)
}

/// Records that the password was right. The earlier wrong passwords for this name then no longer count.
pub fn end_sign_in(shared: &Shared, name: &NameKey) {
    lock(&shared.sign_in().waits_by_name).clear(name);
}

pub(crate) fn has_used_free_tries(shared: &Shared, name: &NameKey) -> bool {
    lock(&shared.sign_in().waits_by_name).has_used_free_tries(name)
}

pub(super) fn note_wrong_password(shared: &Shared, name: &NameKey, password: &Password) {
    lock(&shared.sign_in().waits_by_name).note_wrong(name, password);
}

/// Ends the wait for wrong passwords if the change sets a new password, because they were tries at the former one.
pub(crate) fn forget_wrong_passwords(shared: &Shared, change: &Change) {
    let Change::Password { uid, .. } = change else {
        return;
    };
    let names = shared.accounts.read(|accounts| {
        let account = accounts.get(uid)?;
        Some([account.name.clone(), account.chosen_name.clone()])
    });
    for name in names.into_iter().flatten().flatten() {
        end_sign_in(shared, &name.key());
    }
    // The former password counts again if the replacement of a lost one is undone.
    if change.replaced_lost_password().is_none() {
        end_sign_in(shared, &password_change_key(uid));
    }
}

/// Records that the node was too busy to check the password, so that the attempt does not count as a wrong one.
pub fn cancel_sign_in(shared: &Shared, name: &NameKey) {
    lock(&shared.sign_in().waits_by_name).cancel(name);
}

/// Throttles guessing: waits if this address has just sent a wrong sign-in code or password. Call this before
/// checking each code or password.
///
/// # Errors
/// `rate_limited`, if too many attempts from this address are already waiting.
pub async fn wait_for_sign_in(shared: &Shared, address: IpAddr) -> Result<(), Refusal> {
    let wait = lock(&shared.sign_in().waits_by_address).begin(address, shared.steady())?;
    if !wait.is_zero() {
        tokio::time::sleep(wait).await;
    }
    Ok(())
}

/// Rate-limits new members per IP address. Call this when a guest sets a first password, and so becomes a member.
///
/// # Errors
/// `rate_limited`, if too many guests from this address have done so in the last day.
pub fn count_first_password(shared: &Shared, address: IpAddr) -> Result<(), Refusal> {
    lock(&shared.sign_in().first_passwords).count(address, shared.steady())
}

/// Delays the next sign-in attempts from this address. Call this after a wrong code or password.
pub fn pause_sign_ins(shared: &Shared, address: IpAddr) {
    lock(&shared.sign_in().waits_by_address).start(address, shared.steady());
}
