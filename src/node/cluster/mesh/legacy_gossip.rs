//! Answers the UDP datagrams of nodes that run an old version. Versions up to commit f7203ad announce themselves by
//! datagram, and raise an alarm if a linked node sends no datagrams. This node does not use the content of the
//! datagrams. When no node runs such a version any more, this file can be deleted.
//!
//! A datagram carries a message of the gossip library `chitchat` 0.11. The table lists its fields, with their lengths
//! in bytes. An incarnation is a random number that a node draws at each start.
//!
//! ```text
//! 4  "CHG" and the version, 1
//! 1  kind: 0 for gossip, 1 for a greeting without a message
//! 8  the sender's incarnation
//! 8  the receiver's incarnation
//! 8  the sender's count of its datagrams, from 1
//! …  the message
//! 32 BLAKE3 of all the above, keyed by the cluster's secret
//! ```

use std::collections::HashMap;
use std::net::{Ipv6Addr, SocketAddr};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use chitchat::transport::{Socket, Transport};
use chitchat::{
    ChitchatConfig, ChitchatId, ChitchatMessage, Deserializable, FailureDetectorConfig,
    Serializable, spawn_chitchat,
};
use tokio::net::UdpSocket;
use tokio_util::sync::CancellationToken;

use crate::node::cluster::links::Me;
use crate::node::lock::lock;

const MAGIC: &[u8; 4] = b"CHG\x01";
const HEADER_BYTES: usize = 4 + 1 + 3 * 8;
const DATAGRAM_BYTES_MAX: usize = 65_507;

/// Interval between two rounds of gossip. In each round, this node sends datagrams to some of the old-version nodes
/// from which it has heard.
const GOSSIP_INTERVAL: Duration = Duration::from_secs(1);

/// Maximum number of entries in `TransportState::incarnations`. Beyond this limit, the node clears the map, and fills
/// it again from the next datagrams.
const ADDRESSES_MAX: usize = 1024;

/// Pause after a failed receive. The node then tries again, because the error may concern only one datagram.
const RECEIVE_PAUSE: Duration = Duration::from_millis(100);

/// Answers the datagrams that old-version nodes send to the peer port, until `stop` is cancelled. Does nothing if the
/// UDP port is in use. `near` is the address of another node, if one is known. If this node listens on all interfaces,
/// it announces the IP address of the interface that leads to `near`.
pub(super) async fn answer_gossip(
    key: [u8; 32],
    me: Me,
    listen: SocketAddr,
    near: Option<SocketAddr>,
    stop: CancellationToken,
) {
    let Ok(socket) = UdpSocket::bind(listen).await else {
        return;
    };
    let peer_address = advertised_address(listen, near);
    let state = [
        ("node", me.node.clone()),
        ("origin", me.origin.as_str().to_owned()),
        ("client", me.client_address.clone()),
        ("peer", peer_address.to_string()),
        ("server", me.server.to_owned()),
        ("started", me.started.0.to_string()),
    ];
    let state = state.map(|(key, value)| (key.to_owned(), value)).into();
    let wire = GossipTransport::new(socket, key, me.incarnation.0);
    match spawn_chitchat(config(&me, peer_address), state, &wire).await {
        Ok(answering) => {
            stop.cancelled().await;
            answering.abort();
        }
        Err(error) => tracing::debug!(%error, "nodes of older versions are not answered"),
    }
}

/// Returns the address to announce. If the node listens on all interfaces, this is the address of the interface that
/// leads to `near`. To find the interface, this function connects a UDP socket, which sends nothing.
fn advertised_address(listen: SocketAddr, near: Option<SocketAddr>) -> SocketAddr {
    let way = || {
        let socket = std::net::UdpSocket::bind((listen.ip(), 0)).ok()?;
        socket.connect(near?).ok()?;
        Some(socket.local_addr().ok()?.ip())
    };
    let ip = listen.ip();
    let ip = if ip.is_unspecified() { way() } else { None }.unwrap_or(ip);
    SocketAddr::new(ip, listen.port())
}

fn config(me: &Me, peer_address: SocketAddr) -> ChitchatConfig {
    ChitchatConfig {
        chitchat_id: ChitchatId::new(me.origin.as_str(), me.incarnation.0, peer_address),
        cluster_id: "chat".to_owned(),
        gossip_interval: GOSSIP_INTERVAL,
        listen_addr: peer_address,
        seed_nodes: Vec::new(),
        failure_detector_config: FailureDetectorConfig::default(),
        marked_for_deletion_grace_period: Duration::from_secs(3600),
        catchup_callback: None,
        extra_liveness_predicate: None,
    }
}

struct GossipTransport(Arc<TransportState>);

struct TransportState {
    key: [u8; 32],
    /// This node's incarnation: a random id that a node draws at each start.
    me: u64,
    socket: UdpSocket,
    next_number: AtomicU64,
    /// The incarnation (random id, new at each start) of the node at each address. Every datagram to that node contains
    /// this id.
    incarnations: Mutex<HashMap<SocketAddr, u64>>,
}

impl GossipTransport {
    fn new(socket: UdpSocket, key: [u8; 32], me: u64) -> GossipTransport {
        GossipTransport(Arc::new(TransportState {
            key,
            me,
            socket,
            next_number: AtomicU64::new(1),
            incarnations: Mutex::default(),
        }))
    }
}

impl TransportState {
    fn seal(&self, to: SocketAddr, message: &ChitchatMessage) -> Vec<u8> {
        let there = lock(&self.incarnations).get(&to).copied().unwrap_or(0);
        let number = self.next_number.fetch_add(1, Ordering::Relaxed);
        let mut bytes = MAGIC.to_vec();
        bytes.push(0);
        for number in [self.me, there, number] {
            bytes.extend(number.to_be_bytes());
        }
        bytes.extend(message.serialize_to_vec());
        let seal = blake3::keyed_hash(&self.key, &bytes);
        bytes.extend(seal.as_bytes());
        bytes
    }

    /// Returns the message of a datagram if its hash proves that the sender knows the cluster's secret.
    fn open(&self, from: SocketAddr, bytes: &[u8]) -> Option<ChitchatMessage> {
        let (sealed, seal) = bytes.split_last_chunk::<32>()?;
        // `blake3::Hash` compares in constant time, so the duration tells an attacker nothing.
        if blake3::keyed_hash(&self.key, sealed) != blake3::Hash::from_bytes(*seal) {
            return None;
        }
        let (sender, _) = sealed.get(MAGIC.len() + 1..)?.split_first_chunk::<8>()?;
        let mut there = lock(&self.incarnations);
        if there.len() >= ADDRESSES_MAX {
            there.clear();
        }
        there.insert(from, u64::from_be_bytes(*sender));
        ChitchatMessage::deserialize(&mut sealed.get(HEADER_BYTES..)?).ok()
    }

    /// If this socket uses IPv6, converts an IPv4 address to its IPv6 form (`::ffff:10.0.0.1`).
    fn mapped_address(&self, to: SocketAddr) -> SocketAddr {
        match (self.socket.local_addr(), to) {
            (Ok(SocketAddr::V6(_)), SocketAddr::V4(to)) => {
                let ip: Ipv6Addr = to.ip().to_ipv6_mapped();
                SocketAddr::from((ip, to.port()))
            }
            (Ok(_) | Err(_), to) => to,
        }
    }
}

#[async_trait]
impl Transport for GossipTransport {
    async fn open(&self, _: SocketAddr) -> anyhow::Result<Box<dyn Socket>> {
        Ok(Box::new(GossipTransport(Arc::clone(&self.0))))
    }
}

#[async_trait]
impl Socket for GossipTransport {
    async fn send(&mut self, to: SocketAddr, message: ChitchatMessage) -> anyhow::Result<()> {
        let bytes = self.0.seal(to, &message);
        // Ignore errors, because any datagram may be lost anyway.
        let _ = self
            .0
            .socket
            .send_to(&bytes, self.0.mapped_address(to))
            .await;
        Ok(())
    }

    async fn recv(&mut self) -> anyhow::Result<(SocketAddr, ChitchatMessage)> {
        let mut buffer = vec![0; DATAGRAM_BYTES_MAX];
        loop {
            let Ok((length, from)) = self.0.socket.recv_from(&mut buffer).await else {
                tokio::time::sleep(RECEIVE_PAUSE).await;
                continue;
            };
            let from = SocketAddr::new(from.ip().to_canonical(), from.port());
            if let Some(message) = self.0.open(from, &buffer[..length]) {
                return Ok((from, message));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::clock::NodeClock;
    use crate::protocol::peer::Incarnation;
    use crate::protocol::{Origin, Ts};

    fn me(node: &str, incarnation: u64) -> Me {
        Me {
            node: node.to_owned(),
            origin: Origin::parse(&format!("{node}-0000")).unwrap(),
            incarnation: Incarnation(incarnation),
            client_address: "127.0.0.1:9001".to_owned(),
            clock: Arc::new(NodeClock::start()),
            server: "chat/0.1.0",
            started: Ts(5),
            has_facts: Arc::default(),
        }
    }

    #[tokio::test]
    async fn a_node_answers_the_udp_gossip_of_an_older_version() {
        let free = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let here = free.local_addr().unwrap();
        drop(free);
        let stop = CancellationToken::new();
        let answering = tokio::spawn(answer_gossip(
            [7; 32],
            me("n1", 1),
            here,
            None,
            stop.clone(),
        ));

        // A node of the old version sends datagrams to the nodes with which it has links.
        let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let there = socket.local_addr().unwrap();
        let wire = GossipTransport::new(socket, [7; 32], 2);
        let asking = spawn_chitchat(config(&me("n2", 2), there), Vec::new(), &wire);
        let asking = asking.await.unwrap();
        let mut heard = asking.chitchat().lock().await.live_nodes_watcher();
        let is_whole = |node: &chitchat::NodeState| {
            node.get("node") == Some("n1") && node.get("started") == Some("5")
        };
        let hears = async {
            while !heard.borrow_and_update().values().any(is_whole) {
                asking.gossip(here).unwrap();
                let _ = tokio::time::timeout(GOSSIP_INTERVAL, heard.changed()).await;
            }
        };
        let heard = tokio::time::timeout(Duration::from_secs(20), hears).await;
        assert!(heard.is_ok(), "n1 is not heard");
        let sealed = lock(&wire.0.incarnations).get(&here).copied();
        assert_eq!(sealed, Some(1), "it says who it is");
        asking.abort();
        stop.cancel();
        answering.await.unwrap();
    }
}
