//! The routes of the web bridge. For all of them, the web bridge checks `Host` and `Origin`, and adds the same security
//! headers to the responses.

use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::{
    HeaderMap, HeaderName, HeaderValue, Method, Response, StatusCode, Version, header,
};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::IntoResponse;
use axum::routing::{any, get, post};
use chat_protocol::ErrorCode;

use super::app::App;
use super::base_path::BasePath;
use super::http_error::{HttpError, json_response};
use super::location_header::location;
use super::trusted_proxies::Caller;
use super::{
    ack, addresses, assets, calendar, files, health, hooks, metrics, poll, send, signon, slack_api,
    ws,
};

/// The web app may load only its own files, and no web page may show it in a frame.
pub const CONTENT_SECURITY_POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; \
    img-src 'self' data: blob:; media-src 'self'; font-src 'self'; connect-src 'self'; manifest-src 'self'; \
    base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/// The headers of every response. `Strict-Transport-Security` is not among them: browsers would apply it to every port
/// of the host, and keep it after the operator has turned https off.
const SECURITY_HEADERS: [(HeaderName, &str); 5] = [
    (header::CONTENT_SECURITY_POLICY, CONTENT_SECURITY_POLICY),
    (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    (header::REFERRER_POLICY, "no-referrer"),
    (header::X_FRAME_OPTIONS, "DENY"),
    (
        HeaderName::from_static("permissions-policy"),
        "camera=(), geolocation=(), microphone=()",
    ),
];

/// Denies cross-origin pages access to the web app's `window`, which they would otherwise get through `window.open`
/// or `window.opener`.
const OPENER_POLICY: (HeaderName, &str) = (
    HeaderName::from_static("cross-origin-opener-policy"),
    "same-origin",
);

/// The web bridge sends [`OPENER_POLICY`] only if the request has this header. Browsers send the header only in a
/// secure context (https or localhost); in any other context they ignore the policy and print a warning. The web
/// bridge's own scheme would be no reliable test, because a proxy may terminate TLS.
const SEC_FETCH_DEST: HeaderName = HeaderName::from_static("sec-fetch-dest");

/// How long a browser may cache the result of a preflight request, in seconds.
const PREFLIGHT_SECONDS: &str = "600";

pub fn router(app: Arc<App>) -> Router {
    let heartbeat = || get(hooks::heartbeat::receive).post(hooks::heartbeat::receive);
    Router::new()
        .route("/ws", get(ws::upgrade))
        .route("/send", post(send::send))
        .route("/poll", get(poll::poll))
        .route("/hook/{token}", post(hooks::receive))
        // Clients of Mattermost build this path themselves.
        .route("/hooks/{token}", post(hooks::receive))
        .route("/hook/{token}/alive", heartbeat())
        .route("/hooks/{token}/alive", heartbeat())
        .route("/ack", post(ack::acknowledge))
        .route("/snooze", post(ack::snooze))
        .route("/calendar/{file}", get(calendar::serve))
        .route("/files/{*path}", any(files::handle))
        .route("/bridge", get(addresses::describe))
        .route("/health", get(health::health))
        .route("/ready", get(health::ready))
        .route("/metrics", get(metrics::metrics))
        .route("/ssh-key", get(ssh_host_key))
        .merge(signon::routes::routes())
        .merge(slack_api::routes())
        .fallback(serve_file)
        .method_not_allowed_fallback(method_not_allowed)
        .layer(from_fn_with_state(Arc::clone(&app), check_request))
        .with_state(app)
}

/// Returns the routes of a node's metrics port. Browsers do not use it, so it accepts any `Host`.
pub fn metrics_router(app: Arc<App>) -> Router {
    Router::new()
        .route("/health", get(health::health))
        .route("/ready", get(health::ready))
        .route("/metrics", get(metrics::cluster_metrics))
        .with_state(app)
}

/// Serves the public host key of the SSH server, for `known_hosts`.
async fn ssh_host_key(State(app): State<Arc<App>>) -> Result<String, HttpError> {
    let line = app.ssh_host_key.as_ref().map(|key| format!("{key}\n"));
    line.ok_or_else(|| {
        let message = "this bridge has no SSH server; --ssh turns it on";
        HttpError::new(ErrorCode::BadFrame, message).with_status(StatusCode::NOT_FOUND)
    })
}

/// Serves a file of the web app.
async fn serve_file(State(app): State<Arc<App>>, request: Request) -> Response<Body> {
    if !matches!(*request.method(), Method::GET | Method::HEAD) {
        let refused = method_not_allowed().await;
        return refused
            .with_header(header::ALLOW, "GET, HEAD")
            .into_response();
    }
    if let Some(answer) = app.assets.named_manifest(request.uri()) {
        return answer;
    }
    let path = request.uri().path();
    let file = if assets::is_index(path) {
        addresses::web_app(&app, request.headers())
    } else {
        app.assets.get(path, request.headers())
    };
    if let Some(answer) = file {
        return answer;
    }
    match &app.base_path {
        Some(base) if base.lacks_slash(path) => {
            let to = [(header::LOCATION, base.to_string())];
            (StatusCode::PERMANENT_REDIRECT, to).into_response()
        }
        Some(_) | None => HttpError::new(ErrorCode::BadFrame, not_found_message(path))
            .with_status(StatusCode::NOT_FOUND)
            .into_response(),
    }
}

/// Returns the message for an unknown path, with advice in case a proxy serves the web app there.
fn not_found_message(path: &str) -> String {
    let nothing = "there is nothing at this address";
    if path.starts_with("/assets/") {
        return format!(
            "{nothing}: the web app has a different version than this bridge; reload it"
        );
    }
    // The first segment of the path: `chat` for `/chat` and for `/chat/ws`.
    let folder = path.split('/').nth(1).unwrap_or_default();
    match folder.parse::<BasePath>() {
        Ok(base) if !folder.contains('.') => format!(
            "{nothing}; if a proxy serves the web app below {base}, start the bridge with --base-path {base}"
        ),
        Ok(_) | Err(_) => nothing.to_owned(),
    }
}

async fn method_not_allowed() -> HttpError {
    let message = "this URL does not accept this HTTP method";
    HttpError::new(ErrorCode::BadFrame, message).with_status(StatusCode::METHOD_NOT_ALLOWED)
}

/// Checks the `Host` and `Origin` of every request, and adds the security headers to its response.
async fn check_request(
    State(app): State<Arc<App>>,
    request: Request,
    next: Next,
) -> Response<Body> {
    let origin = request.headers().get(header::ORIGIN).cloned();
    let named = origin.filter(|o| o.to_str().is_ok_and(|o| is_listed(&app, o)));
    let trusted = request.headers().contains_key(SEC_FETCH_DEST);
    let has_password = has_foreign_authorization(request.headers());
    let asked = RequestLog::from_request(&request);
    let mut answer = match check_access(&app, &request) {
        Err(refused) => refused.into_response(),
        Ok(()) if request.method() == Method::OPTIONS => preflight(named.is_some()),
        Ok(()) => match redirect_from_former(&app, &request) {
            Some(redirect) => redirect,
            None => next.run(request).await,
        },
    };
    if has_password && answer.status() == StatusCode::UNAUTHORIZED {
        // Answer 403 instead. On 401, the browser would discard its password for the proxy as wrong, and prompt for it
        // again.
        *answer.status_mut() = StatusCode::FORBIDDEN;
        answer.headers_mut().remove(header::WWW_AUTHENTICATE);
    }
    let headers = answer.headers_mut();
    for (name, value) in SECURITY_HEADERS {
        // A file comes with a stricter policy of its own.
        headers
            .entry(name)
            .or_insert(HeaderValue::from_static(value));
    }
    if trusted {
        headers.insert(OPENER_POLICY.0, HeaderValue::from_static(OPENER_POLICY.1));
    }
    if let Some(origin) = named {
        headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin);
        // The web app reads another bridge's files with its token, and the browser's next user must not get them.
        headers.append(
            header::VARY,
            HeaderValue::from_static("origin, authorization"),
        );
    }
    app.counts.count_response(answer.status());
    if let Some(asked) = asked.filter(|_| answer.status().is_client_error()) {
        asked.log(answer.status());
    }
    answer
}

/// Returns whether the operator has allowed an origin, or a bridge of the chat has it as its own name.
fn is_listed(app: &App, origin: &str) -> bool {
    app.guard.is_allowlisted(origin) || app.cluster.own_origins().iter().any(|own| own == origin)
}

/// The redirect is temporary, because browsers would keep a permanent one after the operator has gone back.
fn redirect_from_former(app: &App, request: &Request) -> Option<Response<Body>> {
    let rest = app.addresses.former.redirect(request)?;
    let public_url = app.gateway.public_url.borrow().clone()?;
    let to = location(&format!("{public_url}{rest}"));
    Some((StatusCode::TEMPORARY_REDIRECT, to).into_response())
}

/// The part of a refused request that is logged. Query and headers are left out, because they may contain secrets.
struct RequestLog {
    caller: Option<Caller>,
    method: Method,
    path: String,
}

impl RequestLog {
    fn from_request(request: &Request) -> Option<RequestLog> {
        tracing::enabled!(tracing::Level::DEBUG).then(|| RequestLog {
            caller: request.extensions().get().copied(),
            method: request.method().clone(),
            path: loggable_path(request.uri().path()).to_owned(),
        })
    }

    fn log(&self, status: StatusCode) {
        let from = self.caller.map(|caller| caller.address.to_string());
        let from = from.unwrap_or_default();
        let method = &self.method;
        let path = &self.path;
        tracing::debug!(from, %method, path, status = status.as_u16(), "a request was rejected");
    }
}

/// Returns the path for the log. Leaves out the secret part of an address, also below a prefix that a proxy has kept.
fn loggable_path(path: &str) -> &str {
    match path {
        _ if path.contains("/hook/") || path.contains("/hooks/") => "/hook/…",
        _ if path.contains("/api/") => "/api/…",
        _ if path.contains("/calendar/") => "/calendar/…",
        // A file's name is a part of its message.
        _ if path.contains("/files/") => "/files/…",
        _ => path,
    }
}

/// Returns an error if the web bridge does not serve the requested `Host`, or if a request that changes something comes
/// from an origin that is not allowed.
fn check_access(app: &App, request: &Request) -> Result<(), HttpError> {
    let host = request_host(request)?;
    let is_former = || app.addresses.former.asked_at(request.headers()).is_some();
    if !host.is_none_or(|host| app.guard.allows_host(host)) && !is_former() {
        let message = "this bridge does not answer for that host name; \
                       give it with --origin http://NAME:PORT, or with --former-url if the chat has left it, \
                       or use the IP address";
        return Err(HttpError::new(ErrorCode::Forbidden, message));
    }
    let writes = matches!(
        *request.method(),
        Method::POST | Method::PUT | Method::DELETE
    ) || request.uri().path() == "/ws";
    let is_https = request.extensions().get::<Caller>();
    let is_https = is_https.and_then(|caller| caller.is_https);
    let origins = request.headers().get_all(header::ORIGIN);
    let foreign = |origin: &HeaderValue| {
        let origin = origin.to_str().unwrap_or_default();
        let host = host.unwrap_or_default();
        !app.guard.allows_origin(origin, host, is_https) && !is_listed(app, origin)
    };
    if writes && origins.iter().any(foreign) {
        let message = "pages of other origins may not use this bridge; allow them with --origin";
        return Err(HttpError::new(ErrorCode::Forbidden, message));
    }
    Ok(())
}

/// Returns the requested `Host`, or `None` for an HTTP/1.0 request without this header. Proxies send such requests as
/// health checks; browsers never do.
fn request_host(request: &Request) -> Result<Option<&str>, HttpError> {
    let mut hosts = request.headers().get_all(header::HOST).iter();
    let Some(host) = hosts.next() else {
        return if request.version() < Version::HTTP_11 {
            Ok(None)
        } else {
            Err(bad_host())
        };
    };
    let host = host.to_str().map_err(|_| bad_host())?;
    // An absolute request target overrides the header (RFC 9112, section 3.2.2), so both must be the same.
    let same = request.uri().authority().is_none_or(|a| a.as_str() == host);
    if hosts.next().is_none() && same {
        Ok(Some(host))
    } else {
        Err(bad_host())
    }
}

fn bad_host() -> HttpError {
    HttpError::new(ErrorCode::BadFrame, "a request has one `Host` header")
}

/// Returns whether `Authorization` holds credentials for something else, such as a proxy's Basic password.
fn has_foreign_authorization(headers: &HeaderMap) -> bool {
    headers.contains_key(header::AUTHORIZATION) && poll::authorization_bearer(headers).is_none()
}

fn preflight(allowed: bool) -> Response<Body> {
    if !allowed {
        return StatusCode::NO_CONTENT.into_response();
    }
    let headers = [
        (header::ACCESS_CONTROL_ALLOW_METHODS, "GET, POST, PUT"),
        (
            header::ACCESS_CONTROL_ALLOW_HEADERS,
            "authorization, chat-session, content-type, range",
        ),
        (header::ACCESS_CONTROL_MAX_AGE, PREFLIGHT_SECONDS),
    ];
    (StatusCode::NO_CONTENT, headers).into_response()
}

/// Returns a response with `{"frames":[…]}`. For a poll, it also has `next`, the sequence number of the last frame.
pub fn frames_response<'a>(
    frames: impl Iterator<Item = &'a str>,
    next: Option<u64>,
) -> Response<Body> {
    let frames: Vec<&str> = frames.collect();
    let mut body = format!(r#"{{"frames":[{}]"#, frames.join(","));
    if let Some(next) = next {
        body.push_str(&format!(r#","next":{next}"#));
    }
    body.push('}');
    json_response(StatusCode::OK, body)
}
