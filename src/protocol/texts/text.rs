//! The texts, topics and emoji that users write.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

use crate::error::{ErrorCode, Refusal};
use crate::invisible::{is_direction_mark, is_unused_tag, is_visible};
use crate::limits::{DEVICE_CHARS_MAX, EMOJI_BYTES_MAX, TEXT_CHARS_MAX, TOPIC_CHARS_MAX};

/// A message's text: 1 to 4,000 Unicode scalar values, at least one of them visible.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
#[cfg_attr(test, derive(ts_rs::TS), ts(type = "string"))]
pub struct Text(String);

impl Text {
    /// Checks that the text is neither empty nor too long.
    pub fn parse(text: &str) -> Result<Text, Refusal> {
        if !text.chars().any(is_visible) {
            return Err(Refusal::new(ErrorCode::EmptyText, "the text is empty"));
        }
        let chars = text.chars().count();
        if chars > TEXT_CHARS_MAX {
            let message = format!(
                "the text is too long: it has {chars} characters, and the limit is {TEXT_CHARS_MAX}"
            );
            return Err(Refusal::new(ErrorCode::TextTooLong, message));
        }
        Ok(Text(text.to_owned()))
    }

    /// Creates a text without checking it. Use this only for texts from the store, which were checked before they were
    /// stored.
    pub fn stored(text: String) -> Text {
        Text(text)
    }

    /// Returns the text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// Checks a room's topic: one line of at most 300 Unicode scalar values. An empty text removes the topic.
pub fn parse_topic(text: &str) -> Result<String, Refusal> {
    parse_line(text, "topic", "topic", TOPIC_CHARS_MAX)
}

/// Checks the reason that a moderator gives, for example for removing a user. It has the same limits as a topic.
pub fn parse_reason(text: &str) -> Result<String, Refusal> {
    parse_line(text, "why", "reason", TOPIC_CHARS_MAX)
}

/// Checks a single-line text. `field` names the frame's field that holds it, and `what` names it in error messages.
pub fn parse_line(
    text: &str,
    field: &str,
    what: &str,
    chars_max: usize,
) -> Result<String, Refusal> {
    let line = text.trim();
    if line.chars().count() > chars_max {
        let message = format!("a {what} can have {chars_max} characters at most");
        return Err(Refusal::new(ErrorCode::TextTooLong, message));
    }
    if line.chars().any(char::is_control) {
        return Err(Refusal::field(
            field,
            "has a line end or another control character",
        ));
    }
    Ok(line.to_owned())
}

/// Returns a device's description without control characters, truncated to `DEVICE_CHARS_MAX` characters to fit in a
/// list.
pub fn device_name(text: &str) -> String {
    clean(text, false)
        .trim()
        .chars()
        .take(DEVICE_CHARS_MAX)
        .collect()
}

/// Checks the emoji of a reaction: 1 to 64 bytes without white space or control characters.
pub fn parse_emoji(text: &str) -> Result<String, Refusal> {
    if text.is_empty() || text.len() > EMOJI_BYTES_MAX {
        return Err(Refusal::field(
            "emoji",
            format!("has 1 to {EMOJI_BYTES_MAX} bytes"),
        ));
    }
    if text.chars().any(|c| c.is_whitespace() || c.is_control()) || !text.chars().any(is_visible) {
        return Err(Refusal::field(
            "emoji",
            "has white space or control characters",
        ));
    }
    Ok(text.to_owned())
}

/// Returns the message that `/me waves` sends: `*waves*`, which clients show in italics. Uses underscores instead if
/// the text contains a star, or if an added star could look like a wildcard, as in `/*`.
pub fn act(text: &str) -> String {
    let wild = text.contains('*') || text.starts_with(['/', '.']) || text.ends_with(['/', '$']);
    let mark = if wild { '_' } else { '*' };
    format!("{mark}{text}{mark}")
}

/// Returns the text without terminal escape sequences. Removing only their control characters would leave fragments
/// such as `[31m`. An unterminated sequence is kept, because removing it would remove all text after it.
pub fn without_sequences(text: &str) -> Cow<'_, str> {
    let begins = |c: char| {
        matches!(
            c,
            '\u{1b}' | '\u{90}' | '\u{98}' | '\u{9b}' | '\u{9d}'..='\u{9f}'
        )
    };
    if !text.contains(begins) {
        return Cow::Borrowed(text);
    }
    let mut kept = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find(begins) {
        kept.push_str(&rest[..at]);
        rest = &rest[at..];
        let length = escape_length(rest).unwrap_or_else(|| {
            let first = rest.chars().next().map_or(0, char::len_utf8);
            kept.push_str(&rest[..first]);
            first
        });
        rest = &rest[length..];
    }
    kept.push_str(rest);
    Cow::Owned(kept)
}

/// Returns the length in bytes of the terminal escape sequence (ECMA-48) at the start of the text. This may be a
/// control sequence (`ESC [`), a control string with its terminator, or a key code (`ESC O`). Returns `None` if the
/// text does not start with a sequence, or if the sequence does not end on this line.
pub(crate) fn escape_length(text: &str) -> Option<usize> {
    let mut chars = text.char_indices().peekable();
    let mut kind = match chars.next()?.1 {
        '\u{1b}' => chars.next()?.1,
        // A C1 control character is short for ESC plus the character whose code is 0x40 lower: U+009B means `ESC [`.
        c1 => char::from_u32(u32::from(c1) - 0x40)?,
    };
    let string = matches!(kind, ']' | 'P' | 'X' | '^' | '_');
    for (at, c) in chars {
        let after = at + c.len_utf8();
        match (kind, c) {
            ('[', '0'..='?' | ' '..='/') => {}
            ('[' | 'O', '@'..='~') => return Some(after),
            (_, '\u{7}' | '\u{9c}') if string => return Some(after),
            (_, '\u{1b}') if string => kind = '\u{1b}',
            ('\u{1b}', '\\') => return Some(after),
            (_, '\n') => return None,
            (']' | 'P' | 'X' | '^' | '_', _) => {}
            (_, _) => return None,
        }
    }
    None
}

/// Makes untrusted text safe for a terminal or a log: removes escape sequences, control characters, and marks that
/// change the text direction. Line ends become spaces unless `lines` is set; a tab becomes a space.
pub fn clean(text: &str, lines: bool) -> String {
    let is_kept = |byte: u8| matches!(byte, b' '..=b'~') || (lines && byte == b'\n');
    if text.bytes().all(is_kept) {
        return text.to_owned();
    }
    let mut shown = String::with_capacity(text.len());
    let text = without_sequences(text);
    let mut chars = text.chars().peekable();
    while let Some(c) = chars.next() {
        match c {
            '\r' if chars.peek() == Some(&'\n') => {}
            '\t' => shown.push(' '),
            c if ends_line(c) => shown.push(if lines { '\n' } else { ' ' }),
            c if c.is_control() || is_direction_mark(c) || is_unused_tag(c) => {}
            c => shown.push(c),
        }
    }
    shown
}

/// Returns whether the character ends a line. Text copied from Word has vertical tabs as line ends, and text from some
/// other programs has Unicode separators.
fn ends_line(c: char) -> bool {
    matches!(
        c,
        '\n' | '\r' | '\u{b}' | '\u{c}' | '\u{85}' | '\u{2028}' | '\u{2029}'
    )
}

/// Removes escape sequences and control characters from a text that the user will edit or copy. Keeps line ends and
/// tabs, which may be indentation.
pub fn clean_to_edit(text: &str) -> String {
    let pieces: Vec<String> = text.split('\t').map(|piece| clean(piece, true)).collect();
    pieces.join("\t")
}

/// Returns the size of the text in JSON, which writes control characters as six bytes, and quotes and
/// backslashes as two.
pub fn json_escaped_bytes(text: &str) -> usize {
    let escaped = |b: u8| match b {
        0..0x20 => 6,
        b'"' | b'\\' => 2,
        _ => 1,
    };
    text.bytes().map(escaped).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_must_not_be_empty_or_longer_than_4000_characters() {
        for empty in ["", " \n\t", "\u{200b}\u{2060}"] {
            assert_eq!(
                Text::parse(empty).unwrap_err().code,
                ErrorCode::EmptyText,
                "{empty:?}"
            );
        }
        assert!(Text::parse(&"😀".repeat(4000)).is_ok());
        let long = Text::parse(&"😀".repeat(4001)).unwrap_err();
        assert_eq!(long.code, ErrorCode::TextTooLong);
    }

    #[test]
    fn cleaning_a_text_removes_everything_that_controls_a_terminal() {
        assert_eq!(
            clean("a\u{1b}[31mb\u{9b}c\r\n\u{202e}d\te", false),
            "ab d e"
        );
        assert_eq!(clean("a\nb", true), "a\nb");
    }

    #[test]
    fn line_ends_of_all_systems_are_recognized_when_cleaning_a_text() {
        let text = "Word\u{b}and\u{2028}others\rbreak\r\nlines so";
        assert_eq!(clean(text, true), "Word\nand\nothers\nbreak\nlines so");
        assert_eq!(clean(text, false), "Word and others break lines so");
    }

    #[test]
    fn cleaning_removes_whole_escape_sequences_and_nothing_else() {
        for (said, shown) in [
            ("\u{1b}[31mred\u{1b}[0m", "red"),
            ("\u{9b}1;31mred\u{9b}m", "red"),
            ("a\u{1b}[?25lb\u{1b}[2 qc", "abc"),
            ("a\u{1b}]0;title\u{7}b", "ab"),
            ("a\u{1b}]8;;http://x\u{1b}\\b\u{9d}0;t\u{9c}c", "abc"),
            ("a\u{1b}P1$q\u{1b}\\b", "ab"),
            ("a\u{1b}OAb", "ab"),
            // An unterminated sequence stays visible. Removing it would hide the text after it.
            ("a\u{1b}]0;the rest", "a]0;the rest"),
            ("a\u{1b}]0;x\nb\u{7}", "a]0;x b"),
            ("a\u{1b}[31", "a[31"),
            ("a\u{1b}[3é1m", "a[3é1m"),
            ("a\u{1b}\u{1b}[1mb\u{1b}", "ab"),
            ("a\u{1b}]0;\u{1b}[1mb\u{7}c", "a]0;bc"),
        ] {
            assert_eq!(clean(said, false), shown, "{said:?}");
        }
    }

    #[test]
    fn a_topic_or_reason_is_one_line_and_an_emoji_has_no_spaces() {
        assert_eq!(parse_topic("  deploys ").unwrap(), "deploys");
        assert!(parse_topic("a\nb").is_err());
        assert!(parse_topic(&"x".repeat(301)).is_err());
        let long = parse_reason(&"x".repeat(301)).unwrap_err();
        assert_eq!(long.message, "a reason can have 300 characters at most");
        let two_lines = parse_reason("a\nb").unwrap_err();
        assert!(two_lines.message.contains("\"why\""), "{two_lines:?}");
        assert_eq!(parse_emoji("👩‍👩‍👧").unwrap(), "👩‍👩‍👧");
        assert!(parse_emoji("a b").is_err() && parse_emoji("").is_err());
        assert!(parse_emoji(&"x".repeat(65)).is_err());
    }
}
