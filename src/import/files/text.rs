//! Reads a text file as editors and Windows save it: with a byte order mark, in UTF-16, and with any line ends.

use std::io::{self, BufRead, BufReader, Cursor, Read};
use std::path::PathBuf;

use encoding_rs::{Decoder, Encoding, UTF_16BE, UTF_16LE};

use super::wrapping::Unwrapped;
use super::{MIB, ReadError, unreadable};

/// Maximum bytes of a line, so that a file of another kind cannot fill the memory.
const LINE_BYTES_MAX: usize = MIB;

pub(super) const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();

/// Old programs of DOS and Windows end a file with this byte.
pub(super) const END_OF_FILE: u8 = 0x1a;

pub(crate) struct TextFile<'a> {
    pub(super) reader: BufReader<Box<dyn Read + 'a>>,
    pub(super) path: PathBuf,
    pub(super) line_end: u8,
}

/// Turns UTF-16 into UTF-8.
struct Utf16Reader<'a> {
    source: BufReader<Box<dyn Read + 'a>>,
    /// `None` after the end.
    decoder: Option<Decoder>,
    decoded: Cursor<Vec<u8>>,
}

impl<'a> TextFile<'a> {
    pub(super) fn new(file: impl Read + 'a, path: PathBuf) -> Result<TextFile<'a>, ReadError> {
        let file =
            Unwrapped::new(file).map_err(|error| ReadError::new(&path, unreadable(error)))?;
        if let Some(wrapping) = file.wrapping() {
            return Err(ReadError::new(&path, wrapping.refusal()));
        }
        let utf16: Option<&'static Encoding> = match file.head.as_slice() {
            [0xff, 0xfe, 0, 0, ..] | [0, 0, 0xfe, 0xff, ..] => {
                return Err(ReadError::new(&path, "is in UTF-32: save it as UTF-8"));
            }
            [0xff, 0xfe, ..] | [1..=0x7f, 0, 1..=0x7f, 0, ..] => Some(UTF_16LE),
            [0xfe, 0xff, ..] | [0, 1..=0x7f, 0, 1..=0x7f, ..] => Some(UTF_16BE),
            _ => None,
        };
        let line_end = if file.head.contains(&b'\r') && !file.head.contains(&b'\n') {
            b'\r'
        } else {
            b'\n'
        };
        let content: Box<dyn Read + 'a> = match utf16 {
            Some(encoding) => Box::new(Utf16Reader {
                source: BufReader::new(file.content),
                decoder: Some(encoding.new_decoder_with_bom_removal()),
                decoded: Cursor::default(),
            }),
            None => file.content,
        };
        Ok(TextFile {
            reader: BufReader::new(content),
            path,
            line_end,
        })
    }

    /// Calls `handle` with each line that is not blank, without its line end, and with its number.
    pub(crate) fn for_each_line(
        mut self,
        mut handle: impl FnMut(&[u8], usize) -> Result<(), String>,
    ) -> Result<(), ReadError> {
        let mut buffer = Vec::new();
        for number in 1.. {
            let at_line = |problem: String| ReadError::in_line(&self.path, number, problem);
            buffer.clear();
            let mut limited = (&mut self.reader).take(LINE_BYTES_MAX as u64 + 1);
            match limited.read_until(self.line_end, &mut buffer) {
                Ok(0) => break,
                Ok(bytes) if bytes > LINE_BYTES_MAX => {
                    let limit = LINE_BYTES_MAX / MIB;
                    return Err(at_line(format!(
                        "is too long for a log, with more than {limit} MiB: leave this file out"
                    )));
                }
                Ok(_) => {}
                Err(error) => return Err(at_line(unreadable(error))),
            }
            let line = buffer.strip_prefix(BYTE_ORDER_MARK).unwrap_or(&buffer);
            if !matches!(line.trim_ascii(), [] | [END_OF_FILE]) {
                let line = line.strip_suffix(b"\n").unwrap_or(line);
                handle(line.strip_suffix(b"\r").unwrap_or(line), number).map_err(at_line)?;
            }
        }
        Ok(())
    }
}

impl Read for Utf16Reader<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.decoded.fill_buf()?.is_empty()
            && let Some(decoder) = &mut self.decoder
        {
            let bytes = self.source.fill_buf()?;
            let is_last = bytes.is_empty();
            // Two bytes become three at most. The decoder may still hold the half of a character.
            let mut text = String::with_capacity(2 * bytes.len() + 16);
            let (_, read, _) = decoder.decode_to_string(bytes, &mut text, is_last);
            self.source.consume(read);
            self.decoded = Cursor::new(text.into_bytes());
            if is_last {
                self.decoder = None;
            }
        }
        self.decoded.read(buffer)
    }
}
