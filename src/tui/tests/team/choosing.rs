//! Runs the cases for choosing a target, which the web app runs too.

use std::time::Duration;

use serde::Deserialize;

use super::*;
use crate::model::event::TuiEvent;
use crate::model::moving_target::SETTLE_TIME;

#[derive(Deserialize)]
struct Cases {
    names: Vec<NameCase>,
    settle_ms: u64,
    presses: Vec<PressCase>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct NameCase {
    typed: String,
    places: Vec<String>,
    #[serde(default)]
    unread: Vec<String>,
    #[serde(default)]
    people: Vec<String>,
    takes: String,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct PressCase {
    waiting: Vec<String>,
    steps: Vec<Step>,
    acknowledged: Vec<String>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Step {
    at: u64,
    #[serde(default)]
    press: bool,
    arrives: Option<String>,
    taken: Option<String>,
}

fn cases() -> Cases {
    serde_json::from_str(include_str!("../../../../tests/cases/choosing.json")).unwrap()
}

fn person(name: &str) -> Value {
    json!({"name": name, "uid": uid(name), "presence": "offline"})
}

/// Returns a client in the lobby that also has the places and knows the people of a case.
fn among_places(case: &NameCase) -> TestClient {
    let mut alice = connected(&["lobby"]);
    alice.enter_lobby(vec![message(1, "bob", "the plan")], false);
    let mut people = Vec::from_iter(case.people.iter().map(|name| person(name)));
    let mut entries = vec![entry("lobby", 0, 0, None)];
    for place in &case.places {
        let room = match place.strip_prefix('#') {
            Some(room) => room,
            None if place.contains(',') => "&group",
            None => place,
        };
        let count = u32::from(case.unread.contains(place));
        let mut listed = entry(room, count, count, None);
        if !place.starts_with('#') {
            let names = place.trim_start_matches('@').split(", ");
            let others = Vec::from_iter(names.map(person));
            listed["people"] = json!(others);
            people.extend(others);
        }
        alice.state.open(room);
        entries.push(listed);
    }
    alice.counted(json!(entries), 2);
    alice.hold_all();
    alice.hear(json!({"type": "directory", "people": people, "apps": []}));
    alice
}

#[test]
fn an_exact_name_wins_in_the_switcher() {
    for case in cases().names {
        let mut alice = among_places(&case);
        alice.ctrl('k');
        alice.submit(&case.typed);
        assert_eq!(alice.state.room().unwrap().title(), case.takes, "{case:?}");
    }
}

#[test]
fn an_exact_name_wins_as_the_place_to_forward_to() {
    for case in cases().names {
        let mut alice = among_places(&case);
        alice.submit(&format!("/forward {}", case.typed));
        assert_eq!(alice.state.room().unwrap().title(), case.takes, "{case:?}");
        assert!(
            alice.state.composer().text().contains("the plan"),
            "{case:?}"
        );
    }
}

#[test]
fn a_room_wins_over_the_command_with_its_name() {
    let mut alice = in_team(&["lobby", "search"]).started(Vec::new());
    alice.ctrl('k');
    alice.submit("search");
    assert_eq!(alice.state.room().unwrap().title(), "#search");
}

#[test]
fn forwarding_to_an_unknown_name_tells_how_to_name_a_person() {
    let mut alice = in_lobby(vec![message(1, "bob", "the plan")]);
    alice.submit("/forward anna");
    insta::assert_snapshot!(alice.flash(), @"you are not in #anna; for a person, write /forward @anna");
}

const PAGES: [&str; 3] = ["DiskFull", "ShopDown", "CertExpiry"];

/// Returns the frame that tells the state of one of `PAGES`. They have begun in that order.
fn page(name: &str, state: &str) -> Value {
    let number = PAGES.iter().position(|page| *page == name).unwrap();
    let message = message(number as u64, "bob", name);
    let page = json!({"room": "lobby", "id": message.id, "from": "bob", "text": name,
        "people": [named("alice"), named("ivo")], "since": message.ts, "state": state, "round": 0});
    json!({"type": "urgent_messages", "messages": [page]})
}

#[test]
fn a_key_ignores_a_press_just_after_its_target_has_changed() {
    let cases = cases();
    assert_eq!(SETTLE_TIME, Duration::from_millis(cases.settle_ms));
    for case in cases.presses {
        let mut alice = with_oncall_group(Vec::new()).holding(&["acknowledge"]);
        for name in &case.waiting {
            alice.hear(page(name, "open"));
        }
        alice.wait(60);
        let start = alice.state.now;
        let mut acknowledged = Vec::new();
        for step in &case.steps {
            alice.handle_event(TuiEvent::Tick(start + Duration::from_millis(step.at)));
            if let Some(name) = &step.arrives {
                alice.hear(page(name, "open"));
            }
            if let Some(name) = &step.taken {
                alice.hear(page(name, "acknowledged"));
            }
            if step.press {
                alice.alt(KeyCode::Char('y'));
            }
            if let Some(request) = alice.request("acknowledge") {
                let is_asked =
                    |name: &&str| page(name, "open")["messages"][0]["id"] == request["id"];
                let name = PAGES.into_iter().find(is_asked).unwrap();
                alice.hear(with(
                    page(name, "acknowledged"),
                    "re",
                    request["re"].clone(),
                ));
                acknowledged.push(name);
            }
        }
        assert_eq!(acknowledged, case.acknowledged, "{case:?}");
    }
}

#[test]
fn a_second_click_ignores_the_reaction_that_has_moved_under_the_mouse() {
    let reactions = json!({"👀": ["alice"], "👍": ["bob"]});
    let mut alice = in_lobby(vec![Message {
        reactions: serde_json::from_value(reactions).unwrap(),
        ..message(1, "bob", "deploy?")
    }]);
    let (column, row) = alice.cell_of("👀");
    let start = alice.state.now;
    let mut reacted = Vec::new();
    for at in [0, 150, cases().settle_ms - 1, cases().settle_ms] {
        alice.handle_event(TuiEvent::Tick(start + Duration::from_millis(at)));
        alice.click(column, row);
        reacted.push(json!(alice.sent_writes())[0]["emoji"].clone());
    }
    assert_eq!(json!(reacted), json!(["👀", null, null, "👍"]));
}

#[test]
fn a_page_stays_in_sight_in_dialogs_and_can_be_acknowledged_there() {
    for command in ["/search", "/help", "/pins", "/threads"] {
        let mut alice = with_oncall_group(Vec::new()).holding(&["acknowledge"]);
        alice.submit(command);
        alice.hear(page("DiskFull", "open"));
        alice.sees("URGENT DiskFull");
        alice.alt(KeyCode::Char('y'));
        assert!(alice.request("acknowledge").is_some(), "{command}");
        assert!(alice.state.has_dialog(), "{command}");
    }
}
