//! The state that the tasks of the engine share.

use std::sync::{Arc, Mutex};

use chat_common::spawn::SpawnBoxed;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::broker::Broker;
use super::holdings::Holdings;
use super::outbox::PacketOutbox;
use crate::cluster::common::known_nodes::KnownNodes;
use crate::cluster::common::origin_renewal::OriginRenewal;
use crate::cluster::replication::LinkId;
use crate::replicator::NodeHandle;

pub struct EngineParts {
    pub node: NodeHandle,
    /// The id by which other nodes address this one. It is the node's incarnation, so it changes with each start.
    pub id: LinkId,
    pub broker: Broker,
    pub outbox: PacketOutbox,
    pub holdings: Arc<Holdings>,
    pub nodes: Arc<Mutex<KnownNodes>>,
    pub origin_renewal: OriginRenewal,
    pub tasks: TaskTracker,
    /// Ends all tasks. The driver cancels it after it has told the other nodes that this one leaves.
    pub end: CancellationToken,
}

impl EngineParts {
    /// Runs a task until it finishes or the engine ends.
    pub fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        self.tasks
            .spawn_boxed(self.end.clone().run_until_cancelled_owned(task));
    }
}
