//! The tasks that upload a file, save one, or fetch a preview.

use std::fs::File;
use std::sync::Arc;

use bytes::Bytes;
use chat_client::file_transfer::{BytesDone, FileServers, LocalFile, TransferError, UploadTarget};
use chat_common::text_file::guess_encoding;
use chat_protocol::files::{FileLink, FileName};
use chat_protocol::{Nonce, RoomRef};

use super::local;
use super::servers::KnownServers;
use crate::model::files::previews::{Preview, Shape};
use crate::model::files::text_view::{NOT_TEXT, READ_BYTES_MAX};
use crate::model::files::uploads::Attachment;
use crate::model::files::{FileEvent, TransferId};
use crate::tty::pictures::{Encoder, Picture};

/// The bytes in which the first lines of a text file are looked for.
const TEXT_BYTES: usize = 4096;

/// A node's preview has at most this many pixels a side.
const PREVIEW_SIDE_MAX: u32 = 800;

/// The viewer shows the preview of a larger file.
const VIEWED_BYTES_MAX: u64 = 32 << 20;

/// The same goes for more pixels. A progressive JPEG takes ten bytes for each.
const VIEWED_PIXELS_MAX: u64 = 25_000_000;

pub(in crate::runtime) struct Finished {
    pub event: FileEvent,
    /// See [`Picture::transmission`].
    pub transmission: Option<String>,
}

impl From<FileEvent> for Finished {
    fn from(event: FileEvent) -> Finished {
        Finished {
            event,
            transmission: None,
        }
    }
}

pub(super) async fn upload(
    servers: KnownServers,
    id: TransferId,
    file: Attachment,
    (room, nonce): (RoomRef, Nonce),
    done: BytesDone,
) -> Finished {
    let target = UploadTarget {
        room,
        nonce,
        is_original: false,
    };
    let upload = async {
        if let Some(original) = file.original() {
            return servers.find().await?.copy(&original, &target).await;
        }
        let found = local::describe(&file.path).map_err(TransferError::for_good)?;
        let file = LocalFile {
            name: FileName::nearest(&file.name),
            file: Arc::new(File::open(&found.path).map_err(TransferError::for_good)?),
            size: found.size,
        };
        servers.find().await?.upload(&file, &target, &done).await
    };
    FileEvent::Uploaded(id, upload.await).into()
}

pub(super) async fn check_links(
    servers: KnownServers,
    links: Vec<FileLink>,
    room: RoomRef,
) -> Finished {
    let check = async { servers.find().await.ok()?.find_closed(links, &room).await };
    FileEvent::LinksChecked(check.await).into()
}

pub(super) async fn save(
    servers: KnownServers,
    id: TransferId,
    link: FileLink,
    done: BytesDone,
) -> Finished {
    let save = async {
        let mut draft = local::begin_download().map_err(TransferError::Final)?;
        let servers = servers.find().await?;
        servers.download(&link, draft.as_file_mut(), &done).await?;
        local::finish_download(draft, link.name.as_str()).map_err(TransferError::for_good)
    };
    FileEvent::Saved(id, save.await.map_err(|error| error.to_string())).into()
}

pub(super) async fn read(
    servers: KnownServers,
    id: TransferId,
    link: FileLink,
    done: BytesDone,
) -> Finished {
    let read = async {
        let servers = servers.find().await?;
        if link.key.file.size > READ_BYTES_MAX as u64 {
            return decode(&servers.first_bytes(&link, READ_BYTES_MAX).await?);
        }
        let mut bytes = Vec::new();
        servers.download(&link, &mut bytes, &done).await?;
        decode(&bytes)
    };
    FileEvent::Read(id, read.await.map_err(|error| error.to_string())).into()
}

pub(super) async fn preview(
    servers: KnownServers,
    link: FileLink,
    shape: Shape,
    encoder: Encoder,
) -> Finished {
    let load = async {
        let servers = servers.find().await?;
        match shape {
            Shape::FirstLines(count) => Ok(Picture {
                preview: first_lines(&servers.first_bytes(&link, TEXT_BYTES).await?, count)?,
                transmission: None,
            }),
            Shape::Timeline(_) => {
                let is_top = link.key.file.top_pixels().is_some();
                encode(encoder, servers.preview(&link, is_top).await?).await
            }
            Shape::Viewer(_) => encode(encoder, full_size(&servers, &link, encoder).await?).await,
        }
    };
    let (result, transmission) = match load.await {
        Ok(picture) => (Ok(picture.preview), picture.transmission),
        Err(error) => (Err(error.to_string()), None),
    };
    Finished {
        event: FileEvent::Previewed(link.key, shape, result),
        transmission,
    }
}

/// Returns the original if the terminal can show more than the preview has. The preview comes first in any case: it
/// proves that a node could decode the file.
async fn full_size(
    servers: &FileServers,
    link: &FileLink,
    encoder: Encoder,
) -> Result<Bytes, TransferError> {
    let preview = servers.preview(link, false).await?;
    let file = link.key.file;
    let shown = encoder.pixels();
    let is_large = |(width, height): (u32, u32)| width.max(height) > PREVIEW_SIDE_MAX;
    let fits =
        |&(width, height): &(u32, u32)| u64::from(width) * u64::from(height) <= VIEWED_PIXELS_MAX;
    if !is_large(shown)
        || !file.pixels.filter(fits).is_some_and(is_large)
        || file.size > VIEWED_BYTES_MAX
    {
        return Ok(preview);
    }
    let mut original = Vec::new();
    let done = BytesDone::default();
    servers.download(link, &mut original, &done).await?;
    Ok(original.into())
}

async fn encode(encoder: Encoder, bytes: Bytes) -> Result<Picture, TransferError> {
    let encoded = tokio::task::spawn_blocking(move || encoder.encode(&bytes)).await;
    (encoded.map_err(TransferError::for_good)?).map_err(TransferError::Final)
}

fn first_lines(bytes: &[u8], count: u16) -> Result<Preview, TransferError> {
    let text = decode(bytes)?;
    let lines = text.lines().take(usize::from(count));
    Ok(Preview::Lines(lines.map(str::to_owned).collect()))
}

fn decode(bytes: &[u8]) -> Result<String, TransferError> {
    let encoding = guess_encoding(&bytes[..bytes.len().min(TEXT_BYTES)]);
    let encoding = encoding.ok_or_else(|| TransferError::for_good(NOT_TEXT))?;
    Ok(encoding.decode_with_bom_removal(bytes).0.into_owned())
}
