//! Posts one message. The signature follows the Standard Webhooks specification, for which many languages have
//! libraries.

use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use chat_common::outbound::{self, BoxError, Destination};
use chat_protocol::server::Message;
use chat_protocol::{ServerFrame, Ts};
use http::header::CONTENT_TYPE;
use http::{Request, StatusCode};
use ring::hmac;

/// Maximum time from looking up the host to the status of the answer.
const TIMEOUT: Duration = Duration::from_secs(15);

/// Why a message was not delivered.
#[derive(Debug)]
pub enum PostError {
    /// The receiver refuses this very message, so another attempt would fail too.
    Rejected(StatusCode),
    /// The receiver wants no more messages.
    Gone,
    /// Another attempt may succeed. `retry_after` is the pause that the receiver asks for.
    Failed {
        reason: String,
        retry_after: Option<Duration>,
    },
}

/// Posts the message as a `new_message` frame, signed with each of the `keys`.
pub async fn post(
    destination: &Destination,
    keys: &[[u8; 32]],
    message: Message,
    now: Ts,
) -> Result<(), PostError> {
    let exchange =
        async { outbound::send(destination, request(destination, keys, message, now)?).await };
    let answer = tokio::time::timeout(TIMEOUT, exchange).await;
    let answer = answer.unwrap_or_else(|_| Err("no answer in time".into()));
    let answer = answer.map_err(|error| PostError::Failed {
        reason: error.to_string(),
        retry_after: None,
    })?;
    match answer.status {
        status if status.is_success() => Ok(()),
        StatusCode::BAD_REQUEST
        | StatusCode::PAYLOAD_TOO_LARGE
        | StatusCode::UNPROCESSABLE_ENTITY => Err(PostError::Rejected(answer.status)),
        StatusCode::GONE => Err(PostError::Gone),
        status => Err(PostError::Failed {
            reason: format!("the receiver answers {status}"),
            retry_after: answer.retry_after,
        }),
    }
}

fn request(
    destination: &Destination,
    keys: &[[u8; 32]],
    message: Message,
    now: Ts,
) -> Result<Request<Bytes>, BoxError> {
    // A message's own id may contain characters that a header cannot.
    let hash = blake3::hash(message.id.as_str().as_bytes()).to_hex();
    let id = format!("msg_{}", &hash[..32]);
    let seconds = now.0 / 1_000_000;
    let body = serde_json::to_string(&ServerFrame::NewMessage(message))?;
    let signed = format!("{id}.{seconds}.{body}");
    let signatures: Vec<String> = keys.iter().map(|key| signature(key, &signed)).collect();
    let request = outbound::post(destination)
        .header(CONTENT_TYPE, "application/json")
        .header("webhook-id", id)
        .header("webhook-timestamp", seconds)
        .header("webhook-signature", signatures.join(" "));
    Ok(request.body(body.into())?)
}

fn signature(key: &[u8], content: &str) -> String {
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), content.as_bytes());
    format!("v1,{}", STANDARD.encode(tag))
}
