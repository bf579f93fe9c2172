//! Tests that malformed input does not end the node's process, disturb other sessions or lose messages.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use chat_common::rng::Rng;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::support::{Client, DEADLINE, TestNode, golden_requests};

/// The number of damaged lines to send, over all connections.
const LINES: usize = 100_000;

/// The seed of the random damage to the lines; the test prints it with a failure.
const SEED: u64 = 0x5eed_0001;

/// Returns every request, aimed at the room `den` and its message `id`. Leaves out those that end the session, and
/// those that make the node wait or hash a password, because thousands of them would take minutes.
fn valid_frames(id: &Value) -> Vec<String> {
    let mut frames = golden_requests();
    frames.retain(|frame| {
        let is_slow = ["password", "new", "ticket"]
            .iter()
            .any(|field| frame.get(field).is_some());
        !is_slow && frame["type"] != "quit" && frame["type"] != "sign_out"
    });
    for frame in &mut frames {
        for (field, value) in [("room", &json!("den")), ("id", id)] {
            if let Some(present) = frame.get_mut(field) {
                present.clone_from(value);
            }
        }
    }
    frames.push(json!({"type": "ping", "x": [[{"a": [1, 2.5e300, null]}]]}));
    frames.iter().map(Value::to_string).collect()
}

fn damage(chance: &mut Rng, line: &str, other: &str) -> Vec<u8> {
    let mut bytes = line.as_bytes().to_vec();
    for _ in 0..=chance.index(3) {
        let at = chance
            .index(bytes.len().max(1))
            .min(bytes.len().saturating_sub(1));
        match chance.index(8) {
            0 => bytes[at] ^= 1 << chance.index(8),
            1 => bytes[at] = chance.index(256) as u8,
            2 => bytes.truncate(at.max(1)),
            3 => bytes.insert(at, b"{}[]\",:\\0-\xff\xfa\xf0\r\x1b"[chance.index(15)]),
            4 => drop(bytes.remove(at)),
            5 => bytes.splice(at..at, other.bytes()).for_each(drop),
            6 => bytes
                .splice(at..at, b"9999999999999999999999".iter().copied())
                .for_each(drop),
            _ => {
                let end = (at + chance.index(12)).min(bytes.len());
                let part = bytes[at..end].to_vec();
                bytes.extend(part);
            }
        }
        if bytes.is_empty() {
            bytes.push(b'x');
        }
    }
    bytes.push(b'\n');
    bytes
}

/// Counts panics in the node's own code, but not the tests' failed assertions.
fn count_panics() -> Arc<AtomicUsize> {
    let count = Arc::new(AtomicUsize::new(0));
    let counted = Arc::clone(&count);
    let before = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |info| {
        if info
            .location()
            .is_some_and(|at| !at.file().starts_with("tests/"))
        {
            counted.fetch_add(1, Ordering::SeqCst);
        }
        before(info);
    }));
    count
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hundred_thousand_damaged_lines_disturb_nobody() {
    let panics = count_panics();
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    let id = node.user_in("writer", "den").await.say("den", "x").await["id"].clone();
    let address = node.node.listen;
    let attacks = (0..4).map(|n| {
        let frames = valid_frames(&id);
        tokio::spawn(async move {
            let mut chance = Rng::new(SEED + n);
            let mut left = LINES / 4;
            while left > 0 {
                let name = format!("m{n}-{left}");
                left -= send_lines(address, &name, &frames, &mut chance, left).await;
            }
        })
    });
    let attacks: Vec<_> = attacks.collect();
    // Meanwhile two other users talk, and every message arrives.
    let mut said = 0;
    while !attacks.iter().all(|attack| attack.is_finished()) {
        let sent = alice.say("lobby", &format!("m{said}")).await;
        let shown = bob.next("new_message").await;
        assert_eq!(
            (&shown["id"], &shown["text"]),
            (&sent["id"], &json!(format!("m{said}")))
        );
        said += 1;
        // Sends slowly, because the malformed input should make up most of the traffic.
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    for attack in attacks {
        attack.await.unwrap();
    }
    assert_eq!(panics.load(Ordering::SeqCst), 0, "seed {SEED:#x}");
    let page = bob
        .request(json!({"type": "history", "room": "lobby", "limit": 1}))
        .await;
    assert_eq!(page["messages"][0]["text"], format!("m{}", said - 1));
    node.stop().await;
}

/// Sends lines over one connection until all are sent or the node closes it. Returns how many were sent.
async fn send_lines(
    address: std::net::SocketAddr,
    name: &str,
    frames: &[String],
    chance: &mut Rng,
    left: usize,
) -> usize {
    let stream = TcpStream::connect(address).await.unwrap();
    let (mut reader, mut writer) = stream.into_split();
    let reading = tokio::spawn(async move {
        let mut bytes = vec![0; 64 * 1024];
        while reader.read(&mut bytes).await.is_ok_and(|read| read > 0) {}
    });
    let hello = format!(
        "{}\n{}\n",
        json!({"type": "user_join", "name": name}),
        json!({"type": "join", "room": "den"})
    );
    let mut sent = 0;
    if writer.write_all(hello.as_bytes()).await.is_ok() {
        while sent < left {
            let mut bytes = Vec::new();
            for _ in 0..50.min(left - sent) {
                let one = chance.index(frames.len());
                let other = chance.index(frames.len());
                bytes.extend(damage(chance, &frames[one], &frames[other]));
                sent += 1;
            }
            let written = timeout(DEADLINE, writer.write_all(&bytes)).await;
            if written.expect("the node still reads").is_err() {
                break;
            }
        }
    }
    // The node responds to thousands of lines before it closes the connection, which may take long on a busy machine.
    let _ = writer.shutdown().await;
    let _ = timeout(4 * DEADLINE, reading)
        .await
        .expect("the node ends the connection");
    sent
}

#[tokio::test]
async fn an_http_request_ends_the_connection_and_does_nothing() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    for first in ["POST /send HTTP/1.1", "GET / HTTP/1.1"] {
        let mut browser = node.connect().await;
        let request = format!(
            "{first}\r\nHost: localhost\r\n\r\n{}\n{}\n",
            json!({"type": "user_join", "name": "victim"}),
            json!({"type": "join", "room": "lobby"}),
        );
        browser.write(request.as_bytes()).await;
        assert_eq!(browser.read_to_end().await, Vec::<Value>::new());
    }
    assert!(alice.drain_frames().await.is_empty(), "nobody came");
}

#[tokio::test]
async fn a_line_sent_byte_by_byte_with_telnet_commands_is_understood() {
    let node = TestNode::start().await;
    let mut client = node.connect().await;
    let line =
        b"\xff\xfc\x1f{\"type\":\xff\xf1\"ping\",\xff\xfa\x1f\x00\x50\xff\xf0\"re\":5}\r\n\n  \n";
    for byte in line {
        client.write(&[*byte]).await;
    }
    assert_eq!(client.next("pong").await["re"], 5);
}

#[tokio::test]
async fn a_client_that_closes_its_sending_side_still_gets_responses() {
    let node = TestNode::start().await;
    let mut script = Client::connect(node.node.listen).await;
    let lines = [
        json!({"type": "user_join", "name": "cron"}),
        json!({"type": "join", "room": "ops"}),
        json!({"type": "send", "room": "ops", "text": "done"}),
    ];
    let lines: String = lines.iter().map(|line| format!("{line}\n")).collect();
    script.write(lines.as_bytes()).await;
    script.close_write().await;
    let kinds: Vec<Value> = script
        .read_to_end()
        .await
        .iter()
        .map(|f| f["type"].clone())
        .collect();
    assert!(kinds.contains(&json!("sent")), "{kinds:?}");
}
