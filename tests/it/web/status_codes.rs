//! Tests the HTTP status of each error, and the limits and deadlines of requests and sockets.

use std::time::Duration;

use chat_node::Tuning;
use serde_json::{Value, json};
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout};

use crate::support::paused_clock::with_timers_up_to;
use crate::support::web::{
    Browser, PollSession, bridge_to, bridge_with_tuning, get, node_and_bridge, post, read_response,
    request,
};
use crate::support::{DEADLINE, TestNode};

/// Returns a `ping` request with a body of this many bytes.
fn ping_of(bytes: usize) -> String {
    let empty = r#"{"type":"ping","x":""}"#.len();
    format!(r#"{{"type":"ping","x":"{}"}}"#, "x".repeat(bytes - empty))
}

#[tokio::test]
async fn the_http_status_reflects_the_error_of_a_single_frame() {
    let (node, bridge) = node_and_bridge().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let hers = alice.say("lobby", "hers").await["id"].clone();
    alice.join("ops").await;
    let bob = PollSession::open(bridge.address, "bob").await;
    bob.post(json!({"type": "join", "room": "lobby"}))
        .await
        .frames();
    let say = |room: &str, text: &str| json!({"type": "send", "room": room, "text": text});
    let mut bad_nonce = say("lobby", "x");
    bad_nonce["nonce"] = json!("");
    let edit = json!({"type": "edit", "room": "lobby", "id": hers, "text": "his"});
    for (frame, expected) in [
        (say("a b", "x"), (400, "bad_room")),
        (say("lobby", " "), (400, "empty_text")),
        (say("lobby", &"x".repeat(4001)), (400, "text_too_long")),
        (bad_nonce, (400, "bad_nonce")),
        (edit, (403, "forbidden")),
        (say("ops", "x"), (403, "not_in_room")),
        (say("nowhere", "x"), (404, "no_such_room")),
    ] {
        let (status, code) = bob.post(frame.clone()).await.error();
        assert_eq!((status, code.as_str()), expected, "{frame}");
    }
    for (fields, expected) in [
        (json!({"name": "two words"}), (400, "bad_name")),
        (json!({"token": "forged"}), (401, "bad_token")),
        (
            json!({"name": "carol", "password": "x"}),
            (403, "forbidden"),
        ),
        (json!({"name": "alice"}), (409, "name_taken")),
    ] {
        let mut frame = fields;
        frame["type"] = json!("user_join");
        let (status, code) = post(bridge.address, frame.clone()).await.error();
        assert_eq!((status, code.as_str()), expected, "{frame}");
    }
    let nothing = get(bridge.address, "/nothing").await;
    assert_eq!(nothing.error(), (404, "bad_frame".to_owned()));
    let asked_wrongly = get(bridge.address, "/send").await;
    assert_eq!(asked_wrongly.error(), (405, "bad_frame".to_owned()));
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_body_of_65536_bytes_is_accepted_and_a_longer_body_refused() {
    let (node, bridge) = node_and_bridge().await;
    let longest = request(bridge.address, "POST /send", &[], &ping_of(65_536)).await;
    assert_eq!(longest.frames()[0]["type"], "pong");
    let longer = request(bridge.address, "POST /send", &[], &ping_of(65_537)).await;
    assert_eq!(longer.error(), (413, "line_too_long".to_owned()));
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_request_whose_body_arrives_too_slowly_times_out() {
    let node = TestNode::start().await;
    let tuning = chat_web::Tuning {
        body: Duration::from_millis(300),
        ..chat_web::Tuning::default()
    };
    let bridge = bridge_with_tuning(&[node.node.listen], tuning).await;
    let mut slow = TcpStream::connect(bridge.address).await.unwrap();
    let head = format!(
        "POST /send HTTP/1.1\r\nHost: {}\r\nConnection: close\r\nContent-Length: 100\r\n\r\n{{",
        bridge.address
    );
    let began = Instant::now();
    slow.write_all(head.as_bytes()).await.unwrap();
    let answer = read_response(slow).await;
    assert_eq!(answer.error(), (408, "bad_frame".to_owned()));
    assert!(began.elapsed() >= Duration::from_millis(300));
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_rate_limited_client_gets_a_retry_after_header() {
    let node = TestNode::start_with(|config| config.rate = 1, Tuning::default()).await;
    let bridge = bridge_to(&[node.node.listen]).await;
    let bob = PollSession::open(bridge.address, "bob").await;
    bob.post(json!({"type": "join", "room": "lobby"}))
        .await
        .frames();
    let say = json!({"type": "send", "room": "lobby", "text": "x"});
    let limited = async {
        loop {
            // The first request sends ten messages, to reach the rate limit quickly. The second sends one, because the
            // HTTP status reports an error only for a request with a single frame.
            bob.post(Value::Array(vec![say.clone(); 10])).await.frames();
            let answer = bob.post(say.clone()).await;
            if answer.status != 200 {
                return answer;
            }
        }
    };
    let answer = timeout(DEADLINE, limited).await.unwrap();
    assert_eq!(answer.error(), (429, "rate_limited".to_owned()));
    let told = answer.json()["retry_after_ms"].as_u64().unwrap();
    let header = answer.header("retry-after").unwrap();
    assert_eq!(header, told.div_ceil(1000).to_string(), "whole seconds");
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn too_many_connections_from_one_address_cause_status_429() {
    let tuning = Tuning {
        connections_per_address: 2,
        loopback_limited: true,
        ..Tuning::default()
    };
    let node = TestNode::start_with(|config| config.rate = 5, tuning).await;
    let bridge = bridge_to(&[node.node.listen]).await;
    let _first = PollSession::open(bridge.address, "first").await;
    let _second = PollSession::open(bridge.address, "second").await;
    let third = post(
        bridge.address,
        json!({"type": "user_join", "name": "third"}),
    )
    .await;
    assert_eq!(third.error(), (429, "too_many_connections".to_owned()));
    assert_eq!(third.header("retry-after"), Some("5"));
    for other in [
        json!({"name": "third", "room": "lobby", "text": "x"}),
        json!({"type": "ping"}),
    ] {
        let answer = post(bridge.address, other).await;
        assert_eq!(answer.error(), (429, "too_many_connections".to_owned()));
    }
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn responses_come_with_their_request_and_not_again_in_a_poll() {
    let (node, bridge) = node_and_bridge().await;
    let bob = PollSession::open(bridge.address, "bob").await;
    let frames = json!([
        {"type": "join", "room": "lobby"},
        {"type": "send", "room": "lobby", "text": "hello"},
        {"type": "who", "room": "lobby"},
        {"type": "fly"},
    ]);
    let answers = bob.post(frames).await.frames();
    let types: Vec<&Value> = answers.iter().map(|frame| &frame["type"]).collect();
    assert_eq!(types, ["room", "sent", "user_list_update", "error"]);
    let polled = bob.poll(0, 25).await.frames();
    let types: Vec<&Value> = polled.iter().map(|frame| &frame["type"]).collect();
    assert_eq!(types, ["new_message"], "{polled:?}");
    bridge.stop().await;
    node.stop().await;
}

#[test]
fn the_default_timeouts_of_the_bridge_have_their_documented_values() {
    let tuning = chat_web::Tuning::default();
    let hello = tuning.hello.as_secs();
    let ping = tuning.ping_every.as_secs();
    let poll = tuning.poll_session_idle.as_secs();
    let body = tuning.body.as_secs();
    assert_eq!((hello, ping, poll, body), (30, 30, 60, 10));
    // Proxies reuse idle connections, nginx for 60 s and Caddy for 120 s. The web bridge must keep idle connections
    // open for longer, because a request on a closed connection could be lost.
    assert_eq!(tuning.idle.as_secs(), 150);
}

#[tokio::test]
async fn an_idle_poll_session_ends_and_its_user_can_resume_by_token() {
    let node = TestNode::start().await;
    let idle = Duration::from_secs(1);
    let tuning = chat_web::Tuning {
        poll_session_idle: idle,
        ..chat_web::Tuning::default()
    };
    let bridge = bridge_with_tuning(&[node.node.listen], tuning).await;
    let mut alice = node.user_in("alice", "lobby").await;
    let join = json!({"type": "join", "room": "lobby"});
    let (bob, answers) = PollSession::open_with(bridge.address, "bob", &[join]).await;
    let since = answers[0]["since"].clone();
    // The web bridge deletes expired sessions only every few seconds, but refuses a session's requests as soon as it
    // expires.
    tokio::time::sleep(idle).await;
    let ended = (401, "bad_token".to_owned());
    assert_eq!(bob.poll(0, 0).await.error(), ended);
    assert_eq!(bob.post(json!({"type": "rooms"})).await.error(), ended);
    let left = alice.next("user_leave").await;
    assert_eq!(left["user"], "bob");
    alice.say("lobby", "while you were away").await;

    let again = json!([
        {"type": "user_join", "token": bob.session["token"]},
        {"type": "join", "room": "lobby", "since": since},
    ]);
    let answers = post(bridge.address, again).await.frames();
    assert_eq!(answers[0]["uid"], bob.session["uid"]);
    assert_eq!(crate::support::texts(&answers[1]), ["while you were away"]);
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn the_bridge_pings_browsers_to_keep_their_connections_open() {
    let node = TestNode::start().await;
    let tuning = chat_web::Tuning {
        ping_every: Duration::from_millis(100),
        ..chat_web::Tuning::default()
    };
    let bridge = bridge_with_tuning(&[node.node.listen], tuning).await;
    let mut alice = Browser::user_in(bridge.address, "alice", "lobby").await;
    for _ in 0..2 {
        alice.wait_for_ping().await;
    }
    alice.say("lobby", "still here").await;
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_browser_that_does_not_log_in_is_disconnected() {
    let node = TestNode::start().await;
    let tuning = chat_web::Tuning {
        hello: Duration::from_secs(2),
        ..chat_web::Tuning::default()
    };
    let bridge = bridge_with_tuning(&[node.node.listen], tuning).await;
    let signing_in = Browser::user_in(bridge.address, "alice", "lobby");
    let mut alice = with_timers_up_to(Duration::from_millis(1_900), signing_in).await;
    let mut nobody = Browser::connect(bridge.address).await;
    assert_eq!(nobody.next("disconnect").await["reason"], "quit");
    assert_eq!(nobody.read().await, None);
    alice.say("lobby", "still here").await;
    bridge.stop().await;
    node.stop().await;
}
