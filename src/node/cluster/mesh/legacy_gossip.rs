//! Answers the UDP datagrams of nodes that run an old version. Versions up to commit f7203ad announce themselves by
//! datagram, and raise an alarm if a linked node sends no datagrams. This node does not read their messages: it tells
//! each sender once a second that it is alive. When no node runs such a version any more, this file can be deleted.
//!
//! The table lists the fields of a datagram, with their lengths in bytes. An incarnation is a random number that a node
//! draws at each start.
//!
//! ```text
//! 4  "CHG" and the version, 1
//! 1  kind: 0 for gossip, 1 for a greeting without a message
//! 8  the sender's incarnation
//! 8  the receiver's incarnation
//! 8  the sender's count of its datagrams, from 1
//! …  a message of the gossip library `chitchat` 0.11
//! 32 BLAKE3 of all the above, keyed by the cluster's secret
//! ```

use std::collections::HashMap;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use tokio::net::UdpSocket;
use tokio::time::{Instant, MissedTickBehavior, interval};
use tokio_util::sync::CancellationToken;

use crate::node::cluster::links::Me;

/// The first two fields of a datagram with gossip.
const GOSSIP_PREFIX: &[u8; 5] = b"CHG\x01\x00";
const DATAGRAM_BYTES_MAX: usize = 65_507;

/// Interval between two datagrams to an old node.
const GOSSIP_INTERVAL: Duration = Duration::from_secs(1);

/// An old node answers each datagram. After this long without one, it is gone or upgraded, and gets no more.
const SILENCE_MAX: Duration = Duration::from_secs(10);

/// Maximum number of old nodes that get datagrams at the same time.
const OLD_NODES_MAX: usize = 1024;

/// Pause after a failed receive. The node then tries again, because the error may concern only one datagram.
const RECEIVE_PAUSE: Duration = Duration::from_millis(100);

struct OldNode {
    incarnation: u64,
    heard_at: Instant,
}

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
    let address = advertised_address(listen, near);
    let mut old_nodes: HashMap<SocketAddr, OldNode> = HashMap::new();
    let mut buffer = vec![0; DATAGRAM_BYTES_MAX];
    let mut rounds = interval(GOSSIP_INTERVAL);
    rounds.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut sent = 0;
    loop {
        tokio::select! {
            () = stop.cancelled() => return,
            received = socket.recv_from(&mut buffer) => {
                let Ok((length, from)) = received else {
                    tokio::time::sleep(RECEIVE_PAUSE).await;
                    continue;
                };
                if let Some(incarnation) = sender_of(&key, &buffer[..length])
                    && old_nodes.len() < OLD_NODES_MAX
                {
                    old_nodes.insert(from, OldNode { incarnation, heard_at: Instant::now() });
                }
            }
            _ = rounds.tick(), if !old_nodes.is_empty() => {
                old_nodes.retain(|_, node| node.heard_at.elapsed() < SILENCE_MAX);
                for (to, node) in &old_nodes {
                    sent += 1;
                    let message = announcement(&me, address, sent);
                    let datagram = seal(&key, [me.incarnation.0, node.incarnation, sent], &message);
                    // Ignores errors, because any datagram may be lost anyway.
                    let _ = socket.send_to(&datagram, to).await;
                }
            }
        }
    }
}

/// Returns the address to announce. If the node listens on all interfaces, this is the address of the interface that
/// leads to `near`. To find the interface, this function connects a UDP socket, which sends nothing.
pub(crate) fn advertised_address(listen: SocketAddr, near: Option<SocketAddr>) -> SocketAddr {
    let way = || {
        let socket = std::net::UdpSocket::bind((listen.ip(), 0)).ok()?;
        socket.connect(near?).ok()?;
        Some(socket.local_addr().ok()?.ip())
    };
    let ip = listen.ip();
    let ip = if ip.is_unspecified() { way() } else { None }.unwrap_or(ip);
    SocketAddr::new(ip, listen.port())
}

/// Returns the sender's incarnation, if the datagram's hash proves that the sender knows the cluster's secret.
fn sender_of(key: &[u8; 32], datagram: &[u8]) -> Option<u64> {
    let (sealed, hash) = datagram.split_last_chunk::<32>()?;
    let (sender, _) = sealed.get(GOSSIP_PREFIX.len()..)?.split_first_chunk()?;
    // `blake3::Hash` compares in constant time, so the duration tells an attacker nothing.
    (blake3::keyed_hash(key, sealed) == *hash).then(|| u64::from_be_bytes(*sender))
}

/// Makes a datagram. `numbers` are its three fields of eight bytes.
fn seal(key: &[u8; 32], numbers: [u64; 3], message: &[u8]) -> Vec<u8> {
    let numbers = numbers.map(u64::to_be_bytes);
    let sealed = [GOSSIP_PREFIX, numbers.as_flattened(), message].concat();
    [&sealed[..], blake3::keyed_hash(key, &sealed).as_bytes()].concat()
}

/// Returns the chitchat message "SYN-ACK" with this node's heartbeat and its values. An old node accepts it at any
/// time, and takes a node for alive while its heartbeat rises.
fn announcement(me: &Me, address: SocketAddr, heartbeat: u64) -> Vec<u8> {
    let values = [
        ("node", me.node.clone()),
        ("origin", me.origin.to_string()),
        ("client", me.client_address.clone()),
        ("peer", address.to_string()),
        ("server", me.server.to_owned()),
        ("started", me.started.0.to_string()),
    ];
    let number = |number: u64| number.to_le_bytes().to_vec();
    let counted = |bytes: &[u8]| [&(bytes.len() as u16).to_le_bytes(), bytes].concat();
    let ip = match address.ip() {
        IpAddr::V4(ip) => [&[4][..], &ip.octets()].concat(),
        IpAddr::V6(ip) => [&[6][..], &ip.octets()].concat(),
    };
    let port = address.port().to_le_bytes().to_vec();
    let id = [
        counted(me.origin.as_str().as_bytes()),
        number(me.incarnation.0),
        ip,
        port,
    ]
    .concat();
    // The delta names the node (tag 0), and then sets each value (tag 1) with its version, from 1.
    let mut delta = [vec![0], id.clone(), number(0), number(0)].concat();
    for (version, (key, value)) in (1..).zip(&values) {
        let (key, value) = (counted(key.as_bytes()), counted(value.as_bytes()));
        delta.extend([vec![1], key, value, number(version), vec![0]].concat());
    }
    // The magic number, the protocol's version, the message's type, and the number of nodes in the digest.
    let head = vec![0x53, 0xb0, 0, 1, 1, 0];
    let digest = [
        id,
        number(heartbeat),
        number(0),
        number(values.len() as u64),
    ]
    .concat();
    // The delta is one uncompressed block (2), and no further one follows (0).
    [head, digest, vec![2], counted(&delta), vec![0]].concat()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use chitchat::transport::{Transport, UdpTransport};
    use chitchat::{ChitchatConfig, ChitchatId, FailureDetectorConfig, spawn_chitchat};
    use tokio::time::timeout;

    use super::*;
    use crate::node::clock::NodeClock;
    use crate::protocol::peer::Incarnation;
    use crate::protocol::{Origin, Ts};

    const KEY: [u8; 32] = [7; 32];
    const HEADER_BYTES: usize = GOSSIP_PREFIX.len() + 3 * 8;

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

    async fn socket() -> UdpSocket {
        UdpSocket::bind("127.0.0.1:0").await.unwrap()
    }

    /// Starts the library with which old nodes gossip. It reads plain messages, without the datagram around them.
    async fn start_library(at: SocketAddr) -> chitchat::ChitchatHandle {
        let config = ChitchatConfig {
            chitchat_id: ChitchatId::new("n2-0000", 2, at),
            cluster_id: "chat".to_owned(),
            gossip_interval: Duration::from_millis(100),
            listen_addr: at,
            seed_nodes: Vec::new(),
            failure_detector_config: FailureDetectorConfig::default(),
            marked_for_deletion_grace_period: Duration::from_secs(3600),
            catchup_callback: None,
            extra_liveness_predicate: None,
        };
        let transport: &dyn Transport = &UdpTransport;
        spawn_chitchat(config, Vec::new(), transport).await.unwrap()
    }

    #[tokio::test]
    async fn a_node_answers_the_udp_gossip_of_an_older_version() {
        let here = socket().await.local_addr().unwrap();
        let stop = CancellationToken::new();
        let answering = tokio::spawn(answer_gossip(KEY, me("n1", 1), here, None, stop.clone()));
        let (old_node, library_at) = (socket().await, socket().await.local_addr().unwrap());
        let library = start_library(library_at).await;
        let live_nodes = library.chitchat().lock().await.live_nodes_watcher();
        let is_whole = |node: &chitchat::NodeState| {
            node.get("node") == Some("n1") && node.get("started") == Some("5")
        };

        let (to_library, mut buffer) = (socket().await, [0; 2048]);
        let gossip = async {
            while !live_nodes.borrow().values().any(is_whole) {
                let asked = seal(&KEY, [2, 0, 1], b"any message");
                old_node.send_to(&asked, here).await.unwrap();
                if let Ok(Ok(length)) = timeout(GOSSIP_INTERVAL, old_node.recv(&mut buffer)).await {
                    assert_eq!(sender_of(&KEY, &buffer[..length]), Some(1));
                    let message = &buffer[HEADER_BYTES..length - 32];
                    to_library.send_to(message, library_at).await.unwrap();
                }
            }
        };
        let heard = timeout(Duration::from_secs(20), gossip).await;
        assert!(heard.is_ok(), "n1 is not heard");
        library.abort();
        stop.cancel();
        answering.await.unwrap();
    }

    #[test]
    fn a_datagram_with_another_secret_has_no_sender() {
        let datagram = seal(&[8; 32], [2, 0, 1], b"any message");
        assert_eq!(sender_of(&[8; 32], &datagram), Some(2));
        assert_eq!(sender_of(&KEY, &datagram), None);
        assert_eq!(sender_of(&KEY, &datagram[..33]), None);
    }
}
