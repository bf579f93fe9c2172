//! This node's load in the last five minutes, so that the monitor's graphs begin before it was opened.

use std::collections::VecDeque;

use chat_protocol::Ts;
use chat_protocol::health::{Alarm, LoadSample, RecentLoad, exceeded_limits};
use chat_protocol::stats::NodeFigures;

/// There is one sample for each second.
const SAMPLES_MAX: usize = 300;

/// Processor use is the mean over this many seconds. One would be too short to tell low use from none.
const CPU_SECONDS: usize = 10;

#[derive(Default)]
pub(crate) struct LoadHistory {
    samples: VecDeque<LoadSample>,
    /// About the newest sample.
    pub warnings: Vec<Alarm>,
}

impl LoadHistory {
    pub(crate) fn add(&mut self, figures: &NodeFigures, now: Ts) {
        if self.samples.len() >= SAMPLES_MAX {
            self.samples.pop_front();
        }
        let last = LoadSample::of(figures, now);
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
