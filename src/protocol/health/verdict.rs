//! The chat's health, as an administrator sees it.

use serde::{Deserialize, Serialize};

use super::alarm::{Alarm, AlarmLevel};
use super::backlog::Backlog;
use super::units::duration;
use crate::Ts;
use crate::files::ByteSize;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Health {
    /// The time of the node that has judged.
    pub time: Ts,
    /// The most urgent first.
    pub alarms: Vec<Alarm>,
    pub nodes: Vec<NodeStatus>,
    pub bridges: Vec<BridgeStatus>,
    /// The oldest first.
    pub events: Vec<HealthEvent>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum Presence {
    #[default]
    Up,
    /// It was shut down normally, and has a little time to come back.
    Stopped,
    /// It is not linked, but has had no time for that yet.
    Awaited,
    Down,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct NodeStatus {
    pub name: String,
    /// The host name of its machine; empty if its version does not tell.
    pub host: String,
    pub state: Presence,
    /// When it started, or since when it is not up.
    pub since: Ts,
    /// Where other nodes connect.
    pub peer_address: String,
    /// Its program and version; absent if the judging node has no report from it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub server: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub free_bytes: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub disk_bytes: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub last_backup: Option<Ts>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub backlog: Option<Backlog>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct BridgeStatus {
    pub name: String,
    pub host: String,
    pub state: Presence,
    pub since: Ts,
    /// The node with which it is linked, or was last.
    pub node: String,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub own_origin: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub certificate_expires: Option<Ts>,
    /// Such as `SSH`.
    pub entrances: Vec<String>,
}

/// An alarm has begun or ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct HealthEvent {
    pub at: Ts,
    pub node: String,
    pub level: AlarmLevel,
    pub text: String,
    pub is_over: bool,
}

impl Presence {
    pub fn name(self) -> &'static str {
        match self {
            Presence::Up => "up",
            Presence::Stopped => "stopped",
            Presence::Awaited => "awaited",
            Presence::Down => "down",
        }
    }
}

impl Health {
    /// Returns the health as lines for people to read. They are not sanitized.
    pub fn lines(&self, time: impl Fn(Ts) -> String) -> Vec<String> {
        let is_well = self
            .alarms
            .iter()
            .all(|alarm| alarm.level == AlarmLevel::Advice);
        let mut lines = Vec::from_iter(is_well.then(|| "all is well".to_owned()));
        for alarm in &self.alarms {
            let level = alarm.level.name();
            let since = time(alarm.since);
            lines.push(format!("{level} since {since}: {}", alarm.line()));
            lines.extend(alarm.fix.lines().map(|fix| format!("  → {fix}")));
        }
        for node in &self.nodes {
            let mut parts = vec![format!("node {} is {}", node.name, node.state.name())];
            let missing = node.backlog.and_then(|backlog| backlog.overdue());
            parts.extend(missing.map(|missing| format!("still lacks {missing}")));
            parts.extend(
                node.free_bytes
                    .map(|free| format!("{} free", ByteSize(free))),
            );
            parts.extend(node.last_backup.map(|at| format!("backup of {}", time(at))));
            lines.push(parts.join(", "));
        }
        for bridge in &self.bridges {
            let mut parts = vec![format!("bridge {} is {}", bridge.name, bridge.state.name())];
            let expiry = |at| format!("certificate until {}", time(at));
            parts.extend(bridge.certificate_expires.map(expiry));
            lines.push(parts.join(", "));
        }
        lines
    }
}

/// Returns the time from `since` to `now` in words.
pub(super) fn lasted(since: Ts, now: Ts) -> String {
    duration(now.since(since).as_secs())
}
