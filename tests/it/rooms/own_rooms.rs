//! Tests that a room that a user joins on one device also opens on the user's other devices.

use serde_json::{Value, json};

use crate::support::Client;
use crate::support::cluster::{linked_pair, wait_until};

/// Returns a room's entry in the user's list of rooms.
async fn listed(client: &mut Client, room: &str) -> Value {
    let list = client.request(json!({"type": "rooms"})).await;
    let rooms = list["rooms"].as_array().unwrap();
    let found = rooms.iter().find(|listed| listed["room"] == room);
    found.cloned().unwrap_or_default()
}

#[tokio::test]
async fn a_room_that_somebody_joins_opens_on_their_other_devices_until_they_leave_it() {
    let (one, two) = linked_pair().await;
    let mut laptop = one.user_in("alice", "lobby").await;
    let token = laptop.session["token"].clone();
    let mut phone = two.connect().await;
    phone.user_join(json!({"token": token})).await;
    let mut tablet = one.connect().await;
    tablet.user_join(json!({"token": token})).await;

    laptop.join("ops").await;
    let joined = json!({"type": "joined", "room": "ops"});
    assert_eq!(phone.next("joined").await, joined);
    assert_eq!(tablet.next("joined").await, joined);
    let ops = listed(&mut phone, "ops").await;
    assert_eq!((&ops["own"], &ops["visited"]), (&json!(true), &json!(true)));
    let heard = laptop.drain_frames().await;
    assert!(!heard.contains(&joined), "it was this device: {heard:?}");

    let leave = json!({"type": "leave", "room": "ops"});
    assert_eq!(laptop.request(leave).await["type"], "ok");
    wait_until("the room is left on the other node too", async || {
        listed(&mut phone, "ops").await["own"] == Value::Null
    })
    .await;
    assert_eq!(listed(&mut phone, "ops").await["visited"], Value::Null);

    // A room opens on a user's other devices only when the user joins it for the first time. Later joins open nothing,
    // because a device rejoins its rooms every time it starts.
    tablet.join("ops").await;
    assert_eq!(listed(&mut tablet, "ops").await["own"], Value::Null);
    for node in [one, two] {
        node.stop().await;
    }
}

#[tokio::test]
async fn the_read_marker_of_a_joined_room_names_real_logs_only() {
    let (one, two) = linked_pair().await;
    let mut alice = one.user_in("alice", "ops").await;
    let sent = alice.say("ops", "hello").await;
    let origin = sent["origin"].as_str().unwrap();
    let read = json!({"type": "read", "room": "ops", "since": {origin: sent["seq"]}});
    assert_eq!(alice.request(read).await["type"], "ok");
    let room = alice.join("ops").await;
    assert_eq!(room["read"], json!({origin: sent["seq"]}));
    for node in [one, two] {
        node.stop().await;
    }
}
