//! Tests that ordinary typing does no harm, whatever the screen shows.

use chat_protocol::bridge::ssh_session::KeyFingerprint;
use chat_protocol::fact::Rank;
use chat_protocol::files::FileLink;
use crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::{Config, RngSeed};

use super::*;
use crate::model::event::TuiEvent;
use crate::model::files::previews::Viewer;
use crate::model::panel::Panel;
use crate::model::panel::admin::{AdminPanel, Content, input_with};
use crate::model::state::Overlay;
use crate::test_support::sample_size::sample_size;

const PRIVATE: &str = "/msg bob I am quitting on Friday";

const WORDS: &str = "added it to the wiki good odd add dd did yes y no ok delete del ban bob erase confirm remove kick \
    quick fix next please address kdd and/or 1 :) + Done. Really? discard expel back spike unpin unfollow";

/// The requests of panels and keys. Their answers do not matter here.
const HELD: &str = "admin_list conversation create find follow_thread followed_threads history locate mark_unread mentions \
    password profile room_files save saved second_factor stats thread thread_state ticket unpin";

/// A way into a state of the client. The flag says whether typing there writes in the composer.
type Scene = (&'static str, bool, fn(&mut TestClient));

#[rustfmt::skip]
const SCENES: &[Scene] = &[
    ("the composer", true, |_| {}),
    ("a click", true, |alice| click(alice, "helm")),
    ("a click after a selection", true, |alice| { on_message(alice, "d"); click(alice, "helm") }),
    ("a click on the heading", true, |alice| { on_message(alice, ""); click(alice, "#lobby") }),
    ("the help", false, |alice| alice.press(KeyCode::F(1))),
    ("the help over a selection", false, |alice| { on_message(alice, ""); alice.press(KeyCode::F(1)) }),
    ("a closed text", true, |alice| on_message(alice, "Vq")),
    ("closed reactions", true, |alice| { on_message(alice, "+"); alice.press(KeyCode::Esc) }),
    ("a card", true, |alice| on_message(alice, "w")),
    ("a reply", true, |alice| on_message(alice, "r")),
    ("a thread", true, |alice| on_message(alice, "t")),
    ("mentions", true, |alice| alice.submit("/mentions")),
    ("pins", true, |alice| alice.submit("/pins")),
    ("a declined removal", false, |alice| { alice.submit("/pins"); alice.type_text("pn") }),
    ("saved messages", true, open_saved),
    ("files", true, |alice| alice.submit("/files")),
    ("threads", true, open_threads),
    ("a text", true, |alice| on_message(alice, "V")),
    ("an image", true, |alice| alice.state.panel = Some(Panel::Image(viewer()))),
    ("the question about a key", true, |alice| alice.state.panel = Some(Panel::KeyQuestion(ssh_key(), uid("alice")))),
    ("a sign-in code", true, |alice| { alice.submit("/code"); hear_code(alice) }),
    ("the help, closed with a letter", false, |alice| { alice.press(KeyCode::F(1)); alice.type_text("q") }),
    ("a selection", false, |alice| on_message(alice, "")),
    ("a selection of one's own message", false, |alice| on_message(alice, "kk")),
    ("a deletion that asks", false, |alice| on_message(alice, "d")),
    ("a command that asks", false, |alice| alice.submit("/delete bob")),
    ("an emptied edit", false, |alice| { alice.press(KeyCode::Up); alice.ctrl('u') }),
    ("reactions", false, |alice| on_message(alice, "+")),
    ("the switcher", false, |alice| alice.ctrl('k')),
    ("the search", false, |alice| alice.submit("/search")),
    ("links", false, |alice| alice.ctrl('o')),
    ("the monitor", false, |alice| alice.press(KeyCode::F(2))),
    ("the monitor's help", false, |alice| { alice.press(KeyCode::F(2)); alice.type_text("?") }),
    ("a password", false, |alice| alice.submit("/password")),
    ("a new password", false, |alice| { alice.submit("/password"); alice.submit("sesame at four") }),
    ("a sign-in", false, |alice| alice.submit("/signin bob")),
    ("a setup of the second factor", false, set_up_second_factor),
    ("a command in the switcher", false, |alice| { alice.ctrl('k'); alice.type_text("/status ") }),
    ("a form", false, open_form),
    ("a code of the second factor", false, |alice| alice.submit("/2fa off")),
    ("a name", false, |alice| alice.state.ask_name("alice", "who are you?")),
    ("the administration", false, |alice| alice.submit("/admin")),
    ("a change that asks", false, ask_about_a_ban),
    ("a selected confirmation", false, |alice| { ask_about_a_ban(alice); alice.press(KeyCode::Down) }),
    ("a lost room", false, |alice| alice.state.overlay = Overlay::LostRoom { text: "gone".to_owned(), typed: false }),
];

fn messages() -> Vec<Message> {
    vec![
        message(1, "alice", "the runbook is at https://wiki.example/api"),
        message(2, "bob", "may I restart staging?"),
        Message {
            reactions: [("📌".to_owned(), vec!["bob".to_owned()])].into(),
            ..message(3, "bob", "Rollback: helm rollback api 411")
        },
    ]
}

fn owner() -> TestClient {
    let mut alice = with_oncall_group(messages()).holding(&Vec::from_iter(HELD.split(' ')));
    alice.state.rank = Rank::Owner;
    alice.state.me.as_mut().unwrap().admin = true;
    alice.state.connection.is_secure = true;
    alice
}

fn set_up_second_factor(alice: &mut TestClient) {
    alice.submit("/2fa on");
    let setup =
        json!({"id": "1", "key": "GEZDGNBV", "url": "otpauth://totp/alice", "recovery_codes": []});
    alice.answer(
        "second_factor",
        json!({"type": "second_factor", "on": false, "recovery_codes_left": 0, "due": false, "has_password": false, "setup": setup}),
    );
}

fn open_form(alice: &mut TestClient) {
    let field = json!({"key": "name", "label": "Name", "kind": "text", "hint": "", "choices": []});
    let form = json!({"label": "Create", "change": {"action": "create"}, "fields": [field]});
    let mut panel = AdminPanel::new(None);
    let inputs = vec![input_with(None)];
    panel.push(Content::Form(serde_json::from_value(form).unwrap(), inputs));
    alice.state.panel = Some(Panel::Admin(Box::new(panel)));
}

fn on_message(alice: &mut TestClient, keys: &str) {
    alice.alt(KeyCode::Char('m'));
    alice.type_text(keys);
}

fn click(alice: &mut TestClient, text: &str) {
    let row = alice
        .screen()
        .lines()
        .position(|line| line.contains(text))
        .unwrap();
    alice.handle_event(TuiEvent::Mouse(MouseEvent {
        kind: MouseEventKind::Down(MouseButton::Left),
        column: 40,
        row: row as u16,
        modifiers: KeyModifiers::NONE,
    }));
}

fn open_saved(alice: &mut TestClient) {
    alice.submit("/saved");
    alice.answer(
        "saved",
        json!({"type": "saved", "entries": [{"message": messages()[1], "saved_at": 0}]}),
    );
}

fn open_threads(alice: &mut TestClient) {
    alice.submit("/threads");
    let thread = json!({"room": "lobby", "id": messages()[1].id, "following": true, "replies": 1, "unread": 0, "last": 0, "from": "bob", "text": "may I?"});
    alice.answer(
        "followed_threads",
        json!({"type": "followed_threads", "threads": [thread]}),
    );
}

fn hear_code(alice: &mut TestClient) {
    let re = alice.request_id(|frame| matches!(frame, ClientFrame::CreateTicket { .. }));
    alice.hear(json!({"type": "ticket", "re": re, "for": "device", "ticket": "K7QF2M4Z", "url": "https://chat.example/#code=K7QF2M4Z", "expires": 0}));
    assert!(matches!(alice.state.overlay, Overlay::Link(_)));
}

fn ask_about_a_ban(alice: &mut TestClient) {
    let question =
        json!({"button": "Ban bob", "severe": false, "change": {"action": "ban", "user": "bob"}});
    let report = json!({"lines": [], "credentials": [], "actions": [], "question": question});
    let mut panel = AdminPanel::new(None);
    panel.push(Content::Report(serde_json::from_value(report).unwrap()));
    alice.state.panel = Some(Panel::Admin(Box::new(panel)));
}

fn viewer() -> Viewer {
    let id = &messages()[0].id;
    let file = "9f2c4e0a7d3b92c68e15f0a4b7d6c392-48213-1280x720";
    let line = format!("[a.png](https://chat.example/files/{id}/{file}/a.png)");
    Viewer {
        images: FileLink::all_in(&line).collect(),
        at: 0,
        source: None,
        list: None,
    }
}

fn ssh_key() -> KeyFingerprint {
    KeyFingerprint::parse(&format!("SHA256:{}", "A".repeat(43))).unwrap()
}

fn enter(alice: &mut TestClient, line: &str, is_pasted: bool) {
    if is_pasted {
        alice.handle_event(TuiEvent::Paste(line.to_owned()));
    } else {
        alice.type_text(line);
    }
    alice.press(KeyCode::Enter);
}

/// Returns all requests that the client has sent, as JSON.
fn sent(alice: &mut TestClient) -> Vec<Value> {
    let writes = alice.sent_writes().into_iter().map(|frame| json!(frame));
    writes.chain(alice.take_requests()).collect()
}

fn sentence() -> impl Strategy<Value = String> {
    let word = select(Vec::from_iter(WORDS.split_whitespace()));
    proptest::collection::vec(word, 1..4).prop_map(|words| words.join(" "))
}

proptest! {
    #![proptest_config(Config { cases: sample_size(60), rng_seed: RngSeed::Fixed(7), failure_persistence: None, ..Config::default() })]

    #[test]
    fn sentences_delete_nothing_and_ban_nobody_in_any_state(
        lines in proptest::collection::vec((sentence(), proptest::bool::weighted(0.2)), 1..4),
    ) {
        let owner = owner();
        for (scene, _, reach) in SCENES {
            let mut alice = owner.clone();
            reach(&mut alice);
            for (line, is_pasted) in &lines {
                enter(&mut alice, line, *is_pasted);
            }
            for request in sent(&mut alice) {
                let harmful = ["delete", "ban", "remove", "erase", "member", "remove_room", "rank", "retention", "admin_change", "unpin"];
                prop_assert!(request["on"] != false || request["type"] == "react", "{scene}: {request}");
                prop_assert!(!harmful.iter().any(|kind| request["type"] == *kind), "{scene}: {request}");
            }
        }
    }

    #[test]
    fn lines_for_another_place_stay_out_of_the_room_while_messages_arrive_and_requests_fail(
        way in select(&["/msg bob", "/msg lnea", "/msg ivo,lnea", "/join depolys", "/join &laeds", "/create &leads"]),
        steps in proptest::collection::vec((sentence(), any::<bool>(), any::<bool>()), 1..4),
    ) {
        let owner = owner();
        for (scene, _, reach) in SCENES.iter().filter(|(scene, writes, _)| *writes || *scene == "the switcher" || scene.contains("selection")) {
            let mut alice = owner.clone();
            reach(&mut alice);
            alice.submit(way);
            for (n, (line, fails, is_pasted)) in (10..).zip(&steps) {
                alice.receive_message(message(n, "bob", "news"));
                if *fails {
                    refuse_departures(&mut alice);
                }
                enter(&mut alice, line, *is_pasted);
            }
            let posts = sent(&mut alice);
            prop_assert!(!posts.iter().any(|it| it["type"] == "send" && it["room"] == "lobby"), "{scene}: {posts:?}");
        }
    }
}

fn refuse_departures(alice: &mut TestClient) {
    let error = json!({"type": "error", "code": "no_such_user", "message": "no"});
    for kind in ["conversation", "create", "history"] {
        while let Some(request) = alice.request(kind) {
            alice.hear(with(error.clone(), "re", request["re"].clone()));
        }
    }
    let room = RoomRef::parse("&laeds").unwrap();
    let error = serde_json::from_value(error).unwrap();
    alice.client_event(ClientEvent::JoinRefused { room, error });
}

#[test]
fn a_sentence_that_begins_with_a_key_of_a_list_arrives_whole() {
    for (scene, _, reach) in SCENES
        .iter()
        .filter(|it| ["pins", "saved messages", "threads"].contains(&it.0))
    {
        for text in ["please check", "back soon", "fixed", "spike", "just now"] {
            let mut alice = owner();
            reach(&mut alice);
            alice.type_text(text);
            assert_eq!(alice.state.composer().text(), text, "{scene}");
        }
    }
}

#[test]
fn a_private_message_is_never_posted_in_the_room() {
    for (scene, writes, reach) in SCENES {
        for (space, is_pasted) in [("", false), ("", true), (" ", false), (" ", true)] {
            let mut alice = owner();
            reach(&mut alice);
            enter(&mut alice, &format!("{space}{PRIVATE}"), is_pasted);
            let mut posts = sent(&mut alice);
            posts.retain(|it| {
                it["text"]
                    .as_str()
                    .is_some_and(|text| text.contains("Friday"))
            });
            let is_private = |it: &Value| it["room"] != "lobby";
            assert!(posts.iter().all(is_private), "{scene}: {posts:?}");
            assert!(!writes || posts.len() == 1, "{scene}: it was not sent");
        }
    }
}

#[test]
fn after_a_click_or_a_panel_typing_writes_text() {
    for (scene, _, reach) in SCENES.iter().filter(|(_, writes, _)| *writes) {
        for is_pasted in [false, true] {
            let mut alice = owner();
            reach(&mut alice);
            enter(&mut alice, "added it to the wiki", is_pasted);
            let writes = alice.sent_writes();
            assert!(
                matches!(&writes[..], [ClientFrame::Send { text, .. }] if text.as_str() == "added it to the wiki"),
                "{scene}: {writes:?}"
            );
        }
    }
}

/// Returns each scene that has a dialog with a text field, after the user has typed this text there.
fn dialogs_with(text: &str) -> Vec<(&'static str, TestClient)> {
    let mut dialogs = Vec::new();
    for (scene, _, reach) in SCENES {
        let mut alice = owner();
        reach(&mut alice);
        alice.type_text(text);
        if alice.state.has_dialog() && shows_input(&alice, text) {
            dialogs.push((*scene, alice));
        }
    }
    assert!(dialogs.len() >= 10, "only {} dialogs", dialogs.len());
    dialogs
}

fn shows_input(alice: &TestClient, text: &str) -> bool {
    let screen = alice.screen();
    let is_shown = screen.contains(text) || screen.contains(&"•".repeat(text.len()));
    is_shown && alice.state.composer().is_empty()
}

#[test]
fn a_dialog_survives_a_reconnect_with_what_was_typed() {
    for (scene, mut alice) in dialogs_with("swordfish") {
        alice.offline();
        alice.online("n2");
        alice.type_text("es");
        // A session ends the prompt for a name, but its keys must not reach the composer either.
        let is_kept = match scene {
            "a name" => alice.state.composer().is_empty(),
            _ => shows_input(&alice, "swordfishes"),
        };
        assert!(is_kept, "{scene}:\n{}", alice.screen());
    }
}

#[test]
fn enter_without_a_connection_keeps_a_dialog_with_what_was_typed() {
    for (scene, mut alice) in dialogs_with("swordfish") {
        // Enter closes the help, and a name needs no connection.
        if matches!(
            alice.state.overlay,
            Overlay::Help { .. } | Overlay::Name { .. }
        ) {
            continue;
        }
        alice.offline();
        // In a form, the first Enter leads to the button.
        alice.confirm();
        alice.confirm();
        assert!(
            shows_input(&alice, "swordfish"),
            "{scene}:\n{}",
            alice.screen()
        );
    }
}

#[test]
fn words_in_the_switcher_run_no_guarded_command() {
    for command in ["delete", "ban"] {
        let mut alice = owner();
        alice.ctrl('k');
        alice.submit(command);
        alice.submit(" bob");
        assert!(sent(&mut alice).iter().all(|it| it["type"] != command));
    }
}

#[test]
fn escape_and_a_slash_that_arrive_together_begin_a_command() {
    let mut alice = owner();
    alice.press(KeyCode::F(1));
    alice.alt(KeyCode::Char('/'));
    assert_eq!(alice.state.composer().text(), "/");
}

#[test]
fn a_reply_goes_to_the_message_that_a_jump_or_a_click_has_marked() {
    let asked = messages()[1].id.clone();
    for (by_click, by_command) in [(false, false), (false, true), (true, false), (true, true)] {
        let mut alice = owner();
        if by_click {
            click(&mut alice, "staging");
        } else {
            crate::reading::jump::to(&mut alice.state, "lobby", &asked);
        }
        if by_command {
            alice.type_text("/reply ");
        } else {
            on_message(&mut alice, "r");
        }
        alice.submit("yes");
        assert!(
            matches!(&alice.sent_writes()[..], [ClientFrame::Send { reply_to: Some(id), .. }] if *id == asked)
        );
    }
}

#[test]
fn delete_does_not_take_ones_last_message_while_another_is_marked() {
    let mut alice = owner();
    click(&mut alice, "staging");
    alice.submit("/delete");
    assert_eq!(alice.sent_writes(), []);
    alice.sees("another is marked");
}

#[test]
fn a_look_into_a_room_without_a_connection_reads_nothing_that_was_not_shown() {
    let note = |n| in_room("billing", message(n, "bob", "@alice stop the invoice run"));
    let mut alice = connected(&["lobby", "billing"]);
    alice.joined("lobby", Vec::new(), false);
    alice.joined("billing", vec![note(9)], true);
    alice.counted(json!([entry("billing", 9, 1, Some(&note(1)))]), 10);
    alice.offline();
    alice.submit("/join billing");
    alice.sees("8 more unread when connected");
    alice.press(KeyCode::End);
    alice.submit("/join lobby");
    assert_eq!(alice.counts("billing"), (9, 1));
    assert!(alice.state.find("billing").unwrap().read.is_empty());
}

#[test]
fn help_with_a_word_lists_the_commands_that_mention_it() {
    let mut alice = owner();
    alice.submit("/help pinned");
    alice.sees("/pins");
    alice.sees("Alt+P");
    alice.does_not_see("/join");
    alice.ctrl('u');
    alice.submit("suspend");
    alice.sees("Alt+Q");
    assert!(alice.sent_writes().is_empty());
}
