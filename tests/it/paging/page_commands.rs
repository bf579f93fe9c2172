//! `chat page`, with which a person lists, acknowledges and resolves pages in a shell, and the other commands about pages.

use serde_json::{Value, json};

use super::on_call_team::{Team, firing};
use crate::support::people::{PASSWORD, accepted};
use crate::support::programs::{ProgramOutput, path_str};

/// Returns a team in which ShopDown and CertExpiry page ann, who has signed in at the shell.
async fn two_pages() -> Team {
    let mut team = Team::start(300_000).await;
    team.page_about("ShopDown").await;
    team.page_about("CertExpiry").await;
    sign_in(&team);
    team
}

fn sign_in(team: &Team) {
    let login = ["login", &team.chat.node.address(), "--name", "ann"];
    let signed_in = team.chat.space.run_with("chat", &login, PASSWORD);
    assert_eq!(signed_in.code, Some(0), "{signed_in:?}");
}

fn output_of(team: &Team, words: &[&str]) -> String {
    let ran = team.chat.space.run("chat", words);
    assert_eq!(ran.code, Some(0), "{ran:?}");
    ran.out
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

#[tokio::test]
async fn a_time_snoozes_as_an_option_and_among_the_words() {
    let team = two_pages().await;
    for line in ["ack cert --for 30m", "ack shop 2h"] {
        let snoozed = &rows(&team, line)[0];
        assert_eq!([&snoozed["state"], &snoozed["who"]], ["snoozed", "ann"]);
        assert!(snoozed["rings_at"].is_string(), "{snoozed}");
    }
    let listed = page(&team, "list");
    assert!(listed.out.ends_with("PAGE\n"), "{listed:?}");
    assert!(listed.err.contains("snoozed by ann until "), "{listed:?}");
    assert!(page(&team, "list --unresolved").out.contains("RINGS AT "));

    let taken = &rows(&team, "ack cert")[0];
    assert_eq!(taken["state"], "acknowledged");
    assert_eq!(taken["rings_at"], Value::Null);
}

#[tokio::test]
async fn the_quoted_text_of_a_page_is_only_words() {
    let mut team = Team::start(300_000).await;
    team.post("?page=ann&when=always", json!({"text": "HighLoad 5m"}))
        .await;
    sign_in(&team);
    output_of(&team, &["page", "ack", "@ann HighLoad 5m"]);
    let pages = accepted(&mut team.ann, json!({"type": "urgent_messages"})).await;
    let page = &pages["messages"][0];
    assert_eq!(
        (&page["state"], &page["rings_at"]),
        (&json!("acknowledged"), &Value::Null)
    );
}

#[tokio::test]
async fn a_name_hands_over_as_an_option_and_among_the_words_also_after_an_acknowledgement() {
    let team = two_pages().await;
    let first = &rows(&team, "ack cert --to bo")[0];
    rows(&team, "ack");
    let second = &rows(&team, "ack @bo")[0];
    assert_ne!(first["id"], second["id"]);
    for handed in [first, second] {
        assert_eq!([&handed["state"], &handed["who"]], ["open", "bo"]);
    }
}

#[tokio::test]
async fn a_snooze_or_a_handover_that_fails_acknowledges_nothing() {
    let mut team = two_pages().await;
    assert_refused(&team, "ack cert --for soon", &["cannot read soon"]);
    assert_refused(&team, "ack cert @nobody", &["nobody is named"]);
    for line in ["ack 30m @bo", "ack 30m --to bo", "ack --for 30m --to bo"] {
        assert_eq!(page(&team, line).code, Some(2), "{line}");
    }
    assert_eq!(team.states().await, ["open", "open"]);
}

#[tokio::test]
async fn since_lists_who_took_each_page_and_only_the_text_ends_with_statistics() {
    let team = two_pages().await;
    rows(&team, "ack cert");
    rows(&team, "resolve cert");
    let listed = rows(&team, "list --since 7d");
    assert_eq!(listed.as_array().unwrap().len(), 2);
    assert_eq!(
        [&listed[1]["state"], &listed[1]["taken_by"]],
        ["resolved", "ann"]
    );
    assert!(listed[1]["lasted"].is_u64(), "{listed}");
    let text = output_of(&team, &["page", "list", "--since", "2 weeks"]);
    assert!(text.lines().next().unwrap().ends_with("PAGE"), "{text}");
    let last = text.lines().last().unwrap();
    assert!(last.contains("2 pages · median "), "{text}");
    assert_refused(&team, "list --since ever", &["cannot read the time"]);
}

#[tokio::test]
async fn an_app_that_reads_lists_pages() {
    let mut team = Team::start(300_000).await;
    team.page_about("ShopDown").await;
    accepted(&mut team.ann, json!({"type": "acknowledge"})).await;
    team.page_about("CertExpiry").await;
    let token = team.chat.space.path("token");
    std::fs::write(&token, team.run("app create board --room ops --read")).unwrap();
    let address = team.chat.node.address();
    let as_app = format!("--node {address} --token-file {}", path_str(&token));
    let count = |line: &str| {
        rows(&team, &format!("{line} {as_app}"))
            .as_array()
            .unwrap()
            .len()
    };
    assert_eq!([count("list"), count("list --unresolved")], [1, 2]);

    let config = team.chat.space.path("app.toml");
    let settings = format!("[chat]\ntoken-file = '{}'", path_str(&token));
    std::fs::write(&config, settings).unwrap();
    let configured = ["--node", &address, "--config", path_str(&config)];
    let text = output_of(&team, &[&["page", "list"][..], &configured].concat());
    assert!(text.contains("CertExpiry"), "{text}");

    team.run("group rotate oncall ann bo --zone UTC");
    let typed = Vec::from_iter(["group", "shifts"].into_iter().chain(as_app.split(' ')));
    let text = output_of(&team, &typed);
    assert!(text.contains("ann"), "{text}");
}

#[tokio::test]
async fn a_member_of_a_rotation_pauses_an_app_and_the_operator_ends_that() {
    let mut team = Team::start(300_000).await;
    team.run("group rotate oncall ann --zone UTC");
    sign_in(&team);
    let address = team.chat.node.address();
    let pause = ["app", "pause", "alerts", "2h", "--matching", "db1"];
    let told = output_of(&team, &[&pause[..], &["--node", &address]].concat());
    assert!(told.contains("\"db1\" page nobody until"), "{told}");
    team.page(&[firing("db1", 0)]).await;
    team.wait_for_states(&["acknowledged"]).await;
    let paused = &rows(&team, "list --unresolved")[0];
    assert_eq!([&paused["state"], &paused["who"]], ["paused", "ann"]);
    assert!(paused["rings_at"].is_string(), "{paused}");

    team.run("app pause alerts off");
    team.wait_for_states(&["open"]).await;
}

#[tokio::test]
async fn the_thread_and_the_export_have_the_timeline_between_the_replies() {
    let mut team = Team::start(300_000).await;
    sign_in(&team);
    let send = ["send", "ops", "@bo backup is late", "--page", "--print-id"];
    let id = output_of(&team, &send).trim().to_owned();
    let reply = json!({"type": "send", "room": "ops", "text": "looking", "reply_to": id});
    accepted(&mut team.bo, reply).await;
    rows(&team, "resolve");
    for command in [
        &["thread", &id][..],
        &["export", "--room", "ops", "--format", "markdown"],
    ] {
        let text = output_of(&team, command);
        let parts = ["is late", "-- paged bo", "looking", "-- ann resolved it"];
        let places = parts.map(|part| text.find(part));
        assert!(places[0].is_some() && places.is_sorted(), "{text}");
    }
    let json = output_of(&team, &["thread", &id, "--json"]);
    let messages: Vec<Value> = serde_json::from_str(&json).unwrap();
    assert_eq!(messages.len(), 2);
    assert_eq!(messages[0]["timeline"][1]["kind"], "resolved");
}
