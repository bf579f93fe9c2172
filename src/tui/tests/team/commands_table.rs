//! Tests that each slash command does with its words what `tests/cases/commands.json` says.

use chat_protocol::fact::Rank;
use chat_protocol::slash_commands::TerminalCommand;
use serde::Deserialize;

use super::*;
use crate::commands::named_in;

const STRAY_WORDS: [&str; 2] = ["zebra", "quartz"];

#[derive(Deserialize)]
struct Cases {
    commands: Vec<Case>,
    changes: Vec<Change>,
}

#[derive(Clone, Deserialize)]
struct Case {
    typed: String,
    stray: Stray,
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
    serde_json::from_str(text).unwrap()
}

/// A command without words needs no case in the file.
fn case_of(command: TerminalCommand, cases: &[Case]) -> Case {
    if let Some(case) = cases
        .iter()
        .find(|case| named_in(&case.typed) == Some(command))
    {
        return case.clone();
    }
    let typed = format!("/{}", command.row().name());
    assert_eq!(command.row().words_max, 0, "{typed} needs a case");
    Case {
        typed,
        stray: Stray::Refused,
        room: None,
        needs: None,
    }
}

/// Returns the client that `about_typed` in the cases describes, after this line. The node has not answered it.
fn after(line: &str, room: Option<&str>) -> TestClient {
    let room = room.unwrap_or("ops");
    let mut alice = in_lobby(Vec::new());
    alice.state.rank = Rank::Owner;
    alice.state.connection.is_secure = true;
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
    // The next Enter is not the second half of a double press.
    alice.state.intent.last_enter = None;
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
    let cases = cases().commands;
    for &command in TerminalCommand::ALL {
        let case = case_of(command, &cases);
        let typed = case.typed;
        let alone = refusal(&after(&typed, case.room.as_deref()), &typed);
        if let (Some(why), None) = (&alone, &case.needs) {
            wrong.push(format!("{typed}: {why}"));
        }
        let line = format!("{typed} {}", STRAY_WORDS.join(" "));
        let mut alice = after(&line, case.room.as_deref());
        let refused = refusal(&alice, &line);
        let mut requests = alice.take_requests();
        // People are added only after the node has created the room.
        if command == TerminalCommand::Create {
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
        let stray = case.stray;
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
