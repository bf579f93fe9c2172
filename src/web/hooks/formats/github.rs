//! Converts the events of GitHub, and of Gitea and Forgejo, which have nearly the same format.

use axum::http::HeaderMap;
use serde_json::Value;

use super::forge_line::{ForgeLine, Push, short_id};
use super::{elements, first_text, text};
use crate::hooks::json::Parsed;

const EVENT_HEADERS: [&str; 4] = [
    "x-github-event",
    "x-gitea-event",
    "x-forgejo-event",
    "x-gogs-event",
];

/// The keys of what people comment on, each with its name in a sentence.
const TOPICS: [(&str, &str); 3] = [
    ("pull_request", "pull request"),
    ("issue", "issue"),
    ("discussion", "discussion"),
];

/// Where other events have the thing that they are about, if not under their own name.
const OTHER_SUBJECTS: [&str; 9] = [
    "alert",
    "forkee",
    "pages/0",
    "rule",
    "key",
    "member",
    "team",
    "membership/user",
    "blocked_user",
];

/// Returns `None` if the request has none of these forges' headers.
pub(super) fn line(headers: &HeaderMap, parsed: &Parsed) -> Option<String> {
    let event = EVENT_HEADERS.iter().find_map(|name| headers.get(*name))?;
    let event = event.to_str().unwrap_or_default();
    let json = &parsed.json;
    let names = [
        "/repository/full_name",
        "/run/repository/full_name",
        "/organization/login",
    ];
    let address = first_text(json, &["/repository/html_url", "/run/repository/html_url"]);
    let line = ForgeLine::new(first_text(json, &names), address);
    let sender = first_text(json, &["/sender/login", "/sender/username"]);
    let line = match event {
        "push" => return Some(line.push(&push(parsed))),
        "ping" => line.text("the webhook works"),
        "workflow_run" | "workflow_job" | "check_run" | "check_suite" => run(line, event, json),
        "action_run_failure" | "action_run_recover" | "action_run_success" => {
            let name = first_text(json, &["/run/workflow_id", "/run/title"]);
            let line = line.outcome(
                "workflow",
                name,
                text(json, "/run/html_url"),
                text(json, "/action"),
            );
            line.detail("on", text(json, "/run/prettyref"))
        }
        "status" => line
            .outcome(
                "check",
                text(json, "/context"),
                text(json, "/target_url"),
                text(json, "/state"),
            )
            .detail("on", short_id(text(json, "/sha")))
            .quote(text(json, "/description")),
        "deployment" | "deployment_status" => deployment(line, json, address),
        "release" => {
            let name = first_text(json, &["/release/name", "/release/tag_name"]);
            let action = match text(json, "/action") {
                "released" => "published final",
                "prereleased" => "published preliminary",
                action => action,
            };
            line.text(sender)
                .term(action)
                .text("release")
                .link(name, text(json, "/release/html_url"))
        }
        "create" | "delete" => {
            let line = line.text(sender).text(&format!("{event}d"));
            line.text(text(json, "/ref_type")).text(text(json, "/ref"))
        }
        "commit_comment" => line
            .text(sender)
            .text("commented on commit")
            .link(
                short_id(text(json, "/comment/commit_id")),
                text(json, "/comment/html_url"),
            )
            .quote(text(json, "/comment/body")),
        _ => match TOPICS.iter().find(|(key, _)| json[key].is_object()) {
            Some((key, kind)) => topic(line.text(sender), event, json, &json[key], kind),
            None => other(line, event, json).detail("by", sender),
        },
    };
    Some(line.into_markdown())
}

fn push(parsed: &Parsed) -> Push<'_> {
    let json = &parsed.json;
    let commits = elements(json, "/commits");
    let after = text(json, "/after");
    let total = json["total_commits"]
        .as_u64()
        .and_then(|total| usize::try_from(total).ok());
    Push {
        by: first_text(
            json,
            &[
                "/pusher/login",
                "/pusher/name",
                "/pusher/username",
                "/sender/login",
            ],
        ),
        reference: text(json, "/ref"),
        compare: first_text(json, &["/compare", "/compare_url"]),
        is_deleted: json["deleted"] == true
            || (!after.is_empty() && after.bytes().all(|digit| digit == b'0')),
        is_forced: json["forced"] == true,
        commits,
        total: total
            .unwrap_or(0)
            .max(commits.len() + parsed.used.skipped("commits")),
    }
}

fn run(line: ForgeLine, event: &str, json: &Value) -> ForgeLine {
    let run = &json[event];
    let kind = match event {
        "workflow_run" => "workflow",
        "workflow_job" => "job",
        _ => "check",
    };
    let name = match first_text(run, &["/name", "/app/name"]) {
        "" => first_text(json, &["/workflow/name", "/workflow_run/display_title"]),
        name => name,
    };
    let address = first_text(run, &["/html_url", "/details_url"]);
    let state = first_text(run, &["/conclusion", "/status"]);
    let branch = first_text(run, &["/head_branch", "/check_suite/head_branch"]);
    line.outcome(kind, name, address, state)
        .detail("on", branch)
}

fn deployment(line: ForgeLine, json: &Value, repository: &str) -> ForgeLine {
    let environment = first_text(
        json,
        &["/deployment_status/environment", "/deployment/environment"],
    );
    let addresses = [
        "/deployment_status/log_url",
        "/deployment_status/target_url",
        "/workflow_run/html_url",
    ];
    let list = format!("{repository}/deployments");
    let address = Some(first_text(json, &addresses)).filter(|address| !address.is_empty());
    let state = first_text(json, &["/deployment_status/state", "/action"]);
    line.outcome(
        "deployment to",
        environment,
        address.unwrap_or(&list),
        state,
    )
    .detail("for", text(json, "/deployment/ref"))
    .quote(text(json, "/deployment_status/description"))
}

/// Describes what somebody did to an issue, a pull request or a discussion.
fn topic(line: ForgeLine, event: &str, json: &Value, topic: &Value, kind: &str) -> ForgeLine {
    // A comment on a pull request comes as one on an issue.
    let kind = if topic["pull_request"].is_object() || json["is_pull"] == true {
        "pull request"
    } else {
        kind
    };
    let verdict = first_text(json, &["/review/state", "/review/type"]).to_ascii_lowercase();
    let is_comment = json["comment"].is_object();
    let verb = match text(json, "/action") {
        "created" if is_comment => "commented on".to_owned(),
        action if is_comment => format!("{action} a comment on"),
        "submitted" | "reviewed" => match verdict.trim_start_matches("pull_request_review_") {
            "approved" => "approved",
            "changes_requested" | "rejected" => "requested changes to",
            _ => "reviewed",
        }
        .to_owned(),
        action if event == "pull_request_review" => format!("{action} a review of"),
        action if event == "pull_request_review_thread" => format!("{action} a thread of"),
        "closed" if topic["merged"] == true => "merged".to_owned(),
        action => topic_verb(action).to_owned(),
    };
    let address = match first_text(json, &["/comment/html_url", "/review/html_url"]) {
        "" => text(topic, "/html_url"),
        address => address,
    };
    let said = if json["action"] == "deleted" {
        ""
    } else {
        first_text(
            json,
            &[
                "/comment/body",
                "/review/body",
                "/review/content",
                "/label/name",
                "/assignee/login",
                "/requested_reviewer/login",
                "/requested_team/name",
                "/milestone/title",
            ],
        )
    };
    line.term(&verb)
        .text(kind)
        .numbered('#', &topic["number"], text(topic, "/title"), address)
        .quote(said)
}

fn topic_verb(action: &str) -> &str {
    match action {
        "synchronize" | "synchronized" => "pushed to",
        "review_requested" => "requested a review of",
        "review_request_removed" => "withdrew a review request for",
        "ready_for_review" => "finished the draft of",
        "converted_to_draft" => "made a draft of",
        "label_updated" | "label_cleared" => "changed the labels of",
        "milestoned" | "demilestoned" => "changed the milestone of",
        "category_changed" => "changed the category of",
        action => action,
    }
}

/// Names any other event, with the name and the address of its subject if it has one.
fn other(line: ForgeLine, event: &str, json: &Value) -> ForgeLine {
    let keys = std::iter::once(event).chain(OTHER_SUBJECTS);
    let subject = keys
        .filter_map(|key| json.pointer(&format!("/{key}")))
        .find(|subject| subject.is_object());
    let subject = subject.unwrap_or(&Value::Null);
    let names = [
        "/security_advisory/summary",
        "/rule/description",
        "/secret_type_display_name",
        "/affected_package_name",
        "/summary",
        "/title",
        "/full_name",
        "/name",
        "/login",
    ];
    let name = match first_text(subject, &names) {
        "" => text(json, "/page"),
        name => name,
    };
    line.term(event)
        .link(name, text(subject, "/html_url"))
        .term(text(json, "/action"))
}
