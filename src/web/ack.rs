//! `POST /ack` and `POST /snooze`: the requests of a notification's buttons. The body is the token, because proxies log addresses.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use axum::body::Body;
use axum::extract::State;
use axum::http::{HeaderMap, Response};
use axum::response::IntoResponse;
use chat_common::lock::lock;
use chat_protocol::bridge::asks::ButtonAnswer;
use chat_protocol::cluster_secret::Secret;
use chat_protocol::paging::AckToken;
use chat_protocol::{ErrorCode, Refusal, Ts};

use crate::app::App;
use crate::body;
use crate::http_error::HttpError;

/// The bridge passes on this many wrong tokens in a period, from all senders together.
const WRONG_TOKENS_MAX: u32 = 20;
const PERIOD: Duration = Duration::from_secs(60);

/// Keeps a flood of wrong tokens from the link to the node, where they would take the place of right ones. The node still
/// judges each token that passes: only it knows the devices, and the previous secret.
pub struct WrongTokenLimit {
    key: [u8; 32],
    /// The start of the period, and the wrong tokens since.
    counted: Mutex<(Instant, u32)>,
}

pub async fn acknowledge(
    State(app): State<Arc<App>>,
    headers: HeaderMap,
    body: Body,
) -> Response<Body> {
    press(&app, &headers, body, |token| app.gateway.acknowledge(token)).await
}

pub async fn snooze(State(app): State<Arc<App>>, headers: HeaderMap, body: Body) -> Response<Body> {
    press(&app, &headers, body, |token| app.gateway.snooze(token)).await
}

async fn press<Answering: Future<Output = Result<ButtonAnswer, Refusal>>>(
    app: &App,
    headers: &HeaderMap,
    body: Body,
    ask_node: impl FnOnce(String) -> Answering,
) -> Response<Body> {
    let answered = async {
        let token = body::read(AckToken::BYTES_MAX, headers, body, app.tuning.body).await?;
        let token = token.trim();
        let now = Ts(jiff::Timestamp::now().as_microsecond());
        if let Some(limit) = &app.wrong_ack_tokens {
            limit.admit(token, now, Instant::now())?;
        }
        Ok(ask_node(token.to_owned()).await?.text.into_response())
    };
    answered.await.unwrap_or_else(HttpError::into_text_response)
}

impl WrongTokenLimit {
    pub fn new(secret: &Secret) -> WrongTokenLimit {
        WrongTokenLimit {
            key: secret.ack_key(),
            counted: Mutex::new((Instant::now(), 0)),
        }
    }

    fn admit(&self, token: &str, date: Ts, now: Instant) -> Result<(), Refusal> {
        if AckToken::verify(token, &self.key).is_some_and(|token| !token.has_expired(date)) {
            return Ok(());
        }
        let (start, count) = &mut *lock(&self.counted);
        if now >= *start + PERIOD {
            *start = now;
            *count = 0;
        }
        if *count < WRONG_TOKENS_MAX {
            *count += 1;
            return Ok(());
        }
        let message = "this link is wrong or has expired, and there were too many such: sign in to the chat, and acknowledge there";
        Err(Refusal {
            retry_after_ms: Some((*start + PERIOD - now).as_millis() as u64),
            ..Refusal::new(ErrorCode::RateLimited, message)
        })
    }
}

impl std::fmt::Debug for WrongTokenLimit {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("WrongTokenLimit(…)")
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::Uid;
    use chat_protocol::time::DAY;

    use super::*;

    #[test]
    fn one_wrong_token_too_many_waits_for_the_next_period_and_a_right_one_never_does() {
        let secret = Secret::new(&[b'a'; 32]).unwrap();
        let limit = WrongTokenLimit::new(&secret);
        let uid = Uid::parse("k7q2m4zt5a3c").unwrap();
        let token = AckToken::new(uid.clone(), uid, Ts(0), &[]).sign(&secret.ack_key());
        let now = Instant::now();
        for _ in 0..WRONG_TOKENS_MAX {
            assert_eq!(limit.admit("wrong", Ts(0), now), Ok(()));
        }
        let refusal = limit.admit("wrong", Ts(0), now).unwrap_err();
        assert_eq!(refusal.code, ErrorCode::RateLimited);
        assert!(limit.admit(&token, Ts(1) + DAY, now).is_err(), "expired");
        assert_eq!(limit.admit(&token, Ts(0), now), Ok(()));
        assert_eq!(limit.admit("wrong", Ts(0), now + PERIOD), Ok(()));
    }
}
