//! Finds the messages whose folders need tidying. New events name most of them, and the store lists those that have expired.
//! A sweep of all folders finds the uploads whose message never came.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering::{Relaxed, SeqCst};
use std::time::{Duration, Instant};

use chat_common::ticks;
use chat_protocol::files::FileMessage;
use chat_protocol::{Origin, Seq, VersionVector};
use tokio::time::sleep;

use super::Files;
use super::tidying::{SweepRules, WithoutMessage};
use crate::store::{Reader, StoreError};

/// Time between two looks for new events, while there are some.
const FOLLOW_INTERVAL: Duration = Duration::from_millis(500);

/// Maximum events of one read.
const EVENTS_READ_MAX: Seq = 4096;

/// The cursor is saved after this many events. To read fewer again at the next start costs little.
const EVENTS_UNSAVED_MAX: Seq = 4096;

/// Time between two looks whether a sweep is due, or messages were removed.
const SWEEP_CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// After a sweep, the next one waits this long for each stored file, up to [`SWEEP_PAUSE_MAX`].
const SWEEP_PAUSE_PER_FILE: Duration = Duration::from_millis(5);

/// With the time for two sweeps, an expired file is gone within ten minutes.
const SWEEP_PAUSE_MAX: Duration = Duration::from_secs(300);

/// Time between two sweeps while their rules stay the same.
const SWEEP_INTERVAL: Duration = Duration::from_secs(3600);

/// Pause after a failure of the disk or the log.
const RETRY_AFTER: Duration = Duration::from_secs(10);

struct LastSweep {
    began: Instant,
    rules: SweepRules,
    /// This many of the store's removed messages have been tidied, by the sweep or after it.
    removed: i64,
    /// The store's count of erasures when no further message was left to tidy.
    erasures: Option<u64>,
}

impl Files {
    /// Follows the log. Never returns.
    pub(super) async fn follow_log(self: &Arc<Self>) {
        let saved = self.blocking(|files| Ok(files.folder.cursor())).await;
        // A cursor that is ahead belongs to another log.
        let saved = saved.ok().filter(|saved| self.store.held().includes(saved));
        let mut cursor = saved.unwrap_or_default();
        let mut unsaved = 0;
        loop {
            let began = Instant::now();
            let held = self.store.held();
            let behind = held
                .iter()
                .filter(|(origin, seq)| !cursor.covers(origin, *seq));
            let behind: Vec<(Origin, Seq)> = behind.map(|(of, seq)| (of.clone(), seq)).collect();
            let mut pause = if behind.is_empty() {
                ticks::IDLE
            } else {
                FOLLOW_INTERVAL
            };
            for (origin, last) in behind {
                unsaved += last - cursor.get(&origin);
                if let Err(error) = self.follow(&mut cursor, origin, last).await {
                    tracing::warn!(%error, "cannot note the files of new messages; trying again");
                    pause = RETRY_AFTER;
                }
            }
            if cursor.includes(&held) {
                self.wanted.set_followed_at(began);
            }
            if unsaved >= EVENTS_UNSAVED_MAX {
                let cursor = cursor.clone();
                // After a failure, the next start reads more of the log.
                let saved = self.blocking(move |files| files.folder.save_cursor(&cursor));
                let _ = saved.await;
                unsaved = 0;
            }
            ticks::pause(pause).await;
        }
    }

    async fn follow(
        self: &Arc<Self>,
        cursor: &mut VersionVector,
        origin: Origin,
        last: Seq,
    ) -> io::Result<()> {
        while !cursor.covers(&origin, last) {
            let log = origin.clone();
            let after = cursor.get(&origin);
            let up_to = last.min(after + EVENTS_READ_MAX);
            let read = self
                .store
                .read(move |reader| readable_changes(reader, &log, after, up_to));
            for (message, has_expired) in read.await.map_err(io::Error::other)? {
                let without = if has_expired {
                    WithoutMessage::Remove
                } else {
                    WithoutMessage::Keep
                };
                self.blocking(move |files| files.change(&message, without, || Ok(())))
                    .await?;
            }
            cursor.advance(&origin, up_to);
            if up_to < last {
                self.wanted.count_step();
            }
        }
        Ok(())
    }

    /// Tidies the folders of removed messages, and all folders at the start and when `rules` changes its answer. Never
    /// returns.
    pub(super) async fn sweep_regularly(self: &Arc<Self>, rules: impl Fn() -> SweepRules) {
        let mut last: Option<LastSweep> = None;
        loop {
            let rules = rules();
            let valid =
                last.filter(|last| last.began.elapsed() < SWEEP_INTERVAL && last.rules == rules);
            let tidied = match valid {
                Some(last) => self.tidy_removed(last).await,
                None => self.sweep_and_pause(rules).await.map(Some),
            };
            if let Err(error) = &tidied {
                tracing::warn!(%error, "cannot remove the files of deleted messages; trying again");
                sleep(RETRY_AFTER).await;
            }
            last = tidied.ok().flatten();
            ticks::pause(SWEEP_CHECK_INTERVAL).await;
        }
    }

    /// Returns `None` if so many messages were removed that a sweep has to follow.
    async fn tidy_removed(self: &Arc<Self>, last: LastSweep) -> io::Result<Option<LastSweep>> {
        let erasures = self.store.erasures();
        if last.erasures == Some(erasures)
            || (self.stored_files.load(Relaxed) == 0 && self.wanted.count() == 0)
        {
            return Ok(Some(last));
        }
        let count = last.removed;
        let without = last.rules.without_message;
        let read = self
            .store
            .read(move |log| {
                // The hourly sweep finds what an unreadable list has.
                let removed = log.unless_damaged(log.removed_messages(count))?;
                Ok(removed.unwrap_or(Some((Vec::new(), count))))
            })
            .await;
        let Some((messages, removed)) = read.map_err(io::Error::other)? else {
            return Ok(None);
        };
        if !messages.is_empty() {
            self.blocking(move |files| {
                let tidy = |message| files.change(message, without, || Ok(())).map(drop);
                messages.iter().try_for_each(tidy)
            })
            .await?;
        }
        let erasures = (removed == count).then_some(erasures);
        Ok(Some(LastSweep {
            removed,
            erasures,
            ..last
        }))
    }

    async fn sweep_and_pause(self: &Arc<Self>, rules: SweepRules) -> io::Result<LastSweep> {
        let began = Instant::now();
        let removed = self
            .store
            .read(|log| log.or_empty(log.removed_count()))
            .await;
        let removed = removed.map_err(io::Error::other)?;
        self.sweep(rules.clone()).await?;
        let files = u32::try_from(self.stored_files.load(Relaxed)).unwrap_or(u32::MAX);
        sleep((SWEEP_PAUSE_PER_FILE * files).min(SWEEP_PAUSE_MAX)).await;
        Ok(LastSweep {
            began,
            rules,
            removed,
            erasures: None,
        })
    }

    async fn sweep(self: &Arc<Self>, rules: SweepRules) -> io::Result<()> {
        let mut outcome = Ok(());
        for shard in self.blocking(|files| files.folder.shards()).await? {
            let rules = rules.clone();
            let tidied = self.blocking(move |files| files.tidy_shard(shard, &rules));
            outcome = outcome.and(tidied.await);
            if !self.wanted.has_earlier.load(SeqCst) {
                self.wanted.count_step();
            }
        }
        self.wanted.has_earlier.store(true, SeqCst);
        outcome
    }
}

/// Like [`Reader::changed_attachments`], but leaves out the events that are unreadable.
fn readable_changes(
    reader: &Reader,
    log: &Origin,
    after: Seq,
    up_to: Seq,
) -> Result<BTreeMap<FileMessage, bool>, StoreError> {
    if let Some(all) = reader.unless_damaged(reader.changed_attachments(log, after, up_to))? {
        return Ok(all);
    }
    let mut found = BTreeMap::new();
    for seq in after..up_to {
        for (message, has_expired) in
            reader.or_empty(reader.changed_attachments(log, seq, seq + 1))?
        {
            *found.entry(message).or_default() |= has_expired;
        }
    }
    Ok(found)
}
