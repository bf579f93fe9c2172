//! The people of the team, online or not: the directory, each person's own settings and notification targets, the
//! members of rooms, and conversations of three or more.
//!
//! No answer may name an app of a room that the user cannot see.

pub(super) mod conversations;
pub(super) mod directory;
pub(super) mod offline_copy;
pub(super) mod preferences;
pub(super) mod receipts;
pub(super) mod room_members;
pub(super) mod saved;
pub(super) mod settings;
pub(super) mod targets;

use chat_protocol::accounts::UserRef;
use chat_protocol::{ErrorCode, Refusal, Uid};

use super::RequestContext;
use super::accounts::find_person;
use crate::accounts::facts::{Accounts, DeviceSignIn};
use crate::shared::Shared;

/// Finds a person who can get into the chat, and so can read what others write to them.
pub(crate) fn find_recipient(shared: &Shared, user: &UserRef) -> Result<Uid, Refusal> {
    let (uid, name) = find_person(shared, user)?;
    let why = shared.accounts.look(|accounts| {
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

/// Checks that the user may bring `other` into a room. Otherwise any stranger in an open chat could fill a member's list
/// of rooms.
fn check_may_add(context: &RequestContext, other: &Uid) -> Result<(), Refusal> {
    let is_stranger =
        |accounts: &Accounts| accounts.is_guest(&context.user.uid) && !accounts.is_guest(other);
    if context.shared.accounts.look(is_stranger) {
        let message =
            "set a password first: a guest cannot add members to a room or a conversation";
        Err(Refusal::new(ErrorCode::Forbidden, message))
    } else {
        Ok(())
    }
}
