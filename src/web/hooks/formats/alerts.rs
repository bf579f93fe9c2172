//! Reads the reports of Prometheus' Alertmanager (webhook version 4) and of Grafana, whose format is similar. A report
//! has all alerts of one group that are firing, and those that were resolved since the last report.

use chat_gateway::switchboard::now;
use chat_protocol::Ts;
use chat_protocol::paging::report::{Alert, LeftOutState, Pairs, Report, ReportKind};
use chat_protocol::requests::AlertKey;
use jiff::Timestamp;
use serde_json::Value;

use super::{elements, first_text, text};
use crate::hooks::json::Parsed;

/// The fields of an alert that are links, each with its label.
const LINK_FIELDS: [(&str, &str); 5] = [
    ("graph", "/generatorURL"),
    ("dashboard", "/dashboardURL"),
    ("panel", "/panelURL"),
    ("image", "/imageURL"),
    ("silence", "/silenceURL"),
];

/// Returns `None` if the JSON is in another format. The URL's options and the time are left to the caller.
///
/// Nodes store the hashes of the group, the sender and each alert, so they must not change.
pub(super) fn read(parsed: &Parsed) -> Option<Report> {
    let Parsed { json, original, .. } = parsed;
    let listed = elements(json, "/alerts");
    if !listed
        .iter()
        .any(|alert| alert["labels"].is_object() || alert["annotations"].is_object())
    {
        return None;
    }
    let truncated = json["truncatedAlerts"]
        .as_u64()
        .and_then(|count| u32::try_from(count).ok());
    let left_out = truncated.unwrap_or(0) as usize + parsed.used.skipped("alerts");
    let left_out_state = match (text(json, "/status"), truncated) {
        ("resolved", Some(1..)) => LeftOutState::Unknown,
        ("resolved", _) => LeftOutState::Resolved,
        _ => LeftOutState::Firing,
    };
    let group_key = text(original, "/groupKey");
    let kind = if group_key.is_empty() {
        ReportKind::Loose
    } else {
        ReportKind::Group
    };
    let [low, high, ..] = *blake3::hash(text(original, "/externalURL").as_bytes()).as_bytes();
    let alerts: Vec<Alert> = listed
        .iter()
        .zip(elements(original, "/alerts"))
        .map(|(alert, original)| read_alert(alert, original, json))
        .collect();
    // Grafana's default templates only repeat the alerts.
    let is_default = |note: &str| {
        ["[FIRING", "[RESOLVED", "**Firing**", "**Resolved**"]
            .iter()
            .any(|start| note.starts_with(start))
    };
    let notes = ["/title", "/message"].map(|note| text(json, note).trim());
    let notes = notes
        .into_iter()
        .filter(|note| !note.is_empty() && !is_default(note));
    Some(Report {
        group: AlertKey::of(group_key),
        url: AlertKey::of(""),
        urgent: Vec::new(),
        sender: u16::from_le_bytes([low, high]),
        time: None,
        kind,
        name: group_name(json, &alerts),
        address: list_address(json),
        notes: notes.map(str::to_owned).collect(),
        alerts,
        left_out,
        left_out_state,
    })
}

/// `original` is the alert with its secrets, which are part of its identity.
fn read_alert(json: &Value, original: &Value, report: &Value) -> Alert {
    // Go writes the year 1 for a time that is not set.
    let time = |pointer: &str| {
        let time: Timestamp = text(json, pointer).parse().ok()?;
        (time > Timestamp::UNIX_EPOCH).then(|| Ts(time.as_microsecond()))
    };
    let status = if json["status"].is_string() {
        &json["status"]
    } else {
        &report["status"]
    };
    let start = time("/startsAt");
    let labels = pairs(&json["labels"]);
    let mut annotations = Pairs::new();
    let mut links = Pairs::new();
    for (label, pointer) in LINK_FIELDS {
        links.insert(label.to_owned(), text(json, pointer).to_owned());
    }
    links.retain(|_, address| is_address(address));
    for (name, value) in pairs(&json["annotations"]) {
        if is_address(&value) {
            links.insert(link_label(&name), value);
        } else {
            annotations.insert(name, value);
        };
    }
    // A severity alone does not tell the alerts of a script apart.
    let name = if start.is_none() && labels.keys().all(|label| label == "severity") {
        serde_json::json!([original["labels"], original["annotations"]])
    } else {
        original["labels"].clone()
    };
    Alert {
        key: AlertKey::of(&name.to_string()),
        start,
        end: (status == "resolved").then(|| time("/endsAt").unwrap_or_else(now)),
        pages: false,
        labels,
        annotations,
        links,
        values: pairs(&json["values"]),
    }
}

/// Returns the fields of an object as texts, without empty ones and without Grafana's own, such as `__orgId__`.
pub(super) fn pairs(object: &Value) -> Pairs {
    let fields = object.as_object().into_iter().flatten();
    let texts = fields.filter_map(|(name, value)| {
        let value = match value {
            Value::String(text) => text.trim().to_owned(),
            Value::Number(_) | Value::Bool(_) => value.to_string(),
            _ => return None,
        };
        (!value.is_empty() && !name.starts_with("__")).then(|| (name.clone(), value))
    });
    texts.collect()
}

pub(super) fn is_address(text: &str) -> bool {
    (text.starts_with("https://") || text.starts_with("http://"))
        && !text.contains(char::is_whitespace)
}

/// Returns `runbook` for `runbook_url`.
fn link_label(annotation: &str) -> String {
    let mut shorter = ["_url", "URL", "Url", "_link"]
        .iter()
        .filter_map(|end| annotation.strip_suffix(end));
    shorter.next().unwrap_or(annotation).to_owned()
}

fn group_name(json: &Value, alerts: &[Alert]) -> String {
    let mut names = alerts.iter().map(|alert| alert.labels.get("alertname"));
    let first = names.next().flatten();
    let shared = first.filter(|_| names.all(|name| name == first));
    let named = first_text(json, &["/commonLabels/alertname", "/groupLabels/alertname"]);
    let labels = pairs(&json["groupLabels"]).into_iter();
    let labels: Vec<String> = labels
        .map(|(name, value)| format!("{name}={value}"))
        .collect();
    let choices = [
        shared.map_or(named, String::as_str),
        &labels.join(", "),
        "alerts",
    ]
    .map(str::to_owned);
    choices
        .into_iter()
        .find(|name| !name.is_empty())
        .unwrap_or_default()
}

fn list_address(json: &Value) -> String {
    let base = text(json, "/externalURL").trim_end_matches('/');
    let labels = pairs(&json["groupLabels"]).into_iter();
    let matchers: Vec<String> = labels
        .map(|(name, value)| format!("{name}={}", Value::from(value)))
        .collect();
    if !is_address(base) {
        String::new()
    } else if json.get("orgId").is_some() {
        format!("{base}/alerting/list")
    } else if matchers.is_empty() {
        base.to_owned()
    } else {
        let filter = format!("{{{}}}", matchers.join(","));
        let filter =
            percent_encoding::utf8_percent_encode(&filter, percent_encoding::NON_ALPHANUMERIC);
        format!("{base}/#/alerts?filter={filter}")
    }
}
