//! The list of rooms without counts, and the notice that it has changed.

use serde_json::{Value, json};

use crate::support::cluster::linked_pair;
use crate::support::people::{accepted, room_with};
use crate::support::unread::{counts, entry};
use crate::support::{Client, TestNode};

/// Returns the rooms of a list, each as its name and its count.
async fn listed(client: &mut Client, request: Value) -> Vec<String> {
    let answer = accepted(client, request).await;
    let rooms = answer["rooms"].as_array().unwrap().iter();
    rooms
        .map(|room| format!("{} {}", room["room"].as_str().unwrap(), room["unread"]))
        .collect()
}

async fn browse(client: &mut Client) -> Vec<String> {
    listed(client, json!({"type": "browse_rooms", "counts": "none"})).await
}

#[tokio::test]
async fn browsing_counts_in_no_room_or_only_in_the_users_own() {
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "dev").await;
    let mut bob = node.user_in("bob", "dev").await;
    accepted(&mut bob, json!({"type": "join", "room": "ops"})).await;
    bob.say("dev", "one").await;
    bob.say("ops", "two").await;
    let direct = bob.say("@ann", "three").await;

    assert_eq!(browse(&mut ann).await, ["@bob 0", "dev 0", "ops 0"]);
    let own = json!({"type": "browse_rooms", "counts": "own"});
    assert_eq!(listed(&mut ann, own).await, ["@bob 1", "dev 1", "ops 0"]);
    for kind in ["rooms", "list_rooms"] {
        assert_eq!(
            listed(&mut ann, json!({"type": kind})).await,
            ["@bob 1", "dev 1", "ops 1"]
        );
    }
    let page = accepted(&mut ann, json!({"type": "browse_rooms", "counts": "none"})).await;
    assert_eq!(page["rooms"][0]["last"], direct["ts"]);
    let refused = ann
        .request(json!({"type": "browse_rooms", "counts": "some"}))
        .await;
    assert_eq!(refused["code"], "bad_frame");
}

#[tokio::test]
async fn a_client_hears_that_a_room_has_come_or_gone_on_another_node() {
    let (n1, n2) = linked_pair().await;
    let mut ann = n1.user_in("ann", "lobby").await;
    entry(&mut ann, "lobby").await;
    browse(&mut ann).await;

    let mut bob = n2.user_in("bob", "tea").await;
    ann.next("rooms_changed").await;
    while !browse(&mut ann).await.contains(&"tea 0".to_owned()) {
        ann.next("rooms_changed").await;
    }
    accepted(&mut bob, json!({"type": "remove_room", "room": "tea"})).await;
    ann.next("rooms_changed").await;
    while browse(&mut ann).await.contains(&"tea 0".to_owned()) {
        ann.next("rooms_changed").await;
    }
}

#[tokio::test]
async fn a_user_who_is_taken_out_of_a_closed_private_room_hears_that_the_list_has_changed() {
    let node = TestNode::start().await;
    let mut ann = node.user_in("ann", "lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    room_with(&mut ann, &["bob"]).await;
    counts(&mut bob, "lobby").await;
    assert!(browse(&mut bob).await.contains(&"&leads 0".to_owned()));
    accepted(
        &mut ann,
        json!({"type": "member", "room": "&leads", "user": "bob", "on": false}),
    )
    .await;
    bob.next("rooms_changed").await;
    assert_eq!(browse(&mut bob).await, ["lobby 0"]);
}
