//! The columns and rows of the monitor's tables of nodes, rooms and links. The tables on the screen and those that
//! `chat-tui --monitor --once` prints both use them.

use std::borrow::Borrow;
use std::cmp::Reverse;

use chat_protocol::stats::PeerFigures;

use super::alarms::{
    COMMIT_P99_WARNING_US, CPU_WARNING, DELIVERY_P99_WARNING_US, LAG_WARNING, STORE_QUEUE_WARNING,
};
use super::cluster::{Cluster, MonitoredNode, MonitoredRoom, NODES_MAX, NodeState};
use super::format;

/// A column of a table whose rows have the type `T`.
pub struct Column<T: 'static> {
    pub title: &'static str,
    /// The width in cells. The first column also takes the space that is left.
    pub cells: usize,
    pub text: fn(&T) -> String,
    /// The column's value as a number; `None` for a column of text. Numbers are aligned at the right.
    pub value: Option<fn(&T) -> f64>,
    /// Returns whether to highlight the value as a warning.
    pub warns: fn(&T) -> bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct RoomRow {
    pub name: String,
    pub messages: u64,
    pub users: u32,
}

/// A link between two nodes, as the node `from` sees it.
#[derive(Clone, Debug, PartialEq)]
pub struct LinkRow {
    pub from: String,
    pub peer: PeerFigures,
}

impl LinkRow {
    pub fn name(&self) -> String {
        format!("{} → {}", self.from, self.peer.name)
    }
}

/// Reads a number from a node's statistics; 0 if the node has sent none.
macro_rules! figure {
    ($row:ident, $figures:ident => $value:expr) => {
        $row.figures.as_ref().map_or(0.0, |$figures| $value as f64)
    };
}

const fn never<T>(_: &T) -> bool {
    false
}

/// The columns of the table of nodes that `--once` prints.
#[rustfmt::skip]
pub const NODES: &[Column<MonitoredNode>] = &[
    Column { title: "NODE", cells: 8, text: |r| r.name.clone(), value: None, warns: never },
    Column { title: "STATE", cells: 6, text: |r| r.state.label().to_owned(), value: Some(state_rank), warns: |r| r.state != NodeState::Up },
    Column { title: "MSG/S", cells: 5, text: |r| format::rate(figure!(r, f => f.messages_per_s)), value: Some(|r| figure!(r, f => f.messages_per_s)), warns: never },
    Column { title: "DLV/S", cells: 6, text: |r| format::rate(figure!(r, f => f.deliveries_per_s)), value: Some(|r| figure!(r, f => f.deliveries_per_s)), warns: never },
    Column { title: "CPU", cells: 5, text: |r| r.cpu_percent().map_or("…".to_owned(), format::percent), value: Some(|r| r.cpu_percent().unwrap_or(0.0)), warns: |r| r.cpu_percent().is_some_and(|p| p > CPU_WARNING) },
    Column { title: "SESS", cells: 5, text: |r| format::count(figure!(r, f => f.sessions) as u64), value: Some(|r| figure!(r, f => f.sessions)), warns: never },
    Column { title: "MEM", cells: 6, text: |r| format::bytes(figure!(r, f => f.memory_bytes) as u64), value: Some(|r| figure!(r, f => f.memory_bytes)), warns: never },
    Column { title: "CMT99", cells: 6, text: |r| format::micros(figure!(r, f => f.commit_us.p99) as u64), value: Some(|r| figure!(r, f => f.commit_us.p99)), warns: |r| figure!(r, f => f.commit_us.p99) as u64 > COMMIT_P99_WARNING_US },
    Column { title: "DLV99", cells: 6, text: |r| format::micros(figure!(r, f => f.delivery_us.p99) as u64), value: Some(|r| figure!(r, f => f.delivery_us.p99)), warns: |r| figure!(r, f => f.delivery_us.p99) as u64 > DELIVERY_P99_WARNING_US },
    Column { title: "LAG", cells: 5, text: |r| format::count(lag(r)), value: Some(|r| lag(r) as f64), warns: |r| lag(r) > LAG_WARNING },
    Column { title: "QUEUE", cells: 5, text: |r| format::count(figure!(r, f => f.store_queue) as u64), value: Some(|r| figure!(r, f => f.store_queue)), warns: |r| figure!(r, f => f.store_queue) > f64::from(STORE_QUEUE_WARNING) },
    Column { title: "SLOW", cells: 5, text: |r| format::count(figure!(r, f => f.slow_readers) as u64), value: Some(|r| figure!(r, f => f.slow_readers)), warns: never },
    Column { title: "STORE", cells: 6, text: |r| format::bytes(figure!(r, f => f.store_bytes) as u64), value: Some(|r| figure!(r, f => f.store_bytes)), warns: never },
    Column { title: "GROWTH", cells: 8, text: |r| growth_text(r), value: Some(|r| r.growth_per_hour().unwrap_or(0) as f64), warns: never },
    Column { title: "ROOMS", cells: 5, text: |r| format::count(figure!(r, f => f.rooms) as u64), value: Some(|r| figure!(r, f => f.rooms)), warns: never },
    Column { title: "CMT50", cells: 6, text: |r| format::micros(figure!(r, f => f.commit_us.p50) as u64), value: Some(|r| figure!(r, f => f.commit_us.p50)), warns: never },
    Column { title: "DLV50", cells: 6, text: |r| format::micros(figure!(r, f => f.delivery_us.p50) as u64), value: Some(|r| figure!(r, f => f.delivery_us.p50)), warns: never },
    Column { title: "MERGED", cells: 6, text: |r| format::count(figure!(r, f => f.merged) as u64), value: Some(|r| figure!(r, f => f.merged)), warns: never },
    Column { title: "LATE", cells: 5, text: |r| format::count(figure!(r, f => f.late) as u64), value: Some(|r| figure!(r, f => f.late)), warns: never },
    Column { title: "REFUSED", cells: 7, text: |r| format::count(figure!(r, f => f.refused) as u64), value: Some(|r| figure!(r, f => f.refused)), warns: never },
    Column { title: "THROTTL", cells: 7, text: |r| format::count(figure!(r, f => f.throttled) as u64), value: Some(|r| figure!(r, f => f.throttled)), warns: |r| r.increase_last_minute(|s| s.throttled) > 0 },
    Column { title: "CONN", cells: 5, text: |r| format::count(figure!(r, f => f.connections) as u64), value: Some(|r| figure!(r, f => f.connections)), warns: never },
    Column { title: "UPTIME", cells: 7, text: |r| format::duration(figure!(r, f => f.uptime_s) as u64), value: Some(|r| figure!(r, f => f.uptime_s)), warns: never },
    Column { title: "EVENTS", cells: 6, text: |r| format::count(figure!(r, f => f.events) as u64), value: Some(|r| figure!(r, f => f.events)), warns: never },
    Column { title: "VERSION", cells: 12, text: |r| r.figures.as_ref().map_or_else(String::new, |f| f.server.clone()), value: None, warns: never },
];

#[rustfmt::skip]
pub const ROOMS: &[Column<RoomRow>] = &[
    Column { title: "ROOM", cells: 12, text: |r| r.name.clone(), value: None, warns: never },
    Column { title: "MSG/MIN", cells: 7, text: |r| format::count(r.messages), value: Some(|r| r.messages as f64), warns: never },
    Column { title: "USERS", cells: 6, text: |r| format::count(r.users.into()), value: Some(|r| f64::from(r.users)), warns: never },
];

#[rustfmt::skip]
pub const LINKS: &[Column<LinkRow>] = &[
    Column { title: "LINK", cells: 12, text: LinkRow::name, value: None, warns: never },
    Column { title: "STATE", cells: 6, text: |r| link_state(&r.peer).to_owned(), value: Some(|r| f64::from(u8::from(r.peer.up))), warns: |r| !r.peer.up },
    Column { title: "RTT", cells: 6, text: |r| link_text(r, format::micros(r.peer.rtt_us)), value: Some(|r| r.peer.rtt_us as f64), warns: never },
    Column { title: "LAG", cells: 5, text: |r| link_text(r, format::count(r.peer.lag_events)), value: Some(|r| r.peer.lag_events as f64), warns: |r| r.peer.up && r.peer.lag_events > LAG_WARNING },
    Column { title: "SKEW", cells: 7, text: |r| link_text(r, format::signed_micros(r.peer.clock_offset_us)), value: Some(|r| r.peer.clock_offset_us.unsigned_abs() as f64), warns: |r| r.peer.up && r.peer.clock_offset_us.unsigned_abs() > 2_000_000 },
    Column { title: "QUEUE", cells: 5, text: |r| format::count(r.peer.queued.into()), value: Some(|r| f64::from(r.peer.queued)), warns: never },
];

/// Returns a column's title as the pane shows it, without abbreviations.
pub(crate) fn title_in_words(title: &'static str) -> &'static str {
    match title {
        "MSG/MIN" => "MESSAGES/MIN",
        "RTT" => "ROUND TRIP",
        word => word,
    }
}

/// Returns `words` if the link is up. If it is down, returns a dash, because the link's last statistics are stale.
fn link_text(row: &LinkRow, words: String) -> String {
    if row.peer.up { words } else { "–".to_owned() }
}

/// Returns the nodes in the order of their names.
pub(crate) fn nodes(cluster: &Cluster) -> Vec<&MonitoredNode> {
    cluster.nodes.values().collect()
}

/// Returns the rooms, the busiest first. Rooms with equally many messages are in the order of their names.
pub(crate) fn rooms(cluster: &Cluster) -> Vec<RoomRow> {
    let row = |(name, room): (&String, &MonitoredRoom)| RoomRow {
        name: name.clone(),
        messages: room.messages,
        users: room.users,
    };
    let mut rows: Vec<RoomRow> = cluster.rooms.iter().map(row).collect();
    rows.sort_by_key(|room| Reverse(room.messages));
    rows
}

/// Returns the links of all nodes that are up, in the order of their names. A link between two such nodes has two rows,
/// one for each end.
pub(crate) fn links(cluster: &Cluster) -> Vec<LinkRow> {
    let mut rows = Vec::new();
    for node in cluster.nodes_up() {
        let peers = node.figures.iter().flat_map(|figures| &figures.peers);
        rows.extend(peers.take(NODES_MAX).map(|peer| LinkRow {
            from: node.name.clone(),
            peer: peer.clone(),
        }));
    }
    rows.sort_by_cached_key(LinkRow::name);
    rows
}

fn state_rank(node: &MonitoredNode) -> f64 {
    match node.state {
        NodeState::Down => 2.0,
        NodeState::Silent => 1.0,
        NodeState::Up => 0.0,
    }
}

fn lag(node: &MonitoredNode) -> u64 {
    node.worst_link(|peer| peer.lag_events).unwrap_or(0)
}

/// Formats how fast the node's stored data grows or shrinks, as in `+1.2M/h`.
fn growth_text(node: &MonitoredNode) -> String {
    node.growth_per_hour().map_or("…".to_owned(), |grown| {
        let sign = if grown < 0 { "-" } else { "+" };
        format!("{sign}{}/h", format::bytes(grown.unsigned_abs()))
    })
}

pub fn link_state(peer: &PeerFigures) -> &'static str {
    if peer.up { "up" } else { "down" }
}

/// The order of a table.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Sort {
    pub column: usize,
    pub reversed: bool,
}

impl Sort {
    pub fn step(&mut self, columns: usize) {
        self.column = (self.column + 1) % columns.max(1);
        self.reversed = false;
    }
}

pub fn room_rows(cluster: &Cluster, by: Sort) -> Vec<RoomRow> {
    sorted(rooms(cluster), ROOMS, by)
}

pub fn link_rows(cluster: &Cluster, by: Sort) -> Vec<LinkRow> {
    sorted(links(cluster), LINKS, by)
}

/// Sorts texts in ascending and numbers in descending order, or the other way round with `reversed`. The first
/// column breaks ties.
pub(crate) fn sorted<T, R: Borrow<T>>(mut rows: Vec<R>, columns: &[Column<T>], by: Sort) -> Vec<R> {
    if let Some(column) = columns.get(by.column) {
        rows.sort_by(|a, b| {
            let a: &T = a.borrow();
            let b: &T = b.borrow();
            let order = match column.value {
                Some(value) => value(b).total_cmp(&value(a)),
                None => (column.text)(a).cmp(&(column.text)(b)),
            };
            let order = if by.reversed { order.reverse() } else { order };
            order.then_with(|| (columns[0].text)(a).cmp(&(columns[0].text)(b)))
        });
    }
    rows
}
