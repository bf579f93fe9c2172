//! Loads the web bridge's TLS certificate and key at startup and at each SIGHUP. `--tls-cert` and `--tls-key` name the
//! files.

use chat_web::{Tls, TlsError};
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

use super::options::Https;
use crate::cli::process::exit_error::{ExitError, failure, usage_error};

/// Loads the files that `--tls-cert` and `--tls-key` name. Returns `None` if neither option is set.
///
/// # Errors
/// When one option is missing, or a file cannot be used.
pub(super) fn load_certificate(options: &Https) -> Result<Option<Tls>, ExitError> {
    match (&options.tls_cert, &options.tls_key) {
        (None, None) => Ok(None),
        (Some(certificate), Some(key)) => {
            Tls::load(certificate, key).map(Some).map_err(usage_error)
        }
        // Some programs write the certificate and the key into one file.
        (Some(both), None) => match Tls::load(both, both) {
            Err(TlsError::NoKey(_)) => Err(usage_error(
                "--tls-cert needs its key too: give the file with --tls-key",
            )),
            read => read.map(Some).map_err(usage_error),
        },
        (None, Some(_)) => Err(usage_error(
            "--tls-key needs its certificate too: give the file with --tls-cert",
        )),
    }
}

/// Reloads the files at each SIGHUP until `stop` is cancelled, or repeats a failed order of `--https`.
/// Every server program calls this before it reports that
/// it is ready, even without TLS: closing a terminal sends SIGHUP, and an unhandled SIGHUP ends the process.
///
/// # Errors
/// When signals cannot be received.
pub(crate) fn reload_on_hangup(
    tls: Option<&Tls>,
    stop: &CancellationToken,
) -> Result<(), ExitError> {
    let hangup = signal(SignalKind::hangup());
    let mut hangup = hangup.map_err(|error| failure(format!("no signals: {error}")))?;
    let tls = tls.cloned();
    let stop = stop.clone();
    // Nothing has to await this task. It ends when `stop` is cancelled.
    tokio::spawn(async move {
        loop {
            tokio::select! {
                () = stop.cancelled() => return,
                _ = hangup.recv() => {}
            }
            if let Some(ordered) = tls.as_ref().and_then(Tls::as_ordered) {
                ordered.retry.notify_one();
                continue;
            }
            match tls.as_ref().map(Tls::reload) {
                Some(Ok(())) => tracing::info!("the certificate was read again"),
                Some(Err(error)) => tracing::error!("the certificate stays as it was: {error}"),
                None => {
                    tracing::info!("SIGHUP: ignored, because there is no certificate to reload")
                }
            }
        }
    });
    Ok(())
}
