//! The TLS session of one connection. It frees its buffers whenever they are empty.

use std::io;
use std::sync::Arc;

use rustls::ServerConfig;
use rustls::server::{ServerConnectionData, UnbufferedServerConnection};
use rustls::unbuffered::{
    ConnectionState, EncodeError, EncodeTlsData, EncryptError, UnbufferedStatus, WriteTraffic,
};
use tokio::net::TcpStream;

use super::ReceiveOutcome;

/// Maximum bytes that are encrypted in one step.
const WRITE_BYTES: usize = 64 * 1024;

/// If an incomplete record or handshake message gets longer than this, the node ends the connection. A record has about
/// 16 KiB at most, and a client's handshake is much shorter.
const INCOMPLETE_BYTES_MAX: usize = 20 * 1024;

/// The maximum plaintext bytes in one TLS record, and the bytes that encryption adds to each record.
const RECORD_BYTES: usize = 16 * 1024;
const RECORD_OVERHEAD: usize = 22;

pub(super) struct TlsSession {
    connection: UnbufferedServerConnection,
    /// The received part of an incomplete record.
    incomplete: Vec<u8>,
    /// Encrypted bytes that wait for the socket.
    encrypted: Vec<u8>,
    /// The number of plaintext bytes whose ciphertext is in `encrypted`. [`TlsSession::try_write`] reports them as
    /// written when the socket has accepted all of `encrypted`.
    pub(super) unreported: usize,
    /// Set after an error. From then on, no more data may be passed to the TLS library.
    has_failed: bool,
}

type Traffic<'a> = WriteTraffic<'a, ServerConnectionData>;

impl TlsSession {
    pub(super) fn new(config: Arc<ServerConfig>) -> io::Result<TlsSession> {
        Ok(TlsSession {
            connection: UnbufferedServerConnection::new(config).map_err(io::Error::other)?,
            incomplete: Vec::new(),
            encrypted: Vec::new(),
            unreported: 0,
            has_failed: false,
        })
    }

    pub(super) fn is_handshaking(&self) -> bool {
        self.connection.is_handshaking()
    }

    /// Decrypts the complete records, and appends their content to `into`. Keeps an incomplete record for the next
    /// call. Call [`TlsSession::flush`] afterwards, because the session may have something to send, even after an
    /// error.
    pub(super) fn decrypt(
        &mut self,
        received: &mut [u8],
        into: &mut Vec<u8>,
    ) -> io::Result<ReceiveOutcome> {
        let outcome = if self.incomplete.is_empty() {
            let (used, outcome) = self.process(received, into, |_, _| {})?;
            self.incomplete = received[used..].to_vec();
            outcome
        } else {
            let mut records = std::mem::take(&mut self.incomplete);
            records.extend_from_slice(received);
            let (used, outcome) = self.process(&mut records, into, |_, _| {})?;
            self.incomplete = records[used..].to_vec();
            outcome
        };
        if self.incomplete.len() > INCOMPLETE_BYTES_MAX {
            return Err(io::Error::other("the client's TLS message is too long"));
        }
        Ok(outcome)
    }

    /// Encrypts and writes a prefix of `bytes`, and returns its length. After `WouldBlock`, the next call must begin
    /// with the same bytes, because they are encrypted already.
    pub(super) fn try_write(&mut self, tcp: &TcpStream, bytes: &[u8]) -> io::Result<usize> {
        if self.unreported == 0 {
            let some = &bytes[..bytes.len().min(WRITE_BYTES)];
            let size = some.len() + (some.len() / RECORD_BYTES + 1) * RECORD_OVERHEAD;
            self.write(size, |traffic, to| traffic.encrypt(some, to))?;
            self.unreported = some.len();
        }
        if !self.flush(tcp)? {
            return Err(io::ErrorKind::WouldBlock.into());
        }
        Ok(std::mem::take(&mut self.unreported))
    }

    /// Writes the encrypted bytes. Returns whether the socket has accepted all of them.
    pub(super) fn flush(&mut self, tcp: &TcpStream) -> io::Result<bool> {
        let mut written = 0;
        while written < self.encrypted.len() {
            match tcp.try_write(&self.encrypted[written..]) {
                Ok(0) => return Err(io::ErrorKind::WriteZero.into()),
                Ok(count) => written += count,
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {
                    self.encrypted.drain(..written);
                    return Ok(false);
                }
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(error),
            }
        }
        self.encrypted = Vec::new();
        Ok(true)
    }

    /// Sends the TLS alert `close_notify`, so that the client can tell a normal close from a truncated stream.
    pub(super) fn close(&mut self, tcp: &TcpStream) {
        let closed = self.write(RECORD_OVERHEAD + 2, |traffic, to| {
            traffic.queue_close_notify(to)
        });
        // Ignores errors: the connection ends in any case. The record is small, so the socket accepts it at once unless
        // the client has stopped reading.
        let _ = closed.and_then(|()| self.flush(tcp));
    }

    /// Lets `encrypt` append records to the encrypted output. `size` is the expected length of these records, in bytes.
    fn write(
        &mut self,
        size: usize,
        mut encrypt: impl FnMut(&mut Traffic<'_>, &mut [u8]) -> Result<usize, EncryptError>,
    ) -> io::Result<()> {
        let mut outcome = Err(io::ErrorKind::NotConnected.into());
        // The TLS library expects the bytes of an incomplete record again in every call, even in a call that only
        // writes.
        let mut records = std::mem::take(&mut self.incomplete);
        let (used, _) = self.process(&mut records, &mut Vec::new(), |traffic, encrypted| {
            outcome = append(encrypted, size, |to| {
                encrypt(traffic, to).map_err(|error| match error {
                    EncryptError::InsufficientSize(size) => Some(size.required_size),
                    EncryptError::EncryptExhausted => None,
                })
            });
        })?;
        records.drain(..used);
        self.incomplete = records;
        outcome
    }

    /// Lets the TLS library handle the received records, and calls `write` if the session can send. Returns how many
    /// bytes were handled.
    fn process(
        &mut self,
        records: &mut [u8],
        into: &mut Vec<u8>,
        write: impl FnOnce(&mut Traffic<'_>, &mut Vec<u8>),
    ) -> io::Result<(usize, ReceiveOutcome)> {
        if self.has_failed {
            return Err(io::ErrorKind::NotConnected.into());
        }
        let mut used = 0;
        let mut outcome = ReceiveOutcome::Open;
        loop {
            let rest = &mut records[used..];
            let UnbufferedStatus { discard, state } = self.connection.process_tls_records(rest);
            used += discard;
            match state {
                Ok(ConnectionState::ReadTraffic(mut traffic)) => {
                    while let Some(record) = traffic.next_record() {
                        let record = record.map_err(io::Error::other)?;
                        into.extend_from_slice(record.payload);
                        used += record.discard;
                    }
                }
                Ok(ConnectionState::EncodeTlsData(data)) => encode(data, &mut self.encrypted)?,
                Ok(ConnectionState::TransmitTlsData(data)) => data.done(),
                Ok(ConnectionState::PeerClosed) => outcome = ReceiveOutcome::Closed,
                Err(error) => {
                    self.has_failed = true;
                    self.write_alert()?;
                    return Err(io::Error::other(error));
                }
                Ok(ConnectionState::WriteTraffic(mut traffic)) => {
                    write(&mut traffic, &mut self.encrypted);
                    return Ok((used, outcome));
                }
                Ok(_) => return Ok((used, outcome)),
            }
        }
    }

    /// Appends the TLS alert that tells the client why the session has failed, if the library has one.
    fn write_alert(&mut self) -> io::Result<()> {
        // The input is empty, because the rejected records must not be passed to the TLS library again. The library
        // accepts an empty input only if it has an alert to send, so check `wants_write` first.
        if self.connection.wants_write()
            && let Ok(ConnectionState::EncodeTlsData(alert)) =
                self.connection.process_tls_records(&mut []).state
        {
            encode(alert, &mut self.encrypted)?;
        }
        Ok(())
    }
}

/// Appends what the TLS library itself wants to send, such as its part of the handshake.
fn encode(
    mut data: EncodeTlsData<'_, ServerConnectionData>,
    output: &mut Vec<u8>,
) -> io::Result<()> {
    append(output, 0, |to| {
        data.encode(to).map_err(|error| match error {
            EncodeError::InsufficientSize(size) => Some(size.required_size),
            EncodeError::AlreadyEncoded => None,
        })
    })
}

/// Lets `write` fill a buffer of `size` bytes, and appends the result to `output`. If `write` reports that the buffer
/// is too small, calls it again with a larger one.
fn append(
    output: &mut Vec<u8>,
    mut size: usize,
    mut write: impl FnMut(&mut [u8]) -> Result<usize, Option<usize>>,
) -> io::Result<()> {
    let start = output.len();
    loop {
        output.resize(start + size, 0);
        match write(&mut output[start..]) {
            Ok(written) => {
                output.truncate(start + written);
                return Ok(());
            }
            Err(Some(required)) if required > size => size = required,
            Err(_) => {
                output.truncate(start);
                return Err(io::Error::other("the TLS session can send nothing more"));
            }
        }
    }
}
