//! A node whose data folder is empty waits if there is evidence of an earlier chat.

use serde_json::json;

use super::{back_up, connect, lose_data, node_state, say, shell, texts_in_ops};
use crate::support::cluster::wait_until;
use crate::support::people::{PASSWORD, accepted, at_shell};
use crate::support::programs::{RunningProgram, Workspace, path_str};
use crate::support::web::get;

async fn assert_waits(node: &RunningProgram, reason: &str) {
    let state = node_state(node).await;
    assert_eq!(state["serves"], false, "{state}");
    assert!(state["note"].as_str().unwrap().contains(reason), "{state}");
}

async fn wait_until_serving(node: &RunningProgram) {
    wait_until("the node serves", async || {
        node_state(node).await["serves"] == true
    })
    .await;
}

#[tokio::test]
async fn a_backup_of_the_node_makes_it_wait_until_that_is_restored() {
    let space = Workspace::new();
    let backups = space.path("backups");
    let options = ["--backup-dir", path_str(&backups), "--alarm-minute", "100"];
    let n1 = space.node("n1", &[]);
    say(&n1, "ann", "the runbook").await;
    let file = back_up(&space, "n1", "backups/by-hand");
    lose_data(&space, "n1", n1);

    let n1 = space.node("n1", &options);
    assert_waits(&n1, path_str(&file)).await;
    let doctor = shell(&space, "n1", &["doctor"]).out;
    assert!(
        doctor.contains("is empty") && !doctor.contains("open to everybody"),
        "{doctor}"
    );
    let link = shell(&space, "n1", &["invitation", "create", "--owner", "--yes"]);
    assert_eq!((link.code, &link.out[..]), (Some(1), ""));
    let another = backups.join("another");
    shell(&space, "n1", &["backup", path_str(&another)]).assert_error(1, &["is empty"]);
    assert_eq!(std::fs::read_dir(&backups).unwrap().count(), 1);

    shell(&space, "n1", &["restore", path_str(&file)]).assert_success();
    n1.stop();
    let n1 = space.node("n1", &options);
    assert_eq!(texts_in_ops(&n1, "bo").await, ["the runbook"]);
}

#[tokio::test]
async fn a_backup_of_another_node_is_no_evidence() {
    let space = Workspace::new();
    let _n1 = space.node("n1", &[]);
    back_up(&space, "n1", "backups/chat-n2-2026-01-01-030000.backup");
    let n2 = space.node("n2", &["--backup-dir", path_str(&space.path("backups"))]);
    wait_until_serving(&n2).await;
}

#[tokio::test]
async fn the_services_marker_protects_a_chat_once_it_has_an_owner() {
    let space = Workspace::new();
    let marker = space.path("marker");
    let start = || {
        RunningProgram::new(
            space
                .node_command("n1", &[])
                .env("CHAT_DATA_MARKER", &marker),
        )
    };
    let trial = start();
    say(&trial, "ann", "only trying").await;
    lose_data(&space, "n1", trial);

    let n1 = start();
    let mut olga = connect(&n1).await;
    olga.user_join(json!({"name": "olga"})).await;
    accepted(&mut olga, json!({"type": "password", "new": PASSWORD})).await;
    at_shell(
        &space.path("n1"),
        json!({"type": "rank", "user": "olga", "rank": "owner"}),
    )
    .await;
    wait_until("the marker is written", async || marker.exists()).await;
    lose_data(&space, "n1", n1);

    let n1 = start();
    assert_waits(&n1, path_str(&space.path("n1"))).await;
    shell(&space, "n1", &["machine", "forget", "all", "--yes"]).assert_success();
    n1.stop();
    wait_until_serving(&start()).await;
}

#[tokio::test]
async fn empty_nodes_wait_together_until_a_node_with_data_comes() {
    let space = Workspace::new();
    let n3 = space.node("n3", &[]);
    say(&n3, "ann", "the runbook").await;
    n3.stop();
    let n1 = space.node("n1", &["--expect-data"]);
    let join = ["--join", &n1.peer_address()];
    let n2 = space.node("n2", &join);
    let has_reason = async || {
        node_state(&n2).await["note"]
            .to_string()
            .contains("has lost the chat's data")
    };
    wait_until("n2 knows why n1 waits", has_reason).await;
    assert_waits(&n1, "expect-data").await;

    let _n3 = space.node("n3", &join);
    for (node, reader) in [(&n1, "bo"), (&n2, "cy")] {
        wait_until_serving(node).await;
        let status = ["status", "--wait", "--node", &node.address()];
        space.run("chat", &status).assert_success();
        assert_eq!(texts_in_ops(node, reader).await, ["the runbook"]);
    }
}

#[tokio::test]
async fn the_bridge_of_a_waiting_node_is_not_even_ready_for_reading() {
    let space = Workspace::new();
    let n1 = space.node("n1", &["--expect-data"]);
    let bridge = space.start(
        "chat-web",
        &["--listen", "127.0.0.1:0", "--node", &n1.address()],
    );
    let web = bridge.ready["web"].as_str().unwrap().parse().unwrap();
    let is_linked = async || get(web, "/ready").await.json()["fitness"] == "cannot_store";
    wait_until("the bridge has reached the node", is_linked).await;
    wait_until("the bridge has probed the node", async || {
        get(web, "/health").await.status == 200
    })
    .await;
    assert_eq!(get(web, "/ready?for=reading").await.status, 503);
    let asked = shell(&space, "n1", &["machine", "forget", "all"]);
    assert!(
        asked.code == Some(2) && asked.err.contains("a new, empty chat"),
        "{asked:?}"
    );
    shell(&space, "n1", &["machine", "forget", "all", "--yes"]).assert_success();
    wait_until("it is ready", async || {
        get(web, "/ready?for=reading").await.status == 200
    })
    .await;
}
