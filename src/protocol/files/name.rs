//! The name of a file, as it stands in a link. The label of a link has a long name, and its address only the start and the
//! end of it.

use std::fmt;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use unicode_normalization::UnicodeNormalization;
use unicode_segmentation::UnicodeSegmentation;

use crate::invisible::{is_direction_mark, is_visible};
use crate::{ErrorCode, Refusal};

/// Maximum bytes of a name, as in file systems.
pub const NAME_BYTES_MAX: usize = 255;

/// Maximum bytes of the name in an address. Stored links have it shortened to this length.
pub(super) const ADDRESS_BYTES_MAX: usize = 100;

/// The label and the encoded name share this many characters, so that ten links fit into a message.
const LINK_CHARS_MAX: usize = 240;

/// The encoded name may have this many characters beside the longest label, so that it keeps its ending.
const ADDRESS_CHARS_MIN: usize = 48;

/// Stands for the part of a name that an address leaves out.
const GAP: &str = "…";

/// These would end a label, or format it.
const MARKUP: [char; 6] = ['[', ']', '*', '~', '`', '\\'];

/// A shortened name keeps an ending of up to this many bytes, such as `.tar`.
const ENDING_BYTES_MAX: usize = 16;

const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'.').remove(b'-').remove(b'_');

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileName(String);

impl FileName {
    pub(crate) fn parse(name: &str) -> Result<FileName, Refusal> {
        let is_name = name.len() <= NAME_BYTES_MAX
            && !name.contains(is_forbidden)
            && name.contains(is_visible)
            && !matches!(name, "." | "..");
        is_name
            .then(|| FileName(name.to_owned()))
            .ok_or_else(bad_name)
    }

    /// Parses a segment of a URL's path.
    pub fn decode(encoded: &str) -> Result<FileName, Refusal> {
        let name = percent_decode_str(encoded).decode_utf8();
        FileName::parse(&name.map_err(|_| bad_name())?)
    }

    /// Returns the valid name that is nearest to any text.
    pub fn nearest(text: &str) -> FileName {
        let mut name = text.replace(is_forbidden, "-");
        if name.len() > NAME_BYTES_MAX {
            // macOS takes letters apart, which can triple their bytes.
            name = name.nfc().collect();
        }
        if name.len() > NAME_BYTES_MAX {
            let ending = name.rfind('.').map(|dot| &name[dot..]);
            let ending = ending.filter(|ending| ending.len() <= ENDING_BYTES_MAX);
            let ending = ending.unwrap_or_default();
            name = format!("{}{ending}", start_of(&name, NAME_BYTES_MAX - ending.len()));
        }
        FileName::parse(&name).unwrap_or_else(|_| FileName("file".to_owned()))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }

    pub fn encoded(&self) -> String {
        utf8_percent_encode(&self.0, ENCODED).to_string()
    }

    /// Returns the name for an address: this one, or its start and its end.
    pub fn in_address(&self) -> FileName {
        let label_chars = self.escaped().chars().count();
        let room = LINK_CHARS_MAX.saturating_sub(label_chars);
        let room = room.max(ADDRESS_CHARS_MIN);
        if self.0.len() <= ADDRESS_BYTES_MAX && encoded_chars(&self.0) <= room {
            return self.clone();
        }
        let half = (ADDRESS_BYTES_MAX - GAP.len()) / 2;
        let fitting = |letters: &mut dyn Iterator<Item = &str>| {
            let mut bytes = 0;
            let mut chars = 0;
            let fits = |letter: &&str| {
                bytes += letter.len();
                chars += encoded_chars(letter);
                bytes <= half && chars <= (room - encoded_chars(GAP)) / 2
            };
            letters.take_while(fits).map(str::len).sum::<usize>()
        };
        let start = fitting(&mut self.0.graphemes(true));
        let end = self.0.len() - fitting(&mut self.0.graphemes(true).rev());
        FileName([&self.0[..start], GAP, &self.0[end..]].concat())
    }

    /// Returns whether this may be only the start and the end of a name.
    pub fn has_gap(&self) -> bool {
        self.0.contains(GAP)
    }

    /// Returns the name in `label`, if this is its start and its end.
    pub(super) fn completed_by(&self, label: &str) -> Option<FileName> {
        let mut chars = label.chars();
        let unescaped = std::iter::from_fn(|| match chars.next()? {
            '\\' => chars.next(),
            c => Some(c),
        });
        let whole = FileName::parse(&unescaped.collect::<String>()).ok()?;
        let is_around = |(at, _): (usize, &str)| {
            whole.0.starts_with(&self.0[..at]) && whole.0.ends_with(&self.0[at + GAP.len()..])
        };
        let is_own = self.0.match_indices(GAP).any(is_around) && label != self.plain_label();
        is_own.then_some(whole)
    }

    /// Returns the text of the link.
    pub(super) fn label(&self) -> String {
        if self.in_address() == *self {
            self.plain_label()
        } else {
            self.escaped()
        }
    }

    /// Returns the characters that the name takes in its link.
    pub fn link_chars(&self) -> usize {
        self.label().chars().count() + self.in_address().encoded().len()
    }

    /// Returns the label of a name that stands whole in the address. It has no escapes.
    pub fn plain_label(&self) -> String {
        self.0.replace(MARKUP, "-")
    }

    fn escaped(&self) -> String {
        let escaped = |c| MARKUP.contains(&c).then_some('\\').into_iter().chain([c]);
        self.0.chars().flat_map(escaped).collect()
    }
}

/// Returns at most `bytes` from the start of a text. It ends with a whole letter or syllable, unless the first is longer.
pub fn start_of(text: &str, bytes: usize) -> &str {
    let ends = text.grapheme_indices(true);
    let ends = ends.map(|(at, letter)| at + letter.len());
    let end = ends.take_while(|end| *end <= bytes).last();
    &text[..end.unwrap_or_else(|| text.floor_char_boundary(bytes))]
}

fn encoded_chars(text: &str) -> usize {
    utf8_percent_encode(text, ENCODED).map(str::len).sum()
}

impl fmt::Display for FileName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

fn is_forbidden(c: char) -> bool {
    matches!(c, '/' | '\u{2028}' | '\u{2029}') || c.is_control() || is_direction_mark(c)
}

fn bad_name() -> Refusal {
    let message = format!(
        "a file's name is UTF-8 of 1 to {NAME_BYTES_MAX} bytes, without \"/\" and control characters"
    );
    Refusal::new(ErrorCode::BadName, message)
}
