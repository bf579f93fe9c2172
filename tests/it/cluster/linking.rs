//! Tests that nodes link to each other, and that a node with another secret cannot.

use serde_json::json;

use crate::support::Client;
use crate::support::cluster::{
    ClusterNode, history, linked_pair, wait_linked, wait_same_history, wait_until,
};

#[tokio::test]
async fn a_node_finds_the_others_through_the_one_it_joins() {
    let one = ClusterNode::start("n1", &[]).await;
    let two = ClusterNode::start("n2", &[&one]).await;
    let three = ClusterNode::start("n3", &[&one]).await;
    wait_linked(&[&one, &two, &three]).await;
    let mut client = Client::connect(two.node.listen).await;
    let stats = client.request(json!({"type": "stats"})).await;
    let names: Vec<_> = stats["nodes"]
        .as_array()
        .unwrap()
        .iter()
        .map(|n| &n["name"])
        .collect();
    assert_eq!(names, ["n1", "n2", "n3"]);
    assert_eq!(stats["nodes"][0]["address"], one.node.listen.to_string());
    three.stop().await;
    wait_until("a stopped node has left", async || {
        one.linked_nodes() == ["n2"]
    })
    .await;
    let mut client = Client::connect(one.node.listen).await;
    let stats = client.request(json!({"type": "stats"})).await;
    assert_eq!(stats["nodes"].as_array().unwrap().len(), 2, "{stats}");
    for member in [one, two] {
        member.stop().await;
    }
}

#[tokio::test]
async fn an_administrator_gets_the_statistics_of_all_nodes_from_one_node() {
    let (one, two) = linked_pair().await;
    let mut admin = one.admin("root").await;
    let stats = admin.request(json!({"type": "stats", "node": "*"})).await;
    let figures = stats["figures"].as_array().unwrap();
    let nodes: Vec<_> = figures.iter().map(|f| &f["node"]).collect();
    assert_eq!(nodes, ["n1", "n2"]);
    assert_eq!(figures[0]["peers"][0]["name"], "n2");
    assert_eq!(figures[1]["peers"][0]["name"], "n1");
    wait_until("a round trip is measured and nothing lags", async || {
        let peers = one.node.shared().replicator().peers();
        peers[0].rtt_us > 0
            && peers[0].lag_events == 0
            && peers[0].clock_offset_us.abs() < 1_000_000
    })
    .await;
    let stats = admin.request(json!({"type": "stats", "node": "n2"})).await;
    assert_eq!(stats["figures"].as_array().unwrap().len(), 1);
    assert_eq!(stats["figures"][0]["node"], "n2");
    for member in [one, two] {
        member.stop().await;
    }
}

#[tokio::test]
async fn a_node_with_a_wrong_secret_cannot_join_the_cluster() {
    let (one, two) = linked_pair().await;
    // A new node would let nobody in, so this one has begun a chat alone.
    let wrong = ClusterNode::start_with("n3", b'w', &[]).await;
    let wrong = wrong.stop().await.start(&[&one]).await;
    let mut mallory = wrong.user_in("mallory", "lobby").await;
    mallory.say("lobby", "let me in").await;
    let mut alice = one.user_in("alice", "lobby").await;
    let mut bob = two.user_in("bob", "lobby").await;
    alice.say("lobby", "are we alone?").await;
    assert_eq!(bob.next("new_message").await["text"], "are we alone?");
    wait_same_history(&mut alice, &mut bob, "lobby", 1).await;
    assert_eq!(history(&mut mallory, "lobby").await.len(), 1);
    assert_eq!(one.linked_nodes(), ["n2"]);
    assert_eq!(wrong.linked_nodes(), [""; 0]);
    for member in [one, two, wrong] {
        member.stop().await;
    }
}
