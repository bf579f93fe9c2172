//! Tests the offline copy: how it stays current, and what the screen shows without a server.

mod runbooks;

use chat_client::token_verdict::TokenVerdict;
use chat_protocol::time::DAY;

use super::*;
use crate::model::event::TuiEvent;

fn runbook() -> Message {
    let reactions = [("📌".to_owned(), vec!["bob".to_owned()])].into();
    Message {
        reactions,
        ..message(1, "bob", "Runbook\n1. stop\n2. look\n3. promote db2")
    }
}

fn recent() -> Message {
    message(5, "bob", "all is calm")
}

fn send_copy(alice: &mut TestClient, retention: Option<u32>) {
    let scope = json!({"key": "k", "from": recent().ts, "saved": [{"id": recent().id, "saved_at": 1}], "retention": retention});
    let room = json!({"room": "lobby", "reset": scope, "messages": [runbook(), recent()]});
    alice.answer(
        "offline_copy",
        json!({"type": "offline_copy", "persist": true, "rooms": [room], "since": {"n1-a": 6}}),
    );
}

fn with_copy(retention: Option<u32>) -> TestClient {
    let mut alice = with_oncall_group(vec![recent()]).holding(&["offline_copy"]);
    alice.wait(2);
    send_copy(&mut alice, retention);
    alice
}

#[test]
fn only_a_lasting_refusal_deletes_the_copy() {
    for (code, is_kept) in [("unavailable", true), ("forbidden", false)] {
        let mut alice = with_copy(None);
        alice.hear(json!({"type": "offline_copy_changed"}));
        alice.wait(5);
        alice.refuse("offline_copy", code, "no");
        assert_eq!(alice.state.offline.copy.stamp.is_some(), is_kept, "{code}");
    }
}

#[test]
fn a_private_room_from_which_the_user_was_removed_while_offline_is_cleared() {
    let secret = Message {
        room: "&leads".to_owned(),
        ..runbook()
    };
    let mut alice = with_oncall_group(Vec::new()).holding(&["offline_copy"]);
    alice.hear(json!({"type": "invited", "room": "&leads", "by": "bob"}));
    alice.submit("/join &leads");
    alice.joined("&leads", vec![secret.clone()], false);
    alice.wait(2);
    let scope = json!({"key": "k", "from": secret.ts, "saved": []});
    let room = json!({"room": "&leads", "reset": scope, "messages": [secret]});
    alice.answer(
        "offline_copy",
        json!({"type": "offline_copy", "persist": true, "rooms": [room], "since": {"n1-a": 6}}),
    );
    assert!(alice.state.offline.copy.message(&secret.id).is_some());
    alice.offline();
    alice.submit("written offline");
    alice.online("n1");
    alice.sees("Runbook");

    let refusal = chat_protocol::Refusal::new(chat_protocol::ErrorCode::NoSuchRoom, "no room");
    alice.client_event(ClientEvent::JoinRefused {
        room: RoomRef::parse("&leads").unwrap(),
        error: refusal.into(),
    });
    alice.sees("you are not in &leads any more");
    alice.does_not_see("Runbook");
    assert_eq!(alice.state.index_of("&leads"), None);
    assert!(alice.state.offline.copy.message(&secret.id).is_none());
    alice.press(KeyCode::Esc);
    alice.press(KeyCode::Up);
    assert_eq!(alice.state.composer().text(), "written offline");
}

/// Returns a client that starts with the copy of `before`, and finds no server.
fn restarted(before: &TestClient) -> TestClient {
    let mut client = TestClient::new(80, 24).holding(&["offline_copy", "unread"]);
    client.state.offline.copy = before.state.offline.copy.clone();
    client.offline();
    client.wait(2);
    client
}

#[test]
fn without_a_server_the_room_its_threads_pins_and_saved_messages_are_readable() {
    let mut before = with_copy(None);
    before.receive_message(reply(&recent(), message(6, "ivo", "too calm")));
    let mut alice = restarted(&before);
    alice.wait(180);
    alice.sees("all is calm");
    alice.sees("offline copy from 09:00 (3 min ago)");
    alice.does_not_see("Runbook");
    alice.alt(KeyCode::Char('p'));
    alice.sees("  3. promote db2");
    alice.submit("/saved");
    alice.sees("1 saved");
    alice.submit("/thread");
    alice.sees("too calm");
    assert!(alice.state.rooms[0].read.is_empty());
}

#[test]
fn after_the_outage_the_copy_leaves_the_screen_and_only_changes_are_requested() {
    let mut alice = restarted(&with_copy(None));
    alice.alt(KeyCode::Char('p'));
    alice.online("n1");
    alice.joined("lobby", Vec::new(), false);
    alice.counted(json!([]), 9);
    alice.wait(2);
    let deleted = Message {
        deleted: true,
        text: None,
        ..runbook()
    };
    let asked = alice.answer("offline_copy", json!({"type": "offline_copy", "persist": true, "rooms": [{"room": "lobby", "messages": [deleted]}], "since": {}}));
    assert_eq!(
        (&asked["have"], &asked["since"]),
        (&json!(["k"]), &json!({"n1-a": 6}))
    );
    alice.does_not_see("Runbook");
    alice.press(KeyCode::Esc);
    alice.does_not_see("all is calm");
}

#[test]
fn a_deletion_that_overlaps_the_request_is_not_undone_by_the_answer() {
    let mut alice = with_oncall_group(Vec::new()).holding(&["offline_copy"]);
    alice.wait(2);
    alice.hear(update(&runbook(), 9, "deleted", json!(true)));
    send_copy(&mut alice, None);
    assert_eq!(alice.state.offline.copy.rooms["lobby"].messages, [recent()]);
}

#[test]
fn new_messages_push_out_old_ones_but_not_pinned_or_saved_ones() {
    let mut alice = with_copy(None);
    (6..57).for_each(|n| alice.receive_message(message(n, "bob", "more")));
    let room = &alice.state.offline.copy.rooms["lobby"];
    assert_eq!((room.newest().len(), room.messages.len()), (50, 52));
}

#[test]
fn retention_and_expiry_apply_without_a_server() {
    for (retention, days, stays) in [
        (Some(7), 6, true),
        (Some(7), 8, false),
        (None, 29, true),
        (None, 30, false),
    ] {
        let mut alice = restarted(&with_copy(retention));
        let later = alice.state.now + days * DAY;
        alice.handle_event(TuiEvent::Tick(later));
        assert_eq!(alice.screen().contains("all is calm"), stays, "{days} days");
    }
}

#[test]
fn a_lost_room_or_another_user_removes_the_copy() {
    let causes: [fn(&mut TestClient); 2] = [
        |alice| alice.hear(json!({"type": "expelled", "room": "lobby"})),
        |alice| alice.online_as("bob", "n1"),
    ];
    for cause in causes {
        let mut alice = with_copy(None);
        cause(&mut alice);
        assert!(alice.state.offline.copy.rooms.is_empty());
    }
}

fn hear_verdict(client: &mut TestClient, verdict: TokenVerdict) {
    let uid = crate::test_support::uid("alice");
    client.client_event(chat_client::ClientEvent::Token(uid, verdict));
    client.offline();
    client.wait(10);
}

#[test]
fn another_server_leaves_the_copy_under_a_banner_until_it_is_gone() {
    let mut alice = restarted(&with_copy(None));
    hear_verdict(&mut alice, TokenVerdict::UnknownAccount);
    alice.sees("all is calm");
    alice.sees("this server does not know your account");
    alice.sees("/offline delete");
    alice.offline();
    alice.sees("all is calm");
    alice.does_not_see("does not know your account");
}

#[test]
fn a_failed_sign_in_at_another_server_leads_back_to_the_copy() {
    let mut alice = restarted(&with_copy(None));
    hear_verdict(&mut alice, TokenVerdict::OtherChat);
    alice.submit("/signin ann");
    alice.sees("another account deletes your offline");
    alice.press(KeyCode::Enter);
    let refusal = chat_protocol::Refusal::new(chat_protocol::ErrorCode::Forbidden, "no");
    alice.client_event(chat_client::ClientEvent::NameRefused {
        name: chat_protocol::UserName::parse("ann").unwrap(),
        error: chat_protocol::server::ErrorFrame::from(refusal),
    });
    alice.ctrl('c');
    let retry = chat_client::Command::Retry;
    assert_eq!(alice.take_commands().last(), Some(&retry));
    alice.sees("all is calm");
}

#[test]
fn a_revocation_the_command_or_another_account_takes_the_copy_off_the_screen() {
    let causes: [fn(&mut TestClient); 3] = [
        |alice| hear_verdict(alice, TokenVerdict::Revoked),
        |alice| alice.submit("/offline delete"),
        |alice| alice.online_as("bob", "n1"),
    ];
    for cause in causes {
        let mut alice = restarted(&with_copy(None));
        hear_verdict(&mut alice, TokenVerdict::OtherChat);
        cause(&mut alice);
        assert!(alice.state.offline.copy.rooms.is_empty());
        alice.does_not_see("all is calm");
    }
}

#[test]
fn another_account_at_another_server_sees_no_message_that_was_loaded_before() {
    let mut alice = with_copy(None);
    hear_verdict(&mut alice, TokenVerdict::OtherChat);
    alice.sees("all is calm");
    alice.online_as("bob", "n1");
    alice.does_not_see("all is calm");
}

#[test]
fn a_message_written_before_the_first_session_is_not_sent_as_another_account() {
    let mut alice = restarted(&with_copy(None));
    alice.state.offline.expected_user = Some(crate::test_support::uid("alice"));
    hear_verdict(&mut alice, TokenVerdict::OtherChat);
    alice.submit("db1 is down");
    alice.online_as("bob", "n1");
    assert_eq!(alice.sent_writes(), []);
    assert!(alice.state.outbox.entries[0].failed.is_some());
}

#[test]
fn an_import_makes_the_room_load_again() {
    let mut alice = with_copy(None);
    alice.take_effects();
    alice.hear(json!({"type": "history_changed"}));
    assert_eq!(alice.history_requests().len(), 1);
}

#[test]
fn an_unjoined_room_is_checked_every_five_minutes_even_after_an_error() {
    let mut alice = with_oncall_group(Vec::new()).holding(&["offline_copy"]);
    alice.wait(2);
    let room =
        json!({"room": "ops", "reset": {"key": "k", "from": 0, "saved": []}, "messages": []});
    alice.answer(
        "offline_copy",
        json!({"type": "offline_copy", "persist": true, "rooms": [room], "since": {}}),
    );
    for _ in 0..2 {
        (0..29).for_each(|_| alice.wait(10));
        assert_eq!(alice.request("offline_copy"), None);
        alice.wait(10);
        alice.refuse("offline_copy", "forbidden", "no");
        assert!(alice.state.offline.copy.rooms.is_empty());
    }
}

#[test]
fn the_monitor_does_not_extend_the_copy() {
    let before = with_copy(None);
    let mut alice = restarted(&before);
    alice.state.monitor.is_whole_program = true;
    alice.online("n1");
    alice.wait(5);
    assert_eq!(
        alice.state.offline.copy.stamp,
        before.state.offline.copy.stamp
    );
}

#[test]
fn after_a_restart_mentions_are_recognized_and_can_be_acknowledged() {
    let mut before = with_copy(None);
    let urgent = message(6, "bob", "@oncall help");
    before.receive_message(urgent.clone());
    before.hear(update(&urgent, 7, "reactions", json!({"🚨": ["bob"]})));
    let mut alice = restarted(&before);
    assert!(alice.state.is_named_in(&urgent, true));
    alice.alt(KeyCode::Char('y'));
    assert!(alice.screen().contains("select the page"));
    alice.alt(KeyCode::Char('m'));
    alice.press(KeyCode::Char('a'));
    assert!(alice.state.is_acknowledging(&urgent.id));
}

#[test]
fn a_reader_of_the_copy_stays_in_place_when_servers_come_and_go() {
    let mut before = with_copy(None);
    let messages = Vec::from_iter((6..55).map(|n| message(n, "bob", "more")));
    for message in &messages {
        before.receive_message(message.clone());
    }
    let mut alice = restarted(&before);
    alice.press(KeyCode::PageUp);
    let top = alice.state.rooms[0].top_item().cloned().unwrap();
    alice.online("n1");
    alice.offline();
    alice.wait(2);
    assert_eq!(alice.state.rooms[0].top_item(), Some(&top));
    alice.online("n1");
    alice.joined("lobby", messages, true);
    assert_eq!(alice.state.rooms[0].top_item(), Some(&top));
}

/// Tells the client of a page to `@oncall` in this state.
fn hear_page(alice: &mut TestClient, state: &str) {
    let page = json!({"room": "lobby", "id": recent().id, "from": "bob", "text": "DiskFull",
        "people": [named("alice")], "since": recent().ts, "state": state, "round": 0});
    alice.hear(json!({"type": "urgent_messages", "messages": [page]}));
}

#[test]
fn an_open_page_survives_a_start_without_a_server_and_can_be_acknowledged() {
    let mut before = with_copy(None);
    hear_page(&mut before, "open");
    let mut alice = restarted(&before).holding(&["acknowledge"]);
    alice.sees("URGENT DiskFull");
    alice.submit("/ack");
    alice.does_not_see("URGENT");
    alice.sees("your acknowledgement is not sent yet");
    alice.online("n1");
    assert_eq!(
        alice.request("acknowledge").unwrap()["id"],
        json!(recent().id)
    );
}

#[test]
fn a_page_leaves_the_copy_when_it_ends_or_its_room_is_lost() {
    let causes: [fn(&mut TestClient); 2] = [
        |alice| hear_page(alice, "acknowledged"),
        |alice| alice.hear(json!({"type": "expelled", "room": "lobby"})),
    ];
    for cause in causes {
        let mut before = with_copy(None);
        hear_page(&mut before, "open");
        cause(&mut before);
        restarted(&before).does_not_see("URGENT");
    }
}

#[test]
fn a_snoozed_page_stays_in_the_copy_and_can_be_taken_without_a_server() {
    let mut before = with_copy(None);
    let page = json!({"room": "lobby", "id": recent().id, "from": "bob", "text": "DiskFull", "may_snooze": true,
        "people": [named("alice")], "since": recent().ts, "state": "acknowledged", "round": 0,
        "acknowledged_by": named("alice"), "rings_at": before.state.now + chat_protocol::time::HOUR});
    before.hear(json!({"type": "urgent_messages", "messages": [page]}));
    let mut alice = restarted(&before);
    alice.sees("snoozed by alice until");
    alice.submit("/ack diskfull");
    alice.sees("your acknowledgement is not sent yet");
}
