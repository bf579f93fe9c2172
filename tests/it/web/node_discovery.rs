//! Tests a web bridge that is given one node and discovers the others.

use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::support::programs::{DEADLINE, RunningProgram, Workspace};
use crate::support::web::{Browser, get};

/// Starts `chat-web` with this one node, on a free port.
fn bridge(space: &Workspace, node: &str) -> RunningProgram {
    let arguments = ["--listen", "127.0.0.1:0", "--node", node];
    space.start("chat-web", &arguments)
}

fn address(bridge: &RunningProgram) -> std::net::SocketAddr {
    bridge.ready["web"].as_str().unwrap().parse().unwrap()
}

/// Waits until the web bridge reports this many nodes as up.
async fn wait_for_nodes(bridge: &RunningProgram, count: usize) {
    let began = Instant::now();
    loop {
        let health = get(address(bridge), "/health").await.json();
        let nodes = health["nodes"].as_array().unwrap();
        let up = |node: &&Value| node["up"] == true;
        if nodes.iter().filter(up).count() == count {
            return;
        }
        assert!(began.elapsed() < DEADLINE, "{health}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

#[tokio::test]
async fn a_bridge_given_one_node_finds_the_others_and_survives_its_loss() {
    let space = Workspace::new();
    let one = space.node("n1", &[]);
    let two = space.node("n2", &["--join", &one.peer_address()]);
    let named = one.address();
    let web = bridge(&space, &named);
    wait_for_nodes(&web, 2).await;
    let mut alice = Browser::user_in(address(&web), "alice", "lobby").await;
    assert_eq!(alice.session["node"], "n1");
    one.kill();
    let moved = alice.next("session").await;
    assert_eq!(moved["node"], "n2");
    alice.say("lobby", "still here").await;
    web.stop();

    // The web bridge has saved the address of n2, so after a restart it connects to n2, although its configured node n1
    // is down.
    let web = bridge(&space, &named);
    let mut bob = Browser::connect(address(&web)).await;
    assert_eq!(bob.user_join(json!({"name": "bob"})).await["node"], "n2");
    two.kill();
    bob.next("no_node").await;
    web.stop();
}
