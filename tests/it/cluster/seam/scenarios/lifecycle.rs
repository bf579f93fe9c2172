//! Tests with any engine how nodes start and stop. (An engine is the part of a node that connects it with other nodes.)

use std::sync::Arc;

use chat_node::Node;

use crate::cluster::seam::harness::{Cluster, EngineUnderTest, wait_same_history};
use crate::support::cluster::wait_until;

pub async fn a_stopped_node_frees_its_memory_and_continues_its_log_after_restart(
    engine: impl EngineUnderTest,
) {
    let mut cluster = Cluster::start_awaiting_copies(engine, &["n1", "n2"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let mut bob = cluster.user_in("n2", "bob", "lobby").await;
    let before = bob.say("lobby", "before").await;
    let memory = Arc::downgrade(cluster.node("n2").shared());
    let peer = cluster.node("n2").peer;
    cluster.stop("n2").await;
    wait_until("nobody holds the node any more", async || {
        memory.strong_count() == 0
    })
    .await;
    for text in ["meanwhile", "and more"] {
        alice.say("lobby", text).await;
    }
    // The node restarts on the same ports and in the same folder.
    cluster.start("n2").await;
    assert_eq!(cluster.node("n2").peer, peer);
    let mut bob = cluster.same_user_in("n2", &bob, "lobby").await;
    let after = bob.say("lobby", "after").await;
    assert_eq!(after["origin"], before["origin"]);
    assert_eq!(
        after["seq"].as_u64(),
        before["seq"].as_u64().map(|seq| seq + 1)
    );
    assert_eq!(after["copies"], 2);
    wait_same_history([&mut alice, &mut bob], "lobby", 4).await;
    cluster.stop_all().await;
}

pub async fn an_engine_that_cannot_start_causes_one_clear_error_line(engine: impl EngineUnderTest) {
    let cluster = Cluster::start_nodes(engine, &["n1"]).await;
    let (line, left) = cluster.start_refused("n2", "n1").await;
    assert!(line.lines().count() == 1 && line.contains("--"), "{line}");
    // The refused node has released its data folder, and the running node is unaffected.
    let node = Node::start(left.config.clone()).await.unwrap();
    node.stop().await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    assert_eq!(alice.say("lobby", "still here").await["copies"], 1);
    cluster.stop_all().await;
}
