//! Statistics of the store, which the node reports to its administrators.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::Mutex;
use std::time::Instant;

use chat_common::lock::lock;

use super::disk::damage::Damage;
use crate::support::latencies::Latencies;

/// The store's statistics at one moment.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Figures {
    /// Number of committed and of failed transactions since the start.
    pub commits: u64,
    pub failed_commits: u64,
    /// The last transaction failed: the disk is full or broken.
    pub failing: bool,
    /// Events written since the start.
    pub events_written: u64,
    /// Events in the log.
    pub events: u64,
    /// Events in the largest transaction.
    pub batch_max: u64,
    /// Median and 99th percentile of the time from receiving an event to committing it, in microseconds, over the last
    /// one to two minutes.
    pub commit_us_p50: u64,
    pub commit_us_p99: u64,
    /// Number of requests that wait for the thread that writes to the log.
    pub queue: usize,
    /// Size of the event log's database and of its write-ahead log, in bytes.
    pub file_bytes: u64,
    pub wal_bytes: u64,
}

/// Counts the store's transactions and events. The thread that writes to the log updates the counters, and every thread
/// can read them.
#[derive(Debug)]
pub(super) struct Counters {
    path: PathBuf,
    state: Mutex<CounterState>,
    /// The damage that a read, a transaction or the search's indexer has met.
    pub(super) damage: Arc<Damage>,
}

#[derive(Debug, Default)]
struct CounterState {
    counts: Figures,
    latencies: Latencies,
}

impl Counters {
    pub(super) fn new(log: &Path) -> Counters {
        Counters {
            path: log.to_owned(),
            state: Mutex::default(),
            damage: Arc::default(),
        }
    }

    /// Records a committed transaction. `received` holds the arrival time of each request in the transaction. `written`
    /// is the number of events in the transaction.
    pub(super) fn record_commit(&self, received: &[Instant], written: u64) {
        let now = Instant::now();
        let mut state = lock(&self.state);
        for at in received {
            state.latencies.record(now - *at);
        }
        state.counts.commits += 1;
        state.counts.failing = false;
        state.counts.events_written += written;
        state.counts.batch_max = state.counts.batch_max.max(written);
    }

    pub(super) fn record_failure(&self) {
        let mut state = lock(&self.state);
        state.counts.failed_commits += 1;
        state.counts.failing = true;
    }

    pub(super) fn is_failing(&self) -> bool {
        let state = lock(&self.state);
        state.counts.failing
    }

    pub(super) fn with_file_sizes(&self, figures: Figures) -> Figures {
        let bytes = |path: &Path| std::fs::metadata(path).map_or(0, |metadata| metadata.len());
        let mut wal = self.path.clone().into_os_string();
        wal.push("-wal");
        Figures {
            file_bytes: bytes(&self.path),
            wal_bytes: bytes(Path::new(&wal)),
            ..figures
        }
    }

    pub(super) fn snapshot(&self, queue: usize, events: u64) -> Figures {
        let mut state = lock(&self.state);
        let commits = state.latencies.quantiles();
        Figures {
            commit_us_p50: commits.p50,
            commit_us_p99: commits.p99,
            events,
            queue,
            ..state.counts
        }
    }
}
