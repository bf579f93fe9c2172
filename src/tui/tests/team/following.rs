//! Tests followed threads.

use super::*;

fn question() -> Message {
    message(1, "alice", "why does checkout fail?")
}

fn looking() -> Message {
    reply(&question(), message(2, "bob", "looking"))
}

fn go_ahead() -> Message {
    reply(&looking(), message(4, "lena", "OK to go ahead?"))
}

fn thread(following: bool, unread: u32) -> Value {
    json!({"type": "thread_state", "room": "lobby", "id": question().id, "from": "alice", "text": question().text,
        "replies": 2, "last": go_ahead().ts, "following": following, "unread": unread, "first_unread": go_ahead().id})
}

fn hear_thread_called(alice: &mut TestClient, reply: Message) {
    alice.receive_message(reply.clone());
    alice.hear(json!({"type": "thread_called", "thread": question().id, "message": reply}));
}

/// Returns a client whose user has asked a question, and has not seen its last reply.
fn with_unread_reply() -> TestClient {
    let mut alice = with_oncall_group(vec![question(), looking(), message(3, "ivo", "lunch?")])
        .holding(&["followed_threads", "thread", "read_thread"]);
    alice.looks_away();
    hear_thread_called(&mut alice, go_ahead());
    alice.answer(
        "followed_threads",
        json!({"type": "followed_threads", "threads": [thread(true, 1)]}),
    );

    alice
}

#[test]
fn a_reply_to_somebody_else_notifies_the_one_who_asked() {
    let mut alice = with_unread_reply();
    assert_eq!(alice.bells(), 1);
    insta::assert_snapshot!(alice.screen());
}

#[test]
fn a_reply_rings_once_and_not_at_all_after_unfollowing() {
    let mut alice = with_oncall_group(vec![question()]).holding(&["follow_thread"]);
    alice.looks_away();
    hear_thread_called(
        &mut alice,
        reply(&question(), message(2, "bob", "@alice looking")),
    );
    alice.wait(5);
    assert_eq!(alice.bells(), 1);

    alice.submit("/unfollow");
    assert_eq!(alice.answer("follow_thread", thread(false, 0))["on"], false);
    alice.receive_message(reply(&question(), message(3, "bob", "found it")));
    assert_eq!(alice.bells(), 0);
}

#[test]
fn the_list_opens_a_thread_and_what_is_seen_there_is_read() {
    let mut alice = with_unread_reply();
    alice.alt(KeyCode::Char('l'));
    alice.handle_event(crate::model::event::TuiEvent::Focus(true));
    alice.answer(
        "followed_threads",
        json!({"type": "followed_threads", "threads": [thread(true, 1)]}),
    );
    insta::assert_snapshot!(alice.screen());

    alice.press(KeyCode::Enter);
    let messages = [question(), looking(), go_ahead()];
    alice.answer("thread", json!({"type": "thread", "room": "lobby", "id": question().id, "messages": messages, "more": false}));
    assert_eq!(
        alice.answer("read_thread", thread(true, 0))["id"],
        json!(go_ahead().id)
    );
    alice.sees("followed (/unfollow)");
    alice.sees("─ new ─");
    alice.does_not_see("in threads");
    assert!(!alice.has_sent_read());
    alice.wait(5);
    assert_eq!(alice.request("read_thread"), None);
}

#[test]
fn the_key_that_marks_as_read_reads_only_the_open_thread() {
    let mut alice = with_unread_reply();
    alice.alt(KeyCode::Char('a'));
    let messages = [question(), looking(), go_ahead()];
    alice.answer("thread", json!({"type": "thread", "room": "lobby", "id": question().id, "messages": messages, "more": false}));
    alice.take_requests();
    alice.alt(KeyCode::Char('r'));
    let read = alice.answer("read_thread", thread(true, 0));
    assert_eq!(read["id"], json!(go_ahead().id));
    assert_eq!(alice.request("mark_read"), None);
    assert_eq!(alice.flash(), "the thread is marked as read");

    alice.hold(&["mark_read"]);
    alice.press(KeyCode::Esc);
    alice.alt(KeyCode::Char('r'));
    assert_eq!(alice.request("mark_read").unwrap()["room"], "lobby");
}

#[test]
fn reading_a_room_with_folded_replies_leaves_them_unread_in_their_thread() {
    let mut alice = with_unread_reply();
    alice.submit("/replies fold");
    alice.handle_event(crate::model::event::TuiEvent::Focus(true));
    alice.wait(2);
    let read = alice.request("read_up_to").unwrap();
    assert_eq!(
        (&read["id"], &read["folded"]),
        (&json!(go_ahead().id), &json!(true))
    );
    assert!(!alice.has_sent_read());
    alice.does_not_see("OK to go ahead?");
    alice.sees("↳ 2 replies · 1 new");
}

#[test]
fn one_key_follows_the_thread_of_the_selected_message() {
    let mut alice = with_oncall_group(vec![question()]).holding(&["thread_state", "follow_thread"]);
    alice.alt(KeyCode::Char('m'));
    alice.press(KeyCode::Char('f'));
    alice.answer("thread_state", thread(false, 0));
    assert_eq!(alice.answer("follow_thread", thread(true, 0))["on"], true);
    insta::assert_snapshot!(alice.flash(), @"you follow this thread: each reply notifies you");
}

#[test]
fn next_unread_opens_a_followed_thread() {
    let mut alice = with_unread_reply();
    alice.alt(KeyCode::Char('a'));
    assert_eq!(alice.request("thread").unwrap()["id"], json!(question().id));
}

/// Delivers a reply as a node does whose notices carry the changes, and returns the types of the requests.
fn requests_after_reply(alice: &mut TestClient, is_message_first: bool) -> Vec<String> {
    alice.wait(5);
    alice.take_requests();
    alice.hold(&["read", "read_up_to", "read_thread"]);
    let mut frames = [
        json!({"type": "thread_called", "thread": question().id, "message": go_ahead(), "state": thread(true, 1)}),
        json!({"type": "unread_changed", "room": "lobby", "reply": go_ahead().id}),
        json!(ServerFrame::NewMessage(go_ahead())),
    ];
    frames.rotate_right(usize::from(is_message_first));
    frames.into_iter().for_each(|it| alice.hear(it));
    alice.wait(2);
    let mut kinds = Vec::from_iter(
        alice
            .take_requests()
            .iter()
            .map(|it| chat_fake_node::kind(it).to_owned()),
    );
    kinds.sort();
    kinds
}

#[test]
fn a_reply_with_its_state_costs_two_requests_in_the_shown_room() {
    for is_message_first in [true, false] {
        for (shows_replies, read, unread_threads) in [(false, "read_up_to", 1), (true, "read", 0)] {
            let mut alice = with_oncall_group(vec![question(), looking()]);
            alice.state.device.shows_replies = shows_replies;
            assert_eq!(
                requests_after_reply(&mut alice, is_message_first),
                [read, "threads"]
            );
            alice.hear(json!({"type": "unread_changed", "room": "lobby", "only_read": true}));
            assert_eq!(alice.state.attention.unread_threads.len(), unread_threads);
            alice.hear(json!({"type": "threads_changed", "state": thread(true, 0)}));
            assert!(
                alice.state.attention.unread_threads.is_empty() && alice.take_requests().is_empty()
            );
        }
    }
}

#[test]
fn a_reply_with_its_state_counts_and_rings_without_a_request_from_another_room() {
    for (is_message_first, count) in [(true, 0), (false, 0), (true, 1), (false, 1)] {
        let mut alice = with_oncall_group(vec![question(), looking()]);
        alice.state.device.shows_replies = count > 0;
        alice.join("ops");
        alice.joined("ops", Vec::new(), false);
        assert_eq!(requests_after_reply(&mut alice, is_message_first), [""; 0]);
        assert_eq!((alice.counts("lobby"), alice.bells()), ((count, count), 1));
        assert_eq!(alice.state.window.title, "(!1) #ops · chat");
        alice.hear(json!({"type": "unread_changed", "room": "lobby", "only_read": true}));
        assert_eq!(alice.request("unread").is_some(), count > 0);
    }
}

#[test]
fn a_reply_in_the_open_thread_is_only_reported_as_read() {
    let mut alice = with_oncall_group(vec![question(), looking()]).holding(&[
        "thread",
        "read_thread",
        "thread_state",
    ]);
    alice.submit("/thread");
    alice.answer("thread", json!({"type": "thread", "room": "lobby", "id": question().id, "messages": [question(), looking()], "more": false}));
    assert_eq!(requests_after_reply(&mut alice, true), ["read_thread"]);
    alice.press(KeyCode::Esc);
    assert!(alice.request("threads").is_some());
}

#[test]
fn reading_the_room_keeps_a_threads_count_and_a_deletion_or_another_device_clears_it() {
    let mut alice = with_unread_reply();
    alice.handle_event(crate::model::event::TuiEvent::Focus(true));
    alice.wait(2);
    alice.receive_message(message(5, "ivo", "pizza"));
    alice.wait(2);
    assert_eq!(alice.state.window.title, "(!1) #lobby · chat");
    alice.sees("↳ 1 new reply to alice");
    for frame in [
        update(&go_ahead(), 9, "deleted", json!(true)),
        json!({"type": "threads_changed", "state": thread(true, 0)}),
    ] {
        let mut alice = alice.clone();
        alice.hear(frame);
        alice.release("followed_threads");
        assert_eq!(alice.state.window.title, "#lobby · chat");
        alice.does_not_see("1 new");
    }
}

#[test]
fn a_mention_in_a_followed_thread_counts_once_in_the_title() {
    let mut alice = with_unread_reply().holding(&["unread"]);
    alice.submit("/replies show");
    alice.looks_away();
    let counts = with(
        entry("lobby", 3, 2, Some(&looking())),
        "in_threads",
        json!(1),
    );
    assert_eq!(alice.counted(json!([counts]), 9)["folded"], false);
    assert_eq!(alice.state.window.title, "(!2 3) #lobby · chat");
}

#[test]
fn a_folded_reply_rings_from_a_room_that_the_user_is_not_in() {
    let mut alice = with_oncall_group(Vec::new()).holding(&["unread"]);
    alice.hear(json!({"type": "mentioned", "message": in_room("ops", looking())}));
    alice.counted(json!([{"room": "ops", "membership": "outside", "count": 0, "mentions": 0, "in_threads": 0, "has_folded": true, "last": 0}]), 9);
    assert_eq!((alice.bells(), alice.listed().len()), (1, 1));
}

#[test]
fn the_open_list_follows_new_replies() {
    let mut alice = with_unread_reply();
    let list = |thread| json!({"type": "followed_threads", "threads": [thread]});
    alice.alt(KeyCode::Char('l'));
    alice.answer("followed_threads", list(thread(true, 1)));
    alice.hear(json!({"type": "threads_changed", "state": thread(true, 2)}));
    let newest = json!({"id": go_ahead().id, "from": "lena", "text": "done"});
    alice.answer(
        "followed_threads",
        list(with(thread(true, 2), "newest_reply", newest)),
    );
    alice.sees("2 new ·");
    alice.sees("↳ lena: done");
}
