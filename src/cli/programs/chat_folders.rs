//! Gives each chat its own folder for the terminal client's rooms, drafts and unsent messages.
//!
//! One chat has the state folder itself, where versions up to 0.3.0 kept the files of all chats. The others have one
//! below `chats/`. The file `chats/index` has a line for each address of a chat: the address, and the folder.
//! A chat's TLS key counts as one of its addresses.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use chat_common::{private_file, text_file};

const FIRST_FOLDER: &str = ".";

/// Returns the folder of the chat that has these addresses, of which an earlier one counts more. `earlier` are those of
/// the chat whose files an earlier version has most likely left.
pub(crate) fn find(state: &Path, addresses: &[String], earlier: &[String]) -> PathBuf {
    let plain = |all: &[String]| {
        Vec::from_iter(
            all.iter()
                .map(|it| it.replacen("localhost:", "127.0.0.1:", 1)),
        )
    };
    let (addresses, earlier, index) = (plain(addresses), plain(earlier), state.join("chats/index"));
    let before = text_file::read(&index).unwrap_or_default();
    let mut folders: BTreeMap<&str, &str> = before
        .lines()
        .filter_map(|line| line.split_once(' '))
        .collect();
    if folders.is_empty() {
        let first = if earlier.is_empty() {
            &addresses
        } else {
            &earlier
        };
        folders.extend(first.iter().map(|address| (address.as_str(), FIRST_FOLDER)));
    }
    let hash = blake3::hash(addresses.first().map_or("", String::as_str).as_bytes());
    let new_folder = format!("chats/{}", &hash.to_hex()[..12]);
    let known = addresses
        .iter()
        .find_map(|address| folders.get(address.as_str()).copied());
    let folder = known.unwrap_or(&new_folder);
    folders.extend(addresses.iter().map(|address| (address.as_str(), folder)));
    let text: String = folders
        .iter()
        .map(|(address, folder)| format!("{address} {folder}\n"))
        .collect();
    if text != before
        && let Err(error) = private_file::replace(&index, &text)
    {
        tracing::warn!(%error, "the folder of this chat cannot be noted");
    }
    match folder {
        FIRST_FOLDER => state.to_owned(),
        folder => state.join(folder),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn earlier_files_stay_with_their_chat_and_each_chat_is_found_by_any_of_its_addresses() {
        let state = tempfile::tempdir().unwrap();
        let list = |all: &str| Vec::from_iter(all.split(' ').map(str::to_owned));
        let find = |addresses| find(state.path(), &list(addresses), &list("work:1"));
        let club = find("club:1");
        assert!(club.starts_with(state.path().join("chats")));
        assert_eq!(find("work:2 work:1"), state.path());
        assert_eq!(find("club:2 club:1"), club);
        assert_eq!(
            find("club:1 work:1"),
            club,
            "the club has taken a port of the other chat"
        );
        assert_eq!(
            (find("club:2"), find("work:2")),
            (club, state.path().into())
        );
    }
}
