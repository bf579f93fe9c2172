//! Gives each chat its own folder for the terminal client's rooms, drafts and unsent messages.
//!
//! One chat has the state folder itself, where versions up to 0.3.0 kept the files of all chats. The others have one
//! below `chats/`.

use std::io;
use std::path::{Path, PathBuf};

use chat_client::keyring::Server;
use chat_common::{private_file, text_file};
use chat_tui::{AccountFiles, OFFLINE_FOLDER};

use super::identity::token_files;
use super::{KnownChat, KnownChats, add_new, has, lock_folder};
use crate::cli::settings::dirs;

const FIRST_FOLDER: &str = ".";

/// The kinds of file that have an item on each line, so that two of them can be joined.
const LISTS: [&str; 6] = [
    "drafts",
    "unsent",
    "attachments",
    "rooms",
    "ignored",
    "muted",
];

const OTHER_KINDS: [&str; 4] = ["former", "quiet", "settings", OFFLINE_FOLDER];

/// Returns the folder of the chat that has these addresses, of which an earlier one counts more. `server` has answered at
/// the first. `earlier` are the addresses of the chat whose files a version up to 0.3.0 has most likely left.
pub(crate) fn find(
    state: &Path,
    server: Option<&Server>,
    addresses: &[String],
    earlier: &[String],
) -> PathBuf {
    let noted = KnownChats::change(state, |chats| {
        let at = choose(chats, server, addresses, earlier);
        let folders = &mut chats.0[at].folders;
        for merged in folders.split_off(1) {
            move_files(&state.join(merged), &state.join(&folders[0]))?;
        }
        Ok(folders[0].clone())
    });
    let folder = noted.unwrap_or_else(|error| {
        tracing::warn!(%error, "cannot save which folder this chat uses");
        let mut chats = KnownChats::read(state);
        let at = choose(&mut chats, server, addresses, earlier);
        chats.0[at].folders.remove(0)
    });
    match folder.as_str() {
        FIRST_FOLDER => state.to_owned(),
        folder => state.join(folder),
    }
}

/// Deletes the offline copies of all chats that have expired or have no saved token, and those of the user with the id
/// `signed_out`.
pub(crate) fn prune_offline_copies(signed_out: Option<&str>) {
    let Ok(state) = dirs::state_dir() else { return };
    let mut users = Vec::from_iter(
        token_files::all(&state, |_| true)
            .iter()
            .map(|file| token_files::token_user(&file.token)),
    );
    users.retain(|user| Some(user.as_str()) != signed_out);
    let others = std::fs::read_dir(state.join("chats"))
        .into_iter()
        .flatten()
        .flatten();
    for folder in others.map(|entry| entry.path()).chain([state]) {
        chat_tui::prune_offline_copies(&folder, |uid| users.contains(&uid.to_string()));
    }
}

/// Returns the index of the chat's record, which then has a folder.
fn choose(
    chats: &mut KnownChats,
    server: Option<&Server>,
    addresses: &[String],
    earlier: &[String],
) -> usize {
    let is_first = chats.0.iter().all(|chat| chat.folders.is_empty());
    if is_first && !earlier.is_empty() && !earlier.iter().any(|address| has(addresses, address)) {
        with_folder(chats, None, earlier, FIRST_FOLDER);
    }
    // A proved address of a known chat joins its record now, so that this start already has the chat's drafts.
    let proved =
        server.filter(|server| !server.keys.is_empty() && chats.position(server).is_some());
    let found = proved.and_then(|server| {
        chats.enter(server);
        chats.position(server)
    });
    let hash = blake3::hash(addresses.first().map_or("", String::as_str).as_bytes());
    if chats.0.iter().all(|chat| chat.folders.is_empty()) {
        with_folder(chats, found, addresses, FIRST_FOLDER)
    } else {
        with_folder(
            chats,
            found,
            addresses,
            &format!("chats/{}", &hash.to_hex()[..12]),
        )
    }
}

fn with_folder(
    chats: &mut KnownChats,
    found: Option<usize>,
    addresses: &[String],
    new_folder: &str,
) -> usize {
    let known = Vec::from_iter(
        addresses
            .iter()
            .filter_map(|address| chats.last_at(address)),
    );
    let has_folder = known
        .iter()
        .copied()
        .find(|at| !chats.0[*at].folders.is_empty());
    let at = found
        .or(has_folder)
        .or(known.first().copied())
        .unwrap_or_else(|| {
            chats.0.push(KnownChat {
                addresses: addresses.to_vec(),
                ..KnownChat::default()
            });
            chats.0.len() - 1
        });
    if chats.0[at].folders.is_empty() {
        let folder = has_folder
            .map_or(new_folder, |other| &chats.0[other].folders[0])
            .to_owned();
        chats.0[at].folders.push(folder);
    }
    at
}

/// Moves the files to another folder of the same chat. If both have a file that is neither a list nor an offline copy, both stay.
fn move_files(from: &Path, to: &Path) -> io::Result<()> {
    [from, to]
        .into_iter()
        .try_for_each(AccountFiles::label_all)?;
    for kind in LISTS
        .into_iter()
        .chain(OTHER_KINDS)
        .filter(|kind| from.join(kind).is_dir())
    {
        let from = from.join(kind);
        let to = to.join(kind);
        // A running client takes these locks when it saves.
        let _locks = (lock_folder(&from)?, lock_folder(&to)?);
        for file in std::fs::read_dir(from)?.flatten() {
            let target = to.join(file.file_name());
            if !target.exists() {
                std::fs::rename(file.path(), target)?;
            } else if kind == OFFLINE_FOLDER {
                std::fs::remove_file(file.path())?;
            } else if LISTS.contains(&kind) {
                let there = text_file::read(&target)?;
                let moved = text_file::read(&file.path())?;
                let mut lines = Vec::from_iter(there.lines());
                add_new(&mut lines, moved.lines());
                private_file::replace(&target, &(lines.join("\n") + "\n"))?;
                std::fs::remove_file(file.path())?;
            }
        }
    }
    Ok(())
}
