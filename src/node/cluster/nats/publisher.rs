//! The task that publishes this node's own events. One message serves both receivers: the other nodes get it at once by
//! their subscriptions, and the stream stores and acknowledges it.
//!
//! If an acknowledgement fails, the task publishes new events only for the other nodes. Meanwhile it asks the stream for
//! the last message of its subject. From there it *refills* the stream with events from the store. So a subject has each
//! event before any acknowledged later one, and may have it twice.

use std::sync::Arc;
use std::time::{Duration, Instant};

use futures_util::StreamExt;
use futures_util::stream::FuturesOrdered;
use tokio::sync::mpsc;
use tokio::time::{MissedTickBehavior, interval};

use super::batch::{self, EventBatch};
use super::needed_facts::NeededFacts;
use super::packet::MESSAGE_BYTES_MAX;
use super::parts::EngineParts;
use super::stream::{KEPT_FOR, StreamProblem};
use super::subjects;
use crate::node::replicator::{COPIES_WAIT_MAX, Later, NodeHandle};
use crate::node::store::{Clock, StoreError};
use crate::protocol::{Event, Origin, Seq, Ts, VersionVector};

/// Maximum events that are published and not acknowledged. At this limit, commits wait in their queue.
const UNACKNOWLEDGED_EVENTS_MAX: u64 = 4096;

/// The same limit during a refill. It is lower, so that a refill leaves room for the other nodes' new events.
const REFILL_EVENTS_MAX: u64 = 1024;

/// Interval at which the task looks for changes that nobody reports to it.
const TICK_INTERVAL: Duration = Duration::from_millis(100);

/// Pause between a failure and the next request for the subject's last message.
const RETRY_PAUSE: Duration = Duration::from_millis(200);

/// This node's events of one commit.
pub struct OwnCommit {
    pub events: Vec<Arc<Event>>,
    /// When the store received the last of them.
    pub received_at: Instant,
}

/// How far the stream has this node's log.
enum StreamPosition {
    /// The future asks the stream. It returns `None` if the stream does not answer.
    Unknown(Later<Option<Seq>>),
    /// The task has published the events up to `sent`, and the stream has acknowledged those up to `acknowledged`.
    Known { sent: Seq, acknowledged: Seq },
}

/// The stream's answer to one batch.
struct BatchAck {
    last: Seq,
    sent_at: Instant,
    result: Result<(), StreamProblem>,
}

pub struct Publisher {
    parts: Arc<EngineParts>,
    origin: Origin,
    /// The last event of the log that the store has committed.
    head: Seq,
    stored_at_last_tick: Seq,
    position: StreamPosition,
    acks: FuturesOrdered<Later<BatchAck>>,
    /// When the stream was created to which `position` refers.
    stream_created: Option<i128>,
    needed_facts: NeededFacts,
}

impl Publisher {
    pub fn new(parts: Arc<EngineParts>) -> Publisher {
        let origin = parts.node.origin();
        Publisher {
            head: parts.node.last_seq(&origin),
            position: ask_stream(&parts, &origin, Duration::ZERO),
            stored_at_last_tick: 0,
            acks: FuturesOrdered::new(),
            stream_created: None,
            needed_facts: NeededFacts::default(),
            origin,
            parts,
        }
    }

    /// Publishes this node's commits.
    pub async fn run(mut self, mut commits: mpsc::Receiver<OwnCommit>) {
        let mut ticks = interval(TICK_INTERVAL);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            let (unacknowledged, is_behind) = match self.position {
                StreamPosition::Known { sent, acknowledged } => {
                    (sent - acknowledged, sent < self.head)
                }
                StreamPosition::Unknown(_) => (0, false),
            };
            tokio::select! {
                biased;
                _ = ticks.tick() => self.tick(),
                Some(ack) = self.acks.next() => self.handle_ack(ack),
                answer = self.position.answer() => self.handle_position(answer),
                Some(commit) = commits.recv(), if unacknowledged < UNACKNOWLEDGED_EVENTS_MAX => {
                    self.publish_commit(commit).await;
                }
                () = std::future::ready(()), if is_behind && unacknowledged < REFILL_EVENTS_MAX => self.refill().await,
            }
        }
    }

    fn tick(&mut self) {
        self.follow_origin();
        // A refill publishes the commits that did not fit into the queue. The newest ones may still be on their way.
        let stored = self.parts.node.last_seq(&self.origin);
        self.head = self
            .head
            .max(std::mem::replace(&mut self.stored_at_last_tick, stored));
        let state = self.parts.stream_state.borrow().clone();
        match (state, &self.position) {
            (Ok(health), _) => {
                if self
                    .stream_created
                    .replace(health.created)
                    .is_some_and(|old| old != health.created)
                {
                    tracing::warn!(
                        "the NATS stream is a new one; the node fills it with its events of the last week"
                    );
                    self.start_over();
                }
            }
            (Err(problem @ StreamProblem::Misconfigured(_)), StreamPosition::Known { .. }) => {
                self.fail(&problem)
            }
            (Err(_), _) => {}
        }
    }

    /// Changes to the store's new log, if it has begun one. The other nodes fetch the rest of the old log from this node.
    fn follow_origin(&mut self) {
        let origin = self.parts.node.origin();
        if origin != self.origin {
            self.head = self.parts.node.last_seq(&origin);
            self.stored_at_last_tick = 0;
            self.origin = origin;
            self.needed_facts = NeededFacts::default();
            self.acks.clear();
            self.parts.holdings.set_stream(&self.origin, 0);
            self.position = ask_stream(&self.parts, &self.origin, Duration::ZERO);
        }
    }

    /// Publishes the last week's events again, whatever the subject's last message says. That message may have been
    /// meant for the deleted stream.
    fn start_over(&mut self) {
        self.acks.clear();
        self.parts.holdings.set_stream(&self.origin, 0);
        let (node, origin) = (self.parts.node.clone(), self.origin.clone());
        self.position = StreamPosition::Unknown(Box::pin(async move {
            last_old_event(&node, &origin).await.ok()
        }));
    }

    fn handle_position(&mut self, answer: Option<Seq>) {
        let Some(seq) = answer else {
            return self.ask_again();
        };
        self.position = StreamPosition::Known {
            sent: seq,
            acknowledged: seq,
        };
        self.parts.holdings.set_stream(&self.origin, seq);
        if seq >= self.head {
            self.parts.holdings.set_stream_slow(false);
        }
    }

    fn handle_ack(&mut self, ack: BatchAck) {
        if let Err(problem) = &ack.result {
            return self.fail(problem);
        }
        if let StreamPosition::Known { sent, acknowledged } = &mut self.position {
            *acknowledged = ack.last;
            self.parts.holdings.set_stream(&self.origin, ack.last);
            let is_prompt = ack.sent_at.elapsed() < COPIES_WAIT_MAX || self.acks.is_empty();
            if is_prompt && *sent >= self.head {
                self.parts.holdings.set_stream_slow(false);
            }
        }
    }

    fn fail(&mut self, problem: &StreamProblem) {
        tracing::warn!("{problem}; the node keeps its new events for it");
        self.ask_again();
    }

    fn ask_again(&mut self) {
        self.acks.clear();
        self.parts.holdings.set_stream_slow(true);
        self.position = ask_stream(&self.parts, &self.origin, RETRY_PAUSE);
    }

    async fn publish_commit(
        &mut self,
        OwnCommit {
            mut events,
            received_at,
        }: OwnCommit,
    ) {
        self.follow_origin();
        let sent = self.position.sent();
        // A refill may have read these events from the store already.
        events.retain(|event| {
            event.origin == self.origin && sent.is_none_or(|sent| event.seq > sent)
        });
        if events.is_empty() {
            return;
        }
        let facts =
            self.needed_facts
                .for_commit(self.parts.node.facts_held(), received_at, Instant::now());
        for events in batch::split(events) {
            let batch = self.batch(events, facts.clone());
            self.head = self.head.max(batch.last());
            if self.position.sent() != Some(batch.first() - 1) || !self.append(&batch).await {
                let subject = subjects::live_events(&self.origin);
                self.parts.broker.publish(subject, &batch.to_json()).await;
            }
        }
    }

    /// Publishes the next batch that the stream lacks.
    async fn refill(&mut self) {
        let (node, sent) = (&self.parts.node, self.position.sent().unwrap_or_default());
        match node
            .events_after(&self.origin, sent, usize::MAX, MESSAGE_BYTES_MAX)
            .await
        {
            Ok(events) if !events.is_empty() => {
                let batch = self.batch(events, node.facts_held());
                self.append(&batch).await;
            }
            Ok(_) => self.ask_again(),
            Err(error) => {
                tracing::warn!(%error, "cannot read the log for the NATS stream");
                self.ask_again();
            }
        }
    }

    fn batch(&self, events: Vec<Arc<Event>>, facts: VersionVector) -> EventBatch {
        EventBatch {
            events,
            acknowledged: match self.position {
                StreamPosition::Known { acknowledged, .. } => acknowledged,
                StreamPosition::Unknown(_) => 0,
            },
            facts,
            confirmers: self.parts.holdings.confirmers(self.parts.id),
        }
    }

    /// Publishes the batch that follows `sent`. Returns false if it could not be passed to the connection.
    async fn append(&mut self, batch: &EventBatch) -> bool {
        let (last, sent_at) = (batch.last(), Instant::now());
        let ack = match self.parts.stream.append(batch).await {
            Ok(ack) => ack,
            Err(problem) => {
                self.fail(&problem);
                return false;
            }
        };
        self.acks.push_back(Box::pin(async move {
            let result = ack.await;
            BatchAck {
                last,
                sent_at,
                result,
            }
        }));
        if let StreamPosition::Known { sent, .. } = &mut self.position {
            *sent = last;
        }
        true
    }
}

impl StreamPosition {
    fn sent(&self) -> Option<Seq> {
        match self {
            StreamPosition::Known { sent, .. } => Some(*sent),
            StreamPosition::Unknown(_) => None,
        }
    }

    /// Waits for the stream's answer; for ever if the position is known.
    async fn answer(&mut self) -> Option<Seq> {
        match self {
            StreamPosition::Unknown(answer) => answer.await,
            StreamPosition::Known { .. } => std::future::pending().await,
        }
    }
}

/// After a pause, asks the stream how far it has the log `origin`.
fn ask_stream(parts: &Arc<EngineParts>, origin: &Origin, pause: Duration) -> StreamPosition {
    let (parts, origin) = (Arc::clone(parts), origin.clone());
    StreamPosition::Unknown(Box::pin(async move {
        tokio::time::sleep(pause).await;
        if matches!(
            *parts.stream_state.borrow(),
            Err(StreamProblem::Misconfigured(_))
        ) {
            return None;
        }
        match parts
            .stream
            .last_batch(&subjects::kept_events(&origin))
            .await
            .ok()?
        {
            Some(batch) if batch.last() > parts.node.last_seq(&origin) => {
                parts.origin_renewal.check_log(&origin, batch.last());
                None
            }
            Some(batch) => Some(batch.complete_up_to()),
            None => last_old_event(&parts.node, &origin).await.ok(),
        }
    }))
}

/// Returns whether the stream would have forgotten an event with the time `ts`.
pub fn is_old(ts: Ts, now: Ts) -> bool {
    now.0 - ts.0 >= KEPT_FOR.as_micros() as i64
}

/// Returns the last event of a log that is too old for the stream; 0 if there is none. Times rise with `seq`, so this is
/// a binary search.
async fn last_old_event(node: &NodeHandle, origin: &Origin) -> Result<Seq, StoreError> {
    let (mut low, mut high) = (0, node.last_seq(origin));
    while low < high {
        let middle = low + (high - low) / 2;
        let next = node.events_after(origin, middle, 1, 0).await?;
        match next
            .first()
            .is_some_and(|event| is_old(event.ts, node.clock().now()))
        {
            true => low = middle + 1,
            false => high = middle,
        }
    }
    Ok(low)
}
