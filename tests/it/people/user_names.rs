//! Tests names and tokens, and the users that they belong to.

use serde_json::{Value, json};

use crate::support::{Client, TestNode};

/// Sends `user_join` and returns the response, even if it is an error.
async fn user_join(client: &mut Client, fields: Value) -> Value {
    let mut frame = fields;
    frame["type"] = json!("user_join");
    client.request(frame).await
}

#[tokio::test]
async fn a_name_stays_taken_after_its_user_disconnects_and_the_node_restarts() {
    let node = TestNode::start().await;
    let alice = node.user("alice").await;
    for wanted in ["alice", "Alice", "аlice"] {
        let mut other = node.connect().await;
        let answer = user_join(&mut other, json!({"name": wanted})).await;
        assert_eq!(answer["code"], "name_taken", "{wanted}: {answer}");
        let free = answer["suggestion"].clone();
        let session = other.user_join(json!({"name": free})).await;
        assert_eq!(session["user"], free);
        drop(other);
    }
    drop(alice);
    let node = node.restart().await;
    let mut other = node.connect().await;
    let answer = user_join(&mut other, json!({"name": "alice"})).await;
    assert_eq!(answer["code"], "name_taken", "she may be back: {answer}");
    node.stop().await;
}

#[tokio::test]
async fn after_a_refused_login_the_client_can_try_again() {
    let node = TestNode::start().await;
    let mut client = node.connect().await;
    for (fields, code) in [
        (json!({"name": "two words"}), "bad_name"),
        (json!({"name": "x".repeat(33)}), "bad_name"),
        (json!({"name": ""}), "bad_name"),
        (json!({"token": "nonsense"}), "bad_token"),
        (json!({"token": "x".repeat(5000)}), "bad_token"),
        (json!({"name": "alice", "password": "secret"}), "forbidden"),
        (json!({"name": "alice", "admin": "wrong"}), "forbidden"),
        (json!({"name": 5}), "bad_frame"),
        (json!({}), "bad_frame"),
    ] {
        let answer = user_join(&mut client, fields.clone()).await;
        assert_eq!(answer["code"], code, "{fields}: {answer}");
    }
    client.user_join(json!({"name": "alice"})).await;
    let answer = user_join(&mut client, json!({"name": "bob"})).await;
    assert_eq!(answer["code"], "bad_frame", "a second user_join");
    node.stop().await;
}

#[tokio::test]
async fn a_login_with_a_token_and_a_new_name_renames_the_user() {
    let node = TestNode::start().await;
    let mut bob = node.user_in("bob", "lobby").await;
    let alice = node.user_in("alice", "lobby").await;
    let mut again = node.connect().await;
    let token = &alice.session["token"];
    let answer = user_join(&mut again, json!({"token": token, "name": "bob"})).await;
    assert_eq!(answer["code"], "name_taken");
    let session = again
        .user_join(json!({"token": token, "name": "alicia"}))
        .await;
    assert_eq!(session["user"], "alicia");
    let renamed = bob.next("renamed").await;
    assert_eq!(
        (&renamed["uid"], &renamed["from"], &renamed["to"]),
        (&session["uid"], &json!("alice"), &json!("alicia"))
    );
    node.stop().await;
}

#[tokio::test]
async fn an_author_can_edit_a_message_from_another_connection() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    let id = alice.say("lobby", "mine").await["id"].clone();
    let edit = json!({"type": "edit", "room": "lobby", "id": id, "text": "changed"});
    assert_eq!(bob.error_code(edit.clone()).await, "forbidden");
    let mut again = node.connect().await;
    again
        .user_join(json!({"token": alice.session["token"]}))
        .await;
    again.join("lobby").await;
    assert_eq!(again.request(edit).await["type"], "ok");
    node.stop().await;
}

#[tokio::test]
async fn a_direct_conversation_is_with_the_user_and_not_with_the_name() {
    let node = TestNode::start().await;
    let mut alice = node.user("alice").await;
    let mut bob = node.user("bob").await;
    alice.say("@bob", "hello").await;
    let shown = bob.next("new_message").await;
    assert_eq!(
        (&shown["room"], &shown["from"]),
        (&json!("@alice"), &json!("alice"))
    );
    // All sessions of both users receive the message, including the sender's other session.
    let mut again = node.connect().await;
    again
        .user_join(json!({"token": bob.session["token"]}))
        .await;
    bob.say("@alice", "hi").await;
    let mine = again.next("new_message").await;
    assert_eq!(
        (&mine["room"], &mine["from"]),
        (&json!("@alice"), &json!("bob"))
    );
    alice
        .next_where("bob's answer", |frame| frame["text"] == "hi")
        .await;

    // Bob changes his name, and the conversation stays the same.
    let mut renamed = node.connect().await;
    let fields = json!({"token": bob.session["token"], "name": "robert"});
    renamed.user_join(fields).await;
    let told = alice.next("renamed").await;
    assert_eq!(
        (&told["uid"], &told["from"], &told["to"]),
        (&json!(bob.uid()), &json!("bob"), &json!("robert")),
        "she is in no room with him, but talks with him"
    );
    let nobody = json!({"type": "send", "room": "@bob", "text": "?"});
    assert_eq!(alice.error_code(nobody).await, "no_such_user");
    let page = alice
        .request(json!({"type": "history", "room": "@robert"}))
        .await;
    assert_eq!(page["messages"].as_array().unwrap().len(), 2, "{page}");
    assert_eq!(page["messages"][0]["room"], "@robert");
    let uid = bob.uid();
    let page = alice
        .request(json!({"type": "history", "room": format!("@={uid}")}))
        .await;
    assert_eq!(page["room"], "@robert");

    // Another user takes the name bob, which is free now, and sees nothing of the old conversation.
    let mut other = node.user("bob").await;
    let page = other
        .request(json!({"type": "history", "room": "@alice"}))
        .await;
    assert_eq!(page["messages"], json!([]));
    let page = alice
        .request(json!({"type": "history", "room": "@bob"}))
        .await;
    assert_eq!(page["messages"], json!([]));
    node.stop().await;
}
