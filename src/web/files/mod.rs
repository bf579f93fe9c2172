//! `/files/`: passes uploads and downloads on to a node, each over a connection of its own. The bridge stores nothing,
//! and the node decides who may do what.

pub(super) mod for_apps;
pub(super) mod metrics;
pub(super) mod over_ssh;
mod send;
mod sign_in;

use std::io;
use std::sync::{Arc, Mutex};

use axum::Extension;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::request::Parts;
use axum::http::{HeaderName, HeaderValue, Method, Response, header};
use chat_client::files::{ByteStream, FileConnection};
use chat_common::lock::lock;
use chat_common::starttls::cluster_fingerprint;
use chat_gateway::switchboard::LinkState;
use chat_protocol::ErrorCode;
use chat_protocol::accounts::APP_TOKEN_PREFIX;
use chat_protocol::cluster_secret::Secret;
use chat_protocol::files::{SECURE_HEADER, WEB_URL_HEADER};
use futures_util::{StreamExt, TryStreamExt, stream};

use super::app::App;
use super::http_error::HttpError;
use super::poll::authorization_bearer;
use super::trusted_proxies::Caller;

/// The headers of a client that the node gets.
const PASSED_ON: [HeaderName; 5] = [
    header::AUTHORIZATION,
    header::COOKIE,
    header::RANGE,
    header::IF_RANGE,
    header::IF_NONE_MATCH,
];

/// The keys that the bridge needs to open a connection for files.
#[derive(Clone)]
pub struct FileKeys {
    /// The fingerprint of the nodes' TLS key.
    nodes: String,
    bridge: String,
}

impl FileKeys {
    pub fn of(secret: &Secret) -> Option<FileKeys> {
        Some(FileKeys {
            nodes: cluster_fingerprint(secret).ok()?,
            bridge: secret.files_key().to_hex().to_string(),
        })
    }
}

impl std::fmt::Debug for FileKeys {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("FileKeys(…)")
    }
}

/// A client's request. The body stays in it until a node accepts the upload.
struct FileRequest {
    app: Arc<App>,
    caller: Caller,
    head: Parts,
    body: Arc<Mutex<Option<Body>>>,
}

pub async fn handle(
    State(app): State<Arc<App>>,
    Extension(caller): Extension<Caller>,
    request: Request,
) -> Result<Response<Body>, HttpError> {
    let (head, body) = request.into_parts();
    if authorization_bearer(&head.headers).is_some_and(|token| token.starts_with(APP_TOKEN_PREFIX))
    {
        app.check_proxy(&caller)?;
    }
    let body = Arc::new(Mutex::new(Some(body)));
    let mut request = FileRequest {
        app,
        caller,
        head,
        body,
    };
    if request.head.method == Method::PUT {
        return send::upload(&mut request).await;
    }
    if let Some(script) = sign_in::script(&request.head) {
        return Ok(script);
    }
    let answer = request.pass_on().await?;
    Ok(sign_in::in_place_of_refusal(&request.head, answer))
}

impl FileRequest {
    async fn pass_on(&self) -> Result<Response<Body>, HttpError> {
        self.pass_on_to(node_addresses(&self.app)).await
    }

    /// Sends the request to the first of these nodes that answers.
    async fn pass_on_to(&self, nodes: Vec<String>) -> Result<Response<Body>, HttpError> {
        let mut request = axum::http::Request::new(());
        *request.method_mut() = self.head.method.clone();
        if let Some(target) = self.head.uri.path_and_query() {
            *request.uri_mut() = target.clone().into();
        }
        let headers = request.headers_mut();
        for name in PASSED_ON {
            for value in self.head.headers.get_all(&name) {
                headers.append(name.clone(), value.clone());
            }
        }
        let is_secure = self.app.is_secure(&self.caller);
        for (name, value) in [
            (
                "authorization",
                authorization_bearer(&self.head.headers).map(|token| format!("Bearer {token}")),
            ),
            ("x-forwarded-for", Some(self.caller.address.to_string())),
            (
                WEB_URL_HEADER,
                self.app.web_url_of(&self.caller, &self.head.headers),
            ),
            (SECURE_HEADER, is_secure.then(|| "true".to_owned())),
        ] {
            if let Some(value) = value.and_then(|value| HeaderValue::try_from(value).ok()) {
                headers.insert(name, value);
            }
        }
        let mut body = None;
        if self.head.method == Method::PUT
            && let Some(length) = self.head.headers.get(header::CONTENT_LENGTH)
        {
            headers.insert(header::CONTENT_LENGTH, length.clone());
            body = Some(self.body_stream());
        } else if self.head.method == Method::PUT {
            let message = "an upload needs `Content-Length`: send a file, not a pipe";
            let error = HttpError::new(ErrorCode::BadFrame, message);
            return Err(error.with_status(axum::http::StatusCode::LENGTH_REQUIRED));
        }
        let answer = connect_to(&self.app, nodes)
            .await?
            .send(request, body)
            .await;
        let mut answer = answer.map_err(|error| unavailable(&error))?;
        answer.headers_mut().remove(header::CONNECTION);
        Ok(answer.map(Body::new))
    }

    fn body_stream(&self) -> ByteStream {
        let body = Arc::clone(&self.body);
        let taken = async move { lock(&body).take().unwrap_or_default().into_data_stream() };
        let bytes = stream::once(taken).flatten();
        bytes.map_err(io::Error::other).boxed()
    }
}

/// Connects to the linked node, or to another one if that is too old or does not answer.
async fn connect(app: &App) -> Result<FileConnection, HttpError> {
    connect_to(app, node_addresses(app)).await
}

/// The linked node comes first.
fn node_addresses(app: &App) -> Vec<String> {
    let mut addresses = app.gateway.nodes.all();
    let link = app.gateway.switchboard.link.borrow().clone();
    if let LinkState::Up { address, .. } = link {
        addresses.sort_by_key(|other| *other != address);
    }
    addresses
}

async fn connect_to(app: &App, addresses: Vec<String>) -> Result<FileConnection, HttpError> {
    let keys = app.file_keys.as_ref();
    let keys = keys.ok_or_else(|| unavailable(&"the bridge has no key for them"))?;
    let mut reason = "the bridge knows no node".to_owned();
    for address in addresses {
        let key = Some(keys.bridge.clone());
        match FileConnection::to_node(&address, Some(&keys.nodes), key).await {
            Ok(connection) => return Ok(connection),
            Err(error) => reason = error.to_string(),
        }
    }
    Err(unavailable(&reason))
}

fn unavailable(reason: &dyn std::fmt::Display) -> HttpError {
    let message = format!("no node serves files now: {reason}");
    HttpError::new(ErrorCode::Unavailable, message)
}
