//! Tests the link between a node and a web bridge (`chat-web`, which connects browsers to the node): which bridges the
//! node accepts, and the frames on the link.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use chat_node::Tuning;
use chat_protocol::bridge::{
    Auth, BridgeHello, BridgeReady, Challenge, LINK_SESSIONS_MAX, LinkNonce,
};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::support::paused_clock::with_timers_up_to;
use crate::support::{DEADLINE, TestNode, fill_with_tail, test_secret};

/// A connection that claims to come from a web bridge.
pub struct Link {
    stream: BufReader<TcpStream>,
}

impl Link {
    async fn connect(node: &TestNode) -> Link {
        Link::connect_to(node.node.listen).await
    }

    async fn connect_to(address: SocketAddr) -> Link {
        let stream = TcpStream::connect(address).await.unwrap();
        let stream = BufReader::new(stream);
        let mut link = Link { stream };
        let connect = link.next_line().await.unwrap();
        assert!(connect.contains(r#""type":"connect""#));
        link
    }

    /// Performs the handshake of a web bridge that knows this secret. Returns the connection and the node's last
    /// response.
    async fn open(node: &TestNode, secret: u8) -> (Link, Value) {
        Link::open_at(node.node.listen, secret).await
    }

    async fn open_as(node: &TestNode, secret: u8, name: &str) -> (Link, Value) {
        Link::shake_hands(node.node.listen, secret, name).await
    }

    pub async fn open_at(address: SocketAddr, secret: u8) -> (Link, Value) {
        Link::shake_hands(address, secret, "web-test+v0.7.0").await
    }

    async fn shake_hands(address: SocketAddr, secret: u8, name: &str) -> (Link, Value) {
        let secret = test_secret(secret);
        let mut link = Link::connect_to(address).await;
        let hello = BridgeHello::new(name, LinkNonce::new([7; 16]));
        link.send(&serde_json::to_string(&hello).unwrap()).await;
        let challenge: Challenge = serde_json::from_str(&link.next_line().await.unwrap()).unwrap();
        let auth = Auth::new(&secret, &hello, &challenge);
        link.send(&serde_json::to_string(&auth).unwrap()).await;
        let answer = link.next_line().await.unwrap();
        if let Ok(ready) = serde_json::from_str::<BridgeReady>(&answer) {
            assert!(ready.proves(&secret, &hello, &challenge));
        }
        (link, serde_json::from_str(&answer).unwrap())
    }

    pub async fn send(&mut self, line: &str) {
        // The node may already have closed the connection.
        let _ = self.stream.write_all(format!("{line}\n").as_bytes()).await;
    }

    async fn next_line(&mut self) -> Option<String> {
        let mut line = String::new();
        match timeout(DEADLINE, self.stream.read_line(&mut line))
            .await
            .unwrap()
        {
            Ok(1..) => Some(line.trim_end().to_owned()),
            Ok(0) | Err(_) => None,
        }
    }

    /// Returns the next line that begins with `head`.
    pub async fn next_line_starting(&mut self, head: &str) -> String {
        loop {
            let line = self
                .next_line()
                .await
                .unwrap_or_else(|| panic!("ended before {head}"));
            if line.starts_with(head) {
                return line;
            }
        }
    }
}

#[tokio::test]
async fn a_bridge_that_saw_no_offer_of_tls_is_refused_because_every_node_makes_one() {
    // The suffix `+tls` in the web bridge's name tells the node that the web bridge wanted TLS, but saw no offer of TLS
    // from the node. Every node makes this offer, so a man in the middle must have removed it. The node therefore
    // refuses the web bridge, even on this loopback connection.
    let node = TestNode::start().await;
    let (_, refused) = Link::open_as(&node, b's', "web-test+tls").await;
    assert!(refused["message"].to_string().contains("TLS"), "{refused}");
    node.stop().await;
}

#[tokio::test]
async fn a_bridge_without_the_secret_is_refused() {
    let node = TestNode::start().await;
    let (mut link, refused) = Link::open(&node, b'x').await;
    assert_eq!(
        (&refused["type"], &refused["code"]),
        (&json!("error"), &json!("forbidden"))
    );
    assert_eq!(link.next_line().await, None);

    // The node also refuses a `bridge_auth` frame whose MAC does not match the node's challenge.
    let mut link = Link::connect(&node).await;
    let hello = BridgeHello::new("web-test", LinkNonce::new([7; 16]));
    link.send(&serde_json::to_string(&hello).unwrap()).await;
    link.next_line().await.unwrap();
    let mac = "0".repeat(64);
    link.send(&format!(r#"{{"type":"bridge_auth","mac":"{mac}"}}"#))
        .await;
    assert!(link.next_line().await.unwrap().contains("forbidden"));
    assert_eq!(link.next_line().await, None);

    let mut link = Link::connect(&node).await;
    link.send(
        &serde_json::to_string(&hello)
            .unwrap()
            .replace(r#""version":1"#, r#""version":9"#),
    )
    .await;
    assert!(link.next_line().await.unwrap().contains("version"));

    // Once a client has logged in, the node rejects a web bridge's hello as an unknown frame: only the first frame of a
    // connection can announce a web bridge.
    let mut client = node.user("alice").await;
    let late = serde_json::to_value(&hello).unwrap();
    assert_eq!(client.error_code(late).await, "unknown_type");

    let (_link, ready) = Link::open(&node, b's').await;
    assert_eq!(
        (&ready["type"], &ready["node"]),
        (&json!("bridge_ready"), &json!("n1"))
    );
    node.stop().await;
}

#[tokio::test]
async fn a_room_message_is_sent_to_a_bridge_once_for_all_its_sessions() {
    let node = TestNode::start().await;
    let mut talker = node.user_in("talker", "lobby").await;
    let (mut link, _) = Link::open(&node, b's').await;
    for id in 1..=3 {
        link.send(&format!("o{id} 192.0.2.1")).await;
        link.send(&format!(
            r#"s{id} {{"type":"user_join","re":1,"name":"user{id}"}}"#
        ))
        .await;
        link.send(&format!(r#"s{id} {{"type":"join","re":2,"room":"lobby"}}"#))
            .await;
        link.next_line_starting(&format!("m1 {id}")).await;
    }
    talker.say("lobby", "hello").await;
    let line = link.next_line_starting("r1 1:").await;
    assert!(line.contains(r#""text":"hello""#), "{line}");
    link.send(r#"s2 {"type":"typing","room":"lobby"}"#).await;
    assert!(
        link.next_line_starting("r1!2 ")
            .await
            .contains(r#""type":"typing""#)
    );
    link.send("x1").await;
    link.next_line_starting("l1 1").await;
    assert_eq!(talker.next("user_leave").await["user"], "user1");
    link.send("p77").await;
    assert_eq!(link.next_line_starting("p").await, "p77");
    drop(link);
    talker
        .next_where("user3 leaves", |f| {
            f["type"] == "user_leave" && f["user"] == "user3"
        })
        .await;
    node.stop().await;
}

#[tokio::test]
async fn a_join_is_answered_although_the_session_for_which_the_link_catches_up_is_gone() {
    let node = TestNode::start().await;
    // The replay has 16 MB, more than the buffers hold. So it cannot end before the test has read most of it.
    fill_with_tail(&node.node, "lobby", 0..4_000, &" x".repeat(1950)).await;
    let (mut link, _) = Link::open(&node, b's').await;
    for id in 1..=2 {
        link.send(&format!("o{id} 192.0.2.1")).await;
        link.send(&format!(
            r#"s{id} {{"type":"user_join","re":1,"name":"user{id}"}}"#
        ))
        .await;
        while !link.next_line().await.unwrap().contains(r#""re":1"#) {}
    }
    // Session 1 comes from another node and has missed everything. The join of session 2 waits for the replay.
    link.send(concat!(
        "j1 lobby {}\n",
        r#"s2 {"type":"join","re":2,"room":"lobby"}"#
    ))
    .await;
    while !link.next_line().await.unwrap().contains("entry 400 ") {}
    link.send("x1").await;
    loop {
        let line = link.next_line().await.unwrap();
        if line.contains(r#""re":2"#) {
            break;
        }
        assert!(!line.contains("entry 3999 "), "the replay was not dropped");
    }
    node.stop().await;
}

#[tokio::test]
async fn a_session_that_is_resumed_after_the_replay_of_another_one_misses_nothing() {
    let node = TestNode::start().await;
    let token = node.user("alice").await.session["token"].clone();
    let mut bob = node.user_in("bob", "lobby").await;
    bob.say("@alice", "in private").await;
    bob.say("lobby", "aloud").await;
    let (mut link, _) = Link::open(&node, b's').await;
    // The sessions have events that this node lacks, so the link goes on treating them as being ahead.
    let held = r#"{"n9-gone":1}"#;
    for (id, of_room) in [(1, "aloud"), (2, r#""type":"gap""#)] {
        let join = json!({"type": "user_join", "token": token});
        link.send(&format!("o{id} 192.0.2.1\ns{id} {join}\nd{id} {held}"))
            .await;
        while !link.next_line().await.unwrap().contains("in private") {}
        link.send(&format!("j{id} lobby {held}")).await;
        while !link.next_line().await.unwrap().contains(of_room) {}
    }
    node.stop().await;
}

#[tokio::test]
async fn the_connection_limit_applies_to_the_addresses_of_browsers_behind_a_bridge() {
    let tuning = Tuning {
        connections_per_address: 2,
        ..Tuning::default()
    };
    let node = TestNode::start_with(|config| config.rate = 5, tuning).await;
    let (mut link, _) = Link::open(&node, b's').await;
    for id in 1..=3 {
        link.send(&format!("o{id} 192.0.2.1")).await;
    }
    link.send("o4 192.0.2.2").await;
    assert!(
        link.next_line_starting("s3 ")
            .await
            .contains("too_many_connections")
    );
    assert!(
        link.next_line_starting("s3 ")
            .await
            .contains(r#""type":"disconnect""#)
    );
    assert_eq!(link.next_line_starting("c").await, "c3");
    link.send("x1").await;
    link.send("o5 192.0.2.1").await;
    link.send(r#"s5 {"type":"ping","re":5}"#).await;
    assert!(link.next_line_starting("s").await.contains(r#""re":5"#));
    // A browser may use many IPv6 addresses of its network. So the limit on connections counts all addresses of one
    // IPv6 network as one address.
    for id in 6..=8 {
        link.send(&format!("o{id} 2001:db8::{id}")).await;
    }
    assert_eq!(link.next_line_starting("c").await, "c8");
    node.stop().await;
}

#[tokio::test]
async fn a_bridge_that_breaks_the_protocol_is_disconnected_without_affecting_other_clients() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let too_many: String = (1..=LINK_SESSIONS_MAX + 1)
        .map(|id| format!("o{id} ::1\n"))
        .collect();
    let flood = format!("o1 ::1\n{}", "s1 {\"type\":\"rooms\"}\n".repeat(400));
    for wrong in [
        "nonsense",
        "o1",
        "o1 ::1\no1 ::1",
        "s1 x",
        "\u{0}",
        &too_many,
        &flood,
    ] {
        let (mut link, _) = Link::open(&node, b's').await;
        link.send(wrong).await;
        while link.next_line().await.is_some() {}
    }
    // The node ignores frames for a session that does not exist.
    let (mut link, _) = Link::open(&node, b's').await;
    for odd in [
        "x9",
        "s9 {}",
        "j9 lobby {}",
        "d9 {}",
        "o1 ::1",
        "j1 lobby {}",
        "d1 {}",
        "s1 {",
    ] {
        link.send(odd).await;
    }
    link.send("p1").await;
    link.next_line_starting("p1").await;
    alice.say("lobby", "undisturbed").await;
    node.stop().await;
}

#[tokio::test]
async fn an_address_that_only_a_later_version_knows_does_not_end_the_link() {
    let node = TestNode::start().await;
    let (mut link, ready) = Link::open(&node, b's').await;
    assert_eq!(ready["public_url"], true);
    link.send("u1 chat://chat.example/").await;
    link.send("p1").await;
    link.next_line_starting("p1").await;
    assert_eq!(node.node.shared().public_url(), None);
    node.stop().await;
}

#[tokio::test]
async fn a_bridge_silent_for_ten_seconds_is_disconnected_and_its_users_leave() {
    let node = TestNode::start().await;
    let mut alice = node.user_in("alice", "lobby").await;
    let (mut link, _) = Link::open(&node, b's').await;
    link.send("o1 192.0.2.1").await;
    link.send(r#"s1 {"type":"user_join","name":"bob"}"#).await;
    link.send(r#"s1 {"type":"join","room":"lobby"}"#).await;
    let silent_since = Instant::now();
    alice.next("user_join").await;
    while link.next_line().await.is_some() {}
    assert!(silent_since.elapsed() >= Duration::from_millis(9_900));
    let left = alice.next("user_leave").await;
    assert_eq!(
        (&left["user"], &left["reason"]),
        (&json!("bob"), &json!("lost"))
    );
    node.stop().await;
}

#[tokio::test]
async fn a_node_stops_although_a_bridge_reads_none_of_its_responses() {
    let node = TestNode::start().await;
    let mut talker = node.user_in("talker", "lobby").await;
    for _ in 0..100 {
        talker.say("lobby", &"x".repeat(3900)).await;
    }
    let (mut link, _) = Link::open(&node, b's').await;
    // The responses total 16 MB, more than the buffers of the socket and the node hold. So the node's writes block,
    // because this web bridge does not read.
    for id in 1..=40 {
        link.send(&format!("o{id} 192.0.2.{id}")).await;
        link.send(&format!(
            r#"s{id} {{"type":"user_join","re":1,"name":"user{id}"}}"#
        ))
        .await;
        link.send(&format!(r#"s{id} {{"type":"join","re":2,"room":"lobby"}}"#))
            .await;
    }
    tokio::time::sleep(Duration::from_millis(500)).await;
    // After five seconds, the node would stop without waiting for the link.
    with_timers_up_to(Duration::from_millis(4_900), node.stop()).await;
}

#[tokio::test]
async fn a_bridge_below_the_floor_is_refused_with_what_to_do() {
    let node = TestNode::start().await;
    for name in ["web-test", "web-test+v0.0.1"] {
        let (mut link, refused) = Link::open_as(&node, b's', name).await;
        let message = refused["message"].as_str().unwrap();
        assert!(
            message.ends_with("upgrade it to version 0.7.0 or later"),
            "{message}"
        );
        assert_eq!(link.next_line().await, None);
    }
    node.stop().await;
}
