//! The folders in which the terminal client keeps the files of each key: token, drafts, unsent messages, muted rooms.

use std::collections::HashMap;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};

use chat_common::lock::lock;
use chat_common::private_file::{self, OnDisk};
use chat_common::timers::Timer;
use chat_gateway::Gateway;
use chat_protocol::Uid;
use chat_protocol::bridge::ssh_session::{KeyFingerprint, OWNER_FILE, TOKEN_FILE};

use super::temporary_folder::{self, MEMORY_FOLDER};

/// Maximum number of folders. Beyond it, the one that has been unused for the longest time is removed.
const FOLDERS_MAX: usize = 10_000;

/// A folder is removed after this long without use.
const UNUSED_MAX: Duration = Duration::from_secs(30 * 24 * 60 * 60);

const SWEEP_EVERY: Duration = Duration::from_secs(60 * 60);

/// Pause between two questions for erased users.
const ERASED_EVERY: Timer = Timer("ssh-erased-users", Duration::from_secs(15));

/// A folder's time of modification says when it was last used.
#[derive(Debug)]
pub(super) struct KeyFolders {
    root: PathBuf,
    /// Has one entry for each session at most. Folders are created and removed only under this lock.
    in_use: Mutex<HashMap<PathBuf, Usage>>,
}

#[derive(Debug)]
struct Usage {
    sessions: usize,
    /// Whether the folder was created for these sessions.
    is_new: bool,
}

/// Keeps a folder from being removed.
#[derive(Debug)]
pub(super) struct OpenFolder {
    folders: Arc<KeyFolders>,
    pub path: PathBuf,
    /// Tells other bridges with the same state folder that this one is in use.
    _shared_lock: Option<File>,
}

impl KeyFolders {
    pub(super) fn new(root: PathBuf) -> KeyFolders {
        KeyFolders {
            root,
            in_use: Mutex::default(),
        }
    }

    pub(super) fn root(&self) -> &Path {
        &self.root
    }

    pub(super) fn has_token(&self, key: &KeyFingerprint) -> bool {
        self.path(key).join(TOKEN_FILE).is_file()
    }

    /// Creates the key's folder if necessary, and stores the token in it. Blocks.
    pub(super) fn open(
        self: &Arc<Self>,
        key: &KeyFingerprint,
        token: Option<&str>,
    ) -> io::Result<OpenFolder> {
        let path = self.path(key);
        let mut in_use = lock(&self.in_use);
        let is_new = !path.exists();
        private_file::create_private_dir(&path)?;
        let usage = Usage {
            sessions: 0,
            is_new,
        };
        in_use.entry(path.clone()).or_insert(usage).sessions += 1;
        drop(in_use);
        let folders = Arc::clone(self);
        let shared_lock = File::open(&path)
            .ok()
            .filter(|folder| folder.lock_shared().is_ok());
        let folder = OpenFolder {
            folders,
            path,
            _shared_lock: shared_lock,
        };
        if let Some(token) = token {
            // A node issues another token if this one is lost.
            private_file::replace_with_sync(&folder.path.join(TOKEN_FILE), token, OnDisk::Later)?;
        }
        if is_new {
            self.sweep(SystemTime::now(), FOLDERS_MAX);
        }
        Ok(folder)
    }

    /// Removes old folders and those that a killed bridge has left, now and every hour. Never returns.
    pub(super) async fn sweep_regularly(self: Arc<Self>) {
        loop {
            let folders = Arc::clone(&self);
            let sweep = move || {
                for parent in [
                    &*std::env::temp_dir(),
                    MEMORY_FOLDER.as_ref(),
                    folders.root(),
                ] {
                    temporary_folder::remove_abandoned(parent);
                }
                folders.remove_ownerless();
                folders.sweep(SystemTime::now(), FOLDERS_MAX);
            };
            let _ = tokio::task::spawn_blocking(sweep).await;
            tokio::time::sleep(SWEEP_EVERY).await;
        }
    }

    /// Removes the folders of erased people, with their drafts. Never returns.
    pub(super) async fn follow_erasures(self: Arc<Self>, gateway: Arc<Gateway>) {
        let mut known = String::new();
        loop {
            tokio::time::sleep(ERASED_EVERY.get()).await;
            let Some(erased) = gateway.erased_users(known.clone()).await else {
                continue;
            };
            let folders = Arc::clone(&self);
            let removing = move || erased.users.is_empty() || folders.remove_of(&erased.users);
            if tokio::task::spawn_blocking(removing)
                .await
                .unwrap_or_default()
            {
                known = erased.digest;
            }
        }
    }

    /// Returns false if a session still has one of the folders, and may write to it again.
    fn remove_of(&self, users: &[Uid]) -> bool {
        let mut is_done = true;
        for entry in fs::read_dir(&self.root).into_iter().flatten().flatten() {
            let owner = fs::read_to_string(entry.path().join(OWNER_FILE)).unwrap_or_default();
            if users
                .iter()
                .any(|uid| owner.split(' ').next() == Some(uid.as_str()))
            {
                let in_use = lock(&self.in_use);
                if in_use.contains_key(&entry.path()) {
                    is_done = false;
                } else {
                    remove(&entry.path());
                }
            }
        }
        is_done
    }

    /// Removes the folders of keys that nobody has signed in with, as the end of their last session would have.
    fn remove_ownerless(&self) {
        for path in self.entries().map(|entry| entry.path()) {
            let in_use = lock(&self.in_use);
            let has = |name| !matches!(path.join(name).try_exists(), Ok(false));
            if !in_use.contains_key(&path)
                && let Ok(folder) = File::open(&path)
                && folder.try_lock().is_ok()
                && !has(TOKEN_FILE)
                && !has(OWNER_FILE)
            {
                remove(&path);
            }
        }
    }

    fn entries(&self) -> impl Iterator<Item = fs::DirEntry> {
        let entries = fs::read_dir(&self.root).into_iter().flatten().flatten();
        // Names with a dot are the temporary folders of sessions.
        entries.filter(|entry| !entry.file_name().to_string_lossy().contains('.'))
    }

    fn sweep(&self, now: SystemTime, folders_max: usize) {
        let last_use =
            |entry: fs::DirEntry| Some((entry.metadata().ok()?.modified().ok()?, entry.path()));
        let mut folders: Vec<_> = self.entries().filter_map(last_use).collect();
        folders.sort_unstable();
        let mut left = folders.len();
        for (used, path) in folders {
            let is_old = now.duration_since(used).is_ok_and(|age| age > UNUSED_MAX);
            if !is_old && left <= folders_max {
                break;
            }
            let in_use = lock(&self.in_use);
            if !in_use.contains_key(&path) {
                remove(&path);
                left -= 1;
            }
        }
    }

    /// The name is the fingerprint's hash, in the base64 alphabet for file names.
    fn path(&self, key: &KeyFingerprint) -> PathBuf {
        let hash = key.as_str().trim_start_matches("SHA256:");
        self.root.join(hash.replace('+', "-").replace('/', "_"))
    }
}

impl Drop for OpenFolder {
    /// Removes a new folder that has got no token. Otherwise strangers at a closed chat could push out the folders of its
    /// people, and a member who has declined a shared key would leave drafts to its other users.
    fn drop(&mut self) {
        let mut in_use = lock(&self.folders.in_use);
        let Some(usage) = in_use.get_mut(&self.path) else {
            return;
        };
        usage.sessions -= 1;
        if usage.sessions > 0 {
            return;
        }
        if usage.is_new && !self.path.join(TOKEN_FILE).exists() {
            remove(&self.path);
        } else if let Err(error) = set_last_use(&self.path, SystemTime::now()) {
            tracing::warn!(%error, "cannot note the use of {}", self.path.display());
        }
        in_use.remove(&self.path);
    }
}

fn set_last_use(folder: &Path, time: SystemTime) -> io::Result<()> {
    File::open(folder)?.set_modified(time)
}

pub(super) fn remove(folder: &Path) {
    if let Err(error) = fs::remove_dir_all(folder) {
        tracing::warn!(%error, "cannot remove {}", folder.display());
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    fn key(letter: &str) -> KeyFingerprint {
        KeyFingerprint::parse(&format!("SHA256:/+{}", letter.repeat(41))).unwrap()
    }

    #[test]
    fn a_new_folder_stays_only_if_it_has_got_a_token() {
        let root = tempfile::tempdir().unwrap();
        let folders = Arc::new(KeyFolders::new(root.path().join("ssh")));
        let [first, second] = [(); 2].map(|()| folders.open(&key("a"), None).unwrap());
        let path = first.path.clone();
        assert_eq!(path.parent(), Some(folders.root()));
        assert_eq!(path.metadata().unwrap().permissions().mode() & 0o777, 0o700);
        drop(first);
        assert!(path.exists());
        drop(second);
        assert!(!path.exists());

        drop(folders.open(&key("a"), Some("token")).unwrap());
        assert!(folders.has_token(&key("a")));
        let signed_out = folders.open(&key("a"), None).unwrap();
        fs::remove_file(path.join(TOKEN_FILE)).unwrap();
        drop(signed_out);
        assert!(path.exists(), "the drafts wait for the next sign-in");
    }

    #[test]
    fn a_folder_without_a_user_goes_unless_a_session_of_any_bridge_has_it() {
        let root = tempfile::tempdir().unwrap();
        let [folders, other] = [(); 2].map(|()| Arc::new(KeyFolders::new(root.path().to_owned())));
        drop(folders.open(&key("a"), Some("token")).unwrap());
        let _signing_in = other.open(&key("b"), None).unwrap();
        fs::create_dir_all(folders.path(&key("c")).join("drafts")).unwrap();
        folders.remove_ownerless();
        let kept = ["a", "b", "c"].map(|name| folders.path(&key(name)).exists());
        assert_eq!(kept, [true, true, false]);
    }

    #[test]
    fn old_folders_and_those_beyond_the_limit_go_unless_they_are_in_use() {
        let root = tempfile::tempdir().unwrap();
        let folders = Arc::new(KeyFolders::new(root.path().to_owned()));
        let ages = [("a", 40), ("b", 31), ("c", 29), ("d", 1)];
        let mut open =
            Vec::from(ages.map(|(name, _)| folders.open(&key(name), Some("token")).unwrap()));
        open.truncate(1);
        let now = SystemTime::now();
        for (name, days) in ages {
            let used = now - Duration::from_secs(days * 24 * 60 * 60);
            set_last_use(&folders.path(&key(name)), used).unwrap();
        }
        let kept = || ages.map(|(name, _)| folders.has_token(&key(name)));
        folders.sweep(now, 10);
        assert_eq!(kept(), [true, false, true, true]);
        folders.sweep(now, 2);
        assert_eq!(kept(), [true, false, false, true]);
    }
}
