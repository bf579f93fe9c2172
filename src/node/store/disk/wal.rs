//! Keeps the write-ahead log short without delaying writers or readers.
//!
//! A separate thread copies committed pages from the write-ahead log into the database file while the writer
//! continues. Under constant load the thread never quite catches up. If the write-ahead log becomes too long,
//! the writer itself copies the rest, and then overwrites the write-ahead log from its beginning.

use std::fs::{File, OpenOptions};
use std::io;
use std::ops::Range;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::sync::mpsc::{SyncSender, sync_channel};
use std::sync::{Arc, Mutex, TryLockError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use chat_common::crashes::CrashGuard;
use chat_common::lock::lock;
use rusqlite::Connection;
use rustix::fs::{FallocateFlags, fallocate};

use crate::store::error::StoreError;
use crate::store::tables::schema;

/// When this many pages (4 MiB) of the write-ahead log are not in the database file yet, the writer wakes the thread
/// that copies them.
const COPY_AT_PAGES: i64 = 1024;

/// When the write-ahead log has this many pages (12 MiB), the writer restarts it: the writer copies the remaining pages
/// into the database file, and then overwrites the write-ahead log from its beginning. The limit leaves room in the
/// preallocated 16 MiB file for the pages that are written between two checks of the length.
const RESTART_AT_PAGES: i64 = 3 * 1024;

/// If the checkpoint thread is copying pages when the write-ahead log is due for a restart, the writer postpones the
/// restart. Once the write-ahead log has this many pages, the writer instead waits for the thread to finish.
const WAIT_AT_PAGES: i64 = 2 * RESTART_AT_PAGES;

/// If the thread does not keep up with large commits, the writer restarts the write-ahead log at this many pages (64 MiB).
const LARGE_COMMITS_PAGES_MAX: i64 = 16 * 1024;

/// Time until the writer's next attempt to restart the write-ahead log, after a reader has blocked the restart. Each
/// attempt can delay all writes by 250 ms.
const RESTART_PAUSE: Duration = Duration::from_secs(1);

/// After a failed restart of the write-ahead log, the writer normally waits for [`RESTART_PAUSE`]. It tries again
/// sooner if the write-ahead log has grown by this many pages (12 MiB).
const PAUSE_PAGES_MAX: i64 = 3 * 1024;

/// Size of the write-ahead log's file in bytes. The store extends the file to this size when it opens, because commits
/// are faster if the disk space is already allocated. If the file grows larger, SQLite later truncates it to this size.
pub(crate) const WAL_BYTES_KEPT: u32 = 16 * 1024 * 1024;

/// Number of bytes to allocate for the index of the write-ahead log (SQLite's `-shm` file) before it is used, so that a
/// write to it never fails on a full disk. An index of this size suffices for a write-ahead log of half a GiB.
pub(super) const INDEX_BYTES: u64 = 1024 * 1024;

/// SQLite extends the `-shm` file in pages of this size, but writes only one byte to each page. On a file system with
/// smaller blocks, the rest of the page stays unallocated.
const INDEX_PAGE_BYTES: u64 = 4096;

/// To clear the write-ahead log, the writer copies at most this many pages itself, and overwrites this many bytes between
/// two transactions. People's messages wait for both.
const WRITER_COPIES_PAGES: i64 = 64;
const ZEROED_AT_ONCE_BYTES: usize = 256 * 1024;

/// The sizes of the headers of the write-ahead log and of each page in it.
pub(in crate::store) const WAL_HEADER_BYTES: i64 = 32;
pub(in crate::store) const FRAME_HEADER_BYTES: i64 = 24;

/// After this many events, the writer checks whether the write-ahead log has become too long.
const CHECK_EVERY_EVENTS: u64 = 512;
/// After this many transactions, the writer checks whether the write-ahead log has become too long.
const CHECK_EVERY_COMMITS: u32 = 64;

/// Extends the file of the write-ahead log with zeros after its content. SQLite ignores the zeros. When SQLite later
/// overwrites them, the file system needs no new blocks, so a commit is nearly twice as fast. Call this before any
/// connection writes. If the disk is full, the file keeps its length.
fn preallocate_wal(log: &Path) {
    let lengthened = OpenOptions::new()
        .write(true)
        .open(wal_path(log))
        .and_then(|file| {
            let length = file.metadata()?.len();
            fill_with_zeros(&file, length, u64::from(WAL_BYTES_KEPT)).inspect_err(|_| {
                // Tries to restore the old length. A failure can be ignored, because the extra zeros do no harm.
                let _ = file.set_len(length);
            })
        });
    if let Err(error) = lengthened {
        tracing::debug!(%error, "cannot allocate the disk space of the write-ahead log");
    }
}

/// Allocates all disk blocks of the write-ahead log's index, the memory-mapped `-shm` file. On a full disk, a write to
/// an unallocated block of that file kills the process (SIGBUS). SQLite itself allocates only one block per 4 KiB,
/// which leaves holes on file systems with smaller blocks.
///
/// This function never closes the file that it opens. When a process closes any descriptor of a file, it loses all its
/// locks on that file, including those of SQLite. The next program that opens the log would then find no lock, and
/// truncate the index while this process uses it.
pub(in crate::store) fn preallocate_wal_index(database: &Path) {
    let index = sibling_file(database, "-shm");
    let taken = std::fs::metadata(&index).and_then(|known| {
        if known.blksize() >= INDEX_PAGE_BYTES {
            return Ok(());
        }
        let file = OpenOptions::new().write(true).open(&index)?;
        // The part that SQLite has made already has holes too, and must keep its content.
        let allocated = fallocate(&file, FallocateFlags::empty(), 0, INDEX_BYTES)
            .or_else(|_| fill_with_zeros(&file, file.metadata()?.len(), INDEX_BYTES));
        std::mem::forget(file);
        allocated
    });
    if let Err(error) = taken {
        tracing::debug!(%error, "cannot allocate the disk space of the write-ahead log's index");
    }
}

pub(in crate::store) fn wal_path(database: &Path) -> PathBuf {
    sibling_file(database, "-wal")
}

/// Returns the number of committed frames in the connection's write-ahead log. A frame is one version of a page.
pub(in crate::store) fn frame_count(conn: &Connection) -> Result<usize, StoreError> {
    Ok(usize::try_from(checkpoint(conn, "NOOP")?.total).unwrap_or(0))
}

/// Returns the path of a file that SQLite keeps beside the database.
fn sibling_file(database: &Path, suffix: &str) -> PathBuf {
    let mut path = database.as_os_str().to_owned();
    path.push(suffix);
    path.into()
}

fn fill_with_zeros(file: &File, from: u64, end: u64) -> io::Result<()> {
    let zeros = vec![0; 1024 * 1024];
    let mut at = from;
    while at < end {
        let left = usize::try_from(end - at).unwrap_or(usize::MAX);
        let part = &zeros[..left.min(zeros.len())];
        file.write_all_at(part, at)?;
        at += part.len() as u64;
    }
    file.sync_all()
}

/// Overwrites a part of the file with zeros, unless it is zeros already. Returns the position behind it; `None` at the end
/// of the file, and at a part of zeros if `is_thorough` is false.
fn zero_next_part(path: &Path, at: u64, is_thorough: bool) -> io::Result<Option<u64>> {
    let file = OpenOptions::new().read(true).write(true).open(path)?;
    let zeros = vec![0; ZEROED_AT_ONCE_BYTES];
    let mut part = vec![0; ZEROED_AT_ONCE_BYTES];
    let length = file.read_at(&mut part, at)?;
    let is_used = part[..length] != zeros[..length];
    if is_used {
        let last = part[..length].iter().rposition(|byte| *byte != 0);
        file.write_all_at(&zeros[..=last.unwrap_or(0)], at)?;
        file.sync_data()?;
    }
    Ok((is_used || (is_thorough && length > 0)).then_some(at + length as u64))
}

/// The writer's handle for starting checkpoints, which copy the write-ahead log into the database file.
pub(crate) struct Checkpointer {
    path: PathBuf,
    wake: Option<SyncSender<()>>,
    thread: Option<JoinHandle<()>>,
    /// Held during a checkpoint, so that the writer's thread and the checkpoint thread never run checkpoints at the
    /// same time.
    copy_lock: Arc<Mutex<()>>,
    events: u64,
    commits: u32,
    /// While this is set, the writer does not try to restart the write-ahead log, which means to overwrite it from its
    /// beginning.
    pause: Option<RestartPause>,
}

/// A back-off after a failed restart of the write-ahead log. The back-off ends at the time `until`, or earlier if the
/// write-ahead log reaches `at_pages` pages.
struct RestartPause {
    until: Instant,
    at_pages: i64,
}

impl Checkpointer {
    pub(crate) fn start(path: &Path) -> Result<Checkpointer, StoreError> {
        preallocate_wal_index(path);
        preallocate_wal(path);
        let conn = schema::open_checkpointer(path)?;
        let (wake, woken) = sync_channel::<()>(1);
        // Wakes the thread at once, to copy what an earlier process has left in the write-ahead log.
        let _ = wake.try_send(());
        let copying = Arc::new(Mutex::new(()));
        let held = Arc::clone(&copying);
        let thread = std::thread::Builder::new()
            .name("store-wal".to_owned())
            .spawn(move || {
                let _guard = CrashGuard("checkpoints");
                while woken.recv().is_ok() {
                    let _copying = lock(&held);
                    if let Err(error) = checkpoint(&conn, "PASSIVE") {
                        tracing::warn!(%error, "the store cannot copy its write-ahead log");
                    }
                }
            })
            .map_err(|error| StoreError::Unavailable(format!("no thread: {error}")))?;
        Ok(Checkpointer {
            path: path.to_owned(),
            wake: Some(wake),
            thread: Some(thread),
            copy_lock: copying,
            events: 0,
            commits: 0,
            pause: None,
        })
    }

    /// Copies the whole write-ahead log into the database file, and begins it anew. The writer calls this between two
    /// transactions, with its own connection. `commit` must commit some change.
    ///
    /// # Errors
    /// `Busy`, if a reader still needs the write-ahead log, or if much is left to copy and `is_urgent` is false;
    /// `Unavailable`.
    pub(crate) fn restart(
        &self,
        conn: &Connection,
        is_urgent: bool,
        commit: impl FnOnce() -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        let left = checkpoint(conn, "NOOP")?;
        let _copying = match self.copy_lock.try_lock() {
            Ok(copying) if is_urgent || left.total - left.copied <= WRITER_COPIES_PAGES => copying,
            Err(_) if is_urgent => lock(&self.copy_lock),
            Ok(_) | Err(_) => {
                self.wake_thread();
                return Err(StoreError::Busy);
            }
        };
        // This checkpoint does not wait. So a backup, which reads for minutes, does not delay the writer.
        let before = checkpoint(conn, "PASSIVE")?;
        if before.copied < before.total {
            return Err(StoreError::Busy);
        }
        // If no reader is in the way, the commit begins the file anew, with a header that voids all former frames.
        commit()?;
        match checkpoint(conn, "NOOP")?.copied {
            0 => Ok(()),
            _ => Err(StoreError::Busy),
        }
    }

    /// Overwrites some void frames with zeros, from the position `from` on. Returns the position at which to go on. The
    /// writer calls this between two transactions.
    pub(crate) fn zero_void_frames(
        &self,
        conn: &Connection,
        from: u64,
        is_thorough: bool,
    ) -> Result<Option<u64>, StoreError> {
        let page_bytes: i64 = conn.pragma_query_value(None, "page_size", |row| row.get(0))?;
        let frames = checkpoint(conn, "NOOP")?.total;
        // Without frames, the header that voids the former ones may not be on the disk yet.
        if frames <= 0 {
            return Err(StoreError::Unavailable(
                "the write-ahead log has no frames".to_owned(),
            ));
        }
        let used = WAL_HEADER_BYTES + frames * (FRAME_HEADER_BYTES + page_bytes);
        zero_next_part(&wal_path(&self.path), from.max(used as u64), is_thorough)
            .map_err(|error| StoreError::Unavailable(error.to_string()))
    }

    /// Writes these bytes of the write-ahead log over themselves, so that the next fsync covers them.
    pub(in crate::store) fn write_again(&self, bytes: Range<u64>) -> Result<(), StoreError> {
        let copy = || {
            let file = OpenOptions::new()
                .read(true)
                .write(true)
                .open(wal_path(&self.path))?;
            let end = bytes.end.min(file.metadata()?.len());
            let mut part = vec![0; end.saturating_sub(bytes.start) as usize];
            file.read_exact_at(&mut part, bytes.start)?;
            file.write_all_at(&part, bytes.start)
        };
        copy().map_err(|error| StoreError::Unavailable(error.to_string()))
    }

    /// Like [`Checkpointer::after_commit`], but lets the thread copy the pages, so that people's messages do not wait for
    /// that. Once all are copied, SQLite begins the write-ahead log anew by itself.
    pub(crate) fn after_large_commit(&mut self, conn: &Connection) -> Result<(), StoreError> {
        if checkpoint(conn, "NOOP")?.total >= LARGE_COMMITS_PAGES_MAX {
            return self.after_commit(conn, CHECK_EVERY_EVENTS);
        }
        self.wake_thread();
        Ok(())
    }

    fn wake_thread(&self) {
        if let Some(wake) = &self.wake {
            // If the channel is full, the thread is already awake.
            let _ = wake.try_send(());
        }
    }

    /// Starts a checkpoint if the write-ahead log is too long. Checks the length only every `CHECK_EVERY_EVENTS` events
    /// or `CHECK_EVERY_COMMITS` transactions. The writer calls this after each transaction, with its own connection.
    pub(crate) fn after_commit(
        &mut self,
        conn: &Connection,
        events: u64,
    ) -> Result<(), StoreError> {
        self.events += events;
        self.commits += 1;
        if self.events < CHECK_EVERY_EVENTS && self.commits < CHECK_EVERY_COMMITS {
            return Ok(());
        }
        self.events = 0;
        self.commits = 0;
        checkpoint(conn, "NOOP").and_then(|pages| {
            let is_over = |pause: &RestartPause| {
                pause.until <= Instant::now() || pages.total >= pause.at_pages
            };
            if pages.total >= RESTART_AT_PAGES && self.pause.as_ref().is_none_or(is_over) {
                let _copying = match self.copy_lock.try_lock() {
                    Ok(copying) => copying,
                    Err(TryLockError::WouldBlock) if pages.total < WAIT_AT_PAGES => return Ok(()),
                    Err(TryLockError::WouldBlock | TryLockError::Poisoned(_)) => {
                        lock(&self.copy_lock)
                    }
                };
                let tried = checkpoint(conn, "RESTART")?;
                self.pause = tried.busy.then(|| RestartPause {
                    until: Instant::now() + RESTART_PAUSE,
                    at_pages: pages.total + PAUSE_PAGES_MAX,
                });
                return Ok(());
            }
            if pages.total - pages.copied >= COPY_AT_PAGES {
                self.wake_thread();
            }
            Ok(())
        })
    }
}

impl Drop for Checkpointer {
    fn drop(&mut self) {
        self.wake = None;
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

/// The result of a checkpoint: how many pages the write-ahead log has, and how many of them are copied.
struct WalPages {
    /// A reader blocked the checkpoint.
    busy: bool,
    total: i64,
    copied: i64,
}

fn checkpoint(conn: &Connection, mode: &str) -> Result<WalPages, StoreError> {
    let pages = conn
        .prepare_cached(&format!("PRAGMA wal_checkpoint({mode})"))?
        .query_row([], |row| {
            Ok(WalPages {
                busy: row.get(0)?,
                total: row.get(1)?,
                copied: row.get(2)?,
            })
        })?;
    Ok(pages)
}
