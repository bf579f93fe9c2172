//! Tests how the user writes, sends and edits messages.

use chat_client::ClientEvent;
use chat_protocol::server::{ErrorFrame, Message, Typing};
use chat_protocol::{ClientFrame, ErrorCode, ServerFrame};
use crossterm::event::KeyCode;

use crate::model::event::{Effect, OutboxEntry, TuiEvent};
use crate::test_support::{TestClient, message, uid};

fn sent_texts(frames: &[ClientFrame]) -> Vec<&str> {
    let texts = frames.iter().filter_map(|frame| match frame {
        ClientFrame::Send { text, .. } => Some(text.as_str()),
        _ => None,
    });
    texts.collect()
}

fn refusal(code: ErrorCode, message: &str) -> ErrorFrame {
    ErrorFrame {
        code,
        message: message.to_owned(),
        retry_after_ms: None,
        suggestion: None,
        member: false,
    }
}

#[test]
fn an_open_code_block_is_closed_in_a_message_and_in_an_edit() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("```rm _old_ @ben");
    assert_eq!(sent_texts(&alice.sent_writes()), ["```rm _old_ @ben\n```"]);

    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "alice", "ls")]);
    alice.press(KeyCode::Up);
    alice.press(KeyCode::Home);
    alice.submit("```rm *.tmp; ");
    let frames = alice.sent_writes();
    let Some(ClientFrame::Edit { text, .. }) = frames.last() else {
        panic!("no edit in {frames:?}");
    };
    assert_eq!(text.as_str(), "```rm *.tmp; ls\n```");
}

#[test]
fn an_own_message_is_shown_once_whether_event_or_acknowledgement_comes_first() {
    for message_first in [true, false] {
        let mut alice = TestClient::in_lobby(80, 24, Vec::new());
        alice.submit("only once");
        assert!(alice.screen().contains("only once … sending"));
        let nonce = alice.pending_messages(0)[0].nonce.clone();
        let mut heard = message(3, "alice", "only once");
        heard.nonce = nonce.clone();
        heard.id = chat_protocol::MessageId::new(&heard.uid, &nonce);
        if message_first {
            alice.receive_message(heard.clone());
            alice.acknowledge(&nonce, 3);
        } else {
            alice.acknowledge(&nonce, 3);
            alice.receive_message(heard.clone());
        }
        alice.receive_message(heard);
        let screen = alice.screen();
        assert_eq!(screen.matches("only once").count(), 1, "{screen}");
        assert!(screen.contains("only once ✓✓"), "{screen}");
    }
}

#[test]
fn a_paste_of_many_lines_is_one_message() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.handle_event(TuiEvent::Paste("one\r\ntwo\r\nthree\n".to_owned()));
    assert_eq!(alice.sent_writes(), []);
    alice.press(KeyCode::Enter);
    assert_eq!(sent_texts(&alice.sent_writes()), ["one\ntwo\nthree"]);
}

#[test]
fn alt_enter_begins_a_new_line() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.type_text("a");
    alice.alt(KeyCode::Enter);
    alice.submit("b");
    assert_eq!(sent_texts(&alice.sent_writes()), ["a\nb"]);
}

#[test]
fn an_unknown_command_is_answered_and_never_sent() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("/flyaway now");
    assert_eq!(alice.sent_writes(), []);
    let screen = alice.screen();
    assert!(screen.contains("there is no command /flyaway"), "{screen}");
    assert!(screen.contains("> /flyaway now"), "{screen}");
}

#[test]
fn a_message_typed_with_two_slashes_is_sent_with_one() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("//etc/hosts is wrong");
    assert_eq!(sent_texts(&alice.sent_writes()), ["/etc/hosts is wrong"]);
}

#[test]
fn a_refused_message_shows_the_reason_and_can_be_resent() {
    let mut alice = TestClient::in_lobby(120, 24, Vec::new());
    alice.submit("hello");
    let nonce = alice.pending_messages(0)[0].nonce.clone();
    alice.client_event(ClientEvent::Failed {
        nonce: nonce.clone(),
        error: refusal(ErrorCode::NotInRoom, "you are not in lobby"),
    });
    assert!(alice.screen().contains("not sent: you are not in lobby"));
    alice.take_effects();
    alice.ctrl('r');
    let frames = alice.sent_writes();
    let [ClientFrame::Send { nonce: again, .. }] = &frames[..] else {
        panic!("{frames:?}");
    };
    assert_eq!(again.as_ref(), Some(&nonce));
    assert_eq!(alice.pending_messages(0)[0].failed, None);
}

#[test]
fn an_unsent_message_is_saved_and_sent_after_the_next_start() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.offline();
    alice.submit("keep me");
    let kept = saved_unsent(&mut alice);
    assert_eq!(kept.len(), 1);

    let mut next = TestClient::new(80, 24);
    next.state.outbox.entries.clone_from(&kept);
    next.online("n2");
    let frames = next.sent_writes();
    assert_eq!(sent_texts(&frames), ["keep me"]);
    assert!(next.screen().contains("keep me … sending"));

    // Mallory wrote the saved message, but alice is signed in now. The client does not resend the message
    // automatically, because it would appear under alice's name.
    let mut other = TestClient::new(160, 24);
    other.state.outbox.entries = kept;
    other.state.outbox.entries[0].uid = Some(uid("mallory"));
    other.online("n2");
    assert_eq!(other.sent_writes(), []);
    assert!(other.screen().contains("you are another user now"));
    // When the client saves the unsent messages again, each one keeps its author.
    other.submit("of this user");
    let kept = saved_unsent(&mut other);
    let mut again = TestClient::new(160, 24);
    again.state.outbox.entries = kept;
    again.online("n2");
    assert_eq!(sent_texts(&again.sent_writes()), ["of this user"]);
    again.submit("/resend");
    assert_eq!(sent_texts(&again.sent_writes()), ["keep me"]);
}

#[test]
fn a_refused_message_is_not_resent_automatically_after_a_restart() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("too loud");
    let nonce = alice.pending_messages(0)[0].nonce.clone();
    let error = refusal(ErrorCode::Forbidden, "not here");
    alice.client_event(ClientEvent::Failed { nonce, error });
    let kept = saved_unsent(&mut alice);
    let mut next = TestClient::new(80, 24);
    next.state.outbox.entries = kept;
    next.online("n1");
    assert_eq!(next.sent_writes(), []);
    assert!(next.screen().contains("not here"), "{}", next.screen());
    next.submit("/leave");
    assert!(
        next.screen().contains("/discard them first"),
        "{}",
        next.screen()
    );
    next.ctrl('u');
    next.submit("/resend");
    assert_eq!(sent_texts(&next.sent_writes()), ["too loud"]);
}

/// Returns the unsent messages that the client saved last.
fn saved_unsent(alice: &mut TestClient) -> Vec<OutboxEntry> {
    let effects = alice.take_effects().into_iter().rev();
    let mut kept = effects.filter_map(|effect| match effect {
        Effect::Keep(kept) => Some(kept),
        _ => None,
    });
    kept.next().unwrap()
}

#[test]
fn typing_notices_are_sent_every_three_seconds_but_not_for_commands() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let typings = |alice: &mut TestClient| {
        let asked = alice.take_asked();
        let typing = |(_, frame): &&(i64, ClientFrame)| matches!(frame, ClientFrame::Typing { .. });
        asked.iter().filter(typing).count()
    };
    alice.type_text("hello");
    assert_eq!(typings(&mut alice), 1);
    alice.wait(2);
    alice.type_text("x");
    assert_eq!(typings(&mut alice), 0);
    alice.wait(1);
    alice.type_text("y");
    assert_eq!(typings(&mut alice), 1);
    alice.ctrl('u');
    alice.wait(10);
    alice.take_effects();
    alice.type_text("/join ops");
    assert_eq!(typings(&mut alice), 0);
}

#[test]
fn a_typing_notice_disappears_six_seconds_after_the_last_one() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let typing = |alice: &mut TestClient, on: bool| {
        alice.receive_frame(ServerFrame::Typing(Typing {
            room: "lobby".to_owned(),
            user: "bob".to_owned(),
            uid: uid("bob"),
            on,
        }));
    };
    let shown = |alice: &TestClient| alice.screen().contains("bob is writing");
    typing(&mut alice, true);
    alice.wait(3);
    typing(&mut alice, true);
    alice.wait(5);
    assert!(shown(&alice), "said again after three seconds");
    alice.wait(1);
    assert!(!shown(&alice));
    typing(&mut alice, true);
    assert!(shown(&alice));
    typing(&mut alice, false);
    assert!(!shown(&alice), "he says that he has stopped");
    typing(&mut alice, true);
    alice.receive_message(message(3, "bob", "here it is"));
    assert!(!shown(&alice), "it ends with his message");
}

#[test]
fn a_message_near_the_length_limit_shows_how_many_characters_are_left() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.handle_event(TuiEvent::Paste("x".repeat(3_900)));
    assert!(alice.screen().contains("100 left"));
    alice.handle_event(TuiEvent::Paste("x".repeat(101)));
    assert!(alice.screen().contains("several messages"));
}

#[test]
fn a_long_text_becomes_several_messages_and_a_very_long_one_is_not_pasted() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let log = |lines: usize| (0..lines).map(|line| format!("line {line:04}\n")).collect();
    alice.handle_event(TuiEvent::Paste(log(800)));
    alice.press(KeyCode::Enter);
    let sent = alice.sent_writes();
    assert!((2..=3).contains(&sent.len()), "{}", sent.len());
    let sent = format!("{sent:?}");
    for line in 0..800 {
        assert!(sent.contains(&format!("line {line:04}")), "{line}");
    }
    alice.handle_event(TuiEvent::Paste(log(5_000)));
    assert!(alice.screen().contains("too long to write here"));
    assert!(alice.state.composer().is_empty(), "not cut");
}

#[test]
fn the_up_and_down_keys_go_through_sent_messages() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("first");
    alice.submit("second");
    alice.type_text("draft");
    alice.press(KeyCode::Up);
    alice.press(KeyCode::Up);
    assert!(alice.screen().contains("> first"));
    alice.press(KeyCode::Down);
    alice.press(KeyCode::Down);
    assert!(alice.screen().contains("> draft"));
}

#[test]
fn the_last_own_message_can_be_edited_with_a_key() {
    let mut alice = TestClient::in_lobby(
        80,
        24,
        vec![message(1, "alice", "helo"), message(2, "bob", "?")],
    );
    alice.alt(KeyCode::Char('e'));
    assert!(alice.screen().contains("✎ helo"), "{}", alice.screen());
    alice.press(KeyCode::Backspace);
    alice.submit("lo");
    let frames = alice.sent_writes();
    let [ClientFrame::Edit { id, text, .. }] = &frames[..] else {
        panic!("{frames:?}");
    };
    assert_eq!((id, text.as_str()), (&message(1, "alice", "").id, "hello"));
    assert!(alice.screen().contains("> "));
}

#[test]
fn a_change_made_offline_is_shown_as_waiting() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "alice", "x")]);
    alice.offline();
    alice.submit("/delete");
    assert!(alice.screen().contains("1 waiting"), "{}", alice.screen());
    let frames = alice.sent_writes();
    let [
        ClientFrame::Delete {
            nonce: Some(nonce), ..
        },
    ] = &frames[..]
    else {
        panic!("{frames:?}");
    };
    alice.online("n2");
    alice.client_event(ClientEvent::Done {
        nonce: nonce.clone(),
        place: None,
    });
    assert!(!alice.screen().contains("waiting"), "{}", alice.screen());
}

#[test]
fn a_refused_change_says_what_was_refused() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "alice", "x")]);
    alice.submit("/delete");
    let frames = alice.sent_writes();
    let [
        ClientFrame::Delete {
            nonce: Some(nonce), ..
        },
    ] = &frames[..]
    else {
        panic!("{frames:?}");
    };
    alice.client_event(ClientEvent::Failed {
        nonce: nonce.clone(),
        error: refusal(ErrorCode::Forbidden, "not yours"),
    });
    assert!(alice.screen().contains("deleting was rejected: not yours"));
}

#[test]
fn repeating_the_react_command_removes_the_reaction() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", "x")]);
    alice.submit("/react 👍");
    let on = |frames: &[ClientFrame]| match frames {
        [ClientFrame::React { on, .. }] => *on,
        other => panic!("{other:?}"),
    };
    assert!(on(&alice.sent_writes()));
    let mut liked = message(1, "bob", "x");
    liked.reactions = [("👍".to_owned(), vec!["alice".to_owned()])].into();
    alice.receive_frame(ServerFrame::NewMessage(liked));
    assert!(alice.screen().contains("👍 alice"));
    alice.submit("/react 👍");
    assert!(!on(&alice.sent_writes()));
}

#[test]
fn tab_completes_commands_and_names() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", "x")]);
    alice.type_text("/jo");
    alice.press(KeyCode::Tab);
    assert!(alice.screen().contains("> /join"));
    alice.ctrl('u');
    alice.type_text("b");
    alice.press(KeyCode::Tab);
    alice.type_text("and c");
    alice.press(KeyCode::Tab);
    assert!(
        alice.screen().contains("> bob: and carol"),
        "{}",
        alice.screen()
    );
}

#[test]
fn pressing_ctrl_c_twice_on_an_empty_line_quits() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.type_text("something");
    alice.ctrl('c');
    assert!(alice.screen().contains("write here"));
    alice.ctrl('c');
    assert!(!alice.take_effects().contains(&Effect::Quit));
    alice.ctrl('c');
    assert!(alice.take_effects().contains(&Effect::Quit));
}

#[test]
fn a_message_that_the_user_wrote_as_a_guest_cannot_be_edited() {
    let as_guest = Message {
        uid: message(1, "alice", "").uid,
        ..message(1, "guest", "hello")
    };
    let mut alice = TestClient::in_lobby(80, 24, vec![as_guest]);
    alice.submit("/edit hello!");
    assert!(alice.sent_writes().is_empty());
    let screen = alice.screen();
    assert!(
        screen.contains("there is no message of yours here"),
        "{screen}"
    );
}
