//! Tasks without which a node cannot work.

use std::panic::AssertUnwindSafe;
use std::process;

use futures_util::FutureExt;

/// Runs `work`, and aborts the process if `work` panics. If the node ran on without the task, it would show its clients
/// no new messages, or give its peers wrong information. Aborting loses no stored data, and clients continue on another
/// node or after this node's restart. `what` names the task in the error message.
pub async fn run_or_abort(what: &str, work: impl Future<Output = ()>) {
    if AssertUnwindSafe(work).catch_unwind().await.is_err() {
        tracing::error!("{what} has failed: the node stops");
        chat_common::output::flush();
        process::abort()
    }
}
