//! Tests where typed lines go, and whom they mention. The web app shares the cases in `tests/cases/targets.json`.

use super::*;

fn cases(list: &str) -> Vec<Value> {
    let file: Value =
        serde_json::from_str(include_str!("../../../../tests/cases/targets.json")).unwrap();
    file[list].as_array().unwrap().clone()
}

fn written(lines: &[Value], first: u64) -> Vec<Message> {
    let of_line = |(n, line): (u64, &Value)| {
        message(
            n,
            &line[0].as_str().unwrap().replace("me", "alice"),
            line[1].as_str().unwrap(),
        )
    };
    (first..).zip(lines).map(of_line).collect()
}

fn start() -> TestClient {
    let mut alice = with_oncall_group(written(&cases("before"), 1));
    alice.node.room("deploys");
    alice.state.room_list.names.push("deploys".to_owned());
    alice.holding(&[
        "conversation",
        "follow_thread",
        "history",
        "save",
        "thread",
        "urgent",
    ])
}

fn sent_texts(alice: &mut TestClient) -> Value {
    alice
        .sent_writes()
        .iter()
        .map(|it| json!([json!(it)["room"], json!(it)["text"]]))
        .collect()
}

#[test]
fn a_command_takes_the_message_that_was_there_at_its_slash() {
    let before = written(&cases("before"), 1);
    let with_text = |text: &Value| before.iter().find(|it| it.text.as_deref() == text.as_str());
    for case in cases("commands") {
        let mut alice = start();
        let taken = with_text(&case["takes"]);
        let deleted = with_text(&case["deleted"]);
        alice.type_text("/");
        for late in written(case["written"].as_array().unwrap(), 10) {
            alice.receive_message(late);
        }
        alice.type_text(&case["line"].as_str().unwrap()[1..]);
        let shown = taken.or(deleted).unwrap();
        alice.sees(&format!(
            "→ {}: {}",
            shown.from,
            shown.text.as_ref().unwrap()
        ));
        if let Some(deleted) = deleted {
            alice.hear(update(deleted, 20, "deleted", json!(true)));
        }
        alice.press(KeyCode::Enter);
        let write = alice.sent_writes().first().map(|it| json!(it));
        let request = write
            .or_else(|| alice.request("save"))
            .or_else(|| alice.request("follow_thread"));
        let id = request
            .as_ref()
            .map(|it| it.get("reply_to").unwrap_or(&it["id"]));
        assert_eq!(json!(id), json!(taken.map(|it| &it.id)), "{case}");
    }
}

#[test]
fn a_typo_creates_nothing_and_the_next_line_stays_out_of_the_lobby() {
    for case in cases("typos") {
        let mut alice = start();
        let line = case["line"].as_str().unwrap();
        alice.submit(line);
        if line.starts_with("/msg") {
            alice.refuse(
                if line.contains(',') {
                    "conversation"
                } else {
                    "history"
                },
                "no_such_user",
                "there is no such user",
            );
        }
        let offered = alice
            .flash()
            .split_once("Did you mean ")
            .and_then(|it| it.1.split('?').next());
        assert_eq!(offered, case["offers"].as_str(), "{case}");
        alice.submit("resigning");
        assert_eq!(alice.pending_messages(0), [], "{case}");
        assert_eq!(joins(alice.take_commands()), [], "{case}");
    }
}

#[test]
fn a_second_enter_creates_a_room_and_one_that_exists_needs_none() {
    let mut alice = start();
    alice.submit("/join depolys");
    insta::assert_snapshot!(alice.flash(), @"there is no room #depolys. Enter creates it as a public room. Did you mean #deploys?");
    alice.confirm();
    alice.node.room("tea");
    alice.submit("/join tea");
    assert_eq!(
        joins(alice.take_commands()),
        [("depolys".to_owned(), 100), ("tea".to_owned(), 100)]
    );
}

#[test]
fn the_switcher_leads_a_misspelt_name_to_the_nearest_place() {
    for (typed, place) in [("depolys", "deploys"), ("lnea", "@lena")] {
        let mut alice = start();
        alice.ctrl('k');
        alice.submit(typed);
        assert_eq!(alice.state.room().unwrap().name, place);
    }
}

#[test]
fn words_that_are_typed_ahead_follow_into_the_conversation() {
    let mut alice = start();
    alice.submit("/msg ivo,lena");
    alice.submit("hello");
    alice.type_text("about the");
    for _ in 0..2 {
        alice.answer("conversation", json!({"type": "conversation", "room": "&ivo-lena", "people": [named("ivo"), named("lena")]}));
    }
    alice.submit(" raise");
    assert_eq!(
        sent_texts(&mut alice),
        json!([["&ivo-lena", "hello"], ["&ivo-lena", "about the raise"]])
    );
}

#[test]
fn tab_completes_a_full_name_and_chooses_among_the_meanings_of_an_ambiguous_one() {
    let mut alice = start();
    for (name, full_name) in [
        ("ivo", "Ivo Lind"),
        ("lena", "Ivo Berg"),
        ("bob", "Robert van Dam"),
    ] {
        alice
            .state
            .directory
            .people
            .get_mut(&uid(name))
            .unwrap()
            .full_name = Some(full_name.to_owned());
    }
    alice.type_text("@Robert va");
    alice.press(KeyCode::Tab);
    alice.submit("and @Ivo Berg look");
    insta::assert_snapshot!(alice.flash(), @"not sent: @Ivo Berg can mean @lena (Ivo Berg) or @ivo (Ivo Lind). Tab chooses");
    alice.press(KeyCode::Tab);
    alice.press(KeyCode::Enter);
    assert_eq!(
        sent_texts(&mut alice),
        json!([["lobby", "@bob and @lena look"]])
    );
    alice.submit("/msg Robert van Dam hello");
    assert_eq!(
        sent_texts(&mut alice),
        json!([[format!("@={}", uid("bob")), "hello"]])
    );
}

#[test]
fn after_an_edit_that_names_somebody_else_urgent_pages_them_and_resolves_the_first_message() {
    let own = message(1, "alice", "@ivo the shop is down");
    let mut alice = with_oncall_group(vec![own.clone()]).holding(&["urgent"]);
    let first = json!({"room": "lobby", "id": own.id, "from": "alice", "text": "", "people": [named("ivo")], "since": own.ts, "state": "open", "round": 0});
    alice.hear(json!({"type": "urgent_messages", "messages": [first]}));
    alice.submit("/edit @lena the shop is down");
    alice.sees("To page @lena");
    alice.take_effects();
    alice.submit("/urgent");
    assert_eq!(
        sent_texts(&mut alice),
        json!([["lobby", "@lena the shop is down"]])
    );
    alice.acknowledge(&alice.pending_messages(0)[0].nonce, 2);
    let paged = alice.answer("urgent", json!({"type": "urgent_messages", "messages": []}));
    assert_eq!(paged["on"], true);
    let resolved = alice.request("urgent").unwrap();
    assert_eq!(
        (&resolved["id"], &resolved["on"]),
        (&json!(own.id), &json!(false))
    );
}

#[test]
fn a_command_after_a_failed_join_does_not_change_the_previous_room_unasked() {
    let mut alice = start();
    alice.submit("/join tea");
    alice.submit("/topic green only");
    assert_eq!(alice.sent_writes(), []);
    alice.sees("still in #lobby");
}

#[test]
fn a_line_that_replaces_a_failed_command_asks_before_it_writes_here() {
    for line in ["/me resigns", "//etc/secret"] {
        let mut alice = start();
        alice.submit("/msg bo!");
        alice.submit(line);
        alice.sees("you are still in #lobby");
        assert_eq!(sent_texts(&mut alice), json!([]));
    }
}

#[test]
fn a_large_chat_looks_up_each_full_name_before_it_pages() {
    let mut alice = start().holding(&["directory", "find_users"]);
    alice.state.directory.on_demand.lacks_people = true;
    alice
        .state
        .composer_mut()
        .insert("/urgent @bob and @anna berg help");
    alice.press(KeyCode::Enter);
    alice.press(KeyCode::Enter);
    let anna = json!({"uid": "uidberg", "name": "anna.berg", "full_name": "Anna Berg", "presence": "online"});
    for (prefix, people) in [("bob and", json!([])), ("anna berg", json!([anna]))] {
        let found = json!({"type": "directory", "people": people, "apps": []});
        assert_eq!(alice.answer("directory", found)["prefix"], prefix);
    }
    alice.sees("@anna.berg");
    assert_eq!(sent_texts(&mut alice), json!([]));
}

#[test]
fn a_large_chat_looks_up_a_pasted_full_name_before_it_sends() {
    let mut alice = start().holding(&["directory", "find_users"]);
    alice.state.directory.on_demand.lacks_people = true;
    alice
        .state
        .composer_mut()
        .insert("@bob and @Anna Berg please have a look at it");
    alice.press(KeyCode::Enter);
    assert_eq!(sent_texts(&mut alice), json!([]));
    let nobody = json!({"type": "directory", "people": [], "apps": []});
    assert_eq!(alice.answer("directory", nobody)["prefix"], "Anna Berg");
    assert!(alice.state.composer().is_empty());
}
