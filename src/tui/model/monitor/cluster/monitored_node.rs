//! One node and its history over the last minutes.

use std::collections::VecDeque;
use std::time::Duration;

use chat_protocol::Ts;
use chat_protocol::health::LoadSample;
use chat_protocol::stats::NodeFigures;
use chat_protocol::time::MINUTE;

use super::push_sample;

/// The length of "the last minute". It includes an extra half second, because statistics may arrive late.
const LAST_MINUTE: Duration = Duration::from_millis(60500);

/// The shortest time between two updates over which CPU use can be measured.
const CPU_FROM: Duration = Duration::from_millis(200);

/// A node, with its state and its last samples.
#[derive(Clone, Debug)]
pub struct MonitoredNode {
    pub name: String,
    pub address: String,
    pub state: NodeState,
    /// When the current state began, as far as that is known.
    pub since: Ts,
    /// The last statistics that the node sent.
    pub figures: Option<NodeFigures>,
    pub samples: VecDeque<Sample>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeState {
    Up,
    /// The node is up, but its statistics were not in the last update.
    Silent,
    Down,
}

impl NodeState {
    pub fn label(self) -> &'static str {
        match self {
            NodeState::Up => "up",
            NodeState::Silent => "silent",
            NodeState::Down => "down",
        }
    }
}

/// The statistics of a node at one moment.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Sample {
    pub at: Ts,
    pub messages_per_s: f64,
    pub deliveries_per_s: f64,
    /// The processor use since the previous sample, in percent of a core; `None` for the first sample.
    pub cpu_percent: Option<f64>,
    pub memory_bytes: u64,
    pub store_bytes: u64,
    pub commit_p99_us: u64,
    pub delivery_p99_us: u64,
    pub sessions: u32,
    pub late: u64,
    pub merged: u64,
    pub refused: u64,
    pub throttled: u64,
    pub faults: u64,
    cpu_ms: u64,
}

impl MonitoredNode {
    pub(super) fn add_sample(&mut self, load: LoadSample) {
        let last = self.samples.back();
        let cpu_percent = last.and_then(|last| {
            let passed = load.at.since(last.at);
            let used_ms = load.cpu_ms.checked_sub(last.cpu_ms)?;
            (passed >= CPU_FROM).then(|| used_ms as f64 * 1e5 / passed.as_micros() as f64)
        });
        let sample = Sample {
            at: load.at,
            messages_per_s: load.messages_per_s,
            deliveries_per_s: load.deliveries_per_s,
            cpu_percent,
            memory_bytes: load.memory_bytes,
            store_bytes: load.store_bytes,
            commit_p99_us: load.commit_p99_us,
            delivery_p99_us: load.delivery_p99_us,
            sessions: load.sessions,
            late: load.late,
            merged: load.merged,
            refused: load.refused,
            throttled: load.throttled,
            faults: load.faults,
            cpu_ms: load.cpu_ms,
        };
        push_sample(&mut self.samples, sample);
    }

    /// Adds the samples that are older than the first one here. The client's clock is `ahead_us` ahead of theirs.
    pub(super) fn prepend(&mut self, earlier: &[LoadSample], ahead_us: i64) {
        let later = std::mem::take(&mut self.samples);
        for load in earlier {
            let at = load.at.shifted(ahead_us).max(Ts(0));
            if later.front().is_some_and(|first| at < first.at) {
                self.add_sample(LoadSample { at, ..*load });
            }
        }
        for sample in later {
            push_sample(&mut self.samples, sample);
        }
    }

    /// Returns the CPU use over the last ten updates. A single update interval would be too short to tell low CPU use
    /// from zero.
    pub fn cpu_percent(&self) -> Option<f64> {
        let last = self.samples.back()?;
        let newest = self.samples.iter().rev().take(11);
        // Stop at a restart of the node, because the new process counts its processor time from zero again.
        let mut after = last.cpu_ms;
        let first = newest
            .take_while(|sample| sample.cpu_ms <= std::mem::replace(&mut after, sample.cpu_ms))
            .last()?;
        let passed = last.at.since(first.at);
        let used_ms = (last.cpu_ms - first.cpu_ms) as f64;
        (passed >= CPU_FROM).then(|| used_ms * 1e5 / passed.as_micros() as f64)
    }

    /// Returns how much a counter rose in the last minute, or since monitoring began if that is more recent. Allows for
    /// a restart of the node, which resets its counters to zero.
    pub fn increase_last_minute(&self, of: fn(&Sample) -> u64) -> u64 {
        let Some(last) = self.samples.back() else {
            return 0;
        };
        let mut risen = 0u64;
        let mut after = of(last);
        for sample in self.samples.iter().rev().skip(1) {
            if last.at.since(sample.at) > LAST_MINUTE {
                return risen;
            }
            let before = of(sample);
            risen = risen.saturating_add(after.checked_sub(before).unwrap_or(after));
            after = before;
        }
        risen
    }

    /// Returns how fast the stored data of the node grows, in bytes per hour. Returns `None` in the first half minute
    /// of monitoring.
    pub fn growth_per_hour(&self) -> Option<i64> {
        let first = self.samples.front()?;
        let last = self.samples.back()?;
        let passed = last.at.since(first.at);
        let grown = last.store_bytes as f64 - first.store_bytes as f64;
        (passed >= MINUTE / 2).then(|| (grown * 3.6e9 / passed.as_micros() as f64) as i64)
    }

    /// Applies the function `of` to each of the node's links that is up, and returns the largest result.
    pub fn worst_link<T: Ord + Default>(
        &self,
        of: impl Fn(&chat_protocol::stats::PeerFigures) -> T,
    ) -> Option<T> {
        let peers = self.figures.iter().flat_map(|figures| &figures.peers);
        peers.filter(|peer| peer.up).map(of).max()
    }
}
