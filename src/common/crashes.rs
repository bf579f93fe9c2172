//! Remembers which tasks and threads of this process have panicked, so that nodes and bridges can raise an alarm.

use std::collections::BTreeSet;
use std::panic::AssertUnwindSafe;
use std::sync::Mutex;
use std::time::Duration;

use chat_protocol::health::{Alarm, AlarmKind};
use futures_util::FutureExt;

use crate::backoff::Backoff;
use crate::lock::lock;

static CRASHED: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());

/// Records a crash of the named job if a panic drops it.
pub struct CrashGuard(pub &'static str);

impl Drop for CrashGuard {
    fn drop(&mut self) {
        if std::thread::panicking() {
            record(self.0);
        }
    }
}

/// Runs a job until it ends, and starts it again after each panic. Ending the process would be worse: all nodes have
/// the same data, so they might all meet the same panic.
pub async fn keep_running<F: Future<Output = ()>>(name: &'static str, start: impl Fn() -> F) {
    let mut backoff = Backoff::new(Duration::from_millis(100));
    while AssertUnwindSafe(start()).catch_unwind().await.is_err() {
        record(name);
        tokio::time::sleep(backoff.fail(None)).await;
    }
}

pub fn record(job: &'static str) {
    tracing::error!(job, "a background job has crashed");
    lock(&CRASHED).insert(job);
}

/// The alarm lasts until the process ends, because a panic may have left any state behind.
pub fn alarm() -> Option<Alarm> {
    let jobs = Vec::from_iter(lock(&CRASHED).iter().copied()).join(", ");
    let text = format!("a background job has crashed: {jobs}");
    (!jobs.is_empty()).then(|| Alarm::new(AlarmKind::JobCrashed, text))
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use tokio_util::task::TaskTracker;

    use super::*;
    use crate::spawn::SpawnBoxed;

    #[tokio::test]
    async fn a_job_that_panics_raises_an_alarm_and_starts_again() {
        let starts = Cell::new(0);
        let job = || async { assert!(starts.replace(starts.get() + 1) > 0, "the first run fails") };
        keep_running("juggling", job).await;
        assert_eq!(starts.get(), 2);
        assert!(alarm().unwrap().text.contains("juggling"));
    }

    #[tokio::test]
    async fn any_other_task_that_panics_is_named_by_its_file() {
        let task = TaskTracker::new().spawn_boxed(async { panic!("it fails") });
        assert!(task.await.is_err());
        assert!(alarm().unwrap().text.contains(file!()));
    }
}
