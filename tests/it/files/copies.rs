//! Files on several nodes. `seam` has the scenario that also runs on NATS.

use std::path::Path;

use serde_json::json;

use super::{Chat, at_node, bridge_to, content, curl, start_chat, stored_in};
use crate::support::Client;
use crate::support::cluster::{cut_link, linked_pair, wait_linked, wait_until};
use crate::support::programs::{RunningProgram, Workspace, path_str};

/// Starts a further node, and waits until it is linked.
fn join(chat: &Chat, name: &str, more: &[&str]) -> RunningProgram {
    let peer = chat.node.peer_address();
    let node = chat.space.node(name, &[&["--join", &peer], more].concat());
    chat.run("status", &node.address(), &["--wait"])
        .assert_success();
    node
}

#[test]
fn after_the_loss_of_its_node_a_download_continues_at_another() {
    let chat = start_chat(&[]);
    let other = join(&chat, "n2", &[]);
    let (_bridge, other_url) = bridge_to(&chat.space, &other);
    let bytes = content(3_000_000);
    let sent = chat
        .put("a?room=ops&send=true&name=cron", &bytes, &[])
        .frames();
    assert_eq!(sent[1]["file"]["copies"], 2);
    let url = super::address_in(&sent[1]["file"]["link"]).replace(&chat.url(), &other_url);
    let metrics = curl(&[&format!("{}/metrics", chat.url())]).body;
    let metrics = String::from_utf8(metrics).unwrap();
    assert!(
        metrics.contains(r#"chat_node_files_bytes{node="n2"} 3000000"#),
        "{metrics}"
    );
    chat.node.kill();
    let rest = curl(&["-C", "1000000", &url]);
    assert!(rest.status == 206 && rest.body == bytes[1_000_000..]);
}

#[tokio::test]
async fn a_damaged_copy_is_not_served_but_replaced() {
    let (one, two) = linked_pair().await;
    let mut ann = one.user_in("ann", "ops").await;
    let bytes = content(200_000);
    let file = at_node::post(one.node.listen, &mut ann, "ops", "a", &bytes).await;
    let copy = stored_in(&two.node.shared().config.data).remove(0);
    let mut damaged = bytes.clone();
    damaged[100_000] ^= 1;
    std::fs::write(&copy, damaged).unwrap();
    let file_of_copy = std::fs::File::open(&copy).unwrap();
    file_of_copy.set_modified(std::time::UNIX_EPOCH).unwrap();
    assert!(at_node::get(two.node.listen, &file.path).await.body == bytes);
    assert!(std::fs::read(copy).unwrap() == bytes);
}

#[tokio::test]
async fn an_upload_during_a_partition_has_one_copy_and_gets_the_second_afterwards() {
    let (one, two) = linked_pair().await;
    let mut ann = one.user_in("ann", "ops").await;
    cut_link(&one, &two).await;
    let file = at_node::post(one.node.listen, &mut ann, "ops", "a", b"alone").await;
    assert_eq!(file.copies, 1);
    one.node.mesh().unwrap().mend("n2");
    wait_linked(&[&one, &two]).await;
    let data = &two.node.shared().config.data;
    wait_until("n2 has the file", async || stored_in(data).len() == 1).await;
}

#[tokio::test]
async fn a_file_that_no_node_has_is_unavailable_and_listed_as_missing() {
    let chat = start_chat(&[]);
    let kept = chat.post("kept", &content(2048));
    let lost = chat.post("lost", b"lost");
    let is_lost = |path: &&std::path::PathBuf| path_str(path).ends_with("-4");
    std::fs::write(stored_in(&chat.data()).iter().find(is_lost).unwrap(), "los").unwrap();
    assert_eq!(curl(&[&lost]).error(), (503, "unavailable".to_owned()));
    assert_eq!(curl(&[&kept]).status, 200);
    let listed = list(&chat.space, &chat.data());
    assert!(listed.contains("Stored: 1 file, 2 KiB"), "{listed}");
    assert!(listed.contains("Missing: 1 file, 4 B"), "{listed}");
}

fn list(space: &Workspace, data: &Path) -> String {
    let arguments = ["machine", "files", "--data", path_str(data)];
    let listed = space.run("chat", &arguments);
    listed.err.clone() + &listed.assert_success()
}

#[tokio::test]
async fn a_cache_counts_as_no_copy_and_drops_what_was_read_longest_ago() {
    let chat = start_chat(&["--copies", "2"]);
    let cache = join(&chat, "n2", &["--file-cache", "250kB", "--copies", "1"]);
    let address = cache.address().parse().unwrap();
    let data = chat.space.path("n2");
    let mut ann = chat.user("ann").await;
    let mut paths = Vec::new();
    for (nonce, size) in [("a", 100_001), ("b", 100_002), ("c", 100_003)] {
        let node = chat.node.address().parse().unwrap();
        let file = at_node::post(node, &mut ann, "ops", nonce, &content(size)).await;
        assert_eq!(file.copies, 1);
        paths.push(file.path);
    }
    assert!(stored_in(&data).is_empty());
    for read in [0, 1, 0, 2] {
        assert_eq!(at_node::get(address, &paths[read]).await.status, 200);
    }
    wait_until("the cache fits", async || stored_in(&data).len() == 2).await;
    assert!(!list(&chat.space, &data).contains("-100002"));
}

#[tokio::test]
async fn the_backups_of_a_cache_count_although_they_lack_files() {
    let chat = start_chat(&[]);
    chat.post("a", b"seven b");
    let backups = chat.space.path("backups");
    let nightly = ["--backup-dir", path_str(&backups), "--alarm-minute", "100"];
    let _cache = join(
        &chat,
        "n2",
        &[&["--file-cache", "1MB"], &nightly[..]].concat(),
    );
    let data = chat.space.path("n2");
    wait_until("the nightly backup counts", async || {
        data.join("last-backup").exists()
    })
    .await;
    let file = chat.space.path("by-hand");
    let by_hand = ["backup", path_str(&file), "--data", path_str(&data)];
    let output = chat.space.run("chat", &by_hand);
    assert!(output.err.contains("leaves out 1 file"), "{output:?}");
    output.assert_success();
}

#[tokio::test]
async fn only_an_administrator_gets_the_figures_of_all_nodes() {
    let chat = start_chat(&[]);
    let _other = join(&chat, "n2", &[]);
    chat.post("a", b"seven b");
    let mut ann = chat.user("ann").await;
    let ask = json!({"type": "extra_figures"});
    assert_eq!(ann.request(ask.clone()).await["code"], "forbidden");
    let token = std::fs::read_to_string(chat.data().join("admin-token")).unwrap();
    let mut admin = Client::connect(chat.node.address().parse().unwrap()).await;
    admin
        .user_join(json!({"name": "root", "admin": token.trim()}))
        .await;
    wait_until("both nodes report the file", async || {
        let nodes = &admin.request(ask.clone()).await["nodes"];
        nodes[0]["bytes"] == 7 && nodes[1]["bytes"] == 7
    })
    .await;
}
