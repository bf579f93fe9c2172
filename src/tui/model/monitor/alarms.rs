//! The alarms that the monitor shows: those of the chat's health, and what only the client can know.

use chat_protocol::health::{self, AlarmKind, AlarmLevel};
pub use chat_protocol::health::{
    COMMIT_P99_WARNING_US, CPU_WARNING, DELIVERY_P99_WARNING_US, LAG_WARNING, STORE_QUEUE_WARNING,
};

use super::cluster::{Cluster, NodeState};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// Something does not work.
    Error,
    /// Something works, but may soon fail.
    Warning,
}

impl Level {
    pub fn label(self) -> &'static str {
        match self {
            Level::Error => "ALARM",
            Level::Warning => "WARNING",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Alarm {
    pub level: Level,
    pub node: String,
    /// The alarm's text.
    pub words: String,
}

/// Returns all current alarms, the worst first.
pub fn alarms(cluster: &Cluster) -> Vec<Alarm> {
    let without_advice = with_advice(cluster).into_iter().filter_map(|alarm| {
        let level = match alarm.level {
            AlarmLevel::Alarm => Level::Error,
            AlarmLevel::Warning => Level::Warning,
            AlarmLevel::Advice => return None,
        };
        let node = alarm.node;
        let words = alarm.text;
        Some(Alarm { level, node, words })
    });
    without_advice.collect()
}

/// Returns the alarms, warnings and advice, the worst first.
pub(crate) fn with_advice(cluster: &Cluster) -> Vec<health::Alarm> {
    let mut all = Vec::from_iter(cluster.outage_at.map(|_| {
        let text = "does not answer, and no other node can be reached from here";
        let alarm = health::Alarm::new(AlarmKind::NodeDown, text).at(&cluster.asked);
        alarm.with_fix("systemctl status chat-node     # on its machine")
    }));
    all.extend(cluster.health().alarms.iter().cloned());
    // Forgetting a node needs a running one, and is no remedy for an outage of all.
    if cluster.outage_at.is_some() || cluster.nodes_up().next().is_none() {
        for alarm in &mut all {
            alarm.fix = Vec::from_iter(alarm.fix.lines().filter(|line| !line.contains("forget")))
                .join("\n");
        }
    }
    let silent = cluster
        .nodes
        .values()
        .filter(|node| node.state == NodeState::Silent);
    all.extend(silent.map(|node| {
        let text = "sends no statistics within a second";
        health::Alarm::new(AlarmKind::SlowDeliveries, text).at(&node.name)
    }));
    all.sort_by_key(|alarm| alarm.level);
    all
}
