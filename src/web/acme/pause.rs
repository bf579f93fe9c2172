//! The pause after a failed order. Authorities allow only a few failures an hour, so it outlasts a restart.

use serde::{Deserialize, Serialize};

/// The pause after the first failure, in seconds. It doubles with each further one.
const FIRST_S: i64 = 60;
const LONGEST_S: i64 = 6 * 3600;

/// The longest pause that an authority may ask for, in seconds. The limits of Let's Encrypt span a week.
const ASKED_MAX_S: i64 = 7 * 86_400;

/// Times are in seconds since the epoch.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub(super) struct Pause {
    /// How many orders in a row have failed.
    failures: u32,
    since: i64,
    until: i64,
    /// Until then the authority wants no request, so not even the operator ends the pause earlier.
    asked_until: i64,
    /// The reason for the failure, in the words of the log.
    pub reason: String,
    /// The names that were ordered.
    #[serde(default)]
    pub hosts: Vec<String>,
}

impl Pause {
    /// Begins the pause after a failure. `asked_s` is the authority's `Retry-After`, or 0.
    pub fn after(before: Option<&Pause>, reason: String, asked_s: i64, now: i64) -> Pause {
        let earlier = before.map_or(0, |before| before.failures);
        let doubled = FIRST_S.saturating_mul(2_i64.saturating_pow(earlier));
        let asked_until = now + asked_s.clamp(0, ASKED_MAX_S);
        Pause {
            failures: earlier.saturating_add(1),
            since: now,
            until: asked_until.max(now + doubled.min(LONGEST_S)),
            asked_until,
            reason,
            hosts: Vec::new(),
        }
    }

    /// Makes this the longest pause. The operator can still end it.
    pub fn longest(mut self) -> Pause {
        self.until = self.until.max(self.since + LONGEST_S);
        self
    }

    /// Ends the pause, as far as the authority has not asked for it.
    pub fn shorten(&mut self) {
        self.until = self.asked_until;
    }

    /// Returns whether the operator has changed the names since, and the authority has not asked for the pause.
    pub fn is_about_other_names(&self, hosts: &[String], now: i64) -> bool {
        !self.hosts.is_empty() && self.hosts != hosts && self.asked_until <= now
    }

    pub fn can_be_ended(&self, now: i64) -> bool {
        self.asked_until <= now || self.asked_until < self.until
    }

    /// Returns the seconds until the next order. A clock that was set back by more than a small correction ends the
    /// pause, which could otherwise last for years.
    pub fn left_s(&self, now: i64) -> i64 {
        if now.saturating_add(FIRST_S) < self.since {
            return 0;
        }
        self.until.saturating_sub(now).max(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: i64 = 1_800_000_000;

    fn first(asked_s: i64) -> Pause {
        Pause::after(None, String::new(), asked_s, NOW)
    }

    #[test]
    fn the_pause_doubles_from_a_minute_up_to_six_hours() {
        let next = |before: &Pause| Some(Pause::after(Some(before), String::new(), 0, NOW));
        let pauses = std::iter::successors(Some(first(0)), next).take(100);
        let minutes: Vec<i64> = pauses.map(|pause| pause.left_s(NOW) / 60).collect();
        assert_eq!(minutes[..9], [1, 2, 4, 8, 16, 32, 64, 128, 256]);
        assert_eq!(minutes[9..], [360; 91]);
    }

    #[test]
    fn the_operator_ends_a_pause_but_not_one_that_the_authority_has_asked_for() {
        for (asked_s, left_s) in [(0, 0), (86_400, 86_400), (i64::MAX, ASKED_MAX_S)] {
            let mut pause = first(asked_s);
            pause.shorten();
            assert_eq!(pause.left_s(NOW), left_s);
        }
    }

    #[test]
    fn a_clock_that_jumps_either_way_ends_the_pause() {
        let left_s = [-86_400, -1, 59, 86_400].map(|jump| first(0).left_s(NOW + jump));
        assert_eq!(left_s, [0, 61, 1, 0]);
    }
}
