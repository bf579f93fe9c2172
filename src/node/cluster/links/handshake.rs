//! Opens a link: first TLS, then the `Hello` frame of each side, then the probe, then the decision whether to keep the link.

use std::io;
use std::net::{IpAddr, SocketAddr};

use bytes::Bytes;
use chat_common::lock::lock;
use chat_common::packet_size::probe_bytes;
use chat_protocol::peer::{Hello, PEER_PROTOCOL, PeerBuffer, PeerFrame, PeerFrameError};
use chat_protocol::version::Version;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout};
use tokio_rustls::{TlsAcceptor, TlsConnector, TlsStream};
use tokio_util::sync::CancellationToken;

use super::dial::PeerIdentity;
use super::link::READ_BYTES;
use super::table::LinkInfo;
use super::{LinksState, probe};
use crate::cluster::replication::LinkId;
use crate::support::version_gate::TooOld;

pub(super) type LinkStream = TlsStream<tokio::io::BufReader<TcpStream>>;

/// Says whether this node dialed the peer or accepted the peer's connection.
#[derive(Clone, Debug)]
pub enum LinkDirection {
    Dialed { address: String },
    Accepted,
}

/// The reason why this node did not open a link to another one.
#[derive(Debug, thiserror::Error)]
pub enum LinkError {
    #[error("cannot connect: {0}")]
    Connect(io::Error),
    #[error("no greeting in time")]
    Timeout,
    #[error("{0}")]
    Tls(io::Error),
    #[error("the connection ended before the greeting: {0}")]
    Closed(io::Error),
    #[error(transparent)]
    Frame(#[from] PeerFrameError),
    #[error("the first frame is not a greeting")]
    NotHello,
    #[error("version {0} of the peer protocol; this node speaks {PEER_PROTOCOL}")]
    Version(u32),
    #[error(transparent)]
    TooOld(#[from] TooOld),
    #[error(
        "{0} has the same database identity (origin) as this node: one of the two data folders is a copy"
    )]
    SameLog(String),
    #[error("it is this node itself")]
    ThisNode,
    #[error("{0} is already connected")]
    Duplicate(String),
    #[error("this node writes under a new origin")]
    OriginChanged,
    #[error("the connection ended before large packets had passed: {0}")]
    Probe(io::Error),
    #[error("the link to {0} is cut")]
    Cut(String),
}

impl LinkError {
    /// Returns whether the error counts towards the alarm about too many refused connections. It counts if the other
    /// side is not a compatible node of this cluster, or did not complete the handshake in time.
    pub fn is_refusal(&self) -> bool {
        match self {
            LinkError::Timeout
            | LinkError::Tls(_)
            | LinkError::Closed(_)
            | LinkError::Frame(_)
            | LinkError::NotHello
            | LinkError::Version(_)
            | LinkError::TooOld(_)
            | LinkError::SameLog(_) => true,
            LinkError::Connect(_)
            | LinkError::ThisNode
            | LinkError::Duplicate(_)
            | LinkError::OriginChanged
            | LinkError::Probe(_)
            | LinkError::Cut(_) => false,
        }
    }

    /// Returns the error as text. If the other node has another secret, adds advice.
    pub fn with_advice(&self) -> String {
        if self.is_other_cluster() {
            format!("{self}; is the secret there the same as here?")
        } else {
            self.to_string()
        }
    }

    /// Returns whether the other node has another secret: one of the two sides rejected the other's key.
    pub fn is_other_cluster(&self) -> bool {
        let LinkError::Tls(error) = self else {
            return false;
        };
        let why = error
            .get_ref()
            .and_then(|why| why.downcast_ref::<rustls::Error>());
        matches!(
            why,
            Some(rustls::Error::InvalidCertificate(_) | rustls::Error::AlertReceived(_))
        )
    }
}

/// A link after its handshake, already listed in the table of links.
pub struct OpenedLink {
    pub(super) id: LinkId,
    /// True if this link replaces an earlier link to the same peer process, for example because both nodes had dialed
    /// each other.
    pub(super) replaces_link: bool,
    pub(super) hello: Hello,
    pub(super) stream: LinkStream,
    /// The frames that have arrived during the probe. Those in `buffer` follow them.
    pub(super) early_frames: Vec<Bytes>,
    pub(super) buffer: PeerBuffer,
    pub(super) stop: CancellationToken,
}

/// Performs TLS and the exchange of `Hello` frames on a new connection, within the time limit `Timing::handshake`.
/// The probe follows, and may take as long as bytes arrive.
///
/// # Errors
/// The other side is not a node of this cluster, or this node already has a link to it and prefers that link.
pub async fn open(
    shared: &LinksState,
    socket: TcpStream,
    side: LinkDirection,
) -> Result<OpenedLink, LinkError> {
    let probe_bytes = probe_bytes(&socket);
    let mut buffer = PeerBuffer::default();
    let greeting = shake_hands(shared, socket, &side, &mut buffer);
    let greeted = timeout(shared.timing.handshake, greeting).await;
    let (mut stream, ours, hello) = greeted.unwrap_or(Err(LinkError::Timeout))?;
    check_peer(shared, &side, &hello)?;
    let began = Instant::now();
    let probing = probe::run(shared, &mut stream, &mut buffer, probe_bytes);
    let probed = shared.stop.run_until_cancelled(probing).await;
    let early_frames = probed.ok_or(LinkError::Timeout)?.map_err(|error| {
        // A node that rejects the link closes it at once. After a stall, either side may give up first.
        let has_stalled = began.elapsed() > shared.timing.silent / 2;
        if has_stalled && lock(&shared.stalls).add(&hello.node, Instant::now()) {
            tracing::warn!(
                node = hello.node,
                "only small packets pass; check the network's MTU"
            );
        }
        LinkError::Probe(error)
    })?;
    lock(&shared.stalls).clear(&hello.node);
    let again = shared
        .lock_table()
        .has_run(&hello.origin, hello.incarnation);
    let (id, stop) = admit_link(shared, &side, &ours, &hello)?;
    Ok(OpenedLink {
        id,
        replaces_link: again,
        hello,
        stream,
        early_frames,
        buffer,
        stop,
    })
}

/// Returns the stream, this node's `Hello`, and the other side's.
async fn shake_hands(
    shared: &LinksState,
    socket: TcpStream,
    side: &LinkDirection,
    buffer: &mut PeerBuffer,
) -> Result<(LinkStream, Hello, Hello), LinkError> {
    socket.set_nodelay(true).map_err(LinkError::Connect)?;
    let from = socket.peer_addr().map_err(LinkError::Connect)?;
    let socket = chat_common::starttls::buffered(socket);
    let mut stream = match side {
        LinkDirection::Dialed { .. } => {
            let connector = TlsConnector::from(shared.tls.client.clone());
            let connected = connector.connect(shared.tls.name.clone(), socket).await;
            TlsStream::from(connected.map_err(LinkError::Tls)?)
        }
        LinkDirection::Accepted => {
            let acceptor = TlsAcceptor::from(shared.tls.server.clone());
            TlsStream::from(acceptor.accept(socket).await.map_err(LinkError::Tls)?)
        }
    };
    let ours = shared.hello(side);
    let bytes = PeerFrame::Hello(Box::new(ours.clone())).encode()?;
    stream.write_all(&bytes).await.map_err(LinkError::Closed)?;
    stream.flush().await.map_err(LinkError::Closed)?;
    let mut hello = read_hello(&mut stream, buffer).await?;
    hello.peer_address = with_caller_ip(&hello.peer_address, from.ip());
    hello.client_address = with_caller_ip(&hello.client_address, from.ip());
    Ok((stream, ours, hello))
}

async fn read_hello(stream: &mut LinkStream, buffer: &mut PeerBuffer) -> Result<Hello, LinkError> {
    loop {
        if let Some(json) = buffer.next_frame()? {
            return match PeerFrame::decode(&json)? {
                Some(PeerFrame::Hello(hello)) => Ok(*hello),
                Some(_) | None => Err(LinkError::NotHello),
            };
        }
        buffer.space().reserve(READ_BYTES);
        match stream.read_buf(buffer.space()).await {
            Ok(0) => return Err(LinkError::Closed(io::ErrorKind::UnexpectedEof.into())),
            Ok(_) => {}
            Err(error) => return Err(LinkError::Closed(error)),
        }
    }
}

/// Checks whether the sender of this `Hello` can be a peer.
pub(super) fn check_peer(
    shared: &LinksState,
    side: &LinkDirection,
    hello: &Hello,
) -> Result<(), LinkError> {
    if !(1..=PEER_PROTOCOL).contains(&hello.protocol) {
        return Err(LinkError::Version(hello.protocol));
    }
    let who = format!("the node {}", hello.node);
    shared
        .me
        .gate
        .admit(&who, Version::of_server(&hello.server))?;
    if hello.incarnation == shared.me.incarnation {
        shared.set_identity(side, PeerIdentity::ThisNode);
        return Err(LinkError::ThisNode);
    }
    if hello.origin == *lock(&shared.origin) {
        return Err(LinkError::SameLog(hello.node.clone()));
    }
    if shared.is_cut(&hello.node) {
        return Err(LinkError::Cut(hello.node.clone()));
    }
    shared.set_identity(side, PeerIdentity::Node(hello.origin.clone()));
    Ok(())
}

/// Adds the link to the table. `ours` is the `Hello` that this node has sent.
fn admit_link(
    shared: &LinksState,
    side: &LinkDirection,
    ours: &Hello,
    hello: &Hello,
) -> Result<(LinkId, CancellationToken), LinkError> {
    // The node may have begun to reject the peer during the probe.
    check_peer(shared, side, hello)?;
    let (dialler, dial) = match side {
        LinkDirection::Dialed { .. } => (ours.incarnation, ours.dial),
        LinkDirection::Accepted => (hello.incarnation, hello.dial),
    };
    let info = LinkInfo {
        node: hello.node.clone(),
        origin: hello.origin.clone(),
        incarnation: hello.incarnation,
        dialler,
        dial,
        peer_address: hello.peer_address.clone(),
    };
    let id = shared.next_link_id();
    let stop = shared.stop.child_token();
    {
        let mut table = shared.lock_table();
        // The origin in this node's `Hello` may be outdated, so check it while the table is locked. `Links::renew`
        // first changes the origin and then ends all links in the table. So a link that announced the old origin is
        // either refused here or ended by `renew`.
        if *lock(&shared.origin) != ours.origin {
            return Err(LinkError::OriginChanged);
        }
        if !table.admit(id, info, stop.clone()) {
            return Err(LinkError::Duplicate(hello.node.clone()));
        }
    }
    shared.learn(std::iter::once(&hello.peer_address).chain(&hello.known));
    shared.lock_address_book().set_identity(
        &hello.peer_address,
        PeerIdentity::Node(hello.origin.clone()),
    );
    // A node that has dialed first is not dialed in return, so nobody may wait for that attempt.
    shared
        .undialed
        .send_if_modified(|waiting| waiting.remove(&hello.peer_address));
    Ok((id, stop))
}

/// Replaces an unspecified IP, such as 0.0.0.0, which nobody can dial, by the IP from which the other node is
/// connected.
fn with_caller_ip(address: &str, from: IpAddr) -> String {
    match address.parse::<SocketAddr>() {
        Ok(told) if told.ip().is_unspecified() => SocketAddr::new(from, told.port()).to_string(),
        Ok(_) | Err(_) => address.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_peer_listening_on_all_interfaces_is_reached_at_its_calling_address() {
        let from = IpAddr::from([10, 0, 0, 7]);
        assert_eq!(with_caller_ip("0.0.0.0:9999", from), "10.0.0.7:9999");
        assert_eq!(with_caller_ip("[::]:9999", from), "10.0.0.7:9999");
        assert_eq!(with_caller_ip("10.0.0.8:9999", from), "10.0.0.8:9999");
        assert_eq!(
            with_caller_ip("node.example:9999", from),
            "node.example:9999"
        );
    }
}
