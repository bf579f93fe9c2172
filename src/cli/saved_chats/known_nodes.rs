//! Remembers the addresses of the nodes that the OS user's clients have connected to, and of the other nodes in the
//! same clusters. At a later start, a client can therefore use any node of the cluster, even if the user gives only one
//! address or none.
//!
//! The file has one line per cluster: `[*] [FINGERPRINT] ADDRESS...`. The star marks the default cluster, which
//! programs use if they are started without an address. The fingerprint of the cluster's secret is present if the
//! cluster has nodes on this machine.

use std::path::PathBuf;

use chat_client::machine::NODES_MAX;
use chat_common::private_file::{self, OnDisk};

use super::migration;
use crate::cli::settings::dirs;

/// Maximum number of remembered clusters. Above it, the oldest cluster other than the default one is dropped.
const CLUSTERS_MAX: usize = 32;

/// Maximum number of bytes of the file that are read.
const FILE_BYTES_MAX: u64 = 1024 * 1024;

const DEFAULT_MARKER: &str = "* ";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct SavedNodes {
    /// The clusters, most recently added first. No address belongs to two clusters.
    clusters: Vec<SavedCluster>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct SavedCluster {
    is_default: bool,
    /// The fingerprint of the cluster's secret, if a node of the cluster has run on this machine.
    fingerprint: Option<String>,
    nodes: Vec<String>,
}

impl SavedNodes {
    /// Reads the file of known nodes, which earlier runs have written. An unreadable file counts as empty.
    pub(crate) fn read() -> SavedNodes {
        use std::io::Read;
        let mut text = String::new();
        let file = file_path().and_then(|path| std::fs::File::open(path).ok());
        let read = file.map(|file| file.take(FILE_BYTES_MAX).read_to_string(&mut text));
        match read {
            Some(Ok(_)) => SavedNodes::parse(&text),
            Some(Err(_)) => SavedNodes::default(),
            None => {
                let state = dirs::state_dir().ok();
                let typed = state.and_then(|state| migration::typed_address(&state));
                SavedNodes::parse(&typed.unwrap_or_default())
            }
        }
    }

    fn parse(text: &str) -> SavedNodes {
        let system = |line: &str| {
            let rest = line.strip_prefix(DEFAULT_MARKER);
            let words = words(rest.unwrap_or(line)).into_iter();
            let (nodes, other): (Vec<_>, Vec<_>) = words.partition(|word| word.contains(':'));
            SavedCluster {
                is_default: rest.is_some(),
                fingerprint: other.into_iter().next(),
                nodes,
            }
        };
        let systems = text.lines().map(system);
        SavedNodes {
            clusters: systems.filter(|system| !system.nodes.is_empty()).collect(),
        }
    }

    fn to_text(&self) -> String {
        let line = |system: &SavedCluster| {
            let star = if system.is_default {
                DEFAULT_MARKER
            } else {
                ""
            };
            let words: Vec<&str> = system
                .fingerprint
                .iter()
                .chain(&system.nodes)
                .map(String::as_str)
                .collect();
            format!("{star}{}\n", words.join(" "))
        };
        self.clusters.iter().map(line).collect()
    }

    /// Returns the nodes of the default cluster, most recently used first.
    pub(crate) fn default_nodes(&self) -> &[String] {
        self.default_cluster()
            .map_or(&[], |system| system.nodes.as_slice())
    }

    /// Returns the fingerprint of the default cluster's secret, if the cluster has had nodes on this machine.
    pub(crate) fn default_fingerprint(&self) -> Option<&str> {
        self.default_cluster()?.fingerprint.as_deref()
    }

    fn default_cluster(&self) -> Option<&SavedCluster> {
        self.clusters.iter().find(|system| system.is_default)
    }

    /// Returns the nodes of the cluster that was added last.
    pub(crate) fn latest_nodes(&self) -> &[String] {
        self.clusters
            .first()
            .map_or(&[], |system| system.nodes.as_slice())
    }

    /// Returns `nodes` and all other known nodes of their clusters.
    pub(crate) fn with_cluster_nodes(&self, nodes: &[String]) -> Vec<String> {
        let mut all = nodes.to_vec();
        let same = |system: &&SavedCluster| system.nodes.iter().any(|node| nodes.contains(node));
        for node in self.clusters.iter().filter(same).flat_map(|s| &s.nodes) {
            if !all.contains(node) {
                all.push(node.clone());
            }
        }
        all
    }

    /// Adds the nodes of one cluster. `told[0]` is the node that reported the list. A known node of that cluster is
    /// kept even if it is missing from the list, because it may just be down. The listed addresses are removed from all
    /// other clusters.
    fn add_nodes(&mut self, told: &[String]) {
        let Some(teller) = told.first() else {
            return;
        };
        let knows_all = |system: &SavedCluster| told.iter().all(|node| system.nodes.contains(node));
        if self.clusters.iter().any(knows_all) {
            return;
        }
        let mut learnt = SavedCluster {
            nodes: told.to_vec(),
            ..SavedCluster::default()
        };
        for system in &mut self.clusters {
            let same = system.nodes.contains(teller);
            system.nodes.retain(|node| !told.contains(node));
            if same {
                learnt.nodes.append(&mut system.nodes);
            }
            if system.nodes.is_empty() {
                learnt.is_default |= system.is_default;
                learnt.fingerprint = learnt.fingerprint.or(system.fingerprint.take());
            }
        }
        learnt.nodes.truncate(NODES_MAX);
        self.clusters.retain(|system| !system.nodes.is_empty());
        self.clusters.insert(0, learnt);
        if self.clusters.len() > CLUSTERS_MAX {
            let oldest = self.clusters.iter().rposition(|system| !system.is_default);
            self.clusters.remove(oldest.unwrap_or(CLUSTERS_MAX));
        }
    }

    /// Makes `node` and its cluster the default for programs that are started without an address.
    fn set_default(&mut self, node: &str, cluster: Option<&str>) {
        let node = node.to_owned();
        if !self
            .clusters
            .iter()
            .any(|system| system.nodes.contains(&node))
        {
            self.add_nodes(std::slice::from_ref(&node));
        }
        for system in &mut self.clusters {
            let place = system.nodes.iter().position(|known| *known == node);
            system.is_default = place.is_some();
            if let Some(place) = place {
                system.nodes[..=place].rotate_right(1);
                system.fingerprint = cluster.map(str::to_owned).or(system.fingerprint.take());
            }
        }
    }
}

/// Returns whether a client has ever reached a node at this address, or heard of one.
pub(crate) fn is_known(address: &str) -> bool {
    let clusters = SavedNodes::read().clusters;
    clusters
        .iter()
        .flat_map(|cluster| &cluster.nodes)
        .any(|node| node == address)
}

/// Saves the nodes of a cluster for later starts. The first of `nodes` is the node that reported the others. Errors are
/// ignored, because the program also works without the file.
pub(crate) fn save_nodes(nodes: &[String]) {
    update_file(|known| known.add_nodes(nodes));
}

/// Saves `node` and its cluster as the default for programs that are started without an address. `cluster` is the
/// fingerprint of the cluster's secret, if known.
pub(crate) fn save_default(node: &str, cluster: Option<&str>) {
    update_file(|known| known.set_default(node, cluster));
}

fn update_file(change: impl FnOnce(&mut SavedNodes)) {
    let before = SavedNodes::read();
    let mut known = before.clone();
    change(&mut known);
    if known != before
        && let Some(path) = file_path()
        && let Err(error) = private_file::replace_with_sync(&path, &known.to_text(), OnDisk::Later)
    {
        tracing::debug!(%error, "cannot save the list of known nodes");
    }
}

fn file_path() -> Option<PathBuf> {
    dirs::state_dir()
        .ok()
        .map(|state| state.join("known-nodes"))
}

fn words(line: &str) -> Vec<String> {
    line.split_whitespace().map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn known(text: &str) -> SavedNodes {
        let known = SavedNodes::parse(text);
        assert_eq!(known.to_text(), text, "it is written as it was read");
        known
    }

    #[test]
    fn one_known_address_gives_all_nodes_of_its_cluster_and_no_others() {
        let known = known("a:1 b:1 c:1\n* d:1 e:1\n");
        assert_eq!(
            known.with_cluster_nodes(&words("b:1")),
            words("b:1 a:1 c:1")
        );
        assert_eq!(known.with_cluster_nodes(&words("x:1")), words("x:1"));
        assert_eq!(known.default_nodes(), words("d:1 e:1"));
        assert_eq!(SavedNodes::default().default_nodes(), words(""));
    }

    #[test]
    fn newly_reported_nodes_are_added_to_their_known_cluster() {
        let mut known = known("* a:1 b:1 c:1\nd:1 e:1\n");
        known.add_nodes(&words("b:1 a:1"));
        assert_eq!(
            known.to_text(),
            "* a:1 b:1 c:1\nd:1 e:1\n",
            "nothing is new"
        );
        known.add_nodes(&words("b:1 a:1 f:1"));
        assert_eq!(known.to_text(), "* b:1 a:1 f:1 c:1\nd:1 e:1\n");
        // The new node `g:1` reports the nodes of the first cluster, so it is added to that cluster.
        known.add_nodes(&words("g:1 a:1 b:1 c:1 f:1"));
        assert_eq!(known.to_text(), "* g:1 a:1 b:1 c:1 f:1\nd:1 e:1\n");
    }

    #[test]
    fn an_address_that_moved_to_another_cluster_is_listed_only_there() {
        let mut known = known("* a:1 b:1\nd:1 e:1\n");
        known.add_nodes(&words("d:1 b:1"));
        assert_eq!(known.to_text(), "d:1 b:1 e:1\n* a:1\n");
    }

    #[test]
    fn setting_a_default_cluster_replaces_the_previous_default() {
        let mut known = known("* a:1 b:1\nd:1 e:1\n");
        known.set_default("e:1", None);
        assert_eq!(known.to_text(), "a:1 b:1\n* e:1 d:1\n");
        known.set_default("x:1", Some("4f2a"));
        assert_eq!(known.to_text(), "* 4f2a x:1\na:1 b:1\ne:1 d:1\n");
        known.add_nodes(&words("x:1 y:1"));
        assert_eq!(known.default_nodes(), words("x:1 y:1"));
        assert_eq!(known.default_fingerprint(), Some("4f2a"));
    }

    #[test]
    fn a_full_list_keeps_the_default_and_the_newest_clusters() {
        let mut known = known("* a:1\n");
        for number in 0..=CLUSTERS_MAX {
            known.add_nodes(&[format!("{number}:1")]);
        }
        assert_eq!(known.clusters.len(), CLUSTERS_MAX);
        assert_eq!(known.clusters[0].nodes, [format!("{CLUSTERS_MAX}:1")]);
        assert_eq!(known.default_nodes(), words("a:1"));
    }
}
