//! Switching from a guest account to another account by means of a sign-in code. If both accounts belong to the same
//! person, the guest account's direct conversations move to the new account, and the person can switch back for 30
//! days.

use std::io;
use std::path::Path;
use std::time::Duration;

use chat_client::Command;
use chat_common::private_file;
use chat_common::text_file;
use chat_protocol::UserName;
use chat_protocol::accounts::{SessionToken, TicketInfo};
use chat_protocol::request;
use chat_protocol::server::{ErrorFrame, Session};
use chat_protocol::time::days;

use crate::model::event::Effect;
use crate::model::former_user::{FormerUser, FormerUsers};
use crate::model::outcome::Outcome;
use crate::model::room::TuiRoom;
use crate::model::state::State;
use crate::model::state::asking::Failure;

/// How long the user can switch back to a guest account. Nodes reject a guest's session token that has not been used
/// for this long.
const KEPT_FOR: Duration = days(30);

/// The suffix in `/code CODE apart`. It says that the code's account and the current guest account belong to different
/// people, so the direct conversations stay with the guest account.
const APART: &str = " apart";

impl FormerUsers {
    /// Loads the guest account to which the user can switch back, if an earlier run of the program has saved one.
    pub fn load(path: &Path) -> FormerUsers {
        let text = text_file::read(path).unwrap_or_default();
        FormerUsers {
            saved: serde_json::from_str(&text).ok(),
            ..FormerUsers::default()
        }
    }
}

/// Saves the guest account to which the user can switch back, or removes the file if `guest` is `None`.
///
/// # Errors
/// If the file cannot be written.
pub fn save(path: &Path, guest: Option<&FormerUser>) -> io::Result<()> {
    match guest {
        Some(guest) => private_file::replace(path, &serde_json::to_string(guest)?),
        None if path.exists() => std::fs::remove_file(path),
        None => Ok(()),
    }
}

/// Splits the arguments of `/code` into the code and a flag. The flag is true unless the arguments end with `apart`,
/// and means that the current account and the code's account belong to the same person.
pub fn split_arguments(arguments: &str) -> (&str, bool) {
    match arguments.strip_suffix(APART) {
        Some(code) => (code.trim_end(), false),
        None => (arguments, true),
    }
}

/// Remembers the current guest account, so that its direct conversations can move to the next account. Remembers
/// nothing unless the user is a guest and `is_same_person` is true. Call this before signing in with a code.
pub fn leave(state: &mut State, is_same_person: bool) {
    state.sign_in.former.leaving = None;
    if let (Some(me), Some(token)) = (&state.me, &state.sign_in.former.token)
        && !me.member
        && is_same_person
        && let Ok(name) = UserName::parse(&me.name)
    {
        state.sign_in.former.leaving = Some(FormerUser {
            name,
            token: token.clone(),
            left_at: state.now,
        });
    }
}

/// Cancels the pending switch from the guest account to another account, because the node has refused the code.
pub fn stay(state: &mut State) {
    state.sign_in.former.leaving = None;
}

/// Returns a hint for a guest who is about to use a sign-in code: what happens to the guest's direct conversations.
pub fn explain(state: &State, ticket: &TicketInfo) -> Option<String> {
    let me = state.me.as_ref().filter(|me| !me.member)?;
    let user = ticket.user.as_ref().filter(|user| **user != me.name)?;
    let has_conversations = state.rooms.iter().any(TuiRoom::is_direct);
    (ticket.ticket.is_none() && has_conversations).then(|| {
        format!(
            "your direct conversations as {} come along, and /former takes you back; if {user} is somebody else, type \
             /code CODE apart",
            me.name
        )
    })
}

/// Handles a new session. If a guest has just switched accounts with a code, tells the node that both accounts belong
/// to the same person. Call this before updating `state.me`, because the function compares the new session with the
/// previous user.
pub fn session_opened(state: &mut State, session: &Session) {
    let is_other = state.me.as_ref().is_some_and(|me| me.uid != session.uid);
    state.sign_in.former.token = Some(SessionToken(session.token.clone()));
    if let Some(guest) = state.sign_in.former.returning.take() {
        if !is_other {
            let text =
                format!("you are not signed in as {guest}: the chat may have forgotten them");
            state.flash_news(text);
            return;
        }
        state.sign_in.former.saved = None;
        state.effects.push(Effect::KeepFormerUser(None));
        return;
    }
    let must_repeat = std::mem::take(&mut state.sign_in.former.must_repeat) && !is_other;
    if let Some(guest) = state.sign_in.former.leaving.take().filter(|_| is_other) {
        state.sign_in.former.saved = Some(guest.clone());
        request_conversations(state, &guest);
        state.effects.push(Effect::KeepFormerUser(Some(guest)));
        return;
    }
    if let Some(guest) = state.sign_in.former.saved.clone().filter(|_| must_repeat) {
        request_conversations(state, &guest);
    }
}

fn request_conversations(state: &mut State, guest: &FormerUser) {
    let token = guest.token.clone();
    let _ = state
        .ask_node(request::FormerUser { token })
        .on_failure(failed)
        .then(|state, _| accepted(state));
}

pub(crate) fn failed(state: &mut State, failure: Failure) {
    match failure.error {
        Some(error) => refused(state, &error),
        None => connection_lost(state),
    }
}

/// Handles the loss of the connection while the request to move the guest account's direct conversations is unanswered.
/// The client repeats the request when it is connected again.
pub fn connection_lost(state: &mut State) {
    state.sign_in.former.must_repeat = true;
}

/// Tells the user that the guest account's direct conversations have moved to the new account.
pub fn accepted(state: &mut State) {
    if let (Some(guest), Some(me)) = (&state.sign_in.former.saved, &state.me) {
        let guest = &guest.name;
        let me = &me.name;
        let text =
            format!("you are {me} now, with the conversations of {guest}; /former takes you back");
        state.flash_news(text);
    }
}

/// Tells the user that the node has refused to move the direct conversations that the user had as a guest.
pub fn refused(state: &mut State, error: &ErrorFrame) {
    if let (Some(guest), Some(me)) = (&state.sign_in.former.saved, &state.me) {
        // The refusal is news only to somebody who has conversations to lose.
        let text = if state.rooms.iter().any(TuiRoom::is_direct) {
            format!(
                "you are {} now, without your earlier conversations as {}: {}",
                me.name, guest.name, error.message
            )
        } else {
            format!("you are {} now", me.name)
        };
        state.flash_news(text);
    }
}

/// Signs in again as the guest that the user was before signing in with a code.
///
/// # Errors
/// If the user has not left a guest account in the last 30 days, or if there is no connection.
pub fn sign_in_again(state: &mut State) -> Outcome {
    state.check_online()?;
    let guest = state.sign_in.former.saved.clone();
    let guest = guest.filter(|guest| guest.left_at.is_within_last(KEPT_FOR, state.now));
    let FormerUser { name, token, .. } =
        guest.ok_or("you have not used another guest name here in the last 30 days")?;
    state.sign_in.former.returning = Some(name.clone());
    state.tell_client([Command::SignInAgain { name, token }]);
    Ok(())
}
