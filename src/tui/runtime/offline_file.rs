//! Decides when the offline copy is saved and deleted; [`format`](mod@format) has its files.
//!
//! The copy is replaced under a lock, so it is consistent even if several clients of one user write it. The copy with the
//! later contact wins. An empty file `NAME~off` beside it keeps all these clients from writing.

mod format;

use std::collections::HashSet;
use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use chat_common::private_file;
use chat_protocol::{Ts, Uid};
use tokio::task::JoinSet;

use self::format::{read, read_stamp, remove, remove_file};
use super::now;
use super::state_files::{Lock, sibling_path};
use crate::model::offline_copy::{OfflineCopy, Unsaved};
use crate::model::state::State;

/// The name of the folder, within a chat's state folder, that has a copy for each user.
pub const OFFLINE_FOLDER: &str = "offline";

/// A client whose last contact is older than this has been asleep or suspended and may have missed deletions.
const CURRENT_FOR: Duration = Duration::from_secs(5);

pub(super) struct OfflineFile {
    path: PathBuf,
    /// Whether the last write included `/offline on` or `off`.
    writes_choice: bool,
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
    /// In these rooms, another client may know of deletions after `synced_at`.
    unjoined_rooms: Vec<String>,
    synced_at: Option<Ts>,
}

/// Deletes the offline copies in a chat's state folder that have expired, are damaged, or whose user is signed out.
pub fn prune_offline_copies(chat_folder: &Path, is_signed_in: impl Fn(&Uid) -> bool) {
    let folder = chat_folder.join(OFFLINE_FOLDER);
    let Some(any) = format::files_in(&folder).next() else {
        return;
    };
    let _lock = Lock::acquire(&any);
    let mut kept = HashSet::new();
    for path in format::files_in(&folder) {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        // A name with a leading dot is the unfinished write of a killed client.
        let is_valid = !name.starts_with('.')
            && !name.contains(format::ROOM_INFIX)
            && read_stamp(&path)
                .is_some_and(|(stamp, _)| !stamp.has_expired(now()) && is_signed_in(&stamp.uid));
        if is_valid || name.ends_with("~off") {
            kept.extend(format::room_files(&path));
            kept.insert(path);
        }
    }
    for path in format::files_in(&folder).filter(|path| !kept.contains(path)) {
        let _ = remove_file(&path);
    }
}

impl OfflineFile {
    /// Loads the copy into the state. A file that cannot be used is removed by the first save.
    pub(super) fn open(path: PathBuf, has_token: bool, state: &mut State) -> OfflineFile {
        let is_turned_off = sibling_path(&path, "off").exists();
        let offline = &mut state.offline;
        offline.is_turned_off = is_turned_off;
        // Another client may be replacing the files.
        let _lock = path.exists().then(|| Lock::acquire(&path));
        match read(&path).filter(|_| has_token && !is_turned_off) {
            Some(copy) => {
                offline.copy = copy;
                offline.may_persist = true;
            }
            None if path.exists() => offline.copy.clear(),
            None => {}
        }
        offline.copy.expire(state.now);
        OfflineFile {
            path,
            writes_choice: false,
            written_at: None,
            writing: JoinSet::new(),
            has_failed: false,
        }
    }

    /// Starts the write that is due, if any. Returns whether it has put an error on the screen.
    pub(super) fn save_if_due(&mut self, state: &mut State) -> bool {
        if let Some(Ok(result)) = self.writing.try_join_next()
            && self.finish(result, state)
        {
            return true;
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

    /// Writes the last changes, and returns when the folder's lock is free.
    pub(super) async fn flush(&mut self, state: &mut State) {
        self.wait(state).await;
        if state.offline.copy.unsaved != Unsaved::Nothing {
            self.start(state);
            self.wait(state).await;
        }
    }

    async fn wait(&mut self, state: &mut State) {
        if let Some(Ok(result)) = self.writing.join_next().await {
            self.finish(result, state);
        }
    }

    /// Makes a failed write due again. Returns whether it has put an error on the screen.
    fn finish(&mut self, result: io::Result<()>, state: &mut State) -> bool {
        let had_failed = std::mem::replace(&mut self.has_failed, result.is_err());
        let Err(error) = result else { return false };
        state.offline.has_unsaved_choice |= self.writes_choice;
        let turns_off = self.writes_choice && state.offline.is_turned_off;
        state.offline.copy.mark(if turns_off {
            Unsaved::Urgent
        } else {
            Unsaved::Messages
        });
        if !had_failed {
            state.flash_news(format!("cannot save the offline copy: {error}"));
        }
        !had_failed
    }

    fn start(&mut self, state: &mut State) {
        self.writes_choice = std::mem::take(&mut state.offline.has_unsaved_choice);
        let offline = &state.offline;
        let is_awake = offline
            .copy
            .stamp
            .as_ref()
            .is_some_and(|stamp| stamp.contact.is_within_last(CURRENT_FOR, now()));
        let job = Job {
            path: self.path.clone(),
            copy: (offline.may_persist && !offline.is_turned_off).then(|| offline.copy.clone()),
            may_create: offline.sync.is_current && state.has_node() && is_awake,
            turns_off: self.writes_choice.then_some(offline.is_turned_off),
            unjoined_rooms: offline.unjoined_rooms().cloned().collect(),
            synced_at: offline.synced_at,
        };
        self.written_at = Some(Instant::now());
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
            Some(false) => remove_file(&off)?,
            None => {}
        }
        let Some((stamp, copy)) = stamped.filter(|_| !off.exists()) else {
            return remove(&self.path);
        };
        let stored = read_stamp(&self.path).map(|(stamp, _)| stamp);
        let is_wanted = match &stored {
            Some(stored) => {
                self.may_create || (stored.uid == stamp.uid && stored.contact <= stamp.contact)
            }
            None => self.may_create || self.turns_off.is_some(),
        };
        if !is_wanted {
            return Ok(());
        }
        let mut copy = copy.clone();
        if !self.unjoined_rooms.is_empty()
            && stored.is_some_and(|stored| {
                stored.uid == stamp.uid && Some(stored.contact) > self.synced_at
            })
            && let Some(newer) = read(&self.path)
        {
            for name in &self.unjoined_rooms {
                copy.drop_missing_from(&newer, name);
            }
        }
        format::write(&self.path, stamp, copy)
    }
}

#[cfg(test)]
mod tests {

    use std::fs;
    use std::os::unix::fs::MetadataExt;

    use chat_protocol::time::DAY;

    use super::*;
    use crate::model::offline_copy::Stamp;
    use crate::test_support::{TestClient, message, uid};

    fn job(folder: &Path, user: &str, days_old: u32, may_create: bool) -> Job {
        let stamp = Some(Stamp {
            uid: uid(user),
            contact: now() - days_old * DAY,
        });
        Job {
            path: folder.join(OFFLINE_FOLDER).join(user),
            copy: Some(OfflineCopy {
                stamp,
                ..OfflineCopy::default()
            }),
            may_create,
            turns_off: None,
            unjoined_rooms: Vec::new(),
            synced_at: None,
        }
    }

    fn with_rooms(folder: &Path, rooms: &[(&str, &str)]) -> Job {
        let mut job = job(folder, "ann", 0, true);
        for (name, text) in rooms {
            let room = serde_json::json!({
                "scope": {"key": name, "from": 0, "saved": []}, "heading": {"topic": ""}, "messages": [message(1, "bob", text)],
            });
            let rooms = &mut job.copy.as_mut().unwrap().rooms;
            rooms.insert((*name).to_owned(), serde_json::from_value(room).unwrap());
        }
        job
    }

    fn file_with(folder: &Path, text: &str) -> Option<PathBuf> {
        format::files_in(&folder.join(OFFLINE_FOLDER))
            .find(|it| fs::read_to_string(it).unwrap().contains(text))
    }

    #[test]
    fn an_edit_rewrites_only_its_room_and_no_former_text_stays() {
        let folder = tempfile::tempdir().unwrap();
        let save = |rooms: &[_]| with_rooms(folder.path(), rooms).run().unwrap();
        let inode = |text| file_with(folder.path(), text).map(|it| it.metadata().unwrap().ino());
        save(&[("ops", "secret"), ("tea", "oolong")]);
        let tea = inode("oolong").unwrap();
        save(&[("ops", "redacted"), ("tea", "oolong")]);
        assert_eq!((inode("oolong"), inode("secret")), (Some(tea), None));
        save(&[("ops", "redacted")]);
        assert_eq!(inode("oolong"), None);
        prune_offline_copies(folder.path(), |_| false);
        assert_eq!(inode(""), None);
        save(&[("ops", "redacted")]);
        Job {
            copy: None,
            ..with_rooms(folder.path(), &[])
        }
        .run()
        .unwrap();
        assert_eq!(inode(""), None);
    }

    #[test]
    fn the_single_file_of_an_earlier_version_is_read_and_replaced() {
        let folder = tempfile::tempdir().unwrap();
        let job = with_rooms(folder.path(), &[("ops", "runbook")]);
        let stamp = serde_json::json!(job.copy.as_ref().unwrap().stamp);
        private_file::replace(
            &job.path,
            &format!("{stamp}\n{}\n", serde_json::json!(job.copy)),
        )
        .unwrap();
        for is_single in [true, false] {
            prune_offline_copies(folder.path(), |_| true);
            assert_eq!(read(&job.path).unwrap().rooms["ops"].messages.len(), 1);
            assert_eq!(
                file_with(folder.path(), "runbook").unwrap() == job.path,
                is_single
            );
            job.run().unwrap();
        }
    }

    #[test]
    fn a_crash_before_the_index_leaves_the_former_copy_and_a_damaged_room_is_left_out() {
        let folder = tempfile::tempdir().unwrap();
        let first = with_rooms(folder.path(), &[("ops", "first"), ("tea", "oolong")]);
        first.run().unwrap();
        let files = format::files_in(&folder.path().join(OFFLINE_FOLDER));
        let before = Vec::from_iter(files.map(|it| (fs::read(&it).unwrap(), it)));
        with_rooms(folder.path(), &[("ops", "second")])
            .run()
            .unwrap();
        for (content, path) in before {
            fs::write(path, content).unwrap();
        }
        fs::write(file_with(folder.path(), "oolong").unwrap(), "{").unwrap();

        let copy = read(&first.path).unwrap();
        assert_eq!(
            (copy.stamp, copy.rooms.len()),
            (first.copy.unwrap().stamp, 1)
        );
        assert_eq!(copy.rooms["ops"].messages[0].text.as_deref(), Some("first"));
        prune_offline_copies(folder.path(), |_| true);
        assert_eq!(file_with(folder.path(), "second"), None);
    }

    #[test]
    fn a_client_without_a_node_neither_overwrites_a_newer_copy_nor_undoes_a_sign_out() {
        let folder = tempfile::tempdir().unwrap();
        let online = job(folder.path(), "ann", 0, true);
        let offline = job(folder.path(), "ann", 1, false);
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
    fn a_second_client_does_not_write_back_a_removed_text() {
        let folder = tempfile::tempdir().unwrap();
        let mut second = with_rooms(folder.path(), &[("ops", "secret")]);
        second.unjoined_rooms.push("ops".to_owned());
        let writes_text = || {
            second.run().unwrap();
            file_with(folder.path(), "secret").is_some()
        };
        assert!(writes_text());
        job(folder.path(), "ann", 0, true).run().unwrap();
        assert!(!writes_text());
    }

    #[tokio::test]
    async fn turning_off_writes_its_marker_each_time_and_after_a_failure() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("alice");
        let mut alice = TestClient::new(80, 24);
        let marker = sibling_path(&path, "off");
        let mut file = OfflineFile::open(path, true, &mut alice.state);
        for _ in 0..2 {
            fs::create_dir(&marker).unwrap();
            alice.submit("/offline off");
            file.flush(&mut alice.state).await;
            fs::remove_dir(&marker).unwrap();
            file.flush(&mut alice.state).await;
            fs::remove_file(&marker).expect("the marker exists");
        }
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
