//! The threads on which reads run.
//!
//! Tokio's threads for blocking work come and go, and glibc keeps the freed pages of SQLite's caches in a heap for each
//! thread. With reads on those, the node's memory would grow for hours, up to eight heaps for each core.

use std::io;
use std::sync::{Arc, Mutex, mpsc};

use chat_common::lock::lock;
use tokio::sync::oneshot;

type Job = Box<dyn FnOnce() + Send>;

/// The thread ends when this is dropped. Only an idle one gets a job, so sending never blocks.
#[derive(Clone, Debug)]
struct Thread(mpsc::SyncSender<Job>);

impl Thread {
    fn start() -> io::Result<Thread> {
        let (jobs, waiting) = mpsc::sync_channel::<Job>(1);
        std::thread::Builder::new()
            .name("store-reader".to_owned())
            .spawn(move || waiting.into_iter().for_each(|job| job()))?;
        Ok(Thread(jobs))
    }
}

/// Has as many threads as have ever worked at the same time.
#[derive(Debug, Default)]
pub(super) struct ReaderThreads {
    idle: Arc<Mutex<Vec<Thread>>>,
}

impl ReaderThreads {
    /// Runs `work` on the idle thread that was used last, or on a new one. It drops `permits` when that thread is idle
    /// again, even if nobody waits for the result. If `work` panics, there is no result.
    pub(super) fn run<T: Send + 'static>(
        &self,
        permits: impl Send + 'static,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> io::Result<oneshot::Receiver<T>> {
        let last_used = lock(&self.idle).pop();
        let thread = last_used.map_or_else(Thread::start, Ok)?;
        let (reply, result) = oneshot::channel();
        let (idle, same_thread) = (Arc::clone(&self.idle), thread.clone());
        let job = move || {
            let value = work();
            lock(&idle).push(same_thread);
            drop(permits);
            let _ = reply.send(value);
        };
        let _ = thread.0.send(Box::new(job));
        Ok(result)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Barrier;
    use std::thread::{ThreadId, current};

    use super::*;

    async fn next_thread(threads: &ReaderThreads) -> ThreadId {
        threads.run((), || current().id()).unwrap().await.unwrap()
    }

    #[tokio::test]
    async fn reads_that_follow_each_other_stay_on_one_thread_after_a_burst() {
        let threads = ReaderThreads::default();
        let all_run = Arc::new(Barrier::new(3));
        let burst = [(); 3].map(|()| {
            let all_run = Arc::clone(&all_run);
            threads.run((), move || all_run.wait()).unwrap()
        });
        for read in burst {
            read.await.unwrap();
        }
        let first = next_thread(&threads).await;
        for _ in 0..100 {
            assert_eq!(next_thread(&threads).await, first);
        }
    }

    #[tokio::test]
    async fn a_panic_ends_only_its_own_read() {
        let threads = ReaderThreads::default();
        let crashed = threads.run((), || panic!("a faulty query")).unwrap();
        assert!(crashed.await.is_err());
        assert_eq!(threads.run((), || 7).unwrap().await, Ok(7));
    }
}
