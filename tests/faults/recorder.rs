//! Records the operations, responses and violations of a fault test. Also provides the test's reference clock, which
//! the injected faults do not affect.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{SystemTime, UNIX_EPOCH};

use tokio::sync::watch;
use tokio::time::Instant;

use crate::judge::Violation;
use crate::judge::history::{Ack, Op};

/// At most this many violations of each kind are printed during the run. The file `violations.txt` lists all
/// violations.
const PRINTED_MAX: usize = 5;
/// Of each violation, at most this many characters are printed, because long texts are hard to compare by eye.
const PRINTED_CHARS_MAX: usize = 900;

pub struct Recorder {
    pub started: Instant,
    ops: Mutex<Vec<Op>>,
    /// One entry for each response to a writer: the writer's number and the time. The checks use these entries to
    /// compute how long the writers waited.
    answers: Mutex<Vec<(usize, Instant)>>,
    violations: Mutex<BTreeMap<&'static str, Vec<Violation>>>,
    pub refused: AtomicU64,
    pub retries: AtomicU64,
    pub moves: AtomicU64,
    pub stop_writers: watch::Sender<bool>,
    pub stop_readers: watch::Sender<bool>,
}

impl Recorder {
    pub fn new() -> Recorder {
        Recorder {
            started: Instant::now(),
            ops: Mutex::default(),
            answers: Mutex::default(),
            violations: Mutex::default(),
            refused: AtomicU64::default(),
            retries: AtomicU64::default(),
            moves: AtomicU64::default(),
            stop_writers: watch::channel(false).0,
            stop_readers: watch::channel(false).0,
        }
    }

    /// Prints a line with the time since the start.
    pub fn log(&self, what: &str) {
        println!("{:7.2} s  {what}", self.started.elapsed().as_secs_f64());
    }

    /// Adds an operation before it is sent, and returns its number.
    pub fn add_op(&self, op: Op) -> usize {
        let mut ops = lock(&self.ops);
        ops.push(op);
        ops.len() - 1
    }

    pub fn add_ack(&self, op: usize, ack: Ack) {
        lock(&self.ops)[op].acks.push(ack);
    }

    /// Records that the writer received a response and waits no longer.
    pub fn add_answer(&self, writer: usize) {
        lock(&self.answers).push((writer, Instant::now()));
    }

    pub fn add_violation(&self, violation: Violation) {
        let mut violations = lock(&self.violations);
        let of_kind = violations.entry(violation.kind).or_default();
        if of_kind.len() < PRINTED_MAX {
            let what: String = violation
                .description
                .chars()
                .take(PRINTED_CHARS_MAX)
                .collect();
            self.log(&format!("!! {}: {what}", violation.kind));
        }
        of_kind.push(violation);
    }

    pub fn add_violations(&self, violations: Vec<Violation>) {
        for violation in violations {
            self.add_violation(violation);
        }
    }

    pub fn violations_by_kind(&self) -> BTreeMap<&'static str, Vec<Violation>> {
        lock(&self.violations).clone()
    }

    pub fn ops(&self) -> Vec<Op> {
        lock(&self.ops).clone()
    }

    pub fn answers(&self) -> Vec<(usize, Instant)> {
        lock(&self.answers).clone()
    }

    pub fn increment(&self, counter: &AtomicU64) {
        counter.fetch_add(1, Ordering::Relaxed);
    }
}

/// Returns the time in microseconds since the epoch. The faults do not change this clock.
pub fn now_us() -> i64 {
    let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH);
    since_epoch.map_or(0, |time| time.as_micros() as i64)
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
