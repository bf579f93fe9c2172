//! Tests clients whose machine disappears: the connection breaks without any notice to the node.

use std::time::Duration;

use futures_util::SinkExt;
use serde_json::{Value, json};
use tokio_tungstenite::client_async;
use tokio_tungstenite::tungstenite::Message;

use crate::support::remote_machine::RemoteMachine;
use crate::support::web::config;
use crate::support::{Client, TestNode};

/// The time after which the node disconnects a client that no longer responds. It is shorter than usual, to keep the
/// test fast.
const DEAD_AFTER: Duration = Duration::from_secs(2);

/// Starts a node that the simulated second machine can reach.
async fn reachable_node(machine: &RemoteMachine) -> TestNode {
    let tuning = chat_node::Tuning {
        vanished_after: DEAD_AFTER,
        ..chat_node::Tuning::default()
    };
    TestNode::start_with(|config| config.listen = (machine.here, 0).into(), tuning).await
}

#[tokio::test]
async fn a_client_whose_machine_disappears_leaves_its_rooms() {
    let Some(machine) = RemoteMachine::new() else {
        return;
    };
    let node = reachable_node(&machine).await;
    let mut watcher = node.user_in("watcher", "busy").await;
    watcher.join("quiet").await;
    let mut vanished = Vec::new();
    for (name, room) in [("talked-to", "busy"), ("silent", "quiet")] {
        let stream = machine.connect(node.node.listen).await;
        let mut client = Client::from_stream(stream);
        client.user_join(json!({"name": name})).await;
        client.join(room).await;
        // Keeps the client, because dropping it would close the connection, and the node would notice that.
        vanished.push(client);
    }
    machine.cut_off();
    watcher.say("busy", "are you there?").await;
    for name in ["talked-to", "silent"] {
        let left = |frame: &Value| frame["type"] == "user_leave" && frame["user"] == name;
        watcher.next_where(name, left).await;
    }
    drop(vanished);
    node.stop().await;
}

#[tokio::test]
async fn a_browser_whose_machine_disappears_leaves_its_rooms() {
    let Some(machine) = RemoteMachine::new() else {
        return;
    };
    let node = reachable_node(&machine).await;
    let mut watcher = node.user_in("watcher", "lobby").await;
    let mut config = config(&[node.node.listen]);
    config.listen = (machine.here, 0).into();
    let tuning = chat_web::Tuning {
        vanished_after: DEAD_AFTER,
        ..chat_web::Tuning::default()
    };
    let options = chat_web::BridgeOptions {
        tuning,
        ..Default::default()
    };
    let bridge = chat_web::Bridge::start_with(config, options).await.unwrap();
    let stream = machine.connect(bridge.address).await;
    let url = format!("ws://{}/ws", bridge.address);
    let (mut browser, _) = client_async(url, stream).await.unwrap();
    for frame in [
        json!({"type": "user_join", "name": "alice"}),
        json!({"type": "join", "room": "lobby"}),
    ] {
        browser
            .send(Message::text(frame.to_string()))
            .await
            .unwrap();
    }
    let came = |frame: &Value| frame["type"] == "user_join" && frame["user"]["name"] == "alice";
    watcher.next_where("alice", came).await;
    machine.cut_off();
    watcher.say("lobby", "are you there?").await;
    let left = |frame: &Value| frame["type"] == "user_leave" && frame["user"] == "alice";
    watcher.next_where("alice's end", left).await;
    drop(browser);
    bridge.stop().await;
    node.stop().await;
}
