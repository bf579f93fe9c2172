//! `GET /poll`: delivers a session's frames to clients without a WebSocket, and manages their sessions.
//!
//! Frames have numbers, and each poll confirms the earlier ones, so a lost response loses no frame. A session ends 60
//! seconds after its last poll. It exists in one bridge only: a browser tab that lands on another bridge opens a new session,
//! and prefers that bridge's own name. A polling tab tries a WebSocket again every 30 seconds.

use std::collections::HashMap;
use std::pin::pin;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::body::Body;
use axum::extract::State;
use axum::http::{HeaderMap, HeaderName, Response, Uri, header};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use chat_common::lock::lock;
use chat_common::ticks;
use chat_gateway::switchboard::BrowserSession;
use chat_gateway::switchboard::outbox::Polled;
use chat_protocol::ErrorCode;
use tokio::time::{Instant, sleep_until};

use super::app::App;
use super::http_error::HttpError;
use super::router::frames_response;

/// Maximum number of poll sessions at a time.
pub const POLL_SESSIONS_MAX: usize = 10_000;

/// How long a poll waits for frames, in seconds: the maximum, and the default.
const WAIT_SECONDS_MAX: u64 = 30;
const WAIT_SECONDS_DEFAULT: u64 = 25;

/// How often expired sessions are removed.
const SWEEP_EVERY: Duration = Duration::from_secs(5);

/// The header with the bearer token of a poll session. Clients can also send the token in `Authorization`, but behind
/// some proxies that header holds the password for the proxy.
const CHAT_SESSION: HeaderName = HeaderName::from_static("chat-session");

/// The number of random bytes in the bearer token of a poll session.
const BEARER_BYTES: usize = 24;

/// The poll sessions by their bearer tokens.
#[derive(Debug)]
pub struct PollSessions {
    /// `docs/dev/LOCKS.md` has the order of locks.
    by_bearer: Mutex<HashMap<String, Arc<PollSession>>>,
    /// A session ends this long after its last poll.
    idle: Duration,
}

/// A session of a client that polls.
#[derive(Debug)]
pub struct PollSession {
    pub session: BrowserSession,
    last_poll: Mutex<LastPoll>,
}

#[derive(Debug)]
struct LastPoll {
    at: Instant,
    waiting: usize,
}

/// Marks a poll as waiting until the value is dropped. The poll's session cannot expire meanwhile.
struct WaitingPoll<'a>(&'a PollSession);

/// A poll's query parameters: the sequence number of the last frame that the client has received, and how long to wait
/// for the next frame.
#[derive(Debug, PartialEq, Eq)]
struct PollQuery {
    after: u64,
    wait: Duration,
}

/// Handles `GET /poll?after=N&wait=25`.
pub async fn poll(
    State(app): State<Arc<App>>,
    headers: HeaderMap,
    uri: Uri,
) -> Result<Response<Body>, HttpError> {
    app.counts.count_poll();
    let asked = PollQuery::parse(uri.query().unwrap_or_default())?;
    let session = app.polls.session_of(&headers, Instant::now())?;
    let polled = wait_for_frames(&app, &session, &asked).await;
    let Polled { frames, next, .. } = polled.ok_or_else(session_gone)?;
    Ok(frames_response(frames.iter().map(|f| &**f), Some(next)))
}

/// Waits for frames. Returns `None` when the session has ended and all frames were delivered.
async fn wait_for_frames(app: &App, session: &PollSession, asked: &PollQuery) -> Option<Polled> {
    let _waiting = session.begin_wait();
    let outbox = &session.session.outbox;
    let number = outbox.begin_poll();
    let deadline = Instant::now() + asked.wait;
    loop {
        let mut due = pin!(outbox.changed.notified());
        due.as_mut().enable();
        let polled = outbox.poll(asked.after);
        if polled.frames.is_empty() && polled.ended {
            return None;
        }
        let enough = !polled.frames.is_empty()
            || outbox.is_superseded(number)
            || Instant::now() >= deadline
            || app.stop.is_cancelled();
        if enough {
            return Some(polled);
        }
        tokio::select! {
            () = due => {}
            () = sleep_until(deadline) => {}
            () = app.stop.cancelled() => {}
        }
    }
}

/// Removes the sessions that no client polls any more. Never returns.
pub async fn sweep_expired(app: Arc<App>) {
    let mut ticks = ticks::every(SWEEP_EVERY);
    loop {
        ticks.tick().await;
        // Drops the expired sessions after `polls` is unlocked, because closing a session takes the switchboard's lock.
        let ended = app.polls.take_expired(Instant::now());
        drop(ended);
        app.one_shot_users.sweep(Instant::now());
    }
}

impl PollSessions {
    pub fn new(idle: Duration) -> PollSessions {
        let by_bearer = Mutex::default();
        PollSessions { by_bearer, idle }
    }

    /// Adds a session and returns its bearer token, or `None` if there are too many sessions.
    pub fn insert(&self, session: BrowserSession) -> Option<String> {
        let mut random = [0; BEARER_BYTES];
        getrandom::fill(&mut random).ok()?;
        let bearer = BASE64_URL_SAFE_NO_PAD.encode(random);
        let mut sessions = lock(&self.by_bearer);
        if sessions.len() >= POLL_SESSIONS_MAX {
            return None;
        }
        let polled = Mutex::new(LastPoll {
            at: Instant::now(),
            waiting: 0,
        });
        sessions.insert(
            bearer.clone(),
            Arc::new(PollSession {
                session,
                last_poll: polled,
            }),
        );
        Some(bearer)
    }

    /// Returns the session that a request names.
    pub fn session_of(
        &self,
        headers: &HeaderMap,
        now: Instant,
    ) -> Result<Arc<PollSession>, HttpError> {
        self.get(session_bearer(headers).ok_or_else(session_gone)?, now)
    }

    /// Returns the session with this bearer token.
    pub fn get(&self, bearer: &str, now: Instant) -> Result<Arc<PollSession>, HttpError> {
        let session = lock(&self.by_bearer).get(bearer).cloned();
        session
            .filter(|session| !session.is_expired(now, self.idle))
            .ok_or_else(session_gone)
    }

    /// Ends a session.
    pub fn remove(&self, bearer: &str) {
        let removed = lock(&self.by_bearer).remove(bearer);
        drop(removed);
    }

    pub fn clear(&self) {
        let all = std::mem::take(&mut *lock(&self.by_bearer));
        drop(all);
    }

    pub fn len(&self) -> usize {
        lock(&self.by_bearer).len()
    }

    fn take_expired(&self, now: Instant) -> Vec<Arc<PollSession>> {
        let mut sessions = lock(&self.by_bearer);
        let expired = sessions.extract_if(|_, session| session.is_expired(now, self.idle));
        expired.map(|(_, session)| session).collect()
    }
}

impl PollSession {
    fn begin_wait(&self) -> WaitingPoll<'_> {
        lock(&self.last_poll).waiting += 1;
        WaitingPoll(self)
    }

    fn is_expired(&self, now: Instant, idle: Duration) -> bool {
        let last = lock(&self.last_poll);
        last.waiting == 0 && now.duration_since(last.at) >= idle
    }
}

impl Drop for WaitingPoll<'_> {
    fn drop(&mut self) {
        let mut last = lock(&self.0.last_poll);
        last.waiting -= 1;
        last.at = Instant::now();
    }
}

impl PollQuery {
    fn parse(query: &str) -> Result<PollQuery, HttpError> {
        let mut asked = PollQuery {
            after: 0,
            wait: Duration::from_secs(WAIT_SECONDS_DEFAULT),
        };
        for pair in query.split('&').filter(|pair| !pair.is_empty()) {
            let (key, value) = pair.split_once('=').unwrap_or((pair, ""));
            let number = || {
                value.parse::<u64>().map_err(|_| {
                    let message = format!("\"{key}\" is a whole number");
                    HttpError::new(ErrorCode::BadFrame, message)
                })
            };
            match key {
                "after" => asked.after = number()?,
                "wait" => asked.wait = Duration::from_secs(number()?.min(WAIT_SECONDS_MAX)),
                _ => {}
            }
        }
        Ok(asked)
    }
}

/// Returns the bearer token of the poll session: from `Chat-Session`, else from `Authorization: Bearer …`.
pub fn session_bearer(headers: &HeaderMap) -> Option<&str> {
    match headers.get(CHAT_SESSION) {
        Some(session) => Some(session.to_str().unwrap_or_default().trim()),
        None => authorization_bearer(headers),
    }
}

/// Returns the token of `Authorization: Bearer …`.
pub fn authorization_bearer(headers: &HeaderMap) -> Option<&str> {
    let value = headers.get(header::AUTHORIZATION)?.to_str().ok()?;
    let (scheme, token) = value.split_once(' ')?;
    scheme
        .eq_ignore_ascii_case("bearer")
        .then(|| crate::app_session::bare_token(token.trim()))
}

/// Returns the error for a session that does not exist or has ended.
pub fn session_gone() -> HttpError {
    let message = "there is no such poll session, or it has expired: to resume, send user_join with the token, and join with since";
    HttpError::new(ErrorCode::BadToken, message)
}

#[cfg(test)]
mod tests {
    use chat_gateway::switchboard::Switchboard;

    use super::*;
    use crate::config::Tuning;

    #[test]
    fn a_poll_waits_25_s_by_default_and_at_most_30_s() {
        let wait = |query| PollQuery::parse(query).unwrap();
        let secs = Duration::from_secs;
        assert_eq!(
            wait(""),
            PollQuery {
                after: 0,
                wait: secs(25)
            }
        );
        assert_eq!(
            wait("after=7&wait=0&x"),
            PollQuery {
                after: 7,
                wait: secs(0)
            }
        );
        assert_eq!(wait("wait=31").wait, secs(30));
        assert!(PollQuery::parse("after=-1").is_err() && PollQuery::parse("wait=x").is_err());
    }

    #[tokio::test]
    async fn a_session_ends_60_s_after_its_last_poll_and_not_while_one_waits() {
        let idle = Tuning::default().poll_session_idle;
        assert_eq!(idle, Duration::from_secs(60));
        let polls = PollSessions::new(idle);
        let switchboard = Arc::new(Switchboard::new());
        let session = switchboard
            .open("127.0.0.1".parse().unwrap(), false, None)
            .unwrap();
        let bearer = polls.insert(session).unwrap();
        let mut headers = HeaderMap::new();
        headers.insert("authorization", format!("Bearer {bearer}").parse().unwrap());
        let now = Instant::now();
        let polled = polls.session_of(&headers, now).unwrap();
        let waiting = polled.begin_wait();
        assert!(polls.session_of(&headers, now + idle * 2).is_ok());
        drop(waiting);
        let last = lock(&polled.last_poll).at;
        let just_before = last + idle - Duration::from_millis(1);
        assert!(polls.session_of(&headers, just_before).is_ok());
        let then = last + idle;
        assert!(polls.session_of(&headers, then).is_err());
        drop(polled);
        assert_eq!(polls.take_expired(then).len(), 1);
        assert_eq!((polls.len(), switchboard.lock().session_count()), (0, 0));
    }
}
