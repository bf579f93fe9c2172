//! Tests apps. An app is an account that a member creates for scripts; the scripts sign in with the app's token.

use chat_protocol::time::DAY;
use serde_json::{Value, json};

use crate::support::TestNode;
use crate::support::cluster::{linked_pair, wait_until};
use crate::support::people::{
    PASSWORD, accepted, at_shell, data, node_in_the_past, ranked, sign_in,
};
use crate::support::web::{Browser, bridge_to};

#[tokio::test]
async fn an_app_is_listed_goes_on_after_its_maker_and_reads_no_direct_messages() {
    let node = TestNode::start().await;
    let mut bob = ranked(&node, "bob", "member").await;
    let app = json!({"type": "app", "name": "cron", "rooms": ["lobby"]});
    let token = accepted(&mut bob, app).await["token"].clone();
    let people = at_shell(data(&node), json!({"type": "people"})).await;
    let is_app = |person: &Value| person["name"] == "cron" && person["app"] == true;
    assert!(
        people["people"].as_array().unwrap().iter().any(is_app),
        "{people}"
    );

    let mut cron = node.connect().await;
    cron.user_join(json!({"token": token})).await;
    let secret = json!({"type": "send", "room": "@cron", "text": "a secret"});
    assert_eq!(bob.error_code(secret).await, "forbidden");
    let heard = cron.drain_frames().await;
    assert!(
        !heard.iter().any(|frame| frame["text"] == "a secret"),
        "{heard:?}"
    );

    let removed = at_shell(data(&node), json!({"type": "remove", "user": "bob"})).await;
    assert_eq!(removed["apps"], json!(["cron"]), "{removed}");
    cron.join("lobby").await;
    cron.say("lobby", "still here").await;
    node.stop().await;
}

#[tokio::test]
async fn an_app_that_only_sends_reads_nothing_after_its_bridge_changed_nodes() {
    let (one, two) = linked_pair().await;
    let mut alice = one.user_in("alice", "lobby").await;
    let app = json!({"type": "app", "name": "cron", "rooms": ["lobby"]});
    let token = at_shell(&one.node.shared().config.data, app).await["token"].clone();
    let bridge = bridge_to(&[two.node.listen, one.node.listen]).await;
    let mut cron = Browser::connect(bridge.address).await;
    cron.user_join(json!({"token": token})).await;
    cron.join("lobby").await;
    two.stop().await;
    wait_until("cron is back on the other node", async || {
        cron.request(json!({"type": "ping"})).await["type"] == "pong"
    })
    .await;
    alice.say("lobby", "a secret").await;
    tokio::time::sleep(std::time::Duration::from_millis(300)).await;
    cron.send(json!({"type": "ping", "re": "last"})).await;
    loop {
        let frame = cron.read().await.unwrap();
        assert!(!frame.to_string().contains("secret"), "{frame}");
        if frame["re"] == "last" {
            break;
        }
    }
    bridge.stop().await;
    one.stop().await;
}

#[tokio::test]
async fn an_app_that_was_not_used_for_31_days_is_still_listed() {
    let node = node_in_the_past(31 * DAY).await;
    let app = json!({"type": "app", "name": "yearly", "rooms": ["lobby"]});
    node.user_in("alice", "lobby").await;
    let token = at_shell(data(&node), app).await["token"].clone();
    let node = node.restart().await;
    let people = at_shell(data(&node), json!({"type": "people"})).await;
    let session = sign_in(
        &mut node.connect().await,
        json!({"token": token, "brief": true}),
    )
    .await;
    assert_eq!(session["type"], "session", "{session}");
    assert!(people.to_string().contains("yearly"), "{people}");
    node.stop().await;
}

#[tokio::test]
async fn an_app_is_listed_with_the_time_of_its_last_message() {
    let node = node_in_the_past(DAY).await;
    let app = json!({"type": "app", "name": "cron", "rooms": ["lobby"]});
    node.user_in("alice", "lobby").await;
    let token = at_shell(data(&node), app).await["token"].clone();
    let node = node.restart().await;
    let before = node.node.shared().now().0;
    let claim = json!({"token": token, "brief": true});
    sign_in(&mut node.connect().await, claim).await;
    let people = at_shell(data(&node), json!({"type": "people"})).await;
    let people = people["people"].as_array().unwrap();
    let cron = people.iter().find(|person| person["name"] == "cron");
    assert!(
        cron.unwrap()["seen"].as_i64().unwrap() >= before,
        "{people:?}"
    );
    node.stop().await;
}

#[tokio::test]
async fn an_app_goes_on_after_its_maker_has_changed_the_password_and_signed_out() {
    let node = TestNode::start().await;
    let mut bob = ranked(&node, "bob", "member").await;
    let app = json!({"type": "app", "name": "bot", "rooms": ["lobby"], "read": true});
    let token = accepted(&mut bob, app).await["token"].clone();
    let change = json!({"type": "password", "new": "coffee at nine", "old": PASSWORD});
    accepted(&mut bob, change).await;
    accepted(&mut bob, json!({"type": "sign_out"})).await;
    let session = sign_in(&mut node.connect().await, json!({"token": token})).await;
    assert_eq!(session["user"], "bot", "{session}");
    node.stop().await;
}
