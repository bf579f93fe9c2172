//! The answer to a `stats` request: a summary for everyone, and full statistics for administrators.

use serde::{Deserialize, Serialize};

use crate::health::NodeReport;
use crate::time::Ts;

/// The answer to `stats`: the nodes of the cluster, and their statistics.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct Stats {
    /// The node that answers.
    pub node: String,
    /// The program and version of the answering node.
    pub server: String,
    /// Seconds since its start.
    pub uptime_s: u64,
    /// All nodes that it knows, itself included.
    pub nodes: Vec<NodeInfo>,
    /// Full statistics, for administrators only. Depending on the request, they cover the answering node or all nodes
    /// that it can reach.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[cfg_attr(test, ts(optional, as = "Option<Vec<NodeFigures>>"))]
    pub figures: Vec<NodeFigures>,
}

/// The data about a node that every client may see.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct NodeInfo {
    /// The node's name.
    pub name: String,
    /// The address at which the node accepts clients.
    pub address: String,
    /// Whether the node can be reached.
    pub up: bool,
    /// Microseconds that the node took to answer the last health check. Set only in `chat-web`'s response to `GET
    /// /health`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub rtt_us: Option<u64>,
    /// Seconds since the answering node lost its connection to the node described here. Set only in a `stats` frame,
    /// and only if that node is down.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub down_s: Option<u64>,
}

/// One node's statistics. Rates are means over the last full second, quantiles cover the last minute.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct NodeFigures {
    /// The node's name.
    pub node: String,
    /// Seconds since its start.
    pub uptime_s: u64,
    /// Open sessions, including those of browsers, which reach the node through a web bridge (`chat-web`).
    pub sessions: u32,
    /// The open connections of clients.
    pub connections: u32,
    /// Number of open rooms, with or without users.
    pub rooms: u32,
    /// The rate of new messages.
    pub messages_per_s: f64,
    /// The rate at which it passes messages on to clients.
    pub deliveries_per_s: f64,
    /// Microseconds from receiving a message to committing it.
    pub commit_us: Quantiles,
    /// Microseconds from receiving a message to writing it to the sockets of this node.
    pub delivery_us: Quantiles,
    /// Requests in the queue of the store's writer thread.
    pub store_queue: u32,
    /// Number of room subscriptions that have fallen behind, so that they read the missed events from the log on disk.
    pub slow_readers: u32,
    /// The resident memory of its process.
    pub memory_bytes: u64,
    /// Processor time since the start, in milliseconds.
    pub cpu_ms: u64,
    /// The size of its database.
    pub store_bytes: u64,
    /// Events in the log.
    pub events: u64,
    /// Its connections to the other nodes.
    pub peers: Vec<PeerFigures>,
    /// Number of connections and frames that the node has rejected on its peer port since it started.
    pub links_refused: u64,
    /// Always 0, because nodes use no datagrams.
    pub datagrams_refused: u64,
    /// Human-readable descriptions of problems that need an operator's attention.
    pub alarms: Vec<String>,
    /// The node's health, on its way through an engine that is not built in. Clients never get it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(skip))]
    pub report: Option<Box<NodeReport>>,
    /// The node's program and version.
    pub server: String,
    /// Messages committed on this node since the start, including those of other nodes.
    pub messages: u64,
    /// Frames passed to sessions since the start: a message to 50 sessions counts as 50.
    pub deliveries: u64,
    /// Counts, since the start, the messages that reached this node late, after newer messages of the same room.
    pub late: u64,
    /// Counts, since the start, the events of other nodes that this node did not receive live and fetched later.
    pub merged: u64,
    /// Requests answered with an error since the start.
    pub refused: u64,
    /// Number of rate-limited requests, plus connections refused by the limit per IP address, since the start.
    pub throttled: u64,
    /// Requests and writes since the start that failed because of a bug or a disk error.
    pub faults: u64,
    /// How often since the start a session fell behind the events in memory, and had to read them from the log on disk.
    pub replays: u64,
    /// Number of `gap` frames sent since the start. A session gets one if it has missed too many events to replay.
    pub gaps: u64,
    /// Transactions of the store that failed since the start.
    pub commits_failed: u64,
    /// The rooms with the most messages in the last minute, the busiest first, without direct conversations.
    pub top_rooms: Vec<RoomFigures>,
    /// The web bridges (`chat-web`) that are connected to the node.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(optional, as = "Option<Vec<BridgeFigures>>"))]
    pub bridges: Vec<BridgeFigures>,
}

/// A web bridge (`chat-web`), which connects browsers with this node.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct BridgeFigures {
    /// The name that the bridge has given in its handshake.
    pub name: String,
    /// The address from which the web bridge has connected.
    pub address: String,
    /// The time at which the web bridge's HTTPS certificate expires; absent without HTTPS.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub certificate_expires: Option<Ts>,
}

/// Statistics of one room, from one node.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct RoomFigures {
    /// The room's name.
    pub room: String,
    /// Messages committed in the last minute.
    pub messages: u64,
    /// Users in the room, on all nodes.
    pub users: u32,
}

/// The median (`p50`) and the 99th percentile (`p99`) of a duration, in microseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Quantiles {
    /// The median.
    pub p50: u64,
    /// The 99th percentile.
    pub p99: u64,
}

/// Statistics of the connection to another node.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct PeerFigures {
    /// The other node's name.
    pub name: String,
    /// The address at which it accepts other nodes.
    pub address: String,
    /// Whether there is a connection.
    pub up: bool,
    /// The time of a round trip, in microseconds.
    pub rtt_us: u64,
    /// Events that the other node has not confirmed yet.
    pub lag_events: u64,
    /// The other node's wall clock minus ours, in microseconds.
    pub clock_offset_us: i64,
    /// Equal to `up`.
    #[serde(default)]
    pub heard: bool,
    /// The other node's program and version.
    #[serde(default)]
    pub server: String,
    /// The time of the other node's start, by its own clock.
    #[serde(default)]
    pub started: Ts,
    /// Frames in the queue to the other node.
    #[serde(default)]
    pub queued: u32,
}
