//! The task that stores the events of one log in order. It takes them from live batches, and after a gap from another
//! node's store.

use std::sync::Arc;
use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::peer::PeerFrame;
use chat_protocol::{Event, Origin, Seq, VersionVector};
use tokio::sync::{Notify, oneshot};
use tokio::time::{sleep, timeout};

use super::{FollowedLog, Intake};
use crate::cluster::nats::batch::EventBatch;
use crate::cluster::nats::parts::EngineParts;
use crate::cluster::replication::limits::{BACKLOG_EVENTS, BATCH_EVENTS_MAX, REFUSED_PAUSE};

/// Maximum events that a node requests, or sends, at a time.
pub const PULL_EVENTS_MAX: usize = 1024;

/// An announcement of events can overtake the events. So the task waits this long for a live batch before it fetches.
const LIVE_WAIT: Duration = Duration::from_millis(200);

/// Time that a peer has to answer a request for events. Then the task asks the next one.
const PULL_TIMEOUT: Duration = Duration::from_secs(2);

/// Longest time that a live batch waits for its facts. Then it is dropped, and its events are fetched like missed ones.
const FACTS_WAIT_MAX: Duration = Duration::from_millis(200);

/// Interval at which a waiting task checks whether the facts have arrived.
const FACTS_POLL_INTERVAL: Duration = Duration::from_millis(2);

pub struct LogFollower {
    intake: Arc<Intake>,
    parts: Arc<EngineParts>,
    origin: Origin,
    arrived: Arc<Notify>,
    /// Chooses the peer to ask. It begins at a different number on each node, and grows when a peer does not help.
    peer_turn: usize,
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
        }
    }

    /// Runs until the store has all known events of the log, and no live batch has come for a moment.
    pub async fn run(mut self) {
        loop {
            let result = match timeout(LIVE_WAIT, self.arrived.notified()).await {
                Ok(()) => self.store_live().await,
                Err(_) if self.end_if_done() => return,
                Err(_) => self.fetch(self.with_log(|log| log.wanted)).await,
            };
            if result.is_err() {
                sleep(REFUSED_PAUSE).await;
            }
        }
    }

    /// Stores the waiting batches, and confirms them if their sender has asked this node to.
    async fn store_live(&mut self) -> Result<(), StoreRefused> {
        let live = self.with_log(|log| {
            log.live_bytes = 0;
            std::mem::take(&mut log.live)
        });
        let (batches, _space): (Vec<EventBatch>, Vec<_>) = live.into_iter().unzip();
        self.store_batches(&batches).await?;
        if let Some(next) = batches.iter().find(|batch| batch.last() > self.held()) {
            self.fetch(next.last()).await?;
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

    /// Fetches the events up to `wanted` from the linked nodes, as far as they have them.
    async fn fetch(&mut self, wanted: Seq) -> Result<(), StoreRefused> {
        let intake = Arc::clone(&self.intake);
        let _turn = intake.fetches.acquire().await;
        let mut request = self.request(self.held(), wanted);
        let mut fetched: Vec<Arc<Event>> = Vec::new();
        while let Some(answer) = request {
            let events = timeout(PULL_TIMEOUT, answer)
                .await
                .ok()
                .and_then(Result::ok)
                .unwrap_or_default();
            let Some(last) = events.last().map(|event| event.seq) else {
                self.peer_turn += 1;
                break;
            };
            // The peer reads the next events while this node stores these.
            request = self.request(last, wanted);
            // An answer with fewer events is the last one, or has long texts that would take much memory.
            let is_full = events.len() == PULL_EVENTS_MAX;
            fetched.extend(events);
            if (!is_full || fetched.len() >= BACKLOG_EVENTS)
                && !self.store_fetched(&mut fetched).await?
            {
                break;
            }
        }
        self.store_fetched(&mut fetched).await.map(drop)
    }

    /// Stores the events. Returns false if the peer's copy of the log has a hole.
    async fn store_fetched(&mut self, events: &mut Vec<Arc<Event>>) -> Result<bool, StoreRefused> {
        let last = events.last().map_or(0, |event| event.seq);
        let stored = self.store(std::mem::take(events)).await?;
        self.parts.node.note_merged(stored as u64);
        let has_hole = self.held() < last;
        self.peer_turn += usize::from(has_hole);
        Ok(!has_hole)
    }

    /// Asks a peer for the events after `after`, if they are wanted and a peer has them.
    fn request(&self, after: Seq, wanted: Seq) -> Option<oneshot::Receiver<Vec<Arc<Event>>>> {
        if after >= wanted {
            return None;
        }
        let mut peers = self.parts.holdings.peers_with(&self.origin, after + 1);
        if peers.is_empty() {
            // The writer announces its events only once a second.
            peers.extend(self.parts.holdings.writer_of(&self.origin));
        }
        if peers.is_empty() {
            // The driver wants the events again when a node announces them.
            self.with_log(|log| log.wanted = after);
            return None;
        }
        let (answer, events) = oneshot::channel();
        self.with_log(|log| log.pull = Some((after, answer)));
        let origin = self.origin.clone();
        let limit = PULL_EVENTS_MAX as u32;
        let peer = peers[self.peer_turn % peers.len()];
        self.parts.outbox.send(
            peer,
            &[PeerFrame::Pull {
                origin,
                after,
                limit,
            }],
        );
        Some(events)
    }

    /// Stores the events that follow the stored ones without a gap, as far as the node has their facts.
    async fn store_batches(&self, batches: &[EventBatch]) -> Result<(), StoreRefused> {
        let mut last = self.held();
        let mut events = Vec::new();
        for batch in batches {
            if !(batch.first()..=batch.last()).contains(&(last + 1)) {
                continue;
            }
            if !self.wait_for_facts(&batch.facts).await {
                break;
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
        self.store(events).await.map(drop)
    }

    /// Returns how many of the events were new.
    async fn store(&self, events: Vec<Arc<Event>>) -> Result<usize, StoreRefused> {
        if events.is_empty() {
            return Ok(0);
        }
        let ingested = self.parts.node.ingest(events).await.map_err(|error| {
            tracing::warn!(%error, "cannot store data from other nodes; trying again");
            StoreRefused
        })?;
        Ok(ingested.stored)
    }

    /// Returns whether the node has these facts, after a short wait. One of them may remove a user from the private room
    /// of the next event.
    async fn wait_for_facts(&self, facts: &VersionVector) -> bool {
        let waiting = async {
            while !self.parts.node.facts_held().includes(facts) {
                sleep(FACTS_POLL_INTERVAL).await;
            }
        };
        facts.is_empty() || timeout(FACTS_WAIT_MAX, waiting).await.is_ok()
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
