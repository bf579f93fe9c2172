//! The folder of an SSH key. It has the token, and a subfolder with the client's files of the token's user. Several people
//! may share a key, so the files of anybody else go when their session ends, and no other session reads them.

use std::path::{Path, PathBuf};
use std::{fs, io};

use chat_client::connection::new_nonce;
use chat_common::private_file;
use chat_protocol::bridge::ssh_session::{OWNER_FILE, TOKEN_FILE};

use crate::cli::saved_chats::identity::{read_token, token_user, write_token};

pub(super) struct KeyFolder {
    path: PathBuf,
    /// The subfolder that this session uses.
    subfolder: String,
    /// The token that this session has found or stored.
    token: Option<String>,
    /// The content of [`OWNER_FILE`], if this session has found its own user there, or has stored them.
    owned_as: Option<(String, String)>,
}

impl KeyFolder {
    pub(super) fn open(path: &Path, token: Option<String>) -> KeyFolder {
        let user = token.as_deref().map(token_user);
        let known = owner(path).filter(|(owner, _)| Some(owner) == user.as_ref());
        let subfolder = known.clone().map(|(_, subfolder)| subfolder).or(user);
        KeyFolder {
            path: path.to_owned(),
            subfolder: subfolder.unwrap_or_else(|| new_nonce().as_str().to_owned()),
            token,
            owned_as: known,
        }
    }

    pub(super) fn token(&self) -> Option<&str> {
        self.token.as_deref()
    }

    pub(super) fn client_files(&self) -> PathBuf {
        self.files_in(&self.subfolder)
    }

    /// Makes the token the key's, and this session's files those of the token's user.
    pub(super) fn keep(&mut self, token: &str) -> io::Result<()> {
        let before = owner(&self.path);
        if self.owned_as.is_some() && self.owned_as != before {
            // Another session in this subfolder has signed in as somebody else, whose files it now holds.
            self.subfolder = new_nonce().as_str().to_owned();
        }
        let now = (token_user(token), self.subfolder.clone());
        self.owned_as = Some(now.clone());
        write_token(&self.path.join(TOKEN_FILE), token)?;
        self.token = Some(token.to_owned());
        if before.as_ref() != Some(&now) {
            private_file::replace(&self.path.join(OWNER_FILE), &format!("{} {}", now.0, now.1))?;
        }
        match before {
            Some((_, former)) if former != self.subfolder => {
                gone(fs::remove_dir_all(self.files_in(&former)))
            }
            Some(_) | None => Ok(()),
        }
    }

    /// Takes back what this session has found or stored. What another session has stored for somebody else stays.
    pub(super) fn forget(&mut self) -> io::Result<()> {
        let user = self.token.take().as_deref().map(token_user);
        self.owned_as = None;
        let token_file = self.path.join(TOKEN_FILE);
        if read_token(&token_file).as_deref().map(token_user) == user {
            gone(fs::remove_file(token_file))?;
        }
        if self.is_kept() {
            gone(fs::remove_file(self.path.join(OWNER_FILE)))
        } else {
            Ok(())
        }
    }

    /// Removes this session's files, unless they belong to the key's user.
    pub(super) fn close(self) {
        if self.token.is_none() && !self.is_kept() {
            // Nobody is left to tell. No session reads the files, and they go with the key's folder.
            let _ = fs::remove_dir_all(self.client_files());
        }
    }

    fn is_kept(&self) -> bool {
        owner(&self.path).is_some_and(|(_, subfolder)| subfolder == self.subfolder)
    }

    fn files_in(&self, subfolder: &str) -> PathBuf {
        self.path.join(format!("files-{subfolder}"))
    }
}

fn owner(folder: &Path) -> Option<(String, String)> {
    let line = fs::read_to_string(folder.join(OWNER_FILE)).ok()?;
    let (user, subfolder) = line.split_once(' ')?;
    Some((user.to_owned(), subfolder.to_owned()))
}

/// Counts the removal of something that is not there as a success.
fn gone(removal: io::Result<()>) -> io::Result<()> {
    match removal {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        removal => removal,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_guest_of_a_shared_key_never_gets_the_files_of_a_member_who_began_as_that_guest() {
        let path = tempfile::tempdir().unwrap();
        let open = || KeyFolder::open(path.path(), Some("guest".to_owned()));
        open().keep("guest").unwrap();
        let mut alice = open();
        let mut mallory = open();
        alice.forget().unwrap();
        mallory.keep("guest").unwrap();
        assert_ne!(open().client_files(), alice.client_files());
    }
}
