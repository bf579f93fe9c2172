//! `POST /send`: takes frames from clients without a WebSocket, and single messages from scripts without a session.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use axum::Extension;
use axum::body::Body;
use axum::extract::State;
use axum::http::{HeaderMap, Response};
use chat_gateway::switchboard::outbox::encode_frame as encoded;
use chat_gateway::switchboard::{BrowserSession, RequestError, add_field, unavailable_frame};
use chat_protocol::accounts::APP_TOKEN_PREFIX;
use chat_protocol::limits::LINE_BYTES_MAX;
use chat_protocol::requests::TypedRequest;
use chat_protocol::server::{CloseReason, Disconnect};
use chat_protocol::{Claim, ErrorCode, Refusal, RoomRef, ServerFrame, UserName, request};
use futures_util::future::join_all;
use serde::Deserialize;
use serde_json::value::RawValue;
use tokio::time::{Instant, timeout};

use super::app::App;
use super::app_session::{AppSession, Presence};
use super::body;
use super::http_error::HttpError;
use super::one_shot_send::send_one_shot;
use super::poll::{self, authorization_bearer, session_gone};
use super::router::frames_response;
use super::trusted_proxies::Caller;

/// How long an answer may take before the web bridge answers `unavailable`.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(10);

/// One HTTP request can carry many frames. At most this many of them wait for their answers at the same time.
const PIPELINED_MAX: usize = 32;

/// The retry delay for a session with too many waiting requests, in milliseconds.
const BUSY_RETRY_MS: u64 = 1_000;

/// The field of a frame that decides how the web bridge handles it.
#[derive(Default, Deserialize)]
#[serde(default)]
struct FrameHead {
    #[serde(rename = "type")]
    kind: Option<String>,
}

#[derive(Deserialize)]
struct FrameRoom {
    room: RoomRef,
}

/// Handles `POST /send`.
pub async fn send(
    State(app): State<Arc<App>>,
    Extension(caller): Extension<Caller>,
    headers: HeaderMap,
    body: Body,
) -> Result<Response<Body>, HttpError> {
    let text = body::read(LINE_BYTES_MAX, &headers, body, app.tuning.body).await?;
    let answers = handle_frames(&app, &caller, &headers, &text).await?;
    Ok(frames_response(answers.iter().map(String::as_str), None))
}

async fn handle_frames(
    app: &App,
    caller: &Caller,
    headers: &HeaderMap,
    text: &str,
) -> Result<Vec<String>, HttpError> {
    let bad_json = |error: serde_json::Error| {
        let message = format!(
            "not JSON: {error}; a message in one call is {{\"name\":\"…\",\"room\":\"…\",\"text\":\"…\"}}"
        );
        HttpError::new(ErrorCode::BadJson, message)
    };
    let whole: &RawValue = serde_json::from_str(text).map_err(bad_json)?;
    let many = whole.get().starts_with('[');
    let all: Vec<&RawValue> = if many {
        serde_json::from_str(text).map_err(bad_json)?
    } else {
        vec![whole]
    };
    let asked: Vec<(&str, String)> = all
        .iter()
        .map(|frame| (frame.get(), frame_type(frame)))
        .collect();
    // A one-time code goes before the `user_join` that needs it, in the same session.
    let joins_at = usize::from(matches!(
        asked.as_slice(),
        [(_, code), (_, join), ..] if code == "one_time_code" && join == "user_join"
    ));
    let Some((_, first_kind)) = asked.get(joins_at) else {
        return Ok(Vec::new());
    };
    let app_token =
        authorization_bearer(headers).filter(|token| token.starts_with(APP_TOKEN_PREFIX));
    if app_token.is_some() {
        app.check_proxy(caller)?;
    }
    if let Some(token) = app_token
        && poll::session_bearer(headers) == app_token
        && !["user_join", ""].contains(&first_kind.as_str())
    {
        let answers = ask_as_app(app, caller, token, &asked).await?;
        return answers_of(many, answers);
    }
    if let Some(bearer) = poll::session_bearer(headers) {
        match app.polls.get(bearer, Instant::now()) {
            Ok(polled) => {
                let answers = ask_all(&polled.session, &asked).await;
                let answers = answers.map_err(|_| session_gone())?;
                if asked.iter().any(|(_, kind)| kind == "quit") {
                    app.polls.remove(bearer);
                }
                return answers_of(many, answers);
            }
            // An unknown session is no error here. `user_join` and one-shot messages need no session, and the token in
            // `Authorization` may be meant for a proxy.
            Err(_) if first_kind == "user_join" || first_kind.is_empty() => {}
            Err(over) => return Err(over),
        }
    }
    match first_kind.as_str() {
        "user_join" => {
            let (opening, rest) = asked.split_at(joins_at + 1);
            let (bearer, mut answers) = open_poll_session(app, caller, opening).await?;
            let polled = app.polls.get(&bearer, Instant::now())?;
            answers.extend(ask_all(&polled.session, rest).await?);
            Ok(answers)
        }
        // These requests need no signed-in user. A ticket is a single-purpose secret, such as an invitation code.
        // Without signing in, a client can look up a ticket but cannot create one.
        "ping" | "stats" | "team" | "ticket" => {
            let session = open_session(app, caller)?;
            answers_of(many, ask_all(&session, &asked).await?)
        }
        "" if !many => send_one_shot(app, caller, app_token, text).await,
        _ => {
            let message = "send user_join first, and then its poll value in the header Chat-Session; or send {\"name\",\"room\",\"text\"} in one call";
            Err(HttpError::new(ErrorCode::NotJoined, message))
        }
    }
}

/// Signs in, joins the rooms that the frames name, and sends the frames.
async fn ask_as_app(
    app: &App,
    caller: &Caller,
    token: &str,
    asked: &[(&str, String)],
) -> Result<Vec<String>, HttpError> {
    let signed_in = AppSession::sign_in(app, caller, token, Presence::Hidden).await?;
    let named = asked
        .iter()
        .filter_map(|(frame, _)| serde_json::from_str::<FrameRoom>(frame).ok());
    let rooms = named.filter(|frame| matches!(frame.room, RoomRef::Room(_) | RoomRef::Private(_)));
    for room in BTreeSet::from_iter(rooms.map(|frame| frame.room.to_string())) {
        signed_in.ask(joining(RoomRef::parse(&room)?)).await?;
    }
    ask_all(&signed_in.session, asked).await
}

/// If a request has a single frame and its answer is an `error`, the whole request fails.
fn answers_of(many: bool, answers: Vec<String>) -> Result<Vec<String>, HttpError> {
    let only = answers.first().filter(|_| !many);
    let error = only.and_then(|answer| HttpError::from_error_frame(answer));
    error.map_or(Ok(answers), Err)
}

fn frame_type(frame: &RawValue) -> String {
    let head: FrameHead = serde_json::from_str(frame.get()).unwrap_or_default();
    head.kind.unwrap_or_default()
}

pub fn open_session(app: &App, caller: &Caller) -> Result<BrowserSession, HttpError> {
    let message = "the bridge has too many sessions; try again later";
    let secure = app.is_secure(caller);
    let session = app
        .gateway
        .switchboard
        .open(caller.address, secure, caller.browser);
    session.ok_or_else(|| HttpError::new(ErrorCode::Unavailable, message))
}

/// Opens a poll session with frames of which the last is `user_join`. Returns its bearer token and the answers.
async fn open_poll_session(
    app: &App,
    caller: &Caller,
    opening: &[(&str, String)],
) -> Result<(String, Vec<String>), HttpError> {
    let session = open_session(app, caller)?;
    let mut answers = Vec::new();
    for (frame, _) in opening {
        let answer = ask(&session, frame).await?;
        answers.push(error_to_result(answer).map_err(|error| explained(&session, error))?);
    }
    let message = "the bridge has too many poll sessions; try again later";
    let bearer = app
        .polls
        .insert(session)
        .ok_or_else(|| HttpError::new(ErrorCode::Unavailable, message))?;
    if let Some(joined) = answers.last_mut() {
        *joined = add_field(joined, "poll", &format!("\"{bearer}\""));
    }
    Ok((bearer, answers))
}

/// Adds the node's `second_factor_needed` frame to a refusal, because nobody can poll a session that was not opened.
fn explained(session: &BrowserSession, error: HttpError) -> HttpError {
    const KIND: &str = "second_factor_needed";
    let said = session.outbox.poll(0).frames;
    let is_explanation = |frame: &str| {
        serde_json::from_str::<FrameHead>(frame)
            .is_ok_and(|head| head.kind.as_deref() == Some(KIND))
    };
    match said.iter().find(|frame| is_explanation(frame)) {
        Some(frame) => error.with_field(KIND, frame.trim_end()),
        None => error,
    }
}

/// Sends all frames in order, and returns their answers in the same order.
async fn ask_all(
    session: &BrowserSession,
    asked: &[(&str, String)],
) -> Result<Vec<String>, HttpError> {
    let mut answers = Vec::with_capacity(asked.len());
    for some in asked.chunks(PIPELINED_MAX) {
        let asking = some.iter().map(async |(frame, kind)| match kind.as_str() {
            "typing" => match session.send_unanswered(frame) {
                Ok(()) => Ok(None),
                Err(why) => missing_response(session, why).map(Some),
            },
            "quit" => match session.send_unanswered(frame) {
                Ok(()) => Ok(Some(quit_frame())),
                Err(why) => missing_response(session, why).map(Some),
            },
            _ => ask(session, frame).await.map(Some),
        });
        for answer in join_all(asking).await {
            answers.extend(answer?);
        }
    }
    Ok(answers)
}

/// Sends one frame and returns its answer, which may be an `error`.
///
/// # Errors
/// If the session has ended.
pub async fn ask(session: &BrowserSession, frame: &str) -> Result<String, HttpError> {
    match timeout(RESPONSE_TIMEOUT, session.ask(frame)).await {
        Ok(Ok(answer)) => Ok(answer.to_string()),
        Ok(Err(why)) => missing_response(session, why),
        Err(_) => Ok(unavailable_frame().to_string()),
    }
}

/// Signs in with a token, as a user that others do not see online. Returns the answer, which may be an `error`.
pub async fn sign_in_briefly(session: &BrowserSession, token: &str) -> Result<String, HttpError> {
    ask(session, &encode(by_token(token, None, true))).await
}

pub fn by_token(token: &str, name: Option<UserName>, brief: bool) -> request::UserJoin {
    let token = token.to_owned();
    let admin = None;
    let claim = Claim::Token { token, name };
    request::UserJoin {
        claim,
        admin,
        brief,
        device: None,
        no_token: false,
    }
}

/// Returns the request that joins a room only to act in it.
pub fn joining(room: RoomRef) -> request::Join {
    let since = None;
    let limit = Some(1);
    request::Join {
        room,
        since,
        limit,
        short_read: false,
    }
}

pub fn encode(request: impl TypedRequest) -> String {
    serde_json::to_string(&request.into()).expect("plain data always becomes JSON")
}

/// Returns the node's answer as it is, for a response that passes it on.
pub async fn relay(
    session: &BrowserSession,
    request: impl TypedRequest,
) -> Result<String, HttpError> {
    error_to_result(ask(session, &encode(request)).await?)
}

/// Turns an answer that is an `error` frame into the error of the HTTP request.
pub fn error_to_result(answer: String) -> Result<String, HttpError> {
    HttpError::from_error_frame(&answer).map_or(Ok(answer), Err)
}

/// Returns why a session has ended: the node's reason if the node gave one. Otherwise a bridge or a node has stopped,
/// and the request may succeed in another session.
fn reason_for_end(session: &BrowserSession) -> HttpError {
    let said = session.outbox.poll(0).frames;
    let why = said
        .iter()
        .find_map(|frame| HttpError::from_error_frame(frame));
    why.unwrap_or_else(|| {
        HttpError::new(ErrorCode::Unavailable, "the session has ended; try again")
    })
}

/// Returns an `error` frame in place of a missing answer. If the session has ended, the whole request fails.
fn missing_response(session: &BrowserSession, why: RequestError) -> Result<String, HttpError> {
    let refusal = match why {
        RequestError::Ended => return Err(reason_for_end(session)),
        RequestError::Busy => Refusal {
            retry_after_ms: Some(BUSY_RETRY_MS),
            ..Refusal::new(
                ErrorCode::RateLimited,
                "too many of the session's requests are waiting",
            )
        },
    };
    let frame = ServerFrame::from(refusal);
    Ok(encoded(&frame).to_string())
}

fn quit_frame() -> String {
    let frame = ServerFrame::Disconnect(Disconnect {
        reason: CloseReason::Quit,
        message: "you have left".to_owned(),
    });
    encoded(&frame).to_string()
}
