//! The connections of a run and the event loop that serves them.

use std::collections::VecDeque;
use std::io::{self, ErrorKind, Read, Write};
use std::net::SocketAddr;
use std::time::Duration;

use hdrhistogram::Histogram;
use mio::net::TcpStream;
use mio::{Events, Interest, Poll, Token};

use crate::arguments::Common;
use crate::procstat::now_ns;
use crate::proto::{Event, Session};
use crate::track::{Tracker, histogram};

pub const SECOND_NS: u64 = 1_000_000_000;

/// Size of the read buffer, in bytes.
const READ_BYTES: usize = 256 << 10;

const EVENTS: usize = 2048;

/// The server is quiet if it sends at most this many bytes within [`QUIET_NS`]. A measurement starts only after that.
const QUIET_BYTES: u64 = 4096;

const QUIET_NS: u64 = SECOND_NS / 2;

/// How long one turn of the event loop waits for events if there is nothing to send.
pub const IDLE_NS: u64 = SECOND_NS / 20;

pub struct Connection {
    stream: TcpStream,
    pub session: Session,
    /// This connection's index in a room's list of receivers; the index is the same in all of the connection's rooms.
    /// `None` if the connection only publishes.
    seat: Option<usize>,
    /// The start of a frame whose end has not arrived.
    pending: Vec<u8>,
    pub out: Vec<u8>,
    open: bool,
    /// The send time of each unacknowledged message, in runs that count acknowledgements.
    pub unacked: VecDeque<u64>,
}

impl Connection {
    /// Sends as much of `out` as the socket accepts. The rest stays in `out`.
    pub fn flush(&mut self) -> io::Result<()> {
        let mut sent = 0;
        while sent < self.out.len() {
            match self.stream.write(&self.out[sent..]) {
                Ok(count) => sent += count,
                Err(error) if waits(&error) => break,
                Err(error) => return Err(error),
            }
        }
        self.out.drain(..sent);
        Ok(())
    }
}

/// Returns whether the error only means that the socket is not ready. epoll reports when the socket is ready.
fn waits(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        ErrorKind::WouldBlock | ErrorKind::NotConnected
    )
}

/// Counts the messages that the server has acknowledged.
pub struct Acks {
    pub count: u64,
    /// The time from sending a message to its acknowledgement, in nanoseconds.
    pub latency: Histogram<u64>,
    /// The lowest number of copies on disk that any acknowledgement has reported.
    pub copies_min: u32,
}

pub struct Engine {
    poll: Poll,
    events: Events,
    pub connections: Vec<Connection>,
    pub track: Tracker,
    pub acks: Acks,
    ready: usize,
    pub disconnected: u64,
    pub errors: u64,
    pub first_error: Option<String>,
    bytes: u64,
    buffer: Vec<u8>,
}

impl Engine {
    pub fn new(track: Tracker) -> io::Result<Self> {
        Ok(Engine {
            poll: Poll::new()?,
            events: Events::with_capacity(EVENTS),
            connections: Vec::new(),
            track,
            acks: Acks {
                count: 0,
                latency: histogram(),
                copies_min: u32::MAX,
            },
            ready: 0,
            disconnected: 0,
            errors: 0,
            first_error: None,
            bytes: 0,
            buffer: vec![0; READ_BYTES],
        })
    }

    /// Opens `total` connections, at most `common.burst` at a time. Waits until all have joined their rooms and the
    /// server is quiet. Returns how many seconds it took until all had joined. For each connection number, `open`
    /// returns the server's address, the session, and the connection's index in its rooms' lists of receivers.
    ///
    /// # Errors
    /// If the server refuses or drops a connection, or the set-up takes too long.
    pub fn set_up(
        &mut self,
        common: &Common,
        total: usize,
        open: impl Fn(usize) -> (SocketAddr, Session, Option<usize>),
    ) -> io::Result<f64> {
        let start = now_ns();
        let give_up = start + common.setup_timeout * SECOND_NS;
        while self.ready < total {
            while self.connections.len() < total
                && self.connections.len() - self.ready < common.burst
            {
                let (address, session, seat) = open(self.connections.len());
                self.connect(address, session, seat)?;
            }
            self.turn(IDLE_NS)?;
            if now_ns() > give_up || self.disconnected > 0 {
                let why = self.first_error.clone().unwrap_or_default();
                let ready = self.ready;
                return Err(io::Error::other(format!(
                    "{ready} of {total} connections ready; {why}"
                )));
            }
        }
        let took = (now_ns() - start) as f64 / 1e9;
        // Waits until the server is quiet, because it may still be sending notices about other users' joins.
        let mut quiet_since = now_ns();
        let mut bytes = self.bytes;
        while now_ns() < quiet_since + QUIET_NS && now_ns() < give_up {
            self.turn(IDLE_NS)?;
            if self.bytes > bytes + QUIET_BYTES {
                bytes = self.bytes;
                quiet_since = now_ns();
            }
        }
        Ok(took)
    }

    fn connect(
        &mut self,
        address: SocketAddr,
        mut session: Session,
        seat: Option<usize>,
    ) -> io::Result<()> {
        let mut stream = TcpStream::connect(address)?;
        stream.set_nodelay(true)?;
        self.poll.registry().register(
            &mut stream,
            Token(self.connections.len()),
            Interest::READABLE | Interest::WRITABLE,
        )?;
        let mut out = Vec::new();
        session.start(&mut out);
        self.connections.push(Connection {
            stream,
            session,
            seat,
            pending: Vec::new(),
            out,
            open: true,
            unacked: VecDeque::new(),
        });
        Ok(())
    }

    /// Waits up to `timeout_ns` for events and handles them.
    pub fn turn(&mut self, timeout_ns: u64) -> io::Result<()> {
        // epoll takes its timeout in whole milliseconds. Rounding up would delay the next message, so the timeout is
        // rounded down. In the last millisecond before a message is due, the caller therefore busy-polls.
        let timeout = Duration::from_millis(timeout_ns / 1_000_000);
        match self.poll.poll(&mut self.events, Some(timeout)) {
            Err(error) if error.kind() == ErrorKind::Interrupted => return Ok(()),
            polled => polled?,
        }
        let events = self.events.iter();
        let ready: Vec<_> = events
            .map(|event| (event.token().0, event.is_readable(), event.is_writable()))
            .collect();
        for (index, readable, writable) in ready {
            if !self.connections[index].open {
                continue;
            }
            let mut result = Ok(());
            if writable {
                result = self.connections[index].flush();
            }
            if readable && result.is_ok() {
                result = self.receive(index);
            }
            if let Err(error) = result {
                self.connections[index].open = false;
                self.disconnected += 1;
                self.first_error.get_or_insert(error.to_string());
            }
        }
        Ok(())
    }

    fn receive(&mut self, index: usize) -> io::Result<()> {
        let connection = &mut self.connections[index];
        let Connection {
            session,
            pending,
            out,
            unacked,
            ..
        } = connection;
        loop {
            let count = match connection.stream.read(&mut self.buffer) {
                Ok(0) => return Err(ErrorKind::UnexpectedEof.into()),
                Ok(count) => count,
                Err(error) if waits(&error) => break,
                Err(error) => return Err(error),
            };
            self.bytes += count as u64;
            let now = now_ns();
            let mut sink = |event: Event| match event {
                Event::Message(data) => self.track.arrived(connection.seat, data, now),
                Event::Ready => self.ready += 1,
                Event::Ack { copies } => {
                    if let Some(sent) = unacked.pop_front() {
                        self.acks.count += 1;
                        self.acks.latency.saturating_record(now - sent);
                        self.acks.copies_min = self.acks.copies_min.min(copies);
                    }
                }
                Event::Error(text) => {
                    self.errors += 1;
                    self.first_error.get_or_insert(text);
                }
            };
            let data = &self.buffer[..count];
            if pending.is_empty() {
                let used = session.feed(data, out, &mut sink);
                pending.extend_from_slice(&data[used..]);
            } else {
                pending.extend_from_slice(data);
                let used = session.feed(pending, out, &mut sink);
                pending.drain(..used);
            }
            // A read that does not fill the buffer has drained the socket. epoll reports when more data arrives.
            if count < self.buffer.len() {
                break;
            }
        }
        connection.flush()
    }
}

/// Returns a unique user name made of `run` and `number`. Each hexadecimal digit is written as one of 16 letters that
/// cannot be confused, because servers refuse a name that looks like another user's (`b1` looks like `bl`).
pub fn name(run: u32, number: usize) -> String {
    let digits = format!("{:06x}-{number:x}", run & 0xff_ffff);
    let letter = |digit: char| match digit.to_digit(16) {
        Some(value) => char::from(b"acdefghjkpqtuxyz"[value as usize]),
        None => digit,
    };
    format!("b{}", digits.chars().map(letter).collect::<String>())
}
