//! Decodes text files as editors, shells and spreadsheets save them: UTF-8 or UTF-16, with or without a byte-order
//! mark, with Unix or Windows line ends.

use std::io;
use std::path::Path;

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

/// Some editors put this mark at the start of a file. If somebody joins such files with `cat`, it also appears at the
/// start of later lines. `decode` removes it in both places.
const BYTE_ORDER_MARK: char = '\u{feff}';

/// The reason why a file is not valid text, with the number of the line, counted from 1.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum DecodeError {
    #[error(
        "line {line} has a character that is not UTF-8 (byte {byte:#04x}): save the file as UTF-8"
    )]
    InvalidUtf8 { line: usize, byte: u8 },
    #[error("line {line} is broken UTF-16: save the file as UTF-8")]
    InvalidUtf16 { line: usize },
}

/// Decodes a file's content. The text has no byte-order marks, and its lines end with `\n`.
///
/// # Errors
/// If the bytes are neither UTF-8 nor recognizable UTF-16.
pub fn decode(bytes: &[u8]) -> Result<String, DecodeError> {
    let text = match bytes {
        [0xff, 0xfe, rest @ ..] => decode_utf16(rest, u16::from_le_bytes)?,
        [0xfe, 0xff, rest @ ..] => decode_utf16(rest, u16::from_be_bytes)?,
        _ => match utf16_without_bom(bytes) {
            Some(text) => text,
            None => decode_utf8(bytes)?.to_owned(),
        },
    };
    let text = text.strip_prefix(BYTE_ORDER_MARK).unwrap_or(&text);
    Ok(text.replace("\r\n", "\n").replace("\n\u{feff}", "\n"))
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

/// Guesses the encoding of a file that begins with these bytes; `None` if it is not text. The last character may be cut off.
pub fn guess_encoding(start: &[u8]) -> Option<&'static Encoding> {
    let (pairs, _) = start.as_chunks::<2>();
    let most = |nth: usize| pairs.iter().filter(|pair| pair[nth] == 0).count() * 2 > pairs.len();
    let encoding = match Encoding::for_bom(start) {
        Some((marked, _)) => marked,
        None if most(1) => UTF_16LE,
        None if most(0) => UTF_16BE,
        None => guess_byte_encoding(start)?,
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

fn decode_utf8(bytes: &[u8]) -> Result<&str, DecodeError> {
    std::str::from_utf8(bytes).map_err(|error| {
        let (good, rest) = bytes.split_at(error.valid_up_to());
        let line = good.iter().filter(|byte| **byte == b'\n').count() + 1;
        let byte = rest.first().copied().unwrap_or_default();
        DecodeError::InvalidUtf8 { line, byte }
    })
}

fn decode_utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Result<String, DecodeError> {
    let (pairs, half) = bytes.as_chunks::<2>();
    let mut text = String::with_capacity(pairs.len());
    let mut chars = char::decode_utf16(pairs.iter().copied().map(unit));
    let whole = chars.try_for_each(|c| c.map(|c| text.push(c)));
    if whole.is_ok() && half.is_empty() {
        return Ok(text);
    }
    let line = text.matches('\n').count() + 1;
    Err(DecodeError::InvalidUtf16 { line })
}

/// Decodes UTF-16 without a byte-order mark, or returns `None` if the bytes do not look like UTF-16. The function
/// recognizes UTF-16 by its zero bytes: one of the two bytes of each Latin letter is zero, while UTF-8 text has no zero
/// bytes.
fn utf16_without_bom(bytes: &[u8]) -> Option<String> {
    let (pairs, half) = bytes.as_chunks::<2>();
    if !half.is_empty() || !bytes.contains(&0) {
        return None;
    }
    let most = |nth: usize| pairs.iter().filter(|pair| pair[nth] == 0).count() * 2 > pairs.len();
    let unit = match (most(0), most(1)) {
        (false, true) => u16::from_le_bytes,
        (true, false) => u16::from_be_bytes,
        _ => return None,
    };
    let text = decode_utf16(bytes, unit).ok()?;
    (!text.contains('\0')).then_some(text)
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
    fn text_files_read_the_same_with_any_unicode_encoding_and_line_ends() {
        let text = "name = \"Zoë\"\nroom = \"ops\"\n";
        let windows = text.replace('\n', "\r\n");
        let marked = format!("\u{feff}{windows}");
        for saved in [
            text.as_bytes().to_vec(),
            windows.as_bytes().to_vec(),
            marked.as_bytes().to_vec(),
            utf16_le(&marked),
            utf16_be(&marked),
            utf16_le(&windows),
            utf16_be(text),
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
        let cases: [(&[u8], _); 10] = [
            (b"", Some(UTF_8)),
            (b"Gr\xc3", Some(UTF_8)),
            (b"Gr\xc3\xb6\xc3\x9fe \xff.", Some(UTF_8)),
            (b"M\xfcller;5 \x80\r\n", Some(WINDOWS_1252)),
            (&utf16_le("\u{feff}Привет"), Some(UTF_16LE)),
            (&utf16_be("Müller")[..11], Some(UTF_16BE)),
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
    fn a_file_with_an_invalid_encoding_is_refused_with_the_line_number() {
        let latin = DecodeError::InvalidUtf8 {
            line: 2,
            byte: 0xe9,
        };
        assert_eq!(decode(b"one\ncaf\xe9\n"), Err(latin));
        let mut cut = utf16_le("\u{feff}one\ntwo");
        cut.pop();
        assert_eq!(decode(&cut), Err(DecodeError::InvalidUtf16 { line: 2 }));
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("file");
        std::fs::write(&path, b"caf\xe9").unwrap();
        let error = read(&path).unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::InvalidData);
        let why = "line 1 has a character that is not UTF-8 (byte 0xe9): save the file as UTF-8";
        assert_eq!(error.to_string(), why);
        std::fs::write(&path, "one\rtwo\r").unwrap();
        assert_eq!(read(&path).unwrap(), "one\ntwo\n");
    }
}
