//! The connection to a node. If the node is on another machine and offers TLS, the client upgrades the connection to
//! TLS. If the client already knows a key for the node, it accepts no other key.

use std::io;

use chat_common::starttls;
use chat_protocol::ServerFrame;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;

use super::dialing::Progress;
use super::known_keys::{KeyError, KnownKeys};

pub(super) type Reader = Box<dyn AsyncRead + Send + Unpin>;
pub(super) type Writer = Box<dyn AsyncWrite + Send + Unpin>;

/// An open connection to a node.
pub(super) struct NodeStream {
    pub(super) reader: Reader,
    pub(super) writer: Writer,
    /// Bytes from the node that have been read from `reader`, but not handled yet.
    pub(super) received: Vec<u8>,
    /// The fingerprint of the key that the node has presented; `None` on a connection without TLS.
    pub(super) key: Option<String>,
    /// The node's previous key, if the node has presented a new key that the previous one has signed.
    pub(super) former_key: Option<String>,
    /// As in [`Server::keys`](crate::keyring::Server::keys).
    pub(super) proved_keys: Vec<String>,
    /// True if the connection is encrypted or stays on this machine, which rules out eavesdropping.
    pub(super) is_private: bool,
    pub(super) progress: Progress,
}

/// The keys by which the client checks a node when it connects.
#[derive(Clone)]
pub(super) struct Expectations {
    /// The address as the user or another node has given it.
    pub(super) address: String,
    pub(super) keys: KnownKeys,
    /// The TLS key of the node to which the client was last connected. All nodes of a cluster share that key.
    pub(super) cluster_key: Option<String>,
    /// Whether bridges, and nodes on this machine too, are asked to prove their chat.
    pub(super) wants_proof: bool,
}

impl NodeStream {
    pub(super) fn plain(stream: TcpStream, received: Vec<u8>, progress: &Progress) -> NodeStream {
        let is_private = starttls::is_local(&stream);
        let (reader, writer) = stream.into_split();
        NodeStream {
            reader: Box::new(progress.watch(reader)),
            writer: Box::new(writer),
            received,
            key: None,
            former_key: None,
            proved_keys: Vec::new(),
            is_private,
            progress: progress.clone(),
        }
    }

    /// Reads the node's greeting, and upgrades the connection to TLS if the node offers it.
    ///
    /// # Errors
    /// A [`KeyError`] if the node presents a different key than before, or if it offers no TLS although the client
    /// knows a key for it. Errors of the connection are possible too.
    pub(super) async fn secure(
        mut stream: TcpStream,
        expected: Expectations,
        progress: &Progress,
    ) -> io::Result<NodeStream> {
        let peer = stream.peer_addr()?.to_string();
        let greeting = starttls::read_greeting(&mut stream).await?;
        progress.note();
        // The ports of this machine often change hands, so their keys are not pinned.
        let is_local = starttls::is_local(&stream);
        let known = expected.of(&peer).filter(|_| !is_local);
        let frame = std::str::from_utf8(&greeting).map(ServerFrame::decode);
        match frame {
            Ok(Ok(ServerFrame::Connect(connect))) if connect.tls.is_some() => {}
            // The node refuses the client and will close the connection, so TLS is not necessary.
            Ok(Ok(ServerFrame::Error(_) | ServerFrame::Disconnect(_))) => {
                return Ok(NodeStream::plain(stream, greeting, progress));
            }
            _ => {
                return match known {
                    Some(known) => Err(io::Error::other(KeyError::Missing {
                        known: known.to_owned(),
                        file: expected.keys.file.clone(),
                        address: expected.address,
                    })),
                    None => Ok(NodeStream::plain(stream, greeting, progress)),
                };
            }
        }
        let (stream, shown) = starttls::secure_any(progress.watch(stream)).await?;
        let proved_keys = Vec::from_iter(
            std::iter::once(&shown.fingerprint)
                .chain(&shown.former)
                .cloned(),
        );
        let former_key = shown.former.filter(|former| known == Some(former.as_str()));
        let shown = shown.fingerprint;
        let changed = known.filter(|known| *known != shown && former_key.is_none());
        if let Some(known) = changed {
            return Err(io::Error::other(KeyError::Changed {
                shown,
                known: known.to_owned(),
                file: expected.keys.file.clone(),
                address: expected.address,
            }));
        }
        let (reader, writer) = tokio::io::split(stream);
        Ok(NodeStream {
            reader: Box::new(reader),
            writer: Box::new(writer),
            received: Vec::new(),
            key: Some(shown),
            former_key,
            proved_keys,
            is_private: true,
            progress: progress.clone(),
        })
    }
}

impl Expectations {
    /// Accepts any key, for a connection that will carry no secret.
    pub(super) fn none(address: &str) -> Expectations {
        Expectations {
            address: address.to_owned(),
            keys: KnownKeys::default(),
            cluster_key: None,
            wants_proof: false,
        }
    }

    pub(super) fn at(&self, address: &str) -> Expectations {
        Expectations {
            address: address.to_owned(),
            ..self.clone()
        }
    }

    /// Returns the key that the client expects of the node. `peer` is the node's IP address and port, the form in which
    /// other nodes list it.
    fn of(&self, peer: &str) -> Option<&str> {
        let by_address = self.keys.find(&self.address);
        let cluster = self.cluster_key.as_deref();
        by_address.or_else(|| self.keys.find(peer)).or(cluster)
    }
}
