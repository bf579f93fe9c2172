//! The statistics that the nodes reported, and their history over the last minutes.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use chat_protocol::Ts;
use chat_protocol::extra_figures::ExtraFigures;
use chat_protocol::health::{Alarm, Health, LoadSample};
use chat_protocol::stats::{NodeFigures, NodeInfo, Stats};

use super::events::{ClusterEvent, ClusterEventKind, record, record_caught_up};

mod health;
mod monitored_node;

pub use self::monitored_node::{MonitoredNode, NodeState, Sample};

/// Maximum number of samples in the history of each statistic: five minutes, with one sample a second.
pub const SAMPLES_MAX: usize = 300;

/// Maximum number of nodes that are shown.
pub const NODES_MAX: usize = 64;

/// Maximum number of rooms that are shown.
const ROOMS_MAX: usize = 200;

/// If no statistics have arrived for this long, the client deletes the older samples before it adds new ones, because
/// the charts cannot show a gap.
const HISTORY_GAP: Duration = Duration::from_secs(90);

/// For this many seconds after its start, the reporting node may not have discovered all other nodes. During that time,
/// the monitor does not treat a node that is missing from the statistics as gone.
const NEWLY_STARTED_S: u64 = 10;

/// The state of all nodes, as far as the client knows it from the statistics that one of them sends every second.
#[derive(Clone, Debug, Default)]
pub struct Cluster {
    /// The node that sent the latest statistics, which cover all nodes.
    pub asked: String,
    /// When the latest statistics arrived. After a long gap, the client deletes the older samples.
    pub at: Option<Ts>,
    pub nodes: BTreeMap<String, MonitoredNode>,
    /// The recent events of the nodes, such as restarts and new alarms. The newest one comes last.
    pub events: VecDeque<ClusterEvent>,
    /// The statistics of all nodes together, one entry for each update.
    pub totals: VecDeque<Totals>,
    /// The rooms with the most messages in the last minute, keyed by name.
    pub rooms: BTreeMap<String, MonitoredRoom>,
    /// The figures about files and notifications. The client asks for them only while it shows the details of a node.
    pub(crate) extra: Vec<ExtraFigures>,
    /// The last answer to `health`; `None` before the first one, and while no node can be reached.
    pub(crate) judged: Option<Health>,
    /// The alarms that have an event for their beginning, and none for their end.
    recorded_alarms: Vec<Alarm>,
    /// The nodes that were asked for their earlier samples.
    pub(crate) asked_for_samples: BTreeSet<String>,
    /// Nodes that were down and have returned, but have not yet exchanged all missed messages and changes with the
    /// other nodes.
    pub(super) catching_up: BTreeSet<String>,
    /// The addresses that have not answered since the client last tried all nodes.
    unreachable: Vec<String>,
    /// When the client last tried all nodes in vain; `None` if statistics have arrived since.
    pub(crate) outage_at: Option<Ts>,
}

/// The statistics of all nodes together at one moment. Every node stores each message, so the total message rate is the
/// highest rate of any node. But each client gets its messages from only one node, so the total delivery rate is the
/// sum of all nodes' rates.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Totals {
    pub messages_per_s: f64,
    pub deliveries_per_s: f64,
    pub sessions: u32,
}

/// A room. `messages` and `users` are the highest numbers that any node reports for it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MonitoredRoom {
    pub messages: u64,
    pub users: u32,
    /// The number of messages in the last minute, for each node.
    pub by_node: BTreeMap<String, u64>,
    /// The history of the room's messages per minute, with one sample for each recent update.
    pub samples: VecDeque<u64>,
}

impl Cluster {
    /// Applies new statistics, which one node sends for all nodes.
    pub fn update(&mut self, now: Ts, stats: Stats) {
        let first = self.at.is_none();
        self.clear_after_gap(now);
        let moved = (!first && self.asked != stats.node).then(|| self.asked.clone());
        if let Some(from) = moved {
            let to = stats.node.clone();
            record(&mut self.events, now, &to, ClusterEventKind::Moved { from });
        }
        let newly_started = stats.uptime_s < NEWLY_STARTED_S;
        let mut figures: BTreeMap<String, NodeFigures> = stats
            .figures
            .into_iter()
            .map(|figures| (figures.node.clone(), figures))
            .collect();
        self.update_rooms(&figures);
        let listed = unique_by_name(stats.nodes);
        for info in listed.values() {
            let figures = figures.remove(&info.name);
            self.update_node(now, first, info, figures);
        }
        self.update_unlisted(now, newly_started, &listed);
        self.record_totals();
        record_caught_up(self, now);
        self.asked = stats.node;
        self.at = Some(now);
        self.unreachable.clear();
        self.outage_at = None;
        self.record_alarms(now);
    }

    /// Returns when the client last learned something about the nodes.
    pub(crate) fn known_at(&self) -> Option<Ts> {
        self.outage_at.or(self.at)
    }

    /// Clears the history if no update has come for a long time, because the pane was closed or the connection was
    /// lost. Otherwise the charts would show the new samples as if they directly followed the old ones.
    fn clear_after_gap(&mut self, now: Ts) {
        let passed = now.checked_since(self.at.unwrap_or(now));
        if passed.is_some_and(|passed| passed <= HISTORY_GAP) {
            return;
        }
        self.totals.clear();
        self.asked_for_samples.clear();
        for room in self.rooms.values_mut() {
            room.samples.clear();
        }
        for node in self.nodes.values_mut() {
            node.samples.clear();
        }
    }

    fn update_node(&mut self, now: Ts, first: bool, info: &NodeInfo, figures: Option<NodeFigures>) {
        let state = match (info.up, &figures) {
            (true, Some(_)) => NodeState::Up,
            (true, None) => NodeState::Silent,
            (false, _) => NodeState::Down,
        };
        if !self.nodes.contains_key(&info.name) && self.nodes.len() >= NODES_MAX {
            return;
        }
        let down = Duration::from_secs(info.down_s.unwrap_or(0));
        let since = (now - down).max(Ts(0));
        let before = self.nodes.get(&info.name);
        let happenings =
            super::events::detect_changes(now, first, before, info, state, figures.as_ref());
        for what in happenings {
            match what {
                ClusterEventKind::Back { .. } => self.catching_up.insert(info.name.clone()),
                ClusterEventKind::Lost => self.catching_up.remove(&info.name),
                _ => false,
            };
            let is_old = first && matches!(what, ClusterEventKind::Lost);
            let at = if is_old { since } else { now };
            record(&mut self.events, at, &info.name, what);
        }
        let node = self
            .nodes
            .entry(info.name.clone())
            .or_insert_with(|| MonitoredNode {
                name: info.name.clone(),
                address: String::new(),
                state,
                since,
                figures: None,
                samples: VecDeque::new(),
            });
        node.address.clone_from(&info.address);
        if node.state != state {
            node.state = state;
            node.since = since;
        }
        if let Some(figures) = figures {
            node.add_sample(LoadSample::of(&figures, now));
            node.figures = Some(figures);
        }
    }

    /// Handles nodes that are missing from the latest update. A node can be missing for three reasons: it was shut down
    /// normally; it is forgotten; or the reporting node has just started and has
    /// not discovered it yet.
    fn update_unlisted(
        &mut self,
        now: Ts,
        newly_started: bool,
        listed: &BTreeMap<String, NodeInfo>,
    ) {
        let mut left = Vec::new();
        for (name, node) in &mut self.nodes {
            if listed.contains_key(name) {
                continue;
            }
            match node.state {
                NodeState::Down => left.push((name.clone(), ClusterEventKind::Forgotten)),
                NodeState::Up if newly_started => {
                    node.state = NodeState::Silent;
                    node.since = now;
                }
                NodeState::Silent if newly_started => {}
                NodeState::Up | NodeState::Silent => {
                    left.push((name.clone(), ClusterEventKind::Left))
                }
            }
        }
        for (name, what) in left {
            self.nodes.remove(&name);
            record(&mut self.events, now, &name, what);
        }
    }

    fn update_rooms(&mut self, figures: &BTreeMap<String, NodeFigures>) {
        let mut now: BTreeMap<String, MonitoredRoom> = BTreeMap::new();
        for (name, node) in figures {
            for room in &node.top_rooms {
                if !now.contains_key(&room.room) && now.len() >= ROOMS_MAX {
                    continue;
                }
                let watched = now.entry(room.room.clone()).or_default();
                watched.messages = watched.messages.max(room.messages);
                watched.users = watched.users.max(room.users);
                watched.by_node.insert(name.clone(), room.messages);
            }
        }
        for (name, room) in &mut now {
            if let Some(before) = self.rooms.remove(name) {
                room.samples = before.samples;
            }
            push_sample(&mut room.samples, room.messages);
        }
        self.rooms = now;
    }

    fn record_totals(&mut self) {
        let mut totals = Totals::default();
        for figures in self.nodes_up().filter_map(|node| node.figures.as_ref()) {
            totals.messages_per_s = totals.messages_per_s.max(figures.messages_per_s);
            totals.deliveries_per_s += figures.deliveries_per_s;
            totals.sessions = totals.sessions.saturating_add(figures.sessions);
        }
        push_sample(&mut self.totals, totals);
    }

    /// Returns the nodes whose statistics were in the last update.
    pub fn nodes_up(&self) -> impl Iterator<Item = &MonitoredNode> {
        self.nodes
            .values()
            .filter(|node| node.state == NodeState::Up)
    }

    pub fn nodes_down(&self) -> impl Iterator<Item = &MonitoredNode> {
        self.nodes
            .values()
            .filter(|node| node.state == NodeState::Down)
    }

    /// Records that the client could not connect to `address`. The client pauses for `retry_in` once it has tried all
    /// nodes. No node is left then to report the others, so none counts as up. Returns whether that is the case.
    pub fn attempt_failed(&mut self, now: Ts, address: String, retry_in: Duration) -> bool {
        self.unreachable.push(address);
        if retry_in.is_zero() {
            return false;
        }
        let unreachable = std::mem::take(&mut self.unreachable);
        for node in self.nodes.values_mut() {
            // The client may not have tried a node on another machine, and then knows nothing about it.
            let was_tried = node.name == self.asked || unreachable.contains(&node.address);
            match node.state {
                NodeState::Up | NodeState::Silent if was_tried => {
                    node.state = NodeState::Down;
                    node.since = now;
                    self.catching_up.remove(&node.name);
                    record(&mut self.events, now, &node.name, ClusterEventKind::Lost);
                }
                NodeState::Up => {
                    node.state = NodeState::Silent;
                    node.since = now;
                }
                NodeState::Silent | NodeState::Down => {}
            }
        }
        self.rooms.clear();
        self.judged = None;
        self.outage_at = self.at.map(|_| now);
        self.outage_at.is_some()
    }
}

/// Deduplicates nodes by name, preferring a node that is up, because the monitor tells nodes apart by their names. If
/// several nodes have the same name, an alarm says so.
fn unique_by_name(nodes: Vec<NodeInfo>) -> BTreeMap<String, NodeInfo> {
    let mut named: BTreeMap<String, NodeInfo> = BTreeMap::new();
    for node in nodes {
        let known = named.get(&node.name);
        if known.is_none_or(|known| !known.up) {
            named.insert(node.name.clone(), node);
        }
    }
    named
}

fn push_sample<T>(samples: &mut VecDeque<T>, sample: T) {
    if samples.len() >= SAMPLES_MAX {
        samples.pop_front();
    }
    samples.push_back(sample);
}
