//! `POST /hook/TOKEN/alive`: records that the app's sender is running. It posts nothing.

use std::sync::Arc;

use axum::Extension;
use axum::body::Body;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, Response};
use axum::response::IntoResponse;
use chat_protocol::request;

use super::intake::Upload;
use crate::app::App;
use crate::app_session::{AppSession, Presence};
use crate::http_error::HttpError;
use crate::trusted_proxies::Caller;

#[derive(serde::Deserialize)]
struct Report {
    status: String,
}

pub async fn receive(
    State(app): State<Arc<App>>,
    Path(token): Path<String>,
    Extension(caller): Extension<Caller>,
    headers: HeaderMap,
    body: Body,
) -> Response<Body> {
    let recorded = async {
        let upload = Upload::begin(&headers, body, app.tuning.body).await?;
        let session = AppSession::sign_in(&app, &caller, &token, Presence::Hidden).await?;
        // Alertmanager reports its watchdog as resolved when Prometheus has died.
        let is_resolved = |_: &HeaderMap, text: String| {
            Ok(serde_json::from_str(&text).is_ok_and(|report: Report| report.status == "resolved"))
        };
        if !upload.finish(&app.hooks.budget, is_resolved).await? {
            session.ask(request::Alive {}).await?;
        }
        Ok("ok".into_response())
    };
    recorded.await.unwrap_or_else(HttpError::into_text_response)
}
