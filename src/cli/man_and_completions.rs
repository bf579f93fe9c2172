//! `chat completions` and `chat man`: generates shell completions and man pages for all programs.

use std::fs;
use std::io::{self, Write};
use std::path::Path;

use clap_complete::Shell;

use super::args::Completions;
use super::process::exit_error::{ExitError, failure};
use super::{Program, clap_definition};

/// Prints a shell's completions for one program or for all.
///
/// # Errors
/// When the output fails.
pub(super) fn print_completions(asked: &Completions) -> Result<(), ExitError> {
    let script = completion_script(asked.shell, asked.program.as_deref());
    match io::stdout().write_all(&script) {
        // The reader has closed the pipe, as in `chat completions bash | head`. This is no error.
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
        written => written.map_err(|error| failure(format!("cannot write: {error}"))),
    }
}

fn completion_script(shell: Shell, only: Option<&str>) -> Vec<u8> {
    let mut script = Vec::new();
    for program in Program::ALL {
        if only.is_none_or(|only| only == program.name()) {
            clap_complete::generate(
                shell,
                &mut clap_definition(program),
                program.name(),
                &mut script,
            );
        }
    }
    script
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
    use clap::ValueEnum;

    use super::*;

    #[test]
    fn every_shell_completes_every_program() {
        for shell in Shell::value_variants() {
            let all = String::from_utf8(completion_script(*shell, None)).unwrap();
            for option in ["follow", "copies", "tls-cert", "no-mouse", "completions"] {
                assert!(all.contains(option), "{shell}: {option}");
            }
            let one = String::from_utf8(completion_script(*shell, Some("chat-tui"))).unwrap();
            assert!(
                one.contains("no-mouse") && !one.contains("copies"),
                "{shell}"
            );
        }
    }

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
