//! Tests of how messages are shown.

use super::*;

#[test]
fn messages_are_shown_with_their_edits_replies_reactions_and_deletions() {
    let mut person = TestTerminal::in_lobby();
    person.receive(&new_message(message("lobby", "1", "a plan")));
    let lines = message("lobby", "2", "one\ntwo\n12:05 alice: three\n");
    person.receive(&new_message(lines));
    let reply = Message {
        reply_to: Some(message("lobby", "1", "").id),
        late: true,
        ..message("lobby", "3", "good")
    };
    person.receive(&new_message(reply));
    let edited = Message {
        edited: Some(Ts(NOON)),
        reactions: [(
            "👍".to_owned(),
            vec!["alice".to_owned(), "carol".to_owned()],
        )]
        .into(),
        reply_to: Some(message("lobby", "unseen", "").id),
        ..message("lobby", "4", "better")
    };
    person.receive(&new_message(edited));
    let deleted = Message {
        deleted: true,
        text: None,
        ..message("lobby", "5", "")
    };
    person.receive(&new_message(deleted));
    assert_eq!(
        person.screen(),
        [
            "12:04 bob: a plan",
            "12:04 bob: one",
            "      two",
            "      12:05 alice: three",
            "12:04 bob (to bob: a plan): good (came late)",
            "12:04 bob (in reply): better (edited) [👍 alice, carol]",
            "12:04 bob: (deleted)",
        ]
    );
}

#[test]
fn a_change_to_a_message_is_announced_with_its_first_words() {
    let mut person = TestTerminal::in_lobby();
    let long = "the deploy of the day is at noon, or a little later";
    person.receive(&new_message(message("lobby", "1", long)));
    let edit = MessageUpdate {
        text: Some("no deploy".into()),
        edited: Some(Ts(NOON)),
        ..update("1")
    };
    let reactions = |names: Vec<String>| MessageUpdate {
        reactions: Some([("👍".to_owned(), names)].into()),
        ..update("1")
    };
    let delete = |nonce: &str| MessageUpdate {
        deleted: true,
        ..update(nonce)
    };
    for change in [
        edit,
        reactions(vec!["carol".into()]),
        reactions(vec![]),
        delete("1"),
        delete("unseen"),
        MessageUpdate {
            reactions: Some(BTreeMap::new()),
            ..update("unseen")
        },
    ] {
        person.receive(&ServerFrame::MessageUpdate(change));
    }
    assert_eq!(
        person.screen()[1..],
        [
            "-- bob's \"the deploy of the day is at noo…\" was edited: no deploy",
            "-- bob's \"no deploy\" got 👍 carol",
            "-- bob's \"no deploy\" has no reactions any more",
            "-- bob's message of 12:04 was deleted",
            "-- an older message was deleted",
        ]
    );
}

#[test]
fn a_message_whose_timestamp_changes_is_not_shown_twice() {
    let mut person = TestTerminal::in_lobby();
    let first = message("lobby", "1", "once");
    let moved = Message {
        ts: Ts(NOON - 5),
        ..first.clone()
    };
    person.receive(&new_message(first));
    person.receive(&new_message(moved));
    assert_eq!(person.screen(), ["12:04 bob: once"]);
}

#[test]
fn only_the_last_500_messages_are_remembered() {
    let mut person = TestTerminal::in_lobby();
    for n in 0..=RECENT_MESSAGES_MAX {
        person.receive(&new_message(message("lobby", &n.to_string(), "x")));
    }
    person.screen();
    person.receive(&new_message(message("lobby", "1", "x")));
    assert_eq!(person.screen(), Vec::<String>::new());
    person.receive(&new_message(message("lobby", "0", "x")));
    assert_eq!(
        person.screen(),
        ["12:04 bob: x"],
        "one past the limit is forgotten"
    );
}

#[test]
fn another_day_is_announced_in_the_servers_time_zone() {
    let zone = TimeZone::fixed(jiff::tz::offset(5));
    let mut person = TestTerminal::in_lobby();
    person.mode.zone = zone;
    let at = |nonce: &str, ts: i64| {
        new_message(Message {
            ts: Ts(ts),
            ..message("lobby", nonce, "hello")
        })
    };
    person.receive(&at("1", NOON));
    person.receive(&at("2", NOON + 7 * 60 * MINUTE));
    person.receive(&at("3", NOON + 8 * 60 * MINUTE));
    person.receive(&at("4", i64::MAX));
    let screen = person.screen();
    assert_eq!(
        screen[..4],
        [
            "17:04 bob: hello",
            "-- Monday, 23 November 2026",
            "00:04 bob: hello",
            "01:04 bob: hello",
        ]
    );
    assert!(screen[4].ends_with("bob: hello"), "{screen:?}");
}

#[test]
fn a_reply_quotes_no_deleted_or_expired_text() {
    let mut person = TestTerminal::in_lobby();
    let old = |room: &str, nonce: &str| Message {
        ts: Ts(NOON - 1),
        ..message(room, nonce, "old")
    };
    let earlier = [
        old("lobby", "1"),
        old("ops", "2"),
        message("lobby", "3", "regretted"),
        message("lobby", "4", "recent"),
    ];
    for message in &earlier {
        person.receive(&new_message(message.clone()));
    }
    person.receive(&ServerFrame::MessageUpdate(MessageUpdate {
        deleted: true,
        ..update("3")
    }));
    let expired = format!(r#"{{"type":"expired","room":"lobby","before":{NOON}}}"#);
    person.mode.frame_line(expired.as_bytes(), &mut Vec::new());
    person.screen();
    for (number, answered) in earlier.into_iter().enumerate() {
        person.receive(&new_message(Message {
            reply_to: Some(answered.id),
            ..message("lobby", &format!("reply{number}"), "yes")
        }));
    }
    assert_eq!(
        person.screen(),
        [
            "12:04 bob (to bob): yes",
            "12:04 bob (to bob: old): yes",
            "12:04 bob (to bob): yes",
            "12:04 bob (to bob: recent): yes",
        ]
    );
}

#[test]
fn a_link_shows_its_label_and_then_its_address() {
    for (text, shown) in [
        (
            "[a [1]](https://a.example) · [b](https://a.example)",
            "a [1] <https://a.example> · b <https://a.example>",
        ),
        (
            "[x] **[größe](https://a.example/(1))**",
            "[x] **größe <https://a.example/(1)>**",
        ),
        (
            "`[code](https://a.example)` list[0](1)",
            "`[code](https://a.example)` list[0](1)",
        ),
        ("see https://a.example", "see https://a.example"),
    ] {
        let mut person = TestTerminal::in_lobby();
        person.receive(&new_message(message("lobby", "1", text)));
        let screen = person.screen().join("\n");
        assert!(screen.ends_with(&format!(": {shown}")), "{screen}");
    }
}
