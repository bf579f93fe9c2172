//! Tests what nodes exchange besides messages: the users in a room, their names, typing notices, topics and read
//! markers.

use std::time::Duration;

use chat_node::Tuning;
use chat_protocol::{RoomKey, RoomName};
use serde_json::{Value, json};

use crate::cluster::seam::harness::{Cluster, EngineUnderTest, nodes_up, users_in, wait_for_users};
use crate::support::Client;
use crate::support::cluster::{wait_for_clock, wait_until};

/// The time after which a silent node counts as lost and its users leave; the default is ten seconds. The timeout must
/// be longer than the two seconds between a node's heartbeats.
const NODE_TIMEOUT: Duration = Duration::from_secs(4);

pub async fn users_are_visible_on_all_nodes_and_leave_with_their_node(
    engine: impl EngineUnderTest,
) {
    let tuning = Tuning {
        node_silent: NODE_TIMEOUT,
        ..Tuning::default()
    };
    let cluster = Cluster::start_with_tuning(engine, tuning, &["n1", "n2"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let mut bob = cluster.user_in("n2", "bob", "lobby").await;
    let joined = alice.next("user_join").await;
    assert_eq!(joined["user"]["uid"], bob.uid());
    wait_for_users(&mut bob, "lobby", |names| names == ["alice", "bob"]).await;
    bob.request(json!({"type": "away", "on": true})).await;
    let away = alice.next("away").await;
    assert_eq!((&away["user"], &away["on"]), (&json!("bob"), &json!(true)));
    let mut carol = cluster.user_in("n2", "carol", "lobby").await;
    carol.send(json!({"type": "quit"})).await;
    let left = alice.next("user_leave").await;
    assert_eq!(
        (&left["user"], &left["reason"]),
        (&json!("carol"), &json!("quit"))
    );

    cluster.cut("n2").await;
    let left = alice.next("user_leave").await;
    assert_eq!(
        (&left["user"], &left["reason"]),
        (&json!("bob"), &json!("lost"))
    );
    assert_eq!(users_in(&mut alice, "lobby").await, ["alice"]);
    alice.discard_waiting();
    cluster.heal("n2").await;
    let joined = alice.next("user_join").await;
    assert_eq!(joined["user"]["uid"], bob.uid());
    cluster.stop_all().await;
}

pub async fn a_user_who_moves_from_a_stopping_node_is_not_shown_leaving(
    engine: impl EngineUnderTest,
) {
    let mut cluster = Cluster::start_nodes(engine, &["n1", "n2"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let bob = cluster.user_in("n2", "bob", "lobby").await;
    alice.next("user_join").await;
    cluster.stop("n2").await;
    let mut bob = cluster.same_user_in("n1", &bob, "lobby").await;
    wait_until("n1 is alone", async || {
        nodes_up(cluster.node("n1")).is_empty()
    })
    .await;
    // When alice receives this message, she has also received all earlier frames of the room.
    bob.say("lobby", "I am here").await;
    alice.next("new_message").await;
    let told = alice.drain_frames().await;
    assert!(told.iter().all(|f| f["type"] != "user_leave"), "{told:?}");
    assert_eq!(users_in(&mut alice, "lobby").await, ["alice", "bob"]);
    cluster.stop_all().await;
}

pub async fn a_name_claimed_on_both_sides_of_a_partition_goes_to_one_user(
    engine: impl EngineUnderTest,
) {
    let cluster = Cluster::start_nodes(engine, &["n1", "n2"]).await;
    cluster.cut("n2").await;
    let mut first = cluster.user_in("n1", "alice", "lobby").await;
    wait_for_clock(cluster.node("n2"), cluster.node("n1")).await;
    let mut second = cluster.user_in("n2", "alice", "lobby").await;
    cluster.heal("n2").await;
    let renamed = second.next("renamed").await;
    assert_eq!(renamed["from"], "alice");
    assert_eq!(renamed["uid"], second.uid(), "the later claim");
    first.wait_for_name(&renamed["to"]).await;
    for client in [&mut first, &mut second] {
        let right =
            |names: &[String]| names.len() == 2 && names[0] == "alice" && names[1] != "alice";
        wait_for_users(client, "lobby", right).await;
    }
    cluster.stop_all().await;
}

pub async fn typing_notices_reach_users_on_other_nodes(engine: impl EngineUnderTest) {
    let cluster = Cluster::start_nodes(engine, &["n1", "n2"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let mut bob = cluster.user_in("n2", "bob", "lobby").await;
    for on in [true, false] {
        alice
            .send(json!({"type": "typing", "room": "lobby", "on": on}))
            .await;
        let typing = bob.next("typing").await;
        assert_eq!(
            (&typing["user"], &typing["on"], &typing["room"]),
            (&json!("alice"), &json!(on), &json!("lobby"))
        );
    }
    cluster.stop_all().await;
}

pub async fn topics_rooms_and_read_markers_reach_other_nodes(engine: impl EngineUnderTest) {
    let cluster = Cluster::start_nodes(engine, &["n1", "n2"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let mut bob = cluster.user_in("n2", "bob", "lobby").await;
    let mut alice_too = cluster.same_user_in("n2", &alice, "lobby").await;
    alice
        .request(json!({"type": "topic", "room": "lobby", "topic": "greetings"}))
        .await;
    let topic = bob.next("topic").await;
    assert_eq!(
        (&topic["topic"], &topic["user"]),
        (&json!("greetings"), &json!("alice"))
    );

    let sent = bob.say("lobby", "read me").await;
    alice.next("new_message").await;
    let since = json!({sent["origin"].as_str().unwrap(): sent["seq"]});
    alice
        .request(json!({"type": "read", "room": "lobby", "since": since}))
        .await;
    let read = alice_too.next("read").await;
    assert_eq!((&read["room"], &read["since"]), (&json!("lobby"), &since));

    // Nobody has written in this room. Other nodes must learn that it exists although no message mentions it.
    let _dave: Client = cluster.user_in("n1", "dave", "quiet").await;
    let quiet = RoomKey::Room(RoomName::parse("quiet").unwrap());
    let store = &cluster.node("n2").shared().store;
    wait_until("n2 knows the room", async || {
        let quiet = quiet.clone();
        store.read(move |r| r.room_exists(&quiet)).await.unwrap()
    })
    .await;
    cluster.stop_all().await;
}

pub async fn nobody_reads_what_was_said_since_they_were_taken_out_of_a_room(
    engine: impl EngineUnderTest,
) {
    let cluster = Cluster::start_nodes(engine, &["n1", "n2"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let mut bob = cluster.user_in("n2", "bob", "lobby").await;
    wait_for_users(&mut alice, "lobby", |names| names == ["alice", "bob"]).await;
    let member = |on| json!({"type": "member", "room": "&leads", "user": "bob", "on": on});
    for request in [json!({"type": "create", "room": "&leads"}), member(true)] {
        let answer = alice.request(request).await;
        assert_ne!(answer["type"], "error", "{answer}");
    }
    bob.next("invited").await;
    bob.request(json!({"type": "join", "room": "&leads"})).await;

    cluster.cut("n2").await;
    assert_eq!(alice.request(member(false)).await["type"], "ok");
    alice.say("&leads", "a secret").await;
    cluster.heal("n2").await;
    let is_news = |frame: &Value| frame["type"] == "expelled" || frame["text"] == "a secret";
    let news = bob.next_where("news", is_news).await;
    assert_eq!(news["type"], "expelled", "{news}");
    cluster.wait_converged().await;
    let later = bob.drain_frames().await;
    assert!(!later.iter().any(is_news), "{later:?}");
    cluster.stop_all().await;
}
