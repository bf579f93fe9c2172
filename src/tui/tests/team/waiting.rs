//! Walks all kinds of entries of the outbox, and checks that the screen shows each as waiting. Also tests edits that
//! cannot be sent as they are.

use super::*;
use crate::model::device_settings::FollowUpKind;
use crate::model::event::{OutboxChange, OutboxContent};

/// The lines that the user types without a connection, and what the screen then shows.
const CASES: [(&[&str], &str); 11] = [
    (&["/ack"], "your acknowledgement is not sent yet"),
    (&["hello"], "hello … sending"),
    (&["/edit ours"], "ours … changing"),
    (&["/delete"], "mine … deleting"),
    (&["/react 👍"], "the plan … adding 👍"),
    (&["/react 👍"], "👍 alice"),
    (&["/react 👍", "/react 👍"], "the plan … removing 👍"),
    (&["/topic tea"], "#lobby  … changing to: tea"),
    (&["/urgent @bob help"], "… sending … nobody is paged yet"),
    (
        &["/thread", "/also done"],
        "… sending … not in the room yet",
    ),
    (
        &["/remind 1h tea", "/msg alice"],
        "… sending … no reminder yet",
    ),
];

const KINDS: usize = 9;

/// Numbers the kinds of everything that waits. A new kind does not compile until it has a number, and so a case.
fn waiting_kinds(alice: &TestClient) -> Vec<usize> {
    let entries = alice
        .state
        .outbox
        .entries
        .iter()
        .map(|own| match &own.what {
            OutboxContent::Message { .. } => 0,
            OutboxContent::Change { change } => match change {
                OutboxChange::Edit { .. } => 1,
                OutboxChange::Delete { .. } => 2,
                OutboxChange::React { .. } => 3,
                OutboxChange::Topic { .. } => 4,
                OutboxChange::Acknowledge { .. } => 5,
            },
        });
    let follow_ups = alice.state.device.follow_ups.iter();
    let follow_ups = follow_ups.map(|follow_up| match follow_up.kind {
        FollowUpKind::Urgent => 6,
        FollowUpKind::Broadcast => 7,
        FollowUpKind::Reminder(_) => KINDS - 1,
    });
    entries.chain(follow_ups).collect()
}

fn mine() -> Message {
    message(1, "alice", "mine")
}

fn with_two_messages() -> TestClient {
    let mut alice = in_lobby(vec![mine(), message(2, "bob", "the plan")]);
    alice.state.me.as_mut().unwrap().member = true;
    alice
}

#[test]
fn everything_that_waits_is_shown_as_waiting() {
    let mut kinds = std::collections::BTreeSet::new();
    for (lines, shown) in CASES {
        let mut alice = with_two_messages();
        let plan = message(2, "bob", "the plan");
        let page = json!({"room": "lobby", "id": plan.id, "from": "bob", "text": plan.text,
            "people": [named("alice")], "since": plan.ts, "state": "open", "round": 0});
        alice.hear(json!({"type": "urgent_messages", "messages": [page]}));
        alice.offline();
        for line in lines {
            alice.submit(line);
        }
        alice.sees(shown);
        kinds.extend(waiting_kinds(&alice));
    }
    assert_eq!(kinds, (0..KINDS).collect());
}

#[test]
fn a_change_is_drawn_at_once_and_labelled_only_when_the_node_is_slow() {
    let mut alice = with_two_messages();
    alice.submit("/react 👍");
    alice.sees("👍 alice");
    alice.does_not_see("adding");
    alice.wait(1);
    alice.sees("… adding 👍");
    alice.submit("/react 👍");
    alice.does_not_see("👍 alice");
    alice.wait(1);
    alice.does_not_see("adding");
}

#[test]
fn an_emptied_edit_is_explained() {
    let mut alice = with_two_messages();
    alice.press(KeyCode::Up);
    alice.ctrl('u');
    alice.press(KeyCode::Enter);
    assert!(alice.flash().starts_with("a message cannot be empty"));
    assert_eq!(alice.sent_writes(), []);
}

#[test]
fn an_edit_asks_before_it_overwrites_each_newer_text() {
    let mut alice = with_two_messages();
    alice.press(KeyCode::Up);
    alice.type_text(" too");
    for (seq, text) in [(8, "from the phone"), (9, "from the tablet")] {
        alice.hear(update(&mine(), seq, "text", json!(text)));
        alice.confirm();
        assert!(alice.flash().contains("edited elsewhere"));
        assert_eq!(alice.sent_writes(), []);
    }
    alice.confirm();
    assert_eq!(json!(alice.sent_writes())[0]["text"], "mine too");
}

/// Edits twice without a connection. The node then has this text.
fn reconnected_after_two_edits(present: &str) -> TestClient {
    let mut alice = with_two_messages().holding(&["linked_message"]);
    alice.offline();
    alice.submit("/edit ours");
    alice.submit("/edit yours");
    alice.online("n1");
    assert_eq!(alice.sent_writes(), []);
    let message = message(1, "alice", present);
    alice.answer(
        "linked_message",
        json!({"type": "linked_message", "message": message}),
    );
    alice
}

#[test]
fn edits_made_offline_are_sent_in_their_order_if_the_message_is_unchanged() {
    let writes = json!(reconnected_after_two_edits("mine").sent_writes());
    assert_eq!([&writes[0]["text"], &writes[1]["text"]], ["ours", "yours"]);
}

#[test]
fn an_edit_made_offline_does_not_overwrite_one_from_another_device() {
    let mut alice = reconnected_after_two_edits("from the phone");
    assert_eq!(alice.sent_writes(), []);
    assert_eq!(alice.state.outbox.entries, []);
    alice.wait(60);
    alice.reads("edited elsewhere meanwhile. You wrote: yours");
}

#[test]
fn the_note_about_a_dropped_edit_waits_for_the_room_to_load_after_a_restart() {
    let mut before = with_two_messages();
    before.offline();
    before.submit("/edit ours");
    let mut alice = in_team(&["lobby"]).holding(&["linked_message"]);
    alice.restore_outbox(&before.state.outbox.entries);
    alice.online("n1");
    let edited = message(1, "alice", "from the phone");
    alice.answer(
        "linked_message",
        json!({"type": "linked_message", "message": edited}),
    );
    alice.enter_lobby(vec![edited], false);
    alice.reads("You wrote: ours");
}

/// Sets two topics without a connection. The room then has this one.
fn rejoined_after_two_topics(present: &str) -> TestClient {
    let mut alice = with_two_messages();
    alice.offline();
    alice.submit("/topic tea");
    alice.submit("/topic coffee");
    alice.node.room("lobby").topic = present.to_owned();
    alice.online("n1");
    assert_eq!(alice.sent_writes(), []);
    alice.rejoin_lobby(chat_protocol::VersionVector::new());
    alice
}

#[test]
fn topics_set_offline_are_sent_in_their_order_if_the_topic_is_unchanged() {
    let writes = json!(rejoined_after_two_topics("").sent_writes());
    assert_eq!(
        [&writes[0]["topic"], &writes[1]["topic"]],
        ["tea", "coffee"]
    );
}

#[test]
fn a_topic_set_offline_does_not_overwrite_a_newer_one() {
    let mut alice = rejoined_after_two_topics("cake");
    assert_eq!(alice.sent_writes(), []);
    assert_eq!(alice.state.outbox.entries, []);
    alice.reads("changed to \"cake\" meanwhile. You wrote: /topic coffee");
}

#[test]
fn an_edit_made_offline_follows_one_that_was_sent_just_before() {
    let mut alice = with_two_messages();
    alice.submit("/edit ours");
    alice.offline();
    alice.submit("/edit yours");
    assert_eq!(alice.sent_writes().len(), 2);
}

#[test]
fn a_list_shows_the_changes_that_wait_for_the_node() {
    for (line, text, label) in [
        ("/edit ours", "ours", "… changing"),
        ("/delete", "mine", "… deleting"),
    ] {
        let mut alice = with_two_messages().holding(&["pins"]);
        alice.submit(line);
        alice.submit("/pins");
        let pins = json!({"type": "pins", "room": "lobby", "messages": [mine()], "more": false});
        alice.answer("pins", pins);
        alice.wait(1);
        alice.sees("1 pinned");
        alice.sees(&format!("  {text}"));
        alice.sees(label);
    }
}
