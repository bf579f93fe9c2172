//! The WebSocket over which a browser chats. Each text message contains one JSON frame of the chat's protocol.

mod parts;

use std::sync::Arc;
use std::time::Duration;

use axum::Extension;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, Method, Response, StatusCode, header};
use axum::response::IntoResponse;
use chat_common::spawn::SpawnBoxed;
use chat_common::starttls::address_proof::PROOF_HEADER;
use chat_common::ticks;
use chat_gateway::switchboard::outbox::{BrowserOutbox, Frame, encode_frame};
use chat_gateway::switchboard::{BrowserSession, LinkState, RequestError};
use chat_protocol::limits::LINE_BYTES_MAX;
use chat_protocol::server::CloseReason;
use chat_protocol::{ErrorCode, Refusal, ServerFrame};
use futures_util::{SinkExt, StreamExt};
use hyper::upgrade::{OnUpgrade, Upgraded};
use hyper_util::rt::TokioIo;
use tokio::io::AsyncWriteExt;
use tokio::time::{interval_at, sleep, timeout};
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::handshake::derive_accept_key;
use tokio_tungstenite::tungstenite::protocol::frame::CloseFrame;
use tokio_tungstenite::tungstenite::protocol::frame::coding::CloseCode;
use tokio_tungstenite::tungstenite::protocol::{Role, WebSocketConfig};
use tokio_tungstenite::tungstenite::{Error, Message};
use tracing::Instrument;

use self::parts::Framing;
use super::app::App;
use super::http_error::HttpError;
use super::send::open_session;
use super::trusted_proxies::{AddressSource, Caller};
use crate::addresses::challenge;

/// The web bridge reads at most this many bytes from a WebSocket at a time. Each WebSocket keeps a buffer of this size,
/// which grows only for longer messages.
const READ_BYTES: usize = 1024;

/// The web bridge collects waiting frames until they have this many bytes, and writes them together. The last frame may
/// take the total over this limit.
const WRITE_BYTES: usize = 16 * 1024;

/// Maximum size of an incoming WebSocket message in bytes. A larger message ends the connection, because only an
/// attacker would send it. A message that exceeds only the lower `LINE_BYTES_MAX` just gets an error.
const MESSAGE_BYTES_MAX: usize = 1024 * 1024;

/// How long a browser may take to confirm the end of the connection.
const CLOSE_DEADLINE: Duration = Duration::from_secs(1);

pub type WebSocket = WebSocketStream<TokioIo<Upgraded>>;

/// Handles `GET /ws`, the request with which a browser opens its WebSocket.
pub async fn upgrade(
    State(app): State<Arc<App>>,
    Extension(caller): Extension<Caller>,
    mut request: Request,
) -> Result<Response<Body>, HttpError> {
    let (upgraded, mut response) = accept(&app, &caller, &mut request)?;
    let headers = request.headers();
    let proof = challenge::answer(&app, &caller, headers).await;
    let lacked_node = proof.is_err();
    if let Ok(Some(proof)) = proof {
        response.headers_mut().insert(PROOF_HEADER, proof);
    }
    let secure = app.is_secure(&caller);
    let framing = Framing::asked_by(request.uri());
    let session = open_session(&app, &caller)?;
    if app.stop.is_cancelled() {
        // This session opened after the web bridge had sent its shutdown notice to all sessions, so send the notice
        // now.
        let message = "the bridge is being stopped";
        session.outbox.end(CloseReason::ShuttingDown, message);
    }
    let tasks = app.tasks.clone();
    let span = tracing::debug_span!(parent: None, "websocket", address = %caller.address, session = session.id());
    let serving = async move {
        match upgraded.await {
            Ok(upgraded) => {
                // With a node but no proof, the client would take this for another chat, and sign in as a new guest.
                let greeting = if lacked_node {
                    app.gateway
                        .switchboard
                        .greeting_with(LinkState::Down, secure)
                } else {
                    app.gateway.switchboard.greeting(secure).await
                };
                serve(&app, TokioIo::new(upgraded), &session, greeting, framing).await
            }
            Err(error) => tracing::debug!(%error, "a connection ended before it was a WebSocket"),
        }
    };
    tasks.spawn_boxed(serving.instrument(span));
    Ok(response)
}

/// Returns the future connection, and the response that makes it a WebSocket.
pub fn accept(
    app: &App,
    caller: &Caller,
    request: &mut Request,
) -> Result<(OnUpgrade, Response<Body>), HttpError> {
    let upgraded = request.extensions_mut().remove::<OnUpgrade>();
    let upgraded = upgraded.filter(|_| request.method() == Method::GET);
    let accept = accept_key(request.headers()).inspect_err(|_| {
        let has_upgrade = request.headers().contains_key(header::UPGRADE);
        if caller.address_source != AddressSource::Connection && !has_upgrade {
            app.proxy_warnings.missing_upgrade();
        }
    })?;
    let headers = [
        (header::CONNECTION, HeaderValue::from_static("upgrade")),
        (header::UPGRADE, HeaderValue::from_static("websocket")),
        (header::SEC_WEBSOCKET_ACCEPT, accept),
    ];
    let response = (StatusCode::SWITCHING_PROTOCOLS, headers).into_response();
    Ok((upgraded.ok_or_else(missing_upgrade)?, response))
}

/// Returns the value of `Sec-WebSocket-Accept`, or an error that names what the request lacks (RFC 9110, section
/// 15.5.22; RFC 6455, section 4.4).
fn accept_key(headers: &HeaderMap) -> Result<HeaderValue, HttpError> {
    if !header_lists(headers, header::CONNECTION, "upgrade")
        || !header_lists(headers, header::UPGRADE, "websocket")
    {
        return Err(missing_upgrade());
    }
    let Some(key) = headers.get(header::SEC_WEBSOCKET_KEY) else {
        let message = "`Sec-WebSocket-Key` is missing";
        return Err(HttpError::new(ErrorCode::BadFrame, message));
    };
    if !header_lists(headers, header::SEC_WEBSOCKET_VERSION, "13") {
        return Err(upgrade_required("`Sec-WebSocket-Version` is 13"));
    }
    let accept = HeaderValue::try_from(derive_accept_key(key.as_bytes()));
    Ok(accept.expect("base64 is visible ASCII"))
}

/// Returns whether a header, which may occur several times, lists this word.
fn header_lists(headers: &HeaderMap, name: HeaderName, word: &str) -> bool {
    let values = headers.get_all(name).into_iter();
    let mut words = values.flat_map(|value| value.as_bytes().split(|byte| *byte == b','));
    words.any(|listed| listed.trim_ascii().eq_ignore_ascii_case(word.as_bytes()))
}

fn missing_upgrade() -> HttpError {
    upgrade_required(
        "a WebSocket request needs `Connection: Upgrade` and `Upgrade: websocket`; \
         a reverse proxy must forward both headers",
    )
}

fn upgrade_required(message: &str) -> HttpError {
    HttpError::new(ErrorCode::BadFrame, message)
        .with_status(StatusCode::UPGRADE_REQUIRED)
        .with_header(header::CONNECTION, "upgrade")
        .with_header(header::UPGRADE, "websocket")
        .with_header(header::SEC_WEBSOCKET_VERSION, "13")
}

/// Exchanges frames until either side ends the connection.
async fn serve(
    app: &App,
    stream: TokioIo<Upgraded>,
    session: &BrowserSession,
    greeting: Frame,
    framing: Framing,
) {
    let _open = app.counts.websocket();
    let config = WebSocketConfig::default()
        .read_buffer_size(READ_BYTES)
        .max_frame_size(Some(MESSAGE_BYTES_MAX))
        .max_message_size(Some(MESSAGE_BYTES_MAX));
    let mut socket = WebSocket::from_raw_socket(stream, Role::Server, Some(config)).await;
    let carrying = async {
        session.outbox.push_required(greeting);
        if let Some(code) = exchange_frames(app, &mut socket, session, framing).await {
            let reason = "".into();
            let close = Message::Close(Some(CloseFrame { code, reason }));
            let _ = timeout(CLOSE_DEADLINE, socket.send(close)).await;
            if code != CloseCode::Normal {
                // After an error, the web bridge reads no more. Closing a socket with unread data resets the
                // connection, and the browser might not receive the close code. So the web bridge waits before it
                // closes.
                sleep(CLOSE_DEADLINE).await;
            }
        }
        // Waits until the other side has closed too.
        let closed = async { while let Some(Ok(_)) = socket.next().await {} };
        if timeout(CLOSE_DEADLINE, closed).await.is_err() {
            tracing::debug!("a browser did not answer the closing");
        }
    };
    tokio::select! {
        () = carrying => {}
        () = app.abort.cancelled() => {}
    }
}

/// A message from the browser that the web bridge has not handled yet.
enum Incoming {
    Request(String),
    /// An invalid message, with the error to send.
    Invalid(Frame),
}

/// Exchanges frames both ways. Returns the close code, or `None` if the browser closed or lost the connection.
async fn exchange_frames(
    app: &App,
    socket: &mut WebSocket,
    session: &BrowserSession,
    framing: Framing,
) -> Option<CloseCode> {
    let outbox = &session.outbox;
    let ping_every = app.tuning.ping_every;
    let mut pings = interval_at(ticks::after(ping_every), ping_every);
    let mut until_hello = Some(Box::pin(sleep(app.tuning.hello)));
    let mut held_up = None;
    loop {
        tokio::select! {
            written = write_frames(socket, outbox, framing) => match written {
                Ok(false) => {}
                Ok(true) => return Some(CloseCode::Normal),
                Err(_) => return None,
            },
            () = wait_until_ended(outbox) => {
                tracing::debug!("a browser did not take what was said last");
                return None;
            }
        }
        if let Some(said) = held_up.take() {
            held_up = forward(session, said);
        }
        let silent = async {
            match &mut until_hello {
                Some(until_hello) => until_hello.await,
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            () = wait_for_frames(outbox) => {}
            message = socket.next(), if held_up.is_none() => match message? {
                Ok(Message::Text(text)) if text.len() <= LINE_BYTES_MAX => {
                    held_up = forward(session, Incoming::Request(text.as_str().to_owned()));
                }
                Ok(Message::Text(_)) => {
                    let message =
                        format!("a frame has {LINE_BYTES_MAX} bytes at most; it was skipped");
                    held_up = forward(session, invalid_frame(ErrorCode::LineTooLong, &message));
                }
                Ok(Message::Binary(_)) => {
                    let message = "a frame is text; this binary frame was skipped";
                    held_up = forward(session, invalid_frame(ErrorCode::BadFrame, message));
                }
                Ok(Message::Ping(_) | Message::Pong(_) | Message::Frame(_)) => {}
                Ok(Message::Close(_)) => return None,
                Err(error) => return close_code(&error),
            },
            _ = pings.tick() => {
                let ping = Message::Ping(Default::default());
                socket.feed(ping).await.ok()?;
            }
            () = silent => {
                until_hello = None;
                if !app.gateway.switchboard.lock().has_user(session.id()) {
                    let seconds = app.tuning.hello.as_secs();
                    let message = format!("no user_join came within {seconds} s");
                    outbox.end(CloseReason::Quit, &message);
                }
            }
        }
    }
}

/// Writes the waiting frames. Returns whether no more will follow.
///
/// Text frames bypass the buffer of [`WebSocketStream`], which never shrinks: otherwise each idle connection would keep
/// a buffer as large as its largest write.
async fn write_frames(
    socket: &mut WebSocket,
    outbox: &BrowserOutbox,
    framing: Framing,
) -> Result<bool, Error> {
    loop {
        // Writes buffered pings and pongs first, because they must not end up inside a text frame.
        socket.flush().await?;
        let taken = outbox.take(WRITE_BYTES);
        if taken.frames.is_empty() {
            return Ok(taken.ended);
        }
        let mut bytes = Vec::new();
        for frame in taken.frames {
            framing.encode(&frame, &mut bytes)?;
        }
        socket.get_mut().write_all(&bytes).await?;
    }
}

/// Waits until the outbox changes. Returns at once if it already contains frames.
async fn wait_for_frames(outbox: &BrowserOutbox) {
    if !outbox.has_frames() {
        outbox.changed.notified().await;
    }
}

/// Waits until the session has ended, and the browser has had time to receive the last frames.
async fn wait_until_ended(outbox: &BrowserOutbox) {
    while !outbox.has_ended() {
        outbox.changed.notified().await;
    }
    sleep(CLOSE_DEADLINE).await;
}

/// Forwards a request to the node, or answers an invalid message with its error. Hands the message back if the caller
/// must try again later, because too many requests are unanswered or the browser does not read its answers.
fn forward(session: &BrowserSession, said: Incoming) -> Option<Incoming> {
    match said {
        Incoming::Request(text) => match session.request(&text) {
            // If the session has ended, `write_frames` notices this, and the connection closes.
            Ok(()) | Err(RequestError::Ended) => None,
            Err(RequestError::Busy) => Some(Incoming::Request(text)),
        },
        Incoming::Invalid(answer) if session.outbox.is_congested() => {
            Some(Incoming::Invalid(answer))
        }
        Incoming::Invalid(answer) => {
            session.outbox.push_required(answer);
            None
        }
    }
}

/// Returns the error for a message that is no valid frame.
fn invalid_frame(code: ErrorCode, message: &str) -> Incoming {
    let refusal = Refusal::new(code, message);
    Incoming::Invalid(encode_frame(&ServerFrame::from(refusal)))
}

/// Returns the close code if the browser violates the WebSocket protocol, or its message is too large.
fn close_code(error: &Error) -> Option<CloseCode> {
    match error {
        Error::Protocol(_) => Some(CloseCode::Protocol),
        Error::Capacity(_) => Some(CloseCode::Size),
        Error::Utf8(_) => Some(CloseCode::Invalid),
        _ => None,
    }
}
