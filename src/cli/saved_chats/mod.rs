//! The record of each chat that the OS user's programs have signed in to: its key, addresses, tokens, names and folder.
//! All records are in the file `chats/known.json`.
//!
//! A server joins a record only by proving its key. Without a proof, an address is a chat of its own, whatever its tokens
//! claim. So no server can get itself onto the list of those that may see another chat's token. No token may be sent to an
//! address that has stopped proving its identity.

pub(super) mod folders;
pub(super) mod identity;
pub(super) mod known_nodes;
mod migration;
pub(super) mod names;
pub(super) mod node_keys;
pub(super) mod sign_out;
pub(super) mod trust;

use std::collections::BTreeMap;
use std::fs::File;
use std::io;
use std::path::Path;

use chat_client::bridge_stream::is_bridge;
use chat_client::keyring::Server;
use chat_common::{private_file, text_file};
use chat_protocol::UserName;
use serde::{Deserialize, Serialize};

const FILE: &str = "chats/known.json";

/// Maximum addresses at which a chat is remembered. Above it, the oldest is dropped.
const ADDRESSES_MAX: usize = 64;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct KnownChats(pub Vec<KnownChat>);

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct KnownChat {
    /// The fingerprint of the chat's key, once a server has proved it.
    pub key: Option<String>,
    /// The addresses at which a sign-in has worked. Those that have never given a proof get the chat's tokens without one.
    pub signed_in_at: Vec<String>,
    /// The addresses of bridges that have given a proof, and must always do so.
    pub proved_at: Vec<String>,
    /// For each address of a `chat login --ca`, the copy of that file in the state folder.
    pub authorities: BTreeMap<String, String>,
    pub tokens: Vec<TokenEntry>,
    pub names: Vec<ChatName>,
    /// The addresses for which the folder was created, before any sign-in.
    pub addresses: Vec<String>,
    /// The folder of the terminal client's files. Further ones are those of merged records, until they are emptied.
    pub folders: Vec<String>,
}

/// A name that opens a chat at these addresses, as this user.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct ChatName {
    pub name: String,
    pub user: UserName,
    pub addresses: Vec<String>,
}

/// A token that a chat has issued. People copy token files, so the entry holds only while the file has this user's token.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct TokenEntry {
    /// The name in the folder `tokens`; `None` for a token elsewhere, such as that of `--token-file`.
    pub file: Option<String>,
    pub user: String,
}

impl KnownChats {
    /// Reads the records in the state folder.
    pub(crate) fn read(state: &Path) -> KnownChats {
        KnownChats::stored(state).unwrap_or_else(|| migration::known_chats(state))
    }

    fn stored(state: &Path) -> Option<KnownChats> {
        let parsed = serde_json::from_str(&text_file::read(&state.join(FILE)).ok()?);
        parsed
            .inspect_err(|error| tracing::warn!(%error, "{FILE} is damaged, and is created again"))
            .ok()
    }

    /// Changes the records, while the user's other programs wait.
    pub(crate) fn change<T>(
        state: &Path,
        change: impl FnOnce(&mut KnownChats) -> io::Result<T>,
    ) -> io::Result<T> {
        let _lock = lock_folder(&state.join("chats"))?;
        let before = KnownChats::stored(state);
        let mut chats = before
            .clone()
            .unwrap_or_else(|| migration::known_chats(state));
        let outcome = change(&mut chats)?;
        if before.as_ref() != Some(&chats) {
            private_file::replace(
                &state.join(FILE),
                &(serde_json::to_string_pretty(&chats)? + "\n"),
            )?;
        }
        Ok(outcome)
    }

    /// Returns the index of the server's record.
    pub(crate) fn position(&self, server: &Server) -> Option<usize> {
        let with_key = |key| {
            self.0
                .iter()
                .position(|chat| chat.key.as_ref() == Some(key))
        };
        let by_key = server.keys.iter().find_map(with_key);
        by_key.or_else(|| self.0.iter().position(|chat| chat.includes(server)))
    }

    /// Returns the index of the chat that was last at this address. That says nothing about who is there now.
    pub(crate) fn last_at(&self, address: &str) -> Option<usize> {
        let signed_in = self
            .0
            .iter()
            .position(|chat| has(&chat.signed_in_at, address));
        signed_in.or_else(|| self.0.iter().position(|chat| has(&chat.addresses, address)))
    }

    pub(crate) fn has_worked_at(&self, address: &str) -> bool {
        self.0.iter().any(|chat| has(&chat.signed_in_at, address))
    }

    pub(crate) fn was_proved_at(&self, address: &str) -> bool {
        self.0.iter().any(|chat| has(&chat.proved_at, address))
    }

    pub(crate) fn issuer_of(&self, token: &TokenEntry) -> Option<&KnownChat> {
        self.0.iter().find(|chat| chat.tokens.contains(token))
    }

    /// Records a sign-in at the server, and returns the record of its chat.
    pub(crate) fn enter(&mut self, server: &Server) -> &mut KnownChat {
        let found = self.position(server);
        let address = &server.address;
        let mut chat = found.map_or_else(KnownChat::default, |at| self.0.remove(at));
        let is_same_chat = |other: &mut KnownChat| match (&other.key, other.signed_in_at.is_empty())
        {
            (Some(key), _) => server.keys.contains(key),
            (None, false) => has(&other.signed_in_at, address),
            (None, true) => has(&other.addresses, address),
        };
        for other in self.0.extract_if(.., is_same_chat) {
            chat.merge(other);
        }
        if let Some(former) = self.last_at(address).map(|at| &mut self.0[at]) {
            // Most likely the secret was replaced without a rotation. Names and drafts carry over, but no token does.
            if chat.folders.is_empty() && has(&former.signed_in_at, address) {
                let names = std::mem::take(&mut former.names);
                chat.merge(KnownChat {
                    names,
                    tokens: Vec::new(),
                    signed_in_at: Vec::new(),
                    ..former.clone()
                });
            }
            former.leave(address);
        }
        chat.key = server.keys.first().cloned().or(chat.key);
        if !has(&chat.signed_in_at, address) {
            chat.signed_in_at.insert(0, address.clone());
            chat.signed_in_at.truncate(ADDRESSES_MAX);
        }
        if !server.keys.is_empty() && is_bridge(address) && !has(&chat.proved_at, address) {
            chat.proved_at.insert(0, address.clone());
            chat.proved_at.truncate(ADDRESSES_MAX);
        }
        let at = found.unwrap_or(0).min(self.0.len());
        self.0.insert(at, chat);
        &mut self.0[at]
    }
}

impl KnownChat {
    /// Returns the record that a first sign-in at this server would create.
    pub(crate) fn of(server: &Server) -> KnownChat {
        KnownChats::default().enter(server).clone()
    }

    /// Returns whether the server may get this chat's tokens. If the chat has a key, a proof decides. Only a bridge may be
    /// unable to give one, because every node of such a chat has TLS.
    pub(crate) fn includes(&self, server: &Server) -> bool {
        match &self.key {
            Some(key) if !server.keys.is_empty() || !is_bridge(&server.address) => {
                server.keys.contains(key)
            }
            Some(_) | None => has(&self.signed_in_at, &server.address),
        }
    }

    pub(crate) fn leave(&mut self, address: &str) {
        self.signed_in_at
            .retain(|known| plain(known) != plain(address));
    }

    fn merge(&mut self, other: KnownChat) {
        add_new(&mut self.signed_in_at, other.signed_in_at);
        add_new(&mut self.proved_at, other.proved_at);
        self.authorities.extend(other.authorities);
        add_new(&mut self.tokens, other.tokens);
        add_new(&mut self.names, other.names);
        add_new(&mut self.addresses, other.addresses);
        add_new(&mut self.folders, other.folders);
    }
}

/// Creates the folder, and locks it until the result is dropped. Some file systems have no locks.
fn lock_folder(folder: &Path) -> io::Result<Option<File>> {
    private_file::create_private_dir(folder)?;
    Ok(File::open(folder)
        .ok()
        .filter(|folder| folder.lock().is_ok()))
}

pub(crate) fn add_new<T: PartialEq>(list: &mut Vec<T>, items: impl IntoIterator<Item = T>) {
    for item in items {
        if !list.contains(&item) {
            list.push(item);
        }
    }
}

fn has(addresses: &[String], address: &str) -> bool {
    addresses.iter().any(|known| plain(known) == plain(address))
}

/// Returns one spelling for the addresses on this machine.
fn plain(address: &str) -> String {
    match address.split_once("localhost:") {
        Some((scheme @ ("" | "http://"), rest)) => format!("{scheme}127.0.0.1:{rest}"),
        Some(_) | None => address.to_owned(),
    }
}
