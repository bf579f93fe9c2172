//! Takes a file from a client: checks the limits, stores the file, and has other nodes copy it.

use std::fs::File;
use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use chat_common::lock::lock;
use chat_protocol::files::{ByteSize, FileKey, FileMessage};
use chat_protocol::{ErrorCode, Refusal};
use futures_util::StreamExt;
use futures_util::stream::BoxStream;
use tokio::time::timeout;

use super::Files;
use super::incoming::IncomingFile;
use super::kind::FileKind;
use super::metadata::{self, Cleaned};
use super::quota::Uploader;
use super::space::Reservation;
use crate::store::file_folder::Draft;

/// An upload ends if no byte arrives for this long.
const STALL_MAX: Duration = Duration::from_secs(30);

/// An upload that has passed the limits. It counts towards them until it is dropped.
pub(crate) struct Upload {
    files: Arc<Files>,
    uploader: Uploader,
    size: u64,
    is_stored: bool,
    _space: Reservation,
}

pub(crate) struct StoredFile {
    pub key: FileKey,
    /// The number of disks that have it.
    pub copies: u32,
}

impl Files {
    /// Returns a file that this node has for the message.
    pub(super) async fn uploaded(
        self: &Arc<Self>,
        message: FileMessage,
    ) -> Result<Option<FileKey>, Refusal> {
        let first = move |files: &Files| {
            Ok(files
                .folder
                .list(&message)?
                .files
                .pop()
                .map(|file| message.key(file)))
        };
        self.blocking(first).await.map_err(not_stored)
    }

    /// Checks the limits for a file of `size` bytes.
    ///
    /// # Errors
    /// `forbidden`, `line_too_long`, `unavailable`, `rate_limited`.
    pub(super) fn admit(
        self: &Arc<Self>,
        uploader: Uploader,
        size: u64,
    ) -> Result<Upload, Refusal> {
        let settings = self.settings();
        if settings.max == 0 {
            let message = "uploads are turned off in this chat";
            return Err(Refusal::new(ErrorCode::Forbidden, message));
        }
        if size > settings.max {
            let message = format!(
                "the file is too large: the limit is {}",
                ByteSize(settings.max)
            );
            return Err(Refusal::new(ErrorCode::LineTooLong, message));
        }
        let space = self.reserve(size)?;
        lock(&self.quotas).begin(&uploader, size, settings.per_day, Instant::now())?;
        Ok(Upload {
            files: Arc::clone(self),
            uploader,
            size,
            is_stored: false,
            _space: space,
        })
    }
}

impl Upload {
    /// Stores the body as a file of the message.
    ///
    /// # Errors
    /// `bad_frame` if the body breaks off, `bad_nonce` if the message was sent without this file, `forbidden` if its
    /// location cannot be removed, `unavailable`.
    pub(super) async fn store(
        mut self,
        message: FileMessage,
        body: BoxStream<'static, io::Result<Bytes>>,
        is_original: bool,
    ) -> Result<StoredFile, Refusal> {
        let draft = self.receive(body).await?;
        let source = draft.read().map_err(not_stored)?;
        let inspect = move |files: &Files| inspect(files, &source, is_original);
        let inspected = self.files.blocking(inspect).await.map_err(not_stored)?;
        if inspected.has_location {
            let message = "this file may reveal where it was recorded, and the chat cannot remove that: export it \
                           without its location, or share it as it is in a ZIP file or with chat send --original";
            return Err(Refusal::new(ErrorCode::Forbidden, message));
        }
        let draft = inspected.copy.unwrap_or(draft);
        let mut pixels = None;
        if let Some(format) = inspected.image {
            let image = draft.read().map_err(not_stored)?;
            pixels = self
                .files
                .decode(move || chat_images::pixels(image, format))
                .await;
        }
        let key = message.key(draft.id(pixels));
        let installed = self.files.install(draft, &key).await;
        if !installed.map_err(not_stored)? {
            let message = "the message with this nonce was sent without this file, or deleted: use a new nonce";
            return Err(Refusal::new(ErrorCode::BadNonce, message));
        }
        self.is_stored = true;
        Ok(StoredFile {
            copies: self.files.spread(&key).await.max(1),
            key,
        })
    }

    async fn receive(
        &self,
        mut body: BoxStream<'static, io::Result<Bytes>>,
    ) -> Result<Draft, Refusal> {
        let mut file = IncomingFile::begin(&self.files);
        let mut received = 0;
        while let Ok(Some(Ok(bytes))) = timeout(STALL_MAX, body.next()).await {
            received += bytes.len() as u64;
            file = file.append(&bytes).await.map_err(not_stored)?;
        }
        if received != self.size {
            let message = format!(
                "the upload was interrupted after {received} of {} bytes: send it again",
                self.size
            );
            return Err(Refusal::new(ErrorCode::BadFrame, message));
        }
        file.finish().await.map_err(not_stored)
    }
}

impl Drop for Upload {
    fn drop(&mut self) {
        lock(&self.files.quotas).end(&self.uploader, self.size, self.is_stored);
    }
}

/// Removes the metadata of an image and the location of a video, unless the sender wants the original. Blocks.
fn inspect(files: &Files, source: &File, is_original: bool) -> io::Result<Cleaned<Draft>> {
    if !is_original {
        return metadata::remove(source, || files.folder.draft());
    }
    let mut image = None;
    if let FileKind::Image(format) = FileKind::of(source)? {
        image = chat_images::copy_without_metadata(format, source, io::sink())?.then_some(format);
    }
    Ok(Cleaned {
        copy: None,
        image,
        has_location: false,
    })
}

pub(super) fn not_stored(error: io::Error) -> Refusal {
    tracing::warn!(%error, "cannot store a file");
    let message = "the node cannot store the file: is its disk full?";
    Refusal::new(ErrorCode::Unavailable, message)
}
