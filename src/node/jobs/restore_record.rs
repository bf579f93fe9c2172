//! Records a restore from a backup as a fact, once no other node can supply more. Until then, a message that this node
//! lacks may still arrive, so clients must not call it lost.
//!
//! The fact is part of the keys of offline copies, so each device learns of the restore once.

use std::sync::Arc;
use std::time::Duration;

use chat_protocol::fact::{Author, Change};
use chat_protocol::requests::offline_copy::EXPIRY_DAYS;
use chat_protocol::requests::restore::Restore;
use chat_protocol::retired::EpochDay;
use tokio::time::sleep;

use crate::shared::Shared;
use crate::shared::catching_up::{self, Need};
use crate::store::provenance::RestoredFrom;

/// Time between two checks while a machine is missing, or the node fetches events, or cannot store the fact.
const RETRY: Duration = Duration::from_secs(1);

pub(crate) async fn run(shared: Arc<Shared>) {
    while catching_up::unrecorded_restore(&shared).is_some() {
        shared.up_to_date(Need::ReachableFacts).await;
        if let Some(own) = catching_up::unrecorded_restore(&shared)
            && shared.unconfirmed_nodes().is_empty()
            && catching_up::has_events_of_peers(&shared)
        {
            let change = Change::Restored(describe(&shared, own));
            match shared.decide(Author::Machine, "", vec![change]).await {
                Ok(_) => return,
                Err(error) => tracing::debug!(%error, "the restore cannot be recorded yet"),
            }
        }
        sleep(RETRY).await;
    }
}

fn describe(shared: &Shared, own: RestoredFrom) -> Restore {
    // A node that was cut off at its backup lacks older messages too.
    let from = EpochDay::of(own.backup_at).minus(EXPIRY_DAYS);
    Restore {
        backup_at: own.backup_at,
        // People may have written to the old data after `chat restore`.
        restored_at: own.restored_at.max(shared.now()),
        had_survivor: own.had_survivor,
        from: from.start(),
        kept: shared.retirement().logs_since(&shared.store.held(), from),
    }
}
