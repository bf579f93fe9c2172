//! Tests the requests that a script sends right behind a `join`.

use chat_protocol::{HistoryRange, RoomRef, request};
use serde_json::{Value, json};

use super::{ClientHarness, error, history, room, sent};
use crate::event::{ClientEvent, Command, Input};
use crate::machine::rooms::RETRY_JOIN_MS;

/// Returns a script that has asked to join the lobby, to read it, and to send to it.
fn script() -> ClientHarness {
    let mut harness = ClientHarness::new(&["127.0.0.1:1"]);
    harness.machine.brief = true;
    harness.open_session();
    harness.clear();
    harness.join("lobby");
    let request = request::History {
        room: RoomRef::parse("lobby").unwrap(),
        range: HistoryRange::Newest,
        limit: None,
    };
    harness.apply(Input::Command(Command::Ask {
        re: 1,
        request: request.into(),
        priority: None,
    }));
    harness.send("hello", "one");
    harness
}

fn take_flight(harness: &mut ClientHarness) -> [Value; 3] {
    let types = Vec::from_iter(harness.written.iter().map(|frame| &frame["type"]));
    assert_eq!(types, ["join", "history", "send"]);
    std::mem::take(&mut harness.written).try_into().unwrap()
}

fn has_failed(harness: &ClientHarness) -> bool {
    harness.has_event(|event| matches!(event, ClientEvent::Failed { .. }))
}

#[test]
fn requests_behind_a_join_that_is_put_off_follow_the_next_join() {
    let mut harness = script();
    let [join, read, send] = take_flight(&mut harness);
    harness.respond(&join, error("rate_limited"));
    harness.clear();
    harness.respond(&read, error("not_in_room"));
    harness.respond(&send, error("not_in_room"));
    assert_eq!((&harness.events, &harness.written), (&vec![], &vec![]));

    harness.advance_time(RETRY_JOIN_MS);
    let [join, read, send] = take_flight(&mut harness);
    assert_eq!((&read["re"], &send["nonce"]), (&json!(1), &json!("one")));
    harness.respond(&join, room("lobby", json!({"n1-a": 5}), false));
    harness.respond(&read, history("lobby", json!({"n1-a": 5}), false));
    assert!(harness.machine.must_be_heard_out());
    harness.respond(&send, sent("one", 7));
    assert!(harness.has_event(|event| matches!(event, ClientEvent::Sent(_))));
    assert!(!harness.machine.must_be_heard_out());
}

#[test]
fn a_message_behind_a_join_fails_if_either_is_refused_for_good() {
    for joined in [error("forbidden"), room("lobby", json!({}), false)] {
        let mut harness = script();
        let [join, _, send] = take_flight(&mut harness);
        harness.respond(&join, joined);
        assert!(!has_failed(&harness));
        harness.respond(&send, error("forbidden"));
        assert!(has_failed(&harness));
        assert!(!harness.has_written("send"));
    }
}
