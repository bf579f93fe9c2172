//! Tests that messages, edits, deletions and reactions reach all nodes.

use chat_protocol::{RoomKey, RoomName};
use serde_json::json;

use crate::support::Client;
use crate::support::cluster::{history, linked_pair, wait_linked, wait_same_history, wait_until};

#[tokio::test]
async fn a_message_sent_on_one_node_appears_on_the_other() {
    let (one, two) = linked_pair().await;
    let mut alice = one.user_in("alice", "lobby").await;
    let mut bob = two.user_in("bob", "lobby").await;
    let sent = alice.say("lobby", "hello").await;
    let shown = bob.next("new_message").await;
    for same in ["id", "ts", "origin", "seq", "nonce", "room"] {
        assert_eq!(sent[same], shown[same], "{same}");
    }
    assert_eq!(
        (&shown["from"], &shown["text"]),
        (&json!("alice"), &json!("hello"))
    );
    let answer = bob.say("lobby", "hi").await;
    assert!(
        answer["ts"].as_i64() > sent["ts"].as_i64(),
        "an answer sorts after what it answers"
    );
    assert_eq!(
        alice.next_where("the answer", |f| f["text"] == "hi").await["id"],
        answer["id"]
    );
    wait_same_history(&mut alice, &mut bob, "lobby", 2).await;
    // `since` says which events a client has received. A `since` from one node is valid on another node too, which does
    // not resend those events.
    let since = alice.join("lobby").await["since"].clone();
    let mut carol = two.user("carol").await;
    let room = carol
        .request(json!({"type": "join", "room": "lobby", "since": since}))
        .await;
    assert_eq!(
        (&room["messages"], &room["more"]),
        (&json!([]), &json!(false))
    );
    for member in [one, two] {
        member.stop().await;
    }
}

#[tokio::test]
async fn the_same_nonce_sent_to_both_nodes_at_once_is_one_message() {
    let (one, two) = linked_pair().await;
    let mut alice = one.user_in("alice", "lobby").await;
    let mut watcher = two.user_in("watcher", "lobby").await;
    let mut again = Client::connect(two.node.listen).await;
    again
        .user_join(json!({"token": alice.session["token"]}))
        .await;
    again.join("lobby").await;
    for n in 0..50 {
        let nonce = format!("n-{n}");
        let send = json!({"type": "send", "room": "lobby", "text": "once", "nonce": nonce});
        let (here, there) = tokio::join!(alice.request(send.clone()), again.request(send));
        assert_eq!(
            (&here["type"], &there["type"]),
            (&json!("sent"), &json!("sent"))
        );
        assert_eq!(here["id"], there["id"]);
    }
    let settled = wait_same_history(&mut alice, &mut again, "lobby", 50).await;
    assert_eq!(history(&mut watcher, "lobby").await, settled);
    // Both nodes may have accepted the message, each at a different position in the order of messages. The earlier
    // position wins. A client that first received the message at the later position must receive it again at the
    // earlier one.
    for client in [&mut alice, &mut watcher] {
        let mut shown = std::collections::BTreeMap::new();
        for frame in client.drain_frames().await {
            if frame["type"] == "new_message" {
                shown.insert(
                    frame["id"].to_string(),
                    (frame["ts"].clone(), frame["origin"].clone()),
                );
            }
        }
        for message in &settled {
            let place = (message["ts"].clone(), message["origin"].clone());
            assert_eq!(shown[&message["id"].to_string()], place, "{message}");
        }
        assert_eq!(shown.len(), 50);
    }
    for member in [one, two] {
        member.stop().await;
    }
}

#[tokio::test]
async fn edits_deletions_reactions_and_topics_reach_the_other_node() {
    let (one, two) = linked_pair().await;
    let mut alice = one.user_in("alice", "lobby").await;
    let mut bob = two.user_in("bob", "lobby").await;
    let id = alice.say("lobby", "helo").await["id"].clone();
    let gone = alice.say("lobby", "oops").await["id"].clone();
    bob.next_where("both", |f| f["id"] == gone).await;
    alice
        .request(json!({"type": "edit", "room": "lobby", "id": id, "text": "hello"}))
        .await;
    let update = bob.next("message_update").await;
    assert_eq!((&update["id"], &update["text"]), (&id, &json!("hello")));
    bob.request(json!({"type": "react", "room": "lobby", "id": id, "emoji": "👍", "on": true}))
        .await;
    let update = alice
        .next_where("a reaction", |f| f["reactions"].is_object())
        .await;
    assert_eq!(update["reactions"], json!({"👍": ["bob"]}));
    // Every node lets only the author edit a message.
    let edit = json!({"type": "edit", "room": "lobby", "id": id, "text": "mine now"});
    assert_eq!(bob.error_code(edit).await, "forbidden");
    alice
        .request(json!({"type": "delete", "room": "lobby", "id": gone}))
        .await;
    let update = bob.next_where("a deletion", |f| f["deleted"] == true).await;
    assert_eq!(update["id"], gone);
    bob.request(json!({"type": "topic", "room": "lobby", "topic": "greetings"}))
        .await;
    let topic = alice.next("topic").await;
    assert_eq!(
        (&topic["topic"], &topic["user"]),
        (&json!("greetings"), &json!("bob"))
    );
    wait_same_history(&mut alice, &mut bob, "lobby", 2).await;
    let mut carol = one.user("carol").await;
    assert_eq!(carol.join("lobby").await["topic"], "greetings");
    for member in [one, two] {
        member.stop().await;
    }
}

#[tokio::test]
async fn a_node_that_was_away_catches_up_when_it_is_back() {
    let (one, two) = linked_pair().await;
    let mut alice = one.user_in("alice", "lobby").await;
    let mut bob = two.user_in("bob", "lobby").await;
    let id = alice.say("lobby", "before").await["id"].clone();
    bob.next("new_message").await;
    let two = two.stop().await;
    for n in 0..150 {
        alice
            .say("lobby", &format!("while you were away {n}"))
            .await;
    }
    alice
        .request(json!({"type": "edit", "room": "lobby", "id": id, "text": "edited"}))
        .await;
    alice.request(json!({"type": "join", "room": "ops"})).await;
    let two = two.start(&[&one]).await;
    wait_linked(&[&one, &two]).await;
    let mut bob = two.user_in("carol", "lobby").await;
    let all = wait_same_history(&mut alice, &mut bob, "lobby", 151).await;
    assert_eq!((&all[0]["text"], &all[0]["id"]), (&json!("edited"), &id));
    // The restarted node also learns of the empty room that was created while it was down.
    let store = &two.node.shared().store;
    let ops = RoomKey::Room(RoomName::parse("ops").unwrap());
    wait_until("the empty room is known", async || {
        let ops = ops.clone();
        store.read(move |r| r.room_exists(&ops)).await.unwrap()
    })
    .await;
    // The restarted node can store new messages.
    bob.say("lobby", "back").await;
    alice
        .next_where("the new one", |f| f["text"] == "back")
        .await;
    for member in [one, two] {
        member.stop().await;
    }
}

#[tokio::test]
async fn direct_messages_reach_users_on_another_node() {
    let (one, two) = linked_pair().await;
    let mut alice = one.user("alice").await;
    let mut bob = two.user("bob").await;
    wait_until("alice can be reached from n2", async || {
        let people = two.node.shared();
        people.lock_people().presence.faces().count() == 2
    })
    .await;
    bob.say("@alice", "psst").await;
    let shown = alice.next("new_message").await;
    assert_eq!(
        (&shown["room"], &shown["text"]),
        (&json!("@bob"), &json!("psst"))
    );
    alice.say("@bob", "yes?").await;
    let shown = bob.next_where("the answer", |f| f["text"] == "yes?").await;
    assert_eq!(shown["room"], "@alice");
    for member in [one, two] {
        member.stop().await;
    }
}
