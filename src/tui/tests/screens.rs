//! Compares whole screens with saved snapshots.

use std::collections::BTreeMap;

use chat_protocol::ServerFrame;
use chat_protocol::server::{Typing, UserJoined, UserLeft};
use chat_protocol::time::HOUR;
use crossterm::event::KeyCode;
use insta::assert_snapshot;

use crate::test_support::{MORNING, TestClient, message, uid, user};

/// Starts in the lobby with messages of every kind, such as replies, edited and deleted messages, and mentions.
fn a_morning(columns: u16, rows: u16) -> TestClient {
    let mut reply = message(
        3,
        "carol",
        "me too 👩\u{200d}👩\u{200d}👧\u{200d}👦 and a flag 🇩🇪",
    );
    reply.reply_to = Some(message(1, "bob", "").id);
    let mut edited = message(
        4,
        "bob",
        "日本語のテキストも折り返します: wide text wraps by its cells",
    );
    edited.edited = Some(MORNING);
    let mut loved = message(5, "dorothea-from-accounting", "done ✅");
    loved.reactions = BTreeMap::from([
        ("👍".to_owned(), vec!["bob".to_owned(), "carol".to_owned()]),
        ("❤\u{fe0f}".to_owned(), vec!["alice".to_owned()]),
    ]);
    let mut deleted = message(6, "carol", "");
    deleted.text = None;
    deleted.deleted = true;
    let mut late = message(7, "bob", "I was offline");
    late.late = true;
    let mut yesterday = message(0, "carol", "good night");
    yesterday.ts = MORNING - 13 * HOUR;
    let mut alice = TestClient::showing_replies(
        columns,
        rows,
        vec![
            yesterday,
            message(1, "bob", "good morning!\nsecond line\n  indented"),
            message(2, "bob", "shall we deploy?"),
            reply,
            edited,
            loved,
            deleted,
            late,
            message(8, "carol", "alice: are you there?"),
        ],
    );
    let join = |name: &str| UserJoined {
        room: "lobby".to_owned(),
        user: user(name),
        total: 4,
    };
    alice.receive_frame(ServerFrame::UserJoin(join("dave")));
    alice.receive_frame(ServerFrame::UserJoin(join("erin")));
    alice.receive_frame(ServerFrame::UserLeave(UserLeft {
        room: "lobby".to_owned(),
        user: "erin".to_owned(),
        uid: uid("erin"),
        reason: "quit".to_owned(),
        total: 4,
    }));
    alice.receive_frame(ServerFrame::Away(chat_protocol::server::AwayChanged {
        room: "lobby".to_owned(),
        user: "carol".to_owned(),
        uid: uid("carol"),
        on: true,
    }));
    alice.submit("yes, here 👋");
    let nonce = alice.pending_messages(0)[0].nonce.clone();
    alice.acknowledge(&nonce, 9);
    alice.receive_frame(ServerFrame::Typing(Typing {
        room: "lobby".to_owned(),
        user: "bob".to_owned(),
        uid: uid("bob"),
        on: true,
    }));
    let mut elsewhere = message(10, "bob", "psst");
    elsewhere.room = "@bob".to_owned();
    alice.receive_message(elsewhere);
    alice.type_text("half a tho");
    alice
}

#[test]
fn a_narrow_screen_shows_only_the_messages_and_the_input_line() {
    assert_snapshot!(a_morning(40, 12).screen());
}

#[test]
fn a_usual_screen_shows_rooms_and_people_beside_the_messages() {
    assert_snapshot!(a_morning(80, 24).screen());
}

#[test]
fn a_wide_screen_shows_everything() {
    assert_snapshot!(a_morning(120, 40).screen());
}

#[test]
fn a_message_written_without_a_connection_is_shown_as_waiting() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", "hello")]);
    alice.offline();
    alice.submit("did you get this?");
    assert_snapshot!(alice.screen());
}

#[test]
fn when_a_name_is_taken_the_prompt_contains_the_suggested_one() {
    let mut alice = TestClient::new(60, 14);
    let error = chat_protocol::server::ErrorFrame {
        code: chat_protocol::ErrorCode::NameTaken,
        message: "the name alice is taken".to_owned(),
        retry_after_ms: None,
        suggestion: Some("alice-2".to_owned()),
        member: false,
    };
    alice.client_event(chat_client::ClientEvent::NameRefused {
        name: chat_protocol::UserName::parse("alice").unwrap(),
        error,
    });
    assert_snapshot!(alice.screen());
    // Typed text replaces the suggested name.
    alice.type_text("ali");
    let screen = alice.screen();
    assert!(
        screen.contains("> ali ") && !screen.contains("alice-2"),
        "{screen}"
    );
}

#[test]
fn the_help_window_lists_all_commands_and_keys() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.press(KeyCode::F(1));
    assert_snapshot!(alice.screen());
    for _ in 0..30 {
        alice.press(KeyCode::PageDown);
    }
    let end = alice.screen();
    assert!(
        end.contains("Signs and mentions") && end.contains("Ctrl+Q"),
        "{end}"
    );
    alice.press(KeyCode::Esc);
    assert!(!alice.screen().contains("Signs and mentions"));
}

#[test]
fn help_on_a_narrow_screen_leaves_nothing_out() {
    let mut alice = TestClient::in_lobby(40, 12, Vec::new());
    alice.press(KeyCode::F(1));
    assert_snapshot!(alice.screen());
}

#[test]
fn the_chat_can_be_drawn_at_every_screen_size() {
    for (columns, rows) in [
        (0, 0),
        (80, 0),
        (0, 24),
        (1, 1),
        (2, 5),
        (10, 3),
        (39, 11),
        (61, 9),
        (300, 100),
    ] {
        let mut alice = a_morning(80, 24);
        alice.handle_event(crate::model::event::TuiEvent::Resize(columns, rows));
        alice.press(KeyCode::PageUp);
        alice.screen();
        alice.press(KeyCode::F(1));
        alice.screen();
        alice.state.ask_name("x", "why");
        alice.screen();
    }
}
