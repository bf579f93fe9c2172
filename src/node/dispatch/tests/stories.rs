//! Plays the files in `stories/` with a [`SmallTeam`]. A step is a line `WHO TYPE FIELDS`, or `WHO change ACTION FIELDS`
//! for a change in the administration, whose question is then confirmed.
//!
//! After ` ! ` stand the cases that are tried first, and must be refused without a question or a stored fact: other
//! people, and the same person when `silenced` or `unencrypted`.
//!
//! The indented lines have the answer, the stored facts, and the notices to members. `CHAT_BLESS=1` writes them.

use std::ops::ControlFlow;
use std::sync::atomic::Ordering::Relaxed;

use chat_protocol::time::HOUR;
use chat_protocol::{RoomKey, Ts};
use serde_json::{Value, json};

use super::grown_chat::decide;
use super::small_team::{SmallTeam, uid};
use crate::accounts::ALARMS_APP;
use crate::features::people;

/// The fields that are random, or depend on timing.
const OMITTED: &str = "re token ticket origin seq nonce node setup since round";

#[tokio::test]
async fn the_administration_asks_reports_and_lists() {
    play("administration").await;
}

#[tokio::test]
async fn requests_are_guarded_and_store_their_facts() {
    play("requests").await;
}

#[tokio::test]
async fn rotations_covers_and_heartbeats_are_guarded() {
    play("on_call").await;
}

#[tokio::test]
async fn pauses_are_guarded_and_say_what_they_do() {
    play("pauses").await;
}

async fn play(name: &str) {
    let folder = env!("CARGO_MANIFEST_DIR");
    let path = format!("{folder}/dispatch/tests/stories/{name}.txt");
    let expected = std::fs::read_to_string(&path).unwrap();
    let mut team = SmallTeam::start().await;
    let mut played = String::new();
    let mut unguarded = Vec::new();
    for line in expected.lines().filter(|it| !it.starts_with(' ')) {
        played += &format!("{line}\n");
        if !line.starts_with(char::is_alphabetic) {
            continue;
        }
        let (step, cases) = line.split_once(" ! ").unwrap_or((line, ""));
        let (who, request) = step.split_once(' ').unwrap();
        let request = expand_change(request);
        for case in cases.split_whitespace() {
            let outcome = team.check_refused(who, &request, case).await;
            unguarded.extend(outcome.err().map(|it| format!("{step} ! {case}: {it}")));
        }
        for output in team.step(who, &request).await {
            played += &format!("    {}\n", masked(&output).trim());
        }
    }
    team.stop().await;
    if std::env::var_os("CHAT_BLESS").is_some() {
        std::fs::write(&path, &played).unwrap();
    } else {
        for (at, (played, expected)) in played.split('\n').zip(expected.split('\n')).enumerate() {
            assert_eq!(played, expected, "{path}:{}", at + 1);
        }
    }
    assert!(unguarded.is_empty(), "{}", unguarded.join("\n"));
}

fn expand_change(request: &str) -> String {
    match Vec::from_iter(request.splitn(3, ' '))[..] {
        ["change", action] => format!(r#"admin_change "change":{{"action":"{action}"}}"#),
        ["change", action, rest] => {
            format!(r#"admin_change "change":{{"action":"{action}",{rest}}}"#)
        }
        _ => request.to_owned(),
    }
}

impl SmallTeam {
    async fn check_refused(&mut self, who: &str, request: &str, case: &str) -> Result<(), Value> {
        let silence = |until: i64| [json!({"kind": "muted", "uid": uid(who), "until": until})];
        if case == "silenced" {
            let in_an_hour = (self.node.shared.now() + HOUR).0;
            decide(&self.node.shared, &silence(in_an_hour)).await;
        }
        let asker = match case {
            "silenced" | "unencrypted" => who,
            other => other,
        };
        let before = self.fact_count();
        let answer = self.ask_over(asker, request, case != "unencrypted").await;
        let is_refused = answer["code"] == "forbidden" && self.fact_count() == before;
        if case == "silenced" {
            decide(&self.node.shared, &silence(0)).await;
        }
        is_refused.then_some(()).ok_or(answer)
    }

    async fn step(&mut self, who: &str, request: &str) -> Vec<String> {
        let before = self.fact_count();
        let told = self.notices().await;
        self.peer.was_awaited.store(false, Relaxed);
        let mut answer = self.ask(who, request).await;
        let mut lines = Vec::new();
        if let Some(question) = answer.get("question") {
            assert_eq!(self.fact_count(), before, "{request} acts unconfirmed");
            let effects = sentences(&answer);
            let button = brief(&question["button"]);
            let mark = if question["severe"] == true { "!" } else { "?" };
            lines.push(format!("[{button}{mark}] {effects}"));
            let confirmed = format!(
                r#"admin_change "confirm":true,"change":{}"#,
                question["change"]
            );
            answer = self.ask(who, &confirmed).await;
        }
        let mut outcome = vec![show(answer)];
        // The node's job would otherwise store these during a later step.
        people::store_stricter_outcomes(&self.node.shared).await;
        let accounts = &self.node.shared.accounts;
        for fact in accounts.read_facts(|it| it.all()[before..].to_vec()) {
            let fact = json!(*fact);
            for ticket in items(&fact["changes"]).filter(|it| it["kind"] == "ticket") {
                self.variables
                    .insert("$TICKET", brief(&ticket["id"])[..8].to_owned());
            }
            let kinds = Vec::from_iter(items(&fact["changes"]).map(|it| brief(&it["kind"])));
            outcome.push(format!(
                "{} stores {}",
                brief(&fact["by"]["as"]),
                kinds.join(", ")
            ));
        }
        if self.peer.was_awaited.load(Relaxed) {
            outcome.push("awaits peers".to_owned());
        }
        lines.extend(outcome.join(" => ").lines().map(str::to_owned));
        lines.extend(
            self.notices()
                .await
                .into_iter()
                .filter(|it| !told.contains(it))
                .map(|it| it.1),
        );
        lines
    }

    fn fact_count(&self) -> usize {
        self.node.shared.accounts.read_facts(|it| it.all().len())
    }

    /// Leaves out the owner, who also gets the machine's alarms.
    async fn notices(&self) -> Vec<(Ts, String)> {
        let read = self.node.shared.store.read(|reader| {
            let mut notices = Vec::new();
            for name in ["adam", "bob"] {
                let room = RoomKey::direct(&ALARMS_APP, &uid(name));
                reader.scan_forward(&room, Ts(0)..Ts(i64::MAX), |it| {
                    notices.push((it.ts, format!("to {name}: {}", it.text.replace('\n', " "))));
                    Ok(ControlFlow::Continue(()))
                })?;
            }
            // A job tells of moved shifts, at a time that no story chooses.
            notices.retain(|(_, text)| !text.contains("`/oncall` shows the schedule"));
            Ok(notices)
        });
        read.await.unwrap()
    }
}

fn show(mut answer: Value) -> String {
    let kind = answer["type"].take();
    let each =
        |key: &str, show: &dyn Fn(&Value) -> String| Vec::from_iter(items(&answer[key]).map(show));
    let field = |it: &Value| brief(&it["key"]) + &brief(&it["choices"]);
    let form = |it: &Value| {
        let fields = Vec::from_iter(items(&it["fields"]).map(field));
        format!(
            "<{}>",
            [vec![brief(&it["label"])], fields].concat().join(" / ")
        )
    };
    let forms = each("actions", &form).join(" ");
    let (mut parts, separator) = if kind == "error" {
        (
            vec![brief(&answer["code"]), brief(&answer["message"])],
            ": ",
        )
    } else if answer["lines"].is_array() {
        let secrets = each("credentials", &|it| format!("({})", brief(&it["label"])));
        (vec![sentences(&answer), secrets.join(" "), forms], " ")
    } else if answer["rows"].is_array() {
        let columns = each("columns", &|it| brief(&it["key"])).join(", ");
        let filters = each("filters", &field).join(" ");
        let notes = brief(&answer["notes"]);
        let head = format!("[{columns}] {filters} {notes}");
        (
            vec![
                head,
                each("rows", &|it| brief(&it["cells"])).join("\n"),
                forms,
            ],
            "\n",
        )
    } else if answer["details"].is_array() {
        // The node saves devices in the background.
        let details = each("details", &|it| match brief(&it["column"]["key"]) {
            key if key == "devices" => key,
            key => format!("{key}={}", brief(&it["value"])),
        });
        (vec![details.join(" "), forms], "\n")
    } else {
        (vec![brief(&kind), brief(&answer)], " ")
    };
    parts.retain(|it| !it.is_empty());
    parts.join(separator)
}

fn sentences(report: &Value) -> String {
    Vec::from_iter(items(&report["lines"]).map(brief)).join(" ")
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// Writes JSON without quotes and empty fields.
fn brief(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        Value::Array(all) if all.is_empty() => String::new(),
        Value::Array(all) => format!("[{}]", Vec::from_iter(all.iter().map(brief)).join(", ")),
        Value::Object(fields) => {
            let shown = fields
                .iter()
                .filter(|(key, _)| OMITTED.split(' ').all(|it| it != *key));
            let shown = shown.map(|(key, value)| format!("{key}={}", brief(value)));
            Vec::from_iter(shown.filter(|it| !it.ends_with('='))).join(" ")
        }
        other => other.to_string(),
    }
}

/// Replaces dates, times and the ids of tickets by `*`.
fn masked(text: &str) -> String {
    let is_separator = |c: char| !c.is_alphanumeric() && !"-:".contains(c);
    let words = text.split_inclusive(is_separator).map(|piece| {
        let word = piece.trim_end_matches(is_separator);
        let is_time =
            word.len() >= 5 && word.contains([':', '-']) && !word.contains(char::is_alphabetic);
        let is_number = word.len() >= 8 && word.chars().all(|c| c.is_ascii_hexdigit());
        if is_time || is_number {
            piece.replacen(word, "*", 1)
        } else {
            piece.to_owned()
        }
    });
    words.collect()
}
