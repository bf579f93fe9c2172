//! Tests the node as a separate process: what happens when it is killed or meets a limit of the system.

use std::collections::BTreeSet;
use std::io::{BufRead, BufReader};
use std::net::SocketAddr;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use chat_common::starttls;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::support::cluster::wait_until;
use crate::support::programs::{Workspace, path_str};
use crate::support::{Client, DEADLINE, test_secret_text};

/// A running `chat-node`; killed when dropped.
struct Process {
    child: Child,
    listen: SocketAddr,
}

impl Process {
    /// Starts the node through a shell that first runs the shell commands in `before`.
    fn start(folder: &Path, before: &str) -> Process {
        let shell = format!("{before} exec \"$0\" \"$@\"");
        let data = folder.join("n1");
        let mut child = Command::new("sh")
            .args(["-c", &shell, env!("CARGO_BIN_EXE_chat-node")])
            .args([
                "--name",
                "n1",
                "--listen",
                "127.0.0.1:0",
                "--peer",
                "127.0.0.1:0",
            ])
            .args(["--rate", "0", "--ready-fd", "1", "--data"])
            .arg(data)
            .env("CHAT_SECRET_KEY", test_secret_text(b's'))
            .env("XDG_CONFIG_HOME", folder)
            .env("XDG_DATA_HOME", folder)
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .unwrap();
        let mut line = String::new();
        let stdout = child.stdout.take().unwrap();
        BufReader::new(stdout).read_line(&mut line).unwrap();
        let ready: Value = serde_json::from_str(&line).unwrap();
        let listen = ready["nodes"][0]["listen"]
            .as_str()
            .unwrap()
            .parse()
            .unwrap();
        Process { child, listen }
    }

    fn open_sockets(&self) -> usize {
        let folder = format!("/proc/{}/fd", self.child.id());
        let files = std::fs::read_dir(folder).unwrap();
        files
            .filter_map(|file| std::fs::read_link(file.unwrap().path()).ok())
            .filter(|to| to.to_string_lossy().starts_with("socket:"))
            .count()
    }

    fn kill(mut self) {
        self.child.kill().unwrap();
        self.child.wait().unwrap();
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn send(n: usize) -> Value {
    json!({"type": "send", "room": "lobby", "text": format!("m{n}"), "nonce": format!("n{n}")})
}

#[tokio::test]
async fn a_killed_node_keeps_acknowledged_messages_and_stores_resent_messages_once() {
    let folder = TempDir::new().unwrap();
    let node = Process::start(folder.path(), "");
    let mut alice = Client::connect(node.listen).await;
    let token = alice.user_join(json!({"name": "alice"})).await["token"].clone();
    alice.join("lobby").await;
    let lines: String = (0..1000).map(|n| format!("{}\n", send(n))).collect();
    alice.write(lines.as_bytes()).await;
    // Kills the node after 300 acknowledgements, while it is still storing hundreds of other messages.
    let mut acknowledged = BTreeSet::new();
    while acknowledged.len() < 300 {
        acknowledged.insert(
            alice.next("sent").await["nonce"]
                .as_str()
                .unwrap()
                .to_owned(),
        );
    }
    node.kill();
    while let Some(frame) = alice.next_any().await {
        if frame["type"] == "sent" {
            acknowledged.insert(frame["nonce"].as_str().unwrap().to_owned());
        }
    }

    let node = Process::start(folder.path(), "");
    let mut alice = Client::connect(node.listen).await;
    alice.user_join(json!({"token": token})).await;
    alice.join("lobby").await;
    let kept = nonces(&mut alice).await;
    assert!(acknowledged.iter().all(|nonce| kept.contains(nonce)));
    for n in 0..1000 {
        alice.send(send(n)).await;
    }
    for _ in 0..1000 {
        alice.next("sent").await;
    }
    let expected: Vec<String> = (0..1000).map(|n| format!("n{n}")).collect();
    assert_eq!(nonces(&mut alice).await, expected);
}

/// Returns the nonces of all messages in the lobby, in order.
async fn nonces(client: &mut Client) -> Vec<String> {
    let mut found = Vec::new();
    let mut after = json!(0);
    loop {
        let ask = json!({"type": "history", "room": "lobby", "after": after, "limit": 200});
        let page = client.request(ask).await;
        let messages = page["messages"].as_array().unwrap();
        found.extend(
            messages
                .iter()
                .map(|m| m["nonce"].as_str().unwrap().to_owned()),
        );
        if page["more"] == false {
            return found;
        }
        after = messages.last().unwrap()["ts"].clone();
    }
}

/// Opens the node's database from outside, as `sqlite3` or a backup program would, and counts its tables.
fn count_tables(file: &Path) -> rusqlite::Result<i64> {
    let count = "SELECT count(*) FROM sqlite_schema";
    rusqlite::Connection::open(file)?.query_row(count, [], |row| row.get(0))
}

#[tokio::test]
async fn other_programs_may_look_into_the_files_of_a_running_node() {
    let folder = TempDir::new().unwrap();
    let node = Process::start(folder.path(), "");
    let mut alice = Client::connect(node.listen).await;
    let token = alice.user_join(json!({"name": "alice"})).await["token"].clone();
    alice.join("lobby").await;
    let done = Arc::new(AtomicBool::new(false));
    let index = folder.path().join("n1/search.sqlite3");
    wait_until("the search index is made", async || {
        index.exists() && count_tables(&index).is_ok_and(|tables| tables > 0)
    })
    .await;
    let looking = ["log.sqlite3", "search.sqlite3"].map(|file| {
        let file = folder.path().join("n1").join(file);
        let done = Arc::clone(&done);
        std::thread::spawn(move || {
            while !done.load(Ordering::Relaxed) {
                assert!(count_tables(&file).unwrap() > 0);
            }
        })
    });
    for n in 0..500 {
        alice.request(send(n)).await;
    }
    done.store(true, Ordering::Relaxed);
    for looking in looking {
        looking.join().unwrap();
    }
    // When another program closes the database, SQLite must not delete the node's write-ahead log, which may contain
    // the newest messages. So the test checks that all messages are still there after a restart.
    node.kill();
    let node = Process::start(folder.path(), "");
    let mut alice = Client::connect(node.listen).await;
    alice.user_join(json!({"token": token})).await;
    alice.join("lobby").await;
    let said: Vec<String> = (0..500).map(|n| format!("n{n}")).collect();
    assert_eq!(nonces(&mut alice).await, said);
}

#[tokio::test]
async fn a_node_survives_running_out_of_file_descriptors() {
    let folder = TempDir::new().unwrap();
    let node = Process::start(folder.path(), "ulimit -n 64;");
    let mut alice = Client::connect(node.listen).await;
    alice.user_join(json!({"name": "alice"})).await;
    alice.join("lobby").await;
    // Opens more connections than the node has file descriptors for. The kernel queues the rest.
    let mut crowd = Vec::new();
    for _ in 0..100 {
        crowd.push(TcpStream::connect(node.listen).await.unwrap());
    }
    assert_eq!(alice.say("lobby", "still here").await["type"], "sent");
    drop(crowd);
    let mut late = timeout(DEADLINE, Client::connect(node.listen))
        .await
        .unwrap();
    assert_eq!(late.request(json!({"type": "ping"})).await["type"], "pong");
}

#[tokio::test]
async fn connections_reset_during_a_response_leave_no_open_sockets_or_users() {
    let folder = TempDir::new().unwrap();
    let node = Process::start(folder.path(), "");
    let mut bob = Client::connect(node.listen).await;
    bob.user_join(json!({"name": "bob"})).await;
    bob.join("lobby").await;
    let before = node.open_sockets();
    let said = (0..20).map(|n| format!("{}\n", send(n)));
    let lines =
        "{\"type\":\"user_join\",\"name\":\"eve\"}\n{\"type\":\"join\",\"room\":\"lobby\"}\n";
    let lines = lines.to_owned() + &said.collect::<String>();
    for _ in 0..50 {
        let mut stream = TcpStream::connect(node.listen).await.unwrap();
        socket2::SockRef::from(&stream)
            .set_linger(Some(Duration::ZERO))
            .unwrap();
        stream.write_all(lines.as_bytes()).await.unwrap();
        // The stream is dropped after this pause. That resets the connection while the node is still handling the
        // messages.
        tokio::time::sleep(Duration::from_micros(500)).await;
    }
    let gone = timeout(DEADLINE, async {
        while node.open_sockets() > before {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    });
    assert!(
        gone.await.is_ok(),
        "{} sockets more",
        node.open_sockets() - before
    );
    let here = bob.request(json!({"type": "who", "room": "lobby"})).await;
    assert_eq!(here["total"], 1, "{here}");
}

/// Leaves out the code, of which the first TLS session loads more.
fn resident_bytes(node: &Process) -> u64 {
    let status = std::fs::read_to_string(format!("/proc/{}/status", node.child.id())).unwrap();
    let line = status.lines().find(|line| line.starts_with("RssAnon:"));
    let kilobytes = line.unwrap().split_whitespace().nth(1).unwrap();
    kilobytes.parse::<u64>().unwrap() * 1024
}

/// Opens a session with the flag `brief`, so that the node neither shows the session to other users nor stores it.
async fn open_session(node: &Process, secured: bool) -> Box<dyn Stream> {
    let mut stream = TcpStream::connect(node.listen).await.unwrap();
    starttls::read_greeting(&mut stream).await.unwrap();
    let mut client: Box<dyn Stream> = if secured {
        Box::new(starttls::secure(stream).await.unwrap().0)
    } else {
        Box::new(stream)
    };
    let join = br#"{"type":"user_join","name":"idle","brief":true}"#;
    client
        .write_all(&[join, &b"\n"[..]].concat())
        .await
        .unwrap();
    let mut received = String::new();
    while !received.contains(r#""type":"session""#) {
        let mut buffer = [0; 4096];
        let count = client.read(&mut buffer).await.unwrap();
        assert!(count > 0, "{received}");
        received += std::str::from_utf8(&buffer[..count]).unwrap();
    }
    client
}

#[tokio::test]
async fn an_idle_session_inside_tls_takes_at_most_6_kib_more() {
    // All connections have to fit into the usual limit of 1024 open files.
    const SESSIONS: u64 = 300;
    let folder = tempfile::tempdir().unwrap();
    let node = Process::start(folder.path(), "");
    let mut idle = Vec::new();
    let mut bytes = Vec::new();
    // The first round is a warm-up. Its sessions reuse memory that the node freed after starting, so this round
    // measures too few bytes.
    for secured in [false, true, false] {
        let before = resident_bytes(&node);
        for _ in 0..SESSIONS {
            idle.push(open_session(&node, secured).await);
        }
        bytes.push((resident_bytes(&node) - before) / SESSIONS);
    }
    println!(
        "bytes of a session: {} inside TLS, {} in plain text",
        bytes[1], bytes[2]
    );
    assert!(bytes[1] <= bytes[2] + 6 * 1024, "{bytes:?}");
}

trait Stream: AsyncRead + AsyncWrite + Unpin {}

impl<T: AsyncRead + AsyncWrite + Unpin> Stream for T {}

#[tokio::test]
async fn a_node_serves_more_connections_than_the_soft_limit_of_its_shell_allows() {
    let folder = TempDir::new().unwrap();
    let node = Process::start(folder.path(), "ulimit -S -n 64;");
    let mut clients = Vec::new();
    for _ in 0..100 {
        let mut client = TcpStream::connect(node.listen).await.unwrap();
        let greeting = timeout(DEADLINE, client.read_u8()).await;
        assert!(
            matches!(greeting, Ok(Ok(_))),
            "{} were greeted",
            clients.len()
        );
        clients.push(client);
    }
}

#[test]
fn commands_reach_a_node_whose_data_folder_is_too_deep_for_the_address_of_a_socket() {
    let workspace = Workspace::new();
    let folder = workspace.path(&"deep".repeat(40));
    let node = Process::start(&folder, "");
    let data = folder.join("n1");
    let invite = |data| workspace.run("chat", &["invitation", "create", "--data", path_str(data)]);
    invite(&data).assert_success();
    invite(&folder).assert_success();
    node.kill();
    invite(&data).assert_error(1, &["no node runs"]);
}
