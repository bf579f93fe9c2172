//! Stores what has been sent. After `@room`, hundreds of attempts end in a second. They share their commits, because a
//! message waits for the commit that is under way.

use std::sync::Mutex;
use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::soft::SoftRow;
use tokio::time::{Instant, sleep_until};

pub(super) struct Recording {
    /// The shortest time between two commits.
    pause: Duration,
    /// Has a few rows for each attempt that waits in [`Recording::record`].
    next: Mutex<Batch>,
    /// When the next commit may begin. The caller that holds this lock makes that commit.
    next_commit: tokio::sync::Mutex<Instant>,
}

#[derive(Default)]
struct Batch {
    number: u64,
    rows: Vec<SoftRow>,
}

impl Recording {
    pub fn new(pause: Duration) -> Recording {
        Recording {
            pause,
            next: Mutex::default(),
            next_commit: tokio::sync::Mutex::new(Instant::now()),
        }
    }

    /// Returns when the rows are stored. One caller's `store` gets the rows of all callers that wait.
    pub async fn record<F: Future>(
        &self,
        rows: Vec<SoftRow>,
        store: impl FnOnce(Vec<SoftRow>) -> F,
    ) {
        let number = {
            let mut next = lock(&self.next);
            next.rows.extend(rows);
            next.number
        };
        let mut next_commit = self.next_commit.lock().await;
        if lock(&self.next).number != number {
            return;
        }
        sleep_until(*next_commit).await;
        let empty = Batch {
            number: number + 1,
            rows: Vec::new(),
        };
        let batch = std::mem::replace(&mut *lock(&self.next), empty);
        store(batch.rows).await;
        *next_commit = Instant::now() + self.pause;
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::{Origin, RoomKey, RoomName, Uid};
    use futures_util::future::join_all;

    use super::*;

    fn row(seq: u64) -> SoftRow {
        SoftRow::Read {
            uid: Uid::parse("aliceaaaa").unwrap(),
            room: RoomKey::Room(RoomName::parse("ops").unwrap()),
            origin: Origin::parse("n1-a").unwrap(),
            seq,
        }
    }

    #[tokio::test]
    async fn many_results_share_few_commits_and_each_caller_waits_for_its_own() {
        let recording = Recording::new(Duration::from_millis(20));
        let commits = Mutex::new(Vec::new());
        let succeed = async |seq| {
            let store = async |rows| lock(&commits).push(rows);
            recording.record(vec![row(seq)], store).await;
            assert!(lock(&commits).concat().contains(&row(seq)));
        };
        join_all((0..100).map(succeed)).await;
        succeed(100).await;
        let commits: Vec<Vec<SoftRow>> = lock(&commits).clone();
        assert!(commits.len() <= 3, "{} commits", commits.len());
        assert_eq!(commits.concat(), Vec::from_iter((0..=100).map(row)));
    }
}
