//! Finds problems of the cluster that need a person's attention.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::time::{SteadyTime, micros};

use super::known_nodes::KnownNodes;

/// Difference between two nodes' clocks that raises an alarm.
pub(super) const CLOCK_OFFSET_ALARM: Duration = crate::clock::AGREEMENT;

/// Refused connections per minute that raise an alarm. A node that keeps dialing with a wrong secret exceeds this rate;
/// a node that only restarts does not.
pub(super) const REFUSED_ALARM: u64 = 20;

/// Maximum number of duplicate node names for which the node logs a warning.
const REPORTED_NAMES_MAX: usize = 16;

/// Counts the refused connections of this minute and of the one before. Many of them raise an alarm.
#[derive(Debug, Default)]
pub(super) struct RefusalRate {
    /// The number of refused connections since the node's start.
    pub(super) total: u64,
    /// The value of `total` when this minute began.
    total_before: u64,
    began: SteadyTime,
    last_minute: u64,
}

impl RefusalRate {
    pub(super) fn refresh(&mut self, now: SteadyTime) {
        const MINUTE: Duration = Duration::from_secs(60);
        if now >= self.began + MINUTE {
            self.last_minute = self.total - self.total_before;
            self.total_before = self.total;
            self.began = now;
        }
    }

    fn per_minute(&self) -> u64 {
        self.last_minute.max(self.total - self.total_before)
    }
}

impl KnownNodes {
    pub fn alarms(&self) -> Vec<Alarm> {
        let mut alarms = Vec::new();
        if self.log_rolled_back {
            let text = "another node held more of this node's log than it did itself: its data folder was \
                        set back to an earlier state; it continues under a new origin";
            alarms.push(Alarm::new(AlarmKind::LogRolledBack, text));
        }
        for (node, origin) in &self.diverged {
            let text = format!(
                "the log of {origin} is not the same here and on {node}: one of the two databases is corrupt; stop the node with the wrong copy, move its data folder away, and start it again"
            );
            alarms.push(Alarm::new(AlarmKind::LogsDiffer, text).about(origin.as_str()));
        }
        let refused = self.refusal_rate.per_minute();
        if refused >= REFUSED_ALARM {
            let text = format!(
                "{refused} connections to the peer port were rejected in a minute: they come from a node with a different secret, or from another program"
            );
            alarms.push(Alarm::new(AlarmKind::OtherSecret, text));
        }
        for (name, places) in self.duplicate_names() {
            let text = duplicate_name_alarm(name, &places);
            alarms.push(Alarm::new(AlarmKind::DuplicateName, text).about(name));
        }
        for known in self.listed() {
            let name = &known.hello.node;
            let address = &known.hello.peer_address;
            if !known.is_linked() {
                alarms.push(Alarm::no_link(name, address));
            }
            let offset_us = known.figures().clock_offset_us;
            // A node whose own clock is outvoted must not blame the others.
            let offset_us = offset_us.saturating_sub(self.majority_offset_us);
            if known.is_clock_known() && offset_us.saturating_abs() > micros(CLOCK_OFFSET_ALARM) {
                let side = if offset_us > 0 { "ahead of" } else { "behind" };
                let seconds = offset_us.unsigned_abs() as f64 / 1e6;
                let text = format!("the clock of {name} is {seconds:.1} s {side} this node's");
                alarms.push(Alarm::new(AlarmKind::Clock, text).about(name));
            }
        }
        alarms
    }

    /// Returns new alarms about duplicate node names. Each alarm is returned only once, so that it is printed only
    /// once.
    pub fn new_duplicate_names(&mut self) -> Vec<String> {
        let all: Vec<(String, String)> = self
            .duplicate_names()
            .map(|(name, places)| (name.to_owned(), duplicate_name_alarm(name, &places)))
            .collect();
        let new = all.into_iter().filter(|(name, _)| {
            self.reported_names.len() < REPORTED_NAMES_MAX
                && self.reported_names.insert(name.clone())
        });
        new.map(|(_, words)| words).collect()
    }

    /// Returns each node name that more than one node uses, with the addresses of these nodes.
    fn duplicate_names(&self) -> impl Iterator<Item = (&str, BTreeSet<&str>)> {
        let there = self.hellos();
        let there = there.map(|hello| (hello.node.as_str(), hello.peer_address.as_str()));
        let (name, address) = &self.me;
        let mut places: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for (name, address) in there.chain([(name.as_str(), address.as_str())]) {
            places.entry(name).or_default().insert(address);
        }
        places.into_iter().filter(|(_, places)| places.len() > 1)
    }
}

fn duplicate_name_alarm(name: &str, places: &BTreeSet<&str>) -> String {
    let places: Vec<&str> = places.iter().copied().collect();
    let places = places.join(" and ");
    format!("more than one node is called {name} ({places}): give each a --name of its own")
}
