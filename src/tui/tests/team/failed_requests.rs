//! Tests requests whose answer is lost, and those that the node rejects or does not know.

use super::*;
use crate::model::state::asking::CONNECTION_LOST;

/// Commands whose user waits for the answer, each with its request.
const AWAITED: &[(&str, &str)] = &[
    ("/health", "health"),
    ("/2fa", "second_factor"),
    ("/team", "team"),
    ("/status on call", "profile"),
    ("/room archived", "archived_rooms"),
    ("/external", "external_members"),
    ("/invite @ivo", "add_member"),
    ("/favourite", "preferences"),
    ("/msg bob,ivo", "conversation"),
    ("/readall", "mark_read"),
    ("/mentions", "mentions"),
    ("/saved", "saved"),
    ("/threads", "followed_threads"),
    ("/files", "room_files"),
];

fn after(command: &str, held: &[&str]) -> TestClient {
    let mut alice = with_oncall_group(vec![message(1, "bob", "hello")]);
    alice.state.window.size = (160, 24);
    alice.hold(held);
    alice.submit(command);
    alice
}

#[test]
fn the_user_is_told_of_a_lost_answer() {
    for (command, kind) in AWAITED {
        let mut alice = after(command, &[kind]);
        alice.lose(kind);
        alice.sees(CONNECTION_LOST);
    }
}

#[test]
fn the_user_is_told_of_a_refusal_and_of_a_node_that_is_too_old() {
    for (command, kind) in AWAITED {
        for (code, shown) in [("forbidden", "not today"), ("unknown_type", "too old")] {
            let mut alice = after(command, &[kind]);
            alice.refuse(kind, code, "not today");
            alice.sees(shown);
        }
    }
}

#[test]
fn a_command_that_the_node_rejects_returns_to_the_composer_with_the_reason() {
    let pause = ("/pause monitor 25h db1", "admin_change");
    for (command, kind) in AWAITED.iter().chain([&pause]) {
        let mut alice = after(command, &[kind]);
        alice.refuse(kind, "forbidden", "not today");
        // A list shows the reason itself.
        if !alice.state.has_dialog() {
            alice.wait(60);
            alice.sees("not today");
            assert_eq!(alice.state.composer().text().trim_end(), *command);
        }
    }
}

#[test]
fn a_rejected_command_does_not_replace_what_the_user_has_typed_since() {
    let mut alice = after("/pause monitor 25h", &["admin_change"]);
    alice.type_text("hello");
    alice.refuse("admin_change", "forbidden", "not today");
    assert_eq!(alice.state.composer().text(), "hello");
}

#[test]
fn a_list_whose_second_page_is_lost_is_not_shown_as_complete() {
    let mut alice = after("/room archived", &["archived_rooms"]);
    alice.answer(
        "archived_rooms",
        json!({"type": "rooms_page", "rooms": [], "next": "m"}),
    );
    alice.lose("archived_rooms");
    insta::assert_snapshot!(alice.flash(), @"the connection was lost before the answer came");
    alice.does_not_see("no room is archived");
}

#[test]
fn a_lost_answer_that_nobody_waits_for_is_not_reported() {
    let kinds = [
        "preferences",
        "groups",
        "followed_threads",
        "urgent_messages",
        "notify",
        "team",
        "pins",
    ];
    let mut alice = in_team(&["lobby"])
        .holding(&kinds)
        .started(vec![message(1, "bob", "hello")]);
    for kind in kinds {
        alice.lose(kind);
        alice.does_not_see(CONNECTION_LOST);
    }
}

#[test]
fn a_node_that_answers_with_another_frame_counts_as_too_old() {
    // `/team` makes one of several requests, and shows whatever answers it.
    for (command, kind) in AWAITED.iter().filter(|(_, kind)| *kind != "team") {
        let mut alice = after(command, &[kind]);
        alice.answer(kind, json!({"type": "ok"}));
        alice.sees("too old");
    }
}
