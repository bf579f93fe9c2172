//! Tests how the client joins and leaves rooms.

use chat_protocol::{RoomRef, ServerFrame};
use serde_json::json;

use super::{ClientHarness, error, message, room, sent};
use crate::event::{ClientEvent, Command, Input};
use crate::machine::outbox::REFUSALS_MAX;
use crate::machine::rooms::RETRY_JOIN_MS;

#[test]
fn the_client_retries_a_rate_limited_join_but_not_a_forbidden_one() {
    let mut harness = ClientHarness::in_lobby();
    harness.join("ops");
    let join = harness.take_written("join");
    harness.respond(&join, error("rate_limited"));
    harness.advance_time(RETRY_JOIN_MS);
    let join = harness.take_written("join");
    harness.respond(&join, error("forbidden"));
    assert!(harness.has_event(|event| matches!(event, ClientEvent::JoinRefused { .. })));
    harness.advance_time(RETRY_JOIN_MS);
    assert!(!harness.has_written("join"));
}

#[test]
fn a_room_left_before_the_join_answer_arrives_stays_left() {
    let mut harness = ClientHarness::in_lobby();
    harness.join("tea");
    let join = harness.take_written("join");
    let tea = RoomRef::parse("tea").unwrap();
    harness.apply(Input::Command(Command::Leave { room: tea }));
    let leave = harness.take_written("leave");
    harness.respond(&join, room("tea", json!({"n1-a": 5}), false));
    let led_in = |event: &ClientEvent| match event {
        ClientEvent::Frame(response) => matches!(response.frame, ServerFrame::Room(_)),
        ClientEvent::CaughtUp { .. } => true,
        _ => false,
    };
    assert!(!harness.has_event(led_in), "{:?}", harness.events);
    harness.respond(&leave, json!({"type": "ok"}));
    // After the client has joined the room again, it reports the room's frames as usual.
    harness.join("tea");
    let join = harness.take_written("join");
    harness.respond(&join, room("tea", json!({"n1-a": 5}), false));
    assert!(harness.has_event(led_in));
}

#[test]
fn messages_wait_until_their_room_is_joined_without_delaying_other_rooms() {
    let mut harness = ClientHarness::in_lobby();
    harness.join("ops");
    let join = harness.take_written("join");
    let mut limited = error("rate_limited");
    limited["retry_after_ms"] = json!(300);
    harness.respond(&join, limited);
    for (room, nonce) in [("ops", "one"), ("lobby", "two"), ("ops", "three")] {
        let line = json!({"type": "send", "room": room, "text": "x", "nonce": nonce});
        let request = chat_protocol::decode::decode(&line.to_string()).unwrap();
        harness.apply(Input::Command(Command::Write(request.frame)));
    }
    let other = harness.take_written("send");
    assert_eq!(other["nonce"], "two");
    harness.respond(&other, sent("two", 10));
    assert!(!harness.has_written("send"));
    assert!(
        harness.machine.wake_at_ms() >= harness.now.ms + 300,
        "nothing is due before"
    );
    harness.advance_time(300);
    let join = harness.take_written("join");
    assert!(!harness.has_written("send"));
    harness.respond(&join, room("ops", json!({"n1-a": 5}), false));
    for nonce in ["one", "three"] {
        let send = harness.take_written("send");
        assert_eq!(send["nonce"], nonce);
        harness.respond(&send, sent(nonce, 20));
    }
}

#[test]
fn the_client_changes_nodes_when_joining_a_room_repeatedly_fails() {
    let mut harness = ClientHarness::in_lobby();
    harness.join("ops");
    let line = json!({"type": "send", "room": "ops", "text": "x", "nonce": "one"});
    let request = chat_protocol::decode::decode(&line.to_string()).unwrap();
    harness.apply(Input::Command(Command::Write(request.frame)));
    for _ in 0..REFUSALS_MAX {
        let join = harness.take_written("join");
        harness.respond(&join, error("unavailable"));
        harness.advance_time(RETRY_JOIN_MS);
    }
    assert_eq!(harness.dialed, ["127.0.0.1:2"]);
    assert!(
        harness.has_event(|event| matches!(event, ClientEvent::PutOff { nonce, error }
        if nonce.as_str() == "one" && error.message == "no"))
    );
}

#[test]
fn a_client_that_has_seen_512_logs_asks_for_a_shorter_position() {
    let mut harness = ClientHarness::in_lobby();
    for log in 2..512 {
        harness.receive(message("lobby", &format!("n{log}-a"), 1, log));
    }
    assert!(!harness.has_written("history"));
    harness.receive(message("lobby", "n512-a", 1, 512));
    let request = harness.take_written("history");
    let short = json!({"retired": 20_000_u64 << 37, "n512-a": 1});
    harness.respond(&request, super::history("lobby", short.clone(), true));
    assert_eq!(harness.take_written("history")["since"], short);
}

#[test]
fn the_client_tries_to_leave_again_if_the_node_was_too_busy_for_the_join_before() {
    let mut harness = ClientHarness::in_lobby();
    harness.machine.background.show(None);
    let room = RoomRef::parse("lobby").unwrap();
    harness.apply(Input::Command(Command::Leave { room }));
    for _ in 0..2 {
        let leave = harness.take_written("leave");
        harness.respond(&leave, error("not_in_room"));
        let join = harness.take_written("join");
        let leave = harness.take_written("leave");
        harness.respond(&join, error("rate_limited"));
        harness.respond(&leave, error("not_in_room"));
        assert!(!harness.has_written("leave"));
        harness.advance_time(RETRY_JOIN_MS);
    }
}
