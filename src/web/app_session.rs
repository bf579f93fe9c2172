//! The session in which the bridge acts for an app's token: for a webhook, a call of Slack's API, or `POST /send`.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use chat_gateway::switchboard::BrowserSession;
use chat_protocol::requests::{TypedRequest, decode_answer};
use chat_protocol::server::Session;
use chat_protocol::{ClientFrame, ErrorCode, MessageId, Refusal, answer, request};
use tokio::time::{Instant, sleep};

use super::app::App;
use super::http_error::HttpError;
use super::send::{ask, open_session};
use super::trusted_proxies::Caller;
use crate::send::{by_token, encode};

/// How long one request waits at most when the session has reached the node's rate.
const RATE_WAIT_MAX: Duration = Duration::from_secs(10);

/// Whether people see the app in its rooms.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Presence {
    Hidden,
    Online,
}

pub struct AppSession {
    pub session: BrowserSession,
    pub user: Session,
    has_written: AtomicBool,
}

impl AppSession {
    /// # Errors
    /// If the token is wrong, or if no node answers.
    pub async fn sign_in(
        app: &App,
        caller: &Caller,
        token: &str,
        presence: Presence,
    ) -> Result<AppSession, HttpError> {
        app.check_proxy(caller)?;
        let session = open_session(app, caller)?;
        let join = by_token(bare_token(token), None, presence == Presence::Hidden);
        let answer = ask(&session, &encode(join)).await?;
        let user = decode_answer(&answer)?;
        Ok(AppSession {
            session,
            user,
            has_written: AtomicBool::new(false),
        })
    }

    /// Returns whether the message exists or has existed. An app that cannot read may still ask for the unknown names in its
    /// own message.
    pub async fn has_sent(&self, id: MessageId) -> Result<bool, Refusal> {
        match self.ask(request::Uncalled { id }).await {
            Err(error) if error.code.is_passing() => Err(error),
            answer => Ok(answer.is_ok()),
        }
    }

    /// Only the first write fails at a rate limit, which is then the app's. Other requests wait, because a retry of the whole
    /// HTTP request would reach the limit at the same write again.
    pub async fn ask<R: TypedRequest>(&self, request: R) -> Result<R::Answer, Refusal> {
        let is_write = Into::<ClientFrame>::into(request.clone()).is_write();
        let may_wait = !is_write || self.has_written.swap(true, Ordering::Relaxed);
        let deadline = Instant::now() + RATE_WAIT_MAX;
        loop {
            let refusal = match self.ask_once(request.clone()).await {
                Err(refusal) if refusal.code == ErrorCode::RateLimited && may_wait => refusal,
                answer => return answer,
            };
            match refusal
                .retry_after_ms
                .map(|ms| Duration::from_millis(ms.max(1)))
            {
                Some(pause) if Instant::now() + pause < deadline => sleep(pause).await,
                _ => return Err(refusal),
            }
        }
    }

    /// Asks without waiting at a rate limit.
    pub async fn ask_once<R: TypedRequest>(&self, request: R) -> Result<R::Answer, Refusal> {
        let line = encode(request);
        let answer = ask(&self.session, &line).await;
        decode_answer(&answer.map_err(|error| error.refusal())?)
    }
}

impl Drop for AppSession {
    fn drop(&mut self) {
        let _ = self.session.send_unanswered(&encode(request::Quit {}));
    }
}

/// Removes the prefix by which Slack's libraries tell the kind of a token.
pub fn bare_token(token: &str) -> &str {
    let bare = ["xoxb-", "xapp-"]
        .iter()
        .find_map(|prefix| token.strip_prefix(prefix));
    bare.unwrap_or(token)
}

/// Returns the names of the bots that quoted text must not mention.
pub async fn bot_names(session: &BrowserSession) -> Result<Vec<String>, Refusal> {
    let answer = ask(session, &encode(request::Bots {}))
        .await
        .map_err(|error| error.refusal())?;
    Ok(decode_answer::<answer::Bots>(&answer)?.names)
}
