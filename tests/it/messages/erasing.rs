//! Tests that deleted texts and erased people leave every file of every node. The tests search the files' raw bytes.

use std::path::Path;

use chat_protocol::time::DAY;
use serde_json::{Value, json};

use crate::support::cluster::{ClusterNode, cut_link, history, linked_pair, wait_until};
use crate::support::people::{accepted, at_shell, data, mend, node_in_the_past, promote, ranked};
use crate::support::programs::{ProgramOutput, Workspace, path_str};
use crate::support::{Client, TestNode, texts};

/// Returns the names of the files in the folder that contain the text. Another process reads them, because a process
/// that closes a file loses the locks that its nodes have on it.
pub fn files_with(folder: &Path, text: &str) -> Vec<String> {
    let mut grep = std::process::Command::new("grep");
    let found = grep.args(["-rlaF", text]).arg(folder).output().unwrap();
    String::from_utf8_lossy(&found.stdout)
        .lines()
        .map(str::to_owned)
        .collect()
}

fn folder_of(node: &ClusterNode) -> &Path {
    &node.node.shared().config.data
}

pub async fn wait_gone(folder: &Path, text: &str) {
    let what = format!("no file in {} contains {text}", folder.display());
    wait_until(&what, async || files_with(folder, text).is_empty()).await;
}

async fn wait_found(client: &mut Client, word: &str) {
    wait_until("the search finds the word", async || {
        let found = client
            .request(json!({"type": "search", "query": word}))
            .await;
        found["type"] == "results" && !texts(&found).is_empty()
    })
    .await;
}

async fn chat(folder: &Path, words: &[&str]) -> ProgramOutput {
    let arguments = [words, &["--data", path_str(folder)]].concat();
    let arguments: Vec<String> = arguments.into_iter().map(str::to_owned).collect();
    let run = move || {
        let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
        Workspace::new().run("chat", &arguments)
    };
    tokio::task::spawn_blocking(run).await.unwrap()
}

#[tokio::test]
async fn a_pasted_password_leaves_both_nodes_their_search_and_later_backups() {
    let (one, two) = linked_pair().await;
    let mut alice = one.user_in("alice", "ops").await;
    let mut bob = two.user_in("bob", "ops").await;
    let pasted = alice.say("ops", "it is zanzibar4711").await;
    let edited = alice.say("ops", "the key is quagga0815").await;
    wait_found(&mut alice, "quagga0815").await;
    wait_found(&mut bob, "quagga0815").await;
    let holders = files_with(folder_of(&two), "zanzibar4711").concat();
    assert!(holders.contains("log.sqlite3") && holders.contains("search.sqlite3"));

    accepted(
        &mut alice,
        json!({"type": "delete", "room": "ops", "id": pasted["id"]}),
    )
    .await;
    let edit = json!({"type": "edit", "room": "ops", "id": edited["id"], "text": "the key is in the safe"});
    accepted(&mut alice, edit).await;
    for folder in [folder_of(&one), folder_of(&two)] {
        wait_gone(folder, "zanzibar4711").await;
        wait_gone(folder, "quagga0815").await;
    }
    wait_found(&mut bob, "saf*").await;
    let backups = tempfile::tempdir().unwrap();
    let backup = backups.path().join("backup");
    chat(
        folder_of(&two),
        &["backup", "--without-secret", path_str(&backup)],
    )
    .await
    .assert_success();
    assert_eq!(files_with(backups.path(), "in the safe").len(), 1);
    assert_eq!(files_with(backups.path(), "zanzibar4711"), [""; 0]);
}

#[tokio::test]
async fn expired_messages_leave_the_files_and_open_clients_are_told() {
    let node = node_in_the_past(10 * DAY).await;
    let old = node
        .user_in("alice", "ops")
        .await
        .say("ops", "zanzibar4711")
        .await;
    let node = node.restart().await;
    let mut bob = node.user_in("bob", "ops").await;
    let fresh = bob.say("ops", "fresh").await;
    wait_found(&mut bob, "zanzibar4711").await;

    let limit = json!({"type": "retention", "room": "ops", "days": 7, "now": true});
    at_shell(data(&node), limit).await;
    let notice = bob.next("expired").await;
    assert_eq!(notice["room"], "ops");
    let time = |value: &Value| value.as_i64().unwrap();
    assert!((time(&old["ts"])..time(&fresh["ts"])).contains(&time(&notice["before"])));
    wait_gone(data(&node), "zanzibar4711").await;
    wait_found(&mut bob, "fresh").await;
    node.stop().await;
}

#[tokio::test]
async fn chat_erase_counts_first_and_then_removes_what_a_person_has_left() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    let mut bob = ranked(&node, "bob", "member").await;
    for client in [&mut olga, &mut bob] {
        client.join("ops").await;
    }
    let question = olga.say("ops", "who is on call?").await;
    let answer = bob.say("ops", "zanzibar in a room").await;
    bob.say("@olga", "zanzibar in private").await;
    let react =
        json!({"type": "react", "room": "ops", "id": question["id"], "emoji": ":zanzibar:"});
    accepted(&mut bob, react).await;

    let asked = chat(data(&node), &["user", "erase", "bob"]).await;
    assert!(
        asked.code == Some(2) && asked.err.contains("2 messages, 1 reaction and"),
        "{asked:?}"
    );
    assert_eq!(
        history(&mut bob, "ops").await[1]["text"],
        "zanzibar in a room"
    );

    let done = chat(data(&node), &["user", "erase", "bob", "--yes"])
        .await
        .assert_success();
    assert!(done.contains("2 messages"), "{done}");
    let is_deletion = |frame: &Value| frame["id"] == answer["id"] && frame["deleted"] == true;
    olga.next_where("the deletion", is_deletion).await;
    assert_eq!(history(&mut olga, "ops").await[0]["reactions"], Value::Null);
    wait_gone(data(&node), "zanzibar").await;
    let audit = chat(data(&node), &["audit-log"]).await.assert_success();
    assert!(
        audit.contains("the operator erased the messages, reactions and devices of bob"),
        "{audit}"
    );
    chat(data(&node), &["user", "unban", "bob", "--yes"])
        .await
        .assert_error(1, &["was erased"]);
    chat(data(&node), &["user", "erase", "olga", "--yes"])
        .await
        .assert_error(1, &["chat user role olga member"]);
    chat(data(&node), &["user", "erase", "nobody", "--yes"])
        .await
        .assert_error(1, &["no user nobody"]);
    node.stop().await;
}

#[tokio::test]
async fn only_an_owner_erases_and_only_people_of_a_lower_rank() {
    let node = TestNode::start().await;
    let mut olga = ranked(&node, "olga", "owner").await;
    let mut anna = ranked(&node, "anna", "administrator").await;
    let _gus = node.user("gus").await;
    let erase = |user: &str| json!({"type": "erase", "user": user, "confirm": true});
    assert_eq!(anna.error_code(erase("gus")).await, "forbidden");
    assert_eq!(olga.error_code(erase("olga")).await, "forbidden");
    assert_eq!(accepted(&mut olga, erase("gus")).await["done"], true);
    node.stop().await;
}

#[tokio::test]
async fn a_node_that_was_cut_off_erases_what_only_it_has() {
    let (one, two) = linked_pair().await;
    let mut olga = one.user_in("olga", "ops").await;
    let mut bob = two.user_in("bob", "ops").await;
    bob.say("ops", "zanzibar on both").await;
    promote(folder_of(&one), &mut olga, "olga", "owner").await;
    cut_link(&one, &two).await;
    bob.say("ops", "zanzibar on one").await;
    let erased = accepted(
        &mut olga,
        json!({"type": "erase", "user": "bob", "confirm": true}),
    )
    .await;
    assert_eq!(
        (
            &erased["messages"],
            erased["nodes"].as_array().unwrap().len()
        ),
        (&json!(1), 1)
    );

    mend(&one, &two).await;
    for folder in [folder_of(&two), folder_of(&one)] {
        wait_gone(folder, "zanzibar").await;
    }
    wait_until("both messages are deleted", async || {
        let messages = history(&mut olga, "ops").await;
        messages.len() == 2 && messages.iter().all(|message| message["deleted"] == true)
    })
    .await;
}
