//! The high-water mark lets the store detect that its log has lost data. The mark holds the highest sequence numbers of
//! this store's own events and facts that peers may have received. It is kept outside the data folder, in a file in
//! `/dev/shm`, and is lost at a reboot.
//!
//! If the log ends before the mark, it has lost events or facts: somebody has restored a backup, or the process was
//! killed after it sent an event to peers and before it committed the event. The store then switches to a new origin.
//! Otherwise a new event could reuse the sequence number of a lost event that peers still have.
//!
//! The store also checks the identity of the log's file (device, inode and boot), but that check does not detect every
//! loss. A backup that is copied into the existing file keeps the inode, and a new file may get the inode number of a
//! deleted one.

use std::fs::{DirBuilder, File, OpenOptions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, FileExt, MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use chat_protocol::{Origin, Seq};

/// The folder for high-water marks: files that record which events of a store other nodes may have received. The folder
/// is in memory, and empty after each boot.
pub const MARKS: &str = "/dev/shm";

/// When a store opens, it deletes all mark files that have not changed for this long. Otherwise the marks of deleted
/// stores would stay until a reboot. A store whose mark was deleted switches to a new origin at its next start.
const MARK_AGE_MAX: Duration = Duration::from_secs(30 * 24 * 60 * 60);

/// Size in bytes of a file with a high-water mark. The text in it is padded with spaces, so that each write replaces
/// the previous one completely.
const MARK_BYTES: usize = 128;

/// The highest event `seq` and the highest fact `seq` of the log `origin` that other nodes may have received.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct SentSeqs {
    pub(crate) origin: Origin,
    pub(crate) event: Seq,
    pub(crate) fact: Seq,
    /// The revision of the soft rows. Peers would skip rows that get a revision for the second time.
    pub(crate) soft_rev: Seq,
}

/// The file that records which of a store's own events and facts other nodes may have received.
#[derive(Debug)]
pub(crate) struct HighWaterMark {
    path: PathBuf,
    /// `None` if the file cannot be written. The store then cannot tell whether its log has lost events, so it switches
    /// to a new origin at every start.
    file: Option<File>,
    recorded: Option<SentSeqs>,
}

impl HighWaterMark {
    /// Opens or creates the mark file for the log file `log`. `marks` is the folder in which mark files are kept.
    pub(crate) fn open(marks: &Path, log: &Path) -> HighWaterMark {
        match open(marks, log) {
            Ok((path, file)) => {
                let noted = read(&file);
                let file = Some(file);
                HighWaterMark {
                    path,
                    file,
                    recorded: noted,
                }
            }
            Err(error) => {
                let folder = marks.display();
                tracing::info!(%folder, %error, "cannot record the database's newest position, so each start begins a new origin");
                HighWaterMark {
                    path: PathBuf::new(),
                    file: None,
                    recorded: None,
                }
            }
        }
    }

    /// Returns the current high-water mark; `None` if nothing is recorded.
    pub(super) fn recorded(&self) -> Option<&SentSeqs> {
        self.recorded.as_ref()
    }

    /// Raises the mark to the sequence numbers `event` and `fact`. Call this before sending those events or facts to
    /// peers.
    pub(crate) fn record(&mut self, origin: &Origin, event: Seq, fact: Seq, soft_rev: Seq) {
        let noted = self.recorded.as_ref();
        let noted = noted.filter(|noted| noted.origin == *origin);
        if noted.is_some_and(|noted| {
            noted.event >= event && noted.fact >= fact && noted.soft_rev >= soft_rev
        }) {
            return;
        }
        let mark = SentSeqs {
            origin: origin.clone(),
            event: event.max(noted.map_or(0, |noted| noted.event)),
            fact: fact.max(noted.map_or(0, |noted| noted.fact)),
            soft_rev: soft_rev.max(noted.map_or(0, |noted| noted.soft_rev)),
        };
        let Some(file) = &self.file else { return };
        let line = format!("{origin} {} {} {}", mark.event, mark.fact, mark.soft_rev);
        match file.write_all_at(format!("{line:<MARK_BYTES$}").as_bytes(), 0) {
            Ok(()) => self.recorded = Some(mark),
            Err(error) => {
                // The write failed, so the file still holds an older mark, and after a restart the store might not
                // notice that it has lost newer events. Removing the file makes the store begin a new origin at its
                // next start, which is always safe.
                tracing::warn!(%error, "cannot record the database's newest position any more");
                let _ = std::fs::remove_file(&self.path);
                self.file = None;
                self.recorded = None;
            }
        }
    }
}

fn open(marks: &Path, log: &Path) -> io::Result<(PathBuf, File)> {
    let log = std::fs::metadata(log)?;
    let folder = marks.join(format!("chat-{}", log.uid()));
    DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(&folder)?;
    let owner = std::fs::symlink_metadata(&folder)?;
    if !owner.is_dir() || owner.uid() != log.uid() || owner.mode() & 0o077 != 0 {
        return Err(io::Error::other("another user has created the folder"));
    }
    remove_old(&folder);
    let path = folder.join(format!("{:x}-{:x}", log.dev(), log.ino()));
    let file = OpenOptions::new()
        .read(true)
        .write(true)
        .create(true)
        .truncate(false)
        .mode(0o600)
        .open(&path)?;
    Ok((path, file))
}

fn read(file: &File) -> Option<SentSeqs> {
    let mut bytes = [0; MARK_BYTES];
    file.read_exact_at(&mut bytes, 0).ok()?;
    let mut words = std::str::from_utf8(&bytes).ok()?.split_ascii_whitespace();
    Some(SentSeqs {
        origin: Origin::parse(words.next()?).ok()?,
        event: words.next()?.parse().ok()?,
        fact: words.next()?.parse().ok()?,
        soft_rev: words.next()?.parse().ok()?,
    })
}

fn remove_old(folder: &Path) {
    let Ok(entries) = std::fs::read_dir(folder) else {
        return;
    };
    let Some(limit) = SystemTime::now().checked_sub(MARK_AGE_MAX) else {
        return;
    };
    for entry in entries.flatten() {
        let touched = entry.metadata().and_then(|metadata| metadata.modified());
        if touched.is_ok_and(|touched| touched < limit) {
            let _ = std::fs::remove_file(entry.path());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn origin(name: &str) -> Origin {
        Origin::parse(name).unwrap()
    }

    fn mark(name: &str, event: Seq, fact: Seq) -> SentSeqs {
        let origin = origin(name);
        SentSeqs {
            origin,
            event,
            fact,
            soft_rev: 0,
        }
    }

    #[test]
    fn the_high_water_mark_is_valid_only_for_the_same_log_file() {
        let dir = tempfile::tempdir().unwrap();
        let log = dir.path().join("log");
        std::fs::write(&log, "").unwrap();
        let mut file = HighWaterMark::open(dir.path(), &log);
        assert_eq!(file.recorded(), None);
        file.record(&origin("n1-4f2a"), 153, 2, 0);
        file.record(&origin("n1-4f2a"), 7, 3, 0);
        assert_eq!(
            HighWaterMark::open(dir.path(), &log).recorded(),
            Some(&mark("n1-4f2a", 153, 3))
        );
        file.record(&origin("n1-0000"), 1, 0, 0);
        assert_eq!(
            HighWaterMark::open(dir.path(), &log).recorded(),
            Some(&mark("n1-0000", 1, 0)),
            "a shorter line replaces all of a longer one"
        );
        let copy = dir.path().join("copy");
        std::fs::copy(&log, &copy).unwrap();
        assert_eq!(HighWaterMark::open(dir.path(), &copy).recorded(), None);
    }

    #[test]
    fn a_damaged_or_unwritable_high_water_mark_counts_as_missing() {
        let dir = tempfile::tempdir().unwrap();
        let log = dir.path().join("log");
        std::fs::write(&log, "").unwrap();
        let mark = HighWaterMark::open(dir.path(), &log);
        std::fs::write(&mark.path, "n1-4f2a 15").unwrap();
        assert_eq!(HighWaterMark::open(dir.path(), &log).recorded(), None);
        let mut mark = HighWaterMark::open(Path::new("/proc/nowhere"), &log);
        mark.record(&origin("n1-4f2a"), 1, 0, 0);
        assert_eq!(mark.recorded(), None);
    }
}
