//! Tests acknowledgements: their field `copies` is the number of nodes that have stored the event.

use std::time::{Duration, Instant};

use chat_node::Node;
use chat_node::replicator::COPIES_WAIT_MAX;
use chat_protocol::MessageId;
use serde_json::{Value, json};

use crate::cluster::seam::harness::{Cluster, EngineUnderTest, nodes_up};
use crate::support::cluster::wait_until;

/// A tolerance for busy machines, added to [`COPIES_WAIT_MAX`]: the longest time that a node delays an acknowledgement
/// while it waits for other nodes to store the message.
const SLACK: Duration = Duration::from_secs(4);

/// Returns whether the node's store has the acknowledged message.
async fn has_message(node: &Node, sent: &Value) -> bool {
    let id = MessageId::parse(sent["id"].as_str().unwrap()).unwrap();
    let read = node.shared().store.read(move |store| store.message(&id));
    read.await.unwrap().is_some()
}

pub async fn an_acknowledgement_counts_the_nodes_that_have_stored_the_message(
    engine: impl EngineUnderTest,
) {
    let cluster = Cluster::start_awaiting_copies(engine, &["n1", "n2"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    for n in 0..20 {
        let sent = alice.say("lobby", &format!("m{n}")).await;
        assert_eq!(sent["copies"], 2, "message {n}");
        assert!(has_message(cluster.node("n2"), &sent).await, "message {n}");
    }
    let send = json!({"type": "send", "room": "lobby", "text": "again", "nonce": "n"});
    for time in ["the first", "the second"] {
        assert_eq!(
            alice.request(send.clone()).await["copies"],
            2,
            "{time} time"
        );
    }
    cluster.stop_all().await;
}

pub async fn a_node_with_a_hanging_disk_is_not_counted_as_a_copy(engine: impl EngineUnderTest) {
    let cluster = Cluster::start_nodes(engine, &["n1", "n2"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    wait_until("n2 confirms in time", async || {
        alice.say("lobby", "both write").await["copies"] == 2
    })
    .await;
    // This lock on n2's database keeps n2 from storing the next message.
    let disk = rusqlite::Connection::open(cluster.log("n2")).unwrap();
    wait_until("n2's disk stands still", async || {
        disk.execute_batch("BEGIN IMMEDIATE").is_ok()
    })
    .await;
    let send = json!({"type": "send", "room": "lobby", "text": "one writes", "nonce": "n"});
    let began = Instant::now();
    let sent = alice.request(send.clone()).await;
    let took = began.elapsed();
    assert_eq!(sent["copies"], 1);
    assert!(took < COPIES_WAIT_MAX + SLACK, "{took:?}");
    assert!(!has_message(cluster.node("n2"), &sent).await);
    disk.execute_batch("ROLLBACK").unwrap();
    drop(disk);
    wait_until("n2 has it", async || {
        has_message(cluster.node("n2"), &sent).await
    })
    .await;
    // n2 has stored the message by now, but n1 may learn that a moment later. So the test repeats the request.
    wait_until("the repeated message is on two disks", async || {
        alice.request(send.clone()).await["copies"] == 2
    })
    .await;
    cluster.stop_all().await;
}

pub async fn a_node_without_other_nodes_acknowledges_messages_promptly(
    engine: impl EngineUnderTest,
) {
    let mut cluster = Cluster::start_nodes(engine, &["n1"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let mut alone = async |when: &str| {
        let began = Instant::now();
        let sent = alice.say("lobby", when).await;
        let took = began.elapsed();
        assert_eq!(sent["copies"], 1, "{when}");
        assert!(took < COPIES_WAIT_MAX + SLACK, "{when}: {took:?}");
    };
    alone("the others were never there").await;
    cluster.start("n2").await;
    cluster.cut("n2").await;
    alone("the other is cut off").await;
    cluster.heal("n2").await;
    cluster.stop("n2").await;
    wait_until("n1 knows that it is alone", async || {
        nodes_up(cluster.node("n1")).is_empty()
    })
    .await;
    alone("the other has stopped").await;
    cluster.stop_all().await;
}
