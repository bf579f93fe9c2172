//! `POST /hook/TOKEN`: receives webhooks from other tools, such as alerts and Git pushes. It posts them to a room as an
//! app, a bot user that `TOKEN` identifies.
//!
//! Each tool has a module that turns its format into a [`HookNotice`]. [`delivery`] sends the notice.

mod alerts;
mod delivery;
mod forges;
pub(crate) mod slack;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use axum::Extension;
use axum::body::Body;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, Response, StatusCode};
use axum::response::IntoResponse;
use serde_json::Value;

use super::app::App;
use super::body;
use super::http_error::HttpError;
use super::trusted_proxies::Caller;
use crate::protocol::ErrorCode;

pub use delivery::HookMemory;

/// Maximum length of a body. The body of a push can be long, because it lists all commits and files.
const BODY_BYTES_MAX: usize = 4 * 1024 * 1024;

/// A message from another tool, such as Alertmanager or GitHub, as Markdown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct HookNotice {
    /// Empty if there is nothing to show, for example for a test call.
    text: String,
    /// Identifies an incident. Later notices about the same incident replace the text of the first one.
    incident: Option<Incident>,
}

/// An incident, such as a group of alerts, from its beginning to its end.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Incident {
    group: String,
    /// The time at which the incident began, in the tool's own format. It distinguishes the incidents of one group.
    since: String,
    is_over: bool,
}

impl HookNotice {
    fn new(text: impl Into<String>) -> HookNotice {
        HookNotice {
            text: text.into(),
            incident: None,
        }
    }
}

/// Handles `POST /hook/TOKEN`. Like Slack, it responds in plain text: `ok`, or an error message.
pub async fn receive(
    State(app): State<Arc<App>>,
    Path(token): Path<String>,
    Extension(caller): Extension<Caller>,
    headers: HeaderMap,
    body: Body,
) -> Response<Body> {
    let delivered = async {
        let text = body::read(BODY_BYTES_MAX, &headers, body, app.tuning.body).await?;
        let notice = notice(&headers, &text)?;
        delivery::deliver(&app, &caller, &token, &headers, &text, notice).await
    };
    match delivered.await {
        Ok(()) => "ok".into_response(),
        Err(error) => error.into_text_response(),
    }
}

/// Turns the body of a request into a notice. If the body is not JSON, it becomes the notice's text.
fn notice(headers: &HeaderMap, body: &str) -> Result<HookNotice, HttpError> {
    let Ok(mut json) = serde_json::from_str::<Value>(body) else {
        return Ok(HookNotice::new(body.trim()));
    };
    // Slack's webhooks also accept a form with the field `payload`, which contains the JSON.
    if let Some(inner) = json["payload"].as_str() {
        json = serde_json::from_str(inner).map_err(|error| {
            let message = format!("invalid_payload: {error}");
            HttpError::new(ErrorCode::BadJson, message)
        })?;
    }
    let found = forges::notice(headers, &json)
        .or_else(|| alerts::notice(&json))
        .or_else(|| slack::notice(&json))
        .or_else(|| json.as_str().map(HookNotice::new));
    found.ok_or_else(|| {
        let message = "no_text: this is no message of Slack, Mattermost, Alertmanager, Grafana, GitHub or GitLab";
        HttpError::new(ErrorCode::BadFrame, message).with_status(StatusCode::BAD_REQUEST)
    })
}

/// Returns the string at this JSON pointer; empty if there is none.
fn text<'a>(json: &'a Value, pointer: &str) -> &'a str {
    json.pointer(pointer)
        .and_then(Value::as_str)
        .unwrap_or_default()
}

/// Returns the first string at these JSON pointers that is not empty.
fn first_text<'a>(json: &'a Value, pointers: &[&str]) -> Option<&'a str> {
    let mut texts = pointers.iter().map(|pointer| text(json, pointer));
    texts.find(|text| !text.is_empty())
}

/// Returns the elements of the array at this JSON pointer; none if there is no array.
fn elements<'a>(json: &'a Value, pointer: &str) -> &'a [Value] {
    let array = json.pointer(pointer).and_then(Value::as_array);
    array.map_or(&[], Vec::as_slice)
}

/// Returns a Markdown link, or only the label if `address` is not an http or https URL.
fn link(label: &str, address: &str) -> String {
    let is_web = address.starts_with("https://") || address.starts_with("http://");
    match is_web && !label.is_empty() {
        true => format!("[{label}]({address})"),
        false => label.to_owned(),
    }
}
