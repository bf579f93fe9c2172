//! Tests how the client shows the messages of apps: alerts and questions.

use super::*;

fn with_app(messages: Vec<Message>) -> TestClient {
    let mut alice = with_oncall_group(messages);
    alice.hear(json!({"type": "directory", "people": [], "apps": [uid("deploy")]}));
    alice
}

#[test]
fn an_alert_begins_with_its_name_and_ends_with_the_paged_people() {
    let alice = with_app(vec![message(
        1,
        "deploy",
        "@oncall\nfiring: **DiskFull**\non db1",
    )]);
    alice.sees("deploy app │ firing: DiskFull");
    alice.sees("│ on db1 · @oncall");
}

#[test]
fn the_offers_of_a_question_are_no_votes_and_refusing_is_as_quick_as_approving() {
    for (digit, emoji, shown) in [
        ('1', "👍", "👍 (yes) alice  👎 (no)"),
        ('2', "👎", "👍 (yes)  👎 (no) alice"),
    ] {
        let offers = json!({"👍": ["deploy"], "👎": ["deploy"]});
        let mut alice = with_app(vec![Message {
            nonce: chat_protocol::Nonce::parse("ask-1-0a1b-random").unwrap(),
            reactions: serde_json::from_value(offers).unwrap(),
            ..message(1, "deploy", "@alice ship it?")
        }]);
        alice.sees("👍 (yes)  👎 (no)");
        alice.alt(KeyCode::Char('m'));
        alice.type_text(&format!("+{digit}"));
        assert_eq!(json!(alice.sent_writes())[0]["emoji"], emoji);
        alice.sees(shown);
    }
}

#[test]
fn only_a_person_is_said_to_be_offline() {
    for (name, id, is_said) in [
        ("ivo", uid("ivo").to_string(), true),
        ("deploy", uid("deploy").to_string(), false),
        ("alarms", "alarms".to_owned(), false),
    ] {
        let mut alice = with_app(Vec::new()).holding(&["history"]);
        alice.submit(&format!("/msg {name}"));
        let page =
            json!({"type": "history", "room": format!("@{name}"), "messages": [], "more": false});
        alice.answer(
            "history",
            with(page, "with", json!({"uid": id, "here": false})),
        );
        assert_eq!(alice.screen().contains("is offline"), is_said, "{name}");
    }
}

#[test]
fn open_takes_the_id_that_a_command_has_printed() {
    let id = message(1, "deploy", "").id;
    for typed in [id.to_string(), format!("[{id}]")] {
        let mut alice = with_app(Vec::new()).holding(&["locate"]);
        alice.submit(&format!("/open {typed}"));
        assert_eq!(alice.request("locate").unwrap()["id"], json!(id));
    }
}
