//! Stops a program on SIGINT and SIGTERM.

use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

use super::exit_error::{ExitError, failure};
use super::service_notice;

/// The exit code after a second signal: 128 + SIGINT, as usual.
const EXIT_INTERRUPTED: i32 = 130;

/// Returns a token that SIGINT and SIGTERM cancel. A second signal ends the process at once.
pub(crate) fn stop_signal() -> Result<CancellationToken, ExitError> {
    let listen = |kind| signal(kind).map_err(|error| failure(format!("no signals: {error}")));
    let mut interrupt = listen(SignalKind::interrupt())?;
    let mut terminate = listen(SignalKind::terminate())?;
    let stop = CancellationToken::new();
    let heard = stop.clone();
    // This task runs as long as the process, because a second signal may come at any time.
    tokio::spawn(async move {
        loop {
            tokio::select! {
                _ = interrupt.recv() => {}
                _ = terminate.recv() => {}
            }
            if heard.is_cancelled() {
                chat_common::output::flush();
                std::process::exit(EXIT_INTERRUPTED);
            }
            service_notice::stopping();
            heard.cancel();
        }
    });
    Ok(stop)
}
