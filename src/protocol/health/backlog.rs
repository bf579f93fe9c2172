//! How far a node is behind the nodes that it reaches.

use serde::{Deserialize, Serialize};

use super::verdict::{Health, Presence};

/// A node that keeps up is a few seconds behind, because the others announce their data every two seconds.
const USUAL_LAG_MS: u64 = 15_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Backlog {
    /// The node has all that the others had announced this long ago, and the files of the messages that it had then.
    /// `None` if it has not caught up with one of them yet.
    pub lag_ms: Option<u64>,
    pub events: u64,
    pub facts: u64,
    /// Changes of read markers, saved messages and other soft state. Some of them may have been overwritten since.
    pub personal: u64,
    pub files: u64,
    /// Further events, which only nodes had that are out of reach now.
    pub unavailable_events: u64,
    /// Further files, which none of the others has.
    pub unavailable_files: u64,
    /// True if nothing of the backlog has arrived for minutes.
    pub is_stuck: bool,
}

impl Backlog {
    /// Returns a list such as "3 messages, 1 file"; `None` if the node knows of nothing that it could fetch.
    pub fn missing(&self) -> Option<String> {
        list(&[
            (self.events, "message"),
            (self.facts, "account change"),
            (self.personal, "personal change"),
            (self.files, "file"),
        ])
    }

    /// The same for the data that no node in reach has.
    pub fn unavailable(&self) -> Option<String> {
        list(&[
            (self.unavailable_events, "message"),
            (self.unavailable_files, "file"),
        ])
    }

    /// Like [`Backlog::missing`], but `None` if the node lacks only the data of the last seconds.
    pub fn overdue(&self) -> Option<String> {
        self.missing()
            .filter(|_| self.lag_ms.is_none_or(|lag| lag > USUAL_LAG_MS))
    }
}

fn list(counts: &[(u64, &str)]) -> Option<String> {
    let parts = counts.iter().filter_map(|(count, noun)| match count {
        0 => None,
        1 => Some(format!("1 {noun}")),
        _ => Some(format!("{count} {noun}s")),
    });
    parts.reduce(|all, part| format!("{all}, {part}"))
}

impl Health {
    /// Returns why a copy of this node's data may lack something. The text is not sanitized.
    pub fn why_incomplete(&self, node: &str) -> Option<String> {
        let absent = self
            .nodes
            .iter()
            .filter(|status| status.state != Presence::Up);
        let absent = Vec::from_iter(absent.map(|status| status.name.as_str()));
        let own = self.nodes.iter().find(|status| status.name == node)?;
        let has_lost_source = own
            .backlog
            .is_some_and(|backlog| backlog.unavailable_events > 0);
        if 2 * absent.len() >= self.nodes.len() || (has_lost_source && !absent.is_empty()) {
            return Some(format!("{node} does not reach {}", absent.join(", ")));
        }
        let mut alarms = self.alarms.iter().filter(|alarm| alarm.node == node);
        if alarms
            .any(|alarm| alarm.kind.is_waiting() || alarm.kind == super::AlarmKind::ServesBackup)
        {
            return Some(format!("{node} has not heard from the other nodes yet"));
        }
        Some(format!("{node} still lacks {}", own.backlog?.overdue()?))
    }
}
