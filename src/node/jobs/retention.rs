//! Deletes the messages that are past their retention limit. Each node deletes its own copies.

use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::node::shared::Shared;
use crate::node::store::StoreError;

/// Time between two searches for expired messages.
const SWEEP_INTERVAL: Duration = Duration::from_secs(60);

/// Minimum time until the next rebuild of the search index. A rebuild takes about a minute for a million messages.
const REBUILD_INTERVAL: Duration = Duration::from_secs(24 * 3600);

/// Deletes expired messages until the node stops.
pub async fn run(shared: Arc<Shared>) {
    shared
        .stop
        .run_until_cancelled(sweep_regularly(&shared))
        .await;
}

async fn sweep_regularly(shared: &Shared) {
    shared.accounts.current().await;
    // The last run may have ended before it rebuilt the index.
    let has_tombstones = shared.store.read(|reader| reader.has_tombstones()).await;
    let (mut is_index_outdated, mut rebuilt_at) = (has_tombstones.unwrap_or(true), Instant::now());
    loop {
        let revision = shared.accounts.revision();
        match sweep(shared, revision).await {
            Ok(0) => {}
            Ok(events) => {
                tracing::debug!(events, "expired events were deleted");
                is_index_outdated = true;
            }
            Err(error) => tracing::warn!(%error, "cannot delete expired messages"),
        }
        if is_index_outdated && rebuilt_at.elapsed() > REBUILD_INTERVAL {
            shared.store.rebuild_search();
            (is_index_outdated, rebuilt_at) = (false, Instant::now());
        }
        let changed = shared.accounts.changed_since(revision);
        let _ = tokio::time::timeout(SWEEP_INTERVAL, changed).await;
    }
}

/// Deletes all expired messages, and returns the number of their events. Stops early if the accounts change from
/// `revision`, because somebody may have ended a limit.
async fn sweep(shared: &Shared, revision: u64) -> Result<usize, StoreError> {
    // A limit may have ended while this node was down.
    if !shared.may_expire() {
        return Ok(0);
    }
    let mut events = 0;
    for (room, cutoff) in shared.retention_cutoffs() {
        let mut more = true;
        while more && shared.accounts.revision() == revision {
            let expired = shared.store.expire(room.clone(), cutoff).await?;
            events += expired.events;
            more = expired.more;
        }
    }
    Ok(events)
}
