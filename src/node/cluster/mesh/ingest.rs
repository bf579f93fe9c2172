//! Passes events of peers to the store, one batch after the other.

use std::sync::Arc;

use chat_protocol::Event;
use tokio::sync::mpsc;

use super::input::{InputSender, MeshInput};
use crate::replicator::NodeHandle;

/// Maximum number of batches of events that wait for the store. The replication core limits their size in bytes.
pub(super) const BATCHES_MAX: usize = 4096;

/// Queued batches are merged into one request to the store until it has this many events. Storing that many takes two
/// milliseconds, during which new messages from this node's clients have to wait.
const INGEST_EVENTS_MAX: usize = 256;

/// Stores the batches of events in order until the channel closes.
pub(super) async fn ingest_all(
    node: NodeHandle,
    mut batches: mpsc::Receiver<Vec<Arc<Event>>>,
    inputs: InputSender,
) {
    while let Some(mut events) = batches.recv().await {
        while events.len() < INGEST_EVENTS_MAX
            && let Ok(mut more) = batches.try_recv()
        {
            events.append(&mut more);
        }
        match node.ingest(events.clone()).await {
            // The driver learns of the stored events from their commit.
            Ok(ingested) if ingested.gaps.is_empty() => {}
            Ok(ingested) => inputs.send(MeshInput::Gaps(ingested.gaps)).await,
            Err(error) => {
                tracing::warn!(%error, "cannot store data from other nodes; trying again");
                inputs.send(MeshInput::Refused(events)).await;
            }
        }
    }
}
