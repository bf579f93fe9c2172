//! Creates and locks the data folder. Also fingerprints the log file, so that the store notices if the file was
//! replaced by a copy.

use std::fs::{DirBuilder, File, OpenOptions, TryLockError};
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

use crate::node::store::error::StoreError;

/// The name of the log's file in the data folder.
pub(crate) const LOG_FILE: &str = "log.sqlite3";
/// The file whose lock shows that a process uses the folder.
const LOCK_FILE: &str = "lock";
/// Only the OS user that runs the node may read the folder, because the log holds private conversations.
const FOLDER_MODE: u32 = 0o700;
const FILE_MODE: u32 = 0o600;

/// The lock on the folder, held while the store is open. The operating system releases it when the process
/// ends.
#[derive(Debug)]
pub(crate) struct FolderLock {
    file: File,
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

/// Creates the folder if it does not exist, and locks it. Also creates an empty log file if there is none, and gives
/// the log file the mode 600. SQLite gives its other files the same mode.
///
/// # Errors
/// `InUse`, `NotWritable`.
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
    let log = open(LOG_FILE)?;
    let mode = log.metadata().map_err(&not_writable)?.permissions().mode();
    if mode & 0o077 != 0 {
        log.set_permissions(PermissionsExt::from_mode(FILE_MODE))
            .map_err(&not_writable)?;
    }
    Ok((FolderLock { file: lock }, dir.join(LOG_FILE)))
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
    let metadata = std::fs::metadata(log).map_err(StoreError::not_writable(log))?;
    // Only Linux has a boot id. Other systems use the boot time instead.
    let boot = std::fs::read_to_string("/proc/sys/kernel/random/boot_id")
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
