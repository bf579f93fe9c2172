//! Splits the bytes from a connection into lines, and handles length limits, encoding and telnet negotiation. The
//! module does no I/O: the caller passes in the bytes.

use crate::error::{ErrorCode, Refusal};
use crate::telnet::{IAC, Telnet};

pub use crate::telnet::TIMING_MARK_ANSWER;

/// One line from a client.
#[derive(Debug, PartialEq, Eq)]
pub enum Line {
    /// The line without its line end; never blank.
    Text(String),
    /// The parser skipped a line that is too long or not UTF-8. The client gets this error.
    Skipped(Refusal),
}

/// Collects bytes and returns lines. Between lines it holds no heap memory, except for a telnet client that has
/// negotiated options.
#[derive(Debug)]
pub struct LineBuffer {
    line: Vec<u8>,
    // These fields are small to save memory, because a node has a buffer for each connection.
    bytes_max: u32,
    /// True if the buffer has received at least one byte.
    has_begun: bool,
    /// True if the current line is too long. The buffer then drops the rest of it.
    too_long: bool,
    /// True if the last byte was a carriage return. If a NUL follows, the two bytes end the line.
    after_cr: bool,
    telnet: Telnet,
}

impl LineBuffer {
    /// Creates a buffer for lines of at most `bytes_max` bytes, without the line end.
    pub fn new(bytes_max: usize) -> LineBuffer {
        LineBuffer {
            line: Vec::new(),
            bytes_max: u32::try_from(bytes_max).unwrap_or(u32::MAX),
            has_begun: false,
            too_long: false,
            after_cr: false,
            telnet: Telnet::default(),
        }
    }

    /// Returns whether the buffer has received any bytes since its creation.
    pub fn has_begun(&self) -> bool {
        self.has_begun
    }

    /// Takes bytes from the front of `input` up to the end of a line, and returns that line; `None` when the
    /// input is used up.
    pub fn next(&mut self, input: &mut &[u8]) -> Option<Line> {
        self.has_begun |= !input.is_empty();
        loop {
            self.take_plain_text(input);
            let byte = *input.split_off_first()?;
            let Some(byte) = self.telnet.next_data(byte) else {
                continue;
            };
            let after_cr = std::mem::replace(&mut self.after_cr, byte == b'\r');
            // Telnet clients in character-at-a-time mode send CR NUL for the Enter key.
            let ends = match byte {
                b'\n' => true,
                b'\0' => after_cr,
                b'\r' => self.telnet.is_binary(),
                _ => false,
            };
            if !ends {
                self.push(&[byte]);
            } else if let Some(line) = self.finish() {
                return Some(line);
            }
        }
    }

    /// Takes the bytes up to the first one that may end the line or belong to a telnet command.
    fn take_plain_text(&mut self, input: &mut &[u8]) {
        if self.telnet.is_within_command() {
            return;
        }
        let is_plain = |byte: &&u8| !matches!(**byte, b'\n' | b'\r' | b'\0' | IAC);
        let (text, rest) = input.split_at(input.iter().take_while(is_plain).count());
        self.after_cr &= text.is_empty();
        self.push(text);
        *input = rest;
    }

    /// Returns whether the buffer holds neither a partial line nor any telnet state.
    pub fn is_idle(&self) -> bool {
        self.line.is_empty() && !self.too_long && self.telnet.is_idle()
    }

    /// Returns how many timing marks (RFC 860) a telnet client has requested since the last call. The caller must
    /// answer each with [`TIMING_MARK_ANSWER`].
    pub fn take_marks(&mut self) -> usize {
        self.telnet.take_timing_marks()
    }

    /// Takes the pending replies to a telnet client's option negotiation, as bytes to send.
    pub fn take_option_answers(&mut self) -> Vec<u8> {
        self.telnet.take_answers()
    }

    fn push(&mut self, bytes: &[u8]) {
        // The buffer allows one byte beyond the limit, so that a line of maximum length can still end with `\r`.
        self.too_long |= self.line.len() + bytes.len() > self.bytes_max as usize + 1;
        if !self.too_long {
            self.line.extend_from_slice(bytes);
        }
    }

    fn finish(&mut self) -> Option<Line> {
        let mut line = std::mem::take(&mut self.line);
        let mut too_long = std::mem::take(&mut self.too_long);
        while line.last() == Some(&b'\r') {
            line.pop();
        }
        too_long |= line.len() > self.bytes_max as usize;
        if too_long {
            let message = format!(
                "a line has {} bytes at most; it was skipped",
                self.bytes_max as usize
            );
            return Some(Line::Skipped(Refusal::new(ErrorCode::LineTooLong, message)));
        }
        match String::from_utf8(line) {
            Ok(text) if text.trim().is_empty() => None,
            Ok(text) => Some(Line::Text(text)),
            Err(_) => {
                let message = if self.telnet.is_binary() {
                    // The telnet client mistook a byte of a UTF-8 character for one of its command keys, which damaged
                    // the line. The `telnet` module has since asked the client for 8-bit data, so the line will arrive
                    // intact if the user types it again.
                    "your telnet mistook a character for a control key, and the line was skipped: type it again"
                } else {
                    "the line is not UTF-8, and was skipped"
                };
                Some(Line::Skipped(Refusal::new(ErrorCode::NotUtf8, message)))
            }
        }
    }
}

/// Returns whether the line is the first one of an HTTP request. The node closes such a connection, because a
/// hostile web page can make a browser send such requests to this port.
pub fn is_http_request(line: &str) -> bool {
    let mut words = line.split(' ');
    let method = words.next().unwrap_or_default();
    let target = words.next();
    let version = words.next();
    !method.is_empty()
        && method.bytes().all(|b| b.is_ascii_uppercase())
        && target.is_some()
        && version.is_some_and(|v| v.starts_with("HTTP/"))
        && words.next().is_none()
}

/// Returns whether the encoded frame contains the JSON field `"room":"<room>"`. The same characters inside a message's
/// text do not match, because JSON escapes the quotation marks there.
pub fn names_room(frame: &[u8], room: &str) -> bool {
    let name = serde_json::Value::from(room);
    let field = format!("\"room\":{name}");
    frame
        .windows(field.len())
        .any(|part| part == field.as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(bytes_max: usize, chunks: &[&[u8]]) -> Vec<Result<String, ErrorCode>> {
        let mut buffer = LineBuffer::new(bytes_max);
        let mut lines = Vec::new();
        for mut chunk in chunks.iter().copied() {
            while let Some(line) = buffer.next(&mut chunk) {
                lines.push(match line {
                    Line::Text(text) => Ok(text),
                    Line::Skipped(refusal) => Err(refusal.code),
                });
            }
        }
        lines
    }

    #[test]
    fn lines_are_read_correctly_however_the_bytes_are_split() {
        let all = b"one\r\ntwo\n\n  \r\nthree\n";
        for at in 0..all.len() {
            let (head, tail) = all.split_at(at);
            let read = lines(10, &[head, tail]);
            assert_eq!(
                read,
                [Ok("one".into()), Ok("two".into()), Ok("three".into())]
            );
        }
    }

    #[test]
    fn a_line_of_full_length_passes_and_one_byte_more_is_skipped() {
        let read = lines(4, &[b"1234\r\n1234\n12345\r\n12345678901234\nok\n"]);
        let long = Err(ErrorCode::LineTooLong);
        let full = Ok("1234".to_owned());
        assert_eq!(
            read,
            [full.clone(), full, long.clone(), long, Ok("ok".into())]
        );
    }

    #[test]
    fn a_line_that_is_not_utf8_is_skipped() {
        let read = lines(10, &[b"a\xc3\x28\nok\n\xff\xff\n"]);
        assert_eq!(
            read,
            [
                Err(ErrorCode::NotUtf8),
                Ok("ok".into()),
                Err(ErrorCode::NotUtf8)
            ]
        );
    }

    #[test]
    fn telnet_negotiation_bytes_within_a_line_are_skipped() {
        let bytes = b"\xff\xfb\x1fal\xff\xfa\x1f\x00\x50\x00\x18\xff\xf0ice\xff\xf1\r\n";
        for at in 0..bytes.len() {
            let (head, tail) = bytes.split_at(at);
            assert_eq!(lines(10, &[head, tail]), [Ok("alice".to_owned())]);
        }
    }

    #[test]
    fn a_telnet_request_for_a_timing_mark_is_counted() {
        let mut buffer = LineBuffer::new(10);
        let mut input: &[u8] = b"a\xff\xf4\xff\xfd\x06b\n";
        assert_eq!(buffer.next(&mut input), Some(Line::Text("ab".to_owned())));
        assert_eq!((buffer.take_marks(), buffer.take_marks()), (1, 0));
    }

    #[test]
    fn telnet_lines_may_end_with_a_carriage_return_and_a_nul() {
        let long = "x".repeat(20);
        let typed = format!("one\r\0\r\0two\r\0{long}\r\0three\r\0");
        let read = lines(10, &[typed.as_bytes()]);
        let line = |text: &str| Ok(text.to_owned());
        let long = Err(ErrorCode::LineTooLong);
        assert_eq!(read, [line("one"), line("two"), long, line("three")]);
    }

    #[test]
    fn binary_telnet_lines_may_end_with_a_carriage_return_alone() {
        // Debian's telnet mistakes the last byte of `“` for a command key. That line is lost, and the next ones arrive
        // complete.
        let read = lines(
            30,
            &[
                b"\xe2\x80\xff\xf3\xff\xfd\x06x\r\n",
                b"\xff\xfb\x00\xe2\x80\x9cx\r",
                b"y\r\0z\r\n",
            ],
        );
        let line = |text: &str| Ok(text.to_owned());
        assert_eq!(
            read,
            [Err(ErrorCode::NotUtf8), line("“x"), line("y"), line("z")]
        );
    }

    #[test]
    fn an_http_request_is_recognized_but_a_text_about_http_is_not() {
        assert!(is_http_request("GET / HTTP/1.1"));
        assert!(is_http_request("POST /send HTTP/1.0"));
        assert!(!is_http_request("GET a beer"));
        assert!(!is_http_request("is it HTTP/1.1 or HTTP/2"));
    }
}
