//! Tests `/remove`. If a user joins a room under a mistyped name, the node creates that room. The client reports the
//! creation, and `/remove` removes the room again.

use chat_client::Command;
use chat_protocol::error::ErrorCode;
use chat_protocol::server::{Done, Room};
use chat_protocol::{ClientFrame, Re, Refusal, RoomRef, ServerFrame, VersionVector};
use crossterm::event::KeyCode;

use crate::test_support::{TestClient, user};

/// Starts in a room that the node created when the user joined it.
fn in_a_new_room() -> TestClient {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new()).holding(&["remove_room"]);
    alice.join("opps");
    alice.receive_frame(ServerFrame::Room(Box::new(Room {
        room: "opps".to_owned(),
        topic: String::new(),
        private: false,
        created: true,
        retention: None,
        total: 1,
        users: vec![user("alice")],
        messages: Vec::new(),
        updates: Vec::new(),
        more: false,
        since: VersionVector::new(),
        read: VersionVector::new(),
    })));
    alice
}

fn removal_request(alice: &mut TestClient) -> Option<Re> {
    alice.request_id(|frame| matches!(frame, ClientFrame::RemoveRoom { .. }))
}

#[test]
fn a_room_made_by_mistake_is_gone_once_the_node_agrees() {
    let mut alice = in_a_new_room();
    let screen = alice.screen();
    assert!(screen.contains("#opps is a new room; /remove"), "{screen}");
    alice.submit("/remove");
    let re = removal_request(&mut alice);
    assert!(re.is_some());
    assert_eq!(alice.state.rooms.len(), 2, "the node has not agreed yet");
    alice.receive_answer(re, ServerFrame::Ok(Done::default()));
    assert_eq!(alice.state.room().unwrap().name, "lobby");
    assert!(alice.screen().contains("#opps is removed"));
    // The client must also leave the room. Otherwise it would join the room again on its next connection, and the node
    // would create it again.
    let room = RoomRef::parse("opps").unwrap();
    let leave = Command::Leave { room };
    assert!(alice.take_commands().contains(&leave));
}

#[test]
fn text_typed_before_the_removal_is_confirmed_keeps_the_room() {
    let mut alice = in_a_new_room();
    alice.submit("/remove");
    let re = removal_request(&mut alice);
    alice.type_text("wait, this is the one");
    alice.receive_answer(re, ServerFrame::Ok(Done::default()));
    assert!(alice.screen().contains("wait, this is the one"));
    assert!(alice.screen().contains("#opps is created again"));
    let is_join = |command: &Command| matches!(command, Command::Join { .. });
    assert!(alice.take_commands().iter().any(is_join));
}

#[test]
fn a_room_whose_removal_is_refused_stays_and_the_reason_is_shown() {
    let mut alice = in_a_new_room();
    alice.submit("/remove #Opps");
    let re = removal_request(&mut alice);
    let refusal = Refusal::new(ErrorCode::Forbidden, "bob is in opps");
    alice.receive_answer(re, refusal.into());
    assert_eq!(alice.state.room().unwrap().name, "opps");
    assert!(alice.screen().contains("bob is in opps"));
}

#[test]
fn rooms_with_a_draft_and_direct_conversations_cannot_be_removed() {
    let mut alice = in_a_new_room();
    alice.type_text("half a thought");
    alice.alt(KeyCode::Char('1'));
    alice.submit("/remove opps");
    assert!(alice.screen().contains("your draft in #opps"));
    alice.submit("/msg bob");
    alice.submit("/remove");
    assert!(alice.screen().contains("/leave closes it"));
    assert_eq!(removal_request(&mut alice), None);
}
