//! Tests the client's state machine: each test passes inputs and checks the effects.

use std::time::Duration;

use chat_protocol::time::HOUR;
use chat_protocol::{Response, ServerFrame, Ts, UserName};
use serde_json::{Value, json};

use super::connection::{ANSWER_TIMEOUT_MS, OPEN_TIMEOUT_MS, WAKE_PROBE_TIMEOUT_MS};
use super::node_addresses::RETRY_DELAY_MAX;
use super::*;
use crate::event::{Effect, Input, Moment, Reached};
use crate::token_verdict::TokenVerdict;

mod behind_join;
mod closed_rooms;
mod conversations;
mod joining;
mod own_chat;
mod removal;
mod returning;
mod signing_in_again;
mod unfit_servers;

/// A client under test and its clock. Records the client's sent frames, reported events and dialed addresses.
struct ClientHarness {
    machine: Machine,
    now: Moment,
    /// Frames that the client has sent and the test has not read yet.
    written: Vec<Value>,
    events: Vec<ClientEvent>,
    dialed: Vec<String>,
    verdicts: Vec<TokenVerdict>,
}

fn alice(nodes: &[&str]) -> Options {
    Options {
        nodes: nodes.iter().map(ToString::to_string).collect(),
        name: UserName::parse("alice").unwrap(),
        token: None,
        take_suggestion: false,
        admin: BTreeMap::new(),
        stays_here: false,
    }
}

impl ClientHarness {
    fn new(nodes: &[&str]) -> ClientHarness {
        ClientHarness::with_options(alice(nodes))
    }

    fn with_options(options: Options) -> ClientHarness {
        let mut harness = ClientHarness {
            machine: Machine::new(options, 7),
            now: Moment {
                ms: 1_000,
                wall: Ts(1_763_800_000_000_000),
            },
            written: Vec::new(),
            events: Vec::new(),
            dialed: Vec::new(),
            verdicts: Vec::new(),
        };
        harness.apply(Input::Tick);
        harness
    }

    /// Returns a client that is connected to the first node and has joined the lobby. It has received the event log
    /// `n1-a` up to sequence number 5. The recorded frames and events are cleared.
    fn in_lobby() -> ClientHarness {
        let mut harness = ClientHarness::new(&["127.0.0.1:1", "127.0.0.1:2"]);
        harness.open_session();
        harness.join("lobby");
        let join = harness.take_written("join");
        harness.respond(&join, room("lobby", json!({"n1-a": 5}), false));
        harness.clear();
        harness
    }

    fn apply(&mut self, input: Input) {
        for effect in self.machine.update(self.now, input) {
            match effect {
                Effect::Dial(address) => self.dialed.push(address),
                Effect::Write(line) => self.written.push(serde_json::from_slice(&line).unwrap()),
                Effect::Tell(ClientEvent::Token(_, verdict)) => self.verdicts.push(verdict),
                Effect::Tell(event) => self.events.push(event),
                Effect::HangUp | Effect::Seek | Effect::Scout(_) | Effect::Move => {}
            }
        }
    }

    fn receive(&mut self, frame: Value) {
        let frame = Response::decode(&frame.to_string()).unwrap();
        self.apply(Input::Frame(Box::new(frame)));
    }

    /// Passes the client a response to `request`, with the id of the request.
    fn respond(&mut self, request: &Value, mut frame: Value) {
        frame["re"] = request["re"].clone();
        self.receive(frame);
    }

    fn greet(&mut self) {
        let address = self.machine.nodes.current().to_owned();
        self.apply(Input::Reached(Reached::fit(address)));
        self.receive(
            json!({"type": "connect", "protocol": 1, "server": "chat/0", "node": "n1", "time": 0,
            "limits": {"line": 65536, "text": 4000, "name": 32, "room": 48, "history": 200}}),
        );
    }

    fn open_session(&mut self) {
        self.greet();
        let opening = self.take_written("user_join");
        self.respond(&opening, session("alice", "aaaa"));
    }

    fn join(&mut self, name: &str) {
        let room = RoomRef::parse(name).unwrap();
        self.apply(Input::Command(Command::Join { room, limit: None }));
    }

    fn send(&mut self, text: &str, nonce: &str) {
        let line = json!({"type": "send", "room": "lobby", "text": text, "nonce": nonce});
        let request = chat_protocol::decode::decode(&line.to_string()).unwrap();
        self.apply(Input::Command(Command::Write(request.frame)));
    }

    fn advance_time(&mut self, ms: u64) {
        self.now.ms += ms;
        self.now.wall += Duration::from_millis(ms);
        self.apply(Input::Tick);
    }

    /// Removes and returns the oldest frame of this type that the client has sent.
    fn take_written(&mut self, kind: &str) -> Value {
        let at = self.written.iter().position(|line| line["type"] == kind);
        let at = at.unwrap_or_else(|| panic!("no {kind} among {:?}", self.written));
        self.written.remove(at)
    }

    fn has_written(&self, kind: &str) -> bool {
        self.written.iter().any(|line| line["type"] == kind)
    }

    fn is_online(&self) -> bool {
        self.machine.is_online()
    }

    fn has_event(&self, what: impl Fn(&ClientEvent) -> bool) -> bool {
        self.events.iter().any(what)
    }

    fn clear(&mut self) {
        self.written.clear();
        self.events.clear();
        self.dialed.clear();
    }
}

fn session(name: &str, uid: &str) -> Value {
    json!({"type": "session", "user": name, "uid": uid, "guest": true, "role": "user",
        "token": format!("token-of-{uid}"), "node": "n1"})
}

fn room(name: &str, since: Value, more: bool) -> Value {
    json!({"type": "room", "room": name, "topic": "", "private": false, "total": 1, "users": [],
        "messages": [], "more": more, "since": since, "read": {}})
}

fn history(name: &str, since: Value, more: bool) -> Value {
    json!({"type": "history", "room": name, "messages": [], "more": more, "since": since})
}

fn message(room: &str, origin: &str, seq: u64, ts: i64) -> Value {
    json!({"type": "new_message", "room": room, "id": format!("bbbb.{origin}.{seq}"), "from": "bob",
        "uid": "bbbb", "ts": ts, "origin": origin, "seq": seq, "text": "x", "nonce": format!("{origin}.{seq}")})
}

fn sent(nonce: &str, ts: i64) -> Value {
    json!({"type": "sent", "nonce": nonce, "room": "lobby", "id": format!("aaaa.{nonce}"), "ts": ts,
        "origin": "n1-a", "seq": 9, "copies": 1})
}

fn error(code: &str) -> Value {
    json!({"type": "error", "code": code, "message": "no"})
}

#[test]
fn after_losing_a_node_the_client_resumes_on_the_next_one() {
    let mut harness = ClientHarness::in_lobby();
    harness.receive(message("lobby", "n1-a", 6, 600));
    harness.send("hello", "one");
    assert_eq!(harness.take_written("send")["after"], 600);
    harness.apply(Input::Lost("reset".to_owned()));
    assert_eq!(harness.dialed, ["127.0.0.1:2"]);
    harness.greet();
    let opening = harness.take_written("user_join");
    assert_eq!(opening["token"], "token-of-aaaa");
    harness.respond(&opening, session("alice", "aaaa"));
    let join = harness.take_written("join");
    assert_eq!(join["since"], json!({"n1-a": 6}));
    harness.respond(&join, room("lobby", json!({"n1-a": 6}), false));
    let again = harness.take_written("send");
    assert_eq!(
        (&again["nonce"], &again["text"]),
        (&json!("one"), &json!("hello"))
    );
    harness.respond(&again, sent("one", 700));
    assert!(
        harness.has_event(|event| matches!(event, ClientEvent::Sent(sent) if sent.ts == Ts(700)))
    );
    harness.apply(Input::Lost("reset".to_owned()));
    harness.open_session();
    assert!(
        !harness.has_written("send"),
        "what was acknowledged is not sent again"
    );
}

#[test]
fn a_room_is_caught_up_only_after_all_missed_pages_are_loaded() {
    let mut harness = ClientHarness::in_lobby();
    harness.apply(Input::Lost("reset".to_owned()));
    harness.open_session();
    let join = harness.take_written("join");
    harness.respond(&join, room("lobby", json!({"n1-a": 205}), true));
    // This new event is far ahead of the pages that the client has read, so the client must not resume from it.
    harness.receive(message("lobby", "n1-a", 900, 9_000));
    let page = harness.take_written("history");
    assert_eq!(page["since"], json!({"n1-a": 205}));
    assert!(!harness.has_event(|event| matches!(event, ClientEvent::CaughtUp { .. })));
    harness.apply(Input::Lost("reset".to_owned()));
    harness.open_session();
    // The client has to join the room on the new connection before it can request further pages.
    let join = harness.take_written("join");
    assert_eq!(join["since"], json!({"n1-a": 205}));
    harness.respond(&join, room("lobby", json!({"n1-a": 405}), true));
    let page = harness.take_written("history");
    harness.respond(&page, history("lobby", json!({"n1-a": 900}), false));
    assert!(harness.has_event(|event| matches!(event, ClientEvent::CaughtUp { .. })));
}

#[test]
fn the_client_pauses_before_asking_again_after_an_empty_history_page() {
    let mut harness = ClientHarness::in_lobby();
    harness.receive(json!({"type": "gap", "room": "lobby", "since": {"n1-a": 4}}));
    let page = harness.take_written("history");
    harness.respond(&page, history("lobby", json!({"n1-a": 4}), true));
    assert!(!harness.has_written("history"));
    harness.advance_time(rooms::RETRY_JOIN_MS);
    assert_eq!(harness.take_written("history")["since"], json!({"n1-a": 4}));
}

#[test]
fn a_gap_is_filled_from_where_the_server_stopped() {
    let mut harness = ClientHarness::in_lobby();
    harness.receive(json!({"type": "gap", "room": "lobby", "since": {"n1-a": 4}}));
    assert_eq!(harness.take_written("history")["since"], json!({"n1-a": 4}));
}

#[test]
fn after_a_reconnect_the_client_loads_messages_missed_in_direct_conversations() {
    let mut harness = ClientHarness::in_lobby();
    harness.receive(message("@bob", "n2-b", 3, 300));
    assert!(
        !harness.has_written("history"),
        "nothing was missed while it was there"
    );
    harness.apply(Input::Lost("reset".to_owned()));
    harness.open_session();
    let page = harness.take_written("history");
    assert_eq!(page["room"], "@=bbbb");
    assert_eq!(page["since"], json!({"n1-a": 5, "n2-b": 3}));
    // The node's list of rooms contains a direct conversation that began while the client was offline.
    let rooms = harness.take_written("browse_rooms");
    let listed = json!({"room": "@eve", "topic": "", "total": 1, "private": true, "joined": false,
        "last": 5, "unread": 1});
    harness.respond(&rooms, json!({"type": "rooms_page", "rooms": [listed]}));
    let page = harness.take_written("history");
    assert_eq!(
        (&page["room"], &page["since"]),
        (&json!("@eve"), &json!({"n1-a": 5}))
    );
}

#[test]
fn a_direct_conversation_that_is_opened_shows_its_newest_messages() {
    let mut harness = ClientHarness::in_lobby();
    harness.join("@bob");
    assert!(!harness.has_written("join"));
    let newest = harness.take_written("history");
    assert_eq!(
        (&newest["room"], &newest["since"]),
        (&json!("@bob"), &Value::Null)
    );
    harness.respond(
        &newest,
        json!({"type": "history", "room": "@bob", "messages": [], "more": false}),
    );
    harness.apply(Input::Lost("reset".to_owned()));
    harness.open_session();
    assert_eq!(harness.take_written("history")["since"], json!({"n1-a": 5}));
}

#[test]
fn a_rate_limited_message_is_retried_before_later_messages_are_sent() {
    let mut harness = ClientHarness::in_lobby();
    harness.send("first", "one");
    harness.send("second", "two");
    let first = harness.take_written("send");
    assert!(!harness.has_written("send"));
    let mut limited = error("rate_limited");
    limited["retry_after_ms"] = json!(300);
    harness.respond(&first, limited);
    harness.advance_time(299);
    assert!(!harness.has_written("send"));
    harness.advance_time(1);
    let first = harness.take_written("send");
    assert_eq!(first["nonce"], "one");
    harness.respond(&first, sent("one", 10));
    let second = harness.take_written("send");
    assert_eq!(
        (&second["nonce"], &second["after"]),
        (&json!("two"), &json!(10))
    );
}

#[test]
fn a_permanently_refused_message_is_reported_and_not_sent_again() {
    let mut harness = ClientHarness::in_lobby();
    harness.send("hello", "one");
    let send = harness.take_written("send");
    harness.respond(&send, error("not_in_room"));
    assert!(harness.has_event(|event| matches!(event, ClientEvent::Failed { .. })));
    harness.advance_time(2_000);
    assert!(!harness.has_written("send"));
}

#[test]
fn a_silent_link_is_probed_after_3_s_and_given_up_3_s_later() {
    let mut harness = ClientHarness::in_lobby();
    harness.advance_time(SILENCE_MS - 1);
    assert!(!harness.has_written("ping"));
    harness.advance_time(1);
    let ping = harness.take_written("ping");
    harness.respond(&ping, json!({"type": "pong", "time": 0}));
    harness.advance_time(SILENCE_MS);
    harness.take_written("ping");
    harness.advance_time(PROBE_TIMEOUT_MS - 1);
    assert_eq!(harness.dialed, [""; 0]);
    harness.advance_time(1);
    assert_eq!(harness.dialed, ["127.0.0.1:2"]);
}

#[test]
fn a_silent_node_is_left_within_ten_seconds_even_if_the_next_one_is_silent_too() {
    let mut harness = ClientHarness::new(&["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"]);
    harness.open_session();
    let began_ms = harness.now.ms;
    while harness.dialed.last().unwrap() != "127.0.0.1:2" {
        harness.advance_time(100);
    }
    harness.apply(Input::Reached(Reached::fit("127.0.0.1:2".to_owned())));
    while harness.dialed.last().unwrap() != "127.0.0.1:3" {
        harness.advance_time(100);
    }
    harness.open_session();
    assert!(harness.is_online());
    assert!(harness.now.ms - began_ms <= 9_100);
}

#[test]
fn the_client_leaves_a_node_that_greets_but_opens_no_session() {
    let mut harness = ClientHarness::new(&["127.0.0.1:1", "127.0.0.1:2"]);
    harness.greet();
    harness.advance_time(OPEN_TIMEOUT_MS - 1);
    assert_eq!(harness.dialed, ["127.0.0.1:1"]);
    harness.advance_time(1);
    assert_eq!(harness.dialed, ["127.0.0.1:1", "127.0.0.1:2"]);
}

#[test]
fn after_a_reconnect_edits_reactions_and_deletions_are_resent_in_order() {
    let mut harness = ClientHarness::in_lobby();
    let writes = [
        json!({"type": "edit", "room": "lobby", "id": "aaaa.n", "text": "x", "nonce": "one"}),
        json!({"type": "react", "room": "lobby", "id": "aaaa.n", "emoji": "+", "on": true, "nonce": "two"}),
        json!({"type": "delete", "room": "lobby", "id": "aaaa.n", "nonce": "three"}),
    ];
    for line in &writes {
        let request = chat_protocol::decode::decode(&line.to_string()).unwrap();
        harness.apply(Input::Command(Command::Write(request.frame)));
    }
    // The connection breaks after the client has sent the first write and before the response. So the client must send
    // that write again too.
    harness.take_written("edit");
    harness.apply(Input::Lost("reset".to_owned()));
    harness.open_session();
    let join = harness.take_written("join");
    harness.respond(&join, room("lobby", json!({"n1-a": 5}), false));
    for line in &writes {
        let again = harness.take_written(line["type"].as_str().unwrap());
        for field in ["id", "text", "emoji", "on", "nonce"] {
            assert_eq!(again[field], line[field], "{field} of {again}");
        }
        harness.respond(
            &again,
            json!({"type": "ok", "ts": 9, "origin": "n2-b", "seq": 1}),
        );
    }
    let done = |event: &&ClientEvent| matches!(event, ClientEvent::Done { .. });
    assert_eq!(harness.events.iter().filter(done).count(), 3);
}

#[test]
fn a_laptop_that_wakes_up_asks_at_once_whether_the_link_lives() {
    let mut harness = ClientHarness::in_lobby();
    harness.now.wall += HOUR;
    harness.advance_time(100);
    assert!(harness.has_written("ping"));
    harness.advance_time(WAKE_PROBE_TIMEOUT_MS);
    assert_eq!(harness.dialed, ["127.0.0.1:2"]);
}

#[test]
fn when_a_name_is_taken_the_client_asks_the_user_for_another() {
    let mut harness = ClientHarness::new(&["127.0.0.1:1"]);
    harness.greet();
    let opening = harness.take_written("user_join");
    let mut taken = error("name_taken");
    taken["suggestion"] = json!("alice-2");
    harness.respond(&opening, taken);
    assert!(harness.has_event(
        |event| matches!(event, ClientEvent::NameRefused { error, .. }
        if error.suggestion.as_deref() == Some("alice-2"))
    ));
    harness.advance_time(60_000);
    assert_eq!(harness.dialed.len(), 1);
    let name = UserName::parse("alice-2").unwrap();
    harness.apply(Input::Command(Command::Name(name)));
    harness.greet();
    assert_eq!(harness.take_written("user_join")["name"], "alice-2");
}

#[test]
fn a_script_accepts_the_suggested_name_when_its_own_is_taken() {
    let mut harness = ClientHarness::with_options(Options {
        nodes: vec!["127.0.0.1:1".to_owned()],
        name: UserName::parse("alice").unwrap(),
        token: Some("old".to_owned()),
        take_suggestion: true,
        admin: [("n1".to_owned(), "root".to_owned())].into(),
        stays_here: false,
    });
    harness.greet();
    let opening = harness.take_written("user_join");
    assert_eq!(
        (&opening["token"], &opening["admin"]),
        (&json!("old"), &json!("root"))
    );
    harness.respond(&opening, error("bad_token"));
    let opening = harness.take_written("user_join");
    assert_eq!(
        (&opening["name"], &opening["admin"]),
        (&json!("alice"), &json!("root"))
    );
    let mut taken = error("name_taken");
    taken["suggestion"] = json!("alice-2");
    harness.respond(&opening, taken);
    assert_eq!(harness.take_written("user_join")["name"], "alice-2");
}

#[test]
fn after_a_refused_administrator_token_the_client_joins_without_one() {
    let mut harness = ClientHarness::with_options(Options {
        admin: [("n1".to_owned(), "of another n1".to_owned())].into(),
        ..alice(&["127.0.0.1:1"])
    });
    harness.greet();
    let opening = harness.take_written("user_join");
    assert_eq!(opening["admin"], "of another n1");
    harness.respond(&opening, error("forbidden"));
    let opening = harness.take_written("user_join");
    assert_eq!(
        (&opening["name"], &opening["admin"]),
        (&json!("alice"), &Value::Null)
    );
    // This request had no administrator token, but the node refuses it too. So the client asks the user for another
    // name.
    harness.respond(&opening, error("forbidden"));
    assert!(harness.has_event(|event| matches!(event, ClientEvent::NameRefused { .. })));
}

#[test]
fn an_administrator_token_saved_for_the_exact_address_is_preferred() {
    let token = |key: &str, token: &str| (key.to_owned(), token.to_owned());
    let mut harness = ClientHarness::with_options(Options {
        admin: [
            token("n1", "of some n1"),
            token("127.0.0.1:1 n1", "of this"),
        ]
        .into(),
        ..alice(&["127.0.0.1:1"])
    });
    harness.greet();
    let opening = harness.take_written("user_join");
    assert_eq!(opening["admin"], "of this");
    harness.respond(&opening, error("forbidden"));
    // After the node has refused one token, the client sends it no other.
    assert_eq!(harness.take_written("user_join")["admin"], Value::Null);
}

#[test]
fn a_local_nodes_administrator_token_is_not_sent_to_a_remote_node() {
    let mut harness = ClientHarness::with_options(Options {
        admin: [("n1".to_owned(), "root".to_owned())].into(),
        ..alice(&["192.0.2.7:9001"])
    });
    harness.greet();
    assert_eq!(harness.take_written("user_join")["admin"], Value::Null);
}

#[test]
fn an_administrator_token_saved_for_an_address_is_sent_to_that_address() {
    let mut harness = ClientHarness::with_options(Options {
        admin: [("192.0.2.7:9001 n1".to_owned(), "root".to_owned())].into(),
        ..alice(&["192.0.2.7:9001"])
    });
    harness.greet();
    assert_eq!(harness.take_written("user_join")["admin"], "root");
}

#[test]
fn pending_messages_fail_when_the_client_reconnects_as_another_user() {
    let mut harness = ClientHarness::in_lobby();
    harness.send("first", "one");
    harness.send("second", "two");
    harness.apply(Input::Lost("reset".to_owned()));
    harness.greet();
    let opening = harness.take_written("user_join");
    harness.respond(&opening, error("bad_token"));
    let opening = harness.take_written("user_join");
    harness.written.clear();
    harness.respond(&opening, session("alice", "cccc"));
    for lost in ["one", "two"] {
        assert!(harness.has_event(
            |event| matches!(event, ClientEvent::Failed { nonce, .. } if nonce.as_str() == lost)
        ));
    }
    let join = harness.take_written("join");
    harness.respond(&join, room("lobby", json!({"n1-a": 5}), false));
    assert!(!harness.has_written("send"));
    harness.send("mine", "three");
    assert_eq!(harness.take_written("send")["nonce"], "three");
}

#[test]
fn a_kicked_client_does_not_reconnect_by_itself() {
    let mut harness = ClientHarness::in_lobby();
    harness.receive(json!({"type": "disconnect", "reason": "kicked", "message": "be nice"}));
    assert!(harness.machine.is_closed());
    assert_eq!(
        harness.events,
        [ClientEvent::Closed {
            reason: "be nice".to_owned()
        }]
    );
}

#[test]
fn a_node_that_takes_and_drops_connections_is_not_hammered() {
    let mut harness = ClientHarness::new(&["127.0.0.1:1"]);
    let mut attempts = 0;
    for _ in 0..600 {
        if harness.dialed.pop().is_some() {
            attempts += 1;
            harness.open_session();
            harness.apply(Input::Lost("reset".to_owned()));
        }
        harness.advance_time(100);
    }
    assert!(attempts < 30, "{attempts} attempts in a minute");
}

#[test]
fn unanswered_requests_are_reported_when_the_connection_is_lost() {
    let mut harness = ClientHarness::in_lobby();
    let who = |re| {
        let room = RoomRef::parse("lobby").unwrap();
        Input::Command(Command::Ask {
            re,
            request: request::Who { room }.into(),
            priority: None,
        })
    };
    harness.apply(who(1));
    harness.take_written("who");
    harness.apply(Input::Lost("reset".to_owned()));
    harness.apply(who(2));
    for re in [1, 2] {
        assert!(harness.events.contains(&ClientEvent::Unanswered { re }));
    }
}
