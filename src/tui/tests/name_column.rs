//! Tests the width of the column of names.

use crossterm::event::KeyCode;

use crate::model::timeline::authors::AUTHORS_MAX;
use crate::test_support::{TestClient, message, uid};

/// Returns the width of the column, from the lowest message on the screen.
fn name_cells(alice: &TestClient) -> usize {
    let rows = alice.message_rows();
    let (head, _) = rows
        .iter()
        .rev()
        .find_map(|row| row.split_once(" │ "))
        .unwrap();
    head.chars().count() - "09:00 ".len()
}

#[test]
fn short_names_leave_space_for_the_output_of_df() {
    let line = "/dev/mapper/vg0-postgres  468G  301G  144G  68% /var/lib/pgsql";
    let text = format!("```\n{line}\n```");
    TestClient::in_lobby(120, 35, vec![message(1, "bob", &text)]).sees(line);
}

#[test]
fn the_column_fits_the_longest_name_up_to_a_limit() {
    for (name, cells) in [("bo", 6), ("annemarie", 9), ("annemarie.lindqvist", 14)] {
        let alice = TestClient::in_lobby(120, 35, vec![message(1, name, "hi")]);
        assert_eq!(name_cells(&alice), cells, "{name}");
    }
}

#[test]
fn the_mark_of_an_app_counts_unless_its_name_has_a_row_for_itself() {
    for (name, cells) in [("monitor", 11), ("alertmanager", 6)] {
        let mut alice = TestClient::in_lobby(120, 35, vec![message(1, name, "hi")]);
        alice.state.directory.apps.insert(uid(name));
        alice.sees(&format!("{name} app"));
        assert_eq!(name_cells(&alice), cells, "{name}");
    }
}

#[test]
fn the_column_keeps_its_width_while_a_long_name_scrolls_out_of_sight_and_back() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "annemarie", "first")]);
    for n in 2..30 {
        alice.receive_message(message(n, "bob", "more"));
        assert_eq!(name_cells(&alice), 9);
    }
    alice.does_not_see("annemarie");
    alice.press(KeyCode::PageUp);
    alice.sees("annemarie");
    assert_eq!(name_cells(&alice), 9);
}

#[test]
fn a_room_with_very_many_authors_has_the_widest_column() {
    let by_new_author = |n: u64| {
        let name = [n / 26, n % 26].map(|letter| char::from(b'a' + letter as u8));
        message(n, &String::from_iter(name), "hi")
    };
    let count = AUTHORS_MAX as u64;
    let mut alice = TestClient::in_lobby(80, 24, vec![by_new_author(1)]);
    for n in 2..=count {
        alice.receive_message(by_new_author(n));
    }
    assert_eq!(name_cells(&alice), 6);
    alice.receive_message(by_new_author(count + 1));
    assert_eq!(name_cells(&alice), 14);
}
