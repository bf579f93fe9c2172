//! Tests that a user gets no data of a room if somebody takes the user out of it before the node has sent the answer.

mod bookkeeping;
mod calendars;
mod created_rooms;
mod forms;
mod grown_chat;
mod incidents;
mod old_pages;
mod page_lists;
mod replies;
mod request_work;
mod searching;
mod small_team;
mod status;
mod stories;

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::pin::pin;
use std::task::{Context, Waker};
use std::time::Duration;

use chat_protocol::Response;
use chat_protocol::cluster_secret::Secret;

use super::incoming::handle_line;
use crate::features::sign_in::sign_in;
use crate::session::{Answer, AnswerFuture, Effect, NodeSession};
use crate::{Config, Node};

async fn start(folder: &std::path::Path) -> Node {
    Node::start(config(folder)).await.unwrap()
}

fn config(folder: &std::path::Path) -> Config {
    Config {
        name: "n1".to_owned(),
        listen: SocketAddr::from((Ipv4Addr::LOCALHOST, 0)),
        peer: None,
        join: Vec::new(),
        data: folder.join("n1"),
        marks: folder.join("marks"),
        secret: Secret::new(&[b's'; 32]).unwrap(),
        copies: 1,
        rate: 0,
    }
}

/// Begins a request. The node does the rest of the work when the answer is awaited.
fn begin(session: &mut NodeSession, line: &str) -> AnswerFuture {
    Box::pin(handle_line(session, line).answer())
}

pub async fn ask(session: &mut NodeSession, line: &str) -> String {
    let answer = begin(session, line).await;
    text(&answer)
}

fn text(answer: &Answer) -> String {
    let frames = answer.frames.iter().map(Response::encode);
    String::from_utf8(frames.flatten().collect()).unwrap()
}

async fn user(node: &Node, name: &str) -> NodeSession {
    let mut session = NodeSession::for_client(&node.shared, IpAddr::V4(Ipv4Addr::LOCALHOST), true);
    let join = format!(r#"{{"type":"user_join","name":"{name}"}}"#);
    for effect in begin(&mut session, &join).await.effects {
        if let Effect::SignIn(checked) = effect {
            sign_in(&mut session, *checked);
        }
    }
    assert!(session.is_open(), "{name}");
    session
}

/// Starts a node with alice and bob, who are in the private room `&leads`. Alice manages it.
pub async fn room_of_two(folder: &std::path::Path) -> (Node, NodeSession, NodeSession) {
    let node = start(folder).await;
    let mut alice = user(&node, "alice").await;
    let bob = user(&node, "bob").await;
    for request in [
        r#"{"type":"create","room":"&leads"}"#,
        r#"{"type":"member","room":"&leads","user":"bob"}"#,
        r#"{"type":"send","room":"&leads","text":"a secret"}"#,
    ] {
        let answer = ask(&mut alice, request).await;
        assert!(!answer.contains("error"), "{answer}");
    }
    // A message appears in the room a moment after its acknowledgement.
    while !ask(&mut alice, JOIN).await.contains("a secret") {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    (node, alice, bob)
}

pub const JOIN: &str = r#"{"type":"join","room":"&leads"}"#;
pub const EXPEL: &str = r#"{"type":"member","room":"&leads","user":"bob","on":false}"#;

#[tokio::test]
async fn a_page_that_was_requested_before_the_user_lost_the_room_shows_nothing_of_it() {
    for request in [
        r#"{"type":"history","room":"&leads"}"#,
        r#"{"type":"who","room":"&leads"}"#,
        r#"{"type":"search","query":"secret"}"#,
        r#"{"type":"rooms"}"#,
    ] {
        let folder = tempfile::tempdir().unwrap();
        let (node, mut alice, mut bob) = room_of_two(folder.path()).await;
        assert!(ask(&mut bob, JOIN).await.contains("a secret"));
        let waiting = begin(&mut bob, request);
        ask(&mut alice, EXPEL).await;
        let answer = text(&waiting.await);
        let shows = |word| answer.contains(word);
        assert!(
            !shows("a secret") && !shows("alice") && !shows(r#""&leads""#),
            "{answer}"
        );
        drop((alice, bob));
        node.stop().await;
    }
}

#[tokio::test]
async fn a_user_who_loses_a_room_while_the_store_reads_it_gets_nothing_of_it() {
    let folder = tempfile::tempdir().unwrap();
    let (node, mut alice, mut bob) = room_of_two(folder.path()).await;
    let id = format!("{}.1", alice.uid().unwrap());
    ask(
        &mut alice,
        r#"{"type":"send","room":"&leads","text":"@bob hi","nonce":"1"}"#,
    )
    .await;
    let line = |kind| format!(r#"{{"type":"{kind}","room":"&leads","id":"{id}","ids":["{id}"]}}"#);
    ask(&mut bob, &line("save")).await;
    for kind in [
        "history",
        "pins",
        "room_files",
        "threads",
        "thread",
        "thread_state",
        "mentions",
        "saved",
    ] {
        ask(
            &mut alice,
            r#"{"type":"member","room":"&leads","user":"bob"}"#,
        )
        .await;
        ask(&mut bob, JOIN).await;
        let line = line(kind);
        let mut reading = pin!(ask(&mut bob, &line));
        // The store's thread can finish within the first poll, which leaves no moment for the removal.
        if reading
            .as_mut()
            .poll(&mut Context::from_waker(Waker::noop()))
            .is_pending()
        {
            ask(&mut alice, EXPEL).await;
            let answer = reading.await;
            assert!(!answer.contains(r#""room":"#), "{kind}: {answer}");
        }
    }
    drop((alice, bob));
    node.stop().await;
}

#[tokio::test]
async fn somebody_who_lost_a_room_while_joining_it_does_not_enter() {
    let folder = tempfile::tempdir().unwrap();
    let (node, mut alice, mut bob) = room_of_two(folder.path()).await;
    let joined = begin(&mut bob, JOIN).await;
    assert!(text(&joined).contains("a secret"));
    // Alice takes Bob out of the room before the node has written the answer to his connection.
    ask(&mut alice, EXPEL).await;
    for lost in bob.check_accounts().unwrap() {
        let room = lost.channel.room().unwrap().clone();
        crate::features::rooms::leave_room(&node.shared, bob.user().unwrap(), &room);
    }
    let checked = bob.check_entry(joined);
    assert!(text(&checked).contains("no_such_room") && checked.effects.is_empty());
    drop((alice, bob));
    node.stop().await;
}

#[tokio::test]
async fn somebody_who_lost_a_room_while_joining_it_again_is_taken_out_of_it() {
    let folder = tempfile::tempdir().unwrap();
    let (node, mut alice, mut bob) = room_of_two(folder.path()).await;
    ask(&mut bob, JOIN).await;
    let waiting = begin(&mut bob, JOIN);
    ask(&mut alice, EXPEL).await;
    assert!(text(&waiting.await).contains("no_such_room"));
    assert_eq!(bob.check_accounts().unwrap().len(), 1);
    drop((alice, bob));
    node.stop().await;
}

#[tokio::test]
async fn a_read_waits_in_the_background_unless_it_comes_from_text_mode() {
    let folder = tempfile::tempdir().unwrap();
    let node = start(folder.path()).await;
    let mut alice = user(&node, "alice").await;
    ask(&mut alice, r#"{"type":"rooms"}"#).await;
    assert!(alice.background_read.is_some());

    alice.begin_text_mode();
    ask(&mut alice, r#"{"type":"rooms"}"#).await;
    assert!(alice.background_read.is_none());
    drop(alice);
    node.stop().await;
}
