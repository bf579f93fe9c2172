//! Tests TLS on the client port: TLS clients and plain-text clients get the same service. Also tests failing
//! handshakes.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use chat_common::starttls::{self, ClusterKey};
use chat_node::Tuning;
use chat_web::Bridge;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt, copy_bidirectional};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsAcceptor;

use crate::support::paused_clock::with_timers_up_to;
use crate::support::relay::Relay;
use crate::support::remote_machine::RemoteMachine;
use crate::support::web::{Browser, bridge_to, bridge_with, get, post};
use crate::support::{Client, DEADLINE, TestNode, config, test_secret, texts};

/// Connects, and returns the connection with the node's greeting.
async fn connect(address: SocketAddr) -> (TcpStream, Value) {
    let mut stream = TcpStream::connect(address).await.unwrap();
    let greeting = starttls::read_greeting(&mut stream).await.unwrap();
    (stream, serde_json::from_slice(&greeting).unwrap())
}

/// Connects and upgrades to TLS. Returns the client and the fingerprint of the node's key. `Client` needs a plain TCP
/// socket, so a task passes the bytes between such a socket and the TLS connection.
async fn connect_secured(address: SocketAddr) -> (Client, String) {
    let (stream, _) = connect(address).await;
    let (mut secured, key) = starttls::secure(stream).await.unwrap();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let outside = TcpStream::connect(listener.local_addr().unwrap());
    let (outside, inside) = tokio::join!(outside, listener.accept());
    let mut inside = inside.unwrap().0;
    tokio::spawn(async move { copy_bidirectional(&mut secured, &mut inside).await });
    (Client::from_stream(outside.unwrap()), key.fingerprint)
}

#[tokio::test]
async fn clients_inside_tls_and_in_plain_text_share_a_port_and_a_room() {
    let node = TestNode::start().await;
    let (_plain, greeting) = connect(node.node.listen).await;
    let (mut alice, key) = connect_secured(node.node.listen).await;
    assert_eq!(greeting["tls"], key);
    assert_eq!(
        key,
        ClusterKey::new(&config(&node.folder).secret)
            .unwrap()
            .fingerprint
    );
    let inside = alice.next("connect").await;
    assert_eq!(
        (&inside["secure"], &inside["tls"]),
        (&json!(true), &Value::Null)
    );

    alice.user_join(json!({"name": "alice"})).await;
    alice.join("lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    // Together, these messages are larger than a TLS record. The test later fetches them in history pages that are
    // larger than the sockets' buffers.
    let long = "ü".repeat(4000);
    for number in 0..30 {
        bob.say("lobby", &format!("{number}")).await;
        alice.say("lobby", &long).await;
    }
    assert_eq!(
        alice.next_where("a message", |f| f["text"] == "29").await["from"],
        "bob"
    );
    assert_eq!(
        bob.next_where("a message", |f| f["text"] == long).await["from"],
        "alice"
    );
    let mut pages = 0;
    for _ in 0..20 {
        let history = json!({"type": "history", "room": "lobby", "limit": 200, "re": "page"});
        alice.send(history).await;
    }
    while pages < 20 {
        let page = alice.next("history").await;
        assert!(texts(&page).contains(&long));
        pages += 1;
    }
    // The node still answers a client that has closed its sending side. Then the node closes the connection.
    alice
        .send(json!({"type": "send", "room": "lobby", "text": "bye", "re": "last"}))
        .await;
    alice.close_write().await;
    let rest = alice.read_to_end().await;
    assert!(
        rest.iter()
            .any(|frame| frame["re"] == "last" && frame["type"] == "sent")
    );
    node.stop().await;
}

#[tokio::test]
async fn a_stopping_node_says_so_inside_tls() {
    let node = TestNode::start().await;
    let (stream, _) = connect(node.node.listen).await;
    let (mut secured, _) = starttls::secure(stream).await.unwrap();
    let mut all = String::new();
    let mut byte = [0];
    timeout(DEADLINE, secured.read_exact(&mut byte))
        .await
        .unwrap()
        .unwrap();
    let stopping = tokio::spawn(node.stop());
    // This read fails if the node closes the connection without a TLS `close_notify`.
    let read = secured.read_to_string(&mut all);
    timeout(DEADLINE, read).await.unwrap().unwrap();
    assert!(
        all.ends_with("\n") && all.contains("shutting_down"),
        "{all}"
    );
    drop(secured);
    stopping.await.unwrap();
}

#[tokio::test]
async fn a_broken_or_endless_handshake_ends_only_its_own_connection() {
    let tuning = Tuning {
        hello: Duration::from_millis(500),
        ..Tuning::default()
    };
    let node = TestNode::start_with(|_| {}, tuning.clone()).await;
    let mut alice = with_timers_up_to(tuning.hello / 2, node.user_in("alice", "lobby")).await;
    let garbage = [0x16; 3000];
    let hello_of_a_browser_from_2009 = [&[0x16, 3, 1, 0, 5, 1, 0, 0, 1][..], &[0]].concat();
    for bytes in [
        &garbage[..],
        &hello_of_a_browser_from_2009,
        &[0x16],
        &[0x16, 3, 1, 0x40, 0, 1],
    ] {
        let (mut stream, _) = connect(node.node.listen).await;
        stream.write_all(bytes).await.unwrap();
        let mut answer = Vec::new();
        // The node answers with a TLS alert (0x15) or with nothing. The read may fail with a reset, because the node
        // may close the connection before it has read all bytes.
        let _ = timeout(DEADLINE, stream.read_to_end(&mut answer))
            .await
            .unwrap();
        assert!(answer.is_empty() || answer[0] == 0x15, "{answer:?}");
    }
    // The node treats the byte 0x16 as the start of a TLS handshake only at the start of a connection. After the first
    // line, 0x16 is ordinary input.
    let mut answer = [0; 2];
    with_timers_up_to(tuning.hello / 2, async {
        let (mut stream, _) = connect(node.node.listen).await;
        stream.write_all(b"\n\x16x\n").await.unwrap();
        stream.read_exact(&mut answer).await.unwrap();
    })
    .await;
    assert_eq!(&answer, b"--");
    alice.say("lobby", "still here").await;
    node.stop().await;
}

#[tokio::test]
async fn connections_inside_tls_count_towards_the_limit_of_their_address() {
    let tuning = Tuning {
        connections_per_address: 2,
        loopback_limited: true,
        ..Tuning::default()
    };
    let node = TestNode::start_with(|config| config.rate = 5, tuning).await;
    let (mut first, _) = connect_secured(node.node.listen).await;
    first.next("connect").await;
    let (_second, _) = connect(node.node.listen).await;
    let (_third, refused) = connect(node.node.listen).await;
    assert_eq!(refused["code"], "too_many_connections");
    node.stop().await;
}

async fn greeting_of(bridge: &Bridge) -> Value {
    let mut browser = Browser::try_connect(bridge.address, &[]).await.unwrap();
    browser.next("connect").await
}

#[tokio::test]
async fn nobody_on_the_way_reads_the_link_of_a_bridge() {
    let Some(machine) = RemoteMachine::new() else {
        return;
    };
    let node = TestNode::start_with(
        |config| config.listen = (machine.here, 0).into(),
        Tuning::default(),
    )
    .await;
    let relay = Relay::start_on(machine.here, node.node.listen).await;
    let bridge = bridge_to(&[relay.address]).await;
    assert_eq!(greeting_of(&bridge).await["secure"], true);
    let mut alice = Browser::user_in(bridge.address, "alice", "lobby").await;
    let mut bob = node.user_in("bob", "lobby").await;
    alice.say("lobby", "between us").await;
    assert_eq!(bob.next("new_message").await["text"], "between us");
    assert!(relay.has_read("\u{16}\u{3}") && !relay.has_read("between us"));
    bridge.stop().await;

    // The relay removes the node's offer of TLS, as an attacker between the two machines could. The node detects the
    // tampering and refuses the web bridge's link.
    let tampered = Relay::start_on(machine.here, node.node.listen).await;
    tampered.hide_tls(true);
    let bridge = bridge_to(&[tampered.address]).await;
    let join = json!({"name": "alice2", "room": "lobby", "text": "in the open"});
    assert_eq!(post(bridge.address, join).await.error().0, 503);
    assert!(tampered.has_read("web-") && !tampered.has_read("in the open"));
    bridge.stop().await;

    let foreign = bridge_with(&[node.node.listen], |config| {
        config.secret = test_secret(b'x');
    })
    .await;
    let says_why = async {
        while !get(foreign.address, "/health")
            .await
            .json()
            .to_string()
            .contains("another secret")
        {
            sleep(Duration::from_millis(20)).await;
        }
    };
    timeout(DEADLINE, says_why).await.unwrap();
    foreign.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_bridge_says_nothing_to_a_node_that_shows_another_key() {
    let Some(machine) = RemoteMachine::new() else {
        return;
    };
    let foreign = TestNode::start_with(
        |config| config.secret = test_secret(b'x'),
        Tuning::default(),
    )
    .await;
    let (_, greeting) = connect(foreign.node.listen).await;
    let greeting = format!("{greeting}\n");
    let listener = TcpListener::bind((machine.here, 0)).await.unwrap();
    let bridge = bridge_to(&[listener.local_addr().unwrap()]).await;
    let (mut stream, _) = listener.accept().await.unwrap();
    stream.write_all(greeting.as_bytes()).await.unwrap();
    let tls = Arc::clone(&foreign.node.shared().tls.server);
    let mut said = Vec::new();
    if let Ok(mut inside) = TlsAcceptor::from(tls).accept(stream).await {
        let _ = inside.write_all(greeting.as_bytes()).await;
        let read = timeout(DEADLINE, inside.read_to_end(&mut said)).await;
        let _ = read.expect("the bridge hangs up");
    }
    assert_eq!(String::from_utf8_lossy(&said), "");
    bridge.stop().await;
    foreign.stop().await;
}

#[tokio::test]
async fn another_machine_sends_a_password_only_inside_tls_and_a_code_in_plain_text_too() {
    let Some(machine) = RemoteMachine::new() else {
        return;
    };
    let node = TestNode::start_with(
        |config| config.listen = (machine.here, 0).into(),
        Tuning::default(),
    )
    .await;
    let password = json!({"type": "password", "new": "tea at four"});
    let (_stream, greeting) = connect(node.node.listen).await;
    assert_eq!(greeting["secure"], Value::Null);
    let mut bob = node.user("bob").await;
    assert_eq!(bob.error_code(password.clone()).await, "forbidden");

    let (mut alice, _) = connect_secured(node.node.listen).await;
    assert_eq!(alice.next("connect").await["secure"], true);
    alice.user_join(json!({"name": "alice"})).await;
    assert_eq!(alice.request(password).await["rank"], "member");
    let code = alice
        .request(json!({"type": "ticket", "for": "device"}))
        .await;
    let mut plain = node.connect().await;
    let session = plain.user_join(json!({"ticket": code["ticket"]})).await;
    assert_eq!(session["uid"], alice.uid());
    node.stop().await;
}
