//! Tests which messages count as unread at a node of version 0.2.0, and when they no longer do.

mod not_loaded;

use chat_client::{ClientEvent, Command};
use chat_protocol::server::{
    Gap, History, Message, MessageUpdate, ReadMoved, RoomInfo, RoomList, ServerFrame,
};
use chat_protocol::{ClientFrame, MessageId, Origin, Re, Ts, VersionVector};
use crossterm::event::KeyCode;

use crate::model::event::{Effect, TuiEvent};
use crate::test_support::{TestClient, message, origin, uid};

/// Starts with the room `ops` on the screen, and the lobby in the background.
fn in_other_room(messages: Vec<Message>) -> TestClient {
    let mut alice = TestClient::in_lobby(80, 24, messages);
    alice.submit("/join ops");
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
        ts: Ts(message(n, from, "").ts.0 + 1_000_000),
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
    alice.submit("/join ops");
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
    alice.submit("/join ops");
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
        (gone.deleted, gone.text) = (true, None);
        gone
    };
    let page = History {
        with: None,
        re: None,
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
        .take_effects()
        .into_iter()
        .find_map(|effect| match effect {
            Effect::Net(Command::Ask {
                frame: ClientFrame::Read { since, .. },
                ..
            }) => Some(since),
            _ => None,
        });
    assert_eq!(marker.unwrap().get(&origin()), 3);
    alice.alt(KeyCode::Char('1'));
    alice.take_effects();
    alice.alt(KeyCode::Char('2'));
    let again = |effect: &Effect| {
        matches!(
            effect,
            Effect::Net(Command::Ask {
                frame: ClientFrame::Read { .. },
                ..
            })
        )
    };
    assert!(!alice.take_effects().iter().any(again), "once is enough");
}

/// Returns a message from dave in his conversation with alice.
fn from_dave(n: u64) -> Message {
    let mut said = message(n, "dave", "psst");
    said.room = "@dave".to_owned();
    said
}

fn rooms_request(alice: &mut TestClient) -> Option<Re> {
    alice.request_id(|frame| matches!(frame, ClientFrame::Rooms))
}

/// Delivers the node's list of rooms. It contains only the conversation with dave, whose unread count is `unread` and
/// whose newest message is number `last`.
fn receive_rooms(alice: &mut TestClient, re: Option<Re>, unread: u32, last: u64) {
    let info = RoomInfo {
        room: "@dave".to_owned(),
        topic: String::new(),
        total: 1,
        private: true,
        joined: true,
        last: from_dave(last).ts,
        unread,
        visited: false,
        own: false,
        user: None,
    };
    let rooms = vec![info];
    alice.receive_frame(ServerFrame::Rooms(RoomList { re, rooms }));
}

fn receive_missed(alice: &mut TestClient, messages: Vec<Message>) {
    let newest = messages.last().map_or(0, |message| message.seq);
    alice.receive_frame(ServerFrame::History(History {
        with: None,
        re: None,
        room: "@dave".to_owned(),
        messages,
        updates: Vec::new(),
        more: false,
        since: Some([(origin(), newest)].into_iter().collect()),
    }));
}

/// Disconnects and connects again. Returns the id of the client's request for the list of rooms.
fn reconnect(alice: &mut TestClient) -> Option<Re> {
    alice.offline();
    alice.take_effects();
    alice.online("n1");
    rooms_request(alice)
}

#[test]
fn after_a_reconnect_the_node_gives_a_conversations_unread_count() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let re = reconnect(&mut alice);
    receive_rooms(&mut alice, re, 2, 2);
    assert_eq!(alice.state.rooms[1].unread, 2);
    // While the client is disconnected, dave writes two more messages. The user has not read the first two yet.
    let re = reconnect(&mut alice);
    receive_missed(&mut alice, vec![from_dave(3), from_dave(4)]);
    receive_rooms(&mut alice, re, 4, 4);
    assert_eq!(alice.state.rooms[1].unread, 4);
    // The user reads these messages on another device. Then dave writes one more, which the unread count in the node's
    // room list does not include.
    let re = reconnect(&mut alice);
    alice.receive_message(from_dave(5));
    receive_rooms(&mut alice, re, 0, 4);
    assert_eq!(alice.state.rooms[1].unread, 1);
}

#[test]
fn a_lost_read_marker_is_resent_before_the_unread_counts_are_requested() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.receive_message(from_dave(1));
    alice.alt(KeyCode::Char('2'));
    let is_marker = |frame: &ClientFrame| matches!(frame, ClientFrame::Read { .. });
    let Some(Re::Number(re)) = alice.request_id(is_marker) else {
        panic!("nothing was read");
    };
    alice.alt(KeyCode::Char('1'));
    alice.offline();
    alice.client_event(ClientEvent::Unanswered { re });
    alice.take_effects();
    alice.online("n1");
    let asked: Vec<ClientFrame> = alice
        .take_effects()
        .into_iter()
        .filter_map(|effect| match effect {
            Effect::Net(Command::Ask { frame, .. }) => Some(frame),
            _ => None,
        })
        .collect();
    let covers = |since: &VersionVector| since.get(&origin()) == 2;
    let is_marker =
        |frame: &ClientFrame| matches!(frame, ClientFrame::Read { since, .. } if covers(since));
    let marker = asked.iter().position(is_marker);
    let list = asked
        .iter()
        .position(|frame| matches!(frame, ClientFrame::Rooms));
    assert!(marker.is_some() && marker < list, "{asked:?}");
}

#[test]
fn a_reaction_to_an_old_message_does_not_make_it_unread() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let re = reconnect(&mut alice);
    receive_rooms(&mut alice, re, 1, 9);
    let re = reconnect(&mut alice);
    receive_rooms(&mut alice, re, 0, 9);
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
    let effects = alice.take_effects().into_iter();
    let markers = effects.filter_map(|effect| match effect {
        Effect::Net(Command::Ask {
            frame: ClientFrame::Read { room, since },
            ..
        }) => Some((room.to_string(), since.get(&origin()))),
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
    alice.submit("/join ops");
    alice.online("n1");
    assert_eq!(sent_read_markers(&mut alice), []);
    alice.rejoin_lobby([(origin(), 2)].into_iter().collect());
    assert_eq!(sent_read_markers(&mut alice), [("lobby".to_owned(), 2)]);
}

#[test]
fn an_outdated_room_list_does_not_undo_a_read_marker() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.receive_message(from_dave(1));
    alice.take_effects();
    alice.ctrl('k');
    let list = rooms_request(&mut alice);
    alice.press(KeyCode::Esc);
    alice.alt(KeyCode::Char('2'));
    alice.alt(KeyCode::Char('1'));
    receive_rooms(&mut alice, list, 1, 1);
    assert_eq!(alice.state.rooms[1].unread, 0);
}

#[test]
fn the_new_messages_line_is_placed_by_a_conversations_unread_count() {
    let is_page = |frame: &ClientFrame| matches!(frame, ClientFrame::History { .. });
    for shown_at_once in [false, true] {
        let mut alice = TestClient::in_lobby(80, 24, Vec::new());
        let list = reconnect(&mut alice);
        if shown_at_once {
            alice.submit("/msg dave");
        }
        receive_rooms(&mut alice, list, 2, 6);
        if !shown_at_once {
            alice.take_effects();
            alice.alt(KeyCode::Char('a'));
        }
        let re = alice.request_id(is_page);
        let mut all: Vec<Message> = (1..6).map(from_dave).collect();
        all[3] = message(4, "alice", "yes?");
        all[3].room = "@dave".to_owned();
        all.push(from_dave(6));
        alice.receive_frame(ServerFrame::History(History {
            with: None,
            re,
            room: "@dave".to_owned(),
            messages: all,
            updates: Vec::new(),
            more: true,
            since: None,
        }));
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
    alice.submit("/join ops");
    alice.offline();
    assert!(
        sent_read_markers(&mut alice)
            .iter()
            .all(|(_, seq)| *seq <= 2)
    );
    assert_eq!(alice.state.rooms[0].read.get(&origin()), 2);
    alice.online("n1");
    let page = History {
        with: None,
        re: None,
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
    alice.submit("/join ops");
    alice.receive_message(message(2, "bob", "alice: are you there?"));
    alice.submit("/leave lobby");
    assert!(
        alice
            .screen()
            .contains("left #lobby; a mention there is unread")
    );
}

#[test]
fn a_new_device_opens_the_rooms_that_the_user_reads_on_another() {
    let room = |name: &str, visited: bool| RoomInfo {
        room: name.to_owned(),
        topic: String::new(),
        total: 1,
        private: name.starts_with('&'),
        joined: false,
        last: Ts(1),
        unread: 0,
        visited,
        own: false,
        user: None,
    };
    for is_new_device in [true, false] {
        let mut alice = TestClient::in_lobby(80, 24, Vec::new());
        let re = reconnect(&mut alice);
        alice.state.is_new_device = is_new_device;
        let rooms = vec![room("ops", true), room("tea", false), room("&leads", false)];
        alice.receive_frame(ServerFrame::Rooms(RoomList { re, rooms }));
        let mut open = |name: &str| alice.state.find(name).is_some();
        assert_eq!(
            (open("ops"), open("&leads")),
            (is_new_device, is_new_device)
        );
        assert!(!open("tea"));
    }
}

#[test]
fn a_mention_that_came_while_the_machine_slept_is_not_lost() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", "good night")]);
    let hour_later = Ts(alice.state.now.0 + 3_600_000_000);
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
    alice.press(KeyCode::Down);
    assert_eq!(lobby(&alice), (38, 1, true));
    assert!(alice.screen().contains("the disk is full"));
}
