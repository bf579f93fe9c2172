//! Builds the request for an ntfy server.

use bytes::Bytes;
use chat_common::outbound::{self, BoxError, Destination};
use http::Request;
use http::header::CONTENT_TYPE;

use super::content::Content;
use super::delivery::Sending;

/// The title and the link go into the query, because headers cannot carry all names.
pub fn request(
    destination: &mut Destination,
    token: Option<&str>,
    sending: &Sending<'_>,
) -> Result<Request<Bytes>, BoxError> {
    let alert = sending.content.alert(sending.target.text);
    let title = alert.body.as_ref().map(|_| ("title", alert.title.clone()));
    let click = sending
        .web_url
        .as_ref()
        .map(|web_url| ("click", alert.link(web_url)));
    let priority = match sending.content {
        Content::Urgent(_) => Some(("priority", "5".to_owned())),
        Content::Resolved(_) => Some(("priority", "2".to_owned())),
        _ => None,
    };
    for (name, value) in title.into_iter().chain(click).chain(priority) {
        destination.url.query_pairs_mut().append_pair(name, &value);
    }
    if let Some(token) = token {
        destination.login = Some(format!("Bearer {token}"));
    }
    let request = outbound::post(destination).header(CONTENT_TYPE, "text/plain; charset=utf-8");
    Ok(request.body(alert.body.unwrap_or(alert.title).into())?)
}
