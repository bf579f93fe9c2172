//! `chat page`, with which a person lists, acknowledges and resolves pages in a shell.

use serde_json::{Value, json};

use super::on_call_team::Team;
use crate::support::people::{PASSWORD, accepted};
use crate::support::programs::ProgramOutput;

/// Returns a team in which ShopDown and CertExpiry page ann, who has signed in at the shell.
async fn two_pages() -> Team {
    let mut team = Team::start(300_000).await;
    team.page_about("ShopDown").await;
    team.page_about("CertExpiry").await;
    let login = ["login", &team.chat.node.address(), "--name", "ann"];
    let signed_in = team.chat.space.run_with("chat", &login, PASSWORD);
    assert_eq!(signed_in.code, Some(0), "{signed_in:?}");
    team
}

fn page(team: &Team, line: &str) -> ProgramOutput {
    let words = Vec::from_iter(["page"].into_iter().chain(line.split(' ')));
    team.chat.space.run("chat", &words)
}

fn rows(team: &Team, line: &str) -> Value {
    let ran = page(team, &format!("{line} --json"));
    assert_eq!(ran.code, Some(0), "{ran:?}");
    serde_json::from_str(&ran.out).unwrap()
}

fn assert_refused(team: &Team, line: &str, words: &[&str]) {
    let ran = page(team, line);
    assert_eq!((ran.code, ran.out.as_str()), (Some(1), ""));
    assert!(words.iter().all(|word| ran.err.contains(word)), "{ran:?}");
}

#[tokio::test]
async fn ack_takes_the_page_with_these_words_and_names_it() {
    let mut team = two_pages().await;
    let taken = rows(&team, "ack CertExpiry");
    assert!(
        taken[0]["page"].as_str().unwrap().starts_with("CertExpiry"),
        "{taken}"
    );
    assert_eq!(
        [&taken[0]["state"], &taken[0]["who"]],
        ["acknowledged", "ann"]
    );
    assert_eq!(team.states().await, ["open", "acknowledged"]);

    let listed = rows(&team, "list");
    assert_eq!(listed.as_array().unwrap().len(), 1);
    rows(&team, &format!("ack {}", listed[0]["id"].as_str().unwrap()));
    assert_eq!(rows(&team, "list"), json!([]));
    assert_eq!(rows(&team, "list --all").as_array().unwrap().len(), 2);
    page(&team, "ack all").assert_error(1, &["no page waits"]);
}

#[tokio::test]
async fn words_that_fit_several_pages_an_ended_one_or_none_change_nothing() {
    let mut team = two_pages().await;
    assert_refused(
        &team,
        "ack critical",
        &["fit 2 pages", "waiting: ShopDown", "waiting: CertExpiry"],
    );
    rows(&team, "ack");
    assert_refused(
        &team,
        "ack ShopDown",
        &["has already", "waiting: CertExpiry"],
    );
    assert_refused(&team, "ack backup", &["no page has these words"]);
    assert_eq!(team.states().await, ["acknowledged", "open"]);
}

#[tokio::test]
async fn resolve_takes_the_authors_page_with_these_words_and_no_page_of_others() {
    let mut team = two_pages().await;
    for text in ["@bo backup is late", "@bo payments fail"] {
        let sent = team.ann.say("ops", text).await;
        accepted(&mut team.ann, json!({"type": "urgent", "id": sent["id"]})).await;
    }
    assert_eq!(rows(&team, "resolve backup")[0]["page"], "backup is late");
    let sent = team.olga.say("ops", "@bo the VPN is down").await;
    accepted(&mut team.olga, json!({"type": "urgent", "id": sent["id"]})).await;
    page(&team, "resolve VPN").assert_error(1, &["author"]);
    assert_eq!(
        team.states().await,
        ["open", "open", "resolved", "open", "open"]
    );
}

#[tokio::test]
async fn an_acknowledged_page_is_named_until_its_responder_resolves_it() {
    let team = two_pages().await;
    rows(&team, "ack CertExpiry");
    let listed = page(&team, "list");
    assert!(
        listed.err.contains("acknowledged by ann: CertExpiry"),
        "{listed:?}"
    );
    assert_eq!(rows(&team, "list --unresolved")[1]["state"], "acknowledged");
    assert_eq!(rows(&team, "resolve")[0]["state"], "resolved");
    assert_eq!(
        rows(&team, "list --unresolved").as_array().unwrap().len(),
        1
    );
}

#[tokio::test]
async fn ack_tells_the_author_of_a_page_to_resolve_it() {
    let mut team = two_pages().await;
    let sent = team.ann.say("ops", "@bo backup is late").await;
    accepted(&mut team.ann, json!({"type": "urgent", "id": sent["id"]})).await;
    page(&team, "ack backup").assert_error(1, &["to stop your own page, resolve it"]);
    assert_eq!(team.states().await, ["open", "open", "open"]);
}
