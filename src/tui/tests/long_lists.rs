//! Tests that the client reads lists to their end, and says what an older node cannot do.

use chat_protocol::ClientFrame;
use chat_protocol::accounts::AccountRequest;
use serde_json::{Value, json};

use crate::test_support::TestClient;

fn room(name: &str) -> Value {
    json!({"room": name, "topic": "", "total": 0, "private": false, "joined": false, "last": 1, "unread": 0})
}

/// Returns a client that has typed `/rooms` at a node without `unread`, and has got an answer that may lack rooms.
fn after_a_cut_list() -> TestClient {
    let mut alice = TestClient::at_old_node(80, 24, Vec::new()).holding(&["rooms", "list_rooms"]);
    alice.submit("/rooms");
    let rooms: Vec<Value> = (0..6_000).map(|n| room(&format!("cut-{n}"))).collect();
    alice.answer("rooms", json!({"type": "rooms", "rooms": rooms}));
    alice
}

fn assert_pages_are_joined(alice: &mut TestClient) {
    alice.answer(
        "list_rooms",
        json!({"type": "rooms_page", "rooms": [room("early")], "next": "early"}),
    );
    let second = alice.answer(
        "list_rooms",
        json!({"type": "rooms_page", "rooms": [room("late")]}),
    );
    assert_eq!(second["after"], "early");
    alice.sees("#early");
    alice.sees("#late");
}

#[test]
fn at_an_old_node_a_cut_list_of_rooms_is_read_again_in_pages() {
    assert_pages_are_joined(&mut after_a_cut_list());
}

#[test]
fn a_long_list_of_rooms_is_read_in_pages() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new()).holding(&["list_rooms"]);
    alice.submit("/rooms");
    assert_pages_are_joined(&mut alice);
}

#[test]
fn an_older_node_still_lists_the_rooms_that_fit() {
    let mut alice = after_a_cut_list();
    alice.refuse("list_rooms", "unknown_type", "no");
    let screen = alice.screen();
    assert!(
        screen.contains("#cut-5999") && screen.contains("may be incomplete"),
        "{screen}"
    );
}

#[test]
fn people_who_do_not_fit_into_a_line_are_read_in_pages() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new()).holding(&["people", "list_people"]);
    alice.submit("/people");
    let re = alice.request_id(|frame| *frame == ClientFrame::Account(AccountRequest::People));
    alice.hear(json!({"type": "error", "re": re, "code": "line_too_long", "message": "long"}));
    for (name, next) in [("gus", Some("gusgus")), ("hana", None)] {
        let re = alice.request("list_people").unwrap()["re"].clone();
        let people = [json!({"name": name, "uid": name.repeat(2), "seen": 1})];
        alice.hear(
            json!({"type": "people_page", "re": re, "people": people, "access": "open", "next": next}),
        );
    }
    let screen = alice.screen();
    assert!(
        screen.contains("gus") && screen.contains("hana"),
        "{screen}"
    );
}

fn device(id: &str, name: &str, seen: i64) -> Value {
    json!({"device": id, "name": name, "address": "192.0.2.1", "seen": seen, "this": name == "laptop"})
}

#[test]
fn devices_are_read_in_pages_and_this_one_comes_first() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new()).holding(&["list_devices", "ways_in"]);
    alice.submit("/devices");
    let first = vec![device("1", "tablet", 5), device("2", "phone", 9)];
    let second = vec![device("3", "laptop", 7)];
    for (after, devices, next) in [(None, first, Some("2")), (Some("2"), second, None)] {
        let request = alice.request("list_devices").unwrap();
        assert_eq!(request["after"].as_str(), after);
        alice.hear(
            json!({"type": "devices_page", "re": request["re"], "devices": devices, "next": next}),
        );
    }
    let ids = alice.state.devices.iter().map(|device| &device.device);
    assert_eq!(Vec::from_iter(ids), ["3", "2", "1"]);
    assert!(alice.screen().contains("tablet"), "{}", alice.screen());
}

#[test]
fn an_older_node_is_asked_for_all_devices_at_once() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new()).holding(&["list_devices", "devices"]);
    alice.submit("/devices");
    alice.refuse("list_devices", "unknown_type", "no");
    let re = alice.request_id(|frame| *frame == ClientFrame::Account(AccountRequest::Devices));
    alice.hear(json!({"type": "devices", "re": re, "devices": [device("1", "tablet", 5)]}));
    assert!(alice.screen().contains("tablet"), "{}", alice.screen());
}

#[test]
fn audit_older_continues_behind_the_last_entry_also_on_an_older_node() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new()).holding(&["audit_log", "audit"]);
    let entries = [json!({"ts": 77, "by": "olga", "did": "remove", "user": "eve", "node": "n1"})];
    alice.hear(json!({"type": "audit", "entries": entries, "more": true}));
    assert!(
        alice.screen().contains("/audit older"),
        "{}",
        alice.screen()
    );
    alice.take_effects();
    alice.submit("/audit older");
    let request = alice.request("audit_log").unwrap();
    assert_eq!(
        (&request["type"], &request["before"]),
        (&json!("audit_log"), &json!(77))
    );
    let unknown =
        json!({"type": "error", "re": request["re"], "code": "unknown_type", "message": "no"});
    alice.hear(unknown);
    let is_older = |frame: &ClientFrame| matches!(frame, ClientFrame::Account(AccountRequest::Audit { before: Some(ts), .. }) if ts.0 == 77);
    assert!(alice.request_id(is_older).is_some());
}
