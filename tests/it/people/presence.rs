//! Tests the list of users in a room, and the notices about users who join and leave.

use serde_json::{Value, json};

use crate::support::cluster::linked_pair;
use crate::support::{Client, TestNode};

fn names(users: &Value) -> Vec<&str> {
    let users = users.as_array().expect("users");
    users
        .iter()
        .map(|user| user["name"].as_str().unwrap())
        .collect()
}

#[tokio::test]
async fn a_user_with_two_sessions_joins_and_leaves_a_room_once() {
    let node = TestNode::start().await;
    let mut bob = node.user_in("bob", "lobby").await;
    let mut alice = node.user_in("alice", "lobby").await;
    let joined = bob.next("user_join").await;
    assert_eq!(
        (
            &joined["user"]["name"],
            &joined["user"]["uid"],
            &joined["total"]
        ),
        (&json!("alice"), &alice.session["uid"], &json!(2))
    );
    let mut again = node.connect().await;
    again
        .user_join(json!({"token": alice.session["token"]}))
        .await;
    let room = again.join("lobby").await;
    assert_eq!(
        (&room["total"], names(&room["users"])),
        (&json!(2), vec!["alice", "bob"])
    );
    let answer = alice
        .request(json!({"type": "leave", "room": "lobby"}))
        .await;
    assert_eq!(answer["type"], "ok");
    assert_eq!(
        bob.drain_frames().await,
        Vec::<Value>::new(),
        "one of her is still there"
    );
    again.send(json!({"type": "quit"})).await;
    let left = bob.next("user_leave").await;
    assert_eq!(
        (&left["user"], &left["uid"], &left["reason"], &left["total"]),
        (
            &json!("alice"),
            &alice.session["uid"],
            &json!("quit"),
            &json!(1)
        )
    );
    assert_eq!(
        alice.drain_frames().await,
        Vec::<Value>::new(),
        "she has left the room"
    );
    node.stop().await;
}

#[tokio::test]
async fn joins_are_announced_in_batches_once_a_room_exceeds_100_users() {
    let node = TestNode::start().await;
    let mut watcher = node.user_in("watcher", "lobby").await;
    let mut others: Vec<Client> = Vec::new();
    for n in 2..=100 {
        others.push(node.user_in(&format!("user{n}"), "lobby").await);
        let joined = watcher.next("user_join").await;
        assert_eq!(joined["total"], n);
    }
    let mut last = node.user("zoe").await;
    let room = last.join("lobby").await;
    assert_eq!(
        (&room["total"], names(&room["users"]).len()),
        (&json!(101), 100)
    );
    let update = watcher.next("user_list_update").await;
    assert_eq!(update["total"], 101);
    assert_eq!(names(&update["joined"]), ["zoe"]);
    assert!(
        update.get("left").is_none() && update.get("users").is_none(),
        "{update}"
    );
    let who = watcher
        .request(json!({"type": "who", "room": "lobby"}))
        .await;
    assert_eq!(
        (&who["total"], names(&who["users"]).len()),
        (&json!(101), 101)
    );
    // In a room with up to a hundred users, the node announces each join and leave in a separate frame.
    others.pop();
    let left = watcher.next("user_leave").await;
    assert_eq!(
        (&left["user"], &left["total"]),
        (&json!("user100"), &json!(100))
    );
    node.stop().await;
}

#[tokio::test]
async fn a_user_who_moves_from_a_stopping_node_is_not_shown_leaving() {
    let (one, two) = linked_pair().await;
    let mut bob = two.user_in("bob", "lobby").await;
    let alice = one.user_in("alice", "lobby").await;
    let carol = one.user_in("carol", "lobby").await;
    for _ in ["alice", "carol"] {
        bob.next("user_join").await;
    }
    one.stop().await;
    let mut moved = Client::connect(two.node.listen).await;
    let session = moved
        .user_join(json!({"token": alice.session["token"]}))
        .await;
    assert_eq!(session["uid"], alice.session["uid"]);
    let room = moved.join("lobby").await;
    assert_eq!(room["total"], 3, "nobody is missed yet");
    // Carol does not return, so within 15 seconds the node announces that she has left.
    let left = bob.next("user_leave").await;
    assert_eq!(
        (&left["uid"], &left["reason"], &left["total"]),
        (&carol.session["uid"], &json!("lost"), &json!(2))
    );
    assert_eq!(bob.drain_frames().await, Vec::<Value>::new());
    two.stop().await;
}
