//! Tests how the client shows how long a room keeps its messages, and the commands `/retain`, `/erase` and `/hook`.

use chat_protocol::VersionVector;
use crossterm::event::KeyCode;
use serde_json::{Value, json};

use crate::model::event::TuiEvent;
use crate::test_support::{MORNING, TestClient, message};

/// 10:00 on the day of the tests, in microseconds.
const IN_AN_HOUR: i64 = MORNING.0 + 3_600_000_000;

fn in_lobby() -> TestClient {
    TestClient::in_lobby(140, 24, Vec::new()).holding(&["retention"])
}

fn receive(alice: &mut TestClient, frame: &Value) {
    alice.hear(frame.clone());
}

/// Returns the notice that the lobby has a new limit.
fn notice(days: u32) -> Value {
    let mut notice = json!({"type": "retention", "room": "lobby", "days": days});
    if days > 0 {
        notice["from"] = json!(IN_AN_HOUR);
    }
    notice
}

/// Receives the response to joining a room that keeps its messages for 30 days.
fn enter(alice: &mut TestClient, room: &str, topic: &str) {
    let frame = json!({
        "type": "room", "room": room, "topic": topic, "private": false, "retention": 30, "total": 1,
        "users": [], "messages": [], "more": false, "since": {}, "read": {},
    });
    receive(alice, &frame);
}

/// Types a command, and returns the request that it sends, with its id.
fn request(alice: &mut TestClient, line: &str) -> Option<(i64, Value)> {
    alice.take_effects();
    alice.submit(line);
    let (re, frame) = alice.take_asked().into_iter().next()?;
    Some((re, serde_json::to_value(frame).unwrap()))
}

fn top_row(alice: &TestClient) -> String {
    alice.screen().lines().next().unwrap().to_owned()
}

/// Returns the number of lines in the shown room that state a limit.
fn statements(alice: &TestClient) -> usize {
    let rows = alice.message_rows();
    rows.iter().filter(|row| row.contains("are kept")).count()
}

#[test]
fn the_limit_stands_beside_the_topic_and_follows_the_notices() {
    let mut alice = in_lobby();
    assert!(!top_row(&alice).contains("kept"));
    receive(&mut alice, &notice(30));
    assert!(top_row(&alice).contains("#lobby  deploys and tea · kept for 30 days"));
    let line = "are kept for 30 days; older ones will be deleted from";
    assert!(alice.screen().contains(line), "{}", alice.screen());
    alice.reads("2026-11-22 10:00");
    receive(&mut alice, &notice(30));
    assert_eq!(statements(&alice), 1, "the limit has not changed");
    receive(&mut alice, &notice(0));
    assert!(!top_row(&alice).contains("kept"));
    assert!(alice.screen().contains("in lobby are kept for good"));
}

#[test]
fn a_limit_that_ended_while_the_client_was_offline_disappears() {
    let mut alice = in_lobby();
    receive(&mut alice, &notice(30));
    alice.offline();
    alice.online("n1");
    alice.rejoin_lobby(VersionVector::new());
    assert!(!top_row(&alice).contains("kept"));
}

#[test]
fn a_narrow_screen_shortens_topic_and_name_to_show_the_limit() {
    let long_name = "incidents-of-the-payment-team";
    for (room, topic, row) in [
        ("ops", "", "#ops  kept for 30 days"),
        (
            "ops",
            "deploys, rollbacks and who is on call",
            "#ops  deploys, roll… · kept for 30 days",
        ),
        (long_name, "tea", "#incidents-of-the-payment-te…  kept 30d"),
    ] {
        let mut alice = TestClient::in_lobby(40, 12, Vec::new());
        alice.join(room);
        enter(&mut alice, room, topic);
        assert_eq!(top_row(&alice), row);
        for columns in 0..40 {
            alice.handle_event(TuiEvent::Resize(columns, 12));
            alice.screen();
        }
    }
}

#[test]
fn retain_without_days_only_asks() {
    let mut alice = in_lobby();
    let (re, sent) = request(&mut alice, "/retain").unwrap();
    assert_eq!(sent, json!({"type": "retention", "room": "lobby"}));
    let answer = json!({"type": "retention", "re": re, "room": "lobby", "days": 0});
    receive(&mut alice, &answer);
    assert!(alice.screen().contains("in lobby are kept for good"));
}

#[test]
fn a_direct_conversation_has_the_limit_of_the_whole_chat() {
    let mut alice = in_lobby();
    alice.submit("/msg bob");
    let (_, sent) = request(&mut alice, "/retain").unwrap();
    assert_eq!(sent, json!({"type": "retention"}));
    assert_eq!(request(&mut alice, "/retain 30"), None);
    assert!(alice.screen().contains("the limit of the whole chat"));
}

#[test]
fn wrong_arguments_send_nothing_and_show_the_usage() {
    for arguments in ["0", "-1", "1.5", "soon", "30 ops", "everywhere 30"] {
        let mut alice = in_lobby();
        let line = format!("/retain {arguments}");
        assert_eq!(request(&mut alice, &line), None, "{line}");
        assert!(alice.screen().contains("for how many days? /retain 30"));
        assert_eq!(alice.state.composer().text(), line);
    }
}

#[test]
fn tab_completes_the_command_and_its_words() {
    let mut alice = in_lobby();
    for begun in ["/ret", "f", "e"] {
        alice.type_text(begun);
        alice.press(KeyCode::Tab);
    }
    assert_eq!(alice.state.composer().text(), "/retain forever everywhere ");
}

#[test]
fn hook_creates_a_webhook_for_the_shown_room() {
    let mut alice = in_lobby().holding(&["admin_change"]);
    alice.submit("/hook grafana");
    insta::assert_snapshot!(alice.request("admin_change").unwrap()["change"], @r#"{"action":"create_app","kind":"webhook","name":"grafana","rooms":["lobby"]}"#);
    alice.submit("/hook");
    insta::assert_snapshot!(alice.flash(), @"under which name does it post? /hook NAME; /app NAME off revokes it");
    alice.ctrl('u');
    alice.submit("/msg bob");
    alice.submit("/hook grafana");
    insta::assert_snapshot!(alice.flash(), @"a webhook posts to a room: /join ROOM first");
    assert_eq!(alice.request("admin_change"), None);
}

#[test]
fn expired_messages_leave_the_screen_and_the_unread_count() {
    let mut alice = in_lobby();
    enter(&mut alice, "ops", "");
    alice.join("ops");
    let old = message(1, "bob", "@alice old news");
    let fresh = message(2, "bob", "fresh news");
    let notice = json!({"type": "expired", "room": "lobby", "before": fresh.ts});
    alice.receive_message(old);
    alice.receive_message(fresh);
    let counts = |alice: &TestClient| (alice.state.rooms[0].unread, alice.state.rooms[0].mentions);
    assert_eq!(counts(&alice), (2, 1));

    alice.node.room("lobby").messages.remove(0);
    alice.hear(notice);
    assert_eq!(counts(&alice), (1, 0));
    alice.submit("/join lobby");
    let screen = alice.screen();
    assert!(
        screen.contains("fresh news") && !screen.contains("old news"),
        "{screen}"
    );
}
