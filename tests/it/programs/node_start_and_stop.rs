//! Tests how a node starts and stops: one clear error line if it cannot start, and a `disconnect` frame to clients when
//! it stops.

use chat_node::{Node, StartError};
use serde_json::json;

use crate::support::{TestNode, config, texts};

async fn start_error(change: impl FnOnce(&mut chat_node::Config)) -> (StartError, String) {
    let folder = tempfile::tempdir().unwrap();
    let mut config = config(&folder);
    change(&mut config);
    let error = match Node::start(config).await {
        Ok(_) => panic!("it started"),
        Err(error) => error,
    };
    let line = error.to_string();
    assert_eq!(line.lines().count(), 1, "{line}");
    (error, line)
}

#[tokio::test]
async fn the_error_about_a_used_port_names_the_port_and_option() {
    let node = TestNode::start().await;
    let taken = node.node.listen;
    let (error, line) = start_error(|config| config.listen = taken).await;
    assert!(matches!(error, StartError::PortInUse { .. }));
    assert!(
        line.contains(&taken.port().to_string()) && line.contains("--listen"),
        "{line}"
    );
}

#[tokio::test]
async fn a_second_node_on_the_same_data_folder_is_refused() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    alice.say("lobby", "before").await;
    let folder = node.folder.path().join("n1");
    let (_, line) = start_error(|config| config.data = folder).await;
    assert!(line.contains("in use") && line.contains("--data"), "{line}");
    alice.say("lobby", "after").await;
    let page = alice
        .request(json!({"type": "history", "room": "lobby"}))
        .await;
    assert_eq!(texts(&page), ["before", "after"]);
}

#[tokio::test]
async fn the_error_names_a_data_folder_that_cannot_be_written() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let path = file.path().join("n1");
    let (_, line) = start_error(|config| config.data = path.clone()).await;
    assert!(
        line.contains(path.to_str().unwrap()) && line.contains("--data"),
        "{line}"
    );
}

#[tokio::test]
async fn a_stopping_node_tells_its_clients_and_keeps_acknowledged_messages() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut silent = node.connect().await;
    let lines: String = (0..100)
        .map(|n| json!({"type": "send", "room": "lobby", "text": "x", "nonce": format!("n{n}"), "re": n}))
        .map(|line| format!("{line}\n"))
        .collect();
    alice.write(lines.as_bytes()).await;
    alice.next("sent").await;
    let folder = {
        let TestNode { node, folder } = node;
        node.stop().await;
        folder
    };
    let frames = alice.read_to_end().await;
    let last = frames.last().unwrap();
    assert_eq!(
        (&last["type"], &last["reason"]),
        (&json!("disconnect"), &json!("shutting_down"))
    );
    assert_eq!(
        silent.read_to_end().await.last().unwrap()["reason"],
        "shutting_down"
    );
    let acknowledged = 1 + frames.iter().filter(|f| f["type"] == "sent").count();

    let node = Node::start(config(&folder)).await.unwrap();
    let node = TestNode { node, folder };
    let mut later = node.user_in("later", "lobby").await;
    let page = later
        .request(json!({"type": "history", "room": "lobby", "limit": 200}))
        .await;
    assert!(texts(&page).len() >= acknowledged);
}
