//! Calculates the most memory that decoding a WebP image can take. Its decoder follows no limit, and believes the sizes in
//! the file.

use std::fs::File;
use std::io::Cursor;
use std::ops::Range;
use std::os::unix::fs::FileExt;

use image::ImageDecoder;
use image::codecs::webp::WebPDecoder;

use super::DECODING_BYTES_MAX;

/// Maximum chunks of a file. An animation has one for each frame.
const CHUNKS_MAX: usize = 100_000;

const FILE_HEAD_BYTES: u64 = 12;
const CHUNK_HEAD_BYTES: u64 = 8;
/// The position, size and duration at the start of an animation's frame.
const FRAME_HEAD_BYTES: u64 = 16;

/// The bytes that the decoder needs for a pixel: always, and in addition for lossless colours, for compressed
/// transparency and for an animation.
const PIXEL_BYTES: u64 = 6;
const LOSSLESS_PIXEL_BYTES: u64 = 2;
const ALPHA_PIXEL_BYTES: u64 = 6;
const ANIMATION_PIXEL_BYTES: u64 = 8;

/// Lossless data can describe a Huffman table of 6 KiB in about ten bytes, and 65,536 of them. Only decoding tells how
/// many it has.
const TABLE_BYTES_PER_BYTE: u64 = 700;

/// Fills the pixels that the decoder has not reached. Any value would do that an image rarely has throughout.
const UNWRITTEN: u8 = 0xa5;

struct Chunk {
    kind: [u8; 4],
    content: Range<u64>,
    /// The first bytes of the content, and zeros behind the end of the file.
    start: [u8; 12],
}

/// Returns whether the first frame of an image with so many pixels can be decoded within the limit.
pub(super) fn fits(file: &File, pixels: u64) -> bool {
    let check = || {
        let (all, bytes) = without_tables(file, pixels)?;
        let table_bytes = DECODING_BYTES_MAX.checked_sub(bytes)? / TABLE_BYTES_PER_BYTE;
        let is_long = |chunk: &&Chunk| chunk.lossless_bytes() > Some(table_bytes);
        let mut long = all.iter().filter(is_long);
        match (long.next(), long.next()) {
            (None, _) => Some(true),
            (Some(chunk), None) => chunk.has_tables_within(file, table_bytes, pixels),
            _ => None,
        }
    };
    check() == Some(true)
}

/// Returns the chunks, and the bytes for the first frame without its Huffman tables; `None` if a chunk exceeds the file or
/// its frame.
fn without_tables(file: &File, pixels: u64) -> Option<(Vec<Chunk>, u64)> {
    let size = file.metadata().ok()?.len();
    let mut all = chunks(file, FILE_HEAD_BYTES..size)?;
    let mut pixel_bytes = PIXEL_BYTES;
    if let Some(frame) = all.iter().find(|chunk| &chunk.kind == b"ANMF") {
        let inside = frame.content.start + FRAME_HEAD_BYTES..frame.content.end;
        let inside = chunks(file, inside)?;
        // The decoder panics if lossy data with transparency has another size than its frame.
        let mut sizes = inside.iter().filter_map(Chunk::lossy_size);
        sizes
            .all(|dimensions| dimensions == frame.frame_size())
            .then_some(())?;
        all.extend(inside);
        pixel_bytes += ANIMATION_PIXEL_BYTES;
    }
    let lossless = all.iter().filter(|chunk| chunk.lossless_bytes().is_some());
    let extra = lossless.map(|chunk| match &chunk.kind {
        b"VP8L" => LOSSLESS_PIXEL_BYTES,
        _ => ALPHA_PIXEL_BYTES,
    });
    pixel_bytes += extra.max().unwrap_or(0);
    let lossy = all
        .iter()
        .filter_map(Chunk::lossy_size)
        .map(|dimensions| dimensions.0 * dimensions.1);
    let bytes = size + lossy.fold(pixels, u64::max) * pixel_bytes;
    Some((all, bytes))
}

/// Returns the bytes for the first frame without its Huffman tables; `None` if a chunk exceeds the file or its frame.
pub(super) fn decoding_bytes(file: &File, pixels: u64) -> Option<u64> {
    without_tables(file, pixels).map(|(_, bytes)| bytes)
}

fn chunks(file: &File, within: Range<u64>) -> Option<Vec<Chunk>> {
    let mut found = Vec::new();
    let mut at = within.start;
    while at < within.end {
        let mut head = [0; 20];
        file.read_at(&mut head, at).ok()?;
        let [a, b, c, d, e, f, g, h, start @ ..] = head;
        let length = u64::from(u32::from_le_bytes([e, f, g, h]));
        let content = at + CHUNK_HEAD_BYTES..at + CHUNK_HEAD_BYTES + length;
        if content.end > within.end || found.len() == CHUNKS_MAX {
            return None;
        }
        at = content.start + length.next_multiple_of(2);
        let kind = [a, b, c, d];
        found.push(Chunk {
            kind,
            content,
            start,
        });
    }
    Some(found)
}

impl Chunk {
    /// All tables come before the first pixel. So they lie within the first `bytes` if these alone give a pixel.
    fn has_tables_within(&self, file: &File, bytes: u64, pixels: u64) -> Option<bool> {
        let mut start = vec![0; bytes as usize & !1];
        file.read_exact_at(&mut start, self.content.start).ok()?;
        // If the image says that it has transparency, the decoder writes straight into the caller's buffer.
        *start.get_mut(4).filter(|_| &self.kind == b"VP8L")? |= 0x10;
        let length = |more: usize| ((start.len() + more) as u32).to_le_bytes();
        let cut = [b"RIFF", &length(12)[..], b"WEBPVP8L", &length(0), &start].concat();
        let decoder = WebPDecoder::new(Cursor::new(cut)).ok()?;
        let size = Some(decoder.total_bytes()).filter(|size| *size <= 4 * pixels)?;
        let mut image = vec![UNWRITTEN; size as usize];
        // The data breaks off, so the decoder fails in any case.
        let _ = decoder.read_image(&mut image);
        Some(image.iter().any(|byte| *byte != UNWRITTEN))
    }

    /// The transparency of a lossy image is lossless data too, unless its first byte says that it is not compressed.
    fn lossless_bytes(&self) -> Option<u64> {
        let is_lossless =
            &self.kind == b"VP8L" || (&self.kind == b"ALPH" && self.start[0] & 3 != 0);
        is_lossless.then_some(self.content.end - self.content.start)
    }

    /// Lossy data has a size of its own. The decoder compares it with the image's only afterwards, and does not always
    /// look at the chunk's kind.
    fn lossy_size(&self) -> Option<(u64, u64)> {
        let [_, _, _, 0x9d, 0x01, 0x2a, a, b, c, d, ..] = self.start else {
            return None;
        };
        let side = |bytes| u64::from(u16::from_le_bytes(bytes) & 0x3fff);
        Some((side([a, b]), side([c, d])))
    }

    fn frame_size(&self) -> (u64, u64) {
        let [.., a, b, c, d, e, f] = self.start;
        let side = |bytes| u64::from(u32::from_le_bytes(bytes)) + 1;
        (side([a, b, c, 0]), side([d, e, f, 0]))
    }
}
