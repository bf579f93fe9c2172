//! Clients learn of a restore, but only when no node can supply what it has lost.

use chat_protocol::requests::restore::{BackupCoverage, Restore};
use serde_json::{Value, json};

use super::{back_up, in_ops, lose_data, shell};
use crate::support::Client;
use crate::support::cluster::wait_until;
use crate::support::programs::{RunningProgram, Workspace, path_str};

/// Asks for the offline copy as a client that has this earlier answer.
async fn copy_after(client: &mut Client, earlier: &Value) -> Value {
    let have = Vec::from_iter(earlier["rooms"][0]["reset"]["key"].as_str());
    client
        .request(json!({"type": "offline_copy", "rooms": ["ops"], "have": have}))
        .await
}

fn lost_texts(restore: &Value, copy: &Value) -> Vec<String> {
    let restore: Restore = serde_json::from_value(restore.clone()).unwrap();
    let messages: Vec<chat_protocol::server::Message> =
        serde_json::from_value(copy["rooms"][0]["messages"].clone()).unwrap();
    let lost = messages.into_iter().filter(|it| restore.has_lost(it));
    lost.filter_map(|it| it.text).collect()
}

/// Starts two nodes, and backs n1 up between two messages. Then both stop, and n1 is restored. Returns n1, and a client
/// there with its offline copy from before.
async fn restored_without_its_peer(space: &Workspace) -> (RunningProgram, Client, Value) {
    let n1 = space.node("n1", &[]);
    let n2 = space.node("n2", &["--join", &n1.peer_address()]);
    let wait = || {
        space
            .run("chat", &["status", "--wait", "--node", &n2.address()])
            .assert_success()
    };
    let mut ann = in_ops(&n2, json!({"name": "ann"})).await;
    ann.say("ops", "before").await;
    wait();
    let file = back_up(space, "n1", "backup");
    ann.say("ops", "after").await;
    let copy = copy_after(&mut ann, &Value::Null).await;
    n2.stop();
    lose_data(space, "n1", n1);
    shell(space, "n1", &["restore", path_str(&file)]).assert_success();
    let n1 = space.node("n1", &[]);
    let ann = in_ops(&n1, json!({"token": ann.session["token"]})).await;
    (n1, ann, copy)
}

#[tokio::test]
async fn messages_count_as_lost_once_the_other_machines_are_forgotten_and_until_one_returns() {
    let space = Workspace::new();
    let (n1, mut ann, copy) = restored_without_its_peer(&space).await;
    assert_eq!(copy_after(&mut ann, &copy).await["code"], "unavailable");
    let coverage: BackupCoverage = serde_json::from_value(ann.next("serves_backup").await).unwrap();
    let message = |at: usize| serde_json::from_value(copy["rooms"][0]["messages"][at].clone());
    assert_eq!(
        [0, 1].map(|at| coverage.lacks(&message(at).unwrap())),
        [false, true]
    );

    shell(&space, "n1", &["machine", "forget", "all", "--yes"]).assert_success();
    ann.next("offline_copy_changed").await;
    let new_copy = copy_after(&mut ann, &copy).await;
    assert_eq!(lost_texts(&new_copy["restore"], &copy), ["after"]);
    assert_eq!(lost_texts(&ann.next("restored").await, &copy), ["after"]);
    ann.next("history_changed").await;
    assert_eq!(
        copy_after(&mut ann, &new_copy).await["restore"],
        Value::Null
    );
    let audit_log = shell(&space, "n1", &["audit-log"]).assert_success();
    assert!(
        audit_log.contains("restored the backup of 2"),
        "{audit_log}"
    );

    let _n2 = space.node("n2", &["--join", &n1.peer_address()]);
    wait_until("nothing is lost", async || {
        lost_texts(&copy_after(&mut ann, &copy).await["restore"], &copy).is_empty()
    })
    .await;
}

#[tokio::test]
async fn nothing_is_lost_if_another_node_has_survived() {
    let space = Workspace::new();
    let (n1, mut ann, copy) = restored_without_its_peer(&space).await;
    copy_after(&mut ann, &copy).await;
    let _n2 = space.node("n2", &["--join", &n1.peer_address()]);
    ann.next("offline_copy_changed").await;
    let restore = &copy_after(&mut ann, &copy).await["restore"];
    assert_eq!(lost_texts(restore, &copy), [""; 0]);
    assert_eq!(restore["had_survivor"], true);
}

#[tokio::test]
async fn devices_learn_who_was_erased_after_the_restore() {
    let space = Workspace::new();
    let (n1, mut ann, copy) = restored_without_its_peer(&space).await;
    copy_after(&mut ann, &copy).await;
    shell(&space, "n1", &["machine", "forget", "all", "--yes"]).assert_success();
    ann.next("offline_copy_changed").await;
    let bob = in_ops(&n1, json!({"name": "bob"})).await;
    let copy = copy_after(&mut ann, &copy).await;
    assert_eq!(copy["erased"], Value::Null);
    shell(&space, "n1", &["user", "erase", "bob", "--yes"]).assert_success();
    ann.next("offline_copy_changed").await;
    let erased = &copy_after(&mut ann, &copy).await["erased"];
    assert_eq!(*erased, json!([bob.session["uid"]]));
}

#[tokio::test]
async fn a_node_that_has_filled_from_the_restored_one_also_leaves_the_copies_alone() {
    let space = Workspace::new();
    let (n1, ann, copy) = restored_without_its_peer(&space).await;
    let n3 = space.node("n3", &["--join", &n1.peer_address()]);
    wait_until("n3 serves", async || {
        super::node_state(&n3).await["serves"] == true
    })
    .await;
    let mut ann = in_ops(&n3, json!({"token": ann.session["token"]})).await;
    assert_eq!(copy_after(&mut ann, &copy).await["code"], "unavailable");
    ann.next("serves_backup").await;
}
