//! Tests a user with more rooms and conversations than a session has places.

use chat_client::ClientEvent;
use chat_protocol::server::{ErrorFrame, Message};
use chat_protocol::{ErrorCode, Refusal, RoomRef, Uid, VersionVector};
use serde_json::json;

use crate::test_support::wired::Wired;
use crate::test_support::{TestClient, message, named};

fn store(wire: &mut Wired, room: &str, n: u64) -> Message {
    let mut said = Message {
        room: room.to_owned(),
        ..message(n, "bob", &format!("line {n}"))
    };
    if let Some(name) = room.strip_prefix('@') {
        said.from = name.to_owned();
        said.uid = Uid::parse(name).unwrap();
    }
    wire.node
        .fill(room, std::slice::from_ref(&said), &VersionVector::new());
    said
}

/// Each room and conversation has an unread message. Higher numbers are more recent, and rooms are the quietest.
fn started(rooms: u64, conversations: u64, prefix: &str) -> Wired {
    let mut wire = Wired::new(&["lobby"]);
    wire.alice.state.now = message(rooms + conversations, "bob", "").ts;
    wire.alice.state.window.last_input_at = Some(wire.alice.state.now);
    for n in 0..rooms {
        store(&mut wire, &format!("room{n}"), n);
    }
    for n in 0..conversations {
        let name = format!("{prefix}{n}");
        store(&mut wire, &name, rooms + n);
        wire.node.room(&name).group = prefix
            .starts_with('&')
            .then(|| vec![named("bob"), named("carol")]);
    }
    wire.connect();
    wire.settle();
    wire.alice.wait(3);
    wire.settle();
    wire
}

fn is_copied(wire: &Wired, room: &str) -> bool {
    wire.alice.state.offline.copy.rooms.contains_key(room)
}

#[test]
fn of_two_thousand_conversations_the_most_recent_are_joined_and_all_notify_and_open() {
    let mut wire = started(5, 2000, "&talk");
    assert_eq!(
        (wire.alice.state.rooms.len(), wire.node.joined_rooms().len()),
        (2006, 199)
    );
    for (room, is_joined) in [("room0", true), ("&talk1807", true), ("&talk1806", false)] {
        assert_eq!(
            [wire.node.has_joined(room), is_copied(&wire, room)],
            [is_joined; 2]
        );
    }
    for (n, kind) in [(1, "mentioned"), (2, "called")] {
        let room = format!("&talk{n}");
        let said = store(&mut wire, &room, 3000 + n);
        wire.hear(json!({"type": kind, "message": said}));
        assert_eq!(wire.settle(), [format!("unread {room}")]);
        assert_eq!(wire.alice.state.find(&room).unwrap().unread, 2);
        wire.alice.join(&room);
        wire.settle();
        wire.alice.sees(said.text.as_ref().unwrap());
        wire.alice.wait(3);
        wire.settle();
        assert_eq!(wire.bells as u64, n);
    }
    let said = store(&mut wire, "&talk1999", 3003);
    wire.hear(json!({"type": "called", "message": said}));
    assert_eq!((wire.settle().len(), wire.bells), (0, 2));
}

#[test]
fn two_thousand_direct_conversations_cost_no_requests_and_leave_the_copy_to_the_rooms() {
    let mut wire = started(5, 2000, "@user");
    assert_eq!(wire.alice.state.rooms.len(), 2006);
    assert_eq!(
        ["room0", "@user1999", "@user0"].map(|it| is_copied(&wire, it)),
        [true, true, false]
    );
    wire.disconnect();
    wire.connect();
    assert!(wire.settle().len() < 25);
    wire.alice.submit("/msg user0");
    wire.settle();
    wire.alice.sees("line 5");
}

#[test]
fn opening_a_room_in_a_full_session_frees_the_quietest_place() {
    let mut wire = started(205, 1, "&talk");
    for (opened, freed) in [("&talk0", "room7"), ("room7", "&talk0"), ("room0", "room8")] {
        assert!(!wire.node.has_joined(opened) && is_copied(&wire, freed));
        wire.alice.join(opened);
        assert_eq!(
            wire.settle()[..2],
            [format!("join {opened}"), format!("unsubscribe {freed}")]
        );
        wire.alice.wait(3);
        wire.settle();
        wire.alice.sees("line ");
        assert!(
            wire.node.has_joined(opened)
                && !wire.node.has_joined(freed)
                && !is_copied(&wire, freed)
        );
    }
    assert_eq!(wire.alice.state.rooms.len(), 207);
}

#[test]
fn a_full_session_closes_no_room() {
    let names = Vec::from_iter((0..205).map(|n| format!("room{n}")));
    let names = Vec::from_iter(names.iter().map(String::as_str));
    let mut alice = TestClient::restarted(80, 24, Vec::new(), &names, None);
    alice.online("n1");
    let count = alice.state.rooms.len();
    for room in ["room0", "room1"] {
        let why = "a session can be in 200 rooms at most; leave one first";
        alice.client_event(ClientEvent::JoinRefused {
            room: RoomRef::parse(room).unwrap(),
            error: ErrorFrame::from(Refusal::new(ErrorCode::Forbidden, why)),
        });
    }
    assert_eq!(alice.state.rooms.len(), count);
}

#[test]
fn a_room_without_a_place_can_be_left() {
    let mut wire = started(205, 0, "&talk");
    wire.alice.submit("/leave room0");
    assert_eq!(
        wire.settle()[..3],
        ["leave room0", "join room0", "leave room0"]
    );
}

#[test]
fn a_room_without_a_place_opens_at_its_first_unread_message() {
    let mut wire = started(205, 0, "&talk");
    let said = store(&mut wire, "room0", 300);
    wire.hear(json!({"type": "mentioned", "message": said}));
    wire.settle();
    wire.alice.join("room0");
    wire.settle();
    wire.alice.sees("─ new ─");
}
