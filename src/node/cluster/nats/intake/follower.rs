//! The task that stores the events of one log in order. It takes them from three sources: live batches; the stream, if
//! there is a gap; and another node, if the stream does not have them.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::sync::{Notify, OwnedSemaphorePermit, oneshot};
use tokio::time::{sleep, timeout};

use super::{FollowedLog, Intake};
use crate::node::cluster::nats::batch::EventBatch;
use crate::node::cluster::nats::parts::EngineParts;
use crate::node::cluster::nats::stream::{StreamProblem, StreamReader};
use crate::node::cluster::replication::limits::{BATCH_EVENTS_MAX, REFUSED_PAUSE};
use crate::node::lock::lock;
use crate::protocol::peer::PeerFrame;
use crate::protocol::{Event, Origin, Seq, VersionVector};

/// An announcement of events can overtake the events. So the task waits this long for a live batch before it fetches.
const LIVE_WAIT: Duration = Duration::from_millis(200);

/// Time that a peer has to answer a request for events. Then the task asks the next one.
const PULL_TIMEOUT: Duration = Duration::from_secs(2);

/// Interval at which a waiting task checks whether the facts for its events have arrived.
const FACTS_POLL_INTERVAL: Duration = Duration::from_millis(5);

/// Longest wait for facts that a linked node has. Then the events are stored without them, as in the mesh.
const FACTS_WAIT_MAX: Duration = Duration::from_secs(5);

/// Longest wait for facts that no linked node has. Their node is down, and may never return.
const MISSING_FACTS_WAIT_MAX: Duration = Duration::from_secs(60 * 60);

/// After this many checks for facts in vain, the task logs why it waits, lets other logs fetch, and checks less often.
const FACTS_POLLS_QUICK: u32 = 1000;

pub struct LogFollower {
    intake: Arc<Intake>,
    parts: Arc<EngineParts>,
    origin: Origin,
    arrived: Arc<Notify>,
    /// The facts for which the task has given up waiting.
    lost_facts: VersionVector,
    /// Chooses the peer to ask. It begins at a different number on each node, and grows when a peer does not answer.
    peer_turn: usize,
    /// Held while the task fetches events.
    fetch_turn: Option<OwnedSemaphorePermit>,
}

/// The store could not take the events.
struct StoreRefused;

impl LogFollower {
    pub fn new(intake: Arc<Intake>, origin: Origin, arrived: Arc<Notify>) -> LogFollower {
        let parts = Arc::clone(&intake.parts);
        LogFollower {
            peer_turn: usize::from(parts.id.0 as u16),
            intake,
            parts,
            origin,
            arrived,
            lost_facts: VersionVector::new(),
            fetch_turn: None,
        }
    }

    /// Runs until the store has all known events of the log, and no live batch has come for a moment.
    pub async fn run(mut self) {
        loop {
            let is_quiet = timeout(LIVE_WAIT, self.arrived.notified()).await.is_err();
            if is_quiet && self.end_if_done() {
                return;
            }
            if self.store_next(is_quiet).await.is_err() {
                sleep(REFUSED_PAUSE).await;
            }
        }
    }

    async fn store_next(&mut self, is_quiet: bool) -> Result<(), StoreRefused> {
        let live = self.with_log(|log| {
            log.live_bytes = 0;
            std::mem::take(&mut log.live)
        });
        let (batches, _space): (Vec<EventBatch>, Vec<_>) = live.into_iter().unzip();
        let last = batches.iter().map(EventBatch::last).max().unwrap_or(0);
        self.store_batches(&batches).await?;
        if is_quiet || self.held() < last {
            let wanted = if is_quiet {
                self.with_log(|log| log.wanted)
            } else {
                last
            };
            // The live batches after the gap are here, so only the events before them are missing.
            let after_gap = batches
                .iter()
                .map(EventBatch::first)
                .find(|first| *first > self.held());
            self.fetch(after_gap.map_or(wanted, |first| first - 1))
                .await?;
            self.store_batches(&batches).await?;
        }
        let is_asked = |batch: &EventBatch| batch.confirmers.contains(&self.parts.id.0);
        if batches.iter().any(is_asked)
            && let Some(writer) = self.parts.holdings.writer_of(&self.origin)
        {
            let held = [(self.origin.clone(), self.held())].into_iter().collect();
            self.parts
                .outbox
                .send(writer, &[PeerFrame::Stored { held }]);
        }
        Ok(())
    }

    fn end_if_done(&self) -> bool {
        let held = self.held();
        let mut logs = lock(&self.intake.logs);
        let is_done = logs
            .get(&self.origin)
            .is_none_or(|log| log.live.is_empty() && log.wanted <= held);
        if is_done {
            logs.remove(&self.origin);
        }
        is_done
    }

    /// Fetches the events up to `wanted`, as far as the stream and the linked nodes have them.
    async fn fetch(&mut self, wanted: Seq) -> Result<(), StoreRefused> {
        self.fetch_turn = Arc::clone(&self.intake.fetches).acquire_owned().await.ok();
        let before = self.held();
        let mut result = self.read_stream(wanted).await;
        if result.is_ok() {
            result = self.pull_from_peers(wanted).await;
        }
        self.fetch_turn = None;
        self.parts.node.note_merged(self.held() - before);
        result
    }

    async fn read_stream(&mut self, wanted: Seq) -> Result<(), StoreRefused> {
        let works =
            self.parts.stream_state.borrow().is_ok() && !self.parts.holdings.is_stream_slow();
        if !works || self.held() >= wanted {
            return Ok(());
        }
        let reader = self
            .parts
            .stream
            .read_from(&self.origin, self.held() + 1)
            .await;
        let Ok(Some(reader)) = reader.inspect_err(log_problem) else {
            return Ok(());
        };
        let result = self.read_until(&reader, wanted).await;
        self.parts.spawn(reader.close());
        result
    }

    async fn read_until(&mut self, reader: &StreamReader, wanted: Seq) -> Result<(), StoreRefused> {
        while self.held() < wanted
            && let Ok(batches) = reader.next_batches().await.inspect_err(log_problem)
            && let Some(last) = batches.last()
        {
            self.store_batches(&batches).await?;
            if last.acknowledged > self.held() {
                // The stream has acknowledged the next event, and has lost it since.
                break;
            }
        }
        Ok(())
    }

    async fn pull_from_peers(&mut self, wanted: Seq) -> Result<(), StoreRefused> {
        while self.held() < wanted {
            let after = self.held();
            let mut peers = self.parts.holdings.peers_with(&self.origin, after + 1);
            if peers.is_empty() {
                // The writer announces its events only once a second.
                peers.extend(self.parts.holdings.writer_of(&self.origin));
            }
            if peers.is_empty() {
                // The peers' version vectors and the stream are searched regularly, so the events are wanted again later.
                self.with_log(|log| log.wanted = after);
                break;
            }
            let (answer, events) = oneshot::channel();
            self.with_log(|log| log.pull = Some((after, answer)));
            let (origin, limit) = (self.origin.clone(), BATCH_EVENTS_MAX as u32);
            let peer = peers[self.peer_turn % peers.len()];
            self.parts.outbox.send(
                peer,
                &[PeerFrame::Pull {
                    origin,
                    after,
                    limit,
                }],
            );
            if let Ok(Ok(events)) = timeout(PULL_TIMEOUT, events).await {
                self.store(events).await?;
            }
            if self.held() == after {
                self.peer_turn += 1;
                break;
            }
        }
        Ok(())
    }

    /// Stores the events that follow the stored ones without a gap, once the node has their facts.
    async fn store_batches(&mut self, batches: &[EventBatch]) -> Result<(), StoreRefused> {
        let mut last = self.held();
        let mut events = Vec::new();
        for batch in batches {
            if !(batch.first()..=batch.last()).contains(&(last + 1)) {
                continue;
            }
            if !self.has_facts(&batch.facts) {
                self.store(std::mem::take(&mut events)).await?;
                self.wait_for_facts(&batch.facts).await;
            }
            events.extend(
                batch
                    .events
                    .iter()
                    .filter(|event| event.seq > last)
                    .cloned(),
            );
            last = batch.last();
            // Larger transactions would delay the messages of this node's own clients.
            if events.len() >= BATCH_EVENTS_MAX {
                self.store(std::mem::take(&mut events)).await?;
            }
        }
        self.store(events).await
    }

    async fn store(&self, events: Vec<Arc<Event>>) -> Result<(), StoreRefused> {
        if !events.is_empty()
            && let Err(error) = self.parts.node.ingest(events).await
        {
            tracing::warn!(%error, "cannot store data from other nodes; trying again");
            return Err(StoreRefused);
        }
        Ok(())
    }

    /// Waits until the node has these facts. One of them may remove a user from the private room of the next event.
    async fn wait_for_facts(&mut self, facts: &VersionVector) {
        let (began, mut offered_at) = (Instant::now(), None);
        for polls in 1.. {
            if self.has_facts(facts) {
                return;
            }
            // A node that has the next event has its facts too, or has given up on them.
            let holdings = &self.parts.holdings;
            let is_offered = holdings.has_peer_with_facts(facts)
                || !holdings
                    .peers_with(&self.origin, self.held() + 1)
                    .is_empty();
            offered_at = is_offered.then(|| offered_at.unwrap_or_else(Instant::now));
            if offered_at.is_some_and(|at| at.elapsed() > FACTS_WAIT_MAX)
                || began.elapsed() > MISSING_FACTS_WAIT_MAX
            {
                break;
            }
            if polls == FACTS_POLLS_QUICK {
                self.fetch_turn = None;
                tracing::warn!(origin = %self.origin, "events wait for decisions about people that only their node has");
            }
            sleep(if polls < FACTS_POLLS_QUICK {
                FACTS_POLL_INTERVAL
            } else {
                LIVE_WAIT
            })
            .await;
        }
        tracing::warn!(origin = %self.origin, "events are stored without the decisions about people before them");
        self.lost_facts.merge(facts);
    }

    fn has_facts(&self, facts: &VersionVector) -> bool {
        if facts.is_empty() {
            return true;
        }
        let mut held = self.parts.node.facts_held();
        held.merge(&self.lost_facts);
        held.includes(facts)
    }

    fn held(&self) -> Seq {
        self.parts.node.last_seq(&self.origin)
    }

    fn with_log<T>(&self, change: impl FnOnce(&mut FollowedLog) -> T) -> T {
        let mut logs = lock(&self.intake.logs);
        change(
            logs.get_mut(&self.origin)
                .expect("only the follower removes its log"),
        )
    }
}

fn log_problem(problem: &StreamProblem) {
    tracing::debug!("{problem}; asking another node");
}
