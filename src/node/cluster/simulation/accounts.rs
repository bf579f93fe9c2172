//! Runs the accounts of a simulated process, and replicates them to the other nodes. The accounts are derived from
//! facts, which record decisions such as the removal of a user. This module runs the real account store. It also runs
//! the real code of `cluster::mesh` that requests facts and tracks which nodes can store them. It replaces only
//! `mesh::driver`, the task that runs this code in a node.

use std::collections::{BTreeMap, VecDeque};
use std::future::{Future, ready};
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::accounts::UnconfirmedNode;
use chat_protocol::fact::{Author, Change, Fact};
use chat_protocol::peer::{Hello, PeerFrame};
use chat_protocol::presence::{PresenceChanges, PresencePlace};
use chat_protocol::stats::NodeInfo;
use chat_protocol::time::SteadyTime;
use chat_protocol::{Origin, Ts, VersionVector};
use tokio::sync::oneshot;

use crate::accounts::account_store::{AccountStore, DecideError, FactLog};
use crate::cluster::common::fact_sync::{self, FACTS_READ};
use crate::cluster::common::known_nodes::KnownNodes;
use crate::cluster::common::soft_sync::BeatTimer;
use crate::cluster::replication::LinkId;
use crate::replicator::{
    KnownNames, Later, PeerSearch, PeerState, Readiness, Replicator, Surroundings, Typist, Verdict,
    survey, writers_of,
};
use crate::store::provenance::Provenance;
use crate::store::{Clock, Committed, ManualClock, StoreError, WriteReceipt};

/// Time between two calls of `AccountProcess::tick`.
const TICK_INTERVAL: Duration = Duration::from_millis(50);

/// Account facts to write to the disk.
pub struct FactWrite {
    pub facts: Vec<Arc<Fact>>,
    /// True if this node has made the facts, false if a peer has sent them.
    pub is_own: bool,
    pub reply: oneshot::Sender<Result<bool, StoreError>>,
}

/// Queues the account facts that the account store writes, until the simulated disk takes them.
#[derive(Clone)]
pub struct FactWrites {
    /// The origin that this node's new facts carry. It changes when the node starts a new log.
    origin: Arc<Mutex<Origin>>,
    queue: Arc<Mutex<VecDeque<FactWrite>>>,
}

/// The other nodes that the simulated process knows.
struct Peers {
    nodes: Mutex<KnownNodes>,
    clock: Arc<ManualClock>,
}

/// The result of an operation of the account store.
enum Finished {
    Decided(Result<Arc<Fact>, DecideError>),
    Taken {
        link: LinkId,
        more: bool,
        result: Result<bool, StoreError>,
    },
}

/// Something that the simulation has to handle for a node's accounts, for example a frame to send to another node.
pub enum AccountOutput {
    Send {
        to: LinkId,
        frame: PeerFrame,
    },
    /// The node has lost account facts that it created itself, so it must start a new log.
    FactsLost,
    /// The node has stored this fact, and confirms it to the user who requested it.
    Confirmed(Arc<Fact>),
    Refused(DecideError),
}

/// The part of a simulated node's process that is responsible for the accounts.
pub struct AccountProcess {
    pub store: Arc<AccountStore>,
    pub writes: FactWrites,
    peers: Peers,
    /// The open links, with the names of the other nodes' logs.
    links: BTreeMap<LinkId, Origin>,
    /// The operations of the account store that have not finished.
    running: Vec<Pin<Box<dyn Future<Output = Finished>>>>,
    output: Vec<AccountOutput>,
    beat_timer: BeatTimer,
    next_tick: SteadyTime,
    /// True if this node has new account facts, and has not told its peers yet.
    has_news: bool,
    pub readiness: Readiness,
    /// The state that the node reports to other nodes.
    pub state: PeerState,
}

impl FactWrites {
    pub fn new(origin: Origin) -> FactWrites {
        FactWrites {
            origin: Arc::new(Mutex::new(origin)),
            queue: Arc::default(),
        }
    }

    pub fn set_origin(&self, origin: Origin) {
        *lock(&self.origin) = origin;
    }

    pub fn is_empty(&self) -> bool {
        lock(&self.queue).is_empty()
    }

    pub fn take_all(&self) -> VecDeque<FactWrite> {
        std::mem::take(&mut *lock(&self.queue))
    }

    async fn write(&self, facts: Vec<Arc<Fact>>, is_own: bool) -> Result<bool, StoreError> {
        let (reply, answer) = oneshot::channel();
        lock(&self.queue).push_back(FactWrite {
            facts,
            is_own,
            reply,
        });
        answer.await.unwrap_or(Err(StoreError::Closed))
    }
}

impl FactLog for FactWrites {
    fn origin(&self) -> Origin {
        lock(&self.origin).clone()
    }

    async fn store_own_fact(&self, fact: Arc<Fact>) -> Result<bool, StoreError> {
        self.write(vec![fact], true).await
    }

    async fn store_facts(&self, facts: Vec<Arc<Fact>>) -> Result<(), StoreError> {
        self.write(facts, false).await.map(|_| ())
    }
}

impl Replicator for Peers {
    fn committed(&self, _: &[Committed]) {}

    fn copies(&self, _: &WriteReceipt) -> Later<u32> {
        Box::pin(ready(1))
    }

    fn presence(&self, _: PresenceChanges) {}

    fn typing(&self, _: Typist) {}

    fn nodes(&self) -> Vec<NodeInfo> {
        lock(&self.nodes).infos()
    }

    fn has_facts_of_peers(&self, held: &VersionVector) -> Option<bool> {
        lock(&self.nodes).has_facts_of_peers(held)
    }

    fn forget_node(&self, name: &str) -> bool {
        lock(&self.nodes).forget(name)
    }

    fn nodes_missing_facts(&self, held: &VersionVector) -> Vec<UnconfirmedNode> {
        lock(&self.nodes).missing_facts(held, self.clock.now())
    }

    fn stop(&self) -> Later<()> {
        Box::pin(ready(()))
    }
}

impl AccountProcess {
    /// Starts the account store with `stored`, the facts that were on the disk. `nodes` lists the other nodes that this
    /// node knew before it restarted.
    pub fn start(
        stored: Vec<Arc<Fact>>,
        origin: Origin,
        nodes: KnownNodes,
        clock: Arc<ManualClock>,
        provenance: Provenance,
    ) -> AccountProcess {
        let store = Arc::new(AccountStore::new(stored));
        AccountProcess {
            store,
            writes: FactWrites::new(origin),
            peers: Peers {
                nodes: Mutex::new(nodes),
                clock,
            },
            links: BTreeMap::new(),
            running: Vec::new(),
            output: Vec::new(),
            beat_timer: BeatTimer::default(),
            next_tick: SteadyTime::START,
            has_news: false,
            readiness: Readiness::new(provenance),
            state: match provenance {
                Provenance::Own => PeerState::Restarted,
                Provenance::New => PeerState::New,
                Provenance::Restored | Provenance::FromRestored => PeerState::Restored,
            },
        }
    }

    /// Allows sign-ins once this node, which is called `name`, knows enough. `search` is what it has found by dialing, and
    /// `peer_states` are the answers of the linked nodes.
    pub fn catch_up(
        &mut self,
        name: &str,
        uptime: SteadyTime,
        search: PeerSearch,
        peer_states: &[PeerState],
    ) {
        let facts = self.store.held();
        let mut names = KnownNames {
            provenance: self.readiness.provenance,
            ..KnownNames::default()
        };
        if names.provenance != Provenance::Own {
            names.named = writers_of(&facts).filter(|other| other != name).collect();
        }
        let around = Surroundings {
            search: Some(search),
            ..survey(&self.peers, &facts, peer_states, &names)
        };
        match self.readiness.judge(uptime.since_start(), &around) {
            Verdict::Wait(_) => return,
            Verdict::Unconfirmed => {}
            Verdict::Ready => {
                self.readiness.provenance = Provenance::Own;
                self.state = PeerState::Ready;
            }
        }
        self.store.set_current();
    }

    /// Passes the list of known nodes to `look`.
    pub fn look_at_nodes<T>(&self, look: impl FnOnce(&mut KnownNodes) -> T) -> T {
        look(&mut lock(&self.peers.nodes))
    }

    /// Returns the node's time.
    pub fn now(&self) -> Ts {
        self.peers.clock.now()
    }

    /// Returns whether the process is still storing account facts.
    pub fn is_busy(&self) -> bool {
        !self.running.is_empty()
    }

    /// Creates an account fact, for example the removal of a user from the chat.
    pub fn decide(&mut self, by: Author, changes: Vec<Change>) {
        let store = Arc::clone(&self.store);
        let writes = self.writes.clone();
        let now = self.now();
        self.running.push(Box::pin(async move {
            Finished::Decided(store.decide(&writes, now, by, "", changes).await)
        }));
    }

    pub fn link_up(&mut self, link: LinkId, hello: &Hello) {
        lock(&self.peers.nodes).link_up(link, hello, Arc::default());
        self.links.insert(link, hello.origin.clone());
        self.send(link, self.beat());
    }

    pub fn link_down(&mut self, uptime: SteadyTime, link: LinkId) {
        if let Some(origin) = self.links.remove(&link) {
            lock(&self.peers.nodes).link_down(uptime, link, &origin);
        }
    }

    pub fn receive(&mut self, link: LinkId, frame: PeerFrame) {
        match frame {
            PeerFrame::Beat { facts: theirs, .. } => {
                lock(&self.peers.nodes).set_facts(link, &theirs);
                let held = self.store.held();
                if fact_sync::has_lost_facts(&self.writes.origin(), &held, &theirs) {
                    self.output.push(AccountOutput::FactsLost);
                }
                if let Some(frame) = fact_sync::request_missing(held, &theirs) {
                    self.send(link, frame);
                }
            }
            PeerFrame::FactsAsk { held } => {
                let missing = self.store.missing_from(&held, FACTS_READ);
                if let Some(frame) = fact_sync::facts_frame(missing) {
                    self.send(link, frame);
                }
            }
            PeerFrame::Facts { facts, more } => {
                let store = Arc::clone(&self.store);
                let writes = self.writes.clone();
                self.running.push(Box::pin(async move {
                    let taken = store.take(&writes, facts).await;
                    let result = taken.map(|new| !new.is_empty());
                    Finished::Taken { link, more, result }
                }));
            }
            _ => {}
        }
    }

    /// Continues all operations of the account store, and calls `tick` if it is due. `uptime` is the time since the
    /// start of the process.
    pub fn step(&mut self, uptime: SteadyTime) -> Vec<AccountOutput> {
        let mut context = Context::from_waker(Waker::noop());
        for mut operation in std::mem::take(&mut self.running) {
            match operation.as_mut().poll(&mut context) {
                Poll::Ready(finished) => self.finish(finished),
                Poll::Pending => self.running.push(operation),
            }
        }
        if uptime >= self.next_tick {
            self.next_tick = uptime + TICK_INTERVAL;
            self.tick(uptime);
        }
        std::mem::take(&mut self.output)
    }

    /// Does the periodic work of a real node: tells the peers which facts this node has.
    fn tick(&mut self, uptime: SteadyTime) {
        if self.beat_timer.take_due(uptime, self.has_news) {
            self.has_news = false;
            let links: Vec<LinkId> = self.links.keys().copied().collect();
            for link in links {
                self.send(link, self.beat());
            }
            let mut nodes = lock(&self.peers.nodes);
            nodes.update_seen(self.peers.clock.now());
            nodes.refresh(uptime, |_| None);
        }
    }

    fn finish(&mut self, finished: Finished) {
        match finished {
            Finished::Decided(Ok(fact)) => {
                self.has_news = true;
                self.output.push(AccountOutput::Confirmed(fact));
            }
            Finished::Decided(Err(error)) => self.output.push(AccountOutput::Refused(error)),
            Finished::Taken { link, more, result } => {
                let has_new = result.unwrap_or(false);
                self.has_news |= has_new;
                let next = fact_sync::request_next(self.store.held(), has_new, more);
                if let Some(frame) = next {
                    self.send(link, frame);
                }
            }
        }
    }

    fn beat(&self) -> PeerFrame {
        PeerFrame::Beat {
            presence: PresencePlace::default(),
            soft: 0,
            facts: self.store.held(),
            public_url: None,
        }
    }

    fn send(&mut self, to: LinkId, frame: PeerFrame) {
        self.output.push(AccountOutput::Send { to, frame });
    }
}
