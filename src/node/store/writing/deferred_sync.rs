//! Commits read markers without an fsync, because everybody in a room moves theirs after each message. The next ordinary
//! commit syncs them, since the write-ahead log is one file. Peers learn of their revisions only then.

use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::soft::SoftRow;

use super::disk_watch::DiskState;
use super::writer::{WriteRequest, Writer, probe};
use crate::store::{Store, StoreError};

const SYNC_AFTER: Duration = Duration::from_secs(1);

/// The state of the commits since the last fsync.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Unsynced {
    #[default]
    Nothing,
    Markers,
    /// A later transaction has failed. After a failed fsync, Linux may never write the markers' pages, and a power cut
    /// would then lose all commits after them.
    Doubtful,
}

impl Store {
    /// Like [`Store::merge_soft`], but a power cut within the next second may lose the rows.
    pub(crate) async fn merge_read_markers(
        &self,
        rows: Vec<SoftRow>,
    ) -> Result<Vec<SoftRow>, StoreError> {
        self.send_request(|reply| WriteRequest::MergeReadMarkers(rows, reply))
            .await
    }

    /// Syncs the read markers that no other commit has synced. Never returns.
    pub(crate) async fn keep_synced(&self) {
        loop {
            self.shared.sync_wanted.notified().await;
            tokio::time::sleep(SYNC_AFTER).await;
            if *lock(&self.shared.unsynced) != Unsynced::Nothing {
                self.probe_disk().await;
            }
        }
    }
}

impl Writer {
    /// A commit without an fsync must not make a failing disk look well.
    pub(super) fn may_defer_sync(&self, disk: DiskState) -> bool {
        disk == DiskState::Well && !self.shared.counters.is_failing()
    }

    /// Makes the commit of the open transaction sync the earlier ones. SQLite syncs nothing if no page has changed.
    pub(super) fn include_unsynced(&self, has_changes: bool) -> Result<(), StoreError> {
        let unsynced = *lock(&self.shared.unsynced);
        if unsynced == Unsynced::Doubtful {
            self.checkpoints
                .write_again(self.unclean.unsynced_bytes())?;
        }
        if unsynced == Unsynced::Nothing || has_changes {
            Ok(())
        } else {
            probe(&self.log)
        }
    }

    pub(super) fn note_outcome(&self, is_deferred: bool, has_failed: bool) {
        let unsynced = &mut *lock(&self.shared.unsynced);
        let rev = self.log.soft_rev as u64;
        if has_failed {
            if *unsynced == Unsynced::Markers {
                *unsynced = Unsynced::Doubtful;
            }
        } else if !is_deferred {
            *unsynced = Unsynced::Nothing;
            self.shared
                .soft_rev
                .send_if_modified(|shown| std::mem::replace(shown, rev) != rev);
        } else if *unsynced == Unsynced::Nothing && rev != *self.shared.soft_rev.borrow() {
            *unsynced = Unsynced::Markers;
            self.shared.sync_wanted.notify_one();
        }
    }
}
