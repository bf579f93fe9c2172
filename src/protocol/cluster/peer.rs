//! The protocol between nodes on the peer port: length-prefixed JSON frames.
//!
//! A node ignores frames of unknown types and unknown fields, so that nodes of different versions can work in
//! one cluster during an upgrade.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::{Buf, Bytes, BytesMut};
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};

use crate::event::{Body, Event};
use crate::fact::Fact;
use crate::ids::{Origin, Seq, Uid, VersionVector};
use crate::names::{RoomKey, UserName};
use crate::presence::{PresenceChanges, PresencePlace, PresenceSnapshot};
use crate::soft::SoftPage;
use crate::stats::NodeFigures;
use crate::text::json_escaped_bytes;
use crate::time::Ts;

/// The protocol version that a node sends in `Hello`. Increase it only for an incompatible change, not for new frames
/// or fields. Version 0.7.0 names the same protocol 1, 2 or 3, depending on its data.
pub const PEER_PROTOCOL: u32 = 3;

/// Greatest length of a frame in bytes, without its length field. A frame with events is at most half as long.
pub const PEER_FRAME_BYTES_MAX: usize = 4 * 1024 * 1024;

/// Size of the length field before a frame: a big-endian `u32`.
const LENGTH_BYTES: usize = 4;

/// A random number that a node draws at each start, so that other nodes notice a restart.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(transparent)]
pub struct Incarnation(pub u64);

/// A frame from one node to another. Its JSON is an object with a single key, the type of the frame.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PeerFrame {
    /// Introduces the sender. It is always the first frame of each side, and never comes again.
    Hello(Box<Hello>),
    /// The peer-port addresses of the nodes to which the sender is connected, so that the receiver can connect to them
    /// too.
    Known { addresses: Vec<String> },
    /// The sender is shutting down cleanly, so other nodes must not report it as missing afterwards.
    Leaving {},
    /// Tells which events the sender has stored. Each side sends this when a connection opens, and then every few
    /// seconds. If the sender lacks events, either the receiver pushes them or the sender pulls them.
    Vector {
        held: VersionVector,
        /// The origins of the nodes to which the sender is connected. The sender gets their new events directly from
        /// those nodes, so the receiver does not forward these events.
        linked: Vec<Origin>,
    },
    /// New events, which the sender pushes as soon as it has them. The events of each log come in order and without
    /// gaps.
    Push { events: Vec<Arc<Event>> },
    /// Acknowledges pushed events: the sender has all events that `held` covers on disk. For a log that is missing from
    /// `held`, the previous acknowledgement still applies.
    Stored { held: VersionVector },
    /// Requests up to `limit` events of the log `origin`, beginning with number `after + 1`.
    Pull {
        origin: Origin,
        after: Seq,
        limit: u32,
    },
    /// Answers `Pull` with consecutive events. `held` is the highest `seq` that the sender has stored of the log
    /// `origin`.
    Range {
        origin: Origin,
        after: Seq,
        events: Vec<Arc<Event>>,
        held: Seq,
    },
    /// A hash over part of a log, from the sender's copy. The receiver compares it with its own copy to find damage.
    Piece(Piece),
    /// A heartbeat. It carries the sender's latest revision numbers for presence and for soft state, so that the
    /// receiver notices if it has missed a change.
    Beat {
        presence: PresencePlace,
        soft: u64,
        /// The facts that the sender has stored: the highest `seq` for each origin.
        #[serde(default, skip_serializing_if = "VersionVector::is_empty")]
        facts: VersionVector,
        /// The public URL of the web app, as reported by the web bridges (`chat-web`) that are connected to the
        /// sender. The receiver ignores a URL that it cannot parse.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        public_url: Option<String>,
    },
    /// Requests the facts that the sender lacks. `held` is the version vector of the facts that the sender already has.
    FactsAsk { held: VersionVector },
    /// Answers `FactsAsk` with facts. Each fact comes after those that it depends on, so the receiver can add them one
    /// by one.
    Facts {
        facts: Vec<Arc<Fact>>,
        /// True if the sender has further facts that the receiver lacks. The receiver should then ask again.
        more: bool,
    },
    /// Requests the list of all users who are online on the receiving node.
    PresenceAsk {},
    /// Answers `PresenceAsk`. A long list comes in several frames.
    PresenceAll(PresenceSnapshot),
    /// Reports who came online, left, entered a room or changed their name on the sending node.
    Presence(PresenceChanges),
    /// Requests the rows of soft state that changed on the receiving node after revision `since`.
    SoftAsk { since: u64 },
    /// Answers `SoftAsk` with the rows that have changed.
    Soft(SoftPage),
    /// A user on the sending node starts or stops typing.
    Typing {
        room: RoomKey,
        uid: Uid,
        name: UserName,
        on: bool,
    },
    /// Requests the receiving node's statistics. The answer repeats `id`.
    StatsAsk { id: u64 },
    /// Answers `StatsAsk` with the sender's statistics.
    StatsAnswer { id: u64, figures: Box<NodeFigures> },
    /// Measures the round trip. `sent` is the sender's own clock in microseconds, and the answer repeats it.
    Ping { sent: u64 },
    /// Answers `Ping`. `time` is the answering node's raw wall clock, without the usual correction to the median of all
    /// nodes, so that the nodes can compare their clocks.
    Pong { sent: u64, time: Ts },
}

/// The JSON names of all [`PeerFrame`] types. If a frame cannot be parsed, this list shows whether its type is unknown
/// or its content is invalid.
const FRAME_TYPES: &[&str] = &[
    "hello",
    "known",
    "leaving",
    "vector",
    "push",
    "stored",
    "pull",
    "range",
    "piece",
    "beat",
    "facts_ask",
    "facts",
    "presence_ask",
    "presence_all",
    "presence",
    "soft_ask",
    "soft",
    "typing",
    "stats_ask",
    "stats_answer",
    "ping",
    "pong",
];

/// One hash over the events of the log `origin` with `after < seq <= up_to`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Piece {
    pub origin: Origin,
    pub after: Seq,
    pub up_to: Seq,
    /// One BLAKE3 hash of all these events, in hex digits. Its input is the events' JSON, one line for each event.
    pub hash: String,
}

/// Separates the two parts of the hash of a piece with expired events.
const EXPIRED_MARK: &str = " expired ";

impl Piece {
    /// Returns the hash of a piece in which some events have expired. `expired` is a hash of their numbers.
    pub fn hash_with_expired(hash: &str, expired: &str) -> String {
        format!("{hash}{EXPIRED_MARK}{expired}")
    }

    /// Returns whether another node's hash of this piece shows that the two copies differ. Each node deletes expired
    /// events at its own pace, so copies compare only if the same events have expired in both.
    pub fn differs_from(&self, hash: &str) -> bool {
        let [ours, theirs] = [&*self.hash, hash].map(|hash| hash.split(EXPIRED_MARK).nth(1));
        ours == theirs && self.hash != hash
    }
}

/// A node's introduction to another node, at the start of a connection.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Hello {
    /// The version of the protocol between nodes that the sender uses.
    pub protocol: u32,
    /// The node's name, such as `n1`.
    pub node: String,
    pub incarnation: Incarnation,
    /// The id of the log to which the node's store writes.
    pub origin: Origin,
    /// The address at which the node accepts clients.
    pub client_address: String,
    /// The address at which the node accepts other nodes. If its IP is unspecified (`0.0.0.0`), the receiver takes the
    /// IP from which the connection comes.
    pub peer_address: String,
    /// The sequence number that the dialing node gave to this connection. If a node dials the same peer twice, only the
    /// connection with the higher number is kept.
    pub dial: u64,
    /// The node's raw wall clock, without the usual correction to the median of all nodes, so that the nodes can
    /// compare their clocks.
    pub time: Ts,
    /// The node's program and version. A node that leaves it out is too old.
    #[serde(default)]
    pub server: String,
    /// The time at which the node started, by its own clock.
    #[serde(default)]
    pub started: Ts,
    /// The peer-port addresses of the other nodes to which this node is connected, so that the receiver can connect to
    /// them too.
    #[serde(default)]
    pub known: Vec<String>,
    /// Always true. Version 0.7.0 refuses a node that does not say so.
    #[serde(default)]
    pub facts: bool,
}

/// The reason why bytes are not a valid frame.
#[derive(Debug, thiserror::Error)]
pub enum PeerFrameError {
    #[error("a frame of {0} bytes is longer than {PEER_FRAME_BYTES_MAX}")]
    TooLong(usize),
    #[error("not a frame of this protocol: {0}")]
    Malformed(#[from] serde_json::Error),
}

impl PeerFrame {
    /// Returns the length field and the frame's JSON.
    ///
    /// # Errors
    /// `TooLong`, if the other side would reject the frame.
    pub fn encode(&self) -> Result<Bytes, PeerFrameError> {
        let mut bytes = vec![0; LENGTH_BYTES];
        serde_json::to_writer(&mut bytes, self)?;
        let length = bytes.len() - LENGTH_BYTES;
        if length > PEER_FRAME_BYTES_MAX {
            return Err(PeerFrameError::TooLong(length));
        }
        bytes[..LENGTH_BYTES].copy_from_slice(&(length as u32).to_be_bytes());
        Ok(bytes.into())
    }

    /// Parses a frame without its length field. Returns `None` for a type that this version does not know.
    ///
    /// # Errors
    /// `Malformed`, if the frame has a known type but invalid content, or is not a JSON object with one key.
    pub fn decode(bytes: &[u8]) -> Result<Option<PeerFrame>, PeerFrameError> {
        match serde_json::from_slice(bytes) {
            Ok(frame) => Ok(Some(frame)),
            Err(error) => match serde_json::from_slice::<BTreeMap<String, IgnoredAny>>(bytes) {
                Ok(object) if is_unknown(&object) => Ok(None),
                Ok(_) | Err(_) => Err(error.into()),
            },
        }
    }
}

fn is_unknown(object: &BTreeMap<String, IgnoredAny>) -> bool {
    object.len() == 1
        && object
            .keys()
            .all(|key| !FRAME_TYPES.contains(&key.as_str()))
}

/// Returns an upper bound for the size of `event` in a frame, in bytes. The bound allows for JSON escaping, which turns
/// a control character into six bytes (`\u0007`).
pub fn event_bytes_max(event: &Event) -> usize {
    /// Bytes for everything but the text: names, ids and numbers at their greatest length.
    const OVERHEAD_BYTES: usize = 1024;
    OVERHEAD_BYTES
        + match &event.body {
            Body::Message { text, .. } | Body::Edit { text, .. } => {
                json_escaped_bytes(text.as_str())
            }
            Body::Topic { topic } => json_escaped_bytes(topic),
            Body::Delete { .. } | Body::React { .. } => 0,
        }
}

/// Splits the bytes from a socket into frames.
#[derive(Debug, Default)]
pub struct PeerBuffer {
    bytes: BytesMut,
}

impl PeerBuffer {
    /// Returns the buffer into which the caller reads bytes from the socket.
    pub fn space(&mut self) -> &mut BytesMut {
        &mut self.bytes
    }

    /// Returns the JSON of the next complete frame, if it has arrived.
    ///
    /// # Errors
    /// `TooLong`. The connection cannot continue after it.
    pub fn next_frame(&mut self) -> Result<Option<Bytes>, PeerFrameError> {
        let Some(length) = self.bytes.first_chunk::<LENGTH_BYTES>() else {
            return Ok(None);
        };
        let length = u32::from_be_bytes(*length) as usize;
        if length > PEER_FRAME_BYTES_MAX {
            return Err(PeerFrameError::TooLong(length));
        }
        if self.bytes.len() < LENGTH_BYTES + length {
            // The buffer at most doubles at a time. Otherwise a peer could make it take 4 MiB by sending nothing but a
            // length.
            let missing = LENGTH_BYTES + length - self.bytes.len();
            self.bytes
                .reserve(missing.min(self.bytes.len().max(16 * 1024)));
            return Ok(None);
        }
        self.bytes.advance(LENGTH_BYTES);
        Ok(Some(self.bytes.split_to(length).freeze()))
    }
}
