//! Tests the keys that act on the selected message.

use std::collections::BTreeMap;

use chat_client::ClientEvent;
use chat_protocol::server::ErrorFrame;
use chat_protocol::{ClientFrame, ErrorCode, Nonce};
use crossterm::event::{KeyCode, KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use insta::assert_snapshot;

use super::selecting::{has_row_starting, keys, sample_story, select};
use crate::model::event::{Effect, TuiEvent};
use crate::test_support::{TestClient, message};

#[test]
fn a_reply_shows_the_answered_message_while_writing_and_after_sending() {
    let mut alice = sample_story(80, 24);
    alice.type_text("well,");
    select(&mut alice);
    keys(&mut alice, "kkr");
    assert!(alice.state.selection.is_none());
    alice.type_text(" yes");
    assert_snapshot!("a_reply", alice.screen());
    // Esc turns the reply into an ordinary message, and keeps the text.
    alice.press(KeyCode::Esc);
    assert!(alice.screen().contains("> well, yes"), "{}", alice.screen());
    assert!(!alice.screen().contains("↱ bob"));
    select(&mut alice);
    keys(&mut alice, "kkr");
    alice.press(KeyCode::Enter);
    let frames = alice.sent_writes();
    let [ClientFrame::Send { text, reply_to, .. }] = &frames[..] else {
        panic!("{frames:?}");
    };
    let answered = message(1, "bob", "").id;
    assert_eq!((text.as_str(), reply_to), ("well, yes", &Some(answered)));
    let screen = alice.screen();
    assert!(screen.contains("↱ bob: is the deploy done?"), "{screen}");
    // The key `o` goes from a reply to the message that it answers.
    alice.acknowledge(&alice.pending_messages(0)[0].nonce.clone(), 9);
    select(&mut alice);
    has_row_starting(&alice, "well, yes");
    keys(&mut alice, "o");
    has_row_starting(&alice, "is the deploy done?");
}

#[test]
fn an_own_message_is_edited_and_a_draft_comes_back_afterwards() {
    let mut alice = sample_story(80, 24);
    alice.type_text("a draft");
    select(&mut alice);
    keys(&mut alice, "e");
    assert!(alice.screen().contains("it is carol's, not yours"));
    keys(&mut alice, "ke");
    assert_snapshot!("an_edit", alice.screen());
    alice.press(KeyCode::Esc);
    assert!(alice.screen().contains("> a draft"), "{}", alice.screen());
    select(&mut alice);
    keys(&mut alice, "ke");
    alice.press(KeyCode::Backspace);
    alice.submit(" tomorrow?");
    let frames = alice.sent_writes();
    let [ClientFrame::Edit { id, text, .. }] = &frames[..] else {
        panic!("{frames:?}");
    };
    let wanted = "nearly. when is the\nreview tomorrow?";
    assert_eq!((id, text.as_str()), (&message(2, "alice", "").id, wanted));
    assert!(alice.screen().contains("> a draft"), "{}", alice.screen());
    // An edit without changes is not sent.
    select(&mut alice);
    keys(&mut alice, "ke");
    alice.press(KeyCode::Enter);
    assert_eq!(alice.sent_writes(), []);
    assert!(alice.screen().contains("> a draft"), "{}", alice.screen());
}

#[test]
fn deleting_wants_a_confirmation_and_any_other_key_keeps_the_message() {
    let mut alice = sample_story(80, 24);
    select(&mut alice);
    keys(&mut alice, "d");
    assert!(alice.screen().contains("it is carol's, not yours"));
    keys(&mut alice, "kd");
    let screen = alice.screen();
    assert!(screen.contains("Ctrl+Y deletes it for good"), "{screen}");
    for key in [
        KeyCode::Esc,
        KeyCode::Char('d'),
        KeyCode::Char('y'),
        KeyCode::Enter,
    ] {
        alice.press(key);
        has_row_starting(&alice, "nearly");
        assert!(!alice.screen().contains("for good"));
        assert_eq!(alice.sent_writes(), []);
        keys(&mut alice, "d");
    }
    alice.ctrl('y');
    let frames = alice.sent_writes();
    assert!(
        matches!(&frames[..], [ClientFrame::Delete { id, .. }] if *id == message(2, "alice", "").id),
        "{frames:?}"
    );
    assert!(alice.state.selection.is_none());
}

fn sent_reaction(alice: &mut TestClient) -> (String, bool) {
    let frames = alice.sent_writes();
    match &frames[..] {
        [ClientFrame::React { emoji, on, id, .. }] => {
            assert_eq!(*id, message(3, "carol", "").id);
            (emoji.clone(), *on)
        }
        _ => panic!("{frames:?}"),
    }
}

#[test]
fn a_reaction_can_be_chosen_by_number_or_by_name() {
    let mut alice = sample_story(80, 24);
    select(&mut alice);
    keys(&mut alice, "+");
    assert_snapshot!("reactions_at_hand", alice.screen());
    keys(&mut alice, "1");
    assert_eq!(sent_reaction(&mut alice), ("👍".to_owned(), true));
    assert!(alice.state.selection.is_none());
    select(&mut alice);
    keys(&mut alice, ":cra");
    assert_snapshot!("reactions_by_name", alice.screen());
    alice.press(KeyCode::Down);
    alice.press(KeyCode::Up);
    alice.press(KeyCode::Enter);
    assert_eq!(sent_reaction(&mut alice), ("🦀".to_owned(), true));
    // Typing `:100:` chooses the emoji named `100` at once. After the first colon, digits are part of the name and not
    // shortcuts for the picker's numbered reactions.
    select(&mut alice);
    keys(&mut alice, "+:100:");
    assert_eq!(sent_reaction(&mut alice), ("💯".to_owned(), true));
    // The user can also paste an emoji.
    select(&mut alice);
    keys(&mut alice, "+");
    alice.handle_event(TuiEvent::Paste("🦑\nx".to_owned()));
    alice.press(KeyCode::Enter);
    assert_eq!(sent_reaction(&mut alice), ("🦑".to_owned(), true));
    select(&mut alice);
    keys(&mut alice, "+nosuchname");
    assert!(alice.screen().contains("nothing has that name"));
    alice.press(KeyCode::Enter);
    assert_eq!(alice.sent_writes(), []);
    alice.press(KeyCode::Esc);
    assert!(alice.state.panel.is_none() && alice.state.selection.is_none());
}

#[test]
fn only_a_click_on_the_emoji_of_a_reaction_repeats_it() {
    let mut alice = sample_story(80, 24);
    let mut question = message(3, "carol", "👎 or not?");
    let by_carol = |emoji: &str| (emoji.to_owned(), vec!["carol".to_owned()]);
    question.reactions = BTreeMap::from([by_carol("👍"), by_carol("👎")]);
    alice.receive_message(question);
    let screen = alice.screen();
    let mut reacted = Vec::new();
    for (row, _) in (0..)
        .zip(screen.lines())
        .filter(|(_, line)| line.contains('👎'))
    {
        for column in crate::rows::screen::screen_regions(&alice.state).messages.x..80 {
            let kind = MouseEventKind::Down(MouseButton::Left);
            alice.handle_event(TuiEvent::Mouse(MouseEvent {
                kind,
                column,
                row,
                modifiers: KeyModifiers::NONE,
            }));
            for frame in alice.sent_writes() {
                let ClientFrame::React { emoji, on, .. } = frame else {
                    panic!("{frame:?}")
                };
                reacted.push(format!("{emoji} {on}"));
            }
        }
    }
    // An emoji is two cells wide, so the second click takes the reaction back.
    assert_eq!(
        reacted,
        ["👍 true", "👍 false", "👎 true", "👎 false"],
        "{screen}"
    );
}

#[test]
fn choosing_ones_own_reaction_again_removes_it() {
    let mut alice = sample_story(40, 12);
    let mut liked = message(3, "carol", "at four");
    liked.reactions = BTreeMap::from([
        ("🎉".to_owned(), vec!["alice".to_owned(), "bob".to_owned()]),
        ("🫠".to_owned(), vec!["bob".to_owned()]),
    ]);
    alice.receive_message(liked);
    select(&mut alice);
    keys(&mut alice, "+");
    assert_snapshot!("reactions_on_a_narrow_screen", alice.screen());
    keys(&mut alice, "4");
    assert_eq!(sent_reaction(&mut alice), ("🎉".to_owned(), false));
    // The picker also assigns number keys to the reactions that other people have put on the message, so that alice can
    // add the same ones.
    select(&mut alice);
    keys(&mut alice, "+9");
    assert_eq!(sent_reaction(&mut alice), ("🫠".to_owned(), true));
}

fn copied_text(alice: &mut TestClient) -> Option<String> {
    let effects = alice.take_effects();
    effects.into_iter().find_map(|effect| match effect {
        Effect::Copy(text) => Some(text),
        _ => None,
    })
}

#[test]
fn copying_a_message_removes_terminal_control_characters() {
    let hostile = "two\nlines 👩\u{200d}🚀 \u{1b}]52;c;ZXZpbA==\u{7}\u{202e}end";
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", hostile)]);
    select(&mut alice);
    keys(&mut alice, "y");
    let text = copied_text(&mut alice).unwrap();
    assert_eq!(text, "two\nlines 👩\u{200d}🚀 end");
    assert!(
        alice.screen().contains("copied 17 characters"),
        "{}",
        alice.screen()
    );
    assert!(alice.state.selection.is_none());
    alice.receive_message(message(2, "bob", &"日".repeat(100_000)));
    select(&mut alice);
    keys(&mut alice, "y");
    let text = copied_text(&mut alice).unwrap();
    assert_eq!(text.len(), 32 * 1024 - 2);
}

#[test]
fn links_are_copied_whole_though_the_screen_breaks_them() {
    let link = "https://wiki.example/a/very/long/path/that/no/narrow/screen/has/on/one/row";
    let said = format!("it is in {link}, I think");
    let mut alice = TestClient::in_lobby(40, 12, vec![message(1, "bob", &said)]);
    select(&mut alice);
    keys(&mut alice, "l");
    assert_eq!(copied_text(&mut alice).unwrap(), link);
    alice.receive_message(message(2, "bob", "no link"));
    select(&mut alice);
    keys(&mut alice, "l");
    assert_eq!(copied_text(&mut alice), None);
    assert!(alice.screen().contains("this message has no links"));
}

fn fail_message(alice: &mut TestClient, text: &str) -> Nonce {
    alice.submit(text);
    let nonce = alice.pending_messages(0).last().unwrap().nonce.clone();
    alice.client_event(ClientEvent::Failed {
        nonce: nonce.clone(),
        error: ErrorFrame {
            code: ErrorCode::Forbidden,
            message: "not today".to_owned(),
            retry_after_ms: None,
            suggestion: None,
            member: false,
        },
    });
    alice.take_effects();
    nonce
}

#[test]
fn a_failed_message_can_be_resent_discarded_or_edited() {
    let mut alice = sample_story(100, 24);
    let one = fail_message(&mut alice, "one");
    let two = fail_message(&mut alice, "two");
    select(&mut alice);
    has_row_starting(&alice, "two");
    assert_snapshot!("a_failed_message", alice.screen());
    keys(&mut alice, "kR");
    let frames = alice.sent_writes();
    assert!(
        matches!(&frames[..], [ClientFrame::Send { nonce: Some(nonce), .. }] if *nonce == one),
        "{frames:?}"
    );
    assert_eq!(alice.pending_messages(0)[0].failed, None);
    // The user cannot discard a message while the client is sending it, because a node may have stored it already.
    select(&mut alice);
    keys(&mut alice, "kx");
    has_row_starting(&alice, "one");
    assert!(
        alice.screen().contains("this message is still being sent"),
        "{}",
        alice.screen()
    );
    keys(&mut alice, "je");
    assert!(alice.screen().contains("> two"), "{}", alice.screen());
    assert!(alice.pending_messages(0).iter().all(|p| p.nonce != two));
    alice.ctrl('u');
    fail_message(&mut alice, "three");
    select(&mut alice);
    keys(&mut alice, "x");
    alice.ctrl('y');
    assert_eq!(alice.pending_messages(0).len(), 1);
    let keeps = |effect: &Effect| matches!(effect, Effect::Keep(kept) if kept.len() == 1);
    assert!(alice.take_effects().iter().any(keeps));
}

#[test]
fn editing_a_failed_message_does_not_replace_another_edit() {
    let mut alice = sample_story(100, 24);
    fail_message(&mut alice, "lost");
    select(&mut alice);
    keys(&mut alice, "kk");
    has_row_starting(&alice, "nearly");
    keys(&mut alice, "e");
    alice.ctrl('u');
    select(&mut alice);
    has_row_starting(&alice, "lost");
    keys(&mut alice, "e");
    assert!(
        alice.screen().contains("you have a draft here"),
        "{}",
        alice.screen()
    );
    assert_eq!(alice.pending_messages(0).len(), 1, "it is still there");
}

#[test]
fn copied_text_keeps_tabs_and_an_unchanged_edit_is_not_sent() {
    let mut mine = message(1, "alice", "all:\n\tcargo build");
    mine.uid = crate::test_support::uid("alice");
    let mut alice = TestClient::in_lobby(80, 24, vec![mine]);
    select(&mut alice);
    keys(&mut alice, "y");
    assert_eq!(copied_text(&mut alice).unwrap(), "all:\n\tcargo build");
    alice.take_effects();
    alice.press(KeyCode::Up);
    alice.press(KeyCode::Enter);
    assert!(alice.sent_writes().is_empty());
    assert!(alice.state.rooms[0].composer.is_idle());
}

#[test]
fn delete_edit_and_leave_are_refused_while_a_message_is_unsent() {
    let mut alice = sample_story(100, 24);
    alice.submit("oops");
    alice.take_effects();
    for command in ["/delete", "/edit it is another"] {
        alice.submit(command);
        assert!(alice.sent_writes().is_empty(), "{command}");
        let screen = alice.screen();
        assert!(
            screen.contains("your last message is not sent yet"),
            "{screen}"
        );
        alice.ctrl('u');
    }
    alice.submit("/leave");
    assert_eq!(alice.state.rooms.len(), 1);
    let screen = alice.screen();
    assert!(
        screen.contains("a message here is not sent yet"),
        "{screen}"
    );
}

#[test]
fn all_messages_of_a_person_are_deleted_after_another_enter() {
    let said = vec![
        message(1, "bob", "buy my watches"),
        message(2, "carol", "no"),
        message(3, "bob", "cheap watches"),
    ];
    let mut alice = TestClient::in_lobby(80, 24, said);
    alice.submit("/delete bob");
    assert!(alice.screen().contains("delete 2 messages of bob?"));
    assert_eq!(alice.sent_writes(), []);
    alice.confirm();
    let deletes = alice.sent_writes().into_iter();
    let deletes = deletes.filter(|frame| matches!(frame, ClientFrame::Delete { .. }));
    assert_eq!(deletes.count(), 2);
    alice.submit("/delete dave");
    assert!(alice.screen().contains("dave has written nothing here"));
}

#[test]
fn the_line_above_a_reply_shows_the_answer_and_not_what_it_quotes() {
    let asked = message(1, "carol", "> bob: it is broken\n\nwho told the customer?");
    let mut reply = message(3, "dora", "I did");
    reply.reply_to = Some(asked.id.clone());
    let alice =
        TestClient::showing_replies(80, 24, vec![asked, message(2, "bob", "lunch?"), reply]);
    assert!(alice.screen().contains("↱ carol: who told the customer?"));
}

#[test]
fn the_picker_offers_a_recent_reaction_after_the_common_ones() {
    let mut alice = sample_story(80, 24);
    alice.submit("/react crab");
    sent_reaction(&mut alice);
    select(&mut alice);
    keys(&mut alice, "+9");
    assert_eq!(sent_reaction(&mut alice).0, "🦀");
}
