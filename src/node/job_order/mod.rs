//! Decides which node does a job that the chat needs only once, such as a push or an outgoing webhook. It does no I/O
//! and reads no clock.
//!
//! There is no election. Each node puts the nodes that it reaches into the same [`Order`], and they take turns. When its
//! turn comes, a node does the job unless it has heard that the job is done. So a node that fails only delays a job,
//! and a partition may double it. A job that has no end belongs to the node that [leads](JobOrder::leads).
//!
//! A node that cannot store does not learn what the others have done, so it has no turn while any of them can.
//! A node with a damaged database may miss something, so it has the last turn.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::time::Duration;

use chat_protocol::{Ts, Uid};

/// Connections that come and go delay a job by at most this many turns.
const UNSETTLED_TURNS_MAX: u32 = 3;

/// Changes that are closer together than this count as coming and going.
const CALM: Duration = Duration::from_secs(60);

/// The nodes that are up, by name, with this node among them.
pub(crate) type Candidates = BTreeMap<String, Candidate>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Candidate {
    pub stores: bool,
    pub is_damaged: bool,
    /// False for a node that has just connected, and for all others with an engine that is not built in. This node then
    /// cannot tell what that one knows of the fitness of others.
    pub has_reported: bool,
}

/// All nodes must use the same order for a job, also during an upgrade, so a job cannot change its order.
#[derive(Clone, Copy)]
pub(crate) enum Order<'a> {
    ByName,
    /// This node first, and the others by name.
    Preferring(&'a str),
    /// Another order for each user, which spreads the work.
    ForUser(&'a Uid),
}

/// One job's view of the nodes.
pub(crate) struct JobOrder {
    own: String,
    nodes: Candidates,
    /// The time that news needs to arrive after a node's return.
    settle: Duration,
    changed_at: Ts,
    /// No turn begins before this time.
    settled: Ts,
    /// When the present series of changes began, or when this node has last missed news.
    unsettled_since: Ts,
}

/// This node's turns for one piece of work.
#[derive(Clone, Copy)]
pub(crate) struct Turns {
    /// The time from the first node's turn to that of this node.
    pub delay: Duration,
    /// The time until all nodes have had a turn; `None` if this node is alone.
    cycle: Option<Duration>,
}

impl Candidate {
    pub(crate) const FIT: Candidate = Candidate {
        stores: true,
        is_damaged: false,
        has_reported: true,
    };
}

impl JobOrder {
    pub(crate) fn new(own: &str, settle: Duration, now: Ts) -> JobOrder {
        JobOrder {
            own: own.to_owned(),
            nodes: Candidates::from([(own.to_owned(), Candidate::FIT)]),
            settle,
            changed_at: now,
            settled: now + settle,
            unsettled_since: now,
        }
    }

    /// Returns whether the nodes have changed. All turns then begin anew, because two nodes would act at once if one
    /// counted by the old order and one by the new.
    pub(crate) fn observe(&mut self, nodes: Candidates, now: Ts) -> bool {
        let is_clock_set_back = now < self.changed_at;
        if nodes == self.nodes && !is_clock_set_back {
            return false;
        }
        let has_returned = |name: &String| {
            let stores = |all: &Candidates| all.get(name).map(|candidate| candidate.stores);
            stores(&nodes) > stores(&self.nodes)
        };
        if now > self.changed_at + CALM {
            self.unsettled_since = now;
        }
        if has_returned(&self.own) || is_clock_set_back {
            self.wake_up(now);
        } else if nodes.keys().any(has_returned) {
            self.settled = now + self.settle;
        }
        self.nodes = nodes;
        self.changed_at = now;
        self.settled = self.settled.max(now);
        true
    }

    /// Waits for news as after a start. Call it when the process has stood still.
    pub(crate) fn wake_up(&mut self, now: Ts) {
        self.unsettled_since = now;
        self.changed_at = now;
        self.settled = now + self.settle;
    }

    /// Returns whether the nodes have been the same since that time, so that no news of a later event can be missing.
    pub(crate) fn is_unchanged_since(&self, time: Ts) -> bool {
        self.changed_at <= time
    }

    /// Returns when the first node's turn begins, for work that is due at this time.
    pub(crate) fn first_turn(&self, due: Ts, length: Duration) -> Ts {
        let patience = length.max(self.settle) * UNSETTLED_TURNS_MAX;
        due.max(self.settled.min(due.max(self.unsettled_since) + patience))
    }

    /// Each turn has this length. Returns `None` if the work is left to fitter nodes.
    pub(crate) fn turns(&self, order: Order<'_>, length: Duration) -> Option<Turns> {
        let mut line = self.line(order);
        // A node without reports gives a time slot even to nodes that cannot write. All must then count these slots;
        // otherwise two nodes would act at the same time.
        if self.have_all_reported() {
            line.retain(|(_, candidate)| self.is_able(*candidate));
        }
        let place = line
            .iter()
            .position(|(name, candidate)| *name == self.own && self.is_able(*candidate))?;
        Some(Turns {
            delay: length * place as u32,
            cycle: (line.len() > 1).then(|| length * line.len() as u32),
        })
    }

    /// Returns whether this node's turn has come, in the order of the names.
    pub(crate) fn has_turn(&self, due: Ts, length: Duration, now: Ts) -> bool {
        let turns = self.turns(Order::ByName, length);
        turns.is_some_and(|turns| self.first_turn(due, length) + turns.delay <= now)
    }

    /// Returns whether this node is the first that can do the job. A node without reports does not stand in for an
    /// unfit one.
    pub(crate) fn leads(&self, order: Order<'_>) -> bool {
        let line = self.line(order);
        let will_lead = |(place, (_, candidate)): (usize, &(&str, Candidate))| {
            self.is_able(*candidate) && (place == 0 || candidate.has_reported)
        };
        let place = line.iter().enumerate().position(will_lead);
        line[place.unwrap_or(0)].0 == self.own
    }

    fn have_all_reported(&self) -> bool {
        self.nodes.values().all(|candidate| candidate.has_reported)
    }

    fn is_able(&self, node: Candidate) -> bool {
        node.stores || !self.nodes.values().any(|other| other.stores)
    }

    fn line(&self, order: Order<'_>) -> Vec<(&str, Candidate)> {
        let mut line = Vec::from_iter(
            self.nodes
                .iter()
                .map(|(name, candidate)| (name.as_str(), *candidate)),
        );
        match order {
            Order::ByName => {}
            Order::Preferring(first) => line.sort_by_key(|(name, _)| *name != first),
            Order::ForUser(uid) => {
                line.sort_by_cached_key(|(name, _)| {
                    *blake3::hash(format!("{name} {uid}").as_bytes()).as_bytes()
                });
            }
        }
        if self.have_all_reported() {
            line.sort_by_key(|(_, candidate)| candidate.is_damaged);
        }
        line
    }
}

impl Turns {
    /// Returns when this node's next turn begins. After a failure, the node keeps its place in a later cycle, so that it
    /// does not act in another node's turn.
    pub(crate) fn next(self, first_turn: Ts, not_before: Ts) -> Ts {
        let own = first_turn + self.delay;
        match self.cycle {
            Some(cycle) if own < not_before => {
                let late_us = not_before.since(own).as_micros();
                let skipped_us = late_us.next_multiple_of(cycle.as_micros().max(1));
                own + Duration::from_micros(skipped_us as u64)
            }
            _ => own.max(not_before),
        }
    }
}
