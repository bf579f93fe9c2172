//! The chat's health as a node has judged it. With a node that is too old for that, the client judges by the statistics.

use std::borrow::Cow;

use chat_client::fitness_text::unfit_state;
use chat_protocol::Ts;
use chat_protocol::health::{
    Alarm, AlarmKind, AlarmLevel, Health, LoadSample, RecentLoad, released,
};
use chat_protocol::stats::{NodeInfo, Stats};

use super::super::events::{ClusterEventKind, record};
use super::{Cluster, MonitoredNode, NodeState};

impl Cluster {
    pub(crate) fn health(&self) -> Cow<'_, Health> {
        match &self.judged {
            Some(health) => Cow::Borrowed(health),
            None => Cow::Owned(self.judge_by_stats()),
        }
    }

    /// Returns the state of a node in words. One that runs is `up` only if it is fit too.
    pub(crate) fn state_label(&self, node: &MonitoredNode) -> &'static str {
        let health = self.health();
        let own = health.alarms.iter().filter(|alarm| alarm.node == node.name);
        let unfit = unfit_state(&Vec::from_iter(own.map(|alarm| alarm.kind)));
        unfit
            .filter(|_| node.state != NodeState::Down)
            .unwrap_or(node.state.label())
    }

    /// Takes the answer to `health`; `None` if the node is too old.
    pub(super) fn take_health(&mut self, now: Ts, health: Option<Health>) {
        self.judged = health;
        self.record_alarms(now);
    }

    /// Begins the events with those that the node remembers. Call it with the first answer to `health`. The client may
    /// have seen a node go that the answering one has not judged yet.
    pub(crate) fn begin_events(&mut self, now: Ts, health: &Health) {
        let own = std::mem::take(&mut self.events);
        for event in &health.events {
            let text = event.text.clone();
            let what = if event.is_over {
                ClusterEventKind::Over(text)
            } else {
                ClusterEventKind::Alarm(text)
            };
            let at = Ts(event
                .at
                .0
                .saturating_add(now.0.saturating_sub(health.time.0)));
            record(&mut self.events, at, &event.node, what);
        }
        let is_told = |node: &str| {
            let last = health.events.iter().rfind(|event| event.node == node);
            last.is_some_and(|event| !event.is_over)
        };
        for event in own
            .into_iter()
            .filter(|event| event.what == ClusterEventKind::Lost && !is_told(&event.node))
        {
            record(&mut self.events, event.at, &event.node, event.what);
        }
        self.recorded_alarms = worth_an_event(health);
    }

    /// Puts a node's own samples before those that the client has. `time` is the node's.
    pub(crate) fn begin_samples(&mut self, now: Ts, node: &str, time: Ts, samples: &[LoadSample]) {
        if let Some(node) = self.nodes.get_mut(node) {
            node.prepend(samples, now.0.saturating_sub(time.0));
        }
    }

    /// Records the alarms that have begun and ended since the last call.
    pub(super) fn record_alarms(&mut self, now: Ts) {
        let present = worth_an_event(&self.health());
        let before = std::mem::replace(&mut self.recorded_alarms, present.clone());
        let lacks = |list: &[Alarm], alarm: &Alarm| {
            let mut others = list.iter();
            others.all(|other| (other.key(), &other.node) != (alarm.key(), &alarm.node))
        };
        for alarm in present.iter().filter(|alarm| lacks(&before, alarm)) {
            let what = ClusterEventKind::Alarm(alarm.text.clone());
            record(&mut self.events, now, &alarm.node, what);
        }
        for alarm in before.iter().filter(|alarm| lacks(&present, alarm)) {
            // The alarm of a node that says nothing is not over.
            let node = self.nodes.get(&alarm.node);
            if node.is_none_or(|node| node.state == NodeState::Up) {
                let what = ClusterEventKind::Over(alarm.text.clone());
                record(&mut self.events, now, &alarm.node, what);
            } else {
                self.recorded_alarms.push(alarm.clone());
            }
        }
    }

    fn judge_by_stats(&self) -> Health {
        let now = self.known_at().unwrap_or_default();
        let info = |node: &MonitoredNode| NodeInfo {
            name: node.name.clone(),
            address: node.address.clone(),
            up: node.state != NodeState::Down,
            rtt_us: None,
            down_s: u64::try_from(now.0.saturating_sub(node.since.0) / 1_000_000).ok(),
        };
        let stats = Stats {
            nodes: self.nodes.values().map(info).collect(),
            figures: Vec::from_iter(self.nodes_up().filter_map(|node| node.figures.clone())),
            ..Stats::default()
        };
        let load = |node: &MonitoredNode| RecentLoad {
            cpu_percent: node.cpu_percent(),
            throttled: node.increase_last_minute(|sample| sample.throttled),
            faults: node.increase_last_minute(|sample| sample.faults),
        };
        released::health(
            &stats,
            |name| self.nodes.get(name).map(load).unwrap_or_default(),
            now,
        )
    }
}

/// A node that is down has the events `Lost` and `Back`.
fn worth_an_event(health: &Health) -> Vec<Alarm> {
    let is_worth =
        |alarm: &&Alarm| alarm.level == AlarmLevel::Alarm && alarm.kind != AlarmKind::NodeDown;
    health.alarms.iter().filter(is_worth).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_loss_that_the_client_saw_first_stays_among_the_events() {
        let mut cluster = Cluster::default();
        for node in ["n1", "n3"] {
            record(&mut cluster.events, Ts(1), node, ClusterEventKind::Lost);
        }
        let health = r#"{"time":2,"alarms":[],"nodes":[],"bridges":[],
            "events":[{"at":0,"node":"n3","level":"alarm","text":"down","is_over":false}]}"#;
        cluster.begin_events(Ts(2), &serde_json::from_str(health).unwrap());
        let told = cluster
            .events
            .iter()
            .map(|it| format!("{} {}", it.node, it.what.text()));
        assert_eq!(Vec::from_iter(told), ["n3 alarm: down", "n1 lost"]);
    }
}
