//! Passes events of peers to the store, one batch after the other.

use std::sync::Arc;
use std::time::Duration;

use chat_protocol::Event;
use chat_protocol::limits::LATE_AFTER;
use tokio::sync::mpsc;
use tokio::time::timeout;

use super::input::{InputSender, MeshInput};
use crate::cluster::replication::limits::{BACKLOG_EVENTS, BATCH_EVENTS_MAX};
use crate::replicator::NodeHandle;
use crate::store::Clock;

/// Maximum number of batches of events that wait for the store. The replication core limits their size in bytes.
pub(super) const BATCHES_MAX: usize = 4096;

/// Queued batches are merged into one request to the store until it has this many events. Storing that many takes two
/// milliseconds, during which new messages from this node's clients have to wait.
const INGEST_EVENTS_MAX: usize = 256;

/// While a node catches up, it waits this long for the next batch before it stores those that it has. A longer wait
/// would save writes on links with a longer round trip, but slow down imports, whose node waits for confirmations.
const BACKLOG_WAIT: Duration = Duration::from_millis(100);

/// Stores the batches of events in order until the channel closes.
pub(super) async fn ingest_all(
    node: NodeHandle,
    mut batches: mpsc::Receiver<Vec<Arc<Event>>>,
    inputs: InputSender,
) {
    while let Some(mut events) = batches.recv().await {
        let mut is_behind = is_backlog(&node, &events);
        while is_behind
            && events.len() < BACKLOG_EVENTS
            && let Ok(Some(mut more)) = timeout(BACKLOG_WAIT, batches.recv()).await
        {
            is_behind = is_old(&node, &more);
            events.append(&mut more);
        }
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

/// Returns whether more old events are likely to follow these.
fn is_backlog(node: &NodeHandle, events: &[Arc<Event>]) -> bool {
    events.len() >= BATCH_EVENTS_MAX && is_old(node, events)
}

/// Returns whether the events are so old that no acknowledgement waits for this node to store them.
fn is_old(node: &NodeHandle, events: &[Arc<Event>]) -> bool {
    let now = node.clock().now();
    events
        .last()
        .is_some_and(|last| now.since(last.ts) > LATE_AFTER)
}
