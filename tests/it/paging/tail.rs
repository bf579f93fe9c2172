//! `chat tail --follow` shows a person when an alert recovers, and who has taken a page.

use serde_json::{Value, json};

use super::on_call_team::{Team, firing, report, resolved};
use crate::support::people::accepted;
use crate::support::programs::RunningProgram;

fn follow(team: &Team, options: &[&str]) -> RunningProgram {
    let address = team.chat.node.address();
    let tail = ["tail", "ops", "--follow", "--node", &address];
    team.chat.space.start("chat", &[&tail, options].concat())
}

fn next_line_with(tail: &mut RunningProgram, words: &str) -> String {
    let mut lines = std::iter::from_fn(|| tail.next_line());
    lines.find(|line| line.contains(words)).unwrap()
}

#[tokio::test]
async fn the_text_shows_an_alerts_recovery_and_json_only_new_messages() {
    let mut team = Team::start(300_000).await;
    let mut as_text = follow(&team, &[]);
    let mut as_json = follow(&team, &["--json"]);
    team.post("", report(&[firing("db1", 0)])).await;
    next_line_with(&mut as_text, "🔥 firing");
    next_line_with(&mut as_json, "🔥 firing");

    team.post("", report(&[resolved("db1", 0)])).await;
    let line = next_line_with(&mut as_text, "resolved");
    assert!(
        line.contains(" alerts: NodeDown · db1 · ✅ resolved"),
        "{line}"
    );
    assert!(line.ends_with(" (edited)"), "{line}");

    let send = json!({"type": "send", "room": "ops", "text": "all is well"});
    accepted(&mut team.bo, send).await;
    let next: Value = serde_json::from_str(&as_json.next_line().unwrap()).unwrap();
    assert_eq!(next["text"], "all is well");
}

#[tokio::test]
async fn the_text_shows_who_has_acknowledged_a_page() {
    let mut team = Team::start(300_000).await;
    let mut tail = follow(&team, &[]);
    team.page_about("ShopDown").await;
    accepted(&mut team.ann, json!({"type": "acknowledge"})).await;
    let line = next_line_with(&mut tail, "(page ");
    assert!(line.contains(" alerts: ShopDown"), "{line}");
    assert!(line.ends_with(" (page acknowledged by ann)"), "{line}");
}
