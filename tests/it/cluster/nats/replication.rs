//! Tests what only the engine for NATS does to events, acknowledgements and soft rows.

use std::time::Duration;

use chat_node::Node;
use serde_json::{Value, json};

use crate::cluster::seam::harness::{Cluster, EngineUnderTest, wait_for_users};
use crate::cluster::seam::nats::NatsUnderTest;
use crate::support::cluster::wait_until;
use crate::support::fill;
use crate::support::paused_clock::{with_timers_up_to, without_timers};

fn alarms(node: &Node) -> String {
    let alarms = node.shared().replicator().alarms().into_iter();
    Vec::from_iter(alarms.map(|alarm| alarm.text)).join("\n")
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn a_node_gets_what_it_missed_from_a_third_node_while_the_writer_is_down() {
    let mut cluster = Cluster::start_nodes(NatsUnderTest::new().await, &["n1", "n2", "n3"]).await;
    cluster.stop("n3").await;
    fill(cluster.node("n1"), "archive", 0..3_000).await;
    cluster.wait_converged().await;
    cluster.stop("n1").await;
    cluster.start("n3").await;
    cluster.wait_converged().await;
    cluster.stop_all().await;
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn without_an_answer_one_acknowledgement_waits_and_an_alarm_is_raised() {
    let nats = NatsUnderTest::new().await;
    let cluster = Cluster::start_nodes(nats.clone(), &["n1", "n2", "n3"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let node = cluster.node("n1");
    nats.isolate(node, &[]);
    assert_eq!(alice.say("lobby", "waits").await["copies"], 1);
    assert!(alarms(node).contains("one copy"), "{}", alarms(node));
    without_timers(alice.say("lobby", "does not wait")).await;
    cluster.heal("n1").await;
    wait_until("the alarm ends", async || alarms(node).is_empty()).await;
    cluster.stop_all().await;
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn three_copies_are_on_three_nodes() {
    let cluster =
        Cluster::start_nodes(NatsUnderTest::with_copies(3).await, &["n1", "n2", "n3"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    wait_until("an acknowledgement has three copies", async || {
        alice.say("lobby", "again").await["copies"] == 3
    })
    .await;
    let held = ["n1", "n2", "n3"].map(|name| cluster.node(name).shared().store.held());
    assert!(held[0] == held[1] && held[0] == held[2], "{held:?}");
    cluster.stop_all().await;
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn a_new_node_gets_a_whole_log_from_peers_whose_copies_have_holes() {
    let mut cluster = Cluster::start_nodes(NatsUnderTest::new().await, &["n1", "n2"]).await;
    fill(cluster.node("n1"), "archive", 0..20).await;
    cluster.wait_converged().await;
    for (node, text) in [("n1", "entry 5"), ("n2", "entry 15")] {
        let log = rusqlite::Connection::open(cluster.log(node)).unwrap();
        assert_eq!(
            log.execute("DELETE FROM events WHERE text = ?1", [text]),
            Ok(1)
        );
    }
    cluster.start("n3").await;
    cluster.wait_converged().await;
    cluster.stop_all().await;
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn a_live_message_waits_for_the_removal_before_it() {
    let nats = NatsUnderTest::new().await;
    let cluster = Cluster::start_nodes(nats.clone(), &["n1", "n2"]).await;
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

    // n2 gets the events of n1, but not its facts.
    nats.drop_subjects(cluster.node("n2"), "chat.main.to.");
    assert_eq!(alice.request(member(false)).await["type"], "ok");
    alice.say("&leads", "a secret").await;
    cluster.heal("n2").await;
    let is_news = |frame: &Value| frame["type"] == "expelled" || frame["text"] == "a secret";
    assert_eq!(bob.next_where("news", is_news).await["type"], "expelled");
    cluster.wait_converged().await;
    assert!(!bob.drain_frames().await.iter().any(is_news));
    cluster.stop_all().await;
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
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

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn both_ends_of_a_new_link_get_each_other_s_users_without_asking_twice() {
    let cluster = Cluster::start_nodes(NatsUnderTest::new().await, &["n1", "n2"]).await;
    cluster.cut("n2").await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let mut bob = cluster.user_in("n2", "bob", "lobby").await;
    cluster.heal("n2").await;
    // A node repeats a lost request for the users after three seconds.
    with_timers_up_to(Duration::from_secs(2), async {
        alice.next("user_join").await;
        bob.next("user_join").await;
    })
    .await;
    cluster.stop_all().await;
}
