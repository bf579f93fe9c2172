//! Signing in: every way by which a person gets a session, and by which that ends.
//!
//! Each way ends in a token for one device. `Accounts::check_session` decides whether a token still holds.
//!
//! | file | job |
//! |---|---|
//! | `login`, `token_refusals`, `session_requests` | `user_join`, with a name, a password, a token or a ticket; `quit` |
//! | `password`, `password_hashes`, `second_factor` | choosing and checking a password; two-factor authentication |
//! | `limits` | the waits after wrong passwords and codes |
//! | `tickets`, `team_links`, `first_owner` | invitations, sign-in codes and reset links; the links for the team and its owner |
//! | `sign_on`, `ssh_keys` | single sign-on and SSH keys, for which a bridge vouches |
//! | `devices`, `open_devices`, `credentials` | a member's devices and other ways in, and signing them out |
//! | `former_user` | a member takes over the guest account that they used before |
//! | `sign_out_all`, `operator_requests` | the operator's commands |
//! | `admin` | the list of invitations, and its forms |

pub(crate) mod admin;
mod credentials;
mod devices;
mod first_owner;
mod former_user;
mod limits;
mod login;
mod open_devices;
mod operator_requests;
mod password;
mod password_hashes;
mod second_factor;
mod session_requests;
mod sign_on;
mod sign_out_all;
mod ssh_keys;
mod team_links;
mod tickets;
mod token_refusals;

use std::collections::HashMap;
use std::sync::Mutex;

use chat_protocol::soft::DeviceRecord;

pub(crate) use self::credentials::removal_endings;
pub(crate) use self::devices::{is_signed_in, sign_out_changes};
pub(crate) use self::former_user::open_conversations_of;
pub use self::limits::begin_sign_in;
use self::limits::first_passwords::FirstPasswords;
pub(crate) use self::limits::forget_wrong_passwords;
use self::limits::waits_by_address::WaitsByAddress;
use self::limits::waits_by_name::WaitsByName;
#[cfg(test)]
pub(crate) use self::limits::waits_by_name::password_change_key;
#[cfg(test)]
pub(crate) use self::limits::{end_sign_in, has_used_free_tries};
pub(crate) use self::login::{check_device, sign_in};
pub(crate) use self::open_devices::{
    announce_device, announce_lost_password, device_closed, update_devices_seen,
};
use self::password_hashes::Passwords;
pub(crate) use self::second_factor::second_factor_policy;
pub(crate) use self::second_factor::tokens::{check_token, issue_token};
#[cfg(test)]
pub(crate) use self::sign_on::links::move_issuer;
pub(crate) use self::sign_on::notices::{
    announce_sign_ons, remind_of_sign_on_limits, warn_of_sign_on_limit,
};
pub(crate) use self::sign_on::sign_on;
#[cfg(test)]
pub(crate) use self::sign_out_all::sign_out_everybody;
pub(crate) use self::ssh_keys::ssh_key;
pub use self::team_links::owner_link;
pub(crate) use self::tickets::{create_claim_code, create_ticket};
use crate::handler::{operator_routes, routes};
use crate::online::presence::SessionId;

#[derive(Default)]
pub(crate) struct SignInState {
    passwords: Passwords,
    waits_by_name: Mutex<WaitsByName>,
    waits_by_address: Mutex<WaitsByAddress>,
    first_passwords: Mutex<FirstPasswords>,
    /// For each open session of a member, the member's device. The node regularly updates the last-seen times of these
    /// devices.
    open_devices: Mutex<HashMap<SessionId, DeviceRecord>>,
}

impl SignInState {
    /// Takes the minimum length of a password. Call it once, before the node serves clients.
    pub(crate) fn prepare(&self, password_min: Option<u8>) {
        self.passwords.prepare(password_min);
    }
}

routes! {
    UserJoin => session login::user_join,
    OneTimeCode => session session_requests::one_time_code,
    Quit => session session_requests::quit,
    UndoPassword => member password::undo,
    Password => session password::set,
    Devices => member devices::list,
    ListDevices => member devices::page,
    SignOut => member devices::sign_out,
    FormerUser => member former_user::claim,
    WaysIn => member credentials::page,
    EndAccess => member credentials::end,
    SecondFactor => member second_factor::change,
    TicketLookup => session login::look_up_ticket,
    CreateTicket => actor tickets::create,
    Tickets => actor tickets::list,
    BecomeOwner => member first_owner::become_owner,
    TeamInvitation => actor team_links::invitation,
    SecondFactorPolicy => actor second_factor::second_factor_policy,
}

operator_routes! {
    OwnerLink => operator_requests::owner_link,
    SignOns => operator_requests::sign_ons,
    Unlink => operator_requests::unlink,
    MoveIssuer => operator_requests::move_issuer,
    EndAccess => operator_requests::end_access,
}
