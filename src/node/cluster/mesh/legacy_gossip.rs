//! Answers the UDP datagrams of nodes that run an old version. Nodes of version 0.1.0 announce themselves by datagram,
//! and raise an alarm if a linked node sends no datagrams. This node does not read their messages: it tells each sender
//! once a second that it is alive. When no node runs that version any more, this file can be deleted.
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

use chat_common::dial::advertised_address;
use tokio::net::UdpSocket;
use tokio::time::{Instant, MissedTickBehavior, interval};
use tokio_util::sync::CancellationToken;

use crate::cluster::links::OwnNode;

/// The first two fields of a datagram with gossip.
const GOSSIP_PREFIX: &[u8; 5] = b"CHG\x01\x00";

/// The start of the chitchat message "SYN-ACK": a magic number, the protocol's version, and the message's type.
const SYN_ACK: [u8; 4] = [0x53, 0xb0, 0, 1];

const DATAGRAM_BYTES_MAX: usize = 65_507;

/// Interval between two datagrams to an old node.
const GOSSIP_INTERVAL: Duration = Duration::from_secs(1);

/// An old node answers each datagram. After this long without one, it is gone or upgraded, and gets no more.
const SILENCE_MAX: Duration = Duration::from_secs(10);

/// Maximum number of old nodes that get datagrams at the same time.
const OLD_NODES_MAX: usize = 1024;

/// Pause after a failed receive. The node then tries again, because the error may concern only one datagram.
const RECEIVE_PAUSE: Duration = Duration::from_millis(100);

/// The nodes that this node has heard lately, by incarnation.
#[derive(Default)]
struct OldNodes(HashMap<u64, OldNode>);

struct OldNode {
    address: SocketAddr,
    /// The node's count in its latest datagram.
    count: u64,
    heard_at: Instant,
}

impl OldNodes {
    /// Records the sender of a datagram. Ignores forged and replayed datagrams, and the announcements of upgraded nodes,
    /// because two of those would answer each other for ever.
    fn hear(&mut self, key: &[u8; 32], address: SocketAddr, datagram: &[u8], heard_at: Instant) {
        let Some(([sender, _, count], message)) = open(key, datagram) else {
            return;
        };
        let is_wanted = match self.0.get(&sender) {
            Some(known) => count > known.count,
            None => self.0.len() < OLD_NODES_MAX,
        };
        if is_wanted && !message.starts_with(&SYN_ACK) {
            self.0.insert(
                sender,
                OldNode {
                    address,
                    count,
                    heard_at,
                },
            );
        }
    }

    fn forget_silent(&mut self, now: Instant) {
        self.0.retain(|_, node| now < node.heard_at + SILENCE_MAX);
    }
}

/// Answers the datagrams that old-version nodes send to the peer port, until `stop` is cancelled. Does nothing if the
/// UDP port is in use. `near` is the address of another node, if one is known. If this node listens on all interfaces,
/// it announces the IP address of the interface that leads to `near`.
pub(super) async fn answer_gossip(
    key: [u8; 32],
    me: OwnNode,
    listen: SocketAddr,
    near: Option<SocketAddr>,
    stop: CancellationToken,
) {
    let Ok(socket) = UdpSocket::bind(listen).await else {
        return;
    };
    let address = advertised_address(listen, near);
    let mut old_nodes = OldNodes::default();
    let mut buffer = vec![0; DATAGRAM_BYTES_MAX];
    let mut rounds = interval(GOSSIP_INTERVAL);
    rounds.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut sent = 0;
    loop {
        tokio::select! {
            () = stop.cancelled() => return,
            received = socket.recv_from(&mut buffer) => match received {
                Ok((length, from)) => old_nodes.hear(&key, from, &buffer[..length], Instant::now()),
                Err(_) => tokio::time::sleep(RECEIVE_PAUSE).await,
            },
            _ = rounds.tick(), if !old_nodes.0.is_empty() => {
                old_nodes.forget_silent(Instant::now());
                for (incarnation, node) in &old_nodes.0 {
                    sent += 1;
                    let message = announcement(&me, address, sent);
                    let datagram = seal(&key, [me.incarnation.0, *incarnation, sent], &message);
                    // Ignores errors, because any datagram may be lost anyway.
                    let _ = socket.send_to(&datagram, node.address).await;
                }
            }
        }
    }
}

/// Returns a datagram's three fields of eight bytes and its message, if its hash proves that the sender knows the
/// cluster's secret.
fn open<'a>(key: &[u8; 32], datagram: &'a [u8]) -> Option<([u64; 3], &'a [u8])> {
    let (sealed, hash) = datagram.split_last_chunk::<32>()?;
    let (sender, rest) = sealed.get(GOSSIP_PREFIX.len()..)?.split_first_chunk()?;
    let (receiver, rest) = rest.split_first_chunk()?;
    let (count, message) = rest.split_first_chunk()?;
    let numbers = [*sender, *receiver, *count].map(u64::from_be_bytes);
    // `blake3::Hash` compares in constant time, so the duration tells an attacker nothing.
    (blake3::keyed_hash(key, sealed) == *hash).then_some((numbers, message))
}

/// Makes a datagram. `numbers` are its three fields of eight bytes.
fn seal(key: &[u8; 32], numbers: [u64; 3], message: &[u8]) -> Vec<u8> {
    let numbers = numbers.map(u64::to_be_bytes);
    let sealed = [GOSSIP_PREFIX, numbers.as_flattened(), message].concat();
    [&sealed[..], blake3::keyed_hash(key, &sealed).as_bytes()].concat()
}

/// Returns the chitchat message "SYN-ACK" with this node's heartbeat and its values. An old node accepts it at any
/// time, and takes a node for alive while its heartbeat rises.
fn announcement(me: &OwnNode, address: SocketAddr, heartbeat: u64) -> Vec<u8> {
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
    // The version up to which this node has deleted values, and the version after which the delta starts.
    let deleted_to = number(0);
    let delta_after = number(0);
    // The delta names the node (tag 0), and then has each value (tag 1) with its version and its status (0: set).
    let mut delta = [vec![0], id.clone(), deleted_to.clone(), delta_after].concat();
    for (version, (key, value)) in (1..).zip(&values) {
        let key = counted(key.as_bytes());
        let value = counted(value.as_bytes());
        delta.extend([vec![1], key, value, number(version), vec![0]].concat());
    }
    let nodes = 1_u16.to_le_bytes().to_vec();
    let newest_version = number(values.len() as u64);
    let digest = [nodes, id, number(heartbeat), deleted_to, newest_version].concat();
    // The delta is one uncompressed block (2), and no further one follows (0).
    [SYN_ACK.to_vec(), digest, vec![2], counted(&delta), vec![0]].concat()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use chat_protocol::peer::Incarnation;
    use chat_protocol::{Origin, Ts};
    use chitchat::transport::{Transport, UdpTransport};
    use chitchat::{ChitchatConfig, ChitchatId, FailureDetectorConfig, spawn_chitchat};
    use tokio::time::timeout;

    use super::*;
    use crate::clock::NodeClock;

    const KEY: [u8; 32] = [7; 32];

    fn me(node: &str, incarnation: u64) -> OwnNode {
        OwnNode {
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
        let old_node = socket().await;
        let library_at = socket().await.local_addr().unwrap();
        let library = start_library(library_at).await;
        let live_nodes = library.chitchat().lock().await.live_nodes_watcher();
        let is_whole = |node: &chitchat::NodeState| {
            node.get("node") == Some("n1") && node.get("started") == Some("5")
        };

        let to_library = socket().await;
        let mut buffer = [0; 2048];
        let gossip = async {
            let mut asked_count = 0;
            let mut answered_count = 0;
            while !live_nodes.borrow().values().any(is_whole) {
                asked_count += 1;
                let asked = seal(&KEY, [2, 0, asked_count], b"any message");
                old_node.send_to(&asked, here).await.unwrap();
                if let Ok(Ok(length)) = timeout(GOSSIP_INTERVAL, old_node.recv(&mut buffer)).await {
                    let ([sender, receiver, count], message) =
                        open(&KEY, &buffer[..length]).unwrap();
                    assert_eq!((sender, receiver), (1, 2));
                    assert!(count > std::mem::replace(&mut answered_count, count));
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

    fn address(port: u16) -> SocketAddr {
        SocketAddr::from(([10, 0, 0, 2], port))
    }

    #[test]
    fn forged_and_replayed_datagrams_and_those_of_upgraded_nodes_get_no_answer() {
        let mut nodes = OldNodes::default();
        let now = Instant::now();
        let gossip = seal(&KEY, [2, 0, 1], b"any message");
        let upgraded = seal(&KEY, [3, 1, 1], &announcement(&me("n3", 3), address(3), 1));
        let forged = seal(&[8; 32], [4, 0, 1], b"any message");
        for (port, datagram) in (1..).zip([&gossip[..], &gossip, &upgraded, &forged, &gossip[..33]])
        {
            nodes.hear(&KEY, address(port), datagram, now);
        }
        let answered: Vec<SocketAddr> = nodes.0.values().map(|node| node.address).collect();
        assert_eq!(answered, [address(1)]);
    }

    #[test]
    fn a_full_list_keeps_the_nodes_that_go_on_and_forgets_the_silent_ones() {
        let mut nodes = OldNodes::default();
        let start = Instant::now();
        for sender in 0..=OLD_NODES_MAX as u64 {
            nodes.hear(&KEY, address(1), &seal(&KEY, [sender, 0, 1], b""), start);
        }
        assert_eq!(nodes.0.len(), OLD_NODES_MAX);
        nodes.hear(
            &KEY,
            address(1),
            &seal(&KEY, [7, 0, 2], b""),
            start + GOSSIP_INTERVAL,
        );
        nodes.forget_silent(start + SILENCE_MAX);
        assert_eq!(nodes.0.into_keys().collect::<Vec<_>>(), [7]);
    }
}
