//! Finds the metadata of a HEIC or AVIF image. Exif and XMP are items, which `iinf` lists and `iloc` places in the file.

use std::collections::HashSet;
use std::fs::File;
use std::ops::Range;

use chat_images::bare_exif;

use super::{Blank, Part, READ_BYTES, big_endian, contains, parts, read};

/// Maximum stretches of the file with metadata. A photo has a few such items, each in one piece.
const STRETCHES_MAX: usize = 64;

/// Exif data has one of these headers.
const TIFF_HEADS: [&[u8]; 2] = [b"II*\0", b"MM\0*"];

const EMPTY_XMP: &[u8] = b"<x:xmpmeta xmlns:x=\"adobe:ns:meta/\"/>";

/// XMP without these words stays, because it also describes the image's HDR and depth.
const XMP_PLACES: [&[u8]; 5] = [b"GPS", b"Gps", b"Location", b"City", b"Country"];

/// An entry of `iloc`.
struct Item {
    id: u64,
    /// `None` if the item is not placed by offsets and lengths in this file.
    stretches: Option<Vec<Range<u64>>>,
}

pub(super) fn is_heif(start: &[u8]) -> bool {
    let length = big_endian(start.iter().take(4)) as usize;
    let (brands, _) = start.get(8..length).unwrap_or_default().as_chunks::<4>();
    let is_image = |brand: &[u8; 4]| matches!(brand, b"mif1" | b"heic" | b"heix" | b"avif");
    brands.iter().any(is_image)
}

/// Returns `None` if the file is damaged, or places an item in a way that this function does not know.
pub(super) fn blanks(file: &File, top: &[Part]) -> Option<Vec<Blank>> {
    let meta = &child(top, b"meta")?.content;
    let meta = parts(file, meta.start + 4..meta.end);
    let wanted = metadata_items(file, child(&meta, b"iinf")?)?;
    let is_wanted = |item: &Item| wanted.iter().any(|(id, _)| *id == item.id);
    let (own, others): (Vec<_>, Vec<_>) = items(file, &meta)?.into_iter().partition(is_wanted);
    (own.len() == wanted.len()).then_some(())?;
    let is_data = |part: &&Part| matches!(&part.kind, b"mdat" | b"idat");
    let data = Vec::from_iter(top.iter().chain(&meta).filter(is_data));
    let mut blanks = Vec::new();
    for &(id, is_exif) in &wanted {
        let stretches = own.iter().find(|item| item.id == id)?.stretches.clone()?;
        (blanks.len() + stretches.len() <= STRETCHES_MAX).then_some(())?;
        let may_overwrite = |range| may_overwrite(range, &data, &others);
        stretches.iter().all(may_overwrite).then_some(())?;
        let first = stretches.first()?;
        let content = read_start(file, first)?;
        let is_read = stretches.len() == 1 && content.len() as u64 == first.end - first.start;
        let has_place = XMP_PLACES.iter().any(|word| contains(&content, word));
        let (mut start, filler) = if is_exif {
            TIFF_HEADS.iter().find(|head| contains(&content, head))?;
            // The first number says where the Exif data begins.
            let skipped = 4 + big_endian(content.iter().take(4)) as usize;
            let exif = bare_exif(content.get(skipped..).unwrap_or_default());
            ([&[0, 0, 0, 6], &exif[..]].concat(), 0)
        } else if has_place || !is_read || !contains(&content, b"xmpmeta") {
            (EMPTY_XMP.to_vec(), b' ')
        } else {
            continue;
        };
        blanks.extend(stretches.into_iter().map(|range| Blank {
            range,
            start: std::mem::take(&mut start),
            filler,
        }));
    }
    // Behind the image, phones put a video and notes with a location of their own.
    let is_added = |part: &&Part| matches!(&part.kind, b"mpvd" | b"sefd");
    blanks.extend(
        top.iter()
            .filter(is_added)
            .map(|part| Blank::zeros(part.content.clone())),
    );
    Some(blanks)
}

/// In a damaged file, the place of an item may be that of the picture, or of the boxes that describe it.
fn may_overwrite(range: &Range<u64>, data: &[&Part], others: &[Item]) -> bool {
    let holds = |part: &&Part| part.content.start <= range.start && range.end <= part.content.end;
    let mut taken = others
        .iter()
        .flat_map(|other| other.stretches.iter().flatten());
    data.iter().any(holds)
        && taken.all(|stretch| stretch.end <= range.start || range.end <= stretch.start)
}

/// Returns the id of each item with metadata, and whether it is Exif.
fn metadata_items(file: &File, list: &Part) -> Option<Vec<(u64, bool)>> {
    let head = read_start(file, &list.content)?;
    let head_bytes = if *head.first()? == 0 { 6 } else { 8 };
    let count = big_endian(head.get(4..head_bytes)?.iter());
    let mut ids = HashSet::new();
    let mut items = Vec::new();
    for entry in parts(
        file,
        list.content.start + head_bytes as u64..list.content.end,
    ) {
        let entry = read_start(file, &entry.content)?;
        let bytes = &mut &entry[..];
        let version = Some(take(bytes, 4)? >> 24).filter(|version| *version >= 2)?;
        let id = take(bytes, if version == 2 { 2 } else { 4 })?;
        ids.insert(id).then_some(())?;
        let kind = bytes.get(2..6)?;
        if kind == b"Exif" || (kind == b"mime" && contains(bytes, b"xml")) {
            items.push((id, kind == b"Exif"));
        }
    }
    (ids.len() as u64 >= count && items.len() <= STRETCHES_MAX).then_some(items)
}

fn items(file: &File, meta: &[Part]) -> Option<Vec<Item>> {
    let table = read_start(file, &child(meta, b"iloc")?.content)?;
    let bytes = &mut &table[..];
    let version = take(bytes, 4)? >> 24;
    let sizes = take(bytes, 2)? as usize;
    let [offset_bytes, length_bytes, base_bytes, index_bytes] =
        [12, 8, 4, 0].map(|shift| sizes >> shift & 15);
    let id_bytes = if version < 2 { 2 } else { 4 };
    let (method_bytes, index_bytes) = if version > 0 {
        (2, index_bytes)
    } else {
        (0, 0)
    };
    let idat = child(meta, b"idat").map(|part| part.content.start);
    let mut items = Vec::new();
    for _ in 0..take(bytes, id_bytes)? {
        let id = take(bytes, id_bytes)?;
        let method = take(bytes, method_bytes)? & 15;
        let other_file = take(bytes, 2)?;
        let base = take(bytes, base_bytes)?;
        let count = take(bytes, 2)? as usize;
        let list = &mut bytes.split_off(..count * (index_bytes + offset_bytes + length_bytes))?;
        let origin = match (method, other_file) {
            (0, 0) => Some(0),
            (1, 0) => idat,
            _ => None,
        };
        let stretch = |_| {
            take(list, index_bytes)?;
            let start = origin?.checked_add(base)?;
            let start = start.checked_add(take(list, offset_bytes)?)?;
            let end = start.checked_add(take(list, length_bytes)?)?;
            (start < end).then_some(start..end)
        };
        let stretches = (0..count).map(stretch).collect();
        items.push(Item { id, stretches });
    }
    Some(items)
}

fn child<'a>(parts: &'a [Part], kind: &[u8; 4]) -> Option<&'a Part> {
    parts.iter().find(|part| part.kind == *kind)
}

fn read_start(file: &File, range: &Range<u64>) -> Option<Vec<u8>> {
    read(file, range.start..range.end.min(range.start + READ_BYTES)).ok()
}

/// Takes a number of so many bytes from the start.
fn take(bytes: &mut &[u8], count: usize) -> Option<u64> {
    bytes
        .split_off(..count)
        .map(|taken| big_endian(taken.iter()))
}
