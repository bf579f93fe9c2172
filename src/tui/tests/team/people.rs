//! Tests members who are offline, new names, apps, and conversations of three.

use chat_protocol::time::MINUTE;

use super::*;

#[test]
fn the_list_of_people_has_the_members_who_are_offline() {
    let mut alice = in_lobby(Vec::new());
    alice.hear(json!({"type": "user_leave", "room": "lobby", "user": "bob", "uid": uid("bob"), "reason": "quit", "total": 1}));
    for text in ["1 of 4 here", "● alice", "○ bob", "○ lena"] {
        alice.sees(text);
    }
    alice.does_not_see("went offline");

    alice.hear(json!({"type": "user_join", "room": "lobby", "user": user("dora"), "total": 2}));
    alice.sees("dora joined");
}

#[test]
fn the_switcher_offers_an_offline_colleague_and_no_room_of_her_name() {
    let mut alice = in_lobby(Vec::new());
    alice.hear(json!({"type": "directory", "apps": [], "people": [{"name": "lena", "uid": uid("lena"), "presence": "offline", "full_name": "Lena Vogt"}]}));
    for typed in ["lena", "vogt"] {
        alice.ctrl('k');
        alice.type_text(typed);
        alice.sees("offline · Lena Vogt");
        alice.does_not_see("#lena");
        alice.press(KeyCode::Esc);
    }
}

#[test]
fn invite_brings_a_person_into_the_room() {
    let mut alice = in_lobby(Vec::new()).holding(&["add_member"]);
    alice.submit("/invite lena");
    assert_eq!(
        alice.answer("add_member", json!({"type": "done"}))["user"],
        "lena"
    );
    insta::assert_snapshot!(alice.last_rows(1), @"· │ lena is in this room now");
}

#[test]
fn a_room_that_was_left_elsewhere_closes_unless_the_user_is_joining_it() {
    let mut alice = in_lobby(Vec::new()).holding(&["add_member", "unread"]);
    alice.join("ops");
    alice.joined("ops", Vec::new(), false);
    alice.counted(
        json!([with(entry("ops", 0, 0, None), "membership", json!("left"))]),
        1,
    );
    assert_eq!(alice.listed(), ["#lobby", "#ops"]);

    alice.answer("add_member", json!({"type": "done"}));
    alice.hear(
        json!({"type": "member_changed", "room": "ops", "user": named("alice"), "member": false}),
    );
    assert_eq!(alice.listed(), ["#lobby"]);
}

#[test]
fn reactions_and_ignoring_follow_a_new_name() {
    let mut liked = message(1, "bob", "tea?");
    liked
        .reactions
        .insert("👍".to_owned(), vec!["lena".to_owned()]);
    let mut alice = in_lobby(vec![liked]).holding(&["unread"]);
    alice.submit("/ignore ivo");
    assert_eq!(alice.counted(json!([]), 2)["ignore"], json!(["=uidivo"]));
    for (from, to) in [("lena", "helena"), ("ivo", "ivan")] {
        alice.hear(json!({"type": "renamed", "uid": uid(from), "from": from, "to": to}));
    }
    alice.receive_message(Message {
        from: "ivan".to_owned(),
        ..message(2, "ivo", "buy now")
    });
    alice.sees("👍 helena");
    alice.does_not_see("buy now");
}

#[test]
fn a_member_hands_the_keywords_of_the_device_to_the_node_once() {
    let mut alice = connected(&["lobby"]).holding(&["notify"]);
    alice.state.me.as_mut().unwrap().member = true;
    alice.state.connection.is_secure = true;
    alice.state.device.words = vec!["oncall".to_owned()];
    alice.counted(json!([]), 1);

    alice.answer(
        "notify",
        json!({"type": "notify", "words": [], "ignore": [], "stored": false, "zone": "UTC"}),
    );
    let refusal = json!({"type": "error", "code": "unavailable", "message": "not now"});
    assert_eq!(alice.answer("notify", refusal)["words"], json!(["oncall"]));
    alice.answer(
        "notify",
        json!({"type": "notify", "words": [], "ignore": [], "stored": false}),
    );
    assert!(alice.request("notify").is_none());

    alice.hear(
        json!({"type": "notify", "words": ["payments"], "ignore": [named("bob")], "stored": true}),
    );
    assert_eq!(*alice.state.me.as_ref().unwrap().words, ["payments"]);
    assert!(alice.state.filters.ignored.contains("bob"));
}

#[test]
fn an_app_is_marked_beside_its_whole_name() {
    let mut alice = in_lobby(vec![
        message(1, "cron", "done"),
        message(2, "alertmanager", "firing"),
        message(3, "bob", "oh"),
    ]);
    alice.hear(
        json!({"type": "directory", "people": [], "apps": [uid("cron"), uid("alertmanager")]}),
    );
    alice.sees("cron app │ done");
    alice.sees("alertmanager app");
    alice.does_not_see("bob app");
}

#[test]
fn a_name_after_a_comma_and_a_space_is_not_taken_for_a_recipient() {
    let mut alice = in_lobby(Vec::new());
    alice.submit("/msg ivo, lena is late again");
    alice.sees("without spaces");
}

#[test]
fn a_conversation_of_three_is_shown_by_its_people() {
    let mut alice = in_lobby(Vec::new()).holding(&["conversation"]);
    alice.submit("/msg lena,ivo hi both");
    let answer = json!({"type": "conversation", "room": "&ivo-lena", "people": [named("lena"), named("ivo")]});
    assert_eq!(
        alice.answer("conversation", answer)["users"],
        json!(["lena", "ivo"])
    );
    assert_eq!(alice.listed(), ["ivo, lena", "#lobby"]);
    assert_eq!(alice.pending_messages(1)[0].text(), "hi both");
    alice.does_not_see("&ivo");

    alice.submit("/add bob");
    assert_eq!(
        alice.request("conversation").unwrap()["users"],
        json!(["=uidlena", "=uidivo", "bob"])
    );
}

#[test]
fn a_refused_conversation_leaves_only_the_typed_line() {
    let mut alice = in_lobby(Vec::new()).holding(&["conversation"]);
    alice.submit("/msg ivo,nobody hi");
    alice.answer(
        "conversation",
        json!({"type": "error", "code": "no_such_user", "message": "there is no user nobody"}),
    );
    assert_eq!(alice.listed(), ["#lobby"]);
    alice.sees("> /msg ivo,nobody hi");
    alice.sees("there is no user nobody");
}

#[test]
fn a_slash_lists_the_commands() {
    let mut alice = in_lobby(Vec::new());
    alice.type_text("/");
    alice.sees("/msg NAME");
    alice.type_text("pi");
    alice.sees("pinned messages of this room");
    alice.does_not_see("/msg");
}

#[test]
fn a_text_has_56_columns_on_a_screen_of_80() {
    let text = "ten chars ".repeat(5) + "sixsix";
    let alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", &text)]);
    assert!(alice.screen().contains(&text), "{}", alice.screen());
}

#[test]
fn a_status_expires() {
    let mut alice = with_oncall_group(Vec::new()).holding(&["profile"]);
    let me = json!({"name": "alice", "uid": uid("alice"), "presence": "online", "guest": false, "status": "at lunch"});
    let directory = |me| json!({"type": "directory", "people": [me], "apps": []});
    alice.submit("/status --for 1m at lunch");
    let until = json!(alice.state.now + MINUTE);
    let asked = alice.answer(
        "profile",
        directory(with(me, "status_until", until.clone())),
    );
    assert_eq!(asked["status_until"], until);
    assert_eq!(alice.flash(), "your status: at lunch (until 09:01)");
    alice.wait(60);
    alice.submit("/status");
    alice.sees("you have no status");
}
