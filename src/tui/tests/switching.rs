//! Tests the switcher (Ctrl+K), which finds rooms, people and commands from a few typed letters.

use chat_client::Command;
use chat_protocol::server::{RoomInfo, UserJoined};
use chat_protocol::{ClientFrame, RoomRef, ServerFrame, Ts};
use crossterm::event::{KeyCode, KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use insta::assert_snapshot;
use ratatui::style::Modifier;
use serde_json::json;

use crate::input::keymap::{Keymap, Rebinding};
use crate::layout;
use crate::model::event::TuiEvent;
use crate::model::state::Overlay;
use crate::test_support::{TestClient, message, user};
use crate::tests::monitoring::{admin_story, receive_stats, stats};

fn info(room: &str, total: u32, topic: &str) -> RoomInfo {
    RoomInfo {
        room: room.to_owned(),
        topic: topic.to_owned(),
        total,
        private: false,
        joined: false,
        last: Ts(0),
        unread: 0,
        visited: false,
        own: false,
        user: None,
    }
}

/// Starts in the lobby, with the other room `deploys` open and an unread message from bob. The switcher is not open
/// yet.
fn busy_story(columns: u16, rows: u16) -> TestClient {
    let mut alice = TestClient::in_lobby(columns, rows, vec![message(1, "bob", "morning")]);
    for room in ["deploys", "日本語の部屋"] {
        let at = alice.state.open(room);
        alice.state.rooms[at].topic = format!("about {room}");
    }
    let mut elsewhere = message(2, "carol", "rolled back");
    elsewhere.room = "deploys".to_owned();
    alice.receive_message(elsewhere);
    let mut direct = message(3, "bob", "psst");
    direct.room = "@bob".to_owned();
    alice.receive_message(direct);
    alice.node.enter("Érik", "lobby");
    alice.receive_frame(ServerFrame::UserJoin(UserJoined {
        room: "lobby".to_owned(),
        user: user("Érik"),
        total: 4,
    }));
    alice.take_effects();
    alice.holding(&["browse_rooms"])
}

fn receive_rooms(alice: &mut TestClient) {
    let rooms = [
        info("garden", 3, "tomatoes"),
        info("deploys", 9, "known already"),
        info("ops", 12, ""),
        info("@dorothea", 2, ""),
    ];
    alice.answer(
        "browse_rooms",
        json!({"type": "rooms_page", "rooms": rooms}),
    );
}

fn opened(columns: u16, rows: u16) -> TestClient {
    let mut alice = busy_story(columns, rows);
    alice.ctrl('k');
    receive_rooms(&mut alice);
    alice
}

fn labels(alice: &TestClient) -> Vec<&str> {
    match &alice.state.overlay {
        Overlay::Switcher(over) => over.list.found.iter().map(|e| e.label.as_str()).collect(),
        _ => Vec::new(),
    }
}

fn shown_room(alice: &TestClient) -> &str {
    &alice.state.room().unwrap().name
}

#[test]
fn the_switcher_lists_names_on_a_narrow_screen() {
    assert_snapshot!(opened(40, 12).screen());
}

#[test]
fn the_switcher_describes_its_entries_on_a_usual_screen() {
    let mut alice = opened(80, 24);
    assert_snapshot!("switcher_opened", alice.screen());
    alice.type_text("de");
    assert_snapshot!("switcher_filtered", alice.screen());
}

#[test]
fn the_switcher_stays_readable_on_a_wide_screen() {
    let mut alice = opened(200, 50);
    alice.type_text(">");
    assert_snapshot!(alice.screen());
}

#[test]
fn the_switcher_lists_unread_conversations_before_other_rooms_and_actions() {
    let alice = opened(80, 24);
    let labels = labels(&alice);
    assert_eq!(
        labels[..8],
        [
            "@bob",
            "#deploys",
            "#日本語の部屋",
            "#lobby",
            "@carol",
            "@Érik",
            "@dorothea",
            "#ops"
        ]
    );
    assert_eq!(labels[8], "#garden");
    assert!(labels.contains(&"go to the first unread message") && labels.contains(&"/join ROOM"));
    assert!(!labels.contains(&"@alice"), "one does not talk to oneself");
}

#[test]
fn the_switcher_filters_while_typing_and_enter_opens_the_entry() {
    let mut alice = opened(80, 24);
    alice.type_text("dpl");
    assert_eq!(labels(&alice)[0], "#deploys");
    alice.press(KeyCode::Enter);
    assert_eq!(shown_room(&alice), "deploys");
    assert!(matches!(alice.state.overlay, Overlay::None));
    // Ctrl+G opens the switcher too. The switcher finds people with whom the user has no conversation yet, and ignores
    // accents in their names.
    alice.ctrl('g');
    alice.type_text("erik");
    alice.press(KeyCode::Enter);
    assert_eq!(shown_room(&alice), "@Érik");
    // Choosing a room that the user has not joined yet joins that room.
    alice.ctrl('k');
    receive_rooms(&mut alice);
    alice.type_text("#gar");
    alice.press(KeyCode::Enter);
    let join = Command::Join {
        room: RoomRef::parse("garden").unwrap(),
        limit: Some(100),
    };
    assert!(alice.take_commands().contains(&join));
    assert_eq!(shown_room(&alice), "garden");
}

#[test]
fn the_switcher_selection_wraps_around_and_esc_changes_nothing() {
    let mut alice = opened(80, 24);
    alice.press(KeyCode::Down);
    alice.ctrl('n');
    alice.ctrl('p');
    alice.press(KeyCode::Enter);
    assert_eq!(shown_room(&alice), "deploys");
    alice.type_text("a draft");
    alice.ctrl('k');
    alice.press(KeyCode::Up);
    let last = labels(&alice).last().copied().unwrap().to_owned();
    let screen = alice.screen();
    assert!(screen.contains(&format!("▸ {last}")), "{screen}");
    alice.press(KeyCode::PageUp);
    alice.press(KeyCode::Esc);
    assert_eq!(shown_room(&alice), "deploys");
    assert!(alice.screen().contains("> a draft"), "{}", alice.screen());
    // A second Ctrl+K closes the switcher.
    alice.ctrl('k');
    alice.ctrl('k');
    assert!(matches!(alice.state.overlay, Overlay::None));
}

#[test]
fn the_switcher_runs_actions_and_commands() {
    let mut alice = opened(80, 24);
    alice.type_text(">this help");
    alice.press(KeyCode::Enter);
    assert!(matches!(alice.state.overlay, Overlay::Help { .. }));
    alice.press(KeyCode::Esc);
    alice.ctrl('k');
    alice.type_text("/aw");
    alice.press(KeyCode::Enter);
    let away = alice.request_id(|frame| matches!(frame, ClientFrame::Away { on: true }));
    assert!(away.is_some());
    // If a command needs an argument, Enter does not run it yet. The user then types the argument in the same line.
    alice.ctrl('k');
    alice.type_text("/jo");
    alice.press(KeyCode::Enter);
    assert!(alice.screen().contains("› /join"), "{}", alice.screen());
    alice.type_text("Tea");
    alice.press(KeyCode::Enter);
    alice.sees("there is no room #tea");
    alice.confirm();
    assert_eq!(shown_room(&alice), "tea");
    // The client says why the command failed. The switcher stays, which keeps further typing out of this room.
    alice.ctrl('k');
    alice.type_text("/join no good");
    alice.press(KeyCode::Enter);
    assert!(matches!(alice.state.overlay, Overlay::Switcher(_)));
    assert!(alice.state.flash.is_some());
}

#[test]
fn the_switcher_opens_unlisted_rooms_and_users_by_their_full_name() {
    let mut alice = opened(80, 24);
    alice.type_text("#secret-plans");
    assert_eq!(labels(&alice), ["#secret-plans"]);
    alice.press(KeyCode::Enter);
    alice.sees("there is no room #secret-plans");
    alice.confirm();
    assert_eq!(shown_room(&alice), "secret-plans");
    alice.ctrl('k');
    alice.type_text("@zoe");
    assert_eq!(labels(&alice).last(), Some(&"@zoe"));
    alice.press(KeyCode::Enter);
    assert_eq!(shown_room(&alice), "@zoe");
    alice.ctrl('k');
    alice.type_text("? ? ?");
    assert!(alice.screen().contains("nothing has that name"));
    alice.press(KeyCode::Enter);
    assert!(matches!(alice.state.overlay, Overlay::Switcher(_)));
}

#[test]
fn the_selected_entry_stays_selected_when_more_rooms_are_loaded() {
    let mut alice = busy_story(80, 24);
    alice.ctrl('k');
    alice.type_text("g");
    alice.press(KeyCode::Down);
    let chosen = |alice: &TestClient| {
        let Overlay::Switcher(over) = &alice.state.overlay else {
            panic!("it is closed");
        };
        over.list.found[over.list.at].target.clone()
    };
    let before = chosen(&alice);
    receive_rooms(&mut alice);
    assert!(labels(&alice).contains(&"#garden"));
    assert_eq!(chosen(&alice), before);
}

#[test]
fn a_click_opens_an_entry_and_a_click_elsewhere_closes_the_switcher() {
    let click = |alice: &mut TestClient, column, row| {
        alice.handle_event(TuiEvent::Mouse(MouseEvent {
            kind: MouseEventKind::Down(MouseButton::Left),
            column,
            row,
            modifiers: KeyModifiers::NONE,
        }));
    };
    let mut alice = opened(80, 24);
    let list = layout::switcher((80, 24)).list;
    alice.wheel(MouseEventKind::ScrollDown);
    click(&mut alice, list.x + 4, list.y + 2);
    assert_eq!(shown_room(&alice), "日本語の部屋");
    alice.ctrl('k');
    click(&mut alice, 0, 23);
    assert!(matches!(alice.state.overlay, Overlay::None));
    assert_eq!(shown_room(&alice), "日本語の部屋");
}

#[test]
fn the_switcher_underlines_the_matching_letters() {
    let mut alice = opened(80, 24);
    alice.type_text("dpl");
    let buffer = alice.buffer();
    let list = layout::switcher((80, 24)).list;
    let marked = list.rows().next().unwrap().positions();
    let marked: String = marked
        .filter(|at| buffer[*at].modifier.contains(Modifier::UNDERLINED))
        .map(|at| buffer[at].symbol().to_owned())
        .collect();
    assert_eq!(marked, "dpl");
}

#[test]
fn choosing_a_room_in_the_switcher_closes_the_monitoring_pane() {
    let mut alice = busy_story(80, 24).holding(&["stats"]);
    alice.state.me.as_mut().unwrap().admin = true;
    alice.press(KeyCode::F(2));
    alice.ctrl('k');
    alice.type_text("deploys");
    alice.press(KeyCode::Enter);
    assert!(!alice.state.monitor.open);
    assert_eq!(shown_room(&alice), "deploys");
}

#[test]
fn rebound_keys_work_in_the_composer_and_the_switcher() {
    let mut alice = busy_story(80, 24);
    let changes = [
        Rebinding::new("switcher", &["f5"]),
        Rebinding::new("send", &["alt-enter"]),
        Rebinding::new("new-line", &["enter"]),
        Rebinding::new("kill-to-end", &["ctrl-k"]),
    ];
    let changes: Vec<Rebinding> = changes.into_iter().map(Result::unwrap).collect();
    alice.state.keys = Keymap::rebound(&changes).unwrap();
    alice.type_text("text");
    alice.ctrl('a');
    alice.ctrl('k');
    assert!(alice.state.room().unwrap().composer.is_empty());
    alice.type_text("one");
    alice.press(KeyCode::Enter);
    alice.type_text("two");
    alice.alt(KeyCode::Enter);
    let sent = alice.sent_writes();
    assert!(
        matches!(&sent[..], [ClientFrame::Send { text, .. }] if text.as_str() == "one\ntwo"),
        "{sent:?}"
    );
    // In the switcher, Enter accepts the selected entry, even if the user has bound the key to something else in the
    // composer.
    alice.press(KeyCode::F(5));
    alice.type_text("deploys");
    alice.press(KeyCode::Enter);
    assert_eq!(shown_room(&alice), "deploys");
    alice.press(KeyCode::F(1));
    for _ in 0..20 {
        let screen = alice.screen();
        if screen.contains("F5") {
            return;
        }
        alice.press(KeyCode::PageDown);
    }
    panic!("help does not name F5: {}", alice.screen());
}

#[test]
fn hints_name_the_keys_as_they_are_bound() {
    let mut alice = admin_story(120, 24);
    receive_stats(&mut alice, stats(Vec::new(), Vec::new()));
    let changes = [
        ("monitor", "f9"),
        ("help", "f8"),
        ("pane-sort", "w"),
        ("pane-leave", "x"),
    ];
    let changes = changes.map(|(name, key)| Rebinding::new(name, &[key]).unwrap());
    alice.state.keys = Keymap::rebound(&changes).unwrap();
    let screen = alice.screen();
    for hint in ["w sort", "x chat"] {
        assert!(screen.contains(hint), "{screen}");
    }
    alice.press(KeyCode::F(9));
    let screen = alice.screen();
    assert!(screen.contains("write here, F8 for help"), "{screen}");
}

#[test]
fn the_switcher_can_be_drawn_at_every_screen_size() {
    for (columns, rows) in [(0, 0), (1, 1), (3, 4), (10, 3), (39, 6), (300, 100)] {
        let mut alice = opened(columns, rows);
        alice.screen();
        alice.press(KeyCode::Up);
        alice.screen();
        alice.type_text("日本");
        alice.screen();
        alice.handle_event(crate::model::event::TuiEvent::Paste("x".repeat(1000)));
        alice.type_text("x");
        alice.screen();
    }
}

#[test]
fn a_command_may_be_called_by_any_of_its_names() {
    let mut alice = busy_story(80, 24);
    alice.ctrl('k');
    alice.submit("/list");
    let asked = alice.request("list_rooms");
    assert!(asked.is_some(), "/list is /rooms");
    alice.ctrl('k');
    alice.type_text("/r thanks");
    let Overlay::Switcher(_) = &alice.state.overlay else {
        panic!("the switcher is open");
    };
    assert!(alice.screen().contains("/reply"), "{}", alice.screen());
}
