//! Starts the nodes of a scenario with any engine, and cuts and restores the links between them. (An engine is the part
//! of a node that connects it with the other nodes.)

use std::collections::BTreeMap;
use std::future::Future;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use chat_common::timers::Timers;
use chat_node::{Config, Node, StartError, Tuning};
use futures_util::future::join_all;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::cluster::{history, wait_until};
use crate::support::{self, Client};

/// Starts nodes with one engine (the part of a node that connects it with the other nodes), and cuts links between
/// them. The same tests run with each engine.
pub trait EngineUnderTest {
    /// Starts a node that is linked with the `others`. A restarted node keeps its address.
    fn start(
        &self,
        config: Config,
        tuning: Tuning,
        timers: Timers,
        others: &[&Node],
    ) -> impl Future<Output = Result<Node, StartError>>;

    /// Tries to start a node that the engine must refuse, for example because it has the name or the port of `other`.
    fn refused(
        &self,
        config: Config,
        other: &Node,
    ) -> impl Future<Output = Result<Node, StartError>>;

    /// Blocks the traffic between the two nodes without closing their connections.
    fn cut(&self, one: &Node, other: &Node);

    /// Blocks all of a node's traffic with the `others`, and with a broker.
    fn isolate(&self, node: &Node, others: &[&Node]) {
        for other in others {
            self.cut(node, other);
        }
    }

    /// Restores the traffic that `cut` or `isolate` has blocked.
    fn heal(&self, one: &Node, other: &Node);
}

/// The nodes of one test scenario.
pub struct Cluster<G> {
    engine: G,
    tuning: Tuning,
    timers: Timers,
    members: BTreeMap<&'static str, NodeSlot>,
}

/// A node that is running or has run before.
struct NodeSlot {
    node: Option<Node>,
    folder: TempDir,
    /// The address for clients, which stays the same after a restart.
    listen: SocketAddr,
}

impl<G: EngineUnderTest> Cluster<G> {
    /// Starts linked nodes.
    pub async fn start_nodes(engine: G, names: &[&'static str]) -> Cluster<G> {
        Cluster::start_with_tuning(engine, Tuning::default(), names).await
    }

    /// Starts linked nodes with the limits and timeouts in `tuning`.
    pub async fn start_with_tuning(
        engine: G,
        tuning: Tuning,
        names: &[&'static str],
    ) -> Cluster<G> {
        Cluster::start_with(engine, tuning, Timers::default(), names).await
    }

    /// Starts linked nodes, for a test that expects two copies of each message.
    pub async fn start_awaiting_copies(engine: G, names: &[&'static str]) -> Cluster<G> {
        Cluster::start_with(
            engine,
            Tuning::default(),
            crate::support::AWAITING_COPIES,
            names,
        )
        .await
    }

    async fn start_with(
        engine: G,
        tuning: Tuning,
        timers: Timers,
        names: &[&'static str],
    ) -> Cluster<G> {
        let mut cluster = Cluster {
            engine,
            tuning,
            timers,
            members: BTreeMap::new(),
        };
        for name in names {
            cluster.start(name).await;
        }
        cluster
    }

    /// Starts or restarts a node, and waits until it is linked with all running nodes.
    pub async fn start(&mut self, name: &'static str) {
        let mut member = self.members.remove(name).unwrap_or_else(NodeSlot::new);
        let config = member.config(name);
        let others: Vec<&Node> = self
            .members
            .values()
            .filter_map(|m| m.node.as_ref())
            .collect();
        let node = self
            .engine
            .start(config, self.tuning.clone(), self.timers, &others)
            .await
            .unwrap();
        member.listen = node.listen;
        member.node = Some(node);
        self.members.insert(name, member);
        self.wait_linked().await;
    }

    /// Tries to start a node that has the same name or port as a running node, which the engine must refuse. `beside`
    /// is the running node's name. Returns the error message, and the folder and configuration of the refused node.
    pub async fn start_refused(&self, name: &str, beside: &str) -> (String, RefusedStart) {
        let member = NodeSlot::new();
        let config = member.config(name);
        let error = match self.engine.refused(config.clone(), self.node(beside)).await {
            Ok(_) => panic!("it started"),
            Err(error) => error,
        };
        let left = RefusedStart {
            config,
            _folder: member.folder,
        };
        (error.to_string(), left)
    }

    pub async fn stop(&mut self, name: &str) {
        let member = self.members.get_mut(name).unwrap();
        member.node.take().unwrap().stop().await;
    }

    pub async fn stop_all(self) {
        // Stops all nodes at the same time, because each waits a moment for its clients to disconnect.
        let nodes = self.members.into_values().filter_map(|m| m.node);
        join_all(nodes.map(Node::stop)).await;
    }

    pub fn node(&self, name: &str) -> &Node {
        self.members[name].node.as_ref().unwrap()
    }

    fn running(&self) -> impl Iterator<Item = &Node> {
        self.members.values().filter_map(|m| m.node.as_ref())
    }

    pub fn log(&self, name: &str) -> PathBuf {
        self.members[name].folder.path().join("data/log.sqlite3")
    }

    /// Cuts the node off from all others, and waits until all have noticed.
    pub async fn cut(&self, name: &str) {
        let off = self.node(name);
        let others: Vec<&Node> = self.running().filter(|node| node.name != name).collect();
        self.engine.isolate(off, &others);
        wait_until("the node is cut off", async || {
            self.running().all(|node| {
                let up = nodes_up(node);
                if node.name == name {
                    up.is_empty()
                } else {
                    !up.contains(&name.to_owned())
                }
            })
        })
        .await;
    }

    /// Cuts only the link between these two nodes.
    pub async fn cut_between(&self, one: &str, other: &str) {
        let one = self.node(one);
        let other = self.node(other);
        self.engine.cut(one, other);
        wait_until("the two are cut off", async || {
            !nodes_up(one).contains(&other.name) && !nodes_up(other).contains(&one.name)
        })
        .await;
    }

    /// Reconnects the node, and waits until all have noticed.
    pub async fn heal(&self, name: &str) {
        let off = self.node(name);
        for other in self.running().filter(|node| node.name != name) {
            self.engine.heal(off, other);
        }
        self.wait_linked().await;
    }

    async fn wait_linked(&self) {
        let count = self.running().count();
        wait_until("the nodes are linked", async || {
            self.running().all(|node| nodes_up(node).len() == count - 1)
        })
        .await;
    }

    /// Waits until all nodes hold the same events.
    pub async fn wait_converged(&self) {
        wait_until("all nodes hold the same", async || {
            let mut held = self.running().map(|node| node.shared().store.held());
            let first = held.next().unwrap();
            held.all(|other| other == first)
        })
        .await;
    }

    /// Connects a client that has not logged in.
    pub async fn connect(&self, node: &str) -> Client {
        Client::connect(self.node(node).listen).await
    }

    pub async fn user_in(&self, node: &str, name: &str, room: &str) -> Client {
        let mut client = self.connect(node).await;
        client.user_join(json!({"name": name})).await;
        client.join(room).await;
        client
    }

    /// Opens another session of the same user on another node.
    pub async fn same_user_in(&self, node: &str, user: &Client, room: &str) -> Client {
        let mut client = self.connect(node).await;
        client
            .user_join(json!({"token": user.session["token"]}))
            .await;
        client.join(room).await;
        client
    }

    pub async fn admin(&self, node: &str) -> Client {
        let file = self.members[node].folder.path().join("data/admin-token");
        let token = std::fs::read_to_string(file).unwrap();
        let mut client = self.connect(node).await;
        client
            .user_join(json!({"name": "root", "admin": token.trim()}))
            .await;
        client
    }
}

/// The folder and configuration of a node that the engine did not let start.
pub struct RefusedStart {
    pub config: Config,
    _folder: TempDir,
}

impl NodeSlot {
    fn new() -> NodeSlot {
        NodeSlot {
            node: None,
            folder: tempfile::tempdir().unwrap(),
            listen: SocketAddr::from(([127, 0, 0, 1], 0)),
        }
    }

    fn config(&self, name: &str) -> Config {
        Config {
            name: name.to_owned(),
            listen: self.listen,
            data: self.folder.path().join("data"),
            ..support::config(&self.folder)
        }
    }
}

/// Returns the other nodes that this node lists as up.
pub fn nodes_up(node: &Node) -> Vec<String> {
    let nodes = node.shared().replicator().nodes();
    let up = nodes.into_iter().filter(|node| node.up);
    up.map(|node| node.name).collect()
}

/// Waits until all these clients receive the same history of a room, with `count` messages. Ignores the messages'
/// `late` flag, because it differs between nodes.
pub async fn wait_same_history<const N: usize>(
    mut clients: [&mut Client; N],
    room: &str,
    count: usize,
) -> Vec<Value> {
    let waiting = async {
        loop {
            let mut all = Vec::new();
            for client in &mut clients {
                let mut told = history(client, room).await;
                for message in &mut told {
                    message.as_object_mut().unwrap().remove("late");
                }
                all.push(told);
            }
            let first = all.remove(0);
            if first.len() == count && all.iter().all(|other| *other == first) {
                return first;
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    let same = tokio::time::timeout(support::DEADLINE, waiting).await;
    same.unwrap_or_else(|_| panic!("the histories of {room} never were the same {count}"))
}

/// Returns the position of a message: its timestamp, its origin and its sequence number. The origin names the log that
/// contains the message.
pub fn position(frame: &Value) -> Value {
    json!([frame["ts"], frame["origin"], frame["seq"]])
}

/// Waits until the list of users in the room satisfies the given predicate. Changes on other nodes take a moment to
/// arrive.
pub async fn wait_for_users(client: &mut Client, room: &str, right: impl Fn(&[String]) -> bool) {
    let mut names = Vec::new();
    let waiting = async {
        loop {
            names = users_in(client, room).await;
            if right(&names) {
                return;
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    let came = tokio::time::timeout(support::DEADLINE, waiting).await;
    assert!(came.is_ok(), "in {room} are {names:?}");
}

pub async fn users_in(client: &mut Client, room: &str) -> Vec<String> {
    let answer = client.request(json!({"type": "who", "room": room})).await;
    let users = answer["users"].as_array().unwrap().iter();
    let mut names: Vec<String> = users
        .map(|user| user["name"].as_str().unwrap().to_owned())
        .collect();
    names.sort();
    names
}
