//! Tests that each direct conversation stays with the right partner, even after the partner is renamed or somebody else
//! takes the partner's name.

use chat_client::{ClientEvent, Command};
use chat_protocol::server::{ErrorFrame, History, Message, Renamed, RoomInfo, Typing};
use chat_protocol::{
    ClientFrame, ErrorCode, MessageId, Nonce, RoomRef, ServerFrame, Uid, VersionVector,
};
use crossterm::event::KeyCode;

use crate::model::event::Effect;
use crate::model::timeline::HistoryEdge;
use crate::test_support::{TestClient, message, origin, uid};

/// Returns a message in the direct conversation that the node calls `label`, such as `@dave`.
fn direct_message(label: &str, n: u64, from: &str, by: &Uid) -> Message {
    let made = message(n, from, &format!("line {n}"));
    Message {
        room: label.to_owned(),
        id: MessageId::new(by, &made.nonce),
        uid: by.clone(),
        ..made
    }
}

fn other_bob() -> Uid {
    Uid::parse("anotherbob").unwrap()
}

fn page(label: &str, messages: Vec<Message>) -> ServerFrame {
    ServerFrame::History(History {
        with: None,
        room: label.to_owned(),
        messages,
        updates: Vec::new(),
        more: false,
        since: None,
    })
}

/// Returns a page of messages that the client has missed. It has no request id (`re`), because the request came from
/// the client's connection task, not from the user interface.
fn missed_frame(label: &str, messages: Vec<Message>) -> ServerFrame {
    let newest = messages.last().map_or(0, |message| message.seq);
    ServerFrame::History(History {
        with: None,
        room: label.to_owned(),
        messages,
        updates: Vec::new(),
        more: false,
        since: Some([(origin(), newest)].into_iter().collect()),
    })
}

/// Returns the node's list of rooms, each with its unread count.
fn room_list(rooms: &[(&str, u32)]) -> Vec<RoomInfo> {
    let info = |(room, unread): &(&str, u32)| RoomInfo {
        room: (*room).to_owned(),
        topic: String::new(),
        total: 1,
        private: true,
        joined: true,
        last: message(u64::from(*unread), "dave", "").ts,
        unread: *unread,
        visited: false,
        own: false,
        user: None,
    };
    rooms.iter().map(info).collect()
}

fn names(alice: &TestClient) -> Vec<&str> {
    let rooms = alice.state.rooms.iter();
    rooms.map(|room| room.name.as_str()).collect()
}

fn titles(alice: &TestClient) -> Vec<String> {
    alice.state.rooms.iter().map(|room| room.title()).collect()
}

fn is_history(frame: &ClientFrame) -> bool {
    matches!(frame, ClientFrame::History { .. })
}

/// Returns the rooms to which the client has sent messages.
fn sent_to(alice: &mut TestClient) -> Vec<String> {
    let written = alice
        .sent_writes()
        .into_iter()
        .filter_map(|frame| match frame {
            ClientFrame::Send { room, .. } => Some(room.to_string()),
            _ => None,
        });
    written.collect()
}

/// Starts in the lobby with bob and carol; dave is in no room. The test answers `history`.
fn in_lobby() -> TestClient {
    TestClient::in_lobby(80, 24, Vec::new()).holding(&["history"])
}

#[test]
fn a_name_typed_in_another_case_leads_to_the_same_conversation() {
    for answers in [[0, 1, 2], [2, 1, 0], [1, 0, 2], [2, 0, 1]] {
        let mut alice = in_lobby();
        alice.submit("/msg DAVE hi");
        let nonce = alice.pending_messages(1)[0].nonce.clone();
        let re = alice.request_id(is_history);
        assert!(re.is_some());
        for answer in answers {
            match answer {
                0 => alice.receive_answer(re.clone(), page("@dave", Vec::new())),
                1 => alice.acknowledge_in("@dave", &nonce, 3),
                _ => {
                    let mut own = direct_message("@dave", 3, "alice", &uid("alice"));
                    own.id = MessageId::new(&uid("alice"), &nonce);
                    own.nonce = nonce.clone();
                    alice.receive_message(own);
                }
            }
        }
        assert_eq!(names(&alice), ["lobby", "@dave"], "{answers:?}");
        let room = &alice.state.rooms[1];
        assert_eq!(
            (alice.pending_messages(1).len(), room.timeline.len()),
            (0, 1)
        );
        assert_eq!(room.timeline.older, HistoryEdge::End);
        let screen = alice.screen();
        assert!(
            !screen.contains("loading")
                && !screen.contains("sending")
                && !screen.contains("waiting"),
            "{screen}"
        );
        let kept = alice
            .take_effects()
            .into_iter()
            .rev()
            .find_map(|effect| match effect {
                Effect::Keep(unsent) => Some(unsent),
                _ => None,
            });
        assert_eq!(kept, Some(Vec::new()));
        alice.submit("/leave");
        assert_eq!(names(&alice), ["lobby"]);
    }
}

#[test]
fn a_name_with_look_alike_letters_leads_to_the_same_conversation() {
    let mut alice = in_lobby();
    // The second letter of this name is the Cyrillic lookalike of `a`. The node treats the name as `dave`.
    alice.submit("/msg d\u{430}ve hi");
    let nonce = alice.pending_messages(1)[0].nonce.clone();
    alice.acknowledge_in("@dave", &nonce, 3);
    assert_eq!(names(&alice), ["lobby", "@dave"]);
    assert!(alice.pending_messages(1).is_empty());
}

#[test]
fn an_acknowledgement_finds_its_message_even_after_the_recipient_was_renamed() {
    let mut alice = in_lobby();
    alice.submit("/msg dave hi");
    let nonce = alice.pending_messages(1)[0].nonce.clone();
    // The acknowledgement contains dave's new name, because he was renamed meanwhile.
    alice.acknowledge_in("@dave-2", &nonce, 3);
    assert_eq!(names(&alice), ["lobby", "@dave-2"]);
    assert!(alice.pending_messages(1).is_empty());
}

#[test]
fn an_error_reaches_its_conversation_even_after_the_name_changed() {
    let mut alice = in_lobby();
    alice.submit("/msg DAVE hi");
    let nonce = alice.pending_messages(1)[0].nonce.clone();
    let re = alice.request_id(is_history);
    alice.acknowledge_in("@dave", &nonce, 3);
    alice.receive_answer(
        re,
        ServerFrame::Error(ErrorFrame {
            code: ErrorCode::Forbidden,
            message: "not for you".to_owned(),
            retry_after_ms: None,
            suggestion: None,
            member: false,
        }),
    );
    assert_eq!(alice.state.rooms[1].timeline.older, HistoryEdge::End);
    assert!(alice.screen().contains("not for you"));
}

#[test]
fn missed_direct_messages_are_counted_once_whichever_answer_arrives_first() {
    let dave = uid("dave");
    let news = || {
        (1..4)
            .map(|n| direct_message("@dave", n, "dave", &uid("dave")))
            .collect::<Vec<_>>()
    };
    for list_first in [true, false] {
        let mut alice = TestClient::in_lobby(80, 24, Vec::new());
        alice.offline();
        alice.node.fill("@dave", &news(), &VersionVector::new());
        alice.hold(&["unread"]);
        alice.online("n1");
        if list_first {
            alice.release("unread");
        }
        alice.receive_frame(missed_frame("@dave", news()));
        alice.release("unread");
        assert_eq!(names(&alice), ["lobby", "@dave"]);
        assert_eq!(alice.state.rooms[1].unread, 3, "list first: {list_first}");
        // A new message adds one to the unread count, but a repeated page of missed messages adds nothing.
        alice.receive_message(direct_message("@dave", 4, "dave", &dave));
        alice.receive_frame(missed_frame("@dave", news()));
        assert_eq!(alice.state.rooms[1].unread, 4);
        alice.alt(KeyCode::Char('2'));
        alice.alt(KeyCode::Char('1'));
        alice.receive_message(direct_message("@dave", 5, "dave", &dave));
        alice.receive_frame(missed_frame(
            "@dave",
            vec![direct_message("@dave", 6, "dave", &dave)],
        ));
        assert_eq!(alice.state.rooms[1].unread, 2);
    }
}

#[test]
fn messages_that_arrive_after_the_node_has_counted_count_as_unread() {
    let dave = uid("dave");
    let news = |n| direct_message("@dave", n, "dave", &uid("dave"));
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.offline();
    alice
        .node
        .fill("@dave", &[news(1), news(2)], &VersionVector::new());
    alice.online("n1");
    alice.receive_frame(missed_frame("@dave", vec![news(1), news(2), news(3)]));
    alice.receive_message(direct_message("@dave", 3, "dave", &dave));
    assert_eq!(alice.state.rooms[1].unread, 3);
}

#[test]
fn a_refused_history_is_requested_again_after_the_next_connection() {
    let mut alice = in_lobby();
    alice.submit("/msg dave");
    let re = alice.request_id(is_history);
    alice.receive_answer(
        re,
        ServerFrame::Error(ErrorFrame {
            code: ErrorCode::Unavailable,
            message: "the disk is full".to_owned(),
            retry_after_ms: None,
            suggestion: None,
            member: false,
        }),
    );
    alice.wait(2);
    assert_eq!(alice.request_id(is_history), None, "not in a loop");
    alice.offline();
    alice.online("n2");
    let re = alice.request_id(is_history);
    assert!(re.is_some());
    alice.receive_answer(
        re,
        page(
            "@dave",
            vec![direct_message("@dave", 1, "dave", &uid("dave"))],
        ),
    );
    assert!(alice.screen().contains("line 1"));
}

#[test]
fn direct_messages_are_addressed_to_the_user_id_not_the_name() {
    let mut alice = in_lobby();
    alice.receive_message(direct_message("@dave", 1, "dave", &uid("dave")));
    alice.submit("/msg dave hi");
    // The client knows the user ids of all people in its rooms, even of those who have not written yet. So it sends the
    // message to bob's id and not to his name.
    alice.submit("/msg BOB hi");
    assert_eq!(sent_to(&mut alice), ["@=uiddave", "@=uidbob"]);
    assert_eq!(names(&alice), ["lobby", "@dave", "@bob"]);
}

#[test]
fn a_name_with_line_ends_takes_one_line() {
    let mut alice = in_lobby();
    let name = "da\n\nve";
    let room = format!("@{name}");
    alice.receive_message(direct_message(&room, 1, name, &uid("dave")));
    alice.alt(KeyCode::Char('a'));
    alice.receive_message(direct_message(&room, 2, name, &other_bob()));
    let screen = alice.screen();
    assert!(screen.contains("da  ve is not their name"), "{screen}");
}

#[test]
fn a_new_user_with_a_reused_name_gets_a_separate_conversation() {
    let mut alice = in_lobby();
    alice.receive_message(direct_message("@dave", 1, "dave", &uid("dave")));
    alice.submit("/msg dave");
    alice.take_effects();
    alice.receive_message(direct_message("@dave", 2, "dave", &other_bob()));
    assert_eq!(names(&alice), ["lobby", "@=uiddave", "@dave"]);
    assert_eq!(titles(&alice), ["#lobby", "@dave (former)", "@dave"]);
    let screen = alice.screen();
    assert!(
        screen.contains("line 1") && screen.contains("dave is not their name any more"),
        "{screen}"
    );
    alice.submit("to the former");
    alice.submit("/msg dave to the newcomer");
    assert_eq!(sent_to(&mut alice), ["@=uiddave", "@=anotherbob"]);
    let screen = alice.screen();
    assert!(
        screen.contains("this is a different @dave than before") && !screen.contains("line 1"),
        "{screen}"
    );
    // The user who first had the name dave returns, and gets the name back. So the conversation with the second dave is
    // now labelled `@=ID`, where ID is the second dave's user id.
    alice.receive_message(direct_message("@dave", 3, "dave", &uid("dave")));
    assert_eq!(names(&alice), ["lobby", "@dave", "@=anotherbob"]);
}

#[test]
fn the_client_requests_the_room_list_when_a_name_has_changed_owners() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new()).holding(&["history", "browse_rooms"]);
    alice.receive_message(direct_message("@dave", 1, "dave", &uid("dave")));
    alice.submit("/msg dave");
    let re = alice.request_id(is_history);
    alice.receive_answer(
        re,
        page(
            "@=uiddave",
            vec![direct_message("@=uiddave", 1, "dave", &uid("dave"))],
        ),
    );
    assert_eq!(names(&alice), ["lobby", "@=uiddave"]);
    alice.answer(
        "browse_rooms",
        serde_json::json!({"type": "rooms_page", "rooms": []}),
    );
}

#[test]
fn missed_messages_of_a_new_name_owner_go_to_a_separate_conversation() {
    let mut alice = in_lobby().holding(&["unread"]);
    alice.receive_message(direct_message("@dave", 1, "dave", &uid("dave")));
    alice.offline();
    alice.online("n1");
    alice.receive_frame(missed_frame(
        "@dave",
        vec![direct_message("@dave", 2, "dave", &other_bob())],
    ));
    assert_eq!(names(&alice), ["lobby", "@=uiddave", "@dave"]);
    assert_eq!(alice.state.rooms[2].unread, 1);
}

#[test]
fn a_direct_message_reaches_the_online_user_with_that_name() {
    let mut alice = in_lobby().holding(&["unread"]);
    // The author of this message had the name bob earlier. The bob in the lobby is another user.
    alice.receive_message(direct_message("@bob", 1, "bob", &other_bob()));
    alice.submit("/msg bob hi");
    assert_eq!(sent_to(&mut alice), ["@=uidbob"]);
    assert_eq!(names(&alice), ["lobby", "@=anotherbob", "@bob"]);
}

#[test]
fn a_conversation_follows_a_user_who_is_renamed() {
    let mut alice = in_lobby();
    alice.submit("/msg bob hi");
    alice.take_effects();
    let renamed = |uid: Uid| {
        ServerFrame::Renamed(Renamed {
            uid,
            from: "bob".to_owned(),
            to: "bob-2".to_owned(),
        })
    };
    // Renaming a different user who was also called bob does not rename the conversation.
    alice.receive_frame(renamed(other_bob()));
    assert_eq!(names(&alice), ["lobby", "@bob"]);
    alice.receive_frame(renamed(uid("bob")));
    assert_eq!(names(&alice), ["lobby", "@bob-2"]);
    alice.submit("still to you");
    assert_eq!(sent_to(&mut alice), ["@=uidbob"]);
    alice.receive_message(direct_message("@bob", 1, "bob", &other_bob()));
    assert_eq!(names(&alice), ["lobby", "@bob-2", "@bob"]);
}

#[test]
fn an_unsent_direct_message_keeps_its_recipient_after_a_restart() {
    let mut alice = in_lobby();
    alice.offline();
    alice.submit("/msg bob are you there?");
    let kept = alice
        .take_effects()
        .into_iter()
        .rev()
        .find_map(|effect| match effect {
            Effect::Keep(unsent) => Some(unsent),
            _ => None,
        });
    let mut later = TestClient::new(80, 24);
    later.state.outbox.entries = kept.unwrap();
    later.online("n1");
    assert_eq!(names(&later), ["lobby", "@bob"]);
    assert_eq!(sent_to(&mut later), ["@=uidbob"]);
}

#[test]
fn two_conversations_with_the_same_user_are_merged() {
    let mut alice = in_lobby().holding(&["unread"]);
    alice.receive_message(direct_message("@=uiddave", 1, "dave", &uid("dave")));
    assert_eq!(titles(&alice), ["#lobby", "@dave (former)"]);
    alice.submit("/msg Dave one");
    alice.type_text("two");
    let nonce = alice.pending_messages(2)[0].nonce.clone();
    let re = alice.request_id(is_history);
    alice.receive_answer(
        re,
        page(
            "@dave",
            vec![direct_message("@dave", 1, "dave", &uid("dave"))],
        ),
    );
    assert_eq!(names(&alice), ["lobby", "@dave"]);
    assert_eq!(alice.state.active, 1);
    let screen = alice.screen();
    assert!(
        screen.contains("> two") && screen.contains("one"),
        "{screen}"
    );
    alice.acknowledge_in("@dave", &nonce, 3);
    assert!(alice.pending_messages(1).is_empty());
}

#[test]
fn an_edit_appears_in_the_conversation_that_contains_the_message() {
    let mut alice = in_lobby();
    let first = direct_message("@dave", 1, "dave", &uid("dave"));
    alice.receive_message(first.clone());
    alice.receive_message(direct_message("@dave", 2, "dave", &other_bob()));
    let mut update = chat_protocol::server::MessageUpdate {
        room: "@=uiddave".to_owned(),
        id: first.id.clone(),
        ts: first.ts.just_after(),
        origin: origin(),
        seq: 9,
        text: Some("mended".to_owned()),
        edited: Some(first.ts.just_after()),
        deleted: false,
        reactions: None,
    };
    alice.receive_frame(ServerFrame::MessageUpdate(update.clone()));
    let text = |alice: &TestClient| {
        let message = alice.state.rooms[1].timeline.message(&first.id);
        message.and_then(|message| message.text.clone())
    };
    assert_eq!(text(&alice).as_deref(), Some("mended"));
    // A message update from an unknown user does not open a conversation.
    update.room = "@zoe".to_owned();
    update.id = MessageId::new(&uid("zoe"), &Nonce::parse("z").unwrap());
    alice.receive_frame(ServerFrame::MessageUpdate(update));
    assert_eq!(names(&alice), ["lobby", "@=uiddave", "@dave"]);
}

#[test]
fn a_typing_notice_appears_only_in_the_writers_own_conversation() {
    let mut alice = in_lobby();
    alice.receive_message(direct_message("@dave", 1, "dave", &uid("dave")));
    alice.submit("/msg dave");
    let typing = |uid: Uid| {
        ServerFrame::Typing(Typing {
            room: "@dave".to_owned(),
            user: "dave".to_owned(),
            uid,
            on: true,
        })
    };
    alice.receive_frame(typing(other_bob()));
    assert!(alice.state.rooms[1].typing.is_empty());
    alice.receive_frame(typing(uid("dave")));
    assert!(!alice.state.rooms[1].typing.is_empty());
}

#[test]
fn a_conversation_known_by_user_id_is_marked_as_caught_up() {
    let mut alice = in_lobby();
    alice.receive_message(direct_message("@dave", 1, "dave", &uid("dave")));
    alice.state.rooms[1].caught_up = false;
    let room = RoomRef::DirectUid(uid("dave"));
    alice.client_event(ClientEvent::CaughtUp { room });
    assert!(alice.state.rooms[1].caught_up);
}

#[test]
fn a_conversation_with_an_unsent_reaction_cannot_be_closed() {
    let mut alice = in_lobby();
    alice.submit("/msg bob");
    let own = direct_message("@bob", 1, "alice", &uid("alice"));
    alice.receive_message(own);
    alice.take_effects();
    alice.submit("/react tada");
    let reacts = |command: &Command| {
        matches!(command, Command::Write(ClientFrame::React { room, .. })
            if room.to_string() == "@=uidbob")
    };
    assert!(alice.take_commands().iter().any(reacts));
    alice.submit("/leave");
    assert_eq!(names(&alice), ["lobby", "@bob"]);
}

#[test]
fn a_text_to_a_name_that_belongs_to_somebody_else_now_waits_for_another_enter() {
    let mut alice = in_lobby();
    let mut list = room_list(&[("@=anotherbob", 0)]);
    list[0].user = Some("dave".to_owned());
    alice.receive_room_list(&list);
    alice.submit("/msg dave the key is under the mat");
    assert_eq!(sent_to(&mut alice), Vec::<String>::new());
    assert!(alice.screen().contains("dave is now a different person"));
    alice.confirm();
    assert_eq!(sent_to(&mut alice), ["@dave"]);
}
