//! Judges the disk by the writer's transactions: how long they take, and whether they fail. It reads no clock, and
//! needs no answer from the writer, which may hang.
//!
//! The time in the queue does not count, so an import that keeps the writer busy is no stall.

use std::time::{Duration, Instant};

use chat_common::timers::Timer;

/// A transaction that takes this long is slow. It begins no stall, but continues one.
const SLOW: Duration = Duration::from_secs(1);

const STALLED: Timer = Timer("disk-stalled", Duration::from_secs(5));

/// Senders over HTTP give up after this time.
const HUNG: Duration = Duration::from_secs(10);

/// A trouble is over when it has not recurred for this long. One success proves little: a transaction may change
/// nothing, or be just small enough for a full disk.
const RECOVERY: Duration = Duration::from_secs(4);

/// A stall that returns within the first time needs the second to be over. Machines that stall in turn then do not pass
/// their users around.
const RELAPSE_WITHIN: Duration = Duration::from_secs(300);
const RELAPSE_RECOVERY: Duration = Duration::from_secs(30);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DiskState {
    Well,
    /// The running transaction is slow, which is no trouble yet.
    Waiting,
    Stalled,
    Hung,
    Failing,
}

#[derive(Debug, Default)]
pub(crate) struct DiskWatch {
    running_since: Option<Instant>,
    /// When the last transaction with each trouble ended.
    stalled_at: Option<Instant>,
    hung_at: Option<Instant>,
    failed_at: Option<Instant>,
    has_relapsed: bool,
}

impl DiskWatch {
    pub(super) fn begin(&mut self, now: Instant) {
        self.running_since = Some(now);
    }

    /// Ends one step of a large transaction, which would otherwise look stalled while it only computes.
    pub(super) fn note_progress(&mut self, now: Instant) {
        self.end(false, now);
        self.begin(now);
    }

    pub(super) fn end(&mut self, has_failed: bool, now: Instant) {
        let took = self.running_for(now);
        if took >= STALLED.get() && !self.is_stall_recent(now) {
            self.has_relapsed = self.is_within(self.stalled_at, RELAPSE_WITHIN, now);
        }
        if took >= STALLED.get() || (took >= SLOW && self.is_stall_recent(now)) {
            self.stalled_at = Some(now);
        }
        if took >= HUNG {
            self.hung_at = Some(now);
        }
        if has_failed {
            self.failed_at = Some(now);
        }
        self.running_since = None;
    }

    pub(crate) fn state(&self, now: Instant) -> DiskState {
        match self.running_for(now) {
            _ if self.is_within(self.failed_at, RECOVERY, now) => DiskState::Failing,
            wait if wait >= HUNG || self.is_within(self.hung_at, RECOVERY, now) => DiskState::Hung,
            wait if wait >= STALLED.get() || self.is_stall_recent(now) => DiskState::Stalled,
            wait if wait >= SLOW => DiskState::Waiting,
            _ => DiskState::Well,
        }
    }

    fn running_for(&self, now: Instant) -> Duration {
        now.duration_since(self.running_since.unwrap_or(now))
    }

    fn is_stall_recent(&self, now: Instant) -> bool {
        let recovery = if self.has_relapsed {
            RELAPSE_RECOVERY
        } else {
            RECOVERY
        };
        self.is_within(self.stalled_at, recovery, now)
    }

    /// Waiting for a transaction is no recovery.
    fn is_within(&self, trouble: Option<Instant>, time: Duration, now: Instant) -> bool {
        trouble.is_some_and(|at| self.running_since.unwrap_or(now).duration_since(at) < time)
    }
}

#[cfg(test)]
mod tests {
    use super::DiskState::*;
    use super::*;

    /// Runs transactions of so many seconds, one second apart. Returns each new state with its second.
    fn changes(transactions: &[(u64, bool)]) -> Vec<(u64, DiskState)> {
        let start = Instant::now();
        let mut watch = DiskWatch::default();
        let mut states = Vec::new();
        let at = |second| start + Duration::from_secs(second);
        let mut begin = 0;
        for (seconds, has_failed) in transactions {
            watch.begin(at(begin));
            states.extend((begin..=begin + seconds).map(|it| (it, watch.state(at(it)))));
            watch.end(*has_failed, at(begin + seconds));
            begin += seconds + 1;
        }
        states.dedup_by_key(|(_, state)| *state);
        states
    }

    const QUICK: (u64, bool) = (0, false);

    #[test]
    fn a_write_that_does_not_return_is_noticed_and_the_disk_recovers() {
        assert_eq!(
            changes(&[(60, false), QUICK, QUICK, QUICK, QUICK]),
            [
                (0, Well),
                (1, Waiting),
                (5, Stalled),
                (10, Hung),
                (64, Well)
            ]
        );
    }

    #[test]
    fn a_slow_disk_stays_stalled_between_its_writes() {
        assert_eq!(
            changes(&[(8, false), QUICK, (4, false), (2, false), QUICK, (8, false)]),
            [(0, Well), (1, Waiting), (5, Stalled)]
        );
    }

    #[test]
    fn a_disk_that_stalls_again_and_again_stays_stalled() {
        let hiccup = [&[(6, false)], &[QUICK; 20][..]].concat();
        assert_eq!(
            changes(&hiccup.repeat(5))[3..],
            [(10, Well), (28, Waiting), (32, Stalled)]
        );
    }

    #[test]
    fn a_busy_disk_is_not_stalled() {
        assert!(
            changes(&[(4, false); 20])
                .iter()
                .all(|it| matches!(it.1, Well | Waiting))
        );
    }

    #[test]
    fn a_small_write_between_failures_is_no_recovery() {
        assert_eq!(
            changes(&[(0, true), QUICK, (0, true), QUICK, QUICK]),
            [(0, Well), (1, Failing)]
        );
    }

    #[test]
    fn a_large_transaction_stalls_only_when_it_stops_making_progress() {
        let start = Instant::now();
        let mut watch = DiskWatch::default();
        let at = |second| start + Duration::from_secs(second);
        watch.begin(at(0));
        (1..=30).for_each(|second| watch.note_progress(at(second)));
        assert_eq!(
            [30, 35].map(|second| watch.state(at(second))),
            [Well, Stalled]
        );
    }
}
