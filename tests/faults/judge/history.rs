//! The data that the checks of a fault test compare: the writers' requests and responses, the events that the nodes
//! have stored, and the messages that they show.

use std::collections::BTreeMap;
use std::fmt;

use serde_json::Value;

/// Maps each origin to the highest sequence number that a node or a reader holds. An origin names one node's event log.
pub type VersionVector = BTreeMap<String, u64>;

/// An event's position in the order of all events: first by `ts`, then by `origin`, then by `seq`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position {
    /// Microseconds since the Unix epoch.
    pub ts: i64,
    pub origin: String,
    pub seq: u64,
}

/// The content of a writer's request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    Message { text: String },
    Edit { id: String, text: String },
    Delete { id: String },
    React { id: String, emoji: String, on: bool },
    Topic { text: String },
}

/// One request of a writer. The writer resends the request until a node acknowledges it, always with the same id (the
/// nonce).
#[derive(Clone, Debug)]
pub struct Op {
    pub uid: String,
    pub room: String,
    pub nonce: String,
    pub action: Action,
    /// The newest timestamp that the writer had seen in the room. The new event must get a later timestamp.
    pub after: i64,
    /// The time of the first attempt, in microseconds, by this program's clock, which faults do not affect. The checks
    /// compare the event's timestamp with this time.
    pub requested_us: i64,
    pub acks: Vec<Ack>,
}

/// A node's response that it has stored the event.
#[derive(Clone, Debug)]
pub struct Ack {
    pub node: String,
    /// The time at which the response arrived, in microseconds, by this program's clock, which faults do not affect.
    /// The checks compare the event's timestamp with this time.
    pub at_us: i64,
    pub position: Position,
    pub copies: u64,
}

/// An event that a node has stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    pub position: Position,
    pub room: String,
    pub uid: String,
    pub name: String,
    pub nonce: String,
    pub action: Action,
}

/// A message as a node shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    pub id: String,
    pub position: Position,
    pub from: String,
    pub text: Option<String>,
    pub edited: Option<i64>,
    pub deleted: bool,
    pub reactions: BTreeMap<String, Vec<String>>,
}

/// A node's final state: the events that it has stored (`log`), and the messages that it shows in each room, oldest
/// first.
#[derive(Clone, Debug, Default)]
pub struct NodeSnapshot {
    pub name: String,
    pub log: Vec<Event>,
    pub rooms: BTreeMap<String, Vec<Message>>,
    pub topics: BTreeMap<String, String>,
    /// The result of SQLite's integrity check: "ok" if it passes.
    pub integrity: String,
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{} at {}", self.origin, self.seq, self.ts)
    }
}

impl Op {
    /// Returns the id of the message that this event creates. Only events with [`Action::Message`] create one.
    pub fn id(&self) -> String {
        format!("{}.{}", self.uid, self.nonce)
    }

    pub fn is_acknowledged(&self) -> bool {
        !self.acks.is_empty()
    }
}

impl Event {
    pub fn id(&self) -> String {
        format!("{}.{}", self.uid, self.nonce)
    }
}

/// Returns whether `vector` includes event number `seq` of the log `origin`.
pub fn covers(vector: &VersionVector, origin: &str, seq: u64) -> bool {
    vector.get(origin).is_some_and(|held| *held >= seq)
}

/// Sets each entry of `vector` to the maximum of both vectors, so that `vector` also includes the events of `other`.
pub fn merge(vector: &mut VersionVector, other: &VersionVector) {
    for (origin, seq) in other {
        let held = vector.entry(origin.clone()).or_default();
        *held = (*held).max(*seq);
    }
}

pub fn parse_position(frame: &Value) -> Option<Position> {
    Some(Position {
        ts: frame["ts"].as_i64()?,
        origin: frame["origin"].as_str()?.to_owned(),
        seq: frame["seq"].as_u64()?,
    })
}

pub fn parse_vector(value: &Value) -> VersionVector {
    let entries = value.as_object().into_iter().flatten();
    entries
        .filter_map(|(origin, seq)| Some((origin.clone(), seq.as_u64()?)))
        .collect()
}

pub fn parse_message(value: &Value) -> Option<Message> {
    Some(Message {
        id: value["id"].as_str()?.to_owned(),
        position: parse_position(value)?,
        from: value["from"].as_str()?.to_owned(),
        text: value["text"].as_str().map(str::to_owned),
        edited: value["edited"].as_i64(),
        deleted: value["deleted"].as_bool().unwrap_or(false),
        reactions: parse_reactions(&value["reactions"]),
    })
}

/// Parses reactions from a frame: user names by emoji.
pub fn parse_reactions(value: &Value) -> BTreeMap<String, Vec<String>> {
    let entries = value.as_object().into_iter().flatten();
    let names = |value: &Value| {
        let names = value.as_array().into_iter().flatten();
        names
            .filter_map(|name| name.as_str().map(str::to_owned))
            .collect()
    };
    entries
        .map(|(emoji, by)| (emoji.clone(), names(by)))
        .collect()
}
