//! Tests what the client does in place of the requests that a node of version 0.2.0 lacks. Further tests with such a
//! node stand with their topics, and have `old_node` in their names.

use chat_fake_node::kind;
use chat_protocol::ClientFrame;
use chat_protocol::requests::PIN;
use crossterm::event::KeyCode;
use serde_json::json;

use crate::model::event::TuiEvent;
use crate::test_support::{TestClient, message, origin};

#[test]
fn after_the_first_refusal_the_client_asks_for_no_other_extension() {
    let mut alice = TestClient::new(80, 24);
    alice.node.lacks_extensions = true;
    alice.online("n1");
    alice.enter_lobby(vec![message(1, "bob", "hello")], false);
    alice.wait(5);
    alice.submit("/dnd 1h");
    alice.submit("/who");
    alice.ctrl('k');
    let requests = alice.take_requests();
    insta::assert_snapshot!(Vec::from_iter(requests.iter().map(kind)).join(" "), @"unread rooms ping who rooms");
}

#[test]
fn marking_all_as_read_moves_the_read_markers() {
    let mut alice = TestClient::at_old_node(80, 24, Vec::new());
    alice.handle_event(TuiEvent::Focus(false));
    alice.receive_message(message(1, "bob", "hello"));
    alice.submit("/readall");
    assert_eq!(alice.request("mark_read"), None);
    assert_eq!(alice.node.rooms["lobby"].read.get(&origin()), 2);
}

#[test]
fn unpinning_takes_back_the_users_own_pin() {
    let mut pinned = message(1, "bob", "the plan");
    pinned.reactions = [(PIN.to_owned(), vec!["alice".to_owned()])].into();
    let mut alice = TestClient::at_old_node(80, 24, vec![pinned]);
    alice.alt(KeyCode::Char('m'));
    alice.type_text("p");
    alice.ctrl('y');
    let writes = alice.sent_writes();
    assert!(
        matches!(&writes[..], [ClientFrame::React { emoji, on: false, .. }] if emoji == PIN),
        "{writes:?}"
    );
}

#[test]
fn an_invitation_opens_the_private_room_without_its_counts() {
    let mut alice = TestClient::at_old_node(80, 24, Vec::new());
    alice.hear(json!({"type": "invited", "room": "&leads", "by": "bob"}));
    assert!(alice.state.find("&leads").is_some());
}
