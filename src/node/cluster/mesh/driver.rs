//! The driver is the task that owns the replication core. The core decides which events to send to peers and which to
//! request from them. The driver passes events to the core and carries out the core's decisions. The module
//! [`peer_frames`](super::peer_frames) handles the peers' frames.

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use bytes::Bytes;
use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_common::ticks;
use chat_protocol::peer::{Hello, PeerFrame};
use chat_protocol::stats::NodeFigures;
use chat_protocol::time::SteadyTime;
use chat_protocol::{Event, Origin};
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::acks::Acks;
use super::ingest::{BATCHES_MAX, ingest_all};
use super::input::{CopiesRequest, InputSender, MeshInput};
use crate::cluster::common::fact_gate::{FactGate, needs_facts};
use crate::cluster::common::figures::FigureRequests;
use crate::cluster::common::known_nodes::KnownNodes;
use crate::cluster::common::origin_renewal::OriginRenewal;
use crate::cluster::common::snapshot_parts::SnapshotParts;
use crate::cluster::common::soft_sync::{BeatTimer, SoftProgress, beat};
use crate::cluster::links::{LinkEvent, LinkOut, Links};
use crate::cluster::replication::limits::COPIES_WAIT;
use crate::cluster::replication::{Effect, LinkId, Replication};
use crate::replicator::direct_frames::DirectLink;
use crate::replicator::{NodeHandle, PeerLink};
use crate::store::Clock;

mod fact_frames;
mod log_reads;

/// Interval at which the driver checks timeouts and does its periodic work.
const TICK_INTERVAL: Duration = Duration::from_millis(50);

/// When only heartbeats have passed for the first time, no short timeout is running, and the second is the interval.
const QUIET_AFTER: Duration = Duration::from_secs(1);
const QUIET_INTERVAL: Duration = Duration::from_millis(250);

/// How long a stopping node waits at most until all peers have received its account facts.
const FACTS_WAIT_MAX: Duration = Duration::from_secs(1);

pub(super) struct Driver {
    pub(super) node: NodeHandle,
    pub(super) links: Links,
    pub(super) inputs: InputSender,
    pub(super) nodes: Arc<Mutex<KnownNodes>>,
    acks: Arc<Acks>,
    /// Unanswered requests for how many nodes have stored an event, each with its deadline. A request is answered when
    /// enough nodes have the event, or at the deadline.
    copies_requests: Vec<(SteadyTime, CopiesRequest)>,
    origin_renewal: OriginRenewal,
    /// The gate's format when the links were last checked against it.
    checked_format: u8,
    /// The revision of this node's account facts that the driver has announced to the peers.
    announced_facts: u64,
    /// Tracks the tasks that the driver starts, so that the node waits for them when it stops.
    pub(super) tasks: TaskTracker,
    pub(super) started: Instant,
    pub(super) core: Replication,
    pub(super) peers: BTreeMap<LinkId, LinkedPeer>,
    /// Batches of events that peers have sent and that wait to be stored.
    ingest_queue: mpsc::Sender<Vec<Arc<Event>>>,
    pub(super) soft_progress: Arc<Mutex<SoftProgress>>,
    beat_timer: BeatTimer,
    pub(super) figure_requests: FigureRequests,
}

/// Another node, to which this node has an open link.
pub(super) struct LinkedPeer {
    pub(super) node: String,
    pub(super) origin: Origin,
    pub(super) out: LinkOut,
    pub(super) fact_gate: FactGate,
    pub(super) snapshot_parts: SnapshotParts,
    /// True if this node has told the peer which account facts it has. Until then, this node sends the peer no events,
    /// because facts decide who may see an event.
    knows_our_facts: bool,
    _direct: DirectLink,
}

impl LinkedPeer {
    /// Returns whether this node may send the frame to the peer now. Frames about events, presence or typing may be
    /// sent only after this node has announced its account facts to the peer. Otherwise the peer could show a message
    /// to a user whom one of these facts has removed from the room. If a frame is skipped, the peer later notices the
    /// gap and requests the missing data.
    fn may_get(&self, frame: &PeerFrame) -> bool {
        self.knows_our_facts || !needs_facts(frame)
    }
}

impl Driver {
    pub(super) fn new(
        node: NodeHandle,
        links: Links,
        inputs: InputSender,
        nodes: Arc<Mutex<KnownNodes>>,
        acks: Arc<Acks>,
        tasks: TaskTracker,
    ) -> Driver {
        let mut core = Replication::new(node.origin(), node.held(), node.copies_wanted());
        core.set_copies_wait(COPIES_WAIT + node.extra_copies_wait());
        if let Some(every) = node.tuning().compare_every {
            core = core.comparing_every(every);
        }
        let (ingest_queue, batches) = mpsc::channel(BATCHES_MAX);
        tasks.spawn_boxed(ingest_all(node.clone(), batches, inputs.clone()));
        Driver {
            announced_facts: node.facts_revision(),
            origin_renewal: OriginRenewal::new(node.clone(), Arc::clone(&nodes), tasks.clone()),
            soft_progress: Arc::new(Mutex::new(SoftProgress::new(node.peer_revisions()))),
            node,
            links,
            inputs,
            nodes,
            acks,
            copies_requests: Vec::new(),
            checked_format: 0,
            tasks,
            started: Instant::now(),
            core,
            peers: BTreeMap::new(),
            ingest_queue,
            beat_timer: BeatTimer::default(),
            figure_requests: FigureRequests::default(),
        }
    }

    /// Runs until `stop`, then tells the peers that this node leaves, closes the links, and waits until they have
    /// ended.
    pub(super) async fn run(
        mut self,
        mut events: mpsc::Receiver<LinkEvent>,
        mut inputs: mpsc::Receiver<MeshInput>,
        stop: CancellationToken,
        stop_links: CancellationToken,
    ) {
        let mut next_tick = pin!(ticks::pause(Duration::ZERO));
        let mut leaves_by = None;
        let mut quiet_from = SteadyTime::START + QUIET_AFTER;
        let wake = Arc::clone(&self.inputs.wake);
        loop {
            let is_work = tokio::select! {
                Some(event) = events.recv() => {
                    let is_work = !is_heartbeat(&event);
                    self.handle_link_event(event);
                    is_work
                }
                Some(input) = inputs.recv() => {
                    self.end_outdated_links();
                    self.handle_input(input);
                    !self.peers.is_empty() || !self.copies_requests.is_empty()
                }
                () = wake.notified() => true,
                () = &mut next_tick => {
                    self.tick();
                    next_tick.set(ticks::pause(self.tick_interval(quiet_from)));
                    false
                }
                () = stop.cancelled(), if leaves_by.is_none() => {
                    leaves_by = Some(self.now() + FACTS_WAIT_MAX);
                    true
                }
            };
            if is_work {
                let soon = ticks::after(TICK_INTERVAL);
                quiet_from = self.now() + QUIET_AFTER;
                if soon < next_tick.deadline() {
                    next_tick.as_mut().reset(soon);
                }
            }
            if !stop_links.is_cancelled()
                && leaves_by.is_some_and(|by| self.now() >= by || self.peers_have_facts())
            {
                // Before this node tells the peers that it leaves, handle all waiting events and inputs. Otherwise the
                // peers would not get this node's last commits, and a peer whose link has just opened would not get the
                // `Leaving` frame.
                while let Ok(event) = events.try_recv() {
                    self.handle_link_event(event);
                }
                while let Ok(input) = inputs.try_recv() {
                    self.handle_input(input);
                }
                self.broadcast(&PeerFrame::Leaving {});
                stop_links.cancel();
            }
            if stop_links.is_cancelled() && self.peers.is_empty() {
                return;
            }
        }
    }

    fn now(&self) -> SteadyTime {
        SteadyTime::after_start(self.started.elapsed())
    }

    fn tick_interval(&self, quiet_from: SteadyTime) -> Duration {
        if self.now() < quiet_from {
            TICK_INTERVAL
        } else if self.peers.is_empty() {
            ticks::IDLE
        } else {
            QUIET_INTERVAL
        }
    }

    fn tick(&mut self) {
        let now = self.now();
        self.sync_origin(now);
        self.origin_renewal.update_clock();
        self.sync_missed_commits(now);
        let effects = self.core.tick(now);
        self.apply_effects(now, effects);
        for (until, request) in std::mem::take(&mut self.copies_requests) {
            self.answer_copies(now, until, request);
        }
        self.figure_requests.expire(now);
        self.release_held_back_frames(now);
        let soft_changed = self.inputs.soft_changed.load(Ordering::Acquire);
        if self.beat_timer.take_due(now, soft_changed) {
            self.inputs.soft_changed.store(false, Ordering::Release);
            // The statistics show how many frames wait for each peer. Count these frames before `broadcast` adds one
            // for each peer.
            let queued = self
                .peers
                .iter()
                .map(|(link, peer)| (*link, peer.out.queued()));
            let queued: Vec<(LinkId, u32)> = queued.collect();
            self.broadcast(&beat(&self.node));
            let mut nodes = lock(&self.nodes);
            nodes.update_seen(self.node.clock().now());
            nodes.set_refused(self.node.refusals().links.get());
            nodes.refresh(now, |link| self.core.lag(link));
            for (link, frames) in queued {
                nodes.set_queued(link, frames);
            }
            for shared_name in nodes.new_duplicate_names() {
                tracing::warn!("{shared_name}");
            }
        }
    }

    /// If the store has started a new event log for this node, tells the replication core and opens all links again,
    /// because peers identify this node by the name of its log.
    fn sync_origin(&mut self, now: SteadyTime) {
        let origin = self.node.origin();
        if origin == *self.core.origin() {
            return;
        }
        tracing::info!(%origin, "the node writes under a new origin");
        let effects = self.core.begin_origin(now, origin.clone());
        self.apply_effects(now, effects);
        self.links.renew(origin);
    }

    /// Tells the replication core which events the store has now, if some commits were not reported to the core.
    fn sync_missed_commits(&mut self, now: SteadyTime) {
        if self.inputs.commits_missed.swap(false, Ordering::SeqCst) {
            self.sync_origin(now);
            let held = self.node.held();
            let effects = self.core.caught_up(now, &held);
            self.apply_effects(now, effects);
        }
    }

    /// Answers how many nodes have stored an event. If more nodes are expected to store it soon, keeps the request and
    /// answers it later, by `until` at the latest.
    fn answer_copies(&mut self, now: SteadyTime, until: SteadyTime, request: CopiesRequest) {
        let (copies, more) = self.core.copies(&request.origin, request.seq);
        if more && now < until {
            self.copies_requests.push((until, request));
        } else {
            // Ignore errors: sending fails only if the caller no longer waits.
            let _ = request.reply.send(copies);
        }
    }

    fn handle_link_event(&mut self, event: LinkEvent) {
        let now = self.now();
        match event {
            LinkEvent::Up {
                link,
                hello,
                out,
                health,
            } => {
                lock(&self.nodes).link_up(link, &hello, health);
                // The gate may have risen since the handshake.
                self.checked_format = 0;
                self.end_outdated_links();
                self.link_up(now, link, *hello, out);
            }
            LinkEvent::Frame { link, frame } => {
                self.end_outdated_links();
                self.handle_frame(now, link, frame);
            }
            LinkEvent::Down { link } => self.link_down(now, link),
        }
    }

    fn link_up(&mut self, now: SteadyTime, link: LinkId, hello: Hello, out: LinkOut) {
        let peer = LinkedPeer {
            _direct: self
                .node
                .direct_frames()
                .register(hello.incarnation, out.clone()),
            node: hello.node,
            origin: hello.origin.clone(),
            out,
            fact_gate: FactGate::default(),
            snapshot_parts: SnapshotParts::default(),
            knows_our_facts: false,
        };
        self.peers.insert(link, peer);
        self.inputs.has_peers.store(true, Ordering::SeqCst);
        self.announce_new_facts();
        self.sync_missed_commits(now);
        let effects = self.core.link_up(now, link, hello.origin);
        self.apply_effects(now, effects);
        let addresses = self.links.addresses();
        self.broadcast(&PeerFrame::Known { addresses });
    }

    fn link_down(&mut self, now: SteadyTime, link: LinkId) {
        let Some(peer) = self.peers.remove(&link) else {
            return;
        };
        self.inputs
            .has_peers
            .store(!self.peers.is_empty(), Ordering::Release);
        let effects = self.core.link_down(now, link);
        self.apply_effects(now, effects);
        if lock(&self.nodes).link_down(now, link, &peer.origin) {
            lock(&self.soft_progress).link_lost(&peer.origin);
            self.node.link_ended(&PeerLink::Mesh(peer.origin.clone()));
            // The lists of online users show the other node's users for ten more seconds, in case that node reconnects.
            self.node.lost(&peer.origin);
        }
    }

    fn handle_input(&mut self, input: MeshInput) {
        let now = self.now();
        // A starting node asks for figures just before it says that it is ready. Its peers must know its facts by then.
        if let MeshInput::Presence(_) | MeshInput::Typing(_) | MeshInput::Figures { .. } = &input {
            self.announce_new_facts();
        }
        match input {
            MeshInput::Committed(events) => {
                let waiting = &self.inputs.events_waiting;
                waiting.fetch_sub(events.len(), Ordering::Relaxed);
                self.sync_origin(now);
                let effects = self.core.committed(now, &events);
                self.apply_effects(now, effects);
            }
            MeshInput::Committing(events) => {
                let effects = self.core.written(now, &events);
                self.apply_effects(now, effects);
            }
            MeshInput::Copies(request) => {
                self.answer_copies(now, now + self.core.copies_wait(), request)
            }
            MeshInput::Hashed { piece, of, hash } => {
                let effects = self.core.hashed(piece, of, hash);
                self.apply_effects(now, effects);
            }
            MeshInput::Presence(changes) => self.broadcast(&PeerFrame::Presence(changes)),
            MeshInput::Typing(typist) => self.broadcast(&typist.into()),
            MeshInput::Gaps(origins) => {
                for origin in &origins {
                    let effects = self.core.gap(now, origin);
                    self.apply_effects(now, effects);
                }
            }
            MeshInput::Refused(events) => self.core.refused(now, &events),
            MeshInput::RangeRead {
                link,
                origin,
                after,
                events,
            } => {
                let effects = self.core.served(now, link, origin, after, events);
                self.apply_effects(now, effects);
            }
            MeshInput::JobDone { link, frame } => {
                self.release_held_back_frames(now);
                self.announce_new_facts();
                if let Some(frame) = frame {
                    self.send(link, &frame);
                }
            }
            MeshInput::Figures { node, reply } => {
                self.request_figures(now, node.as_deref(), &reply)
            }
        }
    }

    fn request_figures(
        &mut self,
        now: SteadyTime,
        node: Option<&str>,
        reply: &mpsc::Sender<NodeFigures>,
    ) {
        let mut asked = std::collections::BTreeSet::new();
        for peer in self.peers.values() {
            if node.is_none_or(|node| node == peer.node)
                && asked.insert(&peer.origin)
                && let Some(id) = self.figure_requests.open(now, reply)
            {
                peer.out.send(&PeerFrame::StatsAsk { id });
            }
        }
    }

    pub(super) fn apply_effects(&mut self, now: SteadyTime, effects: Vec<Effect>) {
        if !effects.is_empty() {
            self.announce_new_facts();
        }
        for effect in effects {
            match effect {
                Effect::Send {
                    to,
                    frame: frame @ PeerFrame::Range { .. },
                } => self.send_range(to, frame),
                Effect::Send { to, frame } => self.send(to, &frame),
                Effect::Ingest(events) => {
                    if let Err(refused) = self.ingest_queue.try_send(events) {
                        self.core.refused(now, &refused.into_inner());
                    }
                }
                Effect::Read {
                    to,
                    origin,
                    after,
                    limit,
                } => self.read_range(to, origin, after, limit),
                Effect::Hash {
                    origin,
                    after,
                    up_to,
                    of,
                } => self.hash_piece((origin, after, up_to), of),
                Effect::Diverged { link, piece } => self.report_diverged(link, &piece),
                Effect::Acknowledge(word) => self.acks.acknowledge(&word),
                Effect::OwnLogIsBehind { peer_holds, .. } => {
                    self.origin_renewal
                        .check_log(self.core.origin(), peer_holds);
                }
            }
        }
    }

    pub(super) fn send(&self, to: LinkId, frame: &PeerFrame) {
        if let Some(peer) = self.peers.get(&to).filter(|peer| peer.may_get(frame)) {
            peer.out.send(frame);
        }
    }

    /// Sends events that a peer requested. A separate task encodes them, because this takes milliseconds and would
    /// delay other frames.
    fn send_range(&self, to: LinkId, frame: PeerFrame) {
        if let Some(peer) = self.peers.get(&to).filter(|peer| peer.may_get(&frame)) {
            let out = peer.out.clone();
            self.tasks.spawn_blocking(move || out.send(&frame));
        }
    }

    /// Sends a frame to all peers, but encodes it only once.
    fn broadcast(&self, frame: &PeerFrame) {
        if self.peers.is_empty() {
            return;
        }
        if let Some(bytes) = encode(frame) {
            for peer in self.peers.values().filter(|peer| peer.may_get(frame)) {
                peer.out.send_encoded(bytes.clone());
            }
        }
    }
}

fn is_heartbeat(event: &LinkEvent) -> bool {
    matches!(
        event,
        LinkEvent::Frame {
            frame: PeerFrame::Beat { .. } | PeerFrame::Vector { .. },
            ..
        }
    )
}

fn encode(frame: &PeerFrame) -> Option<Bytes> {
    let encoded = frame.encode();
    encoded
        .inspect_err(|error| tracing::error!(%error, "a frame for the peers was left out"))
        .ok()
}
