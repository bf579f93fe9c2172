//! Chooses the nightly backups that the node removes. It gets only the backups of its own list, so those of an earlier
//! data folder, and the operator's, always stay.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use super::Gaps;

/// So many of the newest backups never make room.
const KEPT_WHEN_SHORT: usize = 2;

/// An entry in the list of nightly backups.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Made {
    pub file: PathBuf,
    /// In seconds since the epoch.
    pub at: i64,
    #[serde(flatten)]
    pub gaps: Gaps,
    /// True if the node's database had a damaged index, which the backup has rebuilt.
    #[serde(default)]
    pub has_rebuilt_index: bool,
    /// True if older backups had to make room, so that fewer are left than `--backup-keep` asks for.
    #[serde(default)]
    pub has_displaced: bool,
    /// See `mount_depth` in `nightly`.
    #[serde(default)]
    pub mount_depth: usize,
}

/// Returns the backups that `--backup-keep` does not ask for. An incomplete backup replaces no complete one.
pub(super) fn outdated<'a>(made: &[&'a Made], keep: usize) -> Vec<&'a Made> {
    beyond(made, keep, keep)
}

/// Returns all but the newest `keep` backups and the newest `keep_complete` complete ones. Both lists begin with the oldest.
fn beyond<'a>(made: &[&'a Made], keep: usize, keep_complete: usize) -> Vec<&'a Made> {
    let complete = made.iter().rev().filter(|backup| backup.gaps.is_complete());
    let kept = Vec::from_iter(complete.take(keep_complete).map(|backup| &backup.file));
    let old = made[..made.len().saturating_sub(keep)].iter().copied();
    old.filter(|backup| !kept.contains(&&backup.file)).collect()
}

/// Returns the oldest backups that together free `missing_bytes`, or `None` if all that may go would not be enough.
pub(super) fn to_free<'a>(
    made: &[&'a Made],
    missing_bytes: u64,
    size_of: impl Fn(&Made) -> u64,
) -> Option<Vec<&'a Made>> {
    let mut old = beyond(made, KEPT_WHEN_SHORT, 1);
    let mut freed = 0;
    old.retain(|backup| size_of(backup) > 0);
    let last = old.iter().position(|backup| {
        freed += size_of(backup);
        freed >= missing_bytes
    })?;
    old.truncate(last + 1);
    Some(old)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each backup has 10 bytes. Returns the nights of those that make room.
    fn displaced(is_complete: &[bool], missing_bytes: u64) -> Option<Vec<i64>> {
        let made = Vec::from_iter(is_complete.iter().zip(1..).map(|(is_complete, at)| Made {
            file: format!("night {at}").into(),
            at,
            gaps: Gaps {
                was_behind: !is_complete,
                ..Gaps::default()
            },
            ..Made::default()
        }));
        let old = to_free(&Vec::from_iter(&made), missing_bytes, |_| 10)?;
        Some(old.iter().map(|it| it.at).collect())
    }

    #[test]
    fn incomplete_backups_replace_only_each_other() {
        let made = Vec::from_iter((1..=7).map(|at| Made {
            file: format!("night {at}").into(),
            at,
            gaps: Gaps {
                lacks: (at == 4).then(|| "a file".to_owned()),
                was_behind: at > 4,
            },
            ..Made::default()
        }));
        let old = outdated(&Vec::from_iter(&made), 2);
        assert_eq!(
            Vec::from_iter(old.iter().map(|backup| backup.at)),
            [1, 4, 5]
        );
    }

    #[test]
    fn only_as_many_of_the_oldest_backups_make_room_as_are_needed() {
        assert_eq!(displaced(&[true; 7], 11), Some(vec![1, 2]));
    }

    #[test]
    fn no_backup_makes_room_if_that_would_take_one_of_the_newest_two() {
        assert_eq!(displaced(&[true; 4], 20), Some(vec![1, 2]));
        assert_eq!(displaced(&[true; 4], 21), None);
    }

    #[test]
    fn the_newest_complete_backup_never_makes_room() {
        assert_eq!(
            displaced(&[true, true, false, false, false], 20),
            Some(vec![1, 3])
        );
    }
}
