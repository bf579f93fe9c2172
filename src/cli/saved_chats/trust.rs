//! Remembers the certificate authority of `chat login --ca` for one chat, and resets what is remembered about an address.

use std::path::Path;

use chat_client::bridge_stream;
use chat_common::{private_file, text_file};

use super::{KnownChats, plain};
use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::settings::dirs;

/// Keeps a copy, because the file is often a download that the user will delete.
pub(crate) fn save_authority(address: &str, file: &Path) -> Result<(), ExitError> {
    let state = dirs::state_dir()?;
    let saved = KnownChats::change(&state, |chats| {
        let certificates = text_file::read(file)?;
        let copy = format!(
            "authorities/{}.pem",
            &blake3::hash(certificates.as_bytes()).to_hex()[..12]
        );
        private_file::replace(&state.join(&copy), &certificates)?;
        if let Some(at) = chats.last_at(address) {
            chats.0[at].authorities.insert(address.to_owned(), copy);
        }
        Ok(())
    });
    saved.map_err(|error| failure(format!("cannot save the authority of --ca: {error}")))
}

/// Makes this program trust the saved authority of the chat at these addresses, unless `--ca` has named another.
pub(crate) fn use_authority(state: &Path, addresses: &[String]) {
    let chats = KnownChats::read(state);
    let saved_for = |address: &String| {
        chats
            .0
            .iter()
            .find_map(|chat| chat.authorities.get(address))
    };
    if let Some(copy) = addresses.iter().find_map(saved_for) {
        bridge_stream::trust_only(&state.join(copy));
    }
}

/// Forgets that the address has given a proof, and its authority.
pub(crate) fn reset(address: &str) -> Result<(), ExitError> {
    let was_known = KnownChats::change(&dirs::state_dir()?, |chats| {
        let was_known = chats.last_at(address).is_some() || chats.was_proved_at(address);
        for chat in &mut chats.0 {
            chat.authorities.remove(address);
            chat.proved_at
                .retain(|known| plain(known) != plain(address));
        }
        Ok(was_known)
    });
    if was_known.map_err(failure)? {
        Ok(())
    } else {
        Err(failure(format!(
            "nothing is remembered about {address}; `chat login` lists the known chats"
        )))
    }
}
