//! Tests that the client does nothing that the user did not intend: for example, it must not edit an old message
//! instead of the last one, send a command as a chat message, or mark unseen messages as read.

use chat_client::{ClientEvent, Command};
use chat_protocol::server::{ErrorFrame, History, Message};
use chat_protocol::{ClientFrame, ErrorCode, HistoryRange, Re, RoomRef, ServerFrame};
use crossterm::event::KeyCode;

use super::selecting::{has_row_starting, keys, select};
use crate::model::event::{Effect, TuiEvent};
use crate::model::room::ScrollPosition;
use crate::model::timeline::HistoryEdge;
use crate::test_support::{TestClient, message};

fn lines(range: std::ops::Range<u64>) -> Vec<Message> {
    let from = |n| if n % 2 == 0 { "alice" } else { "bob" };
    let lines = range.map(|n| message(n, from(n), &format!("line {n}.")));
    lines.collect()
}

fn page(alice: &mut TestClient, re: i64, messages: Vec<Message>, more: bool) {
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

/// Returns a client that is scrolled so far back in the history that the newest messages are not loaded.
fn scrolled_back() -> TestClient {
    let mut alice = TestClient::in_lobby(80, 24, lines(0..80));
    for _ in 0..3 {
        alice.press(KeyCode::PageUp);
    }
    alice.state.rooms[0].timeline.newer = HistoryEdge::Requested;
    alice.take_effects();
    alice
}

fn sent_messages(frames: &[ClientFrame]) -> Vec<(String, &str, bool)> {
    let said = frames.iter().filter_map(|frame| match frame {
        ClientFrame::Send {
            room,
            text,
            reply_to,
            ..
        } => Some((room.to_string(), text.as_str(), reply_to.is_some())),
        _ => None,
    });
    said.collect()
}

#[test]
fn commands_about_the_last_message_are_refused_while_reading_older_ones() {
    for command in ["/delete", "/edit no", "/react tada", "/reply yes"] {
        let mut alice = scrolled_back();
        alice.submit(command);
        assert_eq!(alice.sent_writes(), [], "{command}");
        let screen = alice.screen();
        assert!(screen.contains("you are reading further back"));
    }
    let mut alice = scrolled_back();
    alice.press(KeyCode::Up);
    assert!(alice.state.rooms[0].composer.is_idle());
}

#[test]
fn a_command_typed_into_a_reply_is_run_as_a_command() {
    let mut alice = TestClient::in_lobby(80, 24, lines(0..2)).holding(&["thread"]);
    select(&mut alice);
    keys(&mut alice, "r");
    alice.submit("/msg bob the password is tea");
    let written = alice.sent_writes();
    assert_eq!(
        sent_messages(&written),
        [("@=uidbob".to_owned(), "the password is tea", false)]
    );
    let mut alice = TestClient::in_lobby(80, 24, lines(0..2)).holding(&["thread"]);
    select(&mut alice);
    keys(&mut alice, "r");
    alice.submit("//etc/hosts");
    let written = alice.sent_writes();
    assert_eq!(
        sent_messages(&written),
        [("lobby".to_owned(), "/etc/hosts", true)]
    );
}

#[test]
fn messages_behind_the_search_or_help_window_count_as_unread() {
    for key in [3, 1] {
        let mut alice = TestClient::in_lobby(80, 24, lines(0..2));
        alice.press(KeyCode::F(key));
        alice.receive_message(message(3, "bob", "alice: look"));
        assert_eq!(alice.state.rooms[0].mentions, 1);
        assert!(alice.take_effects().contains(&Effect::Bell));
        alice.press(KeyCode::Esc);
        assert_eq!(alice.state.rooms[0].unread, 0);
    }
}

#[test]
fn a_direct_message_that_is_too_long_stays_in_the_input_line() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let line = format!("/msg bob {}", "x".repeat(4_001));
    alice.handle_event(TuiEvent::Paste(line.clone()));
    alice.press(KeyCode::Enter);
    assert_eq!(alice.state.rooms.len(), 1);
    assert_eq!(alice.state.composer().text().trim_end(), line);
}

#[test]
fn the_next_word_does_not_join_the_text_of_a_failed_direct_message() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("/msg #typo some text");
    alice.type_text("next");
    assert_eq!(alice.state.composer().text(), "/msg #typo some text next");
}

#[test]
fn a_guessed_form_of_a_command_does_nothing_else() {
    for line in [
        "/e s/one/two/",
        "/status at lunch --for 1h",
        "/app revoke cron",
        "/group delete dba",
        "/external bob off",
    ] {
        let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "alice", "one")]);
        alice.submit(line);
        assert_eq!(alice.state.composer().text(), line);
    }
}

#[test]
fn a_late_jump_to_a_message_is_ignored_if_the_user_moved_on() {
    let go_elsewhere: [fn(&mut TestClient); 3] = [
        |alice| keys(alice, "k"),
        |alice| alice.alt(KeyCode::Char('u')),
        |alice| {
            alice.join("ops");
            alice.alt(KeyCode::Char('1'));
        },
    ];
    for go_elsewhere in go_elsewhere {
        let mut answer = message(1_000, "bob", "so it was");
        answer.reply_to = Some(message(3, "bob", "").id);
        let mut recent = lines(900..1_000);
        recent.push(answer);
        let mut alice = TestClient::new(80, 24).holding(&["linked_message"]);
        alice.state.device.shows_replies = true;
        alice.online("n1");
        alice.enter_lobby(recent, true);
        select(&mut alice);
        alice.take_effects();
        keys(&mut alice, "o");
        let asked = alice.history_requests();
        let is_it = |range: &HistoryRange| matches!(range, HistoryRange::UpTo(_));
        let (re, _) = asked.iter().find(|(_, range)| is_it(range)).unwrap();
        go_elsewhere(&mut alice);
        page(&mut alice, *re, lines(0..4), false);
        assert!(
            alice.state.rooms[0]
                .timeline
                .message(&message(3, "bob", "").id)
                .is_none()
        );
    }
}

#[test]
fn a_selected_message_is_visible_even_among_many_unsent_ones() {
    let mut alice = TestClient::in_lobby(80, 24, lines(0..5));
    alice.offline();
    for n in 0..60 {
        alice.submit(&format!("waits {n}."));
    }
    select(&mut alice);
    for n in (0..60).rev() {
        has_row_starting(&alice, &format!("waits {n}."));
        keys(&mut alice, "k");
    }
    has_row_starting(&alice, "line 4.");
    for n in 0..60 {
        keys(&mut alice, "j");
        has_row_starting(&alice, &format!("waits {n}."));
    }
}

#[test]
fn a_refused_edit_is_reported_even_while_reading_older_messages() {
    let mut alice = scrolled_back().holding(&["thread"]);
    select(&mut alice);
    keys(&mut alice, "r");
    alice.press(KeyCode::Esc);
    let at = alice.state.rooms[0]
        .timeline
        .messages_newest_first()
        .find(|m| m.from == "alice");
    let id = at.unwrap().id.clone();
    crate::writing::sending::edit(&mut alice.state, id, "no").unwrap();
    let nonce = alice
        .state
        .requests
        .outgoing
        .iter()
        .find_map(|command| match command {
            Command::Write(ClientFrame::Edit { nonce, .. }) => nonce.clone(),
            _ => None,
        });
    alice.client_event(ClientEvent::Failed {
        nonce: nonce.unwrap(),
        error: ErrorFrame {
            code: ErrorCode::Forbidden,
            message: "not yours".to_owned(),
            retry_after_ms: None,
            suggestion: None,
            member: false,
        },
    });
    insta::assert_snapshot!(alice.flash(), @"the edit was rejected: not yours");
}

#[test]
fn a_conversation_read_and_closed_offline_is_marked_as_read_later() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let mut direct = message(1, "bob", "psst");
    direct.room = "@=uidbob".to_owned();
    alice.receive_message(direct);
    alice.offline();
    alice.alt(KeyCode::Char('2'));
    alice.submit("/leave");
    assert_eq!(alice.state.rooms.len(), 1);
    alice.take_effects();
    alice.online("n1");
    let is_marker = |frame: &ClientFrame| {
        matches!(
            frame,
            ClientFrame::Read {
                room: RoomRef::DirectUid(_),
                ..
            }
        )
    };
    assert!(alice.request_id(is_marker).is_some());
}

#[test]
fn a_reaction_on_its_way_can_be_taken_back() {
    let mut alice = TestClient::in_lobby(80, 24, lines(0..2));
    alice.offline();
    alice.submit("/react tada");
    alice.submit("/react tada");
    let written = alice.sent_writes();
    let on = written.iter().filter_map(|frame| match frame {
        ClientFrame::React { on, .. } => Some(*on),
        _ => None,
    });
    assert_eq!(on.collect::<Vec<_>>(), [true, false]);
}

#[test]
fn the_leave_command_accepts_any_spelling_but_refuses_rooms_with_drafts() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.type_text("/etc/hosts is wrong");
    alice.ctrl('k');
    alice.submit("/leave");
    assert_eq!(alice.state.rooms.len(), 1);
    alice.press(KeyCode::Esc);
    assert_eq!(alice.state.composer().text(), "/etc/hosts is wrong");
    alice.ctrl('u');
    alice.submit("/leave #Lobby");
    assert_eq!(alice.state.rooms.len(), 0);
}

#[test]
fn text_deleted_from_one_message_can_be_pasted_into_the_next() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.type_text("for later");
    alice.ctrl('u');
    alice.submit("first this");
    alice.ctrl('y');
    assert_eq!(alice.state.composer().text(), "for later");
}

#[test]
fn selecting_the_newest_message_loads_it_if_necessary() {
    let mut alice = scrolled_back().holding(&["history"]);
    select(&mut alice);
    keys(&mut alice, "G");
    let asked = alice.history_requests();
    let (re, _) = asked
        .iter()
        .find(|(_, range)| *range == HistoryRange::Newest)
        .unwrap();
    page(&mut alice, *re, lines(200..260), true);
    has_row_starting(&alice, "line 259.");
    alice.press(KeyCode::Esc);
    assert_eq!(alice.state.rooms[0].position, ScrollPosition::Newest);
}

#[test]
fn recalling_an_earlier_line_does_not_lose_the_current_draft() {
    let leave: [fn(&mut TestClient); 3] = [
        |alice| alice.press(KeyCode::Down),
        |alice| alice.press(KeyCode::Enter),
        |alice| alice.ctrl('c'),
    ];
    for leave in leave {
        let mut alice = TestClient::in_lobby(80, 24, Vec::new());
        alice.submit("uptime");
        alice.type_text("precious text");
        alice.press(KeyCode::Up);
        assert_eq!(alice.state.composer().text(), "uptime");
        assert!(
            alice.state.composer().snapshot().is_some(),
            "it is kept for the next start"
        );
        leave(&mut alice);
        assert_eq!(alice.state.composer().text(), "precious text");
    }
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("uptime");
    alice.press(KeyCode::Up);
    assert_eq!(
        alice.state.composer().snapshot(),
        None,
        "it is a draft of nothing"
    );
}

#[test]
fn the_q_command_with_a_name_opens_a_conversation_instead_of_quitting() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("/q bob");
    assert!(!alice.take_effects().contains(&Effect::Quit));
    assert_eq!(alice.state.room().unwrap().title(), "@bob");
}

#[test]
fn a_mention_in_a_room_below_the_visible_list_is_indicated() {
    let mut alice = TestClient::in_lobby(90, 12, Vec::new());
    for n in 0..20 {
        alice.join(&format!("room{n}"));
    }
    alice.alt(KeyCode::Char('1'));
    let mut loud = message(3, "bob", "alice?");
    loud.room = "room17".to_owned();
    alice.receive_message(loud);
    let screen = alice.screen();
    let last = screen.lines().nth(10).unwrap();
    assert!(last[..20].contains("↓ !1"), "{screen}");
}

#[test]
fn the_top_row_shows_the_author_of_a_partly_visible_message() {
    let long = "many words that go on and on ".repeat(50);
    let mut alice = TestClient::in_lobby(80, 12, vec![message(1, "bob", &long)]);
    alice.press(KeyCode::PageUp);
    alice.press(KeyCode::PageDown);
    for _ in 0..4 {
        alice.wheel(crossterm::event::MouseEventKind::ScrollUp);
        assert!(
            alice.message_rows()[0].contains("bob"),
            "{}",
            alice.screen()
        );
    }
}

#[test]
fn an_empty_conversation_already_belongs_to_one_user_id() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new()).holding(&["history"]);
    alice.submit("/msg dave");
    let (re, _) = alice.history_requests()[0].clone();
    alice.receive_answer(
        Some(Re::Number(re)),
        ServerFrame::History(History {
            room: "@dave".to_owned(),
            with: Some(chat_protocol::server::OtherSide {
                uid: crate::test_support::uid("dave"),
                here: false,
            }),
            messages: Vec::new(),
            updates: Vec::new(),
            more: false,
            since: None,
        }),
    );
    assert!(
        alice.screen().contains("@dave is offline"),
        "{}",
        alice.screen()
    );
    alice.submit("for you");
    let written = alice.sent_writes();
    assert_eq!(
        sent_messages(&written),
        [("@=uiddave".to_owned(), "for you", false)]
    );
}

#[test]
fn edits_to_a_recalled_line_are_kept() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("uptime");
    alice.type_text("a draft");
    alice.press(KeyCode::Up);
    alice.type_text(" of web2");
    alice.press(KeyCode::Down);
    assert_eq!(alice.state.composer().text(), "uptime of web2");
    alice.ctrl('c');
    assert_eq!(alice.state.composer().text(), "");
    alice.ctrl('z');
    assert_eq!(alice.state.composer().text(), "uptime of web2");
    alice.ctrl('c');
    alice.ctrl('c');
    assert_eq!(alice.state.composer().text(), "a draft");
}

#[test]
fn an_empty_reply_stays_a_reply_while_earlier_lines_are_recalled() {
    let mut alice = TestClient::showing_replies(80, 24, lines(0..2));
    alice.submit("uptime");
    select(&mut alice);
    keys(&mut alice, "kr");
    let purpose = alice.state.composer().purpose.clone();
    alice.press(KeyCode::Up);
    alice.press(KeyCode::Down);
    assert_eq!(alice.state.composer().purpose, purpose);
}

#[test]
fn messages_behind_the_switcher_stay_unread_if_another_room_is_opened() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.join("ops");
    alice.alt(KeyCode::Char('1'));
    alice.ctrl('k');
    alice.receive_message(message(3, "bob", "alice: look"));
    alice.take_effects();
    alice.submit("ops");
    assert_eq!(alice.state.active, 1);
    assert_eq!(alice.state.rooms[0].mentions, 1);
    assert!(!alice.has_sent_read());
}

#[test]
fn a_new_command_replaces_a_refused_one_in_the_input_line() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("/jion ops");
    assert!(alice.screen().contains("> /jion ops"));
    alice.type_text("/join ops");
    assert_eq!(alice.state.composer().text(), "/join ops");
    // If the next typed character is not a slash, the refused command stays in the input line for correction.
    alice.ctrl('u');
    alice.submit("/topci a");
    alice.type_text("b/c");
    assert_eq!(alice.state.composer().text(), "/topci ab/c");
}
