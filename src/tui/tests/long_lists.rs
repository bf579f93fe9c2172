//! Tests that the client reads lists to their end.

use serde_json::{Value, json};

use crate::test_support::TestClient;

fn room(name: &str) -> Value {
    json!({"room": name, "topic": "", "total": 0, "private": false, "joined": false, "last": 1, "unread": 0})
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
fn a_long_list_of_rooms_is_read_in_pages() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new()).holding(&["list_rooms"]);
    alice.submit("/rooms");
    assert_pages_are_joined(&mut alice);
}

#[test]
fn people_are_read_in_pages() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new()).holding(&["list_people"]);
    alice.submit("/people");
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
    let ids = alice
        .state
        .account
        .devices
        .iter()
        .map(|device| &device.device);
    assert_eq!(Vec::from_iter(ids), ["3", "2", "1"]);
    assert!(alice.screen().contains("tablet"), "{}", alice.screen());
}

#[test]
fn audit_older_continues_behind_the_last_entry() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new()).holding(&["audit_log"]);
    let entries = [
        json!({"ts": 77, "by": "olga", "decision": {"kind": "banned"}, "why": "", "void": false, "user": "eve", "node": "n1", "text": "olga banned eve"}),
    ];
    alice.submit("/audit");
    alice.answer(
        "audit_log",
        json!({"type": "audit_log", "entries": entries, "more": true}),
    );
    alice.sees("/audit older");
    alice.submit("/audit older");
    assert_eq!(alice.request("audit_log").unwrap()["before"], 77);
}
