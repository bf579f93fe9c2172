//! Tests the figures about files and notifications in the monitoring pane.

use chat_protocol::ServerFrame;
use crossterm::event::KeyCode;
use serde_json::{Value, json};

use super::monitoring::{admin_story, figures, info, stats};

/// Opens the details of a node that answers `extra_figures` like this, and returns the screen.
fn details_with(answer: Value) -> String {
    let mut alice = admin_story(80, 40);
    let update = || {
        let stats = stats(vec![info("n1", true)], vec![figures("n1", 60, &[])]);
        ServerFrame::Stats(Box::new(stats))
    };
    alice.receive_frame(update());
    alice.press(KeyCode::Enter);
    alice.take_requests();
    alice.state.requests.pending.clear();
    alice.receive_frame(update());
    alice.answer("extra_figures", answer);
    alice.screen()
}

#[test]
fn the_details_of_a_node_show_its_files_its_free_space_and_its_notifications() {
    let notifications =
        json!({"sent": 7, "failed": 1, "dropped": 0, "waiting": 3, "failing_targets": 1});
    let node = json!({"node": "n1", "files": 12, "bytes": 3 << 20, "wanted": 2, "free_bytes": 5 << 20, "notifications": notifications});
    let screen = details_with(json!({"type": "extra_figures", "nodes": [node]}));
    for row in [
        "files          12, 3.0M; 2 missing",
        "disk           5.0M free",
        "notifications  7 sent, 1 failed, 0 dropped, 3 waiting",
    ] {
        assert!(screen.contains(row), "{screen}");
    }
}
