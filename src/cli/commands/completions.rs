//! `chat completions`: prints shell completions for all programs.

use std::io::{self, Write};

use clap::Args;
use clap_complete::Shell;

use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::{Program, clap_definition};

/// Print shell completions for the programs' options
///
/// For the current shell: `source <(chat completions bash)`; the same for zsh; for fish,
/// `chat completions fish | source`.
#[derive(Debug, Args)]
pub struct Completions {
    /// Which shell
    #[arg(value_name = "SHELL")]
    pub shell: clap_complete::Shell,
    /// Print only this program's completions; zsh and packages need one file per program [default: all]
    #[arg(value_name = "PROGRAM", value_parser = ["chat", "chat-node", "chat-web", "chat-tui"])]
    pub program: Option<String>,
}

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
}
