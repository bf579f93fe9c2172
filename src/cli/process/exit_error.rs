//! Reports why a program cannot go on: prints one line, and chooses the exit code.

use std::process::ExitCode;

use chat_common::output::Stream;
use chat_protocol::text::clean;

/// The reason why a program ends early.
#[derive(Debug)]
pub enum ExitError {
    /// clap could not parse the command line, or `--help` was given. clap's error has the text and the exit code.
    Usage(Box<clap::Error>),
    /// Wrong usage, such as an invalid option or a mistake in the configuration file: exit code 2.
    Wrong(String),
    /// A failure: exit code 1.
    Failed(String),
    /// A failure that was already reported: exit code 1.
    Quietly,
}

pub fn failure(why: impl std::fmt::Display) -> ExitError {
    ExitError::Failed(why.to_string())
}

pub fn usage_error(how: impl std::fmt::Display) -> ExitError {
    ExitError::Wrong(how.to_string())
}

impl ExitError {
    /// Prints the reason on standard error, and returns the exit code.
    pub fn report(self, program: &str) -> ExitCode {
        let (code, line) = match self {
            ExitError::Usage(error) => {
                let code = u8::try_from(error.exit_code()).unwrap_or(2);
                // A closed pipe, as after `--help | head`, is no failure.
                let _ = error.print();
                return ExitCode::from(code);
            }
            ExitError::Wrong(line) => (2, line),
            ExitError::Failed(line) => (1, line),
            ExitError::Quietly => return ExitCode::FAILURE,
        };
        print_notice(program, &line);
        ExitCode::from(code)
    }
}

/// Writes a command's result to standard output. Returns false if the reader has closed the pipe, as `head` does, which
/// is no failure.
///
/// # Errors
/// If the text cannot be written for another reason, such as a full disk.
pub(crate) fn print_output(text: &str) -> Result<bool, ExitError> {
    use std::io::Write;
    let mut out = std::io::stdout().lock();
    match out.write_all(text.as_bytes()).and_then(|()| out.flush()) {
        Ok(()) => Ok(true),
        Err(error) if error.kind() == std::io::ErrorKind::BrokenPipe => Ok(false),
        Err(error) => Err(failure(format!(
            "standard output cannot be written: {error}"
        ))),
    }
}

/// Prints one line on standard error. Removes control characters, because texts from other people in the line could
/// otherwise change what the terminal shows. Ignores errors, because standard error may be closed.
pub fn print_notice(program: &str, line: &str) {
    Stream::Stderr.print(&format!("{program}: {}\n", clean(line, false)));
}
