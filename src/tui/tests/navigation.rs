//! Tests how the user switches between rooms, and what the screen shows when the connection moves to another node.

use std::time::Duration;

use chat_client::{ClientEvent, Command};
use chat_protocol::server::Renamed;
use chat_protocol::{ClientFrame, Re, RoomRef, ServerFrame};
use crossterm::event::KeyCode;

use crate::model::event::Effect;
use crate::model::room::Membership;
use crate::test_support::{TestClient, message, uid};

fn joins(alice: &mut TestClient) -> Vec<RoomRef> {
    let commands = alice.take_commands().into_iter();
    let joined = commands.filter_map(|command| match command {
        Command::Join { room, .. } => Some(room),
        _ => None,
    });
    joined.collect()
}

#[test]
fn joining_shows_the_room_and_leaving_goes_back() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.join("Ops");
    assert_eq!(joins(&mut alice), [RoomRef::parse("ops").unwrap()]);
    assert!(alice.screen().contains("2 #ops"), "{}", alice.screen());
    assert_eq!(alice.state.active, 1);
    alice.submit("/leave");
    let ops = RoomRef::parse("ops").unwrap();
    let leaves = |frame: &ClientFrame| matches!(frame, ClientFrame::Leave { room } if *room == ops);
    assert!(alice.request_id(leaves).is_some());
    assert_eq!((alice.state.active, alice.state.rooms.len()), (0, 1));
}

#[test]
fn switching_rooms_with_keys_keeps_the_draft_of_each_room() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.join("ops");
    alice.type_text("draft for ops");
    alice.alt(KeyCode::Up);
    assert_eq!(alice.state.active, 0);
    assert!(!alice.screen().contains("draft for ops"));
    alice.ctrl('n');
    assert!(alice.screen().contains("> draft for ops"));
    alice.alt(KeyCode::Char('1'));
    assert_eq!(alice.state.active, 0);
    alice.alt(KeyCode::Char('9'));
    assert_eq!(alice.state.active, 0);
}

#[test]
fn alt_slash_switches_back_to_the_previous_room() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.alt(KeyCode::Char('/'));
    assert!(alice.screen().contains("no other room was shown yet"));
    alice.join("ops");
    alice.join("dev");
    alice.alt(KeyCode::Char('1'));
    for shown in ["dev", "lobby", "dev"] {
        alice.alt(KeyCode::Char('/'));
        assert_eq!(alice.state.room().unwrap().name, shown);
    }
}

#[test]
fn the_msg_command_can_also_send_to_a_room() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.join("ops");
    alice.submit("/msg #lobby back in ten");
    assert_eq!(alice.state.room().unwrap().name, "lobby");
    assert_eq!(alice.pending_messages(0).len(), 1);
    alice.submit("/msg #dev hello");
    assert!(alice.screen().contains("you are not in dev"));
}

#[test]
fn keys_switch_rooms_by_number_by_step_and_to_unread_ones() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    for n in 2..=10 {
        let at = alice.state.open(&format!("room-{n:x}"));
        let room = &mut alice.state.rooms[at];
        room.membership = Membership::Joined;
        room.fresh = false;
        room.caught_up = true;
    }
    for number in '1'..='9' {
        alice.alt(KeyCode::Char(number));
        assert_eq!(alice.state.active, usize::from(number as u8 - b'1'));
    }
    alice.alt(KeyCode::Down);
    alice.alt(KeyCode::Down);
    assert_eq!(alice.state.active, 0, "round and round");
    alice.alt(KeyCode::Up);
    assert_eq!(alice.state.active, 9);
    alice.alt(KeyCode::Char('1'));
    let say = |alice: &mut TestClient, n: u64, room: &str, text: &str| {
        let mut message = message(n, "bob", text);
        message.room = room.to_owned();
        alice.receive_message(message);
    };
    say(&mut alice, 1, "room-3", "something");
    say(&mut alice, 2, "room-7", "alice: you are asked");
    say(&mut alice, 3, "room-2", "something");
    // Alt+A first visits the rooms with unread mentions, and then the other unread rooms in list order.
    for expected in ["room-7", "room-2", "room-3"] {
        alice.alt(KeyCode::Char('a'));
        assert_eq!(alice.state.room().unwrap().name, expected);
    }
    alice.alt(KeyCode::Char('a'));
    assert!(alice.screen().contains("nothing is unread"));
}

#[test]
fn a_new_direct_message_opens_a_conversation_and_counts_as_unread() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let mut direct = message(1, "bob", "psst");
    direct.room = "@bob".to_owned();
    alice.handle_event(crate::model::event::TuiEvent::Focus(false));
    alice.receive_message(direct);
    assert!(alice.take_effects().contains(&Effect::Bell));
    assert!(alice.screen().contains("@bob"), "{}", alice.screen());
    assert_eq!((alice.state.active, alice.state.rooms[1].unread), (0, 1));
    alice.alt(KeyCode::Char('a'));
    assert!(alice.screen().contains("psst"));
}

#[test]
fn the_msg_command_opens_a_conversation_and_sends_the_text() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("/msg BOB hello you");
    let frames = alice.sent_writes();
    let [ClientFrame::Send { room, text, .. }] = &frames[..] else {
        panic!("{frames:?}");
    };
    // Both users are in the lobby, so the client knows bob's user id, and sends the message to this id.
    assert_eq!(room, &RoomRef::DirectUid(uid("bob")));
    assert_eq!(text.as_str(), "hello you");
    alice.submit("/join lobby");
    alice.submit("/msg bob again");
    assert_eq!(
        alice.state.rooms.len(),
        2,
        "one conversation, however it is typed"
    );
}

#[test]
fn the_rooms_command_lists_the_rooms() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.node.enter("bob", "garden");
    alice.submit("/rooms");
    insta::assert_snapshot!(alice.last_rows(2), @"
    · │ #garden  1 here
    │ #lobby  3 here  deploys and tea
    ");
}

#[test]
fn the_rooms_command_lists_rooms_and_opens_unread_conversations() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new()).holding(&["list_rooms"]);
    alice.submit("/rooms");
    let info = |room: &str, unread| serde_json::json!({"room": room, "topic": "tea", "total": 2, "private": false, "joined": false, "last": 0, "unread": unread});
    alice.answer(
        "list_rooms",
        serde_json::json!({"type": "rooms_page", "rooms": [info("garden", 0), info("@carol", 4)]}),
    );
    alice.sees("#garden  2 here");
    assert!(alice.state.find("@carol").is_some());
}

#[test]
fn the_status_line_tells_of_every_state_of_the_connection() {
    let mut alice = TestClient::new(100, 24);
    let status = |alice: &TestClient| alice.screen().lines().last().unwrap().to_owned();
    assert!(status(&alice).contains("not connected"));
    alice.client_event(ClientEvent::Connecting {
        node: "127.0.0.1:9001".to_owned(),
        attempt: 1,
    });
    assert!(status(&alice).contains("connecting to 127.0.0.1:9001 …"));
    alice.online("n1");
    assert_eq!(status(&alice), " ● alice");
    alice.offline();
    assert!(status(&alice).contains("connection lost: the node is gone; next attempt in 3 s"));
    alice.wait(2);
    assert!(status(&alice).contains("connection lost: the node is gone"));
    alice.online("n2");
    assert!(status(&alice).contains("moved from n1 to n2"));
    alice.wait(10);
    assert!(!status(&alice).contains("moved"));
    alice.client_event(ClientEvent::Closed {
        reason: "kicked".to_owned(),
    });
    assert!(status(&alice).contains("closed: kicked"));
}

#[test]
fn whoami_shows_the_measured_round_trip_time() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new()).holding(&["ping"]);
    alice.wait(6);
    let re = alice
        .take_asked()
        .into_iter()
        .find_map(|asked| match asked {
            (re, ClientFrame::Ping {}) => Some(re),
            _ => None,
        });
    let then = alice.state.now + Duration::from_micros(1_500);
    alice.handle_event(crate::model::event::TuiEvent::Tick(then));
    alice.receive_answer(
        re.map(Re::Number),
        ServerFrame::Pong(chat_protocol::server::Pong {
            time: then,
            stores: None,
        }),
    );
    alice.submit("/whoami");
    assert!(alice.screen().contains("1.5 ms"), "{}", alice.screen());
}

#[test]
fn a_rename_is_announced_and_the_conversation_continues_under_the_new_name() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let mut direct = message(1, "bob", "psst");
    direct.room = "@bob".to_owned();
    alice.receive_message(direct);
    alice.receive_frame(ServerFrame::Renamed(Renamed {
        uid: uid("bob"),
        from: "bob".to_owned(),
        to: "bob-2".to_owned(),
    }));
    assert!(alice.screen().contains("bob is called bob-2 now"));
    assert_eq!(alice.state.rooms[1].name, "@bob-2");
    assert!(
        alice.state.rooms[0]
            .people
            .list
            .values()
            .any(|user| user.name == "bob-2")
    );
}

#[test]
fn a_refused_join_leads_back_to_the_room_from_which_the_user_came() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.join("vault");
    let error = chat_protocol::server::ErrorFrame {
        code: chat_protocol::ErrorCode::Forbidden,
        message: "members only".to_owned(),
        retry_after_ms: None,
        suggestion: None,
        member: false,
    };
    alice.client_event(ClientEvent::JoinRefused {
        room: RoomRef::parse("vault").unwrap(),
        error,
    });
    assert!(
        alice.screen().contains("#vault cannot be joined"),
        "{}",
        alice.screen()
    );
    assert_eq!(alice.state.rooms.len(), 1);
}

#[test]
fn a_topic_change_that_arrives_twice_is_announced_once() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", "x")]);
    let topic = chat_protocol::server::TopicChanged {
        room: "lobby".to_owned(),
        topic: "tea only".to_owned(),
        user: "alice".to_owned(),
        ts: message(2, "bob", "").ts,
        origin: message(2, "bob", "").origin,
        seq: message(2, "bob", "").seq,
    };
    alice.receive_frame(ServerFrame::Topic(topic.clone()));
    alice.receive_frame(ServerFrame::Topic(topic));
    let screen = alice.screen();
    assert_eq!(screen.matches("set the topic").count(), 1, "{screen}");
    assert!(screen.contains("#lobby  tea only"), "{screen}");
}

#[test]
fn a_commands_answer_appears_in_the_room_where_it_was_typed() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", "x")]).holding(&["who"]);
    alice.submit("/who");
    let re = alice.request_id(|frame| matches!(frame, ClientFrame::Who { .. }));
    alice.join("ops");
    alice.receive_answer(
        re,
        ServerFrame::UserListUpdate(chat_protocol::server::UserListUpdate {
            members: None,
            room: "lobby".to_owned(),
            total: 2,
            joined: Vec::new(),
            left: Vec::new(),
            users: Some(vec![crate::test_support::user("bob")]),
        }),
    );
    assert!(!alice.screen().contains("2 here: bob"));
    alice.alt(KeyCode::Char('1'));
    assert!(alice.screen().contains("2 here: bob"), "{}", alice.screen());
}
