//! Tests threads, pins and links.

use crossterm::event::{MouseButton, MouseEventKind};

use super::*;

fn question() -> Message {
    message(1, "bob", "is the db down?")
}

fn answer() -> Message {
    reply(&question(), message(3, "lena", "only the replica"))
}

/// Returns a client in a room with a thread of one reply.
fn with_thread() -> TestClient {
    in_lobby(vec![question(), message(2, "ivo", "lunch?"), answer()]).holding(&[
        "thread",
        "thread_state",
        "read_thread",
    ])
}

fn open_thread(alice: &mut TestClient) {
    alice.alt(KeyCode::Char('t'));
    alice.answer("thread", json!({"type": "thread", "room": "lobby", "id": question().id, "messages": [question(), answer()], "more": false}));
}

#[test]
fn the_first_message_counts_its_replies_as_they_come_and_go() {
    let mut alice = with_thread();
    alice.sees("↳ 1 reply · lena");
    alice.receive_message(reply(&answer(), message(4, "bob", "good")));
    alice.sees("↳ 2 replies");

    alice.hear(update(&answer(), 9, "deleted", json!(true)));
    alice.hear(update(&message(4, "bob", ""), 10, "deleted", json!(true)));
    alice.does_not_see("↳");
}

#[test]
fn the_pane_shows_the_thread_alone_and_replies_to_its_first_message() {
    let mut alice = with_thread();
    open_thread(&mut alice);
    alice.receive_message(message(4, "ivo", "pizza?"));
    let last = reply(&answer(), message(5, "bob", "since when?"));
    alice.receive_message(last);
    alice.sees("since when?");
    alice.does_not_see("lunch?");
    alice.does_not_see("pizza?");

    alice.submit("since noon");
    assert_eq!(
        alice.pending_messages(0)[0].reply_to(),
        Some(&question().id)
    );
}

#[test]
fn on_a_wide_screen_the_room_goes_on_beside_its_thread_and_is_read() {
    let mut alice = with_thread();
    alice.state.window.size = (140, 14);
    open_thread(&mut alice);
    alice.wait(2);
    alice.take_effects();
    alice.receive_message(message(4, "ivo", "pizza?"));
    assert!(alice.has_sent_read());
    assert_eq!(alice.counts("lobby"), (0, 0));
    alice.type_text("a reply that is too long for one row of the thread's half of the screen");
    insta::assert_snapshot!(alice.screen());
}

#[test]
fn the_mouse_scrolls_the_room_beside_a_thread_and_returns_to_it() {
    let mut alice = with_thread();
    alice.state.window.size = (140, 14);
    (4..30).for_each(|n| alice.receive_message(message(n, "ivo", &format!("line {n}"))));
    open_thread(&mut alice);
    alice.wheel(MouseEventKind::ScrollUp);
    alice.sees("line 26");
    alice.does_not_see("line 27");
    alice.wheel(MouseEventKind::Down(MouseButton::Left));
    assert!(alice.state.thread.is_none());
}

#[test]
fn room_and_thread_keep_their_own_drafts() {
    let mut alice = with_thread();
    alice.type_text("for the room");
    open_thread(&mut alice);
    alice.type_text("for the thread");
    alice.press(KeyCode::Esc);
    alice.sees("> for the room");
    assert_eq!(crate::writing::drafts::collect(&mut alice.state).len(), 2);
    open_thread(&mut alice);
    alice.sees("> for the thread");
}

#[test]
fn a_pin_is_counted_in_the_heading_and_removed_from_the_list() {
    let mut alice = in_lobby(vec![question()]).holding(&["unpin"]);

    alice.submit("/pin");
    assert!(
        matches!(&alice.sent_writes()[..], [ClientFrame::React { emoji, on: true, .. }] if emoji == "📌")
    );
    alice.hear(update(
        &question(),
        5,
        "reactions",
        json!({"📌": ["alice"]}),
    ));

    alice.sees("1 pinned (Alt+P)");

    alice.alt(KeyCode::Char('p'));

    alice.press(KeyCode::Char('p'));
    alice.ctrl('y');
    assert_eq!(alice.request("unpin").unwrap()["id"], json!(question().id));
}

#[test]
fn a_copied_link_leads_back_to_its_message() {
    let mut alice = in_lobby(vec![question()]).holding(&["locate"]);
    let located = json!({"type": "located", "room": "lobby", "id": question().id});
    let link = format!("https://chat.example/#message={}", question().id.as_str());
    alice.alt(KeyCode::Char('m'));
    alice.press(KeyCode::Char('c'));
    alice.answer("locate", with(located.clone(), "url", json!(link)));
    assert!(alice.take_effects().contains(&Effect::Copy(link.clone())));

    alice.submit(&format!("/open {link}"));
    assert_eq!(alice.answer("locate", located)["id"], json!(question().id));
    alice.sees("09:01▸");
}

#[test]
fn editing_ends_when_the_message_is_deleted_and_the_text_stays() {
    let own = message(1, "alice", "first try");
    let mut alice = in_lobby(vec![own.clone()]);
    alice.press(KeyCode::Up);
    alice.hear(update(&own, 5, "deleted", json!(true)));
    alice.sees("> first try");
}

#[test]
fn a_reply_stays_marked_as_unread_until_its_thread_is_opened() {
    let mut alice = with_thread();
    alice.hold(&["mark_unread"]);
    open_thread(&mut alice);
    alice.submit("/unread");
    assert_eq!(alice.flash(), "marked as unread, until you open its thread");
}
