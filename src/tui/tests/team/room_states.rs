//! Tests renamed and archived rooms, and external members.

use chat_client::Command;
use chat_protocol::server::ErrorFrame;
use chat_protocol::{ErrorCode, Refusal};

use super::*;

/// Returns a client that shows `desgin`, with one message.
fn in_desgin() -> TestClient {
    let mut alice = with_oncall_group(Vec::new());
    alice.join("desgin");
    let sketch = in_room("desgin", message(1, "bob", "a sketch"));
    alice.joined("desgin", vec![sketch], false);

    alice.take_effects();
    alice
}

fn room_state(room: &str, former: &[&str], archived: bool) -> Value {
    json!({"type": "room_state", "room": room, "former": former, "archived": archived})
}

fn saved_rooms(alice: &TestClient) -> Vec<String> {
    let rooms = alice.state.rooms_to_save();
    rooms.iter().map(ToString::to_string).collect()
}

#[test]
fn a_renamed_room_keeps_its_messages_its_draft_and_what_is_unsent() {
    let mut alice = in_desgin();
    alice.submit("on its way");
    alice.type_text("half a thought");
    alice.hear(room_state("design", &["desgin"], false));
    let follows = |command: &Command| matches!(command, Command::FollowRename { .. });
    assert!(alice.take_commands().iter().any(follows));
    alice.hear(json!({"type": "expelled", "room": "desgin", "now": "design"}));
    for text in [
        "#desgin is called #design now",
        "a sketch",
        "half a thought",
    ] {
        alice.sees(text);
    }
    assert_eq!(alice.state.outbox.entries[0].room, "design");
    assert_eq!(saved_rooms(&alice), ["lobby", "design"]);
}

#[test]
fn a_former_name_leads_to_the_open_room_with_both_drafts() {
    let mut alice = in_desgin();
    alice.state.find("desgin").unwrap().composer.insert("first");
    let at = alice.state.open("old");
    alice.state.active = at;
    alice.type_text("second");
    alice.hear(json!({"type": "expelled", "room": "old", "now": "desgin"}));
    assert_eq!(alice.listed(), ["#desgin", "#lobby"]);
    assert_eq!(alice.state.composer().text(), "first\nsecond");
}

#[test]
fn an_archived_room_refuses_a_text_and_leaves_the_list_once_it_is_not_shown() {
    let mut alice = in_desgin();
    alice.hear(room_state("desgin", &[], true));
    alice.sees("#desgin (archived)");
    assert_eq!(saved_rooms(&alice), ["lobby"]);
    alice.submit("too late");
    assert_eq!(alice.state.composer().text(), "too late");
    assert!(alice.sent_writes().is_empty());
    alice.state.composer_mut().reset();
    alice.submit("/join lobby");
    assert_eq!(alice.listed(), ["#lobby"]);
}

#[test]
fn an_external_member_begins_in_their_room_without_an_error() {
    let mut alice = connected(&["lobby"]);
    let refusal = Refusal::new(ErrorCode::NoSuchRoom, "there is no room lobby");
    alice.client_event(ClientEvent::JoinRefused {
        room: RoomRef::parse("lobby").unwrap(),
        error: ErrorFrame::from(refusal),
    });
    alice.counted(json!([entry("design", 0, 0, None)]), 0);
    alice.joined("design", Vec::new(), false);
    assert_eq!(alice.state.room().unwrap().name, "design");
    alice.does_not_see("lobby");
}

#[test]
fn an_external_member_is_marked_at_their_messages_and_where_one_writes() {
    let mut alice = with_oncall_group(vec![message(1, "bob", "hello")]);
    let bob = json!({"name": "bob", "uid": uid("bob"), "presence": "online", "external": true});
    alice.hear(json!({"type": "directory", "people": [bob], "apps": []}));
    alice.sees("bob external");
    alice.sees("external members read this: bob");
}

#[test]
fn the_read_marker_of_an_archived_room_leaves_before_the_client_does() {
    let mut alice = in_desgin();
    alice.hear(room_state("desgin", &[], true));
    alice.take_commands();
    alice.state.find("desgin").unwrap().read_lost = true;
    alice.submit("/join lobby");
    let order = alice
        .take_commands()
        .into_iter()
        .filter_map(|command| match command {
            Command::Ask {
                request: ClientFrame::Read { room, .. } | ClientFrame::ReadUpTo { room, .. },
                ..
            } if room.to_string() == "desgin" => Some("read"),
            Command::Leave { .. } => Some("leave"),
            _ => None,
        });
    assert_eq!(Vec::from_iter(order), ["read", "leave"]);
}
