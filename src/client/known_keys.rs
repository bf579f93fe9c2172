//! The TLS keys that nodes have presented. The client accepts any key at the first contact, and later only the same
//! key, as ssh does. All nodes of a cluster have the same key.

use std::path::PathBuf;

/// Maximum number of addresses that the client remembers for one cluster.
const NODES_MAX: usize = 64;

/// In the file of known keys, this prefix on an address marks a node that runs a version without TLS.
const PLAIN: &str = "plain=";

/// The keys of all clusters that the client knows, each with the addresses of its nodes.
///
/// In the file, each cluster is a line: the fingerprint of its key, and the addresses of its nodes. `plain=` before an
/// address marks a node without TLS.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KnownKeys {
    clusters: Vec<KnownCluster>,
    /// The file that stores the keys. Error messages name it, so that the user can delete an outdated key there.
    pub file: Option<PathBuf>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct KnownCluster {
    key: String,
    nodes: Vec<KnownAddress>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct KnownAddress {
    address: String,
    is_plain: bool,
}

/// The key that a known node must present. If `may_be_plain` is true, the client also accepts the node without TLS.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExpectedKey<'a> {
    pub key: &'a str,
    /// True if another node of the cluster has reported, over a TLS connection, that this node offers no TLS.
    pub may_be_plain: bool,
}

/// The reason why the client does not use a node.
#[derive(Debug, thiserror::Error)]
pub enum KeyError {
    #[error(
        "the key has changed: {address} shows {shown}, and the key was {known}; somebody may be intercepting the connection. If the \
         cluster has a new secret, delete the line with the old key{}",
        place(file)
    )]
    Changed {
        address: String,
        shown: String,
        known: String,
        file: Option<PathBuf>,
    },
    #[error(
        "the encryption is missing: {address} offers none, and its cluster has the key {known}; somebody may be intercepting the connection. If the node has an older version, delete its address{}",
        place(file)
    )]
    Missing {
        address: String,
        known: String,
        file: Option<PathBuf>,
    },
}

fn place(file: &Option<PathBuf>) -> String {
    let file = file.as_ref();
    file.map_or(String::new(), |file| format!(" in {}", file.display()))
}

impl KnownKeys {
    pub fn parse(text: &str) -> KnownKeys {
        let node = |word: &str| {
            let plain = word.strip_prefix(PLAIN);
            KnownAddress {
                address: plain.unwrap_or(word).to_owned(),
                is_plain: plain.is_some(),
            }
        };
        let cluster = |line: &str| {
            let mut words = line.split_whitespace();
            let key = words.next()?.to_owned();
            let nodes = words.map(node).collect();
            Some(KnownCluster { key, nodes })
        };
        KnownKeys {
            clusters: text.lines().filter_map(cluster).collect(),
            file: None,
        }
    }

    pub fn to_text(&self) -> String {
        let mut text = String::new();
        for cluster in &self.clusters {
            text.push_str(&cluster.key);
            for node in &cluster.nodes {
                let mark = if node.is_plain { PLAIN } else { "" };
                text.push_str(&format!(" {mark}{}", node.address));
            }
            text.push('\n');
        }
        text
    }

    /// Returns which key the client expects of the node at this address; `None` at the first contact.
    pub fn find(&self, address: &str) -> Option<ExpectedKey<'_>> {
        self.clusters.iter().find_map(|cluster| {
            let mut nodes = cluster.nodes.iter();
            let node = nodes.find(|node| node.address == address)?;
            Some(ExpectedKey {
                key: &cluster.key,
                may_be_plain: node.is_plain,
            })
        })
    }

    pub fn replace(&mut self, former: &str, key: &str) {
        for cluster in &mut self.clusters {
            if cluster.key == former {
                key.clone_into(&mut cluster.key);
            }
        }
    }

    /// Records that the node at `address` belongs to the cluster with this key. Either the node has presented the key
    /// itself, or another node with this key has listed it as a cluster member. Does nothing if the address is already
    /// known with another key, because only the user may decide to trust a changed key.
    pub fn add(&mut self, key: &str, address: &str, is_plain: bool) {
        if self.find(address).is_some_and(|known| known.key != key) {
            return;
        }
        let known = self.clusters.iter_mut().find(|cluster| cluster.key == key);
        let node = KnownAddress {
            address: address.to_owned(),
            is_plain,
        };
        let Some(cluster) = known else {
            let key = key.to_owned();
            let nodes = vec![node];
            return self.clusters.push(KnownCluster { key, nodes });
        };
        let nodes = &mut cluster.nodes;
        match nodes.iter().position(|known| known.address == address) {
            Some(place) => nodes[place] = node,
            None if nodes.len() < NODES_MAX => nodes.push(node),
            None => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_file_is_written_as_it_was_read_and_keeps_the_first_key_of_an_address() {
        let text = "aa 10.0.0.1:1 plain=10.0.0.2:1\nbb chat.example:1\n";
        let mut known = KnownKeys::parse(text);
        assert_eq!(known.to_text(), text);
        known.add("bb", "10.0.0.1:1", true);
        known.add("cc", "chat.example:1", false);
        assert_eq!(known.to_text(), text);
        known.add("aa", "10.0.0.2:1", false);
        known.add("cc", "10.0.0.3:1", false);
        let changed = "aa 10.0.0.1:1 10.0.0.2:1\nbb chat.example:1\ncc 10.0.0.3:1\n";
        assert_eq!(known.to_text(), changed);
        assert_eq!(known.find("10.0.0.4:1"), None);
    }

    #[test]
    fn the_list_of_a_cluster_is_bounded() {
        let mut known = KnownKeys::default();
        (0..=NODES_MAX).for_each(|number| known.add("aa", &format!("a:{number}"), false));
        assert!(known.find("a:0").is_some());
        assert_eq!(known.find(&format!("a:{NODES_MAX}")), None);
    }
}
