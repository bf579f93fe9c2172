//! Tests private rooms in the terminal: how users are added and removed, and how a room that anybody can join becomes
//! private.

use chat_client::{ClientEvent, Command};
use chat_protocol::server::{ErrorFrame, MemberInfo, Room, UserJoined, UserListUpdate};
use chat_protocol::{
    ClientFrame, ErrorCode, Refusal, RoomRef, ServerFrame, UserName, VersionVector,
};
use crossterm::event::KeyCode;

use crate::test_support::{TestClient, user};

fn room_frame(name: &str) -> ServerFrame {
    ServerFrame::Room(Box::new(Room {
        room: name.to_owned(),
        topic: String::new(),
        private: true,
        created: false,
        retention: None,
        total: 1,
        users: vec![user("alice")],
        messages: Vec::new(),
        updates: Vec::new(),
        more: false,
        since: VersionVector::new(),
        read: VersionVector::new(),
    }))
}

fn invited(room: &str) -> ServerFrame {
    ServerFrame::Invited {
        room: room.to_owned(),
        by: "bob".to_owned(),
        manager: false,
    }
}

fn expelled(room: &str, now: Option<&str>) -> ServerFrame {
    ServerFrame::Expelled {
        room: room.to_owned(),
        now: now.map(str::to_owned),
    }
}

fn names(client: &TestClient) -> Vec<&str> {
    let rooms = client.state.rooms.iter();
    rooms.map(|room| room.name.as_str()).collect()
}

#[test]
fn a_room_to_which_somebody_has_added_the_user_opens_behind_the_shown_one() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new());
    alice.receive_frame(invited("&leads"));
    assert_eq!(names(&alice), ["lobby", "&leads"]);
    assert_eq!(alice.state.room().unwrap().name, "lobby");
    let screen = alice.screen();
    assert!(screen.contains("bob has added you to &leads"), "{screen}");
    let room = RoomRef::parse("&leads").unwrap();
    let joins = |command: &Command| matches!(command, Command::Join { room: joined, .. } if *joined == room);
    assert!(alice.take_commands().iter().any(joins));
}

#[test]
fn the_user_learns_that_a_waiting_message_is_lost_with_its_room() {
    for shown in ["&leads", "lobby"] {
        let mut alice = TestClient::in_lobby(160, 24, Vec::new());
        alice.receive_frame(invited("&leads"));
        alice.submit("/join &leads");
        alice.receive_frame(room_frame("&leads"));
        alice.submit("for the leads");
        alice.submit(&format!("/join {shown}"));
        alice.receive_frame(expelled("&leads", None));
        alice.wait(60);
        alice.sees("any more. 1 message was not sent.");
    }
}

#[test]
fn nothing_stays_on_the_screen_of_a_room_that_the_user_was_taken_out_of() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new());
    alice.receive_frame(invited("&leads"));
    alice.submit("/join &leads");
    alice.receive_frame(room_frame("&leads"));
    alice.type_text("a draft");
    alice.receive_frame(expelled("&leads", None));
    assert_eq!(names(&alice), ["lobby"]);
    let screen = alice.screen();
    assert!(
        screen.contains("you are not in &leads any more"),
        "{screen}"
    );
    // The user has not noticed that the private room is gone, and goes on typing. The client now shows another room,
    // and must not send the text there.
    for line in [" that nobody else may read", "and another line"] {
        alice.submit(line);
        assert!(alice.sent_writes().is_empty());
    }
    alice.press(KeyCode::Enter);
    alice.submit("hello, all");
    assert_eq!(alice.sent_writes().len(), 1);
}

#[test]
fn a_closed_room_goes_on_under_its_new_name_with_the_draft() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new());
    alice.type_text("half a thought");
    alice.receive_frame(expelled("lobby", Some("&lobby")));
    assert_eq!(names(&alice), ["&lobby"]);
    assert!(alice.screen().contains("half a thought"));
}

#[test]
fn an_unsent_message_goes_along_when_its_room_becomes_private() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new());
    alice.submit("not stored yet");
    alice.receive_frame(expelled("lobby", Some("&lobby")));
    let rooms: Vec<&str> = alice
        .state
        .outbox
        .entries
        .iter()
        .map(|own| &*own.room)
        .collect();
    assert_eq!(rooms, ["&lobby"]);
}

#[test]
fn people_are_added_to_a_private_room_only_once_it_was_created() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new()).holding(&["create", "member"]);
    alice.submit("/create &leads bob carol");
    let creates = |frame: &ClientFrame| matches!(frame, ClientFrame::Create { .. });
    let re = alice.request_id(creates);
    assert!(re.is_some());
    let added = |alice: &mut TestClient| {
        let effects = alice.take_asked().into_iter();
        let added = effects.filter_map(|asked| match asked {
            (_, ClientFrame::Member { room, user, .. }) => Some(format!("{user} {room}")),
            _ => None,
        });
        added.collect::<Vec<String>>()
    };
    // The people of another room, which is created before the first answer, must not get into this one.
    alice.submit("/create &party eve");
    assert_eq!(added(&mut alice), [""; 0]);
    // The user was once in a different room called `&leads`, so the node names the new room `&leads-2`.
    let ServerFrame::Room(created) = room_frame("&leads-2") else {
        unreachable!()
    };
    alice.receive_answer(re, ServerFrame::Room(created));
    assert_eq!(
        added(&mut alice),
        ["=uidbob &leads-2", "=uidcarol &leads-2"]
    );
    assert_eq!(alice.state.room().unwrap().name, "&leads-2");
}

#[test]
fn leaving_a_private_room_for_good_needs_a_second_enter() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new()).holding(&["member"]);
    alice.receive_frame(invited("&leads"));
    alice.submit("/join &leads");
    alice.receive_frame(room_frame("&leads"));
    alice.take_effects();
    let leaves = |frame: &ClientFrame| matches!(frame, ClientFrame::Member { on: false, .. });
    alice.submit("/expel bob Alice");
    assert!(alice.request_id(leaves).is_none());
    insta::assert_snapshot!(alice.flash(), @"for good? If you are alone, nobody can read it any more: Enter again leaves");
    alice.confirm();
    assert!(alice.request_id(leaves).is_some());
}

#[test]
fn whoever_is_removed_from_the_chat_keeps_no_private_room_on_the_screen() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new());
    alice.receive_frame(invited("&leads"));
    let refusal = Refusal::new(ErrorCode::Forbidden, "an administrator has removed you");
    alice.client_event(ClientEvent::NameRefused {
        name: UserName::parse("alice").unwrap(),
        error: ErrorFrame::from(refusal),
    });
    assert_eq!(names(&alice), ["lobby"]);
    let screen = alice.screen();
    assert!(screen.contains("has removed you"), "{screen}");
}

#[test]
fn the_new_room_tells_who_could_not_be_added_to_it() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new()).holding(&["create", "member"]);
    alice.submit("/create &leads bobb carol");
    let re = alice.request_id(|frame| matches!(frame, ClientFrame::Create { .. }));
    alice.receive_answer(re, room_frame("&leads"));
    let re = alice.request_id(|frame| matches!(frame, ClientFrame::Member { .. }));
    let unknown = Refusal::new(ErrorCode::NoSuchUser, "there is no user bobb");
    alice.receive_answer(re, unknown.into());
    assert!(
        alice.screen().contains("there is no user bobb"),
        "{}",
        alice.screen()
    );
}

/// Takes alice from the lobby into the private room `&leads`, whose members are she and bob. Carol stays outside.
fn in_private_room(mut alice: TestClient) -> TestClient {
    alice.hold(&["who"]);
    alice.receive_frame(joined("lobby", "carol"));
    alice.receive_frame(invited("&leads"));
    alice.submit("/join &leads");
    alice.receive_frame(room_frame("&leads"));
    let asks = |frame: &ClientFrame| *frame == ClientFrame::Who { room: leads() };
    let re = alice.request_id(asks);
    alice.receive_answer(re, members(&["alice", "bob"]));
    alice
}

fn leads() -> RoomRef {
    RoomRef::parse("&leads").unwrap()
}

fn joined(room: &str, name: &str) -> ServerFrame {
    ServerFrame::UserJoin(UserJoined {
        room: room.to_owned(),
        user: user(name),
        total: 2,
    })
}

fn members(names: &[&str]) -> ServerFrame {
    let member = |name: &&str| MemberInfo {
        name: (*name).to_owned(),
        uid: user(name).uid,
        manager: false,
    };
    ServerFrame::UserListUpdate(UserListUpdate {
        room: "&leads".to_owned(),
        total: 1,
        users: None,
        joined: Vec::new(),
        left: Vec::new(),
        members: Some(names.iter().map(member).collect()),
    })
}

#[test]
fn a_private_room_shows_who_becomes_a_member_and_who_is_none_any_more() {
    let mut alice = in_private_room(TestClient::in_lobby(100, 24, Vec::new()));
    let screen = alice.screen();
    assert!(!screen.contains("member now"), "{screen}");
    // The frames can arrive in either order: carol comes online after the member list that adds her, and dora before.
    alice.receive_frame(members(&["alice", "carol"]));
    alice.receive_frame(joined("&leads", "carol"));
    alice.receive_frame(joined("&leads", "dora"));
    alice.receive_frame(members(&["alice", "carol", "dora"]));
    let screen = alice.screen();
    for change in [
        "carol is a member now",
        "bob is not a member any more",
        "dora is a member now",
    ] {
        assert!(screen.contains(change), "{change}: {screen}");
    }
    assert!(!screen.contains("joined"), "{screen}");
}

#[test]
fn conversations_that_another_device_has_brought_along_open_behind_the_shown_room() {
    let mut alice = TestClient::in_lobby(100, 24, Vec::new());
    alice.state.filters.ignored = UserName::parse("mallory").into_iter().collect();
    for room in ["@bob", "@mallory"] {
        let room = room.to_owned();
        alice.receive_frame(ServerFrame::Joined { room });
    }
    assert_eq!(names(&alice), ["lobby", "@bob"]);
    assert_eq!(alice.state.room().unwrap().name, "lobby");
}
