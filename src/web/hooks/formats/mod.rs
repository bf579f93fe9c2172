//! Recognises the format of a body, and turns it into a notice.

mod alerts;
mod cards;
mod forge_line;
mod form;
mod github;
mod gitlab;
mod message;
pub(super) mod monitors;
pub(super) mod pagerduty;

use axum::http::HeaderMap;
use chat_markup::compose::{Document, Styled, short, shortened};
use chat_markup::{convert_guarding_bots, without_bot_mentions};
use chat_protocol::ErrorCode;
use chat_protocol::outgoing_text::messages;
use serde_json::Value;

use self::monitors::Monitor;
use super::json::{self, Limits, Parsed};
use super::{BrokenJson, HookNotice, Post, secrets};
use crate::body;
use crate::http_error::HttpError;

/// For alerts and events, of which a message shows only a small part. They have room for about 2,000 alerts.
const DATA_LIMITS: Limits = Limits {
    values: 40_000,
    text_bytes: 4 * 1024 * 1024,
};

/// For bodies whose whole text is converted. Converting takes much more memory than the text.
const MESSAGE_LIMITS: Limits = Limits {
    values: 10_000,
    text_bytes: 256 * 1024,
};

/// Maximum number of messages for one request. At a node's default rate they take less than three seconds.
const PARTS_MAX: usize = 32;

/// Maximum number of characters that are shown of a body that looks like JSON and is none.
const BROKEN_JSON_CHARS_MAX: usize = 1_500;

const CUT_NOTE: &str = "… (cut here: the rest is too long for the chat)";

/// The markup in a message's text and attachments. Both chats have the same fields, so only the hook's path tells.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Markup {
    Slack,
    Mattermost,
}

pub(super) fn read(
    headers: &HeaderMap,
    mut body: String,
    markup: Markup,
    bots: &[String],
) -> Result<Post, HttpError> {
    let hash = blake3::hash(body.as_bytes());
    if body::is_form(headers, &body) {
        body = form::to_json(body);
    }
    let parsed = json::parse(&body, DATA_LIMITS);
    let json = parsed.as_ref().map_or(&Value::Null, |parsed| &parsed.json);
    let monitor = Monitor::recognize(headers, json);
    let broken = (parsed.is_err() && looks_like_json(&body)).then(|| kind_of_broken(&body));
    let notice = match parsed {
        Ok(parsed)
            if parsed.json.is_object() || parsed.json.is_array() || parsed.json.is_string() =>
        {
            json_notice(headers, &body, parsed, markup, bots)
        }
        _ => plain_notice(body.trim(), broken.is_some()),
    };
    Ok(Post {
        notice: notice?,
        body: hash,
        monitor,
        broken,
    })
}

fn plain_notice(body: &str, is_broken_json: bool) -> Result<HookNotice, HttpError> {
    let kept = &body[..body.floor_char_boundary(MESSAGE_LIMITS.text_bytes)];
    let text = secrets::hide_in_text(kept);
    if is_broken_json {
        text_notice(&broken_json(&text), false)
    } else {
        text_notice(&text, kept.len() < body.len())
    }
}

fn json_notice(
    headers: &HeaderMap,
    body: &str,
    parsed: Parsed,
    markup: Markup,
    bots: &[String],
) -> Result<HookNotice, HttpError> {
    if let Some(report) = alerts::read(&parsed) {
        return Ok(HookNotice::Alerts {
            report: Box::new(report),
            dedup_key: None,
        });
    }
    if pagerduty::is_event(&parsed.json) {
        return pagerduty::read(&parsed);
    }
    // Gitea sends its header with the formats of Slack, Discord and Teams too, and GitLab with any template.
    let is_event = ["sender", "repository", "run", "object_kind"]
        .iter()
        .any(|key| parsed.json.get(key).is_some());
    let event = github::line(headers, &parsed).or_else(|| gitlab::line(headers, &parsed));
    if is_event && let Some(event) = &event {
        return text_notice(event, false);
    }
    // In any format, a Git server only quotes what others have written. A card holds data too.
    let convert = |json: &Value| {
        let convert = |json: &Value| message::convert(json, markup).unwrap_or_default();
        let text = if event.is_some() || !cards::teams(json).is_empty() {
            without_bot_mentions(&convert(json), bots)
        } else {
            convert_guarding_bots(json, bots, convert)
        };
        Some(text).filter(|text| !text.is_empty())
    };
    // The form of Slack's webhooks is accepted as JSON too.
    if let Some(payload) = parsed.original["payload"]
        .as_str()
        .and_then(|payload| json::parse(payload, MESSAGE_LIMITS).ok())
        && let Some(text) = convert(&payload.json)
    {
        return text_notice(&text, payload.used.is_cut)
            .map(|notice| with_priority(notice, &payload.json));
    }
    let Parsed { json, used, .. } = if parsed.used.exceeds(MESSAGE_LIMITS) {
        json::parse(body, MESSAGE_LIMITS).map_err(|_| no_text())?
    } else {
        parsed
    };
    let text = convert(&json).or(event).unwrap_or_default();
    text_notice(&text, used.is_cut).map(|notice| with_priority(notice, &json))
}

/// Applies Mattermost's `priority`.
fn with_priority(notice: HookNotice, json: &Value) -> HookNotice {
    match notice {
        HookNotice::Text(parts) if text(json, "/priority/priority") == "urgent" => {
            HookNotice::Urgent(parts)
        }
        other => other,
    }
}

fn no_text() -> HttpError {
    let message = "no_text: this body has nothing to show; send {\"text\":\"…\"}, plain text, or a message of \
                   Slack, Mattermost, Discord, Teams, Apprise, Alertmanager, Grafana, PagerDuty, GitHub, GitLab, Gitea or Forgejo";
    HttpError::new(ErrorCode::BadFrame, message)
}

/// Returns a notice of at most [`PARTS_MAX`] messages, which says so if something is missing.
fn text_notice(text: &str, is_cut: bool) -> Result<HookNotice, HttpError> {
    let kept = &text[..text.floor_char_boundary(MESSAGE_LIMITS.text_bytes)];
    let mut parts = messages(kept);
    if parts.is_empty() {
        return Err(no_text());
    }
    if !is_cut && kept.len() == text.len() && parts.len() <= PARTS_MAX {
        return Ok(HookNotice::Text(parts));
    }
    parts.truncate(PARTS_MAX - 1);
    parts.extend(messages(CUT_NOTE));
    Ok(HookNotice::Text(parts))
}

fn looks_like_json(body: &str) -> bool {
    let inside = body.trim_start().strip_prefix('{');
    inside.is_some_and(|inside| inside.trim_start().starts_with('"'))
}

fn kind_of_broken(body: &str) -> BrokenJson {
    if pagerduty::looks_like_trigger(body) {
        BrokenJson::Trigger
    } else if pagerduty::looks_like_event(body) {
        BrokenJson::OtherEvent
    } else {
        BrokenJson::NoEvent
    }
}

/// Shows the beginning of a body that cannot be parsed, as after an unescaped quotation mark in a script.
fn broken_json(body: &str) -> String {
    let mut document = Document::from(Styled::plain("This is not valid JSON:"));
    document.code(&shortened(body, BROKEN_JSON_CHARS_MAX));
    document.into_markdown()
}

/// Returns the string at this JSON pointer; empty if there is none.
fn text<'a>(json: &'a Value, pointer: &str) -> &'a str {
    json.pointer(pointer)
        .and_then(Value::as_str)
        .unwrap_or_default()
}

/// Returns the first string at these JSON pointers that is not empty.
fn first_text<'a>(json: &'a Value, pointers: &[&str]) -> &'a str {
    let mut texts = pointers.iter().map(|pointer| text(json, pointer));
    texts.find(|text| !text.is_empty()).unwrap_or_default()
}

/// Returns the elements of the array at this JSON pointer; none if there is no array.
fn elements<'a>(json: &'a Value, pointer: &str) -> &'a [Value] {
    let array = json.pointer(pointer).and_then(Value::as_array);
    array.map_or(&[], Vec::as_slice)
}
