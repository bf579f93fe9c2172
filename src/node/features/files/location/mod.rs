//! Finds the location in the images and videos whose metadata `images` does not remove, and removes it from HEIC, AVIF
//! and videos. Archives and documents are not searched. All functions block.

mod flv;
mod heif;
mod matroska;
mod mp4;
#[cfg(test)]
mod tests;

use std::fs::File;
use std::io::{self, Write};
use std::ops::Range;
use std::os::unix::fs::FileExt;

/// Maximum boxes on one level of a file. A fragmented video has two for each few seconds.
const BOXES_MAX: usize = 100_000;

/// Bytes that are read at a time. A file of another format is searched only this far.
const READ_BYTES: u64 = 256 * 1024;

/// A location in XMP, which many formats may have.
const XMP_LOCATIONS: [&[u8]; 2] = [b"exif:GPSLatitude", b"drone-dji:GpsLatitude"];

/// The signatures of the further image and video formats that are searched for XMP, each with its position.
const FORMATS_WITH_XMP: [(usize, &[u8]); 16] = [
    (0, b"GIF87a"),
    (0, b"GIF89a"),
    // TIFF, BigTIFF and raw photos
    (0, b"II*\0"),
    (0, b"MM\0*"),
    (0, b"II+\0"),
    (0, b"MM\0+"),
    (0, b"IIRO\x08"),
    (0, b"IIU\0"),
    (0, b"FUJIFILMCCD-RAW"),
    // JPEG XL, JPEG 2000 and Photoshop
    (0, b"\0\0\0\x0cJXL "),
    (0, b"\0\0\0\x0cjP  "),
    (0, b"8BPS\0"),
    (0, matroska::SIGNATURE),
    (0, flv::SIGNATURE),
    (8, b"AVI LIST"),
    // Windows Media
    (0, b"\x30\x26\xb2\x75"),
];

/// The start of a comment with a location in Ogg, after the lowest byte of its length. Overwriting it would break its
/// page's checksum.
const OGG_LOCATIONS: [&[u8]; 2] = [b"\0\0\0location=", b"\0\0\0location-"];

/// The tags of TIFF for the directory with the location, and for the latitude in it.
const TIFF_GPS: u16 = 0x8825;
const TIFF_LATITUDE: u16 = 2;

/// A box, as MP4, QuickTime and HEIF call the parts of a file.
struct Part {
    kind: [u8; 4],
    /// The position of `kind` in the file.
    kind_at: u64,
    content: Range<u64>,
}

/// A stretch of a file, and what replaces it: `start`, and then `filler` up to its end.
pub struct Blank {
    range: Range<u64>,
    start: Vec<u8>,
    filler: u8,
}

#[derive(Default)]
pub struct Finding {
    /// The stretches to overwrite.
    pub blanks: Vec<Blank>,
    /// Whether the file has a location outside of them, or metadata that cannot be read.
    pub remains: bool,
}

impl Blank {
    fn zeros(range: Range<u64>) -> Blank {
        Blank {
            range,
            start: Vec::new(),
            filler: 0,
        }
    }
}

pub fn find(file: &File) -> io::Result<Finding> {
    let size = file.metadata()?.len();
    let start = read(file, 0..size.min(READ_BYTES))?;
    let mut finding = Finding::default();
    if matches!(start.get(4..8), Some(b"ftyp" | b"moov" | b"wide" | b"mdat")) {
        let parts = parts(file, 0..size);
        let is_heif = heif::is_heif(&start);
        if is_heif {
            let blanks = heif::blanks(file, &parts);
            finding.remains = blanks.is_none();
            finding.blanks = blanks.unwrap_or_default();
        }
        let is_done = |part: &&Part| is_heif && &part.kind == b"meta";
        mp4::search(
            file,
            parts.iter().filter(|part| !is_done(part)),
            &mut finding,
        )?;
        return Ok(finding);
    }
    if start.starts_with(matroska::SIGNATURE) {
        finding.blanks = matroska::blanks(file, size);
        finding.remains = finding.blanks.is_empty() && matroska::has_location_name(&start);
    } else if start.starts_with(flv::SIGNATURE) {
        finding.blanks = flv::blanks(&start);
    } else if start.starts_with(b"OggS\0") {
        let start = start.to_ascii_lowercase();
        finding.remains = OGG_LOCATIONS.iter().any(|word| contains(&start, word));
    }
    let may_have_xmp = FORMATS_WITH_XMP.iter().any(|(at, signature)| {
        start
            .get(*at..)
            .is_some_and(|rest| rest.starts_with(signature))
    });
    finding.remains |= may_have_xmp && XMP_LOCATIONS.iter().any(|word| contains(&start, word));
    finding.remains |= tiff_has_location(file, &start) == Some(true);
    Ok(finding)
}

/// Copies a file with its blanks. Nothing moves, so all positions in it stay right.
pub fn copy_with(file: &File, mut blanks: Vec<Blank>, to: &mut dyn Write) -> io::Result<()> {
    let size = file.metadata()?.len();
    blanks.sort_by_key(|blank| blank.range.start);
    let mut blanks = blanks.into_iter().peekable();
    let mut at = 0;
    while at < size {
        let blank = blanks.peek().map_or(size, |blank| blank.range.start);
        let end = blank.clamp(at, at + READ_BYTES).min(size);
        to.write_all(&read(file, at..end)?)?;
        at = end;
        if let Some(blank) = blanks.next_if(|blank| blank.range.start <= at) {
            let bytes = io::Read::chain(&blank.start[..], io::repeat(blank.filler));
            let length = blank.range.end.saturating_sub(at);
            at += io::copy(&mut io::Read::take(bytes, length), to)?;
        }
    }
    Ok(())
}

/// Returns the boxes in a stretch of the file, up to the first that is damaged.
fn parts(file: &File, within: Range<u64>) -> Vec<Part> {
    let mut at = within.start;
    let next = || {
        let head = read(file, at..within.end.min(at + 16)).ok()?;
        let length = head.first_chunk()?;
        let kind = head.get(4..8)?.try_into().ok()?;
        let (head_bytes, length) = match u32::from_be_bytes(*length) {
            0 => (8, within.end - at),
            1 => (16, u64::from_be_bytes(head.get(8..16)?.try_into().ok()?)),
            length => (8, length.into()),
        };
        let content = at + head_bytes..at.saturating_add(length).min(within.end);
        let kind_at = at + 4;
        at = content.end;
        (length >= head_bytes).then_some(Part {
            kind,
            kind_at,
            content,
        })
    };
    std::iter::from_fn(next).take(BOXES_MAX).collect()
}

/// Raw photos are TIFF files too.
fn tiff_has_location(file: &File, start: &[u8]) -> Option<bool> {
    let is_little = match start.get(..4)? {
        b"II*\0" | b"IIRO" | b"IIU\0" => true,
        b"MM\0*" => false,
        _ => return None,
    };
    let number = |bytes: &[u8]| {
        if is_little {
            big_endian(bytes.iter().rev())
        } else {
            big_endian(bytes.iter())
        }
    };
    let value = |directory: u64, tag: u16| {
        let count = number(&read(file, directory..directory + 2).ok()?);
        let entries = read(file, directory + 2..directory + 2 + 12 * count).ok()?;
        let mut entries = entries.chunks(12);
        let entry = entries.find(|entry| number(&entry[..2]) == u64::from(tag))?;
        Some(number(&entry[8..]))
    };
    let gps = value(number(start.get(4..8)?), TIFF_GPS)?;
    Some(value(gps, TIFF_LATITUDE).is_some())
}

fn has_any(file: &File, within: &Range<u64>, words: &[&[u8]]) -> io::Result<bool> {
    // The pieces overlap, because a word may cross their border.
    let overlap = words.iter().map(|word| word.len()).max().unwrap_or(0) as u64;
    for at in within.clone().step_by(READ_BYTES as usize) {
        let piece = read(file, at..within.end.min(at + READ_BYTES + overlap))?;
        if words.iter().any(|word| contains(&piece, word)) {
            return Ok(true);
        }
    }
    Ok(false)
}

fn contains(bytes: &[u8], word: &[u8]) -> bool {
    bytes.windows(word.len()).any(|some| some == word)
}

fn big_endian<'a>(bytes: impl Iterator<Item = &'a u8>) -> u64 {
    bytes.fold(0, |number, byte| number << 8 | u64::from(*byte))
}

fn read(file: &File, range: Range<u64>) -> io::Result<Vec<u8>> {
    let mut bytes = vec![0; range.end.saturating_sub(range.start) as usize];
    file.read_exact_at(&mut bytes, range.start)?;
    Ok(bytes)
}
