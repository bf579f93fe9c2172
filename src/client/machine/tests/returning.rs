//! Tests what the client asks when it comes back, and when.

use super::*;

/// Returns a script that was in `dev` and `ops`, and has a new session.
fn returned() -> ClientHarness {
    let mut harness = ClientHarness::new(&["127.0.0.1:1", "127.0.0.1:2"]);
    harness.open_session();
    for name in ["dev", "ops"] {
        harness.join(name);
        let join = harness.take_written("join");
        harness.respond(&join, room(name, json!({"n1-a": 5}), false));
    }

    harness.apply(Input::Lost("reset".to_owned()));
    harness.clear();
    harness.open_session();
    harness
}

#[test]
fn a_returning_script_joins_all_rooms_at_once_and_reads_a_list_without_counts() {
    let mut harness = returned();
    let asked = harness
        .written
        .iter()
        .map(|line| line.get("room").unwrap_or(&line["type"]));
    assert_eq!(
        Vec::from_iter(asked),
        ["keep_alive", "stats", "dev", "ops", "browse_rooms"]
    );
    let list = harness.take_written("browse_rooms");
    assert_eq!(list["counts"], "none");

    let bob = json!({"room": "@bob", "topic": "", "total": 1, "private": true, "joined": true, "last": 9, "unread": 0});
    harness.clear();
    harness.respond(
        &list,
        json!({"type": "rooms_page", "rooms": [bob], "next": "@bob"}),
    );
    assert_eq!(harness.take_written("browse_rooms")["after"], "@bob");
    assert_eq!(harness.take_written("history")["room"], "@bob");
}

#[test]
fn a_client_that_gets_pongs_waits_for_its_answers_without_a_ping() {
    let mut harness = returned();
    harness.clear();
    for _ in 0..5 {
        harness.advance_time(2_000);
        harness.receive(json!({"type": "pong", "time": 1}));
    }
    assert!(harness.written.is_empty() && harness.events.is_empty());
}

#[test]
fn clients_spread_their_return_after_all_nodes_were_down() {
    let pauses = (0..50).map(|seed| {
        let mut harness = returned();
        harness.machine.rng = Rng::new(seed);
        harness.apply(Input::Lost("refused".to_owned()));
        harness.machine.wake_at_ms() - harness.now.ms
    });
    let pauses = Vec::from_iter(pauses);
    assert!(
        pauses.iter().any(|ms| *ms < 500) && pauses.iter().any(|ms| *ms > 1_500),
        "{pauses:?}"
    );
}

#[test]
fn a_client_dials_the_name_of_a_silent_bridge_again_at_once() {
    for seed in 0..50 {
        let mut harness = ClientHarness::new(&["https://chat.example.org"]);
        harness.machine.rng = Rng::new(seed);
        harness.open_session();
        harness.clear();
        for ms in [connection::SILENCE_MS, connection::PROBE_TIMEOUT_MS, 200] {
            harness.advance_time(ms);
        }
        assert_eq!(harness.dialed, ["https://chat.example.org"]);
    }
}

#[test]
fn the_other_nodes_are_learnt_from_the_first() {
    let mut harness = ClientHarness::new(&["127.0.0.1:1"]);
    harness.open_session();
    let stats = harness.take_written("stats");
    harness.respond(
        &stats,
        json!({"type": "stats", "node": "n1", "server": "chat/0", "uptime_s": 1, "nodes": [
        {"name": "n1", "address": "127.0.0.1:1", "up": true},
        {"name": "n2", "address": "127.0.0.1:2", "up": true}]}),
    );
    harness.apply(Input::Lost("reset".to_owned()));
    assert_eq!(harness.dialed, ["127.0.0.1:1", "127.0.0.1:2"]);
}
