//! A simulated node: a permanent disk, a clock, and a process that starts and stops. The process connects the store
//! with the replication core, as `mesh` does in a real node.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use chat_common::rng::Rng;
use chat_protocol::time::{SteadyTime, micros};
use chat_protocol::{Event, Origin, Seq, Ts};
use tokio::sync::oneshot;

use super::accounts::{AccountOutput, AccountProcess};
use crate::clock::{ClockRecord, Discipline, OWN_LOG_AHEAD, Steps};
use crate::cluster::common::known_nodes::KnownNodes;
use crate::cluster::replication::{Effect, LinkId, Replication};
use crate::store::provenance::Provenance;
use crate::store::simulated::{SimulatedDisk, SimulatedStore};
use crate::store::{Clock, Committed, Ingested, ManualClock, NewEvent, StoreError, WriteReceipt};

/// Identifies one attempt to write an event: the index of the simulated writer, and the attempt's number.
pub type AttemptId = (usize, u64);

/// A request to the store.
enum Request {
    NewEvent(AttemptId, NewEvent),
    Ingest(Vec<Arc<Event>>),
}

/// A transaction that the disk is writing.
struct Transaction {
    commits_at: Duration,
    /// The node's time when the transaction began. The oracle, which checks the nodes, compares the events' timestamps
    /// with this time.
    begun: Ts,
    fails: bool,
    placed: Vec<(AttemptId, Result<WriteReceipt, StoreError>)>,
    ingested: Vec<(Vec<Arc<Event>>, Ingested)>,
    committed: Vec<Committed>,
    /// For each request to store account facts: the reply channel, and the result to send on it.
    facts: Vec<(oneshot::Sender<Result<bool, StoreError>>, bool)>,
}

/// Something that the simulation has to handle for a node's process, for example events to show to users.
pub enum ProcessOutput {
    Effect(Effect),
    /// Committed events to show to users in the room, with the node's time when it wrote them.
    Committed(Vec<Committed>, Ts),
    /// This node has committed the event of a simulated writer. It answers the writer when enough nodes have the event.
    Stored(AttemptId, WriteReceipt),
    Refused(AttemptId, StoreError),
    /// The node has started a new log, so its links must close and open again.
    OriginChanged,
    Account(AccountOutput),
}

pub struct Process {
    clock: Arc<ManualClock>,
    pub store: SimulatedStore,
    pub core: Replication,
    pub accounts: AccountProcess,
    pub started: Duration,
    requests: VecDeque<Request>,
    transaction: Option<Transaction>,
    wants_new_origin: bool,
    /// Writers who wait until enough nodes have stored their event. The `Duration` is the deadline for the answer to a
    /// retried write. For a first attempt, the replication core enforces the deadline.
    pub waiting: Vec<(AttemptId, WriteReceipt, Duration)>,
    next_tick: Duration,
}

pub struct Node {
    pub name: String,
    pub disk: SimulatedDisk,
    pub clock: Arc<ManualClock>,
    /// How far the wall clock is ahead of the true time, in microseconds.
    pub wall_error: i64,
    /// How far the process's clock is ahead of the true time, in microseconds. It equals the error that the wall clock
    /// had when the process started.
    clock_error: i64,
    /// How much true time has passed while all nodes were off, in microseconds.
    pub skipped: Duration,
    pub discipline: Discipline,
    clock_record: Option<ClockRecord>,
    pub process: Option<Process>,
    /// The list of known nodes, kept across restarts of this node's process.
    known_nodes: KnownNodes,
    /// Where the log comes from, as the data folder records it.
    provenance: Provenance,
}

/// Longest time that a starting node waits for the other nodes' clocks; the same as in `node/start.rs`.
const FIRST_CONTACT_MAX: Duration = Duration::from_millis(500);

/// The true time at the start of the simulation.
pub const START: Ts = Ts(1_763_800_000_000_000);

pub fn true_time(now: Duration) -> Ts {
    START + now
}

impl Node {
    pub fn new(number: usize) -> Node {
        Node {
            name: format!("n{number}"),
            disk: SimulatedDisk::new(),
            clock: Arc::new(ManualClock::at(START)),
            wall_error: 0,
            clock_error: 0,
            skipped: Duration::ZERO,
            discipline: Discipline::default(),
            clock_record: None,
            process: None,
            known_nodes: KnownNodes::default(),
            provenance: Provenance::Own,
        }
    }

    pub fn start(&mut self, now: Duration) {
        self.clock_error = self.wall_error;
        self.discipline = Discipline::default();
        self.tick_clock(now);
        if let Some(record) = self.clock_record {
            self.discipline.steps = Steps::after_restart(record, self.clock.now());
        }
        let store = self.disk.start(&self.name, self.clock.clone());
        let core = Replication::new(store.origin(), store.held(), 2);
        // A real node saves only the list `seen` on its disk, so a new process knows nothing else of the other
        // nodes.
        let mut nodes = KnownNodes::new(&self.name, "");
        nodes.seen = std::mem::take(&mut self.known_nodes).seen;
        let stored = store.reader().facts().unwrap();
        let accounts = AccountProcess::start(
            stored,
            store.origin(),
            nodes,
            self.clock.clone(),
            self.provenance,
        );
        self.process = Some(Process {
            clock: self.clock.clone(),
            store,
            core,
            accounts,
            started: now,
            requests: VecDeque::new(),
            transaction: None,
            wants_new_origin: false,
            waiting: Vec::new(),
            next_tick: now,
        });
    }

    /// Ends the process, as `kill -9` does.
    pub fn kill(&mut self) {
        let process = self.process.take();
        if process.is_some() {
            let time = self.clock.now();
            let steps = self.discipline.steps;
            self.clock_record = Some(ClockRecord {
                time,
                steps,
                ..ClockRecord::default()
            });
        }
        if let Some(accounts) = process.map(|process| process.accounts) {
            self.known_nodes = accounts.look_at_nodes(std::mem::take);
            self.provenance = accounts.readiness.provenance;
        }
    }

    /// Gives the stopped node a new or restored data folder, which remembers no other node and no time.
    pub fn replace_folder(&mut self, provenance: Provenance) {
        self.provenance = provenance;
        self.known_nodes = KnownNodes::default();
        self.clock_record = None;
    }

    /// Holds the monotonic clock still for this long, as a suspended machine does.
    pub fn stop_monotonic_clock(&mut self, time: Duration) {
        if let Some(process) = &mut self.process {
            process.started += time;
            self.clock_error -= micros(time);
        }
    }

    /// Returns what the machine's clock shows.
    pub fn wall(&self, now: Duration) -> Ts {
        true_time(now + self.skipped).shifted(self.wall_error)
    }

    pub fn tick_clock(&self, now: Duration) {
        self.clock
            .set(true_time(now + self.skipped).shifted(self.time_error()));
    }

    /// Returns how far the node's time is ahead of the true one, in microseconds.
    pub fn time_error(&self) -> i64 {
        self.uncorrected_error() + self.discipline.correction_us()
    }

    /// Returns how far this node's uncorrected time is ahead of the true one, in microseconds. The uncorrected time
    /// lacks the adjustment to the other nodes' clocks, and is the time that nodes send each other.
    pub fn uncorrected_error(&self) -> i64 {
        self.clock_error + self.discipline.slewed_us()
    }

    /// Adjusts the clock to the wall clock and to other nodes' clocks, as the driver of a real node does.
    pub fn update_clock(&mut self, now: Duration, others: &[(String, i64)]) {
        let Some(process) = &mut self.process else {
            return;
        };
        let moment = process.uptime(now);
        let own = self.clock_error + self.discipline.slewed_us();
        for (node, error) in others {
            self.discipline.record_offset(moment, node, error - own);
            self.discipline.record_machine(node, node);
        }
        // A run is too short for the real wait.
        self.discipline.set_step_wait(Duration::from_secs(1));
        self.discipline.follow(moment, self.wall_error - own);
        self.discipline.correct(moment);
        process.store.set_peer_lead(self.discipline.peer_lead_us());
        let own = self.clock_error + self.discipline.slewed_us();
        let time = true_time(now + self.skipped).shifted(own + self.discipline.correction_us());
        let ahead = process.store.last_written().since(time);
        if ahead > OWN_LOG_AHEAD && self.discipline.may_date_earlier(moment, false) {
            process.renew_origin();
        }
    }
}

impl Process {
    pub fn submit(&mut self, asker: AttemptId, event: NewEvent) {
        self.requests.push_back(Request::NewEvent(asker, event));
    }

    pub fn ingest(&mut self, events: Vec<Arc<Event>>) {
        self.requests.push_back(Request::Ingest(events));
    }

    /// Returns the time since the start of the process. The replication core uses it as its clock.
    pub fn uptime(&self, now: Duration) -> SteadyTime {
        SteadyTime::after_start(now - self.started)
    }

    pub fn renew_origin(&mut self) {
        self.wants_new_origin = true;
    }

    /// Advances the time: ends the running transaction if its commit time has come, begins the next one, and tells the
    /// replication core the time.
    pub fn step(
        &mut self,
        now: Duration,
        chance: &mut Rng,
        disk_fails: bool,
    ) -> Vec<ProcessOutput> {
        let mut said = Vec::new();
        if self
            .transaction
            .as_ref()
            .is_some_and(|t| now >= t.commits_at)
            && let Some(transaction) = self.transaction.take()
        {
            self.finish_transaction(now, transaction, &mut said);
        }
        let uptime = self.uptime(now);
        let output = self.accounts.step(uptime);
        said.extend(output.into_iter().map(ProcessOutput::Account));
        // A node waits briefly for the other nodes' clocks before it serves clients.
        let serves = self.core.has_peers() || self.uptime(now).since_start() >= FIRST_CONTACT_MAX;
        if serves
            && self.transaction.is_none()
            && (!self.requests.is_empty() || self.wants_new_origin || self.has_fact_writes())
        {
            self.begin_transaction(now, chance, disk_fails, &mut said);
        }
        if now >= self.next_tick {
            self.next_tick = now + Duration::from_millis(50);
            let moment = self.uptime(now);
            said.extend(
                self.core
                    .tick(moment)
                    .into_iter()
                    .map(ProcessOutput::Effect),
            );
        }
        said
    }

    fn has_fact_writes(&self) -> bool {
        !self.accounts.writes.is_empty()
    }

    fn begin_transaction(
        &mut self,
        now: Duration,
        chance: &mut Rng,
        disk_fails: bool,
        said: &mut Vec<ProcessOutput>,
    ) {
        let slow = if chance.one_in(50) { 400 } else { 8 };
        let mut transaction = Transaction {
            commits_at: now + chance.millis(0, slow),
            begun: self.clock.now(),
            fails: disk_fails,
            placed: Vec::new(),
            ingested: Vec::new(),
            committed: Vec::new(),
            facts: Vec::new(),
        };
        self.store.begin();
        if std::mem::take(&mut self.wants_new_origin) {
            self.store.begin_new_origin();
        }
        while let Some(request) = self.requests.pop_front() {
            match request {
                Request::NewEvent(asker, event) => {
                    let answer = self.store.submit(event).map(|(placed, committed)| {
                        transaction.committed.extend(committed);
                        placed
                    });
                    transaction.placed.push((asker, answer));
                }
                Request::Ingest(events) => {
                    let (report, committed) = self.store.ingest(events.clone());
                    transaction.committed.extend(committed);
                    transaction.ingested.push((events, report));
                }
            }
        }
        for write in self.accounts.writes.take_all() {
            let is_stored = self.store.store_facts(&write.facts, write.is_own);
            transaction.facts.push((write.reply, is_stored));
        }
        let own = transaction.committed.iter().filter(|item| item.local);
        let own: Vec<Arc<Event>> = own.map(|item| item.event.clone()).collect();
        if !own.is_empty() && self.core.has_peers() {
            self.store.reserve_positions();
            let moment = self.uptime(now);
            said.extend(
                self.core
                    .written(moment, &own)
                    .into_iter()
                    .map(ProcessOutput::Effect),
            );
        }
        self.transaction = Some(transaction);
    }

    fn finish_transaction(
        &mut self,
        now: Duration,
        transaction: Transaction,
        said: &mut Vec<ProcessOutput>,
    ) {
        let moment = self.uptime(now);
        if transaction.fails {
            self.store.roll_back();
            for (asker, _) in transaction.placed {
                let error = StoreError::Unavailable("the disk is full".to_owned());
                said.push(ProcessOutput::Refused(asker, error));
            }
            for (events, _) in transaction.ingested {
                self.core.refused(moment, &events);
            }
            for (reply, _) in transaction.facts {
                let _ = reply.send(Err(StoreError::Unavailable("the disk is full".to_owned())));
            }
            return;
        }
        self.store.commit();
        self.accounts.writes.set_origin(self.store.origin());
        for (reply, is_stored) in transaction.facts {
            let _ = reply.send(Ok(is_stored));
        }
        if self.store.origin() != *self.core.origin() {
            let effects = self.core.begin_origin(moment, self.store.origin());
            said.extend(effects.into_iter().map(ProcessOutput::Effect));
            said.push(ProcessOutput::OriginChanged);
        }
        let events: Vec<Arc<Event>> = transaction
            .committed
            .iter()
            .map(|c| c.event.clone())
            .collect();
        said.push(ProcessOutput::Committed(
            transaction.committed,
            transaction.begun,
        ));
        for (asker, answer) in transaction.placed {
            said.push(match answer {
                Ok(placed) => ProcessOutput::Stored(asker, placed),
                Err(error) => ProcessOutput::Refused(asker, error),
            });
        }
        let effects = self.core.committed(moment, &events);
        said.extend(effects.into_iter().map(ProcessOutput::Effect));
        for (_, report) in transaction.ingested {
            for origin in report.gaps {
                let effects = self.core.gap(moment, &origin);
                said.extend(effects.into_iter().map(ProcessOutput::Effect));
            }
        }
    }

    /// Reads the events that a peer has requested. The replication core then sends them.
    pub fn read_range(
        &mut self,
        now: Duration,
        link: LinkId,
        origin: &Origin,
        after: Seq,
        limit: usize,
    ) -> Vec<Effect> {
        let reader = self.store.reader();
        let events = reader.events_after(origin, after, limit, 1 << 20).unwrap();
        let moment = self.uptime(now);
        self.core
            .served(moment, link, origin.clone(), after, events)
    }
}
