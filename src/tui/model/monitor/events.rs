//! Events of the nodes, such as a restart or a new alarm. The client finds them by comparing the nodes' statistics with
//! the previous ones.

use std::collections::VecDeque;

use chat_protocol::Ts;
use chat_protocol::stats::{NodeFigures, NodeInfo, PeerFigures};

use super::cluster::{Cluster, MonitoredNode, NodeState};
use super::format;

/// Maximum number of events that are kept.
pub const EVENTS_MAX: usize = 500;

/// A node that was down has caught up once no node lags behind another by more than this many messages and changes. The
/// limit is not zero, because a busy cluster always has some messages in transit.
const CAUGHT_UP_LAG_MAX: u64 = 64;

/// An entry in the monitoring pane's list of events.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterEvent {
    /// The number of the event, counted from 1. The JSON output uses the number to print only new events. The timestamp
    /// `at` would be unreliable for that, because the system clock can be set back.
    pub number: u64,
    pub at: Ts,
    pub node: String,
    pub what: ClusterEventKind,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClusterEventKind {
    Joined,
    Lost,
    /// The node returned after being down for this many seconds.
    Back {
        after_s: u64,
    },
    /// The node was down, and has now exchanged the missed messages and changes with the other nodes.
    CaughtUp,
    /// The node was shut down normally.
    Left,
    /// The node was down for so long that the other nodes no longer list it.
    Forgotten,
    /// The node restarted before any other node noticed that it was down.
    Restarted,
    Version {
        from: String,
        to: String,
    },
    Alarm(String),
    /// The alarm with this text has ended.
    Over(String),
    /// This node has become the client's source of the cluster's statistics. The field `from` names the previous
    /// source.
    Moved {
        from: String,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Severity {
    Good,
    Neutral,
    Wrong,
}

impl ClusterEventKind {
    pub fn severity(&self) -> Severity {
        match self {
            ClusterEventKind::Joined
            | ClusterEventKind::Back { .. }
            | ClusterEventKind::CaughtUp => Severity::Good,
            ClusterEventKind::Lost | ClusterEventKind::Forgotten | ClusterEventKind::Alarm(_) => {
                Severity::Wrong
            }
            ClusterEventKind::Over(_) => Severity::Good,
            ClusterEventKind::Left
            | ClusterEventKind::Restarted
            | ClusterEventKind::Version { .. }
            | ClusterEventKind::Moved { .. } => Severity::Neutral,
        }
    }

    /// Describes the event. The text may contain strings from nodes, so the caller must sanitize it before showing it
    /// on a terminal.
    pub fn text(&self) -> String {
        match self {
            ClusterEventKind::Joined => "joined".to_owned(),
            ClusterEventKind::Lost => "lost".to_owned(),
            ClusterEventKind::Back { after_s } => {
                format!("back after {}", format::duration(*after_s))
            }
            ClusterEventKind::CaughtUp => "has caught up".to_owned(),
            ClusterEventKind::Left => "was shut down normally".to_owned(),
            ClusterEventKind::Forgotten => {
                "is still down, and the nodes no longer list it".to_owned()
            }
            ClusterEventKind::Restarted => "was started again".to_owned(),
            ClusterEventKind::Version { from, to } => format!("runs {to} now, before {from}"),
            ClusterEventKind::Alarm(alarm) => format!("alarm: {alarm}"),
            ClusterEventKind::Over(alarm) => format!("over: {alarm}"),
            ClusterEventKind::Moved { from } => {
                format!("reports the statistics now, instead of {from}")
            }
        }
    }
}

pub(super) fn record(
    events: &mut VecDeque<ClusterEvent>,
    at: Ts,
    node: &str,
    what: ClusterEventKind,
) {
    if events.len() >= EVENTS_MAX {
        events.pop_front();
    }
    let number = events.back().map_or(1, |last| last.number + 1);
    let node = node.to_owned();
    events.push_back(ClusterEvent {
        number,
        at,
        node,
        what,
    });
}

/// Compares a node with its state in the previous update, and returns what has happened since, such as a restart.
pub(super) fn detect_changes(
    now: Ts,
    first: bool,
    before: Option<&MonitoredNode>,
    info: &NodeInfo,
    state: NodeState,
    figures: Option<&NodeFigures>,
) -> Vec<ClusterEventKind> {
    let mut all = Vec::new();
    match (before.map(|before| before.state), state) {
        (None, NodeState::Up | NodeState::Silent) if !first => all.push(ClusterEventKind::Joined),
        (None | Some(NodeState::Up | NodeState::Silent), NodeState::Down) => {
            all.push(ClusterEventKind::Lost);
        }
        (Some(NodeState::Down), NodeState::Up | NodeState::Silent) => {
            let since = before.map_or(now, |before| before.since);
            let after_s = now.since(since).as_secs();
            all.push(ClusterEventKind::Back { after_s });
        }
        (None | Some(_), _) => {}
    }
    let Some(figures) = figures else { return all };
    let last = before.and_then(|before| before.figures.as_ref());
    if let Some(last) = last {
        let known_gone = matches!(all.first(), Some(ClusterEventKind::Back { .. }));
        if figures.uptime_s < last.uptime_s && !known_gone && info.up {
            all.push(ClusterEventKind::Restarted);
        }
        if figures.server != last.server && !last.server.is_empty() {
            let from = last.server.clone();
            let to = figures.server.clone();
            all.push(ClusterEventKind::Version { from, to });
        }
    }
    all
}

/// Records a `CaughtUp` event for each node that has returned, once no node lags behind another by more than
/// `CAUGHT_UP_LAG_MAX` messages and changes.
pub(super) fn record_caught_up(cluster: &mut Cluster, now: Ts) {
    let lacks = |peer: &PeerFigures| {
        let is_there = cluster.nodes_up().any(|node| node.name == peer.name);
        is_there && (!peer.up || peer.lag_events > CAUGHT_UP_LAG_MAX)
    };
    let lack = cluster
        .nodes_up()
        .filter_map(|node| node.figures.as_ref())
        .any(|figures| figures.peers.iter().any(lacks));
    if lack {
        return;
    }
    // The lag of a node that has sent no statistics yet was not counted above.
    let is_up = |name: &String| {
        cluster
            .nodes
            .get(name)
            .is_some_and(|node| node.state == NodeState::Up)
    };
    for node in cluster.catching_up.extract_if(.., is_up) {
        record(&mut cluster.events, now, &node, ClusterEventKind::CaughtUp);
    }
}
