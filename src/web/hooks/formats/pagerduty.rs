//! Reads PagerDuty's Events API v2, which most monitors can send. An event is a report about one alert, which its
//! `dedup_key` alone identifies. The URL has the token, so `routing_key` is ignored.
//!
//! Monitors that cannot send it need a template of three fields, and no code here.
//!
//! No message shows the key, because it may be a secret, such as a check's code in Healthchecks.

use chat_gateway::switchboard::now;
use chat_protocol::ErrorCode;
use chat_protocol::paging::report::{
    ALERT_NAME_CHARS_MAX, Alert, LeftOutState, Pairs, Report, ReportKind,
};
use chat_protocol::requests::AlertKey;
use serde_json::Value;

use super::alerts::{is_address, pairs};
use super::{elements, first_text, text};
use crate::hooks::HookNotice;
use crate::hooks::json::Parsed;
use crate::http_error::HttpError;

const ACTIONS: [&str; 3] = ["trigger", "acknowledge", "resolve"];

const ACTION_FIELD: &str = "\"event_action\"";

/// The fields of `payload` that are shown as labels.
const LABELS: [&str; 5] = ["severity", "source", "component", "group", "class"];

/// Uptime Kuma sends its test and all warnings about certificates and domains under one key, and never resolves it.
/// Earlier versions write the second.
const KUMA_SHARED_KEYS: [&str; 2] = ["Uptime Kuma/test", "Uptime Kuma/undefined"];

/// An `acknowledge`, or an event without a known action.
#[derive(Debug)]
pub(in crate::hooks) struct OtherEvent {
    pub(in crate::hooks) dedup_key: String,
    pub(in crate::hooks) is_acknowledge: bool,
}

/// Uptime Kuma leaves out the action of a recovery unless "auto resolve" is chosen.
pub(super) fn is_event(json: &Value) -> bool {
    let has_action = ACTIONS.contains(&text(json, "/event_action"));
    let marks = [
        has_action,
        json.get("dedup_key").is_some(),
        json["payload"].is_object(),
        json.get("routing_key").is_some(),
    ];
    let count = marks.into_iter().filter(|mark| *mark).count();
    count >= if has_action { 2 } else { 3 }
}

/// # Errors
/// If an event about an earlier one has no key.
pub(super) fn read(parsed: &Parsed) -> Result<HookNotice, HttpError> {
    let Parsed { json, original, .. } = parsed;
    let action = text(json, "/event_action");
    let key = match &original["dedup_key"] {
        Value::String(key) if !key.is_empty() && !KUMA_SHARED_KEYS.contains(&key.as_str()) => {
            Some(key.clone())
        }
        Value::Number(key) => Some(key.to_string()),
        _ => None,
    };
    Ok(match (action, key) {
        ("trigger", None) => {
            let key = blake3::hash(original.to_string().as_bytes()).to_hex()[..32].to_owned();
            notice(json, key, ReportKind::KeylessEvent)
        }
        (_, None) => {
            let message = "this event needs the dedup_key of its trigger";
            return Err(HttpError::new(ErrorCode::BadFrame, message));
        }
        ("trigger" | "resolve", Some(key)) => notice(json, key, ReportKind::Event),
        (_, Some(dedup_key)) => HookNotice::OtherEvent(OtherEvent {
            dedup_key,
            is_acknowledge: action == "acknowledge",
        }),
    })
}

/// Returns whether a body that cannot be parsed has the field `"event_action": "trigger"`.
pub(super) fn looks_like_trigger(body: &str) -> bool {
    body.split(ACTION_FIELD).skip(1).any(|rest| {
        let value = rest.trim_start().strip_prefix(':');
        value.is_some_and(|value| value.trim_start().starts_with("\"trigger\""))
    })
}

pub(super) fn looks_like_event(body: &str) -> bool {
    body.contains(ACTION_FIELD)
}

fn notice(json: &Value, dedup_key: String, kind: ReportKind) -> HookNotice {
    let group = AlertKey::of(&format!("pagerduty {dedup_key}"));
    let payload = &json["payload"];
    let name = match first_text(payload, &["/summary", "/source"]).trim() {
        "" => "an alert without a summary",
        name => name,
    };
    let mut labels = pairs(payload);
    labels.retain(|label, _| LABELS.contains(&label.as_str()));
    let mut annotations = details(&payload["custom_details"]);
    if name.chars().count() > ALERT_NAME_CHARS_MAX {
        annotations.insert("summary".to_owned(), name.to_owned());
    }
    let alert = Alert {
        key: group.clone(),
        start: None,
        end: (json["event_action"] == "resolve").then(now),
        pages: false,
        labels,
        annotations,
        links: links(json),
        values: Pairs::new(),
    };
    let address = Some(text(json, "/client_url")).filter(|address| is_address(address));
    let report = Report {
        group,
        url: AlertKey::of(""),
        urgent: Vec::new(),
        sender: 0,
        time: None,
        kind,
        name: name.to_owned(),
        address: address.unwrap_or_default().to_owned(),
        notes: Vec::new(),
        alerts: vec![alert],
        left_out: 0,
        left_out_state: LeftOutState::Firing,
    };
    HookNotice::Alerts {
        report: Box::new(report),
        dedup_key: Some(dedup_key),
    }
}

/// The details may be any JSON. Whatever is nested is shown as JSON.
fn details(json: &Value) -> Pairs {
    let is_nested = |value: &Value| match value {
        Value::Array(values) => !values.is_empty(),
        Value::Object(fields) => !fields.is_empty(),
        _ => false,
    };
    match json {
        Value::Object(fields) => {
            let nested = fields.iter().filter(|(_, value)| is_nested(value));
            let mut details = pairs(json);
            details.extend(nested.map(|(name, value)| (name.clone(), value.to_string())));
            details
        }
        Value::Null => Pairs::new(),
        Value::String(text) => Pairs::from([("description".to_owned(), text.clone())]),
        other => Pairs::from([("details".to_owned(), other.to_string())]),
    }
}

fn links(json: &Value) -> Pairs {
    let mut links = Pairs::new();
    for (list, address, label, unnamed) in [
        ("/links", "/href", "/text", "link"),
        ("/images", "/src", "/alt", "image"),
    ] {
        for link in elements(json, list) {
            let mut label = match text(link, label).trim() {
                "" => unnamed.to_owned(),
                label => label.to_owned(),
            };
            if links.contains_key(&label) {
                label = format!("{label} {}", links.len() + 1);
            }
            if is_address(text(link, address)) {
                links.insert(label, text(link, address).to_owned());
            }
        }
    }
    links
}
