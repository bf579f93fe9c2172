//! A connection's output buffer. It holds encoded frames, and is written to the socket in one call. The buffer is
//! freed whenever it is empty.

use std::cell::Cell;
use std::io;

use chat_protocol::line::names_room;
use chat_protocol::{ErrorCode, Re, Refusal, Response};
use serde::Deserialize;

use super::client_socket::ClientSocket;

thread_local! {
    /// The buffer that was last emptied on this thread, kept for the next connection that writes.
    static SPARE: Cell<Vec<u8>> = const { Cell::new(Vec::new()) };
}

/// Buffers of more bytes than this are freed, not reused.
const SPARE_BYTES_MAX: usize = 256 * 1024;

/// The two fields that identify a response frame: the id of its request, and its type.
#[derive(Deserialize)]
struct Answered<'a> {
    re: Re,
    #[serde(rename = "type")]
    kind: &'a str,
}

/// Encoded frames for a client, one per line, which wait here until the socket accepts them.
#[derive(Default)]
pub struct Output {
    bytes: Vec<u8>,
    written: usize,
}

impl Output {
    /// Returns the number of bytes that the socket has not accepted yet.
    pub fn len(&self) -> usize {
        self.bytes.len() - self.written
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the buffer to which encoded frames are appended.
    pub fn buffer(&mut self) -> &mut Vec<u8> {
        if self.bytes.capacity() == 0 {
            self.bytes = SPARE.take();
        }
        &mut self.bytes
    }

    /// Drops the unsent frames when the client is no longer allowed to receive them. Keeps frames that are already
    /// partly written or encrypted. `encrypted` is the number of unsent bytes that are already encrypted
    /// ([`ClientSocket::encrypted`]).
    pub fn drop_whole_lines(&mut self, encrypted: usize) {
        self.bytes.truncate(self.first_whole_line(encrypted));
    }

    /// Drops the unsent frames about this room, because the user has lost access to it. Keeps frames that are already
    /// partly written or encrypted. A dropped response is replaced by an error. `sent` responses are kept, so that the
    /// client learns that its messages were stored.
    pub fn drop_lines_about(&mut self, room: &str, encrypted: usize) {
        let waiting = self.bytes.split_off(self.first_whole_line(encrypted));
        for line in waiting.split_inclusive(|byte| *byte == b'\n') {
            if !names_room(line, room) {
                self.bytes.extend(line);
                continue;
            }
            let Ok(Answered { re, kind }) = serde_json::from_slice(line) else {
                continue;
            };
            if kind == "sent" {
                self.bytes.extend(line);
            } else {
                let message = format!("you are not in {room} any more");
                let refusal = Refusal::new(ErrorCode::NoSuchRoom, message);
                Response::to(Some(re), refusal).encode_into(&mut self.bytes);
            }
        }
    }

    /// Returns the offset of the first line (frame) that can still be dropped, because none of its bytes have been
    /// written or encrypted.
    fn first_whole_line(&self, encrypted: usize) -> usize {
        // After a disconnect, the buffer is empty, but `encrypted` still counts bytes that were in it. So `min` clamps
        // the sum to the buffer's length.
        let begun = (self.written + encrypted).min(self.bytes.len());
        let is_cut = begun > 0 && self.bytes[begun - 1] != b'\n';
        let rest = self.bytes[begun..].iter().position(|b| *b == b'\n');
        let kept = if is_cut {
            rest.map_or(0, |at| at + 1)
        } else {
            0
        };
        begun + kept
    }

    /// Writes until everything is written or the socket is full.
    ///
    /// # Errors
    /// The connection is broken.
    pub fn write(&mut self, socket: &mut ClientSocket) -> io::Result<()> {
        while !self.is_empty() {
            match socket.try_write(&self.bytes[self.written..]) {
                Ok(0) => return Err(io::ErrorKind::WriteZero.into()),
                Ok(written) => self.written += written,
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {
                    self.compact();
                    return Ok(());
                }
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(error),
            }
        }
        let mut empty = std::mem::take(self).bytes;
        if (1..=SPARE_BYTES_MAX).contains(&empty.capacity()) {
            empty.clear();
            SPARE.set(empty);
        }
        Ok(())
    }

    /// Moves the unsent bytes to the front once more than half of the buffer has been written, so that the buffer does
    /// not grow. Keeps the last written byte, from which `first_whole_line` can tell whether a line is only partly
    /// written.
    fn compact(&mut self) {
        if self.written * 2 > self.bytes.len() {
            self.bytes.drain(..self.written - 1);
            self.written = 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Creates an output with the text `bytes`, of which the socket has accepted the first `written` bytes. Drops the
    /// waiting lines, and returns what is still to be written.
    fn left(bytes: &str, written: usize, encrypted: usize) -> String {
        let mut output = Output {
            bytes: bytes.into(),
            written,
        };
        output.compact();
        output.drop_whole_lines(encrypted);
        String::from_utf8(output.bytes[output.written..].to_vec()).unwrap()
    }

    #[test]
    fn a_line_that_was_written_in_part_stays_when_the_others_are_dropped() {
        assert_eq!(left("one\ntwo\nthree\n", 0, 0), "");
        assert_eq!(left("one\ntwo\nthree\n", 4, 0), "");
        assert_eq!(left("one\ntwo\nthree\n", 2, 0), "e\n");
        assert_eq!(left("one\ntwo\nthree\n", 9, 0), "hree\n");
    }

    #[test]
    fn a_request_about_a_lost_room_is_answered_with_an_error() {
        let lines = [
            r#"{"type":"new_message","room":"&leads","text":"a secret"}"#,
            r#"{"type":"history","re":7,"room":"&leads","messages":[]}"#,
            r#"{"type":"sent","re":8,"room":"&leads"}"#,
            r#"{"type":"new_message","room":"lobby","text":"hello"}"#,
        ];
        let mut output = Output {
            bytes: (lines.join("\n") + "\n").into(),
            written: 0,
        };
        output.drop_lines_about("&leads", 0);
        let left = String::from_utf8(output.bytes).unwrap();
        let left: Vec<serde_json::Value> = left
            .lines()
            .map(|line| serde_json::from_str(line).unwrap())
            .collect();
        assert_eq!(left.len(), 3);
        assert_eq!(
            (&left[0]["type"], &left[0]["re"]),
            (&"error".into(), &7.into())
        );
        assert_eq!(left[0]["code"], "no_such_room");
        assert_eq!(
            (&left[1]["type"], &left[2]["text"]),
            (&"sent".into(), &"hello".into())
        );
    }

    #[test]
    fn encrypted_lines_are_not_dropped() {
        assert_eq!(left("one\ntwo\nthree\n", 4, 4), "two\n");
        assert_eq!(left("one\ntwo\nthree\n", 2, 4), "e\ntwo\n");
    }
}
