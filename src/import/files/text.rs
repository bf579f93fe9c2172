//! Reads a text file as editors and Windows save it: with a byte order mark, also in UTF-16, and with any line ends.

use std::io::{BufRead, BufReader, Read};
use std::path::PathBuf;

use chat_common::text_file;
use encoding_rs_io::DecodeReaderBytesBuilder;

use super::wrapping::Unwrapped;
use super::{MIB, ReadError, unreadable};

/// Maximum bytes of a line, so that a file of another kind cannot fill the memory.
const LINE_BYTES_MAX: usize = MIB;

/// A log in any script begins with this many bytes of ASCII, such as a time, by which UTF-16 shows.
const ASCII_START_BYTES: usize = 8;

pub(super) const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();

/// Old programs of DOS and Windows end a file with this byte.
pub(super) const END_OF_FILE: u8 = 0x1a;

pub(crate) struct TextFile<'a> {
    pub(super) reader: BufReader<Box<dyn Read + 'a>>,
    pub(super) path: PathBuf,
    pub(super) line_end: u8,
}

impl<'a> TextFile<'a> {
    pub(super) fn new(file: impl Read + 'a, path: PathBuf) -> Result<TextFile<'a>, ReadError> {
        let file =
            Unwrapped::new(file).map_err(|error| ReadError::new(&path, unreadable(error)))?;
        if let Some(wrapping) = file.wrapping() {
            return Err(ReadError::new(&path, wrapping.refusal()));
        }
        let start = file.head.get(..ASCII_START_BYTES).unwrap_or_default();
        text_file::check_supported(&file.head)
            .and_then(|()| text_file::check_supported(start))
            .map_err(|error| ReadError::new(&path, error))?;
        let line_end = if file.head.contains(&b'\r') && !file.head.contains(&b'\n') {
            b'\r'
        } else {
            b'\n'
        };
        // Only UTF-16 is converted. Other bytes stay, because JSON rejects invalid ones, and IRC has `--encoding` for them.
        let content = DecodeReaderBytesBuilder::new()
            .utf8_passthru(true)
            .strip_bom(true)
            .build(file.content);
        Ok(TextFile {
            reader: BufReader::new(Box::new(content)),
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
