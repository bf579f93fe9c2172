//! The chat's health as a node has judged it. Without such a verdict, the client knows only which nodes are down.

use std::borrow::Cow;

use chat_client::fitness_text::unfit_state;
use chat_protocol::Ts;
use chat_protocol::health::{
    Absence, Alarm, AlarmKind, AlarmLevel, Health, LoadSample, Member, Presence, judge,
};

use super::super::events::{ClusterEventKind, record};
use super::{Cluster, MonitoredNode, NodeState};

impl Cluster {
    pub(crate) fn health(&self) -> Cow<'_, Health> {
        match &self.judged {
            Some(health) => Cow::Borrowed(health),
            None => Cow::Owned(self.judge_by_presence()),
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

    /// Takes the answer to `health`.
    pub fn set_health(&mut self, now: Ts, health: Health) {
        self.judged = Some(health);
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
            let at = event.at.shifted(now.offset_us(health.time));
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
            node.prepend(samples, now.offset_us(time));
        }
    }

    /// Records the alarms that have begun and ended since the last call.
    pub(super) fn record_alarms(&mut self, now: Ts) {
        let Some(present) = self.judged.as_ref().map(worth_an_event) else {
            return;
        };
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

    fn judge_by_presence(&self) -> Health {
        let member = |node: &MonitoredNode| {
            let is_down = node.state == NodeState::Down;
            let member = Member {
                name: node.name.clone(),
                address: node.address.clone(),
                started: node.since,
                absence: is_down.then_some(Absence {
                    since: node.since,
                    is_planned: false,
                }),
                ..Member::default()
            };
            (
                member,
                if is_down {
                    Presence::Down
                } else {
                    Presence::Up
                },
            )
        };
        let members = Vec::from_iter(self.nodes.values().map(member));
        judge(&members, &[], self.known_at().unwrap_or_default())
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
