//! Tests that the terminal has the commands that `tests/cases/commands.json` promises for it, and that they do what it
//! says with their words.

use std::collections::BTreeSet;

use chat_protocol::fact::Rank;
use serde::Deserialize;

use super::*;
use crate::commands::COMMANDS;

const STRAY_WORDS: [&str; 2] = ["zebra", "quartz"];

#[derive(Deserialize)]
struct Cases {
    commands: Vec<Case>,
    changes: Vec<Change>,
}

#[derive(Deserialize)]
struct Case {
    names: Vec<String>,
    arguments: String,
    r#in: Vec<String>,
    typed: Option<String>,
    stray: Option<Stray>,
    room: Option<String>,
    needs: Option<String>,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Stray {
    Refused,
    Used,
    Remark,
    Secret,
}

#[derive(Deserialize)]
struct Change {
    typed: String,
    change: Value,
    room: Option<String>,
    confirmed: Option<bool>,
}

fn cases() -> Cases {
    let text = include_str!("../../../../tests/cases/commands.json");
    let mut cases: Cases = serde_json::from_str(text).unwrap();
    cases
        .commands
        .retain(|case| case.r#in.iter().any(|client| client == "terminal"));
    cases
}

/// Returns the client that `about_typed` in the cases describes, after this line. The node has not answered it.
fn after(line: &str, room: Option<&str>) -> TestClient {
    let room = room.unwrap_or("ops");
    let mut alice = in_lobby(Vec::new());
    alice.state.rank = Rank::Owner;
    alice.state.is_secure = true;
    alice.state.me.as_mut().unwrap().member = true;
    alice.hold_all();
    let mut messages = vec![message(1, "alice", "mine"), message(2, "bob", "pinned")];
    messages[1]
        .reactions
        .insert("📌".to_owned(), vec!["bob".to_owned()]);
    for message in &mut messages {
        message.room = room.to_owned();
    }
    alice.join(room);
    alice.joined(room, messages, false);
    alice.take_requests();
    alice.take_effects();
    alice.state.composer_mut().set_text(line);
    alice.press(KeyCode::Enter);
    alice
}

/// Returns why the client has kept the line.
fn refusal(alice: &TestClient, line: &str) -> Option<String> {
    let is_kept = alice.state.composer().text().trim_end() == line && alice.state.flash.is_some();
    is_kept.then(|| alice.flash().to_owned())
}

#[test]
fn each_command_uses_its_words_or_refuses_them() {
    let mut wrong = Vec::new();
    for case in cases().commands {
        let typed = case.typed.expect("each command has a line to try");
        let alone = refusal(&after(&typed, case.room.as_deref()), &typed);
        if let (Some(why), None) = (&alone, &case.needs) {
            wrong.push(format!("{typed}: {why}"));
        }
        let line = format!("{typed} {}", STRAY_WORDS.join(" "));
        let mut alice = after(&line, case.room.as_deref());
        let refused = refusal(&alice, &line);
        let mut requests = alice.take_requests();
        // People are added only after the node has created the room.
        if case.names[0] == "create" {
            let created = json!({"type": "room", "re": requests[0]["re"], "room": "&plans", "topic": "", "private": true, "total": 0, "users": [], "messages": [], "more": false, "since": {}, "read": {}});
            alice.hear(created);
            requests = alice.take_requests();
        }
        let writes = alice.sent_writes();
        let results = format!(
            "{requests:?} {writes:?} {:?} {}",
            alice.state.files.jobs,
            alice.screen()
        );
        let stray = case
            .stray
            .expect("each command says what becomes of stray words");
        let is_right = match stray {
            Stray::Refused => {
                refused.is_some() && refused != alone && requests.is_empty() && writes.is_empty()
            }
            Stray::Used if alone.is_some() => refused == alone,
            Stray::Used => {
                refused.is_none()
                    && STRAY_WORDS
                        .iter()
                        .all(|word| results.to_lowercase().contains(word))
            }
            Stray::Remark => refused.is_some() && writes.is_empty(),
            Stray::Secret => !results.contains(STRAY_WORDS[0]),
        };
        if !is_right {
            wrong.push(format!("{line}: not {stray:?}: {refused:?} {requests:?}"));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_command_that_administers_only_sends_its_change() {
    for case in cases().changes {
        let mut alice = after(&case.typed, case.room.as_deref());
        let requests = json!(alice.take_requests())
            .to_string()
            .replace("=uidbob", "bob");
        let [mut request]: [Value; 1] = serde_json::from_str(&requests).expect(&case.typed);
        let empty = [json!(""), json!([]), json!(false)];
        let change = request["change"].as_object_mut().expect(&case.typed);
        change.retain(|_, value| !empty.contains(value));
        assert_eq!(request["change"], case.change, "{}", case.typed);
        assert_eq!(request["confirm"], json!(case.confirmed), "{}", case.typed);
    }
}

#[test]
fn the_commands_have_the_names_and_arguments_that_all_clients_share() {
    let cases = cases();
    let promised = cases.commands.iter();
    let promised =
        BTreeSet::from_iter(promised.map(|case| (case.names.join(" "), case.arguments.as_str())));
    let own = BTreeSet::from_iter(
        COMMANDS
            .iter()
            .map(|command| (command.names.join(" "), command.arguments)),
    );
    let differing = Vec::from_iter(own.symmetric_difference(&promised));
    assert!(differing.is_empty(), "{differing:?}");
}
