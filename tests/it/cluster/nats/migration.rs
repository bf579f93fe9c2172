//! Tests the change from the mesh to NATS and back, as `docs/SCALE.md` describes it, while people talk.

use std::net::SocketAddr;

use chat_node::cluster::nats::NatsServer;
use chat_node::config::PeerPort;
use chat_node::{Config, Node, Tuning};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::servers::NatsServers;
use crate::cluster::seam::harness::{nodes_up, wait_for_users};
use crate::support::cluster::wait_until;
use crate::support::{self, Client, reusable_address};

#[derive(Clone, Copy, Debug, PartialEq)]
enum Engines {
    Mesh,
    Both,
    Nats,
}

/// A node's settings, which stay the same across restarts.
struct Machine {
    name: &'static str,
    folder: TempDir,
    peer: SocketAddr,
}

async fn start(
    machine: &Machine,
    engines: Engines,
    all: &[Machine],
    servers: &[NatsServer],
) -> Node {
    let address = machine.peer;
    let search = false;
    let config = Config {
        name: machine.name.to_owned(),
        peer: (engines != Engines::Nats).then_some(PeerPort { address, search }),
        join: all.iter().map(|other| other.peer.to_string()).collect(),
        ..support::config(&machine.folder)
    };
    match engines {
        Engines::Mesh => Node::start(config).await.unwrap(),
        Engines::Both | Engines::Nats => Node::start_built_in(config, Tuning::default(), servers)
            .await
            .unwrap(),
    }
}

async fn enter(node: &Node, login: Value) -> Client {
    let mut client = Client::connect(node.listen).await;
    client.user_join(login).await;
    client.join("lobby").await;
    client
}

/// Lets each user say something. Asserts that all users see each of these messages live, and only once.
async fn talk(users: &mut [Client], when: &str) {
    for (index, user) in users.iter_mut().enumerate() {
        user.discard_waiting();
        user.say("lobby", &format!("{when}, {index}")).await;
    }
    let count = users.len();
    for user in users {
        for index in 0..count {
            let text = format!("{when}, {index}");
            user.next_where(&text, |frame| {
                frame["type"] == "new_message" && frame["text"] == text
            })
            .await;
        }
        let more = user.drain_frames().await;
        let is_repeated = |frame: &Value| {
            frame["text"]
                .as_str()
                .is_some_and(|text| text.starts_with(when))
        };
        assert!(!more.iter().any(is_repeated), "{more:?}");
    }
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn a_cluster_changes_to_nats_and_back_node_by_node_while_people_talk() {
    let nats = NatsServers::started().await;
    let servers: Vec<NatsServer> = nats
        .urls()
        .split(',')
        .map(|url| url.parse().unwrap())
        .collect();
    let machines = ["n1", "n2", "n3"].map(|name| Machine {
        name,
        folder: tempfile::tempdir().unwrap(),
        peer: reusable_address(),
    });
    let mut nodes = Vec::new();
    let mut users = Vec::new();
    for machine in &machines {
        nodes.push(start(machine, Engines::Mesh, &machines, &servers).await);
    }
    for (node, name) in nodes.iter().zip(["alice", "bob", "carol"]) {
        users.push(enter(node, json!({"name": name})).await);
    }
    for (round, engines) in [Engines::Both, Engines::Nats, Engines::Both, Engines::Mesh]
        .into_iter()
        .enumerate()
    {
        for (index, machine) in machines.iter().enumerate() {
            let token = users.remove(index).session["token"].clone();
            let when = format!("round {round}, {}", machine.name);
            let stopping = format!("{when} stops");
            tokio::join!(nodes.remove(index).stop(), talk(&mut users, &stopping));
            let starting = format!("{when} starts");
            let (node, ()) = tokio::join!(
                start(machine, engines, &machines, &servers),
                talk(&mut users, &starting)
            );
            users.insert(index, enter(&node, json!({"token": token})).await);
            nodes.insert(index, node);
            talk(&mut users, &format!("{when} is back")).await;
            wait_until(&when, async || {
                nodes.iter().all(|node| nodes_up(node).len() == 2)
            })
            .await;
            for user in &mut users {
                wait_for_users(user, "lobby", |names| names == ["alice", "bob", "carol"]).await;
            }
        }
        let is_calm = |node: &Node| node.shared().replicator().alarms().is_empty();
        wait_until("the round ends without an alarm", async || {
            nodes.iter().all(is_calm)
        })
        .await;
    }
    for node in nodes {
        let events: u64 = node.shared().store.held().iter().map(|(_, seq)| seq).sum();
        assert_eq!(events, 4 * 3 * (2 + 2 + 3), "{}", node.name);
        node.stop().await;
    }
}
