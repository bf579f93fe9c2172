//! Tests the node's counts, mentions, and where a room opens.

use chat_protocol::server::History;
use chat_protocol::{HistoryRange, Re};

use super::*;
use crate::model::event::TuiEvent;

fn numbered(numbers: std::ops::RangeInclusive<u64>) -> Vec<Message> {
    numbers
        .map(|n| message(n, "bob", &format!("line {n}.")))
        .collect()
}

/// Returns a client that shows the lobby and has joined `ops`, where nothing is unread.
fn with_ops() -> TestClient {
    let mut alice = in_lobby(Vec::new()).holding(&["unread"]);
    alice.hear(json!({"type": "unread_changed"}));
    alice.counted(json!([entry("ops", 0, 0, None)]), 1);
    alice.joined("ops", Vec::new(), false);
    alice
}

#[test]
fn the_shown_room_is_joined_first_and_the_others_load_little() {
    let mut alice = connected(&["lobby", "dev"]);
    alice.counted(json!([entry("ops", 1000, 2, None)]), 1);
    assert_eq!(
        joins(alice.take_commands()),
        [("lobby", 100), ("dev", 1), ("ops", 1)].map(|(room, limit)| (room.to_owned(), limit))
    );
    alice.sees("!2 999+");

    alice.joined("lobby", Vec::new(), false);

    assert_eq!(alice.listed(), ["#dev", "#lobby", "#ops"]);
    assert!(alice.request("add_member").is_none());
}

#[test]
fn a_refused_count_is_reported_unless_the_user_only_has_to_sign_in() {
    let refused = |code: &str| {
        let mut alice = connected(&["lobby"]);
        let error = json!({"type": "error", "code": code, "message": "not for you"});
        alice.answer("unread", error);
        alice
    };
    refused("bad_frame").sees("does not count unread messages");
    refused("forbidden").does_not_see("does not count unread messages");
}

#[test]
fn live_messages_are_added_to_the_count_unless_it_includes_them() {
    let mut alice = with_ops();
    alice.hear(json!({"type": "unread_changed", "room": "ops"}));
    for n in 1..=3 {
        alice.receive_message(in_room("ops", message(n, "bob", "hello")));
    }
    alice.counted(
        json!([entry("ops", 40, 1, None)]),
        message(2, "bob", "").seq,
    );
    assert_eq!(alice.counts("ops"), (41, 1));
}

#[test]
fn mentions_of_many_people_count_and_ring() {
    let mentions = [
        message(1, "bob", "@here look"),
        message(1, "bob", "@everyone"),
    ];
    for mention in mentions {
        let mut alice = with_ops();
        alice.receive_message(in_room("ops", mention));
        assert_eq!(alice.counts("ops"), (1, 1));
        assert!(alice.take_effects().contains(&Effect::Bell));
    }
}

#[test]
fn edits_make_the_node_count_again_with_one_request_at_a_time() {
    let mut alice = with_ops();
    let said = in_room("ops", message(1, "bob", "hey"));
    alice.receive_message(said.clone());
    alice.hear(update(&said, 3, "text", json!("hey @here")));
    alice.hear(update(&said, 4, "text", json!("hey @alice")));
    let request = alice.counted(json!([entry("ops", 1, 0, Some(&said))]), 3);
    assert_eq!(request["room"], "ops");
    alice.counted(json!([entry("ops", 1, 1, Some(&said))]), 4);
    assert_eq!(alice.counts("ops"), (1, 1));
    assert!(alice.request("unread").is_none());
}

#[test]
fn a_room_opens_at_its_first_unread_message_and_is_read_at_its_end() {
    let mut alice = connected(&["lobby"]);
    let all = numbered(1..=90);
    alice.joined("lobby", all.clone(), false);
    alice.counted(json!([entry("lobby", 61, 0, Some(&all[29]))]), 91);
    let rows = alice.message_rows();
    assert!(
        rows[0].contains("─ new ─") && rows[1].contains("line 30."),
        "{rows:#?}"
    );
    alice.sees(&format!("{} new ↓", 61 - (rows.len() - 1)));
    let last_shown = &all[29 + rows.len() - 2];
    assert_eq!(
        alice.request("read_up_to").unwrap()["id"],
        json!(last_shown.id)
    );
    assert!(!alice.has_sent_read());

    for _ in 0..3 {
        alice.press(KeyCode::PageDown);
    }
    assert!(alice.has_sent_read());
    assert_eq!(alice.counts("lobby"), (0, 0));
}

#[test]
fn a_first_unread_message_that_is_far_back_is_loaded() {
    let mut alice = connected(&["lobby"]);
    let all = numbered(1..=500);
    alice.joined("lobby", all[400..].to_vec(), true);
    alice.counted(json!([entry("lobby", 400, 0, Some(&all[100]))]), 501);
    let (re, range) = alice.history_requests().remove(0);
    assert_eq!(range, HistoryRange::UpTo(all[100].id.clone()));
    let messages = all[..=100].to_vec();
    let re = Some(Re::Number(re));
    alice.receive_answer(
        re,
        ServerFrame::History(History {
            room: "lobby".to_owned(),
            messages,
            updates: Vec::new(),
            more: false,
            since: None,
            with: None,
        }),
    );
    alice.sees("─ new ─");
    alice.sees("line 101.");
    alice.sees("399 new ↓");
    assert_eq!(
        alice.request("read_up_to").unwrap()["id"],
        json!(all[100].id)
    );
    assert!(!alice.has_sent_read());
}

#[test]
fn what_came_while_the_window_was_behind_others_is_not_skipped() {
    let mut alice = in_lobby(numbered(1..=3)).holding(&["read_up_to"]);
    alice.handle_event(TuiEvent::Focus(false));
    numbered(4..=60)
        .into_iter()
        .for_each(|message| alice.receive_message(message));
    alice.handle_event(TuiEvent::Focus(true));
    alice.sees("line 4.");
    assert_eq!(alice.counts("lobby"), (57, 0));
}

#[test]
fn an_answer_from_before_the_reading_does_not_bring_the_count_back() {
    let mut alice = with_ops();
    let said = in_room("ops", message(1, "bob", "hey"));
    alice.receive_message(said.clone());
    alice.hear(json!({"type": "unread_changed", "room": "ops"}));
    alice.submit("/next");
    alice.alt(KeyCode::Char('1'));
    alice.counted(json!([entry("ops", 1, 0, Some(&said))]), 2);
    assert_eq!(alice.counts("ops"), (0, 0));
}

#[test]
fn a_room_marked_as_unread_stays_so_until_the_user_comes_back() {
    let mut alice = with_ops().holding(&["mark_unread"]);
    let said = message(1, "bob", "for later");
    alice.receive_message(said.clone());
    alice.alt(KeyCode::Char('m'));
    alice.press(KeyCode::Char('u'));
    assert_eq!(
        alice.answer("mark_unread", json!({"type": "done"}))["id"],
        json!(said.id)
    );
    assert!(alice.has_sent_read());
    alice.hear(json!({"type": "unread_changed", "room": "lobby"}));
    alice.counted(json!([entry("lobby", 1, 0, Some(&said))]), 2);
    alice.wait(5);
    alice.alt(KeyCode::Char('2'));
    assert!(!alice.has_sent_read());
    assert_eq!(alice.counts("lobby"), (1, 0));

    alice.wait(2);
    alice.alt(KeyCode::Char('1'));
    assert!(alice.has_sent_read());
}

#[test]
fn a_mark_from_another_device_is_not_read_away() {
    let said = message(1, "bob", "for later");
    let mut alice = in_lobby(vec![said.clone()]).holding(&["unread"]);
    alice.hear(json!({"type": "unread_changed", "room": "lobby"}));
    alice.counted(json!([entry("lobby", 1, 0, Some(&said))]), 2);
    alice.wait(5);
    assert!(!alice.has_sent_read());
}

fn mentioned_in_dev() -> TestClient {
    let mut alice = in_lobby(Vec::new()).holding(&["unread"]);
    let mention = in_room("dev", message(1, "bob", "@alice?"));
    alice.hear(json!({"type": "mentioned", "message": mention}));
    alice.counted(
        json!([with(
            entry("dev", 1, 1, Some(&mention)),
            "membership",
            json!("outside")
        )]),
        2,
    );
    alice
}

#[test]
fn a_mention_in_another_room_rings_and_opening_the_room_joins_it() {
    let mut alice = mentioned_in_dev();
    let (effects, commands) = alice.take_output();
    assert!(effects.contains(&Effect::Bell));
    assert_eq!(joins(commands), []);

    alice.alt(KeyCode::Char('a'));
    assert_eq!(joins(alice.take_commands()), [("dev".to_owned(), 100)]);
    alice.joined("dev", Vec::new(), false);
    assert_eq!(alice.request("add_member").unwrap()["room"], "dev");
}

#[test]
fn a_mention_in_another_room_can_be_dismissed() {
    let mut alice = mentioned_in_dev().holding(&["mark_read"]);
    alice.submit("/read dev");
    assert_eq!(alice.request("mark_read").unwrap()["room"], "dev");
    assert_eq!(alice.listed(), ["#lobby"]);
}

#[test]
fn the_list_of_mentions_reads_past_empty_pages_and_leads_to_the_message() {
    let mut alice = in_lobby(Vec::new()).holding(&["mentions"]);
    let mention = in_room("dev", message(1, "bob", "@alice \x1b[31mlook"));
    alice.alt(KeyCode::Char('i'));
    alice.answer(
        "mentions",
        json!({"type": "mentions", "messages": [], "unread": [], "next": 5}),
    );
    let request = alice.answer(
        "mentions",
        json!({"type": "mentions", "messages": [mention], "unread": [mention.id]}),
    );
    assert_eq!(request["before"], 5);
    alice.sees("bob in #dev");
    alice.does_not_see("\x1b");

    alice.press(KeyCode::Enter);
    alice.joined("dev", vec![mention], false);
    alice.sees("09:01▸");
}
