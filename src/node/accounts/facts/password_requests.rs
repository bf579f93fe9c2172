//! Tells a repeated `password` request from one that offers the current password as the new one.
//!
//! A client repeats the request if it has lost the answer, perhaps at another node. The request has no nonce, so a
//! node recognizes it by the fact that it has caused: it asks in the same way, shortly afterwards.

use std::time::Duration;

use chat_protocol::fact::{Change, Fact, PasswordHash};
use chat_protocol::{Ts, Uid};

use super::Facts;
use super::accounts::Accounts;
use super::decide::{is_undone, undone_passwords};
use super::history::Subject;
use super::sign_outs::DeviceSignIn;

/// How long a client may repeat the request. That is far longer than a failover takes.
const REPEAT_WITHIN: Duration = Duration::from_mins(5);

/// The request with which a user has chosen their current password.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PasswordRequest {
    /// A guest has become a member.
    First,
    /// The request had the old password.
    Change,
    /// The device that signed in at this time has replaced a lost password.
    Lost(Ts),
}

impl PasswordRequest {
    /// Returns `None` if a ticket or a sign-on has set the password in this fact.
    pub(super) fn of(fact: &Fact, replaces_lost_on: Option<Ts>) -> Option<PasswordRequest> {
        let uses_ticket = |change: &Change| matches!(change, Change::TicketUsed { .. });
        let reserves_name = |change: &Change| matches!(change, Change::Name { .. });
        if fact.is_of_sign_on() || fact.changes.iter().any(uses_ticket) {
            return None;
        }
        Some(match replaces_lost_on {
            Some(device) => PasswordRequest::Lost(device),
            None if fact.changes.iter().any(reserves_name) => PasswordRequest::First,
            None => PasswordRequest::Change,
        })
    }
}

impl Accounts {
    /// Returns when the user has changed the password, while a client may repeat that request. Any device may, because
    /// the lost answer had the new token, so the device has had to sign in again.
    pub(crate) fn recent_password_change(&self, uid: &Uid, now: Ts) -> Option<Ts> {
        let (request, set_at) = self.repeatable_request(uid, now)?;
        (request == PasswordRequest::Change).then_some(set_at)
    }

    /// Returns whether this device has just set the user's password with a request that had no old one.
    pub(crate) fn has_just_set_password(&self, uid: &Uid, sign_in: DeviceSignIn, now: Ts) -> bool {
        match self.repeatable_request(uid, now) {
            // A first password has signed out all other devices from before it.
            Some((PasswordRequest::First, set_at)) => sign_in.at <= set_at,
            Some((PasswordRequest::Lost(device), _)) => sign_in.at == device,
            Some((PasswordRequest::Change, _)) | None => false,
        }
    }

    fn repeatable_request(&self, uid: &Uid, now: Ts) -> Option<(PasswordRequest, Ts)> {
        let account = self.get(uid)?;
        let set_at = account.password_set_at;
        (now.since(set_at) < REPEAT_WITHIN).then_some((account.password_request?, set_at))
    }
}

impl Facts {
    /// Returns the password that the user's change of this time has replaced, unless its hash is erased.
    pub(in crate::accounts) fn password_before(
        &self,
        uid: &Uid,
        changed_at: Ts,
    ) -> Option<&PasswordHash> {
        let counted = self.state.history.counted(&Subject::User(uid.clone()));
        let undone = undone_passwords(counted);
        let mut passwords = counted
            .iter()
            .rev()
            .filter_map(|decision| match decision.change() {
                change @ Change::Password { hash, .. } if !is_undone(change, &undone) => {
                    Some((&decision.fact, hash))
                }
                _ => None,
            });
        let (change, _) = passwords.find(|(fact, _)| fact.ts == changed_at)?;
        let (_, hash) = passwords.find(|(fact, _)| change.knew(fact))?;
        (!hash.0.is_empty()).then_some(hash)
    }
}
