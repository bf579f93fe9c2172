//! Implements [`Replicator`] for NATS. It queues the node's events and presence for the tasks that talk to NATS, and
//! tells the node which other nodes are up and what they have stored.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::VersionVector;
use chat_protocol::accounts::UnconfirmedNode;
use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::presence::PresenceChanges;
use chat_protocol::public_url::PublicUrl;
use chat_protocol::soft::SoftRow;
use chat_protocol::stats::{NodeFigures, NodeInfo, PeerFigures};
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::broker::Broker;
use super::driver::NodeInput;
use super::holdings::Holdings;
use super::parts::EngineParts;
use super::publisher::OwnCommit;
use crate::clock::NodeClock;
use crate::cluster::common::figures::collect_figures;
use crate::cluster::common::known_nodes::KnownNodes;
use crate::replicator::{Later, Replicator, Typist};
use crate::store::{Clock, Committed, WriteReceipt};

/// Time that the other nodes have to answer a starting node's first heartbeat. Nobody knows how many there are.
const GREETINGS_WAIT: Duration = Duration::from_millis(150);

pub struct NatsReplicator {
    commits: mpsc::Sender<OwnCommit>,
    inputs: mpsc::Sender<NodeInput>,
    pub(super) soft_changed: Arc<AtomicBool>,
    broker: Broker,
    holdings: Arc<Holdings>,
    nodes: Arc<Mutex<KnownNodes>>,
    clock: Arc<NodeClock>,
    pub(super) stop: CancellationToken,
    tasks: TaskTracker,
}

impl NatsReplicator {
    pub fn new(
        parts: &EngineParts,
        commits: mpsc::Sender<OwnCommit>,
        inputs: mpsc::Sender<NodeInput>,
    ) -> NatsReplicator {
        NatsReplicator {
            commits,
            inputs,
            soft_changed: Arc::default(),
            broker: parts.broker.clone(),
            holdings: Arc::clone(&parts.holdings),
            nodes: Arc::clone(&parts.nodes),
            clock: Arc::clone(parts.node.clock()),
            stop: CancellationToken::new(),
            tasks: parts.tasks.clone(),
        }
    }
}

impl Replicator for NatsReplicator {
    fn committed(&self, events: &[Committed]) {
        let own = events.iter().filter(|committed| committed.local);
        if let Some(last) = own.clone().next_back() {
            let _ = self.commits.try_send(OwnCommit {
                events: own.map(|committed| Arc::clone(&committed.event)).collect(),
                received_at: last.received_at,
            });
        }
    }

    fn copies(&self, placed: &WriteReceipt) -> Later<u32> {
        let origin = placed.place.origin.clone();
        let seq = placed.place.seq;
        let holdings = Arc::clone(&self.holdings);
        // Nobody is asked to confirm a repeated event, so nobody is slow if no confirmation comes.
        let is_asked = !placed.repeated;
        Box::pin(async move { holdings.wait_for_copies(&origin, seq, is_asked).await })
    }

    fn presence(&self, changes: PresenceChanges) {
        let _ = self.inputs.try_send(NodeInput::Presence(changes));
    }

    fn typing(&self, typing: Typist) {
        let _ = self.inputs.try_send(NodeInput::Typing(typing));
    }

    fn soft_written(&self, rows: &[SoftRow]) {
        let _ = self.inputs.try_send(NodeInput::SoftRows(rows.to_vec()));
    }

    fn soft_changed(&self) {
        self.soft_changed.store(true, Ordering::Release);
    }

    fn nodes(&self) -> Vec<NodeInfo> {
        lock(&self.nodes).infos()
    }

    fn peers(&self) -> Vec<PeerFigures> {
        lock(&self.nodes).figures()
    }

    fn alarms(&self) -> Vec<Alarm> {
        let mut alarms = self.broker.alarms();
        if self.holdings.are_all_slow() {
            let text = "no other node confirms this node's messages in time: they are acknowledged with one copy";
            alarms.push(Alarm::new(AlarmKind::NoSecondCopy, text));
        }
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
        collect_figures(|reply| {
            self.inputs
                .try_send(NodeInput::Figures { node, reply })
                .is_ok()
        })
    }

    fn first_contact(&self) -> Later<()> {
        let wait = GREETINGS_WAIT * u32::from(self.broker.is_connected());
        Box::pin(tokio::time::sleep(wait))
    }

    fn stop(&self) -> Later<()> {
        let tasks = self.tasks.clone();
        self.stop.cancel();
        tasks.close();
        Box::pin(async move { tasks.wait().await })
    }
}
