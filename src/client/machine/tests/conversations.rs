//! Tests that the client has one direct conversation with each user, even if the name changes or is spelled
//! differently.

use chat_protocol::RoomRef;
use serde_json::{Value, json};

use super::{ClientHarness, error, history, message, sent};
use crate::event::{ClientEvent, Command, Input};
use crate::machine::node_addresses::RETRY_DELAY_MAX;
use crate::machine::rooms::RETRY_JOIN_MS;

fn direct_message(label: &str, uid: &str, origin: &str, seq: u64, ts: i64) -> Value {
    let mut said = message(label, origin, seq, ts);
    said["uid"] = json!(uid);
    said["id"] = json!(format!("{uid}.{origin}.{seq}"));
    said
}

fn send_to(harness: &mut ClientHarness, room: &str, nonce: &str) {
    let line = json!({"type": "send", "room": room, "text": "x", "nonce": nonce});
    let request = chat_protocol::decode::decode(&line.to_string()).unwrap();
    harness.apply(Input::Command(Command::Write(request.frame)));
}

#[test]
fn a_direct_conversation_is_the_same_for_any_case_of_the_users_name() {
    let mut harness = ClientHarness::in_lobby();
    harness.join("@BOB");
    let newest = harness.take_written("history");
    assert_eq!(newest["room"], "@BOB");
    harness.respond(
        &newest,
        json!({"type": "history", "room": "@bob", "messages": [], "more": false}),
    );
    harness.receive(direct_message("@bob", "bbbb", "n2-b", 3, 300));
    send_to(&mut harness, "@bOb", "m1");
    let send = harness.take_written("send");
    assert_eq!(
        (&send["room"], &send["after"]),
        (&json!("@bOb"), &json!(300))
    );
    harness.apply(Input::Lost("reset".to_owned()));
    harness.open_session();
    let page = harness.take_written("history");
    assert_eq!(
        (&page["room"], &page["since"]),
        (&json!("@=bbbb"), &json!({"n1-a": 5, "n2-b": 3}))
    );
    assert!(!harness.has_written("history"), "{:?}", harness.written);
}

#[test]
fn a_pending_direct_message_reaches_the_recipient_after_a_rename() {
    let mut harness = ClientHarness::in_lobby();
    send_to(&mut harness, "lobby", "m0");
    send_to(&mut harness, "@bob", "m1");
    harness.receive(direct_message("@bob", "bbbb", "n2-b", 3, 300));
    harness.receive(json!({"type": "renamed", "uid": "bbbb", "from": "bob", "to": "bob-2"}));
    let first = harness.take_written("send");
    harness.respond(&first, sent("m0", 10));
    let send = harness.take_written("send");
    assert_eq!(
        (&send["room"], &send["after"]),
        (&json!("@=bbbb"), &json!(300))
    );
}

#[test]
fn a_new_user_with_a_reused_name_gets_a_separate_conversation() {
    let mut harness = ClientHarness::in_lobby();
    harness.receive(direct_message("@bob", "bbbb", "n2-b", 3, 300));
    // A second user named bob (`cccc`) is renamed. This does not affect the conversation with the first bob (`bbbb`).
    harness.receive(json!({"type": "renamed", "uid": "cccc", "from": "bob", "to": "bob-2"}));
    harness.receive(direct_message("@bob", "cccc", "n2-b", 4, 400));
    // The client requests the history of its conversation with `cccc`, who now has the name bob.
    let page = harness.take_written("history");
    assert_eq!(page["room"], "@=cccc");
    harness.respond(&page, history("@bob", json!({"n1-a": 5, "n2-b": 4}), false));
    harness.receive(direct_message("@=bbbb", "bbbb", "n2-b", 5, 350));
    for (room, after) in [("@=bbbb", 350), ("@=cccc", 400), ("@bob", 400)] {
        send_to(&mut harness, room, room);
        let send = harness.take_written("send");
        assert_eq!(
            (&send["room"], &send["after"]),
            (&json!(room), &json!(after))
        );
        let mut stored = sent(room, 1);
        stored["room"] = json!(if room == "@=bbbb" { room } else { "@bob" });
        harness.respond(&send, stored);
    }
    harness.apply(Input::Lost("reset".to_owned()));
    harness.open_session();
    let pages = [
        harness.take_written("history"),
        harness.take_written("history"),
    ];
    assert_eq!(pages.map(|page| page["room"].clone()), ["@=bbbb", "@=cccc"]);
}

#[test]
fn a_reconnect_loads_messages_of_a_new_user_with_a_reused_name() {
    let mut harness = ClientHarness::in_lobby();
    harness.receive(direct_message("@bob", "bbbb", "n2-b", 3, 300));
    harness.apply(Input::Lost("reset".to_owned()));
    harness.open_session();
    let page = harness.take_written("history");
    harness.respond(
        &page,
        history("@=bbbb", json!({"n1-a": 5, "n2-b": 4}), false),
    );
    let page = harness.take_written("history");
    assert_eq!(
        (&page["room"], &page["since"]),
        (&json!("@bob"), &json!({"n1-a": 5}))
    );
    harness.respond(&page, history("@bob", json!({"n1-a": 5, "n2-b": 4}), false));
    assert!(harness.has_event(|event| *event
        == ClientEvent::CaughtUp {
            room: RoomRef::parse("@bob").unwrap()
        }));
}

#[test]
fn missed_direct_messages_are_loaded_even_if_a_live_one_arrives_first() {
    let mut harness = ClientHarness::in_lobby();
    harness.apply(Input::Lost("reset".to_owned()));
    harness.open_session();
    let list = harness.take_written("browse_rooms");
    harness.receive(direct_message("@bob", "bbbb", "n1-a", 9, 900));
    harness.respond(
        &list,
        json!({"type": "rooms_page", "rooms": [{"room": "@bob", "topic": "",
        "total": 1, "private": true, "joined": true, "last": 900, "unread": 2}]}),
    );
    let page = harness.take_written("history");
    assert_eq!(
        (&page["room"], &page["since"]),
        (&json!("@=bbbb"), &json!({"n1-a": 5}))
    );
    assert!(!harness.has_written("history"), "{:?}", harness.written);
}

#[test]
fn a_client_in_no_room_loads_missed_direct_messages_after_a_reconnect() {
    let mut harness = ClientHarness::new(&["127.0.0.1:1"]);
    harness.open_session();
    harness.receive(direct_message("@bob", "bbbb", "n1-a", 9, 900));
    let newest = harness.take_written("history");
    assert_eq!(
        (&newest["room"], &newest["since"]),
        (&json!("@=bbbb"), &json!(null))
    );
    let answer = json!({"type": "history", "room": "@bob", "messages": [], "more": false});
    harness.respond(&newest, answer);
    harness.receive(direct_message("@bob", "bbbb", "n1-a", 10, 910));
    harness.apply(Input::Lost("reset".to_owned()));
    harness.open_session();
    let page = harness.take_written("history");
    assert_eq!(
        (&page["room"], &page["since"]),
        (&json!("@=bbbb"), &json!({"n1-a": 10}))
    );
}

#[test]
fn a_conversation_opened_by_user_id_catches_up_after_a_reconnect() {
    let mut harness = ClientHarness::in_lobby();
    harness.join("@=bbbb");
    let newest = harness.take_written("history");
    let answer = json!({"type": "history", "room": "@bob", "messages": [], "more": false});
    harness.respond(&newest, answer);
    harness.apply(Input::Lost("reset".to_owned()));
    harness.open_session();
    let page = harness.take_written("history");
    assert_eq!(page["room"], "@=bbbb");
    harness.respond(&page, history("@bob", json!({"n1-a": 7}), false));
    let bob = RoomRef::parse("@=bbbb").unwrap();
    assert!(harness.has_event(|event| *event == ClientEvent::CaughtUp { room: bob.clone() }));
    harness.advance_time(60_000);
    assert!(!harness.has_written("history"), "{:?}", harness.written);
}

#[test]
fn the_second_direct_message_is_ordered_after_the_first() {
    let mut harness = ClientHarness::in_lobby();
    send_to(&mut harness, "@=bbbb", "m1");
    let send = harness.take_written("send");
    let mut stored = sent("m1", 500);
    stored["room"] = json!("@bob");
    harness.respond(&send, stored);
    send_to(&mut harness, "@=bbbb", "m2");
    assert_eq!(harness.take_written("send")["after"], json!(500));
}

#[test]
fn the_client_retries_a_conversation_whose_user_the_node_does_not_know() {
    let mut harness = ClientHarness::in_lobby();
    harness.apply(Input::Lost("reset".to_owned()));
    harness.open_session();
    harness.receive(direct_message("@=bbbb", "bbbb", "n1-a", 9, 900));
    for _ in 0..3 {
        let page = harness.take_written("history");
        assert_eq!(page["room"], "@=bbbb");
        harness.respond(&page, error("no_such_user"));
        assert!(!harness.has_written("history"), "not at once");
        harness.advance_time(RETRY_JOIN_MS);
    }
    let page = harness.take_written("history");
    harness.respond(&page, history("@bob", json!({"n1-a": 9}), false));
    assert!(!harness.has_event(|event| matches!(event, ClientEvent::JoinRefused { .. })));
    // If the user has requested the conversation, the client does not retry, but reports the refusal.
    harness.join("@zoe");
    let newest = harness.take_written("history");
    harness.respond(&newest, error("no_such_user"));
    assert!(harness.has_event(|event| matches!(event, ClientEvent::JoinRefused { .. })));
}

#[test]
fn a_client_in_no_room_resumes_a_conversation_after_its_newest_messages() {
    let mut harness = ClientHarness::new(&["127.0.0.1:1"]);
    harness.open_session();
    harness.join("@bob");
    let newest = harness.take_written("history");
    let messages = [
        message("@bob", "n1-a", 7, 700),
        message("@bob", "n2-b", 3, 800),
    ];
    harness.respond(
        &newest,
        json!({"type": "history", "room": "@bob", "messages": messages, "more": true}),
    );
    harness.apply(Input::Lost("gone".to_owned()));
    harness.advance_time(RETRY_DELAY_MAX.as_millis() as u64);
    harness.open_session();
    let missed = harness.take_written("history");
    assert_eq!(missed["since"], json!({"n1-a": 7, "n2-b": 3}));
}
