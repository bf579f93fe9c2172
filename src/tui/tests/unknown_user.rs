//! Tests what happens when the user writes to somebody who does not exist.

use chat_client::ClientEvent;
use chat_protocol::server::ErrorFrame;
use chat_protocol::{ClientFrame, ErrorCode, ServerFrame};

use crate::test_support::{TestClient, message};

fn unknown_user_error() -> ErrorFrame {
    ErrorFrame {
        code: ErrorCode::NoSuchUser,
        message: "there is no user zoe; /who lists the users of a room".to_owned(),
        retry_after_ms: None,
        suggestion: None,
        member: false,
    }
}

/// Simulates a node that refuses the first pending message in this room, because there is no such user.
fn refuse(alice: &mut TestClient, room: &str) {
    let at = alice.state.index_of(room).unwrap();
    let nonce = alice.pending_messages(at)[0].nonce.clone();
    let error = unknown_user_error();
    alice.client_event(ClientEvent::Failed { nonce, error });
}

/// Simulates a node that refuses the request for the conversation's history, because there is no such user.
fn refuse_history(alice: &mut TestClient) {
    let re = alice.request_id(|frame| matches!(frame, ClientFrame::History { .. }));
    alice.receive_answer(re, ServerFrame::Error(unknown_user_error()));
}

fn rooms(alice: &TestClient) -> Vec<&str> {
    let rooms = alice.state.rooms.iter();
    rooms.map(|room| room.name.as_str()).collect()
}

const UNKNOWN_USER_TEXT: &str = "there is no user zoe: /who lists who is in a room";

#[test]
fn a_message_to_an_unknown_user_returns_to_the_input_line() {
    let mut alice =
        TestClient::in_lobby(80, 24, vec![message(1, "bob", "hello")]).holding(&["history"]);
    alice.join("ops");
    alice.submit("/msg zoe hi there");
    assert_eq!(rooms(&alice), ["lobby", "ops", "@zoe"]);
    refuse(&mut alice, "@zoe");
    assert_eq!(rooms(&alice), ["lobby", "ops"]);
    assert_eq!(alice.state.room().unwrap().name, "ops");
    let screen = alice.screen();
    assert!(screen.contains("> /msg zoe hi there"), "{screen}");
    assert!(screen.contains(UNKNOWN_USER_TEXT), "{screen}");
    assert!(!screen.contains("failed"), "{screen}");
    // The node also refuses the earlier request for the history. The screen already shows the error, so nothing
    // changes.
    refuse_history(&mut alice);
    assert_eq!(rooms(&alice), ["lobby", "ops"]);
}

#[test]
fn a_conversation_with_an_unknown_user_is_closed() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new()).holding(&["history"]);
    alice.submit("/msg zoe");
    assert_eq!(alice.state.room().unwrap().name, "@zoe");
    refuse_history(&mut alice);
    assert_eq!(rooms(&alice), ["lobby"]);
    assert!(
        alice.screen().contains(UNKNOWN_USER_TEXT),
        "{}",
        alice.screen()
    );
    // The conversation stays open if the user has begun to type in it, and the screen shows the reason.
    alice.submit("/msg zoe");
    alice.type_text("hi");
    refuse_history(&mut alice);
    assert!(alice.screen().contains("> hi"), "{}", alice.screen());
    assert!(alice.screen().contains("there is no user zoe"));
    alice.submit("!");
    refuse(&mut alice, "@zoe");
    assert_eq!(rooms(&alice), ["lobby"]);
    assert!(
        alice.screen().contains("> /msg zoe hi!"),
        "{}",
        alice.screen()
    );
}

#[test]
fn refusing_an_unknown_recipient_keeps_other_drafts_messages_and_conversations() {
    // When the node refuses the message to zoe, the user's draft in another room stays as it is.
    let mut alice = TestClient::in_lobby(120, 24, Vec::new()).holding(&["history"]);
    alice.submit("/msg zoe hi");
    alice.alt(crossterm::event::KeyCode::Char('1'));
    alice.type_text("a draft");
    refuse(&mut alice, "@zoe");
    assert_eq!(rooms(&alice), ["lobby", "@zoe"]);
    assert!(alice.screen().contains("> a draft"), "{}", alice.screen());
    assert!(alice.screen().contains("1 failed"), "{}", alice.screen());
    // With two pending messages, the conversation stays open, and both messages stay in it.
    let mut alice = TestClient::in_lobby(120, 24, Vec::new()).holding(&["history"]);
    alice.submit("/msg zoe one");
    alice.submit("two");
    refuse(&mut alice, "@zoe");
    assert_eq!(alice.pending_messages(1).len(), 2);
    // A conversation with earlier messages stays open: the messages prove that the other user existed, and that user
    // may only have been renamed.
    let mut alice = TestClient::in_lobby(120, 24, Vec::new()).holding(&["history"]);
    let mut before = message(2, "zoe", "see you");
    before.room = "@zoe".to_owned();
    alice.receive_message(before);
    alice.submit("/msg zoe hi");
    refuse(&mut alice, "@zoe");
    assert_eq!(rooms(&alice), ["lobby", "@zoe"]);
    assert!(alice.pending_messages(1)[0].failed.is_some());
    assert!(alice.screen().contains("not sent: there is no user zoe"));
}

#[test]
fn a_message_to_an_unknown_user_returns_even_without_an_open_room() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new()).holding(&["history"]);
    alice.submit("/leave");
    alice.submit("/msg zoe hi");
    refuse(&mut alice, "@zoe");
    assert_eq!(rooms(&alice), [""; 0]);
    assert!(
        alice.screen().contains("> /msg zoe hi"),
        "{}",
        alice.screen()
    );
}
