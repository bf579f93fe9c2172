//! Tests of the notices about rooms and users.

use super::*;

#[test]
fn the_history_command_shows_a_page_and_more_shows_an_older_one() {
    let mut person = TestTerminal::in_lobby();
    let page = |messages: Vec<Message>, more| {
        ServerFrame::History(History {
            with: None,
            room: "lobby".into(),
            messages,
            updates: Vec::new(),
            more,
            since: None,
        })
    };
    person.type_line("/history 2");
    let newest = vec![
        Message {
            ts: Ts(NOON - 1),
            ..message("lobby", "1", "one")
        },
        message("lobby", "2", "two"),
    ];
    person.receive(&page(newest, true));
    assert_eq!(
        person.screen(),
        [
            "-- 2 messages (/history more for older ones):",
            "12:03 bob: one",
            "12:04 bob: two",
            "-- end"
        ]
    );
    person.requests();
    person.type_line("/history more");
    let [ClientFrame::History { range, .. }] = &person.requests()[..] else {
        panic!("no history")
    };
    assert_eq!(*range, HistoryRange::Before(Ts(NOON - 1)));
    person.receive(&page(vec![], false));
    assert_eq!(person.screen(), ["-- there is nothing older"]);
}

#[test]
fn joins_leaves_and_renames_are_announced_in_plain_sentences() {
    let mut person = TestTerminal::in_lobby();
    let left = |room: &str, reason: &str| {
        ServerFrame::UserLeave(UserLeft {
            room: room.into(),
            user: "bob".into(),
            uid: uid("bbbb"),
            reason: reason.into(),
            total: 1,
        })
    };
    let away = |on| {
        ServerFrame::Away(AwayChanged {
            room: "lobby".into(),
            user: "bob".into(),
            uid: uid("bbbb"),
            on,
        })
    };
    let list = UserListUpdate {
        members: None,
        room: "ops".into(),
        total: 812,
        joined: vec![user("x", false), user("y", false)],
        left: vec![uid("cccc")],
        users: None,
    };
    // The frame comes twice, as if two rooms had reported the new name.
    let renamed = ServerFrame::Renamed(Renamed {
        uid: uid("aaaa"),
        from: "alice".into(),
        to: "alice-2".into(),
    });
    for frame in [
        ServerFrame::UserJoin(UserJoined {
            room: "lobby".into(),
            user: user("bob", false),
            total: 2,
        }),
        left("lobby", "lost"),
        left("ops", "quit"),
        away(true),
        away(false),
        ServerFrame::UserListUpdate(list.clone()),
        ServerFrame::UserListUpdate(UserListUpdate {
            users: Some(vec![user("alice", false), user("bob", true)]),
            joined: vec![],
            left: vec![],
            ..list
        }),
        renamed.clone(),
        renamed,
        ServerFrame::Gap(Gap {
            room: "ops".into(),
            since: VersionVector::new(),
        }),
    ] {
        person.receive(&frame);
    }
    assert_eq!(
        person.screen(),
        [
            "-- bob joined",
            "-- bob went offline (connection lost)",
            "-- [ops] bob went offline",
            "-- bob is away",
            "-- bob is back",
            "-- [ops] 2 joined, 1 left or went offline, 812 here",
            "-- 812 in ops: alice, bob (away) and 810 more",
            "-- you are alice-2 now: the name alice was somebody else's first",
            "-- [ops] some messages are missing here; /history shows the newest",
        ]
    );
}

#[test]
fn the_rooms_command_lists_names_user_counts_and_topics() {
    let mut person = TestTerminal::in_lobby();
    let info = |room: &str, total, joined, unread, topic: &str| RoomInfo {
        room: room.into(),
        topic: topic.into(),
        total,
        private: false,
        joined,
        last: Ts(0),
        unread,
        visited: false,
        own: false,
        user: None,
    };
    person.type_line("/rooms");
    person.receive(&ServerFrame::Rooms(RoomList {
        rooms: vec![
            info("lobby", 2, true, 0, ""),
            info("日本", 0, false, 12, "deploys\u{1b}[31m are frozen"),
            info("@bob", 0, true, 1, ""),
        ],
    }));
    assert!(!person.mode.is_waiting());
    assert_eq!(
        person.screen(),
        [
            "-- 3 rooms (* you are in it)",
            "-- * lobby              2 here",
            "--   日本                        12 unread  deploys are frozen",
            "-- * @bob",
        ]
    );
}

#[test]
fn the_topic_command_shows_the_topic_or_sets_it() {
    let mut person = TestTerminal::in_lobby();
    let set = |topic: &str| {
        ServerFrame::Topic(TopicChanged {
            room: "lobby".into(),
            topic: topic.into(),
            user: "alice".into(),
            ts: Ts(NOON),
            origin: Origin::parse("n1-4f2a").unwrap(),
            seq: 1,
        })
    };
    person.type_line("/topic");
    person.type_line("/topic be kind");
    assert!(person.mode.is_waiting());
    person.receive_answer(AWAITED_RE, set("be kind"));
    assert!(!person.mode.is_waiting());
    person.receive(&set("be kind"));
    person.type_line("/topic");
    person.receive(&set(""));
    assert_eq!(
        person.screen(),
        [
            "-- lobby has no topic",
            "-- alice set the topic: be kind",
            "-- lobby: be kind",
            "-- alice cleared the topic",
        ]
    );
}

#[test]
fn a_refused_message_is_reported_with_the_reason_and_its_text() {
    let mut person = TestTerminal::in_lobby();
    let too_fast = |person: &mut TestTerminal| {
        let message = "too many requests; try again in 200 ms";
        person.receive_error("sent", ErrorCode::RateLimited, message, None);
    };
    person.type_line("this one is stored");
    person.type_line("hello");
    person.type_line("a text that is longer than what is needed to know it again");
    person.receive(&ServerFrame::Sent(Sent {
        nonce: Nonce::parse("n").unwrap(),
        room: "lobby".into(),
        id: MessageId::parse("aaaa.n").unwrap(),
        ts: Ts(1),
        origin: Origin::parse("n1-0000").unwrap(),
        seq: 1,
        copies: 1,
    }));
    too_fast(&mut person);
    too_fast(&mut person);
    person.type_line(&"x".repeat(4001));
    let refusal = Refusal::new(ErrorCode::NotUtf8, "the line is not UTF-8, and was skipped");
    person.mode.skipped(&refusal, &mut person.out);
    assert_eq!(
        person.screen(),
        [
            "-- not sent: too many requests; try again in 200 ms (\"hello\")",
            "-- not sent: too many requests; try again in 200 ms (\"a text that is longer than what…\")",
            "-- not sent: the text is too long: it has 4001 characters, and the limit is 4000",
            "-- not sent: the line is not UTF-8, and was skipped",
        ]
    );
}

#[test]
fn messages_from_others_cannot_control_the_terminal() {
    let mut person = TestTerminal::in_lobby();
    person.receive(&new_message(message(
        "lobby",
        "1",
        "a\u{1b}]0;x\u{7}b\u{9b}31m\u{202e}c\u{7f}\td",
    )));
    person.receive(&room("lobby", "t\u{1b}c", vec![]));
    let hostile = Message {
        from: "m\u{1b}[1mallory".into(),
        ..message("lo\u{1b}bby", "2", "x")
    };
    person.receive(&new_message(hostile));
    let screen = person.screen();
    assert_eq!(screen[0], "12:04 bob: abc d");
    let controls = screen
        .iter()
        .flat_map(|line| line.chars())
        .filter(|c| c.is_control());
    assert_eq!(controls.count(), 0);
}

#[test]
fn backspaces_and_escape_sequences_of_the_terminal_are_not_sent() {
    let mut person = TestTerminal::in_lobby();
    person.type_line("help\u{8}lo\u{1b}[A\tthere  ");
    assert_eq!(person.requests(), [send("lobby", "hello\tthere")]);
    person.type_line(" \u{1b} ");
    assert_eq!(person.requests(), []);
}

#[test]
fn typing_notices_and_unknown_frames_are_not_shown() {
    let mut person = TestTerminal::in_lobby();
    let typing = ServerFrame::Typing(Typing {
        room: "lobby".into(),
        user: "bob".into(),
        uid: uid("bbbb"),
        on: true,
    });
    person.receive(&typing);
    person.mode.frame_line(&typing.encode(), &mut person.out);
    person
        .mode
        .frame_line(b"{\"type\":\"later\"}\n", &mut person.out);
    assert_eq!(person.screen(), Vec::<String>::new());
    let line = new_message(message("lobby", "1", "hello")).encode();
    person.mode.frame_line(&line, &mut person.out);
    assert_eq!(person.screen(), ["12:04 bob: hello"]);
}

#[test]
fn the_end_of_a_session_is_shown_with_its_reason() {
    let mut person = TestTerminal::in_lobby();
    for (reason, message) in [
        (CloseReason::Quit, ""),
        (CloseReason::ShuttingDown, "the node is shutting down"),
    ] {
        person.receive(&ServerFrame::Disconnect(Disconnect {
            reason,
            message: message.into(),
        }));
    }
    assert_eq!(
        person.screen(),
        ["-- good-bye", "-- closed: the node is shutting down"]
    );
}

fn expelled(room: &str, now: Option<&str>) -> ServerFrame {
    ServerFrame::Expelled {
        room: room.to_owned(),
        now: now.map(str::to_owned),
    }
}

#[test]
fn a_text_for_a_room_that_the_person_has_just_lost_goes_nowhere_else() {
    let mut person = TestTerminal::in_lobby();
    person.receive(&room("&leads", "", vec![]));
    person.receive(&expelled("&leads", None));
    person.screen();
    for line in ["frank earns 60000", "bob earns 70000"] {
        person.type_line(line);
        assert!(person.requests().is_empty());
        assert_eq!(
            person.screen(),
            ["-- not sent: you are in no room; /join one first"]
        );
    }
}

#[test]
fn the_person_stays_in_a_room_that_has_become_private() {
    let mut person = TestTerminal::in_lobby();
    person.receive(&expelled("lobby", Some("&lobby")));
    let [ClientFrame::Join { room, .. }] = &person.requests()[..] else {
        panic!("no join")
    };
    assert_eq!(room.to_string(), "&lobby");
}
