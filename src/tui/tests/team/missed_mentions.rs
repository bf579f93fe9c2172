//! Tests that the messages from the time of a failover ring, and only once.

use chat_protocol::VersionVector;

use super::*;

/// Returns a client that has moved to another node, and has neither its rooms nor its counts yet.
fn after_failover(missed: &[Message]) -> TestClient {
    let mut alice = in_lobby(Vec::new()).holding(&["unread"]);
    alice.looks_away();
    alice.offline();
    alice.node.fill("lobby", missed, &VersionVector::new());
    alice.online("n2");
    alice.take_effects();
    alice
}

fn count(room: &str, membership: &str, mentions: u32) -> Value {
    json!({"room": room, "membership": membership, "count": mentions, "mentions": mentions, "last": 1})
}

fn bells_within_seconds(alice: &mut TestClient) -> usize {
    alice.wait(3);
    alice.wait(3);
    alice.bells()
}

#[test]
fn a_missed_mention_rings_once_whether_it_or_its_count_comes_first() {
    for is_count_first in [true, false] {
        let missed = message(1, "bob", "@alice n1 hangs");
        let seq = missed.seq;
        let mut alice = after_failover(&[missed]);
        if is_count_first {
            alice.counted(json!([count("lobby", "member", 1)]), seq);
        }
        alice.rejoin_lobby(VersionVector::new());
        if !is_count_first {
            alice.counted(json!([count("lobby", "member", 1)]), seq);
        }
        assert_eq!(bells_within_seconds(&mut alice), 1);
    }
}

#[test]
fn missed_talk_and_a_missed_here_stay_silent() {
    let mut alice = after_failover(&[
        message(1, "bob", "lunch?"),
        message(2, "bob", "@here lunch!"),
    ]);
    alice.rejoin_lobby(VersionVector::new());
    assert_eq!(bells_within_seconds(&mut alice), 0);
}

#[test]
fn a_conversation_that_has_begun_meanwhile_rings_once() {
    let mut alice = after_failover(&[]);
    let mut conversation = count("@bob", "member", 1);
    conversation["people"] = json!([named("bob")]);
    let mut missed = message(1, "bob", "call me");
    alice.counted(json!([conversation]), missed.seq);
    missed.room = "@bob".to_owned();
    alice.hear(json!({"type": "history", "room": "@bob", "messages": [missed], "more": false, "since": {"n1-a": missed.seq}}));
    assert_eq!(bells_within_seconds(&mut alice), 1);
}

#[test]
fn a_missed_mention_in_a_room_that_the_user_is_not_in_rings() {
    let mut alice = after_failover(&[]);
    alice.counted(json!([count("ops", "outside", 1)]), 1);
    assert_eq!(bells_within_seconds(&mut alice), 1);
}

#[test]
fn the_counts_of_a_start_ring_for_nothing() {
    let mut alice = connected(&["lobby"]);
    alice.counted(json!([count("ops", "outside", 1)]), 1);
    assert_eq!(bells_within_seconds(&mut alice), 0);
}

#[test]
fn a_missed_reply_in_a_followed_thread_rings_once_in_any_room() {
    let as_mention = json!([count("ops", "outside", 1)]);
    for (room, counts) in [
        ("lobby", json!([])),
        ("ops", json!([])),
        ("ops", as_mention),
    ] {
        let mut alice = after_failover(&[]).holding(&["followed_threads"]);
        alice.counted(counts, 1);
        let question = message(1, "alice", "may I restart db2?");
        let thread = json!({"room": room, "id": question.id, "from": "alice", "text": question.text,
            "replies": 1, "last": message(2, "bob", "no").ts, "following": true, "unread": 1});
        alice.answer(
            "followed_threads",
            json!({"type": "followed_threads", "threads": [thread]}),
        );
        assert_eq!(bells_within_seconds(&mut alice), 1, "{room}");
    }
}

#[test]
fn a_missed_mention_in_a_followed_thread_rings_once_whether_it_or_its_thread_comes_first() {
    let question = message(1, "alice", "may I restart db2?");
    let mut reply = message(2, "bob", "@alice no");
    reply.reply_to = Some(question.id.clone());
    let thread = json!({"room": "lobby", "id": question.id, "from": "alice", "text": question.text,
        "replies": 1, "last": reply.ts, "following": true, "unread": 1});
    for is_thread_first in [true, false] {
        let mut alice =
            after_failover(&[question.clone(), reply.clone()]).holding(&["followed_threads"]);
        alice.counted(json!([]), 1);
        if !is_thread_first {
            alice.rejoin_lobby(VersionVector::new());
        }
        alice.answer(
            "followed_threads",
            json!({"type": "followed_threads", "threads": [thread]}),
        );
        if is_thread_first {
            alice.rejoin_lobby(VersionVector::new());
        }
        assert_eq!(bells_within_seconds(&mut alice), 1);
    }
}
