//! Tests that a selected message stays selected and visible.

use std::collections::BTreeMap;

use chat_protocol::server::{History, Message, MessageUpdate};
use chat_protocol::{HistoryRange, MessageId, Re, ServerFrame};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use insta::assert_snapshot;
use ratatui::style::Modifier;

use crate::model::event::TuiEvent;
use crate::model::room::ScrollPosition;
use crate::model::selection::MessageTarget;
use crate::model::unsent;
use crate::rows::screen;
use crate::test_support::{TestClient, message, origin, uid};

fn sample_messages(range: std::ops::Range<u64>) -> Vec<Message> {
    range
        .map(|n| {
            let from = ["bob", "carol", "alice"][n as usize % 3];
            let words = "many words ".repeat(n as usize % 7);
            message(n, from, &format!("line {n}. {words}"))
        })
        .collect()
}

pub fn keys(alice: &mut TestClient, keys: &str) {
    alice.type_text(keys);
}

pub fn select(alice: &mut TestClient) {
    alice.alt(KeyCode::Char('m'));
}

/// Returns the text of the selected message. Asserts that the message is highlighted and visible.
fn chosen(alice: &TestClient) -> String {
    let selection = alice.state.selection.as_ref().expect("a message is chosen");
    let sheet = screen::timeline_view(&alice.state).unwrap();
    assert_eq!(
        sheet.position_to_show(&selection.target),
        None,
        "out of sight\n{}",
        alice.screen()
    );
    let marked = marked_rows(alice);
    let rows = sheet.visible_targets();
    let rows = rows
        .iter()
        .filter(|target| target.as_ref() == Some(&selection.target));
    assert!((1..=rows.count()).contains(&marked), "{}", alice.screen());
    let room = alice.state.room().unwrap();
    match &selection.target {
        MessageTarget::Post(id) => {
            let message = room.timeline.message(id).unwrap();
            message.text.clone().unwrap_or_default()
        }
        MessageTarget::Pending(nonce) => {
            let own = unsent::find(&alice.state, nonce).unwrap();
            own.text().to_owned()
        }
    }
}

/// Counts the highlighted rows, which begin with reversed colours.
fn marked_rows(alice: &TestClient) -> usize {
    let buffer = alice.buffer();
    let area = screen::screen_regions(&alice.state).messages;
    let is_marked = |y: u16| {
        let style = buffer[(area.x, y)].modifier;
        style.contains(Modifier::REVERSED)
    };
    (area.y..area.bottom()).filter(|y| is_marked(*y)).count()
}

pub fn has_row_starting(alice: &TestClient, text: &str) {
    let chosen = chosen(alice);
    assert!(chosen.starts_with(text), "{chosen}\n{}", alice.screen());
}

fn click(alice: &mut TestClient, text: &str) {
    let screen = alice.screen();
    let row = screen.lines().position(|line| line.contains(text)).unwrap();
    let area = screen::screen_regions(&alice.state).messages;
    alice.handle_event(TuiEvent::Mouse(MouseEvent {
        kind: MouseEventKind::Down(MouseButton::Left),
        column: area.x + 20.min(area.width - 1),
        row: u16::try_from(row).unwrap(),
        modifiers: KeyModifiers::NONE,
    }));
}

pub fn sample_story(columns: u16, rows: u16) -> TestClient {
    let mut answer = message(3, "carol", "at four, after the tea");
    answer.reply_to = Some(message(2, "alice", "").id);
    answer.reactions = BTreeMap::from([("🎉".to_owned(), vec!["bob".to_owned()])]);
    let mut gone = message(4, "bob", "");
    gone.text = None;
    gone.deleted = true;
    let messages = vec![
        message(1, "bob", "is the deploy done?"),
        message(2, "alice", "nearly. when is the\nreview?"),
        answer,
        gone,
    ];
    TestClient::showing_replies(columns, rows, messages)
}

#[test]
fn the_selected_message_is_marked_and_its_keys_are_listed() {
    let mut alice = sample_story(80, 24);
    select(&mut alice);
    has_row_starting(&alice, "at four");
    assert_snapshot!("another_s_message", alice.screen());
    keys(&mut alice, "k");
    has_row_starting(&alice, "nearly");
    assert_eq!(marked_rows(&alice), 3, "two lines and the count of replies");
    assert_snapshot!("an_own_message", alice.screen());
    for (columns, rows) in [(40, 12), (200, 50)] {
        alice.handle_event(TuiEvent::Resize(columns, rows));
        has_row_starting(&alice, "nearly");
        assert_snapshot!(format!("an_own_message_{columns}"), alice.screen());
    }
}

#[test]
fn leaving_the_message_selection_returns_to_the_draft() {
    let mut alice = sample_story(80, 24);
    alice.type_text("a draft");
    let up = KeyEvent::new(KeyCode::Up, KeyModifiers::CONTROL);
    alice.handle_event(TuiEvent::Key(up));
    has_row_starting(&alice, "at four");
    alice.handle_event(TuiEvent::Key(up));
    has_row_starting(&alice, "nearly");
    for leave in [KeyCode::Esc, KeyCode::Enter, KeyCode::Char('q')] {
        alice.press(leave);
        assert!(alice.state.selection.is_none());
        assert_eq!(marked_rows(&alice), 0);
        assert!(alice.screen().contains("> a draft"), "{}", alice.screen());
        select(&mut alice);
    }
    alice.ctrl('c');
    assert!(alice.state.selection.is_none());
    alice.type_text("!");
    assert!(alice.screen().contains("> a draft!"), "{}", alice.screen());
    // While a message is selected, typed keys act on that message, but pasted text still goes into the composer.
    select(&mut alice);
    alice.handle_event(TuiEvent::Paste("dd".to_owned()));
    assert!(alice.screen().contains("> a draft!dd"));
    assert_eq!(alice.sent_writes(), []);
}

#[test]
fn an_empty_room_has_nothing_to_choose() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    select(&mut alice);
    assert!(alice.state.selection.is_none());
    assert!(alice.screen().contains("there is no message to select"));
}

#[test]
fn the_selected_message_is_always_visible() {
    for (columns, rows) in [(40, 12), (80, 24), (200, 50), (30, 6)] {
        // The messages fill several screens.
        let count = u64::from(rows) * 2 + 20;
        let mut alice = TestClient::in_lobby(columns, rows, sample_messages(0..count));
        alice.offline();
        alice.submit("on its way");
        select(&mut alice);
        has_row_starting(&alice, "on its way");
        let all = (0..count).map(|n| format!("line {n}. "));
        let all: Vec<String> = all.chain(["on its way".to_owned()]).collect();
        for text in all.iter().rev().skip(1) {
            keys(&mut alice, "k");
            has_row_starting(&alice, text);
        }
        keys(&mut alice, "k");
        has_row_starting(&alice, "line 0.");
        for text in all.iter().skip(1) {
            alice.press(KeyCode::Down);
            has_row_starting(&alice, text);
        }
        keys(&mut alice, "g");
        has_row_starting(&alice, "line 0.");
        for key in [KeyCode::PageDown, KeyCode::PageUp] {
            let mut seen = Vec::new();
            while seen.last() != Some(&chosen(&alice)) {
                seen.push(chosen(&alice));
                alice.press(key);
            }
            assert!(seen.len() > 3, "{seen:?}");
        }
        has_row_starting(&alice, "line 0.");
        keys(&mut alice, "G");
        has_row_starting(&alice, "on its way");
    }
}

#[test]
fn new_and_older_messages_do_not_move_the_selected_one() {
    let mut alice = TestClient::new(80, 24);
    alice.online("n1");
    alice.enter_lobby(sample_messages(100..160), true);
    select(&mut alice);
    keys(&mut alice, "kk");
    has_row_starting(&alice, "line 157.");
    let before = alice.message_rows();
    // This message arrives late and is inserted above the selected message, which must not move on the screen.
    let mut late = message(130, "bob", "late");
    late.id = message(131, "dave", "").id;
    alice.receive_message(late);
    for n in 160..200 {
        alice.receive_message(message(n, "bob", "news"));
        has_row_starting(&alice, "line 157.");
    }
    assert_eq!(alice.message_rows(), before);
    assert!(alice.screen().contains("40 new ↓"), "{}", alice.screen());
    // The client loads older messages and inserts them above the selected message, which must not move on the screen.
    keys(&mut alice, "g");
    has_row_starting(&alice, "line 100.");
    let asked = alice.history_requests();
    let (re, _) = asked
        .iter()
        .find(|(_, range)| matches!(range, HistoryRange::Before(_)))
        .expect("asks for what is before");
    let before = alice.message_rows();
    alice.receive_answer(
        Some(Re::Number(*re)),
        ServerFrame::History(History {
            with: None,
            room: "lobby".to_owned(),
            messages: sample_messages(0..100),
            updates: Vec::new(),
            more: false,
            since: None,
        }),
    );
    has_row_starting(&alice, "line 100.");
    // Only one row changes: the date above message 100 disappears, because that message is no longer the oldest one
    // loaded.
    assert!(before[0].contains("November"));
    assert_eq!(alice.message_rows()[1..], before[1..]);
    keys(&mut alice, "k");
    has_row_starting(&alice, "line 99.");
    keys(&mut alice, "G");
    has_row_starting(&alice, "news");
}

#[test]
fn ending_the_selection_near_the_end_returns_to_the_newest_message() {
    let mut alice = TestClient::in_lobby(80, 24, sample_messages(0..60));
    select(&mut alice);
    keys(&mut alice, "k");
    alice.receive_message(message(60, "bob", "news"));
    assert!(!alice.message_rows().concat().contains("news"));
    alice.press(KeyCode::Esc);
    assert_eq!(alice.state.rooms[0].position, ScrollPosition::Newest);
    assert!(alice.message_rows().concat().contains("news"));
    // If the user has scrolled further up, Esc does not go back to the newest message.
    select(&mut alice);
    keys(&mut alice, &"k".repeat(30));
    let before = alice.message_rows().len();
    alice.press(KeyCode::Esc);
    assert_ne!(alice.state.rooms[0].position, ScrollPosition::Newest);
    assert_eq!(alice.message_rows().len(), before);
}

#[test]
fn the_client_loads_the_answered_message_of_a_reply_from_far_back() {
    let mut answer = message(1_000, "carol", "so it was");
    answer.reply_to = Some(message(3, "carol", "").id);
    let mut recent = sample_messages(900..1_000);
    recent.push(answer);
    let mut alice = TestClient::new(80, 24).holding(&["linked_message"]);
    alice.state.device.shows_replies = true;
    alice.online("n1");
    alice.enter_lobby(recent, true);
    select(&mut alice);
    alice.take_effects();
    keys(&mut alice, "o");
    let asked = alice.history_requests();
    let wanted = HistoryRange::UpTo(message(3, "carol", "").id);
    let (re, _) = asked.iter().find(|(_, range)| *range == wanted).unwrap();
    alice.receive_answer(
        Some(Re::Number(*re)),
        ServerFrame::History(History {
            with: None,
            room: "lobby".to_owned(),
            messages: vec![
                message(1, "bob", "before"),
                message(3, "carol", "it may be"),
            ],
            updates: Vec::new(),
            more: false,
            since: None,
        }),
    );
    has_row_starting(&alice, "it may be");
}

#[test]
fn a_selected_message_that_gets_deleted_stays_selected_without_actions() {
    let mut alice = sample_story(80, 24);
    select(&mut alice);
    alice.receive_frame(ServerFrame::MessageUpdate(MessageUpdate {
        room: "lobby".to_owned(),
        id: message(3, "carol", "").id,
        ts: message(9, "carol", "").ts,
        origin: origin(),
        seq: 10,
        text: None,
        edited: None,
        deleted: true,
        reactions: None,
    }));
    assert_eq!(chosen(&alice), "");
    for key in ["r", "+", "y", "e", "d", "R", "x"] {
        keys(&mut alice, key);
        assert!(alice.state.selection.is_some(), "{key}");
    }
    assert_eq!(alice.sent_writes(), []);
    keys(&mut alice, "k");
    has_row_starting(&alice, "nearly");
}

#[test]
fn a_selected_unsent_message_stays_selected_once_it_is_stored() {
    let mut alice = sample_story(80, 24);
    alice.submit("soon there");
    select(&mut alice);
    has_row_starting(&alice, "soon there");
    assert!(
        alice.screen().contains("no node has it yet"),
        "{}",
        alice.screen()
    );
    let nonce = alice.pending_messages(0)[0].nonce.clone();
    alice.acknowledge(&nonce, 9);
    has_row_starting(&alice, "soon there");
    let id = MessageId::new(&uid("alice"), &nonce);
    let selection = alice.state.selection.as_ref().unwrap();
    assert_eq!(selection.target, MessageTarget::Post(id));
    assert!(
        alice.screen().contains("yours · stored on 2 nodes"),
        "{}",
        alice.screen()
    );
}

#[test]
fn a_click_marks_a_message_and_a_click_elsewhere_removes_the_mark() {
    let mut alice = sample_story(80, 24);
    click(&mut alice, "is the deploy done?");
    assert!(
        alice
            .screen()
            .contains("Alt+M: reply to the marked message")
    );
    select(&mut alice);
    has_row_starting(&alice, "is the deploy done?");
    keys(&mut alice, "h");
    assert!(alice.screen().contains("h does nothing here: Esc goes"));
    click(&mut alice, "message deleted");
    assert!(alice.state.selection.is_none() && !alice.screen().contains('▸'));
    // A click that gives the terminal window the focus marks no message.
    for on in [false, true] {
        alice.handle_event(TuiEvent::Focus(on));
    }
    click(&mut alice, "review?");
    assert!(!alice.screen().contains('▸'));

    let mut long = TestClient::in_lobby(40, 12, sample_messages(0..60));
    long.press(KeyCode::PageUp);
    let rows = long.message_rows();
    let text = rows[3..]
        .iter()
        .find_map(|row| Some(&row[row.find("line ")?..]))
        .unwrap();
    click(&mut long, text);
    select(&mut long);
    assert!(chosen(&long).starts_with(text));
}

#[test]
fn the_mouse_wheel_keeps_the_selected_message_on_the_screen() {
    let mut alice = TestClient::in_lobby(80, 24, sample_messages(0..60));
    select(&mut alice);
    for kind in [MouseEventKind::ScrollUp, MouseEventKind::ScrollDown] {
        for _ in 0..40 {
            alice.wheel(kind);
            chosen(&alice);
        }
    }
    let before = alice.message_rows();
    alice.handle_event(TuiEvent::Key(KeyEvent::new(
        KeyCode::Up,
        KeyModifiers::SHIFT,
    )));
    assert_ne!(alice.message_rows(), before);
}

#[test]
fn a_selected_message_taller_than_the_screen_can_be_scrolled() {
    let tall: Vec<String> = (0..40).map(|n| format!("row {n}.")).collect();
    let mut messages = sample_messages(0..10);
    messages.push(message(10, "bob", &tall.join("\n")));
    messages.push(message(11, "bob", "after it"));
    let mut alice = TestClient::in_lobby(80, 24, messages);
    select(&mut alice);
    keys(&mut alice, "kz");
    has_row_starting(&alice, "row 0.");
    assert!(alice.screen().contains("row 0."));
    for _ in 0..6 {
        alice.wheel(MouseEventKind::ScrollDown);
        has_row_starting(&alice, "row 0.");
    }
    assert!(alice.screen().contains("row 35."), "{}", alice.screen());
    keys(&mut alice, "j");
    has_row_starting(&alice, "after it");
}

#[test]
fn changing_rooms_ends_the_selection() {
    let mut alice = sample_story(80, 24);
    alice.join("ops");
    alice.alt(KeyCode::Char('1'));
    select(&mut alice);
    has_row_starting(&alice, "at four");
    alice.alt(KeyCode::Char('2'));
    assert!(alice.state.selection.is_none());
    alice.alt(KeyCode::Char('1'));
    assert!(alice.state.selection.is_none());
    assert_eq!(marked_rows(&alice), 0);
}

#[test]
fn the_hints_for_a_selected_message_show_rebound_keys() {
    use crate::input::keymap::{Keymap, Rebinding};
    let mut alice = sample_story(80, 24);
    let changes = ["message-reply=f5", "select=f4", "message-last=G"];
    let changes = changes.map(|text| Rebinding::parse(text).unwrap());
    alice.state.keys = Keymap::rebound(&changes).unwrap();
    alice.press(KeyCode::F(4));
    let screen = alice.screen();
    assert!(screen.contains("F5 reply  + react"), "{screen}");
    keys(&mut alice, "kk");
    keys(&mut alice, "G");
    has_row_starting(&alice, "at four");
    keys(&mut alice, "r");
    has_row_starting(&alice, "at four");
    alice.press(KeyCode::F(5));
    assert!(
        alice.screen().contains("↱ carol: at four"),
        "{}",
        alice.screen()
    );
}
