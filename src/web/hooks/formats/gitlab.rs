//! Converts the events of GitLab's projects, groups and system hooks.

use axum::http::HeaderMap;
use serde_json::Value;

use super::forge_line::{ForgeLine, Push, short_id};
use super::{elements, first_text, text};
use crate::hooks::json::Parsed;

/// Returns `None` if the request is not from GitLab.
pub(super) fn line(headers: &HeaderMap, parsed: &Parsed) -> Option<String> {
    let json = &parsed.json;
    let header = headers
        .get("x-gitlab-event")
        .and_then(|event| event.to_str().ok());
    let kind = match (text(json, "/object_kind"), text(json, "/event_name")) {
        ("", "") => header?,
        ("", name) => header.map(|_| name)?,
        (kind, _) => kind,
    };
    let names = [
        "/project/path_with_namespace",
        "/project_path_with_namespace",
        "/path_with_namespace",
        "/project_name",
        "/group_name",
        "/full_path",
    ];
    let project = first_text(json, &["/project/web_url", "/repository/homepage"]);
    let line = ForgeLine::new(first_text(json, &names), project);
    let user = first_text(json, &["/user/name", "/user/username"]);
    let attributes = &json["object_attributes"];
    let line = match kind {
        "push" | "tag_push" => return Some(push(line, parsed, project)),
        "note" => note(line.text(user), json),
        "merge_request" | "issue" | "work_item" | "wiki_page" | "milestone" => {
            let action = first_text(json, &["/object_attributes/action", "/action"]);
            let verb = match verb(action) {
                "updated" if attributes["oldrev"].is_string() => "pushed to",
                verb => verb,
            };
            titled(
                line.text(user).term(verb),
                kind,
                attributes,
                text(attributes, "/url"),
            )
        }
        "pipeline" => pipeline(line, attributes, project),
        "build" => job(line, json, project),
        "deployment" => deployment(line, json),
        "release" => line
            .text(user)
            .term(verb(text(json, "/action")))
            .text("release")
            .link(first_text(json, &["/name", "/tag"]), text(json, "/url")),
        _ => {
            let names = [
                "/object_attributes/title",
                "/object_attributes/name",
                "/user_username",
                "/username",
                "/name",
            ];
            line.term(kind)
                .link(first_text(json, &names), text(attributes, "/url"))
                .term(first_text(
                    json,
                    &[
                        "/object_attributes/action",
                        "/object_attributes/state",
                        "/event_type",
                    ],
                ))
                .detail("by", user)
        }
    };
    Some(line.into_markdown())
}

fn pipeline(line: ForgeLine, attributes: &Value, project: &str) -> ForgeLine {
    let own = format!("{project}/-/pipelines/{}", attributes["id"]);
    let address = attributes["url"].as_str().unwrap_or(&own);
    let name = attributes["id"]
        .as_u64()
        .map(|id| format!("#{id}"))
        .unwrap_or_default();
    line.outcome("pipeline", &name, address, text(attributes, "/status"))
        .detail("on", text(attributes, "/ref"))
}

fn job(line: ForgeLine, json: &Value, project: &str) -> ForgeLine {
    let address = json["build_id"]
        .as_u64()
        .map(|id| format!("{project}/-/jobs/{id}"));
    let name = text(json, "/build_name");
    let state = text(json, "/build_status");
    let line = line
        .outcome("job", name, &address.unwrap_or_default(), state)
        .detail("on", text(json, "/ref"));
    line.text(
        if state == "failed" && json["build_allow_failure"] == true {
            "(allowed to fail)"
        } else {
            ""
        },
    )
}

fn deployment(line: ForgeLine, json: &Value) -> ForgeLine {
    let address = first_text(
        json,
        &[
            "/deployable_url",
            "/environment_external_url",
            "/commit_url",
        ],
    );
    line.outcome(
        "deployment to",
        text(json, "/environment"),
        address,
        text(json, "/status"),
    )
    .detail("for", first_text(json, &["/ref", "/short_sha"]))
}

fn push(line: ForgeLine, parsed: &Parsed, project: &str) -> String {
    let json = &parsed.json;
    let is_nothing = |id: &str| !id.is_empty() && id.bytes().all(|digit| digit == b'0');
    let before = text(json, "/before");
    let after = text(json, "/after");
    let commits = elements(json, "/commits");
    let compare = if is_nothing(before) {
        format!("{project}/-/commits/{after}")
    } else {
        format!("{project}/-/compare/{before}...{after}")
    };
    let total = json["total_commits_count"]
        .as_u64()
        .and_then(|total| usize::try_from(total).ok());
    line.push(&Push {
        by: first_text(json, &["/user_name", "/user_username"]),
        reference: text(json, "/ref"),
        compare: &compare,
        is_deleted: is_nothing(after),
        is_forced: false,
        commits,
        total: total.unwrap_or(commits.len() + parsed.used.skipped("commits")),
    })
}

fn note(line: ForgeLine, json: &Value) -> ForgeLine {
    let address = text(json, "/object_attributes/url");
    let is_edit = json["object_attributes"]["action"] == "update";
    let line = line.text(if is_edit {
        "edited a comment on"
    } else {
        "commented on"
    });
    let line = match ["merge_request", "issue", "snippet"]
        .into_iter()
        .find(|kind| json[kind].is_object())
    {
        Some(kind) => titled(line, kind, &json[kind], address),
        None => line
            .text("commit")
            .link(short_id(text(json, "/commit/id")), address),
    };
    line.quote(text(json, "/object_attributes/note"))
}

fn titled(line: ForgeLine, kind: &str, subject: &Value, address: &str) -> ForgeLine {
    let sign = if kind == "merge_request" { '!' } else { '#' };
    line.term(kind)
        .numbered(sign, &subject["iid"], text(subject, "/title"), address)
}

fn verb(action: &str) -> &str {
    match action {
        "open" => "opened",
        "reopen" => "reopened",
        "close" => "closed",
        "merge" => "merged",
        "create" => "created",
        "delete" => "deleted",
        "update" | "" => "updated",
        "approval" => "approved",
        "unapproval" | "unapproved" => "withdrew the approval of",
        action => action,
    }
}
