//! Tests that every node receives all events, once and in the same order.

use std::collections::BTreeMap;
use std::sync::Arc;

use chat_node::Node;
use chat_protocol::{
    Body, Event, MessageId, Nonce, Origin, RoomKey, RoomName, Seq, Text, Ts, Uid, UserName,
};
use serde_json::{Value, json};

use crate::cluster::seam::harness::{Cluster, EngineUnderTest, position, wait_same_history};
use crate::support::cluster::wait_for_clock;
use crate::support::{Client, fill};

/// The number of messages that each of the three users sends.
const MESSAGES: usize = 40;

pub async fn messages_from_all_nodes_appear_on_each_node_once_and_in_order(
    engine: impl EngineUnderTest,
) {
    let cluster = Cluster::start_nodes(engine, &["n1", "n2", "n3"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let mut bob = cluster.user_in("n2", "bob", "lobby").await;
    let mut carol = cluster.user_in("n3", "carol", "lobby").await;
    for n in 0..MESSAGES {
        for (client, name) in [(&mut alice, "a"), (&mut bob, "b"), (&mut carol, "c")] {
            let text = format!("{name}{n}");
            client
                .send(json!({"type": "send", "room": "lobby", "text": text}))
                .await;
        }
    }
    let mut placed = BTreeMap::new();
    for client in [&mut alice, &mut bob, &mut carol] {
        for _ in 0..MESSAGES {
            let sent = client.next("sent").await;
            placed.insert(sent["id"].to_string(), position(&sent));
        }
    }
    assert_eq!(placed.len(), 3 * MESSAGES);
    let history =
        wait_same_history([&mut alice, &mut bob, &mut carol], "lobby", 3 * MESSAGES).await;
    for message in &history {
        assert_eq!(placed[&message["id"].to_string()], position(message));
    }
    for client in [&mut alice, &mut bob, &mut carol] {
        let shown = live_messages(client, 3 * MESSAGES).await;
        let once: BTreeMap<String, Value> = shown.iter().cloned().collect();
        assert_eq!(once, placed, "each once, where it was acknowledged");
        assert_in_order(&shown);
    }
    cluster.stop_all().await;
}

/// Waits for this many new messages. Returns their ids and positions in the order of arrival.
async fn live_messages(client: &mut Client, count: usize) -> Vec<(String, Value)> {
    let mut shown = Vec::new();
    while shown.len() < count {
        let message = client.next("new_message").await;
        shown.push((message["id"].to_string(), position(&message)));
    }
    let more = client.drain_frames().await;
    assert!(more.iter().all(|f| f["type"] != "new_message"), "{more:?}");
    shown
}

/// Asserts that the messages from each node arrived in the order of their `seq`.
fn assert_in_order(shown: &[(String, Value)]) {
    let mut last: BTreeMap<String, u64> = BTreeMap::new();
    for (_, place) in shown {
        let origin = place[1].to_string();
        let seq = place[2].as_u64().unwrap();
        assert!(last.insert(origin, seq) < Some(seq), "{shown:?}");
    }
}

pub async fn a_node_that_joins_late_gets_the_whole_history(engine: impl EngineUnderTest) {
    let mut cluster = Cluster::start_nodes(engine, &["n1"]).await;
    fill(cluster.node("n1"), "archive", 0..1_500).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let id = alice.say("lobby", "helo").await["id"].clone();
    let edit = json!({"type": "edit", "room": "lobby", "id": id, "text": "hello"});
    assert_eq!(alice.request(edit).await["type"], "ok");
    cluster.start("n2").await;
    cluster.wait_converged().await;
    let mut bob = cluster.user_in("n2", "bob", "lobby").await;
    let history = wait_same_history([&mut alice, &mut bob], "lobby", 1).await;
    assert_eq!(history[0]["text"], "hello");
    let ask = json!({"type": "history", "room": "archive", "limit": 200});
    let mut pages = Vec::new();
    for client in [&mut alice, &mut bob] {
        client.join("archive").await;
        let page = client.request(ask.clone()).await;
        pages.push(page["messages"].as_array().unwrap().clone());
    }
    assert_eq!(pages[0].len(), 200);
    assert_eq!(pages[0], pages[1]);
    cluster.stop_all().await;
}

pub async fn a_node_that_was_cut_off_exchanges_missed_messages_afterwards(
    engine: impl EngineUnderTest,
) {
    let cluster = Cluster::start_nodes(engine, &["n1", "n2", "n3"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let mut carol = cluster.user_in("n3", "carol", "lobby").await;
    cluster.cut("n3").await;
    for n in 0..20 {
        alice.say("lobby", &format!("here {n}")).await;
        let there = carol.say("lobby", &format!("there {n}")).await;
        assert_eq!(there["copies"], 1, "nobody hears n3");
    }
    cluster.heal("n3").await;
    let mut bob = cluster.user_in("n2", "bob", "lobby").await;
    wait_same_history([&mut alice, &mut bob, &mut carol], "lobby", 40).await;
    // Clients that stayed connected also receive the messages from the other side of the network partition.
    for (client, text) in [(&mut alice, "there 19"), (&mut carol, "here 19")] {
        client.next_where(text, |frame| frame["text"] == text).await;
    }
    cluster.stop_all().await;
}

pub async fn a_node_forwards_messages_between_two_unlinked_nodes(engine: impl EngineUnderTest) {
    let cluster = Cluster::start_nodes(engine, &["n1", "n2", "n3"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let mut carol = cluster.user_in("n3", "carol", "lobby").await;
    cluster.cut_between("n1", "n3").await;
    alice.say("lobby", "from n1").await;
    let shown = carol.next("new_message").await;
    assert_eq!(shown["text"], "from n1");
    carol.say("lobby", "from n3").await;
    alice
        .next_where("the answer", |frame| frame["text"] == "from n3")
        .await;
    wait_same_history([&mut alice, &mut carol], "lobby", 2).await;
    cluster.stop_all().await;
}

pub async fn a_message_sent_on_both_sides_of_a_partition_appears_once(
    engine: impl EngineUnderTest,
) {
    let cluster = Cluster::start_nodes(engine, &["n1", "n2", "n3"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let mut bob = cluster.user_in("n3", "bob", "lobby").await;
    let mut again = cluster.same_user_in("n2", &alice, "lobby").await;
    cluster.cut("n2").await;
    // Simulates a client that received no response from n1 and resends the message to n2.
    let send = json!({"type": "send", "room": "lobby", "text": "once", "nonce": "n"});
    let first = alice.request(send.clone()).await;
    wait_for_clock(cluster.node("n2"), cluster.node("n1")).await;
    let second = again.request(send.clone()).await;
    assert_eq!(first["id"], second["id"]);
    assert_ne!(position(&first), position(&second));
    cluster.heal("n2").await;
    cluster.wait_converged().await;
    let history = wait_same_history([&mut alice, &mut again, &mut bob], "lobby", 1).await;
    assert_eq!(
        position(&history[0]),
        position(&first),
        "the earlier one stands"
    );
    for client in [&mut alice, &mut again] {
        assert_eq!(
            position(&client.request(send.clone()).await),
            position(&first)
        );
    }
    cluster.stop_all().await;
}

pub async fn changes_that_arrive_before_their_message_are_applied(engine: impl EngineUnderTest) {
    let cluster = Cluster::start_nodes(engine, &["n1", "n2"]).await;
    let mut alice = cluster.user_in("n1", "alice", "lobby").await;
    let mut bob = cluster.user_in("n2", "bob", "lobby").await;
    // n1 receives an edit, a reaction and a deletion before the messages that they refer to. The test makes up all
    // these events, as if other nodes had sent them.
    let id = |nonce| MessageId::new(&Uid::parse("writer").unwrap(), &nonce_of(nonce));
    let edit = Body::Edit {
        id: id("m1"),
        text: Text::parse("edited").unwrap(),
    };
    let react = Body::React {
        id: id("m2"),
        emoji: "👍".to_owned(),
        on: true,
    };
    let updates = [edit, react, Body::Delete { id: id("m3") }];
    let updates = updates.into_iter().enumerate();
    let updates = updates.map(|(n, body)| event("far-0001", n as Seq + 1, &format!("u{n}"), body));
    receive_events(cluster.node("n1"), updates.collect()).await;
    cluster.wait_converged().await;
    let message = |n: Seq| {
        let text = Text::parse(&format!("said {n}")).unwrap();
        let reply_to = None;
        event(
            "off-0001",
            n,
            &format!("m{n}"),
            Body::Message { text, reply_to },
        )
    };
    receive_events(cluster.node("n2"), (1..=3).map(message).collect()).await;
    let history = wait_same_history([&mut alice, &mut bob], "lobby", 3).await;
    assert_eq!(history[0]["text"], "edited");
    assert_eq!(history[1]["reactions"], json!({"👍": ["writer"]}));
    assert_eq!(history[2]["deleted"], true);
    cluster.stop_all().await;
}

/// Stores these events as if another node had sent them.
async fn receive_events(node: &Node, events: Vec<Arc<Event>>) {
    let count = events.len();
    let ingested = node.shared().store.ingest(events).await.unwrap();
    assert_eq!(ingested.stored, count, "{ingested:?}");
}

fn nonce_of(text: &str) -> Nonce {
    Nonce::parse(text).unwrap()
}

fn event(origin: &str, seq: Seq, nonce: &str, body: Body) -> Arc<Event> {
    Arc::new(Event {
        origin: Origin::parse(origin).unwrap(),
        seq,
        ts: Ts(1_700_000_000_000_000 + seq as i64),
        room: RoomKey::Room(RoomName::parse("lobby").unwrap()),
        uid: Uid::parse("writer").unwrap(),
        name: UserName::parse("writer").unwrap(),
        nonce: nonce_of(nonce),
        body,
    })
}
