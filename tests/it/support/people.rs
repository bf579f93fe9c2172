//! Contains functions that the tests about people share. They create users with a rank, and start nodes with a clock in
//! the past, so that the tests can simulate the passing of time.

use std::path::Path;
use std::time::Duration;

use chat_node::Tuning;
use chat_protocol::time::micros;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::UnixStream;

use crate::support::cluster::{ClusterNode, wait_linked, wait_until};
use crate::support::{Client, TestNode};

pub const PASSWORD: &str = "tea at four";
pub const LEADS: &str = "&leads";

/// Simulates the passing of time: starts a node whose clock is this far behind. A restart corrects the clock, so
/// everything that happened before the restart then appears that much older.
pub async fn node_in_the_past(by: Duration) -> TestNode {
    let tuning = Tuning {
        clock_error_us: -micros(by),
        ..Tuning::default()
    };
    TestNode::start_with(|_| {}, tuning).await
}

pub fn data(node: &TestNode) -> &Path {
    &node.node.shared().config.data
}

/// Sends a request over the node's control socket, as a command on the node's machine does.
pub async fn at_shell(data: &Path, request: Value) -> Value {
    let stream = UnixStream::connect(data.join("control.sock"))
        .await
        .unwrap();
    let (reader, mut writer) = stream.into_split();
    writer
        .write_all(format!("{request}\n").as_bytes())
        .await
        .unwrap();
    let mut line = String::new();
    BufReader::new(reader).read_line(&mut line).await.unwrap();
    serde_json::from_str(&line).unwrap()
}

/// Lets a guest choose a password, which makes the guest a member. Then gives the member this rank.
pub async fn promote(data: &Path, client: &mut Client, name: &str, rank: &str) {
    let password = json!({"type": "password", "new": PASSWORD});
    assert_eq!(client.request(password).await["rank"], "member");
    if rank != "member" {
        // Uses the control socket, because no user may make somebody an owner.
        let request = json!({"type": "rank", "user": name, "rank": rank});
        assert_eq!(at_shell(data, request).await["type"], "ok");
    }
}

/// Returns a client whose user has this rank.
pub async fn ranked(node: &TestNode, name: &str, rank: &str) -> Client {
    let mut client = node.user_in(name, "lobby").await;
    promote(data(node), &mut client, name, rank).await;
    client
}

/// Sends `user_join` with these fields, and returns the answer, which may be an error.
pub async fn sign_in(client: &mut Client, mut fields: Value) -> Value {
    fields["type"] = json!("user_join");
    client.request(fields).await
}

/// Sends a request that must succeed, and returns the answer.
pub async fn accepted(client: &mut Client, request: Value) -> Value {
    let answer = client.request(request.clone()).await;
    assert_ne!(answer["type"], "error", "{request}: {answer}");
    answer
}

/// Creates a private room with these members.
pub async fn room_with(manager: &mut Client, members: &[&str]) {
    accepted(manager, json!({"type": "create", "room": LEADS})).await;
    for member in members {
        let add = json!({"type": "member", "room": LEADS, "user": member});
        accepted(manager, add).await;
    }
}

/// Links the nodes of a pair again, and waits until both have stored the same decisions about users.
pub async fn mend(one: &ClusterNode, two: &ClusterNode) {
    one.node.mesh().unwrap().mend("n2");
    wait_linked(&[one, two]).await;
    wait_agreed(&[one, two]).await;
}

/// Waits until all nodes have stored the same decisions about users, such as ranks and removals.
pub async fn wait_agreed(nodes: &[&ClusterNode]) {
    let held = |node: &ClusterNode| node.node.shared().accounts.held();
    wait_until("the nodes have the same decisions", async || {
        nodes.iter().all(|node| held(node) == held(nodes[0]))
    })
    .await;
}

/// Returns the names in a list of people, sorted.
pub fn names(list: &Value) -> Vec<&str> {
    let people = list.as_array().unwrap().iter();
    let mut names: Vec<&str> = people.map(|user| user["name"].as_str().unwrap()).collect();
    names.sort_unstable();
    names
}
