//! Decides which server may get a token. The operator of another chat could use it to impersonate the user.

use std::collections::BTreeSet;

use chat_client::keyring::{Keyring, Server};
use chat_client::token_verdict::TokenOwner;
use chat_common::lock::lock;
use chat_common::token_chat;
use chat_protocol::server::Session;

use super::token_files::TokenFile;
use super::{SavedIdentity, Source, decode_payload, token_user};
use crate::cli::saved_chats::{KnownChat, KnownChats, TokenEntry, migration};

/// Maximum tokens whose origin a program remembers. It gets a new one with each connection.
const HELD_MAX: usize = 32;

/// The tokens that this program has had.
#[derive(Default)]
pub(super) struct Held {
    /// The newest last.
    tokens: Vec<(String, Origin)>,
    /// The server of the program's first session.
    first_server: Option<Server>,
    /// The last server, if it was not given the token.
    withheld_from: Option<Server>,
    /// The members whose tokens it has read from files, unless it has been another user since.
    members_from_files: BTreeSet<String>,
}

#[derive(Clone)]
enum Origin {
    Read(TokenEntry),
    Issued(Server),
}

impl Held {
    pub(super) fn issuer(&self, token: &str) -> Option<&Server> {
        self.tokens
            .iter()
            .rev()
            .find_map(|(held, origin)| match origin {
                Origin::Issued(server) if held == token => Some(server),
                Origin::Issued(_) | Origin::Read(_) => None,
            })
    }

    pub(super) fn has_user(&self, user: &str) -> bool {
        self.tokens
            .iter()
            .any(|(token, _)| token_user(token) == user)
    }

    pub(super) fn has_read_file_of(&self, user: &str) -> bool {
        self.members_from_files.contains(user)
    }

    pub(super) fn has_signed_in_as(&self, user: &str) -> bool {
        self.tokens
            .iter()
            .any(|(token, origin)| matches!(origin, Origin::Issued(_)) && token_user(token) == user)
    }

    /// A token that the program has got elsewhere, such as that of a former guest, belongs to the first session's chat,
    /// unless a record says otherwise.
    fn origin(&self, token: &str, chats: &KnownChats) -> Option<Origin> {
        let entry = TokenEntry {
            file: None,
            user: token_user(token),
        };
        match self.tokens.iter().rfind(|(held, _)| held == token) {
            Some((_, origin)) => Some(origin.clone()),
            None if chats.issuer_of(&entry).is_some() => Some(Origin::Read(entry)),
            None => {
                let keys = chats
                    .0
                    .iter()
                    .filter_map(|chat| Some(vec![chat.key.clone()?]));
                let mut named = keys.filter(|keys| token_chat::is_for(token, keys) == Some(true));
                let issuer = named.next().map(|keys| Server {
                    address: String::new(),
                    keys,
                });
                issuer
                    .or_else(|| self.first_server.clone())
                    .map(Origin::Issued)
            }
        }
    }

    fn add(&mut self, token: &str, origin: Origin) {
        match &origin {
            Origin::Read(entry) if has_password(token) => {
                self.members_from_files.insert(entry.user.clone());
            }
            Origin::Read(_) => {}
            Origin::Issued(_) => self
                .members_from_files
                .retain(|user| *user == token_user(token)),
        }
        self.tokens.retain(|(held, _)| held != token);
        if self.tokens.len() == HELD_MAX {
            self.tokens.remove(0);
        }
        self.tokens.push((token.to_owned(), origin));
    }
}

impl Keyring for SavedIdentity {
    fn saved_token(&self, server: &Server) -> Option<String> {
        let chats = self.chats();
        let mut files = self.files();
        files.retain(|file| {
            self.is_candidate(file, &chats)
                && self.allows(&file.token, chats.issuer_of(&file.entry()), server)
        });
        // A file that the user has just copied here counts most, and one whose chat is only a guess counts least.
        let file = files
            .into_iter()
            .min_by_key(|file| match chats.issuer_of(&file.entry()) {
                None if names_chat(&file.token) => 0,
                Some(chat) if chat.includes(server) => 1,
                Some(_) => 2,
                None => 3 + u8::from(!file.name.contains('@')),
            })?;
        self.hold(&file.token, file.entry());
        Some(file.token)
    }

    fn may_send(&self, token: &str, server: &Server) -> bool {
        let chats = self.chats();
        let mut held = lock(&self.held);
        let may_send = match held.origin(token, &chats) {
            Some(Origin::Read(entry)) => self.allows(token, chats.issuer_of(&entry), server),
            Some(Origin::Issued(by)) => {
                let saved = chats.position(&by).map(|at| &chats.0[at]);
                saved
                    .into_iter()
                    .chain([&KnownChat::of(&by)])
                    .any(|chat| self.allows(token, Some(chat), server))
            }
            None => false,
        };
        held.withheld_from = (!may_send).then(|| server.clone());
        may_send
    }

    fn expects_proof(&self, address: &str) -> bool {
        self.chats().was_proved_at(address)
    }

    fn issued(&self, token: &str, server: &Server) {
        let mut held = lock(&self.held);
        held.first_server.get_or_insert_with(|| server.clone());
        held.add(token, Origin::Issued(server.clone()));
    }
}

impl SavedIdentity {
    /// The rule. `issuer` is the chat at which the token has worked on this machine.
    pub(super) fn allows(&self, token: &str, issuer: Option<&KnownChat>, server: &Server) -> bool {
        let has_proof = !server.keys.is_empty();
        let is_given =
            matches!(&self.source, Source::App { given, .. } if given.contains(&server.address));
        match (token_chat::is_for(token, &server.keys), issuer) {
            (Some(is_own_chat), _) if has_proof => is_own_chat,
            (_, Some(chat)) if has_proof && chat.key.is_some() => chat.includes(server),
            (_, Some(chat)) => chat.includes(server) || is_given,
            (Some(_), None) => is_given,
            // Nothing tells where a copied token belongs that names no chat, and it has to keep working.
            (None, None) => true,
        }
    }

    /// Returns the token of the chat that was last at these addresses, or else any other one. A client that has a token
    /// does not join a chat that it has only come across.
    pub(super) fn likeliest_token(&self, nodes: &[String]) -> Option<String> {
        let chats = self.chats();
        let mut files = self.files();
        files.retain(|file| self.is_candidate(file, &chats));
        let last = Vec::from_iter(nodes.iter().filter_map(|node| chats.last_at(node)));
        let file = files.into_iter().min_by_key(|file| {
            let place = last
                .iter()
                .position(|at| chats.0[*at].tokens.contains(&file.entry()));
            (
                place.unwrap_or(usize::MAX),
                !self.is_named_after_node(file),
                file.name.contains('@'),
            )
        })?;
        self.hold(&file.token, file.entry());
        Some(file.token)
    }

    /// Returns whether the chat at these addresses is known, and all saved tokens are known to be of other chats.
    pub(crate) fn is_signed_out_at(&self, nodes: &[String]) -> bool {
        let chats = self.chats();
        let Some(at) = nodes.iter().find_map(|node| chats.last_at(node)) else {
            return false;
        };
        self.files()
            .iter()
            .map(TokenFile::entry)
            .all(|entry| chats.issuer_of(&entry).is_some() && !chats.0[at].tokens.contains(&entry))
    }

    /// Returns whether the token is that of a member who has signed in at one of these addresses.
    pub(crate) fn is_member_at(&self, nodes: &[String]) -> bool {
        self.token_at(nodes).is_some_and(has_password)
    }

    /// Returns the saved token, unless it is only a guess for the chat at these addresses.
    pub(crate) fn token_at(&self, nodes: &[String]) -> Option<&str> {
        let chats = self.chats();
        let file = self
            .files()
            .into_iter()
            .find(|file| Some(&file.token) == self.token.as_ref())?;
        let mut last = nodes.iter().filter_map(|node| chats.last_at(node));
        self.token
            .as_deref()
            .filter(|_| last.any(|at| chats.0[at].tokens.contains(&file.entry())))
    }

    pub(crate) fn has_worked_at(&self, address: &str) -> bool {
        self.chats().has_worked_at(address)
    }

    /// Returns whether the program has become a guest where a member's sign-in is saved. The server may be empty or another
    /// chat's, so only a person may replace that sign-in.
    pub(crate) fn would_displace_member(&self, session: &Session) -> bool {
        let saved = self.token.as_deref().filter(|token| has_password(token));
        let Some(owner) = saved.and_then(TokenOwner::of) else {
            return false;
        };
        let server = lock(&self.held).issuer(&session.token).cloned();
        let is_its_place = || match server {
            Some(server) => match self.saved_token(&server) {
                Some(token) => has_password(&token),
                None => self.is_member_at(&[server.address]),
            },
            None => true,
        };
        // A guest's token that goes back to the time before passwords looks as if it had a password.
        session.guest && (owner.is_member || owner.uid != session.uid) && is_its_place()
    }

    /// Leaves out a file that is named after another address, if nothing else tells its chat.
    fn is_candidate(&self, file: &TokenFile, chats: &KnownChats) -> bool {
        !file.name.contains('@')
            || names_chat(&file.token)
            || chats.issuer_of(&file.entry()).is_some()
            || self.is_named_after_node(file)
    }

    fn is_named_after_node(&self, file: &TokenFile) -> bool {
        let Source::Saved { nodes } = &self.source else {
            return false;
        };
        nodes
            .iter()
            .any(|node| migration::is_named_after(file, node))
    }

    pub(super) fn hold(&self, token: &str, entry: TokenEntry) {
        lock(&self.held).add(token, Origin::Read(entry));
    }

    pub(crate) fn first_server(&self) -> Option<Server> {
        lock(&self.held).first_server.clone()
    }

    /// Says once why the last server was not given the saved token.
    pub(crate) fn take_withheld_notice(&self) -> Option<String> {
        let Server { address, keys } = lock(&self.held).withheld_from.take()?;
        Some(if keys.is_empty() {
            format!(
                "your saved sign-in was not sent to {address}, which cannot prove that it is the same chat. A bridge proves \
                 its --public-url"
            )
        } else {
            format!("your saved sign-in is for another chat, so it was not sent to {address}")
        })
    }
}

fn has_password(token: &str) -> bool {
    decode_payload(token).is_some_and(|payload| payload.password > Some(0))
}

fn names_chat(token: &str) -> bool {
    token_chat::is_for(token, &[]).is_some()
}
