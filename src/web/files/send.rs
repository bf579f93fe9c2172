//! `PUT /files/NAME?send=true`: stores a file and sends its message in one call, for scripts.

use std::collections::BTreeMap;

use axum::body::{Body, to_bytes};
use axum::http::{HeaderValue, Response, StatusCode, header};
use chat_client::connection::new_nonce;
use chat_gateway::switchboard::add_field;
use chat_protocol::files::FilesAnswer;
use chat_protocol::limits::LINE_BYTES_MAX;
use chat_protocol::{ErrorCode, Refusal};
use serde_json::json;

use super::{FileRequest, unavailable};
use crate::http_error::HttpError;
use crate::one_shot_send::{guest_token, send_one_shot};
use crate::poll::authorization_bearer;
use crate::router::frames_response;

pub(super) async fn upload(request: &mut FileRequest) -> Result<Response<Body>, HttpError> {
    let query = request.head.uri.query().unwrap_or_default();
    let mut query: BTreeMap<String, String> = form_urlencoded::parse(query.as_bytes())
        .into_owned()
        .collect();
    match query.remove("send").as_deref() {
        Some("true") => upload_and_send(request, query).await,
        None | Some("false") => {
            set_query(request, &query)?;
            request.pass_on().await
        }
        Some(_) => Err(Refusal::field("send", "is true or false").into()),
    }
}

async fn upload_and_send(
    request: &mut FileRequest,
    mut query: BTreeMap<String, String>,
) -> Result<Response<Body>, HttpError> {
    let [text, name, reply_to] = ["text", "name", "reply_to"].map(|key| query.remove(key));
    let nonce = query.entry("nonce".to_owned());
    let nonce = nonce.or_insert_with(|| new_nonce().to_string()).clone();
    set_query(request, &query)?;
    let token = match (authorization_bearer(&request.head.headers), name) {
        (Some(token), _) => token.to_owned(),
        (None, Some(name)) => guest_token(&request.app, &request.caller, name).await?,
        (None, None) => {
            let message = "say who sends: a token in `Authorization: Bearer`, or name=NAME";
            return Err(HttpError::new(ErrorCode::NotJoined, message));
        }
    };
    let bearer = HeaderValue::try_from(format!("Bearer {token}"));
    let bearer = bearer.map_err(|error| unavailable(&error))?;
    request.head.headers.insert(header::AUTHORIZATION, bearer);
    let stored = request.pass_on().await?;
    if stored.status() != StatusCode::CREATED {
        return Ok(stored);
    }
    let stored = to_bytes(stored.into_body(), LINE_BYTES_MAX).await;
    let stored =
        String::from_utf8_lossy(&stored.map_err(|error| unavailable(&error))?).into_owned();
    let Ok(FilesAnswer::File { link, .. }) = serde_json::from_str(&stored) else {
        return Err(unavailable(&"the node sent an unexpected answer"));
    };
    let text = match text.as_deref().map(str::trim_end) {
        None | Some("") => link,
        Some(text) => format!("{text}\n{link}"),
    };
    let call =
        json!({"room": query.get("room"), "text": text, "nonce": nonce, "reply_to": reply_to});
    let call = call.to_string();
    let mut frames = send_one_shot(&request.app, &request.caller, Some(&token), &call).await?;
    if let Some(sent) = frames.last_mut() {
        *sent = add_field(sent, "file", stored.trim_end());
    }
    Ok(frames_response(frames.iter().map(String::as_str), None))
}

fn set_query(request: &mut FileRequest, query: &BTreeMap<String, String>) -> Result<(), HttpError> {
    let mut encoded = form_urlencoded::Serializer::new(String::new());
    let query = encoded.extend_pairs(query).finish();
    let uri = format!("{}?{query}", request.head.uri.path()).parse();
    request.head.uri =
        uri.map_err(|_| HttpError::new(ErrorCode::BadFrame, "the address is too long"))?;
    Ok(())
}
