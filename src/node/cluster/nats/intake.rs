//! Brings the events of the other nodes into the store. Each log that has new events gets a task, a
//! [`LogFollower`]. This module passes it the live batches, and tells it of events that other nodes have.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex};

use async_nats::Subscriber;
use chat_common::lock::lock;
use chat_protocol::{Event, Origin, Seq};
use follower::LogFollower;
pub use follower::PULL_EVENTS_MAX;
use futures_util::StreamExt;
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore, oneshot};

use super::batch::EventBatch;
use super::parts::EngineParts;
use crate::cluster::replication::limits::PULLS_MAX;
use crate::support::critical_task;

mod follower;

/// Maximum bytes of all live batches that wait for the store.
const LIVE_BYTES_MAX: usize = 16 * 1024 * 1024;

/// Maximum bytes of one log's live batches that wait for the store, so that a stuck log leaves room for the others.
const LOG_BYTES_MAX: usize = LIVE_BYTES_MAX / 8;

pub struct Intake {
    parts: Arc<EngineParts>,
    /// The logs that have a follower.
    logs: Mutex<BTreeMap<Origin, FollowedLog>>,
    /// Limits the bytes of all live batches that wait for the store.
    space: Arc<Semaphore>,
    /// Limits the number of logs whose missing events are fetched at the same time.
    fetches: Semaphore,
}

#[derive(Default)]
struct FollowedLog {
    live: VecDeque<(EventBatch, OwnedSemaphorePermit)>,
    live_bytes: usize,
    arrived: Arc<Notify>,
    /// The last event that is known to exist.
    wanted: Seq,
    /// Passes a peer's answer to the follower, which has asked for the events after this number.
    pull: Option<(Seq, oneshot::Sender<Vec<Arc<Event>>>)>,
}

impl Intake {
    pub fn new(parts: Arc<EngineParts>) -> Arc<Intake> {
        Arc::new(Intake {
            parts,
            logs: Mutex::default(),
            space: Arc::new(Semaphore::new(LIVE_BYTES_MAX)),
            fetches: Semaphore::new(PULLS_MAX),
        })
    }

    /// Queues the batches that other nodes publish. Drops those that do not fit; their follower fetches them later.
    pub async fn receive_live(self: Arc<Self>, mut messages: Subscriber) {
        while let Some(message) = messages.next().await {
            let json = self.parts.broker.open(&message);
            let Some(batch) = json.and_then(|json| EventBatch::parse(&json)) else {
                self.parts.node.refusals().links.inc();
                continue;
            };
            let origin = batch.origin().clone();
            let bytes = message.payload.len();
            if origin == self.parts.node.origin() {
                self.parts.origin_renewal.check_log(&origin, batch.last());
                continue;
            }
            self.with_log(&origin, |log| {
                log.wanted = log.wanted.max(batch.last());
                if log.live_bytes + bytes <= LOG_BYTES_MAX
                    && let Ok(space) = Arc::clone(&self.space).try_acquire_many_owned(bytes as u32)
                {
                    log.live_bytes += bytes;
                    log.live.push_back((batch, space));
                    log.arrived.notify_one();
                }
            });
        }
    }

    /// Fetches the events of a log up to `seq`, unless they arrive by themselves in a moment.
    pub fn want(self: &Arc<Self>, origin: &Origin, seq: Seq) {
        let node = &self.parts.node;
        if node.last_seq(origin) < seq && *origin != node.origin() {
            self.with_log(origin, |log| log.wanted = log.wanted.max(seq));
        }
    }

    /// Passes a peer's answer to the follower that has asked for the events of `origin` after `after`.
    pub fn pulled(&self, origin: &Origin, after: Seq, events: Vec<Arc<Event>>) {
        if let Some(log) = lock(&self.logs).get_mut(origin)
            && let Some((_, answer)) = log.pull.take_if(|(asked, _)| *asked == after)
        {
            // Sending fails only if the follower has given up waiting.
            let _ = answer.send(events);
        }
    }

    /// Changes a log's entry, and starts its follower if it has none.
    fn with_log(self: &Arc<Self>, origin: &Origin, change: impl FnOnce(&mut FollowedLog)) {
        let mut logs = lock(&self.logs);
        let log = logs.entry(origin.clone()).or_insert_with(|| {
            let log = FollowedLog::default();
            let follower =
                LogFollower::new(Arc::clone(self), origin.clone(), Arc::clone(&log.arrived));
            self.parts.spawn(critical_task::run_or_abort(
                "the replication",
                follower.run(),
            ));
            log
        });
        change(log);
    }
}
