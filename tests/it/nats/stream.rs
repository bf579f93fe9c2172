//! Tests what the stream adds to the nodes' own logs, and that nothing depends on it.

use std::time::{Duration, Instant};

use chat::node::Node;
use chat::node::replicator::COPIES_WAIT_MAX;
use serde_json::{Value, json};

use super::servers::STREAM;
use crate::cluster::wait_until;
use crate::seam::harness::{Cluster, wait_for_users, wait_same_history};
use crate::seam::nats::NatsUnderTest;
use crate::support::{Client, fill};

fn alarms(node: &Node) -> String {
    node.shared().replicator().alarms().join("\n")
}

/// Repeats a message until its acknowledgement counts the stream, which then has all earlier ones too.
async fn say_until_in_stream(client: &mut Client, room: &str, text: &str) {
    let send = json!({"type": "send", "room": room, "text": text, "nonce": text});
    wait_until("the stream has it", async || {
        client.request(send.clone()).await["copies"] == 2
    })
    .await;
}

#[tokio::test]
#[ignore = "needs the NATS servers: ./test nats"]
async fn a_node_gets_what_it_missed_from_the_stream_while_the_writer_is_down() {
    let mut cluster = Cluster::start_nodes(NatsUnderTest::new().await, &["n1", "n2"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    for n in 0..30 {
        alice.say("lobby", &format!("before {n}")).await;
    }
    cluster.wait_converged().await;
    cluster.stop("n2").await;
    fill(cluster.node("n1"), "archive", 0..3_000).await;
    say_until_in_stream(&mut alice, "lobby", "missed").await;
    let written = cluster.node("n1").shared().store.held();
    cluster.stop("n1").await;
    cluster.start("n2").await;
    let store = &cluster.node("n2").shared().store;
    wait_until("n2 has it all", async || store.held() == written).await;
    cluster.stop_all().await;
}

#[tokio::test]
#[ignore = "needs the NATS servers: ./test nats"]
async fn what_the_stream_has_forgotten_comes_from_another_node() {
    let nats = NatsUnderTest::new().await;
    let mut cluster = Cluster::start_nodes(nats.clone(), &["n1", "n2"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    fill(cluster.node("n1"), "archive", 0..1_000).await;
    say_until_in_stream(&mut alice, "lobby", "forgotten").await;
    nats.servers.forget_all().await;
    alice.say("lobby", "remembered").await;
    cluster.wait_converged().await;
    cluster.stop("n1").await;
    cluster.start("n3").await;
    cluster.wait_converged().await;
    cluster.stop_all().await;
}

#[tokio::test]
#[ignore = "needs the NATS servers: ./test nats"]
async fn a_restarted_node_continues_after_its_last_message_in_the_stream() {
    let nats = NatsUnderTest::new().await;
    let mut cluster = Cluster::start_nodes(nats.clone(), &["n1"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    for text in ["one", "two", "three"] {
        say_until_in_stream(&mut alice, "lobby", text).await;
    }
    cluster.cut("n1").await;
    assert_eq!(alice.say("lobby", "only on the disk").await["copies"], 1);
    cluster.stop("n1").await;
    assert_eq!(nats.servers.stored_messages().await, Some(3));
    cluster.start("n1").await;
    wait_until("the stream has the fourth", async || {
        nats.servers.stored_messages().await > Some(3)
    })
    .await;
    let stream = nats
        .servers
        .jetstream()
        .await
        .get_stream(STREAM)
        .await
        .unwrap();
    let [third, fourth] = [
        stream.get_raw_message(3).await,
        stream.get_raw_message(4).await,
    ]
    .map(|m| m.unwrap().payload.len());
    assert!(
        fourth < third * 3 / 2,
        "{fourth} bytes are more than one event"
    );
    cluster.stop_all().await;
}

#[tokio::test]
#[ignore = "needs the NATS servers: ./test nats"]
async fn a_deleted_stream_is_rebuilt_from_the_nodes() {
    let nats = NatsUnderTest::new().await;
    let mut cluster = Cluster::start_nodes(nats.clone(), &["n1"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    say_until_in_stream(&mut alice, "lobby", "before").await;
    let jetstream = nats.servers.jetstream().await;
    let _ = jetstream.delete_stream(STREAM).await;
    wait_until("a new stream has the old message", async || {
        let stream = jetstream.get_stream(STREAM).await;
        stream.is_ok_and(|stream| stream.cached_info().state.messages > 0)
    })
    .await;
    cluster.stop("n1").await;
    cluster.start("n2").await;
    let mut bob = cluster.user_in("n2", "bob", "lobby").await;
    assert_eq!(
        wait_same_history([&mut bob], "lobby", 1).await[0]["text"],
        "before"
    );
    cluster.stop_all().await;
}

#[tokio::test]
#[ignore = "needs the NATS servers: ./test nats"]
async fn without_the_stream_one_acknowledgement_waits_and_an_alarm_is_raised() {
    let nats = NatsUnderTest::new().await;
    // These two nodes use the first server, which keeps running.
    let cluster = Cluster::start_nodes(nats.clone(), &["n1", "n4"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let mut bob = cluster.user_in("n4", "bob", "lobby").await;
    say_until_in_stream(&mut alice, "lobby", "before").await;
    nats.servers.suspend_majority(true);
    let began = Instant::now();
    for n in 0..20 {
        alice.say("lobby", &format!("m{n}")).await;
    }
    // If each of them waited, they would take twice as long.
    assert!(
        began.elapsed() < 10 * COPIES_WAIT_MAX,
        "{:?}",
        began.elapsed()
    );
    assert!(alarms(cluster.node("n1")).contains(STREAM));
    bob.next_where("the last one", |frame| frame["text"] == "m19")
        .await;
    nats.servers.suspend_majority(false);
    wait_until("the alarm ends", async || {
        alarms(cluster.node("n1")).is_empty()
    })
    .await;
    cluster.stop_all().await;
}

#[tokio::test]
#[ignore = "needs the NATS servers: ./test nats"]
async fn a_third_copy_is_on_another_node() {
    let cluster = Cluster::start_nodes(NatsUnderTest::with_copies(3).await, &["n1", "n2"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let mut copies = Vec::new();
    for n in 0..10 {
        let sent = alice.say("lobby", &format!("m{n}")).await;
        let on_n2: Option<u64> = cluster
            .node("n2")
            .shared()
            .store
            .held()
            .iter()
            .map(|(_, seq)| seq)
            .max();
        assert!(
            sent["copies"] != 3 || on_n2 >= sent["seq"].as_u64(),
            "{sent}"
        );
        copies.push(sent["copies"].clone());
    }
    assert_eq!(copies.last(), Some(&json!(3)), "{copies:?}");
    cluster.stop_all().await;
}

#[tokio::test]
#[ignore = "needs the NATS servers: ./test nats"]
async fn a_message_from_the_stream_waits_for_the_removal_that_only_its_node_knows() {
    let nats = NatsUnderTest::new().await;
    let mut cluster = Cluster::start_nodes(nats.clone(), &["n1", "n2"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let mut bob = cluster.user_in("n2", "bob", "lobby").await;
    wait_for_users(&mut alice, "lobby", |names| names == ["alice", "bob"]).await;
    let member = |on| json!({"type": "member", "room": "&leads", "user": "bob", "on": on});
    alice
        .request(json!({"type": "create", "room": "&leads"}))
        .await;
    alice.request(member(true)).await;
    bob.next("invited").await;
    bob.join("&leads").await;

    cluster.cut("n2").await;
    assert_eq!(alice.request(member(false)).await["type"], "ok");
    say_until_in_stream(&mut alice, "&leads", "a secret").await;
    cluster.stop("n1").await;
    nats.reconnect(cluster.node("n2"));
    let stream = nats
        .servers
        .jetstream()
        .await
        .get_stream_no_info(STREAM)
        .await
        .unwrap();
    wait_until("n2 reads the stream", async || {
        stream
            .get_info()
            .await
            .is_ok_and(|info| info.state.consumer_count > 0)
    })
    .await;
    let is_news = |frame: &Value| frame["type"] == "expelled" || frame["text"] == "a secret";
    let early = tokio::time::timeout(Duration::from_millis(500), bob.next_where("news", is_news));
    assert_eq!(early.await.ok(), None);
    cluster.start("n1").await;
    assert_eq!(bob.next_where("news", is_news).await["type"], "expelled");
    cluster.wait_converged().await;
    assert!(!bob.drain_frames().await.iter().any(is_news));
    cluster.stop_all().await;
}

#[tokio::test]
#[ignore = "needs the NATS servers: ./test nats"]
async fn a_read_marker_that_was_set_while_cut_off_travels_around_the_ring() {
    let cluster = Cluster::start_nodes(NatsUnderTest::new().await, &["n1", "n2", "n3", "n4"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    // n2 is the last node that the marker reaches: it asks n3, which asks n4, which asks n1.
    let mut alice_too = cluster.same_user_in("n2", &alice, "lobby").await;
    let sent = alice.say("lobby", "read me").await;
    cluster.cut("n1").await;
    let since = json!({sent["origin"].as_str().unwrap(): sent["seq"]});
    alice
        .request(json!({"type": "read", "room": "lobby", "since": since}))
        .await;
    cluster.heal("n1").await;
    assert_eq!(alice_too.next("read").await["since"], since);
    cluster.stop_all().await;
}
