//! Tests how the client draws attention to messages: by the window's title, the bell and notifications.

use chat_client::ClientEvent;
use chat_protocol::RoomRef;
use crossterm::event::KeyCode;

use crate::model::event::{DesktopNotification, Effect, TuiEvent};
use crate::model::focus::FocusReports;
use crate::test_support::{TestClient, message};
use crate::text::sanitize::sanitize_text;

fn notifications(alice: &mut TestClient) -> Vec<DesktopNotification> {
    let effects = alice.take_effects();
    let bells = effects.iter().filter(|effect| **effect == Effect::Bell);
    let bells = bells.count();
    let notices = effects.into_iter().filter_map(|effect| match effect {
        Effect::Notify(notice) => Some(notice),
        _ => None,
    });
    let notices: Vec<DesktopNotification> = notices.collect();
    assert_eq!(bells, notices.len(), "a bell with each");
    notices
}

fn titles(alice: &mut TestClient) -> Vec<String> {
    let effects = alice.take_effects().into_iter();
    let titles = effects.filter_map(|effect| match effect {
        Effect::Title(title) => Some(title),
        _ => None,
    });
    titles.collect()
}

fn receive_direct(alice: &mut TestClient, n: u64, text: &str) {
    let mut message = message(n, "bob", text);
    message.room = "@bob".to_owned();
    message.ts = message.ts.max(alice.state.now);
    alice.receive_message(message);
}

#[test]
fn a_mention_causes_a_notification_only_if_nobody_is_looking_at_it() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.receive_message(message(1, "bob", "alice: look"));
    assert_eq!(notifications(&mut alice), [], "it is before their eyes");
    alice.handle_event(TuiEvent::Focus(false));
    alice.receive_message(message(2, "bob", "nothing in particular"));
    assert_eq!(notifications(&mut alice), []);
    alice.receive_message(message(3, "bob", "alice: look\nhere"));
    let notice = |title: &str, words: &str| DesktopNotification {
        title: title.to_owned(),
        words: words.to_owned(),
    };
    assert_eq!(
        notifications(&mut alice),
        [notice("bob in #lobby", "alice: look here")]
    );
    // Several messages within a few seconds cause only one notification.
    receive_direct(&mut alice, 4, "psst");
    assert_eq!(notifications(&mut alice), []);
    receive_direct(&mut alice, 5, "psst!");
    assert_eq!(notifications(&mut alice), []);
    alice.wait(3);
    assert_eq!(
        notifications(&mut alice),
        [notice("bob (and 1 more)", "psst!")]
    );
    alice.wait(3);
    assert_eq!(notifications(&mut alice), []);
    // Even while the terminal has the focus, a message in a room that is not on the screen causes a notification.
    alice.handle_event(TuiEvent::Focus(true));
    alice.wait(3);
    receive_direct(&mut alice, 6, "are you there?");
    assert_eq!(notifications(&mut alice).len(), 1);
}

#[test]
fn in_a_focused_window_a_notification_comes_after_a_minute_without_keys() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.press(KeyCode::Char('x'));
    alice.wait(59);
    alice.receive_message(message(1, "bob", "alice?"));
    assert_eq!(notifications(&mut alice), []);
    alice.wait(2);
    alice.receive_message(message(2, "bob", "alice!"));
    assert_eq!(notifications(&mut alice).len(), 1);
}

#[test]
fn quiet_hours_are_set_by_command_and_kept() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.handle_event(TuiEvent::Focus(false));
    // The test's clock shows nine in the morning, which is within these quiet hours.
    alice.submit("/quiet 22:00-09:30");
    let quiet = alice.state.bell.quiet_hours;
    assert_eq!(
        quiet.map(|hours| hours.to_string()).as_deref(),
        Some("22:00-09:30")
    );
    assert!(alice.take_effects().contains(&Effect::KeepQuiet(quiet)));
    receive_direct(&mut alice, 1, "psst");
    assert_eq!(notifications(&mut alice), []);
    alice.wait(30 * 60);
    receive_direct(&mut alice, 2, "psst");
    assert_eq!(notifications(&mut alice).len(), 1);
    alice.submit("/quiet");
    assert!(
        alice.screen().contains("quiet hours: 22:00-09:30"),
        "{}",
        alice.screen()
    );
    alice.submit("/quiet tonight");
    assert_eq!(alice.state.bell.quiet_hours, quiet);
    alice.ctrl('u');
    alice.submit("/quiet off");
    assert!(alice.take_effects().contains(&Effect::KeepQuiet(None)));
}

#[test]
fn the_terminal_title_shows_the_room_and_the_unread_counts() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    assert_eq!(alice.state.window.title, "#lobby · chat");
    alice.handle_event(TuiEvent::Focus(false));
    alice.receive_message(message(1, "bob", "one"));
    alice.receive_message(message(2, "bob", "two"));
    assert_eq!(
        titles(&mut alice),
        ["(1) #lobby · chat", "(2) #lobby · chat"]
    );
    receive_direct(&mut alice, 3, "psst");
    assert_eq!(titles(&mut alice), ["(!1 3) #lobby · chat"]);
    alice.handle_event(TuiEvent::Focus(true));
    assert_eq!(titles(&mut alice), ["(!1) #lobby · chat"]);
    alice.alt(KeyCode::Char('a'));
    assert_eq!(titles(&mut alice), ["@bob · chat"]);
    alice.client_event(ClientEvent::Closed {
        reason: "kicked".to_owned(),
    });
    assert_eq!(titles(&mut alice), [""; 0]);
}

#[test]
fn only_mentions_count_as_unread_in_a_muted_room() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.handle_event(TuiEvent::Focus(false));
    alice.submit("/mute");
    let muted = vec![RoomRef::parse("lobby").unwrap()];
    assert!(alice.take_effects().contains(&Effect::KeepMuted(muted)));
    alice.receive_message(message(1, "bob", "one"));
    assert_eq!(titles(&mut alice), [""; 0]);
    alice.receive_message(message(2, "bob", "alice: two"));
    assert_eq!(titles(&mut alice), ["(!1) #lobby · chat"]);
    alice.submit("/mute lobby");
    assert!(
        alice
            .take_effects()
            .contains(&Effect::KeepMuted(Vec::new()))
    );
    alice.submit("/mute nowhere");
    assert!(alice.screen().contains("you are not in nowhere"));
}

#[test]
fn a_highlight_word_from_the_settings_counts_as_a_mention() {
    let mut alice = TestClient::new(80, 24);
    alice.state.filters.keywords = ["oncall".to_owned()].into();
    alice.online("n1");
    alice.enter_lobby(Vec::new(), false);
    alice.handle_event(TuiEvent::Focus(false));
    alice.receive_message(message(1, "bob", "who is on call?"));
    assert_eq!(notifications(&mut alice), []);
    alice.receive_message(message(2, "bob", "@oncall: the disk is full"));
    assert_eq!(notifications(&mut alice).len(), 1);
    assert_eq!(alice.state.rooms[0].mentions, 1);
}

#[test]
fn escape_sequences_in_messages_never_reach_the_title_or_notifications() {
    for payload in super::terminal_injection::PAYLOADS {
        let mut alice = TestClient::in_lobby(80, 24, Vec::new());
        alice.handle_event(TuiEvent::Focus(false));
        let mut loud = message(1, "bob", payload);
        loud.from = (*payload).to_owned();
        loud.room = format!("@{payload}");
        alice.receive_message(loud);
        let at = alice.state.rooms.len() - 1;
        alice.alt(KeyCode::Down);
        assert_eq!(alice.state.active, at);
        let effects = alice.take_effects();
        let told = effects.iter().flat_map(|effect| match effect {
            Effect::Title(title) => vec![title.clone()],
            Effect::Notify(notice) => vec![notice.title.clone(), notice.words.clone()],
            _ => Vec::new(),
        });
        let told: Vec<String> = told.collect();
        assert!(told.len() >= 3, "{told:?}");
        for text in told {
            assert_eq!(sanitize_text(&text, false), text);
            assert!(!text.chars().any(char::is_control), "{text:?}");
        }
    }
}

#[test]
fn without_focus_reports_a_mention_rings_and_stays_unread_until_the_next_key() {
    let mut alice = TestClient::in_lobby(80, 24, Vec::new());
    alice.state.window.focus_reports = FocusReports::Unproven;
    alice.receive_message(message(1, "bob", "nothing in particular"));
    assert_eq!(
        (notifications(&mut alice).len(), alice.state.rooms[0].unread),
        (0, 0)
    );
    alice.wait(2);
    alice.receive_message(message(2, "bob", "alice: no, the dump is still running"));
    alice.wait(5);
    assert_eq!(
        (
            notifications(&mut alice).len(),
            alice.state.rooms[0].mentions
        ),
        (1, 1)
    );
    assert!(!alice.state.rooms[0].has_read(&message(2, "bob", "")));
    alice.press(KeyCode::Char('o'));
    assert_eq!(alice.state.rooms[0].unread, 0);
    assert!(alice.state.rooms[0].has_read(&message(2, "bob", "")));
}

#[test]
fn only_a_terminal_that_reports_each_loss_of_the_focus_is_believed() {
    for (reports, events, rings) in [
        (FocusReports::Unproven, &[true][..], 1),
        (FocusReports::Unproven, &[false, true], 0),
        (FocusReports::Incomplete, &[false, true], 1),
    ] {
        let mut alice = TestClient::in_lobby(80, 24, Vec::new());
        alice.state.window.focus_reports = reports;
        for has_focus in events {
            alice.handle_event(TuiEvent::Focus(*has_focus));
        }
        alice.receive_message(message(1, "bob", "alice: no"));
        assert_eq!(
            notifications(&mut alice).len(),
            rings,
            "{reports:?} {events:?}"
        );
    }
}
