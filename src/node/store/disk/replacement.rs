//! Replaces the content of a data folder, and sets the old content aside in a subfolder. Everything happens inside the
//! folder, which may be a mount point.
//!
//! The new content is prepared in a subfolder, whose name says how far the work has come. So a starting node can finish
//! it: after a crash, or because the node was running, as it always is in a pod.

use std::fs::{self, File, TryLockError};
use std::io;
use std::os::unix::fs::{MetadataExt, lchown};
use std::path::{Path, PathBuf};
use std::time::Duration;

use chat_common::private_file::create_private_dir;

use super::data_folder::{LOCK_FILE, LOG_FILE, LOST_AND_FOUND};
use super::provenance::{self, PROVENANCE_FILE};

/// The new content: while it is written, once it is complete, and while it moves into its place.
const DRAFT: &str = "restore.part";
const READY: &str = "restore.ready";
const MOVING: &str = "restore.moving";

/// The old content gets this name with the date, and has the second name until it is all there.
const SET_ASIDE: &str = "before-restore";
const SETTING_ASIDE: &str = "before-restore.part";

/// A node must start within this time. A restart some weeks later must not take the chat back by surprise.
pub const READY_FOR: Duration = Duration::from_secs(3600);

/// The contents of a folder before it is replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Occupant {
    /// The folder is missing or empty, or its node has not begun or joined a chat.
    Nothing,
    Node,
    OtherFiles,
}

#[derive(Debug, PartialEq, Eq)]
pub enum Replaced {
    /// With the subfolder that has the old content, if there was any.
    Now(Option<PathBuf>),
    /// A node uses the folder.
    AtNextStart,
}

/// New content for a data folder. Dropping it unfinished leaves the folder as it was.
pub struct Replacement {
    folder: PathBuf,
}

impl Occupant {
    /// # Errors
    /// The system's error.
    pub fn of(folder: &Path) -> io::Result<Occupant> {
        let has = |name: &str| folder.join(name).exists();
        Ok(if has(PROVENANCE_FILE) && provenance::is_new(folder) {
            Occupant::Nothing
        } else if [LOG_FILE, PROVENANCE_FILE].into_iter().any(has) {
            Occupant::Node
        } else if folder.exists() && !content_of(folder)?.is_empty() {
            Occupant::OtherFiles
        } else {
            Occupant::Nothing
        })
    }
}

impl Replacement {
    /// # Errors
    /// The system's error.
    pub fn begin(folder: &Path) -> io::Result<Replacement> {
        create_private_dir(folder)?;
        let device = folder.metadata()?.dev();
        let is_mounted = |path: &&PathBuf| {
            path.symlink_metadata()
                .is_ok_and(|metadata| metadata.dev() != device && metadata.is_dir())
        };
        if let Some(path) = old_content_of(folder)?.iter().find(is_mounted) {
            return Err(io::Error::other(format!(
                "{} is a mount point, and cannot be set aside",
                path.display()
            )));
        }
        let replacement = Replacement {
            folder: folder.to_owned(),
        };
        remove_if_there(&replacement.draft())?;
        create_private_dir(&replacement.draft())?;
        Ok(replacement)
    }

    /// Returns the empty folder into which the caller writes the new content.
    pub fn draft(&self) -> PathBuf {
        self.folder.join(DRAFT)
    }

    /// # Errors
    /// The system's error.
    pub fn finish(self) -> io::Result<Replaced> {
        remove_if_there(&self.folder.join(READY))?;
        rename_durably(&self.draft(), &self.folder.join(READY))?;
        exchange(&self.folder)
    }
}

impl Drop for Replacement {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(self.draft());
    }
}

/// Finishes a replacement that waits in this folder. A starting node calls this before it reads the folder.
pub(crate) fn finish_pending(folder: &Path) -> io::Result<()> {
    let ready = folder.join(READY);
    let age = fs::metadata(&ready).and_then(|metadata| metadata.modified());
    let is_stale = age.is_ok_and(|modified| modified.elapsed().is_ok_and(|age| age > READY_FOR));
    if is_stale && !folder.join(SETTING_ASIDE).exists() && !content_of(folder)?.is_empty() {
        tracing::warn!(
            "the node keeps its data, because it was not restarted within an hour of `chat restore`"
        );
        fs::remove_dir_all(&ready)?;
    }
    if (ready.exists() || folder.join(MOVING).exists())
        && let Replaced::Now(Some(old)) = exchange(folder)?
    {
        tracing::warn!(
            "the node starts with the restored backup; its earlier data is in {}",
            old.display()
        );
    }
    Ok(())
}

fn exchange(folder: &Path) -> io::Result<Replaced> {
    // Root must not create the file, because the node could then not open it.
    let lock = match File::open(folder.join(LOCK_FILE)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => None,
        opened => Some(opened?),
    };
    match lock.as_ref().map_or(Ok(()), File::try_lock) {
        Ok(()) => {}
        Err(TryLockError::WouldBlock) => return Ok(Replaced::AtNextStart),
        Err(TryLockError::Error(error)) => return Err(error),
    }
    let mut old = move_in(folder)?;
    if folder.join(READY).exists() {
        let content = old_content_of(folder)?;
        let aside = folder.join(SETTING_ASIDE);
        if !content.is_empty() {
            create_private_dir(&aside)?;
            // If root is interrupted, the node has to go on. Other users may not change owners, and need not.
            let _ = lchown(&aside, Some(folder.metadata()?.uid()), None);
        }
        move_all(&content, &aside)?;
        rename_durably(&folder.join(READY), &folder.join(MOVING))?;
        old = move_in(folder)?;
    }
    lock.as_ref().map_or(Ok(()), File::unlock)?;
    Ok(Replaced::Now(old))
}

/// Takes the last steps, once the old content is out of the way. Returns where that is.
fn move_in(folder: &Path) -> io::Result<Option<PathBuf>> {
    let moving = folder.join(MOVING);
    let aside = folder.join(SETTING_ASIDE);
    if !moving.exists() {
        return Ok(None);
    }
    let old = aside.exists().then(|| unused_name(folder));
    if let Some(old) = &old {
        rename_durably(&aside, old)?;
    }
    move_all(&content_of(&moving)?, folder)?;
    fs::remove_dir(&moving)?;
    Ok(old)
}

fn unused_name(folder: &Path) -> PathBuf {
    let date = jiff::ZonedDateTime::now().strftime("%Y-%m-%d-%H%M%S");
    let mut path = folder.join(format!("{SET_ASIDE}-{date}"));
    while path.exists() {
        path.as_mut_os_string().push("+");
    }
    path
}

/// Returns the entries that a replacement sets aside. A folder of backups stays, because the operator deletes the rest.
fn old_content_of(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut content = content_of(folder)?;
    content.retain(|path| super::backup::list(path).is_empty());
    Ok(content)
}

/// Returns the entries that belong neither to a replacement nor to the file system.
fn content_of(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let stays = |name: &str| {
        [LOCK_FILE, LOST_AND_FOUND, DRAFT, READY, MOVING].contains(&name)
            || name.starts_with(SET_ASIDE)
    };
    let mut content = Vec::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        content.extend((!entry.file_name().to_str().is_some_and(stays)).then(|| entry.path()));
    }
    Ok(content)
}

fn move_all(paths: &[PathBuf], into: &Path) -> io::Result<()> {
    for path in paths {
        rename_durably(path, &into.join(path.file_name().unwrap_or_default()))?;
    }
    Ok(())
}

/// After a power cut, no step may be on the disk without the steps before it.
fn rename_durably(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)?;
    File::open(Path::new(".").join(to).with_file_name("."))?.sync_all()
}

fn remove_if_there(folder: &Path) -> io::Result<()> {
    super::file_folder::unless_missing(fs::remove_dir_all(folder)).map(drop)
}

#[cfg(test)]
mod tests {
    use std::time::SystemTime;

    use super::*;

    const FILES: [&str; 2] = [LOG_FILE, "peers.json"];

    /// Returns a folder with old content and a running node, whose lock is the file, and new content that waits.
    fn waiting() -> (tempfile::TempDir, File) {
        let folder = tempfile::tempdir().unwrap();
        let lock = File::create(folder.path().join(LOCK_FILE)).unwrap();
        lock.lock().unwrap();
        let new = Replacement::begin(folder.path()).unwrap();
        for name in FILES {
            fs::write(folder.path().join(name), "old").unwrap();
            fs::write(new.draft().join(name), "new").unwrap();
        }
        assert_eq!(new.finish().unwrap(), Replaced::AtNextStart);
        (folder, lock)
    }

    fn texts(folder: &Path) -> [String; 2] {
        FILES.map(|name| fs::read_to_string(folder.join(name)).unwrap())
    }

    #[test]
    fn a_start_finishes_a_replacement_that_was_interrupted_at_any_step() {
        let steps = [
            (FILES[0].to_owned(), format!("{SETTING_ASIDE}/{}", FILES[0])),
            (FILES[1].to_owned(), format!("{SETTING_ASIDE}/{}", FILES[1])),
            (READY.to_owned(), MOVING.to_owned()),
            (SETTING_ASIDE.to_owned(), format!("{SET_ASIDE}-today")),
            (format!("{MOVING}/{}", FILES[0]), FILES[0].to_owned()),
        ];
        for done in 0..=steps.len() {
            let (folder, lock) = waiting();
            let folder = folder.path();
            lock.unlock().unwrap();
            fs::create_dir(folder.join(SETTING_ASIDE)).unwrap();
            for (from, to) in &steps[..done] {
                fs::rename(folder.join(from), folder.join(to)).unwrap();
            }
            finish_pending(folder).unwrap();
            assert_eq!(texts(folder), ["new", "new"], "after {done} steps");
            let entries = fs::read_dir(folder).unwrap().map(|it| it.unwrap().path());
            let subfolders = Vec::from_iter(entries.filter(|it| it.is_dir()));
            assert_eq!(subfolders.len(), 1, "after {done} steps");
            assert_eq!(texts(&subfolders[0]), ["old", "old"], "after {done} steps");
        }
    }

    #[test]
    fn a_node_that_is_restarted_much_later_keeps_its_data() {
        let (folder, lock) = waiting();
        lock.unlock().unwrap();
        let ready = File::open(folder.path().join(READY)).unwrap();
        ready
            .set_modified(SystemTime::now() - 2 * READY_FOR)
            .unwrap();
        finish_pending(folder.path()).unwrap();
        assert_eq!(texts(folder.path()), ["old", "old"]);
        assert!(!folder.path().join(READY).exists());
    }
}
