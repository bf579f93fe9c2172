//! Tests how the client reloads its messages after connecting to another node, because that node may have different
//! edits and reactions. The reload must not change anything else on the screen.

use chat_protocol::server::{History, Message, MessageUpdate};
use chat_protocol::{ClientFrame, HistoryRange, Re, ServerFrame, Ts};
use crossterm::event::KeyCode;

use crate::test_support::{TestClient, message, origin};

fn numbered(range: std::ops::Range<u64>) -> Vec<Message> {
    range
        .map(|n| message(n, "bob", &format!("line {n}")))
        .collect()
}

fn with_reaction(n: u64) -> Message {
    let mut loved = message(n, "bob", &format!("line {n}"));
    loved
        .reactions
        .insert("+".to_owned(), vec!["carol".to_owned()]);
    loved
}

/// Loses the connection, and connects to another node. The client has missed no messages meanwhile.
fn change_node(alice: &mut TestClient) {
    alice.hold(&["history"]);
    alice.offline();
    alice.online("n2");
    alice.take_effects();
    let held = alice.state.rooms[0].held.clone();
    alice.rejoin_lobby(held);
}

/// Returns the requests for history, each with its request id, its `before` timestamp and its `limit`.
fn history_requests(alice: &mut TestClient) -> Vec<(i64, Ts, usize)> {
    let asked = alice
        .take_asked()
        .into_iter()
        .filter_map(|asked| match asked {
            (
                re,
                ClientFrame::History {
                    range: HistoryRange::Before(before),
                    limit,
                    ..
                },
            ) => Some((re, before, limit.unwrap())),
            _ => None,
        });
    asked.collect()
}

fn answer(alice: &mut TestClient, re: i64, messages: Vec<Message>, more: bool) {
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

#[test]
fn after_changing_nodes_the_loaded_messages_are_read_again() {
    let mut alice = TestClient::in_lobby(80, 24, numbered(0..3));
    change_node(&mut alice);
    let [(re, before, 3)] = history_requests(&mut alice)[..] else {
        panic!("not asked for the three messages");
    };
    assert_eq!(before, message(2, "bob", "").ts.just_after());
    let mut edited = message(1, "bob", "line 1!");
    edited.edited = Some(edited.ts);
    answer(
        &mut alice,
        re,
        vec![with_reaction(0), edited, message(2, "bob", "line 2")],
        false,
    );
    let screen = alice.screen();
    assert!(
        screen.contains("+ carol") && screen.contains("line 1! (edited)"),
        "{screen}"
    );
    assert_eq!(history_requests(&mut alice), []);
}

#[test]
fn rereading_messages_moves_nothing_on_the_screen_and_counts_none_as_unread() {
    let mut alice = TestClient::in_lobby(80, 24, numbered(0..60));
    alice.press(KeyCode::PageUp);
    change_node(&mut alice);
    let before = alice.message_rows();
    let (re, ..) = history_requests(&mut alice)[0];
    // This page also contains message 60, which the client has missed. The reload skips that message, because the node
    // sends missed messages separately. The client shows message 60 and counts it as unread only after that separate
    // delivery.
    answer(&mut alice, re, numbered(0..61), false);
    assert_eq!(alice.message_rows(), before);
    let room = &alice.state.rooms[0];
    assert_eq!(
        (
            room.new_below,
            room.unread,
            room.timeline.message(&message(60, "bob", "").id)
        ),
        (0, 0, None)
    );
}

#[test]
fn rereading_messages_keeps_deletions_and_the_earlier_position() {
    let mut gone = message(1, "bob", "line 1");
    gone.deleted = true;
    gone.text = None;
    let mut alice = TestClient::in_lobby(
        80,
        24,
        vec![
            message(0, "bob", "line 0"),
            gone,
            message(2, "bob", "line 2"),
        ],
    );
    change_node(&mut alice);
    let (re, ..) = history_requests(&mut alice)[0];
    let mut later = message(0, "bob", "line 0");
    later.ts = message(2, "bob", "").ts.shifted(5);
    answer(
        &mut alice,
        re,
        vec![message(1, "bob", "line 1"), later],
        false,
    );
    let texts: Vec<_> = alice.state.rooms[0]
        .timeline
        .messages_newest_first()
        .map(|m| m.text.clone())
        .collect();
    assert_eq!(
        texts,
        [Some("line 2".to_owned()), None, Some("line 0".to_owned())]
    );
}

#[test]
fn a_change_that_arrives_during_the_rereading_is_not_reverted() {
    let mut alice = TestClient::in_lobby(80, 24, numbered(0..3));
    change_node(&mut alice);
    let (re, ..) = history_requests(&mut alice)[0];
    alice.receive_frame(ServerFrame::MessageUpdate(MessageUpdate {
        room: "lobby".to_owned(),
        id: message(1, "bob", "").id,
        ts: message(9, "bob", "").ts,
        origin: origin(),
        seq: 10,
        text: None,
        edited: None,
        deleted: false,
        reactions: Some(with_reaction(1).reactions),
    }));
    answer(&mut alice, re, numbered(0..3), false);
    assert!(alice.screen().contains("+ carol"), "{}", alice.screen());
}

#[test]
fn the_new_nodes_updates_apply_to_messages_that_it_does_not_have() {
    let mut alice = TestClient::in_lobby(80, 24, numbered(0..3));
    change_node(&mut alice);
    let update = |n: u64, text: Option<&str>| MessageUpdate {
        room: "lobby".to_owned(),
        id: message(n, "bob", "").id,
        ts: message(9, "bob", "").ts,
        origin: origin(),
        seq: 10,
        text: text.map(str::to_owned),
        edited: text.map(|_| message(9, "bob", "").ts),
        deleted: text.is_none(),
        reactions: None,
    };
    alice.receive_frame(ServerFrame::History(History {
        with: None,
        room: "lobby".to_owned(),
        messages: Vec::new(),
        updates: vec![
            update(1, Some("line one")),
            update(2, None),
            update(7, None),
        ],
        more: false,
        since: Some(Default::default()),
    }));
    let texts: Vec<_> = alice.state.rooms[0]
        .timeline
        .messages_newest_first()
        .map(|m| m.text.clone())
        .collect();
    let text = |text: &str| Some(text.to_owned());
    assert_eq!(texts, [None, text("line one"), text("line 0")]);
}

#[test]
fn a_long_history_is_reread_in_pages_starting_with_the_newest() {
    let mut alice = TestClient::in_lobby(80, 24, numbered(0..300));
    change_node(&mut alice);
    let [(re, _, 200)] = history_requests(&mut alice)[..] else {
        panic!("not asked for a page");
    };
    answer(&mut alice, re, numbered(100..300), true);
    let [(re, before, 100)] = history_requests(&mut alice)[..] else {
        panic!("not asked for the rest");
    };
    assert_eq!(before, message(100, "bob", "").ts);
    answer(&mut alice, re, numbered(0..100), true);
    assert_eq!(history_requests(&mut alice), []);
}

#[test]
fn another_node_change_restarts_the_rereading_and_an_error_ends_it() {
    let mut alice = TestClient::in_lobby(80, 24, numbered(0..3));
    change_node(&mut alice);
    let (re, ..) = history_requests(&mut alice)[0];
    alice.client_event(chat_client::ClientEvent::Unanswered { re });
    change_node(&mut alice);
    let (re, ..) = history_requests(&mut alice)[0];
    let refusal = chat_protocol::Refusal::new(chat_protocol::ErrorCode::Internal, "no");
    alice.receive_answer(Some(Re::Number(re)), refusal.into());
    assert_eq!(history_requests(&mut alice), []);
}
