//! Tests time limits of minutes and days. The tests cannot wait that long, so they write users with old timestamps into
//! the node's store.

use std::time::Duration;

use chat_node::store::SoftRow;
use chat_protocol::presence::UserRecord;
use chat_protocol::time::DAY;
use chat_protocol::{Uid, UserName};
use serde_json::json;

use crate::support::{Client, TestNode};

const SECOND: Duration = Duration::from_secs(1);

/// Returns a user record with this name. `ago` is the time since the user was last seen.
fn user(node: &TestNode, name: &str, ago: Duration) -> UserRecord {
    let then = node.node.shared().now() - ago;
    UserRecord {
        uid: Uid::parse(&format!("uidof{name}")).unwrap(),
        name: UserName::parse(name).unwrap(),
        claimed_at: then,
        last_seen: then,
    }
}

/// Returns the token that the user received at the time `last_seen`.
fn token(node: &TestNode, user: &UserRecord) -> String {
    node.node.shared().tokens.issue(user, user.last_seen)
}

/// Starts a node that remembers these users from an earlier run; returns the node and the users.
async fn node_with_users(users: &[(&str, Duration)]) -> (TestNode, Vec<UserRecord>) {
    let node = TestNode::start().await;
    let users = users.iter().map(|(name, ago)| user(&node, name, *ago));
    let users: Vec<UserRecord> = users.collect();
    let rows = users.iter().cloned().map(SoftRow::User).collect();
    node.node.shared().store.merge_soft(rows).await.unwrap();
    (node.restart().await, users)
}

async fn user_join(client: &mut Client, fields: serde_json::Value) -> serde_json::Value {
    let mut frame = fields;
    frame["type"] = json!("user_join");
    client.request(frame).await
}

#[tokio::test]
async fn a_token_expires_30_days_after_its_last_use() {
    let (node, users) = node_with_users(&[("known", 29 * DAY)]).await;
    let mut client = node.connect().await;
    let run_out = user(&node, "gone", 30 * DAY + SECOND);
    let refused = user_join(&mut client, json!({"token": token(&node, &run_out)})).await;
    assert_eq!(refused["code"], "bad_token");
    let why = refused["message"].as_str().unwrap();
    assert!(why.contains("30 days"), "{why}");

    let due = user(&node, "still", 30 * DAY - 60 * SECOND);
    let session = client.user_join(json!({"token": token(&node, &due)})).await;
    assert_eq!(
        (&session["uid"], &session["user"]),
        (&json!("uidofstill"), &json!("still"))
    );
    assert_ne!(session["token"], token(&node, &due), "a fresh one");

    // A token that is older than 30 days is still valid if its user has meanwhile logged in with a newer token.
    let mut long_ago = users[0].clone();
    long_ago.last_seen -= 20 * DAY;
    let mut again = node.connect().await;
    let session = again
        .user_join(json!({"token": token(&node, &long_ago)}))
        .await;
    assert_eq!(session["uid"], "uidofknown");
    node.stop().await;
}

#[tokio::test]
async fn a_name_becomes_free_ten_minutes_after_its_user_left() {
    let minutes = 60 * SECOND;
    let known = [("bob", 10 * minutes + SECOND), ("carol", 9 * minutes)];
    let (node, _) = node_with_users(&known).await;
    let mut client = node.connect().await;
    let refused = user_join(&mut client, json!({"name": "carol"})).await;
    assert_eq!(
        (&refused["code"], &refused["suggestion"]),
        (&json!("name_taken"), &json!("carol-2"))
    );
    let session = client.user_join(json!({"name": "bob"})).await;
    assert_ne!(session["uid"], "uidofbob", "a new user under that name");
    node.stop().await;
}

#[tokio::test]
async fn a_returning_user_whose_name_is_taken_gets_another_name() {
    let (node, users) = node_with_users(&[("bob", 11 * 60 * SECOND)]).await;
    let mut alice = node.user("alice").await;
    let sent = alice.say("@bob", "for the first bob").await;
    assert_eq!(sent["room"], "@bob", "nobody else bears the name yet");
    let _second = node.user("bob").await;

    // Two users had the name bob, one after the other. The node lists alice's old conversation under the first bob's
    // user id, so that her messages there cannot reach the second bob.
    let list = alice.request(json!({"type": "rooms"})).await;
    let names: Vec<_> = list["rooms"].as_array().unwrap().iter().collect();
    assert_eq!(
        (names.len(), &names[0]["room"], &names[0]["user"]),
        (1, &json!("@=uidofbob"), &json!("bob")),
        "{list}"
    );
    assert_eq!(
        alice.say("@=uidofbob", "still you").await["room"],
        "@=uidofbob"
    );

    let mut first = node.connect().await;
    let session = first
        .user_join(json!({"token": token(&node, &users[0])}))
        .await;
    assert_eq!(
        (&session["uid"], &session["user"]),
        (&json!("uidofbob"), &json!("bob-2"))
    );
    let page = first
        .request(json!({"type": "history", "room": "@alice"}))
        .await;
    assert_eq!(
        crate::support::texts(&page),
        ["for the first bob", "still you"]
    );
    assert_eq!(alice.say("@bob-2", "hello").await["room"], "@bob-2");
    node.stop().await;
}
