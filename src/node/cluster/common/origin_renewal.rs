//! Starts a new event log for this node, with a new name (*origin*). This is necessary if the old log was restored to
//! an earlier state, or if its timestamps are far in the future.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_protocol::{Origin, Seq, VersionVector};
use tokio_util::task::TaskTracker;

use super::fact_sync;
use super::known_nodes::KnownNodes;
use crate::replicator::NodeHandle;
use crate::store::Clock;

/// After an attempt to start a new event log, successful or not, the node makes no other attempt for this long.
const NEW_ORIGIN_PAUSE: Duration = Duration::from_secs(5);

/// Decides when the node needs a new origin, and asks the store for it. The engine notices the result by reading
/// `NodeHandle::origin`.
pub struct OriginRenewal {
    node: NodeHandle,
    nodes: Arc<Mutex<KnownNodes>>,
    tasks: TaskTracker,
    attempt: Arc<Mutex<LastAttempt>>,
}

enum LastAttempt {
    Never,
    Running,
    Ended(Instant),
}

impl OriginRenewal {
    pub fn new(node: NodeHandle, nodes: Arc<Mutex<KnownNodes>>, tasks: TaskTracker) -> Self {
        OriginRenewal {
            node,
            nodes,
            tasks,
            attempt: Arc::new(Mutex::new(LastAttempt::Never)),
        }
    }

    /// Starts a new log if this node has lost events of its own log, which exists elsewhere up to `elsewhere`. This
    /// happens when the data folder is restored to an earlier state. In the old log, new events would reuse the
    /// sequence numbers of the lost ones.
    pub fn check_log(&self, origin: &Origin, elsewhere: Seq) {
        let held = self.node.last_seq(origin);
        if held < elsewhere && *origin == self.node.origin() && self.begin() {
            lock(&self.nodes).report_log_rollback();
            let folder = self.node.config().data.display();
            tracing::error!(held, elsewhere, %folder, "the node's log was set back");
        }
    }

    /// Starts a new log if a peer has facts of this node that this node has lost. `held` is this node's version vector
    /// of facts, and `theirs` is the peer's.
    pub fn check_facts(&self, held: &VersionVector, theirs: &VersionVector) {
        if fact_sync::has_lost_facts(&self.node.origin(), held, theirs) {
            self.begin();
        }
    }

    /// Adjusts the node's clock to the other nodes' clocks. Starts a new log if the last event of the current one is
    /// dated far in the future: timestamps in a log always increase, so all later events would be dated in the future
    /// too.
    pub fn update_clock(&self) {
        let clock = self.node.clock();
        for (node, offset_us) in lock(&self.nodes).clock_offsets_us() {
            clock.record_offset(node, offset_us);
        }
        self.node.keep_time();
        lock(&self.nodes).majority_offset_us = clock.adjustment_us() - clock.own_adjustment_us();
        let last_written = self.node.last_written();
        if clock.needs_new_log(last_written) && self.begin() {
            let ahead_us = last_written.offset_us(clock.now());
            tracing::warn!(
                ahead_us,
                "the node's newest messages are dated in the future"
            );
        }
    }

    /// Asks the store for a new origin. Returns false and does nothing if the last attempt is too recent.
    fn begin(&self) -> bool {
        let mut attempt = lock(&self.attempt);
        match *attempt {
            LastAttempt::Running => return false,
            LastAttempt::Ended(at) if at.elapsed() < NEW_ORIGIN_PAUSE => return false,
            LastAttempt::Never | LastAttempt::Ended(_) => *attempt = LastAttempt::Running,
        }
        let node = self.node.clone();
        let attempt = Arc::clone(&self.attempt);
        self.tasks.spawn_boxed(async move {
            if let Err(error) = node.begin_new_origin().await {
                tracing::warn!(%error, "cannot begin a new origin yet");
            }
            *lock(&attempt) = LastAttempt::Ended(Instant::now());
        });
        true
    }
}
