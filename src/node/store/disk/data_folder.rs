//! Creates and locks the data folder. Also fingerprints the log file, so that the store notices if the file was
//! replaced by a copy.

use std::fs::{self, DirBuilder, File, OpenOptions, TryLockError};
use std::io::{Read, Write};
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

use rusqlite::{Connection, ErrorCode, OpenFlags};

use crate::store::error::StoreError;
use crate::store::tables::schema;

/// The name of the log's file in the data folder.
pub const LOG_FILE: &str = "log.sqlite3";
/// The file whose lock shows that a process uses the folder.
pub(super) const LOCK_FILE: &str = "lock";
/// A new file system has this folder, and still counts as empty.
pub(super) const LOST_AND_FOUND: &str = "lost+found";
/// Holds disk space for the next start, which deletes this file first. SQLite cannot even read without room for a
/// write-ahead log and its index, and the disk may fill up while the store is open or closed.
const RESERVE_FILE: &str = "reserve";
/// Room for the indexes of two write-ahead logs, of the messages and of the search, and as much again as one takes.
const RESERVE_BYTES: usize = 3 * super::wal::INDEX_BYTES as usize;
/// Only the OS user that runs the node may read the folder, because the log holds private conversations.
const FOLDER_MODE: u32 = 0o700;
const FILE_MODE: u32 = 0o600;

/// Every SQLite database begins with these bytes.
const SQLITE_MAGIC: &[u8] = b"SQLite format 3\0";
/// How many bytes of SQLite's header are read: enough to include the page count.
pub(super) const HEADER_BYTES: usize = 32;

/// The lock on the folder, held while the store is open. The operating system releases it when the process
/// ends.
#[derive(Debug)]
pub(crate) struct FolderLock {
    file: File,
    dir: PathBuf,
}

impl FolderLock {
    /// Releases the lock, and keeps as much of the reserve as the disk has room for.
    pub(crate) fn release_with_reserve(self) {
        let reserve = fs::metadata(self.dir.join(RESERVE_FILE));
        if !reserve.is_ok_and(|file| file.len() == RESERVE_BYTES as u64) {
            self.write_reserve();
        }
    }

    /// Keeps the reserve while the store is open, unless the running node needs that space.
    pub(crate) fn keep_reserve_if_room(&self) {
        if self.has_free(2 * RESERVE_BYTES as u64) {
            self.write_reserve();
        }
    }

    /// Returns whether the folder's disk has so many free bytes.
    pub(crate) fn has_free(&self, bytes: u64) -> bool {
        rustix::fs::statvfs(&self.dir)
            .is_ok_and(|disk| disk.f_bavail.saturating_mul(disk.f_frsize) >= bytes)
    }

    fn write_reserve(&self) {
        // A file system that compresses would give zeros no space.
        let mut filler = vec![0; RESERVE_BYTES];
        let _ = getrandom::fill(&mut filler);
        let mut options = OpenOptions::new();
        options.write(true).create(true).mode(FILE_MODE);
        let file = options.open(self.dir.join(RESERVE_FILE));
        if let Err(error) = file.and_then(|mut file| file.write_all(&filler)) {
            tracing::debug!(%error, "cannot keep disk space for the next start");
        }
    }
}

impl Drop for FolderLock {
    /// Unlocks explicitly: closing the file does not release the lock while a child process between fork and
    /// exec still has a copy of the descriptor.
    fn drop(&mut self) {
        if let Err(error) = self.file.unlock() {
            tracing::warn!(%error, "cannot let go of the data folder");
        }
    }
}

/// Creates the folder if it does not exist, and locks it. Also creates a log if there is none, and gives
/// the log file the mode 600. SQLite gives its other files the same mode.
///
/// # Errors
/// `InUse`, `NotWritable`, `Unavailable`; `Damaged`, if the log's file is empty or cut short.
pub(crate) fn open_and_lock(dir: &Path) -> Result<(FolderLock, PathBuf), StoreError> {
    let not_writable = StoreError::not_writable(dir);
    create(dir)?;
    let open = |name: &str| {
        OpenOptions::new()
            .read(true)
            .write(true)
            .create(true)
            .truncate(false)
            .mode(FILE_MODE)
            .open(dir.join(name))
            .map_err(&not_writable)
    };
    let lock = open(LOCK_FILE)?;
    match lock.try_lock() {
        Ok(()) => {}
        Err(TryLockError::WouldBlock) => return Err(StoreError::InUse(dir.to_owned())),
        Err(TryLockError::Error(error)) => return Err(not_writable(error)),
    }
    let lock = FolderLock {
        file: lock,
        dir: dir.to_owned(),
    };
    let _ = fs::remove_file(dir.join(RESERVE_FILE));
    if !dir.join(LOG_FILE).exists() {
        create_log(dir)?;
    }
    let log = open(LOG_FILE)?;
    check_length(dir, &log)?;
    let mode = log.metadata().map_err(&not_writable)?.permissions().mode();
    if mode & 0o077 != 0 {
        log.set_permissions(PermissionsExt::from_mode(FILE_MODE))
            .map_err(&not_writable)?;
    }
    Ok((lock, dir.join(LOG_FILE)))
}

/// Creates the log with its tables under another name, and then renames it. So a log without tables is always a damaged
/// one, and never one whose creation was interrupted.
fn create_log(dir: &Path) -> Result<(), StoreError> {
    let not_writable = StoreError::not_writable(dir);
    // SQLite would apply a write-ahead log that another database has left behind.
    for suffix in [
        "-wal",
        "-shm",
        ".new",
        ".new-wal",
        ".new-shm",
        ".new-journal",
    ] {
        let _ = fs::remove_file(dir.join(format!("{LOG_FILE}{suffix}")));
    }
    let draft = dir.join(format!("{LOG_FILE}.new"));
    let mut options = OpenOptions::new();
    let created = options.write(true).create_new(true).mode(FILE_MODE);
    drop(created.open(&draft).map_err(&not_writable)?);
    let conn = schema::open_writer(&draft)?;
    conn.execute_batch("PRAGMA wal_checkpoint(TRUNCATE)")?;
    conn.close().map_err(|(_, error)| error)?;
    fs::rename(&draft, dir.join(LOG_FILE))
        .and_then(|()| File::open(dir)?.sync_all())
        .map_err(not_writable)
}

/// Refuses a log that is empty or cut short. SQLite would take the first for a new database, and fill a cut page with
/// zeros. The file of another program passes, and is refused when SQLite opens it.
fn check_length(dir: &Path, log: &File) -> Result<(), StoreError> {
    let not_writable = StoreError::not_writable(dir);
    let bytes = log.metadata().map_err(&not_writable)?.len();
    let mut header = Vec::new();
    let read = log.take(HEADER_BYTES as u64).read_to_end(&mut header);
    read.map_err(not_writable)?;
    let wal = fs::metadata(dir.join(format!("{LOG_FILE}-wal")));
    let has_wal = wal.is_ok_and(|wal| wal.len() > 0);
    let is_cut = match <[u8; HEADER_BYTES]>::try_from(header) {
        Err(_) => true,
        // The pages that the file lacks may be in the write-ahead log. The first page alone holds no table.
        Ok(header) => database_size(&header).is_some_and(|size| {
            if has_wal {
                bytes < size.bytes() && !has_all_pages(&dir.join(LOG_FILE))
            } else {
                bytes < size.bytes() || size.pages <= 1
            }
        }),
    };
    match (is_cut, bytes) {
        (false, _) => Ok(()),
        (true, 0) => Err(StoreError::Damaged(format!("{LOG_FILE} is empty"))),
        (true, _) => Err(StoreError::Damaged(format!(
            "{LOG_FILE} was cut short at {bytes} bytes"
        ))),
    }
}

/// Reads the whole log, with its write-ahead log, and changes neither.
fn has_all_pages(log: &Path) -> bool {
    let checked =
        Connection::open_with_flags(log, OpenFlags::SQLITE_OPEN_READ_ONLY).and_then(|conn| {
            conn.query_row("PRAGMA quick_check(1)", [], |row| row.get::<_, String>(0))
        });
    match checked {
        Ok(verdict) => verdict == "ok",
        // Other errors, such as a full disk, say nothing about the log.
        Err(error) => error.sqlite_error_code() != Some(ErrorCode::DatabaseCorrupt),
    }
}

/// The size of a database according to its header.
pub(super) struct DatabaseSize {
    page_bytes: u64,
    pages: u64,
}

impl DatabaseSize {
    pub(super) fn bytes(&self) -> u64 {
        self.page_bytes * self.pages
    }
}

/// Returns `None` if the header is not SQLite's.
pub(super) fn database_size(header: &[u8; HEADER_BYTES]) -> Option<DatabaseSize> {
    let page_bytes = match u16::from_be_bytes([header[16], header[17]]) {
        1 => 65_536,
        bytes => u64::from(bytes),
    };
    let pages = u32::from_be_bytes([header[28], header[29], header[30], header[31]]).into();
    (header.starts_with(SQLITE_MAGIC)).then_some(DatabaseSize { page_bytes, pages })
}

/// Creates the folder if it does not exist.
///
/// # Errors
/// `NotWritable`.
pub(crate) fn create(dir: &Path) -> Result<(), StoreError> {
    DirBuilder::new()
        .recursive(true)
        .mode(FOLDER_MODE)
        .create(dir)
        .map_err(StoreError::not_writable(dir))
}

/// Returns a fingerprint of the log file: its device, its inode and the boot id. The fingerprint changes if the file is
/// replaced by a copy or the machine reboots. The file may then lack events that peers have received, for example after
/// a power cut, so the store switches to a new origin.
///
/// # Errors
/// `NotWritable`, when the file's metadata cannot be read.
pub(crate) fn file_identity(log: &Path) -> Result<String, StoreError> {
    let metadata = fs::metadata(log).map_err(StoreError::not_writable(log))?;
    // Only Linux has a boot id. Other systems use the boot time instead.
    let boot = fs::read_to_string("/proc/sys/kernel/random/boot_id")
        .unwrap_or_else(|_| format!("started {:?}", sysinfo::System::boot_time()));
    Ok(format!(
        "{}:{} {}",
        metadata.dev(),
        metadata.ino(),
        boot.trim()
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_child_process_with_a_copy_does_not_keep_the_folder_locked() {
        let dir = tempfile::tempdir().unwrap();
        let (lock, _) = open_and_lock(dir.path()).unwrap();
        // Between fork and exec, a child process has a copy of the lock file's descriptor. `_copy` simulates that copy.
        let _copy = lock.file.try_clone().unwrap();
        assert!(matches!(
            open_and_lock(dir.path()),
            Err(StoreError::InUse(_))
        ));
        drop(lock);
        assert!(open_and_lock(dir.path()).is_ok());
    }
}
