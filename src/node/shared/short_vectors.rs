//! Gives the rest of the node the store's [`Retirement`]. Whatever takes a version vector from a client or a bridge
//! expands it, and whatever gives them one shortens it.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use chat_protocol::VersionVector;
use chat_protocol::version::WITH_EARLY_RETIREMENT;

use super::Shared;
use crate::store::{HeldLogs, Retirement};

impl Shared {
    pub(crate) fn retirement(&self) -> Retirement {
        // Facts and the entry for retired logs came in the same release.
        let is_allowed = || self.replicator().nodes_without_facts().is_empty();
        let retirement = self.store.retirement(self.now(), is_allowed);
        if self.accounts.gate.required() >= WITH_EARLY_RETIREMENT {
            retirement.early_for_good()
        } else if self.health.all_retire_early.load(Relaxed) {
            retirement.early()
        } else {
            retirement
        }
    }

    pub(crate) fn held_logs(&self, held: Arc<VersionVector>) -> HeldLogs {
        HeldLogs {
            held,
            retirement: self.retirement(),
        }
    }

    /// Returns the number of entries in the `since` of a client that is up to date.
    pub(crate) fn since_entries(&self) -> usize {
        self.retirement().shorten(&self.hub.published()).len()
    }
}
