//! Holds values back until they stop changing. IRC and telnet print each edit in full, and a bot streams its answer by edits.

use std::time::{Duration, Instant};

/// A value is due when it has not changed for this long.
const REST: Duration = Duration::from_secs(5);

/// A value that never rests, such as a progress bar, is due this often.
const HOLD_MAX: Duration = Duration::from_secs(300);

/// With more values, the oldest is due at once.
const HELD_MAX: usize = 32;

#[derive(Debug)]
pub struct Debouncer<K, V>(Vec<Held<K, V>>);

#[derive(Debug)]
struct Held<K, V> {
    key: K,
    value: V,
    since: Instant,
    due_at: Instant,
}

impl<K, V> Default for Debouncer<K, V> {
    fn default() -> Self {
        Debouncer(Vec::new())
    }
}

impl<K: PartialEq, V> Debouncer<K, V> {
    /// Replaces the key's value. Returns another value if there is no room for it any more.
    #[must_use]
    pub fn hold(&mut self, key: K, value: V, now: Instant) -> Option<V> {
        if let Some(held) = self.0.iter_mut().find(|held| held.key == key) {
            held.value = value;
            held.due_at = (now + REST).min(held.since + HOLD_MAX);
            return None;
        }
        self.0.push(Held {
            key,
            value,
            since: now,
            due_at: now + REST,
        });
        (self.0.len() > HELD_MAX).then(|| self.0.remove(0).value)
    }

    pub fn take(&mut self, key: &K) -> Option<V> {
        self.take_where(|held| held.key == *key).pop()
    }

    pub fn deadline(&self) -> Option<Instant> {
        self.0.iter().map(|held| held.due_at).min()
    }

    pub fn take_due(&mut self, now: Instant) -> Vec<V> {
        self.take_where(|held| held.due_at <= now)
    }

    fn take_where(&mut self, is_taken: impl Fn(&Held<K, V>) -> bool) -> Vec<V> {
        let taken = self
            .0
            .extract_if(.., |held| is_taken(held))
            .map(|held| held.value)
            .collect();
        self.0.shrink_to_fit();
        taken
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_changing_value_is_due_when_it_rests_and_every_five_minutes() {
        let mut held = Debouncer::default();
        let start = Instant::now();
        let mut due = Vec::new();
        for second in 0..500 {
            let now = start + Duration::from_secs(second);
            if second <= 400 {
                assert_eq!(held.hold("progress", second, now), None);
            }
            due.extend(held.take_due(now).into_iter().map(|value| (second, value)));
        }
        assert_eq!(due, [(300, 300), (405, 400)]);
    }

    #[test]
    fn the_oldest_value_makes_room() {
        let mut held = Debouncer::default();
        let pushed_out = (0..=HELD_MAX).filter_map(|it| held.hold(it, it, Instant::now()));
        assert_eq!(Vec::from_iter(pushed_out), [0]);
    }
}
