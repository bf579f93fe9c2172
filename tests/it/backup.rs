//! Tests `chat backup` and `chat restore` with real nodes.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use serde_json::Value;

use crate::programs::{Workspace, path_str};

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
        .assert_error(2, &["the node's secret is not here"]);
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
    let (file, data) = (space.path("chat.backup"), space.path("n1"));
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
    refused(&[b'x'; 5000], &["wrong.backup", "no database"]);
    let log = std::fs::read(data.join("log.sqlite3")).unwrap();
    refused(&log, &["wrong.backup", "`chat backup` has not written it"]);
}
