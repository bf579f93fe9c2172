//! Tests clients that connect to a node from another machine: they use TLS, remember the cluster's key, and refuse any
//! other key.

use std::sync::Arc;

use chat_client::{Client, ClientEvent, Options};
use chat_common::starttls::ClusterKey;
use chat_node::Tuning;
use chat_protocol::UserName;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;
use tokio::task::spawn_blocking;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;

use crate::support::programs::{ProgramOutput, Workspace};
use crate::support::relay::Relay;
use crate::support::remote_machine::RemoteMachine;
use crate::support::{DEADLINE, TestNode, test_secret};

async fn node_on(machine: &RemoteMachine, secret: u8) -> TestNode {
    let change = |config: &mut chat_node::Config| {
        config.listen = (machine.here, 0).into();
        config.secret = test_secret(secret);
    };
    TestNode::start_with(change, Tuning::default()).await
}

fn key(secret: u8) -> ClusterKey {
    ClusterKey::new(&test_secret(secret)).unwrap()
}

/// Runs `chat send` through the relay, which forwards the connection to a node. Deletes the list of known nodes first,
/// so that the program cannot bypass the relay by using another address.
async fn send(space: &Arc<Workspace>, relay: &Relay, text: &'static str) -> ProgramOutput {
    let space = Arc::clone(space);
    let address = relay.address.to_string();
    let _ = std::fs::remove_file(space.path(".local/state/chat/known-nodes"));
    let arguments = move || {
        space.run(
            "chat",
            &["send", "--room", "lobby", "--node", &address, text],
        )
    };
    spawn_blocking(arguments).await.unwrap()
}

#[tokio::test]
async fn a_program_remembers_the_key_and_refuses_another_one_or_none() {
    let Some(machine) = RemoteMachine::new() else {
        return;
    };
    let node = node_on(&machine, b's').await;
    let other = node_on(&machine, b'x').await;
    let relay = Relay::start_on(machine.here, node.node.listen).await;
    let space = Arc::new(Workspace::new());
    send(&space, &relay, "between us").await.assert_success();
    assert!(relay.has_read("\u{16}\u{3}") && !relay.has_read("between us"));
    let file = space.path(".local/state/chat/known_keys");
    let [known, foreign] = b"sx".map(|secret| key(secret).fingerprint);
    let text = std::fs::read_to_string(&file).unwrap();
    assert!(
        text.starts_with(&format!("{known} {}", relay.address)),
        "{text}"
    );
    let address = relay.address.to_string();
    let file_name = file.display().to_string();

    relay.hide_tls(true);
    let refused = send(&space, &relay, "in the open").await;
    refused.assert_error(1, &["encryption is missing", &address, &known, &file_name]);
    relay.hide_tls(false);
    relay.lead_to(other.node.listen);
    let refused = send(&space, &relay, "to a stranger").await;
    refused.assert_error(
        1,
        &["key has changed", &address, &known, &foreign, &file_name],
    );
    assert!(!relay.has_read("in the open"));

    std::fs::remove_file(&file).unwrap();
    send(&space, &relay, "a new secret").await.assert_success();
    node.stop().await;
    other.stop().await;
}

#[tokio::test]
async fn a_changed_secret_signs_nobody_out_while_the_nodes_name_the_former_one() {
    let Some(machine) = RemoteMachine::new() else {
        return;
    };
    let node = node_on(&machine, b's').await;
    let relay = Relay::start_on(machine.here, node.node.listen).await;
    let space = Arc::new(Workspace::new());
    send(&space, &relay, "before").await.assert_success();
    node.stop().await;

    let new = test_secret(b'n');
    let new = new.replacing(test_secret(b's'));
    let change = |config: &mut chat_node::Config| {
        config.listen = (machine.here, 0).into();
        config.secret = new;
    };
    let node = TestNode::start_with(change, Tuning::default()).await;
    relay.lead_to(node.node.listen);
    send(&space, &relay, "after").await.assert_success();
    let file = space.path(".local/state/chat/known_keys");
    let text = std::fs::read_to_string(&file).unwrap();
    assert!(text.starts_with(&key(b'n').fingerprint), "{text}");
    node.stop().await;
}

/// Acts as a node that serves one session over TLS, and returns after sending its `stats` response. That response lists
/// a second node, whose address is `listed`.
async fn serve_once(listener: TcpListener, listed: String) {
    let mut stream = listener.accept().await.unwrap().0;
    let key = key(b's');
    let mut greeting = json!({"type": "connect", "protocol": 1, "server": "chat/0.7.0", "node": "n1", "time": 0,
        "limits": {"line": 65536, "text": 4000, "name": 32, "room": 48, "history": 200}, "tls": key.fingerprint});
    stream
        .write_all(format!("{greeting}\n").as_bytes())
        .await
        .unwrap();
    greeting["tls"] = Value::Null;
    let stream = TlsAcceptor::from(key.server).accept(stream).await.unwrap();
    let mut stream = BufReader::new(stream);
    let mut answer = greeting;
    loop {
        stream
            .write_all(format!("{answer}\n").as_bytes())
            .await
            .unwrap();
        stream.flush().await.unwrap();
        if answer["type"] == "stats" {
            return;
        }
        let mut line = String::new();
        stream.read_line(&mut line).await.unwrap();
        let request: Value = serde_json::from_str(&line).unwrap();
        answer = match request["type"].as_str().unwrap() {
            "user_join" => {
                json!({"type": "session", "user": "alice", "uid": "aaaa", "guest": true, "role": "user",
                "token": "t", "node": "n1"})
            }
            "stats" => json!({"type": "stats", "node": "n1", "server": "chat/0.7.0", "uptime_s": 1,
                "nodes": [{"name": "n2", "address": listed, "up": true}]}),
            "fitness" => json!({"type": "fitness", "state": "fit"}),
            "keep_alive" => json!({"type": "done"}),
            other => panic!("{other}"),
        };
        answer["re"] = request["re"].clone();
    }
}

#[tokio::test]
async fn a_listed_node_that_offers_no_tls_is_not_used() {
    let Some(machine) = RemoteMachine::new() else {
        return;
    };
    let node = node_on(&machine, b's').await;
    let relay = Relay::start_on(machine.here, node.node.listen).await;
    relay.hide_tls(true);
    let first = TcpListener::bind((machine.here, 0)).await.unwrap();
    let addresses = vec![
        first.local_addr().unwrap().to_string(),
        relay.address.to_string(),
    ];
    tokio::spawn(serve_once(first, relay.address.to_string()));
    let (_client, mut events) = Client::connect(Options {
        nodes: addresses,
        name: UserName::parse("alice").unwrap(),
        token: None,
        take_suggestion: true,
        admin: Default::default(),
        stays_here: false,
    });
    let mut keys = Vec::new();
    loop {
        match timeout(DEADLINE, events.recv()).await.unwrap().unwrap() {
            ClientEvent::Online { session, .. } => keys.push(session.node_key),
            ClientEvent::Offline { reason, .. } if reason.contains("missing") => break,
            _ => {}
        }
    }
    assert_eq!(keys, [Some(key(b's').fingerprint)]);
    node.stop().await;
}
