//! Tests which messages count as unread, and when they no longer do.

mod not_loaded;

use std::time::Duration;

use chat_protocol::server::{Gap, History, Message, MessageUpdate, ReadMoved};
use chat_protocol::time::HOUR;
use chat_protocol::{ClientFrame, MessageId, Origin, ServerFrame, VersionVector};
use crossterm::event::KeyCode;

use crate::model::event::TuiEvent;
use crate::test_support::{TestClient, message, origin, uid};

/// Starts with the room `ops` on the screen, and the lobby in the background.
fn in_other_room(messages: Vec<Message>) -> TestClient {
    let mut alice = TestClient::in_lobby(80, 24, messages);
    alice.join("ops");
    alice
}

fn counts(alice: &TestClient) -> (u32, u32) {
    let lobby = &alice.state.rooms[0];
    (lobby.all_unread(), lobby.mentions)
}

fn deleted(n: u64, from: &str, seq: u64) -> MessageUpdate {
    MessageUpdate {
        room: "lobby".to_owned(),
        id: message(n, from, "").id,
        ts: message(n, from, "").ts + Duration::from_secs(1),
        origin: origin(),
        seq,
        text: None,
        edited: None,
        deleted: true,
        reactions: None,
    }
}

#[test]
fn deleting_an_unread_message_lowers_the_unread_count() {
    let mut alice = in_other_room(Vec::new());
    alice.receive_message(message(1, "bob", "alice: oh"));
    alice.receive_message(message(2, "bob", "well"));
    assert_eq!(counts(&alice), (2, 1));
    for _ in 0..2 {
        alice.receive_frame(ServerFrame::MessageUpdate(deleted(1, "bob", 4)));
        assert_eq!(counts(&alice), (1, 0), "once, however often it is told");
    }
    alice.receive_frame(ServerFrame::MessageUpdate(deleted(2, "bob", 5)));
    assert_eq!(counts(&alice), (0, 0));
    alice.alt(KeyCode::Char('a'));
    assert!(alice.screen().contains("nothing is unread"));
    alice.alt(KeyCode::Char('1'));
    assert!(!alice.screen().contains("─ new"), "{}", alice.screen());
}

#[test]
fn a_late_message_counts_as_unread_although_newer_ones_are_loaded() {
    let mut alice = TestClient::new(80, 24);
    alice.online("n1");
    alice.enter_lobby((5..9).map(|n| message(n, "bob", "hello")).collect(), true);
    alice.join("ops");
    let from_other_side = |n: u64, late: bool| Message {
        origin: Origin::parse("n2-77aa").unwrap(),
        late,
        ..message(n, "carol", "hello")
    };
    alice.receive_message(from_other_side(1, false));
    assert_eq!(counts(&alice), (0, 0), "a repeated one is not new");
    alice.receive_message(from_other_side(2, true));
    assert_eq!(counts(&alice), (1, 0));
}

#[test]
fn deleting_a_read_message_does_not_change_the_unread_count() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    // The user sees the first message, because the lobby is on the screen, but not the second.
    alice.receive_message(message(1, "bob", "alice: seen"));
    alice.join("ops");
    alice.receive_message(message(2, "bob", "alice: not seen"));
    alice.receive_frame(ServerFrame::MessageUpdate(deleted(1, "bob", 4)));
    assert_eq!(counts(&alice), (1, 1));
}

#[test]
fn missed_messages_that_were_deleted_meanwhile_do_not_count_as_unread() {
    let mut alice = in_other_room(Vec::new());
    alice.receive_message(message(1, "bob", "alice: oh"));
    let gone = |n: u64| {
        let mut gone = message(n, "bob", "");
        gone.deleted = true;
        gone.text = None;
        gone
    };
    let page = History {
        with: None,
        room: "lobby".to_owned(),
        messages: vec![gone(1), gone(2), message(3, "bob", "here")],
        updates: Vec::new(),
        more: false,
        since: Some([(origin(), 9)].into_iter().collect()),
    };
    alice.receive_frame(ServerFrame::History(page));
    assert_eq!(counts(&alice), (1, 0));
    alice.receive_frame(ServerFrame::Read(ReadMoved {
        room: "lobby".to_owned(),
        since: [(origin(), 9)].into_iter().collect(),
    }));
    assert_eq!(counts(&alice), (0, 0));
}

#[test]
fn own_messages_never_count_as_unread_however_late_they_are_stored() {
    for heard_first in [true, false] {
        let mut alice = TestClient::in_lobby(80, 24, Vec::new());
        alice.offline();
        // The user types `Dave`, but the node spells the name `dave`. The client must see that both mean the same
        // conversation.
        alice.submit("/msg Dave are you there, alice");
        let nonce = alice.pending_messages(1)[0].nonce.clone();
        alice.alt(KeyCode::Char('1'));
        alice.online("n1");
        let mut own = message(3, "alice", "are you there, alice");
        own.room = "@dave".to_owned();
        own.nonce = nonce.clone();
        own.id = MessageId::new(&uid("alice"), &nonce);
        if heard_first {
            alice.receive_message(own.clone());
            alice.acknowledge_in("@dave", &nonce, 3);
        } else {
            alice.acknowledge_in("@dave", &nonce, 3);
            alice.receive_message(own.clone());
        }
        let names: Vec<&str> = alice
            .state
            .rooms
            .iter()
            .map(|room| room.name.as_str())
            .collect();
        assert_eq!(names, ["lobby", "@dave"]);
        let room = &alice.state.rooms[1];
        assert_eq!((room.unread, room.mentions), (0, 0));
        assert_eq!(alice.pending_messages(1), []);
        assert_eq!(room.timeline.len(), 1);
    }
}

#[test]
fn showing_a_room_briefly_marks_it_as_read() {
    let mut alice = in_other_room(Vec::new());
    alice.receive_message(message(1, "bob", "psst"));
    alice.wait(2);
    alice.alt(KeyCode::Char('1'));
    alice.receive_message(message(2, "bob", "and"));
    alice.take_effects();
    alice.alt(KeyCode::Char('2'));
    let marker = alice
        .take_asked()
        .into_iter()
        .find_map(|asked| match asked {
            (_, ClientFrame::Read { since, .. }) => Some(since),
            _ => None,
        });
    assert_eq!(marker.unwrap().get(&origin()), 3);
    alice.alt(KeyCode::Char('1'));
    alice.take_effects();
    alice.alt(KeyCode::Char('2'));
    let again = |(_, frame): &(i64, ClientFrame)| matches!(frame, ClientFrame::Read { .. });
    assert!(!alice.take_asked().iter().any(again), "once is enough");
}

/// Returns a message from dave in his conversation with alice.
fn from_dave(n: u64) -> Message {
    let mut said = message(n, "dave", "psst");
    said.room = "@dave".to_owned();
    said
}

fn receive_missed(alice: &mut TestClient, messages: Vec<Message>) {
    let newest = messages.last().map_or(0, |message| message.seq);
    alice.receive_frame(ServerFrame::History(History {
        with: None,
        room: "@dave".to_owned(),
        messages,
        updates: Vec::new(),
        more: false,
        since: Some([(origin(), newest)].into_iter().collect()),
    }));
}

/// Disconnects and connects again. Meanwhile the conversation with dave gets these messages, and alice reads it up to
/// message number `read` on another device.
fn reconnect(alice: &mut TestClient, messages: &[Message], read: u64) {
    alice.offline();
    alice.node.fill(
        "@dave",
        messages,
        &[(origin(), from_dave(read).seq)].into_iter().collect(),
    );
    alice.online("n1");
}

#[test]
fn after_a_reconnect_the_node_gives_a_conversations_unread_count() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    reconnect(&mut alice, &[1, 2].map(from_dave), 0);
    assert_eq!(alice.state.rooms[1].unread, 2);
    // While the client is disconnected, dave writes two more messages. The user has not read the first two yet.
    alice.hold(&["unread"]);
    reconnect(&mut alice, &[3, 4].map(from_dave), 0);
    receive_missed(&mut alice, vec![from_dave(3), from_dave(4)]);
    alice.release("unread");
    assert_eq!(alice.state.rooms[1].unread, 4);
    // The user reads these messages on another device. Then dave writes one more, which the count does not include.
    alice.hold(&["unread"]);
    reconnect(&mut alice, &[], 4);
    let before = alice.node.clone();
    alice.receive_message(from_dave(5));
    alice.node = before;
    alice.release("unread");
    assert_eq!(alice.state.rooms[1].unread, 1);
}

#[test]
fn a_lost_read_marker_is_resent_before_the_unread_counts_are_requested() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.hold(&["read"]);
    alice.receive_message(from_dave(1));
    alice.alt(KeyCode::Char('2'));
    alice.alt(KeyCode::Char('1'));
    alice.offline();
    alice.lose("read");
    alice.take_requests();
    alice.online("n1");
    let asked = alice.take_requests();
    let marker = asked
        .iter()
        .position(|it| it["type"] == "read" && it["since"]["n1-a"] == 2);
    let counts = asked.iter().position(|it| it["type"] == "unread");
    assert!(marker.is_some() && marker < counts, "{asked:?}");
}

#[test]
fn a_reaction_to_an_old_message_does_not_make_it_unread() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    reconnect(&mut alice, &[from_dave(9)], 0);
    reconnect(&mut alice, &[], 9);
    // The node sends this old message again because of its new reaction. The client cannot tell from the timestamp that
    // the message is old, because it has no other loaded messages to compare with.
    let mut liked = from_dave(2);
    liked.reactions = [("👍".to_owned(), vec!["dave".to_owned()])].into();
    receive_missed(&mut alice, vec![liked]);
    assert_eq!(alice.state.rooms[1].unread, 0);
}

/// Returns the read markers that the client sent since the last call: pairs of a room and the `seq` of the last message
/// read there.
fn sent_read_markers(alice: &mut TestClient) -> Vec<(String, u64)> {
    let effects = alice.take_asked().into_iter();
    let markers = effects.filter_map(|asked| match asked {
        (_, ClientFrame::Read { room, since }) => Some((room.to_string(), since.get(&origin()))),
        _ => None,
    });
    markers.collect()
}

#[test]
fn read_markers_set_offline_are_sent_after_reconnecting() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.receive_message(from_dave(1));
    alice.receive_message(from_dave(2));
    alice.offline();
    alice.alt(KeyCode::Char('2'));
    alice.alt(KeyCode::Char('1'));
    assert!(sent_read_markers(&mut alice).is_empty());
    alice.online("n1");
    let dave = ("@=uiddave".to_owned(), 3);
    assert_eq!(sent_read_markers(&mut alice), std::slice::from_ref(&dave));
    // After a reconnect, the client resends a read marker only if it is now connected to a different node, which may
    // not have received it yet.
    alice.online("n1");
    assert_eq!(sent_read_markers(&mut alice), []);
    alice.online("n2");
    assert_eq!(sent_read_markers(&mut alice), [dave]);
}

#[test]
fn a_read_marker_set_offline_is_sent_after_rejoining_the_room() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.offline();
    alice.receive_message(message(1, "bob", "seen"));
    alice.wait(2);
    alice.alt(KeyCode::Char('1'));
    alice.join("ops");
    alice.online("n1");
    assert_eq!(alice.node.rooms["lobby"].read.get(&origin()), 0);
    alice.rejoin_lobby([(origin(), 2)].into_iter().collect());
    assert_eq!(alice.node.rooms["lobby"].read.get(&origin()), 2);
}

#[test]
fn the_new_messages_line_is_placed_by_a_conversations_unread_count() {
    let mut all: Vec<Message> = (1..=6).map(from_dave).collect();
    all[3] = message(4, "alice", "yes?");
    all[3].room = "@dave".to_owned();
    for shown_at_once in [false, true] {
        let mut alice = TestClient::in_lobby(80, 24, Vec::new());
        alice.hold(&["unread", "history"]);
        reconnect(&mut alice, &all, 4);
        if shown_at_once {
            alice.submit("/msg dave");
        }
        alice.release("unread");
        if !shown_at_once {
            alice.alt(KeyCode::Char('a'));
        }
        alice.release("history");
        let screen = alice.screen();
        let new = screen.find("─ new").expect("the line");
        let (before, after) = screen.split_at(new);
        let counts = [before, after].map(|part| part.matches("psst").count());
        assert_eq!(counts, [3, 2], "{screen}");
    }
}

#[test]
fn reading_a_live_message_does_not_mark_missed_earlier_ones_as_read() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", "seen")]);
    alice.receive_frame(ServerFrame::Gap(Gap {
        room: "lobby".to_owned(),
        since: [(origin(), 2)].into_iter().collect(),
    }));
    alice.receive_message(message(90, "bob", "live"));
    alice.wait(2);
    alice.join("ops");
    alice.offline();
    assert!(
        sent_read_markers(&mut alice)
            .iter()
            .all(|(_, seq)| *seq <= 2)
    );
    assert_eq!(alice.state.rooms[0].read.get(&origin()), 2);
    alice.hold(&["unread"]);
    alice.online("n1");
    let page = History {
        with: None,
        room: "lobby".to_owned(),
        messages: (2..5).map(|n| message(n, "bob", "alice: missed")).collect(),
        updates: Vec::new(),
        more: false,
        since: Some([(origin(), 91)].into_iter().collect()),
    };
    alice.receive_frame(ServerFrame::History(page));
    assert_eq!(counts(&alice), (3, 3));
}

#[test]
fn leaving_a_room_reports_unread_mentions() {
    let mut alice = TestClient::in_lobby(80, 12, Vec::new());
    alice.join("ops");
    alice.receive_message(message(2, "bob", "alice: are you there?"));
    alice.submit("/leave lobby");
    assert!(
        alice
            .screen()
            .contains("left #lobby; a mention there is unread")
    );
}

#[test]
fn a_new_device_opens_the_rooms_of_which_the_user_is_a_member() {
    for is_new_device in [true, false] {
        let mut alice = TestClient::new(80, 24);
        alice.state.sign_in.is_new_device = is_new_device;
        alice.node.fill("ops", &[], &VersionVector::new());
        alice.node.enter("bob", "tea");
        alice.online("n1");
        assert_eq!(alice.state.find("ops").is_some(), is_new_device);
        assert!(alice.state.find("tea").is_none());
    }
}

#[test]
fn a_mention_that_came_while_the_machine_slept_is_not_lost() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", "good night")]);
    let hour_later = alice.state.now + HOUR;
    alice.handle_event(TuiEvent::Tick(hour_later));
    alice.receive_message(message(2, "bob", "alice: the disk is full"));
    for n in 3..40 {
        alice.receive_message(message(n, "bob", "and so on"));
    }
    let lobby = |alice: &TestClient| {
        let room = &alice.state.rooms[0];
        (room.unread, room.mentions, room.first_unread.is_some())
    };
    assert_eq!(lobby(&alice), (38, 1, true));
    // The user returns to the machine and presses a key. The view goes back to the first unread message.
    alice.hold(&["read_up_to"]);
    alice.press(KeyCode::Down);
    assert_eq!(lobby(&alice), (38, 1, true));
    assert!(alice.screen().contains("the disk is full"));
    // Only the messages on the screen become read.
    alice.release("read_up_to");
    assert_eq!(lobby(&alice), (19, 0, true));
}

#[test]
fn if_the_node_refuses_to_count_the_client_counts_new_messages_and_asks_for_the_rest() {
    for (code, is_told) in [("forbidden", false), ("bad_frame", true)] {
        let mut alice = TestClient::new(80, 24).holding(&["unread"]);
        alice.online("n1");
        alice.enter_lobby(vec![message(1, "bob", "hello")], false);
        alice.refuse("unread", code, "no");
        assert_eq!(alice.screen().contains("does not count"), is_told);
        assert!(alice.request("urgent_messages").is_some());
        alice.wait(5);
        assert_eq!(alice.request("unread"), None);

        alice.handle_event(TuiEvent::Focus(false));
        alice.receive_message(message(2, "bob", "anybody?"));
        assert_eq!(alice.state.rooms[0].unread, 1);
    }
}
