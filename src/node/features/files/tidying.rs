//! Makes the folder of a message agree with the log: removes the files that the message does not link to, and notes those
//! that the node lacks. All functions but `install` block.
//!
//! It runs after each stored file, for each event that may concern one, for each expired message, and for all folders
//! after a start and once an hour.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::Uid;
use chat_protocol::files::{FileId, FileKey, FileMessage};

use super::Files;
use crate::store::Attachments;
use crate::store::file_folder::{Draft, FileFolder, Listing};

/// An upload waits this long for its message. A client keeps unsent messages while it is offline.
const UPLOAD_KEPT: Duration = Duration::from_secs(7 * 24 * 3600);

/// Says what happens to the files of a message that is not in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WithoutMessage {
    Keep,
    /// They go if the log has had the message.
    RemoveExpired,
    /// They also go if the message has not come in time. This needs a node that has caught up.
    RemoveExpiredAndUnsent,
    /// The message is known to have expired, or its author was erased.
    Remove,
}

/// The inputs that a sweep needs beside the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SweepRules {
    pub without_message: WithoutMessage,
    /// The uploads of these people wait for no message.
    pub erased: Vec<Uid>,
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Usage {
    files: u64,
    bytes: u64,
}

impl Usage {
    fn add(&mut self, files: &[FileId]) {
        self.files += files.len() as u64;
        self.bytes += files.iter().map(|file| file.size).sum::<u64>();
    }

    /// Before the first sweep, the files may not have been added.
    fn remove(&mut self, files: &[FileId]) {
        self.files = self.files.saturating_sub(files.len() as u64);
        let bytes = files.iter().map(|file| file.size).sum();
        self.bytes = self.bytes.saturating_sub(bytes);
    }
}

impl Files {
    /// Stores a draft whose bytes are those of `key`. Returns false if the log says that the file must not exist.
    pub(super) async fn install(self: &Arc<Self>, draft: Draft, key: &FileKey) -> io::Result<bool> {
        let key = key.clone();
        self.blocking(move |files| {
            // The long wait for the disk comes before the lock.
            draft.sync()?;
            files.note_checked(&key, draft.read()?.metadata()?.modified()?);
            let install = || files.folder.install(draft, &key);
            let kept = files.change(&key.message, WithoutMessage::Keep, install)?;
            Ok(kept.contains(&key.file))
        })
        .await
    }

    /// Changes the folder of a message, and tidies it. Returns the files that it has afterwards.
    pub(super) fn change(
        &self,
        message: &FileMessage,
        without: WithoutMessage,
        change: impl FnOnce() -> io::Result<()>,
    ) -> io::Result<Vec<FileId>> {
        let mut usage = lock(&self.usage);
        let before = self.folder.list(message)?.files;
        change()?;
        let after = self.tidy(message, without)?;
        let shard = &mut usage[usize::from(FileFolder::shard_of(message))];
        shard.remove(&before);
        shard.add(&after);
        if before != after {
            self.sum_up(&usage[..]);
        }
        Ok(after)
    }

    /// Tidies all messages in one subfolder. One that fails does not keep the others from it.
    pub(super) fn tidy_shard(&self, shard: u8, rules: &SweepRules) -> io::Result<()> {
        let mut usage = lock(&self.usage);
        let mut found = Usage::default();
        let mut outcome = Ok(());
        for message in self.folder.messages(shard)? {
            let without = if rules.erased.contains(&message.id().uid()) {
                WithoutMessage::Remove
            } else {
                rules.without_message
            };
            let tidied = self.tidy(&message, without);
            outcome = outcome.and(tidied.map(|files| found.add(&files)));
        }
        usage[usize::from(shard)] = found;
        self.sum_up(&usage[..]);
        outcome
    }

    fn sum_up(&self, usage: &[Usage]) {
        let files = usage.iter().map(|shard| shard.files).sum();
        self.stored_files.store(files, Relaxed);
        let bytes = usage.iter().map(|shard| shard.bytes).sum();
        self.stored_bytes.store(bytes, Relaxed);
    }

    fn tidy(&self, message: &FileMessage, without: WithoutMessage) -> io::Result<Vec<FileId>> {
        let listing = self.folder.list(message)?;
        let attachments = self
            .store
            .read_blocking(|log| log.unless_damaged(log.attachments(message)));
        // The files of an unreadable message stay.
        let Some(attachments) = attachments.map_err(io::Error::other)? else {
            return Ok(listing.files);
        };
        let (linked, ts) = match attachments {
            Attachments::Current { links, ts, .. } => {
                (links.iter().map(|link| link.key.file).collect(), ts)
            }
            Attachments::Unknown if self.is_abandoned(message, &listing, without)? => {
                Default::default()
            }
            Attachments::Deleted => Default::default(),
            Attachments::Changing if !listing.was_sent && !listing.files.is_empty() => {
                return self.folder.mark(message, &[]).map(|()| listing.files);
            }
            Attachments::Unknown | Attachments::Changing => return Ok(listing.files),
        };
        let linked: Vec<FileId> = linked;
        let (kept, unlinked): (Vec<FileId>, Vec<FileId>) =
            listing.files.iter().partition(|file| linked.contains(file));
        for file in unlinked {
            self.folder.remove(&message.key(file))?;
        }
        let mut lacking = linked;
        lacking.retain(|file| !kept.contains(file) && self.settings().cache.is_none());
        lacking.truncate(chat_protocol::files::MESSAGE_FILES_MAX);
        for file in listing.wanted.iter().filter(|file| !lacking.contains(file)) {
            self.wanted.remove(&message.key(*file));
            self.folder.remove_wanted(&message.key(*file))?;
        }
        if kept.is_empty() && lacking.is_empty() {
            self.folder.remove_message(message)?;
        } else if !listing.was_sent || lacking.iter().any(|file| !listing.wanted.contains(file)) {
            self.folder.mark(message, &lacking)?;
        }
        for file in lacking {
            self.wanted.add(message.key(file), ts);
        }
        Ok(kept)
    }

    /// Returns whether the files of a message that is not in the log can go.
    fn is_abandoned(
        &self,
        message: &FileMessage,
        listing: &Listing,
        without: WithoutMessage,
    ) -> io::Result<bool> {
        match without {
            WithoutMessage::Keep => Ok(false),
            WithoutMessage::Remove => Ok(true),
            WithoutMessage::RemoveExpired => Ok(listing.was_sent),
            WithoutMessage::RemoveExpiredAndUnsent if listing.was_sent => Ok(true),
            WithoutMessage::RemoveExpiredAndUnsent => {
                for file in &listing.files {
                    let stored = std::fs::metadata(self.folder.path(&message.key(*file)))?;
                    if stored.modified()?.elapsed().unwrap_or_default() < UPLOAD_KEPT {
                        return Ok(false);
                    }
                }
                Ok(true)
            }
        }
    }
}
