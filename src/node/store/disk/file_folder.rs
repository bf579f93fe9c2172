//! The folder `files` in the data folder. A file is `XX/MESSAGE/FILE`, where `XX` begins a hash of `MESSAGE`. Beside it
//! may stand:
//!
//! - `FILE.preview` and `FILE.top`: a small image of all of it or of its top, or nothing if none can be made;
//! - `FILE.wanted`, in place of a file that this node lacks;
//! - `sent`, once the log has had the message. The log forgets an expired message, so only this tells it from one that
//!   has not come yet.

use std::fs::{self, DirBuilder, File};
use std::io::{self, Read, Seek, Write};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use chat_images::PreviewPart;
use chat_protocol::VersionVector;
use chat_protocol::files::{FileId, FileKey, FileMessage};
use tempfile::NamedTempFile;

const PREVIEW: &str = ".preview";
const TOP: &str = ".top";
const WANTED: &str = ".wanted";
const SENT: &str = "sent";
const CURSOR: &str = "cursor";
const TMP: &str = "tmp";

/// Previews have this time of modification, counted from 1970. One with another is made again: up to version 0.3.0, previews
/// lacked their colour profiles, and fewer images had one.
const PREVIEW_STAMP: Duration = Duration::from_secs(1_000_000_000);

/// Marks of wanted files leave this many inodes to the rest of the machine, or a tenth on a small disk.
const FREE_INODES_MIN: u64 = 10_000;

#[derive(Clone, Debug)]
pub struct FileFolder {
    root: PathBuf,
}

/// The folder's entries for one message.
#[derive(Debug, Default)]
pub(crate) struct Listing {
    pub files: Vec<FileId>,
    pub wanted: Vec<FileId>,
    pub was_sent: bool,
}

/// A file that is being written. Dropping the draft removes it.
pub(crate) struct Draft {
    file: NamedTempFile,
    hasher: blake3::Hasher,
}

impl FileFolder {
    pub fn in_data(data: &Path) -> FileFolder {
        let root = data.join("files");
        FileFolder { root }
    }

    pub fn root(&self) -> &Path {
        &self.root
    }

    /// Returns the number of the subfolder with the message's files.
    pub(crate) fn shard_of(message: &FileMessage) -> u8 {
        blake3::hash(message.id().as_str().as_bytes()).as_bytes()[0]
    }

    pub(crate) fn path(&self, key: &FileKey) -> PathBuf {
        self.beside(key, "")
    }

    pub(crate) fn open_preview(
        &self,
        key: &FileKey,
        part: PreviewPart,
    ) -> io::Result<Option<File>> {
        let Some(file) = unless_missing(File::open(self.preview_path(key, part)))? else {
            return Ok(None);
        };
        let is_current = file.metadata()?.modified()? == SystemTime::UNIX_EPOCH + PREVIEW_STAMP;
        Ok(is_current.then_some(file))
    }

    fn preview_path(&self, key: &FileKey, part: PreviewPart) -> PathBuf {
        match part {
            PreviewPart::Whole => self.beside(key, PREVIEW),
            PreviewPart::Top => self.beside(key, TOP),
        }
    }

    /// Returns the free bytes on the folder's disk.
    pub fn free_bytes(&self) -> io::Result<u64> {
        let disk = self.disk()?;
        Ok(disk.f_bavail.saturating_mul(disk.f_frsize))
    }

    pub(crate) fn disk_bytes(&self) -> io::Result<u64> {
        let disk = self.disk()?;
        Ok(disk.f_blocks.saturating_mul(disk.f_frsize))
    }

    fn disk(&self) -> io::Result<rustix::fs::StatVfs> {
        let data = self.root.parent().unwrap_or(&self.root);
        Ok(rustix::fs::statvfs(&self.root).or_else(|_| rustix::fs::statvfs(data))?)
    }

    /// Removes the drafts that a crash has left.
    pub(crate) fn remove_drafts(&self) -> io::Result<()> {
        unless_missing(fs::remove_dir_all(self.root.join(TMP))).map(drop)
    }

    pub(crate) fn draft(&self) -> io::Result<Draft> {
        let folder = self.root.join(TMP);
        create_folder(&folder)?;
        Ok(Draft {
            file: NamedTempFile::new_in(folder)?,
            hasher: blake3::Hasher::new(),
        })
    }

    /// Gives a draft its place. Afterwards the file survives a power cut.
    pub(crate) fn install(&self, draft: Draft, key: &FileKey) -> io::Result<()> {
        let folder = self.folder_of(&key.message);
        create_folder(&folder)?;
        draft.sync()?;
        draft.file.persist(self.path(key))?;
        sync_folder(&folder)
    }

    pub(crate) fn install_preview(
        &self,
        draft: Draft,
        key: &FileKey,
        part: PreviewPart,
    ) -> io::Result<()> {
        let stamp = SystemTime::UNIX_EPOCH + PREVIEW_STAMP;
        draft.file.as_file().set_modified(stamp)?;
        draft.sync()?;
        draft.file.persist(self.preview_path(key, part))?;
        Ok(())
    }

    pub fn open(&self, key: &FileKey) -> io::Result<Option<File>> {
        unless_missing(File::open(self.path(key)))
    }

    pub(crate) fn shards(&self) -> io::Result<Vec<u8>> {
        let names = names_in(&self.root)?;
        let shards = names.iter().map(|name| u8::from_str_radix(name, 16));
        Ok(shards.flatten().collect())
    }

    pub(crate) fn messages(&self, shard: u8) -> io::Result<Vec<FileMessage>> {
        let names = names_in(&self.root.join(format!("{shard:02x}")))?;
        let messages = names.iter().filter_map(|name| FileMessage::parse(name));
        Ok(messages.collect())
    }

    pub(crate) fn list(&self, message: &FileMessage) -> io::Result<Listing> {
        let mut listing = Listing::default();
        for name in names_in(&self.folder_of(message))? {
            listing.was_sent |= name == SENT;
            listing.files.extend(FileId::parse(&name));
            let wanted = name.strip_suffix(WANTED);
            listing.wanted.extend(wanted.and_then(FileId::parse));
        }
        Ok(listing)
    }

    /// Returns the stored files and the wanted ones.
    pub fn list_all(&self) -> io::Result<(Vec<FileKey>, Vec<FileKey>)> {
        let mut files = Vec::new();
        let mut wanted = Vec::new();
        for shard in self.shards()? {
            for message in self.messages(shard)? {
                let listing = self.list(&message)?;
                files.extend(listing.files.iter().map(|file| message.key(*file)));
                wanted.extend(listing.wanted.iter().map(|file| message.key(*file)));
            }
        }
        Ok((files, wanted))
    }

    /// Notes that the log has the message, and that these of its files are wanted.
    pub(crate) fn mark(&self, message: &FileMessage, wanted: &[FileId]) -> io::Result<()> {
        let folder = self.folder_of(message);
        // Links in a text need no upload, so no quota limits them.
        if !folder.is_dir() && self.lacks_inodes()? {
            return Err(io::ErrorKind::StorageFull.into());
        }
        create_folder(&folder)?;
        File::create(folder.join(SENT))?;
        for file in wanted {
            File::create(self.beside(&message.key(*file), WANTED))?;
        }
        sync_folder(&folder)
    }

    /// Forgets which messages the log has had, and how far the log was followed.
    pub(crate) fn unmark_all(&self) -> io::Result<()> {
        for shard in self.shards()? {
            for message in self.messages(shard)? {
                unless_missing(fs::remove_file(self.folder_of(&message).join(SENT)))?;
            }
        }
        unless_missing(fs::remove_file(self.root.join(CURSOR))).map(drop)
    }

    fn lacks_inodes(&self) -> io::Result<bool> {
        let disk = rustix::fs::statvfs(self.root.parent().unwrap_or(&self.root))?;
        Ok(are_too_few_inodes(disk.f_favail, disk.f_files))
    }

    pub(crate) fn remove_wanted(&self, key: &FileKey) -> io::Result<()> {
        unless_missing(fs::remove_file(self.beside(key, WANTED))).map(drop)
    }

    /// Removes a file and its previews.
    pub(crate) fn remove(&self, key: &FileKey) -> io::Result<()> {
        for part in [PreviewPart::Whole, PreviewPart::Top] {
            unless_missing(fs::remove_file(self.preview_path(key, part)))?;
        }
        unless_missing(fs::remove_file(self.path(key))).map(drop)
    }

    /// Removes the folder of a message. Remove its files first, so that a crash leaves none without the mark `sent`.
    pub(crate) fn remove_message(&self, message: &FileMessage) -> io::Result<()> {
        unless_missing(fs::remove_dir_all(self.folder_of(message))).map(drop)
    }

    /// Returns the events whose files have been noted; none if the cursor is missing or damaged.
    pub(crate) fn cursor(&self) -> VersionVector {
        let saved = fs::read(self.root.join(CURSOR)).unwrap_or_default();
        serde_json::from_slice(&saved).unwrap_or_default()
    }

    pub(crate) fn save_cursor(&self, cursor: &VersionVector) -> io::Result<()> {
        let mut draft = self.draft()?;
        draft.write_all(&serde_json::to_vec(cursor)?)?;
        draft.file.persist(self.root.join(CURSOR))?;
        Ok(())
    }

    fn folder_of(&self, message: &FileMessage) -> PathBuf {
        let shard = FileFolder::shard_of(message);
        self.root.join(format!("{shard:02x}/{message}"))
    }

    fn beside(&self, key: &FileKey, ending: &str) -> PathBuf {
        let name = format!("{}{ending}", key.file);
        self.folder_of(&key.message).join(name)
    }
}

impl Draft {
    pub(crate) fn id(&self, pixels: Option<(u32, u32)>) -> FileId {
        FileId::new(&self.hasher.finalize(), self.hasher.count(), pixels)
    }

    pub(crate) fn is(&self, file: &FileId) -> bool {
        file.matches(&self.hasher)
    }

    /// Opens the bytes that have been written, from their start.
    pub(crate) fn read(&self) -> io::Result<File> {
        self.file.reopen()
    }

    /// Returns a handle with which another thread can sync the file.
    pub(crate) fn handle(&self) -> io::Result<File> {
        self.file.as_file().try_clone()
    }

    pub(crate) fn sync(&self) -> io::Result<()> {
        self.file.as_file().sync_all()
    }
}

impl Write for Draft {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.file.as_file_mut().write(bytes)?;
        self.hasher.update(&bytes[..written]);
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Reads a whole file, and returns whether it has the size and the hash of its name.
pub fn is_intact(mut file: &File, id: &FileId) -> io::Result<bool> {
    let mut hasher = blake3::Hasher::new();
    hasher.update_reader(file.take(id.size.saturating_add(1)))?;
    file.rewind()?;
    Ok(id.matches(&hasher))
}

/// Turns the error that something does not exist into `None`.
pub(crate) fn unless_missing<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}

/// Some file systems have no limit, and report 0 inodes.
fn are_too_few_inodes(free: u64, all: u64) -> bool {
    free < FREE_INODES_MIN.min(all / 10)
}

fn names_in(folder: &Path) -> io::Result<Vec<String>> {
    let entries = unless_missing(fs::read_dir(folder))?.into_iter().flatten();
    entries
        .map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned()))
        .collect()
}

/// Creates a folder and its missing parents, so that they survive a power cut.
fn create_folder(folder: &Path) -> io::Result<()> {
    let Some(parent) = folder.parent().filter(|_| !folder.is_dir()) else {
        return Ok(());
    };
    create_folder(parent)?;
    match DirBuilder::new().mode(0o700).create(folder) {
        Err(error) if error.kind() != io::ErrorKind::AlreadyExists => Err(error),
        Ok(()) | Err(_) => sync_folder(parent),
    }
}

fn sync_folder(folder: &Path) -> io::Result<()> {
    File::open(folder)?.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_leave_10000_inodes_or_a_tenth_of_a_small_disk() {
        for (least, all) in [(10_000, 5_000_000), (100, 1000)] {
            assert!(!are_too_few_inodes(least, all) && are_too_few_inodes(least - 1, all));
        }
        assert!(!are_too_few_inodes(0, 0));
    }
}
