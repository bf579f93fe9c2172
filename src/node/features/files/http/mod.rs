//! The HTTP requests about files, which clients and bridges send over a connection of their own.
//!
//! `access` says who asks and what they may do; `upload`, `download` and `pass` are the routes. `export` is for
//! the operator's socket.

mod access;
mod download;
mod pass;
mod upload;

use std::io;
use std::net::IpAddr;
use std::sync::Arc;

use bytes::Bytes;
use chat_protocol::files::{FIGURES_PATH, SECURE_HEADER, WEB_URL_HEADER};
use chat_protocol::public_url::PublicUrl;
use chat_protocol::server::ErrorFrame;
use chat_protocol::{ErrorCode, Refusal, ServerFrame};
use http::header::{self, AsHeaderName, HeaderName, HeaderValue};
use http::request::Parts;
use http::{Method, Request, Response, StatusCode};
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt, Full};
use hyper::body::Incoming;

use crate::shared::{Shared, health_reports};

type FileResponse = Response<UnsyncBoxBody<Bytes, io::Error>>;

/// The other end of a connection for files.
#[derive(Clone, Copy, Debug)]
pub(crate) enum FileClient {
    Direct {
        address: IpAddr,
        /// Whether nobody can eavesdrop on the connection.
        is_secure: bool,
    },
    /// A bridge, whose headers describe its own client.
    Bridge,
}

/// A request without its body.
struct FileRequest {
    shared: Arc<Shared>,
    client: FileClient,
    head: Parts,
}

pub(crate) async fn respond(
    shared: Arc<Shared>,
    client: FileClient,
    request: Request<Incoming>,
) -> FileResponse {
    let (head, body) = request.into_parts();
    let request = FileRequest {
        shared,
        client,
        head,
    };
    route(&request, body).await.unwrap_or_else(|refusal| {
        request.shared.metrics.refusals.inc();
        refused(refusal)
    })
}

async fn route(request: &FileRequest, body: Incoming) -> Result<FileResponse, Refusal> {
    if matches!(request.client, FileClient::Bridge) && request.head.uri.path() == FIGURES_PATH {
        let figures =
            serde_json::json!(health_reports::extra_figures_of_all(&request.shared).await);
        return Ok(json_response(StatusCode::OK, figures.to_string()));
    }
    request.shared.wait_until_current().await?;
    let path = request.head.uri.path().strip_prefix("/files/");
    match (&request.head.method, path) {
        (&Method::PUT, Some(name)) => upload::upload(request, name, body).await,
        (&Method::GET | &Method::HEAD, Some(path)) => download::download(request, path).await,
        (&Method::POST, Some("pass")) => pass::set(request),
        (&Method::DELETE, Some("pass")) => Ok(pass::clear(request)),
        _ => {
            let message = "a file is stored with PUT /files/NAME, and read with GET of its link";
            let mut response = refused(Refusal::new(ErrorCode::BadFrame, message));
            *response.status_mut() = StatusCode::METHOD_NOT_ALLOWED;
            set_header(&mut response, header::ALLOW, "GET, HEAD, PUT");
            Ok(response)
        }
    }
}

impl FileRequest {
    fn header(&self, name: impl AsHeaderName) -> Option<&str> {
        self.head.headers.get(name)?.to_str().ok()
    }

    fn query(&self) -> form_urlencoded::Parse<'_> {
        form_urlencoded::parse(self.head.uri.query().unwrap_or_default().as_bytes())
    }

    fn address(&self) -> IpAddr {
        match self.client {
            FileClient::Direct { address, .. } => address,
            FileClient::Bridge => {
                let address = self.header("x-forwarded-for");
                let address = address.and_then(|address| address.parse().ok());
                address.unwrap_or(IpAddr::from([0; 4]))
            }
        }
    }

    fn is_secure(&self) -> bool {
        match self.client {
            FileClient::Direct { is_secure, .. } => is_secure,
            FileClient::Bridge => self.header(SECURE_HEADER).is_some(),
        }
    }

    /// Returns the address at which the bridge was asked.
    fn web_url(&self) -> Option<PublicUrl> {
        match self.client {
            FileClient::Direct { .. } => None,
            FileClient::Bridge => self.header(WEB_URL_HEADER)?.parse().ok(),
        }
    }
}

fn response(status: StatusCode, body: impl Into<Bytes>) -> FileResponse {
    let body = Full::new(body.into()).map_err(io::Error::other);
    let mut response = Response::new(body.boxed_unsync());
    *response.status_mut() = status;
    response
}

fn json_response(status: StatusCode, json: impl Into<Bytes>) -> FileResponse {
    let mut response = response(status, json);
    let media_type = "application/json; charset=utf-8";
    set_header(&mut response, header::CONTENT_TYPE, media_type);
    set_header(&mut response, header::CACHE_CONTROL, "no-store");
    response
}

fn refused(refusal: Refusal) -> FileResponse {
    let status = match refusal.code {
        ErrorCode::LineTooLong => StatusCode::PAYLOAD_TOO_LARGE,
        ErrorCode::NotJoined | ErrorCode::BadToken => StatusCode::UNAUTHORIZED,
        ErrorCode::Forbidden => StatusCode::FORBIDDEN,
        ErrorCode::NoSuchRoom | ErrorCode::NoSuchMessage | ErrorCode::NoSuchUser => {
            StatusCode::NOT_FOUND
        }
        ErrorCode::RateLimited => StatusCode::TOO_MANY_REQUESTS,
        ErrorCode::Unavailable => StatusCode::SERVICE_UNAVAILABLE,
        ErrorCode::Internal => StatusCode::INTERNAL_SERVER_ERROR,
        _ => StatusCode::BAD_REQUEST,
    };
    let retry_after_ms = refusal.retry_after_ms;
    let frame = ServerFrame::Error(ErrorFrame::from(refusal));
    let mut response = json_response(status, frame.encode());
    if let Some(ms) = retry_after_ms {
        let seconds = ms.div_ceil(1000).max(1).to_string();
        set_header(&mut response, header::RETRY_AFTER, &seconds);
    }
    if status == StatusCode::UNAUTHORIZED {
        set_header(&mut response, header::WWW_AUTHENTICATE, "Bearer");
    }
    response
}

fn set_header(response: &mut FileResponse, name: HeaderName, value: &str) {
    let value = HeaderValue::from_str(value).expect("the node writes headers in printable ASCII");
    response.headers_mut().insert(name, value);
}
