//! Builds the request for an ntfy server.

use bytes::Bytes;
use chat_common::outbound::{self, BoxError, Destination};
use http::Request;
use http::header::CONTENT_TYPE;
use serde_json::json;

use super::Sending;
use crate::features::notifications::content::Content;

/// The title and the link go into the query, because headers cannot carry all names.
pub fn request(
    destination: &mut Destination,
    token: Option<&str>,
    sending: &Sending<'_>,
) -> Result<Request<Bytes>, BoxError> {
    let alert = sending.content.alert(sending.target.text);
    let title = alert.body.as_ref().map(|_| ("title", alert.title.clone()));
    let click = sending.link(&alert).map(|link| ("click", link));
    let priority = match sending.content {
        content if content.is_urgent() => Some(("priority", "5".to_owned())),
        Content::Resolved(_) => Some(("priority", "2".to_owned())),
        _ => None,
    };
    let actions = button(sending).map(|button| ("actions", button));
    for (name, value) in [title, click, priority, actions].into_iter().flatten() {
        destination.url.query_pairs_mut().append_pair(name, &value);
    }
    if let Some(token) = token {
        destination.login = Some(format!("Bearer {token}"));
    }
    let request = outbound::post(destination).header(CONTENT_TYPE, "text/plain; charset=utf-8");
    Ok(request.body(alert.body.unwrap_or(alert.title).into())?)
}

/// The button does not set `clear`: on Android, a notification that the app removes leaves its alarm ringing.
fn button(sending: &Sending<'_>) -> Option<String> {
    let url = format!("{}ack", sending.web_url.as_ref()?);
    let token = sending.ack_token.as_ref()?;
    let action = json!({"action": "http", "label": "Acknowledge", "method": "POST", "url": url, "body": token});
    Some(json!([action]).to_string())
}
