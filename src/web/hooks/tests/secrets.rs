//! Passwords and keys are hidden in every format, and nothing else is.

use chat_protocol::requests::AlertKey;

use super::*;
use crate::hooks::secrets::{hide_in_json, hide_in_text};

const URL: &str = "https://probe:sesame@shop.example/health?api_key=sesame&full=1";

#[test]
fn a_text_loses_its_secrets() {
    for (text, expected) in [
        (URL, "https://shop.example/health?api_key=(hidden)&full=1"),
        ("https://sesame@git.example/a", "https://git.example/a"),
        ("redis://:ses@me@db1:6379", "redis://:(hidden)@db1:6379"),
        (
            "postgres://app:ses/ame#1@db1/shop",
            "postgres://app:(hidden)@db1/shop",
        ),
        (r"https:\/\/a:sesame@b.example\/", r"https:\/\/b.example\/"),
        (
            "[log](https://ci.example/?token=sesame).",
            "[log](https://ci.example/?token=(hidden)).",
        ),
        (
            "<https://ci.example/?key=sesame|log>",
            "<https://ci.example/?key=(hidden)|log>",
        ),
        (
            "https://g.example/?m=url%3Dhttp%3A%2F%2Fa%3Asesame%40b&n=1",
            "https://g.example/?m=url%3Dhttp%3A%2F%2Fb&n=1",
        ),
        (
            "PGPASSWORD=sesame psql --password='open sesame'",
            "PGPASSWORD=(hidden) psql --password='(hidden)'",
        ),
        (
            " - dbPass = sesame\n - job = db",
            " - dbPass = (hidden)\n - job = db",
        ),
        ("*Password:* sesame", "*Password:* (hidden)"),
        (
            "Authorization: Bearer sesame",
            "Authorization: Bearer (hidden)",
        ),
        (
            "sshkey=sesame auth_code=sesame",
            "sshkey=(hidden) auth_code=(hidden)",
        ),
        ("X-Api-Key: sesame", "X-Api-Key: (hidden)"),
        (
            "Authorization: token sesame",
            "Authorization: token (hidden)",
        ),
        (
            "Authorization: ApiKey sesame\nHost: a",
            "Authorization: (hidden)\nHost: a",
        ),
        (
            "VAULT_SECRET_ID=s DB_PASS: sesame",
            "VAULT_SECRET_ID=(hidden) DB_PASS: (hidden)",
        ),
        (
            "passwordhash=s password_for_user=s",
            "passwordhash=(hidden) password_for_user=(hidden)",
        ),
        ("API key: sesame", "API key: (hidden)"),
        (
            "password=~ses&ame token={s",
            "password=(hidden) token=(hidden)",
        ),
        (
            r#"{"token": "ses\"ame", "pass": 123456}"#,
            r#"{"token": "(hidden)", "pass": (hidden)}"#,
        ),
        (r#"{\"secret\":\"sesame\"}"#, r#"{\"secret\":\"(hidden)\"}"#),
    ] {
        assert_eq!(hide_in_text(text), expected);
    }
}

#[test]
fn ordinary_links_and_prose_stay_as_they_are() {
    for text in [
        "https://wiki.example:8443/@ops/a?spaceKey=OPS&title=Disk+full#b:c",
        "https://[::1]:3000/@ann https://a.example,ann@b.example",
        "https://p.example/graph?g0.expr=up%7Bjob%3D%22auth%22%7D+%3D%3D+0&g0.tab=1",
        "https://s3.example/a.png?X-Amz-Credential=AK%2F1&X-Amz-Signature=0f",
        "ssh://git@git.example/a mailto:ann@b.example",
        "TokenExpiring: invalid token: expired; auth-service: down; duplicate key: users",
        "author=ann secret_name=tls monkey=1 passed=12 token= user=bo token == 0",
        r#"Post "https://id.example/token": dial tcp: timeout, auth_service=id"#,
        "auth=ok db=up pass=12 fail=2 https://j.example/?key=OPS-1&var-key=cpu",
        r#"up{password=~"a.*"} token_url=https://id.example/"#,
        "é=é: 密码: ://",
    ] {
        assert_eq!(hide_in_text(text), text);
    }
}

#[test]
fn a_title_or_a_status_that_merely_mentions_a_secret_keeps_its_value() {
    for title in ["Token service is down", "Key metrics", "Expiring keys"] {
        let field = json!({"title": title, "value": "db1 and db2"});
        assert_eq!(hide_in_json(&field), field);
    }
    let details = json!({"auth": {"status": "down", "basic": "c2VzYW1l"}});
    let shown = json!({"auth": {"status": "down", "basic": "(hidden)"}});
    assert_eq!(hide_in_json(&details), shown);
}

#[test]
fn no_format_shows_a_secret() {
    let labels = json!({"alertname": "shop", "instance": URL, "db_password": "sesame"});
    let silence = "https://g.example/silence?matcher=db_password%3Dsesame";
    let alert = json!({"labels": labels, "annotations": {"summary": URL, "runbook_url": URL}, "silenceURL": silence});
    let details =
        json!({"password": "sesame", "env": {"AWS_SECRET_ACCESS_KEY": "sesame"}, URL: "down"});
    let payload = json!({"summary": "shop", "source": URL, "custom_details": details});
    let fields = json!([{"title": "API key", "name": "API key", "value": "sesame"}]);
    let slack = json!({"text": format!("<{URL}|shop>"), "attachments": [{"fields": fields}]});
    for body in [
        json!({"externalURL": "https://am:sesame@am.example", "groupLabels": labels, "alerts": [alert]}).to_string(),
        json!({"event_action": "trigger", "payload": payload, "client_url": URL}).to_string(),
        json!({"content": "shop", "embeds": [{"fields": fields}]}).to_string(),
        json!({"title": "shop", "sections": [{"facts": fields}]}).to_string(),
        json!({"title": "shop", "auth": {"user": "sesame"}}).to_string(),
        json!({"payload": slack.to_string()}).to_string(),
        format!("payload={slack}"),
        "message=shop&token=sesame".to_owned(),
        format!("{URL} is down"),
        r#"{"routing_key": "sesame", "dedup_key": "sesame", "payload": {"summary": "the "shop""}}"#.to_owned(),
    ] {
        let text = shown_with(&[FORM], &body);
        assert!(text.contains("shop") && !text.contains("sesame"), "{text}");
    }
    let commit = json!({"id": "0f", "message": format!("Use {URL}"), "author": {"name": "Cy"}});
    let push = from_github(
        "push",
        json!({"ref": "refs/heads/main", "commits": [commit]}),
    );
    assert!(push.contains("(Cy)") && !push.contains("sesame"), "{push}");
}

#[test]
fn a_link_still_leads_to_its_page() {
    let body = json!({"alerts": [{"labels": {}, "annotations": {"runbook_url": URL}}]});
    let address = "https://shop.example/health?api_key=(hidden)&full=1";
    assert_eq!(report_at("", &body).alerts[0].links["runbook"], address);
}

#[test]
fn secrets_remain_part_of_what_identifies_an_alert() {
    let labels = json!({"instance": URL, "token": "sesame"});
    let report = report_at(
        "",
        &json!({"groupKey": URL, "alerts": [{"labels": labels}]}),
    );
    assert_eq!(report.group, AlertKey::of(URL));
    assert_eq!(report.alerts[0].key, AlertKey::of(&labels.to_string()));
    let event = post(&[], r#"{"event_action": "resolve", "dedup_key": "sesame"}"#).unwrap();
    assert_eq!(event.dedup_key().as_deref(), Some("sesame"));
}
