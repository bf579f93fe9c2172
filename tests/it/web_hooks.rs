//! Tests incoming webhooks: other tools post to `/hook/TOKEN`, and their messages appear in the room of an app (an
//! account for scripts).

use std::net::SocketAddr;

use serde_json::{Value, json};

use crate::support::{Client, TestNode};
use crate::web_support::{Response, bridge_to, node_and_bridge, request};

const SLACK_TEXT: &str = r#"{"text": "*Deploy* of <https://ci.example/7|build 7> done"}"#;

/// Makes an app for the room `ops`, and returns the path of its hook.
async fn hook(node: &TestNode) -> String {
    let mut maker = node.user_in("olga", "ops").await;
    let password = json!({"type": "password", "new": "tea at four"});
    assert_eq!(maker.request(password).await["rank"], "member");
    let app = json!({"type": "app", "name": "alerts", "rooms": ["ops"]});
    let made = maker.request(app).await;
    format!("POST /hook/{}", made["token"].as_str().unwrap())
}

async fn post(bridge: SocketAddr, hook: &str, body: &str) -> Response {
    request(bridge, hook, &[("Content-Type", "application/json")], body).await
}

async fn next_text(reader: &mut Client) -> Value {
    reader.next("new_message").await["text"].clone()
}

#[tokio::test]
async fn what_a_tool_sends_to_slack_appears_in_the_room_once() {
    let (node, bridge) = node_and_bridge().await;
    let hook = hook(&node).await;
    let mut alice = node.user_in("alice", "ops").await;
    // A tool that got no answer repeats its request. The message must still appear only once.
    for _ in 0..2 {
        let answer = post(bridge.address, &hook, SLACK_TEXT).await;
        assert_eq!((answer.status, &answer.body[..]), (200, &b"ok"[..]));
    }
    let form = [("Content-Type", "application/x-www-form-urlencoded")];
    let payload = "payload=%7B%22text%22%3A%22as+a+form%22%7D";
    assert_eq!(
        request(bridge.address, &hook, &form, payload).await.status,
        200
    );
    let plain = [("Content-Type", "text/plain")];
    assert_eq!(
        request(bridge.address, &hook, &plain, "only a text")
            .await
            .status,
        200
    );
    let first = alice.next("new_message").await;
    assert_eq!(first["from"], "alerts");
    assert_eq!(
        first["text"],
        "**Deploy** of [build 7](https://ci.example/7) done"
    );
    assert_eq!(next_text(&mut alice).await, "as a form");
    assert_eq!(next_text(&mut alice).await, "only a text");
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn an_alert_is_one_message_that_changes_when_it_is_resolved() {
    let (node, bridge) = node_and_bridge().await;
    let hook = hook(&node).await;
    let mut alice = node.user_in("alice", "ops").await;
    let state = |status: &str| {
        let labels = json!({"alertname": "DiskFull", "instance": "db1"});
        let alert = json!({"status": status, "labels": labels, "annotations": {"summary": "95 % used"},
            "startsAt": "2026-11-01T08:00:00Z"});
        json!({"version": "4", "groupKey": "{}:{alertname=\"DiskFull\"}", "status": status,
            "groupLabels": {"alertname": "DiskFull"}, "alerts": [alert]})
        .to_string()
    };
    for status in ["firing", "firing", "resolved", "resolved"] {
        assert_eq!(
            post(bridge.address, &hook, &state(status)).await.status,
            200
        );
    }
    assert_eq!(
        post(bridge.address, &hook, r#"{"text": "that was all"}"#)
            .await
            .status,
        200
    );
    let said = alice.next("new_message").await;
    assert!(said["text"].as_str().unwrap().contains("firing"), "{said}");
    let change = alice.next("message_update").await;
    assert_eq!(change["id"], said["id"]);
    assert!(
        change["text"].as_str().unwrap().contains("resolved"),
        "{change}"
    );
    let after = alice
        .next_where("the end", |frame| frame["type"] != "user_join")
        .await;
    assert_eq!(after["text"], "that was all", "no change twice");
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn an_alert_that_fires_again_is_a_new_message_even_if_its_end_was_reported_twice() {
    let (node, bridge) = node_and_bridge().await;
    let hook = hook(&node).await;
    let mut alice = node.user_in("alice", "ops").await;
    let reports = [
        ("firing", "2026-11-01T08:00:00Z"),
        ("resolved", "2026-11-01T08:00:00Z"),
        ("resolved", "2026-11-01T08:00:00Z"),
        ("firing", "2026-11-02T09:00:00Z"),
    ];
    for (status, start) in reports {
        let alert =
            json!({"status": status, "labels": {"alertname": "DiskFull"}, "startsAt": start});
        let report =
            json!({"version": "4", "groupKey": "disks", "status": status, "alerts": [alert]});
        let answer = post(bridge.address, &hook, &report.to_string()).await;
        assert_eq!(answer.status, 200);
    }
    let first = alice.next("new_message").await;
    let second = alice.next("new_message").await;
    assert_ne!(first["id"], second["id"]);
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn the_message_of_an_alert_follows_it_back_to_an_earlier_state() {
    let (node, bridge) = node_and_bridge().await;
    let hook = hook(&node).await;
    let mut alice = node.user_in("alice", "ops").await;
    let firing = |machines: &[&str]| {
        let alert = |machine: &&str| {
            let labels = json!({"alertname": "DiskFull", "instance": machine});
            json!({"status": "firing", "labels": labels, "annotations": {}, "startsAt": "2026-11-01T08:00:00Z"})
        };
        let alerts: Vec<Value> = machines.iter().map(alert).collect();
        json!({"version": "4", "groupKey": "disks", "status": "firing", "groupLabels": {}, "alerts": alerts})
            .to_string()
    };
    let (one, both) = (firing(&["db1"]), firing(&["db1", "db2"]));
    assert_eq!(post(bridge.address, &hook, &one).await.status, 200);
    alice.next("new_message").await;
    for (report, names_second) in [(&both, true), (&one, false), (&both, true)] {
        assert_eq!(post(bridge.address, &hook, report).await.status, 200);
        let change = alice.next("message_update").await;
        let text = change["text"].as_str().unwrap();
        assert_eq!(text.contains("db2"), names_second, "{text}");
    }
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_hook_says_what_is_wrong_and_asks_to_come_again_while_no_node_answers() {
    let (node, bridge) = node_and_bridge().await;
    let hook = hook(&node).await;
    let wrong = post(bridge.address, "POST /hook/app-nobody", SLACK_TEXT).await;
    assert!((400..500).contains(&wrong.status), "{}", wrong.status);
    let strange = post(bridge.address, &hook, r#"{"colour": "green"}"#).await;
    assert_eq!(strange.status, 400);
    assert!(strange.body.starts_with(b"no_text"));
    bridge.stop().await;

    let lonely = bridge_to(&["127.0.0.1:1".parse().unwrap()]).await;
    let later = post(lonely.address, &hook, SLACK_TEXT).await;
    assert_eq!(later.status, 503);
    assert!(later.header("retry-after").is_some());
    lonely.stop().await;
    node.stop().await;
}
