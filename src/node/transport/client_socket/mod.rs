//! The socket of a client or a web bridge. It starts in plain text, and switches to TLS if the client asks for it.
//!
//! A connection in plain text needs no memory for TLS, and an idle TLS connection has no buffers.

mod tls_session;

use std::cell::RefCell;
use std::io::{self, Read};
use std::net::Shutdown;
use std::sync::Arc;

use rustls::ServerConfig;
use socket2::SockRef;
use tokio::io::Interest;
use tokio::net::TcpStream;

use self::tls_session::TlsSession;

/// Maximum number of bytes that one call reads from a socket.
const READ_BYTES: usize = 64 * 1024;

/// The byte with which telnet commands begin (RFC 854).
const IAC: u8 = 0xff;

thread_local! {
    /// The read buffer of all sockets on this thread. They can share it, because no task awaits
    /// anything while it borrows the buffer.
    static SCRATCH: RefCell<Box<[u8]>> = RefCell::new(vec![0; READ_BYTES].into());
}

/// The outcome of a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReceiveOutcome {
    /// The client can still send. This read may or may not have returned bytes.
    Open,
    /// The client has closed its side of the connection, and will send nothing more.
    Closed,
}

/// The socket of a client or a web bridge.
pub struct ClientSocket {
    tcp: TcpStream,
    tls: Option<Box<TlsSession>>,
}

impl ClientSocket {
    pub fn new(tcp: TcpStream) -> ClientSocket {
        ClientSocket { tcp, tls: None }
    }

    /// Returns the TCP socket. Use it to wait until the connection is readable or writable, even if the connection is
    /// inside TLS.
    pub fn tcp(&self) -> &TcpStream {
        &self.tcp
    }

    pub fn is_tls(&self) -> bool {
        self.tls.is_some()
    }

    /// Performs a TLS handshake. On entry, `received` holds the bytes that were already read from the socket. On
    /// return, it holds the decrypted bytes that the client has sent after the handshake.
    ///
    /// # Errors
    /// The handshake fails, or the connection breaks.
    pub async fn start_tls(
        &mut self,
        config: Arc<ServerConfig>,
        received: &mut Vec<u8>,
    ) -> io::Result<()> {
        let mut first = std::mem::take(received);
        let tls = self.tls.insert(Box::new(TlsSession::new(config)?));
        let mut outcome = tls.decrypt(&mut first, received);
        loop {
            // Sends the node's part of the handshake. If the handshake has failed, this is an alert with the reason.
            while !tls.flush(&self.tcp)? {
                self.tcp.writable().await?;
            }
            match outcome? {
                ReceiveOutcome::Open if tls.is_handshaking() => {}
                ReceiveOutcome::Open => return Ok(()),
                ReceiveOutcome::Closed => return Err(io::ErrorKind::UnexpectedEof.into()),
            }
            self.tcp.readable().await?;
            outcome = receive(&self.tcp, Some(tls), received);
        }
    }

    /// Reads once, and appends what the client has sent to `into`.
    ///
    /// # Errors
    /// The connection is broken.
    pub fn receive(&mut self, into: &mut Vec<u8>) -> io::Result<ReceiveOutcome> {
        receive(&self.tcp, self.tls.as_deref_mut(), into)
    }

    /// Reads what a client sent before it disconnected. Returns whether there was anything.
    pub fn receive_last(&mut self, into: &mut Vec<u8>) -> bool {
        // The kernel keeps the received bytes even if the connection has broken.
        SCRATCH.with_borrow_mut(|scratch| match (&*SockRef::from(&self.tcp)).read(scratch) {
            Ok(0) | Err(_) => false,
            Ok(read) => match &mut self.tls {
                Some(tls) => tls.decrypt(&mut scratch[..read], into).is_ok(),
                None => {
                    into.extend_from_slice(&scratch[..read]);
                    true
                }
            },
        })
    }

    /// Writes a prefix of `bytes`, and returns its length. After `WouldBlock`, the next call must begin with the same
    /// bytes, because some of them may be encrypted already. The caller may append more bytes for that call.
    ///
    /// # Errors
    /// `WouldBlock` if the socket accepts no more bytes at the moment; other errors if the connection is broken.
    pub fn try_write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match &mut self.tls {
            Some(tls) => tls.try_write(&self.tcp, bytes),
            None => self.tcp.try_write(bytes),
        }
    }

    /// Returns how many bytes the next call of [`ClientSocket::try_write`] must repeat. These bytes are encrypted
    /// already, but the socket has not accepted them.
    pub fn encrypted(&self) -> usize {
        self.tls.as_ref().map_or(0, |tls| tls.unreported)
    }

    /// Writes all bytes.
    ///
    /// # Errors
    /// The connection is broken.
    pub async fn write_all(&mut self, mut bytes: &[u8]) -> io::Result<()> {
        while !bytes.is_empty() {
            self.tcp.writable().await?;
            match self.try_write(bytes) {
                Ok(0) => return Err(io::ErrorKind::WriteZero.into()),
                Ok(written) => bytes = &bytes[written..],
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {}
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    /// Tells the client that nothing more follows.
    pub fn close_output(&mut self) {
        if let Some(tls) = &mut self.tls {
            tls.close(&self.tcp);
        }
        // Ignores an error, which only means that the connection is already broken.
        let _ = SockRef::from(&self.tcp).shutdown(Shutdown::Write);
    }
}

fn receive(
    tcp: &TcpStream,
    tls: Option<&mut TlsSession>,
    into: &mut Vec<u8>,
) -> io::Result<ReceiveOutcome> {
    SCRATCH.with_borrow_mut(|scratch| match read_some(tcp, scratch) {
        Ok(0) => Ok(ReceiveOutcome::Closed),
        Ok(read) => match tls {
            Some(tls) => {
                let outcome = tls.decrypt(&mut scratch[..read], into);
                // The TLS session may have something to send itself, for example an alert about an error. If the socket
                // does not accept all of it now, the rest goes out before the next output.
                tls.flush(tcp)?;
                outcome
            }
            None => {
                into.extend_from_slice(&scratch[..read]);
                Ok(ReceiveOutcome::Open)
            }
        },
        Err(error) if error.kind() == io::ErrorKind::WouldBlock => Ok(ReceiveOutcome::Open),
        Err(error) => Err(error),
    })
}

/// Reads from the socket once. A read that does not fill the buffer has normally emptied the socket. In that case, the
/// function clears tokio's readiness flag, which saves a second read that would find nothing.
fn read_some(stream: &TcpStream, buffer: &mut [u8]) -> io::Result<usize> {
    let mut some = None;
    let read = stream.try_io(Interest::READABLE, || {
        let read = (&*SockRef::from(stream)).read(buffer)?;
        // A short read usually means that the socket is empty. But a read also stops at TCP urgent data, which telnet
        // uses for some commands. So after a telnet command (`IAC`), more bytes may be waiting.
        if read > 0 && read < buffer.len() && !buffer[..read].contains(&IAC) {
            some = Some(read);
            return Err(io::ErrorKind::WouldBlock.into());
        }
        Ok(read)
    });
    some.map_or(read, Ok)
}
