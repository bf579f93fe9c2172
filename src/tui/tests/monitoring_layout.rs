//! Tests the monitoring pane as a strip, and its sorting and filter.

use crossterm::event::KeyCode;
use insta::assert_snapshot;

use super::monitoring::node_failure;
use crate::test_support::TestClient;

#[test]
fn a_strip_shows_the_verdict_and_the_machines() {
    assert_snapshot!(node_failure(80, 8).screen());
}

#[test]
fn the_lists_can_be_sorted_and_filtered_and_q_leaves() {
    let mut alice = node_failure(80, 50);
    let rooms = |alice: &mut TestClient| {
        let screen = alice.screen();
        let mut found = Vec::from_iter(
            ["lobby", "ops"]
                .into_iter()
                .filter(|it| screen.contains(it)),
        );
        found.sort_by_key(|room| screen.find(room));
        found
    };
    alice.press(KeyCode::Tab);
    assert_eq!(rooms(&mut alice), ["lobby", "ops"]);
    alice.press(KeyCode::Char('r'));
    assert_eq!(rooms(&mut alice), ["ops", "lobby"]);
    for key in ['/', 'l', 'o'].map(KeyCode::Char) {
        alice.press(key);
    }
    alice.press(KeyCode::Enter);
    assert_eq!(rooms(&mut alice), ["lobby"]);
    alice.press(KeyCode::Char('q'));
    assert!(!alice.screen().contains("ALARMS"), "{}", alice.screen());
}
