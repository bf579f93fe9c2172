//! Keeps files from filling the disk, so that messages have room.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use chat_protocol::{ErrorCode, Refusal};

use super::Files;

/// Space for a file that is being received. Dropping it gives the space back.
pub(super) struct Reservation {
    files: Arc<Files>,
    bytes: u64,
}

impl Files {
    pub(super) fn reserve(self: &Arc<Self>, bytes: u64) -> Result<Reservation, Refusal> {
        let available = self.free_bytes().saturating_sub(self.settings().keep_free);
        let add = |reserved: u64| reserved.checked_add(bytes).filter(|sum| *sum < available);
        if self
            .reserved_bytes
            .try_update(Relaxed, Relaxed, add)
            .is_err()
        {
            let message = "the node's disk is too full for this file; messages still work";
            return Err(Refusal::new(ErrorCode::Unavailable, message));
        }
        let files = Arc::clone(self);
        Ok(Reservation { files, bytes })
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        self.files.reserved_bytes.fetch_sub(self.bytes, Relaxed);
    }
}
