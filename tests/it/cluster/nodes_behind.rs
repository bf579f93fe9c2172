//! Tests that a restored, emptied or new node decides nothing before it has the other nodes' decisions.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use chat_node::replicator::{Engine, EngineError, Later, NodeHandle, Replicator, Typist};
use chat_node::store::{Committed, WriteReceipt, backup};
use chat_node::{Config, Node, Tuning};
use chat_protocol::VersionVector;
use chat_protocol::presence::PresenceChanges;
use chat_protocol::stats::NodeInfo;
use chat_protocol::time::DAY;
use serde_json::{Value, json};

use crate::support::cluster::wait_until;
use crate::support::people::{at_shell, data, node_in_the_past};
use crate::support::programs::{ProgramOutput, RunningProgram, Workspace, path_str};
use crate::support::{self, Client, reusable_address, texts};

/// Longer than a node waits when it finds nobody.
pub const LATE: Duration = Duration::from_secs(7);

fn shell(space: &Workspace, node: &str, words: &[&str]) -> ProgramOutput {
    let data = space.path(node);
    space.run("chat", &[words, &["--data", path_str(&data)]].concat())
}

async fn connect(node: &RunningProgram) -> Client {
    Client::connect(node.address().parse().unwrap()).await
}

async fn state(node: &RunningProgram) -> Value {
    connect(node)
        .await
        .request(json!({"type": "node_state"}))
        .await
}

/// Starts two nodes and backs n2 up. Then removes carol, and restores n2. Returns n1, and the request with which carol
/// signs in.
async fn restore_before_a_removal(space: &Workspace) -> (RunningProgram, Value) {
    let one = space.node("n1", &[]);
    shell(space, "n1", &["team", "set", "--retention", "1"]).assert_success();
    let two = space.node("n2", &["--join", &one.peer_address()]);
    let mut carol = connect(&two).await;
    let token = carol.user_join(json!({"name": "carol"})).await["token"].clone();
    let backup = space.path("backup");
    shell(space, "n2", &["backup", path_str(&backup)]).assert_success();
    two.stop();
    let mut carol = connect(&one).await;
    carol.user_join(json!({"token": token})).await;
    shell(space, "n1", &["user", "ban", "carol"]).assert_success();
    std::fs::remove_dir_all(space.path("n2")).unwrap();
    shell(space, "n2", &["restore", path_str(&backup)]).assert_success();
    (
        one,
        json!({"type": "user_join", "token": token, "re": "in"}),
    )
}

#[tokio::test]
async fn restored_and_new_nodes_wait_for_a_slow_node_also_after_a_restart() {
    let space = Workspace::new();
    let (mut one, sign_in) = restore_before_a_removal(&space).await;
    one.signal("-STOP");
    let join = ["--join", &one.peer_address()];
    space.node("n2", &join).kill();
    let two = space.node("n2", &join);
    let three = space.node(
        "n3",
        &[&join[..], &["--join", &two.peer_address()]].concat(),
    );
    let mut carols = [connect(&two).await, connect(&three).await];
    for carol in &mut carols {
        carol.send(sign_in.clone()).await;
    }
    tokio::time::sleep(LATE).await;
    let status = space.run("chat", &["status", "--node", &two.address()]);
    assert_eq!(
        status.out.matches("waiting for decisions").count(),
        2,
        "{status:?}"
    );
    assert_eq!(status.code, Some(1));

    one.signal("-CONT");
    for carol in &mut carols {
        let answer = carol
            .next_where("the answer", |frame| frame["re"] == "in")
            .await;
        assert!(
            answer["type"] == "error" && answer["code"] != "unavailable",
            "{answer}"
        );
    }
    assert_eq!(state(&two).await["note"], Value::Null);
}

#[tokio::test]
async fn a_restored_node_that_finds_nobody_serves_with_an_alarm_until_the_operator_confirms() {
    let space = Workspace::new();
    let (one, sign_in) = restore_before_a_removal(&space).await;
    one.stop();
    let two = space.node("n2", &[]);
    assert_eq!(
        connect(&two).await.request(sign_in).await["type"],
        "session"
    );
    two.stop();

    // Neither a restart nor an empty node confirms the backup.
    let two = space.node("n2", &[]);
    let three = space.node("n3", &["--join", &two.peer_address()]);
    for node in [&two, &three] {
        wait_until("it serves", async || state(node).await["serves"] == true).await;
        let note = state(node).await["note"].to_string();
        assert!(
            note.contains("n1") && note.contains("chat machine forget all"),
            "{note}"
        );
    }
    shell(&space, "n2", &["machine", "forget", "n1", "--yes"]).assert_success();
    for node in [&two, &three] {
        wait_until("the alarm ends", async || {
            state(node).await["note"].is_null()
        })
        .await;
    }
}

#[tokio::test]
async fn a_new_node_that_reaches_nobody_says_why_and_begins_a_chat_only_when_told() {
    let space = Workspace::new();
    let nobody = reusable_address().to_string();
    let start = |name| space.node(name, &["--join", &nobody]);
    let one = start("n1");
    let two = start("n2");
    let sign_in = json!({"type": "user_join", "name": "alice"});
    let refused = connect(&one).await.request(sign_in.clone()).await;
    assert_eq!(refused["code"], "unavailable");
    shell(&space, "n1", &["invitation", "create", "--yes"])
        .assert_error(1, &[&nobody, "without --join"]);

    let token = std::fs::read_to_string(space.path("n1/admin-token")).unwrap();
    let mut operator = connect(&one).await;
    operator
        .user_join(json!({"name": "olga", "admin": token.trim(), "brief": true}))
        .await;
    let stats = operator.request(json!({"type": "stats"})).await;
    assert_eq!(stats["figures"][0]["alarms"], json!([refused["message"]]));
    assert_eq!(
        operator
            .error_code(json!({"type": "join", "room": "lobby"}))
            .await,
        "forbidden"
    );

    shell(&space, "n1", &["machine", "forget", "all", "--yes"]).assert_success();
    two.stop();
    for node in [one, space.node("n2", &[])] {
        assert_eq!(
            connect(&node).await.request(sign_in.clone()).await["type"],
            "session"
        );
    }
}

/// Restores a backup of n1 as the node n2. It has a limit of one day, and a message of three days ago.
async fn restore_with_an_expired_message() -> (tempfile::TempDir, Config) {
    let one = node_in_the_past(3 * DAY).await;
    one.user_in("alice", "ops")
        .await
        .say("ops", "the minutes")
        .await;
    at_shell(
        data(&one),
        json!({"type": "retention", "days": 1, "now": true}),
    )
    .await;
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("backup");
    let mut config = support::config(&folder);
    backup::save(data(&one), &file, None, &mut |_| {}).unwrap();
    one.stop().await;
    backup::restore(&file, &config.data).unwrap();
    "n2".clone_into(&mut config.name);
    (folder, config)
}

async fn texts_in_ops(node: &Node, reader: &str) -> Vec<String> {
    let mut client = Client::connect(node.listen).await;
    client
        .user_join(json!({"name": reader, "brief": true}))
        .await;
    texts(&client.join("ops").await)
}

#[tokio::test]
async fn a_restored_node_deletes_nothing_before_the_operator_confirms() {
    let (_folder, config) = restore_with_an_expired_message().await;
    let node = Node::start(config.clone()).await.unwrap();
    assert_eq!(texts_in_ops(&node, "bob").await, ["the minutes"]);
    node.stop().await;
    let node = Node::start(config.clone()).await.unwrap();
    assert_eq!(texts_in_ops(&node, "carol").await, ["the minutes"]);
    at_shell(&config.data, json!({"type": "forget", "node": "all"})).await;
    node.stop().await;
    let node = Node::start(config).await.unwrap();
    wait_until("it has expired", async || {
        texts_in_ops(&node, "dora").await.is_empty()
    })
    .await;
    node.stop().await;
}

/// An engine that is linked with n1, and has its facts once the flag is set.
#[derive(Clone, Default)]
struct SlowEngine(Arc<AtomicBool>);

impl Engine for SlowEngine {
    async fn start(self, _: NodeHandle) -> Result<Arc<dyn Replicator>, EngineError> {
        Ok(Arc::new(self))
    }
}

impl Replicator for SlowEngine {
    fn committed(&self, _: &[Committed]) {}

    fn copies(&self, _: &WriteReceipt) -> Later<u32> {
        Box::pin(std::future::ready(1))
    }

    fn presence(&self, _: PresenceChanges) {}

    fn typing(&self, _: Typist) {}

    fn nodes(&self) -> Vec<NodeInfo> {
        vec![serde_json::from_value(json!({"name": "n1", "address": "", "up": true})).unwrap()]
    }

    fn has_facts_of_peers(&self, _: &VersionVector) -> Option<bool> {
        Some(self.0.load(Ordering::SeqCst))
    }

    fn stop(&self) -> Later<()> {
        Box::pin(std::future::ready(()))
    }
}

#[tokio::test]
async fn with_another_engine_a_restored_node_waits_as_long_as_the_engine_lacks_facts() {
    let (_folder, config) = restore_with_an_expired_message().await;
    let engine = SlowEngine::default();
    let node = Node::start_with(config, Tuning::default(), engine.clone());
    let node = node.await.unwrap();
    tokio::time::sleep(LATE).await;
    assert!(!node.shared().accounts.is_current());
    engine.0.store(true, Ordering::SeqCst);
    wait_until("it has expired", async || {
        texts_in_ops(&node, "bob").await.is_empty()
    })
    .await;
    node.stop().await;
}
