//! The task that keeps the links to the other nodes. NATS has no connection between two nodes, so a *link* means that
//! the other node answers this one's pings, and that none of its broadcasts was lost.
//!
//! When this node hears an unknown node, or misses a broadcast, it sends that node a ping. The answer is a *greeting*:
//! the pong, the node's name, and all that it holds. The link is then up, and broadcasts carry only changes. A recorded
//! greeting opens no link, because its pong is too old.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_nats::Subscriber;
use chat_common::lock::lock;
use chat_common::ticks;
use chat_protocol::peer::{Hello, PEER_PROTOCOL, PeerFrame};
use chat_protocol::presence::PresenceChanges;
use chat_protocol::soft::SoftRow;
use chat_protocol::stats::NodeFigures;
use chat_protocol::time::SteadyTime;
use chat_protocol::version::Version;
use chat_protocol::{Origin, Ts, VersionVector};
use futures_util::StreamExt;
use presence::PeerPresence;
use tokio::sync::{Semaphore, mpsc};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use super::intake::Intake;
use super::packet::{self, Fragment, Reassembly};
use super::parts::EngineParts;
use crate::cluster::common::fact_gate::FactGate;
use crate::cluster::common::figures::FigureRequests;
use crate::cluster::common::soft_sync::{SoftProgress, beat};
use crate::cluster::links::PingStats;
use crate::cluster::replication::LinkId;
use crate::cluster::replication::limits::PIECE_EVERY;
use crate::cluster::replication::scrub::Scrub;
use crate::replicator::direct_frames::DirectLink;
use crate::replicator::{PeerLink, Typist};
use crate::store::Clock;

mod direct;
mod frames;
mod presence;
mod ring;

/// Interval at which the driver checks timeouts and does its periodic work.
const TICK_INTERVAL: Duration = Duration::from_millis(100);

/// Interval at which a node pings all others, and tells them what it has stored.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(1);

/// A link ends if no pong has come for this long. An older pong does not count either.
const SILENCE_MAX: Duration = Duration::from_secs(4);

/// Shortest time between two requests for a node's greeting. It does not apply when that node asks for this one's greeting
/// for the first time, so that both directions of a link come up together.
const GREETING_INTERVAL: Duration = Duration::from_millis(500);

/// A node is forgotten after it has sent nothing for this long.
const SENDER_KEPT: Duration = Duration::from_secs(60);

/// How long a stopping node waits at most until the others have its facts and events, and then for NATS.
const LEAVE_WAIT_MAX: Duration = Duration::from_secs(1);

/// Maximum reads and writes of the store that run for peers at the same time.
const STORE_JOBS_MAX: usize = 256;

/// An input that the node passes to the driver.
pub enum NodeInput {
    Presence(PresenceChanges),
    Typing(Typist),
    SoftRows(Vec<SoftRow>),
    /// A request for the statistics of all other nodes, or of the named one.
    Figures {
        node: Option<String>,
        reply: mpsc::Sender<NodeFigures>,
    },
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Delivery {
    Broadcast,
    Direct,
}

/// A node whose packets have arrived, with or without a link.
#[derive(Default)]
struct PacketSender {
    broadcasts: Reassembly,
    direct: Reassembly,
    heard_at: SteadyTime,
    greeting_asked_at: Option<SteadyTime>,
    /// True if the node has asked for this one's greeting since the last link.
    has_asked: bool,
}

/// A node to which this one has a link.
struct NatsPeer {
    name: String,
    origin: Origin,
    pings: Arc<PingStats>,
    pong_at: SteadyTime,
    fact_gate: FactGate,
    presence: PeerPresence,
    _direct: DirectLink,
}

pub struct NatsDriver {
    parts: Arc<EngineParts>,
    intake: Arc<Intake>,
    inputs: mpsc::Receiver<NodeInput>,
    started: Instant,
    started_at: Ts,
    senders: BTreeMap<LinkId, PacketSender>,
    peers: BTreeMap<LinkId, NatsPeer>,
    /// This node's log, events and revision of facts, as the other nodes last heard of them.
    announced_origin: Origin,
    announced_events: VersionVector,
    announced_facts: u64,
    heartbeat_due: SteadyTime,
    /// This node's changed soft rows. They are broadcast together, at the first tick from `soft_rows_due` on.
    soft_rows: Vec<SoftRow>,
    soft_rows_due: SteadyTime,
    /// True if soft rows have changed, and the previous node in the ring has not been told.
    soft_changed: Arc<AtomicBool>,
    soft_progress: Arc<Mutex<SoftProgress>>,
    /// Until then, the next node in the ring may only stand in for the usual one.
    ring_settles_at: SteadyTime,
    /// The name of the usual one, if it has left.
    awaited_neighbour: Option<String>,
    scrub: Scrub,
    figure_requests: FigureRequests,
    store_jobs: Arc<Semaphore>,
}

impl NatsDriver {
    pub fn new(
        parts: Arc<EngineParts>,
        intake: Arc<Intake>,
        inputs: mpsc::Receiver<NodeInput>,
        soft_changed: Arc<AtomicBool>,
    ) -> NatsDriver {
        let node = &parts.node;
        NatsDriver {
            started: Instant::now(),
            started_at: node.clock().now(),
            senders: BTreeMap::new(),
            peers: BTreeMap::new(),
            announced_origin: node.origin(),
            announced_events: node.held(),
            announced_facts: node.facts_revision(),
            heartbeat_due: SteadyTime::START,
            soft_rows: Vec::new(),
            soft_rows_due: SteadyTime::START,
            ring_settles_at: SteadyTime::START + ring::SETTLES_AFTER_START,
            awaited_neighbour: None,
            soft_progress: Arc::new(Mutex::new(SoftProgress::new(node.peer_revisions()))),
            scrub: Scrub::new(node.tuning().compare_every.unwrap_or(PIECE_EVERY)),
            figure_requests: FigureRequests::default(),
            store_jobs: Arc::new(Semaphore::new(STORE_JOBS_MAX)),
            soft_changed,
            inputs,
            intake,
            parts,
        }
    }

    /// Runs until `stop`. Then tells the other nodes that this one leaves, and ends the engine.
    pub async fn run(
        mut self,
        mut direct: Subscriber,
        mut broadcasts: Subscriber,
        stop: CancellationToken,
    ) {
        let mut ticks = ticks::every(TICK_INTERVAL);
        let mut leaves_by = None;
        let broker = self.parts.broker.clone();
        while leaves_by.is_none_or(|by| self.now() < by && !self.has_handed_over()) {
            // Direct packets come first, so that a greeting is read before the broadcasts that follow it.
            tokio::select! {
                biased;
                () = stop.cancelled(), if leaves_by.is_none() => leaves_by = Some(self.now() + LEAVE_WAIT_MAX),
                _ = ticks.tick() => self.tick(),
                // The heartbeat shows the other nodes at once what they have missed meanwhile.
                () = broker.new_connection() => self.send_heartbeat(),
                Some(message) = direct.next() => self.handle_message(Delivery::Direct, &message),
                Some(input) = self.inputs.recv() => self.handle_input(input),
                Some(message) = broadcasts.next() => self.handle_message(Delivery::Broadcast, &message),
            }
        }
        self.send_heartbeat();
        self.broadcast_soft_rows();
        self.parts.outbox.broadcast(&[PeerFrame::Leaving {}]);
        let _ = tokio::time::timeout(LEAVE_WAIT_MAX, self.flush()).await;
        self.parts.end.cancel();
    }

    /// Returns whether the linked nodes have this node's facts, and enough of them its events.
    fn has_handed_over(&self) -> bool {
        let EngineParts {
            node,
            nodes,
            holdings,
            ..
        } = &*self.parts;
        let facts = node.facts_held();
        let origin = node.origin();
        (facts.is_empty() || lock(nodes).peers_have_facts(&facts))
            && !holdings.expects_copy(&origin, node.last_seq(&origin))
    }

    async fn flush(&self) {
        while !self.parts.outbox.is_empty() {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        if self.parts.broker.is_connected() {
            // If this fails, the other nodes show this one as lost.
            let _ = self.parts.broker.client.flush().await;
        }
    }

    fn now(&self) -> SteadyTime {
        SteadyTime::after_start(self.started.elapsed())
    }

    fn tick(&mut self) {
        let now = self.now();
        let is_connected = self.parts.broker.is_connected();
        let silent = self
            .peers
            .iter()
            .filter(|(_, peer)| !is_connected || now > peer.pong_at + SILENCE_MAX);
        let reason = if is_connected {
            "the node does not answer"
        } else {
            "this node has no connection to NATS"
        };
        for id in silent.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.link_down(id, reason);
            self.parts.broker.note_silence();
        }
        self.senders
            .retain(|_, sender| now < sender.heard_at + SENDER_KEPT);
        self.parts.origin_renewal.update_clock();
        self.announce_new_origin();
        self.announce_new_facts();
        self.release_held_back_frames();
        self.send_soft_rows(now);
        self.figure_requests.expire(now);
        self.send_next_piece();
        if now >= self.heartbeat_due {
            self.heartbeat_due = now + HEARTBEAT_INTERVAL;
            if is_connected {
                self.send_heartbeat();
            }
            self.update_known_nodes();
            // Heartbeats name only what has changed. If a fetch or a change of logs has failed, this repeats it.
            if let Some((id, held)) = self
                .parts
                .holdings
                .events_of_peer(now.since_start().as_secs() as usize)
            {
                self.handle_held_events(id, held);
            }
        }
    }

    fn update_known_nodes(&self) {
        let EngineParts {
            node,
            nodes,
            holdings,
            ..
        } = &*self.parts;
        let mut nodes = lock(nodes);
        nodes.update_seen(node.clock().now());
        nodes.refresh(self.now(), |id| holdings.lag(id, &self.announced_events));
        for shared_name in nodes.new_duplicate_names() {
            tracing::warn!("{shared_name}");
        }
    }

    fn send_heartbeat(&mut self) {
        let events = self.parts.node.held();
        let changed = events
            .iter()
            .filter(|(origin, seq)| !self.announced_events.covers(origin, *seq));
        let held = changed.map(|(origin, seq)| (origin.clone(), seq)).collect();
        self.announced_events = events;
        let beat = beat(&self.parts.node);
        // The beat names the last presence change, so all changes must leave before it. Otherwise each node would
        // request the whole list of this node's users.
        while let Ok(input) = self.inputs.try_recv() {
            self.handle_input(input);
        }
        let vector = PeerFrame::Vector {
            held,
            linked: Vec::new(),
        };
        self.parts.outbox.broadcast(&[self.ping(), beat, vector]);
    }

    fn ping(&self) -> PeerFrame {
        PeerFrame::Ping {
            sent: self.now().since_start().as_micros() as u64,
        }
    }

    /// If the store has begun a new log, opens all links again, because peers identify this node by its log.
    fn announce_new_origin(&mut self) {
        let origin = self.parts.node.origin();
        if origin != self.announced_origin {
            tracing::info!(%origin, "the node writes under a new origin");
            self.announced_origin = origin;
            self.parts.outbox.renew_links();
            self.heartbeat_due = SteadyTime::START;
            // The other nodes may have more of the old log than this one. Their greetings tell.
            for id in self.peers.keys().copied().collect::<Vec<_>>() {
                self.link_down(id, "this node begins a new log");
                self.ask_for_greeting(id);
            }
        }
    }

    /// Tells the other nodes which facts this node has, if they have changed. Call it before sending anything that facts
    /// may hide from a user.
    fn announce_new_facts(&mut self) {
        let revision = self.parts.node.facts_revision();
        if std::mem::replace(&mut self.announced_facts, revision) != revision {
            self.parts.outbox.broadcast(&[beat(&self.parts.node)]);
        }
    }

    fn handle_input(&mut self, input: NodeInput) {
        let frame = match input {
            NodeInput::Presence(changes) => PeerFrame::Presence(changes),
            NodeInput::Typing(typist) => typist.into(),
            NodeInput::SoftRows(rows) => return self.queue_soft_rows(rows),
            NodeInput::Figures { node, reply } => {
                return self.request_figures(node.as_deref(), &reply);
            }
        };
        self.announce_new_facts();
        self.parts.outbox.broadcast(&[frame]);
    }

    fn handle_message(&mut self, delivery: Delivery, message: &async_nats::Message) {
        let content = self.parts.broker.open(message);
        let Some(fragment) = content.as_deref().and_then(Fragment::parse) else {
            self.parts.node.refusals().links.inc();
            return;
        };
        let id = fragment.sender;
        let now = self.now();
        if id == self.parts.id {
            // Somebody has published this node's own packet again. A link with itself would count as a second disk.
            return;
        }
        let sender = self.senders.entry(id).or_default();
        sender.heard_at = now;
        let whole = match delivery {
            Delivery::Broadcast if !self.peers.contains_key(&id) => {
                return self.ask_for_greeting(id);
            }
            Delivery::Broadcast => sender.broadcasts.add(&fragment),
            Delivery::Direct => sender.direct.add(&fragment),
        };
        let Some(whole) = whole else { return };
        if delivery == Delivery::Broadcast && !whole.is_next {
            self.link_down(id, "NATS has lost a message");
            return self.ask_for_greeting(id);
        }
        let bytes = whole.bytes.into();
        if self.take_direct_frame(id, &bytes) {
            return;
        }
        match packet::decode_frames(&bytes) {
            Ok(frames) => self.handle_packet(id, delivery, frames),
            Err(error) => {
                self.parts.node.refusals().links.inc();
                tracing::debug!(%error, "a packet of another node cannot be read");
            }
        }
    }

    fn handle_packet(&mut self, id: LinkId, delivery: Delivery, frames: Vec<PeerFrame>) {
        match (delivery, frames.as_slice()) {
            (Delivery::Direct, [PeerFrame::Ping { sent }]) => {
                // Ask for the other node's greeting before sending this node's greeting. The other node then sends its
                // greeting before its first requests, which this node would drop while the link is not up.
                if !self.peers.contains_key(&id) {
                    let sender = self.senders.entry(id).or_default();
                    if !std::mem::replace(&mut sender.has_asked, true) {
                        sender.greeting_asked_at = None;
                    }
                    self.ask_for_greeting(id);
                }
                return self.greet(id, *sent);
            }
            (Delivery::Direct, [PeerFrame::Pong { sent, .. }, PeerFrame::Hello(hello), ..])
                if self.is_recent(*sent) =>
            {
                self.link_up(id, hello);
            }
            _ => {}
        }
        // A heartbeat begins with a ping, and a greeting with a pong.
        let is_heartbeat = matches!(
            frames.first(),
            Some(PeerFrame::Ping { .. } | PeerFrame::Pong { .. })
        );
        for frame in frames {
            self.handle_frame(id, delivery, is_heartbeat, frame);
        }
    }

    /// Returns whether this node has sent the ping with the time `sent` a moment ago.
    fn is_recent(&self, sent: u64) -> bool {
        self.now()
            .since_start()
            .checked_sub(Duration::from_micros(sent))
            .is_some_and(|age| age < SILENCE_MAX)
    }

    fn ask_for_greeting(&mut self, id: LinkId) {
        let now = self.now();
        let asked_at = &mut self.senders.entry(id).or_default().greeting_asked_at;
        if asked_at.is_none_or(|at| now >= at + GREETING_INTERVAL) {
            *asked_at = Some(now);
            self.parts.outbox.send(id, &[self.ping()]);
        }
    }

    fn greet(&self, id: LinkId, sent: u64) {
        let node = &self.parts.node;
        let address = client_address(&self.parts);
        let time = node.clock().own();
        let hello = Hello {
            protocol: PEER_PROTOCOL,
            node: node.name().to_owned(),
            incarnation: node.incarnation(),
            origin: self.announced_origin.clone(),
            client_address: address.to_string(),
            // The node has no port for peers. Alarms show this address to tell nodes apart.
            peer_address: address.to_string(),
            // In place of the mesh's number of the connection: the broadcast after which the link begins.
            dial: self.parts.outbox.last_broadcast(),
            time,
            server: node.server().to_owned(),
            started: self.started_at,
            known: Vec::new(),
            facts: true,
        };
        let vector = PeerFrame::Vector {
            held: node.held(),
            linked: Vec::new(),
        };
        let greeting = [
            PeerFrame::Pong { sent, time },
            PeerFrame::Hello(Box::new(hello)),
            beat(node),
            vector,
        ];
        self.parts.outbox.send(id, &greeting);
    }

    fn link_up(&mut self, id: LinkId, hello: &Hello) {
        let who = format!("the node {}", hello.node);
        let version = Version::of_server(&hello.server);
        if self.peers.contains_key(&id)
            || self.parts.node.version_gate().admit(&who, version).is_err()
        {
            return;
        }
        let sender = self.senders.entry(id).or_default();
        sender.broadcasts = Reassembly::after(hello.dial);
        sender.greeting_asked_at = None;
        sender.has_asked = false;
        let peer = NatsPeer {
            name: hello.node.clone(),
            origin: hello.origin.clone(),
            pings: Arc::default(),
            pong_at: self.now(),
            fact_gate: FactGate::default(),
            presence: PeerPresence::default(),
            _direct: self.register_direct_link(id),
        };
        lock(&self.parts.nodes).link_up(id, hello, Arc::clone(&peer.pings));
        self.parts.holdings.add_peer(id, hello.origin.clone());
        // A node that was killed and has started again still has the link of its former process.
        if let Some((&former, _)) = self
            .peers
            .iter()
            .find(|(_, other)| other.origin == peer.origin)
        {
            self.link_down(former, "the node has started again");
        }
        tracing::info!(node = peer.name, "connected through NATS");
        self.peers.insert(id, peer);
    }

    fn link_down(&mut self, id: LinkId, reason: &str) {
        self.await_neighbour(id);
        let Some(peer) = self.peers.remove(&id) else {
            return;
        };
        tracing::info!(
            node = peer.name,
            reason,
            "the connection through NATS was closed"
        );
        self.parts.holdings.remove_peer(id);
        lock(&self.soft_progress).link_lost(&peer.origin);
        if lock(&self.parts.nodes).link_down(self.now(), id, &peer.origin) {
            self.parts.node.lost(&peer.origin);
            self.parts
                .node
                .link_ended(&PeerLink::Nats(peer.origin.clone()));
        }
    }
}

/// Returns the address at which others reach this node's client port. If the node listens on all addresses, that is the
/// one from which it connects to NATS.
fn client_address(parts: &EngineParts) -> SocketAddr {
    let mut address = parts.node.client_address();
    if let Some(ip) = parts
        .broker
        .own_ip()
        .filter(|_| address.ip().is_unspecified())
    {
        address.set_ip(ip);
    }
    address
}
