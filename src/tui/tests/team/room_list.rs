//! Tests the list of 60 rooms: favourites, folding, only unread rooms, and muting on all devices.

use super::*;
use crate::rows::screen::screen_regions;

/// Returns a client in the lobby with 60 more rooms. Something is unread in two, and the last one mentions alice.
fn with_60_rooms() -> TestClient {
    let mut alice = with_oncall_group(Vec::new()).holding(&["unread"]);
    alice.hear(json!({"type": "unread_changed"}));
    let counts = |n| match n {
        7 | 30 => (4, 0),
        60 => (3, 2),
        _ => (0, 0),
    };
    let rooms = (1..=60).map(|n| entry(&format!("team-{n:02}"), counts(n).0, counts(n).1, None));
    alice.counted(Value::from_iter(rooms), 0);
    alice.state.window.size = (90, 24);
    alice
}

#[test]
fn favourites_come_first_and_a_mention_below_the_edge_is_counted_there() {
    let mut alice = with_60_rooms().holding(&["preferences"]);
    alice.submit("/star team-42");
    let request = alice.answer(
        "preferences",
        with(preferences(), "favourites", json!(["team-42", "@lena"])),
    );
    assert_eq!(
        (&request["room"], &request["favourite"]),
        (&json!("team-42"), &json!(true))
    );
    insta::assert_snapshot!(alice.screen());
}

#[test]
fn a_folded_section_keeps_the_shown_room_and_those_with_mentions() {
    let mut alice = with_60_rooms();
    alice.alt(KeyCode::Char('o'));
    assert_eq!(alice.listed(), ["#lobby", "#team-60"]);
    alice.sees("▸ rooms      8");
    alice.alt(KeyCode::Char('o'));
    alice.alt(KeyCode::Char('n'));
    assert_eq!(
        alice.listed(),
        ["#lobby", "#team-07", "#team-30", "#team-60"]
    );
}

#[test]
fn tabs_count_the_mentions_that_they_have_no_space_for() {
    let mut alice = with_60_rooms();
    alice.state.window.size = (80, 24);
    alice.state.rooms[1..11].iter_mut().for_each(|room| {
        room.unread = 1;
        room.mentions = 1;
    });
    let screen = alice.screen();
    insta::assert_snapshot!(screen.lines().last().unwrap());
}

#[test]
fn the_rooms_that_only_this_device_had_muted_move_to_the_node_once() {
    let muted = |rooms: &[&str]| with(preferences(), "muted", json!(rooms));
    let mut alice = in_team(&["lobby"])
        .holding(&["preferences"])
        .started(Vec::new());
    alice.state.filters.muted.insert("lobby".to_owned());
    alice.answer("preferences", muted(&["random"]));
    alice.refuse("preferences", "unavailable", "the disk is full");
    assert_eq!(
        Vec::from_iter(&alice.state.filters.muted),
        ["lobby", "random"]
    );
    alice.wait(6);
    let request = alice.answer("preferences", muted(&["lobby", "random"]));
    assert_eq!(
        (&request["room"], &request["muted"]),
        (&json!("lobby"), &json!(true))
    );

    alice.hear(muted(&["random"]));
    assert!(!alice.state.rooms[0].muted);
    assert_eq!(alice.request("preferences"), None);
}

#[test]
fn in_a_long_list_conversations_stay_in_sight_and_a_favourite_gets_a_number() {
    let names = Vec::from_iter((10..50).map(|n| format!("infra-kubernetes-{n}")));
    let mut alice = connected(&Vec::from_iter(names.iter().map(String::as_str)));
    alice.receive_message(in_room("@bob", message(1, "bob", "hi")));
    alice.state.device.favourites.insert(names[20].clone());
    alice.join("infra-kubernetes-49");
    alice.sees("@bob");
    alice.sees("9 #infra-kubernetes-30");
    alice.sees("#infra-kubernetes-48");
}

#[test]
fn a_favourite_does_not_take_a_chosen_number() {
    let mut alice = with_60_rooms();
    alice.submit("/number 9");
    alice.join("team-50");
    alice.state.device.favourites.insert("team-42".to_owned());
    alice.wait(1);
    let numbers = &alice.state.device.room_numbers;
    assert_eq!([&numbers[&8], &numbers[&9]], ["team-42", "lobby"]);
}

#[test]
fn one_key_gives_the_space_of_the_side_lists_to_the_messages_and_back() {
    let mut alice = TestClient::in_lobby(120, 35, Vec::new());
    let before = screen_regions(&alice.state);
    alice.alt(KeyCode::Char('h'));
    assert_eq!(screen_regions(&alice.state).messages.width, 120);
    assert_eq!(alice.flash(), "the side lists are hidden: Alt+H shows them");
    assert!(alice.state.device.hides_side_lists);
    alice.alt(KeyCode::Char('h'));
    assert_eq!(screen_regions(&alice.state), before);
}

#[test]
fn the_tabs_that_replace_a_hidden_list_fold_nothing() {
    let mut alice = with_60_rooms();
    alice.alt(KeyCode::Char('o'));
    alice.alt(KeyCode::Char('h'));
    assert_eq!(alice.listed().len(), 61);
}

#[test]
fn a_window_without_space_for_the_side_lists_does_not_hide_them() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.alt(KeyCode::Char('h'));
    alice.sees("too narrow");
    assert!(!alice.state.device.hides_side_lists);
}
