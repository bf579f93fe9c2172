//! Reads the reports of Prometheus' Alertmanager (webhook version 4) and of Grafana, whose format is similar. A report
//! has all alerts of one group that are firing, and those that were resolved since the last report.

use std::collections::BTreeMap;

use blake3::Hash;
use chat_protocol::Ts;
use chat_protocol::requests::{AlertKey, Firing};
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

/// Nobody expects an alert of these severities to page. Any other word may be a team's name for an emergency.
const LOW_SEVERITIES: [&str; 11] = [
    "warning",
    "warn",
    "minor",
    "low",
    "ticket",
    "notice",
    "info",
    "information",
    "informational",
    "debug",
    "none",
];

pub(super) type Pairs = BTreeMap<String, String>;

#[derive(Debug)]
pub(in crate::hooks) struct Report {
    /// Ordered by their start, then by their labels.
    pub(super) alerts: Vec<Alert>,
    /// The number of further alerts, which the sender or the parser has left out.
    pub(in crate::hooks) left_out: usize,
    pub(super) left_out_state: LeftOutState,
    pub(in crate::hooks) group: AlertKey,
    /// See [`Firing::sender`].
    pub(in crate::hooks) sender: u16,
    /// The group has no other firing alert that began by this time. `None` if the report leaves some out, or has no group.
    pub(in crate::hooks) complete_until: Option<Ts>,
    /// The name that the alerts share, else the labels by which they are grouped.
    pub(super) name: String,
    /// The sender's page that lists these alerts.
    pub(super) address: String,
    /// The title and the message of Grafana, if somebody has written them.
    pub(super) notes: Vec<String>,
    /// Only an event of PagerDuty's API has one.
    pub(in crate::hooks) dedup_key: Option<String>,
}

/// Decides whether a report about a known alert is a repeat or a new firing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::hooks) enum Start {
    Reported(Timestamp),
    /// Each report is a new firing, because nothing identifies the alert.
    Arrival,
    /// All reports are one firing, until it is resolved or they pause.
    FirstTrigger,
}

/// The state of the alerts that a report leaves out, according to the report's own status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LeftOutState {
    Firing,
    Resolved,
    /// Alertmanager takes the status from the alerts that it lists, so it says "resolved" while the others may fire.
    Unknown,
}

#[derive(Clone, Debug)]
pub(in crate::hooks) struct Alert {
    /// Identifies one firing of the alert. It leaves out the sender's address, because replicas have different ones.
    pub(in crate::hooks) id: Hash,
    pub(in crate::hooks) firing: Firing,
    pub(in crate::hooks) start: Start,
    /// Whether it has come by PagerDuty's API, whose senders report only what should page.
    pub(in crate::hooks) is_event: bool,
    /// `None` while the alert is firing.
    pub(super) end: Option<Timestamp>,
    pub(super) labels: Pairs,
    pub(super) annotations: Pairs,
    /// Addresses by their labels.
    pub(super) links: Pairs,
    /// The results of Grafana's queries.
    pub(super) values: Pairs,
}

impl Start {
    /// The start that is recorded if none is known. The record has no room for 0.
    pub(super) const UNKNOWN: Ts = Ts(1000);

    /// The same for a trigger that pages. It is later, so that a warning which turns critical is a new firing: a ✅ on
    /// the warning must not acknowledge the page.
    const UNKNOWN_PAGING: Ts = Ts(2000);

    pub(in crate::hooks) fn reported(self) -> Option<Timestamp> {
        match self {
            Start::Reported(time) => Some(time),
            Start::Arrival | Start::FirstTrigger => None,
        }
    }
}

impl Report {
    /// Returns `None` if the JSON is in another format.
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
        let group = blake3::hash(group_key.as_bytes());
        let [low, high, ..] = *blake3::hash(text(original, "/externalURL").as_bytes()).as_bytes();
        let sender = u16::from_le_bytes([low, high]);
        let is_complete =
            !group_key.is_empty() && (left_out == 0 || left_out_state != LeftOutState::Firing);
        let mut alerts: Vec<Alert> = listed
            .iter()
            .zip(elements(original, "/alerts"))
            .map(|(alert, original)| Alert::read(alert, original, json, group, sender))
            .collect();
        alerts.sort_by(|one, other| one.order().cmp(&other.order()));
        // Grafana's default templates only repeat the alerts.
        let is_default = |note: &str| {
            ["[FIRING", "[RESOLVED", "**Firing**", "**Resolved**"]
                .iter()
                .any(|start| note.starts_with(start))
        };
        let notes = ["/title", "/message"].map(|note| text(json, note).trim());
        let notes = notes.into_iter().filter(|note| !is_default(note));
        Some(Report {
            name: group_name(json, &alerts),
            address: list_address(json),
            notes: notes.map(str::to_owned).collect(),
            complete_until: alerts
                .iter()
                .map(Alert::last_time)
                .max()
                .filter(|_| is_complete),
            alerts,
            left_out,
            left_out_state,
            group: AlertKey::of(group_key),
            sender,
            dedup_key: None,
        })
    }

    /// Starts the alerts that have no start of their own. A retry has to give the same time.
    pub(in crate::hooks) fn arrive(&mut self, time: Timestamp, pages: impl Fn(&Alert) -> bool) {
        for alert in &mut self.alerts {
            match alert.start {
                Start::Arrival => {
                    let millisecond = time.as_millisecond();
                    alert.firing.start = Ts(millisecond * 1000);
                    alert.id = blake3::hash(format!("{} {millisecond}", alert.id).as_bytes());
                }
                Start::FirstTrigger if pages(alert) => alert.firing.start = Start::UNKNOWN_PAGING,
                Start::FirstTrigger | Start::Reported(_) => {}
            }
        }
    }

    /// Returns the number of left-out alerts that count as firing.
    pub(in crate::hooks) fn left_out_firing(&self) -> usize {
        match self.left_out_state {
            LeftOutState::Firing => self.left_out,
            LeftOutState::Resolved | LeftOutState::Unknown => 0,
        }
    }

    pub(in crate::hooks) fn newest_first(&self) -> impl DoubleEndedIterator<Item = &Alert> {
        self.alerts.iter().rev()
    }

    /// Identifies the alerts of the report together with their states.
    pub(in crate::hooks) fn id(&self) -> Hash {
        let mut hasher = blake3::Hasher::new();
        for alert in &self.alerts {
            hasher.update(alert.id.as_bytes());
            // Without a start, the end is only the time of arrival, which differs in each repeat.
            let end = alert.start.reported().and(alert.end);
            hasher.update(&end.map_or(0, Timestamp::as_second).to_le_bytes());
        }
        hasher.finalize()
    }
}

impl Alert {
    /// `original` is the alert with its secrets, which are part of its identity.
    fn read(json: &Value, original: &Value, report: &Value, group: Hash, sender: u16) -> Alert {
        // Go writes the year 1 for a time that is not set.
        let time = |pointer: &str| {
            text(json, pointer)
                .parse()
                .ok()
                .filter(|time| *time > Timestamp::UNIX_EPOCH)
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
        let millisecond = start.map(Timestamp::as_millisecond);
        // A severity alone does not tell the alerts of a script apart.
        let name = if start.is_none() && labels.keys().all(|label| label == "severity") {
            serde_json::json!([original["labels"], original["annotations"]])
        } else {
            original["labels"].clone()
        };
        let identity = serde_json::json!([group.to_hex().as_str(), name, millisecond]);
        Alert {
            id: blake3::hash(identity.to_string().as_bytes()),
            firing: Firing {
                labels: AlertKey::of(&name.to_string()),
                start: Ts(millisecond.unwrap_or_default() * 1000)
                    .clamp(Start::UNKNOWN, Firing::START_MAX),
                sender,
            },
            start: start.map_or(Start::FirstTrigger, Start::Reported),
            is_event: false,
            end: (status == "resolved").then(|| time("/endsAt").unwrap_or_else(Timestamp::now)),
            labels,
            annotations,
            links,
            values: pairs(&json["values"]),
        }
    }

    /// In lower case; empty if it has none.
    pub(in crate::hooks) fn severity(&self) -> String {
        self.labels
            .get("severity")
            .map_or(String::new(), |severity| severity.to_lowercase())
    }

    pub(in crate::hooks) fn has_low_severity(&self) -> bool {
        LOW_SEVERITIES.contains(&self.severity().as_str())
    }

    pub(in crate::hooks) fn order(&self) -> impl Ord + '_ {
        (self.start.reported(), &self.labels)
    }

    /// Returns its end, or its start while it fires.
    pub(in crate::hooks) fn last_time(&self) -> Ts {
        self.firing
            .start
            .max(Ts(self.end.map_or(0, Timestamp::as_millisecond) * 1000))
    }

    pub(in crate::hooks) fn is_firing(&self) -> bool {
        self.end.is_none()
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
