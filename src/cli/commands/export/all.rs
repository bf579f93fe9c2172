//! `chat export --all`: writes the whole chat into a ZIP file, in Slack's export format.

use std::path::{Path, PathBuf};

use tokio::signal::unix::{SignalKind, signal};

use crate::cli::connection::import_host::{Shell, exit_error};
use crate::cli::process::exit_error::{ExitError, failure};

/// A signal drops the export, and with it the unfinished file.
pub(super) async fn run(path: &Path, data: &PathBuf) -> Result<(), ExitError> {
    let shell = Shell(data);
    let mut terminate = signal(SignalKind::terminate()).map_err(failure)?;
    tokio::select! {
        done = chat_import::export::run(path, data, &shell) => return done.map_err(exit_error),
        _ = tokio::signal::ctrl_c() => {}
        _ = terminate.recv() => {}
    }
    Err(failure(
        "the export was interrupted, and no file was written",
    ))
}
