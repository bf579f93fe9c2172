//! Keeps files from filling the disk, so that messages have room.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use chat_protocol::files::ByteSize;
use chat_protocol::health::{Alarm, AlarmKind};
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
            let message = "the node's disk is too full for this file; messages still work";
            return Err(Refusal::new(ErrorCode::Unavailable, message));
        }
        let files = Arc::clone(self);
        Ok(Reservation { files, bytes })
    }

    /// Returns an alarm if the largest upload no longer fits. That also warns before messages do not.
    pub(crate) fn alarm(&self, free: u64) -> Option<Alarm> {
        let settings = self.settings();
        (free <= settings.keep_free.saturating_add(settings.max)).then(|| {
            let free = ByteSize(free);
            let kept = ByteSize(settings.keep_free);
            let text = format!(
                "the disk is nearly full: {free} are free, and the node rejects files that would leave less than {kept} (--keep-free)"
            );
            Alarm::new(AlarmKind::DiskLow, text)
        })
    }

    /// A file system that does not tell its free space counts as large.
    pub(crate) fn free_bytes(&self) -> u64 {
        self.folder.free_bytes().unwrap_or(u64::MAX)
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        self.files.reserved_bytes.fetch_sub(self.bytes, Relaxed);
    }
}
