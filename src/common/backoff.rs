//! The retry policy of background jobs: the pause doubles with each failure in a row, and a service may ask for more.

use std::time::Duration;

const PAUSE_MAX: Duration = Duration::from_secs(300);

/// The longest `Retry-After` that a job obeys, unless it sets another limit.
pub const ASKED_MAX: Duration = Duration::from_secs(3600);

#[derive(Clone, Copy, Debug)]
pub struct Backoff {
    first: Duration,
    /// The longest pause that a service can ask for, so that a wrong date does not stop a job for good.
    retry_after_max: Duration,
    failures: u32,
}

impl Backoff {
    /// Obeys a `Retry-After` of up to an hour.
    pub const fn new(first: Duration) -> Backoff {
        Backoff {
            first,
            retry_after_max: ASKED_MAX,
            failures: 0,
        }
    }

    #[must_use]
    pub const fn obeying(self, retry_after_max: Duration) -> Backoff {
        Backoff {
            retry_after_max,
            ..self
        }
    }

    /// Counts a failure, and returns the pause before the next attempt.
    pub fn fail(&mut self, retry_after: Option<Duration>) -> Duration {
        let doubled = self
            .first
            .saturating_mul(2u32.saturating_pow(self.failures));
        self.failures = self.failures.saturating_add(1);
        let asked = retry_after.unwrap_or_default().min(self.retry_after_max);
        doubled.min(PAUSE_MAX).max(asked)
    }

    pub fn reset(&mut self) {
        self.failures = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_double_up_to_five_minutes_and_a_service_can_ask_for_an_hour() {
        let mut backoff = Backoff::new(Duration::from_secs(10));
        let pauses = Vec::from_iter((0..100).map(|_| backoff.fail(None).as_secs()));
        assert_eq!(pauses[..6], [10, 20, 40, 80, 160, 300]);
        assert_eq!(pauses[99], 300);
        backoff.reset();
        let asked = [1, 120, 3601].map(|s| backoff.fail(Some(Duration::from_secs(s))).as_secs());
        assert_eq!(asked, [10, 120, 3600]);
    }
}
