//! Reads that can wait, and the queues in which they do.
//!
//! A session's answers keep their order, so its message cannot pass its own read. Instead the read is hurried: it leaves
//! each long queue for a short one, in which only such reads stand.

use std::sync::Arc;

use futures_util::future::BoxFuture;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio_util::sync::CancellationToken;

tokio::task_local! {
    static HURRY: Hurry;
}

/// Tells a background read that a write waits behind it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Hurry(CancellationToken);

impl Hurry {
    pub(crate) fn begin(self) {
        self.0.cancel();
    }
}

/// Lets other reads go before those of `work`, until `hurry` begins.
pub(crate) fn in_background<T: 'static>(
    work: BoxFuture<'static, T>,
    hurry: Hurry,
) -> BoxFuture<'static, T> {
    Box::pin(HURRY.scope(hurry, work))
}

pub(super) fn is_in_background() -> bool {
    HURRY.try_with(|_| ()).is_ok()
}

/// Limits how many reads of one kind run at a time. One further place is for hurried reads.
#[derive(Debug)]
pub(crate) struct ReadPlaces {
    usual: Arc<Semaphore>,
    hurried: Arc<Semaphore>,
}

impl ReadPlaces {
    pub(crate) fn new(count: usize) -> ReadPlaces {
        ReadPlaces {
            usual: Arc::new(Semaphore::new(count)),
            hurried: Arc::new(Semaphore::new(1)),
        }
    }

    /// Waits for a place, which is free again when the result is dropped.
    pub(crate) async fn take(&self) -> OwnedSemaphorePermit {
        let hurried = async {
            match HURRY.try_with(Hurry::clone) {
                Ok(hurry) => hurry.0.cancelled().await,
                Err(_) => std::future::pending().await,
            }
            Arc::clone(&self.hurried).acquire_owned().await
        };
        let place = tokio::select! {
            biased;
            place = Arc::clone(&self.usual).acquire_owned() => place,
            place = hurried => place,
        };
        place.expect("these semaphores are never closed")
    }

    /// Takes all usual places, as an endless queue would.
    #[cfg(test)]
    pub(crate) fn occupy(&self) -> OwnedSemaphorePermit {
        let all = self.usual.available_permits().try_into().unwrap();
        Arc::clone(&self.usual).try_acquire_many_owned(all).unwrap()
    }
}
