//! Tests the client with servers that answer, but are slow, cut off or unable to store.

use chat_protocol::health::Fitness;

use super::*;
use crate::event::Scouting;
use crate::machine::fitness::{CONFIRM_AFTER_MS, LOOK_PAUSE_MAX_MS};

fn server(address: &str, fitness: Fitness) -> Reached {
    Reached {
        address: address.to_owned(),
        fitness,
        machines: 2,
    }
}

impl ClientHarness {
    fn with_all_answered() -> ClientHarness {
        let mut harness = ClientHarness::in_lobby();
        harness.machine.pending_requests.clear();
        harness
    }

    /// Returns what the client does about its server's fitness.
    fn step(&mut self, input: Input) -> Vec<&'static str> {
        let effects = self.machine.update(self.now, input).into_iter();
        let name = |effect| match effect {
            Effect::Scout(Scouting::Look) => Some("look"),
            Effect::Scout(Scouting::Confirm) => Some("confirm"),
            Effect::Move => Some("move"),
            Effect::Tell(ClientEvent::Frame(told))
                if matches!(told.frame, ServerFrame::Fitness { .. }) =>
            {
                Some("tell")
            }
            Effect::HangUp => Some("hang up"),
            _ => None,
        };
        effects.filter_map(name).collect()
    }

    fn hears(&mut self, frame: Value) -> Vec<&'static str> {
        let frame = Response::decode(&frame.to_string()).unwrap();
        self.step(Input::Frame(Box::new(frame)))
    }

    fn is_told(&mut self, state: &str) -> Vec<&'static str> {
        self.hears(json!({"type": "fitness", "state": state}))
    }

    fn finds(&mut self, fitness: Fitness) -> Vec<&'static str> {
        self.step(Input::Scouted(Some(server("127.0.0.1:2", fitness))))
    }

    fn pong_after(&mut self, ms: u64) -> Vec<&'static str> {
        self.now.ms += ms;
        self.hears(json!({"type": "pong", "time": 0}))
    }
}

#[test]
fn the_client_moves_after_two_looks_and_takes_new_messages_along() {
    let mut harness = ClientHarness::with_all_answered();
    assert_eq!(harness.is_told("isolated"), ["tell", "look"]);
    assert!(harness.finds(Fitness::Minority).is_empty());
    harness.send("hello", "one");
    assert!(!harness.has_written("send"));
    assert!(harness.pong_after(CONFIRM_AFTER_MS - 1).is_empty());
    assert_eq!(harness.pong_after(1), ["confirm"]);
    assert_eq!(harness.finds(Fitness::Minority), ["hang up", "move"]);
}

#[test]
fn the_client_stays_connected_while_all_servers_are_equally_slow() {
    let mut harness = ClientHarness::with_all_answered();
    harness.send("hello", "one");
    assert_eq!(harness.is_told("stalled"), ["look"]);
    // The other server notices its stall a moment later.
    harness.finds(Fitness::Fit);
    assert_eq!(harness.pong_after(CONFIRM_AFTER_MS), ["confirm"]);
    assert_eq!(harness.finds(Fitness::Stalled), ["tell"]);
    for _ in 0..6 {
        assert_eq!(harness.pong_after(LOOK_PAUSE_MAX_MS), ["look"]);
        assert!(harness.finds(Fitness::Stalled).is_empty());
    }
    assert_eq!(harness.is_told("fit"), ["tell"]);
    assert!(harness.pong_after(ANSWER_TIMEOUT_MS - 1).is_empty());
    assert_eq!(harness.pong_after(1), ["hang up"]);
}

#[test]
fn a_server_that_recovers_during_the_search_keeps_its_client() {
    let mut harness = ClientHarness::with_all_answered();
    harness.is_told("stalled");
    harness.finds(Fitness::Fit);
    assert_eq!(harness.pong_after(CONFIRM_AFTER_MS), ["confirm"]);
    harness.is_told("fit");
    assert!(harness.finds(Fitness::Fit).is_empty());
    assert!(harness.pong_after(LOOK_PAUSE_MAX_MS).is_empty());
}

#[test]
fn each_machine_of_a_name_gets_its_turn_before_the_client_pauses() {
    let mut harness = ClientHarness::new(&["https://chat.test"]);
    for dials_at_once in [true, false] {
        harness.clear();
        harness.step(Input::Reached(server("https://chat.test", Fitness::Fit)));
        harness.apply(Input::Lost("reset".to_owned()));
        assert_eq!(!harness.dialed.is_empty(), dials_at_once);
    }
}

#[test]
fn a_long_answer_may_arrive_as_slowly_as_it_needs() {
    let mut harness = ClientHarness::in_lobby();
    harness.join("dev");
    for _ in 0..30 {
        harness.advance_time(SILENCE_MS);
        harness.machine.note_bytes(harness.now.ms);
    }
    assert!(harness.is_online());
    harness.advance_time(SILENCE_MS);
    harness.advance_time(PROBE_TIMEOUT_MS);
    assert!(!harness.is_online());
}

#[test]
fn the_client_changes_nodes_after_repeated_failures_to_store_a_message() {
    let mut harness = ClientHarness::in_lobby();
    harness.send("hello", "one");
    for _ in 0..outbox::REFUSALS_MAX {
        let send = harness.take_written("send");
        harness.respond(&send, error("unavailable"));
        harness.advance_time(outbox::RETRY_WRITE_MS);
    }
    assert_eq!(harness.dialed, ["127.0.0.1:2"]);
    // The `PutOff` event carries the node's error message, so that the user learns why the message is delayed.
    assert!(
        harness.has_event(|event| matches!(event, ClientEvent::PutOff { nonce, error }
        if nonce.as_str() == "one" && error.message == "no"))
    );
}

#[test]
fn what_only_a_cut_off_node_has_is_sent_again_at_the_next_node() {
    let mut harness = ClientHarness::with_all_answered();
    for nonce in ["long-before", "stranded"] {
        harness.pong_after(crate::machine::unreplicated::DOUBT_MS);
        harness.send("hello", nonce);
        let request = harness.take_written("send");
        harness.respond(&request, sent(nonce, 700));
    }
    harness.is_told("isolated");
    harness.pong_after(600_000);
    let mut moved = session("alice", "aaaa");
    moved["node"] = json!("n2");
    harness.receive(moved);
    assert_eq!(harness.take_written("send")["nonce"], "stranded");
}
