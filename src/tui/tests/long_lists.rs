//! Tests that the client reads lists to their end, and says what an older node cannot do.

use chat_protocol::ClientFrame;
use chat_protocol::accounts::AccountRequest;
use chat_protocol::requests::AnyFrame;
use serde_json::{Value, json};

use crate::test_support::TestClient;

fn receive(alice: &mut TestClient, frame: Value) {
    alice.receive_any(AnyFrame::decode(&frame.to_string()).unwrap());
}

fn room(name: &str) -> Value {
    json!({"room": name, "topic": "", "total": 0, "private": false, "joined": false, "last": 1, "unread": 0})
}

/// Returns a client that has typed `/rooms`, and has got an answer that may lack rooms.
fn after_a_cut_list() -> TestClient {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.take_effects();
    alice.submit("/rooms");
    let re = alice.request_id(|frame| *frame == ClientFrame::Rooms);
    let rooms: Vec<Value> = (0..6_000).map(|n| room(&format!("cut-{n}"))).collect();
    receive(
        &mut alice,
        json!({"type": "rooms", "re": re, "rooms": rooms}),
    );
    alice
}

#[test]
fn a_long_list_of_rooms_is_read_in_pages() {
    let mut alice = after_a_cut_list();
    let first = alice.extension_request();
    receive(
        &mut alice,
        json!({"type": "rooms_page", "re": first["re"], "rooms": [room("early")], "next": "early"}),
    );
    let second = alice.extension_request();
    assert_eq!(second["after"], "early");
    receive(
        &mut alice,
        json!({"type": "rooms_page", "re": second["re"], "rooms": [room("late")]}),
    );
    let screen = alice.screen();
    assert!(
        screen.contains("#early") && screen.contains("#late"),
        "{screen}"
    );
}

#[test]
fn an_older_node_still_lists_the_rooms_that_fit() {
    let mut alice = after_a_cut_list();
    let re = alice.extension_request()["re"].clone();
    receive(
        &mut alice,
        json!({"type": "error", "re": re, "code": "unknown_type", "message": "no"}),
    );
    let screen = alice.screen();
    assert!(
        screen.contains("#cut-5999") && screen.contains("may be incomplete"),
        "{screen}"
    );
}

#[test]
fn people_who_do_not_fit_into_a_line_are_read_in_pages() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new());
    alice.submit("/people");
    let re = alice.request_id(|frame| *frame == ClientFrame::Account(AccountRequest::People));
    receive(
        &mut alice,
        json!({"type": "error", "re": re, "code": "line_too_long", "message": "long"}),
    );
    for (name, next) in [("gus", Some("gusgus")), ("hana", None)] {
        let (re, people) = (
            alice.extension_request()["re"].clone(),
            [json!({"name": name, "uid": name.repeat(2), "seen": 1})],
        );
        receive(
            &mut alice,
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
    let mut alice = TestClient::in_lobby(100, 24, Vec::new());
    alice.submit("/devices");
    let first = vec![device("1", "tablet", 5), device("2", "phone", 9)];
    let second = vec![device("3", "laptop", 7)];
    for (after, devices, next) in [(None, first, Some("2")), (Some("2"), second, None)] {
        let request = alice.extension_request();
        assert_eq!(request["after"].as_str(), after);
        receive(
            &mut alice,
            json!({"type": "devices_page", "re": request["re"], "devices": devices, "next": next}),
        );
    }
    assert_eq!(alice.state.devices, ["3", "2", "1"]);
    assert!(alice.screen().contains("tablet"), "{}", alice.screen());
}

#[test]
fn an_older_node_is_asked_for_all_devices_at_once() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new());
    alice.submit("/devices");
    let re = alice.extension_request()["re"].clone();
    receive(
        &mut alice,
        json!({"type": "error", "re": re, "code": "unknown_type", "message": "no"}),
    );
    let re = alice.request_id(|frame| *frame == ClientFrame::Account(AccountRequest::Devices));
    receive(
        &mut alice,
        json!({"type": "devices", "re": re, "devices": [device("1", "tablet", 5)]}),
    );
    assert!(alice.screen().contains("tablet"), "{}", alice.screen());
}

#[test]
fn audit_older_continues_behind_the_last_entry_also_on_an_older_node() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new());
    let entries = [json!({"ts": 77, "by": "olga", "did": "remove", "user": "eve", "node": "n1"})];
    receive(
        &mut alice,
        json!({"type": "audit", "entries": entries, "more": true}),
    );
    assert!(
        alice.screen().contains("/audit older"),
        "{}",
        alice.screen()
    );
    alice.take_effects();
    alice.submit("/audit older");
    let request = alice.extension_request();
    assert_eq!(
        (&request["type"], &request["before"]),
        (&json!("audit_log"), &json!(77))
    );
    let unknown =
        json!({"type": "error", "re": request["re"], "code": "unknown_type", "message": "no"});
    receive(&mut alice, unknown);
    let is_older = |frame: &ClientFrame| matches!(frame, ClientFrame::Account(AccountRequest::Audit { before: Some(ts), .. }) if ts.0 == 77);
    assert!(alice.request_id(is_older).is_some());
}
