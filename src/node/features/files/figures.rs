//! This node's figures about files.

use std::sync::atomic::Ordering::Relaxed;

use chat_protocol::extra_figures::ExtraFigures;

use super::Files;
use super::wanted::FileBacklog;

impl Files {
    /// Leaves the free space, and the figures of notifications and bridges empty.
    pub(crate) fn figures(&self) -> ExtraFigures {
        ExtraFigures {
            node: self.node.clone(),
            files: self.stored_files.load(Relaxed),
            bytes: self.stored_bytes.load(Relaxed),
            wanted: self.wanted.count(),
            free_bytes: 0,
            notifications: Default::default(),
            entrances: Vec::new(),
        }
    }

    pub(crate) fn backlog(&self) -> FileBacklog {
        self.wanted.backlog()
    }

    /// Returns the size of the disk.
    pub(crate) fn disk_bytes(&self) -> Option<u64> {
        self.folder.disk_bytes().ok()
    }
}
