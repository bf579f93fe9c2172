//! Converts request bodies from the documentation of each tool, and checks the resulting messages.

use axum::http::HeaderMap;
use serde_json::{Value, json};

use super::{HookNotice, notice};

fn message(body: &Value) -> HookNotice {
    notice(&HeaderMap::new(), &body.to_string()).unwrap()
}

fn from_github(event: &str, body: &Value) -> String {
    let mut headers = HeaderMap::new();
    headers.insert("x-github-event", event.parse().unwrap());
    notice(&headers, &body.to_string()).unwrap().text
}

#[test]
fn the_markup_of_slack_becomes_markdown() {
    for (slack, markdown) in [
        (
            "*Deploy* of ~1.2~ _1.3_ done",
            "**Deploy** of ~~1.2~~ _1.3_ done",
        ),
        ("<Ärger> in <日本>", "Ärger in 日本"),
        (
            "2 * 3 * 4, a*b*c and snake_case stay",
            "2 * 3 * 4, a*b*c and snake_case stay",
        ),
        (
            "see <https://ci.example/7|build 7> or <https://ci.example>",
            "see [build 7](https://ci.example/7) or https://ci.example",
        ),
        (
            "<@U024BE7LH|ann> in <#C024BE7LR|ops>: <!here> look",
            "@ann in #ops: @here look",
        ),
        (
            "it was <!date^1392734382^{date_short}|18 Feb 2014>",
            "it was 18 Feb 2014",
        ),
        ("a &lt;b&gt; &amp; c", "a <b> & c"),
        ("`*raw* &lt;b&gt;` and :tada:", "`*raw* <b>` and 🎉"),
        ("```\nx = <*p>\n```", "```\nx = <*p>\n```"),
        ("at 10:30:00 sharp", "at 10:30:00 sharp"),
    ] {
        assert_eq!(message(&json!({"text": slack})).text, markdown);
    }
}

#[test]
fn attachments_and_blocks_are_shown_as_far_as_they_are_text() {
    let attached = json!({
        "text": "Backup",
        "attachments": [{
            "color": "#a30200",
            "title": "db1",
            "title_link": "https://backup.example/db1",
            "text": "*failed*",
            "fields": [{"title": "Disk", "value": "95 %", "short": true}, {"title": "Tries", "value": 3}]
        }]
    });
    assert_eq!(
        message(&attached).text,
        "Backup\n**[db1](https://backup.example/db1)**\n**failed**\n**Disk**: 95 %\n**Tries**: 3"
    );
    let blocks = json!({
        "text": "only for notifications",
        "blocks": [
            {"type": "header", "text": {"type": "plain_text", "text": "Release"}},
            {"type": "section", "text": {"type": "mrkdwn", "text": "*1.3* is out"}},
            {"type": "divider"},
            {"type": "actions", "elements": [
                {"type": "button", "text": {"type": "plain_text", "text": "Notes"}, "url": "https://r.example/1.3"}
            ]},
            {"type": "rich_text", "elements": [
                {"type": "rich_text_list", "style": "bullet", "elements": [
                    {"type": "rich_text_section", "elements": [{"type": "text", "text": "faster", "style": {"bold": true}}]}
                ]}
            ]}
        ]
    });
    assert_eq!(
        message(&blocks).text,
        "**Release**\n**1.3** is out\n[Notes](https://r.example/1.3)\n- **faster**"
    );
}

#[test]
fn a_form_with_a_payload_and_a_plain_text_are_messages_too() {
    let form = json!({"payload": json!({"text": "hello"}).to_string()});
    assert_eq!(message(&form).text, "hello");
    assert_eq!(
        notice(&HeaderMap::new(), "disk 95 % full\n").unwrap().text,
        "disk 95 % full"
    );
    assert!(notice(&HeaderMap::new(), "{}").is_err());
}

#[test]
fn a_group_of_alerts_is_one_incident_from_firing_to_resolved() {
    let alert = |status: &str, instance: &str, starts: &str| {
        json!({
            "status": status,
            "labels": {"alertname": "DiskFull", "instance": instance, "severity": "critical"},
            "annotations": {"summary": "*nearly* full"},
            "startsAt": starts,
            "generatorURL": "http://prom.example/graph"
        })
    };
    let group = |status: &str, alerts: Value| {
        json!({
            "version": "4",
            "groupKey": "{}:{alertname=\"DiskFull\"}",
            "status": status,
            "receiver": "chat",
            "groupLabels": {"alertname": "DiskFull"},
            "commonLabels": {"alertname": "DiskFull"},
            "commonAnnotations": {},
            "externalURL": "http://alerts.example",
            "alerts": alerts
        })
    };
    let (first, second) = ("2026-12-24T10:00:00Z", "2026-12-24T10:05:00Z");
    let begun = message(&group("firing", json!([alert("firing", "db1", first)])));
    assert_eq!(
        begun.text,
        "🔥 firing: **[DiskFull](http://alerts.example)**\n\
         - \\*nearly\\* full (critical, db1) [graph](http://prom.example/graph)"
    );
    let two = json!([
        alert("resolved", "db1", first),
        alert("firing", "db2", second)
    ]);
    let both = message(&group("firing", two));
    assert!(
        both.text.contains("- ~~\\*nearly\\* full (critical, db1)"),
        "{}",
        both.text
    );
    assert_eq!(both.incident, begun.incident);
    let over = message(&group("resolved", json!([alert("resolved", "db1", first)])));
    assert!(over.text.starts_with("✅ resolved: "));
    assert!(over.incident.unwrap().is_over);
}

#[test]
fn pushes_list_their_commits() {
    let github = json!({
        "ref": "refs/heads/main",
        "compare": "https://github.example/a/b/compare/1...2",
        "repository": {"full_name": "a/b", "html_url": "https://github.example/a/b"},
        "pusher": {"name": "ann"},
        "commits": [{
            "id": "0123456789abcdef",
            "message": "Fix the_thing\n\nLong text",
            "url": "https://github.example/a/b/commit/0123456789abcdef",
            "author": {"name": "Ann"}
        }]
    });
    assert_eq!(
        from_github("push", &github),
        "[a/b](https://github.example/a/b): ann pushed \
         [1 commit](https://github.example/a/b/compare/1...2) to **main**\n\
         - [01234567](https://github.example/a/b/commit/0123456789abcdef) Fix the\\_thing (Ann)"
    );
    assert_eq!(from_github("ping", &json!({"zen": "Keep it simple."})), "");
    let gitlab = json!({
        "object_kind": "push",
        "ref": "refs/heads/main",
        "before": "1111",
        "after": "2222",
        "user_name": "Bob",
        "project": {"path_with_namespace": "c/d", "web_url": "https://gitlab.example/c/d"},
        "total_commits_count": 12,
        "commits": [{"id": "abcdef0123", "message": "One", "url": "https://gitlab.example/x", "author": {"name": "Bob"}}]
    });
    let text = message(&gitlab).text;
    let head = "[c/d](https://gitlab.example/c/d): Bob pushed \
                [12 commits](https://gitlab.example/c/d/-/compare/1111...2222) to **main**";
    assert!(
        text.starts_with(head) && text.ends_with("- … and 11 more"),
        "{text}"
    );
}
