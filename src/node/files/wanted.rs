//! The files that this node lacks, and when it asks for each of them again.

use std::cmp::Reverse;
use std::collections::HashMap;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::Ts;
use chat_protocol::files::FileKey;

/// The pause between two attempts doubles from the first to the second value.
const PAUSE_MIN: Duration = Duration::from_secs(1);
const PAUSE_MAX: Duration = Duration::from_secs(3600);

/// It has one entry for each `.wanted` on the disk.
#[derive(Default)]
pub(super) struct WantedFiles(Mutex<HashMap<FileKey, Wanted>>);

struct Wanted {
    /// The time of the file's message.
    ts: Ts,
    due: Instant,
    pause: Duration,
}

impl WantedFiles {
    pub(super) fn add(&self, key: FileKey, ts: Ts) {
        let (due, pause) = (Instant::now(), PAUSE_MIN);
        lock(&self.0)
            .entry(key)
            .or_insert(Wanted { ts, due, pause });
    }

    pub(super) fn remove(&self, key: &FileKey) {
        lock(&self.0).remove(key);
    }

    pub(super) fn count(&self) -> u64 {
        lock(&self.0).len() as u64
    }

    /// Returns the newest files that are due, and counts an attempt for them.
    pub(super) fn take_due(&self, limit: usize, now: Instant) -> Vec<FileKey> {
        let mut all = lock(&self.0);
        let mut due: Vec<_> = all.iter_mut().filter(|(_, file)| file.due <= now).collect();
        due.sort_unstable_by_key(|(_, file)| Reverse(file.ts));
        let attempt = |(key, file): (&FileKey, &mut Wanted)| {
            file.due = now + file.pause;
            file.pause = (file.pause * 2).min(PAUSE_MAX);
            key.clone()
        };
        due.into_iter().take(limit).map(attempt).collect()
    }

    /// Makes all files due, because a node has come that may have them.
    pub(super) fn retry_all(&self, now: Instant) {
        for file in lock(&self.0).values_mut() {
            (file.due, file.pause) = (now, PAUSE_MIN);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(nonce: &str) -> FileKey {
        FileKey::parse(&format!("uidann.{nonce}/{:032x}-1", 7)).unwrap()
    }

    #[test]
    fn the_newest_file_comes_first_and_pauses_double() {
        let wanted = WantedFiles::default();
        wanted.add(key("old"), Ts(1));
        wanted.add(key("new"), Ts(2));
        let start = Instant::now();
        let due = |seconds| wanted.take_due(9, start + Duration::from_secs(seconds));
        assert_eq!(due(0), [key("new"), key("old")]);
        let attempts: Vec<u64> = (1..20).filter(|at| !due(*at).is_empty()).collect();
        assert_eq!(attempts, [1, 3, 7, 15]);
    }
}
