//! Tests direct conversations: both users see the same messages, in all their sessions.

use serde_json::json;

use crate::support::{TestNode, texts};

#[tokio::test]
async fn each_side_sees_the_conversation_under_the_others_name() {
    let node = TestNode::start().await;
    let mut alice = node.user("alice").await;
    let mut bob = node.user("bob").await;
    let mut twin = node.connect().await;
    twin.user_join(json!({"token": bob.session["token"]})).await;
    let mut carol = node.user("carol").await;

    let sent = alice.say("@bob", "psst").await;
    assert_eq!(sent["room"], "@bob");
    assert_eq!(alice.next("new_message").await["room"], "@bob");
    for side in [&mut bob, &mut twin] {
        let shown = side.next("new_message").await;
        assert_eq!(
            (&shown["room"], &shown["text"], &shown["id"]),
            (&json!("@alice"), &json!("psst"), &sent["id"])
        );
    }
    alice
        .send(json!({"type": "typing", "room": "@bob", "on": true}))
        .await;
    assert_eq!(bob.next("typing").await["room"], "@alice");
    bob.request(json!({"type": "react", "room": "@alice", "id": sent["id"], "emoji": "👍"}))
        .await;
    assert_eq!(alice.next("message_update").await["room"], "@bob");
    bob.say("@alice", "yes?").await;

    for (side, room) in [(&mut alice, "@bob"), (&mut bob, "@alice")] {
        let page = side.request(json!({"type": "history", "room": room})).await;
        assert_eq!(texts(&page), ["psst", "yes?"]);
        assert_eq!(
            (&page["room"], &page["messages"][0]["room"]),
            (&json!(room), &json!(room))
        );
    }
    assert_eq!(
        texts(
            &carol
                .request(json!({"type": "history", "room": "@alice"}))
                .await
        ),
        [""; 0]
    );
    assert!(carol.drain_frames().await.is_empty(), "it is nobody else's");
}

#[tokio::test]
async fn a_returning_user_fetches_missed_direct_messages_with_since() {
    let node = TestNode::start().await;
    let mut alice = node.user("alice").await;
    let bob = node.user("bob").await;
    let first = alice.say("@bob", "one").await;
    let token = bob.session["token"].clone();
    drop(bob);
    alice.say("@bob", "two").await;
    let mut bob = node.connect().await;
    bob.user_join(json!({"token": token})).await;
    let since = json!({first["origin"].as_str().unwrap(): first["seq"]});
    let page = bob
        .request(json!({"type": "history", "room": "@alice", "since": since}))
        .await;
    assert_eq!(
        (texts(&page), &page["more"]),
        (vec!["two".to_owned()], &json!(false))
    );
}

#[tokio::test]
async fn a_user_can_open_conversations_by_user_id_and_write_private_notes() {
    let node = TestNode::start().await;
    let mut alice = node.user("alice").await;
    let bob = node.user("bob").await;
    alice.say("@bob", "for the first bob").await;
    let by_id = format!("@={}", bob.uid());
    let page = alice
        .request(json!({"type": "history", "room": by_id}))
        .await;
    assert_eq!(texts(&page), ["for the first bob"]);
    assert_eq!(
        alice
            .error_code(json!({"type": "send", "room": "@=zzzz", "text": "x"}))
            .await,
        "no_such_user"
    );
    // Users can write notes to themselves.
    let note = alice.say("@alice", "milk").await;
    assert_eq!(
        alice
            .next_where("note", |f| f["id"] == note["id"]
                && f["type"] == "new_message")
            .await["room"],
        "@alice"
    );
}
