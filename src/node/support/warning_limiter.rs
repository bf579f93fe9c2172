//! Rate-limits warnings that a remote party can trigger repeatedly: the node logs at most one warning per minute for
//! each IP address or node.

use std::collections::HashMap;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use chat_common::listen::counted_address;
use chat_common::lock::lock;

/// Time between two warnings about the same address or node.
const WARN_EVERY: Duration = Duration::from_secs(60);

/// Maximum number of IP addresses and nodes that are tracked. At this limit, warnings about further ones are
/// suppressed.
const WARNED_MAX: usize = 1024;

/// The addresses and nodes about which the log got a warning in the last minute.
#[derive(Debug, Default)]
pub struct Warnings(Mutex<HashMap<String, Instant>>);

impl Warnings {
    /// Returns whether the caller should log a warning: true if none was logged in the last minute about the same IP
    /// address or node (`whom`).
    pub fn should_warn(&self, whom: &str) -> bool {
        let address = whom.parse().map(counted_address);
        let whom = address.map_or_else(|_| whom.to_owned(), |address| address.to_string());
        let now = Instant::now();
        let mut warned = lock(&self.0);
        warned.retain(|_, at| now < *at + WARN_EVERY);
        let due = warned.len() < WARNED_MAX && !warned.contains_key(&whom);
        if due {
            warned.insert(whom, now);
        }
        due
    }

    /// Returns whether there was no warning in the last minute.
    #[cfg(test)]
    pub fn is_empty(&self) -> bool {
        lock(&self.0).is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_attempts_of_the_same_peer_cause_only_one_warning() {
        let warnings = Warnings::default();
        let due = ["a", "a", "b", "a"].map(|whom| warnings.should_warn(whom));
        assert_eq!(due, [true, false, true, false]);
        let same_network = ["2001:db8::1", "2001:db8::2"].map(|whom| warnings.should_warn(whom));
        assert_eq!(same_network, [true, false]);
    }

    #[test]
    fn warnings_about_thousands_of_peers_stop_at_a_limit() {
        let warnings = Warnings::default();
        let due = (0..10_000).filter(|n| warnings.should_warn(&n.to_string()));
        assert_eq!(due.count(), WARNED_MAX);
    }
}
