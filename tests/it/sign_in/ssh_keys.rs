//! Tests the node's part of SSH keys. The tests ask on the link, as a bridge does for a key that has signed.

use chat_node::Node;
use chat_protocol::fact::Change;
use serde_json::{Value, json};
use tokio_tungstenite::tungstenite::Message;

use crate::messages::erasing::{files_with, wait_gone};
use crate::support::cluster::{linked_pair, wait_until};
use crate::support::people::{PASSWORD, accepted, at_shell, data, sign_in};
use crate::support::programs::{Workspace, path_str};
use crate::support::web::{Browser, node_and_bridge};
use crate::support::{Client, TestNode};
use crate::web::bridge_link::Link;

pub const KEY: &str = "SHA256:0123456789+/abcdefghijklmnopqrstuvwxyzABCDE";

async fn ask(node: &Node, mut question: Value) -> Value {
    question["ask"] = json!("ssh_key");
    let (mut link, _) = Link::open_at(node.listen, b's').await;
    link.send(&format!("k3 {question}")).await;
    serde_json::from_str(&link.next_line_starting("k3 ").await[3..]).unwrap()
}

async fn look_up(node: &Node) -> Value {
    ask(node, json!({"key": KEY})).await
}

async fn tie(node: &Node, device: &Client) -> Value {
    ask(node, json!({"key": KEY, "token": device.session["token"]})).await
}

pub async fn member(node: &Node, name: &str) -> Client {
    let mut client = connect(node, json!({"name": name})).await;
    client.session = accepted(&mut client, json!({"type": "password", "new": PASSWORD})).await;
    client
}

/// Signs a new device of the member in, and ties the key to it.
async fn tied_device(node: &Node, name: &str) -> Client {
    let device = connect(
        node,
        json!({"name": name, "password": PASSWORD, "device": "SSH"}),
    )
    .await;
    assert_eq!(tie(node, &device).await, json!({}));
    device
}

async fn connect(node: &Node, fields: Value) -> Client {
    let mut client = Client::connect(node.listen).await;
    client.user_join(fields).await;
    client
}

async fn devices(client: &mut Client) -> Vec<Value> {
    let answer = accepted(client, json!({"type": "devices"})).await;
    answer["devices"].as_array().unwrap().clone()
}

#[tokio::test]
async fn a_tied_key_is_one_device_on_every_node_until_that_is_signed_out() {
    let (one, two) = linked_pair().await;
    let mut laptop = member(&one.node, "alice").await;
    assert_eq!(look_up(&one.node).await, json!({}));
    tied_device(&one.node, "alice").await;
    wait_until("the second node knows the key", async || {
        look_up(&two.node).await != json!({})
    })
    .await;
    let mut by_key = connect(&two.node, look_up(&two.node).await).await;
    assert_eq!(by_key.uid(), laptop.uid());
    let listed = devices(&mut by_key).await;
    let this = listed.iter().find(|device| device["this"] == true).unwrap();
    assert_eq!(this["name"], format!("SSH {KEY}"));
    assert_eq!(devices(&mut laptop).await.len(), 2);

    accepted(
        &mut laptop,
        json!({"type": "sign_out", "device": this["device"]}),
    )
    .await;
    by_key.next("disconnect").await;
    assert_eq!(look_up(&two.node).await, json!({}));
    assert_eq!(tie(&two.node, &by_key).await["code"], "bad_token");
}

#[tokio::test]
async fn a_key_outlasts_a_restart_and_a_tie_that_changes_nothing_is_not_stored() {
    let node = TestNode::start_restartable().await;
    member(&node.node, "alice").await;
    let device = tied_device(&node.node, "alice").await;
    let node = node.restart().await;
    let held = node.node.shared().accounts.held();
    assert_eq!(tie(&node.node, &device).await, json!({}));
    // After its start, the node may store a fact about its version at any moment.
    let new = node.node.shared().accounts.missing_from(&held, usize::MAX);
    let mut changes = new.iter().flat_map(|fact| &fact.changes);
    assert!(changes.all(|change| matches!(change, Change::VersionRequired(_))));
    let by_key = connect(&node.node, look_up(&node.node).await).await;
    assert_eq!(by_key.session["user"], "alice");
}

#[tokio::test]
async fn a_new_password_ends_the_key_unless_its_own_device_has_set_it_and_ties_it_again() {
    let node = TestNode::start().await;
    member(&node.node, "alice").await;
    let mut device = tied_device(&node.node, "alice").await;
    let change = json!({"type": "password", "old": PASSWORD, "new": "coffee at five"});
    device.session = accepted(&mut device, change).await;
    assert_eq!(look_up(&node.node).await, json!({}));
    assert_eq!(tie(&node.node, &device).await, json!({}));
    let mut by_key = connect(&node.node, look_up(&node.node).await).await;
    assert_eq!(devices(&mut by_key).await.len(), 1);
}

#[tokio::test]
async fn a_later_tie_signs_out_the_device_that_had_the_key() {
    let node = TestNode::start().await;
    let mut alice = member(&node.node, "alice").await;
    member(&node.node, "bob").await;
    let former = tied_device(&node.node, "alice").await;
    tied_device(&node.node, "bob").await;
    let by_key = connect(&node.node, look_up(&node.node).await).await;
    assert_eq!(by_key.session["user"], "bob");
    assert_eq!(devices(&mut alice).await.len(), 1);
    let token = json!({"token": former.session["token"]});
    assert_eq!(
        sign_in(&mut node.connect().await, token).await["code"],
        "bad_token"
    );
}

#[tokio::test]
async fn a_guest_or_a_wrong_question_ties_nothing() {
    let node = TestNode::start().await;
    assert_eq!(
        tie(&node.node, &node.user("gus").await).await["code"],
        "forbidden"
    );
    for (question, code) in [
        (json!({"key": KEY, "token": "a.b"}), "bad_token"),
        (json!({"key": "SHA256:short"}), "bad_frame"),
    ] {
        assert_eq!(ask(&node.node, question).await["code"], code);
    }
    assert!(node.node.shared().accounts.held().is_empty());
}

#[tokio::test]
async fn a_removal_ends_the_key_and_erasing_takes_it_out_of_the_files() {
    let node = TestNode::start().await;
    member(&node.node, "alice").await;
    tied_device(&node.node, "alice").await;
    at_shell(data(&node), json!({"type": "remove", "user": "alice"})).await;
    assert_eq!(look_up(&node.node).await, json!({}));
    assert!(!files_with(data(&node), KEY).is_empty());
    let folder = data(&node).to_owned();
    let erase = move || {
        let arguments = [
            "user",
            "erase",
            "alice",
            "--yes",
            "--data",
            path_str(&folder),
        ];
        Workspace::new().run("chat", &arguments).assert_success()
    };
    tokio::task::spawn_blocking(erase).await.unwrap();
    wait_gone(data(&node), KEY).await;
}

#[tokio::test]
async fn a_browser_that_asks_about_a_key_gets_no_token() {
    let (node, bridge) = node_and_bridge().await;
    let _laptop = member(&node.node, "alice").await;
    tied_device(&node.node, "alice").await;
    let question = json!({"type": "ssh_key", "ask": "ssh_key", "key": KEY});
    let mut browser = Browser::user_in(bridge.address, "mallory", "lobby").await;
    for text in [question.to_string(), format!("k1 {question}")] {
        browser.write(Message::text(text)).await;
        assert_eq!(browser.next("error").await.get("token"), None);
    }
    bridge.stop().await;
    node.stop().await;
}
