//! The file of the offline copy: a line with its [`Stamp`], and a line with the rooms.
//!
//! The file is replaced as a whole, so it is consistent even if several clients of one user write it. The copy with the
//! later contact wins. An empty file `NAME~off` beside it keeps all these clients from writing.

use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Read};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use chat_common::private_file;
use chat_protocol::Uid;
use tokio::task::JoinSet;

use super::now;
use super::state_files::{Lock, sibling_path};
use crate::model::offline_copy::{OfflineCopy, Stamp, Unsaved};
use crate::model::state::State;

/// The name of the folder, within a chat's state folder, that has a copy for each user.
pub const OFFLINE_FOLDER: &str = "offline";
/// A longer file cannot have been written by this client.
const BYTES_MAX: u64 = 256 * 1024 * 1024;

pub(super) struct OfflineFile {
    path: PathBuf,
    /// The setting as it is on the disk.
    is_turned_off: bool,
    written_at: Option<Instant>,
    /// At most one write is under way.
    writing: JoinSet<io::Result<()>>,
    has_failed: bool,
}

struct Job {
    path: PathBuf,
    /// `None` removes the file.
    copy: Option<OfflineCopy>,
    /// A client without a node must not bring back a file that a sign-out has removed.
    may_create: bool,
    turns_off: Option<bool>,
}

/// Deletes the offline copies in a chat's state folder that have expired, are damaged, or whose user is signed out.
pub fn prune_offline_copies(chat_folder: &Path, is_signed_in: impl Fn(&Uid) -> bool) {
    for entry in fs::read_dir(chat_folder.join(OFFLINE_FOLDER))
        .into_iter()
        .flatten()
        .flatten()
    {
        let (path, name) = (entry.path(), entry.file_name());
        let _lock = Lock::acquire(&path);
        let (name, stamp) = (name.to_string_lossy(), read_stamp(&path));
        // A name with a leading dot is the unfinished write of a killed client.
        let is_valid = !name.starts_with('.')
            && stamp.is_some_and(|(it, _)| !it.has_expired(now()) && is_signed_in(&it.uid));
        if !is_valid && !name.ends_with("~off") {
            let _ = remove(&path);
        }
    }
}

impl OfflineFile {
    /// Loads the copy into the state. A file that cannot be used is removed by the first save.
    pub(super) fn open(path: PathBuf, has_token: bool, state: &mut State) -> OfflineFile {
        let is_turned_off = sibling_path(&path, "off").exists();
        let offline = &mut state.offline;
        offline.is_turned_off = is_turned_off;
        match read(&path).filter(|_| has_token && !is_turned_off) {
            Some(copy) => (offline.copy, offline.may_persist) = (copy, true),
            None if path.exists() => offline.copy.clear(),
            None => {}
        }
        offline.copy.expire(state.now);
        OfflineFile {
            path,
            is_turned_off,
            written_at: None,
            writing: JoinSet::new(),
            has_failed: false,
        }
    }

    /// Starts the write that is due, if any. Returns whether it has put an error on the screen.
    pub(super) fn save_if_due(&mut self, state: &mut State) -> bool {
        if let Some(Ok(result)) = self.writing.try_join_next() {
            let had_failed = std::mem::replace(&mut self.has_failed, result.is_err());
            if let (Err(error), false) = (result, had_failed) {
                state.flash_news(format!("cannot save the offline copy: {error}"));
                return true;
            }
        }
        let pause = match state.offline.copy.unsaved {
            Unsaved::Nothing => return false,
            Unsaved::Contact => Duration::from_secs(600),
            Unsaved::Messages => Duration::from_secs(60),
            Unsaved::Urgent => Duration::from_secs(1),
        };
        if self.writing.is_empty() && self.written_at.is_none_or(|at| at.elapsed() >= pause) {
            self.start(state);
        }
        false
    }

    /// Writes the last changes. A failure loses only what the nodes have too, so the program ends normally.
    pub(super) async fn close(mut self, state: &mut State) {
        self.writing.join_next().await;
        if state.offline.copy.unsaved != Unsaved::Nothing {
            self.start(state);
            self.writing.join_next().await;
        }
    }

    fn start(&mut self, state: &mut State) {
        let offline = &state.offline;
        let job = Job {
            path: self.path.clone(),
            copy: (offline.may_persist && !offline.is_turned_off).then(|| offline.copy.clone()),
            may_create: offline.sync.is_current && state.has_node(),
            turns_off: Some(offline.is_turned_off).filter(|now| *now != self.is_turned_off),
        };
        (self.is_turned_off, self.written_at) = (offline.is_turned_off, Some(Instant::now()));
        state.offline.copy.unsaved = Unsaved::Nothing;
        // After a failure, the old file may hold texts that have been deleted since.
        self.writing
            .spawn_blocking(move || job.run().inspect_err(|_| drop(remove(&job.path))));
    }
}

impl Job {
    fn run(&self) -> io::Result<()> {
        let stamped = self
            .copy
            .as_ref()
            .and_then(|copy| Some((copy.stamp.as_ref()?, copy)));
        if stamped.is_none() && self.turns_off.is_none() && !self.path.exists() {
            return Ok(());
        }
        let _lock = Lock::acquire(&self.path)?;
        let off = sibling_path(&self.path, "off");
        match self.turns_off {
            Some(true) => private_file::replace(&off, "")?,
            Some(false) => remove(&off)?,
            None => {}
        }
        let Some((stamp, copy)) = stamped.filter(|_| !off.exists()) else {
            return remove(&self.path);
        };
        let is_wanted = match read_stamp(&self.path) {
            Some((stored, _)) => {
                self.may_create || (stored.uid == stamp.uid && stored.contact <= stamp.contact)
            }
            None => self.may_create || self.turns_off.is_some(),
        };
        if !is_wanted {
            return Ok(());
        }
        let (stamp, rooms) = (serde_json::to_string(stamp)?, serde_json::to_string(copy)?);
        private_file::replace(&self.path, &format!("{stamp}\n{rooms}\n"))
    }
}

/// Returns the stamp and the rest of the file.
fn read_stamp(path: &Path) -> Option<(Stamp, impl Read + use<>)> {
    let (mut file, mut line) = (
        BufReader::new(File::open(path).ok()?.take(BYTES_MAX)),
        String::new(),
    );
    file.read_line(&mut line).ok()?;
    Some((serde_json::from_str(&line).ok()?, file))
}

fn read(path: &Path) -> Option<OfflineCopy> {
    let (stamp, rest) = read_stamp(path)?;
    let copy = serde_json::from_str(&io::read_to_string(rest).ok()?).ok()?;
    Some(OfflineCopy {
        stamp: Some(stamp),
        ..copy
    })
}

/// Removes the file, or empties it if its folder is read-only.
fn remove(path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            File::options().write(true).open(path)?.set_len(0)
        }
        Ok(()) | Err(_) => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::Ts;

    use super::*;
    use crate::model::offline_copy::DAY_US;
    use crate::test_support::uid;

    fn job(folder: &Path, user: &str, days_old: i64, may_create: bool) -> Job {
        let stamp = Some(Stamp {
            uid: uid(user),
            contact: Ts(now().0 - days_old * DAY_US),
        });
        Job {
            path: folder.join(OFFLINE_FOLDER).join(user),
            copy: Some(OfflineCopy {
                stamp,
                ..OfflineCopy::default()
            }),
            may_create,
            turns_off: None,
        }
    }

    #[test]
    fn a_client_without_a_node_neither_overwrites_a_newer_copy_nor_undoes_a_sign_out() {
        let folder = tempfile::tempdir().unwrap();
        let (online, offline) = (
            job(folder.path(), "ann", 0, true),
            job(folder.path(), "ann", 1, false),
        );
        online.run().unwrap();
        offline.run().unwrap();
        assert_eq!(
            read(&online.path).unwrap().stamp,
            online.copy.unwrap().stamp
        );
        prune_offline_copies(folder.path(), |_| false);
        offline.run().unwrap();
        assert!(!offline.path.exists());
    }

    #[test]
    fn turning_the_copy_off_also_stops_another_running_client() {
        let folder = tempfile::tempdir().unwrap();
        let other = job(folder.path(), "ann", 0, true);
        other.run().unwrap();
        Job {
            turns_off: Some(true),
            ..job(folder.path(), "ann", 0, true)
        }
        .run()
        .unwrap();
        prune_offline_copies(folder.path(), |_| true);
        other.run().unwrap();
        assert!(!other.path.exists());
    }

    #[test]
    fn every_user_s_copy_expires_after_thirty_days() {
        let folder = tempfile::tempdir().unwrap();
        let jobs = [
            job(folder.path(), "ann", 29, true),
            job(folder.path(), "bob", 30, true),
        ];
        jobs.iter().for_each(|job| job.run().unwrap());
        prune_offline_copies(folder.path(), |_| true);
        assert_eq!(jobs.map(|job| job.path.exists()), [true, false]);
    }
}
