//! `--backup-dir`: a running node makes a verified backup each night, and removes its own oldest ones.

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use std::{fs, io};

use chat_common::lock::lock;
use chat_common::private_file;
use chat_node::{Node, catch_up_on_accounts};
use chat_protocol::cluster_secret::Secret;
use chat_protocol::files::ByteSize;
use chat_protocol::health::{Alarm, AlarmKind};
use jiff::civil::Time;
use jiff::{Timestamp, ToSpan, ZonedDateTime};
use tokio::time::sleep;

use super::pruning::{self, Made};
use super::{Gaps, other_data};

/// The file in the data folder that lists the nightly backups. No other file is ever removed.
const LIST_FILE: &str = "nightly-backups.json";

/// After this many minutes the node tries again: if it has only looked at the folder, and if a copy has failed.
const RECHECK_MINUTES: u32 = 5;
const RETRY_MINUTES: u32 = 60;

/// Backups that are this many seconds apart are not of neighbouring nights.
const TWO_NIGHTS_S: i64 = 36 * 3600;

#[derive(Clone, Debug)]
pub(crate) struct Schedule {
    pub folder: PathBuf,
    pub at: Time,
    pub keep: usize,
    /// The length of the timer `ALARM_MINUTE`.
    pub minute: Duration,
}

#[derive(Clone)]
struct Job {
    schedule: Schedule,
    node: String,
    data: PathBuf,
    secret: Secret,
}

struct Failure {
    alarm: Box<Alarm>,
    wait_minutes: u32,
}

/// Never returns. A night that the node has missed is made up for when it runs again.
pub(crate) async fn run(schedule: Schedule, node: &Node) {
    let alarm: Arc<Mutex<Option<Alarm>>> = Arc::default();
    let raised = Arc::clone(&alarm);
    node.add_alarms(move || Vec::from_iter(lock(&raised).clone()));
    let config = &node.shared().config;
    let minute = schedule.minute;
    let job = Job {
        schedule,
        node: node.name.clone(),
        data: config.data.clone(),
        secret: config.secret.clone(),
    };
    // A new or restored node first fetches what it lacks.
    catch_up_on_accounts(node.shared()).await;
    if read_list(&job.data).is_empty() {
        let _ = job.write_list(&[]);
        sleep(minute).await;
    }
    while node.is_fetching() {
        sleep(minute).await;
    }
    loop {
        let job = job.clone();
        let space = node.space();
        let runtime = tokio::runtime::Handle::current();
        let outcome = tokio::task::spawn_blocking(move || {
            job.back_up_if_due(space, || {
                runtime.block_on(other_data::why_behind(&job.data))
            })
        })
        .await;
        let failure = outcome
            .unwrap_or_else(|panic| Err(Failure::of(panic)))
            .err();
        let new = failure.as_ref().map(|failure| Alarm::clone(&failure.alarm));
        let before = std::mem::replace(&mut *lock(&alarm), new.clone());
        let is_failure = |alarm: &Alarm| alarm.kind == AlarmKind::BackupFailed;
        if let (None, Some(new)) = (before.filter(is_failure), new.filter(is_failure)) {
            tracing::error!("{}", new.text);
        }
        sleep(minute * failure.map_or(1, |failure| failure.wait_minutes)).await;
    }
}

/// Returns whether a node with this data folder is set up for nightly backups, and has not finished one yet.
pub(crate) fn awaits_first(data: &Path) -> bool {
    let is_unfinished = |backup: &Made| draft_of(&backup.file).exists();
    data.join(LIST_FILE).exists() && read_list(data).iter().all(is_unfinished)
}

fn read_list(data: &Path) -> Vec<Made> {
    let text = fs::read(data.join(LIST_FILE)).unwrap_or_default();
    serde_json::from_slice(&text).unwrap_or_default()
}

impl Job {
    fn back_up_if_due(
        &self,
        space: chat_node::Space,
        why_behind: impl FnOnce() -> Option<String>,
    ) -> Result<(), Failure> {
        let now = ZonedDateTime::now();
        let mut made = read_list(&self.data);
        let now_s = now.timestamp().as_second();
        let night_s = last_night(&now, self.schedule.at).as_second();
        let in_folder = |backup: &&Made| backup.file.parent() == Some(&self.schedule.folder);
        let is_recent = |backup: &Made| (night_s..=now_s).contains(&backup.at);
        // The operator may have moved a finished backup elsewhere, and that needs no new one.
        if made
            .iter()
            .filter(in_folder)
            .any(|backup| is_recent(backup) && !draft_of(&backup.file).exists())
        {
            return check_newest(&made);
        }
        for unfinished in made.iter().map(|backup| draft_of(&backup.file)) {
            let _ = fs::remove_file(unfinished);
        }
        // The list keeps the backups on a disk that is not mounted. Any empty folder may be such a mount point.
        let is_reachable = |backup: &Made| {
            backup
                .file
                .parent()
                .filter(|folder| mount_depth(folder) >= backup.mount_depth)
                .and_then(|folder| fs::read_dir(folder).ok()?.next())
                .is_some()
        };
        made.retain(|backup| backup.file.exists() || !is_reachable(backup));
        self.write_list(&made)?;
        self.check_folder(&made)?;
        let has_displaced = self.make_room(space, &mut made)?;
        let name = format!(
            "chat-{}-{}.backup",
            self.node,
            now.strftime("%Y-%m-%d-%H%M%S")
        );
        let mut new = Made {
            file: self.schedule.folder.join(name),
            at: now_s,
            has_rebuilt_index: false,
            has_displaced,
            mount_depth: mount_depth(&self.schedule.folder),
            gaps: Gaps {
                lacks: Some("its last check, because the node was stopped".to_owned()),
                was_behind: false,
            },
        };
        // A draft marks the entry as unfinished, should the node be stopped now.
        fs::write(draft_of(&new.file), "").map_err(|error| self.unwritable(&error))?;
        self.write_list(&[&made[..], std::slice::from_ref(&new)].concat())?;
        let saved = super::make(
            &self.data,
            &new.file,
            Some(&self.secret),
            true,
            why_behind(),
            &mut |_| {},
        );
        let saved = saved.map_err(|error| {
            let _ = (fs::remove_file(draft_of(&new.file)), self.write_list(&made));
            Failure::of(error)
        })?;
        let recorded = super::record_if_complete(&self.data, &saved);
        for notice in saved.notices.iter().chain(&recorded) {
            tracing::warn!("{notice}");
        }
        if saved.gaps.is_complete() {
            tracing::info!(file = %new.file.display(), "the nightly backup is complete and verified");
        } else {
            tracing::warn!(file = %new.file.display(), "the nightly backup is incomplete");
        }
        new.has_rebuilt_index = saved.has_rebuilt_index;
        new.gaps = saved.gaps;
        made.push(new);
        let old = pruning::outdated(&self.present(&made), self.schedule.keep);
        self.remove(old.into_iter().cloned().collect(), &mut made)?;
        check_newest(&made)
    }

    /// Creates the folder for the first backup. Later, the node writes no backup in place of a disk that is not mounted.
    fn check_folder(&self, made: &[Made]) -> Result<(), Failure> {
        let folder = &self.schedule.folder;
        let last = made
            .iter()
            .rfind(|backup| backup.file.parent() == Some(folder));
        let is_gone = |last: &Made| {
            !folder.exists() || (!last.file.exists() && last.mount_depth > mount_depth(folder))
        };
        if !last.is_some_and(is_gone) {
            return fs::create_dir_all(folder).map_err(|error| self.unwritable(&error));
        }
        let folder = folder.display();
        Err(Failure {
            alarm: failed(format!(
                "{folder} or its disk has disappeared with the earlier backups"
            ))
            .with_fix(format!(
                "on that machine, mount the disk of {folder}, or set backup-dir to another folder"
            ))
            .into(),
            wait_minutes: RECHECK_MINUTES,
        })
    }

    /// A backup must not fill its disk, or take the room that the node keeps for messages. Returns whether that has
    /// cost backups which would otherwise have stayed.
    fn make_room(&self, space: chat_node::Space, made: &mut Vec<Made>) -> Result<bool, Failure> {
        let folder = &self.schedule.folder;
        let free = || {
            let disk =
                rustix::fs::statvfs(folder).map_err(|error| self.unwritable(&error.into()))?;
            Ok::<_, Failure>(disk.f_bavail.saturating_mul(disk.f_frsize))
        };
        let device = |path: &Path| fs::metadata(path).map(|metadata| metadata.dev()).ok();
        let reserved = if device(folder) == device(&self.data) {
            space.reserved_bytes
        } else {
            0
        };
        let needed = (space.used_bytes + space.used_bytes / 10).saturating_add(reserved);
        let missing = needed.saturating_sub(free()?);
        if missing == 0 {
            return Ok(false);
        }
        // Removing a file that has a second link frees nothing.
        let size_of = |backup: &Made| {
            fs::metadata(&backup.file)
                .ok()
                .filter(|metadata| metadata.nlink() == 1)
                .map_or(0, |metadata| metadata.len())
        };
        let here = self.present(made);
        let old = pruning::to_free(&here, missing, size_of).unwrap_or_default();
        let is_below_keep = here.len() - old.len() + 1 < self.schedule.keep;
        for backup in &old {
            tracing::warn!(file = %backup.file.display(), "an old backup is removed to make room for the new one");
        }
        self.remove(old.into_iter().cloned().collect(), made)?;
        let free = free()?;
        if free >= needed {
            return Ok(is_below_keep);
        }
        let folder = folder.display();
        let free = ByteSize(free);
        let needed = ByteSize(needed);
        Err(Failure {
            alarm: failed(format!("{folder} has {free} free, and needs {needed}"))
                .with_fix(format!(
                    "on that machine, enlarge the disk, or remove files from {folder}"
                ))
                .into(),
            wait_minutes: RECHECK_MINUTES,
        })
    }

    /// Returns the backups that are in the folder.
    fn present<'a>(&self, made: &'a [Made]) -> Vec<&'a Made> {
        let is_here = |backup: &&Made| {
            backup.file.parent() == Some(&self.schedule.folder) && backup.file.exists()
        };
        made.iter().filter(is_here).collect()
    }

    fn remove(&self, old: Vec<Made>, made: &mut Vec<Made>) -> Result<(), Failure> {
        for old in old {
            match fs::remove_file(&old.file) {
                Ok(()) => made.retain(|backup| backup.file != old.file),
                Err(error) => {
                    tracing::warn!(file = %old.file.display(), %error, "an old backup cannot be removed")
                }
            }
        }
        self.write_list(made)
    }

    fn write_list(&self, made: &[Made]) -> Result<(), Failure> {
        let file = self.data.join(LIST_FILE);
        let text = serde_json::to_string(made).map_err(Failure::of)?;
        private_file::replace(&file, &text).map_err(|error| Failure {
            wait_minutes: RECHECK_MINUTES,
            ..Failure::of(format!("{}: {error}", file.display()))
        })
    }

    fn unwritable(&self, error: &io::Error) -> Failure {
        let folder = self.schedule.folder.display();
        Failure {
            alarm: failed(format!("{folder} cannot be written: {error}")).with_fix(format!(
                "install -d -o chat -m 700 {folder}     # on that machine\n\
                 systemctl edit chat-node     # outside /var/backups/chat, add ReadWritePaths={folder}"
            )).into(),
            wait_minutes: RECHECK_MINUTES,
        }
    }
}

impl Failure {
    fn of(reason: impl std::fmt::Display) -> Failure {
        Failure {
            alarm: failed(reason)
                .with_fix("chat backup FILE     # on that machine, shows whether it still fails")
                .into(),
            wait_minutes: RETRY_MINUTES,
        }
    }
}

/// One incomplete backup after a complete one is no alarm, because a file may have been on its way from another node.
/// A node that is behind has its own alarm meanwhile.
fn check_newest(made: &[Made]) -> Result<(), Failure> {
    let Some(newest) = made.last() else {
        return Ok(());
    };
    let is_recent =
        |backup: &Made| backup.gaps.is_complete() && newest.at - backup.at < TWO_NIGHTS_S;
    let alarm = match &newest.gaps.lacks {
        _ if newest.has_rebuilt_index => Alarm::new(AlarmKind::LogDamaged, super::REBUILT_INDEX),
        Some(lacks) if !made.iter().any(is_recent) => Alarm::new(
            AlarmKind::BackupFailed,
            format!("the nightly backup lacks {lacks}"),
        )
        .with_fix(
            "chat backup FILE     # on that machine, names all that is missing\n\
                 fix that, or delete the message of a lost file; the complete backups are kept",
        ),
        _ if newest.gaps.was_behind && made.len() > 1 && !made.iter().any(is_recent) => Alarm::new(
            AlarmKind::BackupFailed,
            "the nightly backup may lack the newer data of other nodes",
        )
        .with_fix(
            "chat backup FILE     # on that machine, says why\n\
                 chat machine forget NAME     # if a machine is gone for good",
        ),
        _ if newest.has_displaced => Alarm::new(
            AlarmKind::BackupsRemoved,
            "the disk is too small for all nightly backups, so the oldest were removed early",
        ),
        _ => return Ok(()),
    };
    Err(Failure {
        alarm: alarm.into(),
        wait_minutes: RECHECK_MINUTES,
    })
}

fn failed(reason: impl std::fmt::Display) -> Alarm {
    Alarm::new(
        AlarmKind::BackupFailed,
        format!("the nightly backup has failed: {reason}"),
    )
}

/// Returns how deep in the tree the folder's file system is mounted: 1 for `/`. Unmounting it lowers that.
fn mount_depth(folder: &Path) -> usize {
    let device = |path: &Path| fs::metadata(path).map(|metadata| metadata.dev()).ok();
    let on_disk = folder
        .ancestors()
        .take_while(|ancestor| device(ancestor) == device(folder));
    on_disk
        .last()
        .map_or(0, |ancestor| ancestor.components().count())
}

/// Returns the name under which a backup is written until it is verified.
fn draft_of(file: &Path) -> PathBuf {
    file.with_added_extension("part")
}

/// Returns when the clock last showed `at`. On the day of a change to summer time, that may be an hour later.
fn last_night(now: &ZonedDateTime, at: Time) -> Timestamp {
    let on = |days_ago: i32| {
        let day = now.date().checked_sub(days_ago.days()).ok()?;
        Some(
            day.to_datetime(at)
                .to_zoned_datetime(now.time_zone().clone())
                .ok()?
                .timestamp(),
        )
    };
    let mut nights = [0, 1].into_iter().filter_map(on);
    nights
        .find(|night| *night <= now.timestamp())
        .unwrap_or(now.timestamp())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_night_is_todays_or_yesterdays_also_when_the_clocks_change() {
        let zone = jiff::tz::TimeZone::posix("CET-1CEST,M3.5.0,M10.5.0/3").unwrap();
        for (now, night) in [
            ("2026-01-10T01:29:00Z", "2026-01-09T01:30:00Z"),
            ("2026-01-10T01:30:00Z", "2026-01-10T01:30:00Z"),
            ("2026-03-29T12:00:00Z", "2026-03-29T01:30:00Z"),
        ] {
            let now = now
                .parse::<Timestamp>()
                .unwrap()
                .to_zoned_datetime(zone.clone());
            assert_eq!(
                last_night(&now, Time::constant(2, 30, 0, 0)).to_string(),
                night
            );
        }
    }
}
