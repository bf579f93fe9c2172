//! The configuration of a node.

use std::net::SocketAddr;
use std::path::PathBuf;

use chat_protocol::cluster_secret::Secret;

/// The settings of one node. The programs read them from command-line options, environment variables and files.
#[derive(Clone, Debug)]
pub struct Config {
    /// The node's name, such as `n1`. It consists of letters, digits and `-`. The node's folder has the same name, and
    /// the names of its event logs begin with it.
    pub name: String,
    /// The address for clients and bridges. Port 0 picks a free port.
    pub listen: SocketAddr,
    /// The address for other nodes; `None` for a node without peers.
    pub peer: Option<PeerPort>,
    /// Addresses (`host:port`) at which this node looks for other nodes of the cluster.
    pub join: Vec<String>,
    /// This node's data folder; created if it does not exist.
    pub data: PathBuf,
    /// The folder for a small marker file with which the node detects that its store has lost events. The file records
    /// which of this node's events the peers may have received. If the store lacks any of them, the node starts a new
    /// event log. The folder is `/dev/shm`, except in tests.
    pub marks: PathBuf,
    /// The secret that all nodes and bridges of the cluster share.
    pub secret: Secret,
    /// Number of nodes, this one included, that must have an event on stable storage before it is acknowledged. If
    /// fewer nodes are reachable, the node acknowledges with fewer copies.
    pub copies: u32,
    /// Maximum messages per second of one session, with bursts of four times that. 0 disables all
    /// limits on requests and connections.
    pub rate: u32,
}

/// The port on which a node accepts connections from other nodes.
#[derive(Clone, Copy, Debug)]
pub struct PeerPort {
    /// The address on which the node listens for other nodes. Port 0 picks a free port.
    pub address: SocketAddr,
    /// Whether the node may use another port if this one is taken: the next free port below, down to 9990. The node
    /// then also looks for other nodes on these ports. The flag is set only if `address` is a loopback address.
    pub search: bool,
}
