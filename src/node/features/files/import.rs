//! Takes the files of imported messages from the operator, in parts. The other nodes fetch them like any that they lack.

use std::fs::File;
use std::io::{self, Seek};
use std::panic::catch_unwind;
use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use chat_protocol::Refusal;
use chat_protocol::files::{FileId, FileKey};

use super::incoming::IncomingFile;
use super::space::Reservation;
use super::uploads::not_stored;
use super::{Files, metadata};
use crate::store::Attachments;

/// The file that is arriving on one connection.
#[derive(Default)]
pub(crate) struct FileImport(Option<(IncomingFile, Reservation)>);

/// A file of another chat, as an upload would store it.
pub struct PreparedFile {
    pub file: File,
    pub id: FileId,
    /// Whether it may still tell where it was made. An upload would be rejected, but an import must lose no file.
    pub has_location: bool,
}

impl FileImport {
    /// Takes the next part. The part at offset 0 begins a file, and the hash shows whether all have come. Returns false
    /// if the node does not want the file.
    pub(crate) async fn take(
        &mut self,
        files: &Arc<Files>,
        key: FileKey,
        offset: u64,
        base64: String,
    ) -> Result<bool, Refusal> {
        let (file, space) = match self.0.take().filter(|_| offset > 0) {
            Some(begun) => begun,
            None if !is_wanted(files, &key).await? => return Ok(false),
            None => {
                let space = files.reserve(key.file.size)?;
                (IncomingFile::begin(files), space)
            }
        };
        let bytes = STANDARD.decode(base64);
        let bytes = bytes.map_err(|error| Refusal::field("bytes", error))?;
        let file = file.append(&bytes).await.map_err(not_stored)?;
        if offset.saturating_add(bytes.len() as u64) < key.file.size {
            self.0 = Some((file, space));
            return Ok(true);
        }
        let draft = file.finish().await.map_err(not_stored)?;
        if !draft.is(&key.file) {
            return Err(Refusal::field("bytes", "do not have the file's hash"));
        }
        files.install(draft, &key).await.map_err(not_stored)?;
        files.spread(&key).await;
        Ok(true)
    }
}

/// Turns a file of another chat into what an upload would store, so that its link is known before a node has it. Blocks.
pub fn prepare_import(source: File) -> io::Result<PreparedFile> {
    let cleaned = metadata::remove(&source, tempfile::tempfile)?;
    let mut file = cleaned.copy.unwrap_or(source);
    let mut pixels = None;
    if let Some(format) = cleaned.image {
        let image = file.try_clone()?;
        pixels = catch_unwind(move || chat_images::pixels(image, format)).unwrap_or_default();
    }
    let mut hasher = blake3::Hasher::new();
    file.rewind()?;
    hasher.update_reader(&file)?;
    file.rewind()?;
    Ok(PreparedFile {
        file,
        id: FileId::new(&hasher.finalize(), hasher.count(), pixels),
        has_location: cleaned.has_location,
    })
}

async fn is_wanted(files: &Arc<Files>, key: &FileKey) -> Result<bool, Refusal> {
    let message = key.message.clone();
    let found = files.store.read(move |log| log.attachments(&message));
    let Attachments::Current { links, .. } = found.await? else {
        return Ok(false);
    };
    let is_linked = links.iter().any(|link| link.key == *key);
    Ok(is_linked && files.open(key).await.map_err(not_stored)?.is_none())
}
