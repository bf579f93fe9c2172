//! Decodes text as editors and shells save it: UTF-8, or UTF-16 with a byte order mark, with any line ends.

use std::io;
use std::path::Path;

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

/// The reason why bytes are not read as text.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum DecodeError {
    /// Lines are counted from 1.
    #[error("line {line} is not valid {encoding}: save the file as UTF-8")]
    Malformed { line: usize, encoding: &'static str },
    #[error("it looks like UTF-16 without a byte order mark: save the file as UTF-8")]
    UnmarkedUtf16,
    #[error("it is in UTF-32: save the file as UTF-8")]
    Utf32,
}

/// Decodes a file's content. The text has no byte order mark, and its lines end with `\n`.
///
/// The cluster's secret is read this way, so the result for a given file must never change.
///
/// # Errors
/// If the bytes are neither UTF-8 nor UTF-16 with a byte order mark.
pub fn decode(bytes: &[u8]) -> Result<String, DecodeError> {
    check_supported(bytes)?;
    let (text, encoding, is_malformed) = UTF_8.decode(bytes);
    if is_malformed {
        let valid = text.split(char::REPLACEMENT_CHARACTER).next();
        return Err(DecodeError::Malformed {
            line: valid.unwrap_or_default().matches('\n').count() + 1,
            encoding: encoding.name(),
        });
    }
    // When iconv converts a file to UTF-16, it keeps the file's mark behind its own.
    let text = match text.strip_prefix('\u{feff}') {
        Some(rest) if encoding != UTF_8 => rest,
        _ => &text,
    };
    // In files that were joined with `cat`, a mark also stands at the start of later lines.
    Ok(text.replace("\r\n", "\n").replace("\n\u{feff}", "\n"))
}

/// Rejects the encodings that a decoder would misread without an error, because zero bytes are valid characters.
///
/// # Errors
/// If a file that begins with these bytes is in UTF-32, or in UTF-16 without a byte order mark.
pub fn check_supported(start: &[u8]) -> Result<(), DecodeError> {
    match start {
        [0xff, 0xfe, 0, 0, ..] | [0, 0, 0xfe, 0xff, ..] => Err(DecodeError::Utf32),
        [0xff, 0xfe, ..] | [0xfe, 0xff, ..] => Ok(()),
        _ if unmarked_utf16(start).is_some() => Err(DecodeError::UnmarkedUtf16),
        _ => Ok(()),
    }
}

/// Returns the kind of UTF-16 that these bytes look like. In UTF-16, every other byte of a Latin text is zero. A log or a
/// random secret may have some zero bytes too.
pub fn unmarked_utf16(start: &[u8]) -> Option<&'static Encoding> {
    let (pairs, _) = start.as_chunks::<2>();
    let is_mostly_zero =
        |nth: usize| pairs.iter().filter(|pair| pair[nth] == 0).count() * 2 > pairs.len();
    match (is_mostly_zero(0), is_mostly_zero(1)) {
        (false, true) => Some(UTF_16LE),
        (true, false) => Some(UTF_16BE),
        _ => None,
    }
}

/// Reads a text file in UTF-8 or UTF-16, with any line ends. Use this instead of `std::fs::read_to_string` for files
/// that people edit.
///
/// # Errors
/// If the file cannot be read, or is neither UTF-8 nor UTF-16 ([`io::ErrorKind::InvalidData`]).
pub fn read(path: &Path) -> io::Result<String> {
    let bytes = std::fs::read(path)?;
    let text = decode(&bytes).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))?;
    if text.contains('\n') {
        return Ok(text);
    }
    // Old editors end lines with `\r` alone. Only this function converts such line ends. `decode` keeps them, because
    // it also decodes the output of programs, where `\r` moves the cursor to the start of the line.
    Ok(text.replace('\r', "\n"))
}

/// Guesses the encoding of an uploaded file that begins with these bytes; `None` if it is not text. Nobody can be asked,
/// and the guess only decides how the file is shown. The last character may be cut off.
pub fn guess_encoding(start: &[u8]) -> Option<&'static Encoding> {
    let encoding = match Encoding::for_bom(start) {
        Some((marked, _)) => marked,
        None => unmarked_utf16(start).or_else(|| guess_byte_encoding(start))?,
    };
    let (text, _) = encoding.decode_with_bom_removal(start);
    // Nearly any bytes are valid in the other encodings, so control characters have to tell.
    let is_binary = |c: char| {
        if encoding == UTF_8 {
            c == '\0'
        } else {
            c.is_control() && !"\t\n\r\x07\x08\x0c\x1a\x1b".contains(c)
        }
    };
    (!text.contains(is_binary)).then_some(encoding)
}

/// UTF-8 with a stray byte stays UTF-8. A code page of another script, such as Russian, would be unreadable as Windows-1252.
fn guess_byte_encoding(start: &[u8]) -> Option<&'static Encoding> {
    let error = std::str::from_utf8(start).err();
    let wide = |valid: &str| valid.chars().filter(|c| !c.is_ascii()).count();
    let valid: usize = start.utf8_chunks().map(|chunk| wide(chunk.valid())).sum();
    let invalid: usize = start.utf8_chunks().map(|chunk| chunk.invalid().len()).sum();
    if valid > invalid || error.is_none_or(|error| error.error_len().is_none()) {
        return Some(UTF_8);
    }
    let letters = start.iter().filter(|byte| byte.is_ascii_alphabetic());
    (invalid <= 2 * letters.count()).then_some(WINDOWS_1252)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn utf16_le(text: &str) -> Vec<u8> {
        text.encode_utf16().flat_map(u16::to_le_bytes).collect()
    }

    fn utf16_be(text: &str) -> Vec<u8> {
        text.encode_utf16().flat_map(u16::to_be_bytes).collect()
    }

    #[test]
    fn text_files_read_the_same_in_utf8_and_utf16_with_any_line_ends() {
        let text = "name = \"Zoë\"\nroom = \"ops\"\n";
        let windows = text.replace('\n', "\r\n");
        let marked = format!("\u{feff}{windows}");
        for saved in [
            text.as_bytes().to_vec(),
            windows.as_bytes().to_vec(),
            marked.as_bytes().to_vec(),
            utf16_le(&marked),
            utf16_be(&marked),
        ] {
            assert_eq!(decode(&saved).as_deref(), Ok(text), "{saved:?}");
        }
        assert_eq!(decode(b"no line end").as_deref(), Ok("no line end"));
        assert_eq!(decode(b"").as_deref(), Ok(""));
    }

    #[test]
    fn byte_order_marks_within_concatenated_files_are_removed() {
        let joined = "\u{feff}one\r\n\u{feff}two\r\n";
        assert_eq!(decode(joined.as_bytes()).as_deref(), Ok("one\ntwo\n"));
    }

    #[test]
    fn the_encoding_of_a_shared_file_is_guessed() {
        let cases: [(&[u8], _); 12] = [
            (b"", Some(UTF_8)),
            (b"Gr\xc3", Some(UTF_8)),
            (b"Gr\xc3\xb6\xc3\x9fe \xff.", Some(UTF_8)),
            (b"M\xfcller;5 \x80\r\n", Some(WINDOWS_1252)),
            (&utf16_le("\u{feff}Привет"), Some(UTF_16LE)),
            (&utf16_be("\u{feff}Müller")[..11], Some(UTF_16BE)),
            (&utf16_le("plain\r\n"), Some(UTF_16LE)),
            (&utf16_be("Müller"), Some(UTF_16BE)),
            (b"\xcf\xf0\xe8\xe2\xe5\xf2!", None),
            (b"\x1f\x8b\x08name", None),
            (b"\x01\0\x02\0", None),
            (b"\xff\xfe\0\0a\0\0\0", None),
        ];
        for (start, encoding) in cases {
            assert_eq!(guess_encoding(start), encoding, "{start:?}");
        }
    }

    #[test]
    fn a_carriage_return_within_a_line_is_kept() {
        assert_eq!(decode(b"50%\r100%\n").as_deref(), Ok("50%\r100%\n"));
    }

    #[test]
    fn utf16_without_a_mark_and_utf32_are_refused_but_some_zero_bytes_are_not() {
        for saved in [utf16_le("Müller\n"), utf16_be("plain\n")] {
            assert_eq!(decode(&saved), Err(DecodeError::UnmarkedUtf16));
        }
        assert_eq!(decode(b"\xff\xfe\0\0a\0\0\0"), Err(DecodeError::Utf32));
        for text in ["one\0two\0", "\0\0\0\0\0\0\0\0log"] {
            assert_eq!(decode(text.as_bytes()).as_deref(), Ok(text));
        }
    }

    #[test]
    fn a_file_with_an_invalid_encoding_is_refused_with_the_line_number() {
        let in_line_2 = |encoding| Err(DecodeError::Malformed { line: 2, encoding });
        assert_eq!(decode(b"one\ncaf\xe9\n"), in_line_2("UTF-8"));
        let mut cut = utf16_le("\u{feff}one\ntwo");
        cut.pop();
        assert_eq!(decode(&cut), in_line_2("UTF-16LE"));
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("file");
        std::fs::write(&path, b"caf\xe9").unwrap();
        let error = read(&path).unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::InvalidData);
        let why = "line 1 is not valid UTF-8: save the file as UTF-8";
        assert_eq!(error.to_string(), why);
        std::fs::write(&path, "one\rtwo\r").unwrap();
        assert_eq!(read(&path).unwrap(), "one\ntwo\n");
    }
}
