//! The files in the folder `tokens`. A user's first token is in `NAME`, and those for further chats are in `NAME@CHAT`.

use std::cmp::Reverse;
use std::io;
use std::path::Path;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use chat_common::private_file;
use chat_common::text_file::{self, DecodeError};
use chat_protocol::{Uid, UserName};
use serde::Deserialize;

use crate::cli::saved_chats::{TokenEntry, migration};

#[derive(Clone)]
pub(crate) struct TokenFile {
    pub name: String,
    pub token: String,
}

impl TokenFile {
    pub(crate) fn entry(&self) -> TokenEntry {
        TokenEntry {
            file: Some(self.name.clone()),
            user: token_user(&self.token),
        }
    }
}

/// Returns the files whose user's name `is_wanted`. Tokens of members come before those of guests, and then the newest first.
pub(crate) fn all(state: &Path, is_wanted: impl Fn(&str) -> bool) -> Vec<TokenFile> {
    let entries = std::fs::read_dir(state.join("tokens"))
        .into_iter()
        .flatten()
        .flatten();
    let mut files = Vec::from_iter(entries.filter_map(|entry| {
        let name = entry.file_name().into_string().ok()?;
        let token = is_wanted(name.split('@').next()?).then(|| read_token(&entry.path()))??;
        Some(TokenFile { name, token })
    }));
    files.sort_by_cached_key(|file| {
        Reverse(
            decode_payload(&file.token).map(|payload| (payload.password > Some(0), payload.issued)),
        )
    });
    files
}

/// Returns the files of this user. People may have created one themselves, with capital letters in its name.
pub(super) fn of_user(state: &Path, name: &UserName) -> Vec<TokenFile> {
    let own = all(state, |file| {
        file.to_lowercase() == name.as_str().to_lowercase()
    });
    if own.is_empty() {
        migration::token_files_of(state, name)
    } else {
        own
    }
}

/// Returns the name for a user's first token of a chat, which has this key or address.
pub(super) fn free_name(state: &Path, user: &UserName, chat: &str) -> String {
    let usual = user.as_str().to_lowercase();
    let further = format!("{usual}@{}", &blake3::hash(chat.as_bytes()).to_hex()[..12]);
    let numbered = (2..).map(|number| format!("{further}-{number}"));
    let mut names = [usual, further.clone()].into_iter().chain(numbered);
    let is_free = |name: &String| {
        let path = state.join("tokens").join(name);
        read_token(&path).is_none() && encoding_error(&path).is_none()
    };
    names.find(is_free).expect("the numbers do not end")
}

/// Reads a token from a file that a person may have copied, and ignores the quotes, spaces and line ends in it.
pub(crate) fn read_token(path: &Path) -> Option<String> {
    let mut token = text_file::read(path).ok()?;
    token.retain(|c| c.is_ascii_alphanumeric() || "_-.".contains(c));
    (!token.is_empty()).then_some(token)
}

/// Returns why a file is not text. Such a file may hold the only copy of a token.
fn encoding_error(path: &Path) -> Option<DecodeError> {
    text_file::decode(&std::fs::read(path).ok()?).err()
}

/// # Errors
/// If one of the user's files is not text. Without its token, a program would sign in as somebody else.
pub(super) fn check_encoding(state: &Path, user: &UserName) -> Result<(), String> {
    let entries = std::fs::read_dir(state.join("tokens"));
    for entry in entries.into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().to_lowercase();
        if name.split('@').next() == Some(&user.as_str().to_lowercase())
            && let Some(error) = encoding_error(&entry.path())
        {
            return Err(format!("{}: {error}, or delete it", entry.path().display()));
        }
    }
    Ok(())
}

pub(crate) fn write_token(path: &Path, token: &str) -> io::Result<()> {
    private_file::replace(path, &format!("{token}\n"))
}

/// The claims of a token. Only nodes can verify them.
#[derive(Deserialize)]
pub(crate) struct UnverifiedClaims {
    pub uid: Uid,
    pub name: Option<UserName>,
    issued: i64,
    /// Identifies the device.
    pub signed_in: Option<i64>,
    /// Identifies the password that the device has signed in with; 0 for a guest.
    pub password: Option<i64>,
}

pub(crate) fn decode_payload(token: &str) -> Option<UnverifiedClaims> {
    let (payload, _) = token.split_once('.')?;
    serde_json::from_slice(&URL_SAFE_NO_PAD.decode(payload).ok()?).ok()
}

/// Returns the user id in a token. The token of an app contains no user id, so the function returns a hash of such a
/// token.
pub(crate) fn token_user(token: &str) -> String {
    let hash = || blake3::hash(token.as_bytes()).to_hex().to_string();
    decode_payload(token).map_or_else(hash, |payload| payload.uid.to_string())
}
