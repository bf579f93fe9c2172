//! Tests that what was on the screen is read, and nothing else; and the search over all that the user may read.

use super::*;

fn backlog() -> Vec<Message> {
    (1..=60)
        .map(|n| message(n, "bob", &format!("line {n}")))
        .collect()
}

/// Opens a room with this many unread messages out of 60.
fn behind(alice: &mut TestClient, unread: usize) {
    let messages = backlog();
    alice.hold(&["read_up_to", "read_message"]);
    alice.joined("lobby", messages.clone(), false);
    alice.counted(
        json!([entry(
            "lobby",
            unread as u32,
            0,
            Some(&messages[60 - unread])
        )]),
        61,
    );
}

fn found(messages: &[Message]) -> Value {
    json!({"type": "found", "messages": messages, "more": false, "indexed": true})
}

#[test]
fn each_screen_of_a_backlog_is_read_once() {
    let mut alice = connected(&["lobby"]);
    behind(&mut alice, 60);
    assert_eq!(
        alice.request("read_up_to").unwrap()["id"],
        json!(backlog()[17].id)
    );
    alice.sees("line 18");
    alice.does_not_see("line 19");
    alice.wait(5);
    assert_eq!(alice.request("read_up_to"), None);

    alice.press(KeyCode::PageDown);
    alice.press(KeyCode::PageUp);
    alice.wait(5);
    assert_eq!(
        alice.request("read_up_to").unwrap()["id"],
        json!(backlog()[36].id)
    );
    assert_eq!(alice.request("read_up_to"), None);
    assert!(!alice.has_sent_read());
}

#[test]
fn a_jump_past_unread_messages_reads_its_target_alone() {
    let mut alice = connected(&["lobby"]).holding(&["find"]);
    behind(&mut alice, 60);
    alice.request("read_up_to");
    let target = backlog()[58].clone();
    alice.submit("/search line 59");
    alice.answer("find", found(std::slice::from_ref(&target)));
    alice.press(KeyCode::Enter);
    alice.wait(5);
    alice.sees("line 60");
    assert_eq!(
        alice.request("read_message").unwrap()["id"],
        json!(target.id)
    );
    assert_eq!(alice.request("read_up_to"), None);
    assert!(!alice.has_sent_read());

    alice.press(KeyCode::End);
    assert!(!alice.has_sent_read());
    alice.sees("60 unread ↑ (Alt+U)");
}

#[test]
fn a_mark_as_unread_outlasts_a_restart_in_its_room() {
    let mut alice = with_oncall_group(backlog()).holding(&["mark_unread"]);
    alice.submit("/unread");
    let mut again = TestClient::restarted(80, 24, Vec::new(), &[], None).holding(&["unread"]);
    again.state.device = alice.state.device.clone();
    crate::rooms::membership::open_initial(
        &mut again.state,
        &[RoomRef::parse("lobby").unwrap()],
        None,
    );
    again.online("n1");
    let mut alice = again;
    behind(&mut alice, 1);
    alice.wait(5);
    assert_eq!(alice.counts("lobby"), (1, 0));
    assert!(!alice.has_sent_read());
}

#[test]
fn a_search_names_the_day_in_the_users_zone_and_opens_a_room_that_the_user_has_left() {
    let mut alice = with_oncall_group(Vec::new()).holding(&["find"]);
    alice.state.zone = jiff::tz::TimeZone::fixed(jiff::tz::offset(1));
    alice.submit("/search migration from:me On:2026-11-22");
    let decision = in_room("apollo", message(1, "alice", "Migrations run at night"));
    let request = alice.answer("find", found(std::slice::from_ref(&decision)));
    assert_eq!(
        request["query"],
        "migration from:me after:1795301999999999 before:1795388400000000"
    );

    alice.press(KeyCode::Enter);
    alice.joined("apollo", vec![decision], false);
    alice.sees("10:01▸");
    alice.sees("Migrations run at night");
}
