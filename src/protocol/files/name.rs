//! The name of a file, as it stands in a link.

use std::fmt;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

use crate::text::{is_direction_mark, is_visible};
use crate::{ErrorCode, Refusal};

/// Maximum bytes of a name. Encoded, it may be three times as long, and several links share one message.
pub(super) const NAME_BYTES_MAX: usize = 100;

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
            let ending = name.rfind('.').map(|dot| &name[dot..]);
            let ending = ending.filter(|ending| ending.len() <= ENDING_BYTES_MAX);
            let ending = ending.unwrap_or_default();
            let start = name.floor_char_boundary(NAME_BYTES_MAX - ending.len());
            name = format!("{}{ending}", &name[..start]);
        }
        FileName::parse(&name).unwrap_or_else(|_| FileName("file".to_owned()))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }

    pub fn encoded(&self) -> String {
        utf8_percent_encode(&self.0, ENCODED).to_string()
    }

    /// Returns the text of the link. It has no escapes, because clients up to version 0.2.0 would show them.
    pub(super) fn label(&self) -> String {
        self.0.replace(['[', ']', '*', '~', '`', '\\'], "-")
    }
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
