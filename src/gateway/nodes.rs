//! The cluster's nodes: those from the configuration, and others that the linked node reports. One configured address
//! is therefore enough for the web bridge to fail over when the linked node is lost.

use std::cmp::Reverse;
use std::collections::HashMap;
use std::net::SocketAddr;

use chat_common::dial::is_loopback;
use chat_protocol::health::Fitness;
use chat_protocol::stats::Stats;
use tokio::sync::watch;

/// For so many seconds after its start, a node may not know the addresses of nodes that are restarting too.
const JUST_STARTED_S: u64 = 120;

/// Maximum number of discovered nodes.
const DISCOVERED_MAX: usize = 32;

/// The addresses of the nodes to which the web bridge can link.
#[derive(Debug)]
pub struct Nodes {
    configured: Vec<String>,
    discovered: watch::Sender<Vec<String>>,
    cluster: watch::Sender<Vec<String>>,
    /// By address, for the nodes that have answered their last probe.
    probed: watch::Sender<HashMap<String, Probed>>,
}

/// The result of a node's probe. The bridge moves to a node whose result is greater.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Probed {
    pub fitness: Fitness,
    /// Whether the node is at least as new as this bridge, and so knows all its requests.
    pub is_upgraded: bool,
}

impl Nodes {
    /// Creates the list. `others` are nodes that the web bridge discovered in earlier runs.
    pub fn new(named: &[String], others: Vec<String>) -> Nodes {
        let nodes = Nodes {
            configured: named.to_vec(),
            discovered: watch::Sender::new(Vec::new()),
            cluster: watch::Sender::new(Vec::new()),
            probed: watch::Sender::default(),
        };
        nodes.set_discovered(others);
        nodes
    }

    /// Returns all addresses, the configured ones first.
    pub fn all(&self) -> Vec<String> {
        let others = self.discovered.borrow();
        self.configured.iter().chain(&*others).cloned().collect()
    }

    /// Returns all addresses, starting with the one after `lost`, because the lost node is probably still down.
    /// Nodes that are known to be unfit come last.
    pub fn starting_after(&self, lost: Option<&str>) -> Vec<String> {
        let mut all = self.all();
        let at = all
            .iter()
            .position(|address| Some(address.as_str()) == lost);
        all.rotate_left(at.map_or(0, |at| at + 1));
        all.sort_by_cached_key(|address| Reverse(self.fitness(address).unwrap_or_default()));
        all
    }

    /// Takes the result of a probe; `None` if the node has not answered.
    pub fn set_probed(&self, address: &str, probed: Option<Probed>) {
        let all = self.all();
        self.probed.send_if_modified(|known| {
            let count = known.len();
            known.retain(|other, _| all.contains(other));
            let has_dropped = known.len() < count;
            let before = match probed {
                Some(probed) => known.insert(address.to_owned(), probed),
                None => known.remove(address),
            };
            has_dropped || before != probed
        });
    }

    pub fn probed(&self, address: &str) -> Option<Probed> {
        self.probed.borrow().get(address).copied()
    }

    /// A probe whose result is that of the last one is no change.
    pub fn subscribe_probed(&self) -> watch::Receiver<HashMap<String, Probed>> {
        self.probed.subscribe()
    }

    pub fn fitness(&self, address: &str) -> Option<Fitness> {
        self.probed(address).map(|probed| probed.fitness)
    }

    /// Returns the addresses of the nodes that are fitter, or as fit and upgraded. The best comes first.
    pub fn better_than(&self, probed: Probed) -> Vec<String> {
        let mut all = self.all();
        all.retain(|address| self.probed(address) > Some(probed));
        all.sort_by_cached_key(|address| Reverse(self.probed(address)));
        all
    }

    pub fn subscribe_discovered(&self) -> watch::Receiver<Vec<String>> {
        self.discovered.subscribe()
    }

    /// Subscribes to the addresses of the cluster's nodes: the linked node, and the peers that it reported with a
    /// usable address. The list leaves out a configured node that belongs to another cluster.
    pub fn subscribe_cluster(&self) -> watch::Receiver<Vec<String>> {
        self.cluster.subscribe()
    }

    /// Updates the address lists from a node's stats (`told`). `from` is that node's address. `known` maps node names
    /// to addresses that the web bridge has already reached. A known address replaces the reported one, so that no node
    /// is listed under two addresses.
    pub fn update_from_stats(&self, from: &str, told: &Stats, known: &[(String, String)]) {
        let is_here = is_loopback(from);
        let others = told.nodes.iter().filter_map(|node| {
            if node.name == told.node {
                return None;
            }
            let known = known.iter().find(|(name, _)| *name == node.name);
            if let Some((_, address)) = known {
                return Some(address.clone());
            }
            let address: SocketAddr = node.address.parse().ok()?;
            let can_be_reached = address.port() != 0
                && !address.ip().is_unspecified()
                && (is_here || !address.ip().is_loopback());
            can_be_reached.then(|| node.address.clone())
        });
        let mut cluster: Vec<String> = std::iter::once(from.to_owned()).chain(others).collect();
        let mut earlier = self.cluster.borrow().clone();
        // In a rolling restart, this node may stop again before it has named the others, and the bridge needs them then.
        if told.uptime_s < JUST_STARTED_S && cluster.len() < earlier.len() {
            earlier.retain(|address| !cluster.contains(address));
            cluster.append(&mut earlier);
        }
        self.set_discovered(cluster.clone());
        self.cluster.send_if_modified(|old| {
            let is_new = *old != cluster;
            *old = cluster;
            is_new
        });
    }

    fn set_discovered(&self, told: Vec<String>) {
        let mut others: Vec<String> = Vec::new();
        for address in told {
            let is_known = self.configured.contains(&address) || others.contains(&address);
            if !is_known && others.len() < DISCOVERED_MAX {
                others.push(address);
            }
        }
        others.sort();
        self.discovered.send_if_modified(|old| {
            let is_new = *old != others;
            *old = others;
            is_new
        });
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::stats::NodeInfo;

    use super::*;

    fn told(by: &str, nodes: &[(&str, &str)]) -> Stats {
        let node = |(name, address): &(&str, &str)| NodeInfo {
            name: (*name).to_owned(),
            address: (*address).to_owned(),
            up: true,
            rtt_us: None,
            down_s: None,
        };
        Stats {
            node: by.to_owned(),
            server: String::new(),
            uptime_s: 1,
            nodes: nodes.iter().map(node).collect(),
            figures: Vec::new(),
        }
    }

    #[test]
    fn the_bridge_learns_only_node_addresses_that_it_can_reach() {
        let named = ["node-1.example:9001".to_owned()];
        let nodes = Nodes::new(&named, vec!["10.0.0.9:9001".to_owned(), named[0].clone()]);
        assert_eq!(nodes.all(), ["node-1.example:9001", "10.0.0.9:9001"]);
        let all = [
            ("n1", "10.0.0.1:9001"),
            ("n2", "10.0.0.2:9001"),
            ("n3", "127.0.0.1:9001"),
            ("n4", "0.0.0.0:9001"),
            ("n5", "what"),
        ];
        nodes.update_from_stats(&named[0], &told("n1", &all), &[]);
        assert_eq!(nodes.all(), ["node-1.example:9001", "10.0.0.2:9001"]);
        // n2 reports n1's IP address, but the web bridge already has n1 under its host name.
        let known = [("n1".to_owned(), named[0].clone())];
        nodes.update_from_stats("10.0.0.2:9001", &told("n2", &all), &known);
        assert_eq!(nodes.all(), ["node-1.example:9001", "10.0.0.2:9001"]);
        let here = Nodes::new(&["127.0.0.1:9001".to_owned()], Vec::new());
        let both = [("n1", "127.0.0.1:9001"), ("n2", "127.0.0.1:9002")];
        here.update_from_stats("127.0.0.1:9001", &told("n1", &both), &[]);
        assert_eq!(here.all(), ["127.0.0.1:9001", "127.0.0.1:9002"]);
    }

    #[test]
    fn a_node_that_has_just_started_makes_the_bridge_forget_no_other() {
        let all = ["10.0.0.1:9001", "10.0.0.2:9001"];
        let nodes = Nodes::new(&[all[0].to_owned()], Vec::new());
        nodes.update_from_stats(all[0], &told("n1", &[("n2", all[1])]), &[]);
        let mut alone = told("n1", &[]);
        nodes.update_from_stats(all[0], &alone, &[]);
        assert_eq!(nodes.all(), all);
        alone.uptime_s = JUST_STARTED_S;
        nodes.update_from_stats(all[0], &alone, &[]);
        assert_eq!(nodes.all(), all[..1]);
    }

    #[test]
    fn an_upgraded_node_is_better_than_an_old_one_unless_it_is_less_fit() {
        let addresses = ["old:1", "new:2", "isolated:3"].map(str::to_owned);
        let nodes = Nodes::new(&addresses, Vec::new());
        let probed = |fitness, is_upgraded| Probed {
            fitness,
            is_upgraded,
        };
        nodes.set_probed("old:1", Some(probed(Fitness::Fit, false)));
        nodes.set_probed("new:2", Some(probed(Fitness::Fit, true)));
        nodes.set_probed("isolated:3", Some(probed(Fitness::Isolated, true)));
        assert_eq!(nodes.better_than(probed(Fitness::Fit, false)), ["new:2"]);
        assert_eq!(
            nodes.better_than(probed(Fitness::Isolated, true)),
            ["new:2", "old:1"]
        );
        assert!(nodes.better_than(probed(Fitness::Fit, true)).is_empty());
    }

    #[test]
    fn only_another_result_of_a_probe_wakes_the_link() {
        let nodes = Nodes::new(&["a:1".to_owned()], Vec::new());
        let mut changes = nodes.subscribe_probed();
        let fit = Some(Probed {
            fitness: Fitness::Fit,
            is_upgraded: true,
        });
        let woken = [fit, fit, None, None].map(|probed| {
            nodes.set_probed("a:1", probed);
            changes.borrow_and_update().has_changed()
        });
        assert_eq!(woken, [true, false, true, false]);
    }

    #[test]
    fn after_losing_a_node_the_bridge_tries_the_next_one_first() {
        let nodes = Nodes::new(
            &["a:1".to_owned(), "b:2".to_owned()],
            vec!["c:3".to_owned()],
        );
        assert_eq!(nodes.starting_after(None), ["a:1", "b:2", "c:3"]);
        assert_eq!(nodes.starting_after(Some("b:2")), ["c:3", "a:1", "b:2"]);
        assert_eq!(nodes.starting_after(Some("c:3")), ["a:1", "b:2", "c:3"]);
        assert_eq!(nodes.starting_after(Some("gone:4")), ["a:1", "b:2", "c:3"]);
    }
}
