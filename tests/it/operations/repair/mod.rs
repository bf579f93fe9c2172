//! Tests the repair after an outage, with real programs: a missing volume, backups through pipes, and restores.

mod empty_folder;
mod lost_messages;
mod moving;
mod restoring;
mod undoing;

use std::path::PathBuf;

use serde_json::{Value, json};

use crate::support::programs::{ProgramOutput, RunningProgram, Workspace, path_str};
use crate::support::{Client, texts};

/// Runs `chat` for the node with this name.
fn shell(space: &Workspace, node: &str, words: &[&str]) -> ProgramOutput {
    let data = space.path(node);
    space.run("chat", &[words, &["--data", path_str(&data)]].concat())
}

fn back_up(space: &Workspace, node: &str, name: &str) -> PathBuf {
    let file = space.path(name);
    std::fs::create_dir_all(file.parent().unwrap()).unwrap();
    shell(space, node, &["backup", path_str(&file)]).assert_success();
    file
}

fn lose_data(space: &Workspace, name: &str, node: RunningProgram) {
    node.stop();
    std::fs::remove_dir_all(space.path(name)).unwrap();
}

async fn connect(node: &RunningProgram) -> Client {
    Client::connect(node.address().parse().unwrap()).await
}

async fn in_ops(node: &RunningProgram, sign_in: Value) -> Client {
    let mut client = connect(node).await;
    assert_eq!(client.user_join(sign_in).await["type"], "session");
    client.join("ops").await;
    client
}

async fn say(node: &RunningProgram, name: &str, text: &str) {
    in_ops(node, json!({"name": name}))
        .await
        .say("ops", text)
        .await;
}

async fn texts_in_ops(node: &RunningProgram, reader: &str) -> Vec<String> {
    let mut reader = in_ops(node, json!({"name": reader})).await;
    texts(
        &reader
            .request(json!({"type": "history", "room": "ops"}))
            .await,
    )
}

async fn node_state(node: &RunningProgram) -> Value {
    connect(node)
        .await
        .request(json!({"type": "node_state"}))
        .await
}
