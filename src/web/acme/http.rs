//! Carries the requests of `instant-acme` over our own HTTP client.

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::{Duration, SystemTime};

use bytes::Bytes;
use chat_common::outbound::{self, BoxError};
use futures_util::future::BoxFuture;
use http::header::CONTENT_TYPE;
use http::{Method, Request, Response, StatusCode};
use http_body_util::BodyExt;
use instant_acme::{BodyWrapper, BytesResponse, Error, HttpClient};

use super::settings::is_private;

/// An authority sheds load by 503. The request is repeated this often, if the authority asks for a short pause or none.
const BUSY_RETRIES: u32 = 3;
const BUSY_PAUSE: Duration = Duration::from_secs(2);
const BUSY_PAUSE_MAX: Duration = Duration::from_secs(30);

/// The client for one order. Clones share what the authority has asked for.
#[derive(Clone, Default)]
pub(super) struct Http {
    asked_pause_s: Arc<AtomicI64>,
}

impl Http {
    /// Returns the `Retry-After` of the last refusal, or 0. The library's errors leave it out.
    pub fn asked_pause_s(&self) -> i64 {
        self.asked_pause_s.load(Ordering::Relaxed)
    }

    async fn send(self, request: Request<BodyWrapper<Bytes>>) -> Result<BytesResponse, BoxError> {
        let (head, body) = request.into_parts();
        let url = head.uri.to_string();
        let is_post = head.method == Method::POST;
        if !is_private(&url.parse()?) {
            return Err(
                format!("the certificate authority names {url}, which is not https").into(),
            );
        }
        let request = Request::from_parts(head, body.collect().await?.to_bytes());
        let response = fetch_patiently(request).await;
        let response = response.map_err(|error| format!("{url} cannot be reached: {error}"))?;
        let (parts, body) = response.into_parts();
        let status = parts.status;
        if [
            StatusCode::TOO_MANY_REQUESTS,
            StatusCode::SERVICE_UNAVAILABLE,
        ]
        .contains(&status)
        {
            let asked = outbound::retry_after(&parts.headers, SystemTime::now());
            let asked_s = i64::try_from(asked.unwrap_or_default().as_secs()).unwrap_or(i64::MAX);
            self.asked_pause_s.store(asked_s, Ordering::Relaxed);
        }
        // The library reads a refusal only as ACME's problem document, and only in the answer to a POST.
        let kind = parts.headers.get(CONTENT_TYPE);
        let is_problem =
            kind.is_some_and(|kind| kind.as_bytes().starts_with(b"application/problem+json"));
        if status.is_success() || (is_post && is_problem) {
            let body = Box::new(body);
            return Ok(BytesResponse { parts, body });
        }
        Err(format!("{url} answers {status}").into())
    }
}

/// If the authority has used up the request's nonce, it says so, and the library signs the request again.
async fn fetch_patiently(request: Request<Bytes>) -> Result<Response<Bytes>, BoxError> {
    for _ in 0..BUSY_RETRIES {
        let response = outbound::fetch(request.clone()).await?;
        let pause =
            outbound::retry_after(response.headers(), SystemTime::now()).unwrap_or(BUSY_PAUSE);
        if response.status() != StatusCode::SERVICE_UNAVAILABLE || pause > BUSY_PAUSE_MAX {
            return Ok(response);
        }
        tokio::time::sleep(pause).await;
    }
    outbound::fetch(request).await
}

impl HttpClient for Http {
    fn request(
        &self,
        request: Request<BodyWrapper<Bytes>>,
    ) -> BoxFuture<'static, Result<BytesResponse, Error>> {
        let sending = self.clone().send(request);
        Box::pin(async move { sending.await.map_err(Error::Other) })
    }
}
