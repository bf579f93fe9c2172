//! Finds and checks the people whom a request names.

use chat_protocol::accounts::UserRef;
use chat_protocol::fact::ImportedPerson;
use chat_protocol::{ErrorCode, Refusal, Uid, UserName};

use super::refusals::forbidden;
use crate::accounts::facts::DeviceSignIn;
use crate::shared::Shared;

/// Finds the user whom a request names, and returns the user's id and name.
///
/// # Errors
/// `no_such_user`.
pub(crate) fn find_user(shared: &Shared, user: &UserRef) -> Result<(Uid, UserName), Refusal> {
    let people = shared.lock_people();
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
    let people = shared.lock_people();
    let successor = people.names.successor(&uid, &people.presence);
    match successor.and_then(|successor| people.name(successor)) {
        None => Ok((uid, name)),
        Some(now) => Err(Refusal::new(
            ErrorCode::NoSuchUser,
            format!("{name} is now {now}: use that name"),
        )),
    }
}

/// Finds a person who can get into the chat, and so can read what others write to them.
pub(crate) fn find_recipient(shared: &Shared, user: &UserRef) -> Result<Uid, Refusal> {
    let (uid, name) = find_person(shared, user)?;
    let why = shared.accounts.read(|accounts| {
        let is_shut_out = || {
            accounts
                .check_device(&uid, DeviceSignIn::default())
                .is_err()
        };
        if accounts.is_app(&uid) {
            Some("is an app, not a person: its creator chooses its rooms with /app")
        } else if accounts.is_banned(&uid) {
            Some("is banned from this chat")
        } else {
            (accounts.is_guest(&uid) && is_shut_out()).then_some("has no account in this chat")
        }
    });
    match why {
        Some(why) => Err(Refusal::new(ErrorCode::Forbidden, format!("{name} {why}"))),
        None => Ok(uid),
    }
}

/// Checks that the user may change who is in a room.
pub(crate) fn check_internal(shared: &Shared, uid: &Uid) -> Result<(), Refusal> {
    if shared.access().is_external(uid) {
        Err(forbidden(
            "an external member cannot add or remove people: ask a team member".to_owned(),
        ))
    } else {
        Ok(())
    }
}

pub(crate) fn find_imported(shared: &Shared, wanted: &UserRef) -> Result<ImportedPerson, Refusal> {
    let mut found: Vec<ImportedPerson> = shared.accounts.read(|accounts| match wanted {
        UserRef::Uid(uid) => Vec::from_iter(accounts.imported.get(uid).cloned()),
        UserRef::Name(name) => {
            let key = name.key();
            accounts
                .imported
                .iter()
                .filter(|person| person.name.key() == key)
                .cloned()
                .collect()
        }
    });
    let message = match found.len() {
        1 => return Ok(found.remove(0)),
        0 => format!("no imported person is named {wanted}; chat import claim lists them"),
        _ => format!(
            "several imported people are named {wanted}: choose one by the id that chat import claim lists"
        ),
    };
    Err(Refusal::new(ErrorCode::NoSuchUser, message))
}
