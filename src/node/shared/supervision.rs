//! Runs a job in a task of its own, so that its panic ends no other job.

use std::sync::Arc;

use chat_common::crashes::keep_running;
use chat_common::spawn::SpawnBoxed;

use super::Shared;

/// Runs the job until the node stops. A panic raises an alarm, and the job starts again.
pub(crate) fn start_job<F>(shared: &Arc<Shared>, name: &'static str, job: fn(Arc<Shared>) -> F)
where
    F: Future<Output = ()> + Send + 'static,
{
    let node = Arc::clone(shared);
    let running = keep_running(name, move || job(Arc::clone(&node)));
    shared
        .tasks
        .spawn_boxed(shared.stop.clone().run_until_cancelled_owned(running));
}
