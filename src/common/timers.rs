//! Waits that tests can change. They are no settings for operators, and may go away in any version.
//!
//! Each such wait is a [`Timer`]. The options `--notify-waits` and `--alarm-minute` set some of them, and so do
//! the durations in the `Tuning` of a node and of a bridge.

use std::sync::LazyLock;
use std::time::Duration;

/// The environment variable with the [`Timers`] of a program that a test starts.
pub const VARIABLE: &str = "CHAT_TEST_TIMERS";

/// A wait's name for tests, and its usual length.
#[derive(Clone, Copy, Debug)]
pub struct Timer(pub &'static str, pub Duration);

/// The changed waits in milliseconds, such as `disk-stalled=2500,monitor-once=5000`. The default has those of [`VARIABLE`].
/// Tests that share a process give each node its own.
#[derive(Clone, Copy, Debug)]
pub struct Timers(pub &'static str);

impl Timer {
    /// Returns the length in this process.
    pub fn get(self) -> Duration {
        Timers::default().get(self)
    }
}

impl Timers {
    pub fn get(self, Timer(name, usual): Timer) -> Duration {
        let mut changed = self.0.split(',').filter_map(|item| item.split_once('='));
        let ms = changed.find_map(|(changed, ms)| ms.parse().ok().filter(|_| changed == name));
        ms.map_or(usual, Duration::from_millis)
    }

    /// Returns these timers with one of them changed. The memory is never freed, so call it only while a program starts.
    #[must_use]
    pub fn with(self, Timer(name, _): Timer, length: Duration) -> Timers {
        Timers(format!("{name}={},{}", length.as_millis(), self.0).leak())
    }
}

impl Default for Timers {
    fn default() -> Timers {
        static TEXT: LazyLock<String> =
            LazyLock::new(|| std::env::var(VARIABLE).unwrap_or_default());
        Timers(&TEXT)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_named_timer_changes() {
        let length =
            |name| Timers("poll=20,poll-again=30").get(Timer(name, Duration::from_secs(1)));
        assert_eq!(
            ["poll", "poll-again", "again"].map(|name| length(name).as_millis()),
            [20, 30, 1000]
        );
    }

    #[test]
    fn an_option_overrides_the_variable_and_keeps_its_other_timers() {
        let poll = Timer("poll", Duration::from_secs(1));
        let ping = Timer("ping", Duration::from_secs(1));
        let timers = Timers("poll=20,ping=30").with(poll, Duration::from_millis(5));
        assert_eq!(timers.get(poll), Duration::from_millis(5));
        assert_eq!(timers.get(ping), Duration::from_millis(30));
    }
}
