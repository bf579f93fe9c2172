//! Stops tokio's clock while real sockets and disks do their work.

use tokio::time::Instant;

use crate::support::DEADLINE;

/// Runs `work`, and fails if it has to wait for a timer. Meanwhile no timeout of a node or a bridge in this process
/// expires, however busy the machine is.
pub async fn without_timers<T>(work: impl Future<Output = T>) -> T {
    tokio::time::pause();
    // A paused clock jumps to the next timer whenever all tasks wait, but not while a blocking task runs.
    let (_working, ended) = std::sync::mpsc::sync_channel::<()>(0);
    tokio::task::spawn_blocking(move || ended.recv_timeout(DEADLINE));
    let began = Instant::now();
    let result = work.await;
    assert!(began.elapsed().is_zero(), "it has waited for a timer");
    tokio::time::resume();
    result
}
