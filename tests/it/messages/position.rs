//! Tests which position a message gets if two nodes accepted it, or if it reached another node late.

use std::time::Duration;

use serde_json::{Value, json};

use crate::support::Client;
use crate::support::cluster::{cut_link, history, linked_pair, wait_for_clock, wait_same_history};

/// Returns this message's position (`ts`, `origin`, `seq`) from each frame about the message, in the order of arrival.
fn positions(frames: &[Value], id: &Value) -> Vec<Value> {
    let shown = frames.iter();
    let shown = shown.filter(|f| f["type"] == "new_message" && f["id"] == *id);
    shown.map(position).collect()
}

fn position(frame: &Value) -> Value {
    json!([frame["ts"], frame["origin"], frame["seq"]])
}

#[tokio::test]
async fn a_message_accepted_on_both_sides_of_a_partition_moves_to_its_earlier_place() {
    let (one, two) = linked_pair().await;
    let mut alice = one.user_in("alice", "lobby").await;
    let mut bob = two.user_in("bob", "lobby").await;
    let mut again = Client::connect(two.node.listen).await;
    again
        .user_join(json!({"token": alice.session["token"]}))
        .await;
    again.join("lobby").await;
    cut_link(&one, &two).await;

    // Simulates a client that received no response from n1 and resends the message to n2.
    let send = json!({"type": "send", "room": "lobby", "text": "once", "nonce": "n"});
    let first = alice.request(send.clone()).await;
    wait_for_clock(&two.node, &one.node).await;
    let second = again.request(send.clone()).await;
    assert_eq!(first["id"], second["id"]);
    assert_ne!(first["origin"], second["origin"]);
    assert!(first["ts"].as_i64() < second["ts"].as_i64());
    let between = bob.say("lobby", "behind it").await;

    one.node.mesh().unwrap().mend("n2");
    let answer = alice.say("lobby", "together again").await;
    let mut told = Vec::new();
    for client in [&mut alice, &mut bob, &mut again] {
        for id in [&between["id"], &answer["id"]] {
            let shown = client.next_where("all of it", |f| {
                f["type"] == "new_message" && f["id"] == *id
            });
            shown.await;
        }
        told.push(positions(&client.drain_frames().await, &first["id"]));
    }
    let earlier = position(&first);
    let later = position(&second);
    assert_eq!(told[0], std::slice::from_ref(&earlier), "not moved on n1");
    for there in &told[1..] {
        assert_eq!(*there, [later.clone(), earlier.clone()], "moved on n2");
    }
    let settled = wait_same_history(&mut alice, &mut bob, "lobby", 3).await;
    assert_eq!(position(&settled[0]), earlier);
    // If the client sends the message once more, both nodes respond with its final position.
    for client in [&mut alice, &mut again] {
        assert_eq!(position(&client.request(send.clone()).await), earlier);
    }
    for member in [one, two] {
        member.stop().await;
    }
}

#[tokio::test]
async fn a_message_over_5_s_late_behind_newer_messages_is_marked_late() {
    let (one, two) = linked_pair().await;
    let mut alice = one.user_in("alice", "lobby").await;
    let mut bob = two.user_in("bob", "lobby").await;
    cut_link(&one, &two).await;
    alice.join("quiet").await;
    bob.join("quiet").await;
    alice.say("quiet", "behind nothing").await;
    alice.say("lobby", "from before").await;
    wait_for_clock(&two.node, &one.node).await;
    bob.say("lobby", "meanwhile").await;
    // A node marks a message as `late` only if it arrives with a delay of over five seconds. The test waits that long,
    // because it cannot advance the nodes' clocks.
    tokio::time::sleep(Duration::from_millis(5_100)).await;
    one.node.mesh().unwrap().mend("n2");

    let late = bob
        .next_where("the late one", |f| f["text"] == "from before")
        .await;
    assert_eq!(late["late"], true);
    let alone = bob
        .next_where("the other one", |f| f["text"] == "behind nothing")
        .await;
    assert_eq!(alone.get("late"), None, "as old, and the only one");
    let newer = alice
        .next_where("the newer one", |f| f["text"] == "meanwhile")
        .await;
    assert_eq!(newer.get("late"), None, "it is old, and the newest");
    // The `late` flags differ, because each node marks only the messages that it received late. The positions are the
    // same on both nodes.
    let here = history(&mut bob, "lobby").await;
    let there = history(&mut alice, "lobby").await;
    let marks = |messages: &[Value]| {
        let marks = messages
            .iter()
            .map(|m| (m["text"].clone(), m["late"] == true));
        marks.collect::<Vec<_>>()
    };
    let before = json!("from before");
    let meanwhile = json!("meanwhile");
    assert_eq!(
        marks(&here),
        [(before.clone(), true), (meanwhile.clone(), false)]
    );
    assert_eq!(marks(&there), [(before, false), (meanwhile, false)]);
    for member in [one, two] {
        member.stop().await;
    }
}
