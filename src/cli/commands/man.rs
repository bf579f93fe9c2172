//! `chat man`: writes the man pages of all programs and commands.

use std::fs;
use std::path::{Path, PathBuf};

use clap::Args;

use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::{Program, clap_definition};

/// Write the programs' man pages
#[derive(Debug, Args)]
pub struct Man {
    /// Target folder; created if missing
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
}

/// Writes the man pages of all programs and of `chat`'s commands into a folder.
///
/// # Errors
/// When a page cannot be written; the message names the folder.
pub(super) fn write_man_pages(folder: &Path) -> Result<(), ExitError> {
    let written = fs::create_dir_all(folder).and_then(|()| {
        Program::ALL
            .into_iter()
            .try_for_each(|program| clap_mangen::generate_to(clap_definition(program), folder))
    });
    written.map_err(|error| {
        let folder = folder.display();
        failure(format!("cannot write the man pages into {folder}: {error}"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_program_and_command_has_a_man_page() {
        let folder = tempfile::tempdir().unwrap();
        let pages = folder.path().join("not/there/yet");
        write_man_pages(&pages).unwrap();
        for page in [
            "chat.1",
            "chat-tui.1",
            "chat-send.1",
            "chat-user.1",
            "chat-user-ban.1",
            "chat-import-slack.1",
            "chat-audit-log.1",
        ] {
            assert!(pages.join(page).exists(), "{page}");
        }
        assert!(!pages.join("chat-remove.1").exists());
        let page = fs::read_to_string(pages.join("chat-node.1")).unwrap();
        assert!(page.contains("\\-\\-copies") && page.contains("CHAT_NODE_COPIES"));
    }

    #[test]
    fn the_error_names_the_folder_that_could_not_be_created() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let stop = write_man_pages(&file.path().join("inside")).unwrap_err();
        assert!(format!("{stop:?}").contains(file.path().to_str().unwrap()));
    }
}
