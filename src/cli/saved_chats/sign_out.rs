//! Deletes what this machine has of an account, for `chat logout` and `/logout`. It needs no server.

use std::path::Path;

use chat_protocol::{Uid, UserName};
use chat_tui::{AccountFiles, Ending};

use super::identity::token_files::{self, TokenFile};
use super::identity::{SavedIdentity, token_user};
use super::{KnownChats, folders, names};
use crate::cli::process::exit_error::{ExitError, failure, print_output};
use crate::cli::settings::dirs;

pub(crate) const HOW_TO_REVOKE: &str = "No server has revoked this device's token, so it is still valid. \
    To revoke it, sign in to the web app or the terminal client, type /devices, and sign this device out.";

/// Returns the terminal client's files under each login that has a token of this user.
pub(crate) fn files_of(user: &Uid) -> Result<Vec<AccountFiles>, ExitError> {
    let state = dirs::state_dir()?;
    let chats = KnownChats::read(&state);
    let mut files = Vec::new();
    for token in tokens_of(&state, user) {
        let login = UserName::parse(token.name.split('@').next().unwrap_or_default());
        if let (Ok(login), Some(chat)) = (login, chats.issuer_of(&token.entry())) {
            let folders = chat.folders.iter();
            files.extend(
                folders.map(|folder| AccountFiles::new(&state.join(folder), login.key().as_str())),
            );
        }
    }
    Ok(files)
}

/// Deletes the user's tokens, offline copy, drafts and lists of rooms. One failure does not keep the rest.
pub(crate) fn forget(user: &Uid, keeps_unsent: bool) -> Result<(), ExitError> {
    let state = dirs::state_dir()?;
    let was_login = names::last_login().is_some_and(|chat| {
        let identity = SavedIdentity::find(Some(chat.user), &chat.addresses);
        identity.token_at(&chat.addresses).map(token_user) == Some(user.to_string())
    });
    let mut results = Vec::from_iter(
        files_of(user)?
            .iter()
            .map(|files| files.delete(user, keeps_unsent)),
    );
    for token in tokens_of(&state, user) {
        results.push(std::fs::remove_file(state.join("tokens").join(token.name)));
    }
    folders::prune_offline_copies(Some(user.as_str()));
    if was_login {
        names::save_login(None)?;
    }
    let deleted: std::io::Result<()> = results.into_iter().collect();
    deleted.map_err(|error| {
        failure(format!(
            "cannot delete all files in {}: {error}",
            state.display()
        ))
    })
}

/// Says why the terminal client has ended, unless the user has just quit.
pub(crate) fn report(ending: &Ending) -> Result<(), ExitError> {
    let text = match ending {
        Ending::Quit => return Ok(()),
        Ending::SignedOut {
            is_revoked: true, ..
        } => "You are signed out.\n".to_owned(),
        Ending::SignedOut { .. } => format!("You are signed out here. {HOW_TO_REVOKE}\n"),
        Ending::SignedOutElsewhere => {
            "Another program on this machine has signed you out.\n".to_owned()
        }
    };
    print_output(&text).map(drop)
}

fn tokens_of(state: &Path, user: &Uid) -> Vec<TokenFile> {
    let mut tokens = token_files::all(state, |_| true);
    tokens.retain(|file| token_user(&file.token) == user.as_str());
    tokens
}
