//! The loss of the bridge's node, and a client that does not read.

use serde_json::json;

use super::client::{has, texts};
use super::{Chat, chat_with_node, member_at, start_chat};
use crate::support::cluster::wait_until;
use crate::support::programs::{Workspace, path_str};
use crate::support::reusable_address;
use crate::support::web::get;

#[tokio::test]
async fn nobody_notices_that_the_node_is_killed_while_both_sides_write() {
    let space = Workspace::new();
    let first = space.node("n1", &[]);
    let second = space.node("n2", &["--join", &first.peer_address()]);
    let chat = chat_with_node(space, first, &[]);
    let web = chat.port("web");
    wait_until("the bridge knows both nodes", async || {
        let health = get(web, "/health").await.json();
        health["status"] == "ok" && health["nodes"].as_array().unwrap().len() == 2
    })
    .await;
    let mut carol = member_at(&second, "carol").await;
    let mut alice = chat.irc_guest("alice", "echo-message", "#ops").await;
    let Chat {
        node,
        bridge: _bridge,
        space: _space,
    } = chat;
    let mut node = Some(node);
    for number in 0..100 {
        alice.send(&format!("PRIVMSG #ops :irc {number}")).await;
        carol.say("ops", &format!("web {number}")).await;
        if let Some(node) = node.take_if(|_| number == 40) {
            node.kill();
        }
    }
    let mut lines = alice.ask("").await;
    carol.say("ops", "the end").await;
    lines.extend(alice.until("the end").await);
    let stored = carol
        .request(json!({"type": "history", "room": "ops", "limit": 200}))
        .await;
    let mut stored = crate::support::texts(&stored);
    let older = carol
        .request(json!({"type": "history", "room": "ops", "after": 0, "limit": 1}))
        .await;
    stored.insert(0, crate::support::texts(&older).remove(0));
    for side in ["irc", "web"] {
        let expected = Vec::from_iter((0..100).map(|number| format!("{side} {number}")));
        let mut shown = texts(&lines);
        shown.retain(|text| text.starts_with(side));
        assert_eq!(shown, expected);
        assert_eq!(
            Vec::from_iter(stored.iter().filter(|text| text.starts_with(side)).cloned()),
            expected
        );
    }
    assert!(!has(&lines, " 404 "), "{lines:#?}");
}

#[tokio::test]
async fn a_client_that_did_not_read_for_a_while_misses_nothing() {
    let chat = start_chat();
    let mut carol = chat.member("carol").await;
    let mut alice = chat.irc_guest("alice", "", "#ops").await;
    let web = chat.port("web");
    let has_dropped = async || {
        let metrics = String::from_utf8(get(web, "/metrics").await.body).unwrap();
        let mut lines = metrics.lines().filter(|line| line.starts_with("chat_web_"));
        lines.any(|line| line.contains("left_out") && !line.ends_with(" 0"))
    };
    let filler = "👍".repeat(3_900);
    let mut count = 0;
    while !has_dropped().await {
        assert!(count < 5_000, "the outbox never filled");
        for number in count..count + 50 {
            carol
                .send(json!({"type": "send", "room": "ops", "text": format!("{number}\n{filler}")}))
                .await;
        }
        for _ in 0..50 {
            carol.next("sent").await;
        }
        carol.discard_waiting();
        count += 50;
    }
    carol.say("ops", "the end").await;
    let lines = alice.until("the end").await;
    let numbers = texts(&lines)
        .into_iter()
        .filter_map(|text| text.parse().ok());
    assert_eq!(Vec::<usize>::from_iter(numbers), Vec::from_iter(0..count));
}

#[tokio::test]
async fn a_message_waits_while_the_only_node_restarts() {
    let space = Workspace::new();
    let listen = reusable_address().to_string();
    let data = space.path("n1");
    let arguments = [
        "--listen",
        &listen,
        "--peer",
        "127.0.0.1:0",
        "--data",
        path_str(&data),
    ];
    let node = space.start("chat-node", &arguments);
    let chat = chat_with_node(space, node, &[]);
    let mut alice = chat.irc_guest("alice", "echo-message", "#ops").await;
    let mut reader = chat.irc_guest("reader", "", "#ops").await;
    chat.node.kill();
    alice.send("PRIVMSG #ops :one\nPRIVMSG #ops :two").await;
    alice.line("The chat is unavailable").await;
    reader.line("The chat is unavailable").await;
    let _node = chat.space.start("chat-node", &arguments);
    let lines = alice.ask("").await;
    assert_eq!(texts(&lines), ["one", "two"]);
    assert!(has(&reader.until(" :two").await, "available again"));
    assert!(
        has(&lines, "available again") && !has(&lines, "The chat is unavailable"),
        "{lines:#?}"
    );
}
