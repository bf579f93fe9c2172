//! The client's side: reads the node's greeting (the `connect` frame), and starts TLS.

use std::io;
use std::sync::{Arc, LazyLock};

use rustls::ClientConfig;
use rustls::client::Resumption;
use rustls::pki_types::ServerName;
use rustls::version::TLS13;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, BufReader};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use super::key::{CERTIFICATE_NAME, fingerprint, former_fingerprint};
use super::verifier::KeyVerifier;
use crate::tls_provider::tls_provider;

/// Maximum bytes of the greeting. The current greeting has about 500 bytes.
const GREETING_BYTES_MAX: usize = 4096;

/// The size of the buffer of a socket that carries files.
const READ_BUFFER_BYTES: usize = 64 * 1024;

static CONFIG: LazyLock<Arc<ClientConfig>> = LazyLock::new(|| {
    let mut config = ClientConfig::builder_with_provider(tls_provider())
        .with_protocol_versions(&[&TLS13])
        .expect("the library supports TLS 1.3")
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(KeyVerifier::Any))
        .with_no_client_auth();
    config.resumption = Resumption::disabled();
    Arc::new(config)
});

/// Returns whether the other end of the connection is on this machine. If so, nobody can read the data in transit, even
/// without TLS.
pub fn is_local(stream: &TcpStream) -> bool {
    let address = stream.peer_addr();
    address.is_ok_and(|address| address.ip().to_canonical().is_loopback())
}

/// Reads the line with which a node greets its clients. Leaves the bytes after that line in the socket, where the TLS
/// handshake reads them. Otherwise an attacker could insert plain text after the greeting, and the client would treat
/// it as if it had come inside TLS.
///
/// # Errors
/// When the connection ends, or the line is too long for a greeting.
pub async fn read_greeting(stream: &mut TcpStream) -> io::Result<Vec<u8>> {
    let mut greeting = Vec::new();
    let mut buffer = [0; GREETING_BYTES_MAX];
    loop {
        let available = stream.peek(&mut buffer).await?;
        if available == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        let end = buffer[..available].iter().position(|byte| *byte == b'\n');
        let taken = end.map_or(available, |end| end + 1);
        stream.read_exact(&mut buffer[..taken]).await?;
        greeting.extend_from_slice(&buffer[..taken]);
        if end.is_some() {
            return Ok(greeting);
        }
        if greeting.len() > GREETING_BYTES_MAX {
            return Err(io::Error::other(
                "the program there does not answer like a chat node",
            ));
        }
    }
}

/// The public key that a node has presented in the TLS handshake.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShownKey {
    pub fingerprint: String,
    /// The fingerprint of the cluster's former key, if that key has signed the certificate of the new one. A client
    /// that trusts the former key can then trust the new one too.
    pub former: Option<String>,
}

/// Starts TLS after the greeting. Returns the public key that the node has presented; the caller must check this key
/// before it sends anything.
///
/// # Errors
/// When the handshake fails or the connection ends.
pub async fn secure(stream: TcpStream) -> io::Result<(TlsStream<TcpStream>, ShownKey)> {
    secure_any(stream).await
}

/// Puts a buffer before a socket that carries files. TLS alone reads 4 KiB at a time, each with a system call.
pub fn buffered(stream: TcpStream) -> BufReader<TcpStream> {
    BufReader::with_capacity(READ_BUFFER_BYTES, stream)
}

/// Does the same as [`secure`] on any stream.
pub async fn secure_any<S: AsyncRead + AsyncWrite + Unpin>(
    stream: S,
) -> io::Result<(TlsStream<S>, ShownKey)> {
    let name = ServerName::try_from(CERTIFICATE_NAME).expect("a fixed name is valid");
    let connector = TlsConnector::from(Arc::clone(&CONFIG));
    let secured = connector.connect(name, stream).await?;
    let shown = secured.get_ref().1.peer_certificates();
    let chain = shown.unwrap_or_default();
    let certificate = chain.first();
    let certificate = certificate.ok_or_else(|| io::Error::other("the node shows no key"))?;
    let shown = ShownKey {
        fingerprint: fingerprint(certificate).map_err(io::Error::other)?,
        former: former_fingerprint(chain),
    };
    Ok((secured, shown))
}
