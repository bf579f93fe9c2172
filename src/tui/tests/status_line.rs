//! Tests the messages on the bottom line of the screen: how long they stay, and how they fit on small screens.

use chat_protocol::Response;

use chat_client::ClientEvent;
use crossterm::event::KeyCode;

use crate::model::event::TuiEvent;
use crate::test_support::{TestClient, message};

fn status_line(alice: &TestClient) -> String {
    let screen = alice.screen();
    screen.lines().last().unwrap_or_default().to_owned()
}

#[test]
fn the_result_of_a_command_is_shown_until_the_next_key() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.join("ops");
    alice.submit("/leave");
    assert!(
        status_line(&alice).contains("left #ops"),
        "{}",
        status_line(&alice)
    );
    alice.type_text("h");
    assert!(
        !status_line(&alice).contains("left #ops"),
        "{}",
        status_line(&alice)
    );
    // The hint that a second Ctrl+C quits disappears after two seconds, or earlier with any other input.
    alice.ctrl('u');
    alice.ctrl('c');
    assert!(status_line(&alice).contains("Ctrl+C again quits"));
    alice.wait(2);
    assert!(
        !status_line(&alice).contains("again quits"),
        "it does not any more"
    );
    alice.ctrl('c');
    alice.press(KeyCode::PageUp);
    assert!(!status_line(&alice).contains("again quits"));
    alice.ctrl('c');
    alice.handle_event(TuiEvent::Paste("x".to_owned()));
    assert!(!status_line(&alice).contains("again quits"));
}

#[test]
fn the_error_of_a_command_stays_visible_while_the_user_corrects_it() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("/jion ops");
    let wrong = |alice: &TestClient| {
        alice
            .screen()
            .contains("there is no command /jion. Did you mean /join?")
    };
    assert!(wrong(&alice));
    alice.press(KeyCode::Left);
    alice.press(KeyCode::Backspace);
    assert!(wrong(&alice), "{}", alice.screen());
    // The user may read the error late, so it stays until the user types again.
    alice.wait(60);
    assert!(wrong(&alice));
    alice.type_text("x");
    assert!(!wrong(&alice));
    alice.ctrl('u');
    alice.submit("/jion");
    alice.press(KeyCode::PageUp);
    assert!(!wrong(&alice), "the reader is at something else");
    alice.press(KeyCode::Enter);
    alice.ctrl('u');
    alice.join("ops");
    assert!(!wrong(&alice));
}

#[test]
fn a_connection_notice_stays_for_its_time_while_the_user_types() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.type_text("typing");
    alice.offline();
    alice.online("n2");
    alice.type_text(" on");
    assert!(status_line(&alice).contains("moved from n1 to n2"));
    alice.wait(5);
    assert!(!status_line(&alice).contains("moved"));
}

#[test]
fn messages_in_the_status_line_are_complete_while_the_connection_is_lost() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.client_event(ClientEvent::Offline {
        reason: "the program there is not a chat node".to_owned(),
        retry_in: std::time::Duration::from_secs(5),
    });
    assert_eq!(
        status_line(&alice),
        " ○ connection lost: the program there is not a chat node; next attempt in 5 s"
    );
    alice.submit("hello");
    assert_eq!(
        status_line(&alice),
        " ○ connection lost: the program there is not a chat node · alice · 1 waiting"
    );
    alice.submit("/who");
    assert_eq!(
        status_line(&alice),
        " ○ connection lost · alice · 1 waiting · not connected: try again later"
    );
    alice.ctrl('u');
    alice.submit("/quiet all day");
    assert_eq!(
        status_line(&alice),
        " ○ connection lost · 1 waiting · which hours? /quiet 22:00-07:00, or /quiet off"
    );
}

#[test]
fn an_error_message_wider_than_the_screen_takes_several_rows() {
    for (columns, rows) in [(80, 24), (40, 12)] {
        let mut alice = TestClient::in_lobby(columns, rows, vec![message(1, "bob", "hello")]);
        alice.submit("/a-command-that-is-none");
        let screen = alice.screen();
        let flowing: Vec<&str> = screen.split_whitespace().collect();
        let wanted = "there is no command /a-command-that-is-none: /help lists them, // begins \
                      a text with a slash";
        assert!(flowing.join(" ").contains(wanted), "{screen}");
        assert!(screen.contains("hello"), "{screen}");
        assert!(screen.contains("● alice · there is"), "{screen}");
        // The error message takes several rows, but the input line above it stays visible.
        assert!(screen.contains("> /a-command"), "{screen}");
        alice.ctrl('u');
        alice.submit("x");
        assert!(status_line(&alice).starts_with(" ● alice · 1 waiting"));
    }
    // On a screen with few rows the client cuts the error message off.
    let mut alice = TestClient::in_lobby(40, 5, Vec::new());
    alice.submit("/a-command-that-is-none");
    assert!(status_line(&alice).ends_with('…'), "{}", alice.screen());
}

#[test]
fn the_reason_for_a_closed_session_is_shown_in_full() {
    let mut alice = TestClient::in_lobby(40, 12, Vec::new());
    alice.client_event(ClientEvent::Closed {
        reason: "you were thrown out by carol, who is an administrator here".to_owned(),
    });
    let screen = alice.screen();
    let flowing: Vec<&str> = screen.split_whitespace().collect();
    assert!(
        flowing
            .join(" ")
            .contains("by carol, who is an administrator here"),
        "{screen}"
    );
}

#[test]
fn a_server_that_is_not_fit_is_shown_until_it_recovers_or_is_left() {
    for columns in [40, 80, 120] {
        let mut alice = TestClient::in_lobby(columns, 24, Vec::new());
        for (state, shown) in [
            ("isolated", "may not see"),
            ("fit", "●"),
            ("stalled", "save"),
        ] {
            let frame = format!(r#"{{"type":"fitness","state":"{state}"}}"#);
            alice.receive_frame(Response::decode(&frame).unwrap());
            alice.wait(10);
            assert!(
                status_line(&alice).contains(shown),
                "{}",
                status_line(&alice)
            );
        }
        let node = "n2".to_owned();
        alice.client_event(ClientEvent::Connecting { node, attempt: 1 });
        alice.online("n2");
        assert!(status_line(&alice).contains('●'));
    }
}

#[test]
fn the_whole_sentence_about_a_server_that_is_too_old_is_shown_and_the_message_waits() {
    let mut alice = TestClient::new(80, 24);
    alice.submit("hello");
    let too_old = chat_protocol::version::check_server("chat/0.6.9").unwrap_err();
    let reason = too_old.clone();
    alice.client_event(chat_client::ClientEvent::TooOld { reason });
    for reason in [too_old, "connection refused".to_owned()] {
        let retry_in = std::time::Duration::from_secs(1);
        alice.client_event(chat_client::ClientEvent::Offline { reason, retry_in });
    }
    alice.sees("too old");
    alice.sees("or later");
    assert_eq!(alice.pending_messages(0)[0].failed, None);
}
