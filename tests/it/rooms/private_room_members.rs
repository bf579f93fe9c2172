//! Tests that members and managers of a private room have different rights, and that nobody else learns of the room.

use serde_json::{Value, json};

use crate::support::TestNode;
use crate::support::cluster::{cut_link, linked_pair, wait_until};
use crate::support::people::{LEADS, accepted, ranked, room_with};
use crate::support::web::{Browser, bridge_to};

#[tokio::test]
async fn managers_keep_order_in_their_private_room_and_members_do_not() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    let mut carol = node.user_in("carol", "lobby").await;
    room_with(&mut alice, &["bob", "carol"]).await;
    for client in [&mut bob, &mut carol] {
        accepted(client, json!({"type": "join", "room": LEADS})).await;
    }
    let said = carol.say(LEADS, "buy my watches").await["id"].clone();
    let delete = json!({"type": "delete", "room": LEADS, "id": said});
    let mute = json!({"type": "mute", "user": "carol", "minutes": 5, "room": LEADS});
    let audit = json!({"type": "audit", "room": LEADS});
    for request in [&delete, &mute, &audit] {
        assert_eq!(
            bob.request(request.clone()).await["code"],
            "forbidden",
            "{request}"
        );
        accepted(&mut alice, request.clone()).await;
    }
    let refused = carol
        .request(json!({"type": "send", "room": LEADS, "text": "more"}))
        .await;
    assert_eq!(refused["code"], "forbidden");
    carol.say("lobby", "I am muted there only").await;
    let log = accepted(&mut alice, audit).await;
    let did: Vec<&str> = log["entries"]
        .as_array()
        .unwrap()
        .iter()
        .map(|e| e["did"].as_str().unwrap())
        .collect();
    assert_eq!(did[..2], ["mute", "delete a message"], "{log}");

    accepted(
        &mut alice,
        json!({"type": "member", "room": LEADS, "user": "bob", "manager": true}),
    )
    .await;
    let expel = json!({"type": "member", "room": LEADS, "user": "alice", "on": false});
    assert_eq!(bob.request(expel).await["code"], "forbidden");
    node.stop().await;
}

#[tokio::test]
async fn when_a_manager_is_removed_from_the_chat_the_members_get_the_new_list() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    room_with(&mut alice, &["bob"]).await;
    accepted(&mut bob, json!({"type": "join", "room": LEADS})).await;
    accepted(&mut olga, json!({"type": "remove", "user": "alice"})).await;
    let is_new = |frame: &Value| {
        frame["members"]
            .as_array()
            .is_some_and(|all| all.len() == 1)
    };
    let list = bob.next_where("the new list", is_new).await;
    let own = json!([{"name": "bob", "uid": bob.uid(), "manager": true}]);
    assert_eq!(list["members"], own);
    node.stop().await;
}

#[tokio::test]
async fn a_member_who_manages_nothing_can_leave_a_private_room() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    room_with(&mut alice, &["bob"]).await;
    accepted(
        &mut bob,
        json!({"type": "member", "room": LEADS, "user": "bob", "on": false}),
    )
    .await;
    let history = json!({"type": "history", "room": LEADS});
    assert_eq!(bob.request(history).await["code"], "no_such_room");
    node.stop().await;
}

#[tokio::test]
async fn the_label_of_a_room_that_somebody_has_left_stays_its_own() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    room_with(&mut alice, &[]).await;
    accepted(
        &mut alice,
        json!({"type": "member", "room": LEADS, "user": "alice", "on": false}),
    )
    .await;
    let created = accepted(&mut alice, json!({"type": "create", "room": LEADS})).await;
    assert_eq!(created["room"], "&leads-2");
    node.stop().await;
}

#[tokio::test]
async fn the_figures_do_not_show_that_there_is_a_private_room() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut root = node.connect().await;
    root.user_join(json!({"name": "root", "admin": node.admin_token()}))
        .await;
    alice.say("lobby", "hello").await;
    room_with(&mut alice, &[]).await;
    for _ in 0..3 {
        alice.say(LEADS, "between us").await;
    }
    let stats = accepted(&mut root, json!({"type": "stats", "node": "*"})).await;
    let figures = &stats["figures"][0];
    assert_eq!(figures["rooms"], 1, "{figures}");
    assert!(!figures.to_string().contains('&'), "{figures}");
    let metrics = node.node.metrics();
    assert!(!metrics.contains('&'), "{metrics}");
    node.stop().await;
}

#[tokio::test]
async fn the_chats_audit_log_tells_nothing_of_private_rooms() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    let before = accepted(&mut olga, json!({"type": "audit"})).await["entries"].clone();
    let mut alice = node.user_in("alice", "lobby").await;
    node.user_in("bob", "lobby").await;
    room_with(&mut alice, &["bob"]).await;
    let after = accepted(&mut olga, json!({"type": "audit"})).await["entries"].clone();
    assert_eq!(before, after);
    node.stop().await;
}

#[tokio::test]
async fn the_list_of_rooms_is_the_same_for_others_after_a_private_room_was_made() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    let mut alice = node.user_in("alice", "lobby").await;
    let before = accepted(&mut olga, json!({"type": "rooms"})).await["rooms"].clone();
    room_with(&mut alice, &[]).await;
    alice.say(LEADS, "between us").await;
    let after = accepted(&mut olga, json!({"type": "rooms"})).await["rooms"].clone();
    assert_eq!(before, after);
    node.stop().await;
}

#[tokio::test]
async fn a_browser_that_changes_nodes_loses_the_room_it_was_taken_out_of() {
    let (one, two) = linked_pair().await;
    let bridge = bridge_to(&[two.node.listen, one.node.listen]).await;
    let mut alice = one.user_in("alice", "lobby").await;
    let mut bob = Browser::user_in(bridge.address, "bob", "lobby").await;
    wait_until("alice can add bob", async || {
        let known = alice.request(json!({"type": "who", "room": "lobby"})).await;
        known["total"] == 2
    })
    .await;
    room_with(&mut alice, &["bob"]).await;
    wait_until("bob is in the room", async || {
        bob.request(json!({"type": "join", "room": LEADS})).await["type"] == "room"
    })
    .await;
    cut_link(&one, &two).await;
    accepted(
        &mut alice,
        json!({"type": "member", "room": LEADS, "user": "bob", "on": false}),
    )
    .await;
    alice.say(LEADS, "a secret").await;
    two.stop().await;
    wait_until("bob is back on the other node", async || {
        bob.request(json!({"type": "ping"})).await["type"] == "pong"
    })
    .await;
    alice.say(LEADS, "another secret").await;
    alice.say("lobby", "lunch?").await;
    let mut heard = Vec::new();
    while heard
        .last()
        .is_none_or(|frame: &Value| frame["text"] != "lunch?")
    {
        heard.push(bob.read().await.unwrap());
    }
    assert!(
        !heard
            .iter()
            .any(|frame| frame.to_string().contains("secret")),
        "{heard:?}"
    );
    bridge.stop().await;
    one.stop().await;
}
