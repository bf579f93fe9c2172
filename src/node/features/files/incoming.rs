//! Writes a file that arrives in pieces, from a client or a peer. The network, the writes and the disk work at the same
//! time.

use std::io::{self, Write};
use std::sync::Arc;

use super::{Files, Job};
use crate::store::file_folder::Draft;

/// Pieces are gathered up to this many bytes, because each write changes to another thread. A file has two such buffers.
const WRITE_BYTES: usize = 128 * 1024;

/// A sync begins after this many bytes. So little is left for the last one, and a commit of the log waits behind little.
const SYNC_BYTES: usize = 2 << 20;

pub(super) struct IncomingFile {
    /// The last write. It gives back its buffer.
    writing: Job<(Draft, Vec<u8>)>,
    unwritten: Vec<u8>,
    syncing: Option<Job<()>>,
    unsynced_bytes: usize,
}

impl IncomingFile {
    /// A failure shows at the first write.
    pub(super) fn begin(files: &Arc<Files>) -> IncomingFile {
        let files = Arc::clone(files);
        IncomingFile {
            writing: Job::start(move || Ok((files.folder.draft()?, Vec::new()))),
            unwritten: Vec::new(),
            syncing: None,
            unsynced_bytes: 0,
        }
    }

    pub(super) async fn append(mut self, mut bytes: &[u8]) -> io::Result<IncomingFile> {
        while !bytes.is_empty() {
            let room = WRITE_BYTES - self.unwritten.len();
            let (fitting, rest) = bytes.split_at(room.min(bytes.len()));
            self.unwritten.reserve_exact(room);
            self.unwritten.extend_from_slice(fitting);
            if self.unwritten.len() == WRITE_BYTES {
                self = self.write().await?;
            }
            bytes = rest;
        }
        Ok(self)
    }

    pub(super) async fn finish(self) -> io::Result<Draft> {
        let written = self.write().await?;
        // The kernel reports a failure of the disk to only one sync.
        if let Some(syncing) = written.syncing {
            syncing.finish().await?;
        }
        Ok(written.writing.finish().await?.0)
    }

    async fn write(mut self) -> io::Result<IncomingFile> {
        let (mut draft, empty) = self.writing.finish().await?;
        if let Some(syncing) = self.syncing.take_if(|syncing| syncing.is_done()) {
            syncing.finish().await?;
        }
        if self.syncing.is_none() && self.unsynced_bytes >= SYNC_BYTES {
            let file = draft.handle()?;
            self.syncing = Some(Job::start(move || file.sync_data()));
            self.unsynced_bytes = 0;
        }
        let mut bytes = std::mem::replace(&mut self.unwritten, empty);
        self.unsynced_bytes += bytes.len();
        self.writing = Job::start(move || {
            draft.write_all(&bytes)?;
            bytes.clear();
            Ok((draft, bytes))
        });
        Ok(self)
    }
}
