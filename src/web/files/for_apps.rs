//! The uploads of Slack's API, which stores a file in one call and sends it in another, perhaps at another bridge.

use std::sync::{Arc, Mutex};

use axum::body::{Body, to_bytes};
use axum::http::{HeaderMap, Request, header};
use chat_protocol::ErrorCode;
use chat_protocol::files::{FileName, FilesAnswer};
use chat_protocol::limits::LINE_BYTES_MAX;

use super::{FileRequest, node_addresses, unavailable};
use crate::app::App;
use crate::http_error::HttpError;
use crate::send::error_to_result;
use crate::trusted_proxies::Caller;

/// The file of the message that an app will send with `nonce`.
pub struct AppUpload<'a> {
    pub app: &'a Arc<App>,
    pub caller: Caller,
    /// Of the app's own request.
    pub headers: &'a HeaderMap,
    pub token: &'a str,
    pub room: &'a str,
    pub nonce: &'a str,
    pub name: &'a FileName,
}

impl AppUpload<'_> {
    /// Checks that a file of this size would be taken now.
    pub async fn check(&self, size: u64) -> Result<(), HttpError> {
        let query = format!("&check={size}");
        self.put(&query, 0, Body::empty(), node_addresses(self.app))
            .await
            .map(drop)
    }

    pub async fn store(&self, size: u64, body: Body) -> Result<(), HttpError> {
        self.put("", size, body, node_addresses(self.app))
            .await
            .map(drop)
    }

    /// Returns the stored file's link as Markdown. Until its message is sent, only some nodes know of the file.
    pub async fn link(&self) -> Result<String, HttpError> {
        let mut failure = HttpError::new(ErrorCode::NoSuchMessage, "this file was not uploaded");
        for node in node_addresses(self.app) {
            match self.put("&stored=true", 0, Body::empty(), vec![node]).await {
                Ok(answer)
                    if let Ok(FilesAnswer::File { link, .. }) = serde_json::from_str(&answer) =>
                {
                    return Ok(link);
                }
                Ok(_) => failure = unavailable(&"the node sent an unexpected answer"),
                Err(error) if error.refusal().code == ErrorCode::NoSuchMessage => {}
                Err(error) if error.refusal().code == ErrorCode::Forbidden => return Err(error),
                Err(error) => failure = error,
            }
        }
        Err(failure)
    }

    async fn put(
        &self,
        query: &str,
        size: u64,
        body: Body,
        nodes: Vec<String>,
    ) -> Result<String, HttpError> {
        let room = String::from_iter(form_urlencoded::byte_serialize(self.room.as_bytes()));
        let target = format!(
            "/files/{}?room={room}&nonce={}{query}",
            self.name.encoded(),
            self.nonce
        );
        let mut request = Request::put(target)
            .header(header::AUTHORIZATION, format!("Bearer {}", self.token))
            .header(header::CONTENT_LENGTH, size);
        if let Some(host) = self.headers.get(header::HOST) {
            request = request.header(header::HOST, host);
        }
        let request = FileRequest {
            app: Arc::clone(self.app),
            caller: self.caller,
            head: request
                .body(())
                .map_err(|error| unavailable(&error))?
                .into_parts()
                .0,
            body: Arc::new(Mutex::new(Some(body))),
        };
        let answer = to_bytes(request.pass_on_to(nodes).await?.into_body(), LINE_BYTES_MAX).await;
        let answer = answer.map_err(|error| unavailable(&error))?;
        error_to_result(String::from_utf8_lossy(&answer).into_owned())
    }
}
