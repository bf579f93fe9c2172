//! Converts request bodies in the format of each tool, and checks the resulting messages.

mod alerts;
mod monitors;
mod secrets;

use axum::http::{HeaderMap, HeaderName};
use chat_markup::Mentions;
use chat_protocol::limits::TEXT_CHARS_MAX;
use chat_protocol::paging::report::Report;
use serde_json::{Value, json};

use super::formats::{Markup, read};
use super::urgency::PagingOptions;
use super::{HookNotice, Post};

const FORM: (&str, &str) = ("content-type", "application/x-www-form-urlencoded");

fn post(headers: &[(&'static str, &str)], body: &str) -> Option<Post> {
    let header = |(name, value): &(&'static str, &str)| {
        (HeaderName::from_static(name), value.parse().unwrap())
    };
    let headers: HeaderMap = headers.iter().map(header).collect();
    read(&headers, body.to_owned(), Markup::Slack, &[]).ok()
}

/// Returns the report of a body that is posted to a URL with this query.
pub(super) fn report_at(query: &str, body: &Value) -> Report {
    let HookNotice::Alerts { mut report, .. } = post(&[], &body.to_string()).unwrap().notice else {
        panic!("no report: {body}");
    };
    PagingOptions::of_query(Some(query))
        .unwrap()
        .apply_to(&mut report);
    *report
}

/// Returns the messages of a body, or the JSON of its report.
fn parts(headers: &[(&'static str, &str)], body: &str) -> Option<Vec<String>> {
    Some(match post(headers, body)?.notice {
        HookNotice::Text(parts) | HookNotice::Urgent(parts) => {
            parts.iter().map(|part| part.as_str().to_owned()).collect()
        }
        HookNotice::Alerts { report, .. } => vec![serde_json::to_string(&report).unwrap()],
        HookNotice::OtherEvent(_) => Vec::new(),
    })
}

fn shown_with(headers: &[(&'static str, &str)], body: &str) -> String {
    parts(headers, body).expect("the body is taken").join("\n")
}

fn shown(body: Value) -> String {
    shown_with(&[], &body.to_string())
}

fn from_github(event: &str, mut body: Value) -> String {
    body["repository"] = json!({"full_name": "a/b"});
    body["sender"] = json!({"login": "ann"});
    shown_with(&[("x-github-event", event)], &body.to_string())
}

fn from_gitlab(mut body: Value) -> String {
    body["project"] = json!({"path_with_namespace": "c/d", "web_url": "https://g.example"});
    body["user"] = json!({"name": "Bob"});
    let line = shown_with(&[("x-gitlab-event", "Some Hook")], &body.to_string());
    line.strip_prefix("[c/d](https://g.example): ")
        .unwrap()
        .to_owned()
}

#[test]
fn a_slack_message_names_its_sender_and_its_colour() {
    let body = json!({"username": "db1", "text": "*Backup*", "attachments": [{"color": "#a30200", "text": "failed"}]});
    assert_eq!(shown(body), "**db1**: **Backup**\n🔴 failed");
}

#[test]
fn the_bodies_of_shell_scripts_show_their_text() {
    for (body, expected) in [
        ("{\"text\":\"one\n\ttwo \\\"2\\\"\"}", "one\n\ttwo \"2\""),
        ("payload={\"text\":\"C++ &\nmore\"}", "C++ &\nmore"),
        ("payload=%7B%22text%22%3A%22a+form%22%7D", "a form"),
        (r#"{"payload": "{\"text\": \"inside\"}"}"#, "inside"),
        (
            r#"payload={"text":"see https://g.example/a%2Fb?q=a%20b&from=1 db1 is down"}"#,
            "see https://g.example/a%2Fb?q=a%20b&from=1 db1 is down",
        ),
        (r#"channel=ops&payload={"text":"a&b"}"#, "a&b"),
        (r#"payload={"text":"a%26b"}&channel=ops"#, "a&b"),
        (
            r#"payload={"text":"a "b" %20&c"}"#,
            "This is not valid JSON:\n```\n{\"text\":\"a \"b\" %20&c\"}\n```",
        ),
        ("text=R&D is down", "text=R&D is down"),
        ("text=a+field&channel=ops", "a field"),
        ("done, size=5GB\n", "done, size=5GB"),
        ("size=5GB", "size=5GB"),
        ("[ERROR] no space", "[ERROR] no space"),
        ("42", "42"),
        (
            r#"{"text":"a "b""}"#,
            "This is not valid JSON:\n```\n{\"text\":\"a \"b\"\"}\n```",
        ),
    ] {
        assert_eq!(shown_with(&[FORM], body), expected);
    }
}

#[test]
fn a_body_with_nothing_to_show_is_refused() {
    for body in [
        "",
        " \n",
        "{}",
        "[]",
        r#"{"text": ""}"#,
        r#"{"text": "\u200b"}"#,
        r#"{"colour": "green"}"#,
        r#"{"alerts": []}"#,
        r#"{"username": "db1", "attachments": [{"color": "good"}]}"#,
        r#"{"blocks": [{"type": "divider"}]}"#,
    ] {
        assert_eq!(parts(&[], body), None, "{body}");
    }
}

#[test]
fn a_text_of_more_than_32_messages_is_cut_and_says_so() {
    let lines = |count: usize| format!("{}\n", "x".repeat(TEXT_CHARS_MAX)).repeat(count);
    assert!(parts(&[], &lines(32)).unwrap()[31].starts_with('x'));
    for body in [lines(33), json!({"text": lines(2_000)}).to_string()] {
        let parts = parts(&[], &body).unwrap();
        assert_eq!(parts.len(), 32);
        assert!(parts[31].contains("cut here"));
    }
}

#[test]
fn discord_teams_and_apprise_are_understood() {
    let embed = json!({"title": "db1", "url": "https://a.example", "color": 0xff_0000, "fields": [{"name": "Load", "value": "*9*"}]});
    let discord = json!({"content": "down", "attachments": [], "embeds": [embed]});
    assert_eq!(
        shown(discord),
        "down\n🔴 **[db1](https://a.example)**\n**Load**: *9*"
    );
    let button = json!({"name": "Open", "targets": [{"uri": "https://a.example"}]});
    let card = json!({"title": "db1", "text": "down", "sections": [{"facts": [{"name": "Load", "value": "9"}]}], "potentialAction": [button]});
    assert_eq!(
        shown(card),
        "**db1**\ndown\n**Load**: 9\n[Open](https://a.example)"
    );
    let column = json!({"items": [{"type": "TextBlock", "text": "down", "color": "Attention"}]});
    let adaptive =
        json!({"type": "AdaptiveCard", "body": [{"type": "ColumnSet", "columns": [column]}]});
    assert_eq!(
        shown(json!({"attachments": [{"content": adaptive}]})),
        "🔴 down"
    );
    let apprise =
        json!({"title": "Backup", "message": "failed", "type": "failure", "attachments": []});
    assert_eq!(shown(apprise), "🔴 **Backup**\nfailed");
}

#[test]
fn pushes_list_their_commits() {
    let commit = json!({"id": "0123456789", "message": "Fix the_thing\n\nWhy", "url": "https://g.example/c", "author": {"name": "Cy"}});
    let listed = "\n- [01234567](https://g.example/c) Fix the_thing (Cy)";
    let github = json!({"ref": "refs/heads/main", "compare": "https://g.example/d", "forced": true, "commits": [commit]});
    assert_eq!(
        from_github("push", github),
        format!("a/b: ann force-pushed [1 commit](https://g.example/d) to **main**{listed}")
    );
    let gitea = json!({"ref": "refs/heads/main", "compare_url": "https://g.example/d", "total_commits": 12, "pusher": {"login": "bob"}, "commits": [commit]});
    assert_eq!(
        from_github("push", gitea),
        format!(
            "a/b: bob pushed [12 commits](https://g.example/d) to **main**{listed}\n- … and 11 more"
        )
    );
    let gitlab = json!({"object_kind": "tag_push", "ref": "refs/tags/v1", "user_name": "Bob", "after": "0000"});
    assert_eq!(from_gitlab(gitlab), "Bob deleted tag **v1**");
}

#[test]
fn each_event_of_github_gitea_and_forgejo_is_one_line() {
    let pull =
        json!({"number": 7, "title": "Cart", "merged": true, "html_url": "https://g.example/7"});
    let link = "pull request [#7 Cart](https://g.example/7)";
    for (event, body, expected) in [
        (
            "pull_request",
            json!({"action": "closed", "pull_request": pull}),
            format!("ann merged {link}"),
        ),
        (
            "pull_request_review",
            json!({"action": "submitted", "pull_request": pull, "review": {"state": "changes_requested"}}),
            format!("ann requested changes to {link}"),
        ),
        (
            "pull_request_approved",
            json!({"action": "reviewed", "pull_request": pull, "review": {"type": "pull_request_review_approved", "content": "Fine"}}),
            format!("ann approved {link}: Fine"),
        ),
        (
            "issue_comment",
            json!({"action": "created", "issue": pull, "is_pull": true, "comment": {"body": "One\nline"}}),
            format!("ann commented on {link}: One line"),
        ),
        (
            "release",
            json!({"action": "published", "release": {"name": "", "tag_name": "v1"}}),
            "ann published release v1".to_owned(),
        ),
        (
            "workflow_run",
            json!({"workflow_run": {"name": "tests", "conclusion": "failure", "head_branch": "main", "html_url": "https://g.example/r"}}),
            "🔴 workflow [tests](https://g.example/r) failed on main".to_owned(),
        ),
        (
            "action_run_failure",
            json!({"action": "failure", "run": {"workflow_id": "ci.yml"}}),
            "🔴 workflow ci.yml failed".to_owned(),
        ),
        (
            "deployment_status",
            json!({"deployment_status": {"state": "success", "environment": "live"}}),
            "🟢 deployment to live succeeded".to_owned(),
        ),
        (
            "branch_protection_rule",
            json!({"action": "edited", "rule": {"name": "main"}}),
            "branch protection rule main edited by ann".to_owned(),
        ),
        ("ping", json!({}), "the webhook works".to_owned()),
    ] {
        assert_eq!(from_github(event, body), format!("a/b: {expected}"));
    }
}

#[test]
fn a_slack_message_from_gitea_is_read_as_such() {
    assert_eq!(
        shown_with(&[("x-github-event", "push")], r#"{"text": "*new*"}"#),
        "**new**"
    );
}

#[test]
fn each_event_of_gitlab_is_one_line() {
    let request =
        json!({"iid": 7, "title": "Cart", "action": "merge", "url": "https://g.example/7"});
    for (body, expected) in [
        (
            json!({"object_kind": "merge_request", "object_attributes": request}),
            "Bob merged merge request [!7 Cart](https://g.example/7)",
        ),
        (
            json!({"object_kind": "note", "merge_request": request, "object_attributes": {"note": "Why?"}}),
            "Bob commented on merge request !7 Cart: Why?",
        ),
        (
            json!({"object_kind": "build", "build_id": 3, "build_name": "lint", "build_status": "failed"}),
            "🔴 job [lint](https://g.example/-/jobs/3) failed",
        ),
        (
            json!({"object_kind": "pipeline", "object_attributes": {"id": 4, "status": "running"}}),
            "pipeline [#4](https://g.example/-/pipelines/4) running",
        ),
        (
            json!({"object_kind": "deployment", "status": "failed", "environment": "live"}),
            "🔴 deployment to live failed",
        ),
        (
            json!({"object_kind": "release", "action": "create", "tag": "v1"}),
            "Bob created release v1",
        ),
        (
            json!({"event_name": "user_add_to_group", "user_username": "cy"}),
            "user add to group cy by Bob",
        ),
    ] {
        assert_eq!(from_gitlab(body), expected);
    }
}

#[test]
fn every_part_of_a_made_up_body_is_shown() {
    for (body, expected) in [
        (
            json!({"title": "Alert", "description": "db1 is full"}),
            "**Alert**\ndb1 is full",
        ),
        (
            json!({"title": "Alert", "content": "db1 is full"}),
            "**Alert**\ndb1 is full",
        ),
        (
            json!({"text": "Alert", "message": "db1 is full"}),
            "Alert\ndb1 is full",
        ),
        (
            json!({"text": "Alert", "embeds": [{"description": "db1"}]}),
            "Alert\ndb1",
        ),
        (
            json!({"title": "Alert", "attachments": [{"text": "db1"}]}),
            "**Alert**\ndb1",
        ),
        (
            json!({"title": "Alert", "disk": {"free": [3]}}),
            "**Alert**\n```\ndisk.free.0: 3\n```",
        ),
        (
            json!({"message": "full", "api_key": "sesame"}),
            "full\n```\napi_key: (hidden)\n```",
        ),
        (json!({"content": "full", "flags": 4}), "full"),
    ] {
        assert_eq!(shown(body), expected);
    }
    let many = shown(json!({"title": "Alert", "hosts": vec!["db"; 31]}));
    assert!(many.ends_with("hosts.29: db\n… and 1 more\n```"), "{many}");
}

#[test]
fn a_forge_mentions_nobody() {
    let mentions_somebody = |text: &str| {
        let mentions = Mentions::of(text, &["cy".to_owned()], &[]);
        mentions.signed_name || mentions.room || mentions.here
    };
    let comment = |said: &str| {
        let issue = json!({"number": 7, "title": said});
        from_github(
            "issue_comment",
            json!({"action": "created", "issue": issue, "comment": {"body": said}}),
        )
    };
    assert!(
        comment("@all, see https://a.example/@b").ends_with(": `@all`, see https://a.example/@b")
    );
    for said in [
        "@here",
        "hi @cy!",
        "`@all",
        "#a@all",
        "[ a](ftp:)@all",
        "[ a](http://b.example)`@all",
    ] {
        assert!(!mentions_somebody(&comment(said)), "{}", comment(said));
        let push = json!({"ref": "refs/heads/@all", "commits": [{"id": "0f", "message": said}]});
        assert!(!mentions_somebody(&from_github("push", push)), "{said}");
    }
}
