//! Copies an image without the metadata in which phones note the location. The orientation and the colour profile stay,
//! and the pixels are not encoded again. The copy needs little memory, and a damaged image is copied as far as it goes.

use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Read, Seek, Write};

use image::ImageFormat;
use image::metadata::Orientation;

/// Bytes that are read or written at a time. The orientation is looked for in so many bytes of Exif data.
const BUFFER_BYTES: usize = 64 * 1024;

const JPEG_EXIF: &[u8] = b"Exif\0\0";

/// PNG text chunks whose keywords begin like this have XMP, or Exif as ImageMagick writes it.
const PNG_KEYWORDS: [&[u8]; 3] = [b"XML:com.adobe.xmp", b"Raw profile type", b"exif:"];

/// The signature and the header of a PNG.
const PNG_HEAD_BYTES: usize = 33;

/// No chunk that describes colours without a profile is longer.
const PNG_COLOURS_BYTES_MAX: u32 = 32;

/// The flag of a WebP file that says that it has XMP.
const WEBP_HAS_XMP: u8 = 0x04;

/// Returns whether the image has its end.
pub fn copy_without_metadata(
    format: ImageFormat,
    from: impl Read,
    to: impl Write,
) -> io::Result<bool> {
    let from: &mut dyn BufRead = &mut BufReader::with_capacity(BUFFER_BYTES, from);
    let to: &mut dyn Write = &mut BufWriter::with_capacity(BUFFER_BYTES, to);
    let is_whole = match format {
        ImageFormat::Jpeg => copy_jpeg(from, to)?,
        ImageFormat::Png => copy_png(from, to)?,
        ImageFormat::WebP => copy_webp(from, to)?,
        _ => true,
    };
    // Behind a JPEG, phones put further images and a video, with metadata of their own.
    if format != ImageFormat::Jpeg {
        io::copy(from, to)?;
    }
    to.flush()?;
    Ok(is_whole)
}

fn copy_jpeg(from: &mut dyn BufRead, to: &mut dyn Write) -> io::Result<bool> {
    while let Some(marker) = copy_to_marker(from, to)? {
        // These have no length: an escaped 0xff, restarts, and the start and the end of the image.
        if matches!(marker, 0x00 | 0x01 | 0xd0..=0xd9) {
            to.write_all(&[0xff, marker])?;
            if marker == 0xd9 {
                return Ok(true);
            }
            continue;
        }
        let length = read_up_to(from, 2)?;
        let bytes = <[u8; 2]>::try_from(&length[..]).map_or(0, u16::from_be_bytes);
        let content = read_up_to(from, bytes.saturating_sub(2).into())?;
        match marker {
            // Exif or XMP.
            0xe1 => {
                if let Some(exif) = content.strip_prefix(JPEG_EXIF).and_then(only_orientation) {
                    let length = (2 + JPEG_EXIF.len() + exif.len()) as u8;
                    to.write_all(&[&[0xff, marker, 0, length], JPEG_EXIF, &exif].concat())?;
                }
            }
            // Content credentials and IPTC.
            0xeb | 0xed => {}
            // The index of the further images.
            0xe2 if content.starts_with(b"MPF\0") => {}
            _ => to.write_all(&[&[0xff, marker][..], &length, &content].concat())?,
        }
    }
    Ok(false)
}

/// Copies the bytes before the next 0xff, and returns the first other byte behind it.
fn copy_to_marker(from: &mut dyn BufRead, to: &mut dyn Write) -> io::Result<Option<u8>> {
    let mut is_marker = false;
    loop {
        let bytes = from.fill_buf()?;
        let used = match bytes.first().copied() {
            None => return Ok(None),
            Some(0xff) => {
                is_marker = true;
                1
            }
            Some(marker) if is_marker => {
                from.consume(1);
                return Ok(Some(marker));
            }
            Some(_) => {
                let end = bytes.iter().position(|byte| *byte == 0xff);
                let end = end.unwrap_or(bytes.len());
                to.write_all(&bytes[..end])?;
                end
            }
        };
        from.consume(used);
    }
}

fn copy_png(from: &mut dyn BufRead, to: &mut dyn Write) -> io::Result<bool> {
    to.write_all(&read_up_to(from, 8)?)?;
    loop {
        let head = read_up_to(from, 8)?;
        let ([length, kind], _) = head.as_chunks::<4>() else {
            return to.write_all(&head).map(|()| false);
        };
        // The content and its checksum.
        let mut chunk = (&mut *from).take(u64::from(u32::from_be_bytes(*length)) + 4);
        let start = read_up_to(&mut chunk, BUFFER_BYTES as u64)?;
        let is_metadata = match kind {
            b"eXIf" | b"caBX" => true,
            b"tEXt" | b"zTXt" | b"iTXt" => PNG_KEYWORDS.iter().any(|word| start.starts_with(word)),
            _ => false,
        };
        if is_metadata {
            io::copy(&mut chunk, &mut io::sink())?;
        } else {
            to.write_all(&head)?;
            to.write_all(&start)?;
            io::copy(&mut chunk, to)?;
        }
        if kind == b"eXIf"
            && let Some(exif) = only_orientation(&start)
        {
            to.write_all(&png_chunk(kind, &exif))?;
        }
        if kind == b"IEND" {
            return Ok(true);
        }
    }
}

/// Gives a preview the chunks with which a PNG describes its colours without a profile.
pub(super) fn copy_png_colours(mut from: &File, preview: &mut Vec<u8>) -> io::Result<()> {
    from.seek(io::SeekFrom::Start(PNG_HEAD_BYTES as u64))?;
    let mut from = BufReader::new(from);
    let mut wanted = vec![b"cICP", b"sRGB", b"gAMA", b"cHRM"];
    while let ([length, kind], _) = read_up_to(&mut from, 8)?.as_chunks::<4>()
        && kind != b"IDAT"
    {
        let mut length = u32::from_be_bytes(*length);
        if wanted.contains(&kind) && length <= PNG_COLOURS_BYTES_MAX {
            let content = read_up_to(&mut from, std::mem::take(&mut length).into())?;
            preview.splice(PNG_HEAD_BYTES..PNG_HEAD_BYTES, png_chunk(kind, &content));
            wanted.retain(|other| *other != kind);
        }
        from.seek_relative(i64::from(length) + 4)?;
    }
    Ok(())
}

pub(super) fn png_chunk(kind: &[u8; 4], content: &[u8]) -> Vec<u8> {
    let mut checksum = flate2::Crc::new();
    checksum.update(kind);
    checksum.update(content);
    let length = (content.len() as u32).to_be_bytes();
    [&length[..], kind, content, &checksum.sum().to_be_bytes()].concat()
}

/// Overwrites the metadata with zeros, because the file's length stands at its start.
fn copy_webp(from: &mut dyn BufRead, to: &mut dyn Write) -> io::Result<bool> {
    to.write_all(&read_up_to(from, 12)?)?;
    loop {
        let head = read_up_to(from, 8)?;
        let ([kind, length], _) = head.as_chunks::<4>() else {
            return to.write_all(&head).map(|()| head.is_empty());
        };
        let bytes = u64::from(u32::from_le_bytes(*length));
        let mut chunk = (&mut *from).take(bytes.next_multiple_of(2));
        let mut start = read_up_to(&mut chunk, BUFFER_BYTES as u64)?;
        to.write_all(if kind == b"XMP " { b"JUNK" } else { kind })?;
        to.write_all(length)?;
        if matches!(kind, b"EXIF" | b"XMP ") {
            let exif = only_orientation(start.strip_prefix(JPEG_EXIF).unwrap_or(&start));
            let read = start.len() as u64 + io::copy(&mut chunk, &mut io::sink())?;
            let exif = exif.unwrap_or_default();
            io::copy(&mut exif.as_slice().chain(io::repeat(0)).take(read), to)?;
        } else {
            if let (b"VP8X", Some(flags)) = (kind, start.first_mut()) {
                *flags &= !WEBP_HAS_XMP;
            }
            to.write_all(&start)?;
            io::copy(&mut chunk, to)?;
        }
        // Some programs leave out the last byte of padding.
        if chunk.limit() > bytes % 2 {
            return Ok(false);
        }
    }
}

/// Returns Exif data with the orientation of `exif` and nothing else; `None` if it has no orientation.
fn only_orientation(exif: &[u8]) -> Option<Vec<u8>> {
    Orientation::from_exif_chunk(exif).map(|orientation| exif_with(orientation.to_exif()))
}

/// Returns Exif data with only an orientation, as a JPEG or a HEIF image has it.
pub fn bare_exif(exif: &[u8]) -> Vec<u8> {
    let bare = only_orientation(exif).unwrap_or_else(|| exif_with(1));
    [JPEG_EXIF, &bare].concat()
}

pub(super) fn exif_with(orientation: u8) -> Vec<u8> {
    // The header, and a directory with one entry: the tag 0x0112, which is one 16-bit number.
    let start = b"MM\0\x2a\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0";
    [&start[..], &[orientation], &[0; 6]].concat()
}

fn read_up_to(from: &mut dyn Read, length: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    from.take(length).read_to_end(&mut bytes)?;
    Ok(bytes)
}
