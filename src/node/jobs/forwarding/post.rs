//! Posts one message. The signature follows the Standard Webhooks specification, for which many languages have
//! libraries.

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use http::header::{CONNECTION, CONTENT_TYPE, HOST, RETRY_AFTER, USER_AGENT};
use http::{Request, StatusCode};
use hyper_util::rt::TokioIo;
use ring::hmac;
use rustls::pki_types::ServerName;
use rustls::{ClientConfig, RootCertStore};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio_rustls::TlsConnector;
use url::Position;

use super::destination::WebhookDestination;
use crate::dial;
use crate::node::shared::SERVER;
use crate::protocol::server::Message;
use crate::protocol::{ServerFrame, Ts};

/// Maximum time from looking up the host to the status of the answer.
const TIMEOUT: Duration = Duration::from_secs(15);

/// Trusts the system's certificate authorities, or those in the file `$SSL_CERT_FILE`.
static TLS: LazyLock<TlsConnector> = LazyLock::new(|| {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .expect("ring supports the default versions of TLS")
        .with_root_certificates(roots)
        .with_no_client_auth();
    Arc::new(config).into()
});

type BoxError = Box<dyn std::error::Error + Send + Sync>;

/// Why a message was not delivered.
#[derive(Debug)]
pub enum PostError {
    /// The receiver refuses this very message, so another attempt would fail too.
    Rejected(StatusCode),
    /// Another attempt may succeed. `retry_after` is the pause that the receiver asks for.
    Failed {
        reason: String,
        retry_after: Option<Duration>,
    },
}

/// Posts the message as a `new_message` frame, signed with each of the `keys`. Does not follow redirects, because their
/// targets have not been checked.
pub async fn post(
    destination: &WebhookDestination,
    keys: &[[u8; 32]],
    message: Message,
    now: Ts,
) -> Result<(), PostError> {
    let exchange = async { send(destination, request(destination, keys, message, now)?).await };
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
        status => {
            let seconds = answer.headers.get(RETRY_AFTER);
            let seconds = seconds.and_then(|value| value.to_str().ok()?.parse().ok());
            Err(PostError::Failed {
                reason: format!("the receiver answers {status}"),
                retry_after: seconds.map(Duration::from_secs),
            })
        }
    }
}

fn request(
    destination: &WebhookDestination,
    keys: &[[u8; 32]],
    message: Message,
    now: Ts,
) -> Result<Request<String>, BoxError> {
    // A message's own id may contain characters that a header cannot.
    let hash = blake3::hash(message.id.as_str().as_bytes()).to_hex();
    let (id, seconds) = (format!("msg_{}", &hash[..32]), now.0 / 1_000_000);
    let body = serde_json::to_string(&ServerFrame::NewMessage(message))?;
    let signed = format!("{id}.{seconds}.{body}");
    let signatures: Vec<String> = keys.iter().map(|key| signature(key, &signed)).collect();
    let url = &destination.url;
    let request = Request::post(&url[Position::BeforePath..Position::AfterQuery])
        .header(HOST, &url[Position::BeforeHost..Position::AfterPort])
        .header(USER_AGENT, SERVER)
        .header(CONNECTION, "close")
        .header(CONTENT_TYPE, "application/json")
        .header("webhook-id", id)
        .header("webhook-timestamp", seconds)
        .header("webhook-signature", signatures.join(" "));
    Ok(request.body(body)?)
}

fn signature(key: &[u8], content: &str) -> String {
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), content.as_bytes());
    format!("v1,{}", STANDARD.encode(tag))
}

async fn send(
    destination: &WebhookDestination,
    request: Request<String>,
) -> Result<http::response::Parts, BoxError> {
    let stream = dial::connect(&destination.resolve().await?[..]).await?;
    if destination.url.scheme() == "http" {
        return exchange(stream, request).await;
    }
    let name = ServerName::try_from(destination.host().to_owned())?;
    exchange(TLS.connect(name, stream).await?, request).await
}

/// Sends the request, and returns the head of the answer. Nobody reads the answer's body.
async fn exchange(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    request: Request<String>,
) -> Result<http::response::Parts, BoxError> {
    let (mut sender, connection) =
        hyper::client::conn::http1::handshake(TokioIo::new(stream)).await?;
    let mut answer = std::pin::pin!(sender.send_request(request));
    let answer = tokio::select! {
        answer = &mut answer => answer,
        // The connection has ended. It may have delivered the answer just before.
        _ = connection => answer.await,
    };
    Ok(answer?.into_parts().0)
}
