//! Gives the rest of the node the store's [`Retirement`]. Whatever takes a version vector from a client or a bridge
//! expands it, and whatever gives them one shortens it.

use std::sync::Arc;

use chat_protocol::VersionVector;

use super::Shared;
use crate::store::{HeldLogs, Retirement};

impl Shared {
    pub(crate) fn retirement(&self) -> Retirement {
        self.store.retirement(self.now())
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
