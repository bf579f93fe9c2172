//! Stops or slows tokio's clock while real sockets and disks do their work.

use std::time::Duration;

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

/// Runs `work`, and fails if it has to wait for timers of more than `limit`. Unlike a measured time, this holds on a
/// busy machine: the clock moves only while the test's thread gets its turns, and stops at the limit, so that slow work
/// can still end. Meanwhile no longer timeout of a node or a bridge in this process expires.
pub async fn with_timers_up_to<T>(limit: Duration, work: impl Future<Output = T>) -> T {
    const STEP: Duration = Duration::from_millis(10);
    tokio::time::pause();
    // This blocking task keeps the clock from jumping, as above.
    let (_working, ended) = std::sync::mpsc::sync_channel::<()>(0);
    tokio::task::spawn_blocking(move || ended.recv());
    let clock = async {
        let end = Instant::now() + limit;
        let deadline = std::time::Instant::now() + DEADLINE;
        while std::time::Instant::now() < deadline {
            let pause = tokio::task::spawn_blocking(|| std::thread::park_timeout(STEP));
            pause.await.unwrap();
            if Instant::now() < end {
                tokio::time::advance(STEP).await;
            }
        }
    };
    let result = tokio::select! {
        result = work => result,
        () = clock => panic!("it waits for longer than {limit:?}"),
    };
    tokio::time::resume();
    result
}
