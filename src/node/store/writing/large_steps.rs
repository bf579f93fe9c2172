//! Stores the events of an import in large transactions, which end early when somebody waits.
//!
//! The ids of imported messages are hashes, so each transaction changes pages all over the indexes. Small transactions would
//! write these pages again and again. A step is one transaction. It looks at the writer's queue after each ordinary
//! transaction's worth of events, and a person's message that it finds there is committed with the events so far.

use std::sync::Arc;
use std::time::Instant;

use chat_common::lock::lock;
use chat_protocol::requests::PIN;
use chat_protocol::{Body, Event};

use super::writer::{BATCH_EVENTS_MAX, Batch, ReplySender, WriteRequest, Writer, committed_event};
use crate::store::{Store, StoreError};

/// A step ends after this many events, so that the pages which it changes fit into the writer's cache.
const STEP_EVENTS_MAX: usize = 16 * 1024;

/// A large step needs tens of MiB for the write-ahead log, and a person's message would fail with it. So on a disk with less
/// free space than this, all steps have the size of ordinary transactions.
const LARGE_STEP_FREE_BYTES_MIN: u64 = 256 * 1024 * 1024;

/// The outcome of one step.
pub(crate) struct StoredStep {
    stored: usize,
    rest: Vec<Arc<Event>>,
}

impl Store {
    /// Stores events like [`Store::ingest`], but in as many transactions as people's writes and the disk require. Returns how
    /// many events were new. Call [`Store::finish_steps`] after the last call.
    ///
    /// # Errors
    /// `Unavailable`, `Closed`: the first events may be stored.
    pub(crate) async fn ingest_in_steps(
        &self,
        mut events: Vec<Arc<Event>>,
    ) -> Result<usize, StoreError> {
        let mut stored = 0;
        while !events.is_empty() {
            let now = Instant::now();
            let step = self
                .send_request(|reply| WriteRequest::IngestStep(events, now, reply))
                .await?;
            stored += step.stored;
            events = step.rest;
        }
        Ok(stored)
    }

    /// Writes the positions of messages that large steps have left in memory, which each reader would have to load.
    pub(crate) async fn finish_steps(&self) {
        // After a failure, ordinary transactions write them.
        while self.send_request(WriteRequest::FlushPostponed).await == Ok(true) {}
    }
}

impl Writer {
    pub(super) fn ingest_step(
        &mut self,
        events: Vec<Arc<Event>>,
        received_at: Instant,
        reply: ReplySender<StoredStep>,
        batch: &mut Batch,
    ) {
        batch.received.push(received_at);
        let may_be_large = self.is_intact() && self.lock.has_free(LARGE_STEP_FREE_BYTES_MIN);
        let mut rest = events.into_iter();
        let mut stored = 0;
        while batch.error.is_none() {
            let length = part_length(rest.as_slice());
            let part = Vec::from_iter(rest.by_ref().take(length));
            batch.weight += part.len();
            let mut appended = Vec::with_capacity(part.len());
            batch.error = self.log.ingest(part, &mut appended).err();
            stored += appended.len();
            let appended = appended.into_iter();
            batch
                .events
                .extend(appended.map(|event| committed_event(event, false, received_at)));
            if !may_be_large || rest.as_slice().is_empty() || batch.weight >= STEP_EVENTS_MAX {
                break;
            }
            lock(&self.shared.disk).note_progress(Instant::now());
            self.execute_queued(batch, batch.weight + BATCH_EVENTS_MAX);
            if batch.is_awaited {
                break;
            }
        }
        if may_be_large {
            self.log.message_positions.postpone_flush(stored);
            batch.has_large_step |= stored > BATCH_EVENTS_MAX;
        }
        let rest = rest.collect();
        batch.run(reply, |_| Ok(Ok(StoredStep { stored, rest })));
    }
}

/// A pin is stored with its message, because the repetition of an interrupted import may leave the pins of known messages alone.
fn part_length(events: &[Arc<Event>]) -> usize {
    let next = events.get(BATCH_EVENTS_MAX).map(|event| &event.body);
    let is_pin_next = matches!(next, Some(Body::React { emoji, .. }) if emoji == PIN);
    BATCH_EVENTS_MAX + usize::from(is_pin_next)
}
