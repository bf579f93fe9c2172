//! The web bridge's memory of earlier requests. A restart loses it, and a second bridge does not share it. Then a
//! retried text may be shown twice.

use std::collections::HashMap;
use std::sync::Mutex;
use std::time::Duration;

use blake3::Hash;
use chat_common::lock::lock;
use tokio::time::Instant;

/// How long after a request that did not get `ok` the same body counts as its retry.
const RETRY_WITHIN: Duration = Duration::from_secs(60);

/// The web bridge remembers at least this many hooks and notes, and at most twice as many.
const REMEMBERED_MIN: usize = 20_000;

#[derive(Debug, Default)]
pub(super) struct Memory {
    /// Each hook's last request with a text, until it is delivered. The key is the hash of the hook's token.
    last_requests: Mutex<Recent<Attempt>>,
    /// The notes about mistakes that a node has stored.
    notes: Mutex<Recent<()>>,
}

/// A request and its retries.
#[derive(Clone, Copy, Debug)]
pub(super) struct Attempt {
    body: Hash,
    first_seen: Instant,
    /// The random number from which the nonces of its messages are made.
    pub(super) number: u64,
}

impl Memory {
    /// Notes a request. It is a retry only if the hook's last request had the same body and did not get `ok`. In "down,
    /// up, down", the "up" may have gone to another bridge.
    pub(super) fn attempt(&self, hook: Hash, body: Hash, now: Instant) -> Attempt {
        let mut last_requests = lock(&self.last_requests);
        let last = last_requests.get(&hook);
        let retried = last.filter(|last| last.body == body && now < last.first_seen + RETRY_WITHIN);
        let attempt = retried.unwrap_or_else(|| Attempt {
            body,
            first_seen: now,
            number: random_number(),
        });
        last_requests.insert(hook, attempt);
        attempt
    }

    pub(super) fn note_delivered(&self, hook: Hash, attempt: Attempt) {
        let mut last_requests = lock(&self.last_requests);
        if last_requests
            .get(&hook)
            .is_some_and(|last| last.number == attempt.number)
        {
            last_requests.remove(&hook);
        }
    }

    pub(super) fn has_sent_note(&self, note: &Hash) -> bool {
        lock(&self.notes).get(note).is_some()
    }

    pub(super) fn remember_note(&self, note: Hash) {
        lock(&self.notes).insert(note, ());
    }
}

pub(super) fn random_number() -> u64 {
    getrandom::u64().expect("the system provides random numbers")
}

/// A map that drops the entries which have not been written for longest, many at a time.
#[derive(Debug)]
struct Recent<T> {
    newer: HashMap<Hash, T>,
    older: HashMap<Hash, T>,
}

impl<T> Default for Recent<T> {
    fn default() -> Self {
        Recent {
            newer: HashMap::new(),
            older: HashMap::new(),
        }
    }
}

impl<T: Clone> Recent<T> {
    fn get(&self, key: &Hash) -> Option<T> {
        self.newer.get(key).or_else(|| self.older.get(key)).cloned()
    }

    fn insert(&mut self, key: Hash, value: T) {
        if self.newer.len() >= REMEMBERED_MIN {
            self.older = std::mem::take(&mut self.newer);
        }
        self.newer.insert(key, value);
    }

    fn remove(&mut self, key: &Hash) {
        self.newer.remove(key);
        self.older.remove(key);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_body_is_a_retry_for_one_minute_if_it_was_not_delivered() {
        let memory = Memory::default();
        let hash = blake3::hash(b"down");
        let start = Instant::now();
        let number = |seconds| {
            memory
                .attempt(hash, hash, start + Duration::from_secs(seconds))
                .number
        };
        let first = number(0);
        assert_eq!(number(59), first);
        assert_ne!(number(60), first);
    }

    #[test]
    fn the_oldest_notes_are_forgotten() {
        let memory = Memory::default();
        let note = |n: usize| blake3::hash(&n.to_le_bytes());
        (0..=2 * REMEMBERED_MIN).for_each(|n| memory.remember_note(note(n)));
        assert!(!memory.has_sent_note(&note(0)));
        assert!(memory.has_sent_note(&note(REMEMBERED_MIN)));
    }
}
