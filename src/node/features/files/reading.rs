//! Opens files and previews for readers and peers, and replaces a copy that is damaged.

use std::collections::HashMap;
use std::fs::File;
use std::io::{self, Write};
use std::ops::Range;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};

use bytes::Bytes;
use chat_common::lock::lock;
use chat_images::PreviewPart;
use chat_protocol::files::FileKey;
use chat_protocol::{ErrorCode, Refusal};
use futures_util::stream::{self, BoxStream, StreamExt};
use tokio::sync::OwnedSemaphorePermit;

use super::kind::FileKind;
use super::tidying::WithoutMessage;
use super::{Files, blocking};
use crate::store::file_folder::{is_intact, unless_missing};

/// A preview can be far larger than its image, but not larger than its 800 × 800 pixels of four bytes and its
/// colour profile.
const PREVIEW_BYTES_MAX: u64 = 3 << 20;

/// Maximum downloads at a time. Each holds buffers, however slowly its reader reads.
pub(super) const DOWNLOADS_MAX: usize = 512;

/// Bytes of one read for a download.
const READ_BYTES: u64 = 128 * 1024;

/// A file that has not changed is checked again after this time. A video player asks for many ranges in a row.
const CHECK_VALID: Duration = Duration::from_secs(600);

/// Maximum files whose checks are remembered.
const CHECKED_MAX: usize = 4096;

/// For each file that was found intact: when it was last modified, and when it was checked.
pub(super) type CheckedFiles = HashMap<FileKey, (SystemTime, Instant)>;

/// A file or a preview. It stays readable even if it is removed meanwhile.
pub(crate) struct OpenFile {
    file: Arc<File>,
    pub size: u64,
    pub kind: FileKind,
}

impl OpenFile {
    fn new(file: File) -> io::Result<OpenFile> {
        Ok(OpenFile {
            size: file.metadata()?.len(),
            kind: FileKind::of(&file)?,
            file: Arc::new(file),
        })
    }

    pub(super) fn read(self, range: Range<u64>) -> BoxStream<'static, io::Result<Bytes>> {
        let end = range.end;
        let offsets = stream::iter(range.step_by(READ_BYTES as usize));
        let read = move |offset| {
            let file = Arc::clone(&self.file);
            let buffer = vec![0; READ_BYTES.min(end - offset) as usize];
            blocking(move || read_at(&file, offset, buffer))
        };
        // The next piece is read while this one is sent.
        offsets.map(read).buffered(2).boxed()
    }
}

impl Files {
    /// Counts a download until the permit is dropped.
    pub(super) fn admit_download(&self) -> Result<OwnedSemaphorePermit, Refusal> {
        let permit = Arc::clone(&self.downloads).try_acquire_owned();
        permit.map_err(|_| Refusal::new(ErrorCode::Unavailable, "too many downloads: try again"))
    }

    /// Opens this node's copy, if it has an intact one.
    pub(super) async fn open(self: &Arc<Self>, key: &FileKey) -> io::Result<Option<OpenFile>> {
        let key = key.clone();
        self.blocking(move |files| {
            let Some(file) = files.open_checked(&key)? else {
                return Ok(None);
            };
            if files.settings().cache.is_some() {
                // File systems rarely note reads themselves.
                file.set_times(std::fs::FileTimes::new().set_accessed(SystemTime::now()))?;
            }
            OpenFile::new(file).map(Some)
        })
        .await
    }

    /// Opens the preview of an image, and makes it at the first call. Returns `None` if there can be none.
    pub(super) async fn preview(
        self: &Arc<Self>,
        key: &FileKey,
        original: OpenFile,
        part: PreviewPart,
    ) -> io::Result<Option<OpenFile>> {
        let (FileKind::Image(format), Some(_)) = (original.kind, key.file.pixels) else {
            return Ok(None);
        };
        let open = || {
            let key = key.clone();
            self.blocking(move |files| {
                let file = files.folder.open_preview(&key, part)?;
                file.map(OpenFile::new).transpose()
            })
        };
        let mut preview = open().await?;
        if preview.is_none() {
            let _turn = self.turn_for(key).await;
            if open().await?.is_none() {
                let _space = self
                    .reserve(PREVIEW_BYTES_MAX)
                    .map_err(|full| io::Error::other(full.message))?;
                let made = self.decode(move || chat_images::preview(&original.file, format, part));
                self.save_preview(key.clone(), part, made.await.unwrap_or_default())
                    .await?;
            }
            preview = open().await?;
        }
        Ok(preview.filter(|preview| preview.size > 0))
    }

    async fn save_preview(
        self: &Arc<Self>,
        key: FileKey,
        part: PreviewPart,
        bytes: Vec<u8>,
    ) -> io::Result<()> {
        self.blocking(move |files| {
            let mut draft = files.folder.draft()?;
            draft.write_all(&bytes)?;
            let _usage = lock(&files.usage);
            match files.folder.open(&key)? {
                Some(_) => files.folder.install_preview(draft, &key, part),
                None => Ok(()),
            }
        })
        .await
    }

    /// Runs an image decoder. Returns `None` if it fails or panics.
    pub(super) async fn decode<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> Option<T> + Send + 'static,
    ) -> Option<T> {
        let turn = Arc::clone(&self.decoding).acquire_owned().await;
        let decoded = blocking(move || {
            let _turn = turn;
            Ok(work())
        });
        decoded.await.ok().flatten()
    }

    /// Opens a file. A damaged one is removed, and wanted again.
    pub(super) fn open_checked(&self, key: &FileKey) -> io::Result<Option<File>> {
        let Some(file) = self.folder.open(key)? else {
            return Ok(None);
        };
        let metadata = file.metadata()?;
        let checked = lock(&self.checked).get(key).copied();
        let modified = metadata.modified()?;
        if checked.is_some_and(|(then, at)| then == modified && at.elapsed() < CHECK_VALID) {
            return Ok(Some(file));
        }
        if is_intact(&file, &key.file)? {
            self.note_checked(key, modified);
            return Ok(Some(file));
        }
        tracing::warn!(file = %key, "a file is damaged; the node fetches it from another one");
        self.change(&key.message, WithoutMessage::Keep, || {
            // Another task may have replaced the file meanwhile.
            let now = unless_missing(std::fs::metadata(self.folder.path(key)))?;
            if now.is_some_and(|now| now.ino() == metadata.ino()) {
                self.folder.remove(key)
            } else {
                Ok(())
            }
        })?;
        Ok(None)
    }

    pub(super) fn note_checked(&self, key: &FileKey, modified: SystemTime) {
        let mut checked = lock(&self.checked);
        if checked.len() >= CHECKED_MAX {
            checked.clear();
        }
        checked.insert(key.clone(), (modified, Instant::now()));
    }
}

/// Fills `bytes`. Allocate them before the change of threads: the allocator keeps freed memory for each thread, and the
/// threads for blocking work are many.
pub(super) fn read_at(file: &File, offset: u64, mut bytes: Vec<u8>) -> io::Result<Bytes> {
    file.read_exact_at(&mut bytes, offset)?;
    Ok(bytes.into())
}
