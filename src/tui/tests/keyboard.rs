//! Tests the way without Alt, the rooms' numbers, the external editor, and that help cuts nothing.

use chat_protocol::slash_commands::TerminalCommand;
use crossterm::event::KeyCode;

use crate::input::composer::CHARS_MAX;
use crate::input::key::Key;
use crate::input::keys::BINDINGS;
use crate::model::files::{FileEvent, FileJob};
use crate::test_support::{TestClient, message};
use crate::view::help;
use crate::writing::editor;

fn room_at(alice: &mut TestClient, number: char) -> String {
    alice.alt(KeyCode::Char(number));
    alice.state.room().unwrap().title()
}

#[test]
fn the_prefix_makes_one_key_count_as_pressed_with_alt() {
    let mut alice = TestClient::in_lobby(80, 24, vec![message(1, "bob", "hello")]);
    alice.type_text("one two");
    alice.ctrl('t');
    alice.type_text("bb");
    assert_eq!(alice.state.composer().text(), "one btwo");
    alice.ctrl('t');
    alice.type_text("m");
    assert!(alice.state.selection.is_some());
}

#[test]
fn a_room_keeps_its_number_whatever_happens_to_others() {
    let mut alice = TestClient::restarted(100, 24, Vec::new(), &["ops", "lobby", "tea"], None);
    alice.online("n1");
    alice.join("aaa");
    assert_eq!(
        ['1', '2', '3', '4'].map(|n| room_at(&mut alice, n)),
        ["#lobby", "#ops", "#tea", "#aaa"]
    );
    crate::rooms::membership::close(&mut alice.state, 0, None);
    crate::rooms::room_states::renamed(&mut alice.state, "tea", "coffee");
    assert_eq!(
        ['1', '4', '3'].map(|n| room_at(&mut alice, n)),
        ["#lobby", "#aaa", "#coffee"]
    );
    alice.submit("/number 1");
    assert!(alice.screen().contains("1 #coffee") && alice.screen().contains("3 #lobby"));
    alice.submit("/number 10");
    assert!(alice.screen().contains("/number 1 to /number 9"));
}

#[test]
fn the_number_of_a_conversation_of_an_earlier_run_opens_it_again() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.state.device.room_numbers.insert(2, "@bob".to_owned());
    alice.join("ops");
    assert_eq!(['2', '3'].map(|n| room_at(&mut alice, n)), ["@bob", "#ops"]);
}

#[test]
fn the_editors_text_waits_in_the_composer_and_undo_takes_it_back() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.type_text("begun");
    alice.press(KeyCode::F(4));
    assert_eq!(alice.state.files.jobs, [FileJob::Edit("begun".to_owned())]);
    assert!(editor::check(&alice.state, &"x".repeat(CHARS_MAX + 1)).is_err());
    alice.file_event(FileEvent::Edited(Ok("one\ntwo\n".to_owned())));
    assert_eq!(alice.state.composer().text(), "one\ntwo");
    assert!(alice.sent_writes().is_empty());
    alice.ctrl('z');
    assert_eq!(alice.state.composer().text(), "begun");
}

#[test]
fn the_editors_text_goes_into_no_other_room() {
    let mut alice = TestClient::restarted(80, 24, Vec::new(), &["lobby", "ops"], None);
    alice.press(KeyCode::F(4));
    assert!(editor::check(&alice.state, "secret").is_ok());
    crate::rooms::membership::close(&mut alice.state, 0, None);
    assert!(editor::check(&alice.state, "secret").is_err());
}

#[test]
fn help_has_every_usage_key_and_name_in_full() {
    let letters = |text: &str| text.replace(' ', "");
    for columns in [38, 74, 118] {
        let mut state = TestClient::new(80, 24).state;
        let mut lines = help::text(&state, columns);
        // Only a search lists the commands about administration.
        state.input.help_query = "/".to_owned();
        lines.extend(help::text(&state, columns));
        assert!(lines.iter().all(|line| line.width() <= columns));
        let help = letters(&String::from_iter(lines.iter().map(ToString::to_string)));
        let usages = TerminalCommand::ROWS
            .iter()
            .map(|it| format!("/{} {}", it.usage(), it.help));
        let keys = BINDINGS.iter().map(|it| {
            let keys = Vec::from_iter(it.keys.iter().map(Key::label)).join(",");
            let gap = if it.help.is_empty() { "" } else { "·" };
            format!("{keys}{}{gap}{}", it.help, it.name)
        });
        for entry in usages.chain(keys) {
            assert!(help.contains(&letters(&entry)), "{columns}: {entry}");
        }
    }
}

#[test]
fn the_help_knows_the_ordinary_words() {
    for (word, command) in [
        ("channel", "/join"),
        ("keyword", "/notify"),
        ("highlight", "/notify"),
        ("ntfy", "/notify"),
        ("schedule", "/oncall"),
        ("swap", "/oncall"),
        ("override", "/oncall"),
        ("escalation", "/oncall"),
        ("URL", "/link"),
        ("page", "/page"),
        ("urgent", "/page"),
        ("snooze", "/ack"),
        ("maintenance", "/pause"),
        ("deactivate", "/ban"),
    ] {
        let mut alice = TestClient::in_lobby(80, 24, Vec::new());
        alice.submit(&format!("/help {word}"));
        alice.sees(command);
    }
}

#[test]
fn the_help_begins_with_the_daily_commands_and_lists_administration_only_for_a_search() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.press(KeyCode::F(1));
    for row in &TerminalCommand::ROWS[..20] {
        alice.sees(&format!("/{} ", row.name()));
    }
    alice.sees("/admin");
    let all = crate::view::help::text(&alice.state, 76);
    assert!(!all.iter().any(|line| line.to_string().contains("/unban")));
    alice.type_text("unban");
    alice.sees("/unban NAME");
}
