//! The connection to a node through a web bridge (`chat-web`), the server that connects browsers with nodes. Browsers
//! and terminals can then use the same public https address.
//!
//! The web bridge speaks the nodes' line-based protocol over a WebSocket, with one line in each WebSocket message. This
//! module converts these messages to a plain stream of bytes and back, so that the rest of the client works as if it
//! were connected to a node.

use std::collections::BTreeSet;
use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock};

use chat_common::lock::lock;
use chat_common::pem::PemFile;
use chat_common::starttls::address_proof::{self, CHALLENGE_HEADER, PROOF_HEADER};
use chat_common::tls_provider::tls_provider;
use chat_common::{dial, starttls, token_chat};
use futures_util::stream::{SplitSink, SplitStream};
use futures_util::{SinkExt, StreamExt};
use ipnet::IpNet;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{CertificateError, ClientConfig, RootCertStore};
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::{TcpStream, UnixStream};
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tokio_tungstenite::tungstenite::http::{HeaderValue, header};
use tokio_tungstenite::tungstenite::{Error, Message};
use tokio_tungstenite::{WebSocketStream, client_async};
use url::Url;

use super::dialing::{Progress, Watched, attempt};
use super::node_stream::Expectations;
use super::node_stream::NodeStream;
use super::ssh_bridge::SshBridge;

/// Size in bytes of the buffer between the WebSocket and the rest of the client, in each direction.
const BUFFER_BYTES: usize = 64 * 1024;

pub(super) const NO_NODE: &str = "the bridge reaches no node";
pub(super) const NO_PROOF: &str = "the server there no longer proves that it is your chat, so nothing was sent. Check your VPN. \
    If the operator has changed the bridge, run `chat login URL --reset-trust`";

/// The file with the certificate authorities that this program trusts in place of the system's.
static AUTHORITIES: OnceLock<PathBuf> = OnceLock::new();

static ENCRYPTED_NETWORKS: OnceLock<Vec<IpNet>> = OnceLock::new();

/// The addresses that have given this program a proof.
static PROVED: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());

/// A connection to the web bridge, with or without TLS.
pub(super) trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl Stream for TcpStream {}
impl Stream for UnixStream {}
impl Stream for Watched<TcpStream> {}
impl Stream for TlsStream<Watched<TcpStream>> {}
impl Stream for TlsStream<tokio::io::BufReader<TcpStream>> {}

type Socket = WebSocketStream<Box<dyn Stream>>;

/// Makes all connections of this program trust the certificate authorities in this file, and no others.
pub fn trust_only(file: &Path) {
    // `set` fails only on a second call, and a program reads its options only once.
    let _ = AUTHORITIES.set(file.to_owned());
}

/// Returns why the file of [`trust_only`] cannot be used for this address. Only https reads that file.
pub fn authority_problem(address: &str) -> Option<io::Error> {
    let is_used = address.starts_with("https://") && AUTHORITIES.get().is_some();
    is_used.then(tls_config)?.err()
}

/// Lets this program send passwords and tokens over plain http within these networks. The bridge's own word would not do,
/// because an eavesdropper could forge it.
pub fn trust_networks(networks: Vec<IpNet>) {
    let _ = ENCRYPTED_NETWORKS.set(networks);
}

/// While the VPN is down, the connection leaves from another address, so both ends count.
fn is_in_encrypted_network(socket: &TcpStream) -> bool {
    let networks = ENCRYPTED_NETWORKS.get().map_or(&[][..], Vec::as_slice);
    let is_inside = |end: SocketAddr| {
        networks
            .iter()
            .any(|network| network.contains(&end.ip().to_canonical()))
    };
    socket.local_addr().is_ok_and(is_inside) && socket.peer_addr().is_ok_and(is_inside)
}

/// Returns whether the address is that of a web bridge, and not of a node.
pub fn is_bridge(address: &str) -> bool {
    address.starts_with("https://")
        || address.starts_with("http://")
        || SshBridge::of_process().is_some()
}

/// Connects to the web bridge at an `https` or `http` address. With `http`, the connection is open to eavesdropping,
/// unless the web bridge is on this machine or in an encrypted network.
///
/// # Errors
/// If no server answers there, if its certificate is not trusted, or if the server is not a web bridge.
pub(super) async fn connect(
    expected: &Expectations,
    socket: TcpStream,
    progress: &Progress,
) -> io::Result<NodeStream> {
    let url = Url::parse(&expected.address).map_err(io::Error::other)?;
    let challenge = challenge(&url, socket.peer_addr()?)?;
    let host = url.host_str().unwrap_or_default();
    let port = url.port_or_known_default().unwrap_or(443);
    let (stream, is_private) = open(&url, socket, progress).await?;
    let scheme = if url.scheme() == "https" { "wss" } else { "ws" };

    let path = url.path().trim_end_matches('/');
    let mut request = format!("{scheme}://{host}:{port}{path}/ws")
        .into_client_request()
        .map_err(io::Error::other)?;
    // Like a browser, the client sends an `Origin` header with the web bridge's address. An `https` origin tells the
    // bridge that the connection is encrypted, even if a proxy terminates TLS and the bridge receives plain text.
    let origin = url.origin().ascii_serialization();
    let origin = HeaderValue::from_str(&origin).map_err(io::Error::other)?;
    let authority =
        HeaderValue::from_str(&url[url::Position::BeforeHost..url::Position::AfterPort]);
    let authority = authority.map_err(io::Error::other)?;
    request.headers_mut().insert(header::ORIGIN, origin);
    request.headers_mut().insert(header::HOST, authority);
    if expected.wants_proof {
        let value = HeaderValue::from_str(&challenge).map_err(io::Error::other)?;
        request.headers_mut().insert(CHALLENGE_HEADER, value);
    }
    let (socket, response) = client_async(request, stream)
        .await
        .map_err(describe_handshake_error)?;

    let proof = response.headers().get(PROOF_HEADER);
    let proved_keys =
        proof.and_then(|proof| address_proof::verify(proof.to_str().ok()?, &challenge));
    if proved_keys.is_some() {
        lock(&PROVED).insert(expected.address.clone());
    }
    let (near, far) = tokio::io::duplex(BUFFER_BYTES);
    tokio::spawn(carry(socket, far));
    let (reader, writer) = tokio::io::split(near);
    Ok(NodeStream {
        reader: Box::new(reader),
        writer: Box::new(writer),
        received: Vec::new(),
        key: None,
        former_key: None,
        proved_keys: proved_keys.unwrap_or_default(),
        is_private,
        progress: progress.clone(),
    })
}

/// A file transfer sends the token on a connection of its own. Without TLS, the machine first has to repeat the proof that
/// the session has got, because the network may have changed since.
pub(super) async fn check_proof(address: &str, peer: SocketAddr, token: &str) -> io::Result<()> {
    if !address.starts_with("http://") || !lock(&PROVED).contains(address) {
        return Ok(());
    }
    let expected = Expectations {
        wants_proof: true,
        ..Expectations::none(address)
    };
    let progress = Progress::new();
    let asking = connect(&expected, attempt::open_socket(peer).await?, &progress);
    let answer = progress
        .unless_silent(super::files::OPEN_TIMEOUT, asking)
        .await;
    let keys = answer.ok_or_else(|| attempt::silent(address))??.proved_keys;
    if keys.is_empty() || token_chat::is_for(token, &keys) == Some(false) {
        Err(io::Error::other(
            "the server there has not proved that it is your chat",
        ))
    } else {
        Ok(())
    }
}

/// Returns the address that the bridge has to prove, and a nonce. `localhost` may stand for two sockets of two programs,
/// so the challenge names the socket.
fn challenge(url: &Url, peer: SocketAddr) -> io::Result<String> {
    let origin = if peer.ip().is_loopback() && url.domain().is_none_or(|name| name == "localhost") {
        format!("{}://{peer}", url.scheme())
    } else {
        url.origin().ascii_serialization()
    };
    let mut nonce = [0; 16];
    getrandom::fill(&mut nonce).map_err(|error| io::Error::other(error.to_string()))?;
    Ok(format!(
        "{origin}{} {:032x}",
        url.path().trim_end_matches('/'),
        u128::from_le_bytes(nonce)
    ))
}

/// Opens the connection below HTTP. Also returns whether nobody can eavesdrop on it.
/// The certificate must be for the URL's host, wherever the socket's address has come from.
pub(super) async fn open(
    url: &Url,
    socket: TcpStream,
    progress: &Progress,
) -> io::Result<(Box<dyn Stream>, bool)> {
    let is_private = starttls::is_local(&socket) || is_in_encrypted_network(&socket);
    let stream = progress.watch(socket);
    Ok(match url.scheme() {
        "https" => (Box::new(start_tls(host_of(url), stream).await?), true),
        _ => (Box::new(stream), is_private),
    })
}

/// Returns the host without the brackets of an IPv6 address.
pub fn host_of(url: &Url) -> &str {
    url.host_str().unwrap_or_default().trim_matches(['[', ']'])
}

/// Returns the certificates that the machine `peer` shows for an https address, its own first.
pub async fn certificates(
    address: &str,
    peer: SocketAddr,
) -> io::Result<Vec<CertificateDer<'static>>> {
    let url = Url::parse(address).map_err(io::Error::other)?;
    let stream = start_tls(host_of(&url), TcpStream::connect(peer).await?).await?;
    let chain = stream.get_ref().1.peer_certificates();
    Ok(chain.unwrap_or_default().to_vec())
}

async fn start_tls<S: Stream>(host: &str, stream: S) -> io::Result<TlsStream<S>> {
    let name = ServerName::try_from(host.to_owned()).map_err(io::Error::other)?;
    let tls = TlsConnector::from(Arc::new(tls_config()?));
    let connected = tls.connect(name, stream).await;
    connected.map_err(describe_tls_error)
}

/// Passes lines on in both directions until the client or the web bridge closes the connection.
async fn carry(socket: Socket, client: impl AsyncRead + AsyncWrite + Send) {
    let (to_bridge, from_bridge) = socket.split();
    let (from_client, to_client) = tokio::io::split(client);
    tokio::select! {
        () = carry_to_client(from_bridge, to_client) => {}
        () = carry_to_bridge(from_client, to_bridge) => {}
    }
}

async fn carry_to_client(mut bridge: SplitStream<Socket>, mut client: impl AsyncWrite + Unpin) {
    while let Some(Ok(message)) = bridge.next().await {
        if let Message::Text(line) = message {
            let line = format!("{}\n", line.trim_end_matches('\n'));
            if client.write_all(line.as_bytes()).await.is_err() {
                return;
            }
        }
    }
}

async fn carry_to_bridge(client: impl AsyncRead + Unpin, mut bridge: SplitSink<Socket, Message>) {
    let mut lines = BufReader::new(client).lines();
    while let Ok(Some(line)) = lines.next_line().await {
        if bridge.send(Message::text(line)).await.is_err() {
            return;
        }
    }
    let _ = bridge.close().await;
}

fn tls_config() -> io::Result<ClientConfig> {
    let mut roots = RootCertStore::empty();
    match AUTHORITIES.get() {
        Some(file) => {
            let place = |error: &dyn std::fmt::Display| {
                io::Error::other(format!("--ca {}: {error}", file.display()))
            };
            let authorities = PemFile::read(file).map_err(|e| place(&e))?;
            for certificate in authorities.certificates {
                roots.add(certificate).map_err(|e| place(&e))?;
            }
            if roots.is_empty() {
                return Err(place(&"the file holds no certificate"));
            }
        }
        None => {
            roots.add_parsable_certificates(
                chat_common::authorities::certificates().iter().cloned(),
            );
        }
    }
    let provider = tls_provider();
    let config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .map_err(io::Error::other)?;
    Ok(config.with_root_certificates(roots).with_no_client_auth())
}

/// A certificate that is not trusted, with the reason.
#[derive(Debug, thiserror::Error)]
#[error("the certificate there is not trusted{0}")]
pub(super) struct BadCertificate(String);

impl BadCertificate {
    fn new(reason: &CertificateError) -> BadCertificate {
        BadCertificate(match reason {
            // No `--ca` helps with a certificate that is of the wrong kind.
            CertificateError::Other(reason) => {
                format!(": {}", dial::explain_certificate(&format!("{reason:?}")))
            }
            CertificateError::ExpiredContext { .. }
            | CertificateError::NotValidYetContext { .. }
            | CertificateError::NotValidForNameContext { .. } => format!(" ({reason})"),
            _ if AUTHORITIES.get().is_some() => format!(
                " ({reason}); --ca FILE names another authority, and `chat login URL --reset-trust` forgets a saved one"
            ),
            _ => format!(" ({reason}); --ca FILE names another authority"),
        })
    }
}

fn describe_tls_error(error: io::Error) -> io::Error {
    let inner = error.get_ref().and_then(|inner| inner.downcast_ref());
    match inner {
        Some(rustls::Error::InvalidCertificate(reason)) => {
            io::Error::other(BadCertificate::new(reason))
        }
        Some(rustls::Error::AlertReceived(rustls::AlertDescription::AccessDenied)) => {
            io::Error::other(
                "the server shows no certificate; if it is a bridge with --https, its log says why",
            )
        }
        Some(rustls::Error::InvalidMessage(_)) => {
            io::Error::other("that port does not use https: check the address")
        }
        _ => error,
    }
}

fn describe_handshake_error(error: Error) -> io::Error {
    match error {
        Error::Io(error) => error,
        Error::Http(response) if response.status().is_server_error() => io::Error::other(format!(
            "the chat there is unavailable (HTTP {})",
            response.status().as_u16()
        )),
        Error::Http(response) => io::Error::other(format!(
            "there is no chat there (HTTP {})",
            response.status().as_u16()
        )),
        error => io::Error::other(error),
    }
}
