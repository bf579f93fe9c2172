//! After `chat status --wait`, a new node can take the place of the old one.

use serde_json::json;

use super::{member, sign_in, status_wait};
use crate::files::{content, stored_in};
use crate::support::people::accepted;
use crate::support::programs::{RunningProgram, Workspace, path_str};

/// Gives `old`, which is n1, a saved message and three files, of which its disk loses one. Then starts n2.
pub async fn check_replacing(
    space: &Workspace,
    old: RunningProgram,
    start_new: impl FnOnce() -> RunningProgram,
) {
    let mut ann = member(&old, "ann").await;
    let id = ann.say("ops", "the runbook").await["id"].clone();
    accepted(&mut ann, json!({"type": "save", "id": id, "on": true})).await;
    for size in 1000..1003 {
        upload(space, &old, size);
    }
    std::fs::remove_file(&stored_in(&space.path("n1"))[0]).unwrap();

    let new = start_new();
    let notices = status_wait(space, &new);
    old.kill();

    assert!(notices.contains("n2 lacks 1 file"), "{notices}");
    assert_eq!(stored_in(&space.path("n2")).len(), 2);
    let mut ann = sign_in(&new, json!({"token": ann.session["token"]})).await;
    let saved = accepted(&mut ann, json!({"type": "saved"})).await;
    assert_eq!(saved["entries"].as_array().unwrap().len(), 1, "{saved}");
}

#[tokio::test]
async fn the_wait_ends_when_the_new_node_has_all_that_the_old_one_can_supply() {
    let space = Workspace::new();
    let old = space.node("n1", &[]);
    let join = old.peer_address();
    check_replacing(&space, old, || space.node("n2", &["--join", &join])).await;
}

#[tokio::test]
async fn the_wait_fails_if_the_new_node_has_no_space_for_a_file() {
    let space = Workspace::with_timers("backlog-stuck=8000");
    let old = space.node("n1", &[]);
    upload(&space, &old, 1000);
    let new = space.node(
        "n2",
        &["--join", &old.peer_address(), "--keep-free", "900000GiB"],
    );
    let waited = space.run("chat", &["status", "--wait", "--node", &new.address()]);
    assert_eq!(waited.code, Some(1));
    assert!(waited.err.contains("n2 lacks 1 file"), "{waited:?}");
}

fn upload(space: &Workspace, node: &RunningProgram, size: usize) {
    let file = space.path("upload");
    let address = node.address();
    std::fs::write(&file, content(size)).unwrap();
    let send = ["send", "--node", &address, "--room", "ops", "--file"];
    space
        .run("chat", &[&send[..], &[path_str(&file)]].concat())
        .assert_success();
}
