//! Tests the commands with which people manage their devices and apps, and with which administrators keep order.

use chat_protocol::decode;
use serde_json::{Value, json};

use crate::test_support::{MORNING, TestClient};

/// Types a command, and checks that the client sends this request and no other.
fn assert_asks(client: &mut TestClient, line: &str, request: Value) {
    client.take_effects();
    client.hold(&[request["type"].as_str().unwrap()]);
    client.submit(line);
    let asked = Vec::from_iter(client.take_asked().into_iter().map(|(_, frame)| frame));
    let expected = decode::decode(&request.to_string()).unwrap().frame;
    assert_eq!(asked, [expected], "{line}");
}

fn list_devices(client: &mut TestClient, devices: Value) {
    client.hold(&["list_devices", "ways_in"]);
    client.submit("/devices");
    client.answer(
        "list_devices",
        json!({"type": "devices_page", "devices": devices}),
    );
}

#[test]
fn the_command_for_apps_alone_opens_their_list() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new()).holding(&["admin_list"]);
    alice.submit("/app");
    assert!(matches!(
        alice.state.panel,
        Some(crate::model::panel::Panel::Admin(_))
    ));
}

#[test]
fn a_device_is_signed_out_by_its_number_in_the_list() {
    let mut alice = TestClient::in_lobby(120, 20, Vec::new());
    let devices = json!([
        {"device": "11", "name": "laptop", "address": "192.0.2.1", "seen": MORNING, "this": true},
        {"device": "22", "name": "phone", "address": "192.0.2.7", "seen": MORNING},
    ]);
    list_devices(&mut alice, devices);
    alice.reads("phone  (192.0.2.7)");
    alice.reads("seen 2026-11-22 09:00");
    let phone = json!({"type": "sign_out", "device": "22"});
    assert_asks(&mut alice, "/signout 2", phone);
    let others = json!({"type": "sign_out", "others": true});
    assert_asks(&mut alice, "/signout others", others);
}

#[test]
fn signing_out_a_device_that_has_added_a_phone_needs_a_second_enter() {
    let mut alice = TestClient::in_lobby(120, 20, Vec::new());
    let laptop = json!({"device": "11", "name": "laptop", "address": "192.0.2.1", "seen": MORNING, "targets": ["ntfy (ntfy.example)"]});
    list_devices(&mut alice, json!([laptop]));
    alice.hold(&["sign_out"]);
    alice.submit("/signout 1");
    assert_eq!(alice.request("sign_out"), None);
    assert!(
        alice.screen().contains("ntfy (ntfy.example)"),
        "{}",
        alice.screen()
    );
    alice.confirm();
    assert_eq!(alice.request("sign_out").unwrap()["device"], "11");
}
