//! The files of messages: on this node's disk, and their copies on the other nodes. The log decides which files exist;
//! this module makes the disk agree with it. Who may upload or read a file is decided in `http`.
//!
//! Reading order: `http` (the requests), `uploads`, `copying` (to and from peers, over `peers`), `tidying` (what the log says),
//! `reading`, `metadata` with `location`, `quota`, `space`, `job`.
//!
//! Invariants: A file has its name only when it is whole and on the disk. No byte leaves the node before the file's hash
//! was checked. Each change of a message's folder holds the lock `usage`, and ends with a look at the log.
//!
//! Clients and bridges transfer files by HTTP, on a second connection to the client port. Between nodes they travel
//! through the engine, because a client port may listen on loopback only. A node asks for two parts at a time, of 64 to
//! 256 KiB, so events wait behind little. A forwarded file is an upload from the node's own disk.

mod copying;
mod following;
mod http;
mod import;
mod incoming;
mod job;
mod kind;
pub mod location;
mod metadata;
mod part_size;
mod peers;
mod quota;
mod reading;
mod space;
#[cfg(test)]
mod tests;
mod tidying;
mod uploads;
mod wanted;

use std::collections::HashMap;
use std::io;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, OnceLock, Weak};

use chat_protocol::extra_figures::ExtraFigures;
use chat_protocol::files::{ByteSize, FileKey};
use chat_protocol::health::{Alarm, AlarmKind};
use tokio::sync::{Semaphore, oneshot};

pub(crate) use self::http::{FileClient, respond};
pub(crate) use self::import::FileImport;
pub use self::import::{PreparedFile, prepare_import};
pub(crate) use self::peers::{FilePeers, PeerRegistration};
use self::wanted::FileBacklog;
use crate::config::Config;
use crate::shared::Shared;
use crate::shared::supervision::start_job;
use crate::store::Store;
use crate::store::file_folder::FileFolder;

/// The operator's limits, in bytes.
#[derive(Clone, Copy, Debug)]
pub struct FileSettings {
    /// The size of the largest upload; 0 turns uploads off.
    pub max: u64,
    /// The bytes that a user may upload in a day; 0 for no limit.
    pub per_day: u64,
    /// The free space that files leave to messages.
    pub keep_free: u64,
    /// If set, the node fetches files only for readers, and keeps about this much of them.
    pub cache: Option<u64>,
}

impl Default for FileSettings {
    fn default() -> FileSettings {
        FileSettings {
            max: 50 << 20,
            per_day: 1 << 30,
            keep_free: 1 << 30,
            cache: None,
        }
    }
}

pub(crate) struct Files {
    peers: Arc<FilePeers>,
    settings: OnceLock<FileSettings>,
    node: String,
    copies_wanted: u32,
    folder: FileFolder,
    store: Store,
    /// The number and size of the files in each subfolder. The lock is held during disk I/O, so only threads for blocking work take it.
    usage: Mutex<Box<[tidying::Usage; 256]>>,
    /// The sums of `usage`.
    stored_files: AtomicU64,
    stored_bytes: AtomicU64,
    /// The bytes of the files that are being received.
    reserved_bytes: AtomicU64,
    wanted: wanted::WantedFiles,
    checked: Mutex<reading::CheckedFiles>,
    quotas: Mutex<quota::Quotas>,
    /// Lets one task at a time fetch each file.
    fetching: Mutex<HashMap<FileKey, Weak<Semaphore>>>,
    /// Lets one image at a time be decoded, which may take hundreds of megabytes.
    decoding: Arc<Semaphore>,
    downloads: Arc<Semaphore>,
}

impl Files {
    pub(crate) fn new(config: &Config, store: Store) -> Arc<Files> {
        Arc::new(Files {
            peers: FilePeers::new(),
            settings: OnceLock::new(),
            node: config.name.clone(),
            copies_wanted: config.copies,
            folder: FileFolder::in_data(&config.data),
            store,
            usage: Mutex::new(Box::new([tidying::Usage::default(); 256])),
            stored_files: AtomicU64::new(0),
            stored_bytes: AtomicU64::new(0),
            reserved_bytes: AtomicU64::new(0),
            wanted: wanted::WantedFiles::default(),
            checked: Mutex::default(),
            quotas: Mutex::default(),
            fetching: Mutex::default(),
            decoding: Arc::new(Semaphore::new(1)),
            downloads: Arc::new(Semaphore::new(reading::DOWNLOADS_MAX)),
        })
    }

    /// Takes the settings, and removes what a crash has left. Call it before the node serves anybody.
    pub(crate) async fn prepare(self: &Arc<Self>, settings: FileSettings) {
        self.settings.get_or_init(|| settings);
        if let Err(error) = self.blocking(|files| files.folder.remove_drafts()).await {
            tracing::warn!(%error, "cannot remove unfinished files");
        }
    }

    pub(crate) fn peers(&self) -> &Arc<FilePeers> {
        &self.peers
    }

    pub(crate) fn settings(&self) -> FileSettings {
        self.settings.get().copied().unwrap_or_default()
    }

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

    async fn blocking<T: Send + 'static>(
        self: &Arc<Self>,
        work: impl FnOnce(&Files) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        let files = Arc::clone(self);
        blocking(move || work(&files)).await
    }

    /// Call this if the log is new or restored. Otherwise the files of the messages that it has yet to fetch would look
    /// like those of expired ones, and be removed.
    pub(crate) async fn forget_sent(self: &Arc<Self>) {
        if let Err(error) = self.blocking(|files| files.folder.unmark_all()).await {
            tracing::warn!(%error, "cannot reset the marks of files");
        }
    }
}

/// Work on a thread for blocking work. It goes on if this is dropped.
struct Job<T>(oneshot::Receiver<io::Result<T>>);

impl<T: Send + 'static> Job<T> {
    fn start(work: impl FnOnce() -> io::Result<T> + Send + 'static) -> Job<T> {
        let (answer, answered) = oneshot::channel();
        // With the closure's type hidden, the compiler makes one copy of tokio's task for all kinds of work.
        let job: Box<dyn FnOnce() + Send> = Box::new(move || drop(answer.send(work())));
        tokio::task::spawn_blocking(job);
        Job(answered)
    }

    fn is_done(&self) -> bool {
        !self.0.is_empty()
    }

    /// A panic becomes an error.
    async fn finish(self) -> io::Result<T> {
        self.0.await.map_err(io::Error::other)?
    }
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> io::Result<T> {
    Job::start(work).finish().await
}

pub(super) fn start_jobs(shared: &Arc<Shared>) {
    start_job(shared, "files", job::run);
}
