//! Tests the replies and the pinned files in the offline copy.

use chat_protocol::requests::offline_copy::{ALL_FILES_BYTES_MAX, FILE_BYTES_MAX};

use super::*;
use crate::model::files::text_view::NOT_TEXT;
use crate::model::files::{FileEvent, FileJob};

fn pinned(message: Message) -> Message {
    Message {
        reactions: runbook().reactions,
        ..message
    }
}

fn pinned_file(n: u64, size: u64) -> Message {
    let id = message(n, "bob", "").id;
    let hash = "9f2c4e0a7d3b92c68e15f0a4b7d6c392";
    pinned(message(
        n,
        "bob",
        &format!("[{n}.md](https://x/files/{id}/{hash}-{size}/{n}.md)"),
    ))
}

fn copied(messages: &[Message], threads: Value) -> TestClient {
    let mut alice = with_oncall_group(Vec::new()).holding(&["offline_copy", "linked_message"]);
    alice.wait(2);
    let scope = json!({"key": "k", "from": 0, "saved": []});
    let room = json!({"room": "lobby", "reset": scope, "messages": messages, "threads": threads});
    let answer = json!({"type": "offline_copy", "persist": true, "rooms": [room], "since": {}});
    assert_eq!(alice.answer("offline_copy", answer)["threads"], true);
    alice
}

/// Ends the waiting download, and returns the file's name.
fn download(alice: &mut TestClient, result: Result<&str, &str>) -> Option<String> {
    let FileJob::Read(id, link) = alice.state.files.jobs.pop_front()? else {
        return None;
    };
    alice.file_event(FileEvent::Read(
        id,
        result.map(str::to_owned).map_err(str::to_owned),
    ));
    Some(link.name.to_string())
}

fn stored(alice: &TestClient) -> String {
    json!(alice.state.offline.copy).to_string()
}

#[test]
fn a_busy_thread_displaces_neither_the_room_nor_the_correction_of_a_pin() {
    let correction = reply(&runbook(), message(2, "ivo", "db3, not db2"));
    let mut before = copied(&[runbook(), correction, recent()], Value::Null);
    let mut last = recent();
    for n in 6..66 {
        last = reply(&last, message(n, "lena", "more"));
        before.receive_message(last.clone());
    }
    let mut alice = restarted(&before);
    alice.sees("all is calm");
    alice.sees("↳ 60 replies · lena");
    alice.submit("/thread");
    alice.sees("10 older replies are not in the offline copy");

    (66..126).for_each(|n| before.receive_message(message(n, "bob", "later")));
    let mut alice = restarted(&before);
    alice.alt(KeyCode::Char('p'));
    alice.sees("1 reply ·");
    alice.press(KeyCode::Enter);
    insta::assert_snapshot!(alice.screen());
    before.hear(update(&runbook(), 200, "reactions", json!({})));
    assert!(!stored(&before).contains("db3"));
}

#[test]
fn the_replies_to_all_pins_of_a_room_are_limited() {
    let mut messages = Vec::from_iter((0..11).map(|n| pinned(message(n, "bob", "pin"))));
    for n in 0..11 * 51 {
        messages.push(reply(
            &messages[n / 51],
            message(20 + n as u64, "ivo", "step"),
        ));
    }
    let alice = copied(&messages, Value::Null);
    let kept = |at: usize| {
        alice.state.offline.copy.rooms["lobby"]
            .replies_to(&messages[at].id)
            .count()
    };
    assert_eq!([0, 1, 10].map(kept), [0, 50, 50]);
}

#[test]
fn a_pin_or_a_broadcast_asks_for_the_replies_that_are_left_out() {
    let threads = json!({"replies": {recent().id.as_str(): 3}, "roots": {}, "broadcasts": []});
    let pin = update(&recent(), 9, "reactions", json!({"📌": ["bob"]}));
    let broadcast = json!({"type": "reply_broadcast", "room": "lobby", "id": "uidivo.nonce6"});
    for (frame, have) in [(pin, json!(["k"])), (broadcast, json!([]))] {
        let mut alice = copied(&[recent()], threads.clone());
        alice.hear(frame);
        alice.wait(2);
        assert_eq!(alice.request("offline_copy").unwrap()["have"], have);
    }
}

#[test]
fn a_pinned_text_file_is_fetched_despite_a_failure_and_a_large_one_is_marked() {
    let mut before = copied(
        &[pinned_file(1, FILE_BYTES_MAX + 1), pinned_file(2, 10)],
        Value::Null,
    );
    download(&mut before, Err("the connection broke")).unwrap();
    assert_eq!(download(&mut before, Ok("")), None);
    before.wait(5);
    download(&mut before, Ok("patronictl")).unwrap();
    let mut alice = restarted(&before);
    alice.alt(KeyCode::Char('p'));
    alice.press(KeyCode::Char('v'));
    alice.sees("patronictl");
    alice.press(KeyCode::Esc);
    alice.press(KeyCode::Down);
    alice.press(KeyCode::Char('v'));
    insta::assert_snapshot!(alice.screen());
}

#[test]
fn the_text_files_of_the_newest_pins_get_the_budget() {
    let fitting = ALL_FILES_BYTES_MAX / FILE_BYTES_MAX;
    let pins = Vec::from_iter((0..fitting + 2).map(|n| pinned_file(n, FILE_BYTES_MAX)));
    let mut alice = copied(&pins, Value::Null);
    download(&mut alice, Err(NOT_TEXT));
    let names = Vec::from_iter(std::iter::from_fn(|| download(&mut alice, Ok("text"))));
    assert_eq!(
        names,
        Vec::from_iter((1..=fitting).rev().map(|n| format!("{n}.md")))
    );
}

#[test]
fn a_file_goes_with_its_pin_even_during_its_download() {
    let pin = pinned_file(1, 6);
    for frame in [
        update(&pin, 9, "reactions", json!({})),
        update(&pin, 9, "deleted", json!(true)),
        with(
            update(&pin, 9, "text", json!("no file")),
            "edited",
            json!(recent().ts),
        ),
        json!({"type": "expired", "before": recent().ts}),
        json!({"type": "expelled", "room": "lobby"}),
    ] {
        let mut early = copied(std::slice::from_ref(&pin), Value::Null);
        let mut late = early.clone();
        download(&mut early, Ok("secret"));
        assert!(stored(&early).contains("secret"));
        early.hear(frame.clone());
        late.hear(frame.clone());
        download(&mut late, Ok("secret"));
        assert!(
            !(stored(&early) + &stored(&late)).contains("secret"),
            "{frame}"
        );
    }
}

#[test]
fn an_open_file_closes_when_its_reader_loses_the_room() {
    let mut alice = copied(&[pinned_file(1, 6)], Value::Null);
    download(&mut alice, Ok("secret"));
    let mut alice = restarted(&alice);
    alice.alt(KeyCode::Char('p'));
    alice.press(KeyCode::Char('v'));
    alice.hear(json!({"type": "expelled", "room": "&other"}));
    alice.sees("secret");
    alice.hear(json!({"type": "expelled", "room": "lobby"}));
    assert!(!alice.screen().contains("secret"));
}

#[test]
fn a_new_reply_in_an_old_thread_does_not_pass_for_the_whole_thread() {
    let mut before = copied(&[recent()], Value::Null);
    before.receive_message(reply(&runbook(), message(9, "lena", "still broken")));
    let mut alice = restarted(&before);
    alice.submit("/thread");
    alice.sees("still broken");
    alice.sees("the thread's earlier messages are not in the offline copy");
}
