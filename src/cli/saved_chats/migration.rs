//! Reads the files that earlier versions have left in the state folder. No other module knows their forms.
//!
//! An old file counts only while today's file is missing, and the next change writes today's. The old files stay as they
//! are, because a service often cannot write to its state folder.

use std::path::Path;

use chat_client::keyring::Server;
use chat_common::text_file;
use chat_protocol::UserName;

use super::identity::token_files::{self, TokenFile};
use super::{ChatName, KnownChat, KnownChats, TokenEntry};
use crate::cli::settings::value_parsers;

/// Returns the address that the user has typed at the first start of 0.1.0, which saved no other nodes.
pub(super) fn typed_address(state: &Path) -> Option<String> {
    let text = text_file::read(&state.join("address")).ok()?;
    value_parsers::address(text.trim()).ok()
}

/// Returns the user's token files of 0.1.0. Similar names had the same file: both `tom` and `torn` became `torn`.
pub(super) fn token_files_of(state: &Path, user: &UserName) -> Vec<TokenFile> {
    token_files::all(state, |file| file == user.key().as_str())
}

/// Returns whether the file is named after this address. Before chats had records, the token for a further chat was in
/// `NAME@ADDRESS`.
pub(super) fn is_named_after(file: &TokenFile, address: &str) -> bool {
    let named = file.name.split_once('@');
    named.is_some_and(|(_, named)| named == address.replace('/', "_"))
}

/// Makes the chats' records from the three files of 0.4.0:
///
/// - `chats/index` has an address or a key, and a folder, on each line.
/// - `chats/names` has a name, a folder, the user's name and the addresses.
/// - `token_issuers` has a user's id, and the key or the address that has issued their tokens.
pub(super) fn known_chats(state: &Path) -> KnownChats {
    let text = |file: &str| text_file::read(&state.join(file)).unwrap_or_default();
    let mut chats = KnownChats::default();
    for (place, folder) in pairs(&text("chats/index")) {
        let chat = with_folder(&mut chats, folder);
        if is_key(place) {
            chat.key = Some(place.to_owned());
        } else {
            chat.addresses.push(place.to_owned());
        }
    }
    for line in text("chats/names").lines() {
        if let [name, folder, user, ref addresses @ ..] =
            Vec::from_iter(line.split_whitespace())[..]
        {
            let folder = folder.strip_prefix("./").filter(|path| !path.is_empty());
            let chat = with_folder(&mut chats, folder.unwrap_or("."));
            let name = name.to_owned();
            let addresses = addresses
                .iter()
                .map(|address| (*address).to_owned())
                .collect();
            chat.names
                .extend(UserName::parse(user).map(|user| ChatName {
                    name,
                    user,
                    addresses,
                }));
        }
    }
    let files = Vec::from_iter(
        token_files::all(state, |_| true)
            .iter()
            .map(|file| file.entry()),
    );
    for (user, issuer) in pairs(&text("token_issuers")) {
        let chat = if is_key(issuer) {
            let chat = find_or_add(&mut chats, |chat| chat.key.as_deref() == Some(issuer));
            chat.key = Some(issuer.to_owned());
            chat
        } else {
            chats.enter(&Server {
                address: issuer.to_owned(),
                keys: Vec::new(),
            })
        };
        chat.tokens
            .extend(files.iter().filter(|file| file.user == user).cloned());
        // The terminal client keeps the token of a former guest in its own files.
        chat.tokens.push(TokenEntry {
            file: None,
            user: user.to_owned(),
        });
    }
    chats
}

fn pairs(text: &str) -> impl Iterator<Item = (&str, &str)> {
    text.lines().filter_map(|line| line.trim().split_once(' '))
}

fn is_key(place: &str) -> bool {
    !place.contains(':')
}

fn with_folder<'a>(chats: &'a mut KnownChats, folder: &str) -> &'a mut KnownChat {
    let chat = find_or_add(chats, |chat| chat.folders == [folder]);
    chat.folders = vec![folder.to_owned()];
    chat
}

fn find_or_add(chats: &mut KnownChats, is_wanted: impl Fn(&KnownChat) -> bool) -> &mut KnownChat {
    let at = chats.0.iter().position(is_wanted).unwrap_or_else(|| {
        chats.0.push(KnownChat::default());
        chats.0.len() - 1
    });
    &mut chats.0[at]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_address_that_was_typed_for_version_0_1_0_is_found() {
        let state = tempfile::tempdir().unwrap();
        assert_eq!(typed_address(state.path()), None);
        std::fs::write(state.path().join("address"), "chat.example:9001\n").unwrap();
        assert_eq!(typed_address(state.path()).unwrap(), "chat.example:9001");
    }
}
