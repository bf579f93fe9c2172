//! Handles the case that another server answers in place of the user's chat. The network client keeps the token
//! and goes on trying.

use chat_client::Command;
use chat_client::token_verdict::TokenVerdict;
use chat_protocol::{Uid, UserName};

use super::sync;
use crate::dialogs::password_prompt;
use crate::model::state::offline::OtherServer;
use crate::model::state::{Overlay, State};
use crate::reading::refresh;

/// Handles what a server has made of this user's token.
pub(crate) fn judged(state: &mut State, uid: &Uid, verdict: TokenVerdict) {
    if verdict == TokenVerdict::Revoked {
        state.offline.other_server = None;
        let stamp = state.offline.copy.stamp.as_ref();
        if stamp.is_none_or(|stamp| stamp.uid == *uid) {
            sync::forget(state);
        }
        return;
    }
    state.offline.other_server = Some(OtherServer {
        verdict: Some(verdict),
        has_just_answered: true,
    });
    if let (Some(ticket), Some(name)) = (
        state.sign_in.code_at_start.take(),
        state.sign_in.refused_name.clone(),
    ) {
        password_prompt::use_code(state, ticket.as_str(), name);
    }
}

/// Notes that the client has tried all addresses. If the other server was not among them, the banner is out of date.
pub(crate) fn round_ended(state: &mut State) {
    if let Some(server) = &mut state.offline.other_server
        && !std::mem::take(&mut server.has_just_answered)
    {
        server.verdict = None;
    }
}

/// Ends the wait. Returns true if the user has chosen another account, which must not see the loaded messages.
pub(crate) fn session_opened(state: &mut State, uid: &Uid) -> bool {
    let has_waited = state.offline.other_server.take().is_some();
    let is_other_account = has_waited && state.author().is_some_and(|own| own != *uid);
    if is_other_account {
        (0..state.rooms.len()).for_each(|at| refresh::reload(state, at));
        state.panel = None;
    }
    is_other_account
}

/// Opens the prompt of a new device, because the server may be open, or may want a password or a code.
pub(crate) fn ask_to_sign_in(state: &mut State, name: Option<UserName>) {
    let name = name.or(state.sign_in.refused_name.clone());
    let loss = match state.offline.copy.stamp {
        Some(_) => " Signing in as another account deletes your offline copy.",
        None => "",
    };
    let why = format!("Your name at this server, or a code: /code CODE.{loss}");
    state.ask_name(name.as_ref().map_or("", UserName::as_str), why);
}

/// Closes that prompt, and goes back to waiting for the user's chat.
pub(crate) fn keep_waiting(state: &mut State) {
    state.overlay = Overlay::None;
    state.sign_in.ticket = None;
    state.tell_client([Command::Retry]);
}
