//! The temporary folder of a session, with its sockets. The bridge holds a lock in it, so a later bridge can tell the
//! folders that a killed one has left.

use std::fs::{self, File, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::Path;

use tempfile::TempDir;

use super::key_folders::remove;

/// A folder in memory, for the files of sessions while the disk is full.
pub(super) const MEMORY_FOLDER: &str = "/dev/shm";

const PREFIX: &str = "chat-ssh.";

/// A folder without this file is being made, or is on a file system without locks, where its bridge may be running.
const LOCK_FILE: &str = "lock";

/// Dropping it removes the folder, and then releases the lock.
pub(super) struct TemporaryFolder {
    folder: TempDir,
    _lock: File,
}

impl TemporaryFolder {
    pub(super) fn create_in(parent: &Path) -> io::Result<TemporaryFolder> {
        let folder = tempfile::Builder::new()
            .prefix(PREFIX)
            .permissions(Permissions::from_mode(0o700))
            .tempdir_in(parent)?;
        let unnamed = folder.path().join("lock.new");
        let file = File::create(&unnamed)?;
        // On a file system without locks, the folder works too, but outlasts a killed bridge.
        if file.try_lock().is_ok() {
            fs::rename(unnamed, folder.path().join(LOCK_FILE))?;
        }
        Ok(TemporaryFolder {
            folder,
            _lock: file,
        })
    }

    pub(super) fn path(&self) -> &Path {
        self.folder.path()
    }
}

/// Removes this user's folders in `parent` whose bridge no longer runs.
pub(super) fn remove_abandoned(parent: &Path) {
    let user = rustix::process::geteuid().as_raw();
    for entry in fs::read_dir(parent).into_iter().flatten().flatten() {
        let is_ours = entry.file_name().to_string_lossy().starts_with(PREFIX)
            && (entry.metadata()).is_ok_and(|metadata| metadata.is_dir() && metadata.uid() == user);
        if is_ours
            && let Ok(file) = File::open(entry.path().join(LOCK_FILE))
            && file.try_lock().is_ok()
            // A session that has just ended has removed its folder itself.
            && entry.path().exists()
        {
            remove(&entry.path());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_folder_whose_lock_is_free_goes() {
        let parent = tempfile::tempdir().unwrap();
        let [running, killed] =
            [(); 2].map(|()| TemporaryFolder::create_in(parent.path()).unwrap());
        let of_killed = killed.folder.keep();
        drop(killed._lock);
        let of_older = parent.path().join("chat-ssh.older");
        fs::create_dir(&of_older).unwrap();
        remove_abandoned(parent.path());
        assert_eq!(
            [running.path(), &of_older, &of_killed].map(Path::exists),
            [true, true, false]
        );
    }
}
