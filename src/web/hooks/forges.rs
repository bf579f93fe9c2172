//! Converts GitHub and GitLab events to messages. A push becomes a list of commits, and other events become a line with
//! a link.

use std::fmt::Write;

use axum::http::HeaderMap;
use serde_json::Value;

use super::alerts::plain;
use super::{HookNotice, elements, first_text, link, text};

/// Maximum commits that a message lists.
const COMMITS_MAX: usize = 10;

/// The number of characters that a message shows of a commit's id.
const SHORT_ID_CHARS: usize = 8;

/// Returns the notice for the event, or `None` if the request comes neither from GitHub nor from GitLab.
pub(super) fn notice(headers: &HeaderMap, json: &Value) -> Option<HookNotice> {
    if let Some(event) = headers.get("x-github-event") {
        return Some(github(event.to_str().unwrap_or_default(), json));
    }
    let kind = text(json, "/object_kind");
    (!kind.is_empty()).then(|| gitlab(kind, json))
}

fn github(event: &str, json: &Value) -> HookNotice {
    let repository = link(
        &plain(text(json, "/repository/full_name")),
        text(json, "/repository/html_url"),
    );
    if event == "push" {
        return push(&Push {
            repository: &repository,
            by: text(json, "/pusher/name"),
            reference: text(json, "/ref"),
            compare: text(json, "/compare"),
            is_deleted: json["deleted"] == Value::Bool(true),
            commits: elements(json, "/commits"),
            total: elements(json, "/commits").len(),
        });
    }
    let subjects = ["pull_request", "issue", "release", "discussion"].iter();
    let subject = subjects
        .map(|name| &json[name])
        .find(|subject| subject.is_object());
    let Some(subject) = subject else {
        // GitHub tests a new hook with a `ping`, which needs no message.
        return HookNotice::default();
    };
    let title = first_text(subject, &["/title", "/name"]).unwrap_or(event);
    let (by, action) = (plain(text(json, "/sender/login")), text(json, "/action"));
    let (event, title) = (
        event.replace('_', " "),
        link(&plain(title), text(subject, "/html_url")),
    );
    HookNotice::new(format!("{repository}: {by} {action} {event} {title}"))
}

fn gitlab(kind: &str, json: &Value) -> HookNotice {
    let repository = link(
        &plain(text(json, "/project/path_with_namespace")),
        text(json, "/project/web_url"),
    );
    if kind == "push" || kind == "tag_push" {
        let total = json["total_commits_count"].as_u64().unwrap_or_default();
        let (before, after) = (text(json, "/before"), text(json, "/after"));
        let compare = format!(
            "{}/-/compare/{before}...{after}",
            text(json, "/project/web_url")
        );
        return push(&Push {
            repository: &repository,
            by: text(json, "/user_name"),
            reference: text(json, "/ref"),
            compare: &compare,
            is_deleted: !after.is_empty() && after.chars().all(|c| c == '0'),
            commits: elements(json, "/commits"),
            total: usize::try_from(total).unwrap_or(usize::MAX),
        });
    }
    let attributes = &json["object_attributes"];
    let title = first_text(attributes, &["/title", "/note", "/ref"]).unwrap_or(kind);
    let title = plain(title.lines().next().unwrap_or_default());
    let (by, title) = (
        plain(text(json, "/user/name")),
        link(&title, text(attributes, "/url")),
    );
    let state = first_text(attributes, &["/action", "/status"]).unwrap_or_default();
    HookNotice::new(format!(
        "{repository}: {by} {state} {} {title}",
        kind.replace('_', " ")
    ))
}

struct Push<'a> {
    repository: &'a str,
    by: &'a str,
    /// The branch or tag, such as `refs/heads/main`.
    reference: &'a str,
    compare: &'a str,
    is_deleted: bool,
    commits: &'a [Value],
    total: usize,
}

fn push(push: &Push<'_>) -> HookNotice {
    let (by, repository) = (plain(push.by), push.repository);
    let branch = push.reference.strip_prefix("refs/heads/");
    let tag = push.reference.strip_prefix("refs/tags/");
    let target = match (branch, tag) {
        (Some(branch), _) => plain(branch),
        (None, Some(tag)) => format!("tag {}", plain(tag)),
        (None, None) => plain(push.reference),
    };
    if push.is_deleted {
        return HookNotice::new(format!("{repository}: {by} deleted {target}"));
    }
    let count = push.total.max(push.commits.len());
    let commits = match count {
        0 => String::new(),
        1 => format!("{} to ", link("1 commit", push.compare)),
        count => format!("{} to ", link(&format!("{count} commits"), push.compare)),
    };
    let mut message = format!("{repository}: {by} pushed {commits}**{target}**");
    for commit in push.commits.iter().take(COMMITS_MAX) {
        let id = text(commit, "/id")
            .chars()
            .take(SHORT_ID_CHARS)
            .collect::<String>();
        let subject = text(commit, "/message").lines().next().unwrap_or_default();
        let (id, author) = (
            link(&id, text(commit, "/url")),
            plain(text(commit, "/author/name")),
        );
        let _ = write!(message, "\n- {id} {} ({author})", plain(subject));
    }
    let listed = push.commits.len().min(COMMITS_MAX);
    if count > listed {
        let _ = write!(message, "\n- … and {} more", count - listed);
    }
    HookNotice::new(message)
}
