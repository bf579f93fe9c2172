//! Keeps files from filling the disk, so that messages have room.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use chat_protocol::files::ByteSize;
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
            .fetch_update(Relaxed, Relaxed, add)
            .is_err()
        {
            self.has_lacked_space.store(true, Relaxed);
            let message = "the node's disk is too full for this file; messages still work";
            return Err(Refusal::new(ErrorCode::Unavailable, message));
        }
        let files = Arc::clone(self);
        Ok(Reservation { files, bytes })
    }

    /// Returns an alarm if the largest upload no longer fits. A chat that uses no files gets none.
    pub(crate) fn alarm(&self) -> Option<String> {
        if self.stored_files.load(Relaxed) == 0 && !self.has_lacked_space.load(Relaxed) {
            return None;
        }
        let (free, settings) = (self.free_bytes(), self.settings());
        (free <= settings.keep_free.saturating_add(settings.max)).then(|| {
            format!(
                "the disk is nearly full: the node refuses files that would leave less than {} (--keep-free)",
                ByteSize(settings.keep_free)
            )
        })
    }

    /// A file system that does not tell its free space counts as large.
    pub(super) fn free_bytes(&self) -> u64 {
        self.folder.free_bytes().unwrap_or(u64::MAX)
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        self.files.reserved_bytes.fetch_sub(self.bytes, Relaxed);
    }
}
