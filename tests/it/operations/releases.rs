//! Opens the data folder, the backup and the client's folder that each release has written. The samples are in
//! `tests/releases/`, together with the answers that the release's own node gave.

use std::fs::{self, File};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use chat_node::store::{ManualClock, Store};
use chat_node::{Node, Tuning};
use chat_protocol::Ts;
use chat_protocol::cluster_secret::Secret;
use chat_protocol::fact::{Change, Fact};
use chat_protocol::peer::Piece;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::messages::erasing::wait_gone;
use crate::support::cluster::wait_until;
use crate::support::programs::{Workspace, path_str};
use crate::support::terminal::{HomeDir, Terminal};
use crate::support::web::{bridge_with, request};
use crate::support::{Client, config, texts};

/// A release's `expected.json`. Its optional parts are missing if the release lacked the feature.
#[derive(Deserialize)]
struct Expected {
    secret: String,
    /// The node's address, which the client's files name.
    address: String,
    /// The time of the answers.
    time: Ts,
    /// For each connection, its requests, each followed by its answer.
    sessions: Vec<Vec<Value>>,
    pieces: Vec<Piece>,
    client: ClientFiles,
    webhook: Option<String>,
    file: Option<Upload>,
    /// This log was imported into the room `history`.
    irc_log: Option<String>,
}

#[derive(Deserialize)]
struct ClientFiles {
    name: String,
    uid: String,
    /// The name under which the chat is saved.
    chat: Option<String>,
    room: String,
    draft: String,
    unsent: String,
}

#[derive(Deserialize)]
struct Upload {
    link: String,
    text: String,
}

/// A sample, and the workspace into which a test unpacks it.
struct Sample {
    folder: PathBuf,
    expected: Expected,
    space: Workspace,
}

/// Returns the samples one by one, and names each in the test's output.
fn samples() -> impl Iterator<Item = Sample> {
    let releases = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/releases");
    let entries = fs::read_dir(releases).unwrap();
    let mut folders = Vec::from_iter(entries.map(|entry| entry.unwrap().path()));
    folders.retain(|folder| folder.join("expected.json").exists());
    folders.sort();
    assert!(!folders.is_empty());
    folders.into_iter().map(|folder| {
        println!("the sample in {}", folder.display());
        let expected = fs::read(folder.join("expected.json")).unwrap();
        Sample {
            folder,
            expected: serde_json::from_slice(&expected).unwrap(),
            space: Workspace::new(),
        }
    })
}

impl Sample {
    fn data(&self) -> PathBuf {
        config(&self.space.folder).data
    }

    fn secret(&self) -> Secret {
        Secret::new(self.expected.secret.as_bytes()).unwrap()
    }

    fn unpack(&self, archive: &str, target: &Path) {
        let file = File::open(self.folder.join(archive)).unwrap();
        zip::ZipArchive::new(file).unwrap().extract(target).unwrap();
    }

    /// The node's clock shows the sample's time, so that no token or message has expired since.
    async fn start_node(&self) -> Node {
        let mut config = config(&self.space.folder);
        config.secret = self.secret();
        let tuning = Tuning {
            clock_error_us: self.expected.time.0 - jiff::Timestamp::now().as_microsecond(),
            ..Tuning::default()
        };
        Node::start_built_in(config, tuning, &[]).await.unwrap()
    }

    /// Opens only the store, because a node would erase texts that the release has kept, which changes the hashes.
    async fn check_hashes(&self) {
        let clock = ManualClock::at(self.expected.time);
        let marks = self.space.path("marks");
        let (store, _commits) = Store::open(&self.data(), &marks, "n1", clock).unwrap();
        assert_eq!(store.held().len(), self.expected.pieces.len());
        for piece in &self.expected.pieces {
            assert_eq!(store.held().get(&piece.origin), piece.up_to);
            let hash = store.read_blocking(|log| log.hash(&piece.origin, piece.after, piece.up_to));
            assert_eq!(hash.unwrap(), piece.hash, "{}", piece.origin);
        }
        store.close().await;
    }

    async fn check_answers(&self, node: &Node) {
        for session in &self.expected.sessions {
            let mut client = Client::connect(node.listen).await;
            for [request, expected] in session.as_chunks().0 {
                let mut answer = Value::Null;
                wait_until("the search index is complete", async || {
                    answer = client.request(request.clone()).await;
                    answer["indexed"] != false
                })
                .await;
                assert!(
                    includes(&answer, expected),
                    "request:  {request}\nexpected: {expected}\nanswer:   {answer}"
                );
            }
        }
    }

    fn check_file(&self, node: &Node) {
        if let Some(Upload { link, text }) = &self.expected.file {
            let address = node.listen.to_string();
            let get = ["get", link, "--node", &address, "--output", "-"];
            assert_eq!(self.space.run("chat", &get).assert_success(), *text);
        }
    }
}

/// Returns whether the values are equal, except that the objects of `answer` may have more fields.
fn includes(answer: &Value, expected: &Value) -> bool {
    match (answer, expected) {
        (Value::Object(answer), Value::Object(expected)) => {
            expected.iter().all(|(key, expected)| {
                answer
                    .get(key)
                    .is_some_and(|field| includes(field, expected))
            })
        }
        (Value::Array(answer), Value::Array(expected)) => {
            let answer = stable_items(answer);
            let expected = stable_items(expected);
            let mut pairs = answer.iter().zip(&expected);
            answer.len() == expected.len() && pairs.all(|(item, expected)| includes(item, expected))
        }
        _ => answer == expected,
    }
}

/// Leaves out the conversation with the app `alarms`, in which a starting node may write. Sorts a list of people by
/// their ids, because the node orders them by their last visit.
fn stable_items(items: &[Value]) -> Vec<&Value> {
    let mut items = Vec::from_iter(items.iter().filter(|item| item["room"] != "@alarms"));
    if items.iter().all(|item| item["name"].is_string()) {
        items.sort_by_key(|person| person["uid"].as_str());
    }
    items
}

async fn reader_in(node: &Node, room: &str) -> Client {
    let mut reader = Client::connect(node.listen).await;
    reader.user_join(json!({"name": "reader"})).await;
    reader.join(room).await;
    reader
}

async fn history(reader: &mut Client, room: &str) -> Value {
    reader
        .request(json!({"type": "history", "room": room}))
        .await
}

/// A real node keeps its address through an upgrade, but the test's node has any free port.
fn replace_address(folder: &Path, old: &str, new: SocketAddr) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            replace_address(&path, old, new);
        } else {
            let text = fs::read_to_string(&path).unwrap();
            fs::write(&path, text.replace(old, &new.to_string())).unwrap();
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_gives_the_same_answers_from_the_data_folder_of_each_release() {
    for sample in samples() {
        sample.unpack("data.zip", &sample.data());
        let node = sample.start_node().await;
        sample.check_answers(&node).await;
        sample.check_file(&node);
        node.stop().await;
    }
}

#[tokio::test]
async fn the_logs_of_each_release_keep_their_hashes() {
    for sample in samples() {
        sample.unpack("data.zip", &sample.data());
        sample.check_hashes().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_backup_of_each_release_is_restored_whole() {
    for sample in samples().filter(|sample| sample.folder.join("backup.zip").exists()) {
        sample.unpack("backup.zip", sample.space.folder.path());
        let backup = sample.space.path("chat.backup");
        let data = sample.data();
        let restore = ["restore", path_str(&backup), "--data", path_str(&data)];
        let restored = sample.space.run("chat", &restore);
        let lacks_checksum = sample.folder.ends_with("0.2.0");
        assert_eq!(restored.err.contains("has no checksum"), lacks_checksum);
        restored.assert_success();
        sample.check_hashes().await;
        let node = sample.start_node().await;
        sample.check_answers(&node).await;
        sample.check_file(&node);
        node.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn texts_that_were_deleted_under_any_release_leave_its_files() {
    for sample in samples() {
        sample.unpack("data.zip", &sample.data());
        let node = sample.start_node().await;
        wait_gone(&sample.data(), "obsolete").await;
        node.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_webhook_url_of_each_release_still_posts() {
    for sample in samples() {
        let Some(token) = &sample.expected.webhook else {
            continue;
        };
        sample.unpack("data.zip", &sample.data());
        let node = sample.start_node().await;
        let mut reader = reader_in(&node, "ops").await;
        let bridge = bridge_with(&[node.listen], |config| config.secret = sample.secret()).await;
        let post = format!("POST /hook/{token}");
        let answer = request(bridge.address, &post, &[], r#"{"text":"disk full"}"#).await;
        assert_eq!(answer.status, 200);
        assert_eq!(reader.next("new_message").await["from"], "alerts");
        bridge.stop().await;
        node.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_second_import_does_not_repeat_the_messages_that_a_release_has_imported() {
    for sample in samples() {
        let Some(text) = &sample.expected.irc_log else {
            continue;
        };
        let data = sample.data();
        sample.unpack("data.zip", &data);
        let node = sample.start_node().await;
        let mut reader = reader_in(&node, "history").await;
        let mut expected = texts(&history(&mut reader, "history").await);
        expected.push("a later line".to_owned());
        let log = sample.space.path("#history.log");
        fs::write(&log, format!("{text}09:03 <grace> a later line\n")).unwrap();
        let import = ["import", "irc", path_str(&log), "--data", path_str(&data)];
        sample.space.run("chat", &import).assert_success();
        assert_eq!(texts(&history(&mut reader, "history").await), expected);
        node.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_terminal_client_keeps_the_account_draft_and_unsent_message_of_each_release() {
    for sample in samples() {
        sample.unpack("data.zip", &sample.data());
        let node = sample.start_node().await;
        let client = &sample.expected.client;
        let mut reader = reader_in(&node, &client.room).await;

        let home = HomeDir::new();
        sample.unpack("client.zip", home.path());
        replace_address(home.path(), &sample.expected.address, node.listen);
        let address = node.listen.to_string();
        let arguments = match &client.chat {
            Some(chat) => vec![chat.clone()],
            None => vec![address, "--name".to_owned(), client.name.clone()],
        };
        let state = home.path().join(".local/state");
        let variables = [("XDG_STATE_HOME", path_str(&state))];
        let mut terminal = Terminal::run(&home, &arguments, (100, 24), &variables);

        terminal.wait_for_text(&format!("> {}", client.draft));
        let sent = reader.next("new_message").await;
        assert_eq!(sent["text"], client.unsent);
        assert_eq!(sent["uid"], client.uid);
        drop(terminal);
        node.stop().await;
    }
}

/// The store would take other bytes for an erasure, and nodes of two versions would store different rows.
#[test]
fn this_version_writes_each_stored_fact_as_the_release_did() {
    for sample in samples() {
        sample.unpack("data.zip", &sample.data());
        let conn = rusqlite::Connection::open(sample.data().join("log.sqlite3")).unwrap();
        // Version 0.1.0 had no facts.
        if !conn.table_exists(None, "facts").unwrap() {
            continue;
        }
        let mut select = conn.prepare("SELECT json FROM facts").unwrap();
        for row in select.query_map([], |row| row.get::<_, String>(0)).unwrap() {
            let row = row.unwrap();
            let mut fact: Fact = serde_json::from_str(&row).unwrap();
            assert!(
                !fact
                    .changes
                    .iter()
                    .any(|change| matches!(change, Change::Unknown(_))),
                "{row}"
            );
            // This drops any JSON that the list has kept.
            fact.changes = fact.changes.to_vec().into();
            // A row may begin with a checksum.
            let json = serde_json::to_string(&fact).unwrap();
            assert!(row.ends_with(&json[1..]), "{row}\n{json}");
        }
    }
}
