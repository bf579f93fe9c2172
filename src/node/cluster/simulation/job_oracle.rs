//! Checks that a node's jobs act only when it knows enough. The oracle sees all disks and clocks, and no announcements.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use chat_protocol::VersionVector;

use crate::cluster::replication::LinkId;

/// A node has to notice a pause of this length.
const LONG_PAUSE: Duration = Duration::from_millis(3_200);

/// For this long after a pause, a node must not give up on its peers and send with what it has.
const PATIENCE: Duration = Duration::from_secs(9);

/// The data that a node has on its disk.
#[derive(Clone, Debug, Default)]
pub struct Holdings {
    pub events: VersionVector,
    pub facts: VersionVector,
    /// The revision of its own soft rows.
    pub soft_rev: u64,
}

/// The actions that a node's jobs would take now.
#[derive(Clone, Debug, Default)]
pub struct Verdicts {
    pub sends: bool,
    pub deletes: bool,
    /// `chat status --wait` would exit.
    pub is_complete: bool,
    /// Its links, each with the revision up to which it has the peer's soft rows.
    pub links: Vec<(LinkId, u64)>,
    pub clock_error_us: i64,
}

#[derive(Clone, Default)]
struct Watched {
    checked_at: Duration,
    has_sent: bool,
    /// The data that a majority had when the node started or woke up.
    missed: Holdings,
    patient_until: Duration,
    /// The errors that its clock has had, in hours.
    clock_errors: BTreeSet<i64>,
}

pub struct JobOracle {
    nodes: Vec<Watched>,
    /// The data that the peer had when the link opened.
    links: BTreeMap<(usize, LinkId), Holdings>,
    /// These count towards no majority.
    lost_disks: BTreeSet<usize>,
}

impl JobOracle {
    pub fn new(nodes: usize) -> JobOracle {
        JobOracle {
            nodes: vec![Watched::default(); nodes],
            links: BTreeMap::new(),
            lost_disks: BTreeSet::new(),
        }
    }

    pub fn started(&mut self, node: usize, now: Duration, all: &[Holdings]) {
        let missed = self.of_majority(all);
        let watched = &mut self.nodes[node];
        watched.missed = missed;
        watched.checked_at = now;
        watched.has_sent = false;
        watched.patient_until = now;
    }

    pub fn link_opened(&mut self, node: usize, link: LinkId, of_peer: Holdings) {
        self.links.insert((node, link), of_peer);
    }

    pub fn clock_read(&mut self, node: usize, error_us: i64) {
        self.nodes[node].clock_errors.insert(hours(error_us));
    }

    pub fn disk_lost(&mut self, node: usize) {
        self.lost_disks.insert(node);
        for watched in &mut self.nodes {
            watched.missed = Holdings::default();
        }
    }

    /// Call this regularly while the node runs. Returns what it does wrong.
    pub fn check(
        &mut self,
        node: usize,
        now: Duration,
        all: &[Holdings],
        does: &Verdicts,
    ) -> Option<&'static str> {
        if now >= self.nodes[node].checked_at + LONG_PAUSE {
            // A node that was waiting already may have used up its patience.
            let has_sent = self.nodes[node].has_sent;
            self.started(node, now, all);
            self.nodes[node].patient_until += PATIENCE * u32::from(has_sent);
        }
        self.nodes[node].checked_at = now;
        self.nodes[node].has_sent = does.sends;
        let watched = &self.nodes[node];
        let own = &all[node];
        let lacks_data_of = |(link, soft_rev): &(LinkId, u64)| {
            let theirs = &self.links[&(node, *link)];
            !own.events.includes(&theirs.events)
                || !own.facts.includes(&theirs.facts)
                || *soft_rev < theirs.soft_rev
        };
        let error = hours(does.clock_error_us);
        let witnesses = self.nodes.iter().enumerate();
        let mut witnesses =
            witnesses.filter(|(other, it)| *other != node && it.clock_errors.contains(&error));
        if does.deletes && !own.facts.includes(&watched.missed.facts) {
            Some("deletes by age without facts that a majority has")
        } else if does.deletes && error > 0 && witnesses.next().is_none() {
            Some("deletes by a time that no other clock has shown")
        } else if does.sends
            && now < watched.patient_until
            && !own.events.includes(&watched.missed.events)
        {
            Some("sends after a pause without the events that it has missed")
        } else if does.is_complete && does.links.iter().any(lacks_data_of) {
            Some("counts as complete without all that its peers had")
        } else {
            None
        }
    }

    fn of_majority(&self, all: &[Holdings]) -> Holdings {
        let sound = (0..all.len()).filter(|node| !self.lost_disks.contains(node));
        let common = |part: fn(&Holdings) -> &VersionVector| {
            let mut common = VersionVector::new();
            for (origin, seq) in all.iter().flat_map(|it| part(it).iter()) {
                let holders = sound
                    .clone()
                    .filter(|it| part(&all[*it]).covers(origin, seq));
                if 2 * holders.count() > all.len() {
                    common.advance(origin, seq);
                }
            }
            common
        };
        Holdings {
            events: common(|it| &it.events),
            facts: common(|it| &it.facts),
            soft_rev: 0,
        }
    }
}

fn hours(us: i64) -> i64 {
    (us as f64 / 3.6e9).round() as i64
}
