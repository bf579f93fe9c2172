//! Tests moving between places: "next unread", search results, and the way back.

use super::*;

fn steps(count: u64) -> Vec<Message> {
    (1..=count)
        .map(|n| message(n, "bob", &format!("step {n}.")))
        .collect()
}

fn visit(alice: &mut TestClient, room: &str) {
    alice.join(room);
    alice.joined(room, Vec::new(), false);
}

#[test]
fn next_unread_shows_every_message_of_every_room_and_ends() {
    let mut alice = with_oncall_group(Vec::new());
    let rooms = ["db", "ops"];
    for room in rooms {
        visit(&mut alice, room);
    }
    alice.join("lobby");
    for n in 0..140 {
        alice.receive_message(in_room(
            rooms[n / 70],
            message(n as u64, "bob", &format!("@alice {n}.")),
        ));
    }
    let mut seen = String::new();
    for _ in 0..9 {
        alice.alt(KeyCode::Char('a'));
        seen += &alice.screen();
    }
    assert_eq!(
        (0..140).find(|n| !seen.contains(&format!("@alice {n}."))),
        None
    );
    assert_eq!(alice.flash(), "nothing is unread");
}

#[test]
fn a_room_opens_at_its_first_unread_message_and_back_returns_to_the_old_place() {
    let mut alice = with_oncall_group(steps(80));
    alice.press(KeyCode::PageUp);
    let place = alice.message_rows();
    visit(&mut alice, "ops");
    alice.receive_message(message(81, "bob", "news"));
    let mut other = alice.clone();
    other.join("lobby");
    other.sees("news");
    alice.alt(KeyCode::Left);
    assert_eq!(
        (alice.message_rows(), alice.counts("lobby")),
        (place, (1, 0))
    );
    alice.alt(KeyCode::Left);
    assert_eq!(alice.flash(), "there is no place to go back to");
    alice.alt(KeyCode::Char('a'));
    alice.sees("news");
}

#[test]
fn back_returns_to_the_place_in_a_thread() {
    let root = message(0, "ivo", "incident");
    let mut all = vec![root.clone()];
    all.extend(steps(60).into_iter().map(|it| reply(&root, it)));
    let thread =
        json!({"type": "thread", "room": "lobby", "id": root.id, "messages": all, "more": false});
    let mut alice = with_oncall_group(all).holding(&["thread", "read_thread"]);
    alice.submit("/thread");
    alice.answer("thread", thread.clone());
    alice.press(KeyCode::PageUp);
    let place = alice.message_rows();
    visit(&mut alice, "ops");
    alice.alt(KeyCode::Left);
    alice.answer("thread", thread);
    assert_eq!(alice.message_rows(), place);
}

#[test]
fn back_returns_to_the_results_and_loads_the_place_below_them_again() {
    let all = steps(3000);
    let mut alice = TestClient::new(80, 24).holding(&["find"]);
    alice.return_to_lobby(&all, 3001);
    alice.press(KeyCode::PageUp);
    let place = alice.message_rows();
    alice.submit("/search step -staging");
    let found = json!({"type": "found", "messages": [all[9]], "more": false, "indexed": true, "notes": ["Without staging."]});
    assert_eq!(alice.answer("find", found)["exclude"], true);
    alice.press(KeyCode::Enter);
    alice.sees("step 11.");
    alice.alt(KeyCode::Left);
    insta::assert_snapshot!(alice.screen());
    alice.press(KeyCode::Esc);
    assert_eq!(alice.message_rows(), place);
}

#[test]
fn a_search_without_results_shows_its_notes() {
    let mut alice = with_oncall_group(Vec::new()).holding(&["find"]);
    alice.submit("/search from:zed");
    alice.answer("find", json!({"type": "found", "messages": [], "more": false, "indexed": true, "notes": ["Nobody is named zed."]}));
    alice.sees("Nobody is named zed.");
    alice.sees("nothing was found");
}
