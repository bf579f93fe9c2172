//! Tests that a node which lacks data neither acts on what it has, nor passes for complete.

mod copies;
mod jobs;
pub mod replacing;

use serde_json::{Value, json};

use crate::support::Client;
use crate::support::people::{PASSWORD, accepted};
use crate::support::programs::{ProgramOutput, RunningProgram, Workspace, path_str};

/// Runs `chat` as the operator of this node.
fn shell(space: &Workspace, node: &str, words: &[&str]) -> ProgramOutput {
    let data = space.path(node);
    space.run("chat", &[words, &["--data", path_str(&data)]].concat())
}

/// Runs `chat status --wait`, and returns its notices.
fn status_wait(space: &Workspace, node: &RunningProgram) -> String {
    let output = space.run("chat", &["status", "--wait", "--node", &node.address()]);
    let notices = output.err.clone();
    output.assert_success();
    notices
}

async fn sign_in(node: &RunningProgram, fields: Value) -> Client {
    let mut client = Client::connect(node.address().parse().unwrap()).await;
    client.user_join(fields).await;
    client.join("ops").await;
    client
}

async fn member(node: &RunningProgram, name: &str) -> Client {
    let mut client = sign_in(node, json!({"name": name})).await;
    client.session = accepted(&mut client, json!({"type": "password", "new": PASSWORD})).await;
    client
}
