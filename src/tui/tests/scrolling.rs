//! Tests scrolling, read markers, and messages that arrive twice.

use std::time::Duration;

use chat_fake_node::page;
use chat_protocol::server::{History, Message};
use chat_protocol::{ClientFrame, HistoryRange, Re, ServerFrame};
use crossterm::event::{KeyCode, MouseEventKind};

use crate::model::event::TuiEvent;
use crate::model::room::ScrollPosition;
use crate::model::timeline::WINDOW_ITEMS_MAX;
use crate::test_support::{TestClient, message, origin};

fn numbered(range: std::ops::Range<u64>) -> Vec<Message> {
    range
        .map(|n| message(n, "bob", &format!("line {n}")))
        .collect()
}

/// Answers a request for history as a node would. `all` is the room's complete history.
fn answer(alice: &mut TestClient, all: &[Message], re: i64, range: &HistoryRange) {
    let (messages, more) = page(all, range, 150);
    alice.receive_answer(
        Some(Re::Number(re)),
        ServerFrame::History(History {
            with: None,
            room: "lobby".to_owned(),
            messages,
            updates: Vec::new(),
            more,
            since: None,
        }),
    );
}

/// Answers requests for history until the client sends no more.
fn answer_all(alice: &mut TestClient, all: &[Message]) {
    loop {
        let asked = alice.history_requests();
        if asked.is_empty() {
            return;
        }
        for (re, range) in asked {
            answer(alice, all, re, &range);
        }
    }
}

fn large_room(all: &[Message]) -> TestClient {
    let mut alice = TestClient::new(80, 24);
    alice.online("n1");
    alice.enter_lobby(all[all.len() - 100..].to_vec(), true);
    answer_all(&mut alice, all);
    alice
}

#[test]
fn new_messages_do_not_move_the_text_being_read() {
    let mut alice = TestClient::in_lobby(80, 24, numbered(0..60));
    alice.press(KeyCode::PageUp);
    let before = alice.message_rows();
    for n in 60..70 {
        alice.receive_message(message(n, "carol", "news\nof two lines"));
    }
    assert_eq!(alice.message_rows(), before);
    assert!(alice.screen().contains("10 new ↓"), "{}", alice.screen());
    alice.press(KeyCode::End);
    assert!(
        alice
            .message_rows()
            .last()
            .unwrap()
            .contains("of two lines")
    );
    assert!(!alice.screen().contains("new ↓"));
}

#[test]
fn loading_older_messages_does_not_move_the_text_being_read() {
    let all = numbered(0..400);
    let mut alice = TestClient::new(80, 24);
    alice.online("n1");
    alice.enter_lobby(all[300..].to_vec(), true);
    alice.take_effects();
    alice.press(KeyCode::PageUp);
    alice.press(KeyCode::PageUp);
    alice.press(KeyCode::PageUp);
    let before = alice.message_rows();
    let asked = alice.history_requests();
    assert_eq!(asked.len(), 1, "asked once only: {asked:?}");
    answer(&mut alice, &all, asked[0].0, &asked[0].1);
    assert_eq!(alice.message_rows(), before);
}

#[test]
fn the_whole_history_can_be_scrolled_with_few_messages_in_memory() {
    let mut all = numbered(0..3_000);
    let mut alice = large_room(&all);
    for _ in 0..200 {
        alice.press(KeyCode::PageUp);
        answer_all(&mut alice, &all);
        assert!(alice.state.rooms[0].timeline.len() <= WINDOW_ITEMS_MAX);
    }
    assert!(
        alice.message_rows()[1].ends_with("line 0"),
        "{}",
        alice.screen()
    );
    all.push(message(3_000, "carol", "line 3000"));
    alice.receive_message(all[3_000].clone());
    assert!(alice.screen().contains("1 new ↓"));

    let mut seen: Vec<u64> = Vec::new();
    while seen.last() != Some(&3_000) {
        assert!(
            seen.len() < 10_000,
            "the end is never reached: {:?}",
            seen.last()
        );
        let rows = alice.message_rows();
        let numbers = rows.iter().filter_map(|row| row.split("│ line ").nth(1));
        let numbers: Vec<u64> = numbers.map(|number| number.parse().unwrap()).collect();
        assert!(numbers.is_sorted_by(|a, b| a < b), "{numbers:?}");
        // Consecutive screens overlap, so this skips the lines that an earlier screen has shown.
        let last = seen.last().copied();
        seen.extend(numbers.into_iter().filter(|number| Some(*number) > last));
        alice.press(KeyCode::PageDown);
        answer_all(&mut alice, &all);
    }
    assert!(seen.into_iter().eq(0..=3_000), "a line was never in sight");
    alice.press(KeyCode::PageDown);
    assert_eq!(alice.state.rooms[0].position, ScrollPosition::Newest);
}

#[test]
fn the_end_key_goes_to_the_newest_message_from_far_up() {
    let all = numbered(0..3_000);
    let mut alice = large_room(&all);
    for _ in 0..140 {
        alice.press(KeyCode::PageUp);
        answer_all(&mut alice, &all);
    }
    alice.press(KeyCode::End);
    answer_all(&mut alice, &all);
    assert!(alice.message_rows().last().unwrap().contains("line 2999"));
}

#[test]
fn the_wheel_scrolls_three_rows_and_comes_back_to_the_end() {
    let mut alice = TestClient::in_lobby(80, 24, numbered(0..60));
    let end = alice.message_rows();
    alice.wheel(MouseEventKind::ScrollUp);
    let up = alice.message_rows();
    // The content has moved down by three rows. The comparison omits the former top row: it showed the author's name
    // only because it was at the top of the screen.
    assert_eq!(up[4..], end[1..end.len() - 3]);
    alice.wheel(MouseEventKind::ScrollDown);
    assert_eq!(alice.message_rows(), end);
    assert_eq!(alice.state.rooms[0].position, ScrollPosition::Newest);
}

#[test]
fn scrolling_holds_its_place_through_a_resize() {
    let long = "words that go on and on and on, and will be broken in other places ".repeat(4);
    let all = (0..60).map(|n| message(n, "bob", &format!("line {n} {long}")));
    let mut alice = TestClient::in_lobby(120, 40, all.collect());
    alice.press(KeyCode::PageUp);
    alice.press(KeyCode::PageUp);
    let top = |alice: &TestClient| alice.state.rooms[0].top_item().cloned();
    let before = top(&alice);
    for size in [(40, 12), (80, 24), (120, 40)] {
        alice.handle_event(TuiEvent::Resize(size.0, size.1));
        alice.screen();
        assert_eq!(top(&alice), before);
    }
}

#[test]
fn messages_received_again_after_a_reconnect_are_shown_once() {
    let all = numbered(0..50);
    let mut alice = TestClient::in_lobby(80, 80, all.clone());
    alice.offline();
    alice.online("n2");
    alice.enter_lobby(all[20..].to_vec(), false);
    for message in &all[40..] {
        alice.receive_message(message.clone());
    }
    let rows = alice.message_rows();
    for n in 0..50 {
        let line = format!("│ line {n}");
        let count = rows.iter().filter(|row| row.ends_with(&line)).count();
        assert_eq!(count, 1, "{line}\n{rows:#?}");
    }
    let screen = alice.screen();
    assert!(screen.contains("moved from n1 to n2"), "{screen}");
}

#[test]
fn the_read_marker_moves_only_while_the_newest_message_is_visible() {
    let mut alice = TestClient::in_lobby(80, 24, numbered(0..60));
    let markers = |alice: &mut TestClient| {
        let asked = alice.take_asked();
        let read = |(_, frame): &&(i64, ClientFrame)| matches!(frame, ClientFrame::Read { .. });
        asked.iter().filter(read).count()
    };
    alice.receive_message(message(60, "bob", "seen"));
    alice.wait(2);
    assert_eq!(markers(&mut alice), 1);
    alice.handle_event(TuiEvent::Focus(false));
    alice.receive_message(message(61, "bob", "not seen"));
    alice.wait(2);
    assert_eq!(markers(&mut alice), 0);
    assert!(alice.screen().contains("── new ──"), "{}", alice.screen());
    assert_eq!(alice.state.rooms[0].unread, 1);
    alice.handle_event(TuiEvent::Focus(true));
    alice.wait(2);
    assert_eq!(markers(&mut alice), 1);
    alice.press(KeyCode::PageUp);
    alice.receive_message(message(62, "bob", "below"));
    alice.wait(2);
    assert_eq!(markers(&mut alice), 0);
}

#[test]
fn a_message_whose_timestamp_changes_is_shown_only_at_its_new_position() {
    let mut alice = TestClient::in_lobby(80, 24, numbered(0..5));
    let mut moved = message(4, "bob", "line 4");
    moved.ts -= Duration::from_secs(150);
    alice.receive_message(moved);
    let rows = alice.message_rows();
    let at = |text: &str| rows.iter().position(|row| row.ends_with(text)).unwrap();
    assert!(at("line 4") < at("line 2"), "{rows:#?}");
    assert_eq!(rows.iter().filter(|row| row.contains("line 4")).count(), 1);
}

#[test]
fn unsent_messages_can_be_scrolled_like_any_others() {
    let said = (0..40).map(|n| message(n, "bob", &format!("said {n}")));
    let mut alice = TestClient::in_lobby(80, 24, said.collect());
    alice.offline();
    let lines: Vec<String> = (0..60).map(|n| format!("line {n}.")).collect();
    alice.handle_event(TuiEvent::Paste(lines.join("\n")));
    alice.press(KeyCode::Enter);
    assert!(alice.screen().contains("line 59."), "{}", alice.screen());
    // Scrolls up through all pending messages into the stored ones, and down again.
    let mut seen: Vec<String> = alice.message_rows();
    for key in [KeyCode::PageUp, KeyCode::PageDown] {
        for _ in 0..6 {
            alice.press(key);
            seen.extend(alice.message_rows());
        }
    }
    for line in lines.iter().chain(&["said 20".to_owned()]) {
        assert!(
            seen.iter().any(|row| row.contains(line.as_str())),
            "{line} was never in sight"
        );
    }
    assert!(alice.screen().contains("line 59."), "{}", alice.screen());
    // The mouse wheel also scrolls through pending messages, three rows at a time.
    let before = alice.message_rows();
    alice.wheel(MouseEventKind::ScrollUp);
    assert_eq!(alice.message_rows()[3..], before[..before.len() - 3]);
    alice.wheel(MouseEventKind::ScrollDown);
    assert_eq!(alice.message_rows(), before);
}

#[test]
fn a_read_marker_lost_with_the_connection_is_sent_again() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new()).holding(&["read"]);
    alice.receive_message(message(1, "bob", "hello"));
    alice.wait(2);
    alice.offline();
    alice.lose("read");
    alice.release("read");
    alice.online("n1");
    alice.rejoin_lobby([(origin(), 2)].into_iter().collect());
    alice.wait(2);
    assert!(alice.has_sent_read());
    assert_eq!(alice.node.rooms["lobby"].read.get(&origin()), 2);
    alice.wait(2);
    assert!(!alice.has_sent_read(), "once is enough");
}

#[test]
fn the_end_key_removes_the_mark_from_a_found_message() {
    let mut alice = TestClient::in_lobby(80, 24, numbered(0..3));
    let id = message(1, "bob", "").id;
    crate::reading::jump::to(&mut alice.state, "lobby", &id);
    assert!(alice.screen().contains('▸'), "{}", alice.screen());
    alice.press(KeyCode::End);
    assert!(!alice.screen().contains('▸'), "{}", alice.screen());
}
