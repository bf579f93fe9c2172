//! Asks the person at the terminal. Questions go to standard error, so that standard output can be redirected.

use std::io::{IsTerminal, Write, stderr, stdin};

use chat_protocol::text::clean;
use rustix::termios::{LocalModes, OptionalActions, tcgetattr, tcsetattr};

use super::exit_error::{ExitError, failure, usage_error};
use super::stop_signal::stop_signal;
use crate::cli::output::advise;

/// Without a terminal nobody can answer. The command then goes on, unless the change is severe.
pub(crate) async fn confirm(
    effects: &[String],
    button: &str,
    is_severe: bool,
) -> Result<(), ExitError> {
    effects.iter().for_each(|line| advise(line));
    match (stdin().is_terminal(), is_severe) {
        (false, false) => Ok(()),
        (false, true) => Err(usage_error(
            "this change was not made: without a terminal, confirm it with --yes",
        )),
        (true, _) => match read_line(&format!("{button}? [y/N] "))
            .await?
            .trim()
            .to_lowercase()
            .as_str()
        {
            "y" | "yes" => Ok(()),
            _ => Err(failure("cancelled")),
        },
    }
}

pub(crate) async fn read_line(question: &str) -> Result<String, ExitError> {
    if stdin().is_terminal() {
        let _ = write!(stderr(), "{}", clean(question, false));
    }
    let reading = tokio::task::spawn_blocking(|| stdin().lines().next());
    match stop_signal()?.run_until_cancelled(reading).await {
        Some(Ok(Some(line))) => line.map_err(failure),
        Some(_) => Err(failure(format!(
            "standard input has no answer to \"{}\"",
            question.trim()
        ))),
        None => Err(failure("cancelled")),
    }
}

pub(crate) async fn read_password(question: &str) -> Result<String, ExitError> {
    let Ok(before) = tcgetattr(stdin()) else {
        return read_line(question).await;
    };
    let mut hidden = before.clone();
    hidden.local_modes = (hidden.local_modes - LocalModes::ECHO) | LocalModes::ECHONL;
    tcsetattr(stdin(), OptionalActions::Now, &hidden).map_err(failure)?;
    let typed = read_line(question).await;
    tcsetattr(stdin(), OptionalActions::Now, &before).map_err(failure)?;
    typed
}
