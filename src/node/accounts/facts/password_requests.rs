//! Tells a repeated `password` request from one that offers the current password as the new one.
//!
//! A client repeats the request if it has lost the answer, perhaps at another node. The request has no nonce, so a
//! node recognizes it by the fact that it has caused: the same device asks in the same way, shortly afterwards.

use chat_protocol::fact::{Change, Fact};
use chat_protocol::time_units::MINUTE_US;
use chat_protocol::{FactExt, Ts, Uid};

use super::accounts::Accounts;
use super::sign_outs::DeviceSignIn;

/// How long a client may repeat the request, in microseconds. That is far longer than a failover takes.
const REPEAT_US: i64 = 5 * MINUTE_US;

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
    /// Returns whether a request of this device may be the one that has set the user's current password. `has_old` says
    /// whether it names another password as the old one.
    pub(crate) fn may_repeat_password_request(
        &self,
        uid: &Uid,
        sign_in: DeviceSignIn,
        has_old: bool,
        now: Ts,
    ) -> bool {
        let Some(account) = self.get(uid) else {
            return false;
        };
        let set_at = account.password_set_at;
        // Such a password has signed out all other devices from before it.
        let is_earlier_device = sign_in.at <= set_at;
        let is_alike = match account.password_request {
            Some(PasswordRequest::First) => !has_old && is_earlier_device,
            Some(PasswordRequest::Change) => has_old && is_earlier_device,
            Some(PasswordRequest::Lost(device)) => !has_old && sign_in.at == device,
            None => false,
        };
        is_alike && now.0 - set_at.0 < REPEAT_US
    }
}
