//! Tests `State::send_request`, which other programs call.

use chat_client::ClientEvent;
use chat_protocol::{ClientFrame, RoomRef};
use serde_json::json;

use crate::model::state::{PendingRequest, RoomRequest};
use crate::test_support::TestClient;

#[test]
fn the_requests_of_another_program_are_answered_lost_and_cancelled() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let re = alice.state.next_request_id;
    alice.state.send_request(
        PendingRequest::Away { on: true },
        ClientFrame::Away { on: true },
    );
    for _ in 0..2 {
        let room = RoomRef::parse("lobby").unwrap();
        alice
            .state
            .send_request(RoomRequest::Who.in_room("lobby"), ClientFrame::Who { room });
    }
    assert_eq!(alice.state.asked.len(), 3);
    alice.hear(json!({"type": "ok", "re": re}));
    assert!(alice.state.me.as_ref().unwrap().away);
    alice.client_event(ClientEvent::Unanswered { re: re + 1 });
    alice.sees("the connection was lost");
    alice.state.drop_room_requests("lobby");
    assert!(alice.state.asked.is_empty());
}
