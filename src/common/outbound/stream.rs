//! A connection to a receiver or a proxy, with or without TLS.

use std::sync::{Arc, LazyLock};

use rustls::pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio_rustls::TlsConnector;

use crate::authorities;
use crate::dial::explain_certificate;

static TLS: LazyLock<TlsConnector> =
    LazyLock::new(|| Arc::new(authorities::client_config()).into());

pub type BoxError = Box<dyn std::error::Error + Send + Sync>;

pub type Stream = Box<dyn ReadWrite>;

pub trait ReadWrite: AsyncRead + AsyncWrite + Unpin + Send {}

impl<T: AsyncRead + AsyncWrite + Unpin + Send> ReadWrite for T {}

/// Begins TLS, and checks that the certificate is for `host`.
pub async fn encrypt(stream: Stream, host: &str) -> Result<Stream, BoxError> {
    let name = ServerName::try_from(host.trim_matches(['[', ']']).to_owned())?;
    match TLS.connect(name, stream).await {
        Ok(stream) => Ok(Box::new(stream)),
        Err(error) => Err(explain_certificate(&error.to_string()).into()),
    }
}
