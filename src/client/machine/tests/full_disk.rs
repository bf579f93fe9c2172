//! Tests the client with nodes that cannot write to their disks.

use serde_json::json;

use super::{ClientHarness, error};
use crate::event::ClientEvent;
use crate::machine::{SILENCE_MS, outbox};

#[test]
fn an_idle_client_leaves_a_node_with_a_full_disk_only_once() {
    let mut harness = ClientHarness::in_lobby();
    harness.advance_time(SILENCE_MS);
    let ping = harness.take_written("ping");
    harness.respond(&ping, json!({"type": "pong", "time": 0, "stores": false}));
    assert_eq!(harness.dialed, ["127.0.0.1:2"]);
    // The second node has a full disk too. The client stays, because changing nodes again would not help.
    harness.open_session();
    harness.advance_time(SILENCE_MS);
    let ping = harness.take_written("ping");
    harness.respond(&ping, json!({"type": "pong", "time": 0, "stores": false}));
    assert!(harness.is_online());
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
