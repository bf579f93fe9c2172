//! Tests the notification settings that the node keeps, and how the client tells it that the user is there.

use std::time::Duration;

use chat_protocol::Ts;
use jiff::Timestamp;

use super::*;

/// Returns a member in the lobby, on a secure connection, for whom the node has these settings.
fn member_with(fields: Value) -> TestClient {
    let mut alice = in_team(&["lobby"])
        .holding(&["notify", "notify_target", "seen"])
        .started(Vec::new());
    alice.state.me.as_mut().unwrap().member = true;
    alice.state.connection.is_secure = true;
    alice.answer("notify", settings(fields));
    alice
}

fn settings(fields: Value) -> Value {
    let mut frame = json!({
        "type": "notify", "words": [], "ignore": [], "stored": true, "levels": {}, "kinds": ["web", "ntfy"], "targets": [],
        "zone": "UTC",
    });
    frame
        .as_object_mut()
        .unwrap()
        .extend(fields.as_object().unwrap().clone());
    frame
}

fn phone() -> Value {
    json!({"targets": [{"id": "ab12", "kind": "ntfy", "name": "ntfy.example", "text": "open"}], "target": "ab12"})
}

fn cases(kind: &str) -> Vec<Value> {
    let cases: Value =
        serde_json::from_str(include_str!("../../../../tests/cases/alerts.json")).unwrap();
    cases[kind].as_array().unwrap().clone()
}

/// Returns whether the bell rings for a message that is written now, while alice looks at another window.
fn rings_for(alice: &mut TestClient, message: Message) -> bool {
    alice.wait(3);
    alice.state.window.has_focus = false;
    alice.take_effects();
    let ts = alice.state.now;
    alice.receive_message(Message { ts, ..message });
    alice.take_effects().contains(&Effect::Bell)
}

#[test]
fn the_level_of_a_room_decides_as_in_the_web_app() {
    for case in cases("levels") {
        let room = if case["conversation"] == true {
            "@bob"
        } else {
            "lobby"
        };
        let levels = if case["level"].is_null() {
            json!({})
        } else {
            json!({room: case["level"]})
        };
        let mut alice = member_with(json!({"levels": levels}));
        let text = if case["mention"] == true {
            "alice?"
        } else {
            "hello"
        };
        let message = in_room(room, message(1, "bob", text));
        assert_eq!(case["alerts"], rings_for(&mut alice, message), "{case}");
    }
}

#[test]
fn quiet_hours_hold_in_their_own_time_zone() {
    for case in cases("quiet") {
        let alice = member_with(json!({"quiet": case["hours"], "zone": case["zone"]}));
        let at: Timestamp = case["at"].as_str().unwrap().parse().unwrap();
        assert_eq!(
            case["quiet"],
            alice.state.is_silenced_at(Ts(at.as_microsecond())),
            "{case}"
        );
    }
}

#[test]
fn do_not_disturb_goes_to_the_node_and_silences_the_bell_until_it_ends() {
    let mut alice = member_with(json!({}));
    alice.submit("/dnd 2m");
    assert_eq!(alice.request("notify").unwrap()["pause"], 2);
    alice.sees("alice (do not disturb)");
    assert!(!rings_for(&mut alice, message(1, "bob", "alice?")));
    alice.wait(120);
    assert!(rings_for(&mut alice, message(2, "bob", "alice!")));
}

#[test]
fn another_persons_do_not_disturb_is_shown_until_it_ends() {
    let mut alice = member_with(json!({}));
    let until = alice.state.now + Duration::from_secs(10);
    let bob = json!({"name": "bob", "uid": uid("bob"), "presence": "online", "dnd_until": until});
    alice.hear(json!({"type": "directory", "people": [bob], "apps": []}));
    alice.sees("⊖ bob");
    alice.wait(10);
    alice.sees("● bob");
}

#[test]
fn the_first_key_after_a_bell_tells_the_node_that_no_phone_has_to_ring() {
    let mut alice = member_with(phone());
    assert!(rings_for(&mut alice, message(7, "bob", "alice?")));
    alice.wait(5);
    assert_eq!(alice.request("seen"), None);
    alice.type_text("on it");
    let seen = alice.request("seen").unwrap();
    assert_eq!(
        (&seen["room"], &seen["since"]),
        (&json!("lobby"), &json!({"n1-a": message(7, "bob", "").seq}))
    );
    assert_eq!(alice.request("seen"), None);
}

#[test]
fn a_focused_window_reads_nothing_after_a_minute_without_input() {
    let mut alice = member_with(json!({}));
    alice.wait(61);
    alice.receive_message(message(1, "bob", "alice?"));
    alice.wait(2);
    assert!(!alice.has_sent_read());
    assert_eq!(alice.counts("lobby"), (1, 1));
    alice.press(KeyCode::Char('x'));
    assert!(alice.has_sent_read());
    assert_eq!(alice.counts("lobby"), (0, 0));
}

#[test]
fn a_phone_is_added_tested_and_removed() {
    let mut alice = member_with(json!({}));
    alice.submit("/notify ntfy https://ntfy.example/topic tk_1");
    let added = alice.answer("notify_target", settings(phone()));
    assert_eq!(
        (&added["url"], &added["token"]),
        (&json!("https://ntfy.example/topic"), &json!("tk_1"))
    );
    alice.submit("/notify");
    alice.sees("1. ntfy (ntfy.example) gets the text");

    alice.submit("/notify test");
    let tests = json!([{"id": "ab12", "ok": false, "answer": "403 Forbidden"}]);
    alice.answer("notify_target", settings(with(phone(), "tests", tests)));
    alice.sees("1. ntfy (ntfy.example): failed (403 Forbidden)");

    alice.submit("/notify off 1");
    let removed = alice.answer("notify_target", settings(json!({})));
    assert_eq!(
        (&removed["id"], &removed["on"]),
        (&json!("ab12"), &json!(false))
    );
    alice.sees("removed ntfy (ntfy.example)");
}

#[test]
fn a_refused_address_is_explained() {
    let mut alice = member_with(json!({}));
    alice.submit("/notify ntfy http://ntfy.example/topic");
    let refusal =
        json!({"type": "error", "code": "forbidden", "message": "the address must use https"});
    alice.answer("notify_target", refusal);
    alice.sees("the address must use https");
}

#[test]
fn a_level_that_was_set_before_the_first_session_goes_to_the_node() {
    let mut earlier = TestClient::new(110, 24);
    earlier.submit("/notify all");
    assert!(
        earlier
            .screen()
            .contains("every message in #lobby notifies you (on this device)")
    );

    let mut alice = in_team(&["lobby"]).holding(&["notify"]).started(Vec::new());
    alice.state.device = earlier.state.device.clone();
    alice.answer("notify", settings(json!({})));
    let sent = alice.request("notify").unwrap();
    assert_eq!(
        (&sent["room"], &sent["level"]),
        (&json!("lobby"), &json!("all"))
    );
}

#[test]
fn the_machine_gives_its_time_zone_only_to_an_account_without_one() {
    for (stored, is_over_ssh, sent) in [
        (None, false, Some("UTC")),
        (Some("Asia/Tokyo"), false, None),
        (None, true, None),
    ] {
        let mut alice = in_lobby(Vec::new()).holding(&["notify"]);
        alice.state.connection.is_secure = true;
        alice.state.me.as_mut().unwrap().member = true;
        alice.state.ssh.is_in_use = is_over_ssh;
        crate::notifications::settings::request(&mut alice.state);
        alice.exchange(Vec::new());
        let settings = json!({"type": "notify", "words": [], "ignore": [], "stored": true, "levels": {}, "kinds": [], "targets": []});
        alice.answer("notify", with(settings, "zone", json!(stored)));
        let zone = alice.request("notify").map(|change| change["zone"].clone());
        assert_eq!(zone, sent.map(Value::from), "{stored:?}");
    }
}
