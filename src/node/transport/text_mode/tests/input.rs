//! Tests of typed lines.

use chat_protocol::slash_commands::TelnetCommand;

use super::*;

#[test]
fn typing_a_name_signs_in_and_joins_the_lobby() {
    let mut person = TestTerminal::new();
    person.type_line(" alice ");
    let claim = Claim::Name {
        name: UserName::parse("alice").unwrap(),
        password: None,
    };
    let admin = None;
    assert_eq!(
        person.requests(),
        [ClientFrame::UserJoin {
            claim,
            admin,
            brief: false,
            device: None,
            no_token: false,
        }]
    );
    assert!(
        person.mode.is_waiting(),
        "the next line may be a name or a text"
    );
    person.receive(&session("alice"));
    let join = ClientFrame::Join {
        room: room_ref("lobby"),
        since: None,
        limit: Some(20),
        short_read: false,
    };
    assert_eq!(
        person.requests(),
        [
            join,
            chat_protocol::request::UrgentMessages::default().into()
        ]
    );
    assert!(person.mode.is_waiting());
    person.receive(&room(
        "lobby",
        "be kind",
        vec![message("lobby", "1", "hello")],
    ));
    assert!(!person.mode.is_waiting());
    assert_eq!(
        person.screen(),
        [
            "-- welcome, alice; /help lists the commands, /quit exits",
            "-- you are in lobby: be kind",
            "-- 2 here: alice, bob (away)",
            "-- 1 message:",
            "12:04 bob: hello",
            "-- end",
        ]
    );
    person.type_line("hi bob");
    assert_eq!(person.requests(), [send("lobby", "hi bob")]);
    assert!(
        !person.mode.is_waiting(),
        "texts are sent one behind another"
    );
}

#[test]
fn when_a_name_is_taken_text_mode_suggests_another_and_asks_again() {
    let mut person = TestTerminal::new();
    person.type_line("alice");
    person.requests();
    person.receive_error("asked", ErrorCode::NameTaken, "taken", Some("alice-2"));
    assert!(person.screen().is_empty(), "a text may be on its way");
    person.end_pause();
    assert_eq!(
        person.screen(),
        ["-- that name is taken; alice-2 is free: type it, or another"]
    );
    assert!(!person.mode.is_waiting());
    person.type_line("carol");
    assert_eq!(person.requested_name(), "carol");
}

#[test]
fn a_message_after_a_taken_name_is_sent_under_the_suggested_name() {
    let mut script = TestTerminal::new();
    script.type_line("cron");
    assert_eq!(script.requested_name(), "cron");
    script.receive_error("asked", ErrorCode::NameTaken, "taken", Some("cron-2"));
    script.type_line("finished");
    assert!(script.mode.is_waiting(), "the next lines wait too");
    // Text mode makes ten attempts to claim the taken name, because the session that holds the name may end soon.
    for _ in 1..10 {
        script.end_pause();
        assert_eq!(script.requested_name(), "cron");
        script.receive_error("asked", ErrorCode::NameTaken, "taken", Some("cron-2"));
    }
    script.end_pause();
    assert_eq!(script.requested_name(), "cron-2");
    script.receive(&session("cron-2"));
    script.requests();
    script.receive(&room("lobby", "", vec![]));
    let told = script.screen();
    assert_eq!(told[0], "-- the name cron is taken, so you are cron-2");
    let held = script.mode.next_held().unwrap();
    script.type_line(&held);
    assert_eq!(script.requests(), [send("lobby", "finished")]);
}

#[test]
fn a_line_after_an_invalid_name_is_neither_sent_nor_used_as_name() {
    let mut script = TestTerminal::new();
    script.type_line("my cron job");
    script.type_line("finished");
    assert_eq!(script.requests(), []);
    let told = script.screen();
    assert!(told[0].starts_with("-- names can't have spaces"));
    assert_eq!(
        told[1..],
        ["-- not sent, as you have no name yet: \"finished\""]
    );
    script.end_pause();
    assert!(script.screen()[0].starts_with("-- This is chat. Type your name"));
    script.type_line("cron");
    assert_eq!(script.requested_name(), "cron");
}

#[test]
fn a_user_who_types_a_command_before_a_name_gets_two_lines_of_help() {
    for first in ["/join ops", "/frobnicate", "//"] {
        let mut person = TestTerminal::new();
        person.type_line(first);
        assert_eq!(person.requests(), [], "{first}");
        person.end_pause();
        let screen = person.screen();
        let [.., one, two] = &screen[..] else {
            panic!("{screen:?}")
        };
        assert!(
            one.starts_with("-- This is chat. Type your name"),
            "{first}"
        );
        assert!(two.ends_with("/help lists the commands, /quit exits."));
        assert!(screen.len() <= 3, "{screen:?}");
    }
    let mut person = TestTerminal::new();
    person.type_line("hello everybody");
    person.end_pause();
    let told = person.screen();
    assert_eq!(told.len(), 1, "{told:?}");
    assert!(told[0].contains("can't have spaces"), "{told:?}");
    let mut person = TestTerminal::new();
    person.type_line("/quit");
    assert_eq!(person.requests(), [ClientFrame::Quit {}]);
    person.type_line("/help");
    assert_eq!(person.screen().len(), 23);
}

#[test]
fn the_help_names_every_command() {
    let mut person = TestTerminal::in_lobby();
    person.type_line("/help");
    let help = person.screen().join(" ");
    let words = Vec::from_iter(help.split(' '));
    for row in TelnetCommand::ROWS {
        let name = format!("/{}", row.name());
        assert!(words.contains(&name.as_str()), "{name}");
    }
}

#[test]
fn a_kick_with_a_reason_expels_nobody() {
    let mut person = TestTerminal::in_lobby();
    person.type_line("/kick bob stop teasing ann");
    assert_eq!(person.requests(), []);
}

#[test]
fn an_unknown_command_is_answered_and_not_sent() {
    let mut person = TestTerminal::in_lobby();
    person.type_line("/kiss bob\u{1b}[2J");
    assert_eq!(person.requests(), []);
    assert_eq!(
        person.screen(),
        [
            "-- there is no /kiss, and nothing was sent; /help lists the commands",
            "-- to send a text that begins with a slash, type two: //",
        ]
    );
    person.type_line("//etc/passwd is there");
    assert_eq!(person.requests(), [send("lobby", "/etc/passwd is there")]);
}

#[test]
fn each_text_command_sends_its_request() {
    let mut person = TestTerminal::in_lobby();
    let limit = Some(50);
    let history = |range, limit| ClientFrame::History {
        room: room_ref("lobby"),
        range,
        limit,
    };
    for (typed, expected) in [
        ("/rooms", ClientFrame::Rooms {}),
        (
            "/who",
            ClientFrame::Who {
                room: room_ref("lobby"),
            },
        ),
        (
            "/who #Ops",
            ClientFrame::Who {
                room: room_ref("ops"),
            },
        ),
        ("/msg bob how are you", send("@bob", "how are you")),
        ("/msg @bob  hi", send("@bob", "hi")),
        ("/history", history(HistoryRange::Newest, limit)),
        ("/history 7", history(HistoryRange::Newest, Some(7))),
        ("/history 1000", history(HistoryRange::Newest, Some(200))),
        ("/HISTORY more", history(HistoryRange::Newest, limit)),
        (
            "/leave",
            ClientFrame::Leave {
                room: room_ref("lobby"),
            },
        ),
        (
            "/part #lobby see you",
            ClientFrame::Leave {
                room: room_ref("lobby"),
            },
        ),
        ("/away", ClientFrame::Away { on: true }),
        ("/back", ClientFrame::Away { on: false }),
        (
            "/remove romo",
            ClientFrame::RemoveRoom {
                room: room_ref("romo"),
            },
        ),
        ("/quit", ClientFrame::Quit {}),
    ] {
        person.type_line(typed);
        assert_eq!(person.requests(), [expected], "{typed}");
        assert_eq!(person.screen(), Vec::<String>::new(), "{typed}");
    }
    person.type_line("/topic deploys are frozen");
    let [ClientFrame::Topic { topic, .. }] = &person.requests()[..] else {
        panic!("no topic")
    };
    assert_eq!(topic, "deploys are frozen");
}

#[test]
fn a_command_without_arguments_does_nothing_if_words_follow() {
    let mut person = TestTerminal::in_lobby();
    for verb in ["/away", "/back", "/rooms", "/pins", "/quit"] {
        person.type_line(&format!("{verb} for lunch"));
        let screen = person.screen();
        assert!(screen[0].starts_with(&format!("-- {verb}: ")), "{screen:?}");
    }
    assert_eq!(person.requests(), []);
}

#[test]
fn a_command_with_missing_arguments_shows_its_usage() {
    let mut person = TestTerminal::in_lobby();
    for typed in ["/join", "/msg", "/msg bob", "/history soon"] {
        person.type_line(typed);
        let screen = person.screen();
        let verb = typed.split(' ').next().unwrap();
        assert!(screen[0].starts_with(&format!("-- {verb} ")), "{screen:?}");
    }
    for typed in ["/join a b", "/msg !! hi", "/who -"] {
        person.type_line(typed);
        assert_eq!(person.screen().len(), 1, "{typed}");
    }
    assert_eq!(person.requests(), []);
}

#[test]
fn typed_text_goes_to_the_most_recently_joined_room() {
    let mut person = TestTerminal::in_lobby();
    person.type_line("/join ops");
    assert!(person.mode.is_waiting());
    person.requests();
    person.receive(&room("ops", "", vec![]));
    person.type_line("here");
    assert_eq!(person.requests(), [send("ops", "here")]);
    person.screen();
    person.receive(&new_message(message("ops", "1", "one")));
    person.receive(&new_message(message("lobby", "2", "two")));
    person.receive(&new_message(message("@bob", "3", "three")));
    assert_eq!(
        person.screen(),
        [
            "12:04 bob: one",
            "12:04 [lobby] bob: two",
            "12:04 [@bob] bob: three",
        ]
    );
    person.type_line("/leave");
    person.requests();
    person.receive(&ServerFrame::Ok(Done::default()));
    assert_eq!(
        person.screen(),
        ["-- you have left ops; you are in lobby now"]
    );
    person.type_line("back");
    assert_eq!(person.requests(), [send("lobby", "back")]);
    person.type_line("/leave");
    person.requests();
    person.receive(&ServerFrame::Ok(Done::default()));
    person.type_line("anybody?");
    assert_eq!(
        person.screen(),
        [
            "-- you have left lobby; /join another room, or /quit",
            "-- not sent: you are in no room; /join one first",
        ]
    );
    assert_eq!(person.requests(), []);
}

#[test]
fn a_refused_join_keeps_the_user_in_the_current_room() {
    let mut person = TestTerminal::in_lobby();
    person.type_line("/join ops");
    person.requests();
    person.receive_error("asked", ErrorCode::Forbidden, "ops is private", None);
    assert_eq!(person.screen(), ["-- ops is private"]);
    person.type_line("hm");
    assert_eq!(person.requests(), [send("lobby", "hm")]);
}

#[test]
fn joining_a_user_by_name_opens_a_direct_conversation() {
    let mut person = TestTerminal::in_lobby();
    person.type_line("/join @bob");
    let history = ClientFrame::History {
        room: room_ref("@bob"),
        range: HistoryRange::Newest,
        limit: Some(20),
    };
    assert_eq!(person.requests(), [history]);
    person.receive(&ServerFrame::History(History {
        with: None,
        room: "@bob".into(),
        messages: vec![message("@bob", "1", "psst")],
        updates: Vec::new(),
        more: false,
        since: None,
    }));
    let expected = [
        "-- what you type goes to @bob now",
        "-- 1 message:",
        "12:04 bob: psst",
        "-- end",
    ];
    assert_eq!(person.screen(), expected);
    person.type_line("what?");
    assert_eq!(person.requests(), [send("@bob", "what?")]);
    // Bob is renamed, and the conversation continues under his new name.
    person.receive(&ServerFrame::Renamed(Renamed {
        uid: uid("bbbb"),
        from: "bob".into(),
        to: "bob-2".into(),
    }));
    person.type_line("?");
    assert_eq!(person.requests(), [send("@bob-2", "?")]);
    person.type_line("/leave @carol");
    person.type_line("/leave");
    assert_eq!(person.requests(), []);
    assert_eq!(
        person.screen(),
        [
            "-- bob is bob-2 now",
            "-- you cannot leave a direct conversation; /join ROOM enters a room",
            "-- you have left @bob-2; you are in lobby now",
        ]
    );
}

#[test]
fn the_search_command_shows_results_with_the_oldest_first() {
    let mut person = TestTerminal::in_lobby();
    person.type_line("/search");
    assert!(person.screen()[0].starts_with("-- /search WORDS: "));
    person.type_line("/search \"load balancer\" from:bob ");
    let asked = person.requests();
    let ClientFrame::Find {
        query, room: None, ..
    } = &asked[0]
    else {
        panic!("{asked:?}")
    };
    assert_eq!(query, "\"load balancer\" from:bob");
    assert!(person.mode.is_waiting());
    let found = |messages, more, indexed| ServerFrame::Found {
        messages,
        more,
        indexed,
        notes: None,
    };
    let messages = vec![message("ops", "b", "newer"), message("lobby", "a", "older")];
    person.receive(&found(messages, true, true));
    assert!(!person.mode.is_waiting());
    assert_eq!(
        person.screen(),
        [
            "-- 2 messages found, the newest:",
            "12:04 bob: older",
            "12:04 [ops] bob: newer",
            "-- end"
        ]
    );
    person.type_line("/search x after:yesterday");
    let [ClientFrame::Find { query, .. }] = &person.requests()[..] else {
        panic!("no search")
    };
    // It is 12:04 now, and `yesterday` began 24 hours before the last midnight.
    let yesterday = NOON - (36 * 60 + 4) * MINUTE;
    assert_eq!(*query, format!("x after:{}", yesterday - 1));
    person.receive(&found(Vec::new(), false, false));
    assert_eq!(
        person.screen(),
        [
            "-- the search does not cover all messages yet; try again later",
            "-- nothing was found"
        ]
    );
}
