//! Advances the simulated time, and with it the network, the nodes and the users. The order of events follows from the
//! seed.

use std::collections::BTreeMap;
use std::time::Duration;

use chat_common::rng::Rng;
use chat_protocol::peer::PeerFrame;
use chat_protocol::{MessageId, RoomKey, Ts};

use super::accounts::AccountProcess;
use super::fact_oracle::FactOracle;
use super::faults::{self, Fault, PlannedFault};
use super::job_oracle::JobOracle;
use super::network::{Arrival, Network};
use super::node::{Node, ProcessOutput};
use super::oracle::Oracle;
use super::readers::{Reader, ReaderState};
use super::trace::Trace;
use super::writers::{Writer, rooms};
use crate::cluster::replication::limits::COPIES_WAIT;
use crate::cluster::replication::{Acknowledged, Effect};
use crate::store::simulated::{DiskSnapshot, chosen};
use crate::store::{Committed, WriteReceipt};

mod absence_tests;
mod catching_up;
mod clients;
mod fault_injection;
mod jobs;
mod people;
mod people_tests;

/// One step of the simulated time.
const STEP: Duration = Duration::from_millis(5);

/// Interval at which a node adjusts its clock, the same as in a real node.
const CLOCK_INTERVAL_MS: u128 = 50;

/// For this long after its start, a node adjusts its clock in each step of the simulation. A starting node serves no
/// clients until it has measured the other nodes' clocks.
const CLOCKS_KNOWN_AFTER: Duration = Duration::from_secs(1);

/// A time longer than any simulation.
const FOREVER: Duration = Duration::from_secs(3_600);

/// Time during which users write and faults happen.
const FAULTS_DURATION: Duration = Duration::from_secs(16);

/// Time after the faults within which every node must have every event.
pub const CONVERGES_WITHIN: Duration = Duration::from_secs(30);

pub struct World {
    pub now: Duration,
    pub rng: Rng,
    pub nodes: Vec<Node>,
    frozen: Vec<bool>,
    disk_full: Vec<bool>,
    network: Network,
    plan: Vec<PlannedFault>,
    active_faults: Vec<PlannedFault>,
    snapshots: BTreeMap<usize, DiskSnapshot>,
    snapshot_at: Duration,
    /// A restored node that has let nobody in yet, and the facts that it must have before it does.
    restored: Option<(usize, chat_protocol::VersionVector)>,
    /// Frames and other link events for frozen processes, which get them when they continue.
    delayed_arrivals: BTreeMap<usize, Vec<Arrival>>,
    writers: Vec<Writer>,
    pub readers: Vec<Reader>,
    messages: Vec<(MessageId, RoomKey)>,
    /// The time of the next simulated decision about a person, such as a removal from the chat.
    next_decision_at: Duration,
    pub oracle: Oracle,
    pub fact_oracle: FactOracle,
    job_oracle: JobOracle,
    /// For each node, what its process knows about its own progress.
    jobs: Vec<jobs::Jobs>,
    pub trace: Trace,
}

impl World {
    pub fn new(seed: u64) -> World {
        chosen::set_seed(seed);
        let mut rng = Rng::new(seed);
        let count = 3 + rng.below(5).min(rng.below(5)) as usize;
        let from = Duration::from_secs(2);
        let plan = faults::plan(&mut rng, count, from, FAULTS_DURATION, seed % 4 == 3);
        let loss = if rng.one_in(4) { 1 + rng.below(15) } else { 0 };
        let snapshot_at = rng.millis(2_000, 12_000);
        let writers = 2 + rng.below(3) as usize;
        let readers = [0, 0, 1].map(|room| Reader::new(rooms()[room].clone()));
        World {
            plan,
            snapshot_at,
            network: Network::new(loss),
            writers: (0..writers).map(Writer::new).collect(),
            readers: readers.into(),
            ..World::quiet(count, rng)
        }
    }

    /// Creates nodes without faults and without users, for tests that say step by step what happens.
    pub fn quiet(count: usize, rng: Rng) -> World {
        World {
            now: Duration::ZERO,
            nodes: (0..count).map(Node::new).collect(),
            frozen: vec![false; count],
            disk_full: vec![false; count],
            network: Network::default(),
            plan: Vec::new(),
            active_faults: Vec::new(),
            snapshots: BTreeMap::new(),
            snapshot_at: FOREVER,
            restored: None,
            delayed_arrivals: BTreeMap::new(),
            writers: Vec::new(),
            readers: Vec::new(),
            messages: Vec::new(),
            next_decision_at: Duration::ZERO,
            oracle: Oracle::new(count),
            fact_oracle: FactOracle::new(count),
            job_oracle: JobOracle::new(count),
            jobs: (0..count).map(|_| jobs::Jobs::default()).collect(),
            trace: Trace::default(),
            rng,
        }
    }

    /// Runs the faults and then the recovery. Returns how long it took after the faults until every node had every
    /// event, or `None` if this took longer than `CONVERGES_WITHIN`.
    pub fn run(&mut self) -> Option<Duration> {
        for node in 0..self.nodes.len() {
            self.start(node);
        }
        while self.now < FAULTS_DURATION {
            self.step(true);
        }
        self.heal();
        while self.now < FAULTS_DURATION + CONVERGES_WITHIN {
            self.step(false);
            if self.is_settled() {
                let took = self.now - FAULTS_DURATION;
                // Give the readers time to fetch their last pages.
                for _ in 0..400 {
                    self.step(false);
                }
                return Some(took);
            }
        }
        None
    }

    fn step(&mut self, trouble: bool) {
        self.now += STEP;
        if trouble {
            self.update_faults();
            self.run_people();
        }
        let up: Vec<bool> = (0..self.nodes.len())
            .map(|node| self.is_running(node))
            .collect();
        for (node, arrival) in self.network.step(self.now, &mut self.rng, &up) {
            if let Arrival::Up { link, from } = arrival {
                self.job_oracle.link_opened(node, link, self.holdings(from));
            }
            if self.frozen[node] {
                self.delayed_arrivals.entry(node).or_default().push(arrival);
            } else {
                self.handle_arrival(node, arrival);
            }
        }
        for node in 0..self.nodes.len() {
            let is_suspended = |it: &PlannedFault| it.fault == Fault::Suspend { node };
            if self.frozen[node] && self.active_faults.iter().any(is_suspended) {
                self.nodes[node].stop_monotonic_clock(STEP);
            }
            self.update_clock(node);
            if self.frozen[node] {
                continue;
            }
            if let Some(process) = &mut self.nodes[node].process {
                let full = self.disk_full[node];
                let said = process.step(self.now, &mut self.rng, full);
                self.handle_outputs(node, said);
                self.answer_repeated(node);
                self.check_accounts(node);
                self.catch_up(node);
                self.run_jobs(node);
            }
        }
        self.run_writers(trouble);
        self.run_readers();
    }

    fn check_accounts(&mut self, node: usize) {
        if let Some(process) = &self.nodes[node].process {
            self.fact_oracle
                .check_accounts(node, &process.accounts.store);
        }
    }

    fn update_clock(&mut self, node: usize) {
        let process = self.nodes[node].process.as_ref();
        // A starting node waits briefly for the other nodes' clocks before it serves clients. So it compares the clocks
        // in each step.
        let is_new = process
            .is_some_and(|process| process.uptime(self.now).since_start() < CLOCKS_KNOWN_AFTER);
        if is_new || self.now.as_millis().is_multiple_of(CLOCK_INTERVAL_MS) {
            self.compare_clocks(node);
        }
        self.nodes[node].tick_clock(self.now);
    }

    /// Adjusts the node's clock to those of the nodes that it is linked with.
    fn compare_clocks(&mut self, node: usize) {
        let linked: Vec<usize> = self.network.linked(node).collect();
        let mut others = Vec::new();
        for other in linked {
            // Nodes measure each other's clocks with a small error, because a ping and its answer take different times
            // to arrive.
            let asymmetry = self.rng.below(30_000) as i64 - 15_000;
            let other = &self.nodes[other];
            others.push((other.name.clone(), other.uncorrected_error() + asymmetry));
        }
        if !self.frozen[node] {
            self.nodes[node].update_clock(self.now, &others);
        }
    }

    /// Returns whether the node's process is running and not frozen.
    fn is_running(&self, node: usize) -> bool {
        self.nodes[node].process.is_some() && !self.frozen[node]
    }

    fn start(&mut self, node: usize) {
        self.nodes[node].start(self.now);
        self.jobs[node] = jobs::Jobs::default();
        let Some(process) = &self.nodes[node].process else {
            return;
        };
        let origin = process.store.origin();
        let held = process.store.held();
        self.trace.record(self.now, || {
            format!("n{node} starts under {origin} with {held:?}")
        });
        self.oracle.started(node, held);
        self.fact_oracle.started(node, &process.accounts.store);
        self.job_oracle
            .started(node, self.now, &self.all_holdings());
    }

    fn kill(&mut self, node: usize) {
        // The process loses its memory; the other nodes only see its links end.
        self.nodes[node].kill();
        self.frozen[node] = false;
        self.delayed_arrivals.remove(&node);
        self.network.process_ended(node);
        for reader in &mut self.readers {
            if reader.state == ReaderState::Live(node)
                || reader.state == ReaderState::CatchingUp(node)
            {
                reader.state = ReaderState::Disconnected;
            }
        }
    }

    fn handle_arrival(&mut self, node: usize, arrival: Arrival) {
        self.note_arrival(node, &arrival);
        let from = match arrival {
            Arrival::Up { from, .. } => self.nodes[from]
                .process
                .as_ref()
                .map(|p| p.core.origin().clone()),
            Arrival::Frame { .. } | Arrival::Down { .. } => None,
        };
        if let (Arrival::Up { link, from }, Some(origin)) = (&arrival, &from) {
            self.introduce(node, *link, *from, origin);
        }
        let Some(process) = &mut self.nodes[node].process else {
            return;
        };
        let moment = process.uptime(self.now);
        let effects = match arrival {
            Arrival::Up { link, .. } => match from {
                Some(origin) => process.core.link_up(moment, link, origin),
                None => Vec::new(),
            },
            Arrival::Frame {
                link,
                frame:
                    frame @ (PeerFrame::Beat { .. }
                    | PeerFrame::FactsAsk { .. }
                    | PeerFrame::Facts { .. }),
            } => {
                process.accounts.receive(link, frame);
                Vec::new()
            }
            Arrival::Frame { link, frame } => process.core.receive(moment, link, frame),
            Arrival::Down { link } => {
                process.accounts.link_down(moment, link);
                process.core.link_down(moment, link)
            }
        };
        self.apply_effects(node, effects);
    }

    fn apply_effects(&mut self, node: usize, effects: Vec<Effect>) {
        for effect in effects {
            let Some(process) = &mut self.nodes[node].process else {
                return;
            };
            match effect {
                Effect::Send { to, frame } => {
                    self.network.send(self.now, &mut self.rng, node, to, &frame)
                }
                Effect::Ingest(events) => process.ingest(events),
                Effect::Read {
                    to,
                    origin,
                    after,
                    limit,
                } => {
                    let effects = process.read_range(self.now, to, &origin, after, limit);
                    self.apply_effects(node, effects);
                }
                Effect::Hash {
                    origin,
                    after,
                    up_to,
                    of,
                } => {
                    let reader = process.store.reader();
                    let hash = reader.hash(&origin, after, up_to).unwrap();
                    let effects = process.core.hashed((origin, after, up_to), of, Some(hash));
                    self.apply_effects(node, effects);
                }
                Effect::Diverged { piece, .. } => self
                    .oracle
                    .report(format!("n{node} and a peer differ in {piece:?}")),
                Effect::Acknowledge(word) => self.acknowledged(node, &word),
                Effect::OwnLogIsBehind { .. } => process.renew_origin(),
            }
        }
    }

    fn handle_outputs(&mut self, node: usize, said: Vec<ProcessOutput>) {
        for said in said {
            match said {
                ProcessOutput::Effect(effect) => self.apply_effects(node, vec![effect]),
                ProcessOutput::Committed(committed, written) => {
                    self.handle_committed(node, &committed, written)
                }
                ProcessOutput::Stored(asker, placed) => {
                    let until = self.now + COPIES_WAIT;
                    if let Some(process) = &mut self.nodes[node].process {
                        process.waiting.push((asker, placed, until));
                    }
                }
                ProcessOutput::Refused(asker, error) => self.refuse_writer(asker, &error),
                ProcessOutput::Account(output) => self.handle_account_output(node, output),
                ProcessOutput::OriginChanged => {
                    for link in self.network.close_all(node) {
                        self.handle_arrival(node, Arrival::Down { link });
                    }
                }
            }
        }
    }

    fn handle_committed(&mut self, node: usize, committed: &[Committed], written: Ts) {
        let error = self.nodes[node].time_error();
        for wrong in self.oracle.committed(node, written, error, committed) {
            self.oracle.report(wrong);
        }
        for item in committed {
            let event = &item.event;
            self.trace.record(self.now, || {
                let origin = &event.origin;
                let seq = event.seq;
                let ts = event.ts.0;
                format!(
                    "n{node} stores {origin}:{seq} at {ts}: {}/{} {:?}",
                    event.uid, event.nonce, event.body
                )
            });
            if item.local
                && let Some(id) = event.message_id()
                && !self.messages.iter().any(|(known, _)| *known == id)
            {
                self.messages.push((id, event.room.clone()));
            }
            for reader in &mut self.readers {
                if reader.state == ReaderState::Live(node) {
                    reader.take_live(item);
                }
            }
        }
    }

    /// Answers the writers whose new events the node may acknowledge now, as its replication core has decided.
    fn acknowledged(&mut self, node: usize, word: &Acknowledged) {
        let Some(process) = &mut self.nodes[node].process else {
            return;
        };
        let over = process.waiting.extract_if(.., |(_, placed, _)| {
            let place = &placed.place;
            !placed.repeated && place.origin == word.origin && place.seq <= word.up_to
        });
        for (asker, placed, _) in over.collect::<Vec<_>>() {
            self.answer_writer(node, asker, &placed, word.copies);
        }
    }

    /// Answers the writers who have retried a write, once enough nodes have the event or the wait has timed out.
    fn answer_repeated(&mut self, node: usize) {
        let now = self.now;
        let Some(process) = &mut self.nodes[node].process else {
            return;
        };
        let core = &process.core;
        let copies = |placed: &WriteReceipt| core.copies(&placed.place.origin, placed.place.seq);
        let over = process.waiting.extract_if(.., |(_, placed, until)| {
            placed.repeated && (!copies(placed).1 || now >= *until)
        });
        let over: Vec<_> = over
            .map(|(asker, placed, _)| (asker, copies(&placed).0, placed))
            .collect();
        for (asker, copies, placed) in over {
            self.answer_writer(node, asker, &placed, copies);
        }
    }

    /// Returns whether no writes are pending, all nodes are linked, and all have the same events and account facts.
    fn is_settled(&self) -> bool {
        let open = self.writers.iter().any(|writer| writer.pending.is_some());
        let accounts = self.nodes.iter().flat_map(|node| &node.process);
        let mut accounts = accounts.map(|process| &process.accounts);
        !open
            && !accounts.any(AccountProcess::is_busy)
            && self.network.is_whole(self.nodes.len())
            && self.oracle.all_hold_the_same()
            && self.fact_oracle.all_hold_the_same()
    }
}
