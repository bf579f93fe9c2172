//! This node's load in the last five minutes, so that the monitor's graphs begin before it was opened.

use std::collections::VecDeque;

use chat_protocol::Ts;
use chat_protocol::health::{Alarm, LoadSample, RecentLoad, exceeded_limits};
use chat_protocol::stats::NodeFigures;

/// There is one sample for each second.
const SAMPLES_MAX: usize = 300;

/// Processor use is the mean over this many seconds. One would be too short to tell low use from none.
const CPU_SECONDS: usize = 10;

/// The memory hardly changes while the process uses less processor time than this, so it is not read again.
const MEMORY_VALID_CPU_MS: u64 = 100;

#[derive(Default)]
pub(crate) struct LoadHistory {
    samples: VecDeque<LoadSample>,
    /// The last sample for which the memory was read.
    measured: Option<LoadSample>,
    /// About the newest sample.
    pub warnings: Vec<Alarm>,
}

impl LoadHistory {
    pub(crate) fn add(&mut self, figures: &NodeFigures, now: Ts, read_memory: fn() -> u64) {
        if self.samples.len() >= SAMPLES_MAX {
            self.samples.pop_front();
        }
        let mut last = LoadSample::of(figures, now);
        self.measured
            .take_if(|measured| last.cpu_ms >= measured.cpu_ms + MEMORY_VALID_CPU_MS);
        let measured = self.measured.get_or_insert_with(|| LoadSample {
            memory_bytes: read_memory(),
            ..last
        });
        last.memory_bytes = measured.memory_bytes;
        self.samples.push_back(last);
        let before = |seconds: usize| self.samples[self.samples.len().saturating_sub(seconds + 1)];
        let earlier = before(CPU_SECONDS);
        let minute_ago = before(60);
        let used_ms = last.cpu_ms.saturating_sub(earlier.cpu_ms) as f64;
        let passed = now.since(earlier.at);
        let is_measured = self.samples.len() > CPU_SECONDS && !passed.is_zero();
        let load = RecentLoad {
            cpu_percent: is_measured.then(|| used_ms * 1e5 / passed.as_micros() as f64),
            throttled: last.throttled - minute_ago.throttled,
            faults: last.faults - minute_ago.faults,
        };
        self.warnings = exceeded_limits(figures, load);
    }

    pub(crate) fn samples(&self) -> Vec<LoadSample> {
        self.samples.iter().copied().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_memory_is_read_again_only_after_some_work() {
        let readings: [(u64, fn() -> u64); 3] = [(0, || 5), (99, || 6), (100, || 7)];
        let mut history = LoadHistory::default();
        for (cpu_ms, read_memory) in readings {
            let figures = NodeFigures {
                cpu_ms,
                ..NodeFigures::default()
            };
            history.add(&figures, Ts(0), read_memory);
        }
        let memory = history
            .samples()
            .into_iter()
            .map(|sample| sample.memory_bytes);
        assert_eq!(Vec::from_iter(memory), [5, 5, 7]);
    }
}
