//! Monitors other than Alertmanager's own webhook: their recoveries end their pages, and their heartbeats count.

use serde_json::{Value, json};

use super::on_call_team::Team;
use crate::apps::alertmanager::Alertmanager;
use crate::apps::incoming_webhooks::texts;
use crate::support::people::accepted;
use crate::support::web::request;

const REAL_ROUND_MS: u32 = 300_000;

fn trigger(key: &str, severity: &str) -> Value {
    let payload = json!({"summary": format!("{key} is down"), "severity": severity});
    json!({"event_action": "trigger", "dedup_key": key, "payload": payload})
}

fn resolve(key: impl Into<Value>) -> Value {
    json!({"event_action": "resolve", "dedup_key": key.into()})
}

#[tokio::test]
async fn a_trigger_pages_once_and_its_resolve_ends_only_that_page_and_keeps_its_text() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    for key in ["shop", "shop", "mail"] {
        assert_eq!(team.post_event("", &trigger(key, "warning")).await, key);
    }
    for _ in 0..2 {
        team.post_event("", &resolve("shop")).await;
    }
    assert_eq!(team.states().await, ["resolved", "open"]);
    let story = texts(&mut team.olga).await;
    assert!(
        story.len() == 2 && story[0].contains("✅ resolved") && story[0].contains("shop is down"),
        "{story:?}"
    );

    team.post_event("", &trigger("shop", "warning")).await;
    assert_eq!(team.states().await, ["resolved", "open", "open"]);
}

#[tokio::test]
async fn an_acknowledged_event_stays_quiet_at_its_repeats_and_the_monitors_acknowledge_is_ignored()
{
    let mut team = Team::start(REAL_ROUND_MS).await;
    team.post_event("", &trigger("shop", "critical")).await;
    let acknowledge = json!({"event_action": "acknowledge", "dedup_key": "shop"});
    team.post_event("", &acknowledge).await;
    assert_eq!(team.states().await, ["open"]);
    accepted(&mut team.ann, json!({"type": "acknowledge"})).await;
    team.post_event("", &trigger("shop", "critical")).await;
    assert_eq!(team.states().await, ["acknowledged"]);
}

#[tokio::test]
async fn an_event_pages_while_its_severity_is_one_that_the_url_names() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    for (severity, states) in [
        ("warning", &[][..]),
        ("critical", &["open"]),
        ("warning", &["resolved"]),
    ] {
        team.post_event("&when=critical", &trigger("disk", severity))
            .await;
        assert_eq!(team.states().await, states, "{severity}");
    }
    let story = texts(&mut team.olga).await;
    assert!(
        story.len() == 3 && story[2].contains("(warning)"),
        "{story:?}"
    );
}

#[tokio::test]
async fn a_check_mark_on_a_warning_does_not_acknowledge_the_page_when_it_turns_critical() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    team.post_event("&when=critical", &trigger("disk", "warning"))
        .await;
    let history = json!({"type": "history", "room": "ops"});
    let messages = accepted(&mut team.ann, history).await["messages"].clone();
    let id = &messages.as_array().unwrap().last().unwrap()["id"];
    let react = json!({"type": "react", "room": "ops", "id": id, "emoji": "✅", "on": true});
    accepted(&mut team.ann, react).await;
    for _ in 0..2 {
        team.post_event("&when=critical", &trigger("disk", "critical"))
            .await;
    }
    assert_eq!(team.states().await, ["open"]);
    team.post_event("&when=critical", &resolve("disk")).await;
    assert_eq!(team.states().await, ["resolved"]);
}

#[tokio::test]
async fn a_certificate_warning_of_uptime_kuma_pages_although_its_test_was_acknowledged() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    team.post_event("", &trigger("Uptime Kuma/test", "warning"))
        .await;
    accepted(&mut team.ann, json!({"type": "acknowledge"})).await;
    let mut warning = trigger("Uptime Kuma/test", "warning");
    warning["payload"]["summary"] = json!("The certificate will expire in 7 days");
    team.post_event("", &warning).await;
    assert_eq!(team.states().await, ["acknowledged", "open"]);
}

#[tokio::test]
async fn alerts_without_a_start_or_a_name_are_told_apart_by_their_summaries() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    for summary in ["db is down", "mail is down", "db is down"] {
        let alert =
            json!({"labels": {"severity": "critical"}, "annotations": {"summary": summary}});
        team.post("?urgent=oncall", json!({"alerts": [alert]}))
            .await;
    }
    assert_eq!(team.states().await, ["open", "open"]);
}

#[tokio::test]
async fn a_trigger_in_broken_json_pages_as_text() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    let line = format!("POST /hook/{}?urgent=oncall", team.token);
    let body = r#"{"event_action":"trigger","payload":{"summary":"disk "a" full"}}"#;
    let answer = request(team.chat.port("web"), &line, &[], body).await;
    assert_eq!(answer.status, 202);
    assert_eq!(team.states().await, ["open"]);
    assert!(texts(&mut team.olga).await[0].contains("full"));
}

#[tokio::test]
async fn a_trigger_without_a_key_gets_one_that_resolves_it() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    let keyless =
        json!({"event_action": "trigger", "payload": {"summary": "the backup has failed"}});
    let key = team.post_event("", &keyless).await;
    assert_eq!(team.states().await, ["open"]);
    team.post_event("", &resolve(key)).await;
    assert_eq!(team.states().await, ["resolved"]);
}

#[tokio::test]
async fn a_recovery_passes_where_a_trigger_is_refused() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    team.post_event("", &trigger("shop", "critical")).await;
    team.run("room archive ops --yes");
    let line = format!("POST /hook/{}?urgent=oncall", team.token);
    let refused = request(
        team.chat.port("web"),
        &line,
        &[],
        &trigger("mail", "critical").to_string(),
    )
    .await;
    assert_eq!(refused.status, 403);
    team.post_event("", &resolve("shop")).await;
    assert_eq!(team.states().await, ["resolved"]);
}

#[tokio::test]
async fn a_check_that_resolves_every_minute_writes_one_message() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    for _ in 0..3 {
        team.post_event("", &resolve("never triggered")).await;
    }
    assert_eq!(texts(&mut team.olga).await.len(), 1);
}

#[tokio::test]
async fn an_alert_without_a_start_pages_once_until_it_has_ended() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    for (status, summary, states) in [
        ("firing", "91 % full", &["open"][..]),
        ("firing", "91 % full", &["open"]),
        ("firing", "92 % full", &["open"]),
        ("resolved", "50 % full", &["resolved"]),
        ("firing", "91 % full", &["resolved", "open"]),
    ] {
        let alert = json!({"labels": {"alertname": "Disk"}, "annotations": {"summary": summary}});
        team.post(
            "?urgent=oncall",
            json!({"status": status, "alerts": [alert]}),
        )
        .await;
        assert_eq!(team.states().await, states, "{status} {summary}");
    }
}

#[tokio::test]
async fn a_heartbeat_may_have_any_method_and_any_body_but_a_resolved_report() {
    let team = Team::start(REAL_ROUND_MS).await;
    let too_long = "x".repeat(26 * 1024 * 1024);
    let form = [("Content-Type", "multipart/form-data; boundary=x")];
    let table = [
        ("GET", &[][..], "", true),
        ("HEAD", &[], "", true),
        ("POST", &form, "--x\r\n", true),
        ("POST", &[("Content-Encoding", "gzip")], "no gzip", true),
        ("POST", &[], &too_long, true),
        ("POST", &[], r#"{"status":"resolved"}"#, false),
        ("POST", &[], r#"{"event_action":"resolve"}"#, false),
    ];
    for (number, (method, headers, body, counts)) in table.into_iter().enumerate() {
        let token = team.run(&format!("app create job{number} --room ops"));
        let line = format!("{method} /hook/{token}/alive");
        let answer = request(team.chat.port("web"), &line, headers, body).await;
        let is_heard = team
            .run(&format!("app show job{number}"))
            .contains("last heard");
        assert_eq!((answer.status, is_heard), (200, counts), "case {number}");
    }
}

#[tokio::test]
async fn opening_or_previewing_the_link_is_no_heartbeat() {
    let team = Team::start(REAL_ROUND_MS).await;
    let table = [
        (("Sec-Fetch-Mode", "navigate"), false),
        (("User-Agent", "Slackbot-LinkExpanding 1.0"), false),
        (
            ("User-Agent", "Mozilla/5.0 (compatible; Discordbot/2.0)"),
            false,
        ),
        (("Sec-Fetch-Mode", "cors"), true),
        (
            ("User-Agent", "Mozilla/5.0 (compatible; UptimeRobot/2.0)"),
            true,
        ),
    ];
    for (number, (header, counts)) in table.into_iter().enumerate() {
        let token = team.run(&format!("app create job{number} --room ops"));
        let line = format!("GET /hook/{token}/alive");
        let answer = request(team.chat.port("web"), &line, &[header], "").await;
        let shown = team.run(&format!("app show job{number}"));
        assert_eq!(shown.contains("last heard"), counts, "{header:?}");
        assert_eq!(answer.status, if counts { 200 } else { 403 });
        assert_eq!(answer.body.starts_with(b"not counted"), !counts);
    }
}

#[tokio::test]
#[ignore = "needs prometheus-alertmanager: ./test rust-all"]
async fn the_real_alertmanager_pages_and_resolves_through_pagerduty_configs() {
    let mut team = Team::start(REAL_ROUND_MS).await;
    let url = format!(
        "http://{}/hook/{}?urgent=oncall",
        team.chat.port("web"),
        team.token
    );
    let settings = json!({
        "route": {"receiver": "chat", "group_by": ["alertname"],
            "group_wait": "0s", "group_interval": "1s", "repeat_interval": "1s"},
        "receivers": [{"name": "chat", "pagerduty_configs": [{"routing_key": "unused", "url": url}]}],
    });
    let alertmanager = Alertmanager::with_settings(&settings.to_string()).await;
    let alert = |end: &str| json!([{"labels": {"alertname": "DiskFull"}, "startsAt": "2020-01-01T08:00:00Z", "endsAt": end}]);
    alertmanager
        .ask("POST /api/v2/alerts", alert("2999-01-01T00:00:00Z"))
        .await;
    assert!(team.next_push("ann", "5").await.text.contains("DiskFull"));
    alertmanager
        .ask("POST /api/v2/alerts", alert("2020-01-01T09:00:00Z"))
        .await;
    team.wait_for_states(&["resolved"]).await;
}
