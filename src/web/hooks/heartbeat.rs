//! `/hook/TOKEN/alive`, by `GET`, `HEAD` or `POST`: records that the app's sender is running. It posts nothing.

use std::sync::Arc;

use axum::Extension;
use axum::body::Body;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, Response, header};
use axum::response::IntoResponse;
use chat_protocol::{ErrorCode, request};

use super::intake::{Budget, Upload};
use crate::app::App;
use crate::app_session::{AppSession, Presence};
use crate::http_error::HttpError;
use crate::trusted_proxies::Caller;

/// Parts of the `User-Agent` of programs that fetch a pasted link for its preview. iMessage calls itself
/// `facebookexternalhit`, Teams `SkypeUriPreview`, and Signal `WhatsApp`.
const LINK_PREVIEWERS: [&str; 9] = [
    "Discordbot",
    "facebookexternalhit",
    "LinkedInBot",
    "Mattermost-Bot",
    "SkypeUriPreview",
    "Slackbot",
    "TelegramBot",
    "Twitterbot",
    "WhatsApp",
];

#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct Report {
    status: String,
    event_action: String,
}

pub async fn receive(
    State(app): State<Arc<App>>,
    Path(token): Path<String>,
    Extension(caller): Extension<Caller>,
    headers: HeaderMap,
    body: Body,
) -> Response<Body> {
    let recorded = async {
        let upload = Upload::begin(&headers, body, app.tuning.body).await;
        let session = AppSession::sign_in(&app, &caller, &token, Presence::Hidden).await?;
        if is_visit(&headers) {
            let message = "not counted as a heartbeat: a browser or a link preview has opened this URL; \
                           let the monitored job fetch it, for example with curl";
            return Err(HttpError::new(ErrorCode::Forbidden, message));
        }
        let is_beat = match upload {
            Ok(upload) => !is_resolved_report(upload, &app.hooks.budget).await,
            Err(_) => true,
        };
        if is_beat {
            session.ask(request::Alive {}).await?;
        }
        // A proxy must not answer the next `GET` from its cache.
        Ok(([(header::CACHE_CONTROL, "no-store")], "ok").into_response())
    };
    recorded.await.unwrap_or_else(HttpError::into_text_response)
}

/// Returns whether somebody has opened or pasted the link. Monitors may call themselves Mozilla, and Node's `fetch` sends
/// `Sec-Fetch-Mode: cors`, so neither is a sign of that.
fn is_visit(headers: &HeaderMap) -> bool {
    let text = |name: &str| {
        let value = headers.get(name).and_then(|value| value.to_str().ok());
        value.unwrap_or_default()
    };
    let agent = text("user-agent");
    text("sec-fetch-mode") == "navigate" || LINK_PREVIEWERS.iter().any(|name| agent.contains(name))
}

/// Alertmanager reports its watchdog as resolved when Prometheus has died. A body that cannot be read is no such report.
async fn is_resolved_report(mut upload: Upload<'_>, budget: &Budget) -> bool {
    let read = |_: &HeaderMap, text: String| {
        Ok(serde_json::from_str(&text).is_ok_and(|report: Report| {
            report.status == "resolved" || report.event_action == "resolve"
        }))
    };
    let is_resolved = upload.finish(budget, read).await;
    upload.discard_rest().await;
    is_resolved.unwrap_or(false)
}
