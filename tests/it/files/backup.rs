//! Files in backups and exports.

use serde_json::json;

use super::{Chat, at_node, bridge_to, content, curl, start_chat, stored_in};
use crate::support::cluster::wait_until;
use crate::support::people::{accepted, at_shell};
use crate::support::programs::{ProgramOutput, path_str};

fn backup(chat: &Chat, name: &str, more: &[&str]) -> ProgramOutput {
    let file = chat.space.path(name);
    let data = chat.data();
    let arguments = [
        &["backup", path_str(&file), "--data", path_str(&data)],
        more,
    ]
    .concat();
    chat.space.run("chat", &arguments)
}

#[tokio::test]
async fn a_restored_node_serves_the_same_bytes_and_has_nothing_that_was_deleted() {
    let chat = start_chat(&[]);
    let node = chat.node.address().parse().unwrap();
    let mut ann = chat.user("ann").await;
    let mut files = Vec::new();
    for size in [0, 1 << 20, 2_500_000] {
        let file = at_node::post(node, &mut ann, "ops", &size.to_string(), &content(size)).await;
        files.push((file.path, size));
    }
    let deleted = at_node::post(node, &mut ann, "ops", "d", b"deleted").await;
    at_node::put(node, &ann, "ops", "w", b"waits for its message").await;
    accepted(
        &mut ann,
        json!({"type": "delete", "room": "ops", "id": deleted.id}),
    )
    .await;
    let said = backup(&chat, "all", &[]).assert_success();
    assert!(said.contains("it has 4 files, 3.4 MiB"), "{said}");
    backup(&chat, "small", &["--without-files"]).assert_success();
    let size_of = |name: &str| chat.space.path(name).metadata().unwrap().len();
    assert!(size_of("small") < 1 << 20);

    let file = chat.space.path("all");
    let folder = chat.space.path("n2");
    let restore = ["restore", path_str(&file), "--data", path_str(&folder)];
    chat.space.run("chat", &restore).assert_success();
    assert!(size_of("n2/log.sqlite3") < 1 << 20, "the log has no files");
    assert_eq!(stored_in(&folder).len(), 3);
    let restored = chat.space.node("n2", &[]);
    for (path, size) in files {
        let served = at_node::get(restored.address().parse().unwrap(), &path).await;
        assert!(
            served.status == 200 && served.body == content(size),
            "{path}"
        );
    }
}

#[tokio::test]
async fn an_older_log_keeps_the_files_of_the_messages_that_it_lacks() {
    let chat = start_chat(&[]);
    backup(&chat, "early", &["--without-files"]).assert_success();
    chat.post("late", b"late");
    let is_marked = |data: &std::path::Path| stored_in(data)[0].with_file_name("sent").exists();
    wait_until("the node has seen the message", async || {
        is_marked(&chat.data())
    })
    .await;
    let file = chat.space.path("early");
    let folder = chat.space.path("n2");
    let restore = ["restore", path_str(&file), "--data", path_str(&folder)];
    chat.space.run("chat", &restore).assert_success();
    std::fs::rename(chat.data().join("files"), folder.join("files")).unwrap();

    let restored = chat.space.node("n2", &[]);
    let (_bridge, url) = bridge_to(&chat.space, &restored);
    wait_until("the first sweep has counted the file", async || {
        let metrics = curl(&[&format!("{url}/metrics")]).body;
        String::from_utf8_lossy(&metrics).contains(r#"chat_node_files{node="n2"} 1"#)
    })
    .await;
    assert!(!is_marked(&folder), "the file would count as expired");
}

#[test]
fn a_backup_names_the_files_that_are_missing_or_damaged_and_counts_as_no_backup() {
    let chat = start_chat(&[]);
    chat.post("a", b"one");
    chat.post("b", b"two");
    let stored = stored_in(&chat.data());
    std::fs::remove_file(&stored[0]).unwrap();
    std::fs::write(&stored[1], "six").unwrap();
    let output = backup(&chat, "lacking", &[]);
    for path in stored {
        let name = path.file_name().unwrap().to_str().unwrap();
        assert!(output.err.contains(name), "{output:?}");
    }
    assert_eq!(output.code, Some(1));
    assert!(chat.space.path("lacking").exists());
    let is_recorded = || chat.data().join("last-backup").exists();
    assert!(!is_recorded());
    let output = backup(&chat, "on-purpose", &["--without-files"]);
    assert!(output.err.contains("no uploaded files"), "{output:?}");
    output.assert_success();
    assert!(is_recorded());
}

#[tokio::test]
async fn an_export_links_to_its_files_and_an_import_brings_them_until_it_is_undone() {
    let old = start_chat(&[]);
    let new = start_chat(&[]);
    let bytes = content(2_500_000);
    let url = old.post("a%20b.bin", &bytes);
    old.post("empty", b"");
    let export = |format: &str| {
        let options = ["--files", "saved", "--format", format];
        old.run("export", &old.url(), &options).assert_success()
    };
    let (_, path) = url.split_once("/files/").unwrap();
    assert!(export("html").contains(&format!("href=\"saved/{path}\"")));
    assert!(export("markdown").contains(&format!("(<saved/{path}>)")));

    let lines = old.write("chat.jsonl", export("json").as_bytes());
    let folder = old.space.path("saved");
    let data = new.data();
    let import = [
        "import",
        "json",
        &lines,
        "--files",
        path_str(&folder),
        "--data",
        path_str(&data),
    ];
    for stored in ["stored: 2 files", "stored: 0 files"] {
        let said = new.space.run("chat", &import).assert_success();
        assert!(said.contains(stored), "{said}");
    }
    assert!(curl(&[&url.replace(&old.url(), &new.url())]).body == bytes);

    let undo = |run: &str| {
        let arguments = ["import", "--data", path_str(&data), "undo", run, "--yes"];
        new.space.run("chat", &arguments).assert_success()
    };
    let runs = at_shell(&data, json!({"control": "import_runs"})).await;
    undo(runs["runs"][0]["id"].as_str().unwrap());
    wait_until("the undo has removed the files", async || {
        stored_in(&data).is_empty()
    })
    .await;
}
