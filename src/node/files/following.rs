//! Finds the messages whose folders need tidying. New events name most of them. An expiry makes no event, so a sweep of
//! all folders follows it.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use chat_protocol::{Origin, Seq, VersionVector};
use tokio::time::sleep;

use super::Files;
use super::tidying::{SweepRules, WithoutMessage};

/// Time between two looks for new events.
const FOLLOW_INTERVAL: Duration = Duration::from_millis(500);

/// Maximum events of one read.
const EVENTS_READ_MAX: Seq = 4096;

/// The cursor is saved after this many events. To read fewer again at the next start costs little.
const EVENTS_UNSAVED_MAX: Seq = 4096;

/// Time between two looks whether a sweep is due.
const SWEEP_CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// After a sweep, the next one waits this long for each stored file, up to [`SWEEP_PAUSE_MAX`].
const SWEEP_PAUSE_PER_FILE: Duration = Duration::from_millis(5);

/// With the time for two sweeps, an expired file is gone within ten minutes.
const SWEEP_PAUSE_MAX: Duration = Duration::from_secs(300);

/// Time between two sweeps if nothing is erased.
const SWEEP_INTERVAL: Duration = Duration::from_secs(3600);

/// Pause after a failure of the disk or the log.
const RETRY_AFTER: Duration = Duration::from_secs(10);

impl Files {
    /// Follows the log. Never returns.
    pub(crate) async fn follow_log(self: &Arc<Self>) {
        let saved = self.blocking(|files| Ok(files.folder.cursor())).await;
        // A cursor that is ahead belongs to another log.
        let saved = saved.ok().filter(|saved| self.store.held().includes(saved));
        let (mut cursor, mut unsaved) = (saved.unwrap_or_default(), 0);
        loop {
            let held = self.store.held();
            let behind = held
                .iter()
                .filter(|(origin, seq)| !cursor.covers(origin, *seq));
            let behind: Vec<(Origin, Seq)> = behind.map(|(of, seq)| (of.clone(), seq)).collect();
            let mut pause = FOLLOW_INTERVAL;
            for (origin, last) in behind {
                unsaved += last - cursor.get(&origin);
                if let Err(error) = self.follow(&mut cursor, origin, last).await {
                    tracing::warn!(%error, "cannot note the files of new messages; trying again");
                    pause = RETRY_AFTER;
                }
            }
            if unsaved >= EVENTS_UNSAVED_MAX {
                let cursor = cursor.clone();
                // After a failure, the next start reads more of the log.
                let saved = self.blocking(move |files| files.folder.save_cursor(&cursor));
                let _ = saved.await;
                unsaved = 0;
            }
            sleep(pause).await;
        }
    }

    async fn follow(
        self: &Arc<Self>,
        cursor: &mut VersionVector,
        origin: Origin,
        last: Seq,
    ) -> io::Result<()> {
        while !cursor.covers(&origin, last) {
            let (log, after) = (origin.clone(), cursor.get(&origin));
            let up_to = last.min(after + EVENTS_READ_MAX);
            let read = self
                .store
                .read(move |reader| reader.changed_attachments(&log, after, up_to));
            for (message, has_expired) in read.await.map_err(io::Error::other)? {
                let without = match has_expired {
                    true => WithoutMessage::Remove,
                    false => WithoutMessage::Keep,
                };
                self.blocking(move |files| files.change(&message, without, || Ok(())))
                    .await?;
            }
            cursor.advance(&origin, up_to);
        }
        Ok(())
    }

    /// Tidies all folders: at the start, after erasures, and when `rules` changes its answer. Never returns.
    pub(crate) async fn sweep_regularly(self: &Arc<Self>, rules: impl Fn() -> SweepRules) {
        let mut last: Option<(Instant, SweepRules, Option<i64>)> = None;
        loop {
            let (began, rules) = (Instant::now(), rules());
            let erasures = match self.stored_files.load(Relaxed) > 0 || self.wanted.count() > 0 {
                true => self.store.read(|log| log.erasure_count()).await.ok(),
                false => None,
            };
            let is_done = last.as_ref().is_some_and(|(at, with, seen)| {
                at.elapsed() < SWEEP_INTERVAL && *with == rules && *seen == erasures
            });
            if !is_done {
                last = Some((began, rules.clone(), erasures));
                if let Err(error) = self.sweep(rules).await {
                    tracing::warn!(%error, "cannot remove the files of deleted messages; trying again");
                    last = None;
                    sleep(RETRY_AFTER).await;
                } else {
                    let files = u32::try_from(self.stored_files.load(Relaxed)).unwrap_or(u32::MAX);
                    sleep((SWEEP_PAUSE_PER_FILE * files).min(SWEEP_PAUSE_MAX)).await;
                }
            }
            sleep(SWEEP_CHECK_INTERVAL).await;
        }
    }

    async fn sweep(self: &Arc<Self>, rules: SweepRules) -> io::Result<()> {
        let mut outcome = Ok(());
        for shard in self.blocking(|files| files.folder.shards()).await? {
            let rules = rules.clone();
            let tidied = self.blocking(move |files| files.tidy_shard(shard, &rules));
            outcome = outcome.and(tidied.await);
        }
        outcome
    }
}
