//! Tests that the messages of ignored users are hidden, and tests the answers of `/whois` and `/whoami`.

use std::time::Duration;

use chat_client::ClientEvent;
use chat_protocol::server::{
    History, Message, Results, Room, RoomInfo, Typing, UserJoined, UserLeft,
};
use chat_protocol::{ClientFrame, HistoryRange, Re, ServerFrame, UserName};
use crossterm::event::KeyCode;
use serde_json::json;

use crate::model::event::{Effect, TuiEvent};
use crate::model::selection::MessageTarget;
use crate::test_support::{TestClient, message, origin, uid, user};

fn save_ignored(names: &[&str]) -> Effect {
    let names = names.iter().map(|name| UserName::parse(name).unwrap());
    Effect::KeepIgnored(names.collect())
}

fn history(messages: Vec<Message>) -> ServerFrame {
    ServerFrame::History(History {
        with: None,
        room: "lobby".to_owned(),
        messages,
        updates: Vec::new(),
        more: false,
        since: None,
    })
}

#[test]
fn messages_of_an_ignored_user_are_hidden_until_the_user_is_unignored() {
    let said = vec![
        message(1, "carol", "who broke the build?"),
        message(2, "bob", "buy my boots"),
        message(3, "carol", "found it"),
    ];
    let mut alice =
        TestClient::showing_replies(80, 24, said).holding(&["linked_message", "history"]);
    alice.submit("/ignore Bob");
    assert!(alice.take_effects().contains(&save_ignored(&["Bob"])));
    alice.handle_event(TuiEvent::Focus(false));
    alice.receive_message(message(4, "bob", "alice, boots!"));
    let mut whisper = message(5, "bob", "boots for you alone");
    whisper.room = "@bob".to_owned();
    alice.receive_message(whisper);
    alice.receive_frame(ServerFrame::Typing(Typing {
        room: "lobby".to_owned(),
        user: "bob".to_owned(),
        uid: uid("bob"),
        on: true,
    }));
    alice.receive_frame(ServerFrame::UserLeave(UserLeft {
        room: "lobby".to_owned(),
        user: "bob".to_owned(),
        uid: uid("bob"),
        reason: "quit".to_owned(),
        total: 2,
    }));
    // The client also hides the notices that an ignored user has left or joined.
    alice.receive_frame(ServerFrame::UserJoin(UserJoined {
        room: "lobby".to_owned(),
        user: user("bob"),
        total: 3,
    }));
    let mut answer = message(6, "carol", "no, thank you");
    answer.reply_to = Some(message(4, "bob", "").id);
    alice.receive_message(answer);
    let effects = alice.take_effects();
    assert!(!effects.contains(&Effect::Bell), "{effects:?}");
    let reading = alice.message_rows().join("\n");
    assert!(!reading.contains("boots"), "{reading}");
    assert!(
        !reading.contains("went offline") && !reading.contains("joined"),
        "{reading}"
    );
    assert!(reading.contains("↱ an earlier message"), "{reading}");
    assert_eq!(alice.state.rooms.len(), 1, "no conversation opens");
    assert_eq!(alice.state.rooms[0].unread, 1);

    alice.submit("/ignore bob");
    assert!(alice.clone().take_effects().contains(&save_ignored(&[])));
    // The client dropped Bob's messages while he was ignored, so it now loads them again.
    let mut asked = alice.history_requests().into_iter();
    let re = asked.find_map(|(re, range)| (range == HistoryRange::Newest).then_some(re));
    let said = ["buy my boots", "alice, boots!"];
    let messages = said
        .iter()
        .zip(2..)
        .map(|(text, n)| message(n, "bob", text));
    alice.receive_answer(re.map(Re::Number), history(messages.collect()));
    let reading = alice.message_rows().join("\n");
    assert!(said.iter().all(|text| reading.contains(text)), "{reading}");
}

#[test]
fn ignoring_a_user_removes_their_messages_from_the_unread_count() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.handle_event(TuiEvent::Focus(false));
    alice.receive_message(message(1, "bob", "alice?"));
    alice.receive_message(message(2, "bob", "alice!"));
    alice.receive_message(message(3, "carol", "tea?"));
    assert_eq!(
        (alice.state.rooms[0].unread, alice.state.rooms[0].mentions),
        (3, 2)
    );
    alice.submit("/ignore bob");
    assert_eq!(
        (alice.state.rooms[0].unread, alice.state.rooms[0].mentions),
        (1, 0)
    );
}

#[test]
fn thousands_of_ignored_messages_do_not_displace_those_of_other_users() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("/ignore bob");
    alice.handle_event(TuiEvent::Focus(false));
    alice.receive_message(message(1, "carol", "alice: the database is down"));
    for n in 2..3000 {
        alice.receive_message(message(n, "bob", "boots"));
    }
    assert_eq!(alice.state.rooms[0].mentions, 1);
    alice.handle_event(TuiEvent::Focus(true));
    assert!(
        alice.screen().contains("the database is down"),
        "{}",
        alice.screen()
    );
}

#[test]
fn the_new_messages_line_moves_past_ignored_messages() {
    let said = vec![
        message(1, "carol", "tea?"),
        message(2, "bob", "boots"),
        message(3, "carol", "coffee?"),
    ];
    let mut alice = TestClient::new(80, 24);
    alice.return_to_lobby(&said, 2);
    let above_new = |alice: &TestClient| {
        let rows = alice.message_rows();
        let new = rows.iter().position(|row| row.contains(" new ─"));
        rows[new.unwrap() + 1].clone()
    };
    assert!(above_new(&alice).contains("boots"));
    alice.submit("/ignore bob");
    assert!(above_new(&alice).contains("coffee?"));
}

#[test]
fn an_ignored_conversation_is_silent_until_its_user_is_unignored() {
    let mut alice = TestClient::in_lobby(110, 24, Vec::new());
    alice.receive_message(Message {
        room: "@bob".to_owned(),
        ..message(1, "bob", "boots")
    });
    for title in ["#lobby · chat", "(!1) #lobby · chat"] {
        alice.submit("/ignore bob");
        assert_eq!(alice.state.window.title, title);
    }
}

#[test]
fn jumping_to_an_ignored_message_shows_only_that_message() {
    let mut answer = message(3, "carol", "no, thank you");
    answer.reply_to = Some(message(2, "bob", "").id);
    let said = vec![
        message(0, "carol", "tea?"),
        message(1, "bob", "shoes"),
        message(2, "bob", "boots"),
        answer,
    ];
    let mut alice = TestClient::showing_replies(80, 24, said);
    alice.submit("/ignore bob");
    alice.alt(KeyCode::Char('m'));
    alice.press(KeyCode::Char('o'));
    let reading = alice.message_rows().join("\n");
    assert!(reading.contains("bob │ boots"), "{reading}");
    assert!(!reading.contains("shoes"), "{reading}");
}

#[test]
fn joins_separated_only_by_hidden_messages_share_one_notice() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("/ignore bob");
    for (n, name) in [(1, "dan"), (2, "eve")] {
        alice.receive_frame(ServerFrame::UserJoin(UserJoined {
            room: "lobby".to_owned(),
            user: user(name),
            total: 3,
        }));
        alice.receive_message(message(n, "bob", "boots"));
    }
    assert!(
        alice.screen().contains("dan and eve joined"),
        "{}",
        alice.screen()
    );
}

#[test]
fn selecting_a_message_skips_messages_of_ignored_users() {
    let said = vec![
        message(1, "carol", "tea?"),
        message(2, "bob", "boots"),
        message(3, "carol", "coffee?"),
        message(4, "bob", "boots!"),
    ];
    let mut alice = TestClient::in_lobby(80, 24, said);
    alice.submit("/ignore bob");
    alice.alt(KeyCode::Char('m'));
    let chosen = |alice: &TestClient| alice.state.selection.as_ref().map(|s| s.target.clone());
    assert_eq!(
        chosen(&alice),
        Some(MessageTarget::Post(message(3, "carol", "").id))
    );
    alice.press(KeyCode::Up);
    assert_eq!(
        chosen(&alice),
        Some(MessageTarget::Post(message(1, "carol", "").id))
    );
    alice.press(KeyCode::Esc);
    alice.take_effects();
    alice.submit("/react tada");
    assert!(
        format!("{:?}", alice.sent_writes()).contains("nonce3"),
        "not with what is not seen"
    );
}

#[test]
fn the_client_loads_an_older_page_if_a_whole_page_is_ignored() {
    let mut alice = TestClient::new(80, 24);
    alice.online("n1");
    alice.submit("/ignore bob");
    alice.take_effects();
    let said = (1..=80).map(|n| message(n, "bob", "boots")).collect();
    alice.receive_frame(ServerFrame::Room(Box::new(Room {
        room: "lobby".to_owned(),
        topic: String::new(),
        private: false,
        created: false,
        retention: None,
        total: 1,
        users: vec![user("alice")],
        messages: said,
        updates: Vec::new(),
        more: true,
        since: [(origin(), 81)].into_iter().collect(),
        read: [(origin(), 81)].into_iter().collect(),
    })));
    assert_eq!(alice.history_requests().len(), 1);
}

#[test]
fn without_the_directory_whois_tells_where_a_person_is_and_when_they_last_wrote() {
    let mut alice = TestClient::new(140, 24)
        .holding(&["directory", "search"])
        .started(Vec::new());
    let asks = |alice: &mut TestClient, name: &str| {
        alice.submit(&format!("/whois {name}"));
        let query = format!("from:{name}");
        let re = alice.request_id(
            |frame| matches!(frame, ClientFrame::Search { query: asked, .. } if *asked == query),
        );
        re.unwrap()
    };
    let found = |alice: &mut TestClient, re: Re, messages: Vec<Message>| {
        alice.receive_answer(
            Some(re),
            ServerFrame::Results(Results {
                messages,
                more: true,
                indexed: None,
            }),
        );
    };
    let re = asks(&mut alice, "BOB");
    found(&mut alice, re, vec![message(2, "bob", "boots")]);
    let said = "bob is in #lobby; last wrote in #lobby on 22 November at 09:02";
    assert!(alice.screen().contains(said), "{}", alice.screen());
    let re = asks(&mut alice, "dave");
    let mut elsewhere = message(2, "dave", "boots");
    elsewhere.room = "ops".to_owned();
    found(&mut alice, re, vec![elsewhere]);
    let said = "dave is in none of your rooms; last wrote in #ops on 22 November";
    assert!(alice.screen().contains(said), "{}", alice.screen());
    let re = asks(&mut alice, "zzz");
    found(&mut alice, re, Vec::new());
    insta::assert_snapshot!(alice.last_rows(1), @"· │ nothing is known of zzz");
    alice.offline();
    alice.submit("/whois carol");
    insta::assert_snapshot!(alice.last_rows(1), @"· │ carol is in #lobby");
    alice.submit("/whois");
    insta::assert_snapshot!(alice.flash(), @"who? /whois NAME");
    alice.ctrl('u');
    alice.submit("/ignore alice");
    insta::assert_snapshot!(alice.flash(), @"that is you");
}

#[test]
fn whoami_tells_how_the_connection_is_protected() {
    let mut alice = TestClient::in_lobby(160, 24, Vec::new());
    alice.submit("/whoami");
    let said = "you are alice; the connection to n1 is not encrypted";
    assert!(alice.screen().contains(said), "{}", alice.screen());
    alice.state.connection.node_key = Some("5f1c".repeat(16));
    alice.submit("/whoami");
    assert!(
        alice.screen().contains(&"5f1c".repeat(16)),
        "{}",
        alice.screen()
    );
    // The connection ends with a long error text. The status line is too short for it, so only `/whoami` shows the
    // whole text.
    alice.client_event(ClientEvent::Offline {
        reason: format!("the key has changed: {}", "10.0.0.1:9001 shows ".repeat(8)),
        retry_in: Duration::from_secs(3),
    });
    let said = "connection lost: the key has changed; /whoami says more";
    assert!(alice.screen().contains(said), "{}", alice.screen());
    alice.submit("/whoami");
    assert!(
        alice
            .screen()
            .contains("there is no connection, because the key has changed: 10.0.0.1")
    );
}

#[test]
fn a_conversation_with_another_user_of_the_same_name_shows_a_warning() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.hold(&["browse_rooms"]);
    alice.submit("/msg bob");
    alice.answer(
        "browse_rooms",
        json!({"type": "rooms_page", "rooms": [former_conversation("bob")]}),
    );
    assert!(
        alice
            .screen()
            .contains("this is a different @bob than before"),
        "{}",
        alice.screen()
    );
}

#[test]
fn a_conversation_whose_name_was_taken_can_be_found_in_the_switcher() {
    let mut alice = TestClient::in_lobby(110, 24, Vec::new()).holding(&["unread"]);
    alice.hold(&["browse_rooms"]);
    alice.ctrl('k');
    alice.answer(
        "browse_rooms",
        json!({"type": "rooms_page", "rooms": [former_conversation("bob")]}),
    );
    alice.type_text("former");
    assert!(
        alice.screen().contains("@bob (former)"),
        "{}",
        alice.screen()
    );
    alice.press(KeyCode::Enter);
    assert_eq!(alice.state.room().unwrap().name, "@=uidoldbob");
    assert!(
        alice.screen().contains("@bob (former)"),
        "{}",
        alice.screen()
    );
}

/// Returns the room list's entry for a direct conversation with the former owner of `name`.
fn former_conversation(name: &str) -> RoomInfo {
    RoomInfo {
        room: format!("@=uidold{name}"),
        topic: String::new(),
        total: 0,
        private: true,
        joined: true,
        last: message(1, name, "").ts,
        unread: 0,
        visited: false,
        own: false,
        user: Some(name.to_owned()),
    }
}
