//! Opens and maintains the links to other nodes: TCP connections with mutual TLS. This module owns the sockets. The
//! driver, the task in `mesh` that runs the replication, gets the peers' frames as [`LinkEvent`]s, and sends frames
//! through a [`LinkOut`].
//!
//! Invariant: the driver gets no data from another node before both nodes have proved that they know the cluster's
//! secret.

mod dial;
mod handshake;
mod link;
mod listen;
mod outbox;
mod ping_stats;
mod probe;
mod table;
#[cfg(test)]
mod tests;
mod tls;

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};
use std::time::Duration;

use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_protocol::health::Alarm;
use chat_protocol::peer::{Hello, Incarnation, PEER_PROTOCOL, PeerFrame, PeerFrameError};
use chat_protocol::{Origin, Ts};
use dial::{AddressBook, DialSource, PeerIdentity};
use handshake::LinkDirection;

use crate::support::version_gate::VersionGate;
pub use listen::{SEARCHED_PORTS, bind_listener};
pub use outbox::LinkOut;
pub use ping_stats::PingStats;
use table::LinkTable;
pub use tls::{LinkTlsError, PeerTls};
use tokio::net::TcpListener;
use tokio::sync::{Notify, mpsc, watch};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::replication::LinkId;
use crate::clock::NodeClock;
use crate::monitoring::metrics::PeerPortRefusals;
use crate::replicator::PeerSearch;
use crate::replicator::direct_frames::DirectFrames;
use crate::support::warning_limiter::Warnings;

/// Maximum number of [`LinkEvent`]s in the driver's queue. If the queue is full, the links stop reading from their
/// sockets. The limit is low because a single frame can have 4 MiB.
pub const EVENTS_MAX: usize = 32;

/// An event on a link, for the driver: the task that runs the replication.
#[derive(Debug)]
pub enum LinkEvent {
    /// A link is open, and both sides have proved that they know the cluster's secret.
    Up {
        link: LinkId,
        hello: Box<Hello>,
        out: LinkOut,
        health: Arc<PingStats>,
    },
    Frame {
        link: LinkId,
        frame: PeerFrame,
    },
    /// The link has ended and sends no more events.
    Down {
        link: LinkId,
    },
}

/// The data with which this node introduces itself to others.
#[derive(Clone, Debug)]
pub struct OwnNode {
    pub node: String,
    /// The name of the event log to which this node wrote when it started. The node may start a new log later;
    /// `LinksState::origin` has the current name.
    pub origin: Origin,
    pub incarnation: Incarnation,
    pub client_address: String,
    pub clock: Arc<NodeClock>,
    /// The program and its version.
    pub server: &'static str,
    pub started: Ts,
    pub(crate) gate: Arc<VersionGate>,
}

/// Where to look for other nodes, and the time limits for links.
#[derive(Clone, Debug, Default)]
pub struct LinkSettings {
    /// Addresses (`host:port`) of other nodes, from the configuration.
    pub join: Vec<String>,
    /// Addresses of the nodes to which this node had links in earlier runs.
    pub known: Vec<String>,
    /// Ports of this machine at which the node regularly looks for other nodes.
    pub ports: Vec<u16>,
    pub timing: Timing,
}

/// The time limits of a link; tests shorten them.
#[derive(Clone, Copy, Debug)]
pub struct Timing {
    /// Longest time from the TCP connection until the other side's `Hello` frame arrives.
    pub handshake: Duration,
    /// Time between two pings.
    pub ping: Duration,
    /// Time without any data after which a link counts as dead.
    pub silent: Duration,
}

impl Default for Timing {
    fn default() -> Timing {
        Timing {
            handshake: Duration::from_secs(5),
            ping: Duration::from_secs(1),
            silent: Duration::from_secs(5),
        }
    }
}

/// A node's links to other nodes. They end when the `stop` token that was passed to `start` is cancelled.
#[derive(Clone)]
pub struct Links {
    shared: Arc<LinksState>,
}

pub(super) struct LinksState {
    me: OwnNode,
    /// The name of the log to which this node now writes its events.
    origin: Mutex<Origin>,
    peer_address: SocketAddr,
    /// True if this node scans local ports to find other nodes. Nodes of other clusters on this machine may scan too,
    /// and so dial this node by mistake.
    scans_ports: bool,
    timing: Timing,
    tls: PeerTls,
    events: mpsc::Sender<LinkEvent>,
    /// Gets the frames about files, which pass by the driver.
    direct_frames: OnceLock<DirectFrames>,
    table: Mutex<LinkTable>,
    address_book: Mutex<AddressBook>,
    /// A link has ended, or there are new addresses.
    dial_wanted: Notify,
    cut_nodes: Mutex<BTreeSet<String>>,
    stalls: Mutex<probe::Stalls>,
    warnings: Warnings,
    refusals: PeerPortRefusals,
    links: AtomicU64,
    next_dial: AtomicU64,
    /// The names in `--join` that this node has not looked up yet, and the addresses from them or from its start that
    /// it has not dialed yet. [`Links::first_round`] waits until none is left. Lock `address_book` first.
    undialed: watch::Sender<BTreeSet<String>>,
    started: Instant,
    stop: CancellationToken,
    tasks: TaskTracker,
}

impl Links {
    /// An address is dialed again once a peer lists it.
    pub(crate) fn stop_dialing(&self, addresses: &[SocketAddr]) {
        for address in addresses {
            self.shared.lock_address_book().remove(&address.to_string());
        }
    }

    /// Listens on `listener`, dials other nodes, and reports through `events` (a channel of capacity [`EVENTS_MAX`]).
    ///
    /// # Errors
    /// The system's error, if the address of `listener` cannot be determined.
    pub(crate) fn start(
        me: OwnNode,
        listener: TcpListener,
        search: LinkSettings,
        tls: PeerTls,
        refusals: PeerPortRefusals,
        events: mpsc::Sender<LinkEvent>,
        stop: CancellationToken,
    ) -> std::io::Result<Links> {
        let peer_address = listener.local_addr()?;
        let shared = Arc::new(LinksState {
            origin: Mutex::new(me.origin.clone()),
            me,
            peer_address,
            scans_ports: !search.ports.is_empty(),
            timing: search.timing,
            tls,
            events,
            direct_frames: OnceLock::new(),
            table: Mutex::default(),
            address_book: Mutex::default(),
            dial_wanted: Notify::new(),
            cut_nodes: Mutex::default(),
            stalls: Mutex::default(),
            warnings: Warnings::default(),
            refusals,
            links: AtomicU64::new(1),
            next_dial: AtomicU64::new(1),
            undialed: watch::Sender::default(),
            started: Instant::now(),
            stop,
            tasks: TaskTracker::new(),
        });
        let (addresses, names): (Vec<_>, Vec<_>) = search
            .join
            .iter()
            .partition(|address| address.parse::<SocketAddr>().is_ok());
        for address in addresses {
            shared.lock_address_book().add(address, DialSource::Named);
        }
        for name in &names {
            shared.lock_address_book().add_name(name);
        }
        for port in search
            .ports
            .iter()
            .filter(|port| **port != peer_address.port())
        {
            let address = format!("127.0.0.1:{port}");
            shared
                .lock_address_book()
                .add(&address, DialSource::Searched);
        }
        shared.learn(&search.known);
        shared
            .undialed
            .send_replace(shared.lock_address_book().addresses());
        let tasks = &shared.tasks;
        tasks.spawn_boxed(listen::accept_all(shared.clone(), listener));
        tasks.spawn_boxed(dial::dial_all(shared.clone()));
        for name in names {
            let lookups = dial::look_up_regularly(shared.clone(), name.clone());
            let stop = shared.stop.clone();
            tasks.spawn_boxed(async move { stop.run_until_cancelled(lookups).await.unwrap_or(()) });
        }
        Ok(Links { shared })
    }

    /// Waits until this node has tried to connect to each address that it knew at its start. A starting node waits for
    /// this, for half a second at most, before it serves clients.
    pub async fn first_round(&self) {
        let mut waiting = self.shared.undialed.subscribe();
        // Waiting fails only when the sender is gone, and `self` holds the sender.
        let _ = waiting.wait_for(BTreeSet::is_empty).await;
    }

    pub(crate) fn pass_direct_frames_to(&self, frames: DirectFrames) {
        self.shared.direct_frames.get_or_init(|| frames);
    }

    /// Returns what the attempts to dial have found so far. Leaves out the nodes for which `is_heard` returns true.
    pub(crate) fn search(&self, is_heard: impl Fn(&Origin) -> bool) -> PeerSearch {
        let start = PeerSearch {
            is_trying: !self.shared.undialed.borrow().is_empty(),
            ..PeerSearch::default()
        };
        let findings = self.shared.lock_address_book().findings();
        let findings = findings.into_iter();
        let open = findings.filter(|(node, _)| !node.as_ref().is_some_and(&is_heard));
        open.fold(start, |all, (_, found)| all.and(found))
    }

    /// Returns the alarms about nodes to which only small packets pass.
    pub(crate) fn alarms(&self) -> Vec<Alarm> {
        lock(&self.shared.stalls).alarms(Instant::now())
    }

    /// Adds addresses from the lists that peers send, so that this node dials them too.
    pub fn learn(&self, addresses: &[String]) {
        self.shared.learn(addresses);
    }

    /// Sets the name of the log to which this node now writes its events, and ends all links. The nodes then reconnect,
    /// and this node's `Hello` frames tell the peers the new name.
    pub fn renew(&self, origin: Origin) {
        *lock(&self.shared.origin) = origin;
        self.shared.lock_table().end_all();
    }

    /// Returns the addresses of the linked nodes.
    pub fn addresses(&self) -> Vec<String> {
        self.shared.lock_table().addresses()
    }

    pub fn end(&self, link: LinkId) {
        self.shared.lock_table().end(link);
    }

    /// Ends the links to the node with this name and opens no new ones. Tests use this to simulate a broken network.
    pub fn cut(&self, node: &str) {
        lock(&self.shared.cut_nodes).insert(node.to_owned());
        self.shared.lock_table().end_node(node);
    }

    /// Allows links to the node with this name again, after `cut` has forbidden them.
    pub fn mend(&self, node: &str) {
        lock(&self.shared.cut_nodes).remove(node);
    }

    /// Returns the number of refused connections and frames since the start.
    pub fn refusals(&self) -> u64 {
        self.shared.refusals.links.get()
    }

    /// Waits until all links have ended. Call this after the stop token was cancelled. The receiver of the
    /// [`LinkEvent`]s must keep reading meanwhile, because each link sends a last event before it ends.
    pub async fn ended(&self) {
        self.shared.tasks.close();
        self.shared.tasks.wait().await;
    }
}

impl LinksState {
    fn lock_table(&self) -> MutexGuard<'_, LinkTable> {
        lock(&self.table)
    }

    /// Locks the address book. Code that needs this lock and the lock of `table` must lock `table` first.
    fn lock_address_book(&self) -> MutexGuard<'_, AddressBook> {
        lock(&self.address_book)
    }

    fn next_link_id(&self) -> LinkId {
        LinkId(self.links.fetch_add(1, Ordering::Relaxed))
    }

    fn is_cut(&self, node: &str) -> bool {
        lock(&self.cut_nodes).contains(node)
    }

    fn hello(&self, side: &LinkDirection) -> Hello {
        let dial = match side {
            LinkDirection::Dialed { .. } => self.next_dial.fetch_add(1, Ordering::Relaxed),
            LinkDirection::Accepted => 0,
        };
        // Cloning in a separate statement releases the lock of `origin` at once. It must not be held when `table` is
        // locked below, because the lock order is `table`, then `origin`.
        let origin = lock(&self.origin).clone();
        Hello {
            protocol: PEER_PROTOCOL,
            node: self.me.node.clone(),
            incarnation: self.me.incarnation,
            origin,
            client_address: self.me.client_address.clone(),
            peer_address: self.peer_address.to_string(),
            dial,
            time: self.me.clock.own(),
            server: self.me.server.to_owned(),
            started: self.me.started,
            known: self.lock_table().addresses(),
            facts: true,
        }
    }

    /// Records the node that responded at the dialed address.
    fn set_identity(&self, side: &LinkDirection, who: PeerIdentity) {
        if let LinkDirection::Dialed { address } = side {
            self.lock_address_book().set_identity(address, who);
        }
    }

    fn learn<'a>(&self, addresses: impl IntoIterator<Item = &'a String>) {
        let ours = self.peer_address.to_string();
        let mut book = self.lock_address_book();
        for address in addresses {
            if *address != ours {
                book.add(address, DialSource::Learned);
            }
        }
        self.dial_wanted.notify_one();
    }

    /// Sends an event to the driver, the task that runs the replication. Returns false if the link has to stop.
    async fn send_event(&self, event: LinkEvent, stop: &CancellationToken) -> bool {
        tokio::select! {
            () = stop.cancelled() => false,
            told = self.events.send(event) => told.is_ok(),
        }
    }

    /// Counts a refused connection, and logs a warning. Logs at most one warning per minute for each address.
    fn report_refused(&self, address: &str, reason: &str) {
        self.refusals.links.inc();
        if self.warnings.should_warn(address) {
            tracing::warn!(address, reason, "cannot connect to a node there");
        }
    }

    /// Counts an unreadable frame from a peer.
    fn report_malformed(&self, node: &str, error: &PeerFrameError) {
        self.refusals.links.inc();
        if self.warnings.should_warn(node) {
            tracing::warn!(node, %error, "a frame was skipped: is another version running there?");
        }
    }

    /// Returns the microseconds since the node's start, by a monotonic clock.
    fn elapsed_us(&self) -> u64 {
        u64::try_from(self.started.elapsed().as_micros()).unwrap_or(u64::MAX)
    }
}
