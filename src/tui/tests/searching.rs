//! Tests how the user searches for messages and goes to a result.

use chat_protocol::server::{ErrorFrame, History, Message};
use chat_protocol::time::DAY;
use chat_protocol::{ErrorCode, HistoryRange, Re, ServerFrame, Ts};
use crossterm::event::{KeyCode, MouseEventKind};
use insta::assert_snapshot;
use serde_json::json;

use crate::model::room::ScrollPosition;
use crate::test_support::{TestClient, message};

/// Returns the client's next search request: its id, its text and its `before` time.
fn search_request(alice: &mut TestClient) -> Option<(Re, String, Option<Ts>)> {
    let request = alice.request("find")?;
    let query = request["query"].as_str()?.to_owned();
    Some((
        Re::Number(request["re"].as_i64()?),
        query,
        request["before"].as_i64().map(Ts),
    ))
}

fn answer(alice: &mut TestClient, re: Re, messages: Vec<Message>, more: bool) {
    alice.hear(
        json!({"type": "found", "re": re, "messages": messages, "more": more, "indexed": true}),
    );
}

fn found() -> Vec<Message> {
    let mut elsewhere = message(
        40,
        "carol",
        "is **disk** sda full, or `disk` sdb? 日本語 👍🏽",
    );
    elsewhere.room = "@carol".to_owned();
    let mut old = message(
        2,
        "bob",
        "a long story about many things that comes to the point late: the disk is what matters here, and it goes on after that for quite a while, so that it has to be cut",
    );
    old.ts -= 400 * DAY;
    vec![elsewhere, message(12, "bob", "the disk is full"), old]
}

fn searched(columns: u16, rows: u16) -> TestClient {
    let mut alice =
        TestClient::in_lobby(columns, rows, vec![message(50, "bob", "now")]).holding(&["find"]);
    alice.submit("/search disk in:#ops");
    let (re, query, before) = search_request(&mut alice).unwrap();
    assert_eq!((query.as_str(), before), ("disk in:#ops", None));
    assert!(alice.screen().contains("searching …"));
    answer(&mut alice, re, found(), true);
    alice
}

#[test]
fn search_results_on_a_narrow_screen_show_author_and_text() {
    assert_snapshot!(searched(40, 12).screen());
}

#[test]
fn search_results_on_a_usual_screen_show_author_and_text() {
    assert_snapshot!(searched(80, 24).screen());
}

#[test]
fn search_results_on_a_wide_screen_show_author_and_text() {
    assert_snapshot!(searched(200, 50).screen());
}

#[test]
fn an_empty_search_explains_how_to_search() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.press(KeyCode::F(3));
    assert_snapshot!(alice.screen());
    alice.press(KeyCode::Esc);
    assert!(!alice.screen().contains("search"));
}

#[test]
fn scrolling_down_the_search_results_loads_older_ones_without_duplicates() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new()).holding(&["find"]);
    alice.submit("/search disk");
    let (re, ..) = search_request(&mut alice).unwrap();
    let page = |range: std::ops::Range<u64>| -> Vec<Message> {
        let page = range
            .rev()
            .map(|n| message(n, "bob", &format!("disk {n}.")));
        page.collect()
    };
    answer(&mut alice, re, page(70..100), true);
    for _ in 0..29 {
        alice.press(KeyCode::Down);
    }
    let (re, _, before) = search_request(&mut alice).unwrap();
    assert_eq!(before, Some(message(70, "bob", "").ts));
    answer(&mut alice, re, page(41..71), false);
    assert_eq!(alice.state.search.list.found.len(), 59);
    for _ in 0..100 {
        alice.press(KeyCode::PageDown);
    }
    assert!(search_request(&mut alice).is_none());
    let screen = alice.screen();
    assert!(
        screen.contains("disk 41.") && screen.contains("59 found"),
        "{screen}"
    );
    alice.wheel(MouseEventKind::ScrollUp);
    assert_eq!(alice.state.search.list.at, 57);
}

/// Returns the only request for history that the client has sent since the last call.
fn page_request(alice: &mut TestClient) -> (i64, HistoryRange) {
    let asked = alice.history_requests();
    assert_eq!(asked.len(), 1, "{asked:?}");
    asked[0].clone()
}

fn history(alice: &mut TestClient, re: i64, messages: Vec<Message>, more: bool) {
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

fn lines(range: std::ops::Range<u64>) -> Vec<Message> {
    let lines = range.map(|n| message(n, "bob", &format!("line {n}.")));
    lines.collect()
}

#[test]
fn pressing_enter_on_a_search_result_shows_the_message_in_its_room() {
    let mut alice = TestClient::new(80, 24).holding(&["find"]);
    alice.online("n1");
    alice.enter_lobby(lines(900..1000), true);
    alice.take_effects();
    alice.submit("/search 500");
    let (re, ..) = search_request(&mut alice).unwrap();
    answer(&mut alice, re, lines(500..501), false);
    alice.take_effects();
    alice.press(KeyCode::Enter);
    let (re, range) = page_request(&mut alice);
    let wanted = message(500, "bob", "");
    assert_eq!(range, HistoryRange::UpTo(wanted.id));
    history(&mut alice, re, lines(350..501), true);
    let (re, range) = page_request(&mut alice);
    assert_eq!(range, HistoryRange::After(wanted.ts));
    history(&mut alice, re, lines(501..680), true);
    let screen = alice.screen();
    let row = screen
        .lines()
        .position(|row| row.contains("line 500."))
        .unwrap();
    assert!((4..12).contains(&row), "{screen}");
    assert!(screen.contains("line 498.") && screen.contains("line 505."));
    assert!(screen.contains("▸") && !screen.contains("line 999."));

    // While the user reads old messages, a new message does not appear on the screen. The End key jumps to it.
    alice.receive_message(message(1000, "carol", "news"));
    assert!(alice.screen().contains("1 new ↓"), "{}", alice.screen());
    alice.press(KeyCode::F(3));
    assert!(alice.screen().contains("1 found"), "{}", alice.screen());
    alice.press(KeyCode::Esc);
    alice.press(KeyCode::End);
    let (re, range) = page_request(&mut alice);
    assert_eq!(range, HistoryRange::Newest);
    history(&mut alice, re, lines(900..1001), true);
    assert!(alice.screen().contains("line 1000."), "{}", alice.screen());
    assert!(!alice.screen().contains("▸"));
}

#[test]
fn a_late_search_jump_is_ignored_if_the_user_has_moved_on() {
    for go_elsewhere in [
        |alice: &mut TestClient| alice.submit("hello"),
        |alice: &mut TestClient| alice.press(KeyCode::PageUp),
        |alice: &mut TestClient| {
            alice.join("ops");
            alice.press(KeyCode::Up);
        },
    ] {
        let mut alice = TestClient::new(80, 24).holding(&["find"]);
        alice.online("n1");
        alice.enter_lobby(lines(900..1000), true);
        alice.take_effects();
        alice.submit("/search 500");
        let (re, ..) = search_request(&mut alice).unwrap();
        answer(&mut alice, re, lines(500..501), false);
        alice.take_effects();
        alice.press(KeyCode::Enter);
        let (re, _) = page_request(&mut alice);
        go_elsewhere(&mut alice);
        let before = alice.screen();
        history(&mut alice, re, lines(350..501), true);
        assert_eq!(alice.screen(), before);
        assert!(alice.state.rooms[0].found.is_none());
    }
}

#[test]
fn a_found_message_that_is_already_loaded_is_shown_without_a_request() {
    let mut alice = TestClient::in_lobby(80, 24, lines(0..80)).holding(&["find"]);
    for wanted in [20, 78] {
        alice.press(KeyCode::F(3));
        alice.ctrl('u');
        alice.type_text(&format!("line {wanted}"));
        alice.press(KeyCode::Enter);
        let (re, ..) = search_request(&mut alice).unwrap();
        answer(&mut alice, re, lines(wanted..wanted + 1), false);
        alice.take_effects();
        alice.press(KeyCode::Enter);
        let pointed = format!("line {wanted}.");
        let screen = alice.screen();
        let found = screen.lines().find(|line| line.contains("▸"));
        assert!(
            found.is_some_and(|line| line.contains(&pointed)),
            "{screen}"
        );
    }
    alice.press(KeyCode::PageUp);
    assert!(matches!(
        alice.state.rooms[0].position,
        ScrollPosition::At { .. }
    ));
    assert!(
        alice
            .history_requests()
            .iter()
            .all(|(_, range)| *range != HistoryRange::Newest)
    );
}

#[test]
fn search_errors_are_shown_in_plain_words() {
    let mut alice = TestClient::in_lobby(60, 20, Vec::new()).holding(&["find"]);
    let mut refused = |code, message: &str| {
        alice.submit("/search before:soon");
        let (re, ..) = search_request(&mut alice).unwrap();
        alice.receive_answer(
            Some(re),
            ServerFrame::Error(ErrorFrame {
                code,
                message: message.to_owned(),
                retry_after_ms: None,
                suggestion: None,
                member: false,
            }),
        );
        let screen = alice.screen();
        alice.press(KeyCode::Esc);
        screen
    };
    let wanted = "field \"query\": before: wants a day, as in 2026-11-01";
    assert!(refused(ErrorCode::BadFrame, wanted).contains("│before: wants a day"));
    assert!(refused(ErrorCode::Unavailable, "x").contains("does not work at the moment"));
    alice.submit("/search gone");
    alice.offline();
    let (Re::Number(re), query, _) = search_request(&mut alice).unwrap() else {
        panic!("the id is no number")
    };
    assert_eq!(query, "gone");
    alice.client_event(chat_client::ClientEvent::Unanswered { re });
    assert!(
        alice.screen().contains("no answer came"),
        "{}",
        alice.screen()
    );
    alice.press(KeyCode::Enter);
    assert!(
        alice.screen().contains("not connected"),
        "{}",
        alice.screen()
    );
    assert_eq!(search_request(&mut alice), None);
}

#[test]
fn a_room_opens_at_a_distant_read_marker() {
    let mut alice = TestClient::new(80, 24);
    alice.return_to_lobby(&lines(0..1000), 600);
    let reading = alice.message_rows();
    assert!(reading[0].contains("── new ──"), "{reading:#?}");
    assert!(reading[1].ends_with("line 600."), "{reading:#?}");
}

#[test]
fn search_dates_are_read_in_the_users_time_zone() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new()).holding(&["find"]);
    alice.state.zone = jiff::tz::TimeZone::fixed(jiff::tz::offset(9));
    // The beginning of 22 November 2026 in Tokyo, in microseconds since the epoch. In UTC it is 15:00 on the day
    // before.
    let begin = 1_795_273_200_000_000_i64;
    for (typed, sent) in [
        ("tea after:2026-11-22", format!("tea after:{}", begin - 1)),
        ("before:2026-11-22 tea", format!("before:{begin} tea")),
        (
            "\"on before:2026-11-22\"",
            "\"on before:2026-11-22\"".to_owned(),
        ),
        ("after:noon  tea", "after:noon  tea".to_owned()),
        (
            "before:2026-11-22T12:00",
            format!("before:{}", begin + 12 * 3_600_000_000),
        ),
        ("Before:2026-11-22", format!("Before:{begin}")),
    ] {
        alice.submit(&format!("/search {typed}"));
        assert_eq!(search_request(&mut alice).unwrap().1, sent);
        assert_eq!(alice.state.search.query, typed);
        alice.press(KeyCode::Esc);
    }
}
