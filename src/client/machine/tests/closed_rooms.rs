//! Tests that the client stays in a room that gets a new name.

use super::*;

/// Returns the room's old name and its new name, if any, from each `expelled` frame that the client has reported.
fn told_names(harness: &ClientHarness) -> Vec<(String, Option<String>)> {
    let frames = harness.events.iter().filter_map(|event| match event {
        ClientEvent::Frame(response) => Some(&response.frame),
        _ => None,
    });
    let expelled = frames.filter_map(|frame| match frame {
        ServerFrame::Expelled { room, now } => Some((room.clone(), now.clone())),
        _ => None,
    });
    expelled.collect()
}

#[test]
fn the_client_learns_the_new_name_when_it_joins_by_the_old_one() {
    let mut harness = ClientHarness::in_lobby();
    harness.join("ops");
    let join = harness.take_written("join");
    harness.respond(&join, room("&ops", json!({"n1-a": 5}), false));
    let renamed = ("ops".to_owned(), Some("&ops".to_owned()));
    assert_eq!(told_names(&harness), [renamed]);
    // The user interface now leaves the room by its old name. This must not remove the user from the private room.
    let room = RoomRef::parse("ops").unwrap();
    harness.apply(Input::Command(Command::Leave { room }));
    assert!(harness.written.iter().all(|frame| frame["type"] != "leave"));
}

#[test]
fn the_client_joins_a_room_by_its_new_name_as_soon_as_it_is_private() {
    let mut harness = ClientHarness::in_lobby();
    harness.receive(json!({"type": "expelled", "room": "lobby", "now": "&lobby"}));
    assert_eq!(harness.take_written("join")["room"], "&lobby");
    harness.clear();
    harness.receive(json!({"type": "expelled", "room": "&lobby"}));
    harness.apply(Input::Tick);
    assert!(harness.written.iter().all(|frame| frame["type"] != "join"));
}

#[test]
fn the_client_follows_a_rename_from_its_position_only_when_it_is_told_to() {
    let mut harness = ClientHarness::in_lobby();
    harness.join("desgin");
    let join = harness.take_written("join");
    harness.respond(&join, room("desgin", json!({"n1-a": 5}), false));
    harness.clear();
    let [from, to] = ["desgin", "design"].map(|name| RoomRef::parse(name).unwrap());
    harness.machine.follow_rename(&from, &to);
    harness.apply(Input::Tick);
    let renamed = ("desgin".to_owned(), Some("design".to_owned()));
    assert_eq!(told_names(&harness), [renamed]);
    let join = harness.take_written("join");
    assert_eq!(join["room"], "design");
    assert_eq!(join["since"], json!({"n1-a": 5}));
}
