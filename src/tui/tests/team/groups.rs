//! Tests groups, and that only a word that notifies somebody looks like a mention.

use ratatui::style::Modifier;

use super::*;

fn is_bold(alice: &TestClient, word: &str) -> bool {
    let screen = alice.screen();
    let (y, line) = screen
        .lines()
        .enumerate()
        .find(|(_, line)| line.contains(word))
        .unwrap();
    let x = line[..line.find(word).unwrap()].chars().count();
    alice.buffer()[(x as u16, y as u16)]
        .modifier
        .contains(Modifier::BOLD)
}

#[test]
fn only_a_mention_that_notifies_somebody_is_marked() {
    let mut alice = with_oncall_group(vec![message(
        1,
        "alice",
        "@Lena, @oncall @here @noor @cron",
    )]);
    let marked = ["@Lena", "@oncall", "@here", "@noor", "@cron"].map(|word| is_bold(&alice, word));
    assert_eq!(marked, [true, true, true, false, false]);

    let word =
        json!({"word": "noor", "text": "@noor has called nobody: did you mean @noor.haddad?"});
    alice.hear(json!({"type": "uncalled", "room": "lobby", "id": message(1, "alice", "").id, "words": [word]}));
    assert!(
        alice
            .message_rows()
            .last()
            .unwrap()
            .contains("did you mean @noor.haddad?")
    );
}

#[test]
fn a_group_notifies_its_members_and_a_bare_name_only_those_who_want_that() {
    let mut alice = with_oncall_group(Vec::new()).holding(&["preferences"]);
    alice.looks_away();
    let texts = [
        "@oncall disk full",
        "the oncall rota",
        "I think alice knows",
        "alice: look",
    ];
    for ((n, text), mentions) in (1..).zip(texts).zip([1, 1, 1, 2]) {
        alice.receive_message(message(n, "bob", text));
        assert_eq!(alice.counts("lobby").1, mentions, "{text}");
    }

    alice.submit("/notify names on");
    let request = alice.answer(
        "preferences",
        with(preferences(), "bare_names", json!(true)),
    );
    assert_eq!(request["bare_names"], true);
    alice.hear(json!({"type": "groups", "groups": []}));
    alice.receive_message(message(5, "bob", "ask alice"));
    alice.receive_message(message(6, "bob", "@oncall again"));
    assert_eq!(alice.counts("lobby").1, 3);
}

#[test]
fn groups_are_listed_and_completed() {
    let mut alice = with_oncall_group(Vec::new());
    alice.submit("/group");
    alice.sees("@oncall: alice, ivo");
    alice.type_text("@onc");
    alice.press(KeyCode::Tab);
    alice.sees("> @oncall");
}

#[test]
fn the_person_on_call_is_marked_in_the_list_and_named_for_a_mention_of_the_group() {
    let mut alice = in_lobby(vec![message(1, "bob", "@oncall the shop is down")]);
    alice.state.window.size = (120, 24);
    let hand_over = |alice: &mut TestClient, rotates: bool| {
        let oncall = json!({"name": "oncall", "members": [named("alice")], "rotates": rotates});
        alice.hear(json!({"type": "groups", "groups": [oncall]}));
    };
    hand_over(&mut alice, false);
    alice.does_not_see("on call");

    hand_over(&mut alice, true);
    alice.sees("alice on call");
    alice.does_not_see("now on call");
    alice.type_text("@oncall help");
    alice.sees("@oncall, now on call: alice");
}
