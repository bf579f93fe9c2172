//! Connects this node with every other node that it can reach, and exchanges events and other data with them. [`Mesh`]
//! is the built-in [`Replicator`], through which the node sends its data to other nodes. It combines the replication
//! core, which decides which events to send, with the links, which own the sockets.
//!
//! One task, the driver, owns the core and handles one input after the other: commits, frames from peers, events read
//! from the store. Slow work runs in separate tasks, which send their results to the driver as inputs.

mod acks;
mod driver;
mod ingest;
mod input;
mod peer_frames;
pub mod saved_peers;

use std::net::SocketAddr;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use acks::{AckWait, Acks};
use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_protocol::accounts::UnconfirmedNode;
use chat_protocol::health::Alarm;
use chat_protocol::presence::PresenceChanges;
use chat_protocol::public_url::PublicUrl;
use chat_protocol::stats::{NodeFigures, NodeInfo, PeerFigures};
use chat_protocol::{Event, VersionVector};
use driver::Driver;
use input::{InputSender, MeshInput};
pub use saved_peers::FILE_NAME;
use saved_peers::SavedPeers;
use tokio::net::TcpListener;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::common::figures::collect_figures;
use super::common::known_nodes::KnownNodes;
use super::common::seen_nodes::SeenNodes;
use super::links::{
    EVENTS_MAX, LinkSettings, Links, OwnNode, PeerTls, SEARCHED_PORTS, Timing, bind_listener,
};
use crate::clock::NodeClock;
use crate::config::{Config, PeerPort};
use crate::replicator::{
    COPIES_WAIT_MAX, Engine, EngineError, Later, NodeHandle, Replicator, Typist,
};
use crate::store::{BeforeCommit, Clock, Committed, WriteReceipt};
use crate::support::critical_task;

/// Interval at which a starting node checks whether it has measured the clock offsets of all linked nodes. The node
/// needs these offsets to give messages correct timestamps.
const CLOCK_POLL_INTERVAL: Duration = Duration::from_millis(5);

/// The reason why the node cannot connect with other nodes. Each error message is a single line for the operator.
#[derive(Debug, thiserror::Error)]
pub enum MeshError {
    #[error(
        "peer port {} is in use ({address}): stop what uses it, or name another with --peer",
        address.port()
    )]
    PortInUse { address: SocketAddr },
    #[error("cannot listen on {address} for other nodes: {reason}; name another with --peer")]
    CannotListen {
        address: SocketAddr,
        reason: std::io::Error,
    },
    #[error("the connections to other nodes cannot be encrypted: {0}")]
    Tls(#[from] super::links::LinkTlsError),
}

/// Starts the [`Mesh`], which links this node directly with all others.
pub struct MeshEngine {
    port: PeerPort,
    claimed: Option<PeerListener>,
}

/// The bound port for connections from other nodes.
struct PeerListener {
    listener: TcpListener,
    /// The address for connections from other nodes.
    address: SocketAddr,
    port: PeerPort,
}

/// Replicates events between this node and all others, over a direct link to each.
pub struct Mesh {
    inputs: InputSender,
    nodes: Arc<Mutex<KnownNodes>>,
    acks: Arc<Acks>,
    copies_wait_max: Duration,
    clock: Arc<NodeClock>,
    links: Links,
    /// The address for connections from other nodes.
    address: SocketAddr,
    stop: CancellationToken,
    tasks: TaskTracker,
}

impl MeshEngine {
    /// Creates an engine that will listen for other nodes on `port`. The port is bound later, by `claim` or `start`.
    pub fn new(port: PeerPort) -> MeshEngine {
        MeshEngine {
            port,
            claimed: None,
        }
    }
}

impl Engine for MeshEngine {
    async fn claim(&mut self) -> Result<(), EngineError> {
        let peer = PeerListener::bind(self.port).await;
        self.claimed = Some(peer.map_err(EngineError::new)?);
        Ok(())
    }

    async fn start(mut self, node: NodeHandle) -> Result<Arc<dyn Replicator>, EngineError> {
        let peer = match self.claimed.take() {
            Some(peer) => peer,
            None => PeerListener::bind(self.port)
                .await
                .map_err(EngineError::new)?,
        };
        let mesh = Mesh::start(&node, peer).map_err(EngineError::new)?;
        Ok(Arc::new(mesh))
    }
}

impl PeerListener {
    /// Binds the configured port. If it is in use and `port.search` is set, binds the next free port below it.
    ///
    /// # Errors
    /// `PortInUse` if there is no free port; `CannotListen` if the system refuses the port for another reason.
    async fn bind(port: PeerPort) -> Result<PeerListener, MeshError> {
        let address = port.address;
        let failed = |reason: std::io::Error| match reason.kind() {
            std::io::ErrorKind::AddrInUse => MeshError::PortInUse { address },
            _ => MeshError::CannotListen { address, reason },
        };
        let listener = bind_listener(port).await.map_err(failed)?;
        let address = listener.local_addr().map_err(failed)?;
        Ok(PeerListener {
            listener,
            address,
            port,
        })
    }
}

impl Mesh {
    /// Opens links to other nodes, and starts the tasks that exchange data with them.
    ///
    /// # Errors
    /// `Tls` if the links cannot be encrypted; `CannotListen` if the system does not tell the address of the listener.
    fn start(node: &NodeHandle, peer: PeerListener) -> Result<Mesh, MeshError> {
        let Config { join, secret, .. } = node.config();
        let stop = CancellationToken::new();
        let stop_links = CancellationToken::new();
        let (to_driver, events) = mpsc::channel(EVENTS_MAX);
        let me = OwnNode {
            node: node.name().to_owned(),
            origin: node.origin(),
            incarnation: node.incarnation(),
            client_address: node.client_address().to_string(),
            clock: Arc::clone(node.clock()),
            server: node.server(),
            started: node.clock().now(),
            gate: Arc::clone(node.version_gate()),
        };
        let saved = SavedPeers::load(&node.config().data);
        let known = [&saved.addresses(), saved.forgotten()].concat();
        let search = peer_search(&saved.without_forgotten(join), &known, &peer);
        let address = peer.address;
        let mut nodes = KnownNodes::new(node.name(), &address.to_string());
        // The saved peers have no dates, and may be long gone. They stand in for a lost list only if the chat has facts.
        let has_facts = !node.facts_held().is_empty();
        let stand_ins = saved.names().filter(|_| has_facts);
        nodes.seen = SeenNodes::load(&node.config().data, node.clock().now(), stand_ins);
        let nodes = Arc::new(Mutex::new(nodes));
        let tls = PeerTls::new(secret)?;
        let links = Links::start(
            me,
            peer.listener,
            search,
            tls,
            node.refusals().clone(),
            to_driver,
            stop_links.clone(),
        )
        .map_err(|reason| MeshError::CannotListen { address, reason })?;
        links.pass_direct_frames_to(node.direct_frames());
        let dialed = links.clone();
        let heard = Arc::clone(&nodes);
        node.report_search(move || dialed.search(|other| lock(&heard).has_announced(other)));
        let (inputs, waiting) = input::input_channel();
        let acks = Arc::new(Acks::default());
        let tasks = TaskTracker::new();
        let driver = Driver::new(
            node.clone(),
            links.clone(),
            inputs.clone(),
            Arc::clone(&nodes),
            Arc::clone(&acks),
            tasks.clone(),
        );
        if node.copies_wanted() > 1 {
            node.hand_out_early(EarlyPush(inputs.clone()));
        }
        let driving = driver.run(events, waiting, stop.clone(), stop_links);
        tasks.spawn_boxed(critical_task::run_or_abort("the replication", driving));
        let folder = node.config().data.clone();
        let saving = saved_peers::keep_saved(
            saved,
            folder,
            Arc::clone(&nodes),
            links.clone(),
            stop.clone(),
        );
        tasks.spawn_boxed(saving);
        Ok(Mesh {
            inputs,
            nodes,
            acks,
            copies_wait_max: COPIES_WAIT_MAX + node.extra_copies_wait(),
            clock: Arc::clone(node.clock()),
            links,
            address,
            stop,
            tasks,
        })
    }

    /// Ends the links to the node with this name and opens none until `mend`, as if the network were cut; for tests.
    pub fn cut(&self, node: &str) {
        self.links.cut(node);
    }

    /// Allows links to the node with this name again, after `cut`.
    pub fn mend(&self, node: &str) {
        self.links.mend(node);
    }
}

/// Returns the addresses at which this node looks for other nodes.
fn peer_search(join: &[String], known: &[SocketAddr], peer: &PeerListener) -> LinkSettings {
    LinkSettings {
        join: join.to_vec(),
        known: known.iter().map(SocketAddr::to_string).collect(),
        ports: if peer.port.search && peer.address.ip().is_loopback() {
            SEARCHED_PORTS.collect()
        } else {
            Vec::new()
        },
        timing: Timing::default(),
    }
}

/// Pushes this node's new events to the peers before the local commit has finished. All nodes then write to their disks
/// in parallel, which shortens the wait for the acknowledgement. Even so, two nodes take 1.8 times as long as one.
struct EarlyPush(InputSender);

impl BeforeCommit for EarlyPush {
    fn is_wanted(&self) -> bool {
        self.0.has_peers.load(Ordering::Acquire)
    }

    fn written(&self, events: Vec<Arc<Event>>) {
        // If the driver's queue is full, there is no early push, and the peers get the events after the commit.
        self.0.try_send(MeshInput::Committing(events));
    }
}

impl Replicator for Mesh {
    fn committed(&self, events: &[Committed]) {
        if self.inputs.skip_without_peers() {
            return;
        }
        let events: Vec<_> = events.iter().map(|c| Arc::clone(&c.event)).collect();
        let count = events.len();
        let waiting = self
            .inputs
            .events_waiting
            .fetch_add(count, Ordering::Relaxed);
        let fits = waiting + count <= input::EVENTS_WAITING_MAX || waiting == 0;
        if !fits || !self.inputs.try_send(MeshInput::Committed(events)) {
            self.inputs
                .events_waiting
                .fetch_sub(count, Ordering::Relaxed);
            self.inputs.commits_missed.store(true, Ordering::Release);
        }
    }

    fn copies(&self, placed: &WriteReceipt) -> Later<u32> {
        let origin = placed.place.origin.clone();
        let seq = placed.place.seq;
        let wait_max = self.copies_wait_max;
        if placed.repeated {
            // The client has retried a write, and the first attempt's event may be in another node's log. So ask the
            // driver, because `acks` tracks only this node's own log.
            return self.inputs.request_copies(origin, seq, wait_max);
        }
        if !self.inputs.has_peers.load(Ordering::SeqCst) {
            // Without a link to another node, only this node has the event, so there is nothing to wait for.
            return Box::pin(std::future::ready(1));
        }
        match self.acks.wait(&origin, seq) {
            AckWait::Ready(copies) => Box::pin(std::future::ready(copies)),
            AckWait::Pending(answer) => Box::pin(async move {
                match tokio::time::timeout(wait_max, answer).await {
                    Ok(Ok(copies)) => copies,
                    // Without an answer, only one copy is certain: the one on this node's disk.
                    Ok(Err(_)) | Err(_) => 1,
                }
            }),
        }
    }

    fn presence(&self, changes: PresenceChanges) {
        // If the driver's queue is full, this batch of changes is lost. Batches are numbered, so the peers notice the
        // gap, and request the full list of this node's online users.
        self.inputs.try_send(MeshInput::Presence(changes));
    }

    fn typing(&self, typing: Typist) {
        self.inputs.try_send(MeshInput::Typing(typing));
    }

    fn soft_changed(&self) {
        self.inputs.soft_changed.store(true, Ordering::Release);
        self.inputs.wake.notify_one();
    }

    fn nodes(&self) -> Vec<NodeInfo> {
        lock(&self.nodes).infos()
    }

    fn peers(&self) -> Vec<PeerFigures> {
        lock(&self.nodes).figures()
    }

    fn alarms(&self) -> Vec<Alarm> {
        let mut alarms = self.links.alarms();
        alarms.extend(lock(&self.nodes).alarms());
        alarms
    }

    fn has_facts_of_peers(&self, held: &VersionVector) -> Option<bool> {
        lock(&self.nodes).has_facts_of_peers(held)
    }

    fn forget_node(&self, name: &str) -> bool {
        let is_forgotten = lock(&self.nodes).forget(name);
        if is_forgotten {
            self.clock.forget(name);
        }
        is_forgotten
    }

    fn nodes_missing_facts(&self, held: &VersionVector) -> Vec<UnconfirmedNode> {
        lock(&self.nodes).missing_facts(held, self.clock.now())
    }

    fn public_urls(&self) -> Vec<PublicUrl> {
        lock(&self.nodes).public_urls()
    }

    fn figures(&self, node: Option<&str>) -> Later<Vec<NodeFigures>> {
        let node = node.map(str::to_owned);
        collect_figures(|reply| self.inputs.try_send(MeshInput::Figures { node, reply }))
    }

    fn address(&self) -> Option<SocketAddr> {
        Some(self.address)
    }

    /// Waits until this node has dialed each address that it knew at its start, and has measured the clock offsets of
    /// the nodes that responded. A starting node does this before it serves clients, so that messages get correct
    /// timestamps.
    fn first_contact(&self) -> Later<()> {
        let links = self.links.clone();
        let clock = Arc::clone(&self.clock);
        Box::pin(async move {
            links.first_round().await;
            while links.addresses().len() + 1 > clock.clock_count() {
                tokio::time::sleep(CLOCK_POLL_INTERVAL).await;
            }
        })
    }

    fn stop(&self) -> Later<()> {
        let tasks = self.tasks.clone();
        let links = self.links.clone();
        self.stop.cancel();
        tasks.close();
        Box::pin(async move {
            tasks.wait().await;
            links.ended().await;
        })
    }
}
