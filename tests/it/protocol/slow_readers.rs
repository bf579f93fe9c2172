//! Tests clients that stop reading: they must delay nobody and lose no message.

use std::time::Duration;

use chat_node::Tuning;
use serde_json::{Value, json};
use socket2::SockRef;

use crate::support::paused_clock::with_timers_up_to;
use crate::support::{Client, TestNode};

/// The kernel ends a connection that takes no data for `vanished_after`, and a busy machine needs longer for these messages.
async fn patient_node() -> TestNode {
    let tuning = Tuning {
        vanished_after: Duration::from_secs(600),
        ..Tuning::default()
    };
    TestNode::start_with(|_| {}, tuning).await
}

/// Opens a session in the lobby. The socket's receive buffer is small, so that the node's writes soon block.
async fn slow_reader(node: &TestNode, name: &str) -> Client {
    let socket = tokio::net::TcpSocket::new_v4().unwrap();
    SockRef::from(&socket)
        .set_recv_buffer_size(16 * 1024)
        .unwrap();
    let stream = socket.connect(node.node.listen).await.unwrap();
    let mut client = Client::from_stream(stream);
    client.next("connect").await;
    client.user_join(json!({"name": name})).await;
    client.join("lobby").await;
    client
}

async fn send_many(client: &mut Client, from: usize, count: usize, padding: usize) -> Vec<Value> {
    let mut sent = Vec::new();
    for chunk in (from..from + count).collect::<Vec<_>>().chunks(200) {
        let lines: String = chunk
            .iter()
            .map(|n| {
                let text = format!("m{n} {}", "x".repeat(padding));
                format!(
                    "{}\n",
                    json!({"type": "send", "room": "lobby", "text": text})
                )
            })
            .collect();
        client.write(lines.as_bytes()).await;
        for _ in chunk {
            sent.push(client.next("sent").await);
        }
        client.discard_waiting();
    }
    sent
}

fn message_number(message: &Value) -> usize {
    let text = message["text"].as_str().unwrap();
    text[1..].split(' ').next().unwrap().parse().unwrap()
}

#[tokio::test]
async fn a_reader_that_has_stopped_reading_does_not_hold_up_the_nodes_stop() {
    let node = patient_node().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let _stuck = slow_reader(&node, "stuck").await;
    send_many(&mut alice, 0, 2200, 3900).await;
    let connections = node.node.shared().connections.clone();
    // When the node stops, it tries for 3 s to send the last frames to a client that does not read, and then closes the
    // connection. So all connections must be closed before the node's shutdown deadline of 5 s.
    let closed = with_timers_up_to(Duration::from_millis(4_900), connections.wait());
    tokio::join!(closed, node.stop());
}

#[tokio::test]
async fn a_slow_reader_catches_up_from_the_log() {
    let node = patient_node().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut slow = slow_reader(&node, "slow").await;
    let mut quick = node.user_in("quick", "lobby").await;
    // These messages overflow both the room's in-memory buffer and the socket buffers. So the node must serve the slow
    // client from its disk.
    let mut sent = send_many(&mut alice, 0, 1100, 3900).await;
    let carol = node.user_in("carol", "lobby").await;
    sent.extend(send_many(&mut alice, 1100, 1100, 3900).await);
    let last =
        json!({"type": "edit", "room": "lobby", "id": sent[1800]["id"], "text": "m1800 edited"});
    alice.request(last).await;
    for n in 0..2200 {
        assert_eq!(
            message_number(&quick.next("new_message").await),
            n,
            "the quick one is not held up"
        );
    }
    for n in 0..2200 {
        let message = slow.next("new_message").await;
        assert_eq!(message_number(&message), n);
        if n == 1800 {
            assert_eq!(message["text"], "m1800 edited", "as it is now");
        }
    }
    assert_eq!(slow.next("message_update").await["text"], "m1800 edited");
    // The slow client catches up from the node's disk, which does not record who joined the room. The client must still
    // learn that carol has joined.
    let carol = carol.uid();
    let told = |frame: &Value| {
        let users = frame["users"].as_array();
        frame["user"]["uid"] == carol || users.is_some_and(|u| u.iter().any(|u| u["uid"] == carol))
    };
    slow.next_where("carol", told).await;
    let counters = node.node.metrics();
    assert!(
        !counters.contains("chat_node_replays_total{node=\"n1\"} 0"),
        "{counters}"
    );
    // The client has caught up. So from here on, it receives each message as soon as alice sends it.
    send_many(&mut alice, 2200, 10, 1).await;
    for n in 2200..2210 {
        assert_eq!(message_number(&slow.next("new_message").await), n);
    }
    assert!(
        slow.drain_frames()
            .await
            .iter()
            .all(|f| f["type"] != "new_message" && f["type"] != "gap")
    );
}

#[tokio::test]
async fn a_reader_that_falls_10000_events_behind_is_told_where_to_resume() {
    let node = patient_node().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let mut slow = slow_reader(&node, "slow").await;
    send_many(&mut alice, 0, 1500, 3900).await;
    let sent = send_many(&mut alice, 1500, 11_000, 1).await;
    let mut next = 0;
    let gap = loop {
        let frame = slow
            .next_where("message or gap", |f| {
                f["type"] == "new_message" || f["type"] == "gap"
            })
            .await;
        if frame["type"] == "gap" {
            break frame;
        }
        assert_eq!(message_number(&frame), next);
        next += 1;
    };
    assert_eq!(gap["room"], "lobby");
    let origin = sent[0]["origin"].as_str().unwrap();
    let mut since = gap["since"].clone();
    assert_eq!(since[origin], next, "it holds what it was given");
    loop {
        let ask = json!({"type": "history", "room": "lobby", "since": since, "limit": 200});
        let page = slow.request(ask).await;
        for message in page["messages"].as_array().unwrap() {
            assert_eq!(message_number(message), next);
            next += 1;
        }
        since = page["since"].clone();
        if page["more"] == false {
            break;
        }
    }
    assert_eq!(next, 12_500);
}

#[tokio::test]
async fn a_slow_reader_of_direct_conversations_catches_up_too() {
    let node = patient_node().await;
    let mut alice = node.user("alice").await;
    let mut carol = node.user("carol").await;
    let mut slow = slow_reader(&node, "slow").await;
    let text = "x".repeat(3500);
    for n in 0..2200 {
        let frame = json!({"type": "send", "room": "@slow", "text": format!("m{n} {text}")});
        let from = if n % 3 == 0 { &mut carol } else { &mut alice };
        from.send(frame).await;
        if n % 100 == 99 {
            alice
                .request(json!({"type": "history", "room": "@slow", "limit": 1}))
                .await;
            carol
                .request(json!({"type": "history", "room": "@slow", "limit": 1}))
                .await;
        }
    }
    let mut rooms = [Vec::new(), Vec::new()];
    while rooms[0].len() + rooms[1].len() < 2200 {
        let message = slow.next("new_message").await;
        rooms[usize::from(message["room"] == "@carol")].push(message_number(&message));
    }
    let expected = |carols: bool| {
        (0..2200)
            .filter(|n| (n % 3 == 0) == carols)
            .collect::<Vec<_>>()
    };
    assert_eq!(rooms, [expected(false), expected(true)]);
}

#[tokio::test]
async fn a_client_that_does_not_read_its_responses_delays_no_other_client() {
    let node = patient_node().await;
    let mut alice = node.user_in("alice", "lobby").await;
    send_many(&mut alice, 0, 100, 3000).await;
    let mut greedy = slow_reader(&node, "greedy").await;
    let ask = format!(
        "{}\n",
        json!({"type": "history", "room": "lobby", "limit": 100})
    );
    // Requests 200 history pages of 300 KB each. The node sends them only as fast as the client reads.
    greedy.write(ask.repeat(200).as_bytes()).await;
    assert_eq!(alice.request(json!({"type": "ping"})).await["type"], "pong");
    for _ in 0..200 {
        greedy.next("history").await;
    }
}
