//! Sizes as people write and read them.

use std::fmt;
use std::str::FromStr;

const BINARY_UNITS: [(&str, u64); 4] = [
    ("TiB", 1 << 40),
    ("GiB", 1 << 30),
    ("MiB", 1 << 20),
    ("KiB", 1 << 10),
];

/// A number of bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ByteSize(pub u64);

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a size is a whole number with a unit, like 50MiB, 2GiB or 500kB")]
pub struct BadByteSize;

impl FromStr for ByteSize {
    type Err = BadByteSize;

    fn from_str(text: &str) -> Result<ByteSize, BadByteSize> {
        let text = text.trim();
        let unit = text.trim_start_matches(|c: char| c.is_ascii_digit());
        let number: u64 = text[..text.len() - unit.len()]
            .parse()
            .map_err(|_| BadByteSize)?;
        let factor: u64 = match unit.trim().to_ascii_lowercase().as_str() {
            "" | "b" => 1,
            "k" | "kib" => 1 << 10,
            "m" | "mib" => 1 << 20,
            "g" | "gib" => 1 << 30,
            "t" | "tib" => 1 << 40,
            "kb" => 1_000,
            "mb" => 1_000_000,
            "gb" => 1_000_000_000,
            "tb" => 1_000_000_000_000,
            _ => return Err(BadByteSize),
        };
        number.checked_mul(factor).map(ByteSize).ok_or(BadByteSize)
    }
}

impl fmt::Display for ByteSize {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = match BINARY_UNITS.iter().find(|(_, factor)| self.0 >= *factor) {
            None => format!("{} B", self.0),
            Some((unit, factor)) if self.0.is_multiple_of(*factor) => {
                format!("{} {unit}", self.0 / factor)
            }
            Some((unit, factor)) => format!("{:.1} {unit}", self.0 as f64 / *factor as f64),
        };
        f.pad(&text)
    }
}

/// Returns a text like `3 files, 1.5 MiB`.
pub fn count(files: usize, bytes: u64) -> String {
    let noun = if files == 1 { "file" } else { "files" };
    format!("{files} {noun}, {}", ByteSize(bytes))
}
