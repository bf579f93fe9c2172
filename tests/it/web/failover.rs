//! Tests a web bridge whose node fails while browsers are connected: no message may be missing, and none may arrive
//! twice.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use serde_json::{Value, json};

use crate::apps::incoming_webhooks::texts;
use crate::support::TestNode;
use crate::support::cluster::{ClusterNode, linked_pair, wait_until};
use crate::support::relay::{Fault, Relay};
use crate::support::web::{Browser, PollSession, bridge_to, request};

/// Two linked nodes, and a web bridge that reaches the first one through the relay.
struct FailoverSetup {
    first: Option<ClusterNode>,
    second: ClusterNode,
    relay: Relay,
    bridge: chat_web::Bridge,
}

impl FailoverSetup {
    async fn start() -> FailoverSetup {
        let (first, second) = linked_pair().await;
        let relay = Relay::start(first.node.listen).await;
        let bridge = bridge_to(&[relay.address, second.node.listen]).await;
        FailoverSetup {
            first: Some(first),
            second,
            relay,
            bridge,
        }
    }

    async fn stop(self) {
        self.bridge.stop().await;
        if let Some(first) = self.first {
            first.stop().await;
        }
        self.second.stop().await;
    }
}

fn count(keys: impl Iterator<Item = String>) -> BTreeMap<String, usize> {
    let mut count = BTreeMap::new();
    for key in keys {
        *count.entry(key).or_default() += 1;
    }
    count
}

/// Sends numbered messages. Waits for the acknowledgement of each before it sends the next.
async fn send_numbered(browser: &mut Browser, tag: &str, from: usize, to: usize) {
    for n in from..to {
        browser.say("lobby", &format!("{tag}-{n}")).await;
    }
}

/// Asserts that the browser received every message, and no event twice. If two nodes accepted the same message, each
/// created an event for it. Such a message may arrive twice, with different positions.
async fn assert_each_once(browser: &mut Browser, expected: usize, last: &[&str]) {
    let mut messages = Vec::new();
    while !last
        .iter()
        .all(|last| messages.iter().any(|m: &Value| m["text"] == *last))
    {
        messages.push(browser.next("new_message").await);
    }
    let rest = browser.drain_frames().await;
    messages.extend(
        rest.into_iter()
            .filter(|frame| frame["type"] == "new_message"),
    );
    let of_all = |key: &dyn Fn(&Value) -> String| count(messages.iter().map(key));
    let places = of_all(&|m| format!("{} {} {}", m["id"], m["origin"], m["seq"]));
    let twice: Vec<_> = places.into_iter().filter(|(_, n)| *n > 1).collect();
    assert_eq!(twice, []);
    let texts = of_all(&|m| m["text"].to_string());
    assert_eq!(texts.len(), expected, "{texts:?}");
    let ids = of_all(&|m| m["id"].to_string());
    assert_eq!(ids.len(), expected, "{ids:?}");
}

#[tokio::test]
async fn two_browsers_lose_and_repeat_no_message_when_their_node_stops() {
    let mut system = FailoverSetup::start().await;
    let address = system.bridge.address;
    let mut alice = Browser::user_in(address, "alice", "lobby").await;
    let mut bob = Browser::user_in(address, "bob", "lobby").await;
    let mut carol = system.second.user_in("carol", "lobby").await;
    send_numbered(&mut alice, "alice", 0, 10).await;

    let first = system.first.take().unwrap();
    let stopping = async { first.stop().await };
    let (_, (), ()) = tokio::join!(
        stopping,
        send_numbered(&mut alice, "alice", 10, 100),
        send_numbered(&mut bob, "bob", 0, 100)
    );
    carol.say("lobby", "last").await;
    for browser in [&mut alice, &mut bob] {
        assert_each_once(browser, 201, &["alice-99", "bob-99", "last"]).await;
    }
    let stats = alice.request(json!({"type": "stats"})).await;
    assert_eq!(stats["node"], "n2");
    let history = carol
        .request(json!({"type": "history", "room": "lobby", "limit": 200}))
        .await;
    assert_eq!(history["messages"].as_array().unwrap().len(), 200);
    assert_eq!(history["more"], true);
    system.stop().await;
}

#[tokio::test]
async fn browsers_get_a_new_user_list_after_moving_to_another_node() {
    let mut system = FailoverSetup::start().await;
    let mut alice = Browser::user_in(system.bridge.address, "alice", "lobby").await;
    let carol = system.second.user_in("carol", "lobby").await;
    alice.next("user_join").await;
    system.first.take().unwrap().stop().await;
    let list = alice.next("user_list_update").await;
    let users = json!([
        {"name": "alice", "uid": alice.session["uid"]},
        {"name": "carol", "uid": carol.session["uid"]},
    ]);
    assert_eq!((&list["users"], &list["total"]), (&users, &json!(2)));
    assert_eq!((&list["room"], list.get("re")), (&json!("lobby"), None));
    system.stop().await;
}

#[tokio::test]
async fn browsers_are_told_when_they_move_to_another_node() {
    let mut system = FailoverSetup::start().await;
    let mut alice = Browser::user_in(system.bridge.address, "alice", "lobby").await;
    let bob = PollSession::open(system.bridge.address, "bob").await;
    let mut after = bob.poll(0, 0).await.json()["next"].as_u64().unwrap();
    system.first.take().unwrap().stop().await;
    let told = alice.next("session").await;
    assert_eq!((&told["node"], told.get("re")), (&json!("n2"), None));
    assert_eq!(told["uid"], alice.session["uid"]);
    let mut told = Vec::new();
    while told.is_empty() {
        let answer = bob.poll(after, 25).await;
        after = answer.json()["next"].as_u64().unwrap();
        let sessions = answer
            .frames()
            .into_iter()
            .filter(|f| f["type"] == "session");
        told.extend(sessions.map(|f| (f["node"].clone(), f["uid"].clone())));
    }
    assert_eq!(told, [(json!("n2"), bob.session["uid"].clone())]);
    system.stop().await;
}

#[tokio::test]
async fn a_link_that_is_cut_again_and_again_loses_nothing() {
    let system = FailoverSetup::start().await;
    let address = system.bridge.address;
    let mut alice = Browser::user_in(address, "alice", "lobby").await;
    let mut bob = Browser::user_in(address, "bob", "lobby").await;
    let mut carol = system.second.user_in("carol", "lobby").await;
    let cutting = async {
        for round in 0..6 {
            carol.say("lobby", &format!("carol-{round}")).await;
            system.relay.set_fault(Fault::Cut);
            carol.say("lobby", &format!("carol-cut-{round}")).await;
            system.relay.heal();
        }
    };
    tokio::join!(cutting, send_numbered(&mut alice, "alice", 0, 60));
    carol.say("lobby", "last").await;
    for browser in [&mut alice, &mut bob] {
        assert_each_once(browser, 73, &["alice-59", "last"]).await;
    }
    system.stop().await;
}

#[tokio::test]
async fn requests_to_a_hanging_node_are_answered_by_the_other_node() {
    let system = FailoverSetup::start().await;
    let address = system.bridge.address;
    let mut alice = Browser::user_in(address, "alice", "lobby").await;
    let mut carol = system.second.user_in("carol", "lobby").await;
    system.relay.set_fault(Fault::Silent);
    let (sent, _) = tokio::join!(alice.say("lobby", "into the silence"), async {
        carol.say("lobby", "meanwhile").await
    });
    assert!(sent["origin"].as_str().unwrap().starts_with("n2"), "{sent}");

    assert_each_once(&mut alice, 2, &["meanwhile", "into the silence"]).await;
    system.stop().await;
}

#[tokio::test]
async fn each_tab_of_a_user_gets_a_direct_message_once_during_a_failover() {
    let mut system = FailoverSetup::start().await;
    let first = Browser::user_in(system.bridge.address, "alice", "lobby").await;
    let mut second = Browser::connect(system.bridge.address).await;
    second
        .user_join(json!({"token": first.session["token"]}))
        .await;
    let mut tabs = [first, second];
    let mut carol = system.second.user_in("carol", "lobby").await;
    tabs[0].say("lobby", "here I am").await;
    carol.next("new_message").await;

    system.relay.set_fault(Fault::Silent);
    carol.say("@alice", "between").await;
    system.relay.set_fault(Fault::Cut);
    system.first.take().unwrap().stop().await;
    for tab in &mut tabs {
        tab.next_where("between", |f| f["text"] == "between").await;
    }
    carol.say("@alice", "after").await;
    for tab in &mut tabs {
        let texts = tab.texts_until("after").await;
        assert!(!texts.contains(&"between".to_owned()), "{texts:?}");
    }
    system.stop().await;
}

#[tokio::test]
async fn direct_messages_reactions_and_topics_sent_during_a_failover_arrive() {
    let mut system = FailoverSetup::start().await;
    let address = system.bridge.address;
    let mut alice = Browser::user_in(address, "alice", "lobby").await;
    let mut carol = system.second.user_in("carol", "lobby").await;
    let old = alice.say("lobby", "old").await;
    carol.next_where("old", |f| f["text"] == "old").await;
    carol.say("@alice", "before").await;
    alice.next_where("before", |f| f["text"] == "before").await;

    system.relay.set_fault(Fault::Silent);
    carol.say("@alice", "between").await;
    carol.say("lobby", "aloud").await;
    carol
        .request(json!({"type": "react", "room": "lobby", "id": old["id"], "emoji": "👍"}))
        .await;
    carol
        .request(json!({"type": "topic", "room": "lobby", "topic": "moving"}))
        .await;
    system.relay.set_fault(Fault::Cut);
    system.first.take().unwrap().stop().await;
    carol.say("@alice", "after").await;

    for wanted in ["between", "after"] {
        let told = alice.next_where(wanted, |f| f["text"] == wanted).await;
        assert_eq!(told["room"], "@carol");
    }
    alice.next_where("aloud", |f| f["text"] == "aloud").await;
    let update = alice.next("message_update").await;
    assert_eq!(
        (&update["id"], &update["reactions"]["👍"]),
        (&old["id"], &json!(["carol"]))
    );
    assert_eq!(alice.next("topic").await["topic"], "moving");
    let rest = alice.drain_frames().await;
    let again = |frame: &&Value| {
        ["before", "between", "old"]
            .iter()
            .any(|t| frame["text"] == *t)
    };
    assert_eq!(rest.iter().filter(again).count(), 1, "{rest:?}");
    system.stop().await;
}

#[tokio::test]
async fn a_poll_session_continues_on_another_node_when_its_node_stops() {
    let mut system = FailoverSetup::start().await;
    let bob = PollSession::open(system.bridge.address, "bob").await;
    bob.post(json!({"type": "join", "room": "lobby"}))
        .await
        .frames();
    let mut carol = system.second.user_in("carol", "lobby").await;
    carol.say("lobby", "one").await;
    system.first.take().unwrap().stop().await;
    carol.say("lobby", "two").await;
    let mut texts = Vec::new();
    let mut after = 0;
    while texts.last().is_none_or(|text| text != "two") {
        let answer = bob.poll(after, 25).await;
        let new = answer
            .frames()
            .into_iter()
            .filter(|f| f["type"] == "new_message");
        texts.extend(new.map(|frame| frame["text"].clone()));
        after = answer.json()["next"].as_u64().unwrap();
    }
    assert_eq!(texts, ["one", "two"]);
    let sent = bob
        .post(json!({"type": "send", "room": "lobby", "text": "three"}))
        .await;
    assert_eq!(sent.frames()[0]["type"], "sent");
    system.stop().await;
}

fn is_response(frame: &Value) -> bool {
    frame["type"] == "sent" || frame["type"] == "error"
}

#[tokio::test]
async fn browser_sessions_survive_a_restart_of_the_only_node() {
    let node = TestNode::start_restartable().await;
    let listen = node.node.listen;
    let bridge = bridge_to(&[listen]).await;
    let mut alice = Browser::user_in(bridge.address, "alice", "lobby").await;
    let mut bob = Browser::user_in(bridge.address, "bob", "lobby").await;
    alice.say("lobby", "before").await;
    let TestNode { node, folder } = node;
    node.stop().await;
    // The connection to the browser stays open while the node is down.
    assert_eq!(alice.request(json!({"type": "ping"})).await["type"], "pong");
    let frame = json!({"type": "send", "room": "lobby", "text": "while it was away", "nonce": "n"});
    alice.send(frame.clone()).await;
    let mut config = crate::support::config(&folder);
    config.listen = listen;
    let node = chat_node::Node::start(config).await.unwrap();
    // On a busy machine the node may start too late for this message. Then the test sends the message again.
    while alice.next_where("an answer", is_response).await["type"] != "sent" {
        alice.send(frame.clone()).await;
    }
    bob.say("lobby", "last").await;
    for browser in [&mut alice, &mut bob] {
        assert_each_once(browser, 3, &["last"]).await;
    }
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn without_any_node_a_browser_gets_an_error_and_stays_connected() {
    let node = TestNode::start().await;
    let bridge = bridge_to(&[node.node.listen]).await;
    let mut alice = Browser::user_in(bridge.address, "alice", "lobby").await;
    node.stop().await;
    let answer = alice
        .request(json!({"type": "send", "room": "lobby", "text": "x"}))
        .await;
    assert_eq!(answer["code"], "unavailable");
    assert!(answer["retry_after_ms"].as_u64().unwrap() > 0);
    assert_eq!(alice.request(json!({"type": "ping"})).await["type"], "pong");
    bridge.stop().await;
}

const SENT: &str = r#""type":"sent""#;

/// Creates an app that only sends to `ops`, and returns its token.
async fn sending_app(node: &TestNode) -> String {
    let mut olga = node.user_in("olga", "ops").await;
    olga.request(json!({"type": "password", "new": "tea at four"}))
        .await;
    let app = olga
        .request(json!({"type": "app", "name": "alerts", "rooms": ["ops"]}))
        .await;
    app["token"].as_str().unwrap().to_owned()
}

/// Starts a relay that replaces the node's lines which contain `part`.
async fn relay_replacing(
    node: &TestNode,
    part: &'static str,
    replace: impl Fn(&str) -> String + Send + Sync + 'static,
) -> Relay {
    let relay = Relay::start(node.node.listen).await;
    relay.set_filter(Arc::new(move |bytes: &mut Vec<u8>| {
        let end = bytes
            .iter()
            .rposition(|byte| *byte == b'\n')
            .map_or(0, |at| at + 1);
        let lines = String::from_utf8(bytes.drain(..end).collect()).unwrap();
        let replaced = lines.split_inclusive('\n').map(|line| {
            if line.contains(part) {
                replace(line)
            } else {
                line.to_owned()
            }
        });
        String::from_iter(replaced).into_bytes()
    }));
    relay
}

/// Returns a request line and a body for each way in which an app posts over HTTP.
fn posts(token: &str) -> [(String, Value); 4] {
    [
        (format!("POST /hook/{token}"), json!({"text": "hook"})),
        (
            "POST /send".to_owned(),
            json!({"room": "ops", "text": "call"}),
        ),
        (
            "POST /send".to_owned(),
            json!({"type": "send", "room": "ops", "text": "frame"}),
        ),
        (
            "POST /api/chat.postMessage".to_owned(),
            json!({"channel": "ops", "text": "slack"}),
        ),
    ]
}

#[tokio::test]
async fn the_post_of_an_app_that_only_sends_survives_a_failover() {
    let node = TestNode::start().await;
    let token = sending_app(&node).await;
    let bearer = format!("Bearer {token}");
    for (line, body) in posts(&token) {
        let relay = relay_replacing(&node, SENT, |_| String::new()).await;
        let bridge = bridge_to(&[relay.address, node.node.listen]).await;
        let headers = [("Authorization", bearer.as_str())];
        let body = body.to_string();
        let (answer, ()) = tokio::join!(request(bridge.address, &line, &headers, &body), async {
            wait_until("the answer is lost", async || relay.has_read(SENT)).await;
            relay.set_fault(Fault::Cut);
        });
        let text = String::from_utf8_lossy(&answer.body);
        assert!(
            answer.status == 200 && !text.contains("error"),
            "{body}: {text}"
        );
        bridge.stop().await;
    }
    let mut alice = node.user_in("alice", "ops").await;
    assert_eq!(texts(&mut alice).await, ["hook", "call", "frame", "slack"]);
    node.stop().await;
}

#[tokio::test]
async fn a_post_whose_session_ends_gets_503() {
    let node = TestNode::start().await;
    let token = sending_app(&node).await;
    let bearer = format!("Bearer {token}");
    let close_session = |line: &str| format!("c{}\n", &line[1..line.find(' ').unwrap()]);
    let relay = relay_replacing(&node, SENT, close_session).await;
    let bridge = bridge_to(&[relay.address]).await;
    for (line, body) in posts(&token) {
        let headers = [("Authorization", bearer.as_str())];
        let answer = request(bridge.address, &line, &headers, &body.to_string()).await;
        assert_eq!(answer.status, 503, "{body}");
    }
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_page_gets_503_if_the_node_that_should_page_lacks_its_message() {
    let node = TestNode::start().await;
    let token = sending_app(&node).await;
    // The text names nobody, so the node rejects its page.
    let lacks_message = |line: &str| line.replace("forbidden", "no_such_message");
    let relay = relay_replacing(&node, r#""code":"forbidden""#, lacks_message).await;
    let bridge = bridge_to(&[relay.address]).await;
    let line = format!("POST /hook/{token}?urgent=nobody&when=always");
    let body = r#"{"text":"the shop is down"}"#;
    assert_eq!(request(bridge.address, &line, &[], body).await.status, 503);
    bridge.stop().await;
    node.stop().await;
}

const REPORTED: &str = r#""type":"reported""#;

/// Returns a report of three megabytes, with characters that are escaped and others that take several bytes.
fn large_report() -> String {
    let alert = |host: usize| {
        let description = "the \"disk\" C:\\ is 🔥 ".repeat(125);
        json!({"labels": {"alertname": "DiskFull", "host": host}, "annotations": {"description": description},
            "startsAt": "2026-12-24T10:00:00Z"})
    };
    json!({"groupKey": "disks", "alerts": Vec::from_iter((0..1000).map(alert))}).to_string()
}

async fn assert_one_message_about_all_alerts(node: &TestNode) {
    let mut alice = node.user_in("alice", "ops").await;
    let texts = texts(&mut alice).await;
    assert!(
        texts.len() == 1 && texts[0].starts_with("🔥 firing (1000)"),
        "{texts:?}"
    );
}

#[tokio::test]
async fn a_report_of_several_megabytes_is_applied_whole_and_costs_no_join() {
    let node = TestNode::start().await;
    let token = sending_app(&node).await;
    let relay = Relay::start(node.node.listen).await;
    let bridge = bridge_to(&[relay.address]).await;
    let line = format!("POST /hook/{token}");
    assert_eq!(
        request(bridge.address, &line, &[], &large_report())
            .await
            .status,
        200
    );
    assert!(relay.has_read(REPORTED) && !relay.has_read(r#""type":"room""#));
    assert_one_message_about_all_alerts(&node).await;
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_report_begins_again_after_a_failover_between_its_parts() {
    let node = TestNode::start().await;
    let token = sending_app(&node).await;
    let answers = Arc::new(AtomicUsize::new(0));
    let counted = Arc::clone(&answers);
    let lose_third = move |line: &str| match counted.fetch_add(1, Ordering::Relaxed) {
        2 => String::new(),
        _ => line.to_owned(),
    };
    let relay = relay_replacing(&node, REPORTED, lose_third).await;
    let bridge = bridge_to(&[relay.address, node.node.listen]).await;
    let line = format!("POST /hook/{token}");
    let body = large_report();
    let (answer, ()) = tokio::join!(request(bridge.address, &line, &[], &body), async {
        wait_until("an answer is lost", async || {
            answers.load(Ordering::Relaxed) > 2
        })
        .await;
        relay.set_fault(Fault::Cut);
    });
    assert_eq!(answer.status, 200);
    assert_one_message_about_all_alerts(&node).await;
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_report_whose_answer_is_lost_in_a_failover_is_one_message() {
    let node = TestNode::start().await;
    let token = sending_app(&node).await;
    let relay = relay_replacing(&node, REPORTED, |_| String::new()).await;
    let bridge = bridge_to(&[relay.address, node.node.listen]).await;
    let line = format!("POST /hook/{token}");
    let body = r#"{"event_action":"trigger","payload":{"summary":"an alert without a key"}}"#;
    let (answer, ()) = tokio::join!(request(bridge.address, &line, &[], body), async {
        wait_until("the answer is lost", async || relay.has_read(REPORTED)).await;
        relay.set_fault(Fault::Cut);
    });
    assert_eq!(answer.status, 202);
    let mut alice = node.user_in("alice", "ops").await;
    assert_eq!(texts(&mut alice).await.len(), 1);
    bridge.stop().await;
    node.stop().await;
}

#[tokio::test]
async fn a_trigger_in_broken_json_pages_and_gets_no_error_that_would_make_it_page_again() {
    let node = TestNode::start().await;
    let token = sending_app(&node).await;
    let bridge = bridge_to(&[node.node.listen]).await;
    let line = format!("POST /hook/{token}?urgent=olga");
    for (action, status) in [("trigger", 202), ("resolve", 400)] {
        let body = format!(r#"{{"event_action":"{action}","payload":{{"summary":"the "shop""}}}}"#);
        assert_eq!(
            request(bridge.address, &line, &[], &body).await.status,
            status
        );
    }
    let mut alice = node.user_in("alice", "ops").await;
    let pages = alice.request(json!({"type": "urgent_messages"})).await;
    assert_eq!(pages["messages"].as_array().unwrap().len(), 1, "{pages}");
    bridge.stop().await;
    node.stop().await;
}
