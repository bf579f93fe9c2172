//! Tests what the client does when the chat was restored from a backup.

use chat_protocol::time::DAY;

use super::*;

fn kept() -> Message {
    message(1, "bob", "promote db1")
}

fn frozen() -> Message {
    message(2, "bob", "deploys are frozen")
}

fn own() -> Message {
    reply(&frozen(), message(3, "alice", "until Monday"))
}

fn restore() -> Value {
    json!({"backup_at": kept().ts, "restored_at": own().ts.just_after(), "had_survivor": false, "from": 0, "kept": {kept().origin.as_str(): kept().seq}})
}

fn send_copy(alice: &mut TestClient, rooms: &[&[Message]], restore: Value) {
    let room = |messages| json!({"room": "lobby", "reset": {"key": "k", "from": 0, "saved": []}, "messages": messages});
    let rooms = Vec::from_iter(rooms.iter().map(room));
    alice.wait(2);
    alice.answer("offline_copy", json!({"type": "offline_copy", "persist": true, "rooms": rooms, "since": {}, "restore": restore}));
}

fn lost_texts(alice: &TestClient) -> Vec<&str> {
    let lost = alice.state.offline.copy.lost.messages.iter();
    lost.filter_map(|it| it.text.as_deref()).collect()
}

/// Returns a client that had all three messages on its screen, and has heard of the restore.
fn after_restore() -> TestClient {
    let mut alice =
        with_oncall_group(vec![kept(), frozen(), own()]).holding(&["offline_copy", "history"]);
    let mut notice = restore();
    notice["type"] = json!("restored");
    alice.hear(notice);
    alice.hear(json!({"type": "history_changed"}));
    alice
}

#[test]
fn lost_messages_leave_the_room_and_stay_readable_in_their_list() {
    let mut alice = after_restore();
    alice.sees("the chat was restored from a backup of");
    alice.does_not_see("deploys are frozen");
    alice.submit("/lost");
    insta::assert_snapshot!(alice.screen());
}

#[test]
fn a_client_that_was_closed_finds_them_in_its_copy_even_if_their_room_is_lost_too() {
    let mut alice = with_oncall_group(Vec::new()).holding(&["offline_copy"]);
    send_copy(&mut alice, &[&[kept(), frozen()]], Value::Null);
    alice.state.offline.copy.drop_room("lobby");
    alice.hear(json!({"type": "offline_copy_changed"}));
    send_copy(&mut alice, &[], restore());
    assert_eq!(lost_texts(&alice), ["deploys are frozen"]);
}

#[test]
fn only_ones_own_are_sent_again_with_their_ids_and_not_as_replies_to_lost_ones() {
    let mut alice = after_restore().holding(&["offline_copy", "history", "send"]);
    alice.submit("/lost resend");
    let sent = Vec::from_iter(
        alice
            .state
            .outbox
            .entries
            .iter()
            .map(|it| (&it.nonce, json!(it.what))),
    );
    assert_eq!(sent.len(), 1);
    assert_eq!(
        (sent[0].0, &sent[0].1["text"], &sent[0].1["reply_to"]),
        (&own().nonce, &json!("until Monday"), &Value::Null)
    );
    assert_eq!(lost_texts(&alice), ["deploys are frozen"]);
}

#[test]
fn a_message_is_no_longer_lost_when_it_comes_back_and_none_stays_for_good() {
    let mut alice = after_restore();
    send_copy(&mut alice, &[&[kept(), frozen()]], Value::Null);
    assert_eq!(lost_texts(&alice), ["until Monday"]);
    let later = own().ts + 31 * DAY;
    alice.state.offline.copy.stamp.as_mut().unwrap().contact = later;
    alice.state.offline.copy.expire(later);
    assert_eq!(lost_texts(&alice), [""; 0]);
}

#[test]
fn the_messages_of_an_erased_person_leave_the_list() {
    let mut alice = after_restore();
    alice.wait(2);
    alice.answer("offline_copy", json!({"type": "offline_copy", "persist": true, "rooms": [], "since": {}, "erased": [frozen().uid]}));
    assert_eq!(lost_texts(&alice), ["until Monday"]);
}

fn serves_backup() -> Value {
    json!({"type": "serves_backup", "from": 0, "until": own().ts, "kept": restore()["kept"]})
}

/// Returns a client whose copy has a message from after the backup, and which has heard these notices.
fn after_notices(notices: &[&Value]) -> TestClient {
    let mut alice = with_oncall_group(Vec::new()).holding(&["offline_copy"]);
    send_copy(&mut alice, &[&[kept(), frozen()]], Value::Null);
    for notice in notices {
        alice.hear(Value::clone(notice));
    }
    alice
}

#[test]
fn while_the_node_serves_a_backup_later_messages_are_listed_until_another_node_brings_them() {
    let mut alice = after_notices(&[&serves_backup()]);
    alice.sees("runs from a backup");
    assert_eq!(lost_texts(&alice), ["deploys are frozen"]);
    alice.wait(15);
    send_copy(&mut alice, &[], Value::Null);
    alice.sees("runs from a backup");
    alice.hear(json!({"type": "offline_copy_changed"}));
    alice.wait(2);
    let since = json!({frozen().origin.as_str(): frozen().seq});
    alice.answer(
        "offline_copy",
        json!({"type": "offline_copy", "persist": true, "rooms": [], "since": since}),
    );
    assert_eq!(lost_texts(&alice), [""; 0]);
    alice.does_not_see("runs from a backup");
}

#[test]
fn a_room_that_the_backup_lacks_is_listed_but_not_one_from_which_the_user_is_removed_later() {
    let backup = serves_backup();
    let expelled = json!({"type": "expelled", "room": "lobby"});
    assert_eq!(
        lost_texts(&after_notices(&[&expelled, &backup])),
        ["deploys are frozen"]
    );
    assert_eq!(
        lost_texts(&after_notices(&[&backup, &expelled, &backup])),
        [""; 0]
    );
}

#[test]
fn a_repeated_notice_brings_no_dismissed_message_back() {
    let mut alice = after_notices(&[&serves_backup()]);
    alice.submit("/lost dismiss");
    alice.hear(serves_backup());
    assert_eq!(lost_texts(&alice), [""; 0]);
}

#[test]
fn lost_messages_follow_their_room_to_a_new_name() {
    let renamed = json!({"type": "expelled", "room": "lobby", "now": "hall"});
    let alice = after_notices(&[&serves_backup(), &renamed]);
    assert_eq!(alice.state.offline.copy.lost.messages[0].room, "hall");
}
