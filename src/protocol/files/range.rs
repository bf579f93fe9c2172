//! The header `Range` (RFC 9110, section 14).

use std::ops::Range;

/// The part of a file that answers a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Selection {
    /// The header names several ranges, or cannot be read. A server may ignore it then.
    Whole,
    Part(Range<u64>),
    Unsatisfiable,
}

/// Returns the part that the header selects of a file with `size` bytes.
pub fn select(header: &str, size: u64) -> Selection {
    match parse(header, size) {
        None => Selection::Whole,
        Some(range) if range.is_empty() => Selection::Unsatisfiable,
        Some(range) => Selection::Part(range),
    }
}

fn parse(header: &str, size: u64) -> Option<Range<u64>> {
    let (unit, range) = header.split_once('=')?;
    unit.trim().eq_ignore_ascii_case("bytes").then_some(())?;
    match range.trim().split_once('-')? {
        ("", length) => Some(size.saturating_sub(number(length)?)..size),
        (first, "") => Some(number(first)?..size),
        (first, last) => {
            let first = number(first)?;
            let last = number(last)?;
            (first <= last).then(|| first..last.saturating_add(1).min(size))
        }
    }
}

/// A number that is too large lies behind the end of every file.
fn number(digits: &str) -> Option<u64> {
    let is_number = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    is_number.then(|| digits.parse().unwrap_or(u64::MAX))
}
