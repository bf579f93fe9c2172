//! Removes the metadata of photos and the location of videos, for uploads and imports alike.

use std::fs::File;
use std::io::{self, Seek, Write};

use image::ImageFormat;

use super::kind::FileKind;
use super::location;

pub(super) struct Cleaned<W> {
    /// `None` if the file stays as it is.
    pub copy: Option<W>,
    /// The format of an image that is whole.
    pub image: Option<ImageFormat>,
    /// Whether the file may still tell where it was made.
    pub has_location: bool,
}

/// Calls `new_copy` only if there may be something to remove. Blocks.
pub(super) fn remove<W: Write>(
    mut source: &File,
    new_copy: impl FnOnce() -> io::Result<W>,
) -> io::Result<Cleaned<W>> {
    let mut cleaned = Cleaned {
        copy: None,
        image: None,
        has_location: false,
    };
    match FileKind::of(source)? {
        FileKind::Image(format) => {
            // GIF is copied as it is.
            cleaned.has_location = format == ImageFormat::Gif && location::find(source)?.remains;
            let copy = cleaned.copy.insert(new_copy()?);
            source.rewind()?;
            let is_whole = chat_images::copy_without_metadata(format, source, copy)?;
            cleaned.image = is_whole.then_some(format);
        }
        kind @ (FileKind::Media(_) | FileKind::Other) => {
            let finding = location::find(source)?;
            // Audio shares its containers with video, and may have a photo as its cover.
            cleaned.has_location = finding.remains && !kind.media_type().starts_with("audio/");
            if !finding.blanks.is_empty() {
                let copy = cleaned.copy.insert(new_copy()?);
                location::copy_with(source, finding.blanks, copy)?;
            }
        }
        FileKind::Text(_) => {}
    }
    Ok(cleaned)
}
