//! Tests what the client saves for its next start: unsent messages, drafts, and the room that it showed last.

use chat_client::ClientEvent;
use chat_common::private_file::OnDisk;
use chat_protocol::server::Renamed;
use chat_protocol::{ClientFrame, Nonce, ServerFrame};
use crossterm::event::KeyCode;

use crate::input::composer::Purpose;
use crate::model::draft::Draft;
use crate::model::event::{Effect, OutboxEntry, TuiEvent};
use crate::rooms::membership;
use crate::test_support::{TestClient, message, uid};
use crate::writing::drafts;

/// Returns the unsent messages that the client saved last.
fn saved_unsent(alice: &mut TestClient) -> Vec<OutboxEntry> {
    let effects = alice.take_effects().into_iter().rev();
    let mut kept = effects.filter_map(|effect| match effect {
        Effect::Keep(kept) => Some(kept),
        _ => None,
    });
    kept.next().unwrap()
}

fn nonces(frames: &[ClientFrame]) -> Vec<Nonce> {
    let nonces = frames.iter().map(|frame| match frame {
        ClientFrame::Send { nonce, .. }
        | ClientFrame::Edit { nonce, .. }
        | ClientFrame::Delete { nonce, .. }
        | ClientFrame::React { nonce, .. }
        | ClientFrame::Topic { nonce, .. } => nonce.clone().unwrap(),
        other => panic!("{other:?}"),
    });
    nonces.collect()
}

#[test]
fn changes_made_offline_are_sent_with_the_same_nonces_after_a_restart() {
    let first = vec![message(1, "alice", "helo"), message(2, "bob", "nice")];
    let mut alice = TestClient::in_lobby(80, 24, first);
    alice.offline();
    alice.submit("/react 🎉");
    alice.submit("/react 👀");
    alice.submit("/react 👍");
    alice.submit("/delete");
    assert!(alice.screen().contains("4 waiting"), "{}", alice.screen());
    let (left, commands) = alice.take_output();
    let written: Vec<ClientFrame> = commands
        .iter()
        .filter_map(|command| match command {
            chat_client::Command::Write(frame) => Some(frame.clone()),
            _ => None,
        })
        .collect();
    let Some(Effect::Keep(unsent)) = left.iter().rev().find(|e| matches!(e, Effect::Keep(_)))
    else {
        panic!("{left:?}");
    };
    assert_eq!((written.len(), unsent.len()), (4, 4));

    let mut next = TestClient::new(80, 24);
    next.restore_outbox(unsent);
    assert!(next.screen().contains("4 waiting"), "{}", next.screen());
    next.take_effects();
    next.online("n2");
    assert_eq!(next.sent_writes(), written, "the same, in the same order");
    assert!(next.screen().contains("4 waiting"), "{}", next.screen());
    for nonce in nonces(&written) {
        next.client_event(ClientEvent::Done { nonce, place: None });
    }
    assert_eq!(saved_unsent(&mut next), []);
    assert!(!next.screen().contains("waiting"), "{}", next.screen());
}

#[test]
fn a_room_with_an_unsent_change_cannot_be_left() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", "nice")]);
    alice.submit("/react 🎉");
    alice.submit("/leave");
    assert!(
        alice.screen().contains("a change here is not sent yet"),
        "{}",
        alice.screen()
    );
    let nonce = alice.state.outbox.entries[0].nonce.clone();
    alice.client_event(ClientEvent::Done { nonce, place: None });
    alice.press(KeyCode::Enter);
    assert!(alice.screen().contains("left #lobby"), "{}", alice.screen());
}

#[test]
fn unsent_changes_of_another_user_are_dropped_at_the_start() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", "nice")]);
    alice.offline();
    alice.submit("/react 🎉");
    alice.submit("well");
    let mut unsent = saved_unsent(&mut alice);
    for kept in &mut unsent {
        kept.uid = Some(uid("mallory"));
    }
    let mut next = TestClient::new(160, 24);
    next.state.outbox.entries = unsent;
    next.online("n2");
    let screen = next.screen();
    assert!(
        screen.contains("not sent are dropped: you are another user now"),
        "{screen}"
    );
    let left = saved_unsent(&mut next);
    assert_eq!(
        left.len(),
        1,
        "the message is for the person to decide: {left:?}"
    );
}

/// Restarts alice's client with its saved drafts.
fn restart(alice: &mut TestClient, rooms: &[&str]) -> TestClient {
    let drafts = drafts::collect(&mut alice.state);
    // Converts the drafts to JSON and back, because the client saves them in a JSON file.
    let lines = drafts
        .iter()
        .map(|draft| serde_json::to_string(draft).unwrap());
    let drafts = lines.map(|line| serde_json::from_str(&line).unwrap());
    TestClient::restarted(80, 24, drafts.collect(), rooms, None)
}

#[test]
fn drafts_are_still_there_after_a_restart() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", "nice")]);
    alice.join("ops");
    alice.type_text("deploy at");
    alice.alt(KeyCode::Char('1'));
    alice.handle_event(TuiEvent::Paste("two\nlines".to_owned()));
    let carol = chat_protocol::UserName::parse("carol").unwrap();
    crate::rooms::membership::open_conversation(&mut alice.state, &carol);
    alice.type_text("psst");
    let mut next = restart(&mut alice, &["lobby", "ops"]);
    let texts: Vec<String> = next
        .state
        .rooms
        .iter()
        .map(|room| room.composer.text())
        .collect();
    assert_eq!(texts, ["two\nlines", "deploy at", "psst"]);
    assert!(next.screen().contains("✎"), "{}", next.screen());
    next.type_text(".");
    assert_eq!(next.state.rooms[0].composer.text(), "two\nlines.");
    next.ctrl('u');
    next.ctrl('c');
    // After the next start the cleared draft is gone, but the drafts of the other rooms are still there.
    let mut last = restart(&mut next, &["lobby"]);
    assert_eq!(last.state.rooms[0].composer.text(), "");
    assert_eq!(last.state.rooms[1].name, "@carol");
    assert_eq!(
        drafts::collect(&mut last.state).len(),
        2,
        "one is of a room that is not open"
    );
    last.join("ops");
    assert_eq!(last.state.room().unwrap().composer.text(), "deploy at");
}

#[test]
fn unfinished_replies_and_edits_are_restored_after_a_restart() {
    let first = vec![message(1, "alice", "helo"), message(2, "bob", "nice")];
    let mut alice = TestClient::in_lobby(80, 24, first.clone());
    let id = message(2, "bob", "nice").id;
    alice.state.rooms[0].composer.reply(id.clone());
    alice.type_text("thanks");
    alice.alt(KeyCode::Char('e'));
    alice.type_text(" hello");
    let mut next = restart(&mut alice, &["lobby"]);
    next.online("n1");
    next.enter_lobby(first, false);
    assert!(next.screen().contains("✎ helo hello"), "{}", next.screen());
    next.press(KeyCode::Enter);
    let frames = next.sent_writes();
    assert!(
        matches!(&frames[..], [ClientFrame::Edit { text, .. }] if text.as_str() == "helo hello")
    );
    let composer = &next.state.rooms[0].composer;
    assert_eq!(
        (composer.text().as_str(), &composer.purpose),
        ("thanks", &Purpose::Reply(id))
    );
    // The client does not save an edit as a draft if the user has changed nothing.
    next.ctrl('c');
    next.press(KeyCode::Esc);
    next.alt(KeyCode::Char('e'));
    assert_eq!(drafts::collect(&mut next.state), []);
}

#[test]
fn drafts_of_two_clients_in_one_room_are_joined_after_a_restart() {
    let mut drafts: Vec<Draft> = Vec::new();
    for (n, text) in ["one", "other"].into_iter().enumerate() {
        let mut alice = TestClient::in_lobby(80, 24, Vec::new());
        alice.wait(n as u64);
        alice.type_text(text);
        drafts.extend(drafts::collect(&mut alice.state));
    }
    assert_ne!(drafts[0].nonce, drafts[1].nonce);
    let next = TestClient::restarted(80, 24, drafts, &["lobby"], None);
    assert_eq!(next.state.rooms[0].composer.text(), "one\nother");
}

#[test]
fn control_characters_in_a_saved_draft_never_reach_the_terminal() {
    let line = r#"{"nonce":"a","room":"lobby","ts":1,"text":"\u001b[2Jx\u202ey\u009b31m","purpose":"new"}"#;
    let draft: Draft = serde_json::from_str(line).unwrap();
    let alice = TestClient::restarted(80, 24, vec![draft], &["lobby"], None);
    let screen = alice.screen();
    let foreign = |c: char| c.is_control() && c != '\n' || c == '\u{202e}';
    assert!(!screen.contains(foreign), "{screen:?}");
    let text = alice.state.rooms[0].composer.text();
    assert!(!text.contains(char::is_control), "{text:?}");
    let long = serde_json::json!({"nonce": "a", "room": "lobby", "ts": 1, "text": "x".repeat(1_000_000), "purpose": "new"});
    let draft: Draft = serde_json::from_value(long).unwrap();
    let alice = TestClient::restarted(80, 24, vec![draft], &["lobby"], None);
    assert_eq!(alice.state.rooms[0].composer.chars(), 20_000);
}

#[test]
fn the_client_starts_in_the_last_shown_room_unless_the_user_left_it() {
    let shown = |shown: &str| {
        let alice = TestClient::restarted(80, 24, Vec::new(), &["lobby", "ops"], Some(shown));
        alice.state.room().unwrap().name.clone()
    };
    assert_eq!(shown("ops"), "ops");
    assert_eq!(shown("@bob"), "@bob");
    assert_eq!(shown("gone"), "lobby");
}

#[test]
fn unsent_messages_of_an_earlier_run_are_sent_before_new_ones() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.submit("first");
    alice.submit("/topic tea");
    alice.offline();
    alice.wait(1);
    alice.submit("second");
    let left = saved_unsent(&mut alice);

    // Starts the client while it can reach no node.
    let mut next = TestClient::new(80, 24);
    next.wait(5);
    next.restore_outbox(&left);
    for word in ["first … sending", "second … sending", "3 waiting"] {
        assert!(next.screen().contains(word), "{}", next.screen());
    }
    next.submit("/leave");
    assert!(next.screen().contains("would be lost"), "{}", next.screen());
    next.ctrl('u');
    next.submit("third");
    assert_eq!(next.sent_writes(), []);
    next.online("n1");
    let frames = next.sent_writes();
    let texts: Vec<&str> = frames
        .iter()
        .map(|frame| match frame {
            ClientFrame::Send { text, .. } => text.as_str(),
            ClientFrame::Topic { topic, .. } => topic,
            other => panic!("{other:?}"),
        })
        .collect();
    assert_eq!(texts, ["first", "tea", "second", "third"]);
    // After a lost connection the client's connection task resends the messages, so the user interface must not resend
    // them as well.
    next.offline();
    next.online("n1");
    assert_eq!(next.sent_writes(), []);
}

#[test]
fn a_draft_for_one_user_is_not_given_to_a_later_namesake() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let mut hello = message(1, "bob", "hello");
    hello.room = "@bob".to_owned();
    alice.receive_message(hello);
    alice.alt(KeyCode::Char('a'));
    alice.type_text("between us");
    let drafts = drafts::collect(&mut alice.state);
    assert_eq!(drafts[0].with, Some(uid("bob")));

    let mut next = TestClient::new(80, 24);
    next.state.drafts.unopened = drafts;
    membership::open_drafted_conversations(&mut next.state);
    next.online("n1");
    let mut other = message(2, "bob", "it is me");
    other.room = "@bob".to_owned();
    other.uid = uid("mallory");
    next.receive_message(other);
    let room = |uid_of: &str| {
        let with = Some(uid(uid_of));
        let room = next.state.rooms.iter().find(|room| room.with == with);
        room.unwrap().composer.text()
    };
    assert_eq!(
        (room("bob").as_str(), room("mallory").as_str()),
        ("between us", "")
    );
}

#[test]
fn a_room_with_a_draft_cannot_be_left_from_another_room() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.join("ops");
    alice.type_text("half a thought");
    alice.alt(KeyCode::Char('1'));
    alice.submit("/leave ops");
    assert!(
        alice.screen().contains("would be lost"),
        "{}",
        alice.screen()
    );
    assert_eq!(alice.state.rooms.len(), 2);
}

#[test]
fn a_message_shows_its_pending_edit_or_deletion_while_offline() {
    let own = ["one", "two"]
        .iter()
        .zip(1..)
        .map(|(text, n)| message(n, "alice", text));
    let mut alice = TestClient::in_lobby(80, 24, own.collect());
    alice.submit("/delete of some words");
    assert!(
        alice.screen().contains("takes only [NAME]"),
        "{}",
        alice.screen()
    );
    alice.ctrl('u');
    alice.offline();
    alice.submit("/delete");
    assert!(
        alice.screen().contains("two … deleting"),
        "{}",
        alice.screen()
    );
    // The message "two" is being deleted, so `/edit` changes the one before it. The second `/edit` puts the edited text
    // into the composer, although the node has not received the first edit yet.
    alice.submit("/edit one and a half");
    assert!(
        alice.screen().contains("one and a half … changing"),
        "{}",
        alice.screen()
    );
    alice.submit("/edit");
    assert!(
        alice.screen().contains("✎ one and a half"),
        "{}",
        alice.screen()
    );
}

#[test]
fn a_draft_is_saved_every_two_seconds_while_the_user_types() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let keeps = |alice: &mut TestClient| {
        alice
            .take_effects()
            .contains(&Effect::KeepDrafts(OnDisk::Later))
    };
    alice.wait(10);
    assert!(!keeps(&mut alice), "nobody has touched a key");
    alice.type_text("half a");
    alice.wait(1);
    alice.type_text(" sen");
    assert!(!keeps(&mut alice));
    alice.wait(1);
    assert!(keeps(&mut alice), "who goes on writing is not waited for");
    alice.wait(10);
    assert!(!keeps(&mut alice));
}

#[test]
fn a_saved_unsent_message_gets_its_recipients_id_once_that_is_known() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.offline();
    alice.submit("/msg dave are you there?");
    assert_eq!(saved_unsent(&mut alice)[0].with, None);
    alice.online("n1");
    let mut said = message(1, "dave", "psst");
    said.room = "@dave".to_owned();
    alice.receive_message(said);
    assert_eq!(saved_unsent(&mut alice)[0].with, Some(uid("dave")));
    alice.receive_frame(ServerFrame::Renamed(Renamed {
        uid: uid("dave"),
        from: "dave".to_owned(),
        to: "david".to_owned(),
    }));
    assert_eq!(saved_unsent(&mut alice)[0].room, "@david");
}

#[test]
fn a_command_with_a_secret_is_not_saved_as_a_draft() {
    for (line, count) in [
        ("/password tea", 0),
        ("/notify ntfy tea", 0),
        ("/notify words tea", 1),
    ] {
        let mut alice = TestClient::in_lobby(80, 24, Vec::new());
        alice.type_text(line);
        assert_eq!(drafts::collect(&mut alice.state).len(), count, "{line}");
    }
}

#[test]
fn a_draft_in_the_last_shown_conversation_is_visible_after_a_restart() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    let mut hello = message(1, "dave", "hello");
    hello.room = "@dave".to_owned();
    alice.receive_message(hello);
    alice.alt(KeyCode::Char('a'));
    alice.type_text("between us");
    let drafts = drafts::collect(&mut alice.state);
    let next = TestClient::restarted(80, 24, drafts, &["lobby"], Some("@dave"));
    assert!(next.screen().contains("> between us"), "{}", next.screen());
    assert_eq!(next.state.rooms.len(), 2);
}
