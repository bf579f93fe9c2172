//! Starts a new event log for this node, with a new name (*origin*). This is necessary if the old log was restored to
//! an earlier state, or if its timestamps are far in the future.

use std::time::Duration;

use super::Driver;
use crate::node::clock::OWN_LOG_AHEAD_US;
use crate::node::cluster::mesh::input::Input;
use crate::node::cluster::replication::Moment;
use crate::node::lock::lock;
use crate::node::store::Clock;
use crate::protocol::Seq;
use crate::spawn::SpawnBoxed;

/// After an attempt to start a new event log, successful or not, the driver makes no other attempt for this long.
const NEW_ORIGIN_PAUSE: Duration = Duration::from_secs(5);

/// A node whose log is dated in the future starts a new log only if it can compare at least this many nodes' clocks,
/// including its own. With only two clocks, it could not tell which one is wrong.
const CLOCKS_MIN: usize = 3;

impl Driver {
    /// If the store has started a new event log for this node, tells the replication core and opens all links again,
    /// because peers identify this node by the name of its log.
    pub(super) fn sync_origin(&mut self, now: Moment) {
        let origin = self.node.origin();
        if origin == *self.core.origin() {
            return;
        }
        tracing::info!(%origin, "the node writes under a new origin");
        let effects = self.core.begin_origin(now, origin.clone());
        self.apply_effects(now, effects);
        self.links.renew(origin);
    }

    /// Starts a new log if this node has lost events of its own log that a peer still has. This happens when the data
    /// folder is restored to an earlier state. In the old log, new events would reuse the sequence numbers of the lost
    /// ones.
    pub(super) fn handle_log_rollback(&mut self, held: Seq, peer_holds: Seq) {
        let stored = self.node.held().get(self.core.origin());
        if self.is_changing_origin || stored >= peer_holds {
            return;
        }
        lock(&self.nodes).report_log_rollback();
        let folder = self.node.config().data.display();
        tracing::error!(held, peer_holds, %folder, "the node's log was set back");
        self.begin_new_origin();
    }

    pub(in crate::node::cluster::mesh) fn begin_new_origin(&mut self) {
        self.is_changing_origin = true;
        let (node, inputs) = (self.node.clone(), self.inputs.clone());
        self.tasks.spawn_boxed(async move {
            if let Err(error) = node.begin_new_origin().await {
                tracing::warn!(%error, "cannot begin a new origin yet");
            }
            inputs.send(Input::OriginBegun).await;
            tokio::time::sleep(NEW_ORIGIN_PAUSE).await;
            inputs.send(Input::OriginRetryAllowed).await;
        });
    }

    /// Adjusts the node's clock to the other nodes' clocks. Starts a new log if the last event of the current one is
    /// dated far in the future: timestamps in a log always increase, so all later events would be dated in the future
    /// too.
    pub(super) fn update_clock(&mut self) {
        let clock = self.node.clock();
        for (node, offset_us) in lock(&self.nodes).clock_offsets_us() {
            clock.record_offset(node, offset_us);
        }
        clock.keep();
        let ahead_us = self.node.last_written().0 - clock.now().0;
        if clock.clock_count() >= CLOCKS_MIN
            && ahead_us > OWN_LOG_AHEAD_US
            && !self.is_changing_origin
        {
            tracing::warn!(ahead_us, "the node's log is dated ahead of the time");
            self.begin_new_origin();
        }
    }
}
