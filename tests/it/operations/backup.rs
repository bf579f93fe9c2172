//! Tests `chat backup` and `chat restore` with real nodes.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use chat_node::store::backup;
use serde_json::{Value, json};

use crate::support::programs::{Workspace, path_str};
use crate::support::{TestNode, fill_with_tail};

/// Returns the newest messages in the room `ops`, each as its author's user id and its text.
fn newest(space: &Workspace, address: &str) -> Vec<(String, String)> {
    let tail = ["tail", "--node", address, "--room", "ops", "--json"];
    let lines = space.run("chat", &tail).assert_success();
    let message = |line: &str| {
        let message: Value = serde_json::from_str(line).unwrap();
        let field = |name: &str| message[name].as_str().unwrap().to_owned();
        (field("uid"), field("text"))
    };
    lines.lines().map(message).collect()
}

#[test]
fn after_everything_is_lost_a_new_node_begins_with_the_backup() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let address = node.address();
    let send = |address: &str, text: &str| {
        let arguments = ["send", "--node", address, "--room", "ops", text];
        space.run("chat", &arguments).assert_success();
    };
    send(&address, "the old machine");
    let file = space.path("chat.backup");
    let data = space.path("n1");
    let save = ["backup", path_str(&file), "--data", path_str(&data)];
    let said = space.run("chat", &save).assert_success();
    assert!(said.contains("with the cluster's secret"), "{said}");
    assert_private(&file);
    space
        .run("chat", &save)
        .assert_error(1, &["chat.backup", "exists already"]);
    send(&address, "after the backup");
    // `chat backup` refuses a `--secret-file` that holds another cluster's secret.
    let wrong = space.path("other-secret");
    std::fs::write(&wrong, "another secret of at least 32 bytes").unwrap();
    set_mode(&wrong, 0o600);
    let other = space.path("other.backup");
    let save = ["backup", path_str(&other), "--data", path_str(&data)];
    let with_wrong_secret = ["--secret-file", path_str(&wrong)];
    space
        .run("chat", &[&save[..], &with_wrong_secret].concat())
        .assert_error(2, &["does not contain this node's secret"]);
    node.stop();
    std::fs::remove_dir_all(&data).unwrap();

    set_mode(&file, 0o400);
    let folder = space.path("restored");
    let restore = ["restore", path_str(&file), "--data", path_str(&folder)];
    let said = space.run("chat", &restore).assert_success();
    assert!(said.contains("chat-node --name n1"), "{said}");
    space
        .run("chat", &restore)
        .assert_error(1, &["restored is not empty"]);
    let secret = folder.join("secret");
    assert_private(&secret);
    let node = space.start(
        "chat-node",
        &[
            "--name",
            "n1",
            "--listen",
            "127.0.0.1:0",
            "--peer",
            "127.0.0.1:0",
            "--data",
            path_str(&folder),
            "--secret-file",
            path_str(&secret),
        ],
    );
    let address = node.address();
    send(&address, "the new machine");
    let found = newest(&space, &address);
    let texts: Vec<&str> = found.iter().map(|(_, text)| text.as_str()).collect();
    assert_eq!(texts, ["the old machine", "the new machine"]);
    // The restore includes the cluster's secret, so the client's saved token still identifies the same user.
    assert_eq!(found[0].0, found[1].0);
    node.stop();
}

fn set_mode(file: &Path, mode: u32) {
    std::fs::set_permissions(file, Permissions::from_mode(mode)).unwrap();
}

fn assert_private(file: &Path) {
    let mode = std::fs::metadata(file).unwrap().permissions().mode();
    assert_eq!(mode & 0o777, 0o600, "{}", file.display());
}

#[test]
fn a_damaged_or_foreign_file_is_refused_by_name() {
    let space = Workspace::new();
    let node = space.node("n1", &[]);
    let file = space.path("chat.backup");
    let data = space.path("n1");
    let save = ["backup", path_str(&file), "--data", path_str(&data)];
    space
        .run("chat", &[&save[..], &["--without-secret"]].concat())
        .assert_success();
    node.stop();
    let refused = |content: &[u8], words: &[&str]| {
        let wrong = space.path("wrong.backup");
        std::fs::write(&wrong, content).unwrap();
        let folder = space.path("restored");
        let restore = ["restore", path_str(&wrong), "--data", path_str(&folder)];
        space.run("chat", &restore).assert_error(1, words);
        assert!(!folder.exists());
    };
    let whole = std::fs::read(&file).unwrap();
    refused(
        &whole[..whole.len() - 5000],
        &["wrong.backup", "was cut short"],
    );
    refused(b"From: alice", &["wrong.backup", "too short"]);
    refused(&[b'x'; 5000], &["wrong.backup", "not a database"]);
    let log = std::fs::read(data.join("log.sqlite3")).unwrap();
    refused(&log, &["wrong.backup", "`chat backup` has not written it"]);
}

/// Returns a stopped node's folder, whose log has many pages of messages in `ops`.
async fn filled_folder() -> tempfile::TempDir {
    let node = TestNode::start().await;
    fill_with_tail(&node.node, "ops", 0..150, &" and so on".repeat(20)).await;
    node.node.stop().await;
    node.folder
}

fn position(bytes: &[u8], text: &str) -> Option<usize> {
    bytes
        .windows(text.len())
        .rposition(|part| part == text.as_bytes())
}

#[tokio::test]
async fn a_changed_bit_anywhere_in_a_backup_is_refused() {
    let folder = filled_folder().await;
    let file = folder.path().join("backup");
    backup::save(
        &folder.path().join("n1"),
        &file,
        Some(b"secret"),
        &mut |_| {},
    )
    .unwrap();
    let whole = std::fs::read(&file).unwrap();
    let checksum = whole.len() - 4096;
    let label = position(&whole, "others TEXT").unwrap();
    let places = (0..100)
        .chain(checksum..checksum + 130)
        .chain(label..label + 6);
    for at in places
        .chain((0..whole.len()).step_by(1009))
        .chain([whole.len() - 1])
    {
        let mut changed = whole.clone();
        changed[at] ^= 1 << (at % 8);
        std::fs::write(&file, changed).unwrap();
        assert!(backup::check(&file).is_err(), "byte {at}");
    }
    let longer = [&whole[..], b"\n"].concat();
    for wrong in [&whole[..checksum], &whole[..whole.len() - 1], &longer] {
        std::fs::write(&file, wrong).unwrap();
        assert!(backup::check(&file).is_err(), "{} bytes", wrong.len());
    }
    std::fs::write(&file, whole).unwrap();
    assert_eq!(backup::check(&file).unwrap().node, "n1");
}

#[tokio::test]
async fn a_backup_has_no_deleted_rows() {
    let folder = filled_folder().await;
    let space = Workspace::new();
    let data = folder.path().join("n1");
    let file = space.path("backup");
    let log = rusqlite::Connection::open(data.join("log.sqlite3")).unwrap();
    let delete = "PRAGMA secure_delete = OFF; INSERT INTO meta VALUES ('k', 'a deleted row'); \
                  DELETE FROM meta WHERE key = 'k'";
    log.execute_batch(delete).unwrap();
    backup::save(&data, &file, None, &mut |_| {}).unwrap();
    assert_eq!(
        position(&std::fs::read(&file).unwrap(), "deleted row"),
        None
    );
}

#[tokio::test]
async fn a_node_with_a_damaged_page_says_so_and_is_not_backed_up() {
    let folder = filled_folder().await;
    let data = folder.path().join("n1");
    let file = folder.path().join("backup");
    let mut bytes = std::fs::read(data.join("log.sqlite3")).unwrap();
    let page = position(&bytes, "entry 120 ").unwrap() / 4096 * 4096;
    bytes[page..page + 4096].fill(0);
    std::fs::write(data.join("log.sqlite3"), bytes).unwrap();
    let error = backup::save(&data, &file, None, &mut |_| {})
        .unwrap_err()
        .to_string();
    assert!(
        error.contains("is damaged") && error.contains("another node"),
        "{error}"
    );
    assert!(!file.exists());

    let node = chat_node::Node::start(crate::support::config(&folder))
        .await
        .unwrap();
    let node = TestNode { node, folder };
    let mut reader = node.connect().await;
    reader
        .user_join(json!({"name": "olga", "admin": node.admin_token()}))
        .await;
    let newest = reader
        .request(json!({"type": "join", "room": "ops", "limit": 200}))
        .await;
    assert_eq!(newest["more"], true, "{newest}");
    let before = &newest["messages"][0]["ts"];
    let answer = reader
        .request(json!({"type": "history", "room": "ops", "before": before, "limit": 200}))
        .await;
    assert!(
        answer.to_string().contains("the log is damaged"),
        "{answer}"
    );
    let stats = reader.request(json!({"type": "stats"})).await;
    let alarm = stats["figures"][0]["alarms"][0].as_str().unwrap();
    assert!(
        alarm.contains("damaged") && alarm.contains("chat restore"),
        "{alarm}"
    );
    node.stop().await;
}

#[tokio::test]
async fn a_log_that_is_empty_or_cut_never_starts() {
    let folder = filled_folder().await;
    let log = folder.path().join("n1/log.sqlite3");
    let whole = std::fs::read(&log).unwrap();
    let lengths = [
        0,
        1,
        100,
        4096,
        whole.len() / 2,
        whole.len() - 4096,
        whole.len() - 1,
    ];
    for length in lengths.into_iter().chain([0]) {
        std::fs::write(&log, &whole[..length]).unwrap();
        let started = chat_node::Node::start(crate::support::config(&folder)).await;
        let error = started.map(|_| length).unwrap_err().to_string();
        assert!(
            error.contains("chat restore") && error.contains("--join"),
            "{error}"
        );
        assert_eq!(std::fs::read(&log).unwrap().len(), length);
    }
}

#[test]
fn a_fresh_volume_counts_as_empty_and_the_printed_command_can_be_pasted() {
    let space = Workspace::new();
    let one = space.node("n1", &[]);
    let _two = space.node("n2", &["--join", &one.peer_address()]);
    let data = space.path("n2");
    let volume = space.path("my volume");
    std::fs::create_dir_all(volume.join("lost+found")).unwrap();
    let deadline = std::time::Instant::now() + crate::support::programs::DEADLINE;
    let knows_n1 =
        || std::fs::read_to_string(data.join("nodes.json")).is_ok_and(|seen| seen.contains("n1"));
    while !knows_n1() {
        assert!(std::time::Instant::now() < deadline, "n2 saves no peer");
        std::thread::park_timeout(std::time::Duration::from_millis(20));
    }
    let file = space.path("backup");
    space
        .run(
            "chat",
            &["backup", path_str(&file), "--data", path_str(&data)],
        )
        .assert_success();
    let restore = ["restore", path_str(&file), "--data", path_str(&volume)];
    let said = space.run("chat", &restore).assert_success();
    let volume = volume.display();
    let peer = one.peer_address();
    let command = format!(
        "chat-node --name n2 --data '{volume}' --secret-file '{volume}/secret' --join {peer} --config '{volume}/config.toml'\n"
    );
    assert!(said.ends_with(&command), "{said}");
}

#[tokio::test]
async fn a_log_with_an_unreadable_decision_is_not_backed_up() {
    let node = TestNode::start().await;
    crate::support::people::ranked(&node, "olga", "owner").await;
    node.node.stop().await;
    let data = node.folder.path().join("n1");
    let file = node.folder.path().join("backup");
    let log = rusqlite::Connection::open(data.join("log.sqlite3")).unwrap();
    log.execute_batch("UPDATE facts SET json = substr(json, 2)")
        .unwrap();
    let error = backup::save(&data, &file, None, &mut |_| {}).unwrap_err();
    assert!(
        matches!(error, backup::BackupError::Damaged { .. }),
        "{error}"
    );
}

#[tokio::test]
async fn a_backup_rebuilds_an_index_that_has_lost_a_row_but_fails_if_the_messages_have_lost_one() {
    for (trees, is_saved) in [
        (&["events_by_room"][..], true),
        (&["events_by_room", "events"], false),
    ] {
        let folder = filled_folder().await;
        let data = folder.path().join("n1");
        let log = data.join("log.sqlite3");
        let conn = rusqlite::Connection::open(&log).unwrap();
        let select = "SELECT rootpage FROM sqlite_schema WHERE name = ?1";
        let root = |tree: &&str| conn.query_row(select, [tree], |row| row.get(0)).unwrap();
        let roots = Vec::<u32>::from_iter(trees.iter().map(root));
        drop(conn);
        let mut bytes = std::fs::read(&log).unwrap();
        for &root in &roots {
            // By SQLite's file format, an interior page begins with 2, and names its last child at offset 8.
            let mut page = (root as usize - 1) * 4096;
            while bytes[page] == 2 {
                let child = u32::from_be_bytes(bytes[page + 8..page + 12].try_into().unwrap());
                page = (child as usize - 1) * 4096;
            }
            let cells = u16::from_be_bytes([bytes[page + 3], bytes[page + 4]]);
            bytes[page + 3..page + 5].copy_from_slice(&(cells - 1).to_be_bytes());
        }
        if !is_saved {
            // An unreadable index cannot show what the table has lost.
            bytes[(roots[0] as usize - 1) * 4096..][..4096].fill(0);
        }
        std::fs::write(&log, bytes).unwrap();
        let saved = backup::save(&data, &folder.path().join("backup"), None, &mut |_| {});
        assert_eq!(saved.is_ok(), is_saved, "{saved:?}");
    }
}
