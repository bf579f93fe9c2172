//! Tests that a restored, emptied or new node decides nothing before it has the other nodes' decisions.

use std::time::Duration;

use serde_json::{Value, json};

use crate::cluster::wait_until;
use crate::programs::{ProgramOutput, RunningProgram, Workspace, path_str};
use crate::support::{Client, reusable_address};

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
    shell(space, "n1", &["retain", "1"]).assert_success();
    let two = space.node("n2", &["--join", &one.peer_address()]);
    let mut carol = connect(&two).await;
    let token = carol.user_join(json!({"name": "carol"})).await["token"].clone();
    let backup = space.path("backup");
    shell(space, "n2", &["backup", path_str(&backup)]).assert_success();
    two.stop();
    let mut carol = connect(&one).await;
    carol.user_join(json!({"token": token})).await;
    shell(space, "n1", &["remove", "carol"]).assert_success();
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
            note.contains("n1") && note.contains("chat forget all"),
            "{note}"
        );
    }
    shell(&space, "n2", &["forget", "n1"]).assert_success();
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
    let (one, two) = (start("n1"), start("n2"));
    let sign_in = json!({"type": "user_join", "name": "alice"});
    let refused = connect(&one).await.request(sign_in.clone()).await;
    assert_eq!(refused["code"], "unavailable");
    shell(&space, "n1", &["invite"]).assert_error(1, &[&nobody, "without --join"]);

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

    shell(&space, "n1", &["forget", "all"]).assert_success();
    two.stop();
    for node in [one, space.node("n2", &[])] {
        assert_eq!(
            connect(&node).await.request(sign_in.clone()).await["type"],
            "session"
        );
    }
}
