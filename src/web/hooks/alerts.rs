//! Converts alerts from Prometheus' Alertmanager (webhook version 4) and from Grafana, whose format is similar. A group
//! of alerts becomes one message. The web bridge edits this message when the group gets further alerts or when alerts
//! are resolved.

use std::fmt::Write;

use serde_json::Value;

use super::{HookNotice, Incident, elements, first_text, link, text};

/// Maximum alerts that a message lists.
const LISTED_MAX: usize = 20;

/// Returns a message about the present state of a group of alerts; `None` if the JSON is in another format.
pub(super) fn notice(json: &Value) -> Option<HookNotice> {
    json.get("alerts")?.as_array()?;
    let alerts = elements(json, "/alerts");
    let is_over = text(json, "/status") == "resolved";
    let firing = alerts
        .iter()
        .filter(|alert| text(alert, "/status") != "resolved")
        .count();
    let mark = if is_over {
        "✅ resolved"
    } else {
        "🔥 firing"
    };
    let count = match (is_over, firing) {
        (true, _) | (false, 0 | 1) => String::new(),
        (false, firing) => format!(" ({firing})"),
    };
    let name = link(&plain(&group_name(json)), text(json, "/externalURL"));
    let mut message = format!("{mark}{count}: **{name}**");
    for alert in alerts.iter().take(LISTED_MAX) {
        let _ = write!(message, "\n- {}", alert_line(alert, is_over));
    }
    if alerts.len() > LISTED_MAX {
        let _ = write!(message, "\n- … and {} more", alerts.len() - LISTED_MAX);
    }
    let starts = alerts.iter().map(|alert| text(alert, "/startsAt"));
    let since = starts
        .filter(|start| !start.is_empty())
        .min()
        .unwrap_or_default();
    let group = first_text(json, &["/groupKey", "/title"]).unwrap_or_default();
    Some(HookNotice {
        text: message,
        incident: Some(Incident {
            group: group.to_owned(),
            since: since.to_owned(),
            is_over,
        }),
    })
}

/// Returns the name that the alerts of the group share, else the labels by which they are grouped.
fn group_name(json: &Value) -> String {
    if let Some(name) = first_text(json, &["/commonLabels/alertname", "/groupLabels/alertname"]) {
        return name.to_owned();
    }
    let labels = json.pointer("/groupLabels").and_then(Value::as_object);
    let labels = labels.into_iter().flatten();
    let labels: Vec<String> = labels
        .filter_map(|(name, value)| Some(format!("{name}={}", value.as_str()?)))
        .collect();
    match labels.is_empty() {
        true => "alerts".to_owned(),
        false => labels.join(", "),
    }
}

/// Formats an alert as one line: its summary, its severity, instance and job, and a link to its graph.
fn alert_line(alert: &Value, is_over: bool) -> String {
    let places = [
        "/annotations/summary",
        "/annotations/description",
        "/annotations/message",
        "/labels/alertname",
    ];
    let summary = first_text(alert, &places).unwrap_or_default();
    let mut line = plain(summary.trim()).replace('\n', " ");
    let labels = ["severity", "instance", "job"].iter();
    let labels = labels.map(|name| text(alert, &format!("/labels/{name}")));
    let labels: Vec<String> = labels
        .filter(|label| !label.is_empty())
        .map(plain)
        .collect();
    if !labels.is_empty() {
        let _ = write!(line, " ({})", labels.join(", "));
    }
    let source = text(alert, "/generatorURL");
    if source.starts_with("http") {
        let _ = write!(line, " {}", link("graph", source));
    }
    match !is_over && text(alert, "/status") == "resolved" {
        true => format!("~~{line}~~"),
        false => line,
    }
}

/// Escapes the text, so that Markdown shows it unchanged. URLs are not escaped, because backslashes would break them.
pub(super) fn plain(text: &str) -> String {
    let mut result = String::with_capacity(text.len());
    for word in text.split_inclusive(char::is_whitespace) {
        if word.contains("://") {
            result.push_str(word);
            continue;
        }
        for c in word.chars() {
            if "*_~`[".contains(c) {
                result.push('\\');
            }
            result.push(c);
        }
    }
    result
}
