//! The TLS keys that nodes have presented. The client accepts any key at the first contact, and later only the same
//! key, as ssh does. All nodes of a cluster have the same key.

use std::path::PathBuf;

/// Maximum number of addresses that the client remembers for one cluster.
const NODES_MAX: usize = 64;

/// Files of earlier releases have this prefix before the address of a node without TLS. Such a node has to show the
/// key too.
const PLAIN: &str = "plain=";

/// The keys of all clusters that the client knows, each with the addresses of its nodes.
///
/// In the file, each cluster is a line: the fingerprint of its key, and the addresses of its nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KnownKeys {
    clusters: Vec<KnownCluster>,
    /// The file that stores the keys. Error messages name it, so that the user can delete an outdated key there.
    pub file: Option<PathBuf>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct KnownCluster {
    key: String,
    nodes: Vec<String>,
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
        "the encryption is missing: {address} offers none, and its cluster has the key {known}; somebody may be intercepting the connection. If the address now belongs to another program, delete it{}",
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
        let node = |word: &str| word.strip_prefix(PLAIN).unwrap_or(word).to_owned();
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
                text.push_str(&format!(" {node}"));
            }
            text.push('\n');
        }
        text
    }

    /// Returns which key the client expects of the node at this address; `None` at the first contact.
    pub fn find(&self, address: &str) -> Option<&str> {
        let has_node = |cluster: &&KnownCluster| cluster.nodes.iter().any(|node| node == address);
        Some(&self.clusters.iter().find(has_node)?.key)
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
    pub fn add(&mut self, key: &str, address: &str) {
        if self.find(address).is_some() {
            return;
        }
        match self.clusters.iter_mut().find(|cluster| cluster.key == key) {
            Some(cluster) if cluster.nodes.len() < NODES_MAX => {
                cluster.nodes.push(address.to_owned())
            }
            Some(_) => {}
            None => self.clusters.push(KnownCluster {
                key: key.to_owned(),
                nodes: vec![address.to_owned()],
            }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_file_is_written_as_it_was_read_and_keeps_the_first_key_of_an_address() {
        let text = "aa 10.0.0.1:1 10.0.0.2:1\nbb chat.example:1\n";
        let mut known = KnownKeys::parse(text);
        assert_eq!(known.to_text(), text);
        known.add("bb", "10.0.0.1:1");
        known.add("cc", "chat.example:1");
        assert_eq!(known.to_text(), text);
        known.add("aa", "10.0.0.2:1");
        known.add("cc", "10.0.0.3:1");
        let changed = "aa 10.0.0.1:1 10.0.0.2:1\nbb chat.example:1\ncc 10.0.0.3:1\n";
        assert_eq!(known.to_text(), changed);
        assert_eq!(known.find("10.0.0.4:1"), None);
    }

    #[test]
    fn an_address_that_was_saved_as_plain_needs_the_key_too() {
        assert_eq!(
            KnownKeys::parse("aa plain=10.0.0.2:1").find("10.0.0.2:1"),
            Some("aa")
        );
    }

    #[test]
    fn the_list_of_a_cluster_is_bounded() {
        let mut known = KnownKeys::default();
        (0..=NODES_MAX).for_each(|number| known.add("aa", &format!("a:{number}")));
        assert!(known.find("a:0").is_some());
        assert_eq!(known.find(&format!("a:{NODES_MAX}")), None);
    }
}
