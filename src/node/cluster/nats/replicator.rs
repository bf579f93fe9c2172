//! The node's side of the engine: it queues the node's data for the engine's tasks, and reports what they know.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::broker::Broker;
use super::driver::NodeInput;
use super::holdings::{CountedEvent, Holdings};
use super::parts::{EngineParts, StreamState};
use super::publisher::{OwnCommit, is_old};
use super::subjects::STREAM;
use crate::node::clock::NodeClock;
use crate::node::cluster::common::figures::collect_figures;
use crate::node::cluster::common::known_nodes::KnownNodes;
use crate::node::lock::lock;
use crate::node::replicator::{Later, Replicator, Typist};
use crate::node::store::{Clock, Committed, WriteReceipt};
use crate::protocol::VersionVector;
use crate::protocol::accounts::UnconfirmedNode;
use crate::protocol::presence::PresenceChanges;
use crate::protocol::public_url::PublicUrl;
use crate::protocol::soft::SoftRow;
use crate::protocol::stats::{NodeFigures, NodeInfo, PeerFigures};

/// Time that the other nodes have to answer a starting node's first heartbeat. Nobody knows how many there are.
const GREETINGS_WAIT: Duration = Duration::from_millis(150);

pub struct NatsReplicator {
    commits: mpsc::Sender<OwnCommit>,
    inputs: mpsc::Sender<NodeInput>,
    pub(super) soft_changed: Arc<AtomicBool>,
    broker: Broker,
    stream_state: watch::Receiver<StreamState>,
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
            stream_state: parts.stream_state.clone(),
            holdings: Arc::clone(&parts.holdings),
            nodes: Arc::clone(&parts.nodes),
            clock: Arc::clone(parts.node.clock()),
            stop: CancellationToken::new(),
            tasks: parts.tasks.clone(),
        }
    }

    fn stream_alarms(&self) -> Vec<String> {
        match &*self.stream_state.borrow() {
            Err(problem) => vec![problem.to_string()],
            Ok(_) if self.holdings.is_stream_slow() => vec![format!(
                "the NATS stream {STREAM} does not store this node's messages in time: they are acknowledged without it"
            )],
            Ok(health) => {
                let alarm = |server| {
                    format!(
                        "the NATS server {server}, which has a copy of the stream {STREAM}, does not answer"
                    )
                };
                health.silent_servers.iter().map(alarm).collect()
            }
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
        let event = CountedEvent {
            origin: placed.place.origin.clone(),
            seq: placed.place.seq,
            is_old: placed.repeated && is_old(placed.place.ts, self.clock.now()),
        };
        let holdings = Arc::clone(&self.holdings);
        // The event of a new write is in the current log, even if the publisher has not noticed a change of logs yet.
        let is_own = !placed.repeated || holdings.is_own_log(&event.origin);
        Box::pin(async move { holdings.wait_for_copies(&event, is_own).await })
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

    fn alarms(&self) -> Vec<String> {
        let mut alarms = self.broker.alarms();
        if self.broker.is_connected() {
            alarms.extend(self.stream_alarms());
        }
        alarms.extend(lock(&self.nodes).alarms());
        alarms
    }

    fn nodes_without_facts(&self) -> Vec<String> {
        lock(&self.nodes).without_facts(self.clock.now())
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
