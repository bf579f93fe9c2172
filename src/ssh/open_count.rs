//! A count of open things on which a task can wait.

use std::time::Duration;

use tokio::sync::watch;
use tokio::time::timeout;

#[derive(Debug, Default)]
pub(super) struct OpenCount(watch::Sender<usize>);

/// Counts until it is dropped.
#[derive(Debug)]
pub(super) struct Counted(watch::Sender<usize>);

impl OpenCount {
    pub(super) fn enter(&self) -> Counted {
        self.0.send_modify(|count| *count += 1);
        Counted(self.0.clone())
    }

    pub(super) async fn wait_for_any(&self) {
        let _ = self.0.subscribe().wait_for(|count| *count > 0).await;
    }

    pub(super) async fn wait_for_none(&self) {
        let _ = self.0.subscribe().wait_for(|count| *count == 0).await;
    }

    /// Returns when the count has been zero for this long without a break.
    pub(super) async fn wait_for_none_during(&self, duration: Duration) {
        let mut count = self.0.subscribe();
        loop {
            let _ = count.wait_for(|count| *count == 0).await;
            if timeout(duration, count.changed()).await.is_err() {
                return;
            }
        }
    }
}

impl Drop for Counted {
    fn drop(&mut self) {
        self.0.send_modify(|count| *count -= 1);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_time_runs_only_while_nothing_is_open() {
        let count = OpenCount::default();
        let short = Duration::from_millis(5);
        let open = count.enter();
        let mut waiting = Box::pin(count.wait_for_none_during(short));
        assert!(timeout(short * 10, &mut waiting).await.is_err());
        drop(open);
        assert!(timeout(short * 2, waiting).await.is_ok());
    }
}
