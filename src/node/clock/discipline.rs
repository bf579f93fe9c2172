//! Calculates the node's time from the clocks of its machine and of the other nodes. It reads no clock itself.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use chat_protocol::time::{DAY, SteadyTime, micros};

use super::steps::{HARMLESS_STEP_MAX, Steps};

/// Maximum speed at which the time is adjusted to the wall clock, in parts per million. NTP uses
/// the same limit, and the drift of a quartz clock is ten times smaller.
const SLEW_PPM: i64 = 500;

/// How long the last known clock of an unreachable node still votes. Otherwise, each restart of one of three nodes would
/// return an outvoted node to its wrong clock.
const PEER_OFFSET_KEPT: Duration = DAY;

/// Two clocks agree if they differ by at most this much. A greater difference raises an alarm.
pub(crate) const AGREEMENT: Duration = Duration::from_secs(2);

/// A greater difference from the wall clock is a step. Slewing would need over half an hour for it.
const STEP_MIN: Duration = Duration::from_secs(1);

/// The node follows a step of the wall clock that has lasted this long, so that a short glitch misdates nothing.
const STEP_WAIT: Duration = Duration::from_secs(30);

/// For this long after a step, the offsets that an engine reports may have been calculated before the step.
const OFFSETS_STALE: Duration = Duration::from_secs(1);

/// Engines report the offset of a connected node far more often than this.
const PEER_ABSENT_AFTER: Duration = Duration::from_secs(10);

/// Calculates how far the node's time differs from its base, which is the wall clock at the start
/// plus the monotonic time since then.
#[derive(Debug, Default)]
pub struct Discipline {
    slew_us: i64,
    slewed_at: SteadyTime,
    correction: i64,
    peers: BTreeMap<String, PeerClock>,
    /// Replaces `STEP_WAIT`.
    step_wait: Option<Duration>,
    /// The size of a step that the node does not follow yet, and when it was first seen.
    pending_step: Option<(i64, SteadyTime)>,
    offsets_stale_until: SteadyTime,
    pub(crate) steps: Steps,
    /// When `correct` last ran, and how far the node's time was from its base then.
    corrected: (SteadyTime, i64),
    pub(super) vote: Vote,
    /// After a verified time was set back: when it reaches its old value again.
    set_back_until: SteadyTime,
}

/// The verdict of the machines' clocks on the node's time.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) enum Vote {
    #[default]
    Unopposed,
    /// Another machine agrees with it, and so does the majority.
    Verified,
    /// No time has a majority. The latest clock is this far ahead of the node's.
    Disputed { lead_us: i64 },
}

#[derive(Debug)]
struct PeerClock {
    /// How far that clock is ahead of this node's, both before their correction by a majority.
    offset_us: i64,
    has_stepped: bool,
    heard: SteadyTime,
    /// `None` unless the node is known to run on another machine.
    machine: Option<String>,
}

impl Discipline {
    /// Follows the wall clock, which is `ahead_us` microseconds ahead of this node's clock: slowly if the difference is
    /// small, and otherwise in one step once it has lasted. Returns the size of that step.
    pub(crate) fn follow(&mut self, now: SteadyTime, ahead_us: i64) -> Option<i64> {
        let is_same = |(size, _): &(i64, SteadyTime)| (size - ahead_us).abs() <= micros(STEP_MIN);
        let (size, since) = self.pending_step.filter(is_same).unwrap_or((ahead_us, now));
        self.pending_step = (ahead_us.abs() > micros(STEP_MIN)).then_some((size, since));
        if self.pending_step.is_none() || now < since + self.step_wait.unwrap_or(STEP_WAIT) {
            self.slew_towards(now, ahead_us);
            return None;
        }
        self.step(now, ahead_us);
        Some(ahead_us)
    }

    /// Moves this node's clock. The node's time stays until the next vote.
    fn step(&mut self, now: SteadyTime, by_us: i64) {
        self.slew_us += by_us;
        self.correction -= by_us;
        self.pending_step = None;
        self.offsets_stale_until = now + OFFSETS_STALE;
        // The old reading of one absent clock must not dispute the corrected clock of a lone survivor.
        if self.peers.len() == 1 {
            self.peers
                .retain(|_, peer| now < peer.heard + PEER_ABSENT_AFTER);
        }
        for peer in self.peers.values_mut() {
            peer.offset_us = peer.offset_us.saturating_sub(by_us);
        }
    }

    /// Adjusts the time slowly to the wall clock, which is `ahead_us` microseconds ahead of the node's time.
    pub fn slew_towards(&mut self, now: SteadyTime, ahead_us: i64) {
        let passed_us = micros(now.since(self.slewed_at));
        let most = passed_us.saturating_mul(SLEW_PPM) / 1_000_000;
        self.slew_us += ahead_us.clamp(-most, most);
        self.slewed_at = now;
    }

    /// Records that another node's clock is `offset_us` microseconds ahead of this node's clock. Both clocks are read
    /// before their correction by a majority.
    pub fn record_offset(&mut self, now: SteadyTime, node: &str, offset_us: i64) {
        if now < self.offsets_stale_until {
            return;
        }
        let peer = self.peers.entry(node.to_owned()).or_insert(PeerClock {
            offset_us,
            has_stepped: false,
            heard: now,
            machine: None,
        });
        peer.has_stepped |= offset_us.saturating_sub(peer.offset_us) > micros(HARMLESS_STEP_MAX);
        peer.offset_us = offset_us;
        peer.heard = now;
    }

    /// Records that a node runs on another machine than this one.
    pub(crate) fn record_machine(&mut self, node: &str, machine: &str) {
        if let Some(peer) = self.peers.get_mut(node) {
            peer.machine = Some(machine.to_owned());
        }
    }

    pub(crate) fn set_step_wait(&mut self, wait: Duration) {
        self.step_wait = Some(wait);
    }

    pub(super) fn forget(&mut self, node: &str) {
        self.peers.remove(node);
    }

    /// Holds the vote. The node uses its own clock, unless a majority of the machines agrees on another time.
    pub fn correct(&mut self, now: SteadyTime) {
        self.peers
            .retain(|_, peer| now < peer.heard + PEER_OFFSET_KEPT);
        let votes = self.votes();
        let median = votes[votes.len() / 2];
        let has_majority =
            2 * votes.iter().filter(|vote| agree(**vote, median)).count() > votes.len();
        let is_outvoted = has_majority && !agree(0, median);
        self.correction = if is_outvoted { median } else { 0 };
        self.note_step(now);
        let is_confirmed = self.agreeing().any(|peer| peer.machine.is_some());
        if is_confirmed {
            self.steps = Steps::default();
        }
        self.vote = match (has_majority, is_confirmed || votes.len() >= 3) {
            (false, _) => Vote::Disputed {
                lead_us: votes[votes.len() - 1],
            },
            (true, true) => Vote::Verified,
            (true, false) => Vote::Unopposed,
        };
    }

    /// Returns the offset of each machine's clock, in ascending order. Nodes on one machine share a vote.
    fn votes(&self) -> Vec<i64> {
        let mut machines = BTreeMap::new();
        let mut votes = vec![0];
        for peer in self.peers.values() {
            match &peer.machine {
                Some(machine) => _ = machines.insert(machine, peer.offset_us),
                None => votes.push(peer.offset_us),
            }
        }
        if !machines.is_empty() {
            votes.retain(|offset| !agree(*offset, 0));
            votes.extend(machines.into_values().chain([0]));
        }
        votes.sort_unstable();
        votes
    }

    fn agreeing(&self) -> impl Iterator<Item = &PeerClock> {
        let peers = self.peers.values();
        peers.filter(|peer| agree(peer.offset_us, self.correction))
    }

    /// Records how the node's time has jumped since the last vote.
    fn note_step(&mut self, now: SteadyTime) {
        let adjustment_us = self.slew_us.saturating_add(self.correction);
        let (at, before_us) = std::mem::replace(&mut self.corrected, (now, adjustment_us));
        let step_us = if agree(adjustment_us, before_us) {
            0
        } else {
            adjustment_us.saturating_sub(before_us)
        };
        let size = Duration::from_micros(step_us.unsigned_abs());
        if step_us > 0 {
            self.set_back_until -= size;
        } else if step_us < 0 && self.vote == Vote::Verified {
            self.set_back_until = self.set_back_until.max(now) + size;
        }
        // A step forward is in doubt only if the clocks that agree with it have stepped too, or if there are none. Say
        // this node's time jumps from 09:00 to 12:00. If a peer has shown 12:00 without a jump, the node was slow and is
        // now right, so the 3 hours do not count. Of such a step, only the part counts that cancels earlier steps back:
        // with a sum of -2 hours it counts 2, which leaves 0. A step back always counts.
        let counted_us = if self.agreeing().all(|peer| peer.has_stepped) {
            step_us
        } else {
            step_us.min(self.steps.sum_us.min(0).saturating_neg())
        };
        self.steps.advance(now.since(at), counted_us);
    }

    /// Returns whether the time is certain enough for what cannot be undone.
    pub(crate) fn is_trusted(&self) -> bool {
        let is_disputed = matches!(self.vote, Vote::Disputed { .. });
        // Until the nodes of a majority have said where they run, they may share one wrong clock.
        let machines = self.agreeing().filter_map(|peer| peer.machine.as_ref());
        let may_be_misled = self.correction > 0 && BTreeSet::from_iter(machines).len() < 2;
        !is_disputed && !may_be_misled && self.pending_step.is_none() && self.steps.sum_us <= 0
    }

    /// Returns how far a clock that may be the right one is ahead of the node's time.
    pub(crate) fn peer_lead_us(&self) -> i64 {
        match self.vote {
            Vote::Disputed { lead_us } => lead_us,
            Vote::Unopposed | Vote::Verified => 0,
        }
    }

    /// Returns whether a node whose last events are dated in the future may date new ones by its time, which sorts them
    /// before those events. That needs a verified time. If the whole cluster was set back, all nodes continue after
    /// their last events and so keep the order, unless another node has already returned to the time.
    pub(crate) fn may_date_earlier(&self, now: SteadyTime, has_peer_returned: bool) -> bool {
        self.vote == Vote::Verified && (now >= self.set_back_until || has_peer_returned)
    }

    /// Returns the number of clocks that it knows, this node's included.
    pub fn clock_count(&self) -> usize {
        self.peers.len() + 1
    }

    /// Returns by how many microseconds the adjustments to the wall clock have changed the time.
    pub fn slewed_us(&self) -> i64 {
        self.slew_us
    }

    pub fn correction_us(&self) -> i64 {
        self.correction
    }
}

fn agree(one_us: i64, other_us: i64) -> bool {
    Duration::from_micros(one_us.abs_diff(other_us)) <= AGREEMENT
}
