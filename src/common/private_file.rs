//! Writes small files that only their owner may read. Each file is written completely or not at all.

use std::fs::{self, File};
use std::io::{self, Write};
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

use tempfile::NamedTempFile;

/// The name of a temporary file ends with this many random letters and digits.
const RANDOM_CHARS: usize = 16;

/// Says when a file's new content must be synced to disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OnDisk {
    /// Before the call returns.
    Now,
    /// At any time that the operating system chooses. After a power cut, the file may have its earlier content, or
    /// none.
    Later,
}

/// Replaces the content of the file, and returns when the new content is on the disk.
pub fn replace(path: &Path, content: &str) -> io::Result<()> {
    replace_with_sync(path, content, OnDisk::Now)
}

/// Like [`replace`], for a file that nobody else writes. Also removes what a crash during an earlier write has left.
pub fn replace_as_only_writer(path: &Path, content: &str) -> io::Result<()> {
    remove_temp_files(path);
    replace(path, content)
}

pub fn replace_with_sync(path: &Path, content: &str, on_disk: OnDisk) -> io::Result<()> {
    write_temp_file(path, content, on_disk)?.persist(path)?;
    match on_disk {
        OnDisk::Now => sync_folder(path),
        OnDisk::Later => Ok(()),
    }
}

/// Creates the file with `content` unless it exists, and returns the file's content. If several programs do this at
/// once, one of them creates the file, and all get the content that it wrote.
pub fn create_or_read(path: &Path, content: &str) -> io::Result<String> {
    let draft = write_temp_file(path, content, OnDisk::Now)?;
    match draft.persist_noclobber(path).map_err(io::Error::from) {
        Ok(_) => sync_folder(path)?,
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
        Err(error) => return Err(error),
    }
    fs::read_to_string(path)
}

/// Removes temporary files that a killed program has left beside `path`. Call this only if no other program is writing
/// the file, because that program would lose its temporary file.
pub fn remove_temp_files(path: &Path) {
    let Some(folder) = path.parent() else {
        return;
    };
    let begin = temp_file_prefix(path);
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let file = entry.file_name();
        let random = file.to_str().and_then(|file| file.strip_prefix(&begin));
        let is_draft = |random: &str| {
            random.len() == RANDOM_CHARS && random.chars().all(|c| c.is_ascii_alphanumeric())
        };
        if random.is_some_and(is_draft) {
            let _ = fs::remove_file(entry.path());
        }
    }
}

/// Creates the folder and its parents, accessible only to their owner.
pub fn create_private_dir(path: &Path) -> io::Result<()> {
    fs::DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(path)
}

/// Writes the content to a temporary file beside `path`, which only its owner may read.
fn write_temp_file(path: &Path, content: &str, on_disk: OnDisk) -> io::Result<NamedTempFile> {
    let folder = path.parent().unwrap_or(path);
    create_private_dir(folder)?;
    let mut draft = tempfile::Builder::new()
        .prefix(&temp_file_prefix(path))
        .rand_bytes(RANDOM_CHARS)
        .tempfile_in(folder)?;
    draft.as_file_mut().write_all(content.as_bytes())?;
    if on_disk == OnDisk::Now {
        draft.as_file().sync_all()?;
    }
    Ok(draft)
}

fn temp_file_prefix(path: &Path) -> String {
    format!(".{}.", path.file_name().unwrap_or_default().display())
}

fn sync_folder(path: &Path) -> io::Result<()> {
    match path.parent() {
        Some(folder) => File::open(folder)?.sync_all(),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::PermissionsExt;

    #[test]
    fn threads_creating_a_private_file_at_once_all_read_the_same_content() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("deep/secret");
        let make = |number: usize| {
            let path = path.clone();
            std::thread::spawn(move || create_or_read(&path, &format!("secret {number}")).unwrap())
        };
        let makers: Vec<_> = (0..16).map(make).collect();
        let read: Vec<String> = makers
            .into_iter()
            .map(|maker| maker.join().unwrap())
            .collect();
        assert!(read.iter().all(|secret| *secret == read[0]), "{read:?}");
        let mode = fs::metadata(&path).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o600);
        let left: Vec<_> = fs::read_dir(path.parent().unwrap()).unwrap().collect();
        assert_eq!(left.len(), 1, "no drafts are left");
    }

    #[test]
    fn the_only_writer_removes_what_a_crash_has_left() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("peers.json");
        let draft = write_temp_file(&path, "half", OnDisk::Later).unwrap();
        let (_, left_over) = draft.keep().unwrap();
        replace_as_only_writer(&path, "whole").unwrap();
        assert!(!left_over.exists());
        assert_eq!(fs::read_to_string(&path).unwrap(), "whole");
    }

    #[test]
    fn replacing_a_private_file_overwrites_its_old_content() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("token");
        replace(&path, "one").unwrap();
        replace(&path, "two").unwrap();
        assert_eq!(fs::read_to_string(&path).unwrap(), "two");
    }
}
