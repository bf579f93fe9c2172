//! Records latencies, such as the time until a message reaches a client, and returns their quantiles for the last one
//! to two minutes.

use std::time::{Duration, Instant};

use chat_protocol::stats::Quantiles;
use hdrhistogram::Histogram;

const WINDOW: Duration = Duration::from_secs(60);

/// The longest latency that the histograms can record, in microseconds. Longer latencies are clamped to this value.
const LATENCY_MAX_US: u64 = 60_000_000;

#[derive(Debug)]
pub struct Latencies {
    current: Option<Histogram<u32>>,
    previous: Option<Histogram<u32>>,
    window_began: Instant,
}

impl Default for Latencies {
    fn default() -> Latencies {
        Latencies {
            current: None,
            previous: None,
            window_began: Instant::now(),
        }
    }
}

impl Latencies {
    pub fn record(&mut self, latency: Duration) {
        self.rotate(Instant::now());
        let us = u64::try_from(latency.as_micros()).unwrap_or(u64::MAX);
        if self.current.is_none() {
            self.current = Histogram::new_with_bounds(1, LATENCY_MAX_US, 2).ok();
        }
        if let Some(current) = &mut self.current {
            current.saturating_record(us);
        }
    }

    pub fn quantiles(&mut self) -> Quantiles {
        // Drops expired samples here too, because otherwise only recording a new sample would drop them.
        self.rotate(Instant::now());
        let mut both = self.current.clone().or_else(|| self.previous.clone());
        if let (Some(both), Some(_), Some(before)) = (&mut both, &self.current, &self.previous) {
            // Cannot fail, because both histograms have the same bounds.
            let _ = both.add(before);
        }
        both.map_or_else(Quantiles::default, |all| Quantiles {
            p50: all.value_at_quantile(0.5),
            p99: all.value_at_quantile(0.99),
        })
    }

    fn rotate(&mut self, now: Instant) {
        let passed = now.saturating_duration_since(self.window_began);
        if passed <= WINDOW {
            return;
        }
        let ended = self.current.take();
        self.previous = ended.filter(|_| passed <= 2 * WINDOW);
        self.window_began = now;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn latencies_are_forgotten_after_two_minutes_without_new_ones() {
        let mut latencies = Latencies::default();
        for us in 1..=100 {
            latencies.record(Duration::from_micros(us * 10));
        }
        let mut age = |passed: Duration| {
            latencies.window_began -= passed;
            latencies.quantiles().p50
        };
        assert!((490..=510).contains(&age(Duration::ZERO)));
        let of_the_minute_before = age(Duration::from_secs(61));
        assert!((490..=510).contains(&of_the_minute_before));
        assert_eq!(age(Duration::from_secs(61)), 0);
    }

    #[test]
    fn an_old_latency_is_not_counted_among_new_ones() {
        let mut latencies = Latencies::default();
        latencies.record(Duration::from_secs(1));
        latencies.window_began -= Duration::from_secs(3_600);
        latencies.record(Duration::from_micros(100));
        assert!(latencies.quantiles().p99 < 110);
    }
}
