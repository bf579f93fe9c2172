//! The former module `cluster::membership`, with which nodes found each other by UDP. Nodes now do that on their links.
//! The functions for datagrams work as before. [`Membership`] hears nobody, and says so.
#![allow(deprecated)]

use std::net::SocketAddr;

use chat_common::dial::advertised_address;
use chat_protocol::peer::Incarnation;
use chat_protocol::{Origin, Ts};
use tokio::net::UdpSocket;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

pub use crate::cluster::mesh::saved_peers::{FILE_NAME, SavedPeer, SavedPeers};
use crate::monitoring::metrics::PeerPortRefusals;

chat_protocol::renamed_functions! { advertised(listen: SocketAddr, to: Option<SocketAddr>) -> SocketAddr = advertised_address; }

impl SavedPeers {
    chat_protocol::renamed_functions! { reached(self: &mut Self, peer: SavedPeer) -> bool = Self::add; }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Facts {
    pub node: String,
    pub origin: Origin,
    pub incarnation: Incarnation,
    pub client_address: String,
    pub peer_address: SocketAddr,
    pub server: String,
    pub started: Ts,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    pub facts: Facts,
    pub leaving: bool,
}

pub struct Start {
    pub facts: Facts,
    pub key: [u8; 32],
    pub socket: UdpSocket,
    pub join: Vec<String>,
    pub saved: Vec<SocketAddr>,
    pub refusals: PeerPortRefusals,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Heard {
    pub members: Vec<Member>,
    /// True if no gossip runs, so that an empty list says nothing about the other nodes.
    pub broken: bool,
}

#[deprecated = "nodes no longer gossip, so `Heard::broken` is always true: use `cluster::links`"]
#[derive(Clone)]
pub struct Membership(watch::Sender<Heard>);

impl Membership {
    pub fn start(_: Start, _: &TaskTracker, _stop: &CancellationToken) -> Membership {
        Membership(watch::Sender::new(Heard {
            members: Vec::new(),
            broken: true,
        }))
    }

    pub fn heard(&self) -> watch::Receiver<Heard> {
        self.0.subscribe()
    }

    pub fn contact(&self, _address: &str) {}

    pub fn cut(&self, _cut: bool) {}
}

/// Writes and reads datagrams. `node/cluster/mesh/legacy_gossip.rs` describes their format.
#[deprecated = "nodes no longer gossip"]
pub mod datagram {
    use chat_protocol::peer::Incarnation;

    pub const DATAGRAM_BYTES_MAX: usize = 65_507;

    /// The length of a datagram without a message.
    pub const SEAL_BYTES: usize = MAGIC.len() + 1 + 3 * 8 + blake3::OUT_LEN;

    const MAGIC: &[u8] = b"CHG\x01";

    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Kind {
        Gossip,
        Greeting,
    }

    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct Head {
        pub kind: Kind,
        pub from: Incarnation,
        /// 0 if the sender does not know the receiver's incarnation.
        pub to: Incarnation,
        pub number: u64,
    }

    #[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
    #[error("no datagram of this cluster")]
    pub struct Forged;

    pub fn seal(key: &[u8; 32], head: &Head, message: &[u8]) -> Vec<u8> {
        let numbers = [head.from.0, head.to.0, head.number].map(u64::to_be_bytes);
        let sealed = [MAGIC, &[head.kind as u8], numbers.as_flattened(), message].concat();
        [&sealed[..], blake3::keyed_hash(key, &sealed).as_bytes()].concat()
    }

    /// # Errors
    /// If `bytes` are no datagram that was sealed with `key`.
    pub fn open<'a>(key: &[u8; 32], bytes: &'a [u8]) -> Result<(Head, &'a [u8]), Forged> {
        let (sealed, hash) = bytes.split_last_chunk::<32>().ok_or(Forged)?;
        if blake3::keyed_hash(key, sealed) != *hash {
            return Err(Forged);
        }
        let (kind, rest) = match sealed.strip_prefix(MAGIC) {
            Some([0, rest @ ..]) => (Kind::Gossip, rest),
            Some([1, rest @ ..]) => (Kind::Greeting, rest),
            Some(_) | None => return Err(Forged),
        };
        let (from, rest) = rest.split_first_chunk().ok_or(Forged)?;
        let (to, rest) = rest.split_first_chunk().ok_or(Forged)?;
        let (number, message) = rest.split_first_chunk().ok_or(Forged)?;
        let head = Head {
            kind,
            from: Incarnation(u64::from_be_bytes(*from)),
            to: Incarnation(u64::from_be_bytes(*to)),
            number: u64::from_be_bytes(*number),
        };
        Ok((head, message))
    }
}

/// Tells new datagrams from replayed ones.
#[deprecated = "nodes no longer gossip"]
pub mod door {
    use std::collections::HashMap;
    use std::net::SocketAddr;

    use chat_protocol::peer::Incarnation;

    use super::datagram::{Head, Kind};
    use super::window::Window;

    pub const SENDERS_MAX: usize = 4096;
    pub const ADDRESSES_MAX: usize = 1024;

    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Entry {
        Take,
        Greeted,
        /// The sender does not know this node's incarnation. `stale` says that it has named another one.
        Greet {
            to: Incarnation,
            stale: bool,
        },
        Replayed,
        Own,
    }

    #[derive(Debug)]
    pub struct Door {
        me: Incarnation,
        /// For each sender, its window, and the value of `accepted` after its last datagram.
        senders: HashMap<Incarnation, (Window, u64)>,
        addresses: HashMap<SocketAddr, Incarnation>,
        accepted: u64,
    }

    impl Door {
        pub fn new(me: Incarnation) -> Door {
            Door {
                me,
                senders: HashMap::new(),
                addresses: HashMap::new(),
                accepted: 0,
            }
        }

        pub fn enter(&mut self, from: SocketAddr, head: &Head) -> Entry {
            let to = head.from;
            let stale = head.to != Incarnation(0);
            match head.kind {
                _ if head.from == self.me => Entry::Own,
                Kind::Gossip if head.to != self.me => Entry::Greet { to, stale },
                _ if head.to != self.me || !self.accept(from, head) => Entry::Replayed,
                Kind::Gossip => Entry::Take,
                Kind::Greeting => Entry::Greeted,
            }
        }

        /// Returns the last sender at this address, or 0.
        pub fn who(&self, address: SocketAddr) -> Incarnation {
            *self.addresses.get(&address).unwrap_or(&Incarnation(0))
        }

        /// Records the datagram, unless its sender has used its number before.
        fn accept(&mut self, from: SocketAddr, head: &Head) -> bool {
            if self.senders.len() >= SENDERS_MAX
                && !self.senders.contains_key(&head.from)
                && let Some((&oldest, _)) = self.senders.iter().min_by_key(|(_, (_, last))| *last)
            {
                self.senders.remove(&oldest);
            }
            let (window, last) = self.senders.entry(head.from).or_default();
            if !window.take(head.number) {
                return false;
            }
            self.accepted += 1;
            *last = self.accepted;
            if self.addresses.len() >= ADDRESSES_MAX && !self.addresses.contains_key(&from) {
                self.addresses.clear();
            }
            self.addresses.insert(from, head.from);
            true
        }
    }
}

/// Remembers the newest numbers that one sender has used.
#[deprecated = "nodes no longer gossip"]
pub mod window {
    use std::collections::BTreeSet;

    pub const WINDOW_NUMBERS: u64 = 128;

    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    pub struct Window(BTreeSet<u64>);

    impl Window {
        /// Returns false if the number is 0, was taken before, or is too far below the greatest one to tell.
        pub fn take(&mut self, number: u64) -> bool {
            let greatest = number.max(self.0.last().copied().unwrap_or(0));
            let too_old = greatest.saturating_sub(WINDOW_NUMBERS);
            self.0.retain(|taken| *taken > too_old);
            number > too_old && self.0.insert(number)
        }
    }
}
