//! Finds the location in a Matroska or WebM video. It is the value of a tag, which a converter has copied from a
//! phone's video.

use std::fs::File;
use std::ops::Range;

use super::{BOXES_MAX, Blank, big_endian, contains, read};

pub(super) const SIGNATURE: &[u8] = b"\x1a\x45\xdf\xa3";

/// The names of all tags with a location contain this.
const LOCATION: &[u8] = b"LOCATION";

/// The ids of elements.
const SEGMENT: u64 = 0x1853_8067;
const TAGS: u64 = 0x1254_c367;
const TAG: u64 = 0x7373;
const SIMPLE_TAG: u64 = 0x67c8;
const TAG_NAME: u64 = 0x45a3;
const TAG_STRING: u64 = 0x4487;
const CHECKSUM: u64 = 0xbf;
const VOID: u8 = 0xec;

/// Bytes of a tag's name that are read.
const NAME_BYTES_MAX: u64 = 256;

struct Element {
    id: u64,
    start: u64,
    content: Range<u64>,
}

/// Reads at most [`BOXES_MAX`] elements in all.
struct Elements<'a> {
    file: &'a File,
    left: usize,
}

pub(super) fn blanks(file: &File, size: u64) -> Vec<Blank> {
    let mut elements = Elements {
        file,
        left: BOXES_MAX,
    };
    let mut blanks = Vec::new();
    for segment in elements.with_id(0..size, SEGMENT) {
        for tags in elements.with_id(segment.content, TAGS) {
            let values = elements.locations(&tags);
            if values.is_empty() {
                continue;
            }
            // A text may end with zeros. The checksum would be wrong afterwards, so it becomes unused space.
            blanks.extend(values.into_iter().map(Blank::zeros));
            blanks.extend(
                elements
                    .with_id(tags.content, CHECKSUM)
                    .iter()
                    .map(|checksum| Blank {
                        range: checksum.start..checksum.start + 1,
                        start: vec![VOID],
                        filler: 0,
                    }),
            );
        }
    }
    blanks
}

/// Returns whether these bytes have the name of a tag with a location, also where [`blanks`] does not get, as in a
/// damaged file. A title or another text with the same word does not count.
pub(super) fn has_location_name(bytes: &[u8]) -> bool {
    let name_at = |at: usize| {
        let (_, rest) =
            split_number(&bytes[at..]).filter(|(id, _)| big_endian(id.iter()) == TAG_NAME)?;
        let (length, rest) = split_number(rest)?;
        rest.get(..length_of(length).min(NAME_BYTES_MAX) as usize)
    };
    let mut names = (0..bytes.len()).filter_map(name_at);
    names.any(|name| name.is_ascii() && contains(name, LOCATION))
}

impl Elements<'_> {
    /// Returns where the values of the tags with a location are.
    fn locations(&mut self, tags: &Element) -> Vec<Range<u64>> {
        let file = self.file;
        let is_location = |name: &Element| {
            let Range { start, end } = name.content;
            read(file, start..end.min(start + NAME_BYTES_MAX))
                .is_ok_and(|name| contains(&name, LOCATION))
        };
        let mut values = Vec::new();
        for tag in self.with_id(tags.content.clone(), TAG) {
            for entry in self.with_id(tag.content, SIMPLE_TAG) {
                if self
                    .with_id(entry.content.clone(), TAG_NAME)
                    .iter()
                    .any(is_location)
                {
                    let texts = self.with_id(entry.content, TAG_STRING);
                    values.extend(texts.into_iter().map(|text| text.content));
                }
            }
        }
        values
    }

    /// Returns the elements with this id in a stretch of the file, up to the first that is damaged.
    fn with_id(&mut self, mut within: Range<u64>, id: u64) -> Vec<Element> {
        let mut found = Vec::new();
        while self.left > 0
            && let Some(element) = first_element(self.file, &within)
        {
            self.left -= 1;
            within.start = element.content.end;
            if element.id == id {
                found.push(element);
            }
        }
        found
    }
}

fn first_element(file: &File, within: &Range<u64>) -> Option<Element> {
    let start = within.start;
    let head = read(file, start..within.end.min(start + 16)).ok()?;
    let (id, rest) = split_number(&head)?;
    let (length, _) = split_number(rest)?;
    let content_start = start + (id.len() + length.len()) as u64;
    Some(Element {
        id: big_endian(id.iter()),
        start,
        content: content_start..within.end.min(content_start + length_of(length)),
    })
}

/// The highest bit that is set only marks how long the number is.
fn length_of(number: &[u8]) -> u64 {
    big_endian(number.iter()) ^ (1 << (7 * number.len()))
}

/// A number has one byte, and one more for each leading zero bit.
fn split_number(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let first = bytes.first().filter(|first| **first != 0)?;
    bytes.split_at_checked(first.leading_zeros() as usize + 1)
}
