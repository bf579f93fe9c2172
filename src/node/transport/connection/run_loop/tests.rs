//! Tests that a user who loses access to a room or to the account does not get the frames that were already queued for
//! the connection, when a connection may leave out parts of its loop, and what a client hears while it waits for a count.

use std::net::SocketAddr;
use std::sync::Arc;

use chat_protocol::RoomName;
use futures_util::FutureExt;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

use super::Wakeup;
use crate::Node;
use crate::accounts::facts::SignedOut;
use crate::dispatch::tests::{EXPEL, JOIN, ask, room_of_two};
use crate::hub::{ChannelKey, RingLine, Subscriptions};
use crate::session::{Answer, Handling, NodeSession};
use crate::transport::connection::{Connection, Mode, OUTPUT_BYTES_HIGH};
use crate::transport::replay::LogReplay;

const WAITING: &str = concat!(
    r#"{"type":"new_message","room":"&leads","text":"a secret"}"#,
    "\n",
    r#"{"type":"new_message","room":"lobby","text":"lunch?"}"#,
    "\n"
);

/// Returns a client's socket, and the node's connection for it, in which `session` has just signed in.
async fn connect(node: &Node, session: NodeSession) -> (TcpStream, Connection) {
    let listener = TcpListener::bind(SocketAddr::from(([127, 0, 0, 1], 0)))
        .await
        .unwrap();
    let client = TcpStream::connect(listener.local_addr().unwrap());
    let (client, accepted) = tokio::join!(client, listener.accept());
    let (accepted, address) = accepted.unwrap();
    accepted.writable().await.unwrap();
    let mut connection = Connection::new(Arc::clone(&node.shared), accepted, address);
    connection.session = session;
    connection.mode = Mode::Json;
    (client.unwrap(), connection)
}

#[tokio::test]
async fn lines_that_wait_for_a_slow_client_are_dropped_with_the_room_and_with_the_account() {
    let folder = tempfile::tempdir().unwrap();
    let (node, mut alice, mut bob) = room_of_two(folder.path()).await;
    ask(&mut bob, JOIN).await;
    let (client, mut connection) = connect(&node, bob).await;
    let output = |connection: &mut Connection| {
        String::from_utf8(connection.output.buffer().to_vec()).unwrap()
    };
    connection
        .output
        .buffer()
        .extend_from_slice(WAITING.as_bytes());
    ask(&mut alice, EXPEL).await;
    for lost in connection.session.check_accounts().unwrap() {
        connection.leave_lost_room(lost);
    }
    let left = output(&mut connection);
    assert!(
        !left.contains("a secret") && left.contains("lunch?"),
        "{left}"
    );
    assert!(left.contains("expelled"), "{left}");

    connection.end_signed_out(SignedOut::Removed);
    let left = output(&mut connection);
    assert!(
        !left.contains("lunch?") && left.contains("disconnect"),
        "{left}"
    );
    drop((connection, client, alice));
    node.stop().await;
}

#[tokio::test]
async fn a_client_that_only_listens_gets_no_frame_between_a_change_of_the_accounts_and_its_check() {
    let folder = tempfile::tempdir().unwrap();
    let (node, mut alice, bob) = room_of_two(folder.path()).await;
    let (mut client, mut connection) = connect(&node, bob).await;
    connection.session.check_accounts().unwrap();
    let lobby = ChannelKey::Room(RoomName::parse("lobby").unwrap());
    let start = node.shared.hub.enter(&lobby);
    let channel = Arc::clone(&start.channel);
    connection.subscriptions.enter(start);
    // Tokio takes a new socket for readable until a read finds nothing.
    connection.receive();

    channel.push_passing(RingLine::passing(b"before\n".to_vec(), None));
    assert!(
        connection
            .deliver_while_listening()
            .now_or_never()
            .is_none()
    );
    ask(&mut alice, EXPEL).await;
    channel.push_passing(RingLine::passing(b"after\n".to_vec(), None));
    assert!(
        connection
            .deliver_while_listening()
            .now_or_never()
            .is_some()
    );

    drop((connection, alice));
    let mut received = String::new();
    client.read_to_string(&mut received).await.unwrap();
    assert_eq!(received, "before\n");
    node.stop().await;
}

#[tokio::test]
async fn a_request_that_has_begun_ends_while_the_output_is_full() {
    let folder = tempfile::tempdir().unwrap();
    let (node, alice, bob) = room_of_two(folder.path()).await;
    let (client, mut connection) = connect(&node, bob).await;
    let request = Handling::Alone(Box::pin(async { Answer::none() }));
    connection.responses.push(request);
    connection.output.buffer().resize(OUTPUT_BYTES_HIGH, b'\n');

    assert!(matches!(connection.wait().await, Wakeup::Response(_)));
    drop((connection, client, alice));
    node.stop().await;
}

#[tokio::test]
async fn a_read_of_missed_events_begins_only_with_room_and_then_ends_without_it() {
    let folder = tempfile::tempdir().unwrap();
    let (node, alice, bob) = room_of_two(folder.path()).await;
    let mut subscriptions = Subscriptions::default();
    let lobby = ChannelKey::Room(RoomName::parse("lobby").unwrap());
    let slot = subscriptions.enter(node.shared.hub.enter(&lobby));
    let mut replay = LogReplay::start(&node.shared, &subscriptions, slot).unwrap();

    assert!(replay.next(false).now_or_never().is_none());
    let page = match replay.next(true).now_or_never() {
        Some(page) => page,
        None => replay.next(false).await,
    };
    assert!(page.caught_up.is_some());
    drop((replay, alice, bob));
    node.stop().await;
}

#[tokio::test]
async fn the_sign_in_deadline_is_cleared_before_a_client_counts_as_only_listening() {
    let folder = tempfile::tempdir().unwrap();
    let (node, alice, bob) = room_of_two(folder.path()).await;
    let (client, mut connection) = connect(&node, bob).await;
    // A deadline that stayed would fire after `quit`, and replace the responses to the last requests with an error.
    assert!(!connection.only_listens());
    assert_eq!(connection.next_deadline(), None);
    assert!(connection.only_listens());
    drop((connection, client, alice));
    node.stop().await;
}

#[tokio::test]
async fn after_keep_alive_a_client_gets_pongs_while_its_count_and_its_ping_wait() {
    let folder = tempfile::tempdir().unwrap();
    let (node, alice, bob) = room_of_two(folder.path()).await;
    let other_counts = node.shared.unread().counting().occupy();
    let mut client = BufReader::new(TcpStream::connect(node.shared.listen).await.unwrap());
    let requests = r#"{"type":"keep_alive","re":1}
        {"type":"user_join","re":2,"name":"carol"}
        {"type":"unread","re":3}
        {"type":"ping","re":4}
    "#;
    client.write_all(requests.as_bytes()).await.unwrap();
    let mut lines = client.lines();
    let mut next = async || {
        let line = tokio::time::timeout(std::time::Duration::from_secs(30), lines.next_line());
        let frame: serde_json::Value =
            serde_json::from_str(&line.await.unwrap().unwrap().unwrap()).unwrap();
        format!("{} {}", frame["type"].as_str().unwrap(), frame["re"])
    };
    for expected in ["connect null", "pong 1", "session 2", "pong null"] {
        assert_eq!(next().await, expected);
    }

    drop(other_counts);
    let mut answer = next().await;
    while answer == "pong null" {
        answer = next().await;
    }
    assert_eq!([answer, next().await], ["unread 3", "pong 4"]);
    drop((lines, alice, bob));
    node.stop().await;
}

#[tokio::test]
async fn a_message_takes_its_sessions_count_past_all_other_counts() {
    let folder = tempfile::tempdir().unwrap();
    let (node, alice, bob) = room_of_two(folder.path()).await;
    let other_counts = node.shared.unread().counting().occupy();
    let (input, mut output) = TcpStream::connect(node.shared.listen)
        .await
        .unwrap()
        .into_split();
    let mut lines = BufReader::new(input).lines();
    let mut next_answer = async || loop {
        let line = tokio::time::timeout(std::time::Duration::from_secs(30), lines.next_line());
        let frame: serde_json::Value =
            serde_json::from_str(&line.await.unwrap().unwrap().unwrap()).unwrap();
        if frame["re"].is_number() {
            return frame["type"].as_str().unwrap().to_owned();
        }
    };
    let requests = r#"{"type":"user_join","re":1,"name":"carol"}
        {"type":"join","re":2,"room":"lobby"}
        {"type":"unread","re":3}
        {"type":"unread","re":4}
    "#;
    output.write_all(requests.as_bytes()).await.unwrap();
    assert_eq!(
        [next_answer().await, next_answer().await],
        ["session", "room"]
    );

    let message = concat!(
        r#"{"type":"send","re":5,"room":"lobby","text":"on it"}"#,
        "\n"
    );
    output.write_all(message.as_bytes()).await.unwrap();
    for expected in ["unread", "unread", "sent"] {
        assert_eq!(next_answer().await, expected);
    }
    drop((other_counts, output, alice, bob));
    node.stop().await;
}
