//! Tests the client's task against scripted nodes over real sockets.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use chat_protocol::version::check_server;
use chat_protocol::{RoomRef, Text, UserName};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

use super::*;
use crate::Found;

/// Time limit for everything that a test waits for.
const DEADLINE: Duration = Duration::from_secs(20);

const TOO_OLD: &str = "chat/0.6.9";

/// One connection of a scripted node.
struct ScriptedNode(BufReader<TcpStream>);

impl ScriptedNode {
    async fn accept(listener: &TcpListener) -> ScriptedNode {
        ScriptedNode::accept_with_key(listener, None).await
    }

    /// Accepts a connection as a node with this TLS key.
    async fn accept_with_key(listener: &TcpListener, key: Option<&str>) -> ScriptedNode {
        let mut node = ScriptedNode::greet(listener, "chat/0.7.0", key).await;
        node.expect_frame("fitness").await;
        node.send(json!({"type": "fitness", "state": "fit"})).await;
        node
    }

    async fn greet(listener: &TcpListener, server: &str, key: Option<&str>) -> ScriptedNode {
        let (stream, _) = timeout(DEADLINE, listener.accept()).await.unwrap().unwrap();
        let mut node = ScriptedNode(BufReader::new(stream));
        node.send(
            json!({"type": "connect", "protocol": 1, "server": server, "node": "n1", "time": 0, "tls": key,
            "limits": {"line": 65536, "text": 4000, "name": 32, "room": 48, "history": 200}}),
        )
        .await;
        node
    }

    async fn send(&mut self, frame: Value) {
        let line = format!("{frame}\n");
        self.0.write_all(line.as_bytes()).await.unwrap();
    }

    /// Returns the client's next frame of the type `kind`, and skips all other frames.
    async fn expect_frame(&mut self, kind: &str) -> Value {
        loop {
            let mut line = String::new();
            let count = timeout(DEADLINE, self.0.read_line(&mut line))
                .await
                .unwrap()
                .unwrap();
            assert_ne!(count, 0, "closed before {kind}");
            let frame: Value = serde_json::from_str(&line).unwrap();
            if frame["type"] == kind {
                return frame;
            }
        }
    }

    async fn accept_session(&mut self) -> (Value, Value) {
        let opening = self.expect_frame("user_join").await;
        self.send(
            json!({"type": "session", "re": opening["re"], "user": "alice", "uid": "aaaa",
            "guest": true, "role": "user", "token": "t", "node": "n1"}),
        )
        .await;
        let join = self.expect_frame("join").await;
        self.send(json!({"type": "room", "re": join["re"], "room": "lobby", "topic": "", "private": false,
            "total": 1, "users": [], "messages": [], "more": false, "since": {"n1-a": 5}, "read": {}}))
            .await;
        (opening, join)
    }
}

async fn wait_for_event<T>(
    events: &mut mpsc::Receiver<ClientEvent>,
    wanted: impl Fn(ClientEvent) -> Option<T>,
) -> T {
    let search = async {
        loop {
            let event = events.recv().await.expect("the client lives");
            if let Some(found) = wanted(event) {
                return found;
            }
        }
    };
    timeout(DEADLINE, search).await.unwrap()
}

#[tokio::test]
async fn a_client_reconnects_to_another_node_and_resends_its_pending_message() {
    let one = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let two = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = |listener: &TcpListener| listener.local_addr().unwrap().to_string();
    let (client, mut events) = Client::connect(Options {
        nodes: vec![address(&one), address(&two)],
        name: UserName::parse("alice").unwrap(),
        token: None,
        take_suggestion: false,
        admin: Default::default(),
        stays_here: false,
    });
    let room = RoomRef::parse("lobby").unwrap();
    client.join(room.clone(), None).unwrap();
    let mut node = ScriptedNode::accept(&one).await;
    let (opening, join) = node.accept_session().await;
    assert_eq!(
        (&opening["name"], &join["since"]),
        (&json!("alice"), &Value::Null)
    );
    let text = Text::parse("hello").unwrap();
    let send = ClientFrame::Send {
        room,
        text,
        nonce: None,
        reply_to: None,
        after: None,
    };
    let nonce = client.write(send).unwrap();
    assert_eq!(node.expect_frame("send").await["nonce"], nonce.as_str());
    drop(node);

    let mut node = ScriptedNode::accept(&two).await;
    let (opening, join) = node.accept_session().await;
    assert_eq!(
        (&opening["token"], &join["since"]),
        (&json!("t"), &json!({"n1-a": 5}))
    );
    let send = node.expect_frame("send").await;
    assert_eq!(send["nonce"], nonce.as_str());
    // The client ignores lines that it cannot parse.
    node.0
        .write_all(b"\xff{\n{\"type\":\"of tomorrow\"}\n")
        .await
        .unwrap();
    node.send(
        json!({"type": "sent", "re": send["re"], "nonce": nonce.as_str(), "room": "lobby",
        "id": format!("aaaa.{nonce}"), "ts": 7, "origin": "n1-a", "seq": 6, "copies": 2}),
    )
    .await;
    let sent = wait_for_event(&mut events, |event| match event {
        ClientEvent::Sent(sent) => Some(sent),
        _ => None,
    });
    assert_eq!(sent.await.nonce, nonce);
    let goodbye = tokio::spawn(async move { node.expect_frame("quit").await });
    client.close().await;
    timeout(DEADLINE, goodbye).await.unwrap().unwrap();
}

/// Remembers which cluster has issued each token.
#[derive(Clone, Default)]
struct Issuers(Arc<Mutex<BTreeMap<String, String>>>);

impl Seek for Issuers {
    fn reached(&mut self, _: &str) {}

    fn token_issued(&mut self, token: &str, chat: &str) {
        let mut issuers = self.0.lock().unwrap();
        issuers.insert(token.to_owned(), chat.to_owned());
    }

    fn may_show_token(&self, token: &str, chat: &str) -> bool {
        let issuers = self.0.lock().unwrap();
        issuers.get(token).is_none_or(|issuer| issuer == chat)
    }

    fn seek(&mut self) -> Found {
        Found::default()
    }
}

#[tokio::test]
async fn the_client_shows_its_token_only_to_the_chat_that_issued_it() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let options = Options {
        nodes: vec![listener.local_addr().unwrap().to_string()],
        name: UserName::parse("alice").unwrap(),
        token: Some("ours".to_owned()),
        take_suggestion: false,
        admin: Default::default(),
        stays_here: false,
    };
    let issuers = Issuers::default();
    issuers.clone().token_issued("ours", "aa");
    let (client, _events) = Client::connect_seeking(options, Box::new(issuers.clone()));
    client.join(RoomRef::parse("lobby").unwrap(), None).unwrap();

    // The first node belongs to another cluster, so the client does not send it the token. This connection ends before
    // the node has opened a session.
    let mut other = ScriptedNode::accept_with_key(&listener, Some("bb")).await;
    let opening = other.expect_frame("user_join").await;
    assert_eq!(
        (&opening["name"], &opening["token"]),
        (&json!("alice"), &Value::Null)
    );
    drop(other);

    let mut ours = ScriptedNode::accept_with_key(&listener, Some("aa")).await;
    let (opening, _) = ours.accept_session().await;
    assert_eq!(opening["token"], "ours");
    // The node has issued the token `t`, so the client may show it only to nodes with the key `aa`.
    assert!(issuers.may_show_token("t", "aa") && !issuers.may_show_token("t", "bb"));
    client.close().await;
}

#[tokio::test]
async fn the_client_reports_a_server_that_is_not_a_chat_node() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (_client, mut events) = Client::connect(Options {
        nodes: vec![listener.local_addr().unwrap().to_string()],
        name: UserName::parse("alice").unwrap(),
        token: None,
        take_suggestion: false,
        admin: Default::default(),
        stays_here: false,
    });
    let (mut stream, _) = listener.accept().await.unwrap();
    stream.write_all(b"SSH-2.0-OpenSSH_9.2\r\n").await.unwrap();
    let reason = wait_for_event(&mut events, |event| match event {
        ClientEvent::Offline { reason, .. } => Some(reason),
        _ => None,
    });
    assert_eq!(reason.await, "the program there is not a chat node");
}

#[tokio::test]
async fn the_client_passes_over_a_server_that_is_too_old_and_keeps_its_message() {
    let old = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let upgraded = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let nodes = [&old, &upgraded].map(|listener| listener.local_addr().unwrap().to_string());
    let (client, mut events) = Client::connect(Options {
        nodes: nodes.into(),
        name: UserName::parse("alice").unwrap(),
        token: Some("secret".to_owned()),
        take_suggestion: false,
        admin: Default::default(),
        stays_here: false,
    });
    let room = RoomRef::parse("lobby").unwrap();
    client.join(room.clone(), None).unwrap();
    let text = Text::parse("hello").unwrap();
    client
        .write(ClientFrame::Send {
            room,
            text,
            nonce: None,
            reply_to: None,
            after: None,
        })
        .unwrap();

    let mut node = ScriptedNode::greet(&old, TOO_OLD, None).await;
    let mut received = String::new();
    timeout(DEADLINE, node.0.read_to_string(&mut received))
        .await
        .unwrap()
        .unwrap();
    assert_eq!(received, "");
    let reason = wait_for_event(&mut events, |event| match event {
        ClientEvent::TooOld { reason } => Some(reason),
        _ => None,
    });
    assert_eq!(Err(reason.await), check_server(TOO_OLD));

    let mut node = ScriptedNode::accept(&upgraded).await;
    node.accept_session().await;
    assert_eq!(node.expect_frame("send").await["text"], "hello");
}

#[tokio::test]
async fn a_query_fails_at_a_server_that_is_too_old() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let (stats, _node) = tokio::join!(
        crate::query::stats(&address),
        ScriptedNode::greet(&listener, TOO_OLD, None)
    );
    assert!(matches!(stats, Err(crate::query::QueryError::TooOld(_))));
}

#[test]
fn connection_errors_are_shown_without_the_os_error_number() {
    let refused = std::io::Error::from_raw_os_error(111);
    assert_eq!(describe_io_error(&refused), "connection refused");
    let unknown = std::io::Error::other("failed to look up: no such host");
    assert_eq!(
        describe_io_error(&unknown),
        "failed to look up: no such host"
    );
}

#[tokio::test]
async fn a_sign_in_that_is_queued_before_the_start_is_the_first_attempt() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let name = UserName::parse("alice").unwrap();
    let options = Options {
        nodes: vec![listener.local_addr().unwrap().to_string()],
        name: name.clone(),
        token: None,
        take_suggestion: false,
        admin: BTreeMap::new(),
        stays_here: true,
    };
    let (client, _events) = Client::prepare(options, None, None, true);
    let node = tokio::spawn(async move {
        ScriptedNode::accept(&listener)
            .await
            .expect_frame("user_join")
            .await
    });
    // The program's own thread is slow.
    tokio::time::sleep(Duration::from_millis(100)).await;
    let ticket = chat_protocol::accounts::TicketCode::parse("K7QF2M4Z").unwrap();
    client
        .command(Command::UseTicket {
            ticket,
            name,
            password: None,
        })
        .unwrap();
    client.start();
    assert_eq!(node.await.unwrap()["ticket"], "K7QF2M4Z");
}
