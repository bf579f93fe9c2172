//! Tests that replies stay in their threads, and that none which matters is missed.

use super::*;

fn question() -> Message {
    message(1, "bob", "who has the key?")
}

fn answer(n: u64, text: &str) -> Message {
    reply(&question(), message(n, "lena", text))
}

/// Tells alice that she follows the thread, and has not read these replies.
fn tell_unread(alice: &mut TestClient, replies: &[Message]) {
    let state = json!({"room": "lobby", "id": question().id, "from": "bob", "text": "", "replies": replies.len(), "last": 0,
        "following": true, "unread": replies.len(), "first_unread": replies.first().map(|it| &it.id)});
    alice.hear(json!({"type": "threads_changed", "state": state}));
}

fn load_thread(alice: &mut TestClient, replies: &[Message]) {
    let messages = [&[question()], replies].concat();
    alice.answer("thread", json!({"type": "thread", "room": "lobby", "id": question().id, "messages": messages, "more": false}));
}

#[test]
fn a_reply_is_folded_before_the_node_names_its_thread_unless_the_setting_says_otherwise() {
    let mut alice = with_oncall_group(vec![question()]).holding(&["threads"]);
    alice.receive_message(answer(2, "in the vault"));
    alice.sees("↳ 1 reply · lena");
    alice.does_not_see("vault");
    alice.submit("/replies show");
    alice.sees("vault");
}

#[test]
fn unread_replies_to_an_old_message_get_one_line_that_opens_the_thread() {
    let mut alice =
        with_oncall_group(vec![question(), message(2, "ivo", "lunch?")]).holding(&["thread"]);
    alice.looks_away();
    let replies = [answer(3, "in the vault"), answer(4, "top shelf")];
    for reply in &replies {
        alice.receive_message(reply.clone());
    }
    alice.does_not_see("new");
    assert_eq!(alice.counts("lobby"), (0, 0));
    tell_unread(&mut alice, &replies);
    insta::assert_snapshot!(alice.last_rows(2), @"
    09:02    ivo │ lunch?
    09:04        │ ↳ 2 new replies to bob: who has the key?
    ");
    alice.alt(KeyCode::Char('m'));
    alice.press(KeyCode::Enter);
    load_thread(&mut alice, &replies);
    alice.sees("top shelf");
    alice.does_not_see("↱");
}

#[test]
fn a_live_mention_is_pointed_to_and_urgent_replies_and_alarms_are_shown_whole() {
    let mut alice = with_oncall_group(vec![question()]);
    alice.receive_message(answer(2, "@oncall do you?"));
    tell_unread(&mut alice, &[answer(2, "")]);
    alice.sees("↳ 1 new reply (mentions you) in the thread above");
    alice.sees("▎ lena: @oncall do you?");
    tell_unread(&mut alice, &[]);
    alice.does_not_see("mentions you");
    alice.hear(update(
        &answer(2, ""),
        9,
        "reactions",
        json!({"🚨": ["lena"]}),
    ));
    alice.sees("lena │ @oncall do you?");
    alice.receive_message(Message {
        uid: chat_protocol::Uid::parse("alarms").unwrap(),
        ..answer(10, "Nobody has acknowledged")
    });
    alice.sees("Nobody has acknowledged");
}

#[test]
fn a_reply_without_a_first_message_is_shown_once_the_node_says_so() {
    let mut alice = in_team(&["lobby"])
        .holding(&["threads", "linked_message"])
        .started(vec![answer(2, "in the vault")]);
    insta::assert_snapshot!(alice.last_rows(2), @"
    ───────────────────────── Sunday, 22 November 2026 ─────────────────────────
    09:02        │ ↳ 1 reply to an earlier message
    ");
    alice.answer(
        "threads",
        json!({"type": "threads", "room": "lobby", "threads": [], "roots": {}}),
    );
    alice.sees("in the vault");
}

#[test]
fn a_reply_by_command_opens_its_thread_and_is_not_skipped_by_delete() {
    let mut alice =
        with_oncall_group(vec![message(0, "alice", "keep this"), question()]).holding(&["thread"]);
    alice.submit("/reply I do");
    alice.sees("thread in #lobby");
    alice.sees("I do");
    let nonce = alice.pending_messages(0)[0].nonce.clone();
    alice.acknowledge(&nonce, 2);
    alice.press(KeyCode::Esc);
    alice.submit("/delete");
    insta::assert_snapshot!(alice.flash(), @"your last message is in a thread: open the thread first");
}

#[test]
fn a_link_to_a_reply_opens_a_long_thread_at_that_reply() {
    let replies = Vec::from_iter((2..1002).map(|n| answer(n, &format!("reply {n}."))));
    let mut alice = with_oncall_group([&[question()], &replies[..]].concat()).holding(&[
        "locate",
        "read_thread",
        "thread",
    ]);
    alice.sees("↳ 1000 replies");
    alice.submit(&format!("/open #message={}", replies[500].id.as_str()));
    alice.answer(
        "locate",
        json!({"type": "located", "room": "lobby", "id": replies[500].id}),
    );
    load_thread(&mut alice, &replies);
    alice.sees("reply 502.");
    alice.sees("▸");
}

#[test]
fn a_thread_longer_than_the_window_does_not_push_the_room_out() {
    let mut alice = with_oncall_group(
        [question()]
            .into_iter()
            .chain((2..1990).map(|n| answer(n, "more")))
            .collect(),
    );
    (1990..2020).for_each(|n| alice.receive_message(answer(n, "more")));
    alice.sees("bob │ who has the key?");
}

#[test]
fn a_linked_message_is_quoted_until_it_is_deleted() {
    let linked = in_room("ops", question());
    let mut alice = in_team(&["lobby"])
        .holding(&["linked_message"])
        .started(vec![message(
            2,
            "ivo",
            &format!("see #message={}", linked.id.as_str()),
        )]);
    alice.answer(
        "linked_message",
        json!({"type": "linked_message", "message": linked}),
    );
    insta::assert_snapshot!(alice.last_rows(2), @"
    │ ▎ bob in #ops · 22 Nov 09:01
    │ ▎ who has the key?
    ");
    alice.hear(update(&linked, 9, "deleted", json!(true)));
    alice.does_not_see("the key");
}

#[test]
fn a_full_width_sign_mentions_a_known_person_except_in_code() {
    let mut alice = with_oncall_group(Vec::new());
    alice.submit("＠bobさん ＠home `＠bob`");
    assert_eq!(
        alice.pending_messages(0)[0].text(),
        "@bobさん ＠home `＠bob`"
    );
}

#[test]
fn the_marker_is_folded_only_while_it_may_pass_replies() {
    let mut alice = with_oncall_group(vec![question()]).holding(&["read_up_to"]);
    alice.receive_message(answer(2, "in the vault"));
    alice.wait(2);
    alice.refuse("read_up_to", "unavailable", "busy");
    alice.wait(2);
    assert_eq!(
        alice.answer("read_up_to", json!({"type": "done"}))["folded"],
        true
    );
    assert!(!alice.has_sent_read());
    alice.receive_message(message(3, "bob", "lunch?"));
    alice.wait(2);
    assert_eq!(alice.request("read_up_to"), None);
    assert!(alice.has_sent_read());
}

#[test]
fn a_folded_mention_rings_in_the_shown_room_unless_its_thread_is_open() {
    let mut alice = with_oncall_group(vec![question()]).holding(&["thread", "read_thread"]);
    alice.receive_message(answer(2, "@alice?"));
    alice.receive_message(answer(3, "@alice!"));
    alice.wait(3);
    assert_eq!(alice.bells(), 2);
    alice.alt(KeyCode::Char('t'));
    load_thread(&mut alice, &[]);
    alice.receive_message(answer(4, "@alice"));
    alice.wait(3);
    assert_eq!(alice.bells(), 0);
}

#[test]
fn a_pointer_goes_beside_its_thread_and_stays_new_if_nobody_was_looking() {
    let mut alice = with_oncall_group(vec![question()]).holding(&["thread", "read_thread"]);
    alice.state.window.size = (200, 50);
    alice.submit("/thread");
    load_thread(&mut alice, &[]);
    alice.looks_away();
    alice.receive_message(answer(2, "@alice?"));
    tell_unread(&mut alice, &[answer(2, "")]);
    alice.sees("─ 1 reply ─");
    alice.does_not_see("thread above");
    alice.state.close_thread();
    alice.wait(1);
    insta::assert_snapshot!(alice.last_rows(2), @"
    09:02        │ ↳ 1 new reply (mentions you) in the thread above
    │ ▎ lena: @alice?
    ");
}

#[test]
fn also_sends_a_reply_to_the_room_even_if_an_answer_is_lost() {
    let mut alice =
        with_oncall_group(vec![question()]).holding(&["thread", "read_thread", "broadcast_reply"]);
    alice.submit("/also I do");
    assert!(alice.state.outbox.entries.is_empty());
    alice.submit("/thread");
    load_thread(&mut alice, &[]);
    alice.submit("/also I do");
    assert_eq!(alice.request("broadcast_reply"), None);
    let nonce = alice.pending_messages(0)[0].nonce.clone();
    alice.acknowledge(&nonce, 2);
    alice.lose("broadcast_reply");
    alice.wait(2);
    let asked = alice.answer("broadcast_reply", json!({"type": "done"}));
    let mut in_room = alice.clone();
    in_room.press(KeyCode::Esc);
    in_room.sees("I do (also sent to the room)");
    in_room.submit("/also");
    assert_eq!(in_room.request("broadcast_reply"), None);
    alice.submit("/also");
    assert_eq!(
        alice.refuse("broadcast_reply", "forbidden", "")["id"],
        asked["id"]
    );
    alice.sees("was sent, but only to its thread");
}

#[test]
fn a_reply_that_was_also_sent_to_the_room_is_not_folded() {
    let found = answer(2, "found it");
    let mut alice = with_oncall_group(vec![question()]).holding(&["threads"]);
    alice.receive_message(found.clone());
    let mut live = alice.clone();
    live.hear(json!({"type": "reply_broadcast", "room": "lobby", "id": found.id}));
    assert!(live.request("unread").is_some());
    alice.answer("threads", json!({"type": "threads", "room": "lobby", "threads": [], "roots": {found.id.as_str(): question().id}, "broadcasts": [found.id]}));
    for client in [alice, live] {
        client.sees("found it (also sent to the room)");
    }
}
