//! Calculates the node's time from the clocks of its machine and of the other nodes. It reads no clock itself.

use std::collections::BTreeMap;
use std::time::Duration;

/// Time since the node's start.
type Moment = Duration;

/// Maximum speed at which the time is adjusted to the wall clock, in parts per million. NTP uses
/// the same limit, and the drift of a quartz clock is ten times smaller.
const SLEW_PPM: i64 = 500;

/// How long the last known clock offset of an unreachable node still counts in the median. Without this offset, the
/// loss of one of three nodes would leave only two clocks, and nobody could tell which of them is wrong.
const PEER_OFFSET_KEPT: Duration = Duration::from_secs(24 * 60 * 60);

/// Two clocks agree if they differ by at most this many microseconds. A greater difference raises an alarm.
pub(crate) const AGREEMENT_US: i64 = 2_000_000;

/// A greater difference from the wall clock, in microseconds, is a step. Slewing would need over half an hour for it.
const STEP_MIN_US: i64 = AGREEMENT_US / 2;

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
    slewed_at: Moment,
    correction: i64,
    peers: BTreeMap<String, PeerClock>,
    /// Replaces `STEP_WAIT`.
    step_wait: Option<Duration>,
    /// The size of a step that the node does not follow yet, and when it was first seen.
    pending_step: Option<(i64, Moment)>,
    offsets_stale_until: Moment,
    /// How much of its forward steps no other clock has confirmed.
    unconfirmed_us: i64,
    /// How far the confirmed time is behind the node's time.
    held_back_us: i64,
    /// True if the time is the median of three clocks, or two machines agree on it.
    is_verified: bool,
    /// After a verified time was set back: when it reaches its old value again.
    set_back_until: Moment,
}

/// Offsets say by how many microseconds that clock is ahead of this node's, both before their correction to the median.
#[derive(Debug)]
struct PeerClock {
    offset_us: i64,
    /// The least offset so far, which leaves out the forward steps of that clock.
    earliest_us: i64,
    heard: Moment,
    /// `None` unless the node is known to run on another machine.
    machine: Option<String>,
}

impl Discipline {
    /// Follows the wall clock, which is `ahead_us` microseconds ahead of this node's clock: slowly if the difference is
    /// small, and otherwise in one step once it has lasted. Returns the size of that step.
    pub(crate) fn follow(&mut self, now: Moment, ahead_us: i64) -> Option<i64> {
        let is_same = |(size, _): &(i64, Moment)| (size - ahead_us).abs() <= STEP_MIN_US;
        let (size, since) = self.pending_step.filter(is_same).unwrap_or((ahead_us, now));
        self.pending_step = (ahead_us.abs() > STEP_MIN_US).then_some((size, since));
        if self.pending_step.is_none() || now < since + self.step_wait.unwrap_or(STEP_WAIT) {
            self.slew_towards(now, ahead_us);
            return None;
        }
        self.step(now, ahead_us);
        Some(ahead_us)
    }

    /// Moves this node's clock. The node's time stays until the next median.
    fn step(&mut self, now: Moment, by_us: i64) {
        self.slew_us += by_us;
        self.correction -= by_us;
        self.unconfirmed_us = (self.unconfirmed_us + by_us).max(0);
        (self.pending_step, self.offsets_stale_until) = (None, now + OFFSETS_STALE);
        // The old reading of one absent clock is no majority, and must not hold a lone survivor at the wrong time.
        if self.peers.len() == 1 {
            self.peers
                .retain(|_, peer| now < peer.heard + PEER_ABSENT_AFTER);
        }
        for peer in self.peers.values_mut() {
            peer.offset_us = peer.offset_us.saturating_sub(by_us);
            peer.earliest_us = peer.earliest_us.saturating_sub(by_us);
        }
    }

    /// Adjusts the time slowly to the wall clock, which is `ahead_us` microseconds ahead of the node's time.
    pub fn slew_towards(&mut self, now: Moment, ahead_us: i64) {
        let passed_us = (now - self.slewed_at.min(now)).as_micros() as i64;
        let most = passed_us.saturating_mul(SLEW_PPM) / 1_000_000;
        self.slew_us += ahead_us.clamp(-most, most);
        self.slewed_at = now;
    }

    /// Records that another node's clock is `offset_us` microseconds ahead of this node's clock. Both clocks are read
    /// before their correction to the cluster's median.
    pub fn record_offset(&mut self, now: Moment, node: &str, offset_us: i64) {
        if now < self.offsets_stale_until {
            return;
        }
        let peer = self.peers.entry(node.to_owned()).or_insert(PeerClock {
            offset_us,
            earliest_us: offset_us,
            heard: now,
            machine: None,
        });
        (peer.offset_us, peer.heard) = (offset_us, now);
        peer.earliest_us = peer.earliest_us.min(offset_us);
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

    /// Corrects the time to the median of all nodes' clocks. With an even number of clocks, the median is the earlier
    /// of the two middle clocks, because a timestamp in the future does more harm than one in the past.
    pub fn correct(&mut self, now: Moment) {
        self.peers
            .retain(|_, peer| now < peer.heard + PEER_OFFSET_KEPT);
        let mut offsets = Vec::from_iter(self.peers.values().map(|peer| peer.offset_us));
        offsets.push(0);
        offsets.sort_unstable();
        let median = offsets[(offsets.len() - 1) / 2];
        let back_us = self.correction.saturating_sub(median);
        if self.is_verified && back_us > AGREEMENT_US {
            self.set_back_until =
                self.set_back_until.max(now) + Duration::from_micros(back_us.unsigned_abs());
        } else if back_us < -AGREEMENT_US {
            self.set_back_until = self
                .set_back_until
                .saturating_sub(Duration::from_micros(back_us.unsigned_abs()));
        }
        self.correction = median;
        let agrees = |peer: &PeerClock| {
            peer.machine.is_some() && peer.offset_us.saturating_abs() <= AGREEMENT_US
        };
        self.is_verified = self.has_majority() || self.peers.values().any(agrees);
        let confirmed = self.latest_confirmed_us();
        let excess = |offset: i64| {
            Some(offset.saturating_sub(confirmed))
                .filter(|us| *us > AGREEMENT_US)
                .unwrap_or(0)
        };
        (self.unconfirmed_us, self.held_back_us) = (excess(0), excess(median));
    }

    /// Returns the offset of the latest time that some clock has reached without a step, or that two machines have
    /// reached. Nodes on one machine share its clock, so they cannot confirm a step for each other.
    fn latest_confirmed_us(&self) -> i64 {
        let mut by_machine = BTreeMap::from([(None, 0)]);
        for peer in self.peers.values() {
            by_machine
                .entry(peer.machine.as_deref())
                .or_insert(peer.offset_us);
        }
        let mut machines = Vec::from_iter(by_machine.into_values());
        machines.sort_unstable();
        let second_latest = machines.into_iter().nth_back(1);
        let without_steps = self.peers.values().map(|peer| peer.earliest_us);
        without_steps
            .chain(second_latest)
            .fold(-self.unconfirmed_us, i64::max)
    }

    pub(crate) fn held_back_us(&self) -> i64 {
        self.held_back_us
    }

    pub(crate) fn is_step_pending(&self) -> bool {
        self.pending_step.is_some()
    }

    /// Returns whether there are enough clocks to tell which one is wrong.
    pub(crate) fn has_majority(&self) -> bool {
        self.clock_count() >= 3
    }

    /// Returns whether a node whose last events are dated in the future may date new ones by its time, which sorts them
    /// before those events. That needs a verified time. If the whole cluster was set back, all nodes continue after
    /// their last events and so keep the order, unless another node has already returned to the time.
    pub(crate) fn may_date_earlier(&self, now: Moment, has_peer_returned: bool) -> bool {
        self.is_verified && (now >= self.set_back_until || has_peer_returned)
    }

    /// Returns the number of clocks in the median, this node's included.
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

    #[deprecated(note = "renamed to `record_offset`")]
    pub fn heard(&mut self, now: Moment, node: &str, offset_us: i64) {
        self.record_offset(now, node, offset_us);
    }

    #[deprecated(note = "renamed to `clock_count`")]
    pub fn voices(&self) -> usize {
        self.clock_count()
    }

    #[deprecated(note = "renamed to `slew_towards`")]
    pub fn draw(&mut self, now: Moment, ahead_us: i64) {
        self.slew_towards(now, ahead_us);
    }

    #[deprecated(note = "renamed to `slewed_us`")]
    pub fn drawn_us(&self) -> i64 {
        self.slewed_us()
    }
}
