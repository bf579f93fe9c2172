//! The replicator: the part of the in-memory engine that a node calls.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use chat::node::replicator::{COPIES_WAIT_MAX, Later, NodeHandle, Replicator, Typist};
use chat::node::store::{Committed, WriteReceipt};
use chat::protocol::presence::PresenceChanges;
use chat::protocol::stats::{NodeFigures, NodeInfo, PeerFigures};
use chat::protocol::{Alarm, AlarmKind};
use chat::protocol::{Event, Origin, Seq};
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::poller::Poller;
use super::{Fault, InMemoryEngine, NodeEntry, Update};

/// The replicator of one node. It holds no handle of the node, so that the node's memory is freed when the node stops.
pub(super) struct InMemoryReplicator {
    engine: InMemoryEngine,
    name: String,
    origin: Origin,
    copies_wanted: u32,
    /// The number of events to which [`Fault::Renumbers`] has given a new sequence number.
    numbered: AtomicU64,
    stop: CancellationToken,
    tasks: TaskTracker,
}

impl InMemoryReplicator {
    pub(super) fn start(
        engine: InMemoryEngine,
        name: String,
        node: NodeHandle,
        waiting: mpsc::Receiver<Update>,
    ) -> InMemoryReplicator {
        let stop = CancellationToken::new();
        let tasks = TaskTracker::new();
        let origin = node.origin();
        let copies_wanted = node.copies_wanted();
        let poller = Poller::new(engine.clone(), name.clone(), node);
        tasks.spawn(poller.run(waiting, stop.clone()));
        InMemoryReplicator {
            engine,
            name,
            origin,
            copies_wanted,
            numbered: AtomicU64::new(0),
            stop,
            tasks,
        }
    }

    /// Returns copies of this node's own events with another origin and new sequence numbers, for [`Fault::Renumbers`].
    /// An engine that uses a message broker might make this mistake.
    fn renumbered(&self, events: &[Committed]) -> Vec<Arc<Event>> {
        let own = events.iter().filter(|committed| committed.local);
        let renumbered = own.map(|committed| {
            let origin = Origin::parse(&format!("a-hall-{}", self.name)).unwrap();
            let seq = self.numbered.fetch_add(1, Ordering::Relaxed) + 1;
            let event = Event::clone(&committed.event);
            Arc::new(Event {
                origin,
                seq,
                ..event
            })
        });
        renumbered.collect()
    }

    /// Calls `look` for each other node, with its name, its entry and whether it is reachable. Returns the results.
    fn map_others<T>(&self, look: impl Fn(&str, &NodeEntry, bool) -> T) -> Vec<T> {
        let state = self.engine.state();
        let others = state.nodes.iter().filter(|(name, _)| **name != self.name);
        let others = others.map(|(name, entry)| {
            let up = state.can_reach(&self.name, name) || self.engine.has_fault(Fault::AllAreUp);
            look(name, entry, up)
        });
        others.collect()
    }
}

/// Returns how many nodes have the event, including this one, and how many reachable nodes lack the event.
fn count_copies(engine: &InMemoryEngine, me: &str, origin: &Origin, seq: Seq) -> (u32, u32) {
    let present = engine.reachable_nodes(me);
    let has = |node: &NodeHandle| {
        node.held().covers(origin, seq) || engine.has_fault(Fault::ConfirmsBeforeCommit)
    };
    let have = present.iter().filter(|other| has(&other.node)).count() as u32;
    (1 + have, present.len() as u32 - have)
}

impl Replicator for InMemoryReplicator {
    fn committed(&self, events: &[Committed]) {
        let events = if self.engine.has_fault(Fault::Renumbers) {
            self.renumbered(events)
        } else {
            let own_only = self.engine.has_fault(Fault::ForwardsOwnOnly);
            let told = events.iter().filter(|c| c.local || !own_only);
            told.map(|c| Arc::clone(&c.event)).collect()
        };
        self.engine.broadcast(&self.name, &Update::Events(events));
    }

    fn copies(&self, placed: &WriteReceipt) -> Later<u32> {
        let engine = self.engine.clone();
        let me = self.name.clone();
        let wanted = self.copies_wanted;
        let origin = placed.place.origin.clone();
        let seq = placed.place.seq;
        let mut store_changed = engine.0.store_changed.subscribe();
        Box::pin(async move {
            if engine.has_fault(Fault::NeverConfirms) {
                return 1;
            }
            let enough = async {
                loop {
                    let (have, may_come) = count_copies(&engine, &me, &origin, seq);
                    let alone = have == 1 && may_come == 0;
                    let waits = alone && engine.has_fault(Fault::WaitsForever);
                    if have >= wanted.min(have + may_come) && !waits {
                        return have;
                    }
                    // The wait cannot fail, because the channel's sender lives as long as this engine.
                    let _ = store_changed.changed().await;
                }
            };
            let time_max = if engine.has_fault(Fault::WaitsForever) {
                COPIES_WAIT_MAX * 20
            } else {
                COPIES_WAIT_MAX + engine.state().extra_copies_wait
            };
            match timeout(time_max, enough).await {
                Ok(have) => have,
                Err(_) => count_copies(&engine, &me, &origin, seq).0,
            }
        })
    }

    fn presence(&self, changes: PresenceChanges) {
        if !self.engine.has_fault(Fault::ForgetsPresence) {
            let update = Update::Presence(self.origin.clone(), changes);
            self.engine.broadcast(&self.name, &update);
        }
    }

    fn typing(&self, typing: Typist) {
        if !self.engine.has_fault(Fault::ForgetsTyping) {
            self.engine.broadcast(&self.name, &Update::Typing(typing));
        }
    }

    /// The node calls this function when its rooms, names or read markers have changed. Other nodes notice the change
    /// at their next poll, so there is nothing to do.
    fn soft_changed(&self) {}

    fn nodes(&self) -> Vec<NodeInfo> {
        self.map_others(|name, entry, up| NodeInfo {
            name: name.to_owned(),
            address: entry.node.client_address().to_string(),
            up,
            rtt_us: None,
            down_s: None,
        })
    }

    fn peers(&self) -> Vec<PeerFigures> {
        self.map_others(|name, entry, up| PeerFigures {
            name: name.to_owned(),
            address: "the hall".to_owned(),
            up,
            heard: up,
            server: entry.node.server().to_owned(),
            started: entry.started,
            ..PeerFigures::default()
        })
    }

    fn alarms(&self) -> Vec<Alarm> {
        let alarms = self.map_others(|name, _, up| {
            let quiet = up || self.engine.has_fault(Fault::NoAlarms);
            let text = format!("{name} sits in the hall and is not heard");
            (!quiet).then(|| Alarm::new(AlarmKind::NoLink, text).about(name))
        });
        alarms.into_iter().flatten().collect()
    }

    fn figures(&self, node: Option<&str>) -> Later<Vec<NodeFigures>> {
        let engine = self.engine.clone();
        let me = self.name.clone();
        let wanted = node.map(str::to_owned);
        Box::pin(async move {
            if engine.has_fault(Fault::ForgetsFigures) {
                return Vec::new();
            }
            let present = engine.reachable_nodes(&me).into_iter();
            let asked =
                present.filter(|other| wanted.as_ref().is_none_or(|name| *name == other.name));
            asked.map(|other| other.node.figures()).collect()
        })
    }

    fn stop(&self) -> Later<()> {
        let engine = self.engine.clone();
        let me = self.name.clone();
        let origin = self.origin.clone();
        let stop = self.stop.clone();
        let tasks = self.tasks.clone();
        Box::pin(async move {
            engine.leave(&me, &origin);
            stop.cancel();
            tasks.close();
            tasks.wait().await;
        })
    }
}
