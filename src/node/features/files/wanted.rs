//! The files that this node lacks, and when it asks for each of them again.

use std::cmp::Reverse;
use std::collections::HashMap;
use std::sync::Mutex;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicBool, AtomicU64};
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::Ts;
use chat_protocol::files::FileKey;

/// The pause between two attempts doubles from the first to the second value.
const PAUSE_MIN: Duration = Duration::from_secs(1);
const PAUSE_MAX: Duration = Duration::from_secs(3600);

/// The longest pause for a file that a peer may have, as while this disk is full. It grows with the number of files.
const AVAILABLE_PAUSE_MAX: Duration = Duration::from_secs(60);
const AVAILABLE_PAUSE_PER_FILE: Duration = Duration::from_millis(20);

/// It has one entry for each `.wanted` on the disk.
#[derive(Default)]
pub(super) struct WantedFiles {
    all: Mutex<HashMap<FileKey, Wanted>>,
    /// The files of all messages that were stored by this time have been added.
    followed_at: Mutex<Option<Instant>>,
    /// True once the files that were wanted before the node's start have been added.
    pub has_earlier: AtomicBool,
    steps: AtomicU64,
}

pub(crate) struct FileBacklog {
    /// The node has the files of the messages that it had at this time, except for the unavailable ones.
    pub complete_as_of: Option<Instant>,
    pub pending: u64,
    pub unavailable: u64,
    /// Grows during long work, such as the download of a large file.
    pub steps: u64,
}

struct Wanted {
    /// The time of the file's message.
    ts: Ts,
    due: Instant,
    pause: Duration,
    /// Its message was stored after this time.
    stored_after: Option<Instant>,
    /// True if no linked node had it at the last attempt.
    is_unavailable: bool,
}

impl WantedFiles {
    pub(super) fn add(&self, key: FileKey, ts: Ts) {
        let wanted = Wanted {
            ts,
            due: Instant::now(),
            pause: PAUSE_MIN,
            stored_after: self.followed_at(),
            is_unavailable: false,
        };
        lock(&self.all).entry(key).or_insert(wanted);
    }

    pub(super) fn set_unavailable(&self, key: &FileKey, is_unavailable: bool) {
        let mut all = lock(&self.all);
        let pause_max = AVAILABLE_PAUSE_MAX.max(AVAILABLE_PAUSE_PER_FILE * all.len() as u32);
        if let Some(file) = all.get_mut(key) {
            file.is_unavailable = is_unavailable;
            if !is_unavailable {
                file.due = file.due.min(Instant::now() + pause_max);
            }
        }
    }

    pub(super) fn count_step(&self) {
        self.steps.fetch_add(1, SeqCst);
    }

    pub(super) fn set_followed_at(&self, time: Instant) {
        *lock(&self.followed_at) = Some(time);
    }

    fn followed_at(&self) -> Option<Instant> {
        lock(&self.followed_at).filter(|_| self.has_earlier.load(SeqCst))
    }

    pub(super) fn backlog(&self) -> FileBacklog {
        let mut backlog = FileBacklog {
            complete_as_of: self.followed_at(),
            pending: 0,
            unavailable: 0,
            steps: self.steps.load(SeqCst),
        };
        for file in lock(&self.all).values() {
            if file.is_unavailable {
                backlog.unavailable += 1;
            } else {
                backlog.pending += 1;
                backlog.complete_as_of = backlog.complete_as_of.min(file.stored_after);
            }
        }
        backlog
    }

    pub(super) fn remove(&self, key: &FileKey) {
        lock(&self.all).remove(key);
    }

    pub(super) fn count(&self) -> u64 {
        lock(&self.all).len() as u64
    }

    /// Returns the newest files that are due, and counts an attempt for them.
    pub(super) fn take_due(&self, limit: usize, now: Instant) -> Vec<FileKey> {
        let mut all = lock(&self.all);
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
        for file in lock(&self.all).values_mut() {
            file.due = now;
            file.pause = PAUSE_MIN;
            file.is_unavailable = false;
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
    fn a_file_that_a_peer_has_is_tried_each_minute_and_a_lost_one_less_often() {
        let wanted = WantedFiles::default();
        wanted.add(key("lost"), Ts(1));
        wanted.add(key("large"), Ts(2));
        wanted.take_due(9, Instant::now() + PAUSE_MAX);
        wanted.set_unavailable(&key("lost"), true);
        wanted.set_unavailable(&key("large"), false);
        let due = wanted.take_due(9, Instant::now() + AVAILABLE_PAUSE_MAX);
        assert_eq!(due, [key("large")]);
    }

    #[test]
    fn a_file_keeps_the_node_incomplete_unless_no_linked_node_has_it() {
        let wanted = WantedFiles::default();
        let before = Instant::now();
        let after = before + Duration::from_secs(1);
        wanted.set_followed_at(before);
        assert_eq!(
            wanted.backlog().complete_as_of,
            None,
            "before the first sweep"
        );
        wanted.has_earlier.store(true, SeqCst);
        wanted.add(key("runbook"), Ts(1));
        wanted.set_followed_at(after);
        assert_eq!(wanted.backlog().complete_as_of, Some(before));
        wanted.set_unavailable(&key("runbook"), true);
        assert_eq!(wanted.backlog().complete_as_of, Some(after));
        wanted.retry_all(after);
        assert_eq!(
            wanted.backlog().complete_as_of,
            Some(before),
            "a node has come"
        );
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
