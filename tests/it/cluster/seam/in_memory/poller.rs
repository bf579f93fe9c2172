//! Each node has a task that applies the updates in the node's queue, and polls the other nodes for missed updates.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use chat::node::replicator::NodeHandle;
use chat::protocol::presence::PresencePlace;
use chat::protocol::{Origin, Seq};
use tokio::sync::mpsc;
use tokio::time::{MissedTickBehavior, interval, sleep};
use tokio_util::sync::CancellationToken;

use super::{Fault, InMemoryEngine, ReachableNode, Update};

const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// How long after the events a broken engine delivers the facts. Without a pause, they could still win the race to a
/// reader.
const FACTS_LAG: Duration = Duration::from_secs(2);

/// Maximum number of events per read from another node's store.
const EVENTS_MAX: usize = 500;

/// Maximum number of bytes per read of events.
const EVENT_BYTES_MAX: usize = 1024 * 1024;

/// Maximum number of rows of soft state (rooms, names and read markers) per read.
const ROWS_MAX: usize = 100;

/// Maximum number of facts (decisions about people) per read.
const FACTS_MAX: usize = 100;

pub(super) struct Poller {
    engine: InMemoryEngine,
    name: String,
    node: NodeHandle,
    /// The origins (names of the logs) of the nodes that were reachable at the last poll.
    known_origins: BTreeSet<Origin>,
    /// For each other node, keyed by its origin: the revision up to which this node has copied that node's soft state
    /// (rooms, names and read markers).
    soft: BTreeMap<Origin, u64>,
}

impl Poller {
    pub(super) fn new(engine: InMemoryEngine, name: String, node: NodeHandle) -> Poller {
        Poller {
            engine,
            name,
            node,
            known_origins: BTreeSet::new(),
            soft: BTreeMap::new(),
        }
    }

    /// Applies updates from the queue and polls the other nodes, until `stop` is cancelled.
    pub(super) async fn run(
        mut self,
        mut updates: mpsc::Receiver<Update>,
        stop: CancellationToken,
    ) {
        let mut poll_timer = interval(POLL_INTERVAL);
        poll_timer.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                () = stop.cancelled() => return,
                Some(update) = updates.recv() => self.apply(update).await,
                _ = poll_timer.tick() => self.poll_nodes(&updates).await,
            }
        }
    }

    async fn apply(&mut self, update: Update) {
        if !self.engine.has_fault(Fault::DeliversFactsLast) {
            for other in self.engine.reachable_nodes(&self.name) {
                self.pull_facts(&other).await;
            }
        }
        match update {
            // If the store cannot accept these events, for example because earlier ones are missing, the next poll
            // fetches them.
            Update::Events(events) => {
                if self.node.ingest(events).await.is_ok() {
                    self.engine.notify_store_changed();
                }
            }
            // If an earlier presence update is missing, the next poll notices the gap and fetches the sending node's
            // complete list of users.
            Update::Presence(origin, changes) => {
                let _missed = self.node.came_and_went(&origin, changes);
            }
            Update::Typing(typist) => self.node.show_typing(&typist),
        }
    }

    async fn poll_nodes(&mut self, updates: &mpsc::Receiver<Update>) {
        let present = self.engine.reachable_nodes(&self.name);
        let origins: BTreeSet<Origin> = present.iter().map(|other| other.node.origin()).collect();
        for gone in self.known_origins.difference(&origins) {
            self.node.lost(gone);
        }
        if self.engine.has_fault(Fault::KeepsGoneNodes) {
            for gone in &self.known_origins {
                self.node.heard(gone, None);
            }
            self.known_origins.extend(origins);
        } else {
            self.known_origins = origins;
        }
        for other in present {
            let has_facts_last = self.engine.has_fault(Fault::DeliversFactsLast);
            if !has_facts_last {
                self.pull_facts(&other).await;
            }
            self.compare_clocks(&other);
            // The complete list must not overtake the updates, because only they say why a user has left.
            if updates.is_empty() {
                self.pull_presence(&other);
            }
            self.pull_events(&other).await;
            self.pull_soft_state(&other).await;
            if has_facts_last && self.lacks_facts_of(&other) {
                sleep(FACTS_LAG).await;
                self.pull_facts(&other).await;
            }
        }
    }

    fn lacks_facts_of(&self, other: &ReachableNode) -> bool {
        let held = self.node.facts_held();
        !other.node.facts_missing_from(&held, 1).is_empty()
    }

    /// Copies the other node's facts (decisions about people) that this node lacks.
    async fn pull_facts(&self, other: &ReachableNode) {
        loop {
            let held = self.node.facts_held();
            let missing = other.node.facts_missing_from(&held, FACTS_MAX);
            // If the store cannot write the facts, the next poll tries again.
            if missing.is_empty() || !matches!(self.node.take_facts(missing).await, Ok(true)) {
                return;
            }
        }
    }

    fn compare_clocks(&self, other: &ReachableNode) {
        let clock = self.node.clock();
        let ahead_us = other.node.clock().own().offset_us(clock.own());
        clock.record_offset(&other.name, ahead_us);
        clock.keep();
    }

    fn pull_presence(&self, other: &ReachableNode) {
        let origin = other.node.origin();
        let mut place = other.node.place();
        if self.engine.has_fault(Fault::ForgetsPresence) {
            place = PresencePlace { number: 0, ..place };
        }
        if self.node.heard(&origin, Some(place)) && !self.engine.has_fault(Fault::ForgetsPresence) {
            for part in other.node.everybody_here() {
                self.node.everybody_there(&origin, part);
            }
        }
    }

    async fn pull_events(&self, other: &ReachableNode) {
        if self.engine.has_fault(Fault::ForgetsCatchUp) {
            return;
        }
        let mut theirs = other.node.held();
        let ours = self.node.held();
        if self.engine.has_fault(Fault::ForwardsOwnOnly) {
            let own = other.node.origin();
            theirs = [(own.clone(), theirs.get(&own))].into_iter().collect();
        }
        for (origin, seq) in theirs
            .iter()
            .filter(|(origin, seq)| !ours.covers(origin, *seq))
        {
            if *origin == self.node.origin() {
                // Our disk was restored from an old copy: the other node holds events from our own log that we lack. So
                // the next sequence numbers of that log are already in use, and we must write our next events to a new
                // log, with a new origin.
                let _ = self.node.begin_new_origin().await;
            }
            self.pull_log(other, origin, ours.get(origin), seq).await;
        }
    }

    /// Copies from the other node's store the events of one log that this node lacks.
    async fn pull_log(&self, other: &ReachableNode, origin: &Origin, mut held: Seq, up_to: Seq) {
        while held < up_to {
            let read = other
                .node
                .events_after(origin, held, EVENTS_MAX, EVENT_BYTES_MAX);
            // If the store cannot read or write the events, the next poll tries again.
            let Ok(events) = read.await else { return };
            let Ok(taken) = self.node.ingest(events).await else {
                return;
            };
            self.engine.notify_store_changed();
            let reached = taken.held.get(origin);
            if reached <= held {
                return;
            }
            held = reached;
        }
    }

    async fn pull_soft_state(&mut self, other: &ReachableNode) {
        if self.engine.has_fault(Fault::ForgetsSoftState) {
            return;
        }
        let taken = self.soft.entry(other.node.origin()).or_default();
        while *taken < other.node.soft_rev() {
            let Ok(page) = other.node.soft_since(*taken, ROWS_MAX).await else {
                return;
            };
            if page.rev <= *taken || self.node.take_soft(page.rows).await.is_err() {
                return;
            }
            *taken = page.rev;
        }
    }
}
