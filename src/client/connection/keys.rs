//! Remembers the TLS keys that nodes have presented, so that the client notices when a node's key changes. All nodes of
//! a cluster have the same key.

use std::io;

use chat_protocol::server::Connect;
use chat_protocol::stats::Stats;

use super::ClientTask;
use crate::bridge_stream::is_bridge;
use crate::keyring::Server;
use crate::known_keys::KnownKeys;
use crate::machine::is_reachable;
use crate::node_stream::Expectations;

/// The keys that a client has seen since its start.
#[derive(Debug, Default)]
pub(super) struct SeenKeys {
    /// The address that the client dialed last.
    address: String,
    /// The TLS key that the current node has presented; `None` on a connection without TLS.
    current: Option<String>,
    /// The cluster's former TLS key, if the current one has just replaced it.
    former: Option<String>,
    /// Identifies the current node's cluster: by the TLS key that all its nodes share, or by the dialed address if the
    /// key is unknown. Empty if the node is on this machine and its greeting contains no key.
    pub(super) chat: String,
    /// The keys that the current server has proved.
    pub(super) proved: Vec<String>,
    /// The key of the last node that has opened a session over TLS.
    cluster: Option<String>,
    /// Holds the known keys in memory if the client has no [`Seek`](crate::Seek) to save them in a file.
    unsaved: KnownKeys,
    /// The list of nodes that the client saved last, kept so that it does not save an unchanged list again.
    listed: Vec<String>,
}

impl SeenKeys {
    fn server(&self) -> Server {
        Server {
            address: self.address.clone(),
            keys: self.proved.clone(),
        }
    }
}

impl ClientTask {
    /// Tells the keyring which server a token comes from, before the program gets to save it.
    pub(super) fn note_token(&self, token: &str) {
        if let Some(keyring) = self.keyring.as_deref() {
            keyring.issued(token, &self.keys.server());
        }
    }

    /// Forgets the keys of the last connection.
    pub(super) fn turn_to(&mut self, address: &str) {
        self.keys.address = address.to_owned();
        self.keys.current = None;
        self.keys.former = None;
    }

    /// Returns the known TLS keys against which the client checks a node.
    pub(super) fn expectations(&mut self) -> io::Result<Expectations> {
        let mut keys = KnownKeys::default();
        self.change_keys(|known| keys.clone_from(known))?;
        Ok(Expectations {
            address: self.keys.address.clone(),
            keys,
            cluster_key: self.keys.cluster.clone(),
            wants_proof: self.keyring.is_some(),
        })
    }

    /// Remembers the key of a node on another machine. `former` is the known key that has signed it.
    pub(super) fn pin_key(&mut self, key: &str, former: Option<String>) {
        if self
            .scout
            .route
            .as_ref()
            .is_some_and(|route| route.peer.ip().to_canonical().is_loopback())
        {
            return;
        }
        if let Some(former) = former {
            self.replace_key(&former, key);
        }
        self.keys.current = Some(key.to_owned());
        self.keys.listed.clear();
        let address = self.keys.address.clone();
        self.save_keys(|known| known.add(key, &address));
    }

    /// Handles a key rotation: replaces the cluster's old TLS key `former` by `key`, which is signed with the old key.
    fn replace_key(&mut self, former: &str, key: &str) {
        if self.keys.cluster.as_deref() == Some(former) {
            self.keys.cluster = Some(key.to_owned());
        }
        self.keys.former = Some(former.to_owned());
        self.save_keys(|known| known.replace(former, key));
    }

    /// Withholds the user's token from the current node if the token was issued by another cluster. Otherwise this
    /// node's operator could use the token to impersonate the user in that other cluster.
    pub(super) fn check_token_issuer(&mut self, greeting: &Connect) {
        self.keys.chat = self.current_chat(greeting);
        if let Some(keyring) = self.keyring.as_deref() {
            return self.machine.choose_token(keyring, &self.keys.server());
        }
        let (Some(seek), Some(token)) = (&self.discovery, self.machine.token()) else {
            return;
        };
        let mut names = [Some(&self.keys.chat), self.keys.former.as_ref()]
            .into_iter()
            .flatten();
        let may_show = names.any(|chat| chat.is_empty() || seek.may_show_token(token, chat));
        self.machine.set_token_foreign(!may_show);
    }

    /// Returns an identifier of the current node's cluster. For a web bridge, this is its address, and over TLS it is
    /// the node's key. Without TLS, it is the key in the greeting if the node is on this machine. For a remote node
    /// without TLS, it is the address.
    fn current_chat(&self, greeting: &Connect) -> String {
        let address = self.keys.address.clone();
        if is_bridge(&address) {
            return address;
        }
        if let Some(key) = &self.keys.current {
            return key.clone();
        }
        if self.is_private {
            return greeting.tls.clone().unwrap_or_default();
        }
        address
    }

    /// Records the current node's TLS key as the key of the user's cluster. Called once the node has opened a session.
    pub(super) fn confirm_key(&mut self) {
        self.keys.cluster = self.keys.current.clone().or(self.keys.cluster.take());
    }

    /// Remembers the nodes that the current node lists. Ignores a list that arrives without TLS, because an attacker
    /// could have changed it in transit.
    pub(super) fn remember_listed_nodes(&mut self, stats: &Stats) {
        let Some(key) = self.keys.current.clone() else {
            return;
        };
        let nodes = stats.nodes.iter().map(|node| &node.address);
        let nodes = nodes.filter(|address| is_reachable(address, false));
        let nodes: Vec<String> = nodes.cloned().collect();
        if nodes != self.keys.listed {
            self.save_keys(|known| {
                for address in &nodes {
                    known.add(&key, address);
                }
            });
            self.keys.listed = nodes;
        }
    }

    fn save_keys(&mut self, change: impl FnMut(&mut KnownKeys)) {
        if let Err(error) = self.change_keys(change) {
            tracing::warn!(%error, "the nodes' keys cannot be kept");
        }
    }

    fn change_keys(&mut self, mut change: impl FnMut(&mut KnownKeys)) -> io::Result<()> {
        match &mut self.discovery {
            Some(seek) => seek.keys(&mut change),
            None => {
                change(&mut self.keys.unsaved);
                Ok(())
            }
        }
    }
}
