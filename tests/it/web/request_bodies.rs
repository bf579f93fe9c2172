//! Tests scripts that send a message with a single HTTP request: the formats of the body, and the fields of the
//! response.

use serde_json::{Value, json};

use crate::support::web::{Response, bridge_to, node_and_bridge, post, request};

#[tokio::test]
async fn a_message_can_be_posted_as_a_form_or_with_a_byte_order_mark() {
    let (node, bridge) = node_and_bridge().await;
    let mut alice = node.user_in("alice", "ops").await;
    let form = [("Content-Type", "application/x-www-form-urlencoded")];
    let body = "name=cron&room=ops&text=backup%20done";
    let answer = request(bridge.address, "POST /send", &form, body).await;
    assert_eq!(answer.frames()[1]["type"], "sent");
    let call = json!({"name": "cron", "room": "ops", "text": "again"});
    let marked = format!("\u{feff}{call}");
    let answer = request(bridge.address, "POST /send", &form, &marked).await;
    assert_eq!(answer.frames()[1]["type"], "sent");
    let mut texts = Vec::new();
    for _ in 0..2 {
        texts.push(alice.next("new_message").await["text"].clone());
    }
    assert_eq!(texts, ["backup done", "again"]);

    let packed = [("Content-Encoding", "zstd")];
    let refused = request(bridge.address, "POST /send", &packed, "x").await;
    assert_eq!(refused.error(), (415, "bad_frame".to_owned()));
    assert_eq!(refused.header("accept-encoding"), Some("gzip, deflate, br"));
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_message_marked_as_plain_is_shown_without_markdown_formatting() {
    let (node, bridge) = node_and_bridge().await;
    let mut alice = node.user_in("alice", "ops").await;
    let table = "Filesystem  Use%\n/dev/*       97%";
    for (text, shown) in [
        (table, format!("```\n{table}\n```")),
        ("backup done", "backup done".to_owned()),
    ] {
        let call = json!({"name": "cron", "room": "ops", "text": text, "plain": true});
        post(bridge.address, call).await.frames();
        assert_eq!(alice.next("new_message").await["text"], shown);
    }
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn the_response_says_whether_the_message_created_a_new_room() {
    let (node, bridge) = node_and_bridge().await;
    for created in [json!(true), Value::Null] {
        let call = json!({"name": "cron", "room": "opps", "text": "x"});
        let answer = post(bridge.address, call).await.frames();
        assert_eq!(answer[1]["created"], created, "{answer:?}");
    }
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_script_gets_a_token_only_if_it_asks_for_a_token() {
    let (node, bridge) = node_and_bridge().await;
    let token = |answer: Response| answer.frames()[0]["token"].as_str().unwrap().to_owned();
    let call = |more: Value| {
        let mut call = json!({"name": "cron", "room": "ops", "text": "x", "nonce": "run-1"});
        let fields = more.as_object().unwrap().clone();
        call.as_object_mut().unwrap().extend(fields);
        call
    };
    let unasked = post(bridge.address, call(json!({}))).await;
    let first = unasked.frames()[1]["id"].clone();
    assert_eq!(token(unasked), "");
    // An empty token asks for a new user. The response contains that user's token, for the script's later requests. The
    // web bridge must not hand out the token of the user "cron" from the request above, because that request may have
    // come from somebody else's script.
    let answer = post(bridge.address, call(json!({"token": ""}))).await;
    let asked_id = answer.frames()[1]["id"].clone();
    let asked = token(answer);
    assert_ne!(asked, "");
    assert_ne!(asked_id, first);
    // Simulates a script that repeats its request because the answer was lost.
    let again = post(bridge.address, call(json!({"token": ""}))).await;
    assert_eq!(again.frames()[1]["id"], asked_id);
    // A second web bridge has never seen this script, but recognises its user by the token.
    let other = bridge_to(&[node.node.listen]).await;
    let used = post(other.address, call(json!({"token": asked}))).await;
    assert_eq!(used.frames()[1]["id"], asked_id);
    assert_ne!(token(used), "");
    bridge.stop().await;
    other.stop().await;
    node.stop().await;
}
