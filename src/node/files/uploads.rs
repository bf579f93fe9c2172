//! Takes a file from a client: checks the limits, stores the file, and has other nodes copy it.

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

use super::incoming::IncomingFile;
use super::quota::Uploader;
use super::space::Reservation;
use super::{FileKind, Files, images};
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

impl Files {
    /// Checks the limits for a file of `size` bytes.
    ///
    /// # Errors
    /// `forbidden`, `line_too_long`, `unavailable`, `rate_limited`.
    pub(crate) fn admit(
        self: &Arc<Self>,
        uploader: Uploader,
        size: u64,
    ) -> Result<Upload, Refusal> {
        let settings = self.settings();
        if settings.max == 0 {
            let message = "this chat takes no files (--file-max is 0)";
            return Err(Refusal::new(ErrorCode::Forbidden, message));
        }
        if size > settings.max {
            let message = format!(
                "the file has {size} bytes, and this chat takes {} at most (--file-max)",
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
    /// Stores the body as a file of the message. Returns the file, and the number of disks that have it.
    ///
    /// # Errors
    /// `bad_frame` if the body breaks off, `bad_nonce` if the message was sent without this file, `unavailable`.
    pub(crate) async fn store(
        mut self,
        message: FileMessage,
        body: BoxStream<'static, io::Result<Bytes>>,
        is_original: bool,
    ) -> Result<(FileKey, u32), Refusal> {
        let draft = self.receive(body).await?;
        let inspected = inspect(&self.files, draft, is_original).await;
        let (draft, pixels) = inspected.map_err(not_stored)?;
        let key = message.key(draft.id(pixels));
        let installed = self.files.install(draft, &key).await;
        if !installed.map_err(not_stored)? {
            let message = "the message with this nonce was sent without this file, or deleted: use a new nonce";
            return Err(Refusal::new(ErrorCode::BadNonce, message));
        }
        self.is_stored = true;
        let copies = self.files.spread(&key).await;
        Ok((key, copies.max(1)))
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
                "the upload broke off after {received} of {} bytes: send it again",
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

/// Removes the metadata of an image, and returns its width and height if it is whole and can be shown.
async fn inspect(
    files: &Arc<Files>,
    draft: Draft,
    is_original: bool,
) -> io::Result<(Draft, Option<(u32, u32)>)> {
    let cleaned = files.blocking(move |files| {
        let (source, mut draft) = (draft.read()?, draft);
        let FileKind::Image(format) = FileKind::of(&source)? else {
            return Ok((draft, None));
        };
        let is_whole = if is_original {
            images::copy_without_metadata(format, source, io::sink())?
        } else {
            draft = files.folder.draft()?;
            images::copy_without_metadata(format, source, &mut draft)?
        };
        let image = draft.read()?;
        Ok((draft, is_whole.then_some((image, format))))
    });
    let (draft, image) = cleaned.await?;
    let pixels = match image {
        Some((image, format)) => files.decode(move || images::pixels(image, format)).await,
        None => None,
    };
    Ok((draft, pixels))
}

pub(super) fn not_stored(error: io::Error) -> Refusal {
    tracing::warn!(%error, "cannot store a file");
    let message = "the node cannot store the file: is its disk full?";
    Refusal::new(ErrorCode::Unavailable, message)
}
