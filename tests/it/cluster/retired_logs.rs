//! Tests a cluster whose nodes have begun more logs than a `since` may name, as 32 containers do that restart each day.

use std::sync::Arc;

use chat_node::Node;
use chat_node::store::Clock;
use chat_protocol::limits::SINCE_ORIGINS_MAX;
use chat_protocol::time::{DAY, micros};
use chat_protocol::{Event, RoomKey, RoomName, Uid};
use serde_json::{Value, json};

use crate::support::cluster::{ClusterNode, linked_pair, wait_until};
use crate::support::web::{Browser, bridge_to};
use crate::support::{Client, TestNode, texts};

const NODES: i64 = 32;
const DAYS: i64 = 40;

/// The entries of a `since` for three whole days and a part of a fourth, and the one for the retired logs.
const ENTRIES_MAX: usize = 4 * NODES as usize + 1;

fn event(origin: &str, seq: u64, ts: i64, room: &str) -> Arc<Event> {
    let text = format!("{origin}.{seq}");
    let event = json!({
        "origin": origin, "seq": seq, "ts": ts, "room": room, "uid": "historian", "name": "historian",
        "nonce": text, "body": {"kind": "message", "text": text},
    });
    serde_json::from_value(event).unwrap()
}

async fn store(node: &Node, events: Vec<Arc<Event>>) {
    let count = events.len();
    assert_eq!(
        node.shared().store.ingest(events).await.unwrap().stored,
        count
    );
    let shared = node.shared();
    wait_until("they are published", async || {
        *shared.hub.published() == shared.store.held()
    })
    .await;
}

fn days_ago(node: &Node, days: i64) -> i64 {
    node.shared().clock.now().0 - days * micros(DAY)
}

/// Stores a log for each node and day. Each has a message in the lobby; those of one node have one in `quiet` too.
async fn store_daily_logs(node: &Node) {
    let mut events = Vec::new();
    for day in (1..=DAYS).rev() {
        for index in 0..NODES {
            let origin = format!("c{index}-{day}");
            let ts = days_ago(node, day) + 2 * index;
            events.push(event(&origin, 1, ts, "lobby"));
            events.extend((index == 0).then(|| event(&origin, 2, ts + 1, "quiet")));
        }
    }
    store(node, events).await;
    assert!(node.shared().store.held().len() > SINCE_ORIGINS_MAX);
}

async fn old_node() -> TestNode {
    let node = TestNode::start().await;
    store_daily_logs(&node.node).await;
    node
}

async fn old_pair() -> (ClusterNode, ClusterNode) {
    let (one, two) = linked_pair().await;
    store_daily_logs(&one.node).await;
    wait_same_logs(&one, &two).await;
    (one, two)
}

async fn wait_same_logs(one: &ClusterNode, two: &ClusterNode) {
    let held = one.node.shared().store.held();
    wait_until("both have the logs", async || {
        *two.node.shared().hub.published() == held
    })
    .await;
}

fn entries(vector: &Value) -> usize {
    vector.as_object().unwrap().len()
}

async fn missed(client: &mut Client, room: &str, since: &Value) -> Value {
    client
        .request(json!({"type": "join", "room": room, "since": since, "limit": 200}))
        .await
}

async fn unread(client: &mut Client, room: &str) -> Value {
    let list = client.request(json!({"type": "rooms"})).await;
    let mut rooms = list["rooms"].as_array().unwrap().iter();
    rooms.find(|listed| listed["room"] == room).unwrap()["unread"].clone()
}

#[tokio::test]
async fn a_short_since_resumes_on_another_node() {
    let (one, two) = old_pair().await;
    let mut alice = one.user("alice").await;
    let since = alice.join("lobby").await["since"].clone();
    assert!(entries(&since) <= ENTRIES_MAX, "{}", entries(&since));
    alice.say("lobby", "new").await;
    wait_same_logs(&one, &two).await;
    assert_eq!(
        texts(&missed(&mut two.user("bob").await, "lobby", &since).await),
        ["new"]
    );
    assert_eq!(one.node.shared().replicator().alarms(), []);
}

#[tokio::test]
async fn a_short_since_resumes_after_a_restart_and_in_other_rooms() {
    let node = old_node().await;
    let since = node.user("alice").await.join("lobby").await["since"].clone();
    let node = node.restart().await;
    let mut bob = node.user("bob").await;
    for room in ["lobby", "quiet"] {
        assert_eq!(
            texts(&missed(&mut bob, room, &since).await),
            [""; 0],
            "{room}"
        );
    }
}

#[tokio::test]
async fn a_retired_log_that_continues_and_a_very_late_one_are_not_skipped() {
    let node = old_node().await;
    let since = node.user("alice").await.join("lobby").await["since"].clone();
    assert_eq!(since["c5-20"], Value::Null);
    let continued = event("c5-20", 2, days_ago(&node.node, 0), "lobby");
    let late = event("away-1", 1, days_ago(&node.node, 10), "lobby");
    store(&node.node, vec![continued, late]).await;
    let mut bob = node.user("bob").await;
    let answer = missed(&mut bob, "lobby", &since).await;
    assert_eq!(texts(&answer), ["away-1.1", "c5-20.2"]);
    assert_eq!(
        texts(&missed(&mut bob, "lobby", &answer["since"]).await),
        [""; 0]
    );
}

/// Requests all pages after `since`, and returns their texts.
async fn page_through(client: &mut Client, mut since: Value) -> Vec<String> {
    let mut all = Vec::new();
    loop {
        let page = client
            .request(json!({"type": "history", "room": "lobby", "since": since}))
            .await;
        all.extend(texts(&page));
        since = page["since"].clone();
        assert!(
            entries(&since) <= SINCE_ORIGINS_MAX / 2,
            "{}",
            entries(&since)
        );
        if page["more"] == false {
            return all;
        }
    }
}

#[tokio::test]
async fn a_node_that_no_longer_knows_which_event_came_late_sends_a_month_again() {
    let node = old_node().await;
    let since = node.user("alice").await.join("lobby").await["since"].clone();
    store(
        &node.node,
        vec![event("away-1", 1, days_ago(&node.node, 10), "lobby")],
    )
    .await;
    let node = node.restart().await;
    let again = page_through(&mut node.user_in("bob", "lobby").await, since).await;
    assert!(again.contains(&"away-1.1".to_owned()));
    assert!(!again.contains(&"c0-35.1".to_owned()));
}

#[tokio::test]
async fn many_late_messages_of_long_ago_come_in_pages_whose_since_is_accepted() {
    let node = old_node().await;
    let mut alice = node.user("alice").await;
    let since = alice.join("lobby").await["since"].clone();
    let long_ago = days_ago(&node.node, DAYS - 1);
    store(
        &node.node,
        (1..=120)
            .map(|seq| event("away-1", seq, long_ago + seq as i64, "lobby"))
            .collect(),
    )
    .await;
    let all = page_through(&mut alice, since).await;
    assert_eq!(
        all.iter().filter(|text| text.starts_with("away")).count(),
        120
    );
}

#[tokio::test]
async fn a_node_that_lacks_retired_events_leaves_the_clients_entry_as_it_is() {
    let complete = old_node().await;
    let lagging = old_node().await;
    store(
        &complete.node,
        vec![event("away-1", 1, days_ago(&complete.node, 10), "lobby")],
    )
    .await;
    let since = complete.user("alice").await.join("lobby").await["since"].clone();
    let answer = missed(&mut lagging.user("alice").await, "lobby", &since).await;
    assert_eq!((texts(&answer), &answer["since"]), (Vec::new(), &since));
}

#[tokio::test]
async fn a_client_pages_through_a_room_from_its_beginning() {
    let node = old_node().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let all = page_through(&mut alice, json!({})).await;
    let days = (1..=DAYS).rev();
    let written = days.flat_map(|day| (0..NODES).map(move |index| format!("c{index}-{day}.1")));
    assert_eq!(all, written.collect::<Vec<_>>());
}

#[tokio::test]
async fn a_since_from_a_clock_that_is_years_ahead_hides_no_new_message() {
    let node = old_node().await;
    let mut alice = node.user_in("alice", "quiet").await;
    alice.say("quiet", "new").await;
    let answer = missed(&mut alice, "quiet", &json!({"retired": 60_000_u64 << 37})).await;
    assert_eq!(texts(&answer).last().unwrap(), "new");
}

#[tokio::test]
async fn a_read_marker_has_rows_only_for_the_recent_logs_of_its_room() {
    let node = old_node().await;
    let mut alice = node.user("alice").await;
    let since = alice.join("quiet").await["since"].clone();
    // Rows from before the retirement go too.
    for since in [json!({"c0-40": 2, "c0-39": 2}), since] {
        let moved = alice
            .request(json!({"type": "read", "room": "quiet", "since": since}))
            .await;
        assert_eq!(moved["type"], "ok");
    }
    let uid = Uid::parse(&alice.uid()).unwrap();
    let room = RoomKey::Room(RoomName::parse("quiet").unwrap());
    let stored = node
        .node
        .shared()
        .store
        .read(move |reader| reader.read_marker(&uid, &room));
    let stored = stored.await.unwrap();
    assert!(stored.len() <= 4, "{stored:?}");
    assert_eq!(unread(&mut alice, "quiet").await, 0);

    let answer = alice.join("quiet").await;
    for message in answer["messages"].as_array().unwrap() {
        let read = &answer["read"][message["origin"].as_str().unwrap()];
        assert!(
            read.as_u64() >= message["seq"].as_u64(),
            "a client takes {message} for unread"
        );
    }
    node.user_in("bob", "quiet").await.say("quiet", "new").await;
    assert_eq!(unread(&mut alice, "quiet").await, 1);
    assert_eq!(unread(&mut alice, "lobby").await, 1_000);
}

#[tokio::test]
async fn a_device_on_another_node_learns_that_all_it_has_received_is_read() {
    let (one, two) = old_pair().await;
    let mut laptop = one.user("alice").await;
    let mut phone = two.connect().await;
    phone
        .user_join(json!({"token": laptop.session["token"]}))
        .await;
    let received = phone.join("quiet").await["since"].clone();
    let since = laptop.join("quiet").await["since"].clone();
    laptop
        .request(json!({"type": "read", "room": "quiet", "since": since}))
        .await;
    let read = phone.next("read").await;
    for (origin, seq) in received.as_object().unwrap() {
        assert!(read["since"][origin].as_u64() >= seq.as_u64(), "{origin}");
    }
}

#[tokio::test]
async fn a_bridge_changes_nodes_without_a_gap_or_a_repetition() {
    let (one, two) = old_pair().await;
    let bridge = bridge_to(&[one.node.listen, two.node.listen]).await;
    let mut browser = Browser::user_in(bridge.address, "alice", "lobby").await;
    let mut bob = two.user_in("bob", "lobby").await;
    bob.say("lobby", "before").await;
    assert_eq!(browser.texts_until("before").await, ["before"]);
    one.stop().await;
    bob.say("lobby", "after").await;
    assert_eq!(browser.texts_until("after").await, ["after"]);
}

#[tokio::test]
async fn among_many_rooms_only_the_liveliest_and_the_users_own_are_counted() {
    let node = TestNode::start().await;
    let start = days_ago(&node.node, 1);
    let message = |n: u64| event("c0-1", n, start + n as i64, &format!("room-{n}"));
    store(&node.node, (1..=203).map(message).collect()).await;
    let mut alice = node.user_in("alice", "room-1").await;
    for (room, count) in [("room-1", 1), ("room-3", 0), ("room-4", 1)] {
        assert_eq!(unread(&mut alice, room).await, count, "{room}");
    }
}

#[tokio::test]
async fn after_thirty_reboots_the_vectors_are_short_and_a_marker_has_no_row_for_each() {
    let node = TestNode::start().await;
    let boot = |day| event(&format!("n1-{day}"), 1, days_ago(&node.node, day), "lobby");
    store(&node.node, (10..40).rev().map(boot).collect()).await;
    let mut alice = node.user("alice").await;
    wait_until("the logs are retired", async || {
        entries(&alice.join("lobby").await["since"]) == 1
    })
    .await;
    let since = alice.join("lobby").await["since"].clone();
    alice
        .request(json!({"type": "read", "room": "lobby", "since": since}))
        .await;
    assert_eq!(unread(&mut alice, "lobby").await, 0);

    let short = alice
        .request(json!({"type": "join", "room": "lobby", "short_read": true}))
        .await;
    assert_eq!(short["read"], since);
    wait_until("the marker is stored", async || {
        let rows = node
            .node
            .shared()
            .store
            .read(|reader| reader.soft_since(0, 1000))
            .await;
        let rows = format!("{:?}", rows.unwrap());
        rows.contains("retired") && !rows.contains("n1-20")
    })
    .await;
}
