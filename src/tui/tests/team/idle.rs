//! Tests that the client asks only when something has changed, and what it asks after a lost connection.

use std::time::Duration;

use super::*;

#[test]
fn an_idle_client_asks_nothing_until_a_pin_expires() {
    let pinned = message(1, "bob", "the plan");
    let mut alice = in_team(&["lobby"])
        .holding(&["pins"])
        .started(vec![pinned.clone()]);
    alice.answer(
        "pins",
        json!({"type": "pins", "room": "lobby", "messages": [pinned], "more": false}),
    );
    alice.wait(5);
    alice.take_requests();
    for _ in 0..12 {
        alice.wait(5);
        alice.hear(json!({"type": "expired", "before": pinned.ts}));
    }
    assert_eq!(json!(alice.take_requests()), json!([]));

    alice.hear(json!({"type": "expired", "before": pinned.ts.just_after()}));
    assert!(alice.request("pins").is_some());
}

#[test]
fn an_edit_is_counted_again_only_if_it_may_change_a_mention() {
    let mut alice = in_lobby(Vec::new()).holding(&["unread"]);
    alice.hear(json!({"type": "unread_changed"}));
    alice.counted(json!([entry("ops", 0, 0, None)]), 0);
    alice.joined("ops", Vec::new(), false);
    let alert = in_room("ops", message(1, "bob", "disk full"));
    alice.receive_message(alert.clone());
    let edits = [
        ("resolved", false),
        ("@alice?", true),
        ("@alice, again", false),
        ("nobody", true),
    ];
    for (seq, (text, is_counted)) in (2..).zip(edits) {
        alice.hear(with(
            update(&alert, seq, "text", json!(text)),
            "edited",
            json!(alert.ts + Duration::from_micros(seq)),
        ));
        if is_counted {
            alice.counted(json!([entry("ops", 1, 0, Some(&alert))]), seq);
        }
        assert_eq!(alice.request("unread"), None, "{text}");
    }
}

#[test]
fn the_switcher_lists_the_rooms_without_counts_and_follows_them_while_it_is_open() {
    let mut alice = in_lobby(Vec::new()).holding(&["browse_rooms"]);

    alice.ctrl('k');
    let tea = json!({"room": "tea", "topic": "", "total": 1, "private": false, "joined": false, "last": 1, "unread": 0});
    let asked = alice.answer(
        "browse_rooms",
        json!({"type": "rooms_page", "rooms": [tea]}),
    );
    assert_eq!(asked["counts"], "none");
    alice.type_text("te");
    alice.sees("#tea");

    alice.hear(json!({"type": "rooms_changed"}));
    let tennis = with(tea, "room", json!("tennis"));
    alice.answer(
        "browse_rooms",
        json!({"type": "rooms_page", "rooms": [tennis]}),
    );
    alice.sees("#tennis");
}
