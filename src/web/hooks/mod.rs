//! `POST /hook/TOKEN`: receives webhooks from other tools, such as alerts and Git pushes. It posts them to a room as an
//! app, a bot user that `TOKEN` identifies.
//!
//! [`intake`] reads the body, [`formats`] turns it into a [`HookNotice`], and [`delivery`] sends that. The formats get
//! the body without its [`secrets`]. Alerts go to a node as one report ([`reports`]), and the node decides about their
//! messages and pages.
//!
//! Invariant: the answer is a success only if a node has stored the post, or the room has a note that says why not.

mod delivery;
mod formats;
pub mod heartbeat;
mod intake;
mod json;
mod memory;
mod mistakes;
mod previous_release;
mod reports;
pub(crate) mod secrets;
#[cfg(test)]
mod tests;
mod urgency;

use std::sync::Arc;

use axum::Extension;
use axum::body::Body;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, Response, StatusCode, Uri};
use axum::response::IntoResponse;
use blake3::Hash;
use chat_protocol::paging::report::Report;
use chat_protocol::{ErrorCode, Text};
use delivery::Hook;
pub use delivery::is_hook_nonce;
use formats::Markup;
use formats::monitors::Monitor;
use formats::pagerduty::OtherEvent;
use intake::Upload;
use serde_json::json;
use urgency::PagingOptions;

use super::app::App;
use super::http_error::{HttpError, json_response};
use super::trusted_proxies::Caller;

/// The state that the incoming webhooks of a web bridge share.
#[derive(Debug, Default)]
pub struct HookState {
    memory: memory::Memory,
    budget: intake::Budget,
}

/// The content of a tool's post.
#[derive(Debug)]
enum HookNotice {
    /// One message, or several for a long text.
    Text(Vec<Text>),
    /// The same, of which the first message is urgent.
    Urgent(Vec<Text>),
    /// The state of a group of alerts, which may change earlier messages.
    Alerts {
        report: Box<Report>,
        /// Only an event of PagerDuty's API has one.
        dedup_key: Option<String>,
    },
    /// An event of PagerDuty's API that neither begins nor ends its alert.
    OtherEvent(OtherEvent),
}

/// A request's content, and what it says about its sender.
struct Post {
    notice: HookNotice,
    /// The hash of the body.
    body: Hash,
    monitor: Option<Monitor>,
    broken: Option<BrokenJson>,
}

/// The visible purpose of a body that looks like JSON and is none.
#[derive(Clone, Copy, PartialEq, Eq)]
enum BrokenJson {
    /// A `trigger` of PagerDuty's API.
    Trigger,
    OtherEvent,
    NoEvent,
}

impl Post {
    /// Returns the key for the answer, if the sender speaks PagerDuty's API.
    fn dedup_key(&self) -> Option<String> {
        match &self.notice {
            HookNotice::Text(_) | HookNotice::Urgent(_) => self
                .is_broken_event()
                .then(|| self.body.to_hex().to_string()),
            HookNotice::Alerts { dedup_key, .. } => dedup_key.clone(),
            HookNotice::OtherEvent(event) => Some(event.dedup_key.clone()),
        }
    }

    fn is_broken_event(&self) -> bool {
        matches!(
            self.broken,
            Some(BrokenJson::Trigger | BrokenJson::OtherEvent)
        )
    }
}

/// Handles `POST /hook/TOKEN`, and Mattermost's `/hooks/TOKEN`. Like Slack, it responds in plain text: `ok`, or an
/// error message. An event of PagerDuty's API gets that API's answer.
pub async fn receive(
    State(app): State<Arc<App>>,
    Path(token): Path<String>,
    uri: Uri,
    Extension(caller): Extension<Caller>,
    headers: HeaderMap,
    body: Body,
) -> Response<Body> {
    let markup = if uri.path().starts_with("/hooks/") {
        Markup::Mattermost
    } else {
        Markup::Slack
    };
    let delivered = async {
        // The token is checked before a large body is read, so that only a hook's own senders can use up the budget.
        let mut upload = Upload::begin(&headers, body, app.tuning.body).await?;
        let hook =
            Hook::sign_in(&app, &caller, &token, PagingOptions::of_query(uri.query())?).await?;
        let bots = hook.bots.clone();
        let read =
            move |headers: &HeaderMap, text: String| formats::read(headers, text, markup, &bots);
        let post = upload.finish(&app.hooks.budget, read).await?;
        let dedup_key = post.dedup_key();
        // A sender tries again after an error, and would page each time.
        let is_rejected = post.is_broken_event() && !hook.paged.pages_for_text(&post);
        hook.deliver(&headers, post).await?;
        if is_rejected {
            let message = "this event is not valid JSON, so the room shows it only as text";
            return Err(HttpError::new(ErrorCode::BadFrame, message));
        }
        Ok::<_, HttpError>(dedup_key)
    };
    // Clients of Discord add `wait`, and then parse the answer.
    let wants_json = uri
        .query()
        .is_some_and(|query| query.split('&').any(|pair| pair.starts_with("wait=")));
    match delivered.await {
        // Zabbix requires exactly this status, and `"status":"success"`.
        Ok(Some(key)) => {
            let body = json!({"status": "success", "message": "Event processed", "dedup_key": key});
            json_response(StatusCode::ACCEPTED, body.to_string())
        }
        Ok(None) if wants_json => json_response(StatusCode::OK, r#"{"ok":true}"#.to_owned()),
        Ok(None) => "ok".into_response(),
        Err(error) => error.into_text_response(),
    }
}
