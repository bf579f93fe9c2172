//! Tests the unread count when the client has not loaded all unread messages, or another device reads some of them.

use super::*;
use crate::model::timeline::WINDOW_ITEMS_MAX;

#[test]
fn after_reading_on_another_device_the_client_requests_new_unread_counts() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    reconnect(&mut alice, &[1, 2, 3].map(from_dave), 0);
    alice.take_requests();
    alice.receive_frame(ServerFrame::Read(ReadMoved {
        room: "@dave".to_owned(),
        since: [(origin(), 2)].into_iter().collect(),
    }));
    assert!(alice.request("unread").is_some());
    assert_eq!(alice.state.rooms[1].unread, 2);
}

#[test]
fn deleting_the_newest_of_more_unread_messages_than_the_set_holds_lowers_the_count() {
    let mut alice = in_other_room(Vec::new());
    let count = 2 * WINDOW_ITEMS_MAX as u64 + 1;
    (1..=count).for_each(|n| alice.receive_message(message(n, "bob", "hello")));
    alice.receive_frame(ServerFrame::MessageUpdate(deleted(count, "bob", count + 2)));
    assert_eq!(u64::from(counts(&alice).0), count - 1);
}
