//! Deletes the messages that are past their retention limit, and those of undone imports. Each node deletes its own copies.

use std::sync::Arc;
use std::time::Duration;

use chat_protocol::Origin;
use chat_protocol::health::units::duration;
use chat_protocol::health::{Alarm, AlarmKind};
use tokio::time::sleep;

use super::limits::{announce_expiry, retention_cutoffs};
use crate::shared::Shared;
use crate::shared::catching_up::Need;
use crate::store::StoreError;

/// Time between two searches for expired messages.
const SWEEP_INTERVAL: Duration = Duration::from_secs(60);

/// A longer pause raises an alarm.
const PAUSE_ALARM_S: u64 = 24 * 3600;

/// Deletes expired messages until the node stops.
pub async fn run(shared: Arc<Shared>) {
    shared
        .stop
        .run_until_cancelled(sweep_regularly(&shared))
        .await;
}

async fn sweep_regularly(shared: &Shared) {
    shared.up_to_date(Need::ReachableFacts).await;
    let mut is_regular = true;
    loop {
        let revision = shared.accounts.revision();
        let is_paused = check_pause(shared);
        match sweep(shared, revision, is_regular).await {
            Ok(0) => {}
            Ok(events) => tracing::debug!(events, "expired events were deleted"),
            Err(error) => tracing::warn!(%error, "cannot delete expired messages"),
        }
        is_regular = tokio::select! {
            () = shared.accounts.changed_since(revision) => false,
            () = shared.up_to_date(Need::MajorityFacts), if is_paused => true,
            () = sleep(SWEEP_INTERVAL) => true,
        };
    }
}

/// Returns whether retention has to wait, because another node may have lifted a limit or the time is in doubt.
/// Keeps the alarm up to date.
fn check_pause(shared: &Shared) -> bool {
    let has_limits = shared
        .accounts
        .read(|accounts| accounts.retention.all().next().is_some());
    let is_paused = has_limits && !shared.is_up_to_date(Need::MajorityFacts);
    let now = shared.now();
    // The clock has its own alarm.
    let lacks_facts = is_paused && shared.is_up_to_date(Need::TrustedTime);
    let since = shared.health.note_retention_pause(lacks_facts, now);
    let seconds = since.map_or(0, |since| now.abs_diff(since).as_secs());
    let alarm = (seconds > PAUSE_ALARM_S).then(|| {
        let time = duration(seconds);
        let nodes = shared.unconfirmed_nodes().join(", ");
        let text = format!(
            "no expired messages have been deleted for {time}: that needs a majority of the machines, and this node has no news from {nodes}"
        );
        Alarm::new(AlarmKind::RetentionPaused, text)
    });
    shared.health.set_alarms("retention", alarm);
    is_paused
}

/// Deletes all expired messages, and returns the number of their events. Stops early if the accounts change from
/// `revision`, because somebody may have ended a limit. Clients hear of each regular sweep, because some were offline
/// during the last one.
async fn sweep(shared: &Shared, revision: u64, is_regular: bool) -> Result<usize, StoreError> {
    let mut events = 0;
    for log in undone_imports(shared) {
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
    // A starting node's time may be wrong until this holds.
    if !shared.is_up_to_date(Need::MajorityFacts) {
        return Ok(events);
    }
    for (room, cutoff) in retention_cutoffs(shared) {
        let mut more = true;
        let events_before = events;
        while more
            && shared.is_up_to_date(Need::MajorityFacts)
            && shared.accounts.revision() == revision
        {
            let expired = shared.store.expire(room.clone(), cutoff).await?;
            events += expired.events;
            more = expired.more;
        }
        if events > events_before || (is_regular && !more) {
            announce_expiry(shared, room.as_ref(), cutoff);
        }
    }
    Ok(events)
}

/// Returns the logs of the imports that were undone, in the order of the decisions.
pub(crate) fn undone_imports(shared: &Shared) -> Vec<Origin> {
    shared
        .accounts
        .read(|accounts| accounts.imported.undone().to_vec())
}
