//! Tasks without which a node cannot work.

use std::panic::AssertUnwindSafe;
use std::process;

use futures_util::FutureExt;

/// Runs `work`, and ends the process if it panics. Without the task, the node would keep its clients but show them no
/// new messages, or give its peers wrong information. Ending the process loses no stored data: another node takes over,
/// or this one after a restart. `what` names the task in the error message.
pub async fn run_or_abort(what: &str, work: impl Future<Output = ()>) {
    if AssertUnwindSafe(work).catch_unwind().await.is_err() {
        tracing::error!("{what} has failed: the node stops");
        process::abort()
    }
}
