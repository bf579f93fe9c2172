//! Starts several nodes in one process, and links them over real TCP.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use chat_common::timers::Timers;
use chat_node::config::PeerPort;
use chat_node::{Config, Node, StartError, Tuning};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::time::{Instant, sleep, timeout};

use crate::support::{self, Client, DEADLINE, test_secret};

/// Port 0, for which the system chooses a free port.
const ANY_PORT: SocketAddr =
    SocketAddr::new(std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST), 0);

/// On a busy machine, the second copy of a message can take longer than an acknowledgement usually waits.
const TIMERS: Timers = Timers("extra-copies-wait=2000,webhook-takeover=4000");

/// A node that other nodes can link to.
pub struct ClusterNode {
    pub node: Node,
    folder: TempDir,
    secret: u8,
}

impl ClusterNode {
    /// Starts a node that connects to the nodes in `join`.
    pub async fn start(name: &str, join: &[&ClusterNode]) -> ClusterNode {
        ClusterNode::start_with(name, b's', join).await
    }

    pub async fn start_with(name: &str, secret: u8, join: &[&ClusterNode]) -> ClusterNode {
        let folder = tempfile::tempdir().unwrap();
        let join = join.iter().map(|member| member.peer_address()).collect();
        ClusterNode::start_in(folder, name, secret, ANY_PORT, join, Tuning::default()).await
    }

    pub async fn start_with_tuning(
        name: &str,
        join: &[&ClusterNode],
        tuning: Tuning,
    ) -> ClusterNode {
        let folder = tempfile::tempdir().unwrap();
        let join = join.iter().map(|member| member.peer_address()).collect();
        ClusterNode::start_in(folder, name, b's', ANY_PORT, join, tuning).await
    }

    /// Tries to start a node that accepts connections from other nodes at the address `peer`. Returns the error if the
    /// node cannot start.
    pub async fn try_start_on(name: &str, peer: SocketAddr) -> Result<(), StartError> {
        let folder = tempfile::tempdir().unwrap();
        let config = config(&folder, name, b's', peer, vec![]);
        Node::start(config).await.map(|_| ())
    }

    async fn start_in(
        folder: TempDir,
        name: &str,
        secret: u8,
        peer: SocketAddr,
        join: Vec<String>,
        tuning: Tuning,
    ) -> ClusterNode {
        let config = config(&folder, name, secret, peer, join);
        let node = support::start_with_timers(config, tuning, TIMERS, None)
            .await
            .unwrap();
        ClusterNode {
            node,
            folder,
            secret,
        }
    }

    pub fn peer_address(&self) -> String {
        self.node.peer.unwrap().to_string()
    }

    /// Stops the node, and keeps its folder so that it can restart.
    pub async fn stop(self) -> StoppedNode {
        let name = self.node.name.clone();
        self.node.stop().await;
        StoppedNode {
            name,
            folder: self.folder,
            secret: self.secret,
        }
    }

    pub async fn user(&self, name: &str) -> Client {
        let mut client = Client::connect(self.node.listen).await;
        client.user_join(json!({"name": name})).await;
        client
    }

    /// Connects a client that has not signed in.
    pub async fn connect(&self) -> Client {
        Client::connect(self.node.listen).await
    }

    pub async fn user_in(&self, name: &str, room: &str) -> Client {
        let mut client = self.user(name).await;
        client.join(room).await;
        client
    }

    /// Opens an administrator's session.
    pub async fn admin(&self, name: &str) -> Client {
        let file = self.folder.path().join("data/admin-token");
        let token = std::fs::read_to_string(file).unwrap();
        let mut client = Client::connect(self.node.listen).await;
        let session = client.user_join(json!({"name": name, "admin": token.trim()}));
        assert_eq!(session.await["role"], "admin");
        client
    }

    /// Returns the names of the other nodes that this node has links to.
    pub fn linked_nodes(&self) -> Vec<String> {
        let nodes = self.node.shared().replicator().nodes();
        let up = nodes.into_iter().filter(|node| node.up);
        up.map(|node| node.name).collect()
    }
}

fn config(folder: &TempDir, name: &str, secret: u8, peer: SocketAddr, join: Vec<String>) -> Config {
    Config {
        name: name.to_owned(),
        peer: Some(PeerPort {
            address: peer,
            search: false,
        }),
        join,
        data: folder.path().join("data"),
        secret: test_secret(secret),
        ..support::config(folder)
    }
}

/// A stopped node with its folder.
pub struct StoppedNode {
    name: String,
    folder: TempDir,
    secret: u8,
}

impl StoppedNode {
    /// Restarts the node on a new peer port, and connects it to the nodes in `join`.
    pub async fn start(self, join: &[&ClusterNode]) -> ClusterNode {
        let join = join.iter().map(|member| member.peer_address()).collect();
        self.restart(ANY_PORT, join).await
    }

    /// Restarts the node on the peer address `peer`, without telling it about other nodes.
    pub async fn start_on(self, peer: SocketAddr) -> ClusterNode {
        self.restart(peer, Vec::new()).await
    }

    async fn restart(self, peer: SocketAddr, join: Vec<String>) -> ClusterNode {
        let tuning = Tuning::default();
        ClusterNode::start_in(self.folder, &self.name, self.secret, peer, join, tuning).await
    }

    pub fn data(&self) -> PathBuf {
        self.folder.path().join("data")
    }
}

pub async fn linked_pair() -> (ClusterNode, ClusterNode) {
    let one = ClusterNode::start("n1", &[]).await;
    let two = ClusterNode::start("n2", &[&one]).await;
    wait_linked(&[&one, &two]).await;
    (one, two)
}

/// Cuts the link between the nodes of a [`linked_pair`], and waits until both have noticed.
pub async fn cut_link(one: &ClusterNode, two: &ClusterNode) {
    one.node.mesh().unwrap().cut("n2");
    wait_until("the link is down", async || {
        one.linked_nodes().is_empty() && two.linked_nodes().is_empty()
    })
    .await;
}

/// Waits until each of these nodes is linked with all the others.
pub async fn wait_linked(members: &[&ClusterNode]) {
    let all = || {
        members
            .iter()
            .all(|m| m.linked_nodes().len() >= members.len() - 1)
    };
    wait_until("the nodes are linked", async || all()).await;
}

/// Checks less often as the wait grows, so that a test that waits for a timer leaves the processor to the others.
pub async fn wait_until(what: &str, mut holds: impl AsyncFnMut() -> bool) {
    let waiting = async {
        let began = Instant::now();
        while !holds().await {
            let pause = began.elapsed() / 8;
            sleep(pause.clamp(Duration::from_millis(10), Duration::from_millis(100))).await;
        }
    };
    let held = timeout(DEADLINE, waiting).await;
    held.unwrap_or_else(|_| panic!("never: {what}"));
}

/// Waits until the clock of `node` has passed the present time of `other`, so that what happens next on `node` is dated
/// later. The clocks of two nodes agree only within the time of a ping, which is long on a busy machine.
pub async fn wait_for_clock(node: &Node, other: &Node) {
    let passed = other.shared().now();
    wait_until("the clock has passed", async || {
        node.shared().now() > passed
    })
    .await;
}

/// Returns the whole history of a room from a node.
pub async fn history(client: &mut Client, room: &str) -> Vec<Value> {
    let ask = json!({"type": "history", "room": room, "limit": 200});
    let page = client.request(ask).await;
    assert_eq!(
        (&page["type"], &page["more"]),
        (&json!("history"), &json!(false))
    );
    page["messages"].as_array().unwrap().clone()
}

/// Waits until two sessions on different nodes receive the same history of a room, with `count` messages.
pub async fn wait_same_history(
    one: &mut Client,
    other: &mut Client,
    room: &str,
    count: usize,
) -> Vec<Value> {
    let waiting = async {
        loop {
            let a = history(one, room).await;
            let b = history(other, room).await;
            if a == b && a.len() == count {
                return a;
            }
            sleep(Duration::from_millis(10)).await;
        }
    };
    let same = timeout(DEADLINE, waiting).await;
    same.unwrap_or_else(|_| panic!("the histories of {room} never were the same {count}"))
}
