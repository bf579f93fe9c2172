//! Tests the node's part of single sign-on. The tests ask on the link, as a web bridge does for a person whom the
//! provider has vouched for.

mod accounts;
mod imported;
mod leavers;

use chat_node::{Node, Tuning};
use chat_protocol::time::{DAY, micros};
use serde_json::{Value, json};

use crate::support::people::{at_shell, sign_in};
use crate::support::programs::{Workspace, path_str};
use crate::support::{Client, TestNode, config};
use crate::web::bridge_link::Link;

const ISSUER: &str = "https://id.example";
const URL: &str = "https://chat.example/signon/start";

/// Asks for a token for the person with this subject. `more` has further fields of the question, or replaces some.
async fn ask(node: &Node, subject: &str, more: Value) -> Value {
    let mut question = json!({
        "ask": "sign_on", "issuer": ISSUER, "subject": subject, "name": subject, "days": 14, "url": URL,
        "address": "192.0.2.1", "secure": true, "device": "Firefox on Linux",
    });
    for (field, value) in more.as_object().unwrap() {
        question[field] = value.clone();
    }
    let (mut link, ready) = Link::open_at(node.listen, b's').await;
    assert_eq!(
        ready["asks"],
        json!([
            "sign_on",
            "ssh_key",
            "report",
            "erased",
            "sign_on_external",
            "proof",
            "acknowledge",
            "snooze",
            "calendar"
        ])
    );
    link.send(&format!("k7 {question}")).await;
    serde_json::from_str(&link.next_line_starting("k7 ").await[3..]).unwrap()
}

/// Signs a person on, and connects with the token. An unknown person becomes a member whose name is the subject.
async fn sign_on_with(node: &Node, subject: &str, mut more: Value) -> Client {
    if more["choice"].is_null() {
        more["choice"] = json!({"name": subject});
    }
    let answer = ask(node, subject, more).await;
    assert!(answer["token"].is_string(), "{answer}");
    connect_with(node, &answer["token"]).await
}

async fn sign_on(node: &Node, subject: &str) -> Client {
    sign_on_with(node, subject, json!({})).await
}

async fn connect_with(node: &Node, token: &Value) -> Client {
    let mut client = Client::connect(node.listen).await;
    client.user_join(json!({"token": token})).await;
    client
}

/// Returns the answer to a `user_join` with this token.
async fn try_token(node: &Node, token: &Value) -> Value {
    sign_in(
        &mut Client::connect(node.listen).await,
        json!({"token": token}),
    )
    .await
}

async fn shell(node: &Node, request: Value) -> Value {
    let answer = at_shell(&node.shared().config.data, request).await;
    assert_ne!(answer["type"], "error", "{answer}");
    answer
}

/// Runs a command of `chat` for this node, and returns its output.
async fn chat(node: &Node, arguments: &'static [&'static str]) -> String {
    let data = node.shared().config.data.clone();
    let run = move || {
        let arguments = [arguments, &["--data", path_str(&data)]].concat();
        Workspace::new().run("chat", &arguments).assert_success()
    };
    tokio::task::spawn_blocking(run).await.unwrap()
}

fn days_ago(days: i64) -> Tuning {
    Tuning {
        clock_error_us: -days * micros(DAY),
        ..Tuning::default()
    }
}

/// Restarts the node with a clock that is so many days behind.
async fn restart_days_ago(node: TestNode, days: i64) -> TestNode {
    let TestNode { node, folder } = node;
    node.stop().await;
    let node = Node::start_built_in(config(&folder), days_ago(days), &[]).await;
    let node = node.unwrap();
    TestNode { node, folder }
}

#[track_caller]
fn assert_says(frame: &Value, words: &str) {
    let message = frame["message"].as_str().unwrap_or_default();
    assert!(message.contains(words), "{frame}");
}
