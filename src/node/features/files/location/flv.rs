//! Finds the location in a Flash video. It is a text in the metadata, which is the first part of the file.

use super::{Blank, big_endian, contains};

pub(super) const SIGNATURE: &[u8] = b"FLV\x01";

/// The position of the first part, which begins with its kind and three bytes of length.
const FIRST_PART: usize = 13;
const PART_HEAD_BYTES: usize = 11;
const METADATA: u8 = 18;

/// The type of a value that is a text.
const TEXT: u8 = 2;

pub(super) fn blanks(start: &[u8]) -> Vec<Blank> {
    let Some([METADATA, length @ ..]) = start.get(FIRST_PART..FIRST_PART + 4) else {
        return Vec::new();
    };
    let first = FIRST_PART + PART_HEAD_BYTES;
    let end = start.len().min(first + big_endian(length.iter()) as usize);
    let location_at = |at: usize| {
        let (name, rest) = split_text(&start[at..end])?;
        let (value, rest) = split_text(rest.strip_prefix(&[TEXT])?)?;
        let is_location = name.len() <= u8::MAX.into() && contains(name, b"location");
        let value_end = end - rest.len();
        is_location.then(|| Blank::zeros((value_end - value.len()) as u64..value_end as u64))
    };
    (first..end).filter_map(location_at).collect()
}

/// A name or a text follows two bytes with its length.
fn split_text(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = bytes.split_first_chunk()?;
    rest.split_at_checked(u16::from_be_bytes(*length).into())
}
