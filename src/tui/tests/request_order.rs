//! Tests that what the user does goes before what the client asks by itself.

use chat_protocol::Origin;
use serde_json::{Value, json};

use crate::test_support::wired::Wired;

fn bob_says(wire: &mut Wired, room: &str, text: &str) {
    wire.node
        .send("bob", room, &json!({"text": text, "nonce": text}));
}

fn signed_in() -> Wired {
    let mut wire = Wired::new(&["lobby", "dev", "ops", "tea", "&leads"]);
    bob_says(&mut wire, "lobby", "hello");
    wire.connect();
    wire
}

fn disconnected() -> Wired {
    let mut wire = signed_in();
    wire.settle();
    wire.disconnect();
    wire
}

#[test]
fn a_start_has_two_requests_in_flight_and_waiting_is_no_time_out() {
    let mut wire = signed_in();
    let mut asked = Vec::new();
    assert_eq!(wire.in_flight[2]["short_read"], true);
    wire.alice.wait(3);
    while !wire.in_flight.is_empty() {
        wire.pass(2_500);
        asked.push(wire.step());
        let is_queued = |it: &&Value| it["type"] != "ping" && it["type"] != "read";
        assert!(wire.in_flight.iter().filter(is_queued).count() <= 2);
    }
    insta::assert_snapshot!(asked.join("\n"));
}

#[test]
fn after_a_reconnect_nothing_starts_before_the_waiting_message_is_confirmed() {
    let mut wire = disconnected();
    wire.alice.join("tea");
    wire.alice.submit("anybody?");
    wire.alice.join("lobby");
    wire.connect();
    assert_eq!(
        [(); 3].map(|()| wire.step()),
        ["keep_alive", "join lobby", "join tea"]
    );
    assert_eq!(wire.in_flight.len(), 1);
    insta::assert_snapshot!(wire.settle().join("\n"));
}

#[test]
fn a_reconnect_does_not_list_the_rooms_of_a_large_chat() {
    let mut wire = disconnected();
    wire.alice.state.directory.on_demand.lacks_rooms = true;
    wire.connect();
    let asked = wire.settle();
    assert!(asked.iter().any(|it| it == "unread"), "{asked:?}");
    assert!(asked.iter().all(|it| it != "browse_rooms"), "{asked:?}");
}

#[test]
fn opening_a_room_and_writing_there_pass_the_queue() {
    let mut wire = signed_in();
    while wire.step() != "unread" {}
    wire.alice.join("tea");
    wire.alice.submit("anybody?");
    wire.alice.submit("/who");
    let ahead = wire.in_flight.len();
    assert_eq!(
        wire.settle()[ahead..][..3],
        ["join tea", "who tea", "send tea"]
    );
}

#[test]
fn a_lost_connection_ends_the_queued_requests() {
    let mut wire = signed_in();
    while wire.step() != "unread" {}
    wire.disconnect();
    assert!(wire.alice.state.requests.pending.is_empty());
}

#[test]
fn a_live_direct_message_does_not_hide_a_missed_one_while_catching_up_is_queued() {
    let mut wire = Wired::new(&["@bob", "lobby"]);
    bob_says(&mut wire, "@bob", "first");
    wire.connect();
    wire.settle();
    wire.alice.join("lobby");
    for (missed, live) in [("second", "third"), ("fourth", "fifth")] {
        wire.settle();
        wire.disconnect();
        bob_says(&mut wire, "@bob", missed);
        wire.connect();
        bob_says(&mut wire, "@bob", live);
    }
    wire.settle();
    let timeline = &wire.alice.state.find("@bob").unwrap().timeline;
    assert_eq!(timeline.messages_newest_first().count(), 5);
}

#[test]
fn the_shown_messages_load_again_unless_the_node_writes_the_same_log() {
    for (origin, reloads) in [(Some("n1-a"), false), (Some("n1-b"), true), (None, true)] {
        let mut wire = disconnected();
        wire.origin = origin.map(|it| Origin::parse(it).unwrap());
        wire.connect();
        assert_eq!(wire.settle().contains(&"history lobby".to_owned()), reloads);
    }
}
