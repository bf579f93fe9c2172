//! The reading half of a connection: reads bytes from the socket, and splits off the next line when the session can
//! take it.

use std::io;

use chat_protocol::limits::LINE_BYTES_MAX;
use chat_protocol::line::{Line, LineBuffer};

use crate::transport::client_socket::{ClientSocket, ReceiveOutcome};

/// The first byte of a TLS handshake (RFC 8446, section 5.1). No text begins with this byte, because it is a control
/// character.
const TLS_HANDSHAKE: u8 = 0x16;

/// Bytes that a client has sent and that are not handled yet. The buffer is freed when all are
/// handled, so that an idle client needs no memory for it.
pub struct InputBuffer {
    lines: LineBuffer,
    /// The bytes of the latest reads.
    unhandled: Vec<u8>,
    /// How many bytes of `unhandled` have gone into `lines`.
    taken: usize,
}

impl Default for InputBuffer {
    fn default() -> InputBuffer {
        InputBuffer {
            lines: LineBuffer::new(LINE_BYTES_MAX),
            unhandled: Vec::new(),
            taken: 0,
        }
    }
}

impl InputBuffer {
    /// Returns whether there are bytes that [`InputBuffer::next`] has not read yet.
    pub fn has_unhandled(&self) -> bool {
        self.taken < self.unhandled.len()
    }

    /// Returns how many bytes have arrived since all were last handled.
    pub fn size(&self) -> usize {
        self.unhandled.len()
    }

    /// Returns the complete lines that [`InputBuffer::next`] has not read yet.
    pub fn waiting_lines(&self) -> impl Iterator<Item = &str> {
        let lines = self.unhandled[self.taken..].split_inclusive(|byte| *byte == b'\n');
        lines.filter_map(|line| str::from_utf8(line.strip_suffix(b"\n")?).ok())
    }

    pub fn clear(&mut self) {
        self.unhandled = Vec::new();
        self.taken = 0;
    }

    /// Reads the bytes that have arrived, and keeps them for [`InputBuffer::next`].
    ///
    /// # Errors
    /// The connection is broken.
    pub fn receive(&mut self, socket: &mut ClientSocket) -> io::Result<ReceiveOutcome> {
        socket.receive(&mut self.unhandled)
    }

    /// Reads what a client sent before it disconnected. Returns whether there was anything.
    pub fn receive_last(&mut self, socket: &mut ClientSocket) -> bool {
        socket.receive_last(&mut self.unhandled)
    }

    /// Returns whether the client has begun the connection with a TLS handshake, which is still in the unhandled bytes.
    pub fn begins_tls(&self) -> bool {
        !self.lines.has_begun() && self.unhandled.first() == Some(&TLS_HANDSHAKE)
    }

    /// Returns the bytes of the latest read, for a TLS handshake. Call it only before [`InputBuffer::next`] has taken
    /// any of them.
    pub fn unhandled_mut(&mut self) -> &mut Vec<u8> {
        &mut self.unhandled
    }

    /// Takes the pending answers to the client's telnet option requests. The caller must send them to the client.
    pub fn take_option_answers(&mut self) -> Vec<u8> {
        self.lines.take_option_answers()
    }

    /// A telnet client can request a timing mark (RFC 860), to learn when the node has read all earlier input. Returns
    /// how many of these requests still need an answer, and resets the count.
    pub fn take_timing_marks(&mut self) -> usize {
        self.lines.take_marks()
    }

    /// Returns the next complete line.
    pub fn next(&mut self) -> Option<Line> {
        let mut bytes = &self.unhandled[self.taken..];
        let line = self.lines.next(&mut bytes);
        self.taken = self.unhandled.len() - bytes.len();
        if !self.has_unhandled() {
            self.clear();
        }
        line
    }
}
