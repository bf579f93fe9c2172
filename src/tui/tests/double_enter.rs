//! Tests that the second half of a double Enter neither sends a draft nor answers a question.

use std::time::Duration;

use chat_protocol::server::Message;
use crossterm::event::KeyCode;
use serde_json::json;

use crate::model::event::TuiEvent;
use crate::test_support::{TestClient, message};

fn with_draft() -> TestClient {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", "a needle")]);
    alice.type_text("half a thought");
    alice
}

/// Presses Enter once more after this many milliseconds, and returns the number of writes that this sends.
fn writes_of_enter_after(alice: &mut TestClient, millis: u64) -> usize {
    alice.take_output();
    let now = alice.state.now + Duration::from_millis(millis);
    alice.handle_event(TuiEvent::Tick(now));
    alice.press(KeyCode::Enter);
    alice.sent_writes().len()
}

fn return_by_switcher(alice: &mut TestClient) {
    alice.ctrl('k');
    alice.submit("lobb");
}

#[test]
fn a_double_enter_in_a_picker_does_not_send_the_draft_below_it() {
    let pickers: [fn(&mut TestClient); 3] = [
        return_by_switcher,
        |alice| {
            alice.alt(KeyCode::Char('m'));
            alice.submit("+tada");
        },
        |alice| {
            alice.hold(&["find"]);
            alice.press(KeyCode::F(3));
            alice.submit("needle");
            let found = [message(1, "bob", "a needle")];
            let results =
                json!({"type": "found", "messages": found, "more": false, "indexed": true});
            alice.answer("find", results);
            alice.press(KeyCode::Enter);
        },
    ];
    for pick in pickers {
        let mut alice = with_draft();
        pick(&mut alice);
        assert!(!alice.state.has_dialog(), "{}", alice.screen());
        assert_eq!(writes_of_enter_after(&mut alice, 150), 0);
        assert_eq!(alice.state.composer().text(), "half a thought");
    }
}

#[test]
fn enter_sends_the_draft_after_a_moment() {
    for (millis, writes) in [(399, 0), (400, 1)] {
        let mut alice = with_draft();
        return_by_switcher(&mut alice);
        assert_eq!(writes_of_enter_after(&mut alice, millis), writes);
    }
}

#[test]
fn enter_sends_at_once_after_typing_or_pasting() {
    for input in [
        TuiEvent::Key(KeyCode::Char('!').into()),
        TuiEvent::Paste("!".to_owned()),
    ] {
        let mut alice = with_draft();
        return_by_switcher(&mut alice);
        alice.handle_event(input);
        assert_eq!(writes_of_enter_after(&mut alice, 0), 1);
    }
}

#[test]
fn a_double_enter_does_not_confirm_the_question_that_it_raises() {
    let own = message(1, "alice", "one");
    let mut alice = TestClient::in_lobby(80, 24, vec![own.clone()]);
    alice.press(KeyCode::Up);
    alice.hear(
        json!({"type": "message_update", "room": "lobby", "id": own.id, "ts": own.ts, "origin": own.origin,
        "seq": 9, "text": "two", "edited": own.ts}),
    );
    alice.submit(" more");
    assert_eq!(writes_of_enter_after(&mut alice, 100), 0);
    alice.sees("edited elsewhere");
    assert_eq!(writes_of_enter_after(&mut alice, 1000), 1);
}

#[test]
fn a_double_enter_does_not_send_the_draft_of_the_room_to_which_it_leads() {
    for line in ["/join lobby", "/msg #lobby", "/forward lobby"] {
        let mut alice = with_draft();
        alice.ctrl('k');
        alice.submit("/msg carol");
        alice.receive_message(Message {
            room: "@carol".to_owned(),
            ..message(2, "carol", "between us")
        });
        alice.submit(line);
        assert_eq!(writes_of_enter_after(&mut alice, 120), 0, "{line}");
        assert_eq!(writes_of_enter_after(&mut alice, 1000), 1, "{line}");
    }
}

#[test]
fn a_double_enter_does_not_send_what_it_has_put_into_the_composer() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", "a needle")]);
    alice.submit("/forward lobby");
    assert_eq!(writes_of_enter_after(&mut alice, 120), 0);
    assert_eq!(writes_of_enter_after(&mut alice, 1000), 1);
}

#[test]
fn a_double_enter_does_not_skip_the_current_password() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.state.connection.is_secure = true;
    alice.state.me.as_mut().unwrap().member = true;
    alice.submit("/password");
    alice.press(KeyCode::Enter);
    alice.sees("current password");
}

#[test]
fn a_double_enter_neither_cancels_a_question_of_the_administration_nor_closes_its_result() {
    let report = |line, question| json!({"type": "admin_report", "lines": [line], "credentials": [], "actions": [], "question": question});
    let mut alice = TestClient::in_lobby(80, 24, Vec::new()).holding(&["admin_change"]);
    alice.submit("/2fa required");
    let question = json!({"button": "Require it", "severe": false, "change": {"action": "x"}});
    alice.answer("admin_change", report("Really?", question));
    alice.press(KeyCode::Enter);
    alice.sees("Really?");
    alice.press(KeyCode::Down);
    alice.press(KeyCode::Enter);
    alice.answer("admin_change", report("It is required.", json!(null)));
    alice.press(KeyCode::Enter);
    alice.sees("It is required.");
    alice.confirm();
    assert!(!alice.state.has_dialog());
}
