//! Chooses the nodes that a client connects to: the nodes given with `--node`, else those of the last session, else
//! this machine's nodes on any port. If none of them answers, the client tries the other nodes of their cluster.
//!
//! Nodes of different clusters may run on one machine. So if a node that the client has found by searching rejects the
//! user's token, the client disconnects from it. The client of a first-time user has no token, and stays connected.

use std::collections::BTreeSet;
use std::io;
use std::time::Duration;

use chat_client::keyring::Server;
use chat_client::{Found, KnownKeys, Seek, query};
use chat_common::resolver;
use chat_protocol::UserName;
use chat_web::config::NODES_DEFAULT;
use futures_util::StreamExt;
use futures_util::stream::FuturesOrdered;
use tokio::time::timeout;

use super::{address_prompt, target};
use crate::cli::local_nodes::{self, LocalNode};
use crate::cli::process::exit_error::{ExitError, print_notice};
use crate::cli::saved_chats::identity::SavedIdentity;
use crate::cli::saved_chats::known_nodes::{self, SavedNodes};
use crate::cli::saved_chats::{KnownChats, add_new, names, node_keys, trust};
use crate::cli::settings::dirs;

/// To find out which nodes are running, a program waits at most this long for their greetings. If no greeting arrives
/// in time, the terminal UI starts anyway and shows that it is waiting for a node.
const GREETING_TIMEOUT: Duration = Duration::from_millis(300);

/// A client remembers the fingerprints of at most this many secrets of nodes on this machine.
const CLUSTERS_MAX: usize = 64;

/// The file in the state folder with the IP addresses at which servers' names have last worked.
const ADDRESSES_FILE: &str = "known-addresses";

/// The nodes that a client tries first, and the search for more if none of them answers. The search saves the addresses
/// for later starts. Once the client has reached a node, the search returns only nodes of that node's cluster.
#[derive(Debug, Default)]
pub(crate) struct NodeSearch {
    pub(crate) start_nodes: Vec<String>,
    /// True if the user chose the nodes, as with `--node`. The client then does not try this machine's nodes.
    is_explicit: bool,
    /// True if the cluster that the client reaches becomes the default for programs started without an address.
    is_default: bool,
    /// Whether the search also returns the admin tokens of the OS user's nodes.
    pub(crate) admin: bool,
    pub(crate) identity: Option<SavedIdentity>,
    /// The chat whose name the user has given in place of an address.
    named_chat: Option<names::NamedChat>,
    reached: Option<String>,
    /// The cluster fingerprints of the local nodes that the client has connected to.
    clusters: BTreeSet<String>,
}

/// Chooses the nodes that a client tries first.
pub(crate) async fn choose_nodes(named: &[String]) -> NodeSearch {
    if let Ok(state) = dirs::state_dir() {
        resolver::keep_in(state.join(ADDRESSES_FILE));
    }
    let named_chat = names::typed_as(named);
    let mut start_nodes = target::client_addresses(
        named_chat
            .as_ref()
            .map_or(named, |chat| &chat.name.addresses),
    );
    if start_nodes.is_empty() {
        start_nodes = find_local_nodes().await;
    }
    if let Ok(state) = dirs::state_dir() {
        trust::use_authority(&state, &SavedNodes::read().with_cluster_nodes(&start_nodes));
    }
    NodeSearch {
        start_nodes,
        named_chat,
        is_explicit: !named.is_empty(),
        is_default: named.is_empty(),
        ..NodeSearch::default()
    }
}

/// Returns the nodes of the default cluster, or else of the one that was found last.
pub(crate) fn usual_nodes() -> Vec<String> {
    let known = SavedNodes::read();
    let default = Some(known.default_nodes()).filter(|nodes| !nodes.is_empty());
    default.unwrap_or(known.latest_nodes()).to_vec()
}

/// Returns two lists of nodes for a web bridge: the nodes to try first, and the fallbacks. A node of the wrong cluster
/// does no harm here, because it refuses a bridge that lacks its cluster's secret.
pub(crate) fn bridge_nodes(named: &[String]) -> (Vec<String>, Vec<String>) {
    let first = if named.is_empty() {
        default_nodes()
    } else {
        named.to_vec()
    };
    let others = SavedNodes::read()
        .with_cluster_nodes(&first)
        .split_off(first.len());
    (first, others)
}

/// Chooses the nodes to try first if the user has no default cluster: nodes on this machine, or else a node of the
/// cluster that the user's programs have found last.
async fn find_local_nodes() -> Vec<String> {
    if first_reachable(&default_nodes()).await.is_ok() {
        return default_nodes();
    }
    let running = local_nodes::registered_nodes()
        .into_iter()
        .map(|running| running.address);
    let candidates: Vec<String> = running.collect();
    if let Ok(address) = first_reachable(&candidates).await {
        warn_other_cluster(&address).await;
        return vec![address];
    }
    match SavedNodes::read().latest_nodes().first() {
        Some(node) => vec![node.clone()],
        None => default_nodes(),
    }
}

fn default_nodes() -> Vec<String> {
    NODES_DEFAULT.map(str::to_owned).to_vec()
}

/// Warns when nodes of two clusters run on this machine, because the user may want the other cluster.
async fn warn_other_cluster(chosen: &str) {
    let running = local_nodes::registered_nodes();
    let own = running.iter().find(|node| node.address == chosen);
    let Some(own) = own.map(|node| &node.cluster) else {
        return;
    };
    let others = running.iter().filter(|node| node.cluster != *own);
    let others: Vec<String> = others.map(|node| node.address.clone()).collect();
    if let Ok(other) = first_reachable(&others).await {
        let line =
            format!("using the chat at {chosen}; another one runs at {other}: choose with --node");
        print_notice("chat", &line);
    }
}

impl NodeSearch {
    /// Returns the start nodes and all known nodes of the same cluster.
    pub(crate) fn cluster_nodes(&self) -> Vec<String> {
        let known = SavedNodes::read();
        let mut nodes = known.with_cluster_nodes(&self.start_nodes);
        let usual = known.default_fingerprint().filter(|_| !self.is_explicit);
        for running in local_nodes::registered_nodes() {
            let is_same = usual == Some(running.cluster.as_str());
            if is_same && !nodes.contains(&running.address) {
                nodes.push(running.address);
            }
        }
        nodes
    }

    /// Asks the first node which chat it belongs to, unless the address is known. Ports on this machine change too often
    /// for that.
    pub(crate) async fn identify(&self) -> Option<Server> {
        let address = self.start_nodes.first()?;
        let is_known = KnownChats::read(&dirs::state_dir().ok()?)
            .last_at(address)
            .is_some();
        let here = address.trim_start_matches("http://");
        let is_local = ["localhost:", "127.", "[::1]:"]
            .iter()
            .any(|prefix| here.starts_with(prefix));
        match (is_known, is_local) {
            (true, false) => None,
            (true, true) => query::identify(address, GREETING_TIMEOUT).await,
            (false, _) => query::identify(address, query::QUERY_TIMEOUT).await,
        }
    }

    /// Returns the user's name in the chat that was chosen by its name.
    pub(crate) fn saved_user(&self) -> Option<UserName> {
        Some(self.named_chat.as_ref()?.name.user.clone())
    }

    /// Returns all nodes to try, in order.
    pub(crate) fn all_nodes(&self) -> Vec<String> {
        let mut all = self.start_nodes.clone();
        for node in self.nodes() {
            if !all.contains(&node) {
                all.push(node);
            }
        }
        all
    }

    /// Asks the person at the terminal for an address if no node answers.
    ///
    /// # Errors
    /// When the person gives no address.
    pub(crate) async fn prompt_if_unreachable(&mut self) -> Result<(), ExitError> {
        let all = self.all_nodes();
        let why = match first_reachable(&all).await {
            Err(why) if why.len() == all.len() => why,
            // A node has answered, or may still answer.
            Ok(_) | Err(_) => return Ok(()),
        };
        let is_usual = all == default_nodes();
        let typed = address_prompt::prompt(&mut std::io::stdin().lock(), is_usual, &why).await?;
        if let Some(address) = typed {
            // Treats the typed address like one from `--node`, so the client does not try this machine's nodes, which
            // may belong to another cluster.
            self.start_nodes = vec![address];
            self.is_explicit = true;
            self.is_default = true;
        }
        Ok(())
    }

    fn nodes(&self) -> Vec<String> {
        let known = SavedNodes::read();
        let begun_at: &[String] = match &self.reached {
            Some(reached) => std::slice::from_ref(reached),
            None => &self.start_nodes,
        };
        let mut nodes = known.with_cluster_nodes(begun_at);
        // A chat's name stands for all of its addresses, but a client must not fail over from https to plain http.
        let is_plain = |address: &String| address.starts_with("http://");
        let of_chat = self
            .named_chat
            .iter()
            .flat_map(|chat| chat.signed_in_at.clone());
        add_new(
            &mut nodes,
            of_chat.filter(|address| !is_plain(address) || self.start_nodes.iter().any(is_plain)),
        );
        if self.is_explicit {
            return nodes;
        }
        let running = local_nodes::registered_nodes();
        if self.reached.is_some() {
            let same = running
                .into_iter()
                .filter(|running| self.clusters.contains(&running.cluster));
            nodes.extend(same.map(|running| running.address));
            return nodes;
        }
        // Adds this machine's nodes, except those whose fingerprint differs from the default cluster's.
        let usual = known.default_fingerprint();
        let is_other = |running: &LocalNode| usual.is_some_and(|usual| usual != running.cluster);
        let (others, same): (Vec<_>, Vec<_>) = running.into_iter().partition(is_other);
        nodes.extend(default_nodes());
        nodes.extend(same.into_iter().map(|running| running.address));
        nodes.retain(|node| !others.iter().any(|other| other.address == *node));
        nodes
    }
}

impl Seek for NodeSearch {
    fn reached(&mut self, address: &str) {
        let is_new = self.reached.as_deref() != Some(address);
        self.reached = Some(address.to_owned());
        let here = address.replacen("localhost:", "127.0.0.1:", 1);
        let mut running = local_nodes::registered_nodes().into_iter();
        let running = running.find(|running| running.address == here);
        let cluster = running.map(|running| running.cluster);
        if self.is_default && is_new {
            known_nodes::save_default(address, cluster.as_deref());
        }
        if self.clusters.len() < CLUSTERS_MAX {
            self.clusters.extend(cluster);
        }
    }

    fn learnt(&mut self, nodes: &[String]) {
        known_nodes::save_nodes(nodes);
    }

    fn keys(&mut self, read: &mut dyn FnMut(&mut KnownKeys)) -> io::Result<()> {
        node_keys::change(read)
    }

    fn seek(&mut self) -> Found {
        Found {
            nodes: self.nodes(),
            admin: self
                .admin
                .then(local_nodes::admin_tokens)
                .unwrap_or_default(),
        }
    }
}

/// Tries all addresses at the same time, and returns the first one in the list where a node answers.
///
/// # Errors
/// If no node answers. The list has each address with the reason, except those whose attempt was still under way after
/// [`GREETING_TIMEOUT`].
async fn first_reachable(addresses: &[String]) -> Result<String, Vec<address_prompt::Unreachable>> {
    let attempts = addresses.iter().map(|address| async move {
        let answer = timeout(GREETING_TIMEOUT, query::greeting(address)).await;
        (address.clone(), answer)
    });
    let mut attempts: FuturesOrdered<_> = attempts.collect();
    let mut why = Vec::new();
    while let Some((address, answer)) = attempts.next().await {
        match answer {
            Ok(Ok(_)) => return Ok(address),
            Ok(Err(error)) => why.push(address_prompt::Unreachable::new(address, &error)),
            Err(_) => {}
        }
    }
    Err(why)
}
