//! Deletes the messages that are past their retention limit, and those of undone imports. Each node deletes its own copies.

use std::sync::Arc;
use std::time::Duration;

use crate::shared::Shared;
use crate::store::StoreError;

/// Time between two searches for expired messages.
const SWEEP_INTERVAL: Duration = Duration::from_secs(60);

/// Deletes expired messages until the node stops.
pub async fn run(shared: Arc<Shared>) {
    shared
        .stop
        .run_until_cancelled(sweep_regularly(&shared))
        .await;
}

async fn sweep_regularly(shared: &Shared) {
    // A limit may have ended while this node was down.
    shared.confirmed().await;
    let mut is_regular = true;
    loop {
        let revision = shared.accounts.revision();
        match sweep(shared, revision, is_regular).await {
            Ok(0) => {}
            Ok(events) => tracing::debug!(events, "expired events were deleted"),
            Err(error) => tracing::warn!(%error, "cannot delete expired messages"),
        }
        let changed = shared.accounts.changed_since(revision);
        is_regular = tokio::time::timeout(SWEEP_INTERVAL, changed).await.is_err();
    }
}

/// Deletes all expired messages, and returns the number of their events. Stops early if the accounts change from
/// `revision`, because somebody may have ended a limit. Clients hear of each regular sweep, because some were offline
/// during the last one.
async fn sweep(shared: &Shared, revision: u64, is_regular: bool) -> Result<usize, StoreError> {
    let mut events = 0;
    for log in shared.undone_imports() {
        let mut more = true;
        while more && shared.accounts.revision() == revision {
            let removed = shared.store.undo_import(log.clone()).await?;
            events += removed.events;
            more = removed.more;
        }
    }
    if events > 0 {
        shared.show_history_changed();
    }
    for (room, cutoff) in shared.retention_cutoffs() {
        let (mut more, events_before) = (true, events);
        while more && shared.may_expire() && shared.accounts.revision() == revision {
            let expired = shared.store.expire(room.clone(), cutoff).await?;
            events += expired.events;
            more = expired.more;
        }
        if events > events_before || (is_regular && !more) {
            shared.announce_expiry(room.as_ref(), cutoff);
        }
    }
    Ok(events)
}
