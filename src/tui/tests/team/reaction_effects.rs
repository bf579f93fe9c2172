//! Tests that a reaction which does more than react says so first.

use super::*;

/// Each emoji with its name, and what it does to the message of [`at_paging_reply`].
const SIGNS: [(&str, &str, &str); 3] = [
    ("📌", "pushpin", "pins it for everybody"),
    ("✅", "white_check_mark", "acknowledges the page"),
    ("🚨", "rotating_light", "shows it in the room"),
];

/// Returns a client whose newest message is a reply that pages the user.
fn at_paging_reply() -> TestClient {
    let question = message(1, "ivo", "why does checkout fail?");
    let outage = reply(&question, message(2, "bob", "@oncall the shop is down"));
    let mut alice = with_oncall_group(vec![question, outage.clone()]);
    let page = json!({"room": "lobby", "id": outage.id, "from": "bob", "text": outage.text,
        "people": [named("alice")], "since": outage.ts, "state": "open", "round": 0});
    alice.hear(json!({"type": "urgent_messages", "messages": [page]}));
    alice
}

#[test]
fn the_command_says_what_a_sign_does_and_waits_for_a_second_enter() {
    for (emoji, _, effect) in SIGNS {
        let mut alice = at_paging_reply();
        alice.submit(&format!("/react {emoji}"));
        assert!(alice.state.flash.as_ref().unwrap().text.contains(effect));
        alice.sees("Enter again does it");
        assert_eq!(alice.sent_writes(), []);
        alice.confirm();
        assert_eq!(alice.sent_writes().len(), 1, "{emoji}");
    }
}

#[test]
fn the_picker_says_what_a_sign_does_before_it_is_chosen() {
    for (emoji, name, effect) in SIGNS {
        let mut alice = at_paging_reply();
        alice.alt(KeyCode::Char('m'));
        alice.type_text(&format!("+:{name}:"));
        alice.sees(effect);
        assert_eq!(alice.sent_writes(), []);
        alice.press(KeyCode::Enter);
        assert_eq!(alice.sent_writes().len(), 1, "{emoji}");
    }
}

#[test]
fn a_sign_is_a_plain_reaction_where_it_does_nothing_more() {
    for emoji in ["✅", "🚨"] {
        let mut alice = with_oncall_group(vec![message(1, "bob", "deployed")]);
        alice.submit(&format!("/react {emoji}"));
        assert_eq!(alice.sent_writes().len(), 1, "{emoji}");
    }
}
