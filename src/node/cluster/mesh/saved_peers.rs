//! The last known addresses of other nodes, saved in the data folder so that a restarted node finds its peers without
//! `--join`.

use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::Origin;
use chat_protocol::peer::Hello;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;

use crate::cluster::common::json_file::{read_file, write_file};
use crate::cluster::common::known_nodes::KnownNodes;
use crate::cluster::links::Links;

/// The name, in the data folder, of the file with the addresses of other nodes.
pub const FILE_NAME: &str = "peers.json";

/// Maximum number of saved addresses; the one that was added first is dropped first.
const PEERS_MAX: usize = 64;

/// Pause between a failed attempt to write the file and the next one.
const RETRY_AFTER: Duration = Duration::from_secs(1);

/// A starting node dials the forgotten ones for this long. Otherwise, two nodes that have forgotten each other would
/// stay two chats for good.
const FORGOTTEN_DIALED_FOR: Duration = Duration::from_secs(3);

/// A node and the address at which it was reached.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedPeer {
    pub name: String,
    pub origin: Origin,
    pub address: SocketAddr,
}

/// The nodes to which this node had a link. The node that was added last comes first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedPeers {
    peers: Vec<SavedPeer>,
    /// The addresses of forgotten nodes, the newest first. They are dialed only for a moment after each start, even
    /// if `--join` names them, until a node has connected from there.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    forgotten: Vec<SocketAddr>,
}

impl SavedPeers {
    /// Reads the file. If it is missing or unreadable, the list starts empty, and the node learns the addresses again.
    pub fn load(folder: &Path) -> SavedPeers {
        let path = folder.join(FILE_NAME);
        match read_file::<SavedPeers>(&path) {
            Ok(mut saved) => {
                saved.peers.truncate(PEERS_MAX);
                saved
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => SavedPeers::default(),
            Err(error) => {
                let path = path.display();
                tracing::warn!(%path, %error, "the addresses of other nodes cannot be read; starting over");
                SavedPeers::default()
            }
        }
    }

    /// Writes the peers to their file in `folder`.
    ///
    /// # Errors
    /// If the file cannot be written.
    pub fn save(&self, folder: &Path) -> io::Result<()> {
        write_file(folder, FILE_NAME, self)
    }

    pub fn names(&self) -> impl Iterator<Item = String> {
        self.peers.iter().map(|peer| peer.name.clone())
    }

    pub fn addresses(&self) -> Vec<SocketAddr> {
        self.peers.iter().map(|peer| peer.address).collect()
    }

    /// Adds a node. Returns whether the list has changed and needs to be saved.
    pub fn add(&mut self, peer: SavedPeer) -> bool {
        if self.peers.contains(&peer) {
            return false;
        }
        // Remove outdated entries: this peer with another address, and another peer with this address.
        self.peers
            .retain(|kept| kept.origin != peer.origin && kept.address != peer.address);
        self.forgotten.retain(|address| *address != peer.address);
        self.peers.insert(0, peer);
        self.peers.truncate(PEERS_MAX);
        true
    }

    /// Removes a node, and returns its addresses.
    fn forget(&mut self, name: &str) -> Vec<SocketAddr> {
        let removed = self.peers.extract_if(.., |peer| peer.name == name);
        let addresses = Vec::from_iter(removed.map(|peer| peer.address));
        self.forgotten.splice(..0, addresses.clone());
        self.forgotten.truncate(PEERS_MAX);
        addresses
    }

    pub(super) fn forgotten(&self) -> &[SocketAddr] {
        &self.forgotten
    }

    /// Returns the entries of `--join` that do not name a forgotten node.
    pub(super) fn without_forgotten(&self, join: &[String]) -> Vec<String> {
        let is_forgotten = |named: &String| {
            named
                .parse()
                .is_ok_and(|address| self.forgotten.contains(&address))
        };
        Vec::from_iter(join.iter().filter(|named| !is_forgotten(named)).cloned())
    }
}

/// Keeps two files in `folder` up to date until `stop` is cancelled: one with the last known addresses of other nodes,
/// and one with the nodes that were linked in the last 30 days. It also stops `links` from dialing forgotten nodes.
pub async fn keep_saved(
    mut saved: SavedPeers,
    folder: PathBuf,
    nodes: Arc<Mutex<KnownNodes>>,
    links: Links,
    stop: CancellationToken,
) {
    let changed = Arc::clone(&lock(&nodes).changed);
    let mut unsaved = false;
    let mut warned = false;
    let mut last_call =
        (!saved.forgotten.is_empty()).then(|| Instant::now() + FORGOTTEN_DIALED_FOR);
    loop {
        tokio::select! {
            () = stop.cancelled() => return,
            () = changed.notified() => {}
            () = tokio::time::sleep(RETRY_AFTER), if unsaved => {}
            () = sleep_until(last_call.unwrap_or_else(Instant::now)), if last_call.is_some() => {
                last_call = None;
                links.stop_dialing(&saved.forgotten);
            }
        }
        let (seen, peers, forgotten) = {
            let mut nodes = lock(&nodes);
            let forgotten = std::mem::take(&mut nodes.forgotten);
            (nodes.seen.clone(), nodes.reachable_peers(), forgotten)
        };
        for peer in &peers {
            saved.add(peer.clone());
        }
        for name in forgotten {
            if peers.iter().all(|peer| peer.name != name) {
                links.stop_dialing(&saved.forget(&name));
            }
        }
        let content = saved.clone();
        let folder = folder.clone();
        let write = move || content.save(&folder).and_then(|()| seen.save(&folder));
        let written = tokio::task::spawn_blocking(write).await;
        let error = written.map_err(io::Error::other).flatten().err();
        if let Some(error) = &error
            && !warned
        {
            tracing::warn!(%error, "the addresses of other nodes cannot be saved");
        }
        unsaved = error.is_some();
        warned = error.is_some();
    }
}

impl KnownNodes {
    /// Returns the current addresses of the linked nodes.
    pub fn reachable_peers(&self) -> Vec<SavedPeer> {
        let saved = |hello: &Hello| {
            Some(SavedPeer {
                name: hello.node.clone(),
                origin: hello.origin.clone(),
                address: hello.peer_address.parse().ok()?,
            })
        };
        self.hellos().filter_map(saved).collect()
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::os::unix::fs::PermissionsExt;

    use super::*;
    use crate::cluster::common::json_file::FILE_BYTES_MAX;

    fn peer(name: &str, port: u16) -> SavedPeer {
        SavedPeer {
            name: name.to_owned(),
            origin: Origin::parse(&format!("{name}-0000")).unwrap(),
            address: SocketAddr::from(([10, 0, 0, 1], port)),
        }
    }

    #[test]
    fn saved_peers_are_loaded_again_and_only_the_owner_can_read_them() {
        let folder = tempfile::tempdir().unwrap();
        assert_eq!(SavedPeers::load(folder.path()), SavedPeers::default());
        let mut saved = SavedPeers::default();
        assert!(saved.add(peer("n2", 1)) && !saved.add(peer("n2", 1)));
        saved.save(folder.path()).unwrap();
        assert!(saved.add(peer("n3", 2)));
        saved.save(folder.path()).unwrap();
        assert_eq!(SavedPeers::load(folder.path()), saved);
        let path = folder.path().join(FILE_NAME);
        let mode = fs::metadata(&path).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o600);
        let first = r#"{"peers":[{"name":"n3","origin":"n3-0000","address":"10.0.0.1:2"},{"#;
        assert!(fs::read_to_string(path).unwrap().starts_with(first));
    }

    #[test]
    fn a_damaged_file_of_saved_peers_is_replaced() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join(FILE_NAME);
        let long = vec![b' '; usize::try_from(FILE_BYTES_MAX).unwrap() + 1];
        let wrong = br#"{"peers":[{"name":"n2","origin":"","address":"x"}]}"#;
        for broken in [&b"{\"peers\":["[..], b"\0\xff", b"", wrong, &long] {
            fs::write(&path, broken).unwrap();
            assert_eq!(SavedPeers::load(folder.path()), SavedPeers::default());
        }
        let mut saved = SavedPeers::default();
        saved.add(peer("n2", 1));
        saved.save(folder.path()).unwrap();
        assert_eq!(SavedPeers::load(folder.path()), saved);
    }

    #[test]
    fn each_saved_node_has_one_address_and_each_address_one_node() {
        let mut saved = SavedPeers::default();
        saved.add(peer("n2", 1));
        saved.add(peer("n3", 2));
        assert!(saved.add(peer("n2", 3)));
        assert!(saved.add(peer("n4", 2)));
        let kept: Vec<_> = saved
            .addresses()
            .iter()
            .map(std::net::SocketAddr::port)
            .collect();
        assert_eq!(kept, [2, 3]);
    }

    #[test]
    fn no_more_than_64_peers_are_saved() {
        let mut saved = SavedPeers::default();
        for port in 1..=100 {
            saved.add(peer(&format!("n{port}"), port));
        }
        assert_eq!(saved.addresses().len(), PEERS_MAX);
        assert_eq!(saved.addresses()[0].port(), 100);
    }
}
