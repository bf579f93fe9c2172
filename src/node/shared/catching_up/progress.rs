//! Compares this node's data with the announcements of its peers, and notices when the process was paused. This module
//! does no I/O and reads no clock.
//!
//! In a busy chat, a node always lacks the newest data. So it takes one announcement of each peer as its goal. Once it
//! has that data, it is up to date as of that announcement, and takes the newest one as its next goal.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use chat_protocol::health::Backlog;
use chat_protocol::time::SteadyTime;
use chat_protocol::{Origin, Ts, VersionVector};

use crate::support::injected_faults::{InjectedFault, is_injected};

/// A longer time between two heartbeats means that the process was paused.
const PAUSE_MIN: Duration = Duration::from_secs(3);

/// For this long after a pause, an announcement may be an old one that has waited in a socket.
const STALE_AFTER_PAUSE: Duration = Duration::from_secs(2);

/// After a pause, jobs wait at most this long for the node to reconnect and catch up.
const WAIT_AFTER_PAUSE_MAX: Duration = Duration::from_secs(10);

/// A starting node counts as filling if it lacks more changes than this, or has lacked some for this long. After an
/// ordinary restart, neither is the case.
const FILLING_CHANGES: u64 = 1000;
const FILLING_AFTER: Duration = Duration::from_secs(3);

/// A peer as one engine reaches it. While a cluster changes its engine, each peer has two of these.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum PeerLink {
    Mesh(Origin),
    Nats(Origin),
    /// With the node's name.
    OtherEngine(String),
}

/// A part of a peer's data, as the peer announces it every few seconds.
pub(crate) enum Announcement<'a> {
    /// Logs that it leaves out are unchanged.
    Events(&'a VersionVector),
    State {
        facts: &'a VersionVector,
        /// `None` if this node gets the peer's soft rows through another node.
        soft_rev: Option<u64>,
    },
}

/// This node's side of the comparison.
#[derive(Clone, Debug, Default)]
pub(crate) struct OwnState {
    pub events: VersionVector,
    pub facts: VersionVector,
    /// The names of the nodes to which this one has a link.
    pub linked: BTreeSet<String>,
    /// The other nodes by name, until the operator forgets them. Each has its host name, or `None` on this machine.
    pub roster: BTreeMap<String, Option<String>>,
}

#[derive(Debug, Default)]
pub(crate) struct Progress {
    own: OwnState,
    peers: BTreeMap<PeerLink, Peer>,
    /// The events that each node had announced when its link ended.
    lost: BTreeMap<String, VersionVector>,
    /// The last heartbeat, also by the machine's clock.
    heartbeat: Option<(SteadyTime, Ts)>,
    /// Earlier announcements may be from before a pause.
    trusted_from: SteadyTime,
    /// How much longer jobs wait for the node to catch up. Only the time in which the process runs counts.
    wait_left: Duration,
    /// Jobs wait for these too, because nodes that were paused together may be a majority.
    linked_before_pause: BTreeSet<String>,
    /// True once the node has caught up since its start or its last pause.
    is_filled: bool,
    /// True until a new or restored data folder is filled. Other nodes mostly fetch soft rows that they already have.
    pub lacks_soft_rows: bool,
}

#[derive(Debug, Default)]
struct Peer {
    name: String,
    announced: Holdings,
    events_at: Option<SteadyTime>,
    state_at: Option<SteadyTime>,
    stored_soft_rev: u64,
    goal: Option<(SteadyTime, Holdings)>,
    /// This node has all that the peer had announced by this time.
    reached: Option<SteadyTime>,
}

#[derive(Clone, Debug, Default)]
struct Holdings {
    events: VersionVector,
    facts: VersionVector,
    soft_rev: u64,
}

impl Progress {
    /// Lets jobs wait until the node has caught up, but at most this long.
    pub(crate) fn hold_jobs(&mut self, wait_max: Duration) {
        self.wait_left = wait_max;
    }

    /// Call this every second, and before each question: after a pause, an overdue job may be the first to
    /// run. Only the machine's clock, `wall`, goes on while the machine is suspended.
    pub(crate) fn heartbeat(&mut self, now: SteadyTime, wall: Ts) {
        let (last, last_wall) = self.heartbeat.replace((now, wall)).unwrap_or((now, wall));
        // A clock that was set back may hide a suspension, so a step back counts as a pause too.
        let by_wall = wall.abs_diff(last_wall);
        let passed = now.since(last);
        if passed.max(by_wall) < PAUSE_MIN || is_injected(InjectedFault::OverlooksPauses) {
            self.wait_left = self.wait_left.saturating_sub(passed);
            return;
        }
        self.trusted_from = now + STALE_AFTER_PAUSE;
        self.is_filled = false;
        // A machine that is paused again and again must still page.
        if self.wait_left.is_zero() {
            self.wait_left = WAIT_AFTER_PAUSE_MAX;
            self.linked_before_pause.clone_from(&self.own.linked);
        }
    }

    pub(crate) fn hear(
        &mut self,
        now: SteadyTime,
        link: PeerLink,
        name: &str,
        news: Announcement<'_>,
    ) {
        let peer = self.peers.entry(link).or_default();
        name.clone_into(&mut peer.name);
        match news {
            Announcement::Events(events) => {
                peer.announced.events.merge(events);
                peer.events_at = Some(now);
            }
            Announcement::State { facts, soft_rev } => {
                peer.announced.facts.clone_from(facts);
                peer.announced.soft_rev = soft_rev.unwrap_or(0);
                peer.state_at = Some(now);
                if let (None, Some((_, goal))) = (soft_rev, &mut peer.goal) {
                    goal.soft_rev = 0;
                }
            }
        }
    }

    pub(crate) fn soft_rows_stored(&mut self, peer: &Origin, rev: u64) {
        for link in [PeerLink::Mesh, PeerLink::Nats] {
            if let Some(peer) = self.peers.get_mut(&link(peer.clone())) {
                peer.stored_soft_rev = peer.stored_soft_rev.max(rev);
            }
        }
    }

    pub(crate) fn link_lost(&mut self, link: &PeerLink) {
        if let Some(peer) = self.peers.remove(link) {
            self.lost.insert(peer.name, peer.announced.events);
        }
    }

    /// Checks the goals. The questions below are answered as of the last call.
    pub(crate) fn compare(&mut self, now: SteadyTime, own: OwnState) {
        for peer in self.peers.values_mut() {
            peer.compare(&own);
        }
        self.lost
            .retain(|name, events| own.roster.contains_key(name) && !own.events.includes(events));
        self.own = own;
        let own = &self.own;
        let is_current = self.up_to_date_as_of(now) >= Some(self.trusted_from);
        // A new node may first meet another new one.
        self.is_filled |= is_current && !own.linked.is_empty() && !own.events.is_empty();
        let is_alone = own.linked.is_empty() && own.roster.is_empty();
        self.lacks_soft_rows &= !self.is_filled;
        let is_back = own.linked.is_superset(&self.linked_before_pause);
        if self.holds_jobs()
            && (is_alone || (is_current && is_back && self.has_facts_of_majority()))
        {
            self.wait_left = Duration::ZERO;
        }
    }

    pub(crate) fn holds_jobs(&self) -> bool {
        !self.wait_left.is_zero()
    }

    /// Returns the time by which the linked nodes had announced nothing that this one lacks.
    pub(crate) fn up_to_date_as_of(&self, now: SteadyTime) -> Option<SteadyTime> {
        let heard = BTreeSet::from_iter(self.linked().map(|peer| &peer.name));
        let oldest = self.slowest().map_or(Some(now), |peer| peer.reached);
        oldest.filter(|_| heard.len() == self.own.linked.len())
    }

    /// Returns the events of the node `name`, if it has announced them since that moment.
    pub(crate) fn events_announced_since(
        &self,
        name: &str,
        since: SteadyTime,
    ) -> Option<&VersionVector> {
        let since = since.max(self.trusted_from);
        let mut peers = self.peers.values();
        let peer = peers.find(|peer| peer.name == name && peer.events_at >= Some(since))?;
        Some(&peer.announced.events)
    }

    /// Returns what the node lacks of its oldest goal, and of the events that only lost nodes had.
    pub(crate) fn missing(&self) -> Backlog {
        let [events, facts, personal] = self
            .slowest()
            .map_or([0; 3], |peer| peer.missing(&self.own));
        let mut lost = VersionVector::new();
        let mut in_reach = self.own.events.clone();
        let absent = self
            .lost
            .iter()
            .filter(|(name, _)| !self.own.linked.contains(*name));
        absent.for_each(|(_, events)| lost.merge(events));
        if !lost.is_empty() {
            self.linked()
                .for_each(|peer| in_reach.merge(&peer.announced.events));
        }
        let unavailable_events = lacking(&lost, &in_reach);
        Backlog {
            events,
            facts,
            personal,
            unavailable_events,
            ..Backlog::default()
        }
    }

    pub(crate) fn is_filled(&self) -> bool {
        self.is_filled
    }

    /// Returns whether the node is still fetching what it has missed before its start, or during a pause.
    pub(crate) fn is_filling(&self, now: SteadyTime) -> bool {
        let is_far_ahead = |peer: &Peer| {
            let [events, facts, soft_rows] = peer.missing(&self.own);
            let changes = events + facts + if self.lacks_soft_rows { soft_rows } else { 0 };
            let since = peer
                .goal
                .as_ref()
                .map_or(now, |(at, _)| self.trusted_from.max(*at));
            changes > FILLING_CHANGES || (changes > 0 && now >= since + FILLING_AFTER)
        };
        !self.is_filled && self.linked().any(is_far_ahead)
    }

    /// It must be a majority of the nodes too, because host names may be unknown or the same.
    pub(crate) fn has_facts_of_majority(&self) -> bool {
        let roster = &self.own.roster;
        let unconfirmed = self.unconfirmed();
        let mut machines = BTreeMap::from([(&None, true)]);
        for (name, host) in roster {
            *machines.entry(host).or_default() |= !unconfirmed.contains(name);
        }
        2 * machines
            .values()
            .filter(|is_confirmed| **is_confirmed)
            .count()
            > machines.len()
            && 2 * unconfirmed.len() <= roster.len()
    }

    /// Returns the nodes of the roster that may have facts which this one lacks.
    pub(crate) fn unconfirmed(&self) -> BTreeSet<&String> {
        let mut names = BTreeSet::from_iter(self.own.roster.keys());
        for peer in self
            .linked()
            .filter(|peer| peer.state_at >= Some(self.trusted_from))
        {
            if self.own.facts.includes(&peer.announced.facts) {
                names.remove(&peer.name);
            }
        }
        names
    }

    fn linked(&self) -> impl Iterator<Item = &Peer> {
        self.peers
            .values()
            .filter(|peer| self.own.linked.contains(&peer.name))
    }

    fn slowest(&self) -> Option<&Peer> {
        self.linked()
            .min_by_key(|peer| (peer.reached, peer.goal.is_none()))
    }
}

impl Peer {
    fn compare(&mut self, own: &OwnState) {
        while self.missing(own) == [0; 3] {
            self.reached = self.goal.take().map(|(at, _)| at).or(self.reached);
            let announced_at = self.events_at.min(self.state_at);
            if announced_at <= self.reached {
                return;
            }
            self.goal = announced_at.map(|at| (at, self.announced.clone()));
        }
    }

    /// Returns how many events, facts and revisions of soft rows this node lacks of the goal.
    fn missing(&self, own: &OwnState) -> [u64; 3] {
        let Some((_, goal)) = &self.goal else {
            return [0; 3];
        };
        let counts_soft_rows = !is_injected(InjectedFault::OverlooksSoftRows);
        [
            lacking(&goal.events, &own.events),
            lacking(&goal.facts, &own.facts),
            goal.soft_rev.saturating_sub(self.stored_soft_rev) * u64::from(counts_soft_rows),
        ]
    }
}

fn lacking(wanted: &VersionVector, held: &VersionVector) -> u64 {
    let logs = wanted.iter();
    logs.map(|(origin, seq)| seq.saturating_sub(held.get(origin)))
        .sum()
}
