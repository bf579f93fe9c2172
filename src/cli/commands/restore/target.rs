//! The data folder into which `chat restore` writes: which one it is, and whether its content may be replaced.

use std::path::{Path, PathBuf};

use chat_node::accounts::facts::Facts;
use chat_node::store::backup::{self, Label};
use chat_node::store::replacement::{Occupant, Replaced, Replacement};
use chat_protocol::counted;
use chat_protocol::text::clean;

use super::PROGRAM;
use crate::cli::local_nodes::service::give_all;
use crate::cli::local_nodes::stopped_node;
use crate::cli::output::local_time;
use crate::cli::process::exit_error::{ExitError, failure, print_notice};
use crate::cli::settings::bundle::SettingsBundle;

/// A checked backup.
pub(super) struct Source<'a> {
    pub file: &'a Path,
    pub label: &'a Label,
    pub settings: Option<&'a SettingsBundle>,
}

/// A restored backup that has not yet taken the place of the folder's content.
pub(super) struct Target {
    folder: PathBuf,
    replacement: Replacement,
}

impl Source<'_> {
    pub fn is_of_chat_up(&self) -> bool {
        self.settings.is_some_and(|settings| settings.is_of_chat_up)
    }

    /// Returns the folder that `--data` or the node's settings name.
    pub fn named_folder(&self, option: Option<&PathBuf>) -> Result<Option<PathBuf>, ExitError> {
        if let Some(folder) = option {
            // The `--data` of `chat up` has a folder for each node.
            let inner = folder.join(&self.label.info.node);
            let has_log = |path: &Path| path.join(backup::LOG_FILE).exists();
            return Ok(Some(if has_log(&inner) && !has_log(folder) {
                inner
            } else {
                folder.clone()
            }));
        }
        stopped_node::folder_in_settings(!self.is_of_chat_up())
    }

    /// `chat up` starts the nodes beside the restored one too, and they would add their data to the backup's.
    fn check_nodes_beside(&self, folder: &Path) -> Result<(), ExitError> {
        let others = self.label.others.iter().filter(|_| self.is_of_chat_up());
        let beside = others
            .flat_map(|other| &other.names)
            .map(|name| folder.with_file_name(name));
        let used = beside
            .filter(|other| other != folder && matches!(Occupant::of(other), Ok(Occupant::Node)));
        let used = Vec::from_iter(used.map(|other| other.display().to_string())).join(" and ");
        if used.is_empty() {
            return Ok(());
        }
        let text = format!(
            "`chat up` would merge the backup with the data in {used}. To go back to the backup, stop the chat, move that to another parent folder, and restore again. \
             If that data is sound, you need no backup: move only {} away",
            folder.display()
        );
        Err(failure(clean(&text, false)))
    }

    /// Says what the backup has. `folder` is its restored copy.
    pub fn describe(&self, folder: &Path) -> Result<(), ExitError> {
        let inventory = backup::inventory(folder).map_err(failure)?;
        let mut facts = Facts::default();
        facts.add(inventory.facts);
        let text = format!(
            "this backup of {} is from {}, and has {}, {} and {}",
            self.label.info.node,
            local_time(self.label.created),
            counted(facts.accounts().member_count() as u64, "member"),
            counted(inventory.messages, "message"),
            counted(inventory.files as u64, "file"),
        );
        print_notice(PROGRAM, &clean(&text, false));
        Ok(())
    }
}

impl Target {
    /// Restores the backup beside the folder's content, so that a bad backup or a full disk costs nothing.
    pub fn prepare(
        source: &Source<'_>,
        folder: &Path,
        may_replace: bool,
    ) -> Result<Target, ExitError> {
        let place = folder.display();
        match Occupant::of(folder).map_err(unwritable(folder))? {
            Occupant::Node if !may_replace => {
                return Err(failure(format!(
                    "{place} is not empty: add --replace to set its node's data aside, or name another folder with --data"
                )));
            }
            Occupant::OtherFiles => {
                return Err(failure(backup::BackupError::FolderInUse(folder.to_owned())));
            }
            Occupant::Node | Occupant::Nothing => {}
        }
        if may_replace {
            source.check_nodes_beside(folder)?;
        }
        let replacement = Replacement::begin(folder).map_err(unwritable(folder))?;
        backup::restore(source.file, &replacement.draft()).map_err(failure)?;
        source.describe(&replacement.draft())?;
        Ok(Target {
            folder: folder.to_owned(),
            replacement,
        })
    }

    /// Returns where the folder's new content is until [`Target::finish`].
    pub fn draft(&self) -> PathBuf {
        self.replacement.draft()
    }

    pub fn finish(self) -> Result<Replaced, ExitError> {
        if nix::unistd::geteuid().is_root() {
            let owner = self.folder.metadata().map_err(unwritable(&self.folder))?;
            give_all(&self.draft(), &owner)?;
        }
        let replaced = self
            .replacement
            .finish()
            .map_err(unwritable(&self.folder))?;
        if let Replaced::Now(Some(old)) = &replaced {
            let text = format!(
                "the folder's earlier content is in {}; delete it when the chat is complete again",
                old.display()
            );
            print_notice(PROGRAM, &text);
        }
        Ok(replaced)
    }
}

fn unwritable(folder: &Path) -> impl Fn(std::io::Error) -> ExitError {
    move |error| failure(format!("{} cannot be written: {error}", folder.display()))
}
