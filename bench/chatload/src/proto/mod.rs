//! The protocols: how a connection joins its rooms, publishes a message and reads the server's frames. Each protocol
//! translates the frames into [`Event`]s.

mod chat;
mod irc;
mod redis;
mod ws;

use clap::ValueEnum;
use memchr::memchr;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Proto {
    /// The line protocol of the server in `bench/limit`, which sends each line to every connection, the sender
    /// included.
    Raw,
    /// The chat protocol over TCP, one JSON object per line.
    Ndjson,
    /// The chat protocol over WebSocket at /ws.
    Ws,
    /// Redis SUBSCRIBE and PUBLISH; XADD to a stream in ingest runs.
    Redis,
    /// RFC 1459 client: NICK, USER, JOIN, PRIVMSG.
    Irc,
}

pub enum Event<'a> {
    /// The session has joined all its rooms and should receive every message from here on.
    Ready,
    /// A message that the server delivered. Another run of this program on the same server may have sent it.
    Message(&'a [u8]),
    /// An acknowledgement for the oldest message in flight. The server has stored the message on `copies` disks.
    Ack {
        copies: u32,
    },
    Error(String),
}

/// The protocol state of one connection.
pub struct Session {
    proto: Proto,
    rooms: Vec<String>,
    /// The user name, which is unique among the connections of all runs.
    name: String,
    /// Whether the session joins its rooms. In some protocols, a publisher can send messages to a room without joining
    /// it.
    listens: bool,
    /// Whether to ask for acknowledgements.
    acks: bool,
    stage: Stage,
    sent: u32,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    Opening,
    /// The number of rooms that are still to be joined.
    Joining(usize),
    Ready,
}

impl Session {
    pub fn new(proto: Proto, name: String, rooms: Vec<String>, listens: bool, acks: bool) -> Self {
        Session {
            proto,
            rooms,
            name,
            listens,
            acks,
            stage: Stage::Opening,
            sent: 0,
        }
    }

    /// Writes the first frames of the connection.
    pub fn start(&mut self, out: &mut Vec<u8>) {
        match self.proto {
            Proto::Raw | Proto::Ndjson => {}
            Proto::Ws => ws::upgrade(out, "/ws"),
            Proto::Redis => self.start_redis(out),
            Proto::Irc => self.start_irc(out),
        }
    }

    /// Publishes a message in one of the session's rooms.
    pub fn publish(&mut self, room: usize, payload: &[u8], out: &mut Vec<u8>) {
        self.sent += 1;
        match self.proto {
            Proto::Raw => {
                out.extend_from_slice(payload);
                out.push(b'\n');
            }
            Proto::Ndjson | Proto::Ws => self.publish_chat(room, payload, out),
            Proto::Redis => self.publish_redis(room, payload, out),
            Proto::Irc => self.publish_irc(room, payload, out),
        }
    }

    /// Handles the complete frames in `data` and returns their length in bytes.
    pub fn feed(&mut self, data: &[u8], out: &mut Vec<u8>, sink: &mut impl FnMut(Event)) -> usize {
        let mut at = 0;
        while let Some(used) = self.take_frame(&data[at..], out, sink) {
            at += used;
        }
        at
    }

    /// Handles the first frame in `data` and returns its length. Returns `None` if the frame is incomplete.
    fn take_frame(
        &mut self,
        data: &[u8],
        out: &mut Vec<u8>,
        sink: &mut impl FnMut(Event),
    ) -> Option<usize> {
        match self.proto {
            Proto::Redis => return self.take_redis(data, sink),
            Proto::Ws => return self.take_ws(data, out, sink),
            Proto::Raw | Proto::Ndjson | Proto::Irc => {}
        }
        let end = memchr(b'\n', data)?;
        let line = &data[..end];
        match self.proto {
            Proto::Irc => self.take_irc(line, out, sink),
            Proto::Ndjson => self.take_chat(line, out, sink),
            _ if self.stage == Stage::Ready => sink(Event::Message(line)),
            _ => self.ready(sink),
        }
        Some(end + 1)
    }

    /// Notes that the session has asked to join its rooms.
    fn joining(&mut self) {
        self.stage = Stage::Joining(self.rooms.len());
    }

    /// Notes that the session has joined one more room.
    fn joined(&mut self, sink: &mut impl FnMut(Event)) {
        match self.stage {
            Stage::Joining(left) if left > 1 => self.stage = Stage::Joining(left - 1),
            Stage::Joining(_) => self.ready(sink),
            Stage::Opening | Stage::Ready => {}
        }
    }

    fn ready(&mut self, sink: &mut impl FnMut(Event)) {
        self.stage = Stage::Ready;
        sink(Event::Ready);
    }
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

#[cfg(test)]
mod tests;
