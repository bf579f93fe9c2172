//! Records, in a small file beside the log, where the log comes from and what it has held. The log cannot tell that
//! itself: a copy of it, or one that has lost its content, looks like any other.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::UNIX_EPOCH;

use chat_common::private_file;
use chat_protocol::Ts;
use serde::{Deserialize, Serialize};

use super::data_folder::LOG_FILE;
use crate::store::error::StoreError;

/// The name of the record's file in the data folder.
pub const PROVENANCE_FILE: &str = "provenance.json";

/// Files that show that a node has run in a folder without a record, as nodes up to version 0.2.0 leave it.
const SIGNS_OF_USE: [&str; 3] = ["search.sqlite3", "nodes.json", "peers.json"];

/// Where a log comes from. All but `Own` may lack decisions that the node or its peers have confirmed long ago.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Provenance {
    /// The node has begun with an empty log.
    New,
    /// The log comes from a backup, or its file is a copy.
    Restored,
    /// The node was new, and has fetched its log from restored nodes only.
    FromRestored,
    /// The node has begun the chat, has caught up with another node, or the operator has confirmed its log.
    #[default]
    Own,
}

/// The most that a log holds. A log never goes back to less.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Content {
    #[default]
    Nothing,
    Events,
    Facts,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RestoredFrom {
    pub(crate) backup_at: Ts,
    pub(crate) restored_at: Ts,
    /// True if the node has caught up with one that was neither restored nor new.
    pub(crate) had_survivor: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct FolderRecord {
    pub(crate) provenance: Provenance,
    pub(crate) content: Content,
    /// True once the node has had a link to another one.
    pub(crate) has_met_others: bool,
    /// True from the loss of a log until the node has the decisions of another one. It must not begin a new chat.
    #[serde(default)]
    pub(crate) has_lost_log: bool,
    /// The other nodes at the time of the backup.
    pub(crate) others: BTreeSet<String>,
    /// True if a backup or the folder's own lists name the other nodes. Otherwise, each node that has ever written counts.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) knows_its_nodes: bool,
    /// The nodes of which the operator has said, since the restore, that they are gone.
    pub(crate) forgotten: BTreeSet<String>,
    /// Set if `chat restore` has created the folder.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) restore: Option<RestoredFrom>,
    /// The inode and the creation time of the log's file; `None` until a node has opened it.
    log_file: Option<String>,
}

/// Returns whether a node with this data folder has neither begun a chat nor finished joining one.
pub fn is_new(folder: &Path) -> bool {
    FolderRecord::load(folder, true).is_ok_and(|record| record.provenance == Provenance::New)
}

/// Returns the nodes from which a restored node still expects newer data.
pub fn awaited_nodes(folder: &Path) -> BTreeSet<String> {
    let record = FolderRecord::load(folder, true).unwrap_or_default();
    &record.others - &record.forgotten
}

impl FolderRecord {
    pub(super) fn restored(others: BTreeSet<String>) -> FolderRecord {
        FolderRecord {
            provenance: Provenance::Restored,
            others,
            ..FolderRecord::default()
        }
    }

    /// Reads the record, before the store opens the log. `joins` says that the node was told of other nodes.
    ///
    /// # Errors
    /// `Damaged`, if the log is gone and no other node can replace it.
    pub(crate) fn load(folder: &Path, joins: bool) -> Result<FolderRecord, StoreError> {
        let has_log = folder.join(LOG_FILE).exists();
        let was_used = SIGNS_OF_USE.iter().any(|name| folder.join(name).is_file());
        let mut record = match fs::read(folder.join(PROVENANCE_FILE)) {
            // A record that cannot be read may have said that the log is restored.
            Ok(json) => serde_json::from_slice(&json)
                .unwrap_or_else(|_| FolderRecord::restored(BTreeSet::new())),
            Err(_) if was_used && has_log => FolderRecord::default(),
            Err(_) if was_used || has_log => FolderRecord::restored(BTreeSet::new()),
            Err(_) => FolderRecord::default(),
        };
        if !has_log {
            if record.content > Content::Nothing || record.provenance == Provenance::Restored {
                record.start_over(joins, format!("{LOG_FILE} is missing"))?;
            }
            record.provenance = Provenance::New;
        }
        Ok(record)
    }

    /// Compares the record with the log that the store has opened, and saves it.
    ///
    /// # Errors
    /// `Damaged`, if the log has lost its content and no other node can replace it; `NotWritable`.
    pub(crate) fn check_log(
        &mut self,
        folder: &Path,
        content: Content,
        joins: bool,
    ) -> Result<(), StoreError> {
        let before = self.clone();
        let file = file_id(&folder.join(LOG_FILE)).map_err(StoreError::not_writable(folder))?;
        let is_copy = self.log_file.as_ref().is_some_and(|known| *known != file);
        if content < self.content {
            let lost = match content {
                Content::Nothing => "all that it held",
                Content::Events | Content::Facts => "its account changes",
            };
            self.start_over(joins, format!("{LOG_FILE} has lost {lost}"))?;
        } else if self.provenance == Provenance::Own && is_copy {
            self.provenance = Provenance::Restored;
            self.knows_its_nodes = !self.has_met_others || folder.join("nodes.json").exists();
        }
        if self.provenance == Provenance::Restored
            && content == Content::Nothing
            && self.others.is_empty()
        {
            self.provenance = Provenance::New;
        }
        self.content = content;
        self.log_file = Some(file);
        if *self == before {
            return Ok(());
        }
        match self.save(folder) {
            // The node also starts on a full disk, unless it would then forget that it is behind.
            Err(error) if self.provenance != Provenance::Own => {
                Err(StoreError::not_writable(folder)(error))
            }
            Ok(()) | Err(_) => Ok(()),
        }
    }

    /// Makes a node whose log is lost a new one, which waits for the others.
    fn start_over(&mut self, joins: bool, reason: String) -> Result<(), StoreError> {
        if !joins && !self.has_met_others {
            return Err(StoreError::Damaged(reason));
        }
        self.provenance = Provenance::New;
        self.content = Content::Nothing;
        self.has_lost_log = true;
        Ok(())
    }

    /// Replaces the record, so that a crash leaves either the old one or the new.
    pub(crate) fn save(&self, folder: &Path) -> io::Result<()> {
        private_file::replace_as_only_writer(
            &folder.join(PROVENANCE_FILE),
            &serde_json::to_string(self)?,
        )
    }
}

/// Returns a text that changes when the file is replaced by a copy, but not with a reboot. The inode alone is not enough,
/// because a copy often gets that of the deleted original.
fn file_id(path: &Path) -> io::Result<String> {
    let metadata = fs::metadata(path)?;
    let created = metadata.created().ok();
    let created = created.and_then(|time| time.duration_since(UNIX_EPOCH).ok());
    let created = created.unwrap_or_default().as_nanos();
    Ok(format!("{} {created}", metadata.ino()))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Does what a starting node does, with a log that holds `content`.
    fn start(folder: &Path, content: Content, joins: bool) -> Result<FolderRecord, StoreError> {
        let mut record = FolderRecord::load(folder, joins)?;
        if !folder.join(LOG_FILE).exists() {
            fs::write(folder.join(LOG_FILE), "log").unwrap();
        }
        record.check_log(folder, content, joins)?;
        fs::write(folder.join(SIGNS_OF_USE[0]), "").unwrap();
        Ok(record)
    }

    fn provenance(folder: &Path, content: Content) -> Provenance {
        start(folder, content, false).unwrap().provenance
    }

    fn folder_with_facts() -> tempfile::TempDir {
        let folder = tempfile::tempdir().unwrap();
        let mut record = start(folder.path(), Content::Nothing, false).unwrap();
        record.provenance = Provenance::Own;
        record.content = Content::Facts;
        record.save(folder.path()).unwrap();
        folder
    }

    #[test]
    fn a_new_node_that_has_fetched_a_part_is_still_new_after_a_restart() {
        let folder = tempfile::tempdir().unwrap();
        assert_eq!(provenance(folder.path(), Content::Nothing), Provenance::New);
        assert_eq!(provenance(folder.path(), Content::Facts), Provenance::New);
    }

    #[test]
    fn a_log_without_a_record_is_restored_unless_a_node_has_run_beside_it() {
        for (files, expected) in [
            (&[LOG_FILE][..], Provenance::Restored),
            (&[LOG_FILE, "search.sqlite3"], Provenance::Own),
        ] {
            let folder = tempfile::tempdir().unwrap();
            for name in files {
                fs::write(folder.path().join(name), "data").unwrap();
            }
            for _ in 0..2 {
                assert_eq!(provenance(folder.path(), Content::Facts), expected);
            }
        }
    }

    #[test]
    fn a_copy_of_the_log_counts_as_restored() {
        let folder = folder_with_facts();
        assert_eq!(provenance(folder.path(), Content::Facts), Provenance::Own);
        let log = folder.path().join(LOG_FILE);
        let copy = folder.path().join("copy");
        fs::copy(&log, &copy).unwrap();
        fs::rename(&copy, &log).unwrap();
        assert_eq!(
            provenance(folder.path(), Content::Facts),
            Provenance::Restored
        );
    }

    #[test]
    fn a_log_that_is_gone_or_has_lost_its_facts_is_refused_or_fetched_again() {
        for is_gone in [false, true] {
            let folder = folder_with_facts();
            if is_gone {
                fs::remove_file(folder.path().join(LOG_FILE)).unwrap();
            }
            for _ in 0..2 {
                let alone = start(folder.path(), Content::Nothing, false);
                assert!(matches!(alone, Err(StoreError::Damaged(_))), "{alone:?}");
            }
            let joining = start(folder.path(), Content::Nothing, true);
            assert_eq!(joining.unwrap().provenance, Provenance::New);
        }
    }
}
