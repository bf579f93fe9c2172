//! Handles the requests about accounts: passwords, tickets, ranks, removing a user, and closing the chat to strangers.

pub(super) mod credentials;
pub(super) mod devices;
pub(super) mod erasing;
pub(super) mod external_members;
pub(super) mod first_owner;
pub(super) mod former_user;
pub(crate) mod imported_people;
pub(super) mod moderation;
pub(super) mod muting;
pub(super) mod names;
mod new_secret;
pub(super) mod password;
pub(super) mod second_factor;
mod sign_on;
mod ssh_keys;
pub(super) mod team;
pub(super) mod tickets;

use chat_protocol::accounts::UserRef;
use chat_protocol::{ErrorCode, Refusal, Uid, UserName};
pub(super) use devices::make_room_for_device;
pub(super) use external_members::check_internal;
pub(super) use former_user::{return_to_guest, returning_guest};
pub(crate) use moderation::wait_for_confirmations;
pub(super) use muting::deleter;
pub(crate) use new_secret::end_everybodys;
pub(super) use password::{not_secure, undo_until, when_queue_has_room};
pub(crate) use sign_on::{move_issuer, sign_on, sign_on_links, unlink};
pub(crate) use ssh_keys::ssh_key;
pub(super) use tickets::{WRONG_TICKET_PAUSE, look_up, redeem};
pub(crate) use tickets::{random_uid, short_id};

use crate::shared::Shared;

/// Finds the user whom a request names, and returns the user's id and name.
///
/// # Errors
/// `no_such_user`.
pub(super) fn find_user(shared: &Shared, user: &UserRef) -> Result<(Uid, UserName), Refusal> {
    let people = shared.people();
    let uid = match user {
        UserRef::Name(name) => people.names.resolve(name, &people.presence),
        UserRef::Uid(uid) => Some(uid.clone()),
    };
    let found = uid.and_then(|uid| {
        let name = people.name(&uid).cloned()?;
        Some((uid, name))
    });
    found.ok_or_else(|| no_such_user(user))
}

pub(super) fn no_such_user(user: &UserRef) -> Refusal {
    Refusal::new(ErrorCode::NoSuchUser, format!("there is no user {user}"))
}

/// Returns the id and the name of the user who is the target of a decision such as a removal. Fails for a guest account
/// that its owner has replaced with another account, because the decision must target the account that is in use.
///
/// # Errors
/// `no_such_user`. For a replaced guest account, the error message names the new account.
pub(crate) fn find_person(shared: &Shared, user: &UserRef) -> Result<(Uid, UserName), Refusal> {
    let (uid, name) = find_user(shared, user)?;
    let people = shared.people();
    let successor = people.names.successor(&uid, &people.presence);
    match successor.and_then(|successor| people.name(successor)) {
        None => Ok((uid, name)),
        Some(now) => Err(Refusal::new(
            ErrorCode::NoSuchUser,
            format!("{name} is now {now}: use that name"),
        )),
    }
}
