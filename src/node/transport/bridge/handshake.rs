//! The handshake between a web bridge and the node: each proves to the other that it knows the cluster's secret. If
//! either proof fails, the connection ends.

use std::io;
use std::time::Duration;

use chat_common::starttls;
use chat_protocol::bridge::handshake::{LINK_VERSION, TLS_MARK};
use chat_protocol::bridge::{Auth, BridgeHello, BridgeReady, Challenge, LinkNonce};
use chat_protocol::server::ErrorFrame;
use chat_protocol::version::Version;
use chat_protocol::{ErrorCode, Refusal, ServerFrame};
use tokio::time::timeout;

use crate::shared::Shared;
use crate::support::version_gate::TooOld;
use crate::transport::client_socket::{ClientSocket, ReceiveOutcome};

/// How long a web bridge may take to prove that it knows the cluster's secret.
const PROOF_TIMEOUT: Duration = Duration::from_secs(5);

/// Maximum bytes of the line with which the web bridge proves that it knows the cluster's secret.
const PROOF_BYTES_MAX: usize = 512;

/// The reason why the node refuses a web bridge.
#[derive(Debug, thiserror::Error)]
pub enum HandshakeError {
    #[error("the connection broke: {0}")]
    Broken(#[from] io::Error),
    #[error("no proof came in time")]
    Late,
    #[error("it does not know this cluster's secret")]
    Refused,
    #[error("it speaks TLS, but somebody between it and this node has prevented that")]
    TlsRemoved,
    #[error("it speaks version {0} of the bridge protocol, and this node version {LINK_VERSION}")]
    Version(u32),
    #[error(transparent)]
    TooOld(#[from] TooOld),
}

/// Makes the web bridge prove that it knows the cluster's secret, and proves the same to the web bridge. Returns any
/// bytes that were read beyond the bridge's proof.
pub async fn authenticate(
    shared: &Shared,
    socket: &mut ClientSocket,
    hello: &BridgeHello,
) -> Result<Vec<u8>, HandshakeError> {
    let proved = if hello.version == LINK_VERSION {
        let proving = exchange_proofs(shared, socket, hello);
        timeout(PROOF_TIMEOUT, proving)
            .await
            .unwrap_or(Err(HandshakeError::Late))
    } else {
        Err(HandshakeError::Version(hello.version))
    };
    if let Err(error) = &proved {
        let refusal = Refusal::new(ErrorCode::Forbidden, format!("not a bridge: {error}"));
        let line = ServerFrame::Error(ErrorFrame::from(refusal)).encode();
        // Ignores errors: the connection ends in any case.
        let _ = timeout(PROOF_TIMEOUT, socket.write_all(&line)).await;
        socket.close_output();
    }
    proved
}

async fn exchange_proofs(
    shared: &Shared,
    socket: &mut ClientSocket,
    hello: &BridgeHello,
) -> Result<Vec<u8>, HandshakeError> {
    let mut random = [0; 16];
    getrandom::fill(&mut random).map_err(io::Error::other)?;
    let challenge = Challenge {
        nonce: LinkNonce::new(random),
    };
    write(socket, &challenge).await?;
    let (line, more) = read_line(socket).await?;
    let auth: Auth = serde_json::from_slice(&line).map_err(|_| HandshakeError::Refused)?;
    let secret = &shared.config.secret;
    if !auth.proves(secret, hello, &challenge) {
        return Err(HandshakeError::Refused);
    }
    // The web bridge appends `TLS_MARK` to its name if it saw no offer of TLS. This node always offers TLS, so the mark
    // means that a man in the middle has stripped the offer and could read everything.
    if hello.name.ends_with(TLS_MARK) {
        return Err(HandshakeError::TlsRemoved);
    }
    let who = format!("the bridge at {}", socket.tcp().peer_addr()?.ip());
    let version = Version::of_bridge(&hello.name);
    shared.accounts.gate.admit(&who, version)?;
    let ready = BridgeReady::new(secret, hello, &challenge, &shared.config.name);
    write(socket, &ready).await?;
    Ok(more)
}

/// Returns whether the connection is encrypted or does not leave this machine, so that nobody on the network can read
/// it.
pub fn is_private(socket: &ClientSocket) -> bool {
    socket.is_tls() || starttls::is_local(socket.tcp())
}

async fn write(socket: &mut ClientSocket, line: &impl serde::Serialize) -> io::Result<()> {
    let mut bytes = serde_json::to_vec(line).map_err(io::Error::other)?;
    bytes.push(b'\n');
    socket.write_all(&bytes).await
}

/// Returns the next line, and the bytes that came after this line.
async fn read_line(socket: &mut ClientSocket) -> Result<(Vec<u8>, Vec<u8>), HandshakeError> {
    let mut line = Vec::new();
    loop {
        socket.tcp().readable().await?;
        let outcome = socket.receive(&mut line)?;
        if let Some(end) = line.iter().position(|byte| *byte == b'\n') {
            let more = line.split_off(end + 1);
            return Ok((line, more));
        }
        if line.len() > PROOF_BYTES_MAX {
            return Err(HandshakeError::Refused);
        }
        if outcome == ReceiveOutcome::Closed {
            return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into());
        }
    }
}
