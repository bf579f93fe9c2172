//! A second engine, for tests. (An engine is the part of a node that connects it with the other nodes. The engine of
//! the product is the mesh.) This engine connects the nodes of one process in memory, and shares no code with the mesh.
//!
//! All nodes of a process use the same engine. It puts each node's updates into the queues of the other nodes. It sends
//! nothing over a network and keeps no log. A node that has missed updates or has just started polls the other nodes
//! and reads the missing events from their stores. To test the nodes, the engine delivers some batches of events twice,
//! and delivers some batches out of order.

mod fault;
mod poller;
mod replicator;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use chat::node::replicator::{Engine, EngineError, NodeHandle, Replicator, Typist};
use chat::node::{Config, Node, StartError, Tuning};
use chat::protocol::presence::{PresenceChanges, PresenceSnapshot};
use chat::protocol::{Event, Origin, Ts};
use chat_common::timers::{Timer, Timers};
use tokio::sync::{mpsc, watch};

pub use self::fault::Fault;
use self::replicator::InMemoryReplicator;
use super::harness::EngineUnderTest;

/// Maximum number of updates in a node's queue. When the queue is full, the engine drops updates, and the node fetches
/// them by polling.
const QUEUE_MAX: usize = 256;

/// An engine for tests that connects the nodes of one process in memory. Clones share the same state.
#[derive(Clone)]
pub struct InMemoryEngine(Arc<Shared>);

struct Shared {
    state: Mutex<EngineState>,
    /// Wakes the tasks that wait until enough nodes have stored an event. They check again whenever a store or a link
    /// has changed.
    store_changed: watch::Sender<()>,
    /// Counts the batches of events that the engine has sent to nodes. The count determines which batches arrive late
    /// or twice.
    batches: AtomicU64,
    fault: Option<Fault>,
}

#[derive(Default)]
struct EngineState {
    nodes: BTreeMap<String, NodeEntry>,
    extra_copies_wait: Duration,
    /// The pairs of nodes whose link is cut. Each pair is sorted by name.
    cut_links: BTreeSet<(String, String)>,
}

/// The engine's record of a node. The entry exists until the node stops, also while the node is cut off.
struct NodeEntry {
    node: NodeHandle,
    queue: mpsc::Sender<Update>,
    started: Ts,
    /// Updates that the engine delivers only after the next update, to test that the node copes with reordered updates.
    delayed: Vec<Update>,
}

/// An update in a node's queue.
#[derive(Clone)]
enum Update {
    Events(Vec<Arc<Event>>),
    Presence(Origin, PresenceChanges),
    Typing(Typist),
}

struct ReachableNode {
    name: String,
    node: NodeHandle,
}

impl InMemoryEngine {
    /// Returns an engine that breaks a rule on purpose, to prove that the tests of engines notice it.
    pub fn broken(fault: Fault) -> InMemoryEngine {
        InMemoryEngine::new(Some(fault))
    }

    fn new(fault: Option<Fault>) -> InMemoryEngine {
        InMemoryEngine(Arc::new(Shared {
            state: Mutex::default(),
            store_changed: watch::Sender::new(()),
            batches: AtomicU64::new(0),
            fault,
        }))
    }

    fn has_fault(&self, fault: Fault) -> bool {
        self.0.fault == Some(fault)
    }

    fn state(&self) -> MutexGuard<'_, EngineState> {
        self.0.state.lock().unwrap()
    }

    /// Returns the nodes that are linked with the node named `me`.
    fn reachable_nodes(&self, me: &str) -> Vec<ReachableNode> {
        let state = self.state();
        let others = state
            .nodes
            .iter()
            .filter(|(name, _)| state.can_reach(me, name));
        let present = |(name, entry): (&String, &NodeEntry)| ReachableNode {
            name: name.clone(),
            node: entry.node.clone(),
        };
        others.map(present).collect()
    }

    /// Puts an update into the queues of all nodes linked with the sender, whose name is `me`. Never blocks, because
    /// callers hold locks.
    fn broadcast(&self, me: &str, update: &Update) {
        let mut state = self.state();
        let names = state.nodes.keys().filter(|name| state.can_reach(me, name));
        let names: Vec<String> = names.cloned().collect();
        for name in names {
            let way = self.next_delivery(update);
            let Some(entry) = state.nodes.get_mut(&name) else {
                continue;
            };
            if way == Delivery::Delayed {
                entry.delayed.push(update.clone());
                continue;
            }
            let times = if way == Delivery::Twice { 2 } else { 1 };
            let late = std::mem::take(&mut entry.delayed);
            for update in std::iter::repeat_n(update, times).chain(&late) {
                // If the queue is full, the node finds the update by polling.
                let _ = entry.queue.try_send(update.clone());
            }
        }
    }

    /// Returns how to deliver an update. Of every five batches of events, one is delayed and one is delivered twice, so
    /// that each scenario exercises both cases.
    fn next_delivery(&self, update: &Update) -> Delivery {
        match update {
            Update::Events(_) => match self.0.batches.fetch_add(1, Ordering::Relaxed) % 5 {
                1 => Delivery::Delayed,
                3 => Delivery::Twice,
                _ => Delivery::Once,
            },
            Update::Presence(..) | Update::Typing(_) => Delivery::Once,
        }
    }

    /// Must be called when a store or a link has changed. Wakes the tasks that wait until enough nodes have stored an
    /// event.
    fn notify_store_changed(&self) {
        self.0.store_changed.send_replace(());
    }

    fn leave(&self, me: &str, origin: &Origin) {
        if self.has_fault(Fault::AnnouncesStops) {
            for other in self.reachable_nodes(me) {
                other
                    .node
                    .everybody_there(origin, PresenceSnapshot::default());
            }
        }
        if !self.has_fault(Fault::NeverLeaves) {
            self.state().nodes.remove(me);
            self.notify_store_changed();
        }
    }
}

/// How the engine delivers a batch of events.
#[derive(PartialEq)]
enum Delivery {
    Once,
    Twice,
    /// The engine holds this batch back until it has delivered the next one.
    Delayed,
}

impl Default for InMemoryEngine {
    fn default() -> InMemoryEngine {
        InMemoryEngine::new(None)
    }
}

impl Engine for InMemoryEngine {
    async fn start(self, node: NodeHandle) -> Result<Arc<dyn Replicator>, EngineError> {
        let name = node.name().to_owned();
        let (queue, waiting) = mpsc::channel(QUEUE_MAX);
        {
            let nodes = &mut self.state().nodes;
            if nodes.contains_key(&name) {
                return Err(EngineError::new(format!(
                    "somebody called {name} sits in the hall already:\nname another with --name"
                )));
            }
            let entry = NodeEntry {
                started: node.clock().own(),
                node: node.clone(),
                queue,
                delayed: Vec::new(),
            };
            nodes.insert(name.clone(), entry);
        }
        Ok(Arc::new(InMemoryReplicator::start(
            self, name, node, waiting,
        )))
    }
}

impl EngineUnderTest for InMemoryEngine {
    async fn start(
        &self,
        config: Config,
        tuning: Tuning,
        timers: Timers,
        _: &[&Node],
    ) -> Result<Node, StartError> {
        self.state().extra_copies_wait = timers.get(Timer("extra-copies-wait", Duration::ZERO));
        Node::start_with(config, tuning, self.clone()).await
    }

    /// Tries to start a second node with the same name, which the engine refuses.
    async fn refused(&self, config: Config, other: &Node) -> Result<Node, StartError> {
        let name = other.name.clone();
        EngineUnderTest::start(
            self,
            Config { name, ..config },
            Tuning::default(),
            Timers::default(),
            &[],
        )
        .await
    }

    fn cut(&self, one: &Node, other: &Node) {
        self.state()
            .cut_links
            .insert(sorted_pair(&one.name, &other.name));
        self.notify_store_changed();
    }

    fn heal(&self, one: &Node, other: &Node) {
        self.state()
            .cut_links
            .remove(&sorted_pair(&one.name, &other.name));
        self.notify_store_changed();
    }
}

impl EngineState {
    fn can_reach(&self, one: &str, other: &str) -> bool {
        one != other
            && self.nodes.contains_key(one)
            && !self.cut_links.contains(&sorted_pair(one, other))
    }
}

fn sorted_pair(one: &str, other: &str) -> (String, String) {
    let (first, second) = if one < other {
        (one, other)
    } else {
        (other, one)
    };
    (first.to_owned(), second.to_owned())
}
